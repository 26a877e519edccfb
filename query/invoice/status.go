package invoice

import (
	"fmt"
	"slices"
	"time"

	"cadastre/registry"
	"cadastre/store"
)

// BillingStatus says how far the bookkeeping has come.
type BillingStatus struct {
	Summary    string              `json:"summary" doc:"The state in a sentence or two."`
	NextMonth  string              `json:"next_month" doc:"The month to close next. At first, the one in which the ledger begins."`
	Closing    string              `json:"closing" doc:"The month that is being closed, if any."`
	WaitsFor   string              `json:"waits_for" doc:"The registrar whose billing details the closing waits for."`
	Held       bool                `json:"held" doc:"The registry was restored, and issues and closes nothing until billing is resumed."`
	LastNumber uint64              `json:"last_number" doc:"The place in the sequence of the last invoice or credit note."`
	Months     []ClosedMonth       `json:"months"`
	Incomplete []IncompleteDetails `json:"incomplete" doc:"Registrars whose invoices would lack something."`
	Warnings   []string            `json:"warnings" doc:"What waits for staff, and what to consider before the next closing."`
	Peppol     []string            `json:"peppol,omitempty" doc:"Why invoices will declare EN 16931 alone, and not Peppol. This stops nothing."`
}

// ClosedMonth is a month that is fixed for good.
type ClosedMonth struct {
	Month     string `json:"month"`
	ClosedAt  string `json:"closed_at"`
	By        string `json:"by" doc:"Empty if it closed automatically."`
	Accounts  uint32 `json:"accounts"`
	Invoices  uint32 `json:"invoices" doc:"The invoices and credit notes that the closing issued."`
	Documents uint32 `json:"documents" doc:"All invoices and credit notes of the month, those of direct customers included."`
}

// IncompleteDetails names what the invoice of a registrar would lack.
type IncompleteDetails struct {
	Registrar string `json:"registrar"`
	Missing   string `json:"missing"`
}

// ReadStatus returns the current BillingStatus.
func ReadStatus(tx *store.ReadTx) *BillingStatus {
	books := tx.Books()
	next := tx.NextMonth(&books)
	s := &BillingStatus{
		NextMonth: next.String(), Held: books.AwaitsResume(), LastNumber: books.LastInvoice, Months: []ClosedMonth{}, Incomplete: []IncompleteDetails{},
	}
	for _, m := range tx.ClosedMonths() {
		s.Months = append(s.Months, ClosedMonth{
			Month: m.Month.String(), ClosedAt: m.ClosedAt.UTC().Format(time.RFC3339), By: m.By,
			Accounts: m.Accounts, Invoices: m.Invoices, Documents: tx.CountInvoicesOf(m.Month),
		})
	}
	lacks := ""
	if c := books.Closing; c != nil {
		lacks = closingLacks(tx, c)
		s.Closing, s.NextMonth, s.WaitsFor = c.Month.String(), c.Month.String(), string(c.WaitsFor)
	}
	if settings, found := tx.BillingSettings(0); found && !settings.NoInvoices {
		s.Peppol = peppolRemarks(tx, settings)
		missingFor := lacksInOpenMonths(tx, settings)
		for _, r := range tx.Registrars() {
			if missing := missingFor(r); missing != "" && !r.House {
				s.Incomplete = append(s.Incomplete, IncompleteDetails{Registrar: string(r.ID), Missing: missing})
			}
		}
	}
	switch {
	case books.SettingsRevision == 0:
		s.Summary = "No month can be closed until the registry's details are set."
	case s.Held && !books.IssuesInvoices:
		s.Summary = fmt.Sprintf("The registry was restored, and closes no month until billing is resumed. "+
			"If %s or a later month was exported before, closing it again may give other figures: replace that export.", s.NextMonth)
	case s.Held:
		s.Summary = fmt.Sprintf("The registry was restored. It knows documents up to number %d, and issues none until invoices are resumed.", books.LastInvoice)
	case s.WaitsFor != "":
		s.Summary = fmt.Sprintf("Closing %s waits, because the invoice for %s lacks %s. It goes on by itself once that is set.", s.Closing, s.WaitsFor, lacks)
	case s.Closing != "":
		s.Summary = fmt.Sprintf("%s is being closed: %d accounts are done.", s.Closing, books.Closing.Accounts)
	case books.CloseOnDay != 0 && tx.SkipsSales(&books, books.AutoFrom):
		s.Summary = fmt.Sprintf("No month closes automatically yet, because there are sales before %s. Close %s by hand, and the others follow. "+
			"If another system has invoiced those sales, close the first month that it has not, and say so.", books.AutoFrom, next)
	case books.CloseOnDay != 0:
		s.Summary = fmt.Sprintf("%s closes automatically on %s.", next, books.ClosesOn(next).Format(time.DateOnly))
	case tx.Now().Before(tx.Calendar().End(next)):
		s.Summary = fmt.Sprintf("%s can be closed from %s on.", next, next.End().Format(time.DateOnly))
	default:
		s.Summary = fmt.Sprintf("%s is over and can be closed.", next)
	}
	s.Warnings = append(append(warnings(tx, &books, next), taxWarnings(tx, &books, next)...), missingStatements(tx, &books)...)
	s.Warnings = append(s.Warnings, slices.Concat(directWarnings(tx), customerWarnings(tx), lostSaleWarnings(tx))...)
	return s
}

// IsClosingWaiting reports whether a month cannot be closed until staff have completed a registrar's
// details, or have decided about the sales before the first automatic closing.
func IsClosingWaiting(tx *store.ReadTx) bool {
	books := tx.Books()
	return (books.Closing != nil && books.Closing.WaitsFor != "") || tx.AwaitsFirstMonth(&books)
}

// warnings returns warnings about effects of the next closing that nobody can take back.
func warnings(tx *store.ReadTx, books *store.Books, next registry.Month) []string {
	all := []string{}
	settings, found := tx.BillingSettings(0)
	if found {
		all = append(all, zoneWarnings(tx, settings.TimeZone)...)
	}
	if !found || settings.NoInvoices {
		return all
	}
	isWithoutSales := tx.FeatureLevel() >= registry.LevelEverySaleInvoiced && !tx.SkipsSales(books, next)
	if began := tx.FirstLedgerMonth(); books.Closed == 0 && books.Closing == nil && began < next && !isWithoutSales {
		all = append(all, fmt.Sprintf("The ledger begins in %s. What was charged before the first month that is closed will be on no invoice.", began))
	}
	hasAccount := map[string]bool{}
	for _, a := range settings.BankAccounts {
		hasAccount[a.Currency] = true
	}
	for _, tld := range tx.TLDs() {
		if currency := tld.Policy.Currency; !hasAccount[currency] {
			all = append(all, fmt.Sprintf("The settings have no bank account in %s, so invoices in that currency do not say where to pay.", currency))
			hasAccount[currency] = true
		}
	}
	return all
}
