package api

import (
	"cadastre/cluster/calls"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm/fsmpb"
	"cadastre/query/invoice"
	"cadastre/query/visible"
	"cadastre/registry"
)

func paymentRequestRoutes() []route {
	const all, one = "/v1/payment-requests", "/v1/payment-requests/{request}"
	staff := calls.AccessTo(clusterpb.Admin_Billing_FullMethodName).ForStaff()
	books := calls.AccessToSend(&fsmpb.BillingBook{})
	return []route{
		handle("GET "+all, "listPaymentRequests", "List the payment requests to direct customers", staff, listPaymentRequests),
		handle("POST "+all, "createPaymentRequest", "Ask a direct customer to pay for a renewal, a restore or a new name",
			calls.AccessToSend(&fsmpb.BillingRequest{}), createPaymentRequest).created(),
		handle("GET "+one, "getPaymentRequest", "Show a payment request with its payments and invoices", staff, getPaymentRequest),
		handle("POST "+one+"/payments", "payRequest", "Book a direct customer's payment", books, payRequest).created().
			explained("Once the request is covered, its names are registered, renewed or restored within seconds. " +
				"A payment that cannot be placed for certain is not refused: it waits for staff, and the status is pending."),
		handle("POST "+one+"/repayments", "repayRequest", "Record that a direct customer got money back", books, repayRequest).created(),
		handle("POST "+one+"/waive", "waiveShortfall", "Sell the names of a request for what its customer has paid",
			calls.AccessToSend(&fsmpb.BillingWaive{}), waiveShortfall),
		handle("POST "+one+"/cancel", "cancelOrder", "Cancel an unpaid order of a direct customer",
			calls.AccessToSend(&fsmpb.BillingCancel{}), cancelOrder).
			explained("A request that the registry has made because a name is due cannot be cancelled."),
		handle("POST /v1/billing/release", "releaseUnpaidNames", "Let names go that wait for the books, or for their holder's choice",
			calls.AccessToSend(&fsmpb.BillingRelease{}), releaseUnpaidNames).explained("This cannot be undone."),
		handle("GET /v1/customers/{number}", "getCustomer", "Show a direct customer with their contacts and account", staff, getCustomer),
		handle("POST /v1/customers/{number}/join", "joinCustomer",
			"Make a direct customer a part of another", calls.AccessToSend(&fsmpb.CustomerJoin{}), joinCustomer).
			explained("The customer's contacts, requests, invoices and money go to the other. This cannot be undone."),
	}
}

type listPaymentRequestsInput struct {
	Show    string `query:"show" enum:"open,overdue,held,credit" doc:"The default is open. An overdue one has an expired name, a held one a name that waits for the books or for its holder's choice, and credit lists all with a balance."`
	Contact string `query:"contact" doc:"All requests of this registrant instead, the newest first."`
	paging
}

func listPaymentRequests(c *call, in *listPaymentRequestsInput) (*Page[invoice.PaymentRequest], error) {
	after, err := in.key()
	if err != nil {
		return nil, err
	}
	page := &pager[invoice.PaymentRequest]{size: in.size()}
	return &page.Page, c.readVisible(func(v *visible.View) error {
		requests, err := v.PaymentRequests(visible.RequestFilter{Contact: registry.ContactID(in.Contact), Show: in.Show, After: after})
		if err != nil {
			return err
		}
		for cursor, p := range requests {
			if !page.add(cursor, v.DescribeRequest(p)) {
				break
			}
		}
		return c.ctx.Err()
	})
}

type createPaymentRequestInput struct {
	Names      []registry.DomainName `json:"names" doc:"Names of one registrant. One that is deleted is restored."`
	Years      uint32                `json:"years,omitempty" max:"10" doc:"The default, and the meaning of 0, is the TLD's shortest period."`
	Registrant string                `json:"registrant,omitempty" doc:"With this contact of the house registrar, the names are free ones to register for it."`
	Reason     string                `json:"reason,omitempty"`
}

func createPaymentRequest(c *call, in *createPaymentRequestInput) (*Outcome, error) {
	request := &fsmpb.BillingRequest{Years: in.Years, Registrant: in.Registrant}
	for _, name := range in.Names {
		request.Names = append(request.Names, string(name))
	}
	return c.execute(in.Reason, &fsmpb.Command{Body: &fsmpb.Command_BillingRequest{BillingRequest: request}})
}

type paymentRequestPath struct {
	Request string `path:"request" example:"RF112762441082704374" doc:"The reference of the payment request."`
}

func getPaymentRequest(c *call, in *paymentRequestPath) (r *invoice.PaymentRequest, err error) {
	err = c.readVisible(func(v *visible.View) (err error) { r, err = v.PaymentRequest(in.Request); return err })
	return r, err
}

type requestPaymentInput struct {
	paymentRequestPath
	Amount      string `json:"amount" example:"24.20" doc:"What the customer paid or got, before any fee of the provider."`
	Currency    string `json:"currency" pattern:"^[A-Z]{3}$" example:"EUR" doc:"A payment in another currency than the request's waits for staff."`
	Reference   string `json:"reference" max:"140" example:"card-4711" doc:"That of the provider or the bank. It can be booked only once, ever."`
	BookedOn    string `json:"booked_on,omitempty" doc:"The day of the payment. The default is today."`
	DiffersFrom uint64 `json:"differs_from,omitempty" doc:"The last of the ledger rows that look like this payment, if none of them is it."`
	Reason      string `json:"reason,omitempty"`
}

func (in *requestPaymentInput) book(c *call, isRepayment bool) (*Outcome, error) {
	if in.Reference == "" {
		return nil, invalid("reference", "give the reference of the payment, so that a repeated call books nothing twice")
	}
	r := &invoice.PaymentRequest{Reference: invoice.TypedPayer(in.Request)}
	// Only the form is checked here. The state machine handles a well-formed reference that it does
	// not know.
	if !registry.IsRequestReference(r.Reference) {
		return nil, notFound("payment request", in.Request)
	}
	command, err := r.Booking(&fsmpb.BillingBook{Currency: in.Currency, Reference: in.Reference, BookedOn: in.BookedOn, DiffersFromRow: in.DiffersFrom},
		in.Amount, isRepayment)
	if err != nil {
		return nil, err
	}
	return c.execute(in.Reason, command)
}

func payRequest(c *call, in *requestPaymentInput) (*Outcome, error) { return in.book(c, false) }

func repayRequest(c *call, in *requestPaymentInput) (*Outcome, error) { return in.book(c, true) }

type waiveShortfallInput struct {
	paymentRequestPath
	Amount string `json:"amount" example:"0.50" doc:"What the request still asks for, or its restore fee to waive only that."`
	Reason string `json:"reason" example:"Fee of the bank"`
}

func waiveShortfall(c *call, in *waiveShortfallInput) (*Outcome, error) {
	r, err := getPaymentRequest(c, &in.paymentRequestPath)
	if err != nil {
		return nil, err
	}
	command, err := r.Waiver(in.Amount)
	if err != nil {
		return nil, err
	}
	return c.execute(in.Reason, command)
}

type cancelOrderInput struct {
	paymentRequestPath
	Reason string `json:"reason,omitempty"`
}

func cancelOrder(c *call, in *cancelOrderInput) (*Outcome, error) {
	return c.execute(in.Reason, invoice.Cancellation(in.Request))
}

type releaseUnpaidNamesInput struct {
	Names  []string `json:"names" doc:"Held names of payment requests that are in redemption."`
	Reason string   `json:"reason" example:"The account is closed"`
}

func releaseUnpaidNames(c *call, in *releaseUnpaidNamesInput) (*Outcome, error) {
	command, err := invoice.Release(in.Names)
	if err != nil {
		return nil, err
	}
	return c.execute(in.Reason, command)
}

type customerPath struct {
	Number uint64 `path:"number" example:"1" doc:"The number of the customer, which their payment requests have."`
}

func getCustomer(c *call, in *customerPath) (customer *invoice.Customer, err error) {
	err = c.readVisible(func(v *visible.View) (err error) { customer, err = v.Customer(in.Number, ""); return err })
	return customer, err
}

type joinCustomerInput struct {
	customerPath
	Into   uint64 `json:"into" example:"2" doc:"The number of the customer into whom this one is joined."`
	Reason string `json:"reason,omitempty"`
}

func joinCustomer(c *call, in *joinCustomerInput) (*Outcome, error) {
	return c.execute(in.Reason, &fsmpb.Command{Body: &fsmpb.Command_CustomerJoin{CustomerJoin: &fsmpb.CustomerJoin{From: in.Number, Into: in.Into}}})
}
