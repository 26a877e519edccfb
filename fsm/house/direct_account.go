package house

import (
	"cmp"
	"slices"
	"time"

	"cadastre/fsm/billing"
	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// post writes a ledger row that adds an amount to an account of the request's customer. It writes none for zero.
func post(
	ctx *core.Context, p *registry.PaymentRequest, kind store.LedgerKind, account func(uint64) store.Account, amount money.Amount,
) {
	if amount.IsZero() {
		return
	}
	billing.PostSigned(ctx, store.LedgerRow{
		Kind:     kind,
		From:     store.AccountCustomers,
		To:       account(p.CustomerNumber),
		Amount:   amount,
		Currency: p.Currency,
		At:       ctx.Now(),
		Request:  p.Reference,
	})
}

// book changes the money of a request's customer, and makes p the request that shows the customer's balance.
// Money that is to be paid back first cancels a negative credit. The caller writes the request.
func book(ctx *core.Context, p *registry.PaymentRequest, kind store.LedgerKind, change store.CustomerMoney) {
	post(ctx, p, kind, store.CreditAccount, change.Credit)
	post(ctx, p, kind, store.RefundAccount, change.Refund)
	has := ctx.Tx().MoneyOf(p)
	cancelled := money.Min(has.Refund, has.Credit.Neg()).AtLeastZero()
	post(ctx, p, store.LedgerCustomerMove, store.RefundAccount, cancelled.Neg())
	post(ctx, p, store.LedgerCustomerMove, store.CreditAccount, cancelled)
	if other := requestWithBalance(ctx.Read(), p); other != nil && other.Reference != p.Reference {
		other.ShowsAccount = false
		other.ShowsDebt = false
		ctx.Tx().PutPaymentRequest(other)
	}
	p.ShowsAccount = true
	updateShown(ctx.Read(), p)
}

// requestWithBalance returns the request that shows the account from which p is paid, or nil if the account is empty.
func requestWithBalance(tx *store.ReadTx, p *registry.PaymentRequest) *registry.PaymentRequest {
	return cmp.Or(tx.PaymentRequestsIf(store.RequestsWithMoneyOf(p.CustomerNumber), 1, inCurrencyOf(p))...)
}

// shareAccount reports whether two requests are paid from one account. A customer has an account for each currency.
func shareAccount(a, b *registry.PaymentRequest) bool {
	return a.CustomerNumber == b.CustomerNumber && a.Currency == b.Currency
}

// hasReference returns a filter for the request with the given reference.
func hasReference(reference string) func(*registry.PaymentRequest) bool {
	return func(p *registry.PaymentRequest) bool { return p.Reference == reference }
}

// inCurrencyOf returns a filter for the requests that have the currency of p.
func inCurrencyOf(p *registry.PaymentRequest) func(*registry.PaymentRequest) bool {
	return func(other *registry.PaymentRequest) bool { return other.Currency == p.Currency }
}

// updateShown stops a request from showing an empty account, and notes whether all that the request shows is a debt.
func updateShown(tx *store.ReadTx, p *registry.PaymentRequest) {
	balance := tx.MoneyOf(p).Total()
	p.ShowsAccount = p.ShowsAccount && !balance.IsZero()
	p.ShowsDebt = p.ShowsAccount && balance.IsNegative() && !p.Has(registry.ItemOpen)
}

// addRefund sets money aside to be paid back, unless it cancels a debt of the same request. The caller writes the request.
func addRefund(ctx *core.Context, p *registry.PaymentRequest, amount money.Amount) {
	if p.CustomerNumber == 0 {
		p.AddCreditNote(amount.Minor())
	} else if !amount.IsZero() {
		post(ctx, p, store.LedgerCustomerRefund, store.RefundAccount, amount)
		// The request's own debt comes before a payment that the bank has returned, as the preview of unassign says.
		ownDebt := money.Min(money.Of(p.DebtMinor), amount).AtLeastZero()
		addDebt(ctx, p, store.LedgerCustomerMove, ownDebt.Neg())
		book(ctx, p, store.LedgerCustomerMove, store.CustomerMoney{Refund: ownDebt.Neg()})
	}
}

// CountPayment implements billing.Customers. It books a payment, a repayment or a reversal to the account of
// the request's customer. The next tick spends the money.
func (Customers) CountPayment(ctx *core.Context, row *store.LedgerRow, quoted billing.Quoted, isUndoing bool) {
	p, found := ctx.Tx().PaymentRequest(row.Request)
	if !found {
		return
	}
	if p.CustomerNumber == 0 {
		countOnRequest(ctx, p, row, isUndoing)
		return
	}
	amount := billing.PaidIn(row)
	var change store.CustomerMoney
	switch {
	case quoted.IsMistake && amount.IsNegative() && ctx.Has(registry.LevelMistakenDebt):
		takeBackAssignment(ctx, p, row)
		checkSoon(ctx, p)
		return
	case isUndoing: // a reversal changes the credit alone
	case amount.IsPositive():
		quoted.References = slices.Concat(quoted.References, othersPaidBy(ctx.Read(), row, quoted))
		needed := markWanted(ctx, p, quoted, row)
		usedForDebts := payDebts(ctx, p, quoted, amount.Minus(needed))
		amount = amount.Minus(usedForDebts)
		p, _ = ctx.Tx().PaymentRequest(row.Request) // markWanted and payDebts may have written it
	default: // a repayment comes first out of the money that was set aside for it
		change.Refund = money.Max(amount, ctx.Tx().MoneyOf(p).Refund.Neg())
	}
	change.Credit = amount.Minus(change.Refund)
	p.HasNewPayment = p.HasNewPayment || amount.IsPositive()
	book(ctx, p, store.LedgerCustomerPayment, change)
	if change.Credit.IsNegative() && ctx.Has(registry.LevelQuoteEndsWithMoney) {
		forgetUnpaidQuotes(ctx, p, amount)
	}
	checkSoon(ctx, p)
}

// markWanted marks the names that a payment is for, and returns how much of the payment these names need.
// They are the names of the paid request, and of the other requests of its account that the payment quotes.
// If staff have assigned the payment to one name, and it is less than the request asked for or the request
// has a debt for that name, then only that name is marked. The names count as paid if the payment has what was
// asked, or completes their price together with the request's earlier payments.
func markWanted(
	ctx *core.Context, paid *registry.PaymentRequest, quoted billing.Quoted, payment *store.LedgerRow,
) (needed money.Amount) {
	amount := billing.PaidIn(payment)
	isPart := amount.Less(money.Of(paid.AskedMinor))
	isForDebt := paid.DebtMinor > 0 && isSoldBy(paid, quoted.Name)
	isForOneName := quoted.Name != "" && (isPart || isForDebt)

	references := append([]string{paid.Reference}, quoted.References...)
	bankDay := bankDayOf(ctx.Read(), payment)
	isExact := isExactAtLevel10(ctx, amount, references, bankDay)
	isOpenSum := isSumOfOpenRequests(ctx.Read(), paid, asBankPayment(ctx.Read(), payment, quoted))

	var requests []*registry.PaymentRequest
	var wanted []*line
	prices := map[string]money.Amount{} // of the wanted items, by reference
	costs := map[string]money.Amount{}  // the same, with restores at the price that holds for the bank's day
	collect := func(p *registry.PaymentRequest, name registry.DomainName) {
		if isForOneName && quoted.Name != name {
			return
		}
		hadMoved := !slices.Contains(references, p.Reference) && !ctx.Read().Calendar().Day(p.CreatedAt).After(bankDay)
		if isExact && hadMoved {
			return
		}
		at := slices.IndexFunc(requests, hasReference(p.Reference))
		if at < 0 {
			at = len(requests)
			requests = append(requests, p)
		}
		item := itemFor(requests[at], name)
		if !slices.ContainsFunc(wanted, func(l *line) bool { return l.PaymentItem == item }) {
			wanted = append(wanted, &line{request: requests[at], PaymentItem: item})
			prices[p.Reference] = prices[p.Reference].Plus(money.Of(item.GrossMinor))
			costs[p.Reference] = costs[p.Reference].Plus(priceOn(ctx.Read(), &line{request: p, PaymentItem: item}, bankDay))
		}
	}
	for _, reference := range references {
		old, found := ctx.Tx().PaymentRequest(reference)
		if !found || !shareAccount(old, paid) {
			continue
		}
		if later := findLaterOrder(ctx.Read(), old, amount); later != nil {
			old = later
		} else if !isOpenSum || isPastLapse(old, ctx.Now()) {
			reopenOrder(ctx, old, payment)
		}
		eachPresentItem(ctx, old, bankDay, collect)
	}

	var price, asked money.Amount
	for _, p := range requests {
		price = price.Plus(prices[p.Reference])
		asked = asked.Plus(money.Min(money.Of(p.AskedMinor), prices[p.Reference]))
		needed = needed.Plus(money.Min(money.Of(p.AskedMinor), costs[p.Reference]))
	}
	if len(wanted) > 0 { // no name is sold while the account is negative
		needed = needed.Plus(ctx.Tx().MoneyOf(paid).Total().Neg().AtLeastZero())
	}
	isInFull := !amount.Less(asked)
	if !isInFull && !isForOneName && ctx.Has(registry.LevelInstalments) {
		isInFull = !amount.Plus(unusedPayments(ctx.Read(), paid)).Less(price)
	}
	for _, item := range wanted {
		if ctx.Has(registry.LevelBankDay) {
			notePaidOn(item.PaymentItem, bankDay, isInFull)
		}
		item.Refusal = 0
		item.IsReleased = item.IsReleased && !ctx.Has(registry.LevelHolderChooses)
		item.Want = max(item.Want, registry.WantQuoted)
		if isInFull {
			item.Want = registry.WantPaid
		}
	}
	if !isInFull && ctx.Has(registry.LevelHolderChooses) {
		noteChoiceOfPayment(ctx, wanted, ctx.Tx().MoneyOf(paid).Credit.Plus(amount), bankDay)
	}
	for _, p := range requests {
		p.HasNewPayment = true
		ctx.Tx().PutPaymentRequest(p)
	}
	notePaidAsAsked(ctx, wanted, amount, bankDay)
	return needed
}

// paidTo returns the sum of a request's payments, less its repayments and reversals.
func paidTo(tx *store.ReadTx, p *registry.PaymentRequest) (sum money.Amount) {
	for _, row := range tx.RequestPayments(p.Reference) {
		sum = sum.Plus(billing.PaidIn(row))
	}
	return sum
}

// unusedPayments returns by how much a request's payments exceed what they have bought. It is negative if the
// customer's credit has paid for some of the request's names.
func unusedPayments(tx *store.ReadTx, p *registry.PaymentRequest) money.Amount {
	paidFor := money.Of(p.SumMinor(registry.ItemDone)).Minus(money.Of(p.DebtMinor))
	return paidTo(tx, p).Minus(paidFor)
}

// quotedItems returns the items that the reference of a request quotes in a payment of the given day. It leaves out
// the names that had left the request by then, unless that leaves none.
//
// For example, a request has two names. The customer lets one go, and is then asked only for the other. No later
// payment with this reference asks for the restore of the first name.
//
// While the request still has names for sale, it also leaves out those that were renewed since. So paying the rest of
// a request is not taken for a part payment of their next year.
func quotedItems(tx *store.ReadTx, old *registry.PaymentRequest, day time.Time) []registry.PaymentItem {
	if tx.FeatureLevel() < registry.LevelLeftNameNotQuoted {
		return old.Items
	}
	var remaining []registry.PaymentItem
	hasName := false
	skipsRenewed := tx.FeatureLevel() >= registry.LevelHolderChooses && HasItemForSale(tx, old)
	for _, item := range old.Items {
		if d, found := tx.Domain(item.Name); skipsRenewed && found && d.ExpiresAt.After(item.ExpiresAt) {
			continue
		}
		present := old
		if !isForSale(tx, old, &item) {
			present = presentRequest(tx, old, item.Name)
		}
		isSold := item.State == registry.ItemDone || item.State == registry.ItemInReview
		hadMoved := present != nil && present != old && !tx.Calendar().Day(present.CreatedAt).After(day)
		if hadMoved && (!isSold || itemFor(present, item.Name).Operation == registry.OperationRestore) {
			continue // a sold name leaves only by its deletion, since people pay with last year's reference
		}
		remaining = append(remaining, item)
		hasName = hasName || isSold || present != nil
	}
	if !hasName {
		return old.Items
	}
	return remaining
}

// presentRequest returns the open request for a name that is paid from the same account as old, or nil.
func presentRequest(tx *store.ReadTx, old *registry.PaymentRequest, name registry.DomainName) *registry.PaymentRequest {
	d, found := tx.Domain(name)
	if !found || !isOfAccount(tx, old, d) {
		return nil
	}
	return OpenRequestOf(tx, d)
}

// eachPresentItem calls fn for each name that a request's reference quotes on a day and that its customer still holds,
// together with the request that is open for the name now. The given request may be years old. Names that expire
// soon and have no open request get a new request, unless the customer still owes their last year.
func eachPresentItem(
	ctx *core.Context, old *registry.PaymentRequest, day time.Time, fn func(*registry.PaymentRequest, registry.DomainName),
) {
	tx := ctx.Read()
	var unasked unaskedNames
	for _, item := range quotedItems(tx, old, day) {
		d, found := tx.Domain(item.Name)
		if isForSale(tx, old, &item) {
			fn(old, item.Name)
			continue
		}
		if !found || !isOfAccount(tx, old, d) {
			continue
		}
		paysDebtFirst := isOwedFor(old, item) && OpenRequestOf(tx, d) == nil
		if !paysDebtFirst {
			unasked.visit(ctx, d, fn)
		}
	}
	unasked.offerAll(ctx, fn)
}

// isOfAccount reports whether a name is paid from the same account as a request.
func isOfAccount(tx *store.ReadTx, p *registry.PaymentRequest, d *registry.Domain) bool {
	tld, found := tx.TLD(d.TLD)
	return found && tld.Policy.Currency == p.Currency && tx.CustomerOf(d.Registrant) == p.CustomerNumber
}

// isOwedFor reports whether the debt of a request is certainly for an item: all that was paid does not cover the item.
func isOwedFor(p *registry.PaymentRequest, item registry.PaymentItem) bool {
	paid := money.Of(p.SumMinor(registry.ItemDone)).Minus(money.Of(p.DebtMinor))
	return p.DebtMinor > 0 && item.State == registry.ItemDone && paid.Less(money.Of(item.GrossMinor))
}

// DebtDueAt returns by when a payment that was taken back is to be made again.
func DebtDueAt(tx *store.ReadTx, p *registry.PaymentRequest) time.Time {
	since := p.CreatedAt
	for _, row := range tx.RequestPayments(p.Reference) {
		if billing.PaidIn(row).IsNegative() {
			since = row.At
		}
	}
	return since.Add(registry.PaymentTime)
}
