package core

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// This file decides whether a TLD may be removed together with its names. tld_removal_step.go does
// the work.

func (k *Checker) tldRemove(c *fsmpb.TLDRemove) {
	CheckTLD(k, c)
	if deposit := c.GetWithAllNamesInDeposit(); deposit != nil {
		k.Require(IsLine(deposit.GetId()) && len(deposit.GetId()) <= MaxTextChars, "deposit", "", "the id of a deposit is one line of at most %d bytes", MaxTextChars)
		k.TimeInRange("deposit", deposit.GetWatermarkMs())
		k.Require(k.Reason != "", "reason", "", "give a reason; it is recorded in the history")
	}
}

// beginRemoval makes the following ticks delete the TLD with its names. Publication of its zone is
// held meanwhile, so that a resolver that still asks here is never told that a name does not exist.
func (r *Context) beginRemoval(tld *registry.TLD, deposit *fsmpb.VerifiedDeposit) (*fsmpb.Result, error) {
	if err := cmp.Or(r.requireParentElsewhere(tld), r.requireNothingUndecided(tld), r.tldChanging(tld, nil),
		r.requireDeposited(tld, deposit), r.RequireUnsignedAbove(tld)); err != nil {
		return nil, err
	}
	if rules := r.tx.ApprovalRules(); !rules.Asks(registry.ApproveTLD) && !r.isApproved {
		return nil, Refuse(registry.CodeStatusProhibits, "tld", string(tld.Name),
			"removing it with its names needs a second person: add '%s' to second_person with cadastre approval rules", registry.ApproveTLD)
	}
	guard := r.tx.ZoneGuard(tld.Name)
	guard.HeldAt = r.now
	guard.Limit = registry.HeldForRemoval
	guard.ReleasedUntil = time.Time{}
	r.tx.PutZoneGuard(tld.Name, &guard)
	r.tx.PutTask(store.TaskRemoveTLD, string(tld.Name), removingDomains)
	return OK(), nil
}

// requireParentElsewhere refuses to remove a TLD that lies below another TLD of this registry. Its
// delegation would be removed with it, so no successor could be reached, and whoever registered its
// name would get the hosts that stay.
func (r *Context) requireParentElsewhere(tld *registry.TLD) error {
	for _, above := range r.tx.TLDs() {
		if above.Name != tld.Name && tld.Name.IsBelow(above.Name) {
			return Refuse(registry.CodeAssociationForbids, "tld", string(tld.Name),
				"this registry also runs .%s, which could not delegate it to a successor: hand both over, and remove .%[1]s first", above.Name)
		}
	}
	return nil
}

// requireNothingUndecided refuses the removal while the TLD has open launch applications or cases,
// which no deposit hands on to a successor.
func (r *Context) requireNothingUndecided(tld *registry.TLD) error {
	name := string(tld.Name)
	if !r.tx.HasNameCounts() {
		return Refuse(registry.CodeStatusProhibits, "tld", name, "the names of each TLD are still being counted: try again in a minute")
	}
	if r.tx.CountAppliedFor(tld.Name, 1) > 0 {
		return Refuse(registry.CodeAssociationForbids, "tld", name, "there are open launch applications under it: decide them first")
	}
	if len(r.tx.LabelsInCases(tld.Name)) > 0 {
		return Refuse(registry.CodeAssociationForbids, "tld", name, "names under it are in open cases: hand those over and close them first; see: cadastre case list")
	}
	return nil
}

// requireDeposited refuses unless the deposit has the TLD's names as they are now.
func (r *Context) requireDeposited(tld *registry.TLD, deposit *fsmpb.VerifiedDeposit) error {
	since, isFrozen := r.tx.UnchangedSince(tld.Name)
	at := time.UnixMilli(deposit.GetWatermarkMs()).UTC()
	names := r.tx.NamesUnder(tld.Name)
	var fault string
	switch {
	case !isFrozen:
		return Refuse(registry.CodeStatusProhibits, "tld", string(tld.Name),
			"it needs a freeze of its own, and a deposit that was written after that; see: cadastre freeze --help")
	case at.After(r.now):
		fault = "it is of a time that this registry has not reached"
	case at.Before(since):
		fault = "the TLD was frozen or changed after it was written, at " + since.Format(time.RFC3339)
	case deposit.GetDomains() != names:
		fault = fmt.Sprintf("it has %d domains, and the TLD has %d", deposit.GetDomains(), names)
	default:
		return nil
	}
	return Refuse(registry.CodeStatusProhibits, "deposit", deposit.GetId(), "%s; write a new one: cadastre escrow write %s --all-registrars", fault, tld.Name)
}

func errBeingRemoved(tld registry.DomainName) error {
	return Refuse(registry.CodeStatusProhibits, "tld", string(tld), "it is being removed with its names, which cannot be stopped; see: cadastre status")
}

// requireTLDStays refuses a command of staff about a TLD that is being removed.
func (r *Context) requireTLDStays(command Command) error {
	if _, isAny := r.tx.FirstTask(store.TaskRemoveTLD); !isAny {
		return nil
	}
	if tld, isAboutOne := r.tldOfCommand(command); isAboutOne && r.tx.IsBeingRemoved(tld) {
		return errBeingRemoved(tld)
	}
	return nil
}

// watchFrozen notes changes that are made in a frozen TLD despite the freeze, since earlier
// deposits lack them. Once the TLD's removal has begun, it refuses changes by staff and imports.
func (r *Context) watchFrozen(c change) {
	if r.party == byRegistrar || !r.Has(registry.LevelRemovalWithNames) {
		return
	}
	var tld registry.DomainName
	switch c := c.(type) {
	case *domainChange:
		tld = cmp.Or(c.next, c.old).TLD
	case *hostChange:
		tld = cmp.Or(c.next, c.old).Superordinate.Parent()
	}
	switch {
	case tld == "" || !slices.Contains(r.tx.Frozen(), tld):
	case !r.tx.IsBeingRemoved(tld):
		r.tx.NoteFrozenChange(tld, r.now)
	case r.party != ByRegistry && r.refusal == nil:
		r.refusal = errBeingRemoved(tld)
	}
}
