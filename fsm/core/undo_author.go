package core

import (
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// An undo takes back the changes of one actor. This file finds the versions that count as that
// actor's work although the history names another author.

// grantsRequest reports whether a version carries out an update of the actor that had waited for review.
func grantsRequest(tx *store.ReadTx, u *fsmpb.Undo, roid registry.ROID, v *store.Version) bool {
	if v.Kind != registry.KindDomain || v.Deleted || v.Domain().Pending.IsUpdate() {
		return false
	}
	var request *store.Version
	var number uint64
	walked := 0
	tx.VersionsBack(roid, v.Index, v.InEntry, func(earlier *store.Version) bool {
		pending := earlier.Domain().Pending
		walked++
		if !pending.IsUpdate() || (request != nil && pending.Proposal != number) {
			return false
		}
		request = earlier
		number = pending.Proposal
		return walked < maxVersionsWalked
	})
	if request == nil || !isToUndo(u, request) {
		return false
	}
	if p, found := tx.Proposal(number); found {
		return p.State == registry.ProposalApproved
	}
	return CauseVerb(&v.Cause) == "approval_decide"
}

// isOfShorterUndo reports whether a version was written by another undo that covered no more than
// the undo u, such as an undo of a later period or of one token. The value that it restored may
// itself be an earlier change by the actor.
func isOfShorterUndo(tx *store.ReadTx, u *fsmpb.Undo, roid registry.ROID, v *store.Version) bool {
	if v.Plan == 0 {
		return false
	}
	p, found := tx.Plan(v.Plan)
	if !found {
		return false
	}
	other := ActionOfPlan(p).GetUndo()
	if other == nil {
		return false
	}
	if other.GetActor() == u.GetActor() {
		return other.GetSinceMs() >= u.GetSinceMs()
	}
	isCovered := false
	walked := 0
	tx.VersionsBack(roid, v.Index, v.InEntry, func(earlier *store.Version) bool {
		if walked++; walked > maxVersionsWalked {
			isCovered = false
			return false
		}
		if isToUndo(other, earlier) {
			isCovered = isToUndo(u, earlier)
			return isCovered
		}
		// versions that ticks write can be dated back
		return earlier.At.UnixMilli() >= other.GetSinceMs() || len(actorsOf(&earlier.Cause)) == 0
	})
	return isCovered
}

func isStaffTransfer(v *store.Version) bool { return CauseVerb(&v.Cause) == "domain_server_transfer" }

// isActors reports whether a version is the work of the undo's actor, directly or indirectly.
func (c *itemChange) isActors(roid registry.ROID, v *store.Version) bool {
	u := c.action.GetUndo()
	return isToUndo(u, v) || isOfShorterUndo(c.past, u, roid, v) || grantsRequest(c.past, u, roid, v)
}

// usage describes how domains refer to one host or contact.
type usage struct {
	// users are the domains that use the object. The list is longer than maxRenameUsers if there
	// are too many to examine.
	users []registry.DomainName
	// roles returns the roles that the object has in a domain. The result is empty if the domain
	// does not use the object.
	roles func(*registry.Domain) []string
	// allowsNewNames is set if a name that the actor registered with the object may be affected.
	allowsNewNames bool
}

// isUsedByActorOnly reports whether the actor made all links to an object. Anybody else who has
// linked to the object meant it as it is now.
func (c *itemChange) isUsedByActorOnly(use usage) bool {
	return len(use.users) <= maxRenameUsers && !slices.ContainsFunc(use.users, func(name registry.DomainName) bool {
		d, found := c.tx.Domain(name)
		return !found || !c.isLinkedByActor(d.ROID, use)
	})
}

func (c *itemChange) isLinkedByActor(roid registry.ROID, use usage) bool {
	var newer *store.Version
	var roles []string
	isOwn := true
	isComplete := c.walkBack(roid, func(v *store.Version) bool {
		earlier := use.roles(v.Domain())
		isOwn = newer == nil || slices.Equal(earlier, roles) || c.isActors(roid, newer)
		newer = v
		roles = earlier
		return isOwn && len(roles) > 0
	})
	return isComplete && isOwn && (len(roles) == 0 || (use.allowsNewNames && c.isActors(roid, newer)))
}
