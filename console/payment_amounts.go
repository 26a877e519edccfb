package console

import (
	"context"
	"slices"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/query/invoice"
	"cadastre/query/visible"
	"cadastre/registry"
	"cadastre/registry/money"
)

// This file words the amounts in the previews of payment requests and payments, and what a payment has bought.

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

// warnOfReservedMoney warns of a repayment that takes money with which names wait.
func warnOfReservedMoney(r *invoice.PaymentRequest, repaid money.Amount) []string {
	freeMinor, _ := registry.ParseAmount(invoice.Repayable(r.Balance, r.Reserved, r.Currency), r.Currency) // it is 0 if nothing is free
	if r.Reserved == "" || !money.Of(freeMinor).Less(repaid) {
		return nil
	}
	return []string{"Names wait with " + groupDigits(r.Reserved) + " " + r.Currency + " of this money. If you pay it back, the customer can lose them."}
}

// warnOfTwiceThePrice warns of a corrected amount that is at least twice the price of all names of its request.
func warnOfTwiceThePrice(r *invoice.PaymentRequest, paid money.Amount) []string {
	var price money.Amount
	for _, item := range r.Items {
		minor, _ := registry.ParseAmount(item.Price, r.Currency) // cannot fail: package invoice formatted the amount
		price = price.Plus(money.Of(minor))
	}
	if paid.Less(price.Times(2)) {
		return nil
	}
	return []string{"The names cost only " + formatMoney(price, r.Currency) + ". Check the amount."}
}

const (
	// saleTimeout is how long the answer to a booking waits for the tick that spends the money. That
	// tick follows at once, unless the registry is busy.
	saleTimeout = 2 * time.Second
	// salePollInterval is short enough for nobody to notice.
	salePollInterval = 20 * time.Millisecond
)

// awaitSale waits until a tick has spent what was booked to a request, so that the next page shows the result.
func (req *request) awaitSale(reference string) {
	ctx, cancel := context.WithTimeout(req.ctx, saleTimeout)
	defer cancel()
	for {
		isDue := false
		err := req.readVisible(func(v *visible.View) error {
			isDue = v.IsSaleDue(reference)
			return nil
		})
		if err != nil || !isDue {
			return
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(salePollInterval):
		}
	}
}

// reportBooking says what a booking has bought of a request, and leads to the customer. before is
// the request as it was before the booking.
func (req *request) reportBooking(before *invoice.PaymentRequest, booked string) *outcome {
	done := &outcome{Message: booked}
	if before.Customer != 0 {
		done.Next = customerAddress(before.Customer)
	}
	req.awaitSale(before.Reference)
	_ = req.readVisible(func(v *visible.View) error { // the money is booked, whether or not more can be said
		after, err := v.PaymentRequest(before.Reference)
		if err == nil {
			done.Message += describeSale(before, after)
		}
		return err
	})
	return done
}

// describeSale says in sentences what a request has sold between two of its states, and what is still due.
func describeSale(before, after *invoice.PaymentRequest) (text string) {
	for _, kind := range [][2]string{{"create", "Registered"}, {"renew", "Renewed"}, {"restore", "Restored"}} {
		var names []string
		for _, item := range after.Items {
			if item.Operation == kind[0] && item.State == string(registry.ItemDone) && !slices.Contains(before.Items, item) {
				names = append(names, displayOrderName(item.Name))
			}
		}
		if len(names) == 1 {
			text += " " + kind[1] + " " + names[0] + "."
		} else if len(names) > 1 {
			text += " " + kind[1] + " " + counted(len(names), "name", "names") + "."
		}
	}
	switch after.State {
	case invoice.RequestUnpaid:
		text += " " + groupDigits(after.Due) + " " + after.Currency + " are still due."
	case invoice.RequestPaid:
		text += " The request is paid, and is not carried out yet."
	}
	return text
}
