package core

import (
	"net/netip"
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/registry/policy"
	"cadastre/store"
)

// Only old logs have domain_import and host_import.

// domainImport registers a delegation of an existing zone. It is all or nothing, and doing it again changes nothing.
func (r *Context) domainImport(c *fsmpb.DomainImport) (*fsmpb.Result, error) {
	if err := r.actFor(c.GetRegistrar()); err != nil {
		return nil, err
	}
	name := registry.DomainName(c.GetName())
	if domain, found := r.tx.Domain(name); found {
		return r.importAgain(domain, c)
	}
	if c.GetComplete() {
		return nil, Refuse(registry.CodeObjectDoesNotExist, "name", c.GetName(), "the domain to be completed is not registered")
	}
	if r.Has(registry.LevelImportedOnce) && r.wasImportedBefore(name) {
		return nil, Refuse(registry.CodeStatusProhibits, "name", c.GetName(),
			"the name was imported before and has been deleted since: take it out of the file, or have its registrar create it")
	}
	create := &fsmpb.DomainCreate{
		Name: c.GetName(), Roid: c.GetRoid(), PeriodYears: c.GetPeriodYears(), Registrant: c.GetRegistrant(),
		NameServers: c.GetNameServers(), Ds: c.GetDs(),
	}
	form, inside := r.tx.TLDOf(name)
	if inside && r.Has(registry.LevelLenientImport) {
		form = importedForm(form, c, create)
	}
	o, err := r.offer(create)
	if err != nil {
		return nil, err
	}
	o.tld = form
	if err := r.importHosts(o.tld, name, c.GetHosts()); err != nil {
		return nil, err
	}
	if err := r.importedOffer(o, create, c); err != nil {
		return nil, err
	}
	if c.GetCharged() {
		row := r.charge(o.tld, o.registrar.ID, store.LedgerCreate, o.domain, o.years, o.price, nil)
		o.domain.Graces = []registry.Grace{{Kind: registry.GraceAdd, EndsAt: policy.AddDays(r.now, o.tld.Policy.AddGraceDays), ChargeRow: row}}
	}
	holdUndelegated(o.domain, c)
	r.setDelegation(nil, o.domain)
	r.adoptHosts(o.domain)
	result := r.createdResult(o.domain.ROID)
	result.ExpiresAtMs = o.domain.ExpiresAt.UnixMilli()
	r.settled(result, o.tld, o.price, o.years)
	return result, nil
}

// wasImportedBefore reports whether an import has registered the name since its TLD was created.
func (r *Context) wasImportedBefore(name registry.DomainName) bool {
	m := &importer{tx: &r.tx.ReadTx}
	return slices.ContainsFunc(r.tx.ROIDsOf(registry.KindDomain, string(name)), func(roid registry.ROID) bool {
		first := m.firstVersion(roid)
		return first != nil && isByAnyImport(first) && !m.predatesTLD(first, name.Parent())
	})
}

// importedOffer is completeOffer, but that nothing need be paid for what is not charged, and that the operator agrees to the
// prices of premium names.
func (r *Context) importedOffer(o *offer, create *fsmpb.DomainCreate, c *fsmpb.DomainImport) error {
	prices := policy.PricesOfNew(r.tx, o.tld, o.domain.Name, r.now)
	if c.GetCharged() {
		if c.GetPremium() {
			create.Fee = &fsmpb.Fee{AmountMinor: prices.CreatePrice(o.years).Minor()}
		}
		return r.completeOffer(o, create)
	}
	if r.Has(registry.LevelGate) { // or its renewals would be charged in another currency
		if err := r.requireCredit(o.tld, o.registrar, money.Amount{}); err != nil {
			return err
		}
	}
	if err := r.fillDomainLinks(o.tld, o.domain, create); err != nil {
		return err
	}
	roid, err := r.importedROID(create.GetRoid(), o.tld.Policy.ROIDSuffix)
	if err != nil {
		return err
	}
	o.domain.Provenance = r.created(roid)
	if c.GetPremium() || !r.Has(registry.LevelAgreedPrices) { // since then who has agreed to no other prices pays the usual ones
		o.domain.PriceClass = prices.Class
		r.recordAgreedPrices(o.domain, &prices)
	}
	return nil
}

// importedROID names a domain from a zone file. Finding that a random ROID is free, and keeping its
// first version in a row of its own, took a third of an import's time in the state machine.
func (r *Context) importedROID(unique, suffix string) (registry.ROID, error) {
	if r.Has(registry.LevelImportPlaces) {
		return r.objectROID("D", suffix, nil), nil
	}
	return r.newROID(unique, suffix)
}

// importHosts makes the hosts below a domain that is about to be registered.
func (r *Context) importHosts(tld *registry.TLD, domain registry.DomainName, hosts []*fsmpb.ImportedHost) error {
	if tld.Policy.HostAttributes && r.Has(registry.LevelLenientImport) {
		return nil // they are attributes of the domain
	}
	for _, h := range hosts {
		name := registry.DomainName(h.GetName())
		known, isAdopted := r.adoptable(tld, name)
		if r.tx.HasHost(name) && !isAdopted {
			return Refuse(registry.CodeObjectExists, "host", h.GetName(), "there is a host of this name")
		}
		addresses := addressesFromProto(h.GetAddresses())
		if err := r.checkAddresses(tld, addresses); err != nil {
			return err
		}
		if isAdopted {
			r.putHost(known, r.adopt(known, domain, addresses))
			continue
		}
		roid, err := r.newROID(h.GetRoid(), tld.Policy.ROIDSuffix)
		if err != nil {
			return err
		}
		slices.SortFunc(addresses, netip.Addr.Compare)
		r.putHost(nil, &registry.Host{Provenance: r.created(roid), Name: name, Addresses: addresses, Superordinate: domain})
	}
	return nil
}

// importAgain completes a domain that was imported before, or finds that it is the same.
func (r *Context) importAgain(domain *registry.Domain, c *fsmpb.DomainImport) (*fsmpb.Result, error) {
	exists := func(reason string) error { return Refuse(registry.CodeObjectExists, "name", c.GetName(), "%s", reason) }
	tld, _ := r.tx.TLD(domain.TLD) // a domain's TLD is never removed
	isLenient := r.Has(registry.LevelLenientImport)
	completes := isLenient && c.GetComplete() && !tld.Policy.HostAttributes
	switch {
	case domain.Sponsor != r.RegistrarID():
		return nil, exists("the name is registered for another registrar")
	case domain.Phase != registry.PhaseNone:
		return nil, exists("the name is registered and being deleted")
	case r.isOtherRegistrant(domain, c.GetRegistrant()):
		return nil, exists("the name is registered with another registrant")
	case c.GetUndelegated() && domain.IsDelegated(): // the file may be only a part of the zone
		return nil, exists("the name is registered with name servers, and the file has none; add them to the file, or remove them with cadastre domain set")
	case c.GetCorrects() && r.isFromZoneFile(domain.ROID):
		return r.correctImport(lenientForm(tld), domain, c)
	case completes:
		return r.completeImport(lenientForm(tld), domain, c)
	case !sameSigners(domain.DS, c.GetDs()):
		return nil, exists("the name is registered with other DS records")
	}
	if tld.Policy.HostAttributes && isLenient {
		return r.importAttributesAgain(lenientForm(tld), domain, c)
	}
	for _, h := range c.GetHosts() {
		host, found := r.tx.Host(registry.DomainName(h.GetName()))
		if !found || !sameAddresses(host.Addresses, addressesFromProto(h.GetAddresses())) {
			return nil, exists("the name is registered, but its hosts differ")
		}
	}
	given := make([]registry.DomainName, 0, len(c.GetNameServers()))
	for _, ns := range c.GetNameServers() {
		given = append(given, registry.DomainName(ns))
	}
	if containsAll(domain.NameServers, given) && (!c.GetComplete() || len(domain.NameServers) == len(given)) {
		return OK(), nil
	}
	if !c.GetComplete() || !containsAll(given, domain.NameServers) {
		return nil, exists("the name is registered with other name servers")
	}
	changed := *domain
	changed.NameServers = nil
	if err := r.addNameServers(tld, &changed, c.GetNameServers()); err != nil {
		return nil, err
	}
	r.updated(&changed.Provenance)
	r.setDelegation(domain, &changed)
	return OK(), nil
}

func containsAll(set, subset []registry.DomainName) bool {
	for _, n := range subset {
		if !slices.Contains(set, n) {
			return false
		}
	}
	return true
}

func sameSigners(have []registry.DelegationSigner, given []*fsmpb.DelegationSigner) bool {
	for _, g := range given {
		if !hasSigner(have, g) {
			return false
		}
	}
	return len(have) == len(given)
}

func sameAddresses(have, given []netip.Addr) bool {
	for _, a := range given {
		if !slices.Contains(have, a) {
			return false
		}
	}
	return len(have) == len(given)
}
