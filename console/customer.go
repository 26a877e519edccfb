package console

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"cadastre/query/invoice"
	"cadastre/query/namestate"
	"cadastre/query/visible"
	"cadastre/registry"
	"cadastre/registry/money"
)

const (
	customerPath = "/billing/customer"
	// maxCustomerRows bounds each table of a customer's page.
	maxCustomerRows = 200
	// customerPagePurpose stands in the disclosure log for a look at this page.
	customerPagePurpose = "page of a customer"
)

func customerCrumbs() []link { return []link{{Text: "Customers", URL: customersPath}} }

func customerAddress(number uint64) string {
	return withQuery(customerPath, "number", fmt.Sprint(number))
}

// customerPage holds the data for the page of one direct customer, a registrant who buys from the
// registry itself.
type customerPage struct {
	*request
	v        *visible.View
	customer *invoice.Customer
	// requests and mail are sorted newest first.
	requests []invoice.PaymentRequest
	mail     []*registry.Notice
	events   []customerEvent
	// details begin with those of the main contact. There are none if the viewer may not see them.
	details       []visible.CustomerDetails
	hasAllDetails bool
}

func showCustomer(req *request) error {
	var h head
	var sections []recordSection
	req.readsManyRows = true
	err := req.readVisible(func(v *visible.View) error {
		p := &customerPage{request: req, v: v}
		if err := p.load(); err != nil {
			return err
		}
		names, err := p.namesSection()
		if err != nil {
			return err
		}
		sections = slices.Concat([]recordSection{p.toDoSection()}, p.detailsSections(), []recordSection{names, p.historySection()})
		h, err = p.headline()
		return err
	})
	if err != nil {
		return err
	}
	return req.render("sections.html", h, sections)
}

func (p *customerPage) load() (err error) {
	id := registry.ContactID(p.value("contact"))
	number, _ := strconv.ParseUint(p.value("number"), 10, 64) // no customer has the number 0
	var filter visible.RequestFilter
	switch p.customer, err = p.v.Customer(number, id); {
	case err == nil:
		filter.Customer = p.customer.Number
	case id == "":
		return err
	default: // the contact has no number yet
		p.customer = &invoice.Customer{Contacts: []string{string(id)}}
		filter.Contact = id
	}
	requests, err := p.v.PaymentRequests(filter)
	if err != nil {
		return err
	}
	for _, r := range requests {
		described := p.v.DescribeRequest(r)
		p.requests = append(p.requests, described)
		p.events = append(p.events, p.eventsOfRequest(r, &described)...)
		if len(p.requests) == maxCustomerRows {
			break
		}
	}
	for _, contact := range p.customer.Contacts {
		p.mail = append(p.mail, p.v.CustomerMail(registry.ContactID(contact), maxCustomerRows)...)
	}
	slices.SortStableFunc(p.mail, func(a, b *registry.Notice) int { return b.At.Compare(a.At) })
	p.details, p.hasAllDetails, err = p.v.DetailsOfCustomer(p.customer.Number, customerPagePurpose)
	return err
}

// label returns what the customer is called, or "" if the viewer may not see that.
func (p *customerPage) label() (string, error) {
	if len(p.details) == 0 {
		return p.v.WhoIs(p.customer, customerPagePurpose)
	}
	return p.details[0].Label, nil // the look at the details is on record
}

// headline returns the page's head, which says who the customer is and what they owe.
func (p *customerPage) headline() (head, error) {
	c := p.customer
	if c.Number == 0 {
		return head{Title: "Customer " + p.value("contact"), Crumbs: customerCrumbs()}, nil
	}
	// no name here: browsers keep the titles of tabs
	h := head{Tab: fmt.Sprint("Customer ", c.Number), Crumbs: customerCrumbs()}
	if main := string(p.v.MainContact(c.Number)); main != "" {
		isOpen := len(p.details) > 0 && p.details[0].IsOpen
		h.Actions = append(h.Actions, registrationFor(main), correctionLink(main, isOpen))
	}
	for _, a := range c.Accounts {
		if free := invoice.Repayable(a.Credit, a.Reserved, a.Currency); free != "" {
			h.Actions = append(h.Actions, link{Text: "Pay back " + groupDigits(free) + " " + a.Currency, URL: repaymentAddress(a.Request, free)})
		}
	}
	join := withQuery(joinPath, "into", fmt.Sprint(c.Number))
	h.Actions = append(h.Actions, link{Text: "Join with another customer", URL: join})
	who, err := p.label()
	h.Title = cmp.Or(who, h.Tab)
	h.Subtitle = h.Tab + " " + p.owedText() + "."
	if has := p.v.MoneyOfCustomer(c.Number); has != "" {
		h.Subtitle += " The customer has " + has + ". Payment requests take that into account."
	}
	return h, err
}

func isAboveZero(amount, currency string) bool {
	minor, _ := registry.ParseAmount(amount, currency) // cannot fail: package invoice formatted the amount
	return money.Of(minor).IsPositive()
}

func repaymentAddress(reference, amount string) string {
	return withQuery(paymentRequestsPath+"/repay", "request", reference, "amount", amount)
}

func (p *customerPage) unpaid() []invoice.PaymentRequest {
	isSettled := func(r invoice.PaymentRequest) bool { return r.State != invoice.RequestUnpaid }
	return slices.DeleteFunc(slices.Clone(p.requests), isSettled)
}

// owedText says what the customer is asked to pay. It does not add up several requests, since they
// may be for the same name or the same debt.
func (p *customerPage) owedText() string {
	switch unpaid := p.unpaid(); len(unpaid) {
	case 0:
		return "has nothing to pay"
	case 1:
		return "is asked to pay " + unpaid[0].Due + " " + unpaid[0].Currency
	default:
		return "has " + formatCount(len(unpaid)) + " unpaid requests"
	}
}

func (p *customerPage) toDoSection() recordSection {
	t := table{Label: "To do", Columns: []column{{Label: "What"}, {Label: "Next step"}}}
	add := func(text, action, address string) {
		t.Rows = append(t.Rows, row{Cells: []cell{{Text: text}, linkCell(p.allowedLink(action, address))}})
	}
	for _, r := range p.requests {
		choice := withQuery(chooseNamesPath, "request", r.Reference)
		for _, held := range r.Held {
			if held.AwaitsChoice {
				add(held.Sentence(), "Choose names", choice)
			} else {
				add(held.Sentence(), "Show the request", requestAddress(r.Reference))
			}
		}
		if r.OffersChoice() && !slices.ContainsFunc(r.Held, func(h invoice.UnpaidName) bool { return h.AwaitsChoice }) {
			add("If the customer wants only some names of "+r.Reference+", choose those.", "Choose names", choice)
		}
		if r.State == invoice.RequestUnpaid && r.Order == "" {
			due := strings.TrimSuffix(r.Due+" "+r.Currency+" due by "+longDay(r.PayBy), " due by ")
			add(itemsText(&r)+": "+due+", with the reference "+r.Reference+".",
				"Book a payment", withQuery(paymentRequestsPath+"/pay", "request", r.Reference, "amount", r.Due))
		}
		if fee := r.RestoreFee(); fee != "" && r.State == invoice.RequestUnpaid {
			add(r.Reference+" includes a restore fee of "+fee+" "+r.Currency+".", "Waive the fee", feeWaiverAddress(r.Reference))
		}
		if r.CanCancel {
			add("If "+r.Reference+" was ordered by mistake, cancel it.", "Cancel the order", cancellationAddress(r.Reference))
		}
		if r.IsPartlyPaid() {
			add("The customer has paid a part of "+r.Reference+".",
				"Waive the rest", withQuery(paymentRequestsPath+"/waive", "request", r.Reference, "preview", "1"))
		}
	}
	for _, a := range p.customer.Accounts {
		if isAboveZero(a.Refund, a.Currency) {
			add(a.Refund+" "+a.Currency+" are to be paid back.", "Record a repayment", repaymentAddress(a.Request, a.Refund))
		}
	}
	if len(p.mail) > 0 && p.mail[0].Problem() != "" {
		add("The last mail has not reached the customer. Their names still expire, so reach them in another way.", "", "")
	}
	into := fmt.Sprint(p.customer.Number)
	if equal := len(p.customer.Equal); equal > 0 {
		add(counted(equal, "other customer has", "other customers have")+" the same name and e-mail address.",
			"Compare and join", withQuery(joinEqualPath, "into", into))
	}
	for _, earlier := range p.customer.Earlier {
		add(fmt.Sprintf("One of these contacts was customer %d before, who may be somebody else.", earlier),
			"Compare and join", withQuery(joinPath, "from", fmt.Sprint(earlier), "into", into, "preview", "1"))
	}
	return customerSection(t, "Nothing.")
}

func customerSection(t table, empty string) recordSection {
	section := recordSection{Title: t.Label}
	if len(t.Rows) == 0 {
		section.Text = phrase{{Text: empty}}
		return section
	}
	if len(t.Rows) >= maxCustomerRows {
		t.Rows = t.Rows[:maxCustomerRows]
		section.Text = phrase{{Text: fmt.Sprintf("At most %d are shown. The command line lists more.", maxCustomerRows)}}
	}
	section.Tables = []table{t}
	return section
}

func (p *customerPage) namesSection() (recordSection, error) {
	t := table{Label: "Names and contacts", Columns: []column{
		{Label: "Name"}, {Label: "Contact"}, {Label: "Role"}, {Label: "Expires"}, {Label: "State"}, {Label: "Renewal"},
	}}
	for _, id := range p.customer.Contacts {
		names, err := p.v.CustomerNames(registry.ContactID(id), maxCustomerRows)
		if err != nil {
			return recordSection{}, err
		}
		contact := cell{Text: id, URL: pathTo("contacts", id), Class: "m"}
		if len(names) == 0 {
			t.Rows = append(t.Rows, row{Cells: []cell{{Text: "No name", Class: "soft"}, contact, {}, {}, {}, {}}})
		}
		for _, d := range names {
			t.Rows = append(t.Rows, p.nameRow(d, contact))
		}
		if len(t.Rows) >= maxCustomerRows {
			break
		}
	}
	return customerSection(t, "The customer has no contact."), nil
}

func (p *customerPage) nameRow(d *registry.Domain, contact cell) row {
	state := cell{Text: "Registered", Class: "st"}
	for _, s := range p.v.States(d, p.zone.get()) {
		if s.Kind == namestate.Expired || d.Phase != registry.PhaseNone {
			state = cell{Text: s.ForStaff, Class: stateClasses[s.Kind], IsMessage: true}
		}
	}
	role := "Registrant"
	var ask cell
	if d.Registrant.Key() != registry.ContactID(contact.Text).Key() {
		role = "Contact"
	} else if _, _, err := p.v.RetailRenewal(d.Name, 0); err == nil {
		ask = linkCell(p.allowedLink("Ask for a payment", withQuery(paymentRequestsPath+"/new", "names", string(d.Name))))
	}
	name := cell{Text: displayOrderName(string(d.Name)), URL: pathTo("domains", string(d.Name))}
	return row{Cells: []cell{name, contact, {Text: role}, {Text: p.zone.day(d.ExpiresAt), Class: "nw"}, state, ask}}
}

// customerAttributes returns the attributes that link the page of a name to the direct customer who
// pays for it, and to its open payment request.
func (p *recordPage) customerAttributes() []recordAttribute {
	number, open := p.view().CustomerOfName(p.r.Domain)
	var attrs []recordAttribute
	if number != 0 {
		attrs = append(attrs, recordAttribute{Label: "Direct customer", Value: phrase{p.v.allowedLink(fmt.Sprint("Customer ", number), customerAddress(number))}})
	}
	if open == nil {
		return attrs
	}
	state := ", covered by their money."
	if open.State == invoice.RequestUnpaid {
		state = fmt.Sprintf(", %s %s due by %s.", open.Due, open.Currency, longDay(open.PayBy))
	}
	for _, h := range open.Held {
		if h.Name == p.r.Key {
			state += " " + h.Sentence()
		}
	}
	request := p.v.allowedLink(open.Reference, requestAddress(open.Reference))
	value := phrase{request, {Text: state}}
	if fee := open.RestoreFee(); fee != "" && open.State == invoice.RequestUnpaid {
		value = append(value, link{Text: " The price includes a restore fee of " + fee + " " + open.Currency + ". "})
		value = append(value, p.v.allowedLink("Waive the fee", feeWaiverAddress(open.Reference)))
	}
	return append(attrs, recordAttribute{Label: "Payment request", Value: value})
}
