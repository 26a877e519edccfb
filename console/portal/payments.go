package portal

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/query/invoice"
	"cadastre/query/invoice/pdf"
	"cadastre/query/mailbox"
	"cadastre/registry"
	"cadastre/registry/idn"
)

// maxRequestsListed bounds the payment requests on the page: ten years of a customer with twenty names.
const maxRequestsListed = 200

func paymentRoutes() []route {
	return []route{
		{Path: "/names/{name}/renew", Access: holder, Show: showRenewal, Submit: renew, Answer: answerRenewal},
		{Path: "/payments", Access: loggedIn, Menu: "payments.title", Show: listPayments, Submit: orderTickedNames, Answer: answerRenewal},
		{Path: "/payments/{reference}", Access: ownRequest, Show: showPayment, Submit: cancelOrder, Answer: leadsTo("/payments/{reference}")},
		{Path: "/payments/{reference}/pdf", Access: ownRequest, Show: downloadDocument},
	}
}

func (v *visit) reachesRequest(own invoice.SiteCustomer) (found bool) {
	v.payment, found = own.Request(v.r.PathValue("reference"))
	return found
}

// listPayments shows what is to pay, then what is paid, and folds away the requests that are no longer valid.
func listPayments(v *visit) (*page, error) {
	due, paid, void := section{Title: v.text("payments.open")}, section{Title: v.text("payments.done")}, section{Title: v.text("payments.old"), IsFolded: true}
	var choices []section
	var credits []string
	err := v.viewOwnContacts(func(m mailbox.View, contacts []*registry.Contact) {
		own := m.Payments()
		requests := own.RequestsOfApplications()
		for _, c := range contacts {
			requests = append(requests, own.Requests(c, maxRequestsListed+1)...)
			for _, choice := range own.Choices(c) {
				choices = append(choices, v.choiceSections(m, choice)...)
			}
		}
		slices.SortStableFunc(requests, func(a, b *registry.PaymentRequest) int { return b.CreatedAt.Compare(a.CreatedAt) })
		if len(requests) > maxRequestsListed {
			requests = requests[:maxRequestsListed]
			paid.Warning = v.text("payments.not_all")
		}
		for _, p := range requests {
			b := own.Bill(p)
			s := &paid
			if state := invoice.StateOf(p, b.Standing); state == invoice.RequestUnpaid {
				s = &due
			} else if state == invoice.RequestVoid && len(own.Invoices(p)) == 0 {
				s = &void
				if b.Balance.IsPositive() { // the folded section would hide it
					credits = append(credits, v.describePayer(m, p)...)
					credits = append(credits, v.text("payments.credit", "amount", v.price(b.Balance, p.Currency)))
				}
			}
			s.Items = append(s.Items, v.listedRequest(m, p, b))
		}
		// A request that asks for no amount has no button, and goes last.
		slices.SortStableFunc(due.Items, func(a, b item) int { return len(b.Links) - len(a.Links) })
	})
	if due.Items == nil && paid.Items == nil && void.Items == nil {
		due = section{Text: v.texts("payments.none")}
	} else if due.Items == nil {
		due.Text = v.texts("payments.nothing_due")
	}
	due.Text = append(due.Text, credits...)
	rest := slices.DeleteFunc([]section{paid, void}, func(s section) bool { return s.Items == nil && s.Warning == "" })
	return &page{Title: v.text("payments.title"), Sections: slices.Concat([]section{due}, choices, rest)}, err
}

// listedRequest returns the list item for a payment request, under its first name. Its last line names the
// invoice or, until there is one, the request.
func (v *visit) listedRequest(m mailbox.View, p *registry.PaymentRequest, b *invoice.Bill) item {
	own := m.Payments()
	items := shownItems(p, b)
	listed := item{Title: idn.Display(string(items[0].Name)), URL: pathTo("payments", p.Reference), Lines: v.itemTexts(p, b, len(items) > 1)}
	if len(items) > 1 {
		listed.Title = v.text("payments.several", "name", listed.Title, "more", strconv.Itoa(len(items)-1))
	}
	states := v.stateTexts(p, b)
	if why := v.explainNoAmount(own, p, b); why != "" {
		listed.Lines = []string{why}
	} else if b.Due.IsPositive() {
		listed.Warning = states[0]
		listed.Links = []link{{Text: v.text("payments.pay", "amount", v.price(b.Due, p.Currency)), URL: listed.URL, IsMain: true}}
	} else if invoice.StateOf(p, b.Standing) == invoice.RequestDone {
		listed.Lines = append(listed.Lines, states[1:]...) // the section's title says that it is paid
	} else {
		listed.Lines = append(listed.Lines, states...)
	}
	document := v.text("invoice.request") + " " + p.Reference
	if all := own.Invoices(p); len(all) > 0 {
		document = v.documentTitle(all[0].Number, all[0].Corrects)
	}
	listed.Lines = slices.Concat(v.describePayer(m, p), listed.Lines, []string{document})
	return listed
}

// describePayer returns the line that says whose a request is, if the mailbox has several customers.
func (v *visit) describePayer(m mailbox.View, p *registry.PaymentRequest) []string {
	if p.Contact != "" {
		return v.holderLine(v.labelOf(m, p.Contact))
	}
	for _, application := range m.Applications() {
		if application.ID == p.Application && m.HasSeveralCustomers() {
			return v.holderLine(mailbox.LabelOf(application.Holder.Postal))
		}
	}
	return nil
}

// explainNoAmount says why the site asks for no amount for an unpaid request. It returns "" if the site does ask.
func (v *visit) explainNoAmount(own invoice.SiteCustomer, p *registry.PaymentRequest, b *invoice.Bill) string {
	if order := own.UnpaidOrderBeside(p, b); order != nil {
		return v.text("payments.ordered", "reference", order.Reference)
	}
	if b.IsKeptForChoice {
		return v.text("payments.choose")
	}
	return ""
}

// shownItems returns the items of a payment request that are still to be paid. If there are none, it returns the
// items that were bought, and if there are none of those either, all that were asked for.
func shownItems(p *registry.PaymentRequest, b *invoice.Bill) []registry.PaymentItem {
	if len(b.Items) > 0 {
		return b.Items
	}
	return slices.DeleteFunc(slices.Clone(p.Items), func(item registry.PaymentItem) bool {
		return item.State != registry.ItemDone && p.Has(registry.ItemDone)
	})
}

func (v *visit) itemTexts(p *registry.PaymentRequest, b *invoice.Bill, hasNames bool) (lines []string) {
	for _, item := range shownItems(p, b) {
		lines = append(lines, v.itemLines(item, p.Currency, hasNames)...)
	}
	return lines
}

func (v *visit) stateTexts(p *registry.PaymentRequest, b *invoice.Bill) []string {
	lines := []string{v.text("payments."+invoice.StateOf(p, b.Standing), "amount", v.price(b.Due, p.Currency), "date", v.date(b.PayBy))}
	if len(b.Items) == 0 && b.Balance.IsPositive() {
		lines = append(lines, v.text("payments.credit", "amount", v.price(b.Balance, p.Currency)))
	}
	return lines
}

func (v *visit) documentTitle(number, corrects string) string {
	if corrects != "" {
		return v.text("invoice.credit_note", "number", number)
	}
	return v.text("invoice.title", "number", number)
}

// billSection says what a request is for and, if anything is due, how to pay.
func (v *visit) billSection(p *registry.PaymentRequest, b *invoice.Bill) section {
	s := section{Facts: []fact{v.fact("payments.for", v.itemTexts(p, b, true)...), v.fact("payments.state", v.stateTexts(p, b)...)}}
	if b.Due.IsZero() {
		s.Facts = append(s.Facts, v.fact("invoice.reference", p.Reference))
		return s
	}
	s.Transfer = slices.DeleteFunc([]entry{
		{Label: v.text("payments.amount"), Groups: []string{v.locale().Number(b.Due.Format(p.Currency))}, Unit: p.Currency},
		{Label: v.text("invoice.account"), Groups: invoice.InGroups(b.IBAN)},
		{Label: v.text("invoice.reference"), Groups: invoice.InGroups(p.Reference)},
	}, func(e entry) bool { return len(e.Groups) == 0 })
	if b.Due.Less(b.Price) {
		s.Facts = slices.Insert(s.Facts, 1, v.fact("payments.covered", v.price(b.Price.Minus(b.Due), p.Currency)))
	} else if b.Due.Greater(b.Price) {
		s.Facts = slices.Insert(s.Facts, 1, v.fact("payments.owed", v.price(b.Due.Minus(b.Price), p.Currency)))
	}
	s.Facts = facts(append(s.Facts, v.fact("invoice.payee", b.Payee), v.fact("invoice.bic", b.BIC), v.fact("apply.payment", b.HowToPay()))...)
	s.Text, s.QR = v.texts("invoice.request_note"), newQRCode(v.text("invoice.scan"), b.Code())
	if b.Link != "" {
		s.Links = []link{{Text: v.text("payments.card"), URL: b.Link}}
	}
	return s
}

// qrCode is a QR code as an SVG path. It is drawn inside the page, so that it needs no URL of its
// own.
type qrCode struct {
	Label, Path string
	Size        int
}

func newQRCode(label string, rows [][]bool) *qrCode {
	if rows == nil {
		return nil
	}
	var path strings.Builder
	for y, modules := range rows {
		for x, isDark := range modules {
			if isDark {
				fmt.Fprintf(&path, "M%d %dh1v1h-1z", x, y)
			}
		}
	}
	return &qrCode{Label: label, Path: path.String(), Size: len(rows)}
}

func showPayment(v *visit) (*page, error) {
	var s section
	var choice, cancellation []section
	err := v.viewMailbox(func(m mailbox.View) error {
		own := m.Payments()
		b := own.Bill(v.payment)
		file := pathTo("payments", v.payment.Reference, "pdf")
		s = v.billSection(v.payment, b)
		if b.AwaitsChoice || !b.IsCovered() {
			choice = v.choiceSections(m, own.ChoiceOf(v.payment))
		}
		if why := v.explainNoAmount(own, v.payment, b); why != "" {
			s = section{Text: []string{why}}
		} else if b.Due.IsPositive() {
			s.Links = append(s.Links, link{Text: v.text("payments.download"), URL: file})
		}
		if choice != nil && len(s.Transfer) > 0 { // on a phone, the ticks are far below
			s.Text = append(v.texts("renew.choose_below"), s.Text...)
		}
		s.Text = append(v.describePayer(m, v.payment), s.Text...)
		if order := own.UnpaidOrderBeside(v.payment, b); order != nil {
			amount := v.price(own.Bill(order).Due, order.Currency)
			s.Links = []link{{Text: v.text("payments.pay", "amount", amount), URL: pathTo("payments", order.Reference), IsMain: true}}
		}
		for _, application := range m.Applications() {
			if withdrawal := v.withdrawalForm(m, application); withdrawal != nil && application.Payment == v.payment.Reference {
				cancellation = []section{{Text: v.texts("apply.withdraw_about"), Form: withdrawal}}
			}
		}
		if v.payment.Application == "" && own.CanCancel(v.payment) {
			cancellation = []section{{Text: v.texts("payments.cancel_about"), Form: &form{Button: v.text("payments.cancel"), IsHarmful: true}}}
		}
		for _, i := range own.Invoices(v.payment) {
			if !i.IsRecovered {
				s.Links = append(s.Links, link{Text: v.documentTitle(i.Number, i.Corrects) + " (PDF)", URL: file + "?invoice=" + i.Number})
			}
		}
		return nil
	})
	back := &link{Text: v.text("payments.title"), URL: "/payments"}
	return &page{Title: v.text("invoice.request"), Back: back, Sections: slices.Concat([]section{s}, choice, cancellation)}, err
}

// cancelOrder does nothing if the order is cancelled already.
func cancelOrder(v *visit) error {
	if !v.payment.Has(registry.ItemOpen) {
		return nil
	}
	return v.propose(&fsmpb.Command{
		Body: &fsmpb.Command_PortalCancel{PortalCancel: &fsmpb.PortalCancel{PaymentRequest: v.payment.Reference, Session: v.session[:]}},
	})
}

// downloadDocument sends a PDF of the invoice in the parameter "invoice", which must belong to the
// payment request in the URL path. Without that parameter, it sends a PDF of the payment request
// itself.
func downloadDocument(v *visit) (*page, error) {
	if err := v.allow(limitDocuments); err != nil {
		return nil, err
	}
	var d *invoice.InvoiceDocument
	err := v.viewOwn(func(own invoice.SiteCustomer) (err error) {
		if d, err = own.Document(v.payment, v.value("invoice")); d == nil && err == nil {
			return v.notFound()
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	content, _, err := pdf.NewPrinter().Print(d)
	return &page{download: content, fileName: d.FileName() + ".pdf", fileType: "application/pdf"}, err
}

// keptInvoices returns a text which says that an erasure does not remove the contacts' invoices,
// and until when they are kept. It returns nil if they have no invoices.
func (v *visit) keptInvoices(own invoice.SiteCustomer, contacts []*registry.Contact) []string {
	var until time.Time
	for _, c := range contacts {
		until = core.Later(until, own.KeptUntil(c, maxRequestsListed))
	}
	if until.IsZero() {
		return nil
	}
	return []string{v.text("payments.kept", "date", v.date(until))}
}
