package visible

import (
	"fmt"
	"iter"
	"strings"

	"cadastre/fsm/billing"
	"cadastre/fsm/house"
	"cadastre/query/invoice"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// PaymentFilter selects bank payments. The zero value selects all.
type PaymentFilter struct {
	// After is the number of the last payment of the page before.
	After       uint64
	OnlyWaiting bool
	// Month is the month in which the bank booked the payment.
	Month registry.Month
	// Search is a part of the payment's day, amount, registrar, payer, text or reference. Upper and
	// lower case are not distinguished.
	Search string
}

// Payments yields bank payments by number. Only staff of all TLDs see any. It stops early if the
// viewer's context is done.
func (v *View) Payments(f PaymentFilter) iter.Seq[invoice.BankPayment] {
	return func(yield func(invoice.BankPayment) bool) {
		if !v.seesAllTLDs() {
			return
		}
		twins := billing.NewTwins(v.tx)
		v.tx.BankPaymentsAfter(f.After, f.OnlyWaiting, func(stored *store.BankPayment) bool {
			p := v.describePayment(twins, stored)
			isSelected := (f.Month == 0 || f.Month == registry.MonthOf(stored.Day)) && (f.Search == "" || paymentContains(&p, f.Search))
			return (!isSelected || yield(p)) && v.viewer.ctx.Err() == nil
		})
	}
}

// describePayment leaves out the payer and the text, unless the viewer acts on customers.
func (v *View) describePayment(twins *billing.Twins, stored *store.BankPayment) invoice.BankPayment {
	p := invoice.JudgedPaymentOf(twins, stored)
	if !v.ActsOnCustomers() {
		p.Payer, p.Text = "", ""
	}
	if stored.State == store.BankWaiting && stored.Amount.IsPositive() && v.tx.FeatureLevel() >= registry.LevelCustomers {
		p.Name = invoice.BilledNameOf(v.tx, stored)
		p.Suggested = invoice.SuggestedRequests(v.tx, stored)
	}
	p.ReturnedBy = invoice.ReturnOfSurplus(v.tx, stored)
	if p.ReturnedBy == 0 {
		p.Choices = invoice.SurplusChoices(v.tx, stored)
	}
	p.Proposed = invoice.ProposedShares(v.tx, stored)
	return p
}

func paymentContains(p *invoice.BankPayment, search string) bool {
	all := strings.Join([]string{p.Day, p.Amount, p.Registrar, p.Request, p.Payer, p.Text, p.Reference}, " ")
	for _, share := range p.Shares {
		all += " " + share.To
	}
	return strings.Contains(strings.ToLower(all), strings.ToLower(search))
}

// Payment returns the bank payment with the number.
func (v *View) Payment(number uint64) (*invoice.BankPayment, error) {
	stored, found := v.tx.BankPayment(number)
	if !found || !v.seesAllTLDs() {
		return nil, errNotFound("payment", fmt.Sprint(number), "there is no such payment; see: cadastre billing payments")
	}
	p := v.describePayment(billing.NewTwins(v.tx), stored)
	p.Shares = invoice.BookedShares(v.tx, stored)
	return &p, nil
}

// SimilarRows returns the ledger rows in which the bank payment may already be booked, supposing
// that it is meant for id. id is a registrar, the reference of a payment request or a domain name.
func (v *View) SimilarRows(number uint64, id registry.RegistrarID) []uint64 {
	stored, found := v.tx.BankPayment(number)
	if !found || !v.seesAllTLDs() {
		return nil
	}
	name, _ := registry.ParseTypedName(string(id)) // no domain has the empty name
	if d, isName := v.tx.Domain(name); isName {
		if open := house.OpenRequestOf(v.tx, d); open != nil {
			id = registry.RegistrarID(open.Reference)
		}
	}
	return billing.NewTwins(v.tx).RowsLikeShares(stored, []store.BankShare{{PaidFor: id, Amount: stored.Rest()}})
}

// CountWaitingPayments returns the number of bank payments that wait for a decision by staff.
func (v *View) CountWaitingPayments() int {
	if !v.seesAllTLDs() {
		return 0
	}
	return v.tx.CountWaitingPayments()
}

// ReturnedPart returns what assigning a debit takes from a payer, and reports whether that is less than
// all that is left of the debit.
func (v *View) ReturnedPart(number uint64, payer string) (part money.Amount, isLimited bool) {
	debit, found := v.tx.BankPayment(number)
	if !found || !v.seesAllTLDs() {
		return part, false
	}
	part, _ = billing.AssignedPart(v.tx, debit, registry.RegistrarID(payer)) // a refusal takes nothing
	return part, part != debit.Rest()
}

// BankLayout says how a bank's table is read.
type BankLayout store.BankLayout

// LastBankLayout returns the choices of the last import of a table.
func (v *View) LastBankLayout() BankLayout {
	if !v.seesAllTLDs() {
		return BankLayout{}
	}
	return BankLayout(v.tx.BankLayout())
}

// BankCurrencies returns the currency of each of the registry's bank accounts.
func (v *View) BankCurrencies() (currencies []string) {
	for _, a := range v.tx.SettingsInForce().BankAccounts {
		currencies = append(currencies, a.Currency)
	}
	return currencies
}
