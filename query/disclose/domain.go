package disclose

import (
	"slices"
	"time"

	"cadastre/registry"
	"cadastre/registry/idn"
	"cadastre/registry/policy"
	"cadastre/store"
	"cadastre/zone"
)

// NameServer is a name server of a domain.
type NameServer struct {
	Name    registry.DomainName
	Unicode string
}

// Domain is a domain as somebody sees it.
type Domain struct {
	Name registry.DomainName
	// Unicode is the name in Unicode, the same as Name if it has no A-label.
	Unicode string
	TLD     registry.DomainName
	ROID    registry.ROID
	Sponsor *Registrar
	// Variants are the registered variants of the name, the oldest first.
	Variants []registry.DomainName

	CreatedAt     time.Time
	UpdatedAt     time.Time
	ExpiresAt     time.Time
	TransferredAt time.Time

	// Statuses are those of EPP and of grace periods, sorted, each once.
	Statuses    []string
	NameServers []NameServer
	// Signers are the DS records in the zone, none while the domain is held or has no name servers; Keys what they are
	// made from, where registrars give keys.
	Signers           []registry.DelegationSigner
	Keys              []registry.PublicKey
	MaxSigLifeSeconds uint32

	// Contacts are those that are shown, by role.
	Contacts []*Contact
	// Removed are roles whose contacts are not shown at all.
	Removed []Role
	// IsOwn says that the audience is its sponsor, and IsGranted that it has a grant for the domain. Both see contacts in every
	// role; the sponsor sees those of other registrars, which a transfer may leave, by their handles only.
	IsOwn, IsGranted bool
	// Orgs are the organisations that are shown, by role.
	Orgs []Org
	// FreeAt is when others can have the name of a deleted domain; zero if it is not deleted.
	FreeAt time.Time
	// TermsURI is the page with the terms of use of the TLD, "" for the usual ones.
	TermsURI string
	// ComplaintURI is where the TLD takes complaints about wrong data, "" for nowhere.
	ComplaintURI string
}

// DomainOf returns the domain of the name as the audience sees it.
func DomainOf(tx *store.ReadTx, name registry.DomainName, to Audience) (*Domain, bool) {
	d, found := tx.Domain(name)
	if !found {
		return nil, false
	}
	d = d.Shown()
	tld, found := tx.TLD(d.TLD)
	if !found {
		return nil, false
	}
	registrar, found := tx.Registrar(d.Sponsor)
	if !found {
		registrar = &registry.Registrar{ID: d.Sponsor, Name: string(d.Sponsor)}
	}
	out := &Domain{
		Name: d.Name, Unicode: idn.Display(string(d.Name)), TLD: d.TLD, ROID: d.ROID, Sponsor: registrarOf(tx, registrar),
		CreatedAt: d.CreatedAt, UpdatedAt: d.UpdatedAt, ExpiresAt: d.ExpiresAt, TransferredAt: d.TransferredAt,
		Statuses: DomainStatuses(d, tx.Now()), MaxSigLifeSeconds: d.MaxSigLifeSeconds,
		TermsURI: tld.Policy.RDDS.TermsURI, ComplaintURI: tld.Policy.RDDS.ComplaintURI,
	}
	if d.IsDelegated() {
		out.Signers, out.Keys = zone.DelegationSigners(d), d.Keys
	}
	for _, variant := range policy.VariantsOf(tx, tld, d.Name, d.IDN) {
		out.Variants = append(out.Variants, variant.Name)
	}
	servers := d.NameServerNames()
	out.NameServers = make([]NameServer, 0, len(servers))
	for _, server := range servers {
		out.NameServers = append(out.NameServers, NameServer{Name: server, Unicode: idn.Display(string(server))})
	}
	out.IsOwn = to.owns(d.Sponsor)
	out.Orgs = visibleOrgs(tx, d, out.IsOwn)
	out.IsGranted = to.Grant != nil && to.Grant.Covers(d.TLD) && !out.IsOwn
	if !policy.IsThin(tld, registrar) {
		out.addContacts(tx, d, &tld.Policy.RDDS, to)
	}
	out.FreeAt = FreeAt(tx, tld, d)
	return out, true
}

// FreeAt returns when others can have the name of a deleted domain if nobody restores it, zero if it is not deleted, a lock
// keeps it, or it waits for its registrar.
func FreeAt(tx *store.ReadTx, tld *registry.TLD, d *registry.Domain) time.Time {
	at := policy.PurgeTime(tld, d)
	if at.IsZero() || tx.AwaitsRegistrar(d) {
		return time.Time{}
	}
	return policy.AddDays(at, tld.Policy.AuctionDays)
}

// HasContact says whether the answer about the domain tells the audience that the contact has the role, or any if that is "".
func HasContact(tx *store.ReadTx, name registry.DomainName, id registry.ContactID, role Role, to Audience) bool {
	d, found := tx.Domain(name)
	if !found || isThin(tx, d) || !to.owns(d.Sponsor) && (to.Grant == nil || !to.Grant.Covers(d.TLD)) {
		return false
	}
	if d.Registrant.Key() == id.Key() && (role == "" || role == RoleRegistrant) {
		return true
	}
	return slices.ContainsFunc(d.Contacts, func(link registry.DomainContact) bool {
		return link.ID.Key() == id.Key() && (role == "" || role == RoleOf(link.Role))
	})
}

// DomainStatuses returns the explicit statuses and those that follow from the rest
// (RFC 5731 section 2.3, RFC 3915 section 3.1).
func DomainStatuses(d *registry.Domain, now time.Time) []string {
	return DomainStatusesInto(make([]string, 0, len(d.Statuses)+2), d, now)
}

// DomainStatusesInto is DomainStatuses with a buffer, which it overwrites.
func DomainStatusesInto(buffer []string, d *registry.Domain, now time.Time) []string {
	all := buffer[:0]
	for _, s := range d.Statuses.Shown() {
		all = append(all, string(s))
	}
	if !d.HasNameServers() {
		all = append(all, string(registry.StatusInactive))
	}
	if len(all) == 0 {
		all = append(all, string(registry.StatusOK))
	}
	for _, p := range d.RGPPeriods(now) {
		all = append(all, string(p.Status))
	}
	slices.Sort(all)
	return slices.Compact(all) // pendingDelete is a status of both
}

// addContacts adds the contacts. The public sees registrant and technical contact, without what is
// withheld; the others only the sponsor and who has a grant. As in EPP, a registrar sees a contact whole if it is its own.
func (out *Domain) addContacts(tx *store.ReadTx, d *registry.Domain, p *registry.RDDSPolicy, to Audience) {
	page := contactPage(p, d.Name, out.Sponsor)
	policies := []*registry.RDDSPolicy{p}
	type seen struct {
		*registry.Contact // nil if there is none
		withheld          []string
		whole             bool
	}
	known := map[registry.ContactID]seen{} // often one contact has all roles
	out.Contacts = make([]*Contact, 0, len(d.Contacts)+1)
	add := func(id registry.ContactID, role Role) {
		c, isKnown := known[id]
		if !isKnown {
			if contact, found := tx.Contact(id); found {
				whole := out.IsGranted || out.IsOwn && to.owns(contact.Sponsor)
				c = seen{Contact: contact, withheld: withheldFields(policies, contact, whole, out.IsOwn), whole: whole}
			}
			known[id] = c
		}
		if c.Contact != nil {
			out.Contacts = append(out.Contacts, contactOf(c.Contact, role, true, c.whole, c.withheld, page))
		}
	}
	if d.Registrant != "" {
		add(d.Registrant, RoleRegistrant)
	}
	for _, link := range d.Contacts {
		switch role := RoleOf(link.Role); {
		case isPublicRole(role) || out.IsOwn || out.IsGranted:
			add(link.ID, role)
		case !slices.Contains(out.Removed, role):
			out.Removed = append(out.Removed, role)
		}
	}
}

// RoleOf returns the role in the words of RDAP.
func RoleOf(role registry.ContactRole) Role {
	switch role {
	case registry.RoleTech:
		return RoleTechnical
	case registry.RoleBilling:
		return RoleBilling
	default:
		return RoleAdministrative
	}
}
