package house

import (
	"cmp"
	"slices"
	"time"

	"cadastre/fsm/billing"
	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/registry/policy"
	"cadastre/store"
)

// earlyPaymentDays is how long before its expiry a name is renewed by a payment with an old
// reference. An earlier payment is more likely the last one made twice, and stays credit.
const earlyPaymentDays = 183

// post adds to one of the accounts of a request's customer.
func post(ctx *core.Context, p *registry.PaymentRequest, kind store.LedgerKind, account func(uint64) store.Account, amount money.Amount) {
	if !amount.IsZero() {
		billing.PostSigned(ctx, store.LedgerRow{
			Kind: kind, From: store.AccountCustomers, To: account(p.CustomerNumber), Amount: amount, Currency: p.Currency, At: ctx.Now(), Request: p.Reference,
		})
	}
}

// book adds to the money of a request's customer, and lists her balance with that request. What is to be
// paid back cancels a debt first. The caller writes the request.
func book(ctx *core.Context, p *registry.PaymentRequest, kind store.LedgerKind, change store.CustomerMoney) {
	post(ctx, p, kind, store.CreditAccount, change.Credit)
	post(ctx, p, kind, store.RefundAccount, change.Refund)
	has := ctx.Tx().MoneyOf(p)
	cancelled := money.Min(has.Refund, has.Credit.Neg()).AtLeastZero()
	post(ctx, p, store.LedgerCustomerMove, store.RefundAccount, cancelled.Neg())
	post(ctx, p, store.LedgerCustomerMove, store.CreditAccount, cancelled)
	if other := requestWithBalance(ctx.Read(), p); other != nil && other.Reference != p.Reference {
		other.ShowsAccount, other.ShowsDebt = false, false
		ctx.Tx().PutPaymentRequest(other)
	}
	p.ShowsAccount = true
	updateShown(ctx.Read(), p)
}

// requestWithBalance returns the request that shows the account from which p is paid, nil if that is empty.
func requestWithBalance(tx *store.ReadTx, p *registry.PaymentRequest) *registry.PaymentRequest {
	return cmp.Or(tx.PaymentRequestsIf(store.RequestsWithMoneyOf(p.CustomerNumber), 1, inCurrencyOf(p))...)
}

func inCurrencyOf(p *registry.PaymentRequest) func(*registry.PaymentRequest) bool {
	return func(other *registry.PaymentRequest) bool { return other.Currency == p.Currency }
}

func updateShown(tx *store.ReadTx, p *registry.PaymentRequest) {
	balance := tx.MoneyOf(p).Total()
	p.ShowsAccount = p.ShowsAccount && !balance.IsZero()
	p.ShowsDebt = p.ShowsAccount && balance.IsNegative() && !p.Has(registry.ItemOpen)
}

// addRefund sets money aside to be paid back. The caller writes the request.
func addRefund(ctx *core.Context, p *registry.PaymentRequest, amount money.Amount) {
	if p.CustomerNumber == 0 {
		p.AddCreditNote(amount.Minor())
	} else if !amount.IsZero() {
		book(ctx, p, store.LedgerCustomerRefund, store.CustomerMoney{Refund: amount})
		cancelDebts(ctx, p)
	}
}

// CountPayment implements billing.Customers. The next tick spends the money.
func (Customers) CountPayment(ctx *core.Context, row *store.LedgerRow, quoted billing.Quoted, isUndoing bool) {
	p, found := ctx.Tx().PaymentRequest(row.Request)
	if !found {
		return
	}
	if p.CustomerNumber == 0 {
		countOnRequest(ctx, p, row, isUndoing)
		return
	}
	amount, change := billing.PaidIn(row), store.CustomerMoney{}
	switch {
	case quoted.IsMistake && amount.IsNegative() && ctx.Has(registry.LevelMistakenDebt):
		takeBackAssignment(ctx, p, row)
		checkSoon(ctx, p)
		return
	case isUndoing:
	case amount.IsPositive():
		asked := markWanted(ctx, p, quoted, row)
		amount = amount.Minus(payDebts(ctx, p, quoted, amount.Minus(asked)))
		p, _ = ctx.Tx().PaymentRequest(row.Request)
	default: // a repayment
		change.Refund = money.Max(amount, ctx.Tx().MoneyOf(p).Refund.Neg())
	}
	change.Credit, p.HasNewPayment = amount.Minus(change.Refund), p.HasNewPayment || amount.IsPositive()
	book(ctx, p, store.LedgerCustomerPayment, change)
	checkSoon(ctx, p)
}

// markWanted marks the names of a paid request, and of the others of its account that the payment quotes.
// A part of the amount that staff have assigned to one name marks only that, as does money for a name's debt.
// It returns what was asked for those names.
func markWanted(ctx *core.Context, paid *registry.PaymentRequest, quoted billing.Quoted, payment *store.LedgerRow) (asked money.Amount) {
	amount := billing.PaidIn(payment)
	isForOneName := quoted.Name != "" && (amount.Less(money.Of(paid.AskedMinor)) || paid.DebtMinor > 0 && isSoldBy(paid, quoted.Name))
	var requests []*registry.PaymentRequest
	var wanted []*registry.PaymentItem
	prices := map[string]money.Amount{}
	for _, reference := range append([]string{paid.Reference}, quoted.References...) {
		old, found := ctx.Tx().PaymentRequest(reference)
		if !found || old.CustomerNumber != paid.CustomerNumber || old.Currency != paid.Currency {
			continue
		}
		reopenOrder(ctx, old, payment)
		eachPresentItem(ctx, old, func(p *registry.PaymentRequest, name registry.DomainName) {
			if isForOneName && quoted.Name != name {
				return
			}
			at := slices.IndexFunc(requests, func(known *registry.PaymentRequest) bool { return known.Reference == p.Reference })
			if at < 0 {
				at, requests = len(requests), append(requests, p)
			}
			if item := itemFor(requests[at], name); !slices.Contains(wanted, item) {
				wanted, prices[p.Reference] = append(wanted, item), prices[p.Reference].Plus(money.Of(item.GrossMinor))
			}
		})
	}
	for _, p := range requests {
		asked = asked.Plus(money.Min(money.Of(p.AskedMinor), prices[p.Reference]))
	}
	for _, item := range wanted {
		if ctx.Has(registry.LevelBankDay) {
			notePaidOn(item, bankDayOf(ctx.Read(), payment), !amount.Less(asked))
		}
		if item.Want, item.Refusal = max(item.Want, registry.WantQuoted), 0; !amount.Less(asked) {
			item.Want = registry.WantPaid
		}
	}
	for _, p := range requests {
		p.HasNewPayment = true
		ctx.Tx().PutPaymentRequest(p)
	}
	return asked
}

// eachPresentItem calls fn for those names of a request of any year that are still its customer's,
// each with the request that is open for it now. It makes one for those that expire soon and have none.
func eachPresentItem(ctx *core.Context, old *registry.PaymentRequest, fn func(*registry.PaymentRequest, registry.DomainName)) {
	tx := ctx.Read()
	var unasked unaskedNames
	for _, item := range old.Items {
		d, found := tx.Domain(item.Name)
		if isForSale(tx, old, &item) {
			fn(old, item.Name)
		} else if !found || tx.CustomerOf(d.Registrant) != old.CustomerNumber || currencyOf(ctx, d) != old.Currency {
			continue
		} else if open := OpenRequestOf(tx, d); open != nil {
			fn(open, d.Name)
		} else if d, next := payableItem(tx, d.Name); d != nil && d.ExpiresAt.Before(policy.AddDays(ctx.Now(), earlyPaymentDays)) {
			unasked.add(ctx, d, next)
		}
	}
	for _, group := range unasked {
		p := offer(ctx, group.first, group.items)
		for _, item := range p.Items {
			fn(p, item.Name)
		}
	}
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
