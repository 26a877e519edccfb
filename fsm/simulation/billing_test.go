package simulation_test

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/billing"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// closedMonths: balances add up, every charge is on one invoice, and no number is missing or repeated.
const closedMonths invariant = "closed months"

func billingGenerators() []generator {
	finance := byStaff(registry.FinanceRole)
	return []generator{
		{"billing_settings", "billing", 2, finance, func(g *dice) proto.Message {
			settings := &fsmpb.BillingSettings{
				Seller:       &fsmpb.BillingParty{Name: "Registry", Country: "NL", TaxNumber: "NL000099998B57", RegistrationNumber: "1"},
				Tax:          &fsmpb.BillingTax{Category: "S", Rate: pick[uint32](g, 2100, 810)},
				NumberPrefix: pick(g, "A-", "{year}-"), FirstNumber: 7, CloseOnDay: pick[uint32](g, 0, 0, 1, 5), NoInvoices: g.oneIn(10), TermsDays: 14,
				TaxChanges: g.taxChanges(), RemovesOmitted: g.w.hasLevel(registry.LevelKeptTaxSettings) && g.now.Day()%4 != 0,
			}
			if g.now.Day()%3 != 0 {
				settings.BankAccounts = []*fsmpb.BillingBankAccount{{Currency: g.currency, Iban: bankAccount}}
			}
			if g.oneIn(2) {
				settings.TimeZone, settings.Offsets = "Some/Zone", []*fsmpb.BillingOffset{{FromMs: g.now.UnixMilli(), Seconds: pick[int32](g, -12, 1, 14) * 3600}}
				settings.Language, settings.Texts = "de", []*fsmpb.BillingText{{Key: "invoice.net", Text: "Ohne Steuer"}}
			}
			return settings
		}},
		{"registrar_update", "billing", 4, finance, func(g *dice) proto.Message {
			return &fsmpb.RegistrarUpdate{Id: string(g.by), AddCurrencies: some(g, 3, "CHF"), Billing: &fsmpb.BillingDetails{
				Party: &fsmpb.BillingParty{Country: "DE", TaxNumber: "DE123456789"}, Tax: &fsmpb.BillingTax{Category: pick(g, "", "", "AE", "O")},
				TaxChanges: g.taxChanges(), RemovesTaxChanges: g.w.hasLevel(registry.LevelKeptTaxSettings) && g.now.Day()%4 != 0,
			}}
		}},
		{"billing_book", "billing", 8, finance, (*dice).billingBook},
		{"billing_close", "billing", 4, finance, func(g *dice) proto.Message {
			month := registry.MonthOf(g.now).Add(-1 - g.IntN(2))
			if closed := g.billingBooks().Closed; closed != 0 && !g.oneIn(8) {
				month = closed.Add(1)
			}
			isElsewhere := g.w.hasLevel(registry.LevelEverySaleInvoiced) && g.now.Day()%4 != 0
			return &fsmpb.BillingClose{Month: month.String(), LongAgo: g.oneIn(4), EarlierInvoicedElsewhere: isElsewhere}
		}},
		{"billing_resume", "billing", 3, finance, (*dice).billingResume},
	}
}

func (g *dice) billingBooks() (books store.Books) {
	g.w.view(func(tx *store.ReadTx) { books = tx.Books() })
	return books
}

func (g *dice) billingBook() proto.Message {
	c := &fsmpb.BillingBook{
		Registrar: string(g.by), Kind: pick(g, billing.BookPayment, billing.BookFee, billing.BookCredit, billing.BookCredit, billing.BookReversal), AmountMinor: g.fine(int64(1 + g.IntN(3000))),
		Currency: pick(g, "", "", "", "CHF"), Reference: pick(g, "", "R-1", "R-2", g.unique("R")), Text: "why",
	}
	g.w.view(func(tx *store.ReadTx) {
		switch {
		case c.GetKind() == billing.BookReversal:
			c.AmountMinor, c.Currency = 0, ""
			tx.AccountRowsBefore(store.RegistrarAccount(g.by), tx.LedgerLength()+1, func(row *store.LedgerRow) bool {
				c.Undoes = row.Number
				return !row.IsReversible() && !g.oneIn(10)
			})
		case c.GetKind() == billing.BookPayment && g.oneIn(2):
			c.BookedOn = g.now.AddDate(0, 0, -g.IntN(50)).Format(time.DateOnly)
		case c.GetKind() == billing.BookCredit && g.oneIn(2):
			tx.InvoicesBack(g.by, func(i *store.Invoice) bool {
				c.Invoice, c.Currency, c.AmountMinor = i.Number, "", g.fine(pick[int64](g, 0, 33))
				return g.oneIn(2)
			})
		}
	})
	return c
}

// billingResume now and then brings an invoice along that the state does not have, as after a restore.
func (g *dice) billingResume() proto.Message {
	c := &fsmpb.BillingResume{LastNumber: g.billingBooks().LastInvoice}
	if g.oneIn(2) {
		c.LastNumber = max(7, c.GetLastNumber()+1)
		c.Invoices = []*fsmpb.RecoveredInvoice{{
			Number: (&registry.BillingSettings{NumberPrefix: "A-"}).InvoiceNumber(c.GetLastNumber(), g.now), Registrar: pick(g, string(g.by), string(g.by), ""), Currency: g.currency,
			Month: registry.MonthOf(g.now).Add(-1).String(), IssuedAtMs: g.now.UnixMilli(), Tax: &fsmpb.BillingTax{Category: "S", Rate: 1000}, NetMinor: 500, TaxMinor: 50,
		}}
	}
	return c
}

func (e *event) isBilling() bool {
	return strings.HasPrefix(e.does, "billing_") && e.does != "billing_request" && e.does != "billing_cancel" // an order books no money
}

// accountOfMonth names the sums that checkClosedMonths keeps.
type accountOfMonth struct {
	id       registry.RegistrarID
	currency string
	month    registry.Month
}

// checkClosedMonths adds up the ledger by the times of its rows alone.
func (w *world) checkClosedMonths(tx *store.ReadTx) {
	require := func(holds bool, format string, args ...any) {
		if !holds {
			w.books.fail(closedMonths, "", format, args...)
		}
	}
	moved, paid, charged := map[accountOfMonth]int64{}, map[accountOfMonth]int64{}, map[accountOfMonth]int64{}
	onDocument, references := map[string]int64{}, map[string]bool{}
	tx.LedgerAfter(0, func(row *store.LedgerRow) bool {
		if row.IsOfCustomer() {
			return true
		}
		id, _ := row.Registrar()
		k, change := accountOfMonth{id, row.Currency, tx.Calendar().MonthOf(row.At)}, row.Amount.Minor()
		if row.From == store.RegistrarAccount(id) {
			change = -change
		}
		switch moved[k] = registry.Sum(moved[k], change); {
		case row.Invoice != "":
			onDocument[row.Invoice] = registry.Sum(onDocument[row.Invoice], -change)
		case row.From == store.AccountBank || row.To == store.AccountBank:
			paid[k] = registry.Sum(paid[k], change)
		case row.From == store.AccountRevenue || row.To == store.AccountRevenue:
			charged[k] = registry.Sum(charged[k], -change)
		}
		require(row.Reference == "" || !references[row.Reference], "the reference %s is booked twice", row.Reference)
		references[row.Reference] = true
		return true
	})
	invoiced, isIssued, next := map[accountOfMonth]int64{}, map[string]bool{}, tx.Books().LastInvoice
	credited, creditedOfLost := map[string]int64{}, map[accountOfMonth]int64{}
	tx.InvoicesBack("", func(i *store.Invoice) bool {
		require(registry.InvoiceSequence(i.Number) == next, "%s stands where number %d should", i.Number, next)
		booked := i.TaxAmount.Minor()
		if next--; i.Corrects != "" {
			booked, credited[i.Corrects] = registry.Sum(booked, i.Net.Minor()), registry.Sum(credited[i.Corrects], i.Net.Neg().Minor())
		} else if k := (accountOfMonth{i.Registrar, i.Currency, i.Month}); i.IsRecovered { // its credit notes are later, and so have been seen
			creditedOfLost[k] = registry.Sum(creditedOfLost[k], credited[i.Number])
		} else if i.Direct == nil {
			which := fmt.Sprint(k, i.Undoes, i.Details.Tax.Category == registry.TaxOutside)
			require(!isIssued[which], "%v has two invoices", k)
			isIssued[which], invoiced[k] = true, registry.Sum(invoiced[k], i.Net.Minor())
		}
		require(onDocument[i.Number] == booked, "the ledger has %d for %s, want %d", onDocument[i.Number], i.Number, booked)
		require(!i.Due.IsNegative() && !registry.IsMore(i.Due.Minor(), max(0, i.Gross().Minor())) && (i.Net.IsNegative() || !tx.Uncorrected(i).IsNegative()),
			"more than all of %s is due or credited", i.Number)
		return true
	})
	require(next == 0 || next == 6, "the numbers up to %d are missing", next)
	for k := range moved {
		for _, closed := range tx.ClosedMonths() {
			at, opening := accountOfMonth{k.id, k.currency, closed.Month}, int64(0)
			for other, change := range moved {
				if other.id == k.id && other.currency == k.currency && other.month < closed.Month {
					opening = registry.Sum(opening, change)
				}
			}
			a, _ := tx.AccountMonth(k.id, k.currency, closed.Month)
			require(a.Opening.Minor() == opening && a.Closing.Minor() == registry.Sum(opening, moved[at]) && a.Payments.Minor() == paid[at] && a.Charges.Minor() == charged[at],
				"%+v: the ledger opens at %d, moves %d, with payments of %d and charges of %d", a, opening, moved[at], paid[at], charged[at])
			booked := registry.Sum(invoiced[at], bookedWithoutInvoice(tx, at), a.RecoveredAmount.Minor())
			// An account that gets no documents gets none to correct a recovered invoice either.
			getsNone := func() bool {
				return (closed.Invoices == 0 && slices.Contains(w.books.withoutInvoices, closed.Month)) || wasHouseBy(tx, k.id, closed.ClosedAt)
			}
			isLeft := allowed("credited charge of a lost invoice", registry.IsMore(booked, charged[at]) && !registry.IsMore(booked, registry.Sum(charged[at], creditedOfLost[at])))
			require(booked == charged[at] || isLeft || (a.Invoice == a.Recovered && getsNone()), "%v was charged %d and invoiced %d", at, charged[at], booked)
		}
	}
}

// noteClosings remembers the months that were closed under no_invoices.
func (b *books) noteClosings(e *event) {
	state := e.tx.Books()
	if state.Closed != b.lastClosed && !state.IssuesInvoices {
		b.withoutInvoices = append(b.withoutInvoices, state.Closed)
	}
	b.lastClosed = state.Closed
}
