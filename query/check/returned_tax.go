package check

import (
	"cadastre/registry"
	"cadastre/store"
)

// salesKey names the sales of one account in one month.
type salesKey struct {
	id       registry.RegistrarID
	currency string
	month    registry.Month
}

// invoicedSales sums up the invoices and credit notes that were read so far for the sales of one
// salesKey.
type invoicedSales struct {
	left store.TaxedSums
	// isCorrected is set if one of the documents corrects another. isRecovered is set if a restore
	// lost one of the documents, so that the sums may be incomplete.
	isCorrected, isRecovered bool
}

// returnedTax checks that credit notes have not given the same tax back twice. It checks only sales
// for which staff have issued a credit note. Otherwise a refund may rightly exceed its invoice,
// because the invoice can have had credits among its lines.
func (c *checker) returnedTax() {
	all := map[salesKey]invoicedSales{}
	last := c.tx.Books().LastInvoice
	first := last + 1
	c.tx.InvoicesBack("", func(i *store.Invoice) bool { first = i.Sequence; return c.next() })
	for sequence := first; sequence <= last && c.next(); sequence++ {
		i, found := c.tx.InvoiceAt(sequence)
		if !found {
			continue
		}
		k := salesKey{i.Registrar, i.Currency, c.tx.SoldIn(i)}
		sales := all[k]
		sales.isCorrected = sales.isCorrected || i.Corrects != ""
		sales.isRecovered = sales.isRecovered || i.IsRecovered
		for _, s := range i.TaxedSums() {
			s.SoldIn = k.month
			sales.left.Add(s)
			left := sales.left.Of(k.month, s.Tax)
			if sales.isCorrected && !sales.isRecovered && len(i.Sums) > 0 && s.TaxAmount.IsNegative() && left.Net.IsNegative() && left.TaxAmount.IsNegative() {
				c.problem(WrongLedger, "invoice "+i.Number, "with it, %s more tax was given back than was invoiced for %s",
					left.TaxAmount.Neg().FormatWithCurrency(i.Currency), k.month)
			}
		}
		all[k] = sales
	}
}
