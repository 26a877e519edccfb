package check

import (
	"slices"

	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// paymentRequests checks that each request has the money of its ledger rows, and each sale its invoice.
func (c *checker) paymentRequests() {
	c.tx.EachPaymentRequest(store.RequestsToCheck, func(p *registry.PaymentRequest) bool {
		object, paid := "payment request "+p.Reference, money.Amount{}
		for _, row := range c.tx.RequestPayments(p.Reference) {
			if row.To == store.AccountBank {
				paid = paid.Minus(row.Amount)
			} else {
				paid = paid.Plus(row.Amount)
			}
		}
		if paid != money.Of(p.PaidMinor) {
			c.problem(WrongLedger, object, "it counts %s as paid, but its ledger rows have %s", money.Of(p.PaidMinor).FormatWithCurrency(p.Currency), paid.FormatWithCurrency(p.Currency))
		}
		for _, item := range p.Items {
			isSame := func(line registry.PaymentItem) bool {
				return line.Name == item.Name && line.GrossMinor == item.GrossMinor
			}
			i, found := c.tx.InvoiceAt(item.Invoice)
			if item.Invoice != 0 && (!found || i.Direct == nil || i.Direct.Request != p.Reference || !slices.ContainsFunc(i.Direct.Items, isSame)) {
				c.problem(WrongLedger, object, "%s is not on the invoice with the number %d", item.Name, item.Invoice)
			}
		}
		return c.next()
	})
}
