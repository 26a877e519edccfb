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

// Below registry.LevelCustomers, some money on a request buys nothing, and waits to be paid back: that of credit notes, of a
// registration that review has refused, and of a person who is no longer behind the contact.

// hasFormerMoney is IsOfFormerPerson for the credit of a request. A payment that quotes it after the
// contact has changed is the present person's, while its invoices stay the former's.
func hasFormerMoney(tx *store.ReadTx, p *registry.PaymentRequest) bool {
	return IsOfFormerPerson(tx, p) && wasLastPaidByFormerPerson(tx, p)
}

// wasLastPaidByFormerPerson also judges an open request, which is otherwise the present person's.
func wasLastPaidByFormerPerson(tx *store.ReadTx, p *registry.PaymentRequest) bool {
	paidAt := p.CreatedAt
	for _, row := range tx.RequestPayments(p.Reference) {
		if _, isReversed := tx.ReversalOf(row.Number); billing.PaidIn(row).IsPositive() && row.Undoes == 0 && !isReversed {
			paidAt = row.At
		}
	}
	// A request without payments and invoices is judged by when it was made.
	return IsOfFormerPerson(tx, &registry.PaymentRequest{Reference: "none", Contact: p.Contact, Customer: p.Customer, CreatedAt: paidAt})
}

// JoinsFormerMoney reports whether a new payment would lie on p beside money of a former person. It must not: a request
// has one balance, so nothing would tell whose money is spent or given back later. The rest of an open request's price buys it at once.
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
	tx, amount := ctx.Read(), billing.PaidIn(row)
	if amount.IsPositive() && hasFormerMoney(tx, p) { // after this row, hasFormerMoney may not know
		p.RefundMinor = max(0, p.BalanceMinor())
	}
	switch {
	case amount.IsNegative() && isUndoing: // it comes out of what can be spent first
	case amount.IsNegative():
		p.RefundMinor = money.Of(p.RefundMinor).Plus(amount).Minor()
	case isUndoing: // a repayment has failed
		most := money.Of(p.CreditedMinor)
		application, found := tx.PortalRequest(p.Application)
		if found && application.State != registry.RequestApproved && !p.Has(registry.ItemOpen) || IsOfFormerPerson(tx, p) {
			most = money.Of(p.BalanceMinor()).Plus(amount)
		}
		p.RefundMinor = money.Max(money.Of(p.RefundMinor), money.Min(money.Of(p.RefundMinor).Plus(amount), most)).Minor()
	}
	p.PaidMinor = money.Of(p.PaidMinor).Plus(amount).Minor()
	p.RefundMinor = money.Min(money.Of(p.RefundMinor), money.Of(p.BalanceMinor())).AtLeastZero().Minor()
}

// ofSamePerson returns the other requests on a list of p's customer that are the same person's as p.
func ofSamePerson(tx *store.ReadTx, p *registry.PaymentRequest, list store.RequestList) []*registry.PaymentRequest {
	return tx.PaymentRequestsIf(list, maxCreditSources, func(other *registry.PaymentRequest) bool {
		return other.Reference != p.Reference && IsOfFormerPerson(tx, other) == IsOfFormerPerson(tx, p)
	})
}

// cancelDebt sets the credit notes of one request against the debt of another, since money that the bank
// took back may have bought something elsewhere. It reports whether it has changed them. The caller writes both.
func cancelDebt(debt, credited *registry.PaymentRequest) bool {
	amount := money.Min(money.Of(debt.BalanceMinor()).Neg(), money.Of(credited.CreditedRefundMinor())).AtLeastZero()
	credited.RefundMinor, credited.MovedMinor = money.Of(credited.RefundMinor).Minus(amount).Minor(), money.Of(credited.MovedMinor).Minus(amount).Minor()
	debt.MovedMinor = money.Of(debt.MovedMinor).Plus(amount).Minor()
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

// IsOfFormerPerson reports whether the contact had both another name and another e-mail address when the
// request was paid. Its invoices and its credit are then not those of whoever is behind the contact now.
func IsOfFormerPerson(tx *store.ReadTx, p *registry.PaymentRequest) (isFormer bool) {
	c, found := tx.Contact(p.Contact)
	if !found || c.ROID != p.Customer {
		return false
	}
	paidAt, invoices := p.CreatedAt, tx.RequestInvoices(p.Reference)
	if len(invoices) > 0 && invoices[0].Direct.Buyer.Name == BuyerOf(tx, p).Name || len(invoices) == 0 && p.Has(registry.ItemOpen) {
		return false
	}
	// An invoice may have been paid with credit alone. A payment after it may be anybody's.
	if rows := tx.RequestPayments(p.Reference); len(rows) > 0 && (len(invoices) == 0 || !rows[0].At.After(invoices[0].IssuedAt)) {
		paidAt = rows[0].At
	}
	hasSameName := func(a, b registry.PostalInfo) bool { return a.Name == b.Name && a.Organization == b.Organization }
	seen := 0
	tx.VersionsBack(c.ROID, math.MaxUint64, 0, func(v *store.Version) bool {
		seen++
		isFormer = v.Deleted || seen == core.MaxLaterVersions || tx.AddressKey(v.Contact()) != tx.AddressKey(c) && !slices.EqualFunc(v.Contact().Postal, c.Postal, hasSameName)
		return !isFormer && !v.At.Before(paidAt)
	})
	return isFormer
}
