package api

import (
	"cmp"
	"context"

	"cadastre/admin/jsondoc"
	"cadastre/cluster/calls"
	"cadastre/cluster/clusterpb"
	"cadastre/query/history"
	"cadastre/query/listing"
	"cadastre/registry"
	"cadastre/store"
)

// maxScannedRows bounds the rows that are read for one page, to less than a tenth of a second's work.
const maxScannedRows = 50_000

func listRoutes() []route {
	readers := calls.AccessTo(clusterpb.Admin_ListObjects_FullMethodName)
	const own = "A registrar's people get only that registrar's."
	return []route{
		handle("GET /v1/domains", "listDomains", "List the domains that pass all filters", readers, listDomains).
			explained(own + " Those of one registrar come in the order of their creation, unless ns or contact is given. Other lists come by name."),
		handle("GET /v1/hosts", "listHosts", "List hosts, by name", readers.ForAllTLDs(), listHosts).explained(own),
		handle("GET /v1/contacts", "listContacts", "List contacts without their personal data, by id", readers.ForAllTLDs(), listContacts).explained(own),
		handle("GET /v1/search", "search",
			"Find domains by a part of the name, contacts by name, company, e-mail address, identity or telephone number, and the price of a free name",
			calls.AccessTo(clusterpb.Admin_Search_FullMethodName), searchAll).
			explained(own + " Staff find contacts only with the role support for all TLDs, and each one that they find is recorded."),
		handle("GET /v1/statistics/domains", "countDomains", "Count domains by TLD, registrar and status",
			calls.AccessTo(clusterpb.Admin_CountDomains_FullMethodName), countDomains).
			explained(own + ` A domain may have several statuses; the status "any" counts each domain once.`),
	}
}

// The filters of lists are defined by package listing, which also reads and checks them.

type registrarFilter struct {
	Registrar string `query:"registrar" doc:"Only those of this registrar."`
}

type domainFilter struct {
	registrarFilter
	TLD           string `query:"tld" example:"example" doc:"Only names in this TLD. Staff of some TLDs must give it."`
	Contains      string `query:"contains" doc:"Only names that contain this text. Without a dot, it is looked for before the TLD."`
	Status        string `query:"status" doc:"Only names with this status, such as serverHold or redemptionPeriod."`
	NameServer    string `query:"ns" doc:"Only names with this name server."`
	Contact       string `query:"contact" doc:"Only names with this contact, in any role."`
	ExpiresBefore string `query:"expires_before" doc:"Only names that expire before this date or time."`
	CreatedSince  string `query:"created_since" doc:"Only names registered since this date or time."`
	ChangedSince  string `query:"changed_since" doc:"Only names registered, changed or transferred since this date or time."`
	Verification  string `query:"verification" enum:"due,held" doc:"Only names whose registrant has to be verified, or that are on hold for that."`
}

// listParameters returns the filters that the query has.
func (c *call) listParameters(kind registry.ObjectKind) (given []*clusterpb.ListParameter) {
	query := c.r.URL.Query()
	for _, p := range listing.Parameters(kind) {
		if query.Has(p.Name) {
			given = append(given, &clusterpb.ListParameter{Name: p.Name, Value: query.Get(p.Name)})
		}
	}
	return given
}

// listFilter returns the filter with which the command line would list objects for the caller.
func (c *call) listFilter(kind registry.ObjectKind) (*listing.Filter, error) {
	request := &clusterpb.ListObjectsRequest{Kind: uint32(kind), Parameters: c.listParameters(kind)}
	filter, err := listing.NewFilter(kind)
	if err := cmp.Or(c.admit(clusterpb.Admin_ListObjects_FullMethodName, request), err); err != nil {
		return nil, err
	}
	for _, p := range request.GetParameters() {
		if err := filter.Set(p.GetName(), p.GetValue()); err != nil {
			return nil, err
		}
	}
	return filter, nil
}

// listObjects reads one page of what the command line would list for the caller.
func listObjects[T any](c *call, kind registry.ObjectKind, in paging, convert func(*store.ReadTx, *listing.Row) T) (*Page[T], error) {
	after, errCursor := in.key()
	filter, err := c.listFilter(kind)
	if err := cmp.Or(err, errCursor); err != nil {
		return nil, err
	}
	page := &pager[T]{size: in.size()}
	return &page.Page, c.view(func(tx *store.ReadTx) error {
		part := &listing.Part{After: after, CreationOrder: true, MaxRead: maxScannedRows}
		stoppedAt, err := filter.EachIn(c.ctx, tx, part, func(row *listing.Row) bool { return page.add(row.Place, convert(tx, row)) })
		if stoppedAt != "" {
			page.Next = cursorOf(stoppedAt)
		}
		return err
	})
}

// listNamed is listObjects for domains and hosts, which can be sorted as they are written.
func listNamed[T any](
	c *call, kind registry.ObjectKind, in namePaging, name func(T) string, convert func(*store.ReadTx, *listing.Row) T,
) (*Page[T], error) {
	read := func(step paging) (*Page[T], error) { return listObjects(c, kind, step, convert) }
	return pageInOrder(c, in, name, read, func(alphabet *listing.Alphabet, after string, limit int) (items []T, _ error) {
		filter, err := c.listFilter(kind)
		if err != nil {
			return nil, err
		}
		err = c.server.cfg.State.LongView(c.ctx, func(ctx context.Context, tx *store.ReadTx) error {
			page, err := filter.Sorted(ctx, tx, &listing.Part{After: after}, listing.Order{Column: "name", Alphabet: alphabet}, limit)
			if err != nil {
				return err
			}
			for _, row := range page.Rows {
				items = append(items, convert(tx, row))
			}
			return nil
		})
		return items, err
	})
}

func listDomains(c *call, in *struct {
	domainFilter
	namePaging
}) (*Page[Domain], error) {
	name := func(item Domain) string { return item.Name }
	return listNamed(c, registry.KindDomain, in.namePaging, name, func(tx *store.ReadTx, row *listing.Row) Domain { return domainOf(tx, row.Domain) })
}

func listHosts(c *call, in *struct {
	registrarFilter
	namePaging
}) (*Page[Host], error) {
	name := func(item Host) string { return item.Name }
	return listNamed(c, registry.KindHost, in.namePaging, name, func(tx *store.ReadTx, row *listing.Row) Host {
		h, _ := tx.Host(registry.DomainName(row.Cells[0])) // The host exists, since the row was made from it.
		return hostOf(tx, h)
	})
}

type listContactsInput struct {
	registrarFilter
	Verification string `query:"verification" enum:"due,failed" doc:"Only contacts with an open request for verification, or with a failed check."`
	paging
}

func listContacts(c *call, in *listContactsInput) (*Page[Contact], error) {
	return listObjects(c, registry.KindContact, in.paging, func(tx *store.ReadTx, row *listing.Row) Contact {
		// The contact exists, since the row was made from it.
		contact, _ := tx.Contact(registry.ContactID(row.Cells[0]))
		return contactOf(tx, contact, history.Look{})
	})
}

// DomainCounts has a row for each TLD, registrar and status.
type DomainCounts struct {
	Counts []jsondoc.DomainCount `json:"counts"`
}

func countDomains(c *call, _ *domainFilter) (*DomainCounts, error) {
	counted, err := c.admin().CountDomains(c.ctx, &clusterpb.CountDomainsRequest{Parameters: c.listParameters(registry.KindDomain)})
	return &DomainCounts{Counts: converted(counted.GetCounts(), jsondoc.DomainCountOf)}, err
}
