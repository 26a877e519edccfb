package core

import (
	"cmp"
	"slices"

	"cadastre/registry"
	"cadastre/store"
)

// This file implements the change interface for domains, hosts and contacts. Only their write
// methods call the store to write these objects.

// putDomain writes a domain. old is nil for a new one, and next is nil for one that is removed.
func (r *Context) putDomain(old, next *registry.Domain) { r.putDomainOn(OnAnyOther, old, next) }

// putDomainOn is putDomain with an Occasion, which is passed to the DomainChanged hooks of the
// subjects.
func (r *Context) putDomainOn(on Occasion, old, next *registry.Domain) {
	if r.Has(registry.LevelVerification) && next != nil {
		r.inheritDeadline(old, next)
	}
	if r.Has(registry.LevelPausedPeriods) && next != nil {
		r.pauseOrResume(old, next)
	}
	clearEndedMarks(old, next)
	r.noteManualDS(old, next)
	r.endSecretsOfName(old, next)
	if old != nil && old.Pending != nil && (next == nil || next.Pending == nil || next.Pending.Proposal != old.Pending.Proposal) {
		// does nothing if the proposal has already ended
		r.endProposal(old.Pending.Proposal, registry.ProposalVoid, registry.CodeConflict)
	}
	r.noteVariantOrigin(old, next)
	r.gate(&domainChange{old: old, next: next})
	r.shareRegistrant(old, next)
	r.forgetTransferVariants(old, next)
	r.updateFailing(old, next)
	r.countDeparture(old, next)
	r.noteZoneMove(old, next)
	r.endRegistrarWait(old, next)
	r.tellIfStillExpired(old, next)
	r.endLostSale(old, next)
	r.domainChanged(old, next, on)
	if r.Has(registry.LevelDerivedPublication) {
		r.markChangedDomain(old, next)
	}
}

type domainChange struct{ old, next *registry.Domain }

func (c *domainChange) effects() Effect { return domainEffects(c.old, c.next) }

func (c *domainChange) validate(r *Context) error {
	if c.next == nil {
		return nil
	}
	if c.next.Verification != nil && c.next.Registrant == "" {
		return Refuse(registry.CodeStatusProhibits, "registrant", "", "the name has a deadline for a check of its registrant, so it has to keep one")
	}
	var had []registry.DelegationSigner
	if c.old != nil {
		had = signersOf(c.old)
	}
	for _, ds := range signersOf(c.next) {
		if !ds.IsWellFormed() && !slices.ContainsFunc(had, func(other registry.DelegationSigner) bool { return other.SameAs(&ds) }) {
			return Refuse(registry.CodeParameterSyntax, "digest", "", "the digest of the DS record with key tag %d does not have the length of its type", ds.KeyTag)
		}
	}
	return cmp.Or(r.requireLabelAllowed(c.old, c.next), r.requireOneRegistrant(c.old, c.next), r.requireEligible(c.old, c.next))
}

func signersOf(d *registry.Domain) []registry.DelegationSigner {
	if d.Redirect == nil {
		return d.DS
	}
	return slices.Concat(d.DS, d.Redirect.DS)
}

// reach includes the users of the name servers below a domain that ends, or whose glue changes.
func (c *domainChange) reach(_ *Context, e Effect) reach {
	reached := reach{domain: cmp.Or(c.old, c.next), effects: e, registrant: cmp.Or(c.next, c.old).Registrant}
	if c.old == nil || !e.has(effectEnd|effectDelegation) {
		return reached
	}
	if e.has(effectEnd) {
		reached.links = []registry.ObjectLink{{Kind: registry.KindDomain, ID: string(c.old.Name)}}
		return reached.through(effectDelegation)
	}
	var servers []registry.DomainName
	for _, attribute := range c.old.HostAttributes {
		if len(attribute.Addresses) > 0 && !slices.Equal(attribute.Addresses, attributeAddresses(c.next.HostAttributes, attribute.Name)) {
			servers = append(servers, attribute.Name)
		}
	}
	return reached.through(effectDelegation, servers...)
}

// through adds the domains that use the name servers to the reach, with the effects e on each.
func (reached reach) through(e Effect, servers ...registry.DomainName) reach {
	for _, server := range servers {
		reached.links = append(reached.links, registry.ObjectLink{Kind: registry.KindHost, ID: string(server)})
	}
	reached.userEffects, reached.effectsOn = e, func(*registry.Domain) Effect { return e }
	return reached
}

func (c *domainChange) write(tx *store.Tx) {
	if c.next == nil {
		tx.DeleteDomain(c.old)
		return
	}
	tx.PutDomain(c.old, c.next)
}

// putHost writes a host, which may get another name. old is nil for a new one, and next is nil for
// one that is deleted.
func (r *Context) putHost(old, next *registry.Host) {
	r.gate(&hostChange{old: old, next: next})
	if r.Has(registry.LevelDerivedPublication) {
		r.markChangedHost(old, next)
	}
}

// addHostName writes a host under a second name. Both names exist until removeHostName, so that no
// delegation lacks its host while the domains that use it are changed in steps.
func (r *Context) addHostName(next *registry.Host) { r.gate(&hostChange{next: next}) }

// removeHostName removes the name that a host had before addHostName.
func (r *Context) removeHostName(old *registry.Host) { r.gate(&hostChange{old: old, livesOn: true}) }

type hostChange struct {
	old, next *registry.Host
	// livesOn is set if only the old name is removed, and the host continues under its second name.
	livesOn bool
}

func (c *hostChange) effects() Effect { return hostEffects(c.old, c.next) }

func (c *hostChange) validate(r *Context) error {
	if c.next == nil || r.party != byRegistrar {
		return nil
	}
	return r.requireGranted("name", c.next.Superordinate)
}

// requireGranted refuses name servers below a name that waits for staff, which may yet be refused.
func (r *Context) requireGranted(field string, name registry.DomainName) error {
	if name == "" || !r.Has(registry.LevelGate) {
		return nil
	}
	if d, found := r.tx.Domain(name); found && IsUngranted(d) {
		return Refuse(registry.CodeStatusProhibits, field, string(name),
			"the registration is waiting for manual review; you can create name servers under it once it is approved")
	}
	return nil
}

func (c *hostChange) reach(r *Context, e Effect) reach {
	reached := reach{isIndirect: true, isHarmless: c.next != nil && len(c.next.Addresses) == 0, effects: effectDetails}
	// for a rename, prefer the parent that is locked or frozen
	for _, host := range []*registry.Host{c.next, c.old} {
		if host == nil || host.Superordinate == "" {
			continue
		}
		if d := reached.domain; d != nil && (d.IsLockInForce() || r.tx.IsFrozen(d.TLD)) {
			break
		}
		if above, found := r.tx.Domain(host.Superordinate); found {
			reached.domain = above
		}
	}
	switch {
	case c.old == nil || c.next == nil: // domains of other TLDs may have its name as an attribute
		if host := cmp.Or(c.old, c.next); len(host.Addresses) > 0 {
			return reached.through(effectDelegation, host.Name)
		}
	case c.old.Name != c.next.Name && len(c.next.Addresses) > 0:
		return reached.through(effectDelegation, c.old.Name, c.next.Name)
	case e.has(effectDelegation):
		return reached.through(effectDelegation, c.old.Name)
	case !slices.Equal(c.old.TTLs, c.next.TTLs):
		return reached.through(effectDetails, c.old.Name)
	}
	return reached
}

func (c *hostChange) write(tx *store.Tx) {
	switch {
	case c.livesOn:
		tx.ForgetHostName(c.old)
	case c.next == nil:
		tx.DeleteHost(c.old)
	case c.old != nil && c.old.Name != c.next.Name:
		tx.DeleteHost(c.old)
		tx.PutHost(nil, c.next)
	default:
		tx.PutHost(c.old, c.next)
	}
}

type contactChange struct {
	old, next *registry.Contact
	// changesLogin is set if another mailbox can act as the contact on the site. For the contact's
	// domains, that counts as a change of registrant.
	changesLogin bool
}

func (c *contactChange) effects() Effect {
	return contactEffects(c.old, c.next) | When(c.changesLogin, effectLogin|effectRegistrant)
}

func (c *contactChange) validate(r *Context) error { return r.requireEligibleUsers(c.old, c.next) }

// reach counts a change of identity for the domains whose registrant the contact is. It counts a
// new transfer code for the domains that the code gives access to (see requireDomainProof).
func (c *contactChange) reach(_ *Context, e Effect) reach {
	return reach{
		isIndirect:  true,
		links:       []registry.ObjectLink{contactLink(c.old)},
		userEffects: e&(effectRegistrant|effectTransferCode) | effectDetails,
		effectsOn: func(d *registry.Domain) Effect {
			return effectDetails |
				When(d.Registrant.Key() == c.old.ID.Key(), e&effectRegistrant) |
				When(d.Sponsor == c.old.Sponsor, e&effectTransferCode)
		},
	}
}

func contactLink(c *registry.Contact) registry.ObjectLink {
	return registry.ObjectLink{Kind: registry.KindContact, ID: c.ID.Key()}
}

func (c *contactChange) write(tx *store.Tx) {
	if c.next == nil {
		tx.DeleteContact(c.old)
		return
	}
	tx.PutContact(c.old, c.next)
}
