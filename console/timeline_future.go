package console

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"cadastre/fsm/core"
	"cadastre/query/disclose"
	"cadastre/query/namestate"
	"cadastre/registry"
	"cadastre/registry/policy"
)

// forecast gathers what will happen to an object if nobody acts.
type forecast struct {
	*recordPage
	moments []moment
}

func (f *forecast) add(at time.Time, message string) {
	if !at.Before(f.v.now) {
		f.moments = append(f.moments, moment{At: at, Message: message})
	}
}

func (f *forecast) addCharge(at time.Time, message string) {
	f.add(at, message)
	if !at.Before(f.v.now) {
		f.moments[len(f.moments)-1].hasMoney = true
	}
}

// future returns what will happen by itself, the latest first.
func (p *recordPage) future() []moment {
	f := &forecast{recordPage: p}
	if p.r.Kind == registry.KindContact {
		c := p.r.Contact()
		f.addTransfer(c.Transfer, c.AuthInfo)
		f.add(c.Verified.Until, "The check of its identity lapses.")
	} else if d := p.r.Domain; d != nil {
		f.addDomain(d)
	}
	slices.SortStableFunc(f.moments, func(a, b moment) int { return b.At.Compare(a.At) })
	return f.moments
}

func (f *forecast) addTransfer(t *registry.Transfer, code registry.AuthInfo) {
	if t.IsPending() {
		f.add(t.ActAt, fmt.Sprintf("Goes to %s, unless %s refuses.", sponsorName(f.tx, t.Requester), sponsorName(f.tx, t.Losing)))
	}
	if code.IsSet(f.v.now) {
		f.add(code.ExpiresAt, "The transfer code stops working.")
	}
}

func (f *forecast) addDomain(d *registry.Domain) {
	tld, found := f.tx.TLD(d.TLD)
	if !found {
		return
	}
	f.addTransfer(d.Transfer, d.AuthInfo)
	f.addDeadline(d.Verification)
	f.add(d.UnlockedUntil, "The registry lock comes back.")
	if d.Pending != nil {
		f.add(d.Pending.EndsAt, "The request under manual review is rejected, unless staff approve it.")
	}
	for _, c := range f.cases {
		if f.v.isStaff() {
			f.add(c.ReviewAt, c.OpenedBy+" looks at "+caseTitle(c)+" again.")
		}
	}
	if !d.PausedAt.IsZero() && (d.Phase != registry.PhaseNone || core.ExpiryOf(f.tx, tld, d).Action != core.ExpiryRenews) {
		return // nothing ends while the lock lasts
	}
	if d.Phase != registry.PhaseNone && f.tx.AwaitsRegistrar(d) {
		return // neither its redemption period nor the time for its report ends meanwhile
	}
	if slices.ContainsFunc(namestate.Of(f.tx, d), func(s namestate.State) bool { return s.IsLate }) {
		return // the name waits from day to day, so no date is known
	}
	switch d.Phase {
	case registry.PhaseNone:
		charges := map[registry.RGPStatus]string{
			registry.RGPAddPeriod: "registration", registry.RGPTransferPeriod: "transfer", registry.RGPAutoRenewPeriod: "automatic renewal",
		}
		for _, period := range d.RGPPeriods(f.v.now) {
			f.addCharge(period.EndsAt, "The grace period ends: a deletion no longer refunds the "+cmp.Or(charges[period.Status], "renewal")+".")
		}
		f.addExpiry(tld, d)
	case registry.PhasePendingRestore:
		f.add(d.PhaseEndsAt, "Counts as deleted again, unless its registrar sends the report.")
	default:
		f.addRelease(tld, d)
	}
}

func (f *forecast) addExpiry(tld *registry.TLD, d *registry.Domain) {
	then := *d
	if d.Transfer.IsPending() && d.Transfer.ActAt.Before(d.ExpiresAt) {
		then.ExpiresAt = d.Transfer.ExpiresAt
		then.Sponsor = d.Transfer.Requester
	}
	expiry := core.ExpiryOf(f.tx, tld, &then)
	switch {
	case expiry.IsFree:
		f.add(expiry.At, "Renews automatically and free of charge, because a zone of the registry depends on it.")
		return
	case expiry.Action == core.ExpiryRenews:
		price := expiry.RenewalPrice(f.tx, tld, policy.Renewal(&then, 1, expiry.At))
		f.addCharge(expiry.At, fmt.Sprintf("Renews automatically. %s pays %s.",
			sponsorName(f.tx, then.Sponsor), formatMoney(price, tld.Policy.Currency)))
		return
	case expiry.Action == core.ExpiryAwaitsStaff:
		f.add(then.ExpiresAt, "Expires, and waits for staff, because it has no holder to ask for payment.")
		return
	case f.tx.AwaitsRegistrar(&then):
		f.add(then.ExpiresAt, "Expires, and is kept while its registrar cannot renew it.")
		return
	case expiry.At.After(then.ExpiresAt) && d.ExpiryGraceEndsAt.IsZero():
		f.add(then.ExpiresAt, "Expires, and can still be renewed.")
	}
	if d.Transfer.IsPending() && !d.Transfer.ActAt.Before(expiry.At) {
		return // the end of the transfer decides
	}
	f.add(expiry.At, "Is deleted and leaves the DNS, unless it is renewed.")
	f.addRelease(tld, &registry.Domain{Phase: registry.PhaseRedemption, PhaseEndsAt: policy.AddDays(expiry.At, tld.Policy.RedemptionDays)})
}

func (f *forecast) addRelease(tld *registry.TLD, d *registry.Domain) {
	if d.Phase == registry.PhaseRedemption {
		f.add(d.PhaseEndsAt, "Can no longer be restored.")
	}
	if len(f.cases) > 0 {
		f.add(disclose.FreeAt(f.tx, tld, d), "Becomes available, if its cases are closed by then.")
		return
	}
	f.add(disclose.FreeAt(f.tx, tld, d), "Becomes available.")
}
