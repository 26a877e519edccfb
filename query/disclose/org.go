package disclose

import (
	"cmp"

	"cadastre/registry"
	"cadastre/store"
)

// RoleReseller is the role of the organisation through which a registrar sold a name; everybody
// sees it.
const RoleReseller registry.OrgRoleType = "reseller"

// Org is an organisation that acts in a role for a domain.
type Org struct {
	Role registry.OrgRoleType
	Name string
}

// visibleOrgs returns the organisations of a domain that the viewer may see. Everybody sees the
// reseller, and the domain's own registrar (isOwn) sees the others too.
func visibleOrgs(tx *store.ReadTx, d *registry.Domain, isOwn bool) (visible []Org) {
	for _, link := range d.Orgs {
		if link.Role != RoleReseller && !isOwn {
			continue
		}
		if org, found := tx.Org(link.ID); found {
			visible = append(visible, Org{Role: link.Role, Name: orgName(org)})
		}
	}
	return visible
}

// orgName returns the name of an organisation in ASCII if it has one, or else what it has.
func orgName(org *registry.Org) string {
	names := map[string]string{}
	for _, p := range org.Postal {
		names[p.Type] = p.Name
	}
	return cmp.Or(names["int"], names["loc"], string(org.ID))
}
