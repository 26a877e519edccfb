package console

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/query/invoice"
	"cadastre/query/namestate"
	"cadastre/query/visible"
	"cadastre/registry"
)

const (
	customerPath = "/billing/customer"
	// maxCustomerRows bounds each table of a customer's page.
	maxCustomerRows = 200
)

func customerAddress(number uint64) string {
	return withQuery(customerPath, "number", fmt.Sprint(number))
}

// showCustomer has all that the registry has to do with one direct customer. Her name and address are on the pages of her contacts.
func showCustomer(req *request) error {
	id := registry.ContactID(req.value("contact"))
	number, _ := strconv.ParseUint(req.value("number"), 10, 64) // no customer has the number 0
	h := head{Title: "Customer " + string(id), Crumbs: requestCrumbs()}
	var tables []table
	err := req.readVisible(func(v *visible.View) (err error) {
		c, err := v.Customer(number, id)
		switch {
		case err == nil:
			h.Title, id = fmt.Sprint("Customer ", c.Number), ""
			h.Actions = req.joinLinks(c)
		case id == "":
			return err
		default: // the contact has no number yet
			c = &invoice.Customer{Contacts: []string{string(id)}}
		}
		tables, err = req.customerTables(v, c, visible.RequestFilter{Customer: c.Number, Contact: id})
		return err
	})
	if err != nil {
		return err
	}
	for _, t := range tables {
		if len(t.Rows) >= maxCustomerRows {
			h.Subtitle = fmt.Sprintf("At most %d names, requests and mails are shown. The command line lists all.", maxCustomerRows)
		}
	}
	return req.render("customer.html", h, tables)
}

func (req *request) joinLinks(c *invoice.Customer) []link {
	into := fmt.Sprint(c.Number)
	links := []link{{Text: "Join with another customer", URL: withQuery(customerPath+"/join", "into", into)}}
	for _, earlier := range c.Earlier {
		links = append(links, link{Text: fmt.Sprint("She was customer ", earlier), URL: withQuery(customerPath+"/join", "from", fmt.Sprint(earlier), "into", into)})
	}
	return req.allowed(links)
}

func (req *request) customerTables(v *visible.View, c *invoice.Customer, hers visible.RequestFilter) ([]table, error) {
	contacts, names, mail := table{Label: "Contacts", Columns: []column{{Label: "Contact"}}}, req.customerNames(v, "", nil), customerMail(req.zone, v, "")
	for _, contact := range c.Contacts {
		id := registry.ContactID(contact)
		used, err := v.CustomerNames(id, maxCustomerRows)
		if err != nil {
			return nil, err
		}
		contacts.Rows = append(contacts.Rows, row{Cells: []cell{{Text: contact, URL: pathTo("contacts", contact), Class: "m"}}})
		if len(names.Rows) < maxCustomerRows {
			names.Rows = append(names.Rows, req.customerNames(v, id, used).Rows...)
		}
		if len(mail.Rows) < maxCustomerRows {
			mail.Rows = append(mail.Rows, customerMail(req.zone, v, id).Rows...)
		}
	}
	documents, err := req.customerMoney(v, hers)
	accounts, movements := customerAccounts(c)
	return slices.Concat([]table{contacts, accounts, names}, documents, []table{movements, mail}), err
}

func customerAccounts(c *invoice.Customer) (accounts, movements table) {
	accounts = table{Label: "Money", Columns: []column{{Label: "Credit", Right: true}, {Label: "To be paid back", Right: true}, {Label: "Currency"}}}
	for _, a := range c.Accounts {
		accounts.Rows = append(accounts.Rows, row{Cells: []cell{{Text: a.Credit}, {Text: a.Refund}, {Text: a.Currency}}})
	}
	movements = table{Label: "Her account", Columns: []column{{Label: "Day"}, {Label: "What"}, {Label: "Amount", Right: true}, {Label: "Request"}}}
	for _, m := range c.Movements {
		movements.Rows = append(movements.Rows, row{Cells: []cell{{Text: m.Day, Class: "nw"}, {Text: keyText(m.Kind)}, {Text: m.Amount + " " + m.Currency}, {Text: m.Request, Class: "m"}}})
	}
	return accounts, movements
}

func joinCustomers(req *request) (*change, error) {
	back := paymentRequestsPath
	if into := req.value("into"); into != "" {
		back = withQuery(customerPath, "number", into)
	}
	return &change{
		Head: head{Title: "Join two customers", Subtitle: "Do this only if they are the same person or company. It cannot be undone.", Crumbs: requestCrumbs()},
		Back: back,
		Fields: []field{
			{Name: "from", Label: "Customer", Hint: "Her number. Her contacts, requests, invoices and money go to the other.", Required: true},
			{Name: "into", Label: "Is the same as customer", Required: true},
		},
		Plan: req.planJoin,
	}, nil
}

func (req *request) planJoin() (*plan, error) {
	p, join := &plan{Button: "Join them", Done: "The customers are joined.", Dangerous: true}, &fsmpb.CustomerJoin{}
	err := req.readVisible(func(v *visible.View) error {
		for _, side := range []struct {
			field  string
			number *uint64
		}{{"from", &join.From}, {"into", &join.Into}} {
			number, _ := strconv.ParseUint(req.value(side.field), 10, 64) // no customer has the number 0
			c, err := v.Customer(number, "")
			if err != nil {
				return invalid(side.field, "There is no customer with the number "+req.value(side.field))
			}
			has := "Contacts: " + cmp.Or(strings.Join(c.Contacts, ", "), "none")
			for _, a := range c.Accounts {
				has += "\nCredit: " + a.Credit + " " + a.Currency
			}
			*side.number = c.Number
			p.Rows = append(p.Rows, difference{Subject: fmt.Sprint("Customer ", c.Number), Before: has, After: "Customer " + req.value("into")})
		}
		return nil
	})
	p.Commands = []*fsmpb.Command{{Body: &fsmpb.Command_CustomerJoin{CustomerJoin: join}}}
	p.Lines = []string{req.reasoned("billing", "join", fmt.Sprint(join.GetFrom()), fmt.Sprint(join.GetInto()))}
	return p, cmp.Or(err, fsm.Lookup(p.Commands[0]).Validate())
}

// customerAttributes lead from the page of a billed name to who pays for it.
func (p *recordPage) customerAttributes() []recordAttribute {
	number, open := p.view().CustomerOfName(p.r.Domain)
	var attrs []recordAttribute
	if number != 0 {
		attrs = append(attrs, recordAttribute{Label: "Direct customer", Value: phrase{p.v.allowedLink(fmt.Sprint("Customer ", number), customerAddress(number))}})
	}
	if open == nil {
		return attrs
	}
	state := ", covered by her money."
	if open.State == invoice.RequestUnpaid {
		state = fmt.Sprintf(", %s %s due by %s.", open.Due, open.Currency, open.PayBy)
	}
	for _, h := range open.Held {
		if h.Name == p.r.Key {
			state += " " + h.Sentence()
		}
	}
	request := p.v.allowedLink(open.Reference, withQuery(paymentRequestsPath, "reference", open.Reference))
	return append(attrs, recordAttribute{Label: "Payment request", Value: phrase{request, {Text: state}}})
}

func (req *request) customerNames(v *visible.View, id registry.ContactID, names []*registry.Domain) table {
	t := table{Label: "Names", Columns: []column{{Label: "Name"}, {Label: "Role"}, {Label: "Expires"}, {Label: "State"}, {Label: "To do"}}}
	for _, d := range names {
		role, state, ask := "Registrant", cell{Text: "Registered", Class: "st"}, cell{}
		for _, s := range v.States(d, req.zone.get()) {
			if s.Kind == namestate.Expired || d.Phase != registry.PhaseNone {
				state = cell{Text: s.ForStaff, Class: stateClasses[s.Kind]}
			}
		}
		if _, _, err := v.RetailRenewal(d.Name, 0); d.Registrant.Key() != id.Key() {
			role = "Contact"
		} else if err == nil {
			ask = linkCell(req.allowedLink("Ask for a payment", withQuery(paymentRequestsPath+"/new", "names", string(d.Name))))
		}
		t.Rows = append(t.Rows, row{Cells: []cell{{Text: displayOrderName(string(d.Name)), URL: pathTo("domains", string(d.Name))}, {Text: role}, req.zone.minuteCell(d.ExpiresAt), state, ask}})
	}
	return t
}

// customerMoney returns the tables of requests, payments and invoices.
func (req *request) customerMoney(v *visible.View, hers visible.RequestFilter) ([]table, error) {
	requests := table{Label: "Payment requests", Columns: requestColumns()}
	payments := table{Label: "Payments", Columns: []column{{Label: "Day"}, {Label: "Amount", Right: true}, {Label: "Request"}, {Label: "Bank's reference"}, {Label: "Entry"}}}
	invoices := table{Label: "Invoices", Columns: []column{{Label: "Number"}, {Label: "What"}, {Label: "Date"}, {Label: "Total", Right: true}, {Label: "To do"}}}
	all, err := v.PaymentRequests(hers)
	if err != nil {
		return nil, err
	}
	for cursor, p := range all {
		r := v.DescribeRequest(p)
		for _, paid := range r.Payments {
			payments.Rows = append(payments.Rows, row{Cells: []cell{
				{Text: paid.Day, Class: "nw"}, {Text: paid.Amount + " " + r.Currency}, {Text: r.Reference, Class: "m"}, {Text: paid.Reference, Class: "m"}, {Text: fmt.Sprint(paid.Row)},
			}})
		}
		for _, i := range v.RequestInvoices(p) {
			cells, s := req.invoiceRow(i, invoice.OpenInvoice{}).Cells, invoice.Summary(i)
			invoices.Rows = append(invoices.Rows, row{Cells: []cell{cells[0], cells[1], {Text: s.IssuedOn, Class: "nw"}, {Text: s.Total + " " + s.Currency}, cells[len(cells)-1]}})
		}
		if requests.Rows = append(requests.Rows, req.requestRow(cursor, &r)); len(requests.Rows) == maxCustomerRows {
			break
		}
	}
	return []table{requests, payments, invoices}, nil
}

func customerMail(tz timeZone, v *visible.View, id registry.ContactID) table {
	t := table{Label: "Recent mail", Columns: []column{{Label: "Time"}, {Label: "Notice"}, {Label: "About"}, {Label: "State"}, {Label: "Problem"}}}
	for _, n := range v.CustomerMail(id, maxCustomerRows) {
		t.Rows = append(t.Rows, row{Cells: []cell{tz.minuteCell(n.At), {Text: keyText(n.Kind)}, {Text: n.Subject, Class: "m"}, {Text: keyText(string(n.State))}, {Text: n.Problem()}}})
	}
	return t
}
