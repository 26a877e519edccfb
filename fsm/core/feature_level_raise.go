package core

import (
	"slices"
	"strings"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// featureLevelRaise raises the cluster's level. That the members support it was asked of
// each before; here it is sure that there are no others.
func (r *Context) featureLevelRaise(c *fsmpb.FeatureLevelRaise) (*fsmpb.Result, error) {
	if c.GetLevel() <= r.tx.FeatureLevel() {
		return OK(), nil
	}
	if err := r.requireSameMembers(c.GetNodeIds()); err != nil {
		return nil, err
	}
	r.haltUnlessSupported(c.GetLevel())
	isFirst := !r.Has(registry.LevelTickTasks) && c.GetLevel() >= registry.LevelTickTasks
	if isFirst {
		r.tx.BeginNameCounts()
		r.tx.BeginSponsored()
		r.seekAdoption()
		r.tx.BeginContactNames()
		r.tx.BeginAudit()
	}
	beginsProposalLife := r.tx.FeatureLevel() < registry.LevelProposalLife && c.GetLevel() >= registry.LevelProposalLife
	beginsGate := !r.Has(registry.LevelGate) && c.GetLevel() >= registry.LevelGate
	beginsRepair := !r.Has(registry.LevelRepair) && c.GetLevel() >= registry.LevelRepair
	beginsErasure := !r.Has(registry.LevelErasure) && c.GetLevel() >= registry.LevelErasure
	if !r.Has(registry.LevelPortal) && c.GetLevel() >= registry.LevelPortal {
		r.tx.BeginContactAddresses()
	}
	if r.Has(registry.LevelPortal) && !r.Has(registry.LevelMailboxKeys) && c.GetLevel() >= registry.LevelMailboxKeys {
		r.tx.BeginAddressKeys()
	}
	if !r.Has(registry.LevelRemovedNames) && c.GetLevel() >= registry.LevelRemovedNames {
		r.tx.BeginRemovedNames()
	}
	if !r.Has(registry.LevelAllTexts) && c.GetLevel() >= registry.LevelAllTexts {
		r.tx.BeginLedgerTexts()
	}
	beginsRegistrarIndex := !r.Has(registry.LevelRegistrarIndex) && c.GetLevel() >= registry.LevelRegistrarIndex
	formerLevel := r.level
	beginsAwaitedChecks := !r.Has(registry.LevelLargeHolders) && c.GetLevel() >= registry.LevelLargeHolders
	r.party = ByRegistry
	r.setLevel(c.GetLevel())
	r.levelRaised(formerLevel)
	if beginsRegistrarIndex {
		r.tx.BeginOfRegistrar()
	}
	r.raiseVariants(formerLevel)
	if beginsAwaitedChecks {
		r.tx.BeginAwaitedChecks()
	}
	if beginsGate {
		r.beginGate()
	}
	if beginsProposalLife {
		r.beginProposalLife()
	}
	if beginsErasure {
		r.tx.BeginFormerUses()
	}
	if beginsRepair {
		r.beginRepair()
	}
	if isFirst {
		r.repairZones()
	}
	return OK(), nil
}

// requireSameMembers refuses a raise unless exactly the present members were asked.
func (r *Context) requireSameMembers(ids []string) error {
	var members []string
	for _, node := range r.tx.Nodes() {
		members = append(members, node.ID)
	}
	asked := slices.Sorted(slices.Values(ids))
	if !slices.Equal(members, asked) {
		return Refuse(registry.CodeConflict, "node_ids", strings.Join(asked, " "), "the members have changed meanwhile: %s", strings.Join(members, " "))
	}
	return nil
}

// haltUnlessSupported ends a node whose program is too old for the level.
func (r *Context) haltUnlessSupported(level uint32) {
	if err := registry.CheckFeatureLevel(level); err != nil {
		panic(&Halt{Index: r.tx.At().Index, Reason: err.Error()})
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
