package core

import (
	"time"

	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/registry/policy"
	"cadastre/store"
)

// settleStep bounds the deletions that one step of the settlement of a month looks at.
const settleStep = 100

// countAdd notes a registration for the limit of refunds in the add grace period.
func (r *Context) countAdd(d *registry.Domain) {
	month := r.tx.AddGraceMonth(d.Sponsor, d.TLD, r.now)
	month.Adds++
	r.tx.PutAddGraceMonth(d.Sponsor, d.TLD, r.now, month)
}

// refundAddGrace counts a deletion in the add grace period and gives back what the domain was
// charged, if by what happened in the month so far that is within the limit. The end of the month
// settles what that came to be wrong about. It returns the sum in minor units.
func (r *Context) refundAddGrace(d *registry.Domain) money.Amount {
	month := r.tx.AddGraceMonth(d.Sponsor, d.TLD, r.now)
	deletion := &registry.AddGraceDeletion{Number: month.Deletes + 1, IsRefunded: policy.RefundsAddGraceDelete(month)}
	month.Deletes++
	if deletion.IsRefunded {
		month.Refunds++
	}
	r.tx.PutAddGraceMonth(d.Sponsor, d.TLD, r.now, month)
	var sum money.Amount
	var rows []uint64
	for _, g := range runningGraces(d.Graces, r.now) {
		if rows = append(rows, g.ChargeRow); g.DropFeeRow != 0 {
			rows = append(rows, g.DropFeeRow)
		}
	}
	for _, row := range rows {
		if !deletion.IsRefunded {
			deletion.Rows = append(deletion.Rows, row)
			continue
		}
		refund := r.reverse(row, store.LedgerRefund)
		sum = sum.Plus(refund.Amount)
		deletion.Rows = append(deletion.Rows, refund.Number)
	}
	if deletion.Number > policy.AddGraceRefundsInAnyCase {
		r.tx.PutAddGraceDeletion(store.AddGraceAccount{Registrar: d.Sponsor, TLD: d.TLD}, r.now, deletion)
	}
	return sum
}

// settleAddGrace has the first deletions of the month that ended paid back, as many as its net adds
// allow, and no others: who registered more afterwards gets the rest, who deleted nearly all that
// counted pays again.
func (r *Context) settleAddGrace(due store.Due) error {
	month := due.At.Add(-time.Millisecond)
	allowed := policy.AddGraceRefunds(r.tx.AddGraceMonth(due.AddGrace.Registrar, due.AddGrace.TLD, month))
	deletions := r.tx.AddGraceDeletions(due.AddGrace, month, r.Bound(settleStep))
	for i := range deletions {
		d := &deletions[i]
		kind := store.LedgerRefund
		if d.IsRefunded {
			kind = store.LedgerRecharge
		}
		for _, row := range d.Rows {
			if d.IsRefunded != (d.Number <= allowed) {
				r.reverse(row, kind)
			}
		}
		r.tx.ForgetAddGraceDeletion(due.AddGrace, month, d.Number)
	}
	r.extraWork += len(deletions)
	if len(deletions) < r.Bound(settleStep) {
		r.tx.EndAddGraceMonth(due.AddGrace, due.At)
	}
	return nil
}
