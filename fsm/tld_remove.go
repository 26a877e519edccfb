package fsm

import (
	"slices"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

const (
	// maxRemovedOwners is above what a zone without registered names has.
	maxRemovedOwners = 1000
	// forgetListsStep bounds the labels of a removed TLD that one tick deletes.
	forgetListsStep = 2000
)

// tldRemove takes away a TLD under which nobody has anything, and to which no resolver is led by keys.
func (r *applier) tldRemove(c *fsmpb.TLDRemove) (*fsmpb.Result, error) {
	tld, err := r.requireTLD(registry.DomainName(c.GetTld()))
	if err != nil {
		return nil, err
	}
	if err := r.requireUnused(tld); err != nil {
		return nil, err
	}
	if err := r.requireUnsignedAbove(tld); err != nil {
		return nil, err
	}
	neighbours := r.neighbours(tld)
	keys := r.tx.ZoneKeys(tld.Name)
	for i := range keys {
		keys[i].State, keys[i].StateAt = registry.KeyRemoved, r.now
		r.tx.PutZoneKey(&keys[i])
	}
	for _, registrar := range r.tx.Registrars() {
		if slices.Contains(registrar.TLDs, tld.Name) || slices.Contains(registrar.ThinTLDs, tld.Name) {
			next := *registrar
			next.TLDs = changeTLDs(registrar.TLDs, nil, []string{string(tld.Name)})
			next.ThinTLDs = changeTLDs(registrar.ThinTLDs, nil, []string{string(tld.Name)})
			next.UpdatedAt = r.now
			r.tx.PutRegistrar(&next)
		}
	}
	r.tx.RemoveTLD(tld)
	r.redirectDeposits(&registry.TLD{Name: tld.Name})
	r.tx.EndTask(store.TaskRepublish, string(tld.Name))
	r.tx.PutTask(store.TaskForgetLists, string(tld.Name), "")
	for _, other := range neighbours {
		if other.Name != tld.Name {
			r.markApexDirty(other)
		}
	}
	if parent, found := r.tx.TLDOf(tld.Name); found {
		r.markDirty(parent.Name, tld.Name)
	}
	return ok(), nil
}

// requireUnused says whether nothing of a registrar is under the TLD. Hosts cannot be there without the domains above them, but for those
// under its sacrificial domain.
func (r *applier) requireUnused(tld *registry.TLD) error {
	name := string(tld.Name)
	switch {
	case !r.tx.HasNameCounts():
		return refuse(registry.CodeStatusProhibits, "tld", name, "the names of each TLD are still being counted: try again in a minute")
	case r.tx.HasNames(tld.Name):
		return refuse(registry.CodeAssociationForbids, "tld", name, "there are names or open applications under it; see: cadastre domain list --tld %s", name)
	case tld.Policy.SacrificialDomain != "" && len(r.tx.SubordinateHosts(tld.Policy.SacrificialDomain, 1)) > 0:
		return refuse(registry.CodeAssociationForbids, "tld", name, "hosts that other domains use live on under %s", tld.Policy.SacrificialDomain)
	case r.tx.CountPublished(tld.Name, maxRemovedOwners) == maxRemovedOwners:
		return refuse(registry.CodeStatusProhibits, "tld", name, "names are still leaving its zone: try again in a minute")
	}
	return nil
}

// requireUnsignedAbove says whether the parent points to no key of the zone, nor caches do.
func (r *applier) requireUnsignedAbove(tld *registry.TLD) error {
	guard := r.tx.ZoneGuard(tld.Name)
	for _, k := range r.tx.ZoneKeys(tld.Name) {
		if !k.DSSeenAt.IsZero() || !k.DSMissingAt.IsZero() {
			return refuse(registry.CodeStatusProhibits, "tld", string(tld.Name),
				"the parent has a DS record of the zone: have it removed there, then say so with cadastre key ds-gone %s", tld.Name)
		}
	}
	if guard.DSGoneAt.IsZero() {
		return nil // it never had one
	}
	if until := policy.CachedUntil(tld, guard.DSGoneAt, policy.DSTTL(tld), guard.DSUntil); r.now.Before(until) {
		return refuse(registry.CodeStatusProhibits, "tld", string(tld.Name), "the DS record at the parent has not left caches until %s", until.Format(time.RFC3339))
	}
	return nil
}

// forgetLists deletes further labels of a TLD that is gone.
func (r *applier) forgetLists() {
	if task, found := r.tx.FirstTask(store.TaskForgetLists); found && !r.tx.ForgetLists(registry.DomainName(task.Subject), forgetListsStep) {
		r.tx.EndTask(store.TaskForgetLists, task.Subject)
	}
}
