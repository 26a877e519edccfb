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
// paid for. That debt stays with the request that sold it, apart from her credit. Only a credit note settles it, or money
// for that request which no open name needs, so the mistake cannot cost her another name.

// addDebt changes the debt of a request. The caller writes the request.
func addDebt(ctx *core.Context, p *registry.PaymentRequest, kind store.LedgerKind, amount money.Amount) {
	p.DebtMinor = money.Of(p.DebtMinor).Plus(amount).Minor()
	post(ctx, p, kind, store.DebtAccount, amount.Neg())
}

// takeBackAssignment removes from a customer's credit what is left of a payment that was not hers, and
// makes the rest a debt. The reversal is about to be posted. The caller writes the request.
func takeBackAssignment(ctx *core.Context, p *registry.PaymentRequest, reversal *store.LedgerRow) {
	tx := ctx.Read()
	payment, _ := tx.LedgerRow(reversal.Undoes) // a share has its row
	left := leftOf(tx, p, payment)
	shareOutDebt(ctx, p, payment, payment.Amount.Minus(left))
	book(ctx, p, store.LedgerCustomerPayment, store.CustomerMoney{Credit: left.Neg()})
	cancelDebts(ctx, p)
	if !paidBeside(tx, p, payment).IsPositive() {
		forgetQuotes(p)
	}
}

// shareOutDebt gives a debt to the requests that have spent a payment, first to p, which also gets any rest.
// The caller writes p.
func shareOutDebt(ctx *core.Context, p *registry.PaymentRequest, payment *store.LedgerRow, debt money.Amount) {
	account := store.CreditAccount(p.CustomerNumber)
	spent := map[string]money.Amount{}
	var others []string
	for _, row := range slices.Backward(creditRowsAfter(ctx.Read(), p, payment)) {
		spent[row.Request] = spent[row.Request].Minus(changeOf(account, row))
		if row.Kind == store.LedgerCustomerSale && row.Request != p.Reference && !slices.Contains(others, row.Request) {
			others = append(others, row.Request)
		}
	}
	own := money.Min(debt, spent[p.Reference].AtLeastZero())
	rest := debt.Minus(own)
	for _, reference := range others {
		other, found := ctx.Tx().PaymentRequest(reference)
		part := money.Min(rest, spent[reference])
		if found && part.IsPositive() {
			addDebt(ctx, other, store.LedgerCustomerPayment, part)
			checkSoon(ctx, other)
			rest = rest.Minus(part)
		}
	}
	addDebt(ctx, p, store.LedgerCustomerPayment, own.Plus(rest))
}

// creditRowsAfter returns the rows of the credit behind a request that follow a payment, the newest first.
func creditRowsAfter(tx *store.ReadTx, p *registry.PaymentRequest, payment *store.LedgerRow) []*store.LedgerRow {
	rows := tx.AccountRowsSince(store.CreditAccount(p.CustomerNumber), payment.At)
	return slices.DeleteFunc(rows, func(row *store.LedgerRow) bool {
		return row.Number < payment.Number || row.Currency != p.Currency
	})
}

// changeOf returns what a row adds to an account.
func changeOf(account store.Account, row *store.LedgerRow) money.Amount {
	if row.From == account {
		return row.Amount.Neg()
	}
	return row.Amount
}

// DebtWithout returns the debt that it leaves to take back a payment to a request. It is no part of Apply.
func DebtWithout(tx *store.ReadTx, p *registry.PaymentRequest, payment *store.LedgerRow) money.Amount {
	return payment.Amount.Minus(leftOf(tx, p, payment)).Minus(tx.MoneyOf(p).Refund).AtLeastZero()
}

// leftOf returns how much of a payment can be taken from the customer's credit again: what nothing can have
// spent, or else what its request still has beside her own money for open names.
func leftOf(tx *store.ReadTx, p *registry.PaymentRequest, payment *store.LedgerRow) money.Amount {
	account := store.CreditAccount(p.CustomerNumber)
	unsold, untouched, withRequest := payment.Amount, payment.Amount, payment.Amount
	for _, row := range creditRowsAfter(tx, p, payment) {
		change := changeOf(account, row)
		if row.Kind == store.LedgerCustomerSale {
			unsold = unsold.Plus(change)
		}
		if change.IsNegative() {
			untouched = untouched.Plus(change)
		}
		if row.Request == p.Reference {
			withRequest = withRequest.Plus(change)
		}
	}
	credit := tx.MoneyOf(p).Credit
	if credit.IsNegative() { // what it has not bought has only lowered what she owes for a returned payment
		return unsold.AtLeastZero()
	}
	paidFor := money.Of(p.SumMinor(registry.ItemDone)).Minus(money.Of(p.DebtMinor))
	overpaid := paidBeside(tx, p, payment).Plus(payment.Amount).Minus(paidFor) // her own payment may have come first
	withRequest = money.Max(withRequest, overpaid.Plus(quotedWithOthers(tx, p)))
	free := credit.Minus(paidTowardsOpenNames(tx, p, payment))
	left := money.Max(money.Min(untouched, credit), money.Min(withRequest, free))
	return money.Min(left, payment.Amount).AtLeastZero()
}

// quotedWithOthers returns the sum of the payments that quote a request, and are booked to another of its customer.
func quotedWithOthers(tx *store.ReadTx, p *registry.PaymentRequest) (sum money.Amount) {
	account := store.CreditAccount(p.CustomerNumber)
	for _, row := range tx.AccountRowsSince(account, p.CreatedAt) {
		if row.Kind != store.LedgerCustomerPayment || row.To != account || row.Request == p.Reference {
			continue
		}
		quotesBoth := func(payment *store.BankPayment) bool {
			return payment.Request == row.Request && slices.Contains(payment.Quoted, p.Reference)
		}
		if slices.ContainsFunc(tx.BankPaymentsOn(p.Currency, arrivalOf(tx, row)), quotesBoth) {
			sum = sum.Plus(row.Amount)
		}
	}
	return sum
}

// paidTowardsOpenNames returns the credit that waits for quoted names, and that a payment to p has not brought.
func paidTowardsOpenNames(tx *store.ReadTx, p *registry.PaymentRequest, payment *store.LedgerRow) money.Amount {
	var inside, outside money.Amount
	for _, l := range spendingFor(tx, p).lines {
		switch {
		case l.Want < registry.WantQuoted:
		case l.request.Reference == p.Reference:
			inside = inside.Plus(l.share)
		default:
			outside = outside.Plus(l.share)
		}
	}
	return outside.Plus(money.Min(inside, paidBeside(tx, p, payment)).AtLeastZero())
}

// paidBeside returns the sum of a request's other payments.
func paidBeside(tx *store.ReadTx, p *registry.PaymentRequest, payment *store.LedgerRow) money.Amount {
	sum := payment.Amount.Neg()
	for _, row := range tx.RequestPayments(p.Reference) {
		sum = sum.Plus(billing.PaidIn(row))
	}
	return sum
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

// payDebts gives the debts of the requests that a payment quotes the part of it that no open name needs.
// It writes those requests, and returns how much it has used.
func payDebts(ctx *core.Context, paid *registry.PaymentRequest, quoted billing.Quoted, spare money.Amount) (used money.Amount) {
	for _, reference := range append([]string{paid.Reference}, quoted.References...) {
		p, found := ctx.Tx().PaymentRequest(reference)
		if !found || p.CustomerNumber != paid.CustomerNumber || p.Currency != paid.Currency {
			continue
		}
		part := money.Min(money.Of(p.DebtMinor), spare.Minus(used))
		if part.IsPositive() {
			addDebt(ctx, p, store.LedgerCustomerPayment, part.Neg())
			used = used.Plus(part)
			checkSoon(ctx, p)
		}
	}
	return used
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
