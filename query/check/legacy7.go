package check

import (
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// moneyOnRequest checks, for a payment request without a customer number, that the amount it counts
// as paid equals the sum of its ledger rows.
func (c *checker) moneyOnRequest(object string, p *registry.PaymentRequest) {
	var paid money.Amount
	for _, row := range c.tx.RequestPayments(p.Reference) {
		if row.To == store.AccountBank {
			paid = paid.Minus(row.Amount)
		} else {
			paid = paid.Plus(row.Amount)
		}
	}
	if paid != money.Of(p.PaidMinor) {
		c.problem(WrongLedger, object, "it counts %s as paid, but its ledger rows have %s",
			money.Of(p.PaidMinor).FormatWithCurrency(p.Currency), paid.FormatWithCurrency(p.Currency))
	}
}
