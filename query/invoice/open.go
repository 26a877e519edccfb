package invoice

import (
	"cmp"
	"slices"
	"time"

	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// OpenInvoice is an invoice that is not wholly paid.
type OpenInvoice struct {
	Number      string `json:"number"`
	Registrar   string `json:"registrar"`
	DueOn       string `json:"due_on"`
	DaysOverdue int    `json:"days_overdue" doc:"0 until the last day to pay has passed."`
	Currency    string `json:"currency"`
	Total       string `json:"total"`
	Open        string `json:"open"`
}

type account struct {
	id       registry.RegistrarID
	currency string
}

// Open returns the unpaid invoices of a registrar, or of all if id is empty, the oldest first.
// Payments settle the oldest invoices of their account; a credit note settles the one that it names.
func Open(tx *store.ReadTx, id registry.RegistrarID) []OpenInvoice {
	books := tx.Books()
	paidSince := map[account]money.Amount{}
	open := []OpenInvoice{}
	if books.LastInvoice == 0 {
		return open
	}
	tx.AccountRowsAfter(store.AccountBank, books.LastRow, func(row *store.LedgerRow) bool {
		payer, _ := row.Registrar()
		if row.From == store.AccountBank {
			paidSince[account{payer, row.Currency}] = paidSince[account{payer, row.Currency}].Plus(row.Amount)
		} else {
			paidSince[account{payer, row.Currency}] = paidSince[account{payer, row.Currency}].Minus(row.Amount)
		}
		return true
	})
	for owner, currency, found := tx.AccountAfter(id, ""); found && (id == "" || owner == id); owner, currency, found = tx.AccountAfter(owner, currency) {
		closed, _ := tx.AccountMonth(owner, currency, books.Closed)
		if owed := tx.Billed(owner, currency).Minus(closed.Paid).Minus(paidSince[account{owner, currency}]); owed.IsPositive() {
			open = append(open, openOf(tx, account{owner, currency}, owed)...)
		}
	}
	slices.SortFunc(open, func(a, b OpenInvoice) int {
		return cmp.Compare(registry.InvoiceSequence(a.Number), registry.InvoiceSequence(b.Number))
	})
	return open
}

// openOf attributes the amount that an account owes to its invoices, from the newest back, and
// returns these invoices.
func openOf(tx *store.ReadTx, a account, owed money.Amount) (open []OpenInvoice) {
	credited := map[string]money.Amount{}
	today := tx.Calendar().Day(tx.Now())
	tx.InvoicesBack(a.id, func(i *store.Invoice) bool {
		if i.Gross().IsNegative() {
			credited[i.Named()] = credited[i.Named()].Minus(i.Gross())
		}
		if part := money.Min(owed, i.Gross().Minus(credited[i.Number])); part.IsPositive() && i.Currency == a.currency {
			owed = owed.Minus(part)
			open = append(open, OpenInvoice{
				Number: i.Number, Registrar: string(a.id), DueOn: i.DueAt().Format(time.DateOnly), DaysOverdue: max(0, int(today.Sub(i.DueAt())/(24*time.Hour))),
				Currency: i.Currency, Total: i.Gross().FormatIn(i.Unit), Open: part.FormatIn(i.Unit),
			})
		}
		return owed.IsPositive()
	})
	return open
}
