package console

import (
	"fmt"
	"math"
	"strconv"

	"cadastre/cluster/clusterpb"
	"cadastre/query/invoice"
	"cadastre/query/visible"
	"cadastre/registry"
	"cadastre/registry/money"
)

func accountReverse(req *request, r *registry.Registrar) (*change, error) {
	paid, err := req.findPaidRequest(r)
	if err != nil {
		return nil, err
	}
	c := &change{
		Head:   accountHead(r, "Reverse an entry", "The opposite of a payment, fee or credit is booked. The entry and its reference stay in the ledger."),
		Back:   accountPath(r),
		Fields: []field{{Name: "row", Label: "Number of the entry", Kind: fieldNumber, Most: math.MaxInt64, Required: true}},
		Plan: func() (*plan, error) {
			if paid != nil && req.value("amount") != "" {
				return req.planAmountCorrection(paid)
			}
			return req.planReversal(r)
		},
	}
	if paid != nil {
		c.Head.Title = "Take back a payment"
		c.Fields = append(c.Fields, field{
			Name: "amount", Label: "The right amount", Kind: fieldAmount, Currency: paid.Currency,
			Hint: "Only if you have mistyped the amount. It is booked in the same step.",
		})
	}
	c.Fields = append(c.Fields,
		field{Name: "booked-on", Label: "Booking day", Kind: fieldDay, Hint: "Only if the bank returned a payment: its day."},
		differsFromField(),
		field{Name: "text", Label: "Why", Hint: "The registrar sees this. Put no personal data here.", Required: true},
	)
	return c, nil
}

// findPaidRequest returns the request of a direct customer, if the form's entry is a payment for it.
func (req *request) findPaidRequest(r *registry.Registrar) (paid *invoice.PaymentRequest, err error) {
	number, _ := strconv.ParseUint(req.value("row"), 10, 63) // a parse error gives a number that no row has
	err = req.readVisible(func(v *visible.View) error {
		paid = v.FindPaidRequest(r.ID, number)
		return nil
	})
	return paid, err
}

// planAmountCorrection takes back a customer's payment, and books the right amount in its place.
func (req *request) planAmountCorrection(paid *invoice.PaymentRequest) (*plan, error) {
	for _, name := range []string{"booked-on", "differs-from"} {
		if req.value(name) != "" {
			return nil, invalid(name, "Leave this empty if you give the right amount")
		}
	}
	number := req.number("row")
	amount := req.amount("amount", paid.Currency)
	correction, err := paid.PlanCorrection(number, amount, req.value("text"))
	if err != nil {
		return nil, err
	}
	wrong := formatMoney(money.Of(correction.Reversal.GetBillingBook().GetAmountMinor()), paid.Currency)
	right := formatMoney(amount, paid.Currency)
	try := func() error {
		tried, err := req.admin.DryRun(req.ctx, &clusterpb.DryRunRequest{Commands: correction.Commands()})
		if err != nil {
			return err
		}
		return correction.Check(tried.GetResults())
	}
	return &plan{
		Button: "Take back " + wrong + " and book " + right, Dangerous: true, NoReason: true, Next: customerAddress(paid.Customer),
		Rows:     []difference{{Subject: "Payment for " + paid.Reference + " (" + itemsText(paid) + ")", Before: wrong, After: right}},
		Warnings: warnOfTwiceThePrice(paid, amount),
		Notes:    []string{"The right amount counts on the day of the wrong one. The customer is asked to pay only if it is too little."},
		Lines:    []string{commandLine("billing", "reverse", paid.Reference, fmt.Sprint(number), "--amount", req.value("amount"), "--reason", req.value("text"))},
		Try:      try,
		Do: func() (*outcome, error) {
			if err := try(); err != nil { // the books may have changed since the preview
				return nil, err
			}
			_, err := correction.Send(req.execute)
			req.awaitSale(paid.Reference)
			return &outcome{Message: "Took back " + wrong + ", and booked " + right + "."}, err
		},
	}, nil
}
