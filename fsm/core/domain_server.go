package core

import (
	"cmp"
	"math"
	"net/netip"
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/registry/policy"
	"cadastre/store"
)

// domainServerUpdate sets and removes server statuses of a domain on behalf of an operator.
func (r *Context) domainServerUpdate(c *fsmpb.DomainServerUpdate) (*fsmpb.Result, error) {
	if err := r.requireCase(c.GetCase()); err != nil {
		return nil, err
	}
	old, _, err := r.pendingDomain(c.GetName())
	if err != nil {
		return nil, err
	}
	for _, s := range c.GetRemoveStatuses() {
		if status := registry.Status(s); status == registry.StatusServerHold && old.Verification.Holds() && !old.OwnStatuses().Has(status) {
			return nil, Refuse(registry.CodeStatusProhibits, "status", s, "the name is on hold until its registrant is verified; see: cadastre contact verify --help")
		}
		if status := registry.Status(s); old.CaseStatuses.Has(status) && !old.OwnStatuses().Has(status) {
			return nil, Refuse(registry.CodeStatusProhibits, "status", s,
				"a case or the registry lock set this status, and only they can remove it: see \"cadastre domain status\"")
		}
	}
	own, err := changeServerStatuses(registry.KindDomain, old.OwnStatuses(), c.GetAddStatuses(), c.GetRemoveStatuses())
	if err != nil {
		return nil, err
	}
	if old.Transfer.IsPending() && locksTransfer(old.Statuses, own) {
		old = r.FailDomainTransfer(old, registry.TransferServerCancelled, r.now)
		own = own.Without(registry.StatusPendingTransfer)
	}
	next := *old
	next.SetStatuses(own, old.CaseStatuses)
	r.ServerUpdated(&next.Provenance)
	if old.IsDelegated() == next.IsDelegated() {
		r.putDomain(old, &next)
	} else {
		r.setDelegation(old, &next)
	}
	r.notifyChange(registry.KindDomain, &next.Provenance, string(next.Name), c.GetCase())
	return OK(), nil
}

// domainServerDelete deletes a domain on an operator's decision, regardless of locks. It works like
// a deletion by the registrar, with the refunds of the grace periods. Domains that use hosts below
// the name are treated as after an expiry. For a domain that is already deleted, the command can
// only bring the purge forward.
func (r *Context) domainServerDelete(c *fsmpb.DomainServerDelete) (*fsmpb.Result, error) {
	domain, tld, err := r.pendingDomain(c.GetName())
	if err != nil {
		return nil, err
	}
	if err := r.requireCase(c.GetCase()); err != nil {
		return nil, err
	}
	if domain.Phase != registry.PhaseNone && !c.GetNow() {
		return nil, Refuse(registry.CodeStatusProhibits, "status", string(registry.StatusPendingDelete),
			"the domain is being deleted already; it can be purged now (--now)")
	}
	_, isGone := r.endName(tld, domain, ending{at: r.now, refunds: true, purges: c.GetNow(), isByStaff: true})
	result := OK()
	if r.Has(registry.LevelPurgeResult) {
		left, found := r.tx.Domain(domain.Name)
		result.Purges = !found || (left.Phase == registry.PhasePendingDelete && !left.PhaseEndsAt.After(r.now))
	}
	if isGone {
		return result, nil // the name was never granted, and its registrar is told so
	}
	r.notifyChangeBy(registry.KindDomain, &domain.Provenance, string(domain.Name), r.changeBy(registry.ChangeDelete, c.GetCase()))
	result.Code = uint32(registry.CodeOKPending)
	return result, nil
}

// domainServerRestore restores a deleted domain on an operator's decision, regardless of locks and
// free of charge.
func (r *Context) domainServerRestore(c *fsmpb.DomainServerRestore) (*fsmpb.Result, error) {
	old, tld, err := r.pendingDomain(c.GetName())
	if err != nil {
		return nil, err
	}
	if err := r.requireCase(c.GetCase()); err != nil {
		return nil, err
	}
	switch due := old.NextDueAt(); {
	case old.Phase == registry.PhaseNone:
		return nil, Refuse(registry.CodeStatusProhibits, "name", c.GetName(), "the name is not being deleted")
	case old.Phase == registry.PhasePendingDelete && !due.IsZero() && !due.After(r.now):
		return nil, Refuse(registry.CodeStatusProhibits, "name", c.GetName(), "its purge has begun; a registrar can register the name again afterwards")
	}
	next := r.restored(tld, old, nil)
	r.ServerUpdated(&next.Provenance)
	r.setDelegation(old, next)
	r.notifyChangeBy(registry.KindDomain, &next.Provenance, string(next.Name), r.changeBy(registry.ChangeRestore, c.GetCase()))
	result := OK()
	result.ExpiresAtMs, result.IsGift = next.ExpiresAt.UnixMilli(), r.isGift(tld, next, nil)
	return result, nil
}

// domainServerRenew extends a registration on an operator's decision, regardless of locks. Unless
// the command says that it is free, the registrar pays its usual price.
func (r *Context) domainServerRenew(c *fsmpb.DomainServerRenew) (*fsmpb.Result, error) {
	old, tld, err := r.pendingDomain(c.GetName())
	if err != nil {
		return nil, err
	}
	if err := cmp.Or(r.requireCase(c.GetCase()), r.requireDecided(old)); err != nil {
		return nil, err
	}
	forbidding := cmp.Or(deletionBar(&r.tx.ReadTx, old), FirstOf(old.Statuses, registry.StatusPendingTransfer))
	if forbidding != "" {
		return nil, Refuse(registry.CodeStatusProhibits, "status", string(forbidding),
			"the status forbids renewal: restore a deleted name first, and let a transfer end")
	}
	years, err := policy.PeriodYears(tld, c.GetPeriodYears())
	if err != nil {
		return nil, err
	}
	until := policy.AddYears(old.ExpiresAt, years)
	if err := policy.CheckTerm(r.now, until); err != nil {
		return nil, err
	}
	var price money.Amount
	if sponsor, found := r.tx.Registrar(old.Sponsor); found && !c.GetFree() {
		price = policy.Price(r.tx, tld, policy.Renewal(old, years, r.now)).Amount
		if err := r.requireCredit(tld, sponsor, price); err != nil {
			return nil, err
		}
	}
	next := r.renew(tld, old, until, years, price, nil)
	r.ServerUpdated(&next.Provenance)
	r.putDomain(old, next)
	r.notifyChangeBy(registry.KindDomain, &next.Provenance, string(next.Name), r.changeBy(registry.ChangeRenew, c.GetCase()))
	result := OK()
	result.ExpiresAtMs, result.ChargedMinor, result.Currency, result.PeriodYears = until.UnixMilli(), price.Minor(), tld.Policy.Currency, years
	result.IsGift = r.isGift(tld, next, nil)
	return result, nil
}

func (k *Checker) domainServerRestore(c *fsmpb.DomainServerRestore) {
	k.Name("name", c.GetName())
	k.decisionInCase(c.GetCase())
}

func (k *Checker) domainServerRenew(c *fsmpb.DomainServerRenew) {
	k.Name("name", c.GetName())
	k.decisionInCase(c.GetCase())
}

// domainServerSet replaces the contacts, name servers, DS records or price class of a domain on
// an operator's decision, regardless of locks.
func (r *Context) domainServerSet(c *fsmpb.DomainServerSet) (*fsmpb.Result, error) {
	old, tld, err := r.pendingDomain(c.GetName())
	if err != nil {
		return nil, err
	}
	if err := r.requireCase(c.GetCase()); err != nil {
		return nil, err
	}
	if c.Registrant != nil && registry.ContactID(c.GetRegistrant()).Key() != old.Registrant.Key() {
		old = r.endRequestsOfHolder(old)
	}
	old = r.voidUpdate(old)
	next := *old
	r.behalf = old.Sponsor // the domain refers to this registrar's contacts and hosts
	if c.Registrant != nil {
		if err := r.setRegistrant(tld, &next, c.GetRegistrant()); err != nil {
			return nil, err
		}
	}
	if err := r.replaceContacts(tld, &next, c.GetContacts()); err != nil {
		return nil, err
	}
	if servers := c.GetNameServers(); servers != nil {
		if err := r.replaceNameServers(tld, &next, servers.GetNames()); err != nil {
			return nil, err
		}
	}
	if signers := c.GetDs(); signers != nil {
		next.DS = nil
		next.Keys = nil
		if err := r.addSecurity(tld, &next, signers.GetRecords(), nil); err != nil {
			return nil, err
		}
	}
	if c.PriceClass != nil {
		if err := r.setPriceClass(tld, &next, c.GetPriceClass()); err != nil {
			return nil, err
		}
	}
	r.behalf = ""
	changed, result := []*registry.Domain{&next}, OK()
	if changesRegistrantOnly(old, &next) {
		for _, variant := range policy.VariantsOfSameHolder(r.tx, old) {
			if err := requireLockNamed(old, variant); err != nil {
				return nil, err
			}
			changed = append(changed, variant)
			result.Variants = append(result.Variants, string(variant.Name))
		}
	}
	r.ServerUpdated(&next.Provenance)
	if sameNameServers(old, &next) && sameSecurity(old, &next) {
		r.putDomain(old, &next)
	} else {
		r.setDelegation(old, &next)
	}
	for _, d := range changed {
		r.notifyChange(registry.KindDomain, &d.Provenance, string(d.Name), c.GetCase())
	}
	return result, nil
}

// replaceContacts gives a domain other contacts in some roles. A contact that stays keeps its place.
func (r *Context) replaceContacts(tld *registry.TLD, domain *registry.Domain, roles []*fsmpb.RoleContacts) error {
	var added []*fsmpb.DomainContact
	for _, c := range roles {
		wanted := linksOfRole(c)
		domain.Contacts = slices.DeleteFunc(slices.Clone(domain.Contacts), func(have registry.DomainContact) bool {
			if string(have.Role) != c.GetRole() {
				return false
			}
			at := slices.IndexFunc(wanted, func(link *fsmpb.DomainContact) bool { return registry.ContactID(link.GetId()).Key() == have.ID.Key() })
			if at >= 0 {
				wanted = slices.Delete(wanted, at, at+1)
			}
			return at < 0
		})
		added = append(added, wanted...)
	}
	return r.addContacts(tld, domain, added)
}

func linksOfRole(c *fsmpb.RoleContacts) (links []*fsmpb.DomainContact) {
	for _, id := range c.GetIds() {
		links = append(links, &fsmpb.DomainContact{Role: c.GetRole(), Id: id})
	}
	return links
}

// replaceNameServers gives a domain other name servers. Hosts outside the registry's TLDs that do
// not exist yet, such as those of a court's provider, are created for the domain's sponsor.
func (r *Context) replaceNameServers(tld *registry.TLD, domain *registry.Domain, names []string) error {
	had := domain.HostAttributes
	domain.NameServers = nil
	domain.HostAttributes = nil
	if tld.Policy.HostAttributes {
		var attributes []*fsmpb.HostAttribute
		for _, name := range names {
			attributes = append(attributes, &fsmpb.HostAttribute{Name: name, Addresses: AddressesToProto(attributeAddresses(had, registry.DomainName(name)))})
		}
		return r.addHostAttributes(tld, domain, attributes)
	}
	if err := r.createExternalHosts(names); err != nil {
		return err
	}
	return r.addNameServers(tld, domain, names)
}

// createExternalHosts creates each of the named hosts that lies outside the registry's TLDs and
// does not exist yet.
func (r *Context) createExternalHosts(names []string) error {
	for _, s := range names {
		name := registry.DomainName(s)
		if _, inside := r.tx.TLDOf(name); inside || r.tx.HasHost(name) {
			continue
		}
		roid, _ := r.furtherID("H", r.repositorySuffix())
		if roid == "" {
			return Refuse(registry.CodeConflict, "ns", s, "no identifier is free for the new host; send the command again")
		}
		r.putHost(nil, &registry.Host{Provenance: r.created(roid), Name: name})
	}
	return nil
}

// attributeAddresses returns the glue that a name server had.
func attributeAddresses(attributes []registry.HostAttribute, name registry.DomainName) []netip.Addr {
	at := slices.IndexFunc(attributes, func(a registry.HostAttribute) bool { return a.Name == name })
	if at < 0 {
		return nil
	}
	return attributes[at].Addresses
}

// domainServerTransfer gives a domain, with its variants, to another registrar on an operator's
// decision. It works in any state of the domain and regardless of locks, which stay in place.
func (r *Context) domainServerTransfer(c *fsmpb.DomainServerTransfer) (*fsmpb.Result, error) {
	domain, tld, err := r.pendingDomain(c.GetName())
	if err != nil {
		return nil, err
	}
	if err := r.requireCase(c.GetCase()); err != nil {
		return nil, err
	}
	to := registry.RegistrarID(c.GetTo())
	if domain.Sponsor == to {
		return nil, Refuse(registry.CodeNotTransferable, "to", c.GetTo(), "the domain already belongs to this registrar")
	}
	if err := r.requireDecided(domain); err != nil {
		return nil, err
	}
	if err := r.requireNewSponsor(to, tld, domain); err != nil {
		return nil, err
	}
	var registrant registry.ContactID
	if c.GetRegistrant() != "" {
		contact, found := r.tx.Contact(registry.ContactID(c.GetRegistrant()))
		if !found || contact.Sponsor != to {
			return nil, Refuse(registry.CodeObjectDoesNotExist, "registrant", c.GetRegistrant(), "%s has no such contact", to)
		}
		receiver, _ := r.tx.Registrar(to)
		if err := policy.CheckContactsAllowed(tld, receiver, "registrant", c.GetRegistrant()); err != nil {
			return nil, err
		}
		registrant = contact.ID
	}
	variants, err := r.variantsOfDecision(tld, domain)
	if err != nil {
		return nil, err
	}
	result := OK()
	if result.Variants, err = r.variantsGoingAlong(domain, variants, to, registrant != ""); err != nil {
		return nil, err
	}
	change := r.changeBy(registry.ChangeTransfer, c.GetCase())
	var transfer *registry.Transfer
	for _, d := range append(variants, domain) {
		isThere := d.Sponsor == to && r.Has(registry.LevelGate) // an import can bring a variant of another registrar
		if !isThere && !r.endsUngranted(tld, d) {
			transfer = r.decideTransfer(tld, d, to, registrant, change)
		}
	}
	result.Transfer = TransferToProto(transfer)
	return result, nil
}

// variantsGoingAlong returns the names of the variants that staff transfer together with the domain
// named. If the transfer sets a new registrant (isNewHolder), it refuses to change a locked variant
// through a named domain that has no lock.
func (r *Context) variantsGoingAlong(
	named *registry.Domain, variants []*registry.Domain, to registry.RegistrarID, isNewHolder bool,
) (names []string, err error) {
	if !r.Has(registry.LevelVariantSets) {
		return nil, nil
	}
	for _, variant := range variants {
		if variant.Sponsor == to {
			continue
		}
		if isNewHolder {
			if err := requireLockNamed(named, variant); err != nil {
				return nil, err
			}
		}
		names = append(names, string(variant.Name))
	}
	return names, nil
}

// requireNewSponsor refuses a registrar that cannot be given names under the TLD. d is the domain
// if the question is about one name, and nil otherwise.
func (r *Context) requireNewSponsor(to registry.RegistrarID, tld *registry.TLD, d *registry.Domain) error {
	registrar, found := r.tx.Registrar(to)
	switch {
	case !found:
		return Refuse(registry.CodeObjectDoesNotExist, "to", string(to), "there is no such registrar")
	case registrar.State != registry.RegistrarActive && !r.isReturnTo(registrar, d):
		return Refuse(registry.CodeNotTransferable, "to", string(to), "the registrar is %s", registrar.State)
	case !slices.Contains(registrar.TLDs, tld.Name):
		return Refuse(registry.CodeNotTransferable, "to", string(to), "the registrar is not accredited for .%s; see: cadastre registrar set --add-tld", tld.Name)
	}
	return r.requireCredit(tld, registrar, money.Amount{}) // checks that it has an account in the TLD's currency
}

// isReturnTo reports whether a registrar that is not active, for example after a theft, would get
// back a name that it once sponsored.
func (r *Context) isReturnTo(registrar *registry.Registrar, d *registry.Domain) (hadIt bool) {
	if _, isMoving := r.tx.RegistrarMove(registrar.ID); isMoving || d == nil || registrar.State == registry.RegistrarTesting || !r.Has(registry.LevelPlans) {
		return false
	}
	walked := 0
	r.tx.VersionsBack(d.ROID, math.MaxUint64, 0, func(v *store.Version) bool {
		walked++
		hadIt = v.Domain().Sponsor == registrar.ID
		return !hadIt && walked < maxVersionsWalked
	})
	return hadIt
}

// decideTransfer transfers one domain on an operator's decision and tells both registrars. The
// domain loses its links to organisations, which were the losing registrar's.
func (r *Context) decideTransfer(
	tld *registry.TLD, d *registry.Domain, to registry.RegistrarID, registrant registry.ContactID, change registry.Change,
) *registry.Transfer {
	if d.Transfer.IsPending() {
		d = r.cancelForMove(d)
	}
	transfer := r.handedOver(d, to)
	r.changeSponsor(d, to, r.now, func(next *registry.Domain) {
		next.Transfer = transfer
		next.Orgs = nil
		if registrant == "" {
			r.takeContacts(tld, next, r.ownContactFor)
			return
		}
		replaceContacts(next, func(registry.ContactID) registry.ContactID { return registrant })
		next.Registrant = registrant
	}, func(next *registry.Domain) {
		r.notifyTransfer(next, transfer)
		change.State = registry.ChangeBefore
		r.NotifyState(transfer.Losing, registry.KindDomain, next.ROID, string(next.Name), change)
		change.State = registry.ChangeAfter
		r.NotifyState(to, registry.KindDomain, next.ROID, string(next.Name), change)
	})
	return transfer
}

// requireDecided refuses a decision about a name whose registration still waits for staff.
func (r *Context) requireDecided(d *registry.Domain) error {
	if IsUngranted(d) && r.Has(registry.LevelRequestLife) {
		return Refuse(registry.CodeStatusProhibits, "status", string(registry.StatusPendingCreate),
			"the registration is waiting for manual review: approve or refuse it first; see: cadastre approval list")
	}
	return nil
}
