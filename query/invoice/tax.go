package invoice

import (
	"cmp"
	"math/big"
	"slices"
	"strings"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/query/texts"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// BillingTaxChange is a registry.TaxChange as people write and read it.
type BillingTaxChange struct {
	From     string `json:"from" toml:"from" doc:"The first day on which sales have this tax." example:"2027-07-01"`
	Category string `json:"category,omitempty" toml:"category" doc:"S, Z, E, AE or O. Without one, a registrar goes back to the tax of the settings."`
	Rate     string `json:"rate,omitempty" toml:"rate" doc:"Percent, for category S." example:"21"`
	Note     string `json:"note,omitempty" toml:"note" doc:"Why no tax is charged."`
}

// BillingExchangeRate is a registry.ExchangeRate as people write and read it.
type BillingExchangeRate struct {
	Month    string `json:"month" toml:"month" example:"2027-03"`
	Currency string `json:"currency" toml:"currency" example:"USD"`
	Rate     string `json:"rate" toml:"rate" doc:"What one unit of the currency is worth in tax_currency." example:"0.9213"`
}

// InvoiceTax is the part of a document that has one tax.
type InvoiceTax struct {
	Tax    BillingTax `json:"tax"`
	Net    string     `json:"net"`
	Amount string     `json:"amount"`
}

// ConvertedTax is the tax of a document in the currency in which the registry pays it.
type ConvertedTax struct {
	Currency string `json:"currency"`
	Rate     string `json:"rate" doc:"What one unit of the document's currency is worth in this one."`
	Amount   string `json:"amount"`
}

// ParseTaxChange reads a line as String writes it: a day, a category, and a rate or a note.
func ParseTaxChange(line string) BillingTaxChange {
	var c BillingTaxChange
	c.From, line, _ = strings.Cut(strings.TrimSpace(line), " ")
	c.Category, line, _ = strings.Cut(strings.TrimSpace(line), " ")
	line = strings.TrimSpace(line)
	if c.Category == string(registry.TaxStandard) {
		c.Rate = line
	} else {
		c.Note = line
	}
	return c
}

// String writes the change on one line, as flags and forms have it.
func (c BillingTaxChange) String() string {
	return strings.TrimSpace(c.From + " " + c.Category + " " + c.Rate + c.Note)
}

func taxChangesOf(changes []registry.TaxChange) (all []BillingTaxChange) {
	for _, c := range changes {
		tax := taxOf(c.Tax)
		all = append(all, BillingTaxChange{From: c.From.UTC().Format(time.DateOnly), Category: tax.Category, Rate: tax.Rate, Note: tax.Note})
	}
	return all
}

// taxChangeMessages converts the changes to protobuf messages, sorted by their days.
func taxChangeMessages(changes []BillingTaxChange) (all []*fsmpb.BillingTaxChange, err error) {
	for _, c := range changes {
		tax, err := (&BillingTax{Category: c.Category, Rate: c.Rate, Note: c.Note}).message()
		if err != nil {
			return nil, err
		}
		all = append(all, &fsmpb.BillingTaxChange{From: c.From, Tax: tax})
	}
	slices.SortStableFunc(all, func(a, b *fsmpb.BillingTaxChange) int { return cmp.Compare(a.GetFrom(), b.GetFrom()) })
	return all, nil
}

// converted converts sum, an amount of the document i, to the document's TaxCurrency. It returns
// nil if the document states no exchange rate.
func converted(i *store.Invoice, sum money.Amount) *ConvertedTax {
	rate, isRate := new(big.Rat).SetString(i.ExchangeRate)
	if !isRate {
		return nil
	}
	decimals := registry.UnitOf(i.TaxCurrency).Decimals()
	amount := rate.Mul(rate, big.NewRat(sum.Thousandths(), 1000)).FloatString(decimals)
	if strings.Trim(amount, "-0.") == "" {
		amount = strings.TrimPrefix(amount, "-")
	}
	return &ConvertedTax{Currency: i.TaxCurrency, Rate: i.ExchangeRate, Amount: amount}
}

// Breakdown returns the net amount and the tax for each category and rate of the document.
func (d *InvoiceDocument) Breakdown() []InvoiceTax {
	if len(d.Taxes) > 0 {
		return d.Taxes
	}
	return []InvoiceTax{{Tax: d.Buyer.Tax, Net: d.Invoice.Net, Amount: d.Invoice.Tax}}
}

// Reason says why no tax is charged; it is empty where that needs no reason.
func (t *BillingTax) Reason(l texts.Locale) string {
	return cmp.Or(t.Note, map[registry.TaxCategory]string{
		registry.TaxReverseCharge: l.Text("invoice.reverse_charge_note"), registry.TaxOutside: l.Text("invoice.outside_note"),
	}[registry.TaxCategory(t.Category)])
}

// bookings finds the tax and the document of what a closing has booked for one account.
type bookings struct {
	tx     *store.ReadTx
	closed *store.TaxedMonth
	months map[registry.Month]*store.TaxedMonth
	// first is the place in the sequence of the month's own invoice.
	first uint64
}

func bookingsOf(tx *store.ReadTx, id registry.RegistrarID, currency string, month registry.Month) *bookings {
	a, _ := tx.AccountMonth(id, currency, month)
	return &bookings{tx: tx, closed: tx.TaxedMonth(id, currency, month), months: map[registry.Month]*store.TaxedMonth{}, first: a.Invoice}
}

// of returns the booked sum that includes the sales of the day soldOn. In a month that was closed
// before registry.LevelTaxOfSale, all sales were on one document.
func (b *bookings) of(soldOn time.Time) store.TaxedSum {
	if len(b.closed.Booked) == 0 {
		return store.TaxedSum{Invoice: b.first}
	}
	month := registry.MonthOf(soldOn)
	if b.months[month] == nil {
		b.months[month] = b.tx.TaxedMonth(b.closed.Registrar, b.closed.Currency, month)
	}
	return b.closed.Booked.Of(month, b.months[month].TaxOn(soldOn))
}

// taxes writes the month's documents by rate, and then the tax that was taken without a document.
func (e *export) taxes() {
	e.row("month", "registrar", "currency", "invoice", "undoes", "sold_in", "tax_category", "tax_rate", "net", "tax",
		"tax_currency", "exchange_rate", "converted_tax")
	write := func(i *store.Invoice, sums store.TaxedSums) bool {
		for _, s := range sums {
			tax := taxOf(s.Tax)
			home := cmp.Or(converted(i, s.TaxAmount), &ConvertedTax{})
			if i.Corrects != "" {
				s.SoldIn = e.tx.SoldIn(i)
			}
			if tax.Category != "" && e.covers(i.Registrar) {
				e.row(e.closed.Month.String(), string(i.Registrar), i.Currency, i.Number, i.Named(), s.SoldIn.String(), tax.Category, tax.Rate,
					s.Net.Format(i.Currency), s.TaxAmount.Format(i.Currency), home.Currency, home.Rate, home.Amount)
			}
		}
		return e.err == nil
	}
	e.tx.InvoicesOf(e.closed.Month, func(i *store.Invoice) bool { return write(i, i.TaxedSums()) })
	e.tx.EachAccountMonth(e.closed.Month, func(a *store.AccountMonth) bool {
		for _, s := range e.tx.TaxedMonth(a.Registrar, a.Currency, a.Month).Booked {
			if s.Invoice != 0 {
				continue
			}
			row := &store.Invoice{Registrar: a.Registrar, Currency: a.Currency}
			if undone, found := e.tx.InvoiceAt(e.tx.TaxedMonth(a.Registrar, a.Currency, s.SoldIn).Left.Of(s.SoldIn, s.Tax).Invoice); found {
				row.Undoes = undone.Number
				row.TaxCurrency = undone.TaxCurrency
				row.ExchangeRate = undone.ExchangeRate
			}
			write(row, store.TaxedSums{s})
		}
		return e.err == nil
	})
}
