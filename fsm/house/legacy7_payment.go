package house

import (
	"slices"

	"cadastre/fsm/billing"
	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// Below registry.LevelCustomers, money lies on payment requests, and moves between those of a contact.

// maxCreditSources bounds the requests whose credit one sale uses, and the open ones that new credit is tried on.
const maxCreditSources = 20

// standingByOwnMoney is StandingOf for a request without a customer's number.
func standingByOwnMoney(tx *store.ReadTx, p *registry.PaymentRequest) (s Standing) {
	s.Balance = money.Of(p.BalanceMinor())
	for _, item := range p.Items {
		if isForSale(tx, p, &item) {
			s.Items, s.Price = append(s.Items, item), s.Price.Plus(money.Of(item.GrossMinor))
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

func creditFor(tx *store.ReadTx, p *registry.PaymentRequest) []*registry.PaymentRequest {
	return tx.PaymentRequestsIf(store.CreditOf(p.Customer, p.Currency), maxCreditSources, func(source *registry.PaymentRequest) bool {
		return source.Reference != p.Reference && !hasFormerMoney(tx, source)
	})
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
			source.MovedMinor, p.MovedMinor, amount = money.Of(source.MovedMinor).Minus(moved).Minor(), money.Of(p.MovedMinor).Plus(moved).Minor(), amount.Minus(moved)
			ctx.Tx().PutPaymentRequest(source)
		}
	}
}

func spendableOf(requests []*registry.PaymentRequest) (amount money.Amount) {
	for _, p := range requests {
		amount = amount.Plus(money.Of(p.SpendableMinor()))
	}
	return amount
}

// partPaymentsFor returns the customer's credit and her payments on the listed requests, which are too
// small to buy anything there. It reports whether they add up to what p lacks.
func partPaymentsFor(ctx *core.Context, p *registry.PaymentRequest, lists ...store.RequestList) (sources []*registry.PaymentRequest, isEnough bool) {
	sources = unspentFor(ctx, p, lists...)
	return sources, !spendableOf(sources).Less(lackingAmount(p))
}

func lackingAmount(p *registry.PaymentRequest) money.Amount {
	return money.Of(p.SumMinor(registry.ItemOpen)).Minus(money.Of(p.SpendableMinor()))
}

// cover gives p what it lacks from the sources. The caller writes p.
func cover(ctx *core.Context, p *registry.PaymentRequest, sources []*registry.PaymentRequest) {
	moveMoney(ctx, p, lackingAmount(p), sources)
}

// unspentFor returns the other requests whose money p can have: the listed ones with a part payment, and those with credit.
func unspentFor(ctx *core.Context, p *registry.PaymentRequest, lists ...store.RequestList) []*registry.PaymentRequest {
	var sources []*registry.PaymentRequest
	isSeen := map[string]bool{p.Reference: true}
	for _, list := range lists {
		sources = append(sources, ctx.Tx().PaymentRequestsIf(list, maxCreditSources, func(other *registry.PaymentRequest) bool {
			if isSeen[other.Reference] || other.Customer != p.Customer || other.Currency != p.Currency || other.SpendableMinor() <= 0 {
				return false
			}
			isSeen[other.Reference] = true
			ctx.AddWork(len(other.Items))
			return !StandingOf(ctx.Read(), other).IsCovered() && !wasLastPaidByFormerPerson(ctx.Read(), other)
		})...)
	}
	return append(sources, creditFor(ctx.Read(), p)...)
}

// settleDebts sets the credit notes and the credit of p against what its customer owes, before they are paid back
// or buy anything else, and her credit notes against a debt of p. The caller writes p.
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
	isHers := func(debt *registry.PaymentRequest) bool {
		return debt.Reference != p.Reference && !IsOfFormerPerson(tx, debt)
	}
	for _, debt := range tx.PaymentRequestsIf(store.DebtsOf(p.Customer, p.Currency), maxCreditSources, isHers) {
		if p.SpendableMinor() > 0 {
			moveMoney(ctx, debt, money.Of(debt.BalanceMinor()).Neg(), []*registry.PaymentRequest{p})
			checkSoon(ctx, debt)
		}
	}
}

// offerCredit has the customer's open requests sold that the credit of p now covers. It reports whether there is any.
func offerCredit(ctx *core.Context, p *registry.PaymentRequest) (isUsed bool) {
	for _, other := range ctx.Tx().PaymentRequests(store.OpenRequestsOf(p.Customer), maxCreditSources) {
		ctx.AddWork(len(other.Items))
		if standing := StandingOf(ctx.Read(), other); other.Currency == p.Currency && standing.IsCovered() {
			checkSoon(ctx, other)
			isUsed = isUsed || slices.ContainsFunc(standing.Items, func(i registry.PaymentItem) bool { return !givesWay(ctx, other, &i) })
		}
	}
	return isUsed
}
