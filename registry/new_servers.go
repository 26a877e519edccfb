package registry

import (
	"slices"
	"strings"
)

// NeedsDSChoice reports whether these name servers replace all those of a signed name. Only a person
// knows whether the new servers sign with the same keys, and if they do not, the old DS records make
// the name unreachable. A server may be followed by its addresses, after a space.
func (d *Domain) NeedsDSChoice(servers []string) bool {
	former := d.NameServerNames()
	stays := func(server string) bool {
		name, _, _ := strings.Cut(server, " ")
		return slices.Contains(former, DomainName(name))
	}
	return d.IsSigned() && len(servers) > 0 && !slices.ContainsFunc(servers, stays)
}
