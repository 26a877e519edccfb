package plans

import (
	"fmt"
	"slices"
	"strings"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// KeepsFormerDS reports whether a change replaces all name servers of a signed name and leaves its DS records.
func KeepsFormerDS(d *registry.Domain, c *fsmpb.DomainServerSet) bool {
	servers := c.GetNameServers().GetNames()
	return len(servers) > 0 && c.GetDs() == nil && len(d.DS)+len(d.Keys) > 0 &&
		!slices.ContainsFunc(d.NameServerNames(), func(name registry.DomainName) bool { return slices.Contains(servers, string(name)) })
}

// FormerDSWarning returns the warning about names for which KeepsFormerDS is true, or "" if there
// are none.
func FormerDSWarning(names []string) string {
	return either(len(names) == 0, "", fmt.Sprintf("All name servers of %s%s are replaced, but the DS records stay. "+
		"Unless the new servers sign with the same keys, validating resolvers fail: replace the DS records too, or remove them (--ds '').",
		strings.Join(names[:min(len(names), maxNamesInWarning)], ", "), either(len(names) > maxNamesInWarning, " and others", "")))
}
