package api

import (
	"slices"

	"cadastre/epp/orders"
	"cadastre/registry"
)

// keepOwnDelegation protects the delegation of a domain that the registry has redirected. A program
// sees only the redirect's name servers and DS records. If it wrote back what it has read, it would
// replace the domain's own delegation with the redirect's. So a list in want that equals the shown
// list is set back to the domain's own list, and a list that could be meant either way is refused.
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
