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

// maxReusableContacts bounds the contacts of an address among which an equal one is looked for.
const maxReusableContacts = 100

// PortalRights is what an address may do with a name on the site.
type PortalRights struct {
	// Contact is the one of the address with the most rights, "" if the name has none of them.
	Contact registry.ContactID
	// Each of these includes those before it. All are false for names of other registrars.
	ChangesServers, ChangesContacts, IsHolder bool
	// AwaitsConfirmation is set if the address would have rights once staff have confirmed it.
	AwaitsConfirmation bool
}

// RightsOn returns what the address may do with the name.
func RightsOn(tx *store.ReadTx, d *registry.Domain, address registry.AddressKey) (rights PortalRights) {
	if !IsOnPortal(tx, d.Name) {
		return rights
	}
	sponsor, found := tx.Registrar(d.Sponsor)
	isHouse, best := found && sponsor.House, rankNone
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
			rights.Contact, best = c.ID, rank
		}
	}
	rights.ChangesServers, rights.ChangesContacts, rights.IsHolder = best >= rankTechnical, best >= rankAdministrative, best >= rankRegistrant
	return rights
}

// TakesApplications returns the house registrar if the public can apply for names of the TLD.
func TakesApplications(tx *store.ReadTx, tld *registry.TLD) (*registry.Registrar, bool) {
	house, found := tx.HouseRegistrar()
	return house, found && tld.Policy.PortalApplications && house.State == registry.RegistrarActive && slices.Contains(house.TLDs, tld.Name)
}

// HousePrice returns what the house registrar is charged for a new name now.
func HousePrice(tx *store.ReadTx, tld *registry.TLD, house registry.RegistrarID, name registry.DomainName, years uint32) money.Amount {
	return policy.Price(tx, tld, policy.Sale{Operation: registry.OperationCreate, Name: name, Registrar: house, Years: years, At: tx.Now()}).Amount.Plus(policy.DropFee(tx, tld, name))
}

// siteContactPrefix and the reference of a request are the id of the contact that is made for it.
const siteContactPrefix = "w"

// holderContact returns the house registrar's contact for who has followed the link of a request.
// It creates one unless an equal one exists.
func holderContact(ctx *core.Context, request *registry.PortalRequest, h *registry.Holder, paid *core.Paid) (id registry.ContactID, err error) {
	seen, payer := 0, uint64(0)
	if p, found := ctx.Tx().PaymentRequest(request.Payment); found {
		payer = p.CustomerNumber
	}
	ctx.Tx().EachContactWithAddress(ctx.Tx().AddressKeyOf(request.Address), func(c *registry.Contact) bool {
		if seen++; ctx.HasCodeAtHouse(c) {
			return seen < maxReusableContacts
		}
		isSame := c.Voice == h.Voice && c.Kind == h.Kind && c.Identity == h.Identity && len(c.Postal) == 1 && samePostal(&c.Postal[0], &h.Postal)
		if isSame && core.ActsFor(c, ctx.RegistrarID()) && (payer == 0 || ctx.Tx().CustomerOf(c.ID) == payer) {
			id = c.ID
		}
		return id == "" && seen < maxReusableContacts
	})
	if id != "" {
		recordTerms(ctx, id, h.Terms)
		return id, nil
	}
	id = registry.ContactID(siteContactPrefix + unicode15.Lower(request.ID))
	for n := 2; ctx.Tx().HasContact(id); n++ {
		id = registry.ContactID(fmt.Sprintf("w%s-%d", unicode15.Lower(request.ID), n))
	}
	holder := HolderToProto(h)
	_, err = ctx.Order(&fsmpb.Command{Body: &fsmpb.Command_ContactCreate{ContactCreate: &fsmpb.ContactCreate{
		Id: string(id), Roid: request.ID, Postal: []*fsmpb.PostalInfo{holder.GetPostal()}, Voice: holder.GetVoice(), Email: request.Address, Kind: holder.GetKind(), Identity: holder.GetIdentity(),
		Checks: []*fsmpb.CheckReport{{Fields: []string{string(registry.CheckedEmail)}, Method: "reachability", Reference: core.LinkReference + "of request " + request.ID}},
	}}}, paid)
	recordTerms(ctx, id, h.Terms)
	return id, err
}

func samePostal(a, b *registry.PostalInfo) bool {
	return a.Name == b.Name && a.Organization == b.Organization && slices.Equal(a.Street, b.Street) &&
		a.City == b.City && a.StateProvince == b.StateProvince && a.PostalCode == b.PostalCode && a.CountryCode == b.CountryCode
}

// registerApplied registers the name of an application.
func registerApplied(ctx *core.Context, request *registry.PortalRequest, agent registry.Agent, paid *core.Paid) (registry.ContactID, *fsmpb.Result, error) {
	house, hasHouse := ctx.Tx().HouseRegistrar()
	if _, hasTLD := ctx.Tx().TLDOf(request.Name); !hasHouse || !hasTLD {
		return "", nil, core.Refuse(registry.CodeParameterPolicy, "name", string(request.Name), "the registry has no house registrar, or does not have the name's TLD")
	}
	if err := core.RequireUnchanged(ctx.Read(), request.Bindings); err != nil {
		return "", nil, err
	}
	defer ctx.ActForHouse(house, agent)()
	contact, err := holderContact(ctx, request, request.Holder, paid)
	if err != nil {
		return "", nil, err
	}
	result, err := registerFor(ctx, contact, request.Name, request.Years, request.ID, paid)
	return contact, result, err
}

// registerFor has the acting registrar register a name in one of the registry's TLDs. The contact gets
// every role that the TLD requires. application is "" if there is none.
func registerFor(ctx *core.Context, contact registry.ContactID, name registry.DomainName, period uint32, application string, paid *core.Paid) (*fsmpb.Result, error) {
	tld, _ := ctx.Tx().TLDOf(name)
	years, err := policy.PeriodYears(tld, period)
	if err != nil {
		return nil, err
	}
	create := &fsmpb.DomainCreate{
		Name: string(name), Roid: cmp.Or(application, "0"), PeriodYears: years, Registrant: string(contact),
		Fee: &fsmpb.Fee{AmountMinor: HousePrice(ctx.Read(), tld, ctx.RegistrarID(), name, years).Minor()},
	}
	if paid != nil {
		create.Fee.AmountMinor = paid.Net.Minor()
	}
	create.Contacts = withRequiredRoles(nil, tld, contact)
	return ctx.Order(&fsmpb.Command{Body: &fsmpb.Command_DomainCreate{DomainCreate: create}}, paid)
}

// withRequiredRoles gives the holder each role that the TLD requires and the links lack.
func withRequiredRoles(links []*fsmpb.DomainContact, tld *registry.TLD, id registry.ContactID) []*fsmpb.DomainContact {
	given := links
	for _, role := range tld.Policy.RequiredContacts {
		hasRole := func(link *fsmpb.DomainContact) bool { return link.GetRole() == role }
		if role != "registrant" && !slices.ContainsFunc(given, hasRole) {
			links = append(links, &fsmpb.DomainContact{Role: role, Id: string(id)})
		}
	}
	return links
}

// completeApplication tries the registration and drops it again, so that nobody pays for a name
// that the rules would refuse.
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
	request.Holder, request.Years, request.EndsAt = holder, c.GetYears(), ctx.Tx().LeaderNow().Add(registry.ConfirmationTime)
	_, result, err := registerApplied(ctx, request, registry.Agent{}, nil)
	if err != nil {
		return err
	}
	ctx.Drop()
	request.Years, request.PriceMinor, request.Currency = result.GetPeriodYears(), result.GetChargedMinor(), result.GetCurrency()
	if house, found := ctx.Tx().HouseRegistrar(); found && core.BillsCustomers(ctx.Read(), tld) {
		request.Payment, request.PriceMinor = registry.RequestReference(request.ID), ApplicantPrice(ctx.Read(), tld, house.ID, request.Name, request.Years).Minor()
	}
	request.Bindings = ctx.Bind(c)
	return nil
}

// IsHandoverValid reports whether who offered the name still holds it.
func IsHandoverValid(tx *store.ReadTx, offer *registry.PortalRequest) bool {
	if len(offer.Bindings) == 0 {
		return bytes.Equal(offer.Basis, handoverBasis(tx, offer.Name))
	}
	return core.RequireUnchanged(tx, offer.Bindings) == nil
}

// completeHandover replaces an earlier offer of the name. It refuses a name that cannot be changed now.
func completeHandover(ctx *core.Context, request *registry.PortalRequest, c *fsmpb.PortalRequest) error {
	d, found := ctx.Tx().Domain(request.Name)
	if !found || !RightsOn(ctx.Read(), d, registry.SessionKey(c.GetSession()).Address()).IsHolder {
		return core.Refuse(registry.CodeAuthorization, "name", c.GetName(), "only the registrant of a name of the house registrar can hand it over")
	}
	if _, err := contactOfSession(ctx, c.GetSession(), d.Registrant); err != nil {
		return err
	}
	if err := ctx.RequireVariantsUpdatable(d); err != nil {
		return err
	}
	house, _ := ctx.Tx().Registrar(d.Sponsor) // RightsOn has found it
	trial := &fsmpb.DomainUpdate{Name: c.GetName(), AuthInfo: &fsmpb.AuthInfo{}}
	if ctx.Has(registry.LevelHolderStopsTransfer) { // the end of the code alone would pass every lock
		trial.Registrant = new(string(d.Registrant))
	}
	end := ctx.ActForHouse(house, registry.Agent{Contact: d.Registrant})
	_, err := ctx.Order(&fsmpb.Command{Body: &fsmpb.Command_DomainUpdate{DomainUpdate: trial}}, nil)
	if end(); err != nil {
		return err
	}
	ctx.Drop()
	if earlier := ctx.Tx().HandoverOf(d.Name); earlier != nil {
		ctx.Tx().DeletePortalRequest(earlier)
	}
	request.Contact, request.Bindings, request.EndsAt = d.Registrant, ctx.Bind(c), ctx.Tx().LeaderNow().Add(registry.HandoverTime)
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
		update.RemoveContacts = append(update.RemoveContacts, &fsmpb.DomainContact{Role: string(link.Role), Id: string(link.ID)})
		if !slices.ContainsFunc(update.GetAddContacts(), func(added *fsmpb.DomainContact) bool { return added.GetRole() == string(link.Role) }) {
			update.AddContacts = append(update.AddContacts, &fsmpb.DomainContact{Role: string(link.Role), Id: string(contact)})
		}
	}
	if tld, found := ctx.Tx().TLD(d.TLD); found && ctx.Has(registry.LevelWholeHandover) {
		update.AddContacts = withRequiredRoles(update.GetAddContacts(), tld, contact)
	}
	ctx.Tx().DeletePortalRequest(offer) // before the gate would end it
	result, err := ctx.Order(&fsmpb.Command{Body: &fsmpb.Command_DomainUpdate{DomainUpdate: update}}, nil)
	if err != nil {
		return nil, err
	}
	tellOfChange(ctx, d, registry.SiteChange{Parts: []string{"holder"}, By: d.Registrant, IsPending: registry.Code(result.GetCode()) == registry.CodeOKPending})
	return result, nil
}

func updatedParts(c *fsmpb.DomainUpdate) (parts []string) {
	add := func(part string, isChanged bool) {
		if isChanged {
			parts = append(parts, part)
		}
	}
	add("servers", len(c.GetAddNameServers())+len(c.GetRemoveNameServers())+len(c.GetAddHostAttributes())+len(c.GetRemoveHostAttributes()) > 0)
	add("dnssec", core.ChangesSecurity(c))
	add("contacts", len(c.GetAddContacts())+len(c.GetRemoveContacts()) > 0)
	add("code", c.AuthInfo != nil)
	add("holder", c.Registrant != nil)
	return parts
}

// tellOfChange queues a notice for who was the registrant before the change.
func tellOfChange(ctx *core.Context, before *registry.Domain, change registry.SiteChange) {
	if len(change.Parts) == 0 || !ctx.Tx().HasContact(before.Registrant) {
		return
	}
	change.Place = commandPlace(ctx) + "." + string(before.ROID)
	ctx.QueueNotice(&registry.Notice{
		Recipient: registry.ContactRecipient(before.Registrant), Kind: registry.NoticeChanged, Key: change.NoticeKey(), Subject: string(before.Name),
	}, ctx.Tx().LeaderNow())
}

// holderOf returns who is to hold the name, if they accept its terms.
func holderOf(ctx *core.Context, name registry.DomainName, h *fsmpb.PortalHolder) (*registry.Holder, error) {
	terms, err := acceptedTerms(ctx, name, h.GetTermsVersion())
	return &registry.Holder{
		Postal: core.PostalFromProto(h.GetPostal()), Voice: core.PhoneFromProto(h.GetVoice()), Kind: registry.ContactKind(h.GetKind()), Identity: core.IdentityFromProto(h.GetIdentity()),
		Terms: terms,
	}, err
}

// HolderToProto returns a holder as commands and calls carry it.
func HolderToProto(h *registry.Holder) *fsmpb.PortalHolder {
	p := &h.Postal
	out := &fsmpb.PortalHolder{Kind: string(h.Kind), Postal: &fsmpb.PostalInfo{
		Type: p.Type, Name: p.Name, Organization: p.Organization, Street: p.Street, City: p.City, StateProvince: p.StateProvince, PostalCode: p.PostalCode, CountryCode: p.CountryCode,
	}}
	if h.Voice.Number != "" {
		out.Voice = &fsmpb.Phone{Number: h.Voice.Number, Extension: h.Voice.Extension}
	}
	if !h.Identity.IsZero() {
		out.Identity = &fsmpb.IdentityNumber{Type: h.Identity.Type, Country: h.Identity.Country, Number: h.Identity.Number}
	}
	return out
}
