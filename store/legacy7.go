package store

import (
	"time"

	"cadastre/registry"
)

// Below registry.LevelCustomers, a customer is a contact, and the customer's money is recorded on
// the payment requests to that contact.

// OpenRequestsOf is OpenRequests for one customer.
func OpenRequestsOf(customer registry.ROID) RequestList { return RequestList("d" + customer + "\x00") }

// CreditOf lists the requests of a customer that have money left and nothing open.
func CreditOf(customer registry.ROID, currency string) RequestList {
	return RequestList("k" + string(customer) + "\x00" + currency + "\x00")
}

// PartPaidOf lists the open requests of a customer that have money, in the order of OpenRequests.
func PartPaidOf(customer registry.ROID) RequestList { return RequestList("p" + customer + "\x00") }

// DebtsOf lists the requests of a customer whose balance is negative.
func DebtsOf(customer registry.ROID, currency string) RequestList {
	return RequestList("g" + string(customer) + "\x00" + currency + "\x00")
}

// RefundsOf lists the requests of a customer on which the money of a credit note waits to be paid back.
func RefundsOf(customer registry.ROID, currency string) RequestList {
	return RequestList("r" + string(customer) + "\x00" + currency + "\x00")
}

// addListsOfMoney calls add for the lists that depend on the money on a request. first is the
// earliest expiry among the request's open items.
func addListsOfMoney(p *registry.PaymentRequest, first time.Time, add func(isOn bool, list RequestList, order int64)) {
	created := p.CreatedAt.UnixMilli()
	isOpen := p.Has(registry.ItemOpen)
	hasCustomer := p.Customer != ""
	add(p.BalanceMinor() < 0, OpenRequests, 0)
	add(isOpen && p.BalanceMinor() >= 0, OpenRequests, first.UnixMilli())
	add(p.BalanceMinor() != 0, RequestsWithMoney, created)
	add(hasCustomer && isOpen, OpenRequestsOf(p.Customer), first.UnixMilli())
	add(hasCustomer && isOpen && p.SpendableMinor() > 0, PartPaidOf(p.Customer), first.UnixMilli())
	add(hasCustomer && !isOpen && p.SpendableMinor() > 0, CreditOf(p.Customer, p.Currency), created)
	add(hasCustomer && p.BalanceMinor() < 0, DebtsOf(p.Customer, p.Currency), created)
	add(hasCustomer && p.CreditedRefundMinor() > 0, RefundsOf(p.Customer, p.Currency), created)
}

// TaskCarryOver moves the money on payment requests from before registry.LevelCustomers to
// accounts, after the level was raised.
const TaskCarryOver TaskKind = 238

// EachReferenceAfter calls fn for the references of all payment requests in order, until it returns false.
func (tx *ReadTx) EachReferenceAfter(after string, fn func(reference string) bool) {
	tx.scan(tablePaymentRequest.key(), append(tablePaymentRequest.key().tail(after), 0), func(rest, _ []byte) bool { return fn(string(rest)) })
}
