package billing

import (
	"fmt"
	"slices"

	"cadastre/fsm/core"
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
	// Others are the customer's other requests that ask for money, the oldest first. There are none if the
	// payment has no surplus, or repeats the payment of a finished request.
	Others []OtherRequest
}

// OtherRequest is an open request that a payment does not quote.
type OtherRequest struct {
	Reference string
	// Due is what the request asks of money that the bank had on the payment's day.
	Due money.Amount
	// IsInSum is set if a customer who pays all their requests can be taken to mean this one. A restore is not.
	IsInSum bool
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
	others := slices.DeleteFunc(choice.Others, func(other OtherRequest) bool { return im.isQuoted[other.Reference] })
	if !slices.ContainsFunc(others, func(other OtherRequest) bool { return !surplus.Less(other.Due) }) {
		return ""
	}
	if choice.Needed.IsPositive() {
		p.Shares = []store.BankShare{{PaidFor: p.PaidFor(), Amount: choice.Needed}}
	}
	var shares []store.BankShare
	var sum money.Amount
	for _, other := range others {
		if other.IsInSum {
			shares = append(shares, store.BankShare{PaidFor: registry.RegistrarID(other.Reference), Amount: other.Due})
			sum = sum.Plus(other.Due)
		}
	}
	if sum != surplus || len(shares) >= maxShares {
		return store.DoubtSurplus
	}
	p.Shares = append(p.Shares, shares...)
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

// IsReturnOf reports whether a debit may take back the whole of a payment, supposing that it is for that payer.
func IsReturnOf(debit, p *store.BankPayment) bool {
	return debit.Currency == p.Currency && debit.Amount == p.Amount.Neg() && !debit.Day.Before(p.Day)
}

// requireSurplusBooked refuses to take a returned payment from a customer who has got only a part of it.
func requireSurplusBooked(tx *store.ReadTx, debit *store.BankPayment, to part) error {
	request, found := tx.PaymentRequest(string(to.payer))
	if !found || !debit.Amount.IsNegative() {
		return nil
	}
	isReturned := func(p *store.BankPayment) bool { return p.Customer == request.CustomerNumber && IsReturnOf(debit, p) }
	returned := WaitingSurpluses(tx, isReturned)
	if len(returned) == 0 {
		return nil
	}
	return core.Refuse(registry.CodeStatusProhibits, "payment", fmt.Sprint(debit.Number),
		"it takes back payment %d, whose surplus the customer has not got; first run: cadastre billing assign %[1]d %s",
		returned[0].Number, returned[0].Request)
}
