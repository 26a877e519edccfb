package invoice

import (
	"cmp"
	"context"
	"io"
	"maps"
	"slices"
	"strconv"
	"time"

	"cadastre/query/listing"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// Exports lists the CSV files of a closed month.
func Exports() []string {
	return []string{"lines", "balances", "revenue", "rows", "tax", "direct", "gifts"}
}

// export holds the state while one of the CSV files of a closed month is written.
type export struct {
	ctx    context.Context
	tx     *store.ReadTx
	closed store.ClosedMonth
	only   registry.RegistrarID
	write  func([]string) error
	err    error
	// booked caches the bookings of each account that was looked up, and numbers caches the number
	// of each document by its place in the sequence.
	booked  map[account]*bookings
	numbers map[uint64]string
}

// Export writes the CSV file named what, which is one of Exports, to w. The file covers the
// registrar id, or all registrars if id is empty.
func Export(ctx context.Context, tx *store.ReadTx, what string, month registry.Month, id registry.RegistrarID, w io.Writer) error {
	out := listing.NewCSV(w)
	e := &export{ctx: ctx, only: id, write: out.Write, booked: map[account]*bookings{}, numbers: map[uint64]string{}}
	run := map[string]func(){
		"lines": func() { e.lines(isRevenue) }, "gifts": func() { e.lines(isGift) },
		"balances": e.balances, "revenue": e.revenue, "rows": e.rows, "tax": e.taxes, "direct": e.directSales,
	}[what]
	if run == nil {
		return refuse(registry.CodeParameterSyntax, "what", what, "the exports are lines, balances, revenue, rows, tax, direct and gifts")
	}
	var isClosed bool
	if e.closed, isClosed = tx.ClosedMonth(month); !isClosed {
		return errNotClosed(month)
	}
	tx.InOrder(func(tx *store.ReadTx) {
		e.tx = tx
		run()
	})
	if e.err != nil {
		return e.err
	}
	return out.Flush()
}

func errNotClosed(month registry.Month) error {
	return refuse(registry.CodeObjectDoesNotExist, "month", month.String(), "this month is not closed; see: cadastre billing status")
}

// row writes a row and reports whether to go on.
func (e *export) row(cells ...string) bool {
	if e.err == nil {
		e.err = cmp.Or(e.ctx.Err(), e.write(cells))
	}
	return e.err == nil
}

// amount formats an amount in the unit that its currency had when the month was closed.
func (e *export) amount(amount money.Amount, currency string) string {
	return amount.FormatIn(e.closed.Unit(currency))
}

func (e *export) covers(id registry.RegistrarID) bool { return e.only == "" || e.only == id }

// invoiceOf returns the number of the document that a charge is on.
func (e *export) invoiceOf(line *store.BillingLine) string {
	if line.Group != store.LinesCharges {
		return line.Invoice
	}
	k := account{line.Registrar, line.Currency}
	if e.booked[k] == nil {
		e.booked[k] = bookingsOf(e.tx, k.id, k.currency, e.closed.Month)
	}
	soldOn := line.SoldFrom
	if !line.SoldAt.IsZero() { // the line stands for a single ledger row
		soldOn = e.tx.Calendar().Day(line.SoldAt)
	}
	sequence := e.booked[k].of(soldOn).Invoice
	number, isKnown := e.numbers[sequence]
	if !isKnown {
		if i, found := e.tx.InvoiceAt(sequence); found {
			number = i.Number
		}
		e.numbers[sequence] = number
	}
	return number
}

func isRevenue(line *store.BillingLine) bool {
	return !line.IsGift && (line.Group == store.LinesCharges || line.Group == store.LinesCreditNotes)
}

func isGift(line *store.BillingLine) bool { return line.IsGift }

// serviceMonths returns the number of months over which the income of a line is spread.
func serviceMonths(p *store.Product) int { return max(1, 12*int(p.Years)) }

func unlessZero[N uint32 | uint64](n N) string {
	if n == 0 {
		return ""
	}
	return strconv.FormatUint(uint64(n), 10)
}

func undoing(p *store.Product) string {
	if p.Undoing == 0 {
		return ""
	}
	return p.Undoing.String()
}

func (e *export) lines(isWanted func(*store.BillingLine) bool) {
	e.row("month", "registrar", "currency", "invoice", "tld", "operation", "undoing", "years",
		"price_class", "service_from", "service_to", "quantity", "unit_price", "sum", "reason")
	e.tx.EachBillingLine(e.closed.Month, func(l *store.BillingLine) bool {
		return !isWanted(l) || !e.covers(l.Registrar) || e.row(
			l.Month.String(), string(l.Registrar), l.Currency, e.invoiceOf(l), string(l.TLD), l.Operation.String(), undoing(&l.Product), unlessZero(l.Years), l.Class,
			l.ServiceFrom.String(), l.ServiceFrom.Add(serviceMonths(&l.Product)-1).String(), strconv.FormatInt(l.Quantity, 10), e.amount(l.UnitPrice, l.Currency),
			e.amount(l.Sum, l.Currency), l.Text)
	})
}

func (e *export) balances() {
	e.row("month", "registrar", "name", "currency", "opening", "payments", "charges", "credit_notes",
		"tax_booked", "reserved", "closing", "invoice", "invoice_tax", "tax_category", "tax_number")
	eachAccount(e.tx, &e.closed, func(a *store.AccountMonth) bool {
		i, found := e.tx.InvoiceAt(a.Invoice)
		if !found {
			i = &store.Invoice{}
			i.Details.Party.TaxNumber = a.Customer.TaxNumber
			i.Details.Tax.Category = a.Customer.TaxCategory
		}
		name := cmp.Or(i.Details.Party.Name, a.Customer.Name)
		if r, found := e.tx.Registrar(a.Registrar); found {
			name = cmp.Or(name, r.Name)
		}
		return !e.covers(a.Registrar) || e.row(
			a.Month.String(), string(a.Registrar), name, a.Currency, e.amount(a.Opening, a.Currency), e.amount(a.Payments, a.Currency),
			e.amount(a.Charges, a.Currency), e.amount(a.CreditNotes, a.Currency),
			e.amount(a.TaxAmount, a.Currency), e.amount(a.Reserved, a.Currency), e.amount(a.Closing, a.Currency), i.Number,
			e.amount(i.TaxAmount, a.Currency), string(i.Details.Tax.Category), i.Details.Party.TaxNumber)
	})
}

// revenue spreads each line evenly over the months of its term. The parts add up to the line exactly.
func (e *export) revenue() {
	type period struct {
		currency string
		tld      registry.DomainName
		month    registry.Month
	}
	sums := map[period]money.Amount{}
	e.tx.EachBillingLine(e.closed.Month, func(l *store.BillingLine) bool {
		if isRevenue(l) && e.covers(l.Registrar) {
			months := int64(serviceMonths(&l.Product))
			unit := e.closed.Unit(l.Currency)
			whole := l.Sum.Cut(unit)
			for n := range months {
				p := period{l.Currency, l.TLD, l.ServiceFrom.Add(int(n))}
				sums[p] = sums[p].Plus(whole.ShareDown(n+1, months, unit)).Minus(whole.ShareDown(n, months, unit))
			}
			first := period{l.Currency, l.TLD, l.ServiceFrom}
			// an old price may have a fraction of the unit, which goes to the first month
			sums[first] = sums[first].Plus(l.Sum).Minus(whole)
		}
		return e.ctx.Err() == nil
	})
	e.row("month", "currency", "tld", "service_month", "revenue")
	for _, p := range slices.SortedFunc(maps.Keys(sums), func(a, b period) int {
		return cmp.Or(cmp.Compare(a.currency, b.currency), cmp.Compare(a.tld, b.tld), cmp.Compare(a.month, b.month))
	}) {
		e.row(e.closed.Month.String(), p.currency, string(p.tld), p.month.String(), e.amount(sums[p], p.currency))
	}
}

func (e *export) rows() {
	e.row("number", "at", "registrar", "currency", "invoice", "kind", "object", "years", "price_class", "term_begins", "charged", "undoes", "reference", "reason")
	calendar := e.tx.Calendar()
	write := func(r *store.LedgerRow) bool {
		line, _ := e.tx.LineOf(r, e.closed.Month)
		begins := ""
		if r.Years > 0 && r.Undoes == 0 {
			begins = r.TermBegins(calendar).Format(time.DateOnly)
		}
		reason := r.Text
		if line.IsGift {
			reason = "gift"
		}
		at := calendar.In(countsAt(calendar, r, e.closed.Month)).Format(time.RFC3339)
		return r.IsOfCustomer() || line.Group == store.LinesReserved || !e.covers(line.Registrar) || e.row(
			unlessZero(r.Number), at, string(line.Registrar), r.Currency,
			cmp.Or(r.Invoice, e.directInvoiceOf(r), e.invoiceOf(&line)), r.Kind.String(), cmp.Or(r.Object, r.Request),
			unlessZero(r.Years), line.Class, begins, e.amount(line.Sum, r.Currency), unlessZero(r.Undoes), r.Reference, reason)
	}
	entered := func(r *store.LedgerRow) bool { return r.Number <= e.closed.LastRow && (r.CountsIn != 0 || write(r)) }
	if e.only == "" {
		e.tx.LedgerAfter(e.closed.AfterRow, entered)
	} else {
		e.tx.AccountRowsAfter(store.RegistrarAccount(e.only), e.closed.AfterRow, entered)
	}
	eachLatePayment(e.tx, &e.closed, func(r *store.LedgerRow) {
		if r.CountsIn == e.closed.Month {
			write(r)
		}
	})
}
