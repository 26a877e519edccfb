package house

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/fsm/mail"
	"cadastre/registry"
	"cadastre/registry/idn/unicode15"
	"cadastre/registry/money"
	"cadastre/registry/policy"
	"cadastre/store"
)

// What is asked for on the site for registrants becomes orders of the house registrar.

// maxReusableContacts bounds the search among the contacts of an address for a contact that equals a new holder.
const maxReusableContacts = 100

// PortalRights is what an address may do with a name on the site.
type PortalRights struct {
	// Contact is the contact with this address that has the most rights, or "" if the name has no such contact.
	Contact registry.ContactID
	// Each of these rights includes the rights before it. All are false for names of other registrars.
	ChangesServers, ChangesContacts, IsHolder bool
	// AwaitsConfirmation is set if the address would have rights once staff have confirmed the address.
	AwaitsConfirmation bool
}

// RightsOn returns what the address may do with the name.
func RightsOn(tx *store.ReadTx, d *registry.Domain, address registry.AddressKey) (rights PortalRights) {
	if !IsOnPortal(tx, d.Name) {
		return rights
	}
	sponsor, found := tx.Registrar(d.Sponsor)
	isHouse := found && sponsor.House
	best := rankNone
	for _, link := range append([]registry.DomainContact{{ID: d.Registrant}}, d.Contacts...) {
		c, found := tx.Contact(link.ID)
		if !found || tx.AddressKey(c) != address || core.HasWrongEmail(tx, c) {
			continue
		}
		rank := rankNone
		if isHouse && core.ActsFor(c, d.Sponsor) {
			rank = rankOf(d, c.ID)
		} else if isHouse && c.HasUnconfirmedEmail && rankOf(d, c.ID) != rankNone {
			rights.AwaitsConfirmation = true
		}
		if rights.Contact == "" || rank > best {
			rights.Contact = c.ID
			best = rank
		}
	}
	rights.ChangesServers = best >= rankTechnical
	rights.ChangesContacts = best >= rankAdministrative
	rights.IsHolder = best >= rankRegistrant
	return rights
}

// TakesApplications returns the house registrar, and reports whether the public can apply for names of the TLD.
func TakesApplications(tx *store.ReadTx, tld *registry.TLD) (*registry.Registrar, bool) {
	house, found := tx.HouseRegistrar()
	if !found || !tld.Policy.PortalApplications {
		return house, false
	}
	return house, house.State == registry.RegistrarActive && slices.Contains(house.TLDs, tld.Name)
}

// HousePrice returns what the house registrar is charged for a new name now.
func HousePrice(
	tx *store.ReadTx, tld *registry.TLD, house registry.RegistrarID, name registry.DomainName, years uint32,
) money.Amount {
	sale := policy.Sale{Operation: registry.OperationCreate, Name: name, Registrar: house, Years: years, At: tx.Now()}
	return policy.Price(tx, tld, sale).Amount.Plus(policy.DropFee(tx, tld, name))
}

// siteContactPrefix begins the id of a contact that the site makes. The reference of the contact's request follows.
const siteContactPrefix = "w"

// holderContact returns the house registrar's contact for the person who has followed the link of a request.
// It creates the contact unless an equal contact exists.
func holderContact(
	ctx *core.Context, request *registry.PortalRequest, h *registry.Holder, paid *core.Paid,
) (registry.ContactID, error) {
	if id := reusableContact(ctx, request, h); id != "" {
		recordTerms(ctx, id, h.Terms)
		noteOrigin(ctx, id, request)
		return id, nil
	}
	id := registry.ContactID(siteContactPrefix + unicode15.Lower(request.ID))
	for n := 2; ctx.Tx().HasContact(id); n++ {
		id = registry.ContactID(fmt.Sprintf("w%s-%d", unicode15.Lower(request.ID), n))
	}
	holder := HolderToProto(h)
	create := &fsmpb.ContactCreate{
		Id:       string(id),
		Roid:     request.ID,
		Postal:   []*fsmpb.PostalInfo{holder.GetPostal()},
		Voice:    holder.GetVoice(),
		Email:    request.Address,
		Kind:     holder.GetKind(),
		Identity: holder.GetIdentity(),
		Checks: []*fsmpb.CheckReport{{
			Fields:    []string{string(registry.CheckedEmail)},
			Method:    "reachability",
			Reference: core.LinkReference + "of request " + request.ID,
		}},
	}
	_, err := ctx.Order(&fsmpb.Command{Body: &fsmpb.Command_ContactCreate{ContactCreate: create}}, paid)
	recordTerms(ctx, id, h.Terms)
	noteOrigin(ctx, id, request)
	return id, err
}

// reusableContact returns a contact of the acting registrar that has the request's address and the holder's data,
// or "" if there is none. The contact must have no transfer code, and must belong to the customer who pays, if any.
func reusableContact(ctx *core.Context, request *registry.PortalRequest, h *registry.Holder) (id registry.ContactID) {
	var payer uint64
	if p, found := ctx.Tx().PaymentRequest(request.Payment); found {
		payer = p.CustomerNumber
	}
	seen := 0
	ctx.Tx().EachContactWithAddress(ctx.Tx().AddressKeyOf(request.Address), func(c *registry.Contact) bool {
		seen++
		if ctx.HasCodeAtHouse(c) {
			return seen < maxReusableContacts
		}
		if describesHolder(c, h) && core.ActsFor(c, ctx.RegistrarID()) && (payer == 0 || ctx.Tx().CustomerOf(c.ID) == payer) {
			id = c.ID
		}
		return id == "" && seen < maxReusableContacts
	})
	return id
}

// describesHolder reports whether a contact has exactly the data of a holder.
func describesHolder(c *registry.Contact, h *registry.Holder) bool {
	hasSamePostal := len(c.Postal) == 1 && samePostal(&c.Postal[0], &h.Postal)
	return hasSamePostal && c.Voice == h.Voice && c.Kind == h.Kind && c.Identity == h.Identity
}

func samePostal(a, b *registry.PostalInfo) bool {
	return a.Name == b.Name && a.Organization == b.Organization && slices.Equal(a.Street, b.Street) &&
		a.City == b.City && a.StateProvince == b.StateProvince && a.PostalCode == b.PostalCode && a.CountryCode == b.CountryCode
}

// registerApplied has the house registrar register the name of an application, and returns the holder's contact.
func registerApplied(
	ctx *core.Context, request *registry.PortalRequest, agent registry.Agent, paid *core.Paid,
) (registry.ContactID, *fsmpb.Result, error) {
	house, hasHouse := ctx.Tx().HouseRegistrar()
	_, hasTLD := ctx.Tx().TLDOf(request.Name)
	if !hasHouse || !hasTLD {
		return "", nil, core.Refuse(registry.CodeParameterPolicy, "name", string(request.Name),
			"the registry has no house registrar, or does not have the name's TLD")
	}
	if err := core.RequireUnchanged(ctx.Read(), request.Bindings); err != nil {
		return "", nil, err
	}
	defer ctx.ActForHouse(house, agent)()
	contact, err := holderContact(ctx, request, request.Holder, paid)
	if err != nil {
		return "", nil, err
	}
	result, err := register(ctx, registration{
		name:        request.Name,
		holder:      contact,
		years:       request.Years,
		application: request.ID,
		paid:        paid,
	})
	return contact, result, err
}

// registration describes a new name in one of the registry's TLDs.
type registration struct {
	name   registry.DomainName
	holder registry.ContactID
	// years is the period that was asked for, or 0 for the TLD's shortest period.
	years uint32
	// application is the reference of the application for the name, or "" if there is none.
	application string
	// paid is what the customer has paid, or nil if the registrar's own price applies.
	paid *core.Paid
}

// register has the acting registrar register a name. The holder gets every role that the TLD requires.
func register(ctx *core.Context, r registration) (*fsmpb.Result, error) {
	tld, _ := ctx.Tx().TLDOf(r.name)
	years, err := policy.PeriodYears(tld, r.years)
	if err != nil {
		return nil, err
	}
	create := &fsmpb.DomainCreate{
		Name:        string(r.name),
		Roid:        cmp.Or(r.application, "0"),
		PeriodYears: years,
		Registrant:  string(r.holder),
		Fee:         &fsmpb.Fee{AmountMinor: HousePrice(ctx.Read(), tld, ctx.RegistrarID(), r.name, years).Minor()},
	}
	if r.paid != nil {
		create.Fee.AmountMinor = r.paid.Net.Minor()
	}
	create.Contacts = withRequiredRoles(nil, tld, r.holder)
	return ctx.Order(&fsmpb.Command{Body: &fsmpb.Command_DomainCreate{DomainCreate: create}}, r.paid)
}

// withRequiredRoles gives the holder each role that the TLD requires and the links lack.
func withRequiredRoles(links []*fsmpb.DomainContact, tld *registry.TLD, id registry.ContactID) []*fsmpb.DomainContact {
	given := links
	for _, role := range tld.Policy.RequiredContacts {
		if role != "registrant" && !hasRole(given, role) {
			links = append(links, &fsmpb.DomainContact{Role: role, Id: string(id)})
		}
	}
	return links
}

func hasRole(links []*fsmpb.DomainContact, role string) bool {
	return slices.ContainsFunc(links, func(link *fsmpb.DomainContact) bool { return link.GetRole() == role })
}

// completeApplication adds the holder, the years and the price to a new application. It tries the registration and
// drops it again, so that nobody pays for a name that the rules would refuse.
func completeApplication(ctx *core.Context, request *registry.PortalRequest, c *fsmpb.PortalRequest) error {
	tld, isOffered := ctx.Tx().TLDOf(request.Name)
	if isOffered {
		_, isOffered = TakesApplications(ctx.Read(), tld)
	}
	if !isOffered {
		return core.Refuse(registry.CodeParameterPolicy, "name", c.GetName(), "the registry takes no applications for this name")
	}
	holder, err := holderOf(ctx, request.Name, c.GetHolder())
	if err != nil {
		return err
	}
	request.Holder = holder
	request.Years = c.GetYears()
	request.EndsAt = ctx.Tx().LeaderNow().Add(registry.ConfirmationTime)
	_, result, err := registerApplied(ctx, request, registry.Agent{}, nil)
	if err != nil {
		return err
	}
	ctx.Drop()
	request.Years = result.GetPeriodYears()
	request.PriceMinor = result.GetChargedMinor()
	request.Currency = result.GetCurrency()
	if house, found := ctx.Tx().HouseRegistrar(); found && core.BillsCustomers(ctx.Read(), tld) {
		request.Payment = registry.RequestReference(request.ID)
		request.PriceMinor = ApplicantPrice(ctx.Read(), tld, house.ID, request.Name, request.Years).Minor()
	}
	request.Bindings = ctx.Bind(c)
	return nil
}

// IsHandoverValid reports whether the person who offered a name still holds it.
func IsHandoverValid(tx *store.ReadTx, offer *registry.PortalRequest) bool {
	if len(offer.Bindings) == 0 {
		return bytes.Equal(offer.Basis, handoverBasis(tx, offer.Name))
	}
	return core.RequireUnchanged(tx, offer.Bindings) == nil
}

// completeHandover fills in a new offer of a name, which replaces any earlier offer. It tries a change of the name
// and drops it again, so that a name which cannot be changed now is refused.
func completeHandover(ctx *core.Context, request *registry.PortalRequest, c *fsmpb.PortalRequest) error {
	d, found := ctx.Tx().Domain(request.Name)
	if !found || !RightsOn(ctx.Read(), d, registry.SessionKey(c.GetSession()).Address()).IsHolder {
		return core.Refuse(registry.CodeAuthorization, "name", c.GetName(),
			"only the registrant of a name of the house registrar can hand it over")
	}
	if _, err := contactOfSession(ctx, c.GetSession(), d.Registrant); err != nil {
		return err
	}
	if err := ctx.RequireVariantsUpdatable(d); err != nil {
		return err
	}
	house, _ := ctx.Tx().Registrar(d.Sponsor) // RightsOn has found it
	trial := &fsmpb.DomainUpdate{Name: c.GetName(), AuthInfo: &fsmpb.AuthInfo{}}
	if ctx.Has(registry.LevelHolderStopsTransfer) { // a trial that only ends the transfer code would pass every lock
		trial.Registrant = new(string(d.Registrant))
	}
	end := ctx.ActForHouse(house, registry.Agent{Contact: d.Registrant})
	_, err := ctx.Order(&fsmpb.Command{Body: &fsmpb.Command_DomainUpdate{DomainUpdate: trial}}, nil)
	end()
	if err != nil {
		return err
	}
	ctx.Drop()
	if earlier := ctx.Tx().HandoverOf(d.Name); earlier != nil {
		ctx.Tx().DeletePortalRequest(earlier)
	}
	request.Contact = d.Registrant
	request.Bindings = ctx.Bind(c)
	request.EndsAt = ctx.Tx().LeaderNow().Add(registry.HandoverTime)
	if !ctx.Has(registry.LevelBindings) {
		request.Basis = handoverBasis(ctx.Read(), d.Name)
	}
	tellOfChange(ctx, d, registry.SiteChange{Parts: []string{"offer"}, By: d.Registrant})
	return nil
}

// acceptHandover gives the name to its new holder, who also takes the place of all its other
// contacts. The transfer code ends, so nobody keeps a right that the former holder gave them.
func acceptHandover(ctx *core.Context, offer *registry.PortalRequest, holder *fsmpb.PortalHolder) (*fsmpb.Result, error) {
	d, _ := ctx.Tx().Domain(offer.Name) // the offer is valid
	house, found := ctx.Tx().Registrar(d.Sponsor)
	if !found || !house.House {
		return nil, mail.ErrNoLink()
	}
	defer ctx.ActForHouse(house, registry.Agent{Contact: d.Registrant})()
	next, err := holderOf(ctx, d.Name, holder)
	if err != nil {
		return nil, err
	}
	contact, err := holderContact(ctx, offer, next, nil)
	if err != nil {
		return nil, err
	}
	update := &fsmpb.DomainUpdate{Name: string(d.Name), Registrant: new(string(contact)), AuthInfo: &fsmpb.AuthInfo{}}
	for _, link := range d.Contacts {
		role := string(link.Role)
		update.RemoveContacts = append(update.RemoveContacts, &fsmpb.DomainContact{Role: role, Id: string(link.ID)})
		if !hasRole(update.GetAddContacts(), role) {
			update.AddContacts = append(update.AddContacts, &fsmpb.DomainContact{Role: role, Id: string(contact)})
		}
	}
	if tld, found := ctx.Tx().TLD(d.TLD); found && ctx.Has(registry.LevelWholeHandover) {
		update.AddContacts = withRequiredRoles(update.GetAddContacts(), tld, contact)
	}
	ctx.Tx().DeletePortalRequest(offer) // or else the gate would end the offer as void
	result, err := ctx.Order(&fsmpb.Command{Body: &fsmpb.Command_DomainUpdate{DomainUpdate: update}}, nil)
	if err != nil {
		return nil, err
	}
	isPending := registry.Code(result.GetCode()) == registry.CodeOKPending
	tellOfChange(ctx, d, registry.SiteChange{Parts: []string{"holder"}, By: d.Registrant, IsPending: isPending})
	return result, nil
}

// updatedParts lists the parts of a name that an update changes, for the notice to its registrant.
func updatedParts(c *fsmpb.DomainUpdate) (parts []string) {
	add := func(part string, isChanged bool) {
		if isChanged {
			parts = append(parts, part)
		}
	}
	changesHostObjects := len(c.GetAddNameServers())+len(c.GetRemoveNameServers()) > 0
	changesHostAttributes := len(c.GetAddHostAttributes())+len(c.GetRemoveHostAttributes()) > 0
	add("servers", changesHostObjects || changesHostAttributes)
	add("dnssec", core.ChangesSecurity(c))
	add("contacts", len(c.GetAddContacts())+len(c.GetRemoveContacts()) > 0)
	add("code", c.AuthInfo != nil)
	add("holder", c.Registrant != nil)
	return parts
}

// tellOfChange queues a notice for the contact who was the registrant before the change.
func tellOfChange(ctx *core.Context, before *registry.Domain, change registry.SiteChange) {
	if len(change.Parts) == 0 || !ctx.Tx().HasContact(before.Registrant) {
		return
	}
	change.Place = commandPlace(ctx) + "." + string(before.ROID)
	ctx.QueueNotice(&registry.Notice{
		Recipient: registry.ContactRecipient(before.Registrant),
		Kind:      registry.NoticeChanged,
		Key:       change.NoticeKey(),
		Subject:   string(before.Name),
	}, ctx.Tx().LeaderNow())
}

// holderOf returns the future holder of a name. It returns an error unless they have accepted the TLD's terms.
func holderOf(ctx *core.Context, name registry.DomainName, h *fsmpb.PortalHolder) (*registry.Holder, error) {
	terms, err := acceptedTerms(ctx, name, h.GetTermsVersion())
	return &registry.Holder{
		Postal:   core.PostalFromProto(h.GetPostal()),
		Voice:    core.PhoneFromProto(h.GetVoice()),
		Kind:     registry.ContactKind(h.GetKind()),
		Identity: core.IdentityFromProto(h.GetIdentity()),
		Terms:    terms,
	}, err
}

// HolderToProto returns a holder as commands and calls carry it.
func HolderToProto(h *registry.Holder) *fsmpb.PortalHolder {
	p := &h.Postal
	out := &fsmpb.PortalHolder{Kind: string(h.Kind), Postal: &fsmpb.PostalInfo{
		Type:          p.Type,
		Name:          p.Name,
		Organization:  p.Organization,
		Street:        p.Street,
		City:          p.City,
		StateProvince: p.StateProvince,
		PostalCode:    p.PostalCode,
		CountryCode:   p.CountryCode,
	}}
	if h.Voice.Number != "" {
		out.Voice = &fsmpb.Phone{Number: h.Voice.Number, Extension: h.Voice.Extension}
	}
	if !h.Identity.IsZero() {
		out.Identity = &fsmpb.IdentityNumber{Type: h.Identity.Type, Country: h.Identity.Country, Number: h.Identity.Number}
	}
	return out
}
