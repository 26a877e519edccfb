package invoice

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"cadastre/fsm"
	"cadastre/fsm/billing"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// MonthTotals is what the closing of a month gave, or would give.
type MonthTotals struct {
	Month      string           `json:"month"`
	From       string           `json:"from" doc:"Its first instant, in the registry's time zone."`
	Until      string           `json:"until" doc:"The first instant after it."`
	Accounts   uint32           `json:"accounts"`
	Invoices   uint32           `json:"invoices" doc:"The invoices and credit notes that the closing issues."`
	Documents  uint32           `json:"documents" doc:"All invoices and credit notes of the month, those of direct customers included."`
	Totals     []CurrencyTotals `json:"totals" doc:"Empty if the closing would wait."`
	Statements []StatementReach `json:"statements" doc:"How far the imported statements of each bank account reach."`
	Warnings   []string         `json:"warnings" doc:"What to consider before the closing. For a closed month, only what the bank import still lacks."`
}

// CurrencyTotals are the sums over all accounts in one currency.
type CurrencyTotals struct {
	Currency string `json:"currency"`
	Payments string `json:"payments" doc:"What the bank booked in the month."`
	Charges  string `json:"charges" doc:"Without tax, and less refunds and credits."`
	Gifts    string `json:"gifts,omitempty" doc:"The part of the charges that the house registrar bears, and that is on no invoice."`
	Invoiced string `json:"invoiced" doc:"The net amount of the documents that the closing issues, and of the month's invoices to direct customers."`
	Tax      string `json:"tax" doc:"The tax on those, and what is taken without a document."`
	Due      string `json:"due" doc:"What they ask registrars to pay."`

	Credited    string `json:"credited,omitempty" doc:"The net amount of the credit notes that staff have issued in the month. Invoiced does not include it."`
	CreditedTax string `json:"credited_tax,omitempty" doc:"The tax that those give back. Tax does not include it."`
}

// ReadTotals returns the totals of a closed month.
func ReadTotals(tx *store.ReadTx, month registry.Month) (*MonthTotals, error) {
	closed, isClosed := tx.ClosedMonth(month)
	if !isClosed {
		return nil, errNotClosed(month)
	}
	type sum struct{ payments, charges, gifts, invoiced, tax, due, credited, creditedTax money.Amount }
	sums := map[string]sum{}
	end := tx.Calendar().End(month)
	eachAccount(tx, &closed, func(a *store.AccountMonth) bool {
		s := sums[a.Currency]
		s.payments, s.charges = s.payments.Plus(a.Payments), s.charges.Plus(a.Charges)
		for _, booked := range tx.TaxedMonth(a.Registrar, a.Currency, month).Booked {
			if booked.Invoice == 0 {
				s.tax = s.tax.Plus(booked.TaxAmount)
			}
		}
		sums[a.Currency] = s
		return true
	})
	tx.InvoicesOf(month, func(i *store.Invoice) bool {
		s := sums[i.Currency]
		switch {
		case i.Corrects != "":
			s.credited = s.credited.Minus(i.Net)
			s.creditedTax = s.creditedTax.Minus(i.TaxAmount)
		case i.Direct != nil || (!i.IsRecovered && !i.IssuedAt.Before(end)):
			s.invoiced, s.tax, s.due = s.invoiced.Plus(i.Net), s.tax.Plus(i.TaxAmount), s.due.Plus(i.Due)
		default: // a recovered invoice
			return true
		}
		sums[i.Currency] = s
		return true
	})
	tx.EachBillingLine(month, func(l *store.BillingLine) bool {
		if l.IsGift {
			s := sums[l.Currency]
			s.gifts = s.gifts.Plus(l.Sum)
			sums[l.Currency] = s
		}
		return true
	})
	t := emptyTotals(tx, month)
	t.Documents = tx.CountInvoicesOf(month)
	t.Accounts = closed.Accounts
	t.Invoices = closed.Invoices
	for _, currency := range slices.Sorted(maps.Keys(sums)) {
		s, unit := sums[currency], closed.Unit(currency)
		totals := CurrencyTotals{
			Currency: currency, Payments: s.payments.FormatIn(unit), Charges: s.charges.FormatIn(unit),
			Invoiced: s.invoiced.FormatIn(unit), Tax: s.tax.FormatIn(unit), Due: s.due.FormatIn(unit),
		}
		if !s.gifts.IsZero() {
			totals.Gifts = s.gifts.FormatIn(unit)
		}
		if !s.credited.IsZero() {
			totals.Credited = s.credited.FormatIn(unit)
			totals.CreditedTax = s.creditedTax.FormatIn(unit)
		}
		t.Totals = append(t.Totals, totals)
	}
	return t, nil
}

// Notes returns the sentences that go with the totals: the credit notes, the gifts, and how far the
// statements reach unless a warning says so.
func (t *MonthTotals) Notes() (notes []string) {
	for _, s := range t.Totals {
		if s.Credited != "" {
			notes = append(notes, fmt.Sprintf("Besides the invoices, credit notes of the month give back %s %s and %s of tax.", s.Credited, s.Currency, s.CreditedTax))
		}
		if s.Gifts != "" {
			notes = append(notes, fmt.Sprintf("Of the charges, %s %s are gifts, which are on no invoice.", s.Gifts, s.Currency))
		}
	}
	for _, s := range t.Statements {
		if !s.EndsEarly {
			notes = append(notes, s.sentence())
		}
	}
	return notes
}

func emptyTotals(tx *store.ReadTx, month registry.Month) *MonthTotals {
	calendar := tx.Calendar()
	text := func(at time.Time) string { return calendar.In(at).Format(time.RFC3339) }
	t := &MonthTotals{
		Month: month.String(), From: text(calendar.Begin(month)), Until: text(calendar.End(month)),
		Totals: []CurrencyTotals{}, Statements: reachOfStatements(tx, month), Warnings: bankWarnings(tx, month),
	}
	for _, s := range t.Statements {
		if s.EndsEarly {
			t.Warnings = append(t.Warnings, s.sentence())
		}
	}
	return t
}

// bankWarnings returns warnings about money that may have arrived by the end of a month and is on
// no account: gaps between bank statements, and payments that wait for a decision.
func bankWarnings(tx *store.ReadTx, month registry.Month) []string {
	all := []string{}
	waiting := 0
	for _, g := range billing.FindGaps(tx.AllBankBalances()) {
		if registry.MonthOf(g.Before.Day) <= month && month <= registry.MonthOf(g.After.Day) {
			all = append(all, gapText(tx, g))
		}
	}
	tx.BankPaymentsAfter(0, true, func(p *store.BankPayment) bool {
		if registry.MonthOf(p.Day) <= month {
			waiting++
		}
		return true
	})
	if waiting > 0 {
		all = append(all, fmt.Sprintf("Bank payments up to the end of %s that wait for a decision: %d. They are on no account, so an invoice may ask for them again.",
			month, waiting))
	}
	return all
}

// DryRun returns the totals that closing the month now would give, and fails where the closing
// would be refused. The confirmation that levels up to 11 want for a first month of long ago is
// taken as given.
func DryRun(ctx context.Context, tx *store.ReadTx, month registry.Month, isEarlierInvoicedElsewhere bool) (*MonthTotals, error) {
	closing := &fsmpb.BillingClose{Month: month.String(), LongAgo: true, EarlierInvoicedElsewhere: isEarlierInvoicedElsewhere}
	after, err := billing.PreviewClosing(fsm.Rules(), tx, closing, ctx.Err)
	if err != nil {
		return nil, err
	}
	t := emptyTotals(tx, month)
	if closing := after.Books().Closing; closing != nil {
		t.Warnings = append(t.Warnings, "The closing would not finish, so there are no totals. "+ReadStatus(after).Summary)
	} else if t, err = ReadTotals(after, month); err != nil {
		return nil, err
	}
	books := tx.Books()
	if later := int(tx.Calendar().MonthOf(tx.Now())-month) - 1; books.Closed == 0 && later > 0 {
		t.Warnings = append(t.Warnings, fmt.Sprintf("This would be the first closed month. All that have ended since must then be closed too: %d.", later))
	}
	t.Warnings = append(t.Warnings, warnings(tx, &books, month)...)
	return t, nil
}
