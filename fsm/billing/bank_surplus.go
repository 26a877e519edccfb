package billing

import (
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// The surplus of a customer's payment is what the requests that it quotes do not need.

// Choice is what a customer's payment could be for.
type Choice struct {
	// Needed is what the quoted names and debts need.
	Needed money.Amount
	// MayPayTwice is set if the payer may have counted something that Needed does not: a quoted name that needs no
	// more money, the full price in spite of credit, or a debt, which every open request shows.
	MayPayTwice bool
	// Others are the customer's other requests that ask for money, the oldest first. There are none if the
	// payment has no surplus, or repeats the payment of a finished request.
	Others []OtherRequest
}

// OtherRequest is an open request that a payment does not quote.
type OtherRequest struct {
	Reference string
	// Due is what the request asks of money that the bank had on the payment's day.
	Due money.Amount
	// IsAlternative is set if the request shares a name with a quoted one, so that nobody pays both.
	IsAlternative bool
	// IsRestore is set if it has a name that was deleted before the payment's day.
	IsRestore bool
	// IsLater is set if its names were not asked for until after the payment's day.
	IsLater bool
}

// PaidBy returns the other requests if a payment of the amount is exactly for all of them, and otherwise nil.
// A customer may have given up their deleted names, so the sum without the restores counts too. All restores have one
// price, so money that may be paid twice pays none of them. A sum with a request that the payer did not have is chance.
//
// For example, a restore for 72.60 is paid, and the customer pays it again together with an order for 12.10. That
// is also the sum of the order and of the restore of another name, which nobody has asked for.
func (c Choice) PaidBy(tx *store.ReadTx, amount money.Amount) []OtherRequest {
	sumPaysAll := tx.FeatureLevel() >= registry.LevelSumPaysAll
	isExact := func(others []OtherRequest) bool {
		sum := c.Needed
		for _, other := range others {
			if other.IsLater && sumPaysAll {
				return false
			}
			sum = sum.Plus(other.Due)
		}
		return sum == amount
	}
	all := slices.DeleteFunc(slices.Clone(c.Others), func(other OtherRequest) bool { return other.IsAlternative })
	if sumPaysAll && !c.MayPayTwice && isExact(all) {
		return all
	}
	withoutRestores := slices.DeleteFunc(all, func(other OtherRequest) bool { return other.IsRestore })
	if isExact(withoutRestores) {
		return withoutRestores
	}
	return nil
}

// noteQuotes remembers the requests that a new payment of the file quotes.
func (im *bankImport) noteQuotes(given *fsmpb.BankPayment) {
	for _, reference := range given.GetCreditorReferences() {
		im.isQuoted[reference] = true
	}
}

// divideSurplus plans the shares of a customer's payment that has no other doubt, and returns why its rest has to
// wait, or "". A payment without shares and without a doubt is booked whole, so that any surplus is credit.
//
// For example, a customer has three requests of 12.10, and quotes one. A payment of 36.30 pays all three. One of 20.00
// pays the quoted request, and leaves a credit of 7.90. One of 24.20 pays the quoted request, and 12.10 wait.
func (im *bankImport) divideSurplus(p *store.BankPayment) store.BankDoubt {
	if p.Customer == 0 || im.tx.FeatureLevel() < registry.LevelSurplusWaits {
		return ""
	}
	choice := im.customers.ChoiceFor(im.tx, p)
	surplus := p.Amount.Minus(choice.Needed)
	choice.Others = slices.DeleteFunc(choice.Others, func(other OtherRequest) bool { return im.isQuoted[other.Reference] })
	if !slices.ContainsFunc(choice.Others, func(other OtherRequest) bool { return !surplus.Less(other.Due) }) {
		return ""
	}
	if choice.Needed.IsPositive() {
		p.Shares = []store.BankShare{{PaidFor: p.PaidFor(), Amount: choice.Needed}}
	}
	paid := choice.PaidBy(im.tx, p.Amount)
	if len(paid) == 0 || len(paid) >= maxShares {
		return store.DoubtSurplus
	}
	for _, other := range paid {
		p.Shares = append(p.Shares, store.BankShare{PaidFor: registry.RegistrarID(other.Reference), Amount: other.Due})
	}
	return ""
}

// WaitingSurpluses returns the payments whose surplus waits, and that pass a filter.
func WaitingSurpluses(tx *store.ReadTx, passes func(*store.BankPayment) bool) (payments []*store.BankPayment) {
	tx.BankPaymentsAfter(0, true, func(p *store.BankPayment) bool {
		if p.Doubt == store.DoubtSurplus && passes(p) {
			payments = append(payments, p)
		}
		return true
	})
	return payments
}
