package house

import (
	"slices"

	"cadastre/fsm/billing"
	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// When staff take back an assignment whose money is spent, the holder has got something that she never
// paid for. That debt stays with the request, apart from her credit. Only money for that request or a
// credit note settles it, so the mistake cannot cost her another name.

// addDebt changes the debt of a request. The caller writes the request.
func addDebt(ctx *core.Context, p *registry.PaymentRequest, kind store.LedgerKind, amount money.Amount) {
	p.DebtMinor = money.Of(p.DebtMinor).Plus(amount).Minor()
	post(ctx, p, kind, store.DebtAccount, amount.Neg())
}

// takeBackAssignment removes from a customer's credit what is left of a payment that was not hers, and
// makes the rest a debt. The reversal is about to be posted. The caller writes the request.
func takeBackAssignment(ctx *core.Context, p *registry.PaymentRequest, reversal *store.LedgerRow) {
	tx := ctx.Read()
	amount := reversal.Amount
	payment, _ := tx.LedgerRow(reversal.Undoes) // a share has its row
	left := leftOf(tx, p, payment)
	addDebt(ctx, p, store.LedgerCustomerPayment, amount.Minus(left))
	book(ctx, p, store.LedgerCustomerPayment, store.CustomerMoney{Credit: left.Neg()})
	cancelDebts(ctx, p)

	ownMoney := amount.Neg()
	for _, row := range tx.RequestPayments(p.Reference) {
		ownMoney = ownMoney.Plus(billing.PaidIn(row))
	}
	if !ownMoney.IsPositive() {
		forgetQuotes(p)
	}
}

// DebtWithout returns the debt that it leaves to take back a payment to a request. It is no part of Apply.
func DebtWithout(tx *store.ReadTx, p *registry.PaymentRequest, payment *store.LedgerRow) money.Amount {
	return payment.Amount.Minus(leftOf(tx, p, payment)).Minus(tx.MoneyOf(p).Refund).AtLeastZero()
}

// leftOf returns how much of a payment can be taken from the customer's credit again.
func leftOf(tx *store.ReadTx, p *registry.PaymentRequest, payment *store.LedgerRow) money.Amount {
	return money.Min(unspentOf(tx, p, payment), creditBesideOtherNames(tx, p))
}

// unspentOf returns how much of a payment its request has not spent, or has got again from others.
func unspentOf(tx *store.ReadTx, p *registry.PaymentRequest, payment *store.LedgerRow) money.Amount {
	account := store.CreditAccount(p.CustomerNumber)
	unspent := payment.Amount
	for _, row := range tx.AccountRowsSince(account, payment.At) {
		switch {
		case row.Request != p.Reference || row.Number < payment.Number:
		case row.To == account:
			unspent = unspent.Plus(row.Amount)
		default:
			unspent = unspent.Minus(row.Amount)
		}
	}
	return money.Min(unspent, payment.Amount).AtLeastZero()
}

// creditBesideOtherNames returns the customer's credit without what she has paid towards names that the
// request does not have.
func creditBesideOtherNames(tx *store.ReadTx, p *registry.PaymentRequest) money.Amount {
	credit := tx.MoneyOf(p).Credit
	for _, l := range spendingFor(tx, p).lines {
		isOther := !slices.ContainsFunc(p.Items, func(item registry.PaymentItem) bool { return item.Name == l.Name })
		if isOther && l.Want >= registry.WantQuoted {
			credit = credit.Minus(l.share)
		}
	}
	return credit.AtLeastZero()
}

// forgetQuotes makes the open names of a request as wanted as they were before any payment.
func forgetQuotes(p *registry.PaymentRequest) {
	want := registry.WantUnknown
	if !p.EndsAt.IsZero() || p.Application != "" {
		want = registry.WantOrdered
	}
	for n := range p.Items {
		if p.Items[n].State == registry.ItemOpen {
			p.Items[n].Want = min(p.Items[n].Want, want)
		}
	}
}

// payDebts gives a payment to the debts of the requests that it quotes, as far as the open names of
// those do not need it. It writes the requests, and returns what is left of the payment.
func payDebts(ctx *core.Context, paid *registry.PaymentRequest, quoted billing.Quoted, amount money.Amount) money.Amount {
	tx := ctx.Read()
	var debtors, open []*registry.PaymentRequest
	references := append([]string{paid.Reference}, quoted.References...)
	for n, reference := range references {
		p, found := tx.PaymentRequest(reference)
		if !found || p.CustomerNumber != paid.CustomerNumber || p.Currency != paid.Currency || slices.Contains(references[:n], reference) {
			continue
		}
		if p.DebtMinor > 0 {
			debtors = append(debtors, p)
		}
		if p.Has(registry.ItemOpen) && !isSoldBy(p, quoted.Name) {
			open = append(open, p)
		}
	}
	if len(debtors) == 0 {
		return amount
	}
	var needed money.Amount
	for _, p := range open {
		if standing := StandingOf(tx, p); len(standing.Items) > 0 {
			needed = needed.Plus(standing.Due)
		}
	}
	for _, p := range debtors {
		part := money.Min(money.Of(p.DebtMinor), amount.Minus(needed).AtLeastZero())
		addDebt(ctx, p, store.LedgerCustomerPayment, part.Neg())
		amount = amount.Minus(part)
		checkSoon(ctx, p)
	}
	return amount
}

// cancelDebts settles debts with what is to be paid back, first that of p. The caller writes p.
func cancelDebts(ctx *core.Context, p *registry.PaymentRequest) {
	cancel := func(debtor *registry.PaymentRequest) (hasCancelled bool) {
		part := money.Min(money.Of(debtor.DebtMinor), ctx.Tx().MoneyOf(p).Refund)
		if !part.IsPositive() {
			return false
		}
		addDebt(ctx, debtor, store.LedgerCustomerMove, part.Neg())
		book(ctx, p, store.LedgerCustomerMove, store.CustomerMoney{Refund: part.Neg()})
		return true
	}
	cancel(p)
	for _, other := range ctx.Tx().PaymentRequestsIf(store.OwnDebtsOf(p.CustomerNumber), maxOpenRequests, inCurrencyOf(p)) {
		if other.Reference != p.Reference && cancel(other) {
			checkSoon(ctx, other)
		}
	}
}

// requestOwedFor returns the request that has sold a name to its holder and is not paid after all, or nil.
func requestOwedFor(tx *store.ReadTx, d *registry.Domain) *registry.PaymentRequest {
	if tx.FeatureLevel() < registry.LevelMistakenDebt {
		return nil
	}
	customer := tx.CustomerOf(d.Registrant)
	for _, p := range tx.PaymentRequests(store.OwnDebtsOf(customer), maxOpenRequests) {
		if isSoldBy(p, d.Name) {
			return p
		}
	}
	if OpenRequestOf(tx, d) != nil { // what the bank has taken back is paid first by any request
		return nil
	}
	for _, p := range tx.PaymentRequests(store.RequestsWithMoneyOf(customer), maxOpenRequests) {
		if isSoldBy(p, d.Name) && tx.MoneyOf(p).Credit.IsNegative() {
			return p
		}
	}
	return nil
}

func isSoldBy(p *registry.PaymentRequest, name registry.DomainName) bool {
	return slices.ContainsFunc(p.Items, func(item registry.PaymentItem) bool {
		return item.Name == name && item.State == registry.ItemDone
	})
}
