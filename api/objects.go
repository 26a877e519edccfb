package api

import (
	"fmt"
	"net/netip"

	"cadastre/admin/jsondoc"
	"cadastre/cluster/calls"
	"cadastre/cluster/clusterpb"
	"cadastre/epp/orders"
	"cadastre/internal/streams"
	"cadastre/query/disclose"
	"cadastre/query/history"
	"cadastre/registry"
	"cadastre/store"
)

func objectRoutes() []route {
	readers := access{Staff: registry.ViewerRole, Scoped: true, Registrar: calls.Technicians()}
	staff := calls.AccessTo(clusterpb.Admin_History_FullMethodName)
	const own, recorded = "A registrar's people see only that registrar's.", "When staff read a contact, that is recorded as on the command line."
	return []route{
		handle("GET /v1/domains/{name}", "getDomain", "Show a domain", readers, getDomain).explained(own),
		handle("GET /v1/hosts/{name}", "getHost", "Show a host", readers, getHost).explained(own),
		handle("GET /v1/contacts/{id}", "getContact", "Show a contact with its personal data", readers, getContact).explained(own + " " + recorded),
		handle("GET /v1/domains/{name}/history", "getDomainHistory", "List the versions of the domains of a name, and the notes on it", staff, getDomainHistory),
		handle("GET /v1/hosts/{name}/history", "getHostHistory", "List the versions of the hosts that had a name", staff, getHostHistory),
		handle("GET /v1/contacts/{id}/history", "getContactHistory", "List the versions of a contact", staff.ForAllTLDs(), getContactHistory).
			explained(recorded),
	}
}

type domainPath struct {
	Name registry.DomainName `path:"name" example:"meadow.example"`
}

type hostPath struct {
	Name registry.DomainName `path:"name" example:"ns1.meadow.example"`
}

type contactPath struct {
	ID registry.ContactID `path:"id" example:"holder-a"`
}

// record is what domains, hosts and contacts have in common.
type record struct {
	ROID          string         `json:"roid"`
	Sponsor       string         `json:"sponsor" doc:"The id of its registrar."`
	Statuses      []string       `json:"statuses" doc:"As EPP shows them, with the grace periods."`
	CreatedAt     string         `json:"created_at" format:"date-time"`
	UpdatedAt     string         `json:"updated_at,omitempty" format:"date-time"`
	TransferredAt string         `json:"transferred_at,omitempty" format:"date-time"`
	Facts         []jsondoc.Fact `json:"facts,omitempty" doc:"For staff who read one object: all that the command line shows of it."`
}

func recordOf(p *registry.Provenance, statuses []string) record {
	return record{
		ROID: string(p.ROID), Sponsor: string(p.Sponsor), Statuses: statuses,
		CreatedAt: timeText(p.CreatedAt), UpdatedAt: timeText(p.UpdatedAt), TransferredAt: timeText(p.TransferredAt),
	}
}

// Domain is a registered name, as its registrar sees it.
type Domain struct {
	Name string `json:"name"`
	record
	ExpiresAt    string          `json:"expires_at,omitempty" format:"date-time"`
	FreeAt       string          `json:"free_at,omitempty" format:"date-time" doc:"When a deleted name can be registered again."`
	Registrant   string          `json:"registrant,omitempty"`
	Contacts     []DomainContact `json:"contacts"`
	NameServers  []NameServer    `json:"name_servers"`
	DNSSEC       []string        `json:"dnssec" doc:"DS records, or DNSKEY records where the TLD takes keys, as in a zone file."`
	RegistryLock bool            `json:"registry_lock"`
	Transfer     *Transfer       `json:"transfer,omitempty" doc:"The latest transfer."`
	Verification *Deadline       `json:"verification,omitempty" doc:"It is there while the registrant has to be verified."`
}

// DomainContact is a contact of a domain other than its registrant.
type DomainContact struct {
	Role string             `json:"role" enum:"admin,tech,billing"`
	ID   registry.ContactID `json:"id"`
}

// NameServer is a server to which a domain is delegated.
type NameServer struct {
	Name      registry.DomainName `json:"name"`
	Addresses []netip.Addr        `json:"addresses,omitempty" doc:"Only in TLDs whose name servers are attributes of the domain. Elsewhere the host has them."`
}

// Transfer is a change of registrar.
type Transfer struct {
	Status      string `json:"status"`
	From        string `json:"from"`
	To          string `json:"to"`
	RequestedAt string `json:"requested_at" format:"date-time"`
	ActAt       string `json:"act_at,omitempty" format:"date-time" doc:"When it ended or, while it is pending, when the registry will decide it."`
}

// Deadline says what happens to a domain unless its registrant is verified.
type Deadline struct {
	Fields   []string `json:"fields"`
	HoldAt   string   `json:"hold_at,omitempty" format:"date-time"`
	DeleteAt string   `json:"delete_at,omitempty" format:"date-time"`
}

// Host is a name server as an object.
type Host struct {
	Name string `json:"name"`
	record
	Addresses     []string `json:"addresses"`
	Superordinate string   `json:"superordinate,omitempty" doc:"The domain of this registry below which it lies."`
}

// Contact is a person or an organisation that domains refer to.
type Contact struct {
	ID string `json:"id"`
	record
	PersonalData *history.PersonalData `json:"personal_data,omitempty" doc:"Lists leave it out."`
	Checks       []Check               `json:"checks"`
	Transfer     *Transfer             `json:"transfer,omitempty" doc:"The latest transfer."`
}

// Check is how far the verification of one field of a contact has come.
type Check struct {
	Field     string `json:"field"`
	State     string `json:"state"`
	At        string `json:"at" format:"date-time"`
	Method    string `json:"method,omitempty"`
	Reference string `json:"reference,omitempty"`
}

func transferOf(t *registry.Transfer) *Transfer {
	if t == nil {
		return nil
	}
	return &Transfer{Status: t.Status.String(), From: string(t.Losing), To: string(t.Requester), RequestedAt: timeText(t.RequestedAt), ActAt: timeText(t.ActAt)}
}

func domainOf(tx *store.ReadTx, d *registry.Domain) Domain {
	shown := d.Shown()
	out := Domain{
		Name: string(d.Name), record: recordOf(&d.Provenance, disclose.DomainStatuses(d, tx.Now())), ExpiresAt: timeText(d.ExpiresAt),
		Registrant: string(d.Registrant), DNSSEC: orders.PartsOf(shown)[orders.Signers], RegistryLock: d.IsLocked(), Transfer: transferOf(d.Transfer),
	}
	if tld, found := tx.TLD(d.TLD); found {
		out.FreeAt = timeText(disclose.FreeAt(tx, tld, d))
	}
	for _, contact := range d.Contacts {
		out.Contacts = append(out.Contacts, DomainContact{Role: string(contact.Role), ID: contact.ID})
	}
	for _, name := range shown.NameServers {
		out.NameServers = append(out.NameServers, NameServer{Name: name})
	}
	for _, server := range shown.HostAttributes {
		out.NameServers = append(out.NameServers, NameServer(server))
	}
	if v := d.Verification; v != nil {
		out.Verification = &Deadline{Fields: texts(v.Fields), HoldAt: timeText(v.HoldAt), DeleteAt: timeText(v.DeleteAt)}
	}
	return out
}

func hostOf(tx *store.ReadTx, h *registry.Host) Host {
	statuses := disclose.ObjectStatuses(h.Statuses, len(tx.HostUsers(h.Name, 1)) > 0)
	return Host{Name: string(h.Name), record: recordOf(&h.Provenance, statuses), Addresses: texts(h.Addresses), Superordinate: string(h.Superordinate)}
}

func contactOf(tx *store.ReadTx, contact *registry.Contact, look history.Look) Contact {
	return Contact{
		ID: string(contact.ID), record: recordOf(&contact.Provenance, disclose.ObjectStatuses(contact.Statuses, tx.ContactIsLinked(contact.ID))),
		PersonalData: history.PersonalDataOf(contact, look), Transfer: transferOf(contact.Transfer),
		Checks: converted(history.ChecksOf(contact, look), func(check registry.ContactCheck) Check {
			return Check{Field: string(check.Field), State: string(check.State), At: timeText(check.At), Method: check.Method, Reference: check.Reference}
		}),
	}
}

// readObject checks that the caller may see an object, and has find build the answer for it. find
// returns the record that is embedded in the answer, or nil if there is no such object. For staff,
// readObject adds the object's facts to that record.
func (c *call) readObject(kind registry.ObjectKind, key string, find func(*store.ReadTx, history.Look) *record) error {
	look := history.SponsorLook(c.person.Registrar)
	if c.isStaff() {
		if err := c.admit(clusterpb.Admin_ReadObject_FullMethodName, &clusterpb.ReadObjectRequest{Kind: uint32(kind), Name: key}); err != nil {
			return err
		}
	}
	return c.view(func(tx *store.ReadTx) (err error) {
		v := c.visibleIn(tx)
		if id := registry.ContactID(key); c.isStaff() && kind == registry.KindContact && tx.HasContact(id) {
			if look, err = v.OpenContact(id, registry.ViaStatus); err != nil {
				return refuse(registry.CodeUnavailable, "", "", "it could not be recorded that you read personal data; try again")
			}
		}
		found := find(tx, look)
		if found == nil || (!c.isStaff() && found.Sponsor != string(c.person.Registrar)) {
			return notFound(kind.String(), key)
		}
		c.version = versionOf(tx, registry.ROID(found.ROID))
		if !c.isStaff() {
			return nil
		}
		_, _, facts, err := v.Present(kind, key, look)
		found.Facts = converted(facts, func(f history.Fact) jsondoc.Fact { return jsondoc.Fact(f) })
		return err
	})
}

func getDomain(c *call, in *domainPath) (*Domain, error) {
	out := &Domain{}
	return out, c.readObject(registry.KindDomain, string(in.Name), func(tx *store.ReadTx, _ history.Look) *record {
		d, found := tx.Domain(in.Name)
		if !found {
			return nil
		}
		*out = domainOf(tx, d)
		return &out.record
	})
}

func getHost(c *call, in *hostPath) (*Host, error) {
	out := &Host{}
	return out, c.readObject(registry.KindHost, string(in.Name), func(tx *store.ReadTx, _ history.Look) *record {
		h, found := tx.Host(in.Name)
		if !found {
			return nil
		}
		*out = hostOf(tx, h)
		return &out.record
	})
}

func getContact(c *call, in *contactPath) (*Contact, error) {
	out := &Contact{}
	return out, c.readObject(registry.KindContact, string(in.ID), func(tx *store.ReadTx, look history.Look) *record {
		contact, found := tx.Contact(in.ID)
		if !found {
			return nil
		}
		*out = contactOf(tx, contact, look)
		return &out.record
	})
}

type historyQuery struct {
	At instant `query:"at" doc:"List only what was in force then."`
	paging
}

func getDomainHistory(c *call, in *struct {
	domainPath
	historyQuery
}) (*Page[jsondoc.Version], error) {
	return c.history(registry.KindDomain, string(in.Name), &in.historyQuery)
}

func getHostHistory(c *call, in *struct {
	hostPath
	historyQuery
}) (*Page[jsondoc.Version], error) {
	return c.history(registry.KindHost, string(in.Name), &in.historyQuery)
}

func getContactHistory(c *call, in *struct {
	contactPath
	historyQuery
}) (*Page[jsondoc.Version], error) {
	return c.history(registry.KindContact, string(in.ID), &in.historyQuery)
}

// history returns a page of versions and notes, the oldest first.
func (c *call) history(kind registry.ObjectKind, key string, in *historyQuery) (*Page[jsondoc.Version], error) {
	stream, err := c.admin().History(c.ctx, &clusterpb.HistoryRequest{Name: key, AtMs: in.At.unixMilli()})
	if err != nil {
		return nil, err
	}
	var versions []*clusterpb.ObjectVersion
	places := map[*clusterpb.ObjectVersion]string{}
	notes := 0
	err = streams.Each(stream, func(chunk *clusterpb.HistoryChunk) bool {
		for _, v := range chunk.GetVersions() {
			place := fmt.Sprintf("%s %020d %010d", jsondoc.Time(v.GetAtMs()), v.GetIndex(), v.GetInEntry())
			if v.GetKind() == 0 { // This is a note, which has no position in the log.
				notes++
				place = fmt.Sprintf("%s note %010d", jsondoc.Time(v.GetAtMs()), notes)
			} else if v.GetKind() != uint32(kind) {
				continue
			}
			versions = append(versions, v)
			places[v] = place + " " + v.GetRoid()
		}
		return true
	})
	if err != nil {
		return nil, err
	}
	page, err := pageOf(versions, in.paging, func(v *clusterpb.ObjectVersion) string { return places[v] })
	if err != nil {
		return nil, err
	}
	return &Page[jsondoc.Version]{Items: converted(page.Items, jsondoc.VersionOf), Next: page.Next}, nil
}
