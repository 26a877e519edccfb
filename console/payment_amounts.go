package console

import (
	"cadastre/fsm/fsmpb"
	"cadastre/query/invoice"
	"cadastre/query/visible"
	"cadastre/registry"
	"cadastre/registry/money"
)

// This file words the amounts in the previews of payment requests and payments.

// addAskedPrices adds a row for each name that a command to renew or restore would ask the customer
// to pay for.
func addAskedPrices(p *plan, v *visible.View, c *fsmpb.BillingRequest) error {
	request, items, err := v.AskedFor(c)
	if err != nil {
		return err
	}
	var sum money.Amount
	for _, item := range items {
		sum = sum.Plus(money.Of(item.GrossMinor))
		subject := operationText(string(item.Operation)) + " " + displayOrderName(string(item.Name))
		p.Rows = append(p.Rows, difference{Subject: subject, After: priceText(&item, request.Currency)})
	}
	if request.Due != sum.Format(request.Currency) {
		p.Notes = append(p.Notes, "After the customer's credit and other orders, the request asks for "+request.Due+" "+request.Currency+".")
	}
	return nil
}

// priceText returns the price of an item, with the fee of a restore apart from its years.
func priceText(item *registry.PaymentItem, currency string) string {
	price := money.Of(item.GrossMinor)
	fee := money.Of(item.FeeMinor)
	text := formatMoney(price, currency) + " with tax"
	if fee.IsPositive() && item.Years > 0 {
		text += ": " + formatAmount(fee, currency) + " restore fee and " + formatAmount(price.Minus(fee), currency) + " for " + counted(item.Years, "year", "years")
	}
	if waived := money.Of(item.WaivedMinor); waived.IsPositive() {
		text += ", after a waiver of " + formatAmount(waived, currency)
	}
	return text
}

// excessWarnings warns of a payment that is at least twice what is due, as a slip in typing gives it.
func excessWarnings(r *invoice.PaymentRequest, paid money.Amount) []string {
	minor, _ := registry.ParseAmount(r.Due, r.Currency) // cannot fail: package invoice formatted the amount
	due := money.Of(minor)
	switch {
	case !paid.IsPositive() || paid.Less(due.Times(2)):
		return nil
	case r.State == invoice.RequestVoid:
		return []string{"This request can no longer be bought, so the customer does not get its names. The money goes to their account."}
	case due.IsZero():
		return []string{"Nothing is due for this request. The money goes to the customer's account."}
	default:
		return []string{"Only " + formatMoney(due, r.Currency) + " are due, so this is " + formatMoney(paid.Minus(due), r.Currency) + " too much. Check the amount."}
	}
}
