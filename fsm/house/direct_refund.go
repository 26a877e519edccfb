package house

import (
	"cadastre/fsm/billing"
	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/store"
)

// Some money on a request buys nothing, and waits to be paid back: that of credit notes, of a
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
		if _, isReversed := tx.ReversalOf(row.Number); billing.PaidIn(row) > 0 && row.Undoes == 0 && !isReversed {
			paidAt = row.At
		}
	}
	// A request without payments and invoices is judged by when it was made.
	return IsOfFormerPerson(tx, &registry.PaymentRequest{Reference: "none", Contact: p.Contact, Customer: p.Customer, CreatedAt: paidAt})
}

// JoinsFormerMoney reports whether a new payment would lie on p beside money of a former person. It must not: a request
// has one balance, so nothing would tell whose money is spent or given back later. The rest of an open request's price buys it at once.
func (Customers) JoinsFormerMoney(tx *store.ReadTx, p *registry.PaymentRequest, amountMinor int64) bool {
	switch {
	case p.BalanceMinor() <= 0:
		return false
	case IsOfFormerPerson(tx, p):
		return p.RefundMinor > 0 || wasLastPaidByFormerPerson(tx, p)
	}
	return p.Has(registry.ItemOpen) && wasLastPaidByFormerPerson(tx, p) && registry.IsLess(amountMinor, StandingOf(tx, p).DueMinor)
}

// addPayment counts on p a row that is about to be posted, and keeps apart what is to be paid back.
func addPayment(ctx *core.Context, p *registry.PaymentRequest, row *store.LedgerRow, isUndoing bool) {
	tx, minor := ctx.Read(), billing.PaidIn(row)
	if minor > 0 && hasFormerMoney(tx, p) { // after this row, hasFormerMoney may not know
		p.RefundMinor = max(0, p.BalanceMinor())
	}
	switch {
	case minor < 0 && isUndoing: // it comes out of what can be spent first
	case minor < 0:
		p.RefundMinor = registry.Sum(p.RefundMinor, minor)
	case isUndoing: // a repayment has failed
		most := p.CreditedMinor
		application, found := tx.PortalRequest(p.Application)
		if found && application.State != registry.RequestApproved && !p.Has(registry.ItemOpen) || IsOfFormerPerson(tx, p) {
			most = registry.Sum(p.BalanceMinor(), minor)
		}
		p.RefundMinor = registry.Most(p.RefundMinor, registry.Least(registry.Sum(p.RefundMinor, minor), most))
	}
	p.PaidMinor = registry.Sum(p.PaidMinor, minor)
	p.RefundMinor = max(0, registry.Least(p.RefundMinor, p.BalanceMinor()))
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
	minor := max(0, registry.Least(-debt.BalanceMinor(), credited.CreditedRefundMinor()))
	credited.RefundMinor, credited.MovedMinor = registry.Sum(credited.RefundMinor, -minor), registry.Sum(credited.MovedMinor, -minor)
	debt.MovedMinor = registry.Sum(debt.MovedMinor, minor)
	return minor > 0
}

// RepayableMinor returns the balance of p without what its next check will set against debts.
func (Customers) RepayableMinor(tx *store.ReadTx, p *registry.PaymentRequest) int64 {
	settled := *p
	for _, debt := range ofSamePerson(tx, p, store.DebtsOf(p.Customer, p.Currency)) {
		cancelDebt(debt, &settled)
	}
	return settled.BalanceMinor()
}
