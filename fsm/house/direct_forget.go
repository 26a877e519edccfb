package house

import (
	"slices"
	"time"

	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// Credit is kept for the names that a payment has quoted. A quote has to end when its payment leaves the account
// again, or it would keep the customer's later credit from other names.

// forgetQuotes makes the open names that a wrong payment to p has quoted as wanted as they were before any payment.
// The names of p itself stay quoted if the customer has paid towards p too. The caller writes p.
func forgetQuotes(ctx *core.Context, p *registry.PaymentRequest, payment *store.LedgerRow) {
	tx := ctx.Read()
	if !paidBeside(tx, p, payment).IsPositive() {
		for n := range p.Items {
			forgetQuote(p, &p.Items[n])
		}
	}
	for _, l := range spend(tx, requestsOfAccount(tx, p)).lines {
		if isQuotedThrough(tx, l, p) {
			forgetQuote(l.request, l.PaymentItem)
			checkSoon(ctx, l.request)
		}
	}
}

func forgetQuote(p *registry.PaymentRequest, item *registry.PaymentItem) {
	want := registry.WantUnknown
	if isOrder(p) {
		want = registry.WantOrdered
	}
	if item.State == registry.ItemOpen {
		item.Want = min(item.Want, want)
	}
	if item.Operation == registry.OperationRenew {
		item.PaidOn = time.Time{}
	}
}

// forgetUnpaidQuotes ends the quotes of the requests that have no payment left, once a repayment or a return by the
// bank has emptied the account. The negative amount is about to be booked to p. The caller writes p.
//
// For example, a customer pays 20.00 of 24.20 for new.example, and staff pay the 20.00 back. A later credit of 12.10
// renews the customer's old name, and is not kept for new.example.
func forgetUnpaidQuotes(ctx *core.Context, p *registry.PaymentRequest, amount money.Amount) {
	tx := ctx.Read()
	if tx.MoneyOf(p).Credit.IsPositive() {
		return
	}
	isQuoted := func(item registry.PaymentItem) bool {
		return item.State == registry.ItemOpen && item.Want >= registry.WantQuoted
	}
	for _, request := range requestsOfAccount(tx, p) {
		if !slices.ContainsFunc(request.Items, isQuoted) {
			continue
		}
		paid := paidQuoting(tx, request)
		if request == p {
			paid = paid.Plus(amount)
		}
		if paid.IsPositive() {
			continue
		}
		for n := range request.Items {
			forgetQuote(request, &request.Items[n])
		}
		checkSoon(ctx, request)
	}
}
