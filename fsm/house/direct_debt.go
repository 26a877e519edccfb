package house

import (
	"slices"
	"time"

	"cadastre/fsm/billing"
	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// Staff can assign a payment to the wrong customer, and take the assignment back later. If the money is spent by
// then, the customer has got something without paying for it. This debt stays with the request that made the sale,
// apart from the customer's credit. It is settled only by a credit note, or by money for that request which no
// open name needs. So the mistake cannot cost the customer another name.

// addDebt changes the debt of a request. The caller writes the request.
func addDebt(ctx *core.Context, p *registry.PaymentRequest, kind store.LedgerKind, amount money.Amount) {
	p.DebtMinor = money.Of(p.DebtMinor).Plus(amount).Minor()
	post(ctx, p, kind, store.DebtAccount, amount.Neg())
}

// Debt is what taking back a payment leaves on one request.
type Debt struct {
	Request string
	// Amount is what the request has spent of the payment. Credited is the part of Amount that the request's
	// credit notes have given back since, and that staff have not yet paid out.
	Amount, Credited money.Amount
}

// takeBackAssignment removes from a customer's credit what is left of a wrongly assigned payment, and makes the
// rest of the payment a debt. The reversal is about to be posted. The caller writes the request.
func takeBackAssignment(ctx *core.Context, p *registry.PaymentRequest, reversal *store.LedgerRow) {
	tx := ctx.Read()
	payment, _ := tx.LedgerRow(reversal.Undoes) // every assigned share has a row
	left := payment.Amount
	var credited money.Amount
	for _, debt := range DebtsWithout(tx, p, payment) {
		debtor := p
		if debt.Request != p.Reference {
			debtor, _ = tx.PaymentRequest(debt.Request) // DebtsWithout has found it
		}
		addDebt(ctx, debtor, store.LedgerCustomerPayment, debt.Amount)
		addDebt(ctx, debtor, store.LedgerCustomerMove, debt.Credited.Neg())
		checkSoon(ctx, debtor)
		left = left.Minus(debt.Amount)
		credited = credited.Plus(debt.Credited)
	}
	post(ctx, p, store.LedgerCustomerMove, store.RefundAccount, credited.Neg())
	book(ctx, p, store.LedgerCustomerPayment, store.CustomerMoney{Credit: left.Neg()})
	forgetQuotes(ctx, p, payment)
}

// DebtsWithout returns the debts that taking back a payment to p makes. It divides the spent part of the payment
// among the requests that have spent it. The request p takes its part first, and also takes whatever the other
// requests leave.
//
// For example, a customer has paid 6.00 of 12.10 for keep.example. Staff wrongly assign 30.00 to the request for
// drop.example, and both names are renewed. When staff take the 30.00 back, the request for drop.example owes
// 12.10, and the request for keep.example owes 6.10.
func DebtsWithout(tx *store.ReadTx, p *registry.PaymentRequest, payment *store.LedgerRow) []Debt {
	buyers, spent := spendingSince(tx, p, payment)
	rest := payment.Amount.Minus(leftOf(tx, p, payment))
	var debts []Debt
	for _, reference := range buyers {
		part := money.Min(rest, spent[reference]).AtLeastZero()
		debts = append(debts, Debt{Request: reference, Amount: part})
		rest = rest.Minus(part)
	}
	debts[0].Amount = debts[0].Amount.Plus(rest)

	refund := tx.MoneyOf(p).Refund
	for n := range debts {
		debt := &debts[n]
		debt.Credited = money.Min(debt.Amount, money.Min(refund, creditedSince(tx, p, debt.Request, payment)))
		refund = refund.Minus(debt.Credited)
	}
	return slices.DeleteFunc(debts, func(debt Debt) bool { return debt.Amount.IsZero() })
}

// spendingSince returns the reference of p, followed by the references of the other requests that can have spent a
// payment to p. spent has what each request has taken from the account since the payment, less what it has brought.
func spendingSince(
	tx *store.ReadTx, p *registry.PaymentRequest, payment *store.LedgerRow,
) (buyers []string, spent map[string]money.Amount) {
	buyers = []string{p.Reference}
	addBuyer := func(reference string) {
		_, found := tx.PaymentRequest(reference)
		if found && !slices.Contains(buyers, reference) {
			buyers = append(buyers, reference)
		}
	}
	spent = map[string]money.Amount{}
	for _, row := range debtsPaidBy(tx, p, payment) {
		spent[row.Request] = row.Amount
		addBuyer(row.Request)
	}
	account := store.CreditAccount(p.CustomerNumber)
	for _, row := range slices.Backward(creditRowsAfter(tx, p, payment)) {
		spent[row.Request] = spent[row.Request].Minus(changeOf(account, row))
		if row.Kind == store.LedgerCustomerSale {
			addBuyer(row.Request)
		}
	}
	return buyers, spent
}

// creditedSince returns what the credit notes of one request have set aside for p's customer since a payment, less
// what has been paid out or set off under that request.
func creditedSince(tx *store.ReadTx, p *registry.PaymentRequest, reference string, payment *store.LedgerRow) (sum money.Amount) {
	account := store.RefundAccount(p.CustomerNumber)
	for _, row := range tx.AccountRowsSince(account, payment.At) {
		if row.Number > payment.Number && row.Request == reference {
			sum = sum.Plus(changeOf(account, row))
		}
	}
	return sum.AtLeastZero()
}

// debtsPaidBy returns the rows by which a payment to p has paid debts, one for each request. CountPayment posts the
// customer's rows directly before the row of the payment.
func debtsPaidBy(tx *store.ReadTx, p *registry.PaymentRequest, payment *store.LedgerRow) (rows []*store.LedgerRow) {
	for number := payment.Number - 1; ; number-- {
		row, found := tx.LedgerRow(number)
		if !found || (row.Kind != store.LedgerCustomerPayment && row.Kind != store.LedgerCustomerMove) {
			return rows
		}
		if row.Kind == store.LedgerCustomerPayment && row.To == store.DebtAccount(p.CustomerNumber) {
			rows = append(rows, row)
		}
	}
}

// creditRowsAfter returns the rows that have changed the credit in a request's account since a payment, the newest first.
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

// leftOf returns how much of a wrongly assigned payment can be taken out of the customer's credit again. That is
// the larger of two amounts: the part of the payment that nothing can have spent, and the money that the request
// still has beyond the customer's own money for open names.
//
// For example, on 11 December 2026 staff assign a stranger's 12.10 to the request for drop.example, which renews
// the name. What is left when they take the payment back depends on what the customer has paid:
//
//   - The customer has paid nothing. Nothing is left, and the debt is 12.10.
//   - The customer had paid 10.00 for drop.example on 1 December. These 10.00 are left, and the debt is 2.10.
//   - The customer has paid 13.00 for drop.example. All 12.10 are left, there is no debt, and 0.90 stay credit.
//   - The customer has paid 24.20 for keep.example, which costs 12.10. Nothing is left, since that money was for
//     another request. The debt is 12.10, and the customer keeps a credit of 12.10.
func leftOf(tx *store.ReadTx, p *registry.PaymentRequest, payment *store.LedgerRow) money.Amount {
	account := store.CreditAccount(p.CustomerNumber)
	credited := payment.Amount // the payment less the debts that it has paid
	for _, row := range debtsPaidBy(tx, p, payment) {
		credited = credited.Minus(row.Amount)
	}
	unsold := credited      // the credited amount less the sales since
	untouched := credited   // the credited amount less all that has left the account since
	withRequest := credited // the credited amount and all that the request has brought or spent since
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
	if credit.IsNegative() {
		// The customer owes a payment that the bank has returned. The unsold part has only lowered what they owe.
		return unsold.AtLeastZero()
	}

	// The customer's own payment may have come before the wrong payment, so all payments to the request count.
	withRequest = money.Max(withRequest, unusedPayments(tx, p).Plus(quotedWithOthers(tx, p)))

	free := credit.Minus(paidTowardsOpenNames(tx, p, payment))
	leftUnspent := money.Min(untouched, credit)
	leftWithRequest := money.Min(withRequest, free)
	left := money.Max(leftUnspent, leftWithRequest)
	return money.Min(left, payment.Amount).AtLeastZero()
}

// quotedWithOthers returns the sum of the payments that quote p, but are booked to another request of the same customer.
func quotedWithOthers(tx *store.ReadTx, p *registry.PaymentRequest) (sum money.Amount) {
	account := store.CreditAccount(p.CustomerNumber)
	var day time.Time
	var ofDay []*store.BankPayment // thousands, and a customer's rows of one day follow each other
	for _, row := range tx.AccountRowsSince(account, p.CreatedAt) {
		if row.Kind != store.LedgerCustomerPayment || row.To != account || row.Request == p.Reference {
			continue
		}
		if arrival := arrivalOf(tx, row); ofDay == nil || !arrival.Equal(day) {
			day = arrival
			ofDay = tx.BankPaymentsOn(p.Currency, day)
		}
		quotesBoth := func(payment *store.BankPayment) bool {
			return payment.Request == row.Request && slices.Contains(payment.Quoted, p.Reference)
		}
		if slices.ContainsFunc(ofDay, quotesBoth) {
			sum = sum.Plus(row.Amount)
		}
	}
	return sum
}

// paidTowardsOpenNames returns the credit that waits for quoted names, without the part that the given payment
// to p has brought.
func paidTowardsOpenNames(tx *store.ReadTx, p *registry.PaymentRequest, payment *store.LedgerRow) money.Amount {
	var ofRequest, ofOthers money.Amount
	for _, l := range spendingFor(tx, p).lines {
		if l.Want < registry.WantQuoted {
			continue
		}
		if l.request.Reference == p.Reference || isQuotedThrough(tx, l, p) {
			ofRequest = ofRequest.Plus(l.share)
		} else {
			ofOthers = ofOthers.Plus(l.share)
		}
	}
	return ofOthers.Plus(money.Min(ofRequest, paidBeside(tx, p, payment)).AtLeastZero())
}

// isQuotedThrough reports whether a line of another request is quoted because of a payment to p. That is so if p had
// the line's name, as before the name was deleted, and no payment has quoted the other request.
func isQuotedThrough(tx *store.ReadTx, l *line, p *registry.PaymentRequest) bool {
	hadName := slices.ContainsFunc(p.Items, func(item registry.PaymentItem) bool { return item.Name == l.Name })
	if !hadName || l.Want != registry.WantQuoted || l.request.Reference == p.Reference {
		return false
	}
	return !paidQuoting(tx, l.request).IsPositive()
}

// paidQuoting returns the sum of the payments that quote a request, wherever they are booked.
func paidQuoting(tx *store.ReadTx, p *registry.PaymentRequest) money.Amount {
	return paidTo(tx, p).Plus(quotedWithOthers(tx, p))
}

// paidBeside is paidQuoting without the given payment.
func paidBeside(tx *store.ReadTx, p *registry.PaymentRequest, payment *store.LedgerRow) money.Amount {
	return paidQuoting(tx, p).Minus(payment.Amount)
}

// payDebts pays the debts of the requests that a payment quotes. It uses only spare, the part of the payment that
// no open name needs. It writes the requests whose debt it lowers, and returns how much it has used.
func payDebts(ctx *core.Context, paid *registry.PaymentRequest, quoted billing.Quoted, spare money.Amount) (used money.Amount) {
	for _, reference := range append([]string{paid.Reference}, quoted.References...) {
		p, found := ctx.Tx().PaymentRequest(reference)
		if !found || !shareAccount(p, paid) {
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

// requestOwedFor returns the request that has sold a name to its holder and has turned out to be unpaid, or nil.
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
