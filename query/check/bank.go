package check

import (
	"fmt"
	"time"

	"cadastre/fsm/billing"
	"cadastre/registry"
	"cadastre/store"
)

// bankPayments checks that each imported payment is on record, so that the next import recognises
// it. It also checks that the payment is in the ledger once, in the queue, or dismissed.
func (c *checker) bankPayments() {
	rows := map[uint64]bool{}
	waiting := 0
	c.tx.BankPaymentsAfter(0, false, func(p *store.BankPayment) bool {
		object := fmt.Sprint("bank payment ", p.Number)
		waits := p.State == store.BankWaiting
		if number, _ := c.tx.ImportedAs(p); number != p.Number {
			c.problem(WrongIndex, object, "it is not on record as imported, so it could be booked again")
		}
		if waits != c.tx.IsBankPaymentQueued(p.Number) || (!waits && p.Payer+p.Text != "") {
			c.problem(WrongIndex, object, "it is %s, which does not fit the queue or what is kept of its payer", p.State)
		}
		fits := (p.State == store.BankBooked) == p.Rest().IsZero() && p.Rest().Sign() != -p.Amount.Sign()
		for _, share := range p.Bookings() {
			fits = fits && !rows[share.Row] && c.isBookedAs(p, share)
			rows[share.Row] = true
		}
		if !fits {
			c.problem(WrongLedger, object, "it is %s, which does not fit its ledger row %d", p.State, p.Row)
		}
		for _, reference := range p.OtherReferences {
			if _, isBooked := c.tx.BookedReference(reference); p.Row != 0 && !isBooked {
				c.problem(WrongIndex, object, "one of its references is not on record as booked, so it could be booked again by hand")
			}
		}
		if waits {
			waiting++
		}
		return c.next()
	})
	if queued := c.tx.CountWaitingPayments(); queued > waiting && c.err == nil {
		c.problem(WrongIndex, "bank payments", "the queue has %d entries, but %d payments wait", queued, waiting)
	}
}

func (c *checker) isBookedAs(p *store.BankPayment, share store.BankShare) bool {
	row, found := c.tx.LedgerRow(share.Row)
	return found && row.IsPayment() && row.Payer() == share.PaidFor &&
		billing.PaidIn(row) == share.Amount && row.Currency == p.Currency
}

// bankBalances checks that each statement is stored with its account, if the settings list any.
func (c *checker) bankBalances() {
	if c.tx.FeatureLevel() < registry.LevelStatementAccount {
		return
	}
	for _, b := range c.tx.AllBankBalances() {
		if b.Account == "" && len(billing.AccountsIn(c.tx, b.Currency)) > 0 {
			c.problem(WrongLedger, "bank balances of "+b.Day.UTC().Format(time.DateOnly), "they are of none of the accounts in %s", b.Currency)
		}
	}
}
