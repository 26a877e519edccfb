package api

import (
	"slices"

	"cadastre/epp/orders"
	"cadastre/registry"
)

// keepOwnDelegation keeps a program that writes back what it has read from replacing the delegation
// of a redirected domain, which it cannot see, with that of the redirect. Lists in want that are as
// the domain shows them become its own again, and those that may be meant either way are refused.
func keepOwnDelegation(d *registry.Domain, want *orders.Parts) error {
	own := orders.PartsOf(d)
	shown := orders.PartsOf(d.Shown())
	isSame := func(a, b []string) bool { return len(orders.Missing(a, b))+len(orders.Missing(b, a)) == 0 }
	hasShownServers := isSame(want[orders.Servers], shown[orders.Servers]) && !isSame(own[orders.Servers], shown[orders.Servers])
	for part, member := range [...]string{orders.Servers: "name_servers", orders.Signers: "dnssec"} {
		if member == "" || isSame(want[part], own[part]) {
			continue
		}
		isShown := isSame(want[part], shown[part])
		isOfRedirect := func(item string) bool { return slices.Contains(shown[part], item) }
		switch {
		case isShown && (len(shown[part]) > 0 || hasShownServers):
			want[part] = own[part]
		case isShown:
			return refuse(registry.CodeStatusProhibits, member, "",
				"the registry has redirected the domain, and shows an empty list in the place of its own: leave this member out, or empty the list in the console or over EPP")
		case slices.ContainsFunc(orders.Missing(own[part], want[part]), isOfRedirect):
			return refuse(registry.CodeStatusProhibits, member, "",
				"the registry has redirected the domain, and the list has a part of that redirect: give only what the domain is to have afterwards")
		}
	}
	return nil
}
