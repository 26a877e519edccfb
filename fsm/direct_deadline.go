package fsm

import (
	"cmp"
	"math"
	"slices"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

const (
	// warningTime is how long a holder has had a request, at least, before her name is deleted. A transfer arrives within it.
	warningTime = 7 * day
	// maxPastRequests bounds the newest requests for a name among which closed ones are looked for.
	maxPastRequests = 50
	// maxRefusedSales is how often a paid renewal is refused before the name is given up. The cause may pass.
	maxRefusedSales = 7
)

// keepBilledName is asked before time deletes a name or ends its redemption period. It keeps one that the
// customer's money covers, or whose holder was not asked in time, and reports whether it did. It judges by her
// unspent money and the lowest price that is open to her, and relies on nothing that was done when she paid.
func (r *applier) keepBilledName(tld *registry.TLD, d *registry.Domain) bool {
	if !r.has(registry.LevelDirectSales) {
		return false
	}
	if house, found := r.tx.HouseRegistrar(); !found || house.ID != d.Sponsor {
		return false
	}
	open := RequestsOfName(&r.tx.ReadTx, d)
	if p := r.paidRequest(d, open); p != nil {
		r.moveDeadline(d, r.now.Add(day))
		r.checkSoon(p)
		return true
	}
	if d.Phase != registry.PhaseNone {
		return false
	}
	if len(open) > 0 && RenewsItself(&r.tx.ReadTx, tld, d) { // billing was switched off after it had expired
		r.autoRenew(tld, d, r.now)
		return true
	}
	if _, err := pricedItem(&r.tx.ReadTx, d, 0); err != nil {
		return false
	}
	askedAt := r.now
	if len(open) > 0 {
		askedAt = open[0].CreatedAt
	}
	if askedAt.Add(warningTime).After(r.now) {
		r.eachItemOfTerm(d, func(p *registry.PaymentRequest, _ *registry.PaymentItem) { askedAt = earlier(askedAt, p.CreatedAt) })
	}
	if !askedAt.Add(warningTime).After(r.now) {
		return false
	}
	r.moveDeadline(d, askedAt.Add(warningTime))
	r.remindCustomer(d.Name)
	return true
}

func (r *applier) moveDeadline(d *registry.Domain, to time.Time) {
	next := *d
	if d.Phase == registry.PhaseRedemption {
		next.PhaseEndsAt = to
	} else {
		next.ExpiryGraceEndsAt = to
	}
	r.putDomain(d, &next)
}

// eachItemOfTerm calls fn for what the holder was lately asked to pay for the name's next term, whatever became of it.
func (r *applier) eachItemOfTerm(d *registry.Domain, fn func(*registry.PaymentRequest, *registry.PaymentItem)) {
	holder, _ := r.tx.Contact(d.Registrant) // a billed name has one
	for _, p := range r.tx.PaymentRequests(store.PastRequestsFor(d.ROID), maxPastRequests) {
		r.extraWork++
		for _, item := range p.Items {
			if p.Customer == holder.ROID && item.ROID == d.ROID && item.ExpiresAt.Equal(d.ExpiresAt) {
				fn(p, &item)
			}
		}
	}
}

// paidRequest returns a covered request for a name at its deadline, nil if there can be none. That is one
// of its open requests, or else one for this name alone, paid with any unspent money of the customer. The caller writes it.
func (r *applier) paidRequest(d *registry.Domain, open []*registry.PaymentRequest) *registry.PaymentRequest {
	cheapest, err := OwnRenewalItem(&r.tx.ReadTx, d, 0)
	if len(open) > 0 { // staff may have offered what she cannot buy by herself
		cheapest, err = RenewalItem(&r.tx.ReadTx, d, 0)
	}
	for _, p := range open {
		r.extraWork += len(p.Items)
		standing := StandingOf(&r.tx.ReadTx, p)
		if standing.IsCovered() {
			return p
		}
		for _, item := range standing.Items {
			if item.ROID == d.ROID && registry.IsLess(item.GrossMinor, cheapest.GrossMinor) {
				cheapest = item
			}
		}
	}
	if err != nil {
		return nil
	}
	cheapest = r.withoutFeeIfTimely(d, cheapest)
	refusals := 0
	r.eachItemOfTerm(d, func(_ *registry.PaymentRequest, item *registry.PaymentItem) {
		if item.Refusal != 0 && item.Operation == cheapest.Operation {
			refusals++
		}
	})
	p, _ := r.requestFor(d, []registry.PaymentItem{cheapest})
	if refusals >= maxRefusedSales || !r.coverWithPartPayments(p, store.RequestsFor(d.ROID), store.PartPaidOf(p.Customer)) {
		return nil
	}
	return p
}

// missedDeadline returns by when a name had to be paid that expiry has deleted. It is zero for any other name.
func missedDeadline(tx *store.ReadTx, d *registry.Domain) (deadline time.Time) {
	var deletion *store.Version
	seen := 0
	tx.VersionsBack(d.ROID, math.MaxUint64, 0, func(v *store.Version) bool {
		before := v.Domain()
		if seen++; before.Phase != registry.PhaseNone {
			deletion = v
			return seen < maxLaterVersions
		}
		if deletion == nil || deletion.ActorKind != uint32(fsmpb.ActorKind_ACTOR_KIND_SYSTEM) || isUngranted(before) {
			return false
		}
		hadPassed := func(at time.Time) bool { return !at.IsZero() && !at.After(deletion.Domain().UpdatedAt) }
		isUnverified := before.Verification != nil && hadPassed(before.Verification.DeleteAt)
		if end := cmp.Or(before.ExpiryGraceEndsAt, before.ExpiresAt); hadPassed(end) && !isUnverified {
			deadline = end
		}
		return false
	})
	return deadline
}

// followBilledName asks for a name that is due as soon as it has a new holder, is back, or may be renewed again.
func (r *applier) followBilledName(old, next *registry.Domain) {
	if !r.has(registry.LevelDirectSales) || r.sale != nil || old == nil || next == nil || next.Phase != registry.PhaseNone {
		return
	}
	if old.Phase != registry.PhaseNone {
		r.withdrawRestores(next)
	} else if old.Registrant == next.Registrant && (RenewalBar(old) == "" || RenewalBar(next) != "") {
		return
	}
	tld, found := r.tx.TLD(next.TLD)
	if !found || !tld.Policy.DirectEnabled || r.party == byImport || r.tx.Cause().SecretCase != "" || !r.tx.HasContact(next.Registrant) {
		return
	}
	if !next.ExpiresAt.After(policy.AddDays(r.now, tld.Policy.ExpiryNoticeDays[0])) {
		r.remindCustomer(next.Name)
	}
}

// withdrawRestores keeps the requests for one deletion from undoing the next.
func (r *applier) withdrawRestores(d *registry.Domain) {
	isRestore := func(i registry.PaymentItem) bool { return i.ROID == d.ROID && i.Operation == registry.OperationRestore }
	for _, p := range r.tx.PaymentRequests(store.RequestsFor(d.ROID), maxPastRequests) {
		if at := slices.IndexFunc(p.Items, isRestore); at >= 0 {
			p.Items[at].State, p.KeepUntil = registry.ItemVoid, later(p.KeepUntil, r.now.AddDate(requestMemoryYears, 0, 0))
			r.checkSoon(p)
		}
	}
}
