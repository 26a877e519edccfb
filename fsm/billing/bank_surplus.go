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
	// more money, the full price in spite of credit, or a debt, which every open request shows. It matters
	// only in logs of level 12.
	MayPayTwice bool
	// Others are the customer's other requests that ask for money, the oldest first. There are none if the
	// payment has no surplus.
	Others []OtherRequest
	// Named are the requests of other customers for the names in the text of a payment with a surplus.
	Named []OtherRequest
}

// OtherRequest is an open request that a payment does not quote.
type OtherRequest struct {
	Reference string
	// Name is set for another customer's request. The payment can then be only for this name.
	Name registry.DomainName
	// Due is what the request asks of money that the bank had on the payment's day.
	Due money.Amount
	// IsAlternative is set if the request shares a name with a quoted one, so that nobody pays both.
	IsAlternative bool
	// IsRestore is set if it has a name that was deleted before the payment's day.
	IsRestore bool
	// IsLater is set if its names were not asked for until after the payment's day.
	IsLater bool
}

// PaidBy returns the other requests if a payment of the amount is exactly for all of them, and otherwise nil. Restores
// are no part of that sum, since a customer may have given up the deleted names.
//
// For example, a customer pays 36.30 for three years of one name. That is also the sum of its request for 12.10 and
// of a restore for 24.20, which nobody has asked for.
func (c Choice) PaidBy(tx *store.ReadTx, amount money.Amount) []OtherRequest {
	all := slices.DeleteFunc(slices.Clone(c.Others), func(other OtherRequest) bool { return other.IsAlternative })
	if c.paysRestoresAtLevel12(tx, all, amount) {
		return all
	}
	withoutRestores := slices.DeleteFunc(all, func(other OtherRequest) bool { return other.IsRestore })
	if c.isSumWith(tx, withoutRestores, amount) {
		return withoutRestores
	}
	return nil
}

// isSumWith reports whether an amount is what the quoted names and the other requests need together. A sum with a
// request that the payer did not have yet is chance, and does not count.
func (c Choice) isSumWith(tx *store.ReadTx, others []OtherRequest, amount money.Amount) bool {
	sum := c.Needed
	for _, other := range others {
		if other.IsLater && tx.FeatureLevel() >= registry.LevelSumPaysAll {
			return false
		}
		sum = sum.Plus(other.Due)
	}
	return sum == amount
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
	isPaidInFile := func(other OtherRequest) bool { return im.isQuoted[other.Reference] }
	isCovered := func(other OtherRequest) bool { return !surplus.Less(other.Due) }
	choice.Others = slices.DeleteFunc(choice.Others, isPaidInFile)
	mayBeForOthers := slices.ContainsFunc(choice.Named, isCovered)
	if !mayBeForOthers && !slices.ContainsFunc(choice.Others, isCovered) {
		return ""
	}
	if choice.Needed.IsPositive() {
		p.Shares = []store.BankShare{{PaidFor: p.PaidFor(), Amount: choice.Needed}}
	}
	paid := choice.PaidBy(im.tx, p.Amount)
	if mayBeForOthers || len(paid) == 0 || len(paid) >= maxShares {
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
