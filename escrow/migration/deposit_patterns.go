package migration

import (
	"encoding/xml"
	"net/url"
	"strings"

	"cadastre/escrow"
	"cadastre/registry"
)

// patterns reads the EPP parameters of a deposit. Only the reserved patterns in them matter for an
// import, such as <?cadastre blocked_pattern *casino*.example?>. The reserved labels of registered
// names arrive in the same form.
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

// classStatus returns the pseudo-status in which the record of a reserved name carries its class.
// RFC 9022's own state "blocked" cannot serve: it says only that the name is not available, which
// is true of both classes.
func classStatus(class string) string { return "class " + class }

// reservedClass returns the class to send for the record of a reserved name or pattern. Unless the
// record says "blocked", it returns NotReserved, which sets no class: a label that is blocked in
// this registry then stays blocked.
func (r *record) reservedClass() registry.ReservedClass {
	for _, status := range r.GetStatuses() {
		if status == classStatus(registry.ClassBlocked.String()) {
			return registry.ClassBlocked
		}
	}
	return registry.NotReserved
}
