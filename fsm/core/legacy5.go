package core

import (
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// Rules of feature level 5 that level 6 has replaced. Logs of that level are still replayed, and a
// cluster stays there until its operators raise the level.

// staffNeedOfCommand is staffNeedOf below registry.LevelGate.
func (r *Context) staffNeedOfCommand(tld *registry.TLD, old, next *registry.Domain, setsAuthInfo bool) registry.StaffNeed {
	if r.isApproved || !r.Has(registry.LevelRoles) {
		return 0
	}
	changesRegistrant := old.Registrant.Key() != next.Registrant.Key()
	changesDelegation := !sameNameServers(old, next) || !sameSecurity(old, next)
	switch {
	case changesRegistrant && r.needsStaff(tld, registry.NeedRegistrant, next.Registrant):
		return registry.NeedRegistrant
	case changesDelegation && r.needsStaff(tld, registry.NeedDelegation, next.Registrant):
		return registry.NeedDelegation
	case (changesRegistrant || changesDelegation || setsAuthInfo) && r.exceedsChangeLimit(old.Sponsor):
		return registry.NeedDelegation
	default:
		return 0
	}
}

// exceedsChangeLimit counts a change of a registrar that has a limit, and reports whether it is one
// too many.
func (r *Context) exceedsChangeLimit(id registry.RegistrarID) bool {
	registrar, found := r.tx.Registrar(id)
	if !found || registrar.ChangeLimit == 0 {
		return false
	}
	count := r.tx.ChangeCount(id)
	if r.now.Sub(count.Since) >= changeWindow {
		count = store.ChangeCount{Since: r.now}
	}
	count.Changes++
	r.tx.PutChangeCount(id, count)
	return count.Changes > uint64(registrar.ChangeLimit)
}

// widensHold reports whether the command adds names to a case that takes its names out of the zone,
// or redirects them.
func (r *Context) widensHold(c *fsmpb.CaseOpen) bool {
	file := r.widenedCase(c)
	return file != nil && (file.Holds || file.Redirect != nil)
}

// withPending returns a copy of d with the pending action. Level 5 used this copy as the old
// version when it held a transfer back. The copy was never stored, so the stored version's row in
// the due index could be left behind.
func withPending(d *registry.Domain, pending *registry.PendingAction) *registry.Domain {
	held := *d
	held.Pending = pending
	return &held
}

// requireCase refuses a command that names an unknown case by its id alone. From
// registry.LevelCitedCase on, requireCitedCase has already refused such a command.
func (r *Context) requireCase(about *fsmpb.Case) error {
	if about == nil || about.GetType() != "" {
		return nil
	}
	if _, found := r.tx.CaseFile(about.GetId()); !found {
		return noSuchCase(about.GetId())
	}
	return nil
}

// markDelegationAtLevel5 does for a command what putDomain does from registry.LevelDerivedPublication on.
func (r *Context) markDelegationAtLevel5(old, next *registry.Domain) {
	if next == nil {
		old, next = nil, old
	}
	r.markDelegationDirty(next, old)
}

// withUncheckedDS completes a redirect below registry.LevelCaseRules.
func withUncheckedDS(redirect *registry.Redirect, c *fsmpb.CaseAct) *registry.Redirect {
	for _, input := range c.GetDs() {
		redirect.DS = append(redirect.DS, delegationSignerFromProto(input))
	}
	return redirect
}

// sameRedirectAtLevel5 is sameRedirect without the comparison of DS records.
func sameRedirectAtLevel5(a, b *registry.Redirect) bool {
	return a.At.Equal(b.At) && slices.Equal(a.NameServers, b.NameServers)
}
