package plans

import (
	"fmt"
	"strings"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// KeepsFormerDS reports whether a change gives a signed name a new name server and leaves its DS records.
// Whoever asks for such a change has to say that this is meant.
func KeepsFormerDS(d *registry.Domain, c *fsmpb.DomainServerSet) bool {
	return c.GetDs() == nil && d.NeedsDSChoice(c.GetNameServers().GetNames())
}

// DSQuestion says why a choice about the DS records of these names is needed. The caller adds how it is made.
func DSQuestion(names []string) string {
	return fmt.Sprintf("this brings a new name server or address to the signed %s %s%s. If the DS records stay and the new servers sign with other keys, "+
		"or not at all, validating resolvers fail", either(len(names) == 1, "name", "names"),
		strings.Join(names[:min(len(names), maxNamesInWarning)], ", "), either(len(names) > maxNamesInWarning, " and others", ""))
}
