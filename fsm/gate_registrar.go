package fsm

import (
	"slices"
	"time"

	"cadastre/registry"
	"cadastre/store"
)

const (
	// maxAffected bounds the users of a host or contact that one change looks at. With more, the
	// change is refused wherever a freeze, manual review or a change limit might apply to one of them.
	maxAffected = maxRenameUsers
	// changeWindow is the time in which a registrar with a change limit changes at most so many names.
	changeWindow = time.Hour
)

// judgeRegistrar applies locks, freezes, manual review and the change limit to a registrar's change.
// A command that can wait for staff asks reviewOf first, and then writes only that it waits.
func (r *applier) judgeRegistrar(reached reach) error {
	if err := r.requireUnlocked(&reached); err != nil {
		return err
	}
	if err := r.requireUnfrozen(&reached); err != nil {
		return err
	}
	found := r.reviewOf(&reached)
	switch {
	case found.need != 0:
		return refuse(registry.CodeStatusProhibits, "name", "",
			"this would change the %s of names for which the registry has to agree: create another host or contact, and update the names", found.need)
	case found.isOverLimit:
		return refuse(registry.CodeDataPolicy, "clID", string(r.registrarID()),
			"this would change more names than the registrar may change within an hour: send it later, change the names one by one, or ask the registry")
	}
	for _, name := range found.counted {
		if r.counted == nil {
			r.counted = map[registry.DomainName]bool{}
		}
		r.counted[name] = true
	}
	r.countChanges(r.registrarID(), len(found.counted))
	return nil
}

// requireUnlocked refuses what a status of the registry forbids. Only a registry lock or a case's
// lock reaches the hosts and contacts of a domain.
func (r *applier) requireUnlocked(reached *reach) error {
	if d, e := reached.domain, reached.effects; d != nil {
		statuses := d.Statuses
		if reached.isIndirect {
			statuses = d.CaseStatuses
		}
		forbidden := when(statuses.Has(registry.StatusServerUpdateProhibited), updateEffects) |
			when(statuses.Has(registry.StatusServerDeleteProhibited), effectEnd) |
			when(statuses.Has(registry.StatusServerTransferProhibited), effectSponsor|effectTransfer) |
			when(statuses.Has(registry.StatusServerRenewProhibited), effectTerm)
		if e.has(forbidden) {
			return refuse(registry.CodeStatusProhibits, "name", string(d.Name), "the registry has locked the name, and with it the hosts below it")
		}
	}
	for _, link := range reached.links {
		name, found := r.tx.LockedUser(link)
		if !found {
			continue
		}
		user := "a name of another registrar" // whose names they are is for the registry alone to know
		if d, found := r.tx.Domain(name); found && d.Sponsor == r.registrarID() {
			user = string(name)
		}
		if link.Kind == registry.KindDomain {
			return refuse(registry.CodeStatusProhibits, "name", link.ID, "%s has a name server below this name, and the registry has locked it: ask the registry", user)
		}
		return refuse(registry.CodeStatusProhibits, "name", link.ID,
			"%s uses this %s, and the registry has locked that name: create another %[2]s for the other names, or ask the registry", user, link.Kind)
	}
	return nil
}

// requireUnfrozen refuses a change that reaches into a frozen TLD.
func (r *applier) requireUnfrozen(reached *reach) error {
	frozen := r.tx.Frozen()
	if len(frozen) == 0 {
		return nil
	}
	users, isComplete := r.usersOf(reached.links)
	isFrozen := func(name registry.DomainName) bool { return slices.Contains(frozen, name.Parent()) }
	if slices.Contains(frozen, "") || !isComplete || slices.ContainsFunc(users, isFrozen) || reached.domain != nil && isFrozen(reached.domain.Name) {
		return errFrozen("")
	}
	return nil
}

// usersOf returns up to maxAffected domains that use the objects, and whether those are all.
func (r *applier) usersOf(links []registry.ObjectLink) (users []registry.DomainName, isComplete bool) {
	for _, link := range links {
		if link.Kind != registry.KindDomain {
			r.tx.EachUser(link, func(name registry.DomainName) bool {
				users = append(users, name)
				return len(users) <= maxAffected
			})
		} else if d, found := r.tx.Domain(registry.DomainName(link.ID)); found {
			users = append(users, r.usersBelow(d, maxAffected+1)...)
		}
		if len(users) > maxAffected {
			return nil, false
		}
	}
	slices.Sort(users)
	return slices.Compact(users), true
}

// review is what stands between a registrar and a change that nothing forbids.
type review struct {
	// need is the part for which a TLD's policy asks staff, 0 for none.
	need registry.StaffNeed
	// counted are the names that count against the registrar's change limit, if it has one.
	counted     []registry.DomainName
	isOverLimit bool
}

// reviewOf finds whether staff has to agree to a change. It writes nothing.
func (r *applier) reviewOf(reached *reach) review {
	var found review
	if r.isApproved {
		return found
	}
	limit := 0
	if (reached.effects | reached.userEffects).has(limitedEffects) {
		limit = r.changeLimit(r.registrarID())
	}
	add := func(d *registry.Domain, e effect, registrant registry.ContactID) {
		if found.need == 0 {
			found.need = r.needOf(d.TLD, e, registrant)
		}
		if limit > 0 && e.has(limitedEffects) && !r.counted[d.Name] {
			found.counted = append(found.counted, d.Name)
		}
	}
	if reached.domain != nil {
		add(reached.domain, reached.effects, reached.registrant)
	}
	possible := r.possibleNeed(reached)
	if possible != 0 || limit > 0 && reached.userEffects.has(limitedEffects) {
		users, isComplete := r.usersOf(reached.links)
		if !isComplete {
			return review{need: possible, isOverLimit: limit > 0}
		}
		for _, name := range users {
			d, exists := r.tx.Domain(name)
			if !exists || !reached.isIndirect && name == reached.domain.Name {
				continue
			}
			e, registrant := reached.effectsOn(d), d.Registrant
			if e.has(effectRegistrant) {
				registrant = "" // it is no longer the one who was verified
			}
			add(d, e, registrant)
		}
	}
	found.isOverLimit = r.exceedsLimit(r.registrarID(), limit, len(found.counted))
	return found
}

// needOf returns for which of the effects the TLD asks staff, 0 for none. Transfers are reviewed by
// holdTransfer.
func (r *applier) needOf(name registry.DomainName, e effect, registrant registry.ContactID) registry.StaffNeed {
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

// possibleNeed returns a need that some TLD has for what may happen to the users of the change.
func (r *applier) possibleNeed(reached *reach) registry.StaffNeed {
	if len(reached.links) == 0 || !reached.userEffects.has(effectRegistrant|effectDelegation) {
		return 0
	}
	for _, tld := range r.tx.TLDs() {
		if need := r.needOf(tld.Name, reached.userEffects, ""); need != 0 {
			return need
		}
	}
	return 0
}

// changeLimit returns the registrar's change limit, 0 if it has none.
func (r *applier) changeLimit(id registry.RegistrarID) int {
	if registrar, found := r.tx.Registrar(id); found {
		return int(registrar.ChangeLimit)
	}
	return 0
}

// exceedsLimit reports whether so many further names are too many for the last changeWindow.
func (r *applier) exceedsLimit(id registry.RegistrarID, limit, names int) bool {
	if limit == 0 || names == 0 {
		return false
	}
	sum := uint64(names)
	for _, count := range r.recentChanges(id) {
		sum += count.Changes
	}
	return sum > uint64(limit)
}

func (r *applier) recentChanges(id registry.RegistrarID) []store.ChangeCount {
	return slices.DeleteFunc(r.tx.RecentChanges(id), func(count store.ChangeCount) bool { return r.now.Sub(count.Since) >= changeWindow })
}

// countChanges counts names that a registrar with a limit has changed. Those of one minute count
// together, as if all were changed with the last, which bounds the list.
func (r *applier) countChanges(id registry.RegistrarID, names int) {
	if names == 0 || r.changeLimit(id) == 0 {
		return
	}
	counts, latest := r.recentChanges(id), store.ChangeCount{Since: r.now, Changes: uint64(names)}
	if last := len(counts) - 1; last >= 0 && counts[last].Since.Truncate(time.Minute).Equal(r.now.Truncate(time.Minute)) {
		latest.Changes += counts[last].Changes
		counts = counts[:last]
	}
	r.tx.PutRecentChanges(id, append(counts, latest))
}
