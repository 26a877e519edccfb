package house

import (
	"math"
	"slices"

	"cadastre/fsm/billing"
	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// Below registry.LevelCustomers, some money on a request buys nothing, and waits to be paid back. It is the money
// of credit notes, of a registration that review has refused, and of a person who is no longer behind the contact.

// hasFormerMoney reports whether the credit on a request belongs to a former person. A payment that quotes the
// request after the contact has changed is the present person's, while the request's invoices stay the former person's.
func hasFormerMoney(tx *store.ReadTx, p *registry.PaymentRequest) bool {
	return IsOfFormerPerson(tx, p) && wasLastPaidByFormerPerson(tx, p)
}

// wasLastPaidByFormerPerson reports whether the last payment on a request came from a former person. Unlike
// IsOfFormerPerson, it can also be true for an open request.
func wasLastPaidByFormerPerson(tx *store.ReadTx, p *registry.PaymentRequest) bool {
	paidAt := p.CreatedAt
	for _, row := range tx.RequestPayments(p.Reference) {
		_, isReversed := tx.ReversalOf(row.Number)
		if billing.PaidIn(row).IsPositive() && row.Undoes == 0 && !isReversed {
			paidAt = row.At
		}
	}
	// IsOfFormerPerson judges a request without payments and invoices by when the request was made.
	standIn := &registry.PaymentRequest{Reference: "none", Contact: p.Contact, Customer: p.Customer, CreatedAt: paidAt}
	return IsOfFormerPerson(tx, standIn)
}

// JoinsFormerMoney reports whether a new payment would lie on p beside the money of a former person. That must not
// happen: a request has one balance, so nothing would tell whose money is later spent or paid back. A payment that
// completes the price of an open request does not lie there, because it is spent at once.
func (Customers) JoinsFormerMoney(tx *store.ReadTx, p *registry.PaymentRequest, amount money.Amount) bool {
	switch {
	case p.CustomerNumber != 0 || p.BalanceMinor() <= 0:
		return false
	case IsOfFormerPerson(tx, p):
		return p.RefundMinor > 0 || wasLastPaidByFormerPerson(tx, p)
	}
	return p.Has(registry.ItemOpen) && wasLastPaidByFormerPerson(tx, p) && amount.Less(StandingOf(tx, p).Due)
}

// addPayment counts on p a row that is about to be posted, and keeps apart what is to be paid back.
func addPayment(ctx *core.Context, p *registry.PaymentRequest, row *store.LedgerRow, isUndoing bool) {
	tx := ctx.Read()
	amount := billing.PaidIn(row)
	if amount.IsPositive() && hasFormerMoney(tx, p) { // after this row, hasFormerMoney may not know
		p.RefundMinor = max(0, p.BalanceMinor())
	}
	switch {
	case amount.IsNegative() && isUndoing: // a reversed payment comes first out of the money that can be spent
	case amount.IsNegative():
		p.RefundMinor = money.Of(p.RefundMinor).Plus(amount).Minor()
	case isUndoing: // a repayment has failed
		most := money.Of(p.CreditedMinor)
		application, found := tx.PortalRequest(p.Application)
		wasPaidInVain := found && application.State != registry.RequestApproved && !p.Has(registry.ItemOpen)
		if wasPaidInVain || IsOfFormerPerson(tx, p) {
			most = money.Of(p.BalanceMinor()).Plus(amount)
		}
		refund := money.Of(p.RefundMinor)
		raised := money.Min(refund.Plus(amount), most)
		p.RefundMinor = money.Max(refund, raised).Minor()
	}
	p.PaidMinor = money.Of(p.PaidMinor).Plus(amount).Minor()
	p.RefundMinor = money.Min(money.Of(p.RefundMinor), money.Of(p.BalanceMinor())).AtLeastZero().Minor()
}

// ofSamePerson returns the other requests on a list that belong to the same person as p, former or present.
func ofSamePerson(tx *store.ReadTx, p *registry.PaymentRequest, list store.RequestList) []*registry.PaymentRequest {
	return tx.PaymentRequestsIf(list, maxCreditSources, func(other *registry.PaymentRequest) bool {
		return other.Reference != p.Reference && IsOfFormerPerson(tx, other) == IsOfFormerPerson(tx, p)
	})
}

// cancelDebt sets the credit notes of one request against the debt of another, since money that the bank took back
// may have bought something elsewhere. It reports whether it has changed the requests. The caller writes both.
func cancelDebt(debt, credited *registry.PaymentRequest) bool {
	amount := money.Min(money.Of(debt.BalanceMinor()).Neg(), money.Of(credited.CreditedRefundMinor())).AtLeastZero()
	credited.RefundMinor = money.Of(credited.RefundMinor).Minus(amount).Minor()
	shiftBalance(credited, debt, amount)
	return amount.IsPositive()
}

// Repayable returns the balance of p without what its next check will set against debts.
func (Customers) Repayable(tx *store.ReadTx, p *registry.PaymentRequest) money.Amount {
	settled := *p
	for _, debt := range ofSamePerson(tx, p, store.DebtsOf(p.Customer, p.Currency)) {
		cancelDebt(debt, &settled)
	}
	return money.Of(settled.BalanceMinor())
}

// IsOfFormerPerson reports whether the contact had both another name and another e-mail address when the request
// was paid. The request's invoices and credit then do not belong to whoever is behind the contact now.
func IsOfFormerPerson(tx *store.ReadTx, p *registry.PaymentRequest) (isFormer bool) {
	c, found := tx.Contact(p.Contact)
	if !found || c.ROID != p.Customer {
		return false
	}
	invoices := tx.RequestInvoices(p.Reference)
	isInvoiced := len(invoices) > 0
	if isInvoiced && invoices[0].Direct.Buyer.Name == BuyerOf(tx, p).Name {
		return false
	}
	if !isInvoiced && p.Has(registry.ItemOpen) {
		return false
	}

	// An invoice may have been paid with credit alone, so a payment after the invoice may be anybody's.
	paidAt := p.CreatedAt
	payments := tx.RequestPayments(p.Reference)
	if len(payments) > 0 && (!isInvoiced || !payments[0].At.After(invoices[0].IssuedAt)) {
		paidAt = payments[0].At
	}

	hasSameName := func(a, b registry.PostalInfo) bool { return a.Name == b.Name && a.Organization == b.Organization }
	isOtherPerson := func(v *store.Version) bool {
		return tx.AddressKey(v.Contact()) != tx.AddressKey(c) && !slices.EqualFunc(v.Contact().Postal, c.Postal, hasSameName)
	}
	seen := 0
	tx.VersionsBack(c.ROID, math.MaxUint64, 0, func(v *store.Version) bool {
		seen++
		isFormer = v.Deleted || seen == core.MaxLaterVersions || isOtherPerson(v)
		return !isFormer && !v.At.Before(paidAt)
	})
	return isFormer
}
