package core

import (
	"slices"
	"time"

	"cadastre/registry"
	"cadastre/store"
)

const (
	// MaxAffected limits how many users of a host or contact one change lists by name. They are
	// listed only while a freeze, manual review or a change limit is in force. Listing this many
	// takes tens of milliseconds.
	MaxAffected = 50_000
	// maxAffectedRead limits how many of these domains are loaded. The others are assumed to get
	// all possible effects.
	maxAffectedRead = 2000
	// changeWindow is the period to which a registrar's change limit applies.
	changeWindow = time.Hour
)

// judgeRegistrar applies locks, freezes, manual review and the change limit to a registrar's
// change. It refuses a change that needs review. A command that can wait for staff therefore calls
// reviewOf first, and then writes only the fact that it waits.
func (r *Context) judgeRegistrar(reached reach) error {
	if err := r.requireUnlocked(&reached); err != nil {
		return err
	}
	if err := r.requireUnfrozen(&reached); err != nil {
		return err
	}
	found := r.reviewOf(&reached)
	switch {
	case found.need != 0:
		return Refuse(registry.CodeStatusProhibits, "name", "",
			"this would change the %s of names whose changes need manual review: create another host or contact, and update the names", found.need)
	case found.isOverLimit:
		return Refuse(registry.CodeDataPolicy, "clID", string(r.RegistrarID()),
			"this would change more names than the registrar may change within an hour: send it later, change the names one by one, or ask the registry")
	}
	for _, name := range found.counted {
		if r.counted == nil {
			r.counted = map[registry.DomainName]bool{}
		}
		r.counted[name] = true
	}
	r.countChanges(r.RegistrarID(), len(found.counted))
	return nil
}

// requireUnlocked refuses a change that a server status forbids. Only a registry lock or a case's
// lock also protects the hosts and contacts of a domain.
func (r *Context) requireUnlocked(reached *reach) error {
	if d, e := reached.domain, reached.effects; d != nil {
		statuses := d.Statuses
		// a restore report only completes what has been paid for
		if reached.isIndirect || d.Phase == registry.PhasePendingRestore {
			statuses = d.CaseStatuses
		}
		forbidden := When(statuses.Has(registry.StatusServerUpdateProhibited), updateEffects) |
			When(statuses.Has(registry.StatusServerDeleteProhibited), effectEnd) |
			When(statuses.Has(registry.StatusServerTransferProhibited), effectSponsor|effectTransfer) |
			When(statuses.Has(registry.StatusServerRenewProhibited), effectTerm)
		if e.has(forbidden) {
			return Refuse(registry.CodeStatusProhibits, "name", string(d.Name), "the registry has locked the name, and with it the hosts below it")
		}
	}
	for _, link := range reached.links {
		name, found := r.tx.LockedUser(link)
		if !found {
			continue
		}
		user := "a name of another registrar" // only the registry may know other registrars' names
		if d, found := r.tx.Domain(name); found && d.Sponsor == r.RegistrarID() {
			user = string(name)
		}
		if link.Kind == registry.KindDomain {
			return Refuse(registry.CodeStatusProhibits, "name", link.ID, "%s has a name server below this name, and the registry has locked it: ask the registry", user)
		}
		return Refuse(registry.CodeStatusProhibits, "name", link.ID,
			"%s uses this %s, and the registry has locked that name: create another %[2]s for the other names, or ask the registry", user, link.Kind)
	}
	return nil
}

// requireUnfrozen refuses a change that reaches into a frozen TLD.
func (r *Context) requireUnfrozen(reached *reach) error {
	frozen := r.tx.Frozen()
	if len(frozen) == 0 {
		return nil
	}
	users, isComplete := r.usersOf(reached.links)
	isFrozen := func(name registry.DomainName) bool { return slices.Contains(frozen, name.Parent()) }
	if slices.Contains(frozen, "") || !isComplete || slices.ContainsFunc(users, isFrozen) || (reached.domain != nil && isFrozen(reached.domain.Name)) {
		return errFrozen("")
	}
	return nil
}

// usersOf returns the domains that use the objects. It stops after about MaxAffected domains, and
// isComplete is then false.
func (r *Context) usersOf(links []registry.ObjectLink) (users []registry.DomainName, isComplete bool) {
	for _, link := range links {
		if link.Kind != registry.KindDomain {
			r.tx.EachUser(link, func(name registry.DomainName) bool {
				users = append(users, name)
				return len(users) <= r.Bound(MaxAffected)
			})
		} else if d, found := r.tx.Domain(registry.DomainName(link.ID)); found {
			users = append(users, r.usersBelow(d, r.Bound(MaxAffected)+1)...)
			if r.Has(registry.LevelLargeHolders) && len(r.tx.SubordinateHosts(d.Name, purgeSubordinateLimit+1)) > purgeSubordinateLimit {
				return users, false // usersBelow has not looked at the further hosts
			}
		}
		if len(users) > r.Bound(MaxAffected) {
			return users, false
		}
	}
	slices.Sort(users)
	return slices.Compact(users), true
}

// review says what may hold up a registrar's change that no lock or freeze forbids: manual review
// or the change limit.
type review struct {
	// need is the kind of change for which a TLD's policy requires manual review, or 0 if no review
	// is needed.
	need registry.StaffNeed
	// counted are the names that count against the registrar's change limit, if it has one.
	counted     []registry.DomainName
	isOverLimit bool
}

// reviewOf finds whether staff has to agree to a change. It writes nothing.
func (r *Context) reviewOf(reached *reach) review {
	var found review
	if r.isApproved {
		return found
	}
	limit := 0
	if (reached.effects | reached.userEffects).has(limitedEffects) {
		limit = r.changeLimit(r.RegistrarID())
	}
	add := func(name registry.DomainName, e Effect, registrant registry.ContactID) {
		if found.need == 0 {
			found.need = r.needOf(name.Parent(), e, registrant)
		}
		if limit > 0 && e.has(limitedEffects) && !r.counted[name] {
			found.counted = append(found.counted, name)
		}
	}
	if reached.domain != nil {
		add(reached.domain.Name, reached.effects, reached.registrant)
	}
	reviewed := r.reviewingTLDs(reached)
	counts := limit > 0 && reached.userEffects.has(limitedEffects)
	if len(reviewed) > 0 || counts {
		users, isComplete := r.usersOf(reached.links)
		users = slices.DeleteFunc(users, func(name registry.DomainName) bool {
			return (!counts && !slices.Contains(reviewed, name.Parent())) || (!reached.isIndirect && name == reached.domain.Name)
		})
		for i, name := range users {
			e, registrant := reached.userEffects, registry.ContactID("")
			if i < r.Bound(maxAffectedRead) {
				e, registrant = r.effectsOnUser(reached, name)
			}
			add(name, e, registrant)
		}
		if !isComplete && found.need == 0 {
			found.need = r.needOfUnseenUsers(reached, reviewed)
		}
	}
	found.isOverLimit = r.exceedsLimit(r.RegistrarID(), limit, len(found.counted))
	return found
}

// effectsOnUser returns the effects of a change on a domain that uses the changed object. It also
// returns the registrant whose verification may exempt the domain from review.
func (r *Context) effectsOnUser(reached *reach, name registry.DomainName) (Effect, registry.ContactID) {
	d, found := r.tx.Domain(name)
	if !found {
		return 0, ""
	}
	e := reached.effectsOn(d)
	if e.has(effectRegistrant) {
		return e, "" // the registrant is no longer the person who was verified
	}
	return e, d.Registrant
}

// needOfUnseenUsers returns the review that is needed for the users beyond MaxAffected, which were
// not listed. It assumes that they lie in a TLD with manual review if the registrar can have names
// there.
func (r *Context) needOfUnseenUsers(reached *reach, reviewed []registry.DomainName) registry.StaffNeed {
	for _, tld := range reviewed {
		if _, err := r.requireAccredited(tld); err == nil {
			return r.needOf(tld, reached.userEffects, "")
		}
	}
	return 0
}

// needOf returns the kind of manual review that the TLD with the given name requires for the
// effects, or 0 for none. Transfers are reviewed by sendTransferToReview instead.
func (r *Context) needOf(name registry.DomainName, e Effect, registrant registry.ContactID) registry.StaffNeed {
	tld, found := r.tx.TLD(name)
	switch {
	case !found:
		return 0
	case e.has(effectCreate) && r.needsStaff(tld, registry.NeedCreate, registrant):
		return registry.NeedCreate
	case e.has(effectRegistrant) && r.needsStaff(tld, registry.NeedRegistrant, registrant):
		return registry.NeedRegistrant
	case e.has(effectDelegation|effectDS) && r.needsStaff(tld, registry.NeedDelegation, registrant):
		return registry.NeedDelegation
	}
	return 0
}

// reviewingTLDs returns the TLDs that require manual review for effects that the change can have on
// the users of the changed object.
func (r *Context) reviewingTLDs(reached *reach) (reviewed []registry.DomainName) {
	if len(reached.links) == 0 || !reached.userEffects.has(effectRegistrant|effectDelegation) {
		return nil
	}
	for _, tld := range r.tx.TLDs() {
		if r.needOf(tld.Name, reached.userEffects, "") != 0 {
			reviewed = append(reviewed, tld.Name)
		}
	}
	return reviewed
}

// changeLimit returns the registrar's change limit, 0 if it has none.
func (r *Context) changeLimit(id registry.RegistrarID) int {
	if registrar, found := r.tx.Registrar(id); found {
		return int(registrar.ChangeLimit)
	}
	return 0
}

// exceedsLimit reports whether changing the given number of further names would exceed the
// registrar's limit within the last changeWindow.
func (r *Context) exceedsLimit(id registry.RegistrarID, limit, names int) bool {
	if limit == 0 || names == 0 {
		return false
	}
	sum := uint64(names)
	for _, count := range r.recentChanges(id) {
		sum += count.Changes
	}
	return sum > uint64(limit)
}

func (r *Context) recentChanges(id registry.RegistrarID) []store.ChangeCount {
	return slices.DeleteFunc(r.tx.RecentChanges(id), func(count store.ChangeCount) bool { return r.now.Sub(count.Since) >= changeWindow })
}

// countChanges adds to the count of names that a registrar with a change limit has changed. To keep
// the list short, changes within one minute are merged, as if all were made at the time of the
// last.
func (r *Context) countChanges(id registry.RegistrarID, names int) {
	if names == 0 || r.changeLimit(id) == 0 {
		return
	}
	counts := r.recentChanges(id)
	latest := store.ChangeCount{Since: r.now, Changes: uint64(names)}
	if last := len(counts) - 1; last >= 0 && counts[last].Since.Truncate(time.Minute).Equal(r.now.Truncate(time.Minute)) {
		latest.Changes += counts[last].Changes
		counts = counts[:last]
	}
	r.tx.PutRecentChanges(id, append(counts, latest))
}
