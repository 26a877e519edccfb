package house

import (
	"slices"

	"cadastre/fsm/billing"
	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// Below registry.LevelCustomers, money lies on payment requests, and moves between the requests of a contact.

// maxCreditSources bounds the requests whose credit one sale uses, and the open requests that new credit is tried on.
const maxCreditSources = 20

// standingByOwnMoney is StandingOf for a request without a customer's number.
func standingByOwnMoney(tx *store.ReadTx, p *registry.PaymentRequest) (s Standing) {
	s.Balance = money.Of(p.BalanceMinor())
	for _, item := range p.Items {
		if isForSale(tx, p, &item) {
			s.Items = append(s.Items, item)
			s.Price = s.Price.Plus(money.Of(item.GrossMinor))
		}
	}
	if len(s.Items) == 0 {
		return Standing{Due: s.Balance.Neg().AtLeastZero(), Balance: s.Balance}
	}
	s.Due = s.Price.Minus(money.Of(p.SpendableMinor()))
	for _, source := range creditFor(tx, p) {
		s.Due = s.Due.Minus(money.Of(source.SpendableMinor()))
	}
	s.Due = s.Due.AtLeastZero()
	return s
}

// hasOwnMoney reports whether a request can pay for its open items without credit.
func hasOwnMoney(p *registry.PaymentRequest) bool {
	return !money.Of(p.SpendableMinor()).Less(money.Of(p.SumMinor(registry.ItemOpen)))
}

// creditFor returns the other requests of the same contact whose credit p may use.
func creditFor(tx *store.ReadTx, p *registry.PaymentRequest) []*registry.PaymentRequest {
	isUsable := func(source *registry.PaymentRequest) bool {
		return source.Reference != p.Reference && !hasFormerMoney(tx, source)
	}
	return tx.PaymentRequestsIf(store.CreditOf(p.Customer, p.Currency), maxCreditSources, isUsable)
}

// countOnRequest is CountPayment for a request without a customer's number.
func countOnRequest(ctx *core.Context, p *registry.PaymentRequest, row *store.LedgerRow, isUndoing bool) {
	addPayment(ctx, p, row, isUndoing)
	p.HasNewPayment = p.HasNewPayment || billing.PaidIn(row).IsPositive()
	checkSoon(ctx, p)
}

// moveMoney gives p up to an amount from other requests of its customer. The caller writes p.
func moveMoney(ctx *core.Context, p *registry.PaymentRequest, amount money.Amount, sources []*registry.PaymentRequest) {
	for _, source := range sources {
		if moved := money.Min(money.Of(source.SpendableMinor()), amount); moved.IsPositive() {
			shiftBalance(source, p, moved)
			amount = amount.Minus(moved)
			ctx.Tx().PutPaymentRequest(source)
		}
	}
}

// shiftBalance moves an amount from the balance of one request to the balance of another. The caller writes both.
func shiftBalance(from, to *registry.PaymentRequest, amount money.Amount) {
	from.MovedMinor = money.Of(from.MovedMinor).Minus(amount).Minor()
	to.MovedMinor = money.Of(to.MovedMinor).Plus(amount).Minor()
}

func spendableOf(requests []*registry.PaymentRequest) (amount money.Amount) {
	for _, p := range requests {
		amount = amount.Plus(money.Of(p.SpendableMinor()))
	}
	return amount
}

// partPaymentsFor returns the requests that hold the customer's credit, and the listed requests whose payments are
// too small to buy anything there. It reports whether all this money adds up to what p lacks.
func partPaymentsFor(
	ctx *core.Context, p *registry.PaymentRequest, lists ...store.RequestList,
) (sources []*registry.PaymentRequest, isEnough bool) {
	sources = unspentFor(ctx, p, lists...)
	return sources, !spendableOf(sources).Less(lackingAmount(p))
}

// lackingAmount returns the price of a request's open items, less the money that lies on the request.
func lackingAmount(p *registry.PaymentRequest) money.Amount {
	return money.Of(p.SumMinor(registry.ItemOpen)).Minus(money.Of(p.SpendableMinor()))
}

// cover gives p what it lacks from the sources. The caller writes p.
func cover(ctx *core.Context, p *registry.PaymentRequest, sources []*registry.PaymentRequest) {
	moveMoney(ctx, p, lackingAmount(p), sources)
}

// unspentFor returns the other requests whose money p can use: the listed requests with a part payment, and the
// requests with credit.
func unspentFor(ctx *core.Context, p *registry.PaymentRequest, lists ...store.RequestList) []*registry.PaymentRequest {
	isSeen := map[string]bool{p.Reference: true}
	hasPartPayment := func(other *registry.PaymentRequest) bool {
		hasSamePayer := other.Customer == p.Customer && other.Currency == p.Currency
		if isSeen[other.Reference] || !hasSamePayer || other.SpendableMinor() <= 0 {
			return false
		}
		isSeen[other.Reference] = true
		ctx.AddWork(len(other.Items))
		return !StandingOf(ctx.Read(), other).IsCovered() && !wasLastPaidByFormerPerson(ctx.Read(), other)
	}
	var sources []*registry.PaymentRequest
	for _, list := range lists {
		sources = append(sources, ctx.Tx().PaymentRequestsIf(list, maxCreditSources, hasPartPayment)...)
	}
	return append(sources, creditFor(ctx.Read(), p)...)
}

// settleDebts sets the customer's credit notes against a debt of p. It then sets the credit notes and the credit of p
// against the customer's other debts, before that money is paid back or buys anything else. The caller writes p.
func settleDebts(ctx *core.Context, p *registry.PaymentRequest) {
	tx := ctx.Read()
	if p.BalanceMinor() < 0 {
		for _, source := range ofSamePerson(tx, p, store.RefundsOf(p.Customer, p.Currency)) {
			if cancelDebt(p, source) {
				checkSoon(ctx, source)
			}
		}
	}
	if p.CreditedRefundMinor() > 0 {
		for _, debt := range ofSamePerson(tx, p, store.DebtsOf(p.Customer, p.Currency)) {
			if cancelDebt(debt, p) {
				checkSoon(ctx, debt)
			}
		}
	}
	if p.Has(registry.ItemOpen) || p.SpendableMinor() <= 0 || hasFormerMoney(tx, p) {
		return
	}
	isOfPresentPerson := func(debt *registry.PaymentRequest) bool {
		return debt.Reference != p.Reference && !IsOfFormerPerson(tx, debt)
	}
	for _, debt := range tx.PaymentRequestsIf(store.DebtsOf(p.Customer, p.Currency), maxCreditSources, isOfPresentPerson) {
		if p.SpendableMinor() > 0 {
			moveMoney(ctx, debt, money.Of(debt.BalanceMinor()).Neg(), []*registry.PaymentRequest{p})
			checkSoon(ctx, debt)
		}
	}
}

// offerCredit has the next tick sell the customer's open requests that the credit of p now covers. It reports
// whether any of these requests will use the credit.
func offerCredit(ctx *core.Context, p *registry.PaymentRequest) (isUsed bool) {
	for _, other := range ctx.Tx().PaymentRequests(store.OpenRequestsOf(p.Customer), maxCreditSources) {
		ctx.AddWork(len(other.Items))
		standing := StandingOf(ctx.Read(), other)
		if other.Currency != p.Currency || !standing.IsCovered() {
			continue
		}
		checkSoon(ctx, other)
		willBeSold := func(i registry.PaymentItem) bool { return !givesWay(ctx, other, &i) }
		isUsed = isUsed || slices.ContainsFunc(standing.Items, willBeSold)
	}
	return isUsed
}
