package listing

import (
	"strings"

	"cadastre/query/disclose"
	"cadastre/registry"
	"cadastre/store"
)

// eachOther is eachDomain for hosts, contacts and organisations.
func (f *Filter) eachOther(tx *store.ReadTx, w *walk, fn func(*store.Outline) bool) {
	visitKey := func(key []byte) bool {
		if !w.advanceToName(key) {
			return false
		}
		o, found := w.objects.Seek(string(key))
		return !found || fn(o)
	}
	switch {
	case f.kind != registry.KindHost && len(w.TLDs) > 0: // contacts and organisations are in no TLD
	case f.registrar != "" && f.kind == registry.KindHost && tx.FindsByRegistrar(""):
		tx.EachHostNameOf(f.registrar, w.start(), visitKey)
	case f.registrar != "" && f.kind == registry.KindContact:
		tx.EachContactKeyOf(f.registrar, w.start(), visitKey)
	default:
		w.scan(fn)
	}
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
