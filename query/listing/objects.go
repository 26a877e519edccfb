package listing

import (
	"strings"

	"cadastre/query/disclose"
	"cadastre/registry"
	"cadastre/store"
)

// eachHost calls fn for the hosts that come after a name, until fn returns false. It leaves out the hosts of
// other registrars only if there is an index for this, so the caller must still apply the filter.
func (f *Filter) eachHost(tx *store.ReadTx, after string, fn func(*registry.Host) bool) {
	if f.registrar == "" || !tx.FindsByRegistrar("") {
		tx.EachHostAfter(after, fn)
		return
	}
	tx.EachHostOf(f.registrar, after, func(_ string, h *registry.Host) bool { return fn(h) })
}

func hostCells(tx *store.ReadTx, h *registry.Host) []string {
	addresses := make([]string, 0, len(h.Addresses))
	for _, addr := range h.Addresses {
		addresses = append(addresses, addr.String())
	}
	statuses := disclose.ObjectStatuses(h.Statuses, len(tx.HostUsers(h.Name, 1)) > 0)
	cells := commonCells(&h.Provenance, string(h.Name), statuses, 2)
	return append(cells, string(h.Superordinate), strings.Join(addresses, " "))
}

func contactCells(tx *store.ReadTx, c *registry.Contact) []string {
	statuses := disclose.ObjectStatuses(c.Statuses, tx.ContactIsLinked(c.ID))
	cells := commonCells(&c.Provenance, string(c.ID), statuses, 1)
	return append(cells, formatTime(c.TransferredAt))
}

func orgCells(tx *store.ReadTx, o *registry.Org) []string {
	roles := make([]string, 0, len(o.Roles))
	for _, role := range o.Roles {
		roles = append(roles, string(role.Type))
	}
	names := map[string]string{}
	for _, p := range o.Postal {
		names[p.Type] = p.Name
	}
	statuses := disclose.ObjectStatuses(o.Statuses, tx.OrgIsLinked(o.ID))
	cells := commonCells(&o.Provenance, string(o.ID), statuses, 4)
	return append(cells, strings.Join(roles, " "), string(o.Parent), names["int"], names["loc"])
}
