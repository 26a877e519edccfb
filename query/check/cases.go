package check

import (
	"fmt"
	"slices"

	"cadastre/registry"
	"cadastre/store"
)

// caseNamesStep is how many names of a case are in memory at a time.
const caseNamesStep = 1000

func describeInvalidDS(ds *registry.DelegationSigner) string {
	return fmt.Sprintf("the DS record with key tag %d has a digest of %d bytes, which does not fit digest type %d; secondaries may refuse the zone",
		ds.KeyTag, len(ds.Digest), ds.DigestType)
}

// isSpreading reports whether ticks are still applying a change of the case to its names.
func (o *objectCheck) isSpreading(id string) bool {
	_, found := o.tx.Task(store.TaskCase, id)
	return found
}

func (o *objectCheck) caseFile(file *store.CaseFile) {
	if !file.ClosedAt.IsZero() {
		return
	}
	object := "case " + file.ID
	o.redirect(object, file.Redirect)
	for after := registry.DomainName(""); ; {
		names := o.tx.CaseNamesAfter(file.ID, after, caseNamesStep)
		for _, n := range names {
			after = n.Name
			if !o.tx.HasCaseLink(n.Name, file.ID) {
				o.problem(WrongCase, object, "it is open and lists %s, but does not count for that name", n.Name)
			}
		}
		if len(names) < caseNamesStep || !o.next() {
			return
		}
	}
}

func (o *objectCheck) redirect(object string, redirect *registry.Redirect) {
	if redirect == nil {
		return
	}
	for i := range redirect.DS {
		if !redirect.DS[i].IsWellFormed() {
			o.repairable(InvalidDS, object, "in its redirect, %s", describeInvalidDS(&redirect.DS[i]))
		}
	}
}

func (o *objectCheck) caseLink(name registry.DomainName, id string) {
	file, found := o.tx.CaseFile(id)
	switch {
	case !found || !o.tx.HasCaseName(id, name):
		o.problem(WrongCase, domainObject(name), "the case %s counts for it, but does not exist or does not list it", id)
	case !file.ClosedAt.IsZero() && !o.isSpreading(id):
		o.problem(WrongCase, domainObject(name), "the case %s is closed, but still counts for it", id)
	}
}

// measures checks that a domain has the statuses and the redirect that its open cases and its
// registry lock order, and no others.
func (o *objectCheck) measures(object string, d *registry.Domain) {
	o.redirect(object, d.Redirect)
	if !d.UnlockedUntil.IsZero() && !o.tx.HasRelock(d) {
		o.problem(WrongIndex, object, "its registry lock is lifted for a while, but nothing will bring it back")
	}
	locked := d.IsLocked() && d.UnlockedUntil.IsZero()
	held := d.Verification.Holds()
	redirected := false
	if o.hasCases {
		for _, file := range o.tx.CasesOf(d.Name) {
			if o.isSpreading(file.ID) {
				return
			}
			locked = locked || file.Locks
			held = held || file.Holds
			redirected = redirected || file.Redirect != nil
		}
	}
	var ordered registry.Statuses
	if locked {
		ordered = registry.CaseLocks()
	}
	if held {
		ordered = ordered.With(registry.StatusServerHold)
	}
	isMissing := func(status registry.Status) bool { return !d.Statuses.Has(status) }
	if !slices.Equal(ordered, d.CaseStatuses) || slices.ContainsFunc(ordered, isMissing) {
		o.problem(WrongCase, object,
			"its cases and registry lock order the statuses %v, but it has %v, of which %v count as theirs", ordered, d.Statuses, d.CaseStatuses)
	}
	switch {
	case redirected && d.Redirect == nil:
		o.problem(WrongCase, object, "an open case redirects it, but it has its own name servers")
	case !redirected && d.Redirect != nil:
		o.problem(WrongCase, object, "it is redirected, but no open case orders that")
	}
}
