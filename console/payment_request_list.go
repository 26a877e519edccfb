package console

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"cadastre/query/invoice"
	"cadastre/query/listing"
	"cadastre/query/search"
	"cadastre/query/visible"
	"cadastre/registry"
)

const requestFilePath = paymentRequestsPath + "/file"

// requestNotes is the data for the template "below requests".
type requestNotes struct {
	// Remarks say what the requests of the page wait for.
	Remarks []string
	// Transfer has the details for the bank, if the page is about one unpaid request. File links to that request.
	Transfer []option
	File     link
}

func listPaymentRequests(req *request) (*list, error) {
	actions := []link{{Text: "Ask for a payment", URL: paymentRequestsPath + "/new"}}
	if req.value("show") == visible.RequestsHeld {
		actions = append(actions, link{Text: "Release names", URL: paymentRequestsPath + "/release"})
	}
	notes := &requestNotes{}
	return &list{
		Head: head{
			Title: "Payment requests", Subtitle: "What direct customers are asked to pay. A balance is money that has bought nothing.", Crumbs: billingCrumbs(),
			Actions: append(actions, link{Text: "Customers", URL: customersPath}, link{Text: "Join equal customers", URL: joinEqualPath}),
		},
		Filters: []field{{Name: "q", Label: "Reference, customer or domain"}, {Name: "show", Label: "Show", Kind: fieldSelect, Options: []option{
			{"", "Open"}, {visible.RequestsOverdue, "Unpaid and expired"}, {visible.RequestsHeld, "Waiting for you"},
			{visible.RequestsWithCredit, "With a balance"},
		}}},
		Columns: []column{
			{Name: "reference", Label: "Reference"}, {Name: "customer", Label: "Customer"}, {Name: "names", Label: "For"}, {Name: "state", Label: "State"},
			{Name: "pay_by", Label: "Pay by"}, {Name: "due", Label: "Due", Right: true}, {Name: "balance", Label: "Balance", Right: true},
			{Name: "currency", Label: "Currency"}, {Label: "To do"}, {Name: "customer_number"}, {Name: "remarks"},
		},
		Empty: "There is no such payment request. A customer's page also has those that are settled.",
		Below: "below requests", Data: notes,
		Each: func(after string, yield func(row) bool) error {
			customers, err := req.findCustomers(req.value("q"))
			if err != nil {
				return err
			}
			return req.readVisible(func(v *visible.View) error { return req.eachRequest(v, customers, notes, after, yield) })
		},
	}, nil
}

func (req *request) eachRequest(v *visible.View, customers map[uint64]bool, notes *requestNotes, after string, yield func(row) bool) error {
	show := func(cursor string, r *invoice.PaymentRequest) bool {
		isShown := yield(req.requestRow(v, cursor, r))
		if isShown {
			notes.Remarks = append(notes.Remarks, r.Remarks()...)
		}
		return isShown
	}
	if r, err := v.PaymentRequest(cmp.Or(req.value("reference"), req.value("q"))); err == nil || req.value("reference") != "" {
		if r != nil && after == "" && show(r.Reference, r) { // otherwise the list is empty
			req.addTransfer(v, notes, r)
		}
		return nil
	}
	requests, err := v.PaymentRequests(visible.RequestFilter{Show: req.value("show"), After: after, Keeps: req.requestFilter(v, customers)})
	if err != nil {
		return err
	}
	for cursor, p := range requests {
		if !show(cursor, new(v.DescribeRequest(p))) {
			break
		}
	}
	return req.ctx.Err()
}

// requestFilter returns what reports whether a request fits ?q=, or nil if that is empty.
// customers are those that it means.
func (req *request) requestFilter(v *visible.View, customers map[uint64]bool) func(*registry.PaymentRequest) bool {
	text := search.Pasted(req.value("q"))
	if text == "" {
		return nil
	}
	matches := search.Matcher(text)
	hasName := itemFilter(text)
	return func(p *registry.PaymentRequest) bool {
		isApplicant := p.Contact == ""
		return customers[p.CustomerNumber] || hasName(p.Items) || beginsAny(text, p.Reference, p.Application) ||
			(isApplicant && v.WhoPays(p.Reference).Matches(matches))
	}
}

// itemFilter returns what reports whether the name of one of some items contains the text.
func itemFilter(text string) func([]registry.PaymentItem) bool {
	part, isPart := listing.ParseNamePart(text)
	return func(items []registry.PaymentItem) bool {
		return isPart && slices.ContainsFunc(items, func(i registry.PaymentItem) bool { return part.Index([]byte(i.Name)) >= 0 })
	}
}

// addTransfer adds how an unpaid request is paid, for a customer who stands at the desk.
func (req *request) addTransfer(v *visible.View, notes *requestNotes, r *invoice.PaymentRequest) {
	b, found := v.Bill(r.Reference)
	if !found || r.State != invoice.RequestUnpaid || r.Order != "" || b.IsKeptForChoice {
		return
	}
	inGroups := func(number string) string { return strings.Join(invoice.InGroups(number), " ") }
	notes.Transfer = slices.DeleteFunc([]option{
		{formatMoney(b.Due, b.Currency), "Amount"}, {b.Payee, "To"}, {inGroups(b.IBAN), "Account"}, {b.BIC, "BIC"}, {b.HowToPay(), "How"},
		{inGroups(b.Reference), "Reference"}, {longDay(r.PayBy), "Pay by"},
	}, func(o option) bool { return o.Value == "" })
	if v.SeesCustomers() {
		notes.File = link{Text: "Print for the customer (PDF)", URL: withQuery(requestFilePath, "reference", r.Reference)}
	}
}

// downloadRequest answers with the same file that the customer gets by mail.
func downloadRequest(req *request) error {
	if req.value("reference") == "" {
		return req.redirect(paymentRequestsPath)
	}
	return req.sendDocument(".pdf", func(v *visible.View) (*invoice.InvoiceDocument, error) { return v.BillDocument(req.value("reference")) })
}

func (req *request) requestRow(v *visible.View, cursor string, r *invoice.PaymentRequest) row {
	customer := cell{Text: r.Contact, URL: withQuery(customerPath, "contact", r.Contact)}
	if r.Contact == "" {
		customer = cell{Text: "Applicant " + r.Application, URL: withQuery(portalRequestsPath, "q", r.Application)}
	}
	var number cell
	if r.Customer != 0 {
		number.Text = fmt.Sprint(r.Customer)
		customer = cell{Text: "Customer " + number.Text, Value: customer.Text, URL: customerAddress(r.Customer)}
	}
	customer.Customer = func(v *visible.View) visible.Who { return v.WhoPays(r.Reference) }
	state := cell{Text: keyText(r.State), Value: r.State, Class: "st"}
	switch {
	case len(r.Held) > 0:
		state.Text, state.Class = state.Text+", waits for you", "st warn"
	case r.State == invoice.RequestUnpaid:
		state.Class = "st wait"
	case r.State == invoice.RequestPaid:
		state.Text = "Paid, not carried out yet"
	}
	return row{Cursor: cursor, Cells: []cell{
		{Text: r.Reference, URL: requestAddress(r.Reference), Class: "m nw"}, customer, {Text: itemsText(r)}, state,
		{Text: longDay(r.PayBy), Value: r.PayBy, Class: "nw"}, {Text: r.Due}, {Text: r.Balance}, {Text: r.Currency}, {Links: req.requestActions(r)},
		number, {Text: strings.Join(r.Remarks(), " ")},
	}}
}

func (req *request) requestActions(r *invoice.PaymentRequest) (links []link) {
	add := func(isOffered bool, text, address string) {
		if isOffered {
			links = append(links, req.allowedLink(text, address))
		}
	}
	isUnpaid, free := r.State == invoice.RequestUnpaid, invoice.Repayable(r.Balance, r.Reserved, r.Currency)
	add(isUnpaid, "Book", withQuery(paymentRequestsPath+"/pay", "request", r.Reference, "amount", r.Due))
	add(free != "", "Record a repayment", repaymentAddress(r.Reference, free))
	add(r.IsPartlyPaid(), "Waive", withQuery(paymentRequestsPath+"/waive", "request", r.Reference, "preview", "1"))
	add(isUnpaid && !r.IsPartlyPaid() && r.RestoreFee() != "", "Waive the fee", feeWaiverAddress(r.Reference))
	add(r.OffersChoice(), "Choose names", withQuery(chooseNamesPath, "request", r.Reference))
	add(len(r.Held) > 0, "Release", withQuery(paymentRequestsPath+"/release", "request", r.Reference))
	add(r.CanCancel, "Cancel", cancellationAddress(r.Reference))
	return links
}
