package console

import (
	"cmp"
	"fmt"
	"strings"

	"cadastre/cluster/calls"
	"cadastre/fsm/fsmpb"
	"cadastre/query/invoice"
	"cadastre/query/visible"
	"cadastre/registry"
	"cadastre/registry/money"
)

const (
	paymentRequestsPath = "/billing/requests"
	// maxCountedRequests is the number at which the overview stops counting payment requests.
	maxCountedRequests = 1000
)

func paymentRequestRoutes() []route {
	staff := access{Staff: registry.ViewerRole}
	books := calls.AccessToSend(&fsmpb.BillingBook{})
	return []route{
		{Path: paymentRequestsPath, Access: staff, List: listPaymentRequests},
		{Path: paymentRequestsPath + "/new", Access: calls.AccessToSend(&fsmpb.BillingRequest{}), Change: newPaymentRequest},
		{Path: chooseNamesPath, Access: calls.AccessToSend(&fsmpb.BillingRequest{}), Change: chooseNames},
		{Path: cancelOrderPath, Access: calls.AccessToSend(&fsmpb.BillingCancel{}), Change: cancelOrder},
		{Path: paymentRequestsPath + "/waive", Access: calls.AccessToSend(&fsmpb.BillingWaive{}), Change: waiveShortfall},
		{
			Path: paymentRequestsPath + "/release", Access: calls.AccessToSend(&fsmpb.BillingRelease{}),
			Change: releaseUnpaidNames,
		},
		{Path: paymentRequestsPath + "/pay", Access: books, Change: bookingToRequest("pay", "Book a customer's payment")},
		{Path: paymentRequestsPath + "/repay", Access: books, Change: bookingToRequest("repay", "Record a repayment")},
		{Path: noHolderPath, Access: staff, List: listNamesWithoutHolder},
		{Path: requestFilePath, Access: staff, Page: downloadRequest},
		{Path: customersPath, Access: staff, List: listCustomers},
		{Path: customerPath, Access: staff, Page: showCustomer},
		{Path: joinEqualPath, Access: calls.AccessToSend(&fsmpb.CustomerJoin{}), Change: joinEqualCustomers},
		{Path: joinPath, Access: calls.AccessToSend(&fsmpb.CustomerJoin{}), Change: joinCustomers},
	}
}

func requestCrumbs() []link {
	return append(billingCrumbs(), link{Text: "Payment requests", URL: paymentRequestsPath})
}

func countRequests(v *visible.View, show string) (count int) {
	requests, _ := v.PaymentRequests(visible.RequestFilter{Show: show}) // the filter is valid
	for range requests {
		if count++; count == maxCountedRequests {
			break
		}
	}
	return count
}

// operationText names what a customer buys as the forms do.
func operationText(operation string) string {
	return keyText(strings.Replace(operation, "create", "register", 1))
}

// itemsText says what a request is for.
func itemsText(r *invoice.PaymentRequest) string {
	var items []string
	for _, i := range r.Items {
		text := operationText(i.Operation) + " " + displayOrderName(i.Name)
		if i.State == string(registry.ItemVoid) {
			text += " (" + strings.TrimSuffix("void: "+cmp.Or(i.Withdrawn, i.Refusal), ": ") + ")"
		}
		items = append(items, text)
	}
	return strings.Join(items, ", ")
}

func feeWaiverAddress(reference string) string {
	return withQuery(paymentRequestsPath+"/waive", "request", reference, "what", "fee", "preview", "1")
}

func newPaymentRequest(req *request) (*change, error) {
	return &change{
		Head: head{
			Title: "Ask for a payment", Subtitle: "The registrant gets one request by mail. A deleted name is restored when it is paid.", Crumbs: requestCrumbs(),
		},
		Back: paymentRequestsPath,
		Fields: []field{
			{Name: "names", Label: "Names", Kind: fieldNames, Hint: "Of one registrant, one on each line.", Required: true},
			{Name: "years", Label: "Years", Kind: fieldNumber, Unit: "year", Hint: "Empty means the shortest period."},
		},
		Plan: req.planPaymentRequest,
	}, nil
}

func (req *request) planPaymentRequest() (*plan, error) {
	c := &fsmpb.BillingRequest{Years: req.number32("years"), Names: req.linesOf("names")}
	p := &plan{
		Button: "Send the request", Done: "The request is made.", NoReason: true,
		Commands: []*fsmpb.Command{{Body: &fsmpb.Command_BillingRequest{BillingRequest: c}}},
	}
	p.Do = func() (*outcome, error) { return req.sendPaymentRequests(p) }
	return p, req.readVisible(func(v *visible.View) error {
		p.Lines = []string{commandLine(append([]string{"billing", "request", fmt.Sprint("--years=", c.GetYears())}, c.GetNames()...)...)}
		return addAskedPrices(p, v, c)
	})
}

// sendPaymentRequests executes a plan whose commands make payment requests. If it makes only one,
// the outcome gives its reference and leads to it.
func (req *request) sendPaymentRequests(p *plan) (*outcome, error) {
	if len(p.Commands) != 1 {
		return req.executeAll(p)
	}
	result, err := req.execute(p.Commands[0])
	if err != nil {
		return nil, err
	}
	reference := result.GetPaymentRequest()
	return &outcome{Message: p.Done + " The reference is " + reference + ".", Next: withQuery(paymentRequestsPath, "reference", reference)}, nil
}

func bookingToRequest(verb, title string) func(*request) (*change, error) {
	return func(req *request) (*change, error) {
		return &change{
			Head: head{Title: title, Subtitle: "This records money that has moved. It makes no transfer.", Crumbs: requestCrumbs()}, Back: paymentRequestsPath,
			Fields: []field{
				{Name: "request", Label: "Payment request", Mono: true, Required: true}, amountField("Amount with tax", req.requestCurrency()),
				{Name: "reference", Label: "Reference of the bank or the receipt", Hint: "Optional. A reference is booked only once, ever."},
				{Name: "booked-on", Label: "Booking day", Kind: fieldDay, Hint: "Empty means today."}, differsFromField(),
			},
			Plan: func() (*plan, error) { return req.planRequestBooking(verb) },
		}, nil
	}
}

// requestCurrency returns the currency of the payment request that the form names, or else that of a TLD.
func (req *request) requestCurrency() (currency string) {
	if req.readVisible(func(v *visible.View) error {
		r, err := v.PaymentRequest(req.value("request"))
		if err == nil {
			currency = r.Currency
		}
		return err
	}) != nil { // the plan says what is wrong
		return req.currencyOf("")
	}
	return currency
}

func (req *request) planRequestBooking(verb string) (*plan, error) {
	var r *invoice.PaymentRequest
	if err := req.readVisible(func(v *visible.View) (err error) { r, err = v.PaymentRequest(req.value("request")); return err }); err != nil {
		return nil, err
	}
	differsFrom, flags := req.differsFrom()
	book := &fsmpb.BillingBook{Reference: req.value("reference"), BookedOn: req.value("booked-on"), DiffersFromRow: differsFrom}
	command, err := r.Booking(book, req.value("amount"), verb == "repay")
	if err != nil {
		return nil, err
	}
	for _, name := range []string{"amount", "reference", "booked-on"} {
		if req.value(name) != "" {
			flags = append(flags, "--"+name+"="+req.value(name))
		}
	}
	amount := formatMoney(money.Of(book.GetAmountMinor()), r.Currency)
	button := "Book " + amount
	done := "Booked " + amount + "."
	warnings := excessWarnings(r, money.Of(book.GetAmountMinor()))
	if verb == "repay" {
		warnings = warnOfReservedMoney(r, money.Of(book.GetAmountMinor()).Neg())
		repaid := formatMoney(money.Of(book.GetAmountMinor()).Neg(), r.Currency)
		button = "Record a repayment of " + repaid
		done = "Recorded a repayment of " + repaid + "."
	}
	return &plan{
		Button: button, Dangerous: true, Warnings: warnings, Commands: []*fsmpb.Command{command},
		Do: func() (*outcome, error) {
			result, err := req.execute(command)
			if number := result.GetWaitingPayment(); number != 0 {
				return &outcome{Message: fmt.Sprintf("Not booked yet: it waits as payment %d. Assign or dismiss it here.", number), Next: paymentsPath}, err
			}
			if err != nil {
				return nil, err
			}
			return req.reportBooking(r, done), nil
		},
		Rows:  []difference{{Subject: r.Reference + " for " + strings.Join(r.Names(), ", "), Before: r.Due + " due, with a balance of " + r.Balance, After: amount}},
		Lines: []string{req.reasoned(append([]string{"billing", verb, r.Reference}, flags...)...)},
	}, nil
}
