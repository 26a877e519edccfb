package console

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"cadastre/query/invoice"
	"cadastre/registry"
)

// customerEvent is a row of a customer's history.
type customerEvent struct {
	// day is in the form of time.DateOnly.
	day, what, amount string
	reference, action cell
}

// historySection lists the customer's mail, invoices, payments and requests, the newest day first.
func (p *customerPage) historySection() recordSection {
	events := append(p.mailEvents(), p.events...)
	slices.SortStableFunc(events, func(a, b customerEvent) int { return cmp.Compare(b.day, a.day) })
	t := table{Label: "History", Columns: []column{
		{Label: "Day"}, {Label: "What"}, {Label: "Amount", Right: true}, {Label: "Reference"}, {Label: "Correction"},
	}}
	for _, e := range events {
		t.Rows = append(t.Rows, row{Cells: []cell{
			{Text: longDay(e.day), Class: "nw"}, {Text: e.what}, {Text: e.amount, Class: "nw"}, e.reference, e.action,
		}})
	}
	return customerSection(t, "Nothing has happened yet.")
}

func (p *customerPage) mailEvents() (events []customerEvent) {
	for _, n := range p.mail {
		what := fmt.Sprintf("Mail “%s”: %s. %s", keyText(n.Kind), n.State, n.Problem())
		events = append(events, customerEvent{
			day:       p.zone.format(n.At, time.DateOnly),
			what:      strings.TrimSuffix(what, ". "),
			reference: cell{Text: n.Subject, Class: "m"},
		})
	}
	return events
}

// eventsOfRequest returns the history rows for a payment request, its payments and its invoices,
// the latest first.
func (p *customerPage) eventsOfRequest(stored *registry.PaymentRequest, r *invoice.PaymentRequest) []customerEvent {
	reference := cell{Text: r.Reference, URL: requestAddress(r.Reference), Class: "m nw"}
	events := []customerEvent{{day: r.CreatedOn, what: "Request (" + r.State + "): " + itemsText(r), reference: reference}}
	for _, paid := range r.Payments {
		what := "Payment"
		if strings.HasPrefix(paid.Amount, "-") {
			what = "Paid back or reversed"
		}
		what += fmt.Sprint(", entry ", paid.Row)
		if paid.Reference != "" {
			what += ", " + paid.Reference
		}
		amount := paid.Amount + " " + r.Currency
		events = append(events, customerEvent{day: paid.Day, what: what, amount: amount, reference: reference, action: p.takeBackCell(stored, paid.Row)})
	}
	for _, i := range p.v.RequestInvoices(stored) {
		cells := p.invoiceRow(p.v, i, invoice.OpenInvoice{}).Cells
		s := invoice.Summary(i)
		events = append(events, customerEvent{
			day: s.IssuedOn, what: cells[1].Text, amount: s.Total + " " + s.Currency, reference: cells[0], action: cells[len(cells)-1],
		})
	}
	slices.Reverse(events)
	return events
}

// takeBackCell links to the form that undoes a payment. One from a statement is unassigned, so
// that the money waits again. One that staff booked by hand is reversed.
func (p *customerPage) takeBackCell(r *registry.PaymentRequest, row uint64) cell {
	stands, bankPayment := p.v.OriginOfPayment(row)
	address := withQuery(pathTo("registrars", string(r.Registrar), "reverse"), "row", fmt.Sprint(row))
	if bankPayment != 0 {
		address = withQuery("/billing/unassign", "key", fmt.Sprint(bankPayment))
	}
	if !stands {
		return cell{}
	}
	return linkCell(p.allowedLink("Take back", address))
}

func requestAddress(reference string) string {
	return withQuery(paymentRequestsPath, "reference", reference)
}

// longDay reformats a day such as 2027-03-01 in the way that pages show dates. Any other text is
// returned as it is.
func longDay(day string) string {
	parsed, err := time.Parse(time.DateOnly, day)
	if err != nil {
		return day
	}
	return parsed.Format(dayLayout)
}
