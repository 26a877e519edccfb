package core

import (
	"slices"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// domainUndo holds the working state while one domain is changed back. An undo is a plan that takes
// back what one actor (such as a thief or a mistaken plan) changed in a period of time. It has one
// item for each object, and restores each part (see objectPart) separately.
type domainUndo struct {
	*itemChange
	tld *registry.TLD
	// old is the domain as it is stored, and next is the version that the undo will write.
	old       *registry.Domain
	next      registry.Domain
	operation registry.ChangeOperation
	// dsRemoval is set if the former DS records cannot return.
	dsRemoval *fsmpb.UndoPart
	// hasDoubtfulDS is set if the domain keeps DS records that may have been made for the actor's
	// name servers.
	hasDoubtfulDS bool
	// servers are the present names of the hosts that the domain used before the actor's change.
	// renames are the renames that those hosts have had since then.
	servers []registry.DomainName
	renames []*fsmpb.UndoPart
	// hasDoubtfulHost is set if an entry of servers is a name that its host no longer has.
	hasDoubtfulHost bool
	// holdersContacts are the contacts that the domain had under the registrant whom the undo
	// restores.
	holdersContacts []registry.DomainContact
}

// undoDomain takes back the actor's changes to the item's domain. It collects the restored parts in
// c.undone, and the parts that have to stay in c.left.
func (c *itemChange) undoDomain() error {
	old, tld, err := c.pendingDomain(c.item.GetName())
	if err != nil || old.ROID != c.roid() {
		return staysError(registry.LeftGone)
	}
	c.behalf = old.Sponsor
	u := &domainUndo{itemChange: c, tld: tld, old: old, next: *old, operation: registry.ChangeUpdate}
	u.dsRemoval = findPart(c.item.GetParts(), PartDSRemoval)
	u.noteReplacedContacts()
	u.noteGrantedRequest()
	undoDomains(c.level).takeBack(c, &u.next, u.prepare)
	u.endRolesOfTaker()
	u.removeActorsDS()
	u.useRenamedHosts()
	if u.hasDoubtfulDS && findPart(c.undone, partNameServers) != nil {
		c.left = append(c.left, leftPart{partDS, staysError(registry.LeftConflict)})
	}
	if c.isChanged = len(c.undone) > 0; !c.isChanged {
		return nil
	}
	if part := c.undone[0].GetPart(); len(c.undone) == 1 &&
		(part == partLock || (part == partNameServers && sameNameServers(old, &u.next)) || (part == partRegistrant && old.Registrant == u.next.Registrant)) {
		// The change is already written: by lifting the lock, by the rename of the host, or by the
		// item of a variant.
		return nil
	}
	var variants []*registry.Domain
	if changesRegistrantOnly(u.old, &u.next) {
		variants = policy.VariantsOfSameHolder(c.tx, u.old)
	}
	c.ServerUpdated(&u.next.Provenance)
	c.putDomain(u.old, &u.next)
	if u.operation == registry.ChangeDelete {
		c.endName(tld, &u.next, ending{at: c.now, isByStaff: true})
	}
	c.notifyChangeBy(registry.KindDomain, &u.next.Provenance, string(old.Name), c.changeBy(u.operation, nil))
	for _, variant := range variants {
		c.notifyChange(registry.KindDomain, &variant.Provenance, string(variant.Name), nil)
	}
	return nil
}

// prepare runs before a part gets its former value back, and does any extra work that the part
// needs. If it returns an error, the part stays as it is.
func (u *domainUndo) prepare(part string, former *registry.Domain, v PartVersions) error {
	switch part {
	case partLock:
		return u.liftPlannedLock(v)
	case partTransfer:
		u.continueWith(u.FailDomainTransfer(u.old, registry.TransferServerCancelled, u.now))
	case partRequest:
		u.continueWith(u.voidUpdate(u.old))
	case partCode:
		// A transfer may have been requested with the code since the preview. A domain in transfer
		// has no deletion to undo.
		if u.old.Transfer.IsPending() && !samePendingTransfer(u.old.Transfer, v.Last.Domain().Transfer) {
			u.continueWith(u.FailDomainTransfer(u.old, registry.TransferServerCancelled, u.now))
		}
	case partDeletion:
		return u.prepareDeletion(v)
	case partNameServers:
		if !former.HasNameServers() && IsNewObject(u.item) {
			return staysError(registry.LeftConflict) // many names get their first servers in a second step, which glue requires
		}
		u.hasDoubtfulDS = u.old.HasNameServers() && u.keepsDSOfOtherServers(v)
		// If staff set the present servers, the registrar was told of them, so they can stay.
		// Servers that a thief set must go in any case.
		if u.hasDoubtfulDS && fsmpb.ActorKind(v.First.ActorKind) == fsmpb.ActorKind_ACTOR_KIND_OPERATOR && isToUndo(u.action.GetUndo(), v.First) {
			return staysError(registry.LeftConflict)
		}
		return u.prepareNameServers(former, v.First)
	case partDS:
		if len(former.DS)+len(former.Keys) > 0 && !u.hasServersOf(v.Before) {
			u.dsRemoval = &fsmpb.UndoPart{Part: PartDSRemoval, First: placeOfVersion(v.First), Last: placeOfVersion(v.Last)}
			return staysError(registry.LeftConflict) // other servers may lack the key, and the name would not validate
		}
	case partRegistrant:
		u.holdersContacts = former.Contacts
		return u.prepareRegistrant(former.Registrant, v.First)
	case partContacts:
		for _, link := range former.Contacts {
			if err := u.requireSameContact(link.ID, v.First); err != nil {
				return err
			}
		}
	}
	err := requireStatusFits(part, u.next.Statuses)
	if status := registry.Status(part); err == nil && registry.IsServerStatus(registry.KindDomain, status) {
		return u.prepareServerStatus(status, v)
	}
	return err
}

// prepareServerStatus refuses to undo a server status that staff have changed since, even if they
// ended up with the same value. It adds to staffEffects itself, because the gate sees no effect
// while a case imposes the same status.
func (u *domainUndo) prepareServerStatus(status registry.Status, v PartVersions) error {
	if !u.isSameSince(v.Last, func(a, b *registry.Domain) bool { return sameOwnStatus(a, b, status) }) {
		return staysError(registry.LeftConflict)
	}
	isLifted := u.old.OwnStatuses().Has(status)
	u.staffEffects |= When(isLifted, EffectUnlock) | When(!isLifted && status == registry.StatusServerHold, effectHold)
	return nil
}

// liftPlannedLock lifts a registry lock that a plan has set, unless somebody has asked to lift it
// since. A lock that no plan set was wanted for this particular name, so only the normal unlock
// procedure lifts it.
func (u *domainUndo) liftPlannedLock(v PartVersions) error {
	isUntouched := func(a, _ *registry.Domain) bool {
		return a.HasRegistryLock && a.UnlockedUntil.IsZero() && a.UnlockAsk == nil
	}
	switch {
	case !u.old.HasRegistryLock || v.Last.Plan == 0:
		return staysError(registry.LeftUncovered)
	case !u.isSameSince(v.Last, isUntouched):
		return staysError(registry.LeftConflict)
	}
	u.staffEffects |= EffectUnlock
	u.obeysLocks = false
	err := u.setLock(u.old, false, time.Time{})
	u.obeysLocks = true
	unlocked, _ := u.tx.Domain(u.old.Name)
	u.continueWith(unlocked)
	return err
}

// isSameSince reports whether every version of the domain, from first on, equals the stored domain
// according to same. It reports false if there are too many versions to read.
func (u *domainUndo) isSameSince(first *store.Version, same func(a, b *registry.Domain) bool) bool {
	isSame := true
	isComplete := u.walkBack(u.roid(), func(later *store.Version) bool {
		isSame = same(later.Domain(), u.old)
		return isSame && first.Place().Precedes(later.Place())
	})
	return isSame && isComplete
}

func (u *domainUndo) prepareRegistrant(id registry.ContactID, change *store.Version) (err error) {
	if id == "" {
		err = u.setRegistrant(u.tld, &registry.Domain{}, "")
	} else {
		err = u.requireSameContact(id, change)
	}
	if err == nil && id.Key() != u.old.Registrant.Key() {
		u.continueWith(u.endRequestsOfHolder(u.old))
	}
	return err
}

// noteGrantedRequest lists a conflict if an update that the actor requested has passed manual
// review since the preview. The preview could not list the values that this update changed.
func (u *domainUndo) noteGrantedRequest() {
	part := findPart(u.item.GetParts(), partRequest)
	if part == nil {
		return
	}
	v, err := u.versionsOf(part)
	if err != nil || v.Last.Deleted || !v.Last.Domain().Pending.IsUpdate() {
		return
	}
	if p, found := u.tx.Proposal(v.Last.Domain().Pending.Proposal); found && p.State == registry.ProposalApproved {
		u.left = append(u.left, leftPart{partRequest, staysError(registry.LeftConflict)})
	}
}

// keepsDSOfOtherServers reports whether the domain would end up with DS records of which it had
// none while it used its former name servers. Those servers may lack the key, and the domain would
// then fail DNSSEC validation.
func (u *domainUndo) keepsDSOfOtherServers(servers PartVersions) bool {
	former := servers.Before.Domain()
	signed := u.old
	if v, isFound := u.actorsDS(partDS); isFound {
		if !servers.First.Place().Precedes(v.First.Place()) {
			return false // the records that return are older than the actor's servers
		}
		signed = v.Before.Domain()
	}
	if _, isRemoved := u.actorsDS(PartDSRemoval); isRemoved || len(signed.DS)+len(signed.Keys) == 0 || hasAllServersOf(u.old, former) {
		return false
	}
	hadKey := false
	walked := 0
	u.past.VersionsBack(u.roid(), servers.First.Index, servers.First.InEntry, func(v *store.Version) bool {
		earlier := v.Domain()
		if walked++; walked > maxVersionsWalked || !sameNameServers(earlier, former) {
			return false
		}
		hadKey = sharesKey(earlier, signed)
		return !hadKey
	})
	return !hadKey
}

// actorsDS returns the versions of the item's part with the given name, which is partDS or
// PartDSRemoval. isFound is true only if the item has that part and the DS records are still as the
// actor left them.
func (u *domainUndo) actorsDS(name string) (v PartVersions, isFound bool) {
	part := findPart(u.item.GetParts(), name)
	if part == nil {
		return v, false
	}
	v, err := u.versionsOf(part)
	return v, err == nil && !v.Last.Deleted && sameSecurity(u.old, v.Last.Domain())
}

func hasAllServersOf(d, other *registry.Domain) bool {
	names := d.NameServerNames()
	return !slices.ContainsFunc(other.NameServerNames(), func(name registry.DomainName) bool {
		return !slices.Contains(names, name) || !slices.Equal(attributeAddresses(d.HostAttributes, name), attributeAddresses(other.HostAttributes, name))
	})
}

func sharesKey(a, b *registry.Domain) bool {
	return slices.ContainsFunc(a.DS, func(ds registry.DelegationSigner) bool {
		return slices.ContainsFunc(b.DS, func(other registry.DelegationSigner) bool { return other.SameAs(&ds) })
	}) || slices.ContainsFunc(a.Keys, func(key registry.PublicKey) bool {
		return slices.ContainsFunc(b.Keys, func(other registry.PublicKey) bool { return other.SameAs(&key) })
	})
}

// removeActorsDS makes the domain unsigned if it would otherwise keep a key that the actor added.
// It removes all DS records and keys, because the domain would fail validation if some stayed and
// its present servers use only a removed key.
func (u *domainUndo) removeActorsDS() {
	if u.dsRemoval == nil {
		return
	}
	v, err := u.versionsOf(u.dsRemoval)
	if err != nil || v.Last.Deleted { // the item lists the DS records as a conflict already
		return
	}
	if former := v.Before.Domain(); former.Sponsor == u.next.Sponsor && sameSecurity(&u.next, v.Last.Domain()) && hasFurtherKey(&u.next, former) {
		u.next.DS = nil
		u.next.Keys = nil
		u.undone = append(u.undone, u.dsRemoval)
	}
}

// hasFurtherKey reports whether a domain has a DS record or a key that its former version lacks.
func hasFurtherKey(d, former *registry.Domain) bool {
	return slices.ContainsFunc(d.DS, func(ds registry.DelegationSigner) bool {
		return !slices.ContainsFunc(former.DS, func(other registry.DelegationSigner) bool { return other.SameAs(&ds) })
	}) || slices.ContainsFunc(d.Keys, func(key registry.PublicKey) bool {
		return !slices.ContainsFunc(former.Keys, func(other registry.PublicKey) bool { return other.SameAs(&key) })
	})
}

// noteReplacedContacts lists a conflict for each part in which the domain still has one of its
// former contact ids, while that id has come to stand for somebody else.
func (u *domainUndo) noteReplacedContacts() {
	for _, part := range u.item.GetParts() {
		ids := linkedContacts(u.old, part.GetPart())
		if len(ids) == 0 {
			continue
		}
		v, err := u.versionsOf(part)
		if err == nil && slices.ContainsFunc(linkedContacts(v.Before.Domain(), part.GetPart()), func(id registry.ContactID) bool {
			contact, found := u.tx.Contact(id)
			return found && slices.Contains(ids, id) && u.creationAfter(&contact.Provenance, v.First) != nil && !u.isSuccessor(contact, v.First)
		}) {
			u.left = append(u.left, leftPart{part.GetPart(), staysError(registry.LeftConflict)})
		}
	}
}

// continueWith makes written the stored version on which the undo builds. It is called after a
// step, such as ending a pending request, has written the domain. The values that have been
// restored so far are carried over.
func (u *domainUndo) continueWith(written *registry.Domain) {
	if written == u.old {
		return
	}
	next := *written
	for _, part := range domainParts(u.level) {
		if part.take != nil && findPart(u.undone, part.name) != nil {
			part.take(&next, &u.next)
		}
	}
	u.old = written
	u.next = next
}

// hasServersOf reports whether the domain ends up with the name servers that it had in the given
// version, not counting the changes that the actor had made to them by then.
func (u *domainUndo) hasServersOf(version *store.Version) bool {
	serversOf := func(d *registry.Domain) []registry.DomainName {
		return slices.Sorted(slices.Values(d.NameServerNames()))
	}
	servers := serversOf(version.Domain())
	wanted := serversOf(&u.next)
	walked := 0
	u.past.VersionsBack(u.roid(), version.Index, version.InEntry, func(v *store.Version) bool {
		earlier := serversOf(v.Domain())
		isOwn := slices.Equal(earlier, servers) || u.isActors(u.roid(), version) || (isAutomaticChange(version) && !slices.Equal(servers, wanted))
		walked++
		if !isOwn || version.At.UnixMilli() < u.action.GetUndo().GetSinceMs() {
			return false
		}
		version = v
		servers = earlier
		return walked < maxVersionsWalked
	})
	return slices.Equal(servers, wanted)
}

// prepareDeletion undoes a deletion by restoring the domain. It undoes a restore by deleting the
// domain again, but only if staff made the restore.
func (u *domainUndo) prepareDeletion(v PartVersions) error {
	switch {
	case !u.isSameSince(v.Last, sameDeletion) || u.old.Phase == registry.PhasePendingRestore:
		return staysError(registry.LeftConflict)
	case u.old.Phase == registry.PhaseRedemption:
		u.next = *u.restored(u.tld, u.old, nil)
		u.operation = registry.ChangeRestore
	case u.old.Phase != registry.PhaseNone:
		return Refuse(registry.CodeStatusProhibits, "name", "", "its redemption period is over; until its purge, use: cadastre domain restore")
	case fsmpb.ActorKind(v.Last.ActorKind) != fsmpb.ActorKind_ACTOR_KIND_OPERATOR:
		return staysError(registry.LeftMoney)
	case isWantedSince(u.old, v.Last.Domain()):
		return staysError(registry.LeftConflict)
	default:
		u.operation = registry.ChangeDelete
	}
	return nil
}

// isWantedSince reports whether somebody has come to rely on a name since it was restored.
func isWantedSince(d, restored *registry.Domain) bool {
	isNew := func(status registry.Status) bool { return d.Statuses.Has(status) && !restored.Statuses.Has(status) }
	return !d.ExpiresAt.Equal(restored.ExpiresAt) || d.Transfer.IsPending() || d.Registrant.Key() != restored.Registrant.Key() ||
		isNew(registry.StatusClientDeleteProhibited) || isNew(registry.StatusServerDeleteProhibited)
}

// prepareNameServers refuses to restore name servers that are gone or may belong to a stranger by
// now, and creates missing external hosts. It does not check the number of servers against the
// current policy, because a refusal would leave the domain redirected.
func (u *domainUndo) prepareNameServers(former *registry.Domain, change *store.Version) error {
	if err := requireHostModel(u.tld, len(former.NameServers), len(former.HostAttributes)); err != nil {
		return err
	}
	u.servers = former.NameServerNames()
	if len(former.NameServers) > 0 && u.Has(registry.LevelUndoRenamedHosts) {
		u.servers = u.followRenames(former.NameServers, change)
	}
	var missing []string
	for _, server := range u.servers {
		if slices.Contains(u.old.NameServerNames(), server) {
			continue
		}
		if err := u.requireSameParent(server, change); err != nil {
			return err
		}
		_, isInside := u.tx.TLDOf(server)
		switch host, found := u.tx.SharedHost(server); {
		case u.tld.Policy.HostAttributes:
		case found:
			if err := u.requireResolvable(u.tld, host); err != nil {
				return err
			}
		case isInside:
			return Refuse(registry.CodeObjectDoesNotExist, "ns", string(server), "the host is gone; have it created, and undo again")
		default:
			missing = append(missing, string(server))
		}
	}
	return u.createExternalHosts(missing)
}

// requireSameParent refuses a server below a name of this registry that has been purged since a change.
func (c *itemChange) requireSameParent(server registry.DomainName, change *store.Version) error {
	name, isInside := NameAbove(&c.tx.ReadTx, server)
	if !isInside {
		return nil
	}
	if d, found := c.tx.Domain(name); !found || d.Phase == registry.PhasePendingDelete || c.creationAfter(&d.Provenance, change) != nil {
		return Refuse(registry.CodeObjectDoesNotExist, "ns", string(server), "the registration of %s has ended since", name)
	}
	return nil
}

// creationAfter returns the first version of the object that p belongs to, if the object was
// created after change. Otherwise it returns nil.
func (c *itemChange) creationAfter(p *registry.Provenance, change *store.Version) *store.Version {
	if p.CreatedAt.Before(change.At) {
		return nil
	}
	if first := c.past.FirstVersionOf(p.ROID); first != nil && change.Place().Precedes(first.Place()) {
		return first
	}
	return nil
}

// requireSameContact refuses a contact that is gone, or whose id has passed to somebody else since a change.
func (u *domainUndo) requireSameContact(id registry.ContactID, change *store.Version) error {
	contact, found := u.tx.Contact(id)
	if !found {
		return Refuse(registry.CodeObjectDoesNotExist, "contact", string(id), "the contact is gone")
	}
	first := u.creationAfter(&contact.Provenance, change)
	isOther := first != nil && !u.isSuccessor(contact, change)
	if isOther || (contact.Sponsor != u.old.Sponsor && (first != nil || !contact.TransferredAt.Before(change.At))) {
		return Refuse(registry.CodeConflict, "contact", string(id), "the id has passed to another contact or registrar since")
	}
	registrar, _ := u.tx.Registrar(u.old.Sponsor)
	return policy.CheckContactsAllowed(u.tld, registrar, "contact", string(id))
}
