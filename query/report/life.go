package report

import (
	"slices"
	"time"

	"cadastre/registry"
	"cadastre/store"
)

// charge is a registration, renewal or transfer in its grace period. It is reported only when the
// grace period ends, so that nothing is ever taken back and no count is negative.
type charge struct {
	registry.Grace
	losing registry.RegistrarID // the losing registrar, if the charge is for a transfer
}

// follower holds the state while countDomain goes through the versions of one domain.
type follower struct {
	*tally
	charges             []charge
	isDeletedInAddGrace bool
}

// countDomain counts what happened to a domain in the month. It returns the domain as it was at the
// end of the month, or nil if it did not exist then.
func (t *tally) countDomain(versions store.Life) (last *registry.Domain) {
	f := follower{tally: t}
	for at, d := range versions {
		if !at.Before(t.end) {
			break
		}
		if last != nil {
			f.change(at, last, d)
		}
		if d != nil {
			f.recordCharges(at, last, d)
		}
		last = d
	}
	for _, c := range f.charges {
		f.settle(c.EndsAt, c)
	}
	return last
}

func (t *tally) isInMonth(at time.Time) bool { return !at.Before(t.begin) && at.Before(t.end) }

func (t *tally) count(at time.Time, id registry.RegistrarID, c column) {
	if t.isInMonth(at) {
		t.line(id)[c]++
	}
}

func hasCharge(d *registry.Domain, row uint64) bool {
	return d != nil && slices.ContainsFunc(d.Graces, func(g registry.Grace) bool { return g.ChargeRow == row })
}

// recordCharges adds the grace periods that begin with the version next to f.charges. It skips
// grace periods without a charge, which came from another registry.
func (f *follower) recordCharges(at time.Time, old, next *registry.Domain) {
	for _, g := range next.Graces {
		if g.ChargeRow == 0 || hasCharge(old, g.ChargeRow) {
			continue
		}
		c := charge{Grace: g}
		if c.EndsAt.Before(at) { // the renewal of a name that had expired long before it was imported
			c.EndsAt = at
		}
		if old != nil {
			c.losing = old.Sponsor
		}
		f.charges = append(f.charges, c)
	}
}

// change counts the events between two successive versions of a domain. next is nil if the domain
// was purged.
func (f *follower) change(at time.Time, old, next *registry.Domain) {
	isDeletion := old.Phase == registry.PhaseNone && (next == nil || next.Phase != registry.PhaseNone)
	if isDeletion {
		f.isDeletedInAddGrace = slices.ContainsFunc(old.Graces, func(g registry.Grace) bool { return g.Kind == registry.GraceAdd && g.EndsAt.After(at) })
	}
	f.charges = slices.DeleteFunc(f.charges, func(c charge) bool {
		if hasCharge(next, c.ChargeRow) {
			return false
		}
		// A deletion undoes all charges whose grace period still runs. A transfer undoes automatic
		// renewals, and ends the other grace periods early.
		if !c.EndsAt.After(at) || (!isDeletion && c.Kind != registry.GraceAutoRenew) {
			f.settle(earlier(at, c.EndsAt), c)
		}
		return true
	})
	switch {
	case !old.WasRegistered():
	case next == nil && f.isDeletedInAddGrace:
		f.count(at, old.Sponsor, deletedGrace)
	case next == nil:
		f.count(at, old.Sponsor, deletedNoGrace)
	case old.Phase == registry.PhaseRedemption && next.Phase == registry.PhasePendingRestore:
		f.count(at, next.Sponsor, restored)
	case old.Phase == registry.PhasePendingRestore && next.Phase == registry.PhaseRedemption:
		f.count(at, next.Sponsor, restoredNoReport)
	case old.Phase == registry.PhasePendingRestore && next.ExpiresAt.After(old.ExpiresAt):
		// the restore renewed the name by a year, without a grace period
		f.count(at, next.Sponsor, netRenews)
	case old.Transfer.IsPending() && next.Transfer != nil && next.Transfer.Status == registry.TransferClientRejected:
		f.count(at, next.Transfer.Requester, gainingNacked)
		f.count(at, next.Transfer.Losing, losingNacked)
	}
}

// settle counts a charge that can no longer be undone, for the registrar that paid it, if at is in
// the month.
func (t *tally) settle(at time.Time, c charge) {
	if !t.isInMonth(at) {
		return
	}
	row, found := t.tx.LedgerRow(c.ChargeRow)
	if !found {
		return
	}
	payer, _ := row.From.Registrar()
	moreYears := furtherYears(row)
	switch c.Kind {
	case registry.GraceAdd:
		t.count(at, payer, netAdds+moreYears)
	case registry.GraceRenew, registry.GraceAutoRenew:
		t.count(at, payer, netRenews+moreYears)
	case registry.GraceTransfer:
		t.count(at, payer, gainingSuccessful)
		t.count(at, c.losing, losingSuccessful)
	}
}

// countDirectSales counts what direct customers have bought in the month. Such a sale has no grace
// period, and a restore takes one step, so the versions of the domain do not show it.
func (t *tally) countDirectSales(tld registry.DomainName) {
	t.tx.LedgerBetween(t.begin, t.end, func(row *store.LedgerRow) bool {
		if row.Request == "" || registry.DomainName(row.Object).Parent() != tld {
			return true
		}
		payer, _ := row.Registrar()
		switch row.Kind {
		case store.LedgerCreate:
			t.count(row.At, payer, netAdds+furtherYears(row))
		case store.LedgerRenew:
			t.count(row.At, payer, netRenews+furtherYears(row))
		case store.LedgerRestore:
			t.count(row.At, payer, restored)
		}
		return true
	})
}

// furtherYears returns how far the column for the period of a charge is from that for one year.
func furtherYears(row *store.LedgerRow) column { return column(min(max(row.Years, 1), maxYears) - 1) }
