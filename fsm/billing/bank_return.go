package billing

import (
	"fmt"

	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// A payment that the bank returns takes no more from a customer than they have got of it.

// returnMonths is how long after a payment SEPA lets it be recalled.
const returnMonths = 13

// IsReturnOf reports whether a debit may take back the whole of a payment, supposing that it is for that payer.
func IsReturnOf(debit, p *store.BankPayment) bool {
	return debit.Currency == p.Currency && debit.Amount == p.Amount.Neg() && !debit.Day.Before(p.Day)
}

// AssignedPart returns how much of a payment is booked if staff assign it to a payer. That is all that is left of
// it, unless it returns a customer's payment that was not wholly booked to them. It refuses if that leaves nothing.
//
// For example, a customer pays 60.00 for a renewal of 24.20, and staff dismiss the surplus. The return of the 60.00
// takes 24.20 from the customer, and its other 35.80 wait to be dismissed too.
func AssignedPart(tx *store.ReadTx, debit *store.BankPayment, payer registry.RegistrarID) (money.Amount, error) {
	request, found := tx.PaymentRequest(string(payer))
	if !found || !debit.Amount.IsNegative() || tx.FeatureLevel() < registry.LevelReturnOfBooked {
		return debit.Rest(), nil
	}
	returned := returnedPayment(tx, debit, request)
	if returned == nil {
		return debit.Rest(), nil
	}
	left := bookedTo(tx, returned, request).Plus(bookedTo(tx, debit, request))
	if !left.IsPositive() {
		return money.Amount{}, core.Refuse(registry.CodeStatusProhibits, "payment", fmt.Sprint(debit.Number),
			"it returns payment %d, of which the customer has nothing, so dismiss it; "+
				"if it is for other money, give its amount to: cadastre billing divide %d", returned.Number, debit.Number)
	}
	return money.Max(debit.Rest(), left.Neg()), nil
}

// returnedPayment returns the latest payment of a request's customer that a debit may take back, or nil. The money
// of a duplicate is booked elsewhere.
func returnedPayment(tx *store.ReadTx, debit *store.BankPayment, request *registry.PaymentRequest) *store.BankPayment {
	first := debit.Day.AddDate(0, -returnMonths, 0)
	for day := debit.Day; !day.Before(first); day = day.AddDate(0, 0, -1) {
		for _, p := range tx.BankPaymentsOn(debit.Currency, day) {
			isCopy := p.Doubt == store.DoubtDuplicate && p.Row == 0
			if !IsReturnOf(debit, p) || isCopy {
				continue
			}
			if isOfSameCustomer(tx, p.Request, request) || bookedTo(tx, p, request).IsPositive() {
				return p
			}
		}
	}
	return nil
}

// bookedTo returns how much of a payment is booked to the customer of a request.
func bookedTo(tx *store.ReadTx, p *store.BankPayment, request *registry.PaymentRequest) (sum money.Amount) {
	for _, share := range p.Bookings() {
		if isOfSameCustomer(tx, string(share.PaidFor), request) {
			sum = sum.Plus(share.Amount)
		}
	}
	return sum
}

func isOfSameCustomer(tx *store.ReadTx, reference string, request *registry.PaymentRequest) bool {
	other, found := tx.PaymentRequest(reference)
	return found && other.CustomerNumber == request.CustomerNumber
}
