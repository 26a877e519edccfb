package simulation_test

import (
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// taxChanges returns a change from a day near the present, now and then.
func (g *dice) taxChanges() []*fsmpb.BillingTaxChange {
	if !g.w.hasLevel(registry.LevelTaxOfSale) || g.oneIn(2) {
		return nil
	}
	tax := pick(g, &fsmpb.BillingTax{Category: "S", Rate: 1900}, &fsmpb.BillingTax{Category: "Z"}, &fsmpb.BillingTax{Category: "O"})
	return []*fsmpb.BillingTaxChange{{From: g.now.AddDate(0, 0, g.IntN(20)-5).Format(time.DateOnly), Tax: tax}}
}

// checkTaxes reads the documents alone. Whatever takes something back names an invoice that had its
// tax, and where all the sales of a month at one tax are taken back, so is their tax.
func (w *world) checkTaxes(tx *store.ReadTx) {
	sold, isExcused := map[accountOfMonth]store.TaxedSums{}, map[accountOfMonth]bool{}
	tx.InvoicesBack("", func(i *store.Invoice) bool {
		named, isUndoing := tx.Invoice(i.Named())
		for _, s := range i.TaxedSums() {
			k := accountOfMonth{i.Registrar, i.Currency, s.SoldIn}
			isExcused[k] = isExcused[k] || allowed("tax of a recovered invoice", i.IsRecovered || len(i.Sums) == 0)
			sums := sold[k]
			sums.Add(s)
			sold[k] = sums
			if len(i.Sums) > 0 && ((isUndoing && named.TaxedSums().Of(s.SoldIn, s.Tax).Invoice == 0) || (!isUndoing && s.SoldIn != i.Month)) {
				w.books.fail(taxes, "", "%s takes back %+v, and names no invoice that had it", i.Number, s)
			}
		}
		return true
	})
	for k, sums := range sold {
		for _, s := range sums {
			if s.Net.IsZero() && !s.TaxAmount.IsZero() && !isExcused[k] {
				w.books.fail(taxes, "", "%v: all sales at %+v are taken back, and %d of tax is left", k, s.Tax, s.TaxAmount.Minor())
			}
		}
	}
}

// bookedWithoutInvoice is what closing a month put on no document: refunds of what never was on one.
func bookedWithoutInvoice(tx *store.ReadTx, k accountOfMonth) (netMinor int64) {
	for _, s := range tx.TaxedMonth(k.id, k.currency, k.month).Booked {
		if s.Invoice == 0 && s.SoldIn != k.month {
			netMinor = registry.Sum(netMinor, s.Net.Minor())
		}
	}
	return netMinor
}
