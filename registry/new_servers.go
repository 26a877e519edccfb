package registry

import (
	"slices"
	"strings"

	"cadastre/registry/idn/unicode15"
)

// NeedsDSChoice reports whether these name servers give a signed name a new server or a new address. Only a person
// knows whether that server signs with the same keys. If it does not, the old DS records make the name unreachable.
//
// A server may be followed by its addresses, after spaces. hosts has the present addresses of the name's host objects.
func (d *Domain) NeedsDSChoice(servers []string, hosts ...HostAttribute) bool {
	var present []string
	for _, name := range d.NameServerNames() {
		present = append(present, string(name))
	}
	for _, server := range slices.Concat(d.HostAttributes, hosts) {
		for _, address := range server.Addresses {
			present = append(present, string(server.Name)+" "+address.String())
		}
	}
	isNew := func(server string) bool {
		name, addresses, _ := strings.Cut(server, " ")
		isNewAddress := func(address string) bool { return !slices.Contains(present, name+" "+address) }
		return !slices.Contains(present, name) || slices.ContainsFunc(strings.FieldsFunc(addresses, unicode15.IsSpace), isNewAddress)
	}
	return d.IsSigned() && slices.ContainsFunc(servers, isNew)
}
