package console

import (
	"cmp"
	"fmt"
	"path"
	"strings"

	"cadastre/query/invoice"
	"cadastre/query/invoice/pdf"
	"cadastre/query/search"
	"cadastre/query/visible"
	"cadastre/registry"
	"cadastre/store"
)

func listAllInvoices(req *request) (*list, error) {
	return req.invoiceList(head{Title: "Invoices", Subtitle: "Invoices and credit notes of all registrars and direct customers.", Crumbs: billingCrumbs()}, "")
}

func accountInvoices(req *request, r *registry.Registrar) (*list, error) {
	h := accountHead(r, "Invoices", "One for each closed month and currency with charges. Quote "+registry.PaymentReference(r.ID)+" when you pay.",
		link{Text: "Billing details", URL: accountPath(r, "billing")})
	return req.invoiceList(h, r.ID)
}

// invoiceList lists the documents of a registrar, or of all if id is empty.
func (req *request) invoiceList(h head, id registry.RegistrarID) (*list, error) {
	open := map[string]invoice.OpenInvoice{}
	l := &list{
		Head: h, NewestFirst: true, Empty: "There is no " + req.such() + "invoice.",
		Filters: []field{{Name: "q", Label: "Number, buyer or domain"}, monthFilter()},
		Columns: []column{
			{Name: "number", Label: "Number"}, {Name: "type", Label: "What"},
			{Name: "registrar", Label: "Billed to"}, {Name: "month", Label: "Month"}, {Name: "issued_on"},
			{Name: "net"}, {Name: "tax"}, {Name: "total", Label: "Total", Right: true},
			{Name: "currency", Label: "Currency"}, {Name: "state", Label: "State"}, {Name: "customer_number"}, {Label: "UBL"}, {Label: "To do"},
		},
	}
	if !req.may("/billing/close") {
		l.Columns[len(l.Columns)-1].Label = ""
	}
	l.Each = func(after string, yield func(row) bool) error {
		before, err := numberCursor(after, 1<<63)
		month, errMonth := req.chosenMonth(0)
		if err = cmp.Or(err, errMonth); err != nil {
			return err
		}
		return req.view(func(tx *store.ReadTx) error {
			v, fits := req.visibleIn(tx), req.invoiceFilter(tx)
			tx.InvoicesBefore(id, before, func(i *store.Invoice) bool {
				matches := (month == 0 || month == i.Month) && fits(i)
				return req.ctx.Err() == nil && (!matches || yield(req.invoiceRow(v, i, open[i.Number])))
			})
			return req.ctx.Err()
		})
	}
	return l, req.view(func(tx *store.ReadTx) error {
		for _, i := range invoice.Open(tx, id) {
			open[i.Number] = i
		}
		return nil
	})
}

// invoiceFilter returns what reports whether a document fits ?q=.
func (req *request) invoiceFilter(tx *store.ReadTx) func(*store.Invoice) bool {
	text := req.value("q")
	v, matches, hasName, lower := req.visibleIn(tx), search.Matcher(text), itemFilter(text), strings.ToLower(text)
	isBuyer := map[registry.RegistrarID]bool{}
	for _, r := range tx.Registrars() {
		isBuyer[r.ID] = matches(r.Name)
	}
	return func(i *store.Invoice) bool {
		if strings.Contains(strings.ToLower(i.Number+" "+string(i.Registrar)), lower) {
			return true
		}
		if i.Direct == nil {
			return isBuyer[i.Registrar]
		}
		// The first test of the name spares nearly all invoices the lookups of the second, which applies the viewer's rights.
		return hasName(i.Direct.Items) || (matches(i.Direct.Buyer.Name) && v.WhoBought(i).Matches(matches))
	}
}

func (req *request) invoiceRow(v *visible.View, i *store.Invoice, open invoice.OpenInvoice) row {
	s := invoice.Summary(i)
	home := pathTo("registrars", string(i.Registrar))
	what := cell{Text: keyText(s.Type), Value: s.Type}
	state := cell{Text: "Settled", Value: "settled", Class: "st"}
	if named := s.Corrects + s.Undoes; named != "" {
		what.Text += " for " + named
	}
	switch {
	case open.DaysOverdue > 0:
		state = cell{Text: open.Open + " overdue since " + open.DueOn, Value: "overdue", Class: "st stop"}
	case i.Direct != nil && i.Gross().IsNegative() && v.IsRefundOwed(i.Direct.Request):
		state = cell{Text: "A refund is owed", Value: "refund_owed", Class: "st wait"}
	case open.Number != "":
		state = cell{Text: open.Open + " due by " + open.DueOn, Value: "open", Class: "st wait"}
	}
	number := cell{Text: s.Number, Class: "m nw"}
	ubl := cell{Text: "Lost in a restore", Class: "soft"}
	correct := cell{}
	if !s.Recovered && i.Direct != nil && !v.ActsOnCustomers() {
		ubl.Text = "Needs the role support or finance"
	} else if !s.Recovered {
		number.URL, ubl = home+pathTo("invoices", s.Number+".pdf"), cell{Text: "XML", URL: home + pathTo("invoices", s.Number+".xml")}
	}
	if i.Net.IsPositive() && !v.IsFullyCredited(i) {
		correct = linkCell(req.allowedLink("Credit note", withQuery(home+"/book", "kind", "credit", "invoice", s.Number)))
	}
	buyer := cell{Text: s.Registrar}
	var customer cell
	if i.Direct != nil {
		buyer = cell{Text: "A direct customer", Value: s.Registrar, Customer: func(v *visible.View) visible.Who { return v.WhoBought(i) }}
		if number := v.CustomerOfRequest(i.Direct.Request); number != 0 {
			buyer.Text, buyer.URL = fmt.Sprint("Customer ", number), customerAddress(number)
			customer.Text = fmt.Sprint(number)
		}
	}
	return row{Cursor: fmt.Sprint(i.Sequence), Cells: []cell{
		number, what, buyer, {Text: s.Month, Class: "nw"}, {Text: s.IssuedOn},
		{Text: s.Net}, {Text: s.Tax}, priceCell(i.Gross(), i.Currency), {Text: s.Currency}, state, customer, ubl, correct,
	}}
}

func listUnpaid(req *request) (*list, error) {
	l := &list{
		Head: head{Title: "Overdue invoices", Subtitle: "Payments settle the oldest invoices of their account first.", Crumbs: billingCrumbs()},
		Filters: []field{
			{Name: "show", Label: "Show", Kind: fieldSelect, Options: []option{{"", "Overdue"}, {"all", "All unpaid"}}}, {Name: "q", Label: "Number or registrar"},
		},
		Columns: []column{
			{Name: "number", Label: "Number"}, {Name: "registrar", Label: "Registrar"},
			{Name: "due_on", Label: "Due on"}, {Name: "days_overdue", Label: "Days overdue", Right: true},
			{Name: "total", Label: "Total", Right: true}, {Name: "open", Label: "Open", Right: true}, {Name: "currency", Label: "Currency"},
		},
		Empty: "There is no such invoice.",
	}
	return l, req.view(func(tx *store.ReadTx) error {
		for _, i := range invoice.Open(tx, "") {
			if i.DaysOverdue > 0 || req.value("show") == "all" {
				l.Rows = append(l.Rows, row{Cells: []cell{
					{Text: i.Number, Class: "m nw"}, {Text: i.Registrar, URL: pathTo("registrars", i.Registrar, "invoices")},
					{Text: i.DueOn, Class: "nw"}, {Text: fmt.Sprint(i.DaysOverdue)},
					{Text: groupDigits(i.Total), Value: i.Total}, {Text: groupDigits(i.Open), Value: i.Open}, {Text: i.Currency},
				}})
			}
		}
		return nil
	})
}

func downloadInvoice(req *request) error {
	name := req.path("file")
	ending := path.Ext(name)
	if ending != ".pdf" && ending != ".xml" {
		return notFound("An invoice is a .pdf or an .xml file")
	}
	return req.sendDocument(ending, func(v *visible.View) (*invoice.InvoiceDocument, error) {
		return v.Invoice(registry.RegistrarID(req.path("registrar")), strings.TrimSuffix(name, ending))
	})
}

func errTooManyDownloads() error {
	return &registry.Error{Code: registry.CodeOverloaded, Reason: "Too many downloads are under way. Try again when one has ended"}
}

// sendDocument answers with an invoice or a payment request. ending is ".pdf" or ".xml".
func (req *request) sendDocument(ending string, read func(*visible.View) (*invoice.InvoiceDocument, error)) error {
	if !req.server.exports.Take(req.Registrar) { // rendering an invoice occupies a processor for a moment
		return errTooManyDownloads()
	}
	defer req.server.exports.Release(req.Registrar)
	var d *invoice.InvoiceDocument
	err := req.readVisible(func(v *visible.View) (err error) { d, err = read(v); return err })
	if err != nil {
		return err
	}
	content := d.UBL()
	contentType := "application/xml"
	if ending == ".pdf" {
		contentType = "application/pdf"
		if content, _, err = pdf.NewPrinter().Print(d); err != nil {
			return err
		}
	}
	_, err = req.download(d.FileName()+ending, contentType).Write(content)
	return err
}
