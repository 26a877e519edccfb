package disclose

import (
	"slices"
	"strings"
	"time"

	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// Role is what a contact is for a domain, in the words of RFC 9083 section 10.2.4.
type Role string

// The roles.
const (
	RoleRegistrant     Role = "registrant"
	RoleTechnical      Role = "technical"
	RoleAdministrative Role = "administrative"
	RoleBilling        Role = "billing"
	// RoleNone is of a contact that was asked for by itself.
	RoleNone Role = ""
)

// Label is the role as the names of fields have it in WHOIS and in lists of what is withheld.
func (r Role) Label() string {
	switch r {
	case RoleRegistrant:
		return "Registrant"
	case RoleTechnical:
		return "Tech"
	case RoleAdministrative:
		return "Admin"
	case RoleBilling:
		return "Billing"
	default:
		return "Contact"
	}
}

// Contact is a contact as somebody sees it: what is withheld is empty.
type Contact struct {
	Role Role
	ID   registry.ContactID
	ROID registry.ROID
	// Postal is the international form, or the only one.
	Postal registry.PostalInfo
	// OtherPostal is the form in the contact's own script beside it, for those who see all; nil if there is none.
	OtherPostal *registry.PostalInfo
	Voice       registry.Phone
	Fax         registry.Phone
	Email       string
	// OtherEmail is a second address, for those who see all.
	OtherEmail string
	// ContactURI is a page by which the contact is reached, if the address is withheld.
	ContactURI string
	Statuses   []string
	CreatedAt  time.Time
	UpdatedAt  time.Time
	// TransferredAt is when the sponsor last changed.
	TransferredAt time.Time
	Sponsor       *Registrar
	// Withheld are the fields that are not shown, of policy.ContactFields, whether or not the
	// contact has them.
	Withheld []string
	// IsWhole says that the audience sees all whatever the contact or a policy discloses.
	IsWhole bool
}

// Withholds says whether the field is withheld.
func (c *Contact) Withholds(field string) bool { return slices.Contains(c.Withheld, field) }

// withheldFields returns the fields that the audience does not see. Who knows the handle sees it.
func withheldFields(policies []*registry.RDDSPolicy, c *registry.Contact, whole, knowsHandle bool) []string {
	if whole {
		return nil
	}
	fields := policy.ContactFields()
	withheld := make([]string, 0, len(fields))
	for _, field := range fields {
		if !shows(policies, c, field) && (field != policy.FieldID || !knowsHandle) {
			withheld = append(withheld, field)
		}
	}
	return withheld
}

// contactOf shows the contact but for the fields that are withheld.
func contactOf(c *registry.Contact, role Role, isLinked, whole bool, withheld []string, contactURI string) *Contact {
	out := &Contact{
		Role: role, ID: c.ID, ROID: c.ROID, Voice: c.Voice, Fax: c.Fax, Email: c.Email, CreatedAt: c.CreatedAt, UpdatedAt: c.UpdatedAt,
		TransferredAt: c.TransferredAt, Withheld: withheld, IsWhole: whole, Statuses: ObjectStatuses(c.Statuses, isLinked),
	}
	out.Postal = postalOf(c)
	other := c.AdditionalEmail.Address
	if c.AdditionalEmail.Primary && other != "" {
		out.Email, other = other, c.Email
	}
	if whole {
		out.OtherEmail = other
		for i := range c.Postal {
			if c.Postal[i].Type != out.Postal.Type {
				out.OtherPostal = &c.Postal[i]
			}
		}
	}
	for _, field := range withheld {
		out.withhold(field)
	}
	if out.Withholds(policy.FieldEmail) {
		out.ContactURI = contactURI
	}
	return out
}

// postalOf returns the form that is shown: the international one, or the only one.
func postalOf(c *registry.Contact) (shown registry.PostalInfo) {
	for _, form := range c.Postal {
		if shown = form; form.Type == "int" {
			break
		}
	}
	return shown
}

func (c *Contact) withhold(field string) {
	switch field {
	case policy.FieldID:
		c.ID, c.ROID = "", ""
	case policy.FieldName:
		c.Postal.Name = ""
	case policy.FieldOrg:
		c.Postal.Organization = ""
	case policy.FieldStreet:
		c.Postal.Street = nil
	case policy.FieldCity:
		c.Postal.City = ""
	case policy.FieldPostalCode:
		c.Postal.PostalCode = ""
	case policy.FieldPhone:
		c.Voice = registry.Phone{}
	case policy.FieldFax:
		c.Fax = registry.Phone{}
	case policy.FieldEmail:
		c.Email = ""
	}
}

// ObjectStatuses returns the explicit statuses of a host, contact or organisation and those that follow from the rest
// (RFC 5732 section 2.3, RFC 5733 section 2.2, RFC 8543 section 3.4).
func ObjectStatuses(explicit registry.Statuses, isLinked bool) []string {
	all := make([]string, 0, len(explicit)+2)
	for _, s := range explicit {
		all = append(all, string(s))
	}
	if len(all) == 0 {
		all = append(all, string(registry.StatusOK))
	}
	if isLinked { // the one status that may stand beside ok
		all = append(all, string(registry.StatusLinked))
	}
	slices.Sort(all)
	return all
}

// contactPage is where the public reaches a contact of the domain.
func contactPage(p *registry.RDDSPolicy, domain registry.DomainName, sponsor *Registrar) string {
	if p.ContactURI != "" {
		return strings.ReplaceAll(p.ContactURI, "{name}", string(domain))
	}
	return sponsorPage(sponsor)
}

// sponsorPage is where a registrar is reached, which passes messages on to its customers.
func sponsorPage(sponsor *Registrar) string {
	if sponsor.URL == "" && sponsor.Email != "" {
		return "mailto:" + sponsor.Email
	}
	return sponsor.URL
}

// ContactOf returns the contact with the handle, which is its object identifier or its id, if the answer about a domain shows that
// handle to the audience too. To others there is no such contact, so that nobody finds contacts by counting.
func ContactOf(tx *store.ReadTx, handle string, to Audience) (*Contact, bool) {
	c, found := findContact(tx, handle)
	if !found {
		return nil, false
	}
	out, _ := contactAlone(tx, c, to)
	return out, !out.Withholds(policy.FieldID)
}

// ContactResult returns a contact that a search has found. What a grant opens is looked up one by one, so that each is on record;
// whoever searches among all contacts gets the handle for it.
func ContactResult(tx *store.ReadTx, id registry.ContactID, to Audience) (*Contact, bool) {
	c, found := tx.Contact(id)
	if !found {
		return nil, false
	}
	out, _ := contactAlone(tx, c, Audience{Registrar: to.Registrar})
	if to.SearchesAll() {
		out.ID, out.ROID = c.ID, c.ROID
		out.Withheld = slices.DeleteFunc(out.Withheld, func(field string) bool { return field == policy.FieldID })
	}
	return out, true
}

// CountryOf returns the country of a contact, or "" if the audience does not see it.
func CountryOf(tx *store.ReadTx, c *registry.Contact, to Audience) string {
	if !to.owns(c.Sponsor) && !domainsShow(tx, c.ID, to) {
		return ""
	}
	return postalOf(c).CountryCode
}

// contactAlone shows a contact without a domain, and says whether the answer about any domain has it. Contacts belong to no TLD, so
// that a field is shown to the public only if every TLD shows it.
func contactAlone(tx *store.ReadTx, c *registry.Contact, to Audience) (out *Contact, isShown bool) {
	var policies []*registry.RDDSPolicy
	uri := ""
	for _, tld := range tx.TLDs() {
		policies = append(policies, &tld.Policy.RDDS)
		if uri == "" && !strings.Contains(tld.Policy.RDDS.ContactURI, "{name}") {
			uri = tld.Policy.RDDS.ContactURI
		}
	}
	sponsor := sponsorOf(tx, c.Sponsor)
	if uri == "" {
		uri = sponsorPage(sponsor)
	}
	whole := to.owns(c.Sponsor) || (to.Grant != nil && coversUsers(tx, to.Grant, c.ID))
	isShown = whole || domainsShow(tx, c.ID, to)
	withheld := withheldFields(policies, c, whole, !whole && ownDomainsShow(tx, c.ID, to))
	if !isShown {
		withheld = policy.ContactFields()
	}
	out = contactOf(c, RoleNone, tx.ContactIsLinked(c.ID), whole, withheld, uri)
	out.Sponsor = sponsor
	return out, isShown
}

// maxUsersRead bounds the domains that are read to find one whose answer shows a contact. It is nearly always the first.
const maxUsersRead = 100

// domainsShow says whether the answer about a domain that uses the contact has it. Who has no domain any more is no longer shown: it
// was for the domain that he agreed to it.
func domainsShow(tx *store.ReadTx, id registry.ContactID, to Audience) bool {
	return usedBy(tx, id, func(d *registry.Domain) bool { return to.owns(d.Sponsor) || hasPublicRole(d, id) })
}

// ownDomainsShow says whether one of these domains is the asking registrar's own, which sees the handles of its contacts.
func ownDomainsShow(tx *store.ReadTx, id registry.ContactID, to Audience) bool {
	return to.Registrar != "" && usedBy(tx, id, func(d *registry.Domain) bool { return to.owns(d.Sponsor) })
}

// usedBy says whether fn is true of a domain whose answer has contacts and that uses this one.
func usedBy(tx *store.ReadTx, id registry.ContactID, fn func(*registry.Domain) bool) (isTrue bool) {
	read := 0
	tx.EachContactUser(id, "", func(name registry.DomainName) bool {
		read++
		if d, found := tx.Domain(name); found && !isThin(tx, d) {
			isTrue = fn(d)
		}
		return !isTrue && read < maxUsersRead
	})
	return isTrue
}

// isThin says whether the registry shows no contacts of the domain.
func isThin(tx *store.ReadTx, d *registry.Domain) bool {
	tld, found := tx.TLD(d.TLD)
	if !found {
		return true
	}
	registrar, found := tx.Registrar(d.Sponsor)
	if !found {
		registrar = &registry.Registrar{ID: d.Sponsor}
	}
	return policy.IsThin(tld, registrar)
}

// hasPublicRole says whether the contact is one of those that everybody sees of the domain.
func hasPublicRole(d *registry.Domain, id registry.ContactID) bool {
	return d.Registrant.Key() == id.Key() || slices.ContainsFunc(d.Contacts, func(link registry.DomainContact) bool {
		return link.ID.Key() == id.Key() && isPublicRole(RoleOf(link.Role))
	})
}

// isPublicRole says whether everybody sees the contact that a domain has in the role, as far as nothing of it is withheld.
func isPublicRole(role Role) bool { return role == RoleRegistrant || role == RoleTechnical }

// findContact returns the contact with the handle. An object identifier names one object for ever, so that it goes before the ids
// that registrars choose, also when its object is gone.
func findContact(tx *store.ReadTx, handle string) (*registry.Contact, bool) {
	if mayBeROID(handle) {
		roid, isKnown := registry.ROID(strings.ToUpper(handle)), false
		tx.HistoryBack(roid, func(*store.Version) bool { isKnown = true; return false })
		if kind, id, found := tx.ROID(roid); found && kind == registry.KindContact {
			return tx.Contact(registry.ContactID(id))
		}
		if isKnown {
			return nil, false
		}
	}
	id, err := registry.ParseContactID(handle)
	if err != nil {
		return nil, false
	}
	return tx.Contact(id)
}

// mayBeROID reports whether the text could be an object identifier (RFC 5730 section 2.8).
func mayBeROID(text string) bool {
	if len(text) > 89 || !strings.Contains(text, "-") {
		return false
	}
	for _, c := range []byte(text) {
		if c <= ' ' || c > '~' {
			return false
		}
	}
	return true
}

// maxUsersLookedAt bounds what is looked at to find out under which TLDs a contact is used.
const maxUsersLookedAt = 10_000

// coversUsers says whether the grant is for the data of every domain that uses a contact.
func coversUsers(tx *store.ReadTx, g *registry.DisclosureGrant, id registry.ContactID) bool {
	if len(g.TLDs) == 0 {
		return true
	}
	users := tx.ContactUsers(id, maxUsersLookedAt)
	if len(users) == 0 || len(users) >= maxUsersLookedAt {
		return false
	}
	for _, name := range users {
		if !g.Covers(name.Parent()) {
			return false
		}
	}
	return true
}
