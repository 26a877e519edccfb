package billing

import (
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// Customers is what the books need to know of direct customers, whose money is on the house
// registrar's account.
type Customers interface {
	// Repayable returns how much of a request's money can be paid back.
	Repayable(tx *store.ReadTx, p *registry.PaymentRequest) money.Amount
	// JoinsFormerMoney reports whether a new payment would lie on a request beside money of a former
	// person.
	JoinsFormerMoney(tx *store.ReadTx, p *registry.PaymentRequest, amount money.Amount) bool
	// CountPayment adds a payment that is about to be posted to its request. isUndoing is set if it
	// undoes another.
	CountPayment(ctx *core.Context, row *store.LedgerRow, isUndoing bool)
	// Credit completes and issues the credit note for a customer's invoice, and the row that books it.
	Credit(ctx *core.Context, books *store.Books, invoice, note *store.Invoice, row *store.LedgerRow) error
	// Recover enters a customer's document again that a restore has lost.
	Recover(ctx *core.Context, books *store.Books, invoice *store.Invoice, c *fsmpb.RecoveredInvoice)
}

// payer is whose money a payment is: a registrar's, or that of a direct customer on the house
// registrar's account.
type payer struct {
	*registry.Registrar
	// request is nil for a registrar's own money.
	request *registry.PaymentRequest
	// customers may be nil where a registrar can only pay in.
	customers Customers
}

// payerNamed finds a payer by the id of a registrar or by the reference of a request, which is too
// long for an id.
func payerNamed(tx *store.ReadTx, customers Customers, name string) (payer, error) {
	id := registry.RegistrarID(name)
	request, isRequest := tx.PaymentRequest(name)
	if isRequest {
		id = request.Registrar
	}
	if registrar, found := tx.Registrar(id); found {
		return payer{registrar, request, customers}, nil
	}
	if registry.IsRequestReference(name) {
		return payer{}, core.Refuse(registry.CodeObjectDoesNotExist, "reference", name, "there is no such payment request; see: cadastre billing requests")
	}
	return payer{}, core.Refuse(registry.CodeObjectDoesNotExist, "registrar", name, "there is no such registrar; see: cadastre registrar list")
}

// reference is that of the request, "" for a registrar.
func (p payer) reference() string {
	if p.request == nil {
		return ""
	}
	return p.request.Reference
}

// name is the inverse of payerNamed.
func (p payer) name() registry.RegistrarID {
	if p.request == nil {
		return p.ID
	}
	return registry.RegistrarID(p.request.Reference)
}

// requireAccount returns the account that takes the payer's money in a currency, which may be left
// out.
func (p payer) requireAccount(currency string) (registry.Account, error) {
	if p.request == nil {
		return p.RequireAccount(currency)
	}
	if currency != "" && currency != p.request.Currency {
		return registry.Account{}, core.Refuse(registry.CodeBilling, "currency", currency, "the payment request is in %s", p.request.Currency)
	}
	return p.RequireAccount(p.request.Currency)
}

// requireBookable refuses what staff cannot book for a request.
func (p payer) requireBookable(tx *store.ReadTx, kind, invoice string, amount money.Amount) error {
	switch {
	case p.request == nil:
	case kind == BookFee, kind == BookCredit && invoice == "":
		return core.Refuse(registry.CodeParameterPolicy, "kind", kind, "a payment request takes payments, repayments, their reversals, and credit notes for its invoices")
	case kind == BookPayment && amount.IsNegative() && amount.Neg().Greater(p.customers.Repayable(tx, p.request)):
		return core.Refuse(registry.CodeParameterRange, "amount", amount.Format(p.request.Currency),
			"only %s of this request has bought nothing and can be paid back; to give back more, credit its invoice first",
			p.customers.Repayable(tx, p.request).AtLeastZero().FormatWithCurrency(p.request.Currency))
	case kind == BookPayment:
		return p.requireRoomForPayment(tx, amount)
	}
	return nil
}

func (p payer) joinsFormerMoney(tx *store.ReadTx, amount money.Amount) bool {
	return p.request != nil && p.customers.JoinsFormerMoney(tx, p.request, amount)
}

// requireRoomForPayment refuses a new payment by joinsFormerMoney.
func (p payer) requireRoomForPayment(tx *store.ReadTx, amount money.Amount) error {
	if amount.IsNegative() || !p.joinsFormerMoney(tx, amount) {
		return nil
	}
	return core.Refuse(registry.CodeStatusProhibits, "reference", p.reference(),
		"the request has %s from before the contact got another name and e-mail address; pay that back first, "+
			"or book this payment on another request of the contact, which you can make with: cadastre billing request NAME",
		registry.FormatMoney(p.request.BalanceMinor(), p.request.Currency))
}
