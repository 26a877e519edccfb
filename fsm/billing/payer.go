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
	moneyOnRequests
	// CountPayment adds a payment that is about to be posted to the account of its request's customer.
	// isUndoing is set if the payment undoes another payment.
	CountPayment(ctx *core.Context, row *store.LedgerRow, quoted Quoted, isUndoing bool)
	// RequestFor returns the reference of the request that money for a name goes to: the name's open
	// request, or a request with a debt for the name, or else a new request, which the amount must cover.
	RequestFor(ctx *core.Context, name registry.DomainName, amount money.Amount) (string, error)
	// ChoiceFor returns what a new payment to a customer's request needs for the names that it quotes, and
	// which other requests its surplus could be for.
	ChoiceFor(tx *store.ReadTx, p *store.BankPayment) Choice
	// TellOfSurplus asks the customer what the surplus of a payment is for.
	TellOfSurplus(ctx *core.Context, p *store.BankPayment)
	// Credit completes and issues the credit note for a customer's invoice, and the row that books it.
	Credit(ctx *core.Context, books *store.Books, invoice, note *store.Invoice, row *store.LedgerRow) error
	// Recover enters a customer's document again that a restore has lost.
	Recover(ctx *core.Context, books *store.Books, invoice *store.Invoice, c *fsmpb.RecoveredInvoice)
}

// Quoted is what a customer's payment says beyond the request to which it is booked.
type Quoted struct {
	// References has the references of all requests that the payment quotes, if it quotes several.
	References []string
	// Name is set if staff have assigned the payment to one domain name.
	Name registry.DomainName
	// IsMistake is set if the row takes back a wrong booking of staff, so that it says nothing about the customer.
	IsMistake bool
}

// payer is the owner of a payment's money. This is a registrar, or a direct customer whose money is on
// the house registrar's account.
type payer struct {
	*registry.Registrar
	// request is nil for a registrar's own money.
	request *registry.PaymentRequest
	quoted  Quoted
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
		return payer{Registrar: registrar, request: request, customers: customers}, nil
	}
	if registry.IsRequestReference(name) {
		return payer{}, core.Refuse(registry.CodeObjectDoesNotExist, "reference", name,
			"there is no such payment request; see: cadastre billing requests")
	}
	return payer{}, core.Refuse(registry.CodeObjectDoesNotExist, "registrar", name,
		"there is no such registrar; see: cadastre registrar list")
}

// reference returns the reference of the payer's request, or "" for a registrar.
func (p payer) reference() string {
	if p.request == nil {
		return ""
	}
	return p.request.Reference
}

// name returns the text by which payerNamed finds the payer.
func (p payer) name() registry.RegistrarID {
	if p.request == nil {
		return p.ID
	}
	return registry.RegistrarID(p.request.Reference)
}

// customer returns the number of the request's customer, or 0 if there is none.
func (p payer) customer() uint64 {
	if p.request == nil {
		return 0
	}
	return p.request.CustomerNumber
}

// account returns a name for the payer's account that is the same for all requests of a customer.
func (p payer) account() registry.RegistrarID {
	if p.customer() == 0 {
		return p.name()
	}
	return registry.RegistrarID(store.CreditAccount(p.customer()))
}

// isFormer reports whether the person for whom the request was made is gone. Only staff can then tell
// whose money a payment for the request is.
func (p payer) isFormer(tx *store.ReadTx) bool {
	if p.customer() == 0 {
		return false
	}
	if p.request.Contact != "" {
		return tx.HasLostItsContact(p.request)
	}
	_, isKnown := tx.PortalRequest(p.request.Application)
	return !isKnown
}

// repayable returns how much of a customer's money can be paid back.
func (p payer) repayable(tx *store.ReadTx) money.Amount {
	if p.customer() == 0 {
		return p.customers.Repayable(tx, p.request)
	}
	return tx.MoneyOf(p.request).Total()
}

// requireAccount returns the account that takes the payer's money in a currency. The currency may be "".
func (p payer) requireAccount(currency string) (registry.Account, error) {
	if p.request == nil {
		return p.RequireAccount(currency)
	}
	if currency != "" && currency != p.request.Currency {
		return registry.Account{}, core.Refuse(registry.CodeBilling, "currency", currency,
			"the payment request is in %s", p.request.Currency)
	}
	return p.RequireAccount(p.request.Currency)
}

// requireBookable refuses what staff cannot book for a customer's request.
func (p payer) requireBookable(tx *store.ReadTx, c *fsmpb.BillingBook) error {
	if p.request == nil {
		return nil
	}
	kind := c.GetKind()
	amount := money.Of(c.GetAmountMinor())
	switch {
	case kind == BookFee, kind == BookCredit && c.GetInvoice() == "":
		return core.Refuse(registry.CodeParameterPolicy, "kind", kind,
			"a payment request takes payments, repayments, their reversals, and credit notes for its invoices")
	case kind == BookPayment && amount.IsNegative() && amount.Neg().Greater(p.repayable(tx)):
		return core.Refuse(registry.CodeParameterRange, "amount", amount.Format(p.request.Currency),
			"only %s of this customer's money has bought nothing and can be paid back; to give back more, credit its invoice first",
			p.repayable(tx).AtLeastZero().FormatWithCurrency(p.request.Currency))
	case kind == BookPayment:
		return p.requireRoomForPayment(tx, amount)
	}
	return nil
}
