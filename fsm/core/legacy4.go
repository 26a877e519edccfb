package core

import (
	"math"
	"time"

	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// Rules of feature level 4 that level 5 has replaced, and the repairs that raising the level
// begins. Logs of that level are still replayed, and a cluster stays there until its operators
// raise the level.

// returnHosts schedules the return of the hosts that were moved away when the name was purged, if
// they belong to the domain's new sponsor. It is used below registry.LevelHostReturnByOrder.
func (r *Context) returnHosts(d *registry.Domain) {
	for _, name := range r.tx.MovedHosts(d.Name) {
		if host, found := r.tx.Host(name); found && host.Sponsor == d.Sponsor {
			r.tx.PutTask(store.TaskHostReturn, string(name), "")
		}
	}
}

// deletionInHistory is actionOfDeletion below registry.LevelPurgeInSteps, which reads all of the
// history.
func (r *Context) deletionInHistory(d *registry.Domain) (action registry.Action) {
	phase := registry.PhaseNone
	r.tx.History(d.ROID, func(v *store.Version) bool {
		if v.Deleted {
			return true
		}
		before := phase
		phase = v.Domain().Phase
		if before == registry.PhaseNone && phase != registry.PhaseNone {
			action = registry.Action{}
			if isDomainDelete(&v.Cause) {
				action = registry.Action{CLTRID: v.CLTRID, Term: v.Term, Index: v.Index, InEntry: v.InEntry}
			}
		}
		return true
	})
	return action
}

// moveAllHosts is moveSubordinateHosts below registry.LevelHostsFollow, without a bound.
func (r *Context) moveAllHosts(d *registry.Domain, at time.Time) {
	for _, name := range r.tx.SubordinateHosts(d.Name, math.MaxInt) {
		host, found := r.tx.Host(name)
		if !found {
			continue
		}
		next := *host
		next.Sponsor = d.Sponsor
		next.TransferredAt = at
		next.Orgs = nil
		r.putHost(host, &next)
	}
}

// endPendingDeleteAtLevel4 is endPendingDelete below registry.LevelPurgeInSteps.
func (r *Context) endPendingDeleteAtLevel4(tld *registry.TLD, d *registry.Domain, at time.Time) {
	if r.releaseHosts(tld, d) {
		r.notifyPurge(d, r.deletionInHistory(d), at)
		r.purgeDomain(d)
	}
}

// requireOnlyUnlock refuses an update that does more than remove clientUpdateProhibited, below
// registry.LevelUnlockAndUpdate.
func requireOnlyUnlock(onlyStatuses bool, add, remove []string) error {
	lock := string(registry.StatusClientUpdateProhibited)
	if onlyStatuses && len(remove) == 1 && remove[0] == lock && len(add) == 0 {
		return nil
	}
	return Refuse(registry.CodeStatusProhibits, "status", lock, "while it is set, an update may only remove it (RFC 5731 section 2.3)")
}

// requireNoOtherVariant is requireStillFree below registry.LevelApplicationLinks.
func (r *Context) requireNoOtherVariant(tld *registry.TLD, domain *registry.Domain) error {
	if variants := policy.VariantsOf(r.tx, tld, domain.Name, domain.IDN); len(variants) > 0 {
		return policy.CheckVariant(tld, domain.Name, domain.Sponsor, variants)
	}
	return nil
}

// repairPrices gives a premium name from before registry.LevelAgreedPrices the prices to which its
// registrar agreed, or the usual ones if it never agreed to any.
func (r *Context) repairPrices(d *registry.Domain) {
	if d.PriceClass == "" || !d.Agreed.At.IsZero() {
		return
	}
	next := *d
	next.Agreed = r.agreedBefore(d)
	if next.Agreed.At.IsZero() {
		next.PriceClass = ""
	}
	r.putDomain(d, &next)
}

// agreedBefore works out the prices of a premium name at the time when it was registered. It
// returns zero prices for a name that was imported free of charge or is no longer on the premium
// list. Such a name costs the usual prices.
func (r *Context) agreedBefore(d *registry.Domain) registry.AgreedPrices {
	tld, found := r.tx.TLD(d.TLD)
	if !found {
		return registry.AgreedPrices{}
	}
	paid := r.paidAtFirst(d)
	listed := policy.PricesOfNew(r.tx, tld, d.Name, r.now)
	switch listed.Class {
	case d.PriceClass:
		if paid != nil {
			return listed.Agreed(r.now)
		}
	case "":
	default: // the label has come to another class meanwhile
		if paid != nil && paid.Years > 0 && paid.Amount.IsPositive() {
			return registry.AgreedPrices{RenewMinor: paid.Amount.Hundredths() / int64(paid.Years), RestoreMinor: listed.RestorePrice().Minor(), At: r.now}
		}
	}
	return registry.AgreedPrices{}
}

// paidAtFirst returns the row of the ledger for the registration, nil if it was free of charge.
func (r *Context) paidAtFirst(d *registry.Domain) *store.LedgerRow {
	var paid *store.LedgerRow
	r.tx.History(d.ROID, func(v *store.Version) bool {
		for _, grace := range v.Domain().Graces {
			if row, found := r.tx.LedgerRow(grace.ChargeRow); found && grace.Kind == registry.GraceAdd {
				paid = row
			}
		}
		return false // the first version
	})
	return paid
}

// repairZones schedules the republication of the records that programs before
// registry.LevelGlueOfOtherTLDs published wrongly. These are the addresses of hosts below domains
// that are not delegated, the addresses that only names of other TLDs need, and the addresses of
// TLDs' own servers in other zones.
func (r *Context) repairZones() {
	r.tx.PutTask(store.TaskHostsPublish, "", "")
	for _, tld := range r.tx.TLDs() {
		r.markApexDirty(tld)
		if tld.Policy.HostAttributes { // such a TLD has no host objects to walk over
			r.tx.PutTask(store.TaskRepublish, string(tld.Name), "")
		}
	}
}

// markGlueAtLevel4 marks a name server's addresses for publication only if the server lies in the
// TLD of the domain that uses it.
func (r *Context) markGlueAtLevel4(tld, server registry.DomainName) {
	if server.IsBelow(tld) {
		r.MarkDirty(tld, server)
	}
}

// hostsStep is the number of hosts that one tick marks for publishing again. With five ticks a
// second a million take seven minutes.
const hostsStep = 500

// republishHosts marks the addresses of the next batch of hosts for publication.
func (r *Context) republishHosts() {
	continueWalk(r, store.TaskHostsPublish, hostsStep, r.allHosts, func(host *registry.Host) bool {
		if len(host.Addresses) > 0 {
			r.markHostDirty(host.Name)
		}
		return true
	})
}
