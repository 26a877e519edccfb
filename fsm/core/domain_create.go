package core

import (
	"slices"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/registry/policy"
	"cadastre/store"
)

// domainCreate registers a name (RFC 5731 section 3.2.1).
func (r *Context) domainCreate(c *fsmpb.DomainCreate, paid *Paid) (*fsmpb.Result, error) {
	o, err := r.offer(c)
	if err != nil {
		return nil, err
	}
	if err := r.requireRegistrationPhase(o, c); err != nil {
		return nil, err
	}
	o.dropFee, o.paid = policy.DropFee(r.tx, o.tld, o.domain.Name), paid
	if err := r.completeOffer(o, c); err != nil {
		return nil, err
	}
	if r.needsStaff(o.tld, registry.NeedCreate, o.domain.Registrant) || r.needsStaffForLostSale(o) {
		return r.createPending(o, c)
	}
	tld, domain := o.tld, o.domain
	row := r.charge(tld, o.registrar.ID, store.LedgerCreate, domain, o.years, o.price, paid)
	domain.Graces = []registry.Grace{{Kind: registry.GraceAdd, EndsAt: policy.AddDays(r.now, tld.Policy.AddGraceDays), ChargeRow: row}}
	r.chargeDropFee(tld, domain, o.dropFee, paid)
	if paid != nil {
		domain.Graces = nil
	}
	r.countAdd(domain)
	r.queueLordn(domain, time.Time{})
	r.spendToken(o.token, domain.Name)
	r.setDelegation(nil, domain)
	if !r.Has(registry.LevelHostReturnByOrder) && tld.Policy.SacrificialDomain != "" {
		r.returnHosts(domain)
	}
	r.adoptHosts(domain)
	result := r.createdResult(domain.ROID)
	result.ExpiresAtMs, result.IdnTable = domain.ExpiresAt.UnixMilli(), domain.IDN.Table
	result.DropFeeMinor, result.IsGift = o.dropFee.Minor(), r.isGift(tld, domain, paid)
	r.settled(result, tld, o.price.Plus(o.dropFee), o.years)
	return result, nil
}

// offer is a registration that the rules admit, before it is made.
type offer struct {
	tld       *registry.TLD
	registrar *registry.Registrar
	domain    *registry.Domain
	token     *registry.AllocationToken // nil for none
	years     uint32
	price     money.Amount
	// dropFee is due on top of the price.
	dropFee money.Amount
	paid    *Paid
}

// offer says whether the acting registrar can have the name, and what it would get; the
// price comes with completeOffer.
func (r *Context) offer(c *fsmpb.DomainCreate) (*offer, error) { return r.offerOf(c, false) }

// offerOf is offer for a registration or an application.
func (r *Context) offerOf(c *fsmpb.DomainCreate, isApplication bool) (*offer, error) {
	name := registry.DomainName(c.GetName())
	tld, inside := r.tx.TLDOf(name)
	if !inside {
		return nil, Refuse(registry.CodeParameterPolicy, "name", c.GetName(), "the name lies outside the TLDs of this registry")
	}
	registrar, err := r.requireAccredited(tld.Name)
	if err != nil {
		return nil, err
	}
	o := &offer{tld: tld, registrar: registrar}
	if o.token, err = r.presentedToken(c.GetAllocationTokenSha256(), tld, name); err != nil {
		return nil, err
	}
	named, err := r.checkName(&policy.NameRequest{
		TLD: tld, Name: name, Registrar: registrar.ID, PeriodYears: c.GetPeriodYears(), IDNTable: c.GetIdnTable(), UName: c.GetIdnUname(),
		OpensReserved: o.token != nil && o.token.UnlocksReserved, Token: o.token, IsApplication: isApplication, IsImport: r.party == ByImport,
	})
	if err != nil {
		return nil, err
	}
	if o.years, err = policy.PeriodYears(tld, c.GetPeriodYears()); err != nil {
		return nil, err
	}
	o.domain = &registry.Domain{Name: name, TLD: tld.Name, ExpiresAt: policy.AddYears(r.now, o.years), AuthInfo: r.newAuthInfo(c.GetAuthInfo(), tld), IDN: named}
	return o, nil
}

// completeOffer checks the authorisation information, sets the domain's links
// and its ROID, and checks that the registrar agrees to the price and can pay it.
func (r *Context) completeOffer(o *offer, c *fsmpb.DomainCreate) error {
	if err := policy.CheckAuthInfo(o.tld, c.GetAuthInfo().GetWeak()); err != nil {
		return err
	}
	if err := r.fillDomainLinks(o.tld, o.domain, c); err != nil {
		return err
	}
	quote := r.price(o.tld, policy.Sale{Operation: registry.OperationCreate, Name: o.domain.Name, Registrar: o.registrar.ID, Years: o.years, Token: o.token, At: r.now}, o.paid)
	prices := quote.List
	o.price = quote.Amount
	if o.paid != nil { // the customer has paid one price for both
		o.dropFee = money.Min(o.dropFee, o.price)
		o.price = o.price.Minus(o.dropFee)
	}
	if err := requireDropFeeAgreed(o, c); err != nil {
		return err
	}
	if err := r.requirePayment(o.tld, o.registrar, &prices, c.GetFee(), o.price.Plus(o.dropFee)); err != nil {
		return err
	}
	o.domain.Provenance, o.domain.PriceClass = r.created(r.objectROID("D", o.tld.Policy.ROIDSuffix, o.paid)), prices.Class
	r.recordAgreedPrices(o.domain, &prices)
	return nil
}

// fillDomainLinks checks and sets the contacts, name servers and DS records of a new domain.
func (r *Context) fillDomainLinks(tld *registry.TLD, domain *registry.Domain, c *fsmpb.DomainCreate) error {
	if err := r.setRegistrant(tld, domain, c.GetRegistrant()); err != nil {
		return err
	}
	if err := r.addContacts(tld, domain, c.GetContacts()); err != nil {
		return err
	}
	if err := requireHostModel(tld, len(c.GetNameServers()), len(c.GetHostAttributes())); err != nil {
		return err
	}
	if err := r.addNameServers(tld, domain, c.GetNameServers()); err != nil {
		return err
	}
	if err := r.addHostAttributes(tld, domain, c.GetHostAttributes()); err != nil {
		return err
	}
	domain.MaxSigLifeSeconds = c.GetMaxSigLifeSeconds()
	var err error
	if domain.Orgs, err = r.addOrgs(nil, c.GetOrgs()); err != nil {
		return err
	}
	if domain.TTLs, err = changeTTLs(tld, registry.KindDomain, nil, c.GetTtls()); err != nil {
		return err
	}
	return r.addSecurity(tld, domain, c.GetDs(), c.GetKeys())
}

func (r *Context) setRegistrant(tld *registry.TLD, domain *registry.Domain, id string) error {
	registrar, _ := r.tx.Registrar(r.RegistrarID())
	if id == "" {
		domain.Registrant = ""
		if tld.Policy.RegistrantRequired && !policy.IsThin(tld, registrar) {
			return Refuse(registry.CodeParameterMissing, "registrant", "", "a registrant is required under this TLD")
		}
		return nil
	}
	if err := policy.CheckContactsAllowed(tld, registrar, "registrant", id); err != nil {
		return err
	}
	contact, err := r.linkableContact("registrant", id)
	if err != nil {
		return err
	}
	domain.Registrant = contact.ID
	return nil
}

func (r *Context) addContacts(tld *registry.TLD, domain *registry.Domain, add []*fsmpb.DomainContact) error {
	registrar, _ := r.tx.Registrar(r.RegistrarID())
	for _, a := range add {
		if err := policy.CheckContactsAllowed(tld, registrar, "contact", a.GetId()); err != nil {
			return err
		}
		contact, err := r.linkableContact("contact", a.GetId())
		if err != nil {
			return err
		}
		link := registry.DomainContact{Role: registry.ContactRole(a.GetRole()), ID: contact.ID}
		if slices.Contains(domain.Contacts, link) {
			return Refuse(registry.CodeParameterPolicy, "contact", a.GetId(), "the contact has that role already")
		}
		domain.Contacts = append(slices.Clone(domain.Contacts), link)
	}
	if len(add) == 0 {
		return nil
	}
	return policy.CheckContactCount(tld, len(domain.Contacts))
}

// linkableContact returns a contact that the acting registrar may name in its domains:
// one of its own.
func (r *Context) linkableContact(field, id string) (*registry.Contact, error) {
	contact, found := r.tx.Contact(registry.ContactID(id))
	if !found {
		return nil, Refuse(registry.CodeObjectDoesNotExist, field, id, "there is no such contact")
	}
	return contact, r.requireSponsor(&contact.Provenance, field, id)
}

func (r *Context) addNameServers(tld *registry.TLD, domain *registry.Domain, add []string) error {
	for _, s := range add {
		name := registry.DomainName(s)
		if slices.Contains(domain.NameServers, name) {
			return Refuse(registry.CodeParameterPolicy, "ns", s, "the name server is there already")
		}
		host, found := r.tx.SharedHost(name)
		if !found {
			return Refuse(registry.CodeObjectDoesNotExist, "ns", s, "there is no such host object; create it first")
		}
		if host.FormerName != "" {
			return Refuse(registry.CodeParameterPolicy, "ns", s, "the registry keeps this host only for domains that used it before (RFC 9874)")
		}
		if err := r.requireResolvable(tld, host); err != nil {
			return err
		}
		domain.NameServers = append(slices.Clone(domain.NameServers), host.Name)
	}
	if len(add) == 0 {
		return nil
	}
	return policy.CheckNameServerCount(tld, len(domain.NameServers))
}
