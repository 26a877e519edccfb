package core

import (
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// This file has the migrations that run when the feature level is raised from a level below 8. Most
// of them are backfills, which ticks do afterwards.

// beforeRaiseFromOlder starts the migrations that must begin while the rules of the former level
// still apply.
func (r *Context) beforeRaiseFromOlder(next uint32) {
	begins := func(level uint32) bool { return !r.Has(level) && next >= level }
	if begins(registry.LevelTickTasks) {
		r.tx.BeginNameCounts()
		r.tx.BeginSponsored()
		r.seekAdoption()
		r.tx.BeginContactNames()
		r.tx.BeginAudit()
	}
	if begins(registry.LevelPortal) {
		r.tx.BeginContactAddresses()
	}
	if r.Has(registry.LevelPortal) && begins(registry.LevelMailboxKeys) {
		r.tx.BeginAddressKeys()
	}
	if begins(registry.LevelRemovedNames) {
		r.tx.BeginRemovedNames()
	}
	if begins(registry.LevelAllTexts) {
		r.tx.BeginLedgerTexts()
	}
}

func (r *Context) afterRaiseFromOlder(former uint32) {
	begins := func(level uint32) bool { return former < level && r.Has(level) }
	if begins(registry.LevelRegistrarIndex) {
		r.tx.BeginOfRegistrar()
	}
	if begins(registry.LevelVariantSets) {
		r.beginVariantOrigins()
	}
	if begins(registry.LevelReservedVariants) {
		r.beginReservedVariants()
	}
	if begins(registry.LevelLargeHolders) {
		r.tx.BeginAwaitedChecks()
	}
	if begins(registry.LevelGate) {
		r.beginGate()
	}
	if begins(registry.LevelProposalLife) {
		r.beginProposalLife()
	}
	if begins(registry.LevelErasure) {
		r.tx.BeginFormerUses()
	}
	if begins(registry.LevelConfirmedErasure) {
		r.tx.BeginContactValues()
		r.tx.BeginCasesOfNames()
	}
	if begins(registry.LevelRepair) {
		r.beginRepair()
	}
	if begins(registry.LevelTickTasks) {
		r.repairZones()
	}
}

func (r *Context) beginVariantOrigins() {
	for _, tld := range r.tx.TLDs() {
		if tld.Policy.IDNVariantsForRegistrar && r.tx.HasIDNs(tld.Name) {
			r.continueVariantOrigins(tld, "")
		}
	}
}

// beginReservedVariants indexes the lists and cases of earlier levels.
func (r *Context) beginReservedVariants() {
	for _, tld := range r.tx.TLDs() {
		if (tld.HasReservedList || r.tx.HasIDNsInCases()) && policy.OffersIDNs(tld) {
			r.beginRekeying(nil, tld)
		}
	}
}

// beginGate brings the locks, redirects and freezes that are in force under the rules of level 6.
func (r *Context) beginGate() {
	r.tx.EachDomainAfter("", func(*registry.Domain) bool {
		r.tx.PutTask(store.TaskLockedNames, "", "")
		return false
	})
	var redirects []*store.CaseFile
	r.tx.EachCaseFile(func(file *store.CaseFile) bool {
		if file.Redirect != nil && file.ClosedAt.IsZero() {
			redirects = append(redirects, file)
		}
		return true
	})
	for _, file := range redirects {
		r.tx.MoveRedirectServers(nil, file)
	}
	// When a freeze began is not known. What fell due in it is given a day at least.
	from := r.now
	if due := r.tx.DueUntil(r.now, 1); len(due) > 0 {
		from = due[0].At.Add(-Day)
	}
	for _, tld := range r.tx.Frozen() {
		r.recordFreeze(store.Freeze{TLD: tld, From: from})
	}
}

// beginProposalLife indexes the proposals of earlier levels. It ends registrars' proposals whose
// request no longer waits, and binds staff proposals that had no version to the current version.
// Waiting calls become void, because the state for which they were proposed is not known. The call
// that raises the level is approved or urgent by now, so it is not among them.
func (r *Context) beginProposalLife() {
	tx := &r.tx.ReadTx
	r.tx.BeginProposalQueues()
	r.tx.EachOpenProposal(store.QueueOfRegistrars, 0, func(p *registry.Proposal) bool {
		d, found := r.tx.Domain(registry.DomainName(r.rules.Proposed(p).Target()))
		if !found || d.Pending == nil || d.Pending.Proposal != p.Number {
			r.moveProposal(p, registry.ProposalVoid, registry.CodeObjectDoesNotExist)
		}
		return true
	})
	r.tx.EachOpenProposal(store.QueueOfStaff, 0, func(p *registry.Proposal) bool {
		if p.Method != "" {
			r.moveProposal(p, registry.ProposalVoid, registry.CodeConflict)
			return true
		}
		if command := r.rules.Proposed(p); versionAtLevel5(tx, command) == p.Seen {
			p.Seen, p.Bindings = versionToKeep(tx, command), r.Bind(command)
			r.tx.PutProposal(p)
		}
		return true
	})
}

// lockedNamesStep bounds the domains at which one tick looks after the level was raised.
const lockedNamesStep = 1000

// backfillLockedNames adds the indexes of registry.LevelGate for the next batch of names, and
// pauses the periods of names that were locked before that level.
func (r *Context) backfillLockedNames() {
	continueWalk(r, store.TaskLockedNames, r.Bound(lockedNamesStep), r.allDomains, func(d *registry.Domain) bool {
		if r.StandsStill(gracePeriods, d) && d.PausedAt.IsZero() {
			if r.HasVersion(d.ROID) {
				return false
			}
			d = r.WithStoppedTime(d)
			next := *d
			r.putDomain(d, &next)
		}
		r.tx.AddGateIndexes(d)
		return true
	})
}
