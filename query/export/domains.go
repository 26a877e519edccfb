package export

import (
	"fmt"
	"net/netip"
	"slices"
	"time"

	"cadastre/query/disclose"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/zone"
)

func provenance[T any](of func(T) *registry.Provenance) []column[T] {
	return []column[T]{
		text("roid", func(o T) registry.ROID { return of(o).ROID }),
		text("registrar", func(o T) registry.RegistrarID { return of(o).Sponsor }),
		text("created_by", func(o T) registry.RegistrarID { return of(o).Creator }),
		instant("created_at", func(o T) time.Time { return of(o).CreatedAt }),
		instant("updated_at", func(o T) time.Time { return of(o).UpdatedAt }),
		instant("transferred_at", func(o T) time.Time { return of(o).TransferredAt }),
	}
}

func domainsTable(tx *store.ReadTx) table {
	type row = *registry.Domain
	return tableOf("domains", tx.EachDomain, append([]column[row]{
		key(text("name", func(d row) registry.DomainName { return d.Name })),
		text("tld", func(d row) registry.DomainName { return d.TLD }),
		text("registrant", func(d row) registry.ContactID { return d.Registrant }),
		instant("expires_at", func(d row) time.Time { return d.ExpiresAt }),
		text("price_class", func(d row) string { return d.PriceClass }),
		flag("delegated", row.IsDelegated),
		flag("signed", func(d row) bool { return d.Shown().IsSigned() }),
		flag("registry_lock", row.IsLocked),
	}, provenance(func(d row) *registry.Provenance { return &d.Provenance })...)...)
}

// partsTable builds a table with one row for each part that partsOf returns for each domain. The
// first column is the domain's name.
func partsTable[T any](tx *store.ReadTx, name string, partsOf func(*registry.Domain) []T, columns ...column[T]) table {
	var current registry.DomainName
	parts := func(yield func(T) bool) {
		for d := range tx.EachDomain {
			current = d.Name
			for _, part := range partsOf(d) {
				if !yield(part) {
					return
				}
			}
		}
	}
	return tableOf(name, parts, slices.Insert(columns, 0, text("domain", func(T) registry.DomainName { return current }))...)
}

func statusesTable(tx *store.ReadTx) table {
	now := tx.Now()
	return partsTable(tx, "domain_statuses", func(d *registry.Domain) []string { return disclose.DomainStatuses(d, now) },
		text("status", func(status string) string { return status }),
	)
}

func domainContactsTable(tx *store.ReadTx) table {
	type row = registry.DomainContact
	return partsTable(tx, "domain_contacts", func(d *registry.Domain) []row { return d.Contacts },
		text("role", func(c row) registry.ContactRole { return c.Role }),
		text("contact", func(c row) registry.ContactID { return c.ID }),
	)
}

func nameServersTable(tx *store.ReadTx) table {
	type row = registry.HostAttribute
	serversOf := func(d *registry.Domain) (servers []row) {
		d = d.Shown()
		for _, name := range d.NameServers {
			servers = append(servers, row{Name: name})
		}
		return append(servers, d.HostAttributes...)
	}
	return partsTable(tx, "name_servers", serversOf,
		text("host", func(s row) registry.DomainName { return s.Name }),
		list("addresses", func(s row) []netip.Addr { return s.Addresses }),
	)
}

func dsTable(tx *store.ReadTx) table {
	type row = registry.DelegationSigner
	return partsTable(tx, "ds_records", func(d *registry.Domain) []row { return zone.DelegationSigners(d.Shown()) },
		number("key_tag", func(ds row) uint16 { return ds.KeyTag }),
		number("algorithm", func(ds row) uint8 { return ds.Algorithm }),
		number("digest_type", func(ds row) uint8 { return ds.DigestType }),
		text("digest", func(ds row) string { return fmt.Sprintf("%X", ds.Digest) }),
	)
}

func hostsTable(tx *store.ReadTx) table {
	type row = *registry.Host
	return tableOf("hosts", tx.EachHost, append([]column[row]{
		key(text("name", func(h row) registry.DomainName { return h.Name })),
		text("domain", func(h row) registry.DomainName { return h.Superordinate }),
		list("addresses", func(h row) []netip.Addr { return h.Addresses }),
		list("statuses", func(h row) []registry.Status { return h.Statuses }),
	}, provenance(func(h row) *registry.Provenance { return &h.Provenance })...)...)
}
