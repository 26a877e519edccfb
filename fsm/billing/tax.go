package billing

import (
	"cmp"
	"slices"
	"time"

	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// Tax belongs to the sale. A closing taxes each sale at the rate of its day, and records the result. What
// undoes the sale of an earlier month takes its tax from that record, on a document of its own.
//
// For example, a name is invoiced in January at 90.09 with 18.92 of tax. The registrar then changes to
// reverse charge, and deletes the name in February. The credit note still gives back 18.92 of tax.

// accountMonth names a month of an account.
type accountMonth struct {
	id       registry.RegistrarID
	currency string
	month    registry.Month
}

// soldFrom returns a function that works out Product.SoldFrom for a line of the month that is being closed.
// That is the day from which the tax of the line's sale held, or else the first day of the sale's month.
func soldFrom(ctx *core.Context, closing registry.Month) func(*store.BillingLine) time.Time {
	settings, _ := ctx.Tx().BillingSettings(0)
	calendar := ctx.Tx().Calendar()
	known := map[accountMonth][]registry.TaxChange{}
	return func(line *store.BillingLine) time.Time {
		day := calendar.Day(line.SoldAt)
		k := accountMonth{id: line.Registrar, currency: line.Currency, month: registry.MonthOf(day)}
		taxes, isKnown := known[k]
		if !isKnown {
			if k.month != closing {
				taxes = ctx.Tx().TaxedMonth(k.id, k.currency, k.month).Taxes
			} else if registrar, found := ctx.Tx().Registrar(k.id); found {
				taxes = settings.TaxesIn(registrar, closing)
			}
			known[k] = taxes
		}
		change, _ := registry.ChangeOn(taxes, day)
		return cmp.Or(change.From, k.month.Begin())
	}
}

// taxOn returns the tax on a change of what is left of a month's sales. It is the difference between
// the rounded tax before and after the change. So when all sales are taken back, in whatever parts, all
// the tax comes back too.
//
// For example, three sales of 10.01 at 21 percent are invoiced with 6.31 of tax. Undoing them one at a time
// gives back 2.11, 2.10 and 2.10. Rounding each part by itself would give back only 6.30.
func taxOn(m *store.TaxedMonth, tax registry.Tax, net money.Amount) money.Amount {
	left := m.Left.Of(m.Month, tax)
	unit := registry.UnitOf(m.Currency)
	taxAmount := left.Net.Plus(net).Tax(tax, unit).Minus(left.TaxAmount)
	// An old invoice has its tax in hundredths, and that rounding must not outweigh a credit of a few thousandths.
	isOutweighed := unit == registry.Thousandths && net.IsNegative() && taxAmount.IsPositive() && !left.TaxAmount.IsNegative()
	if net.IsZero() || isOutweighed || !tax.Allows(net.Minor(), taxAmount.Minor()) {
		return net.Tax(tax, unit)
	}
	return taxAmount
}

// accountTaxes works out the tax of the account that a closing has under way. It writes nothing.
type accountTaxes struct {
	tx *store.Tx
	// months has the month that is being closed, followed by the months whose sales it undoes.
	months []*store.TaxedMonth
	// sums is what is to be booked, less what recovered documents have billed.
	sums store.TaxedSums
	// recovered is what recovered documents have billed.
	recovered store.TaxedSums
}

// taxesOfAccount works out the sums and their tax for the account that is under way. taxes are the rates
// for the month's own sales, and are empty if these sales are not taxed.
func taxesOfAccount(ctx *core.Context, c *store.Closing, taxes []registry.TaxChange) *accountTaxes {
	own := ctx.Tx().TaxedMonth(c.Account.Registrar, c.Account.Currency, c.Month)
	t := &accountTaxes{tx: ctx.Tx(), months: []*store.TaxedMonth{own}}
	for _, number := range c.Recovered {
		if invoice, found := ctx.Tx().Invoice(number); found {
			for _, s := range invoice.TaxedSums() {
				t.recovered.Add(s)
			}
		}
	}
	own.Taxes = taxes
	ownRecovered := slices.DeleteFunc(slices.Clone(t.recovered), func(s store.TaxedSum) bool { return s.SoldIn != c.Month })
	if len(ownRecovered) == 1 && len(taxes) <= 1 {
		// The restore may have lost the details that the recovered invoice was issued with, so its tax holds.
		own.Taxes = []registry.TaxChange{{From: c.Month.Begin(), Tax: ownRecovered[0].Tax}}
	}
	for _, sales := range c.Sales {
		m := t.month(registry.MonthOf(sales.Day))
		t.sums.Add(store.TaxedSum{SoldIn: m.Month, Tax: m.TaxOn(sales.Day), Net: sales.Net})
	}
	for _, s := range t.recovered {
		t.month(s.SoldIn).Left.Add(s)
		t.sums.Add(store.TaxedSum{SoldIn: s.SoldIn, Tax: s.Tax, Net: s.Net.Neg()})
	}
	for _, m := range t.months {
		if m != own || len(ownRecovered) > 0 {
			t.limitToLeft(m)
		}
	}
	for n := range t.sums {
		s := &t.sums[n]
		s.TaxAmount = taxOn(t.month(s.SoldIn), s.Tax, s.Net)
	}
	return t
}

// limitToLeft keeps the undoing of invoiced sales from giving back tax that a credit note of staff has
// already given back. Such a note names no line. If too little is left at the rate of an undone sale, the
// excess comes off the month's other rates, and any rest has no tax. A sale that is charged again makes
// up for this untaxed rest first.
//
// For example, a name is invoiced at 10.01 with 2.10 of tax, and staff credit 4.00 with 0.84 of tax. When
// the name is then deleted, the registrar gets 10.01 back, but only the 1.26 of tax on the remaining 6.01.
func (t *accountTaxes) limitToLeft(m *store.TaxedMonth) {
	if !t.tx.IsMonthCorrected(m) {
		return
	}
	untaxed := m.Left.Of(m.Month, registry.Tax{})
	excess := untaxed.Net.Neg()
	for n, s := range t.sums {
		least := m.Left.Of(m.Month, s.Tax).Net.AtLeastZero().Neg()
		if s.SoldIn == m.Month && s.Tax.Category != "" && s.Net.Less(least) {
			t.sums[n].Net = least
			excess = excess.Plus(least).Minus(s.Net)
		}
	}
	for _, left := range m.Left {
		available := left.Net.Plus(t.sums.Of(m.Month, left.Tax).Net)
		taken := money.Min(excess, available)
		if taken.IsPositive() && left.Tax.Category != "" {
			t.sums.Add(store.TaxedSum{SoldIn: m.Month, Tax: left.Tax, Net: taken.Neg()})
			excess = excess.Minus(taken)
		}
	}
	untaxed.Net = excess.Neg().Minus(untaxed.Net)
	if !untaxed.Net.IsZero() {
		t.sums.Add(untaxed)
		m.Left.Add(untaxed)
	}
}

// month returns the account's record of a month, which it reads only once.
func (t *accountTaxes) month(month registry.Month) *store.TaxedMonth {
	if at := slices.IndexFunc(t.months, func(m *store.TaxedMonth) bool { return m.Month == month }); at >= 0 {
		return t.months[at]
	}
	m := t.tx.TaxedMonth(t.months[0].Registrar, t.months[0].Currency, month)
	t.months = append(t.months, m)
	return m
}

// documents returns the documents to issue, still without parties and numbers. The month's own sales need a
// second invoice only if some of them are outside the scope of VAT, which EN 16931 mixes with nothing. The
// documents that give the most back come first, so that the other documents do not ask for that money.
func (t *accountTaxes) documents() (all []*store.Invoice) {
	own := t.months[0]
	isOutside := func(s store.TaxedSum) bool { return s.Tax.Category == registry.TaxOutside }
	for _, s := range t.sums {
		doc := &store.Invoice{Registrar: own.Registrar, Currency: own.Currency, Month: own.Month}
		isLost := s.Net.IsNegative() && t.recovered.Of(s.SoldIn, s.Tax).Net.IsPositive() // invoiced, but missing since a restore
		isUntaxedRest := s.Tax.Category == "" && len(t.recovered) > 0
		if s.SoldIn != own.Month || isLost || isUntaxedRest {
			sold := t.month(s.SoldIn).Left.Of(s.SoldIn, s.Tax)
			undone, found := t.tx.InvoiceAt(sold.Invoice)
			if !found {
				continue
			}
			doc.Undoes = undone.Number
		}
		at := slices.IndexFunc(all, func(other *store.Invoice) bool {
			return other.Undoes == doc.Undoes && isOutside(other.Sums[0]) == isOutside(s)
		})
		if at < 0 {
			at = len(all)
			all = append(all, doc)
		}
		all[at].Sums.Add(s)
	}
	all = slices.DeleteFunc(all, func(doc *store.Invoice) bool {
		isEmpty := !slices.ContainsFunc(doc.Sums, func(s store.TaxedSum) bool { return !s.Net.IsZero() })
		return isEmpty && (doc.Undoes != "" || len(t.recovered) > 0)
	})
	for _, doc := range all {
		doc.Net, doc.TaxAmount = doc.Sums.Total()
	}
	slices.SortStableFunc(all, func(a, b *store.Invoice) int { return a.Gross().Compare(b.Gross()) })
	return all
}

// record writes what was booked, and what is now left of each month.
func (t *accountTaxes) record(issued []*store.Invoice) {
	var documented store.TaxedSums
	for _, doc := range issued {
		documented = append(documented, doc.TaxedSums()...)
	}
	own := t.months[0]
	for _, s := range t.sums {
		s.Invoice = documented.Of(s.SoldIn, s.Tax).Invoice
		if s.Invoice == 0 && s.Net.IsZero() {
			s.Invoice = t.recovered.Of(s.SoldIn, s.Tax).Invoice
		}
		own.Booked = append(own.Booked, s)
		if s.Tax.Category != "" {
			t.month(s.SoldIn).Left.Add(s)
		}
	}
	for _, m := range t.months {
		if len(m.Left) > 0 || len(m.Booked) > 0 {
			t.tx.PutTaxedMonth(m)
		}
	}
}

// splitCredit returns the sums of a credit note for a net amount. A partial credit for an invoice with
// several rates is spread over the rates in proportion to what is left at each rate.
//
// For example, an invoice has 10.01 at 21 percent and 30.03 at zero percent. A credit of 4.00 takes 1.00
// from the first sum and 3.00 from the second, and so gives back 0.21 of tax.
func splitCredit(ctx *core.Context, invoice *store.Invoice, amount money.Amount) (parts store.TaxedSums) {
	left := ctx.Tx().UncreditedSums(invoice)
	rest, _ := left.Total()
	if amount != rest {
		left = slices.DeleteFunc(left, func(s store.TaxedSum) bool { return !s.Net.IsPositive() })
		rest, _ = left.Total()
	}
	m := ctx.Tx().TaxedMonth(invoice.Registrar, invoice.Currency, ctx.Tx().SoldIn(invoice))
	for n, s := range left {
		share := s.Net
		if amount != rest {
			share = amount
			if n < len(left)-1 {
				share = money.Min(amount, s.Net, amount.Prorate(s.Net, rest, ctx.Unit(invoice.Currency)))
			}
		}
		amount = amount.Minus(share)
		rest = rest.Minus(s.Net)
		if !share.IsZero() {
			parts = append(parts, store.TaxedSum{
				SoldIn:    s.SoldIn,
				Tax:       s.Tax,
				Net:       share.Neg(),
				TaxAmount: taxOn(m, s.Tax, share.Neg()),
			})
		}
	}
	return parts
}

// recordCredit takes a credit note off what is left of the sales on its invoice. Call it before the
// note is stored.
func recordCredit(ctx *core.Context, invoice, note *store.Invoice) {
	if len(note.Sums) == 0 { // before registry.LevelTaxOfSale
		return
	}
	m := ctx.Tx().TaxedMonth(invoice.Registrar, invoice.Currency, note.Sums[0].SoldIn)
	for _, s := range note.Sums {
		s.Invoice = invoice.Sequence
		m.Left.Add(s)
	}
	ctx.Tx().PutTaxedMonth(m)
}
