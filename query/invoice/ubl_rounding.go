package invoice

import (
	"cmp"
	"errors"
	"regexp"
	"slices"
	"strings"

	"cadastre/registry"
	"cadastre/registry/money"
)

// roundingNote begins the note that has the exact amounts. ParseUBL reads it, so it must not change.
const roundingNote = "Amounts are rounded to two decimals, as EN 16931 requires. The exact amounts are: "

// ublRounding is what a UBL file says of its rounding. It is empty if nothing was rounded.
type ublRounding struct {
	note string
	// payable is the amount to pay or to credit. amount is the rounding amount (BT-114): the
	// difference between payable and the rounded total less what was prepaid. Both are in their
	// printed form.
	payable, amount string
}

func toTwoDecimals(amount money.Amount) money.Amount { return amount.Share(1, 1, registry.Hundredths) }

// ownAmount reads an amount that this package wrote.
func ownAmount(text, currency string) money.Amount {
	minor, _ := registry.ParseAmount(text, currency)
	return money.Of(minor)
}

// hasThirdDecimals reports whether any amount but a unit price has more decimals than EN 16931 allows.
func (d *InvoiceDocument) hasThirdDecimals() bool {
	isFine := func(text string) bool { return registry.HasThirdDecimal(ownAmount(text, d.Invoice.Currency).Minor()) }
	home := cmp.Or(d.ConvertedTax, &ConvertedTax{})
	return isFine(d.Invoice.Due) || registry.HasThirdDecimal(ownAmount(home.Amount, home.Currency).Minor()) ||
		slices.ContainsFunc(d.Lines, func(l InvoiceLine) bool { return isFine(l.Sum) }) ||
		slices.ContainsFunc(d.Breakdown(), func(t InvoiceTax) bool { return isFine(t.Amount) })
}

// rounded returns the document with amounts that have two decimals and still add up. The net amount
// and the tax of each rate are rounded once. The sum of a line is the amount by which the line
// raises the rounded running total of its rate.
func (d *InvoiceDocument) rounded() (*InvoiceDocument, ublRounding) {
	if !d.hasThirdDecimals() {
		return d, ublRounding{}
	}
	currency := d.Invoice.Currency
	r := *d
	round := func(text string) money.Amount { return toTwoDecimals(ownAmount(text, currency)) }
	format := func(amount money.Amount) string { return amount.Format(currency) }
	r.Lines, r.Taxes = slices.Clone(d.Lines), slices.Clone(d.Breakdown())
	sums := map[BillingTax]money.Amount{}
	for n, line := range d.Lines {
		tax := *cmp.Or(line.Tax, &d.Buyer.Tax)
		before := toTwoDecimals(sums[tax])
		sums[tax] = sums[tax].Plus(ownAmount(line.Sum, currency))
		r.Lines[n].Sum = format(toTwoDecimals(sums[tax]).Minus(before))
	}
	var net, tax money.Amount
	for n, t := range d.Breakdown() {
		r.Taxes[n].Net, r.Taxes[n].Amount = format(round(t.Net)), format(round(t.Amount))
		net = net.Plus(round(t.Net))
		tax = tax.Plus(round(t.Amount))
	}
	total := net.Plus(tax)
	prepaid := round(d.Prepaid)
	r.Invoice.Net, r.Invoice.Tax, r.Invoice.Total, r.Prepaid = format(net), format(tax), format(total), format(prepaid)
	if home := d.ConvertedTax; home != nil {
		r.ConvertedTax = &ConvertedTax{home.Currency, home.Rate, toTwoDecimals(ownAmount(home.Amount, home.Currency)).Format(home.Currency)}
	}
	// What is due is rounded up, so that a buyer who pays by the file leaves nothing open.
	payable := ownAmount(d.Invoice.Due, currency).Plus(money.Of(registry.FromThousandths(9))).Cut(registry.Hundredths)
	if d.IsCreditNote() {
		total = total.Neg()
		payable = round(d.Invoice.Total).Neg()
	}
	return &r, ublRounding{note: d.exactNote(), payable: format(payable), amount: format(payable.Plus(prepaid).Minus(total))}
}

// exactNote returns the note with the unrounded amounts: the net amount and the tax of each rate,
// in the order of Breakdown, and the totals.
func (d *InvoiceDocument) exactNote() string {
	var parts []string
	for _, t := range d.Breakdown() {
		parts = append(parts, "net "+d.Printed(t.Net)+" with tax "+d.Printed(t.Amount))
	}
	parts = append(parts, "total "+d.Printed(d.Invoice.Total), "due "+d.Invoice.Due)
	if home := d.ConvertedTax; home != nil {
		parts = append(parts, "tax in "+home.Currency+" "+d.Printed(home.Amount))
	}
	return roundingNote + strings.Join(parts, "; ") + "."
}

// restoreExact replaces the rounded amounts with the exact ones from the note that exactNote wrote,
// if the file has such a note.
func (u *ublTotals) restoreExact() error {
	if !strings.HasPrefix(u.Note, roundingNote) {
		return nil
	}
	const number = `(-?\d+(?:\.\d+)?)`
	rates := regexp.MustCompile("net "+number+" with tax "+number).FindAllStringSubmatch(u.Note, -1)
	due := regexp.MustCompile("; due " + number).FindStringSubmatch(u.Note)
	if len(rates) != len(u.Subtotals) || due == nil {
		return errors.New("the note lacks exact amounts")
	}
	var net, tax money.Amount
	for n, rate := range rates {
		s, exactNet, exactTax := &u.Subtotals[n], ownAmount(rate[1], u.Currency), ownAmount(rate[2], u.Currency)
		if toTwoDecimals(exactNet) != ownAmount(s.Net, u.Currency) || toTwoDecimals(exactTax) != ownAmount(s.Tax, u.Currency) {
			return errors.New("the note has other amounts than the document")
		}
		s.Net, s.Tax, net, tax = rate[1], rate[2], net.Plus(exactNet), tax.Plus(exactTax)
	}
	u.Net, u.Taxes, u.Payable = net.Format(u.Currency), []string{tax.Format(u.Currency)}, due[1]
	return nil
}
