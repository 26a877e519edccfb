package migration

import (
	"encoding/xml"
	"net/url"
	"strings"

	"cadastre/escrow"
	"cadastre/registry"
)

// patterns reads the EPP parameters of a deposit, of which only the reserved patterns matter here:
// <?cadastre blocked_pattern *casino*.example?>. The reserved labels of registered names come so too.
func (x *document) patterns() error {
	x.deposit.patterns = nil
	x.deposit.hasPatterns = true
	for depth := 1; depth > 0; {
		x.tokens.beginObject() // each pattern counts as an object
		token, err := x.tokens.next()
		if err != nil {
			return err
		}
		switch token := token.(type) {
		case xml.StartElement:
			depth++
		case xml.EndElement:
			depth--
		case xml.ProcInst:
			field, escaped, _ := strings.Cut(string(token.Inst), " ")
			class, isPattern := strings.CutSuffix(field, escrow.PatternSuffix)
			if name, err := url.PathUnescape(escaped); err == nil && isPattern && token.Target == escrow.ExtraTarget {
				r := x.at.sibling(kindReserved, printable(name), roleObject)
				r.Statuses = []string{classStatus(class)}
				x.deposit.patterns = append(x.deposit.patterns, r)
			}
		}
	}
	return nil
}

// classStatus is the status by which the record of a reserved name tells its class. RFC 9022's own
// state "blocked" says only that the name is not available, which holds for both classes.
func classStatus(class string) string { return "class " + class }

// reservedClass returns the class for the record of a reserved name or pattern. Without one, a label
// that is blocked here stays so.
func (r *record) reservedClass() registry.ReservedClass {
	for _, status := range r.GetStatuses() {
		if status == classStatus(registry.ClassBlocked.String()) {
			return registry.ClassBlocked
		}
	}
	return registry.NotReserved
}
