package console

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"cadastre/query/invoice"
	"cadastre/query/visible"
	"cadastre/registry"
)

// This file finds the records that people know by a reference or a number.

// isMoreThanAWord reports whether a text can be taken for a whole name or reference. A mere word or
// number is as likely to be meant as a part of a name, unless it is in capitals.
func isMoreThanAWord(text string) bool {
	isNumber := strings.Trim(text, "0123456789") == ""
	isWord := !strings.ContainsFunc(text, func(r rune) bool { return !unicode.IsLetter(r) })
	return !isNumber && (!isWord || (text != strings.ToLower(text) && text == strings.ToUpper(text)))
}

func (f *finder) addReference(kind, text, address string) {
	if f.may(address) {
		f.hits = append(f.hits, row{Cells: []cell{{Text: text, URL: address, Class: "m"}, {}, {}, {Text: kind, Class: "soft"}}})
	}
}

// findInBooks finds the registrar, payment request or invoice whose payment reference or invoice
// number is the text.
func (f *finder) findInBooks() {
	reference := invoice.TypedPayer(f.text)
	kind := "payment request"
	text := ""
	for _, r := range f.tx.Registrars() {
		if registry.PaymentReference(r.ID) == reference && f.seesRegistrar(r.ID) {
			f.addReference("payment reference", reference, pathTo("registrars", string(r.ID), "invoices"))
		}
	}
	i, isInvoice := f.tx.InvoiceAt(registry.InvoiceSequence(f.text))
	switch {
	case !isInvoice || !strings.EqualFold(i.Number, f.text):
	case i.Direct != nil:
		reference = i.Direct.Request
		kind = "invoice"
		text = i.Number
	case f.seesRegistrar(i.Registrar):
		f.addReference("invoice", i.Number, pathTo("registrars", string(i.Registrar), "invoices"))
	}
	if r, err := f.visibleIn(f.tx).PaymentRequest(reference); err == nil && r.Customer != 0 {
		f.addReference(kind, cmp.Or(text, reference), customerAddress(r.Customer))
	} else if err == nil {
		f.addReference(kind, cmp.Or(text, reference), withQuery(paymentRequestsPath, "reference", reference))
	}
}

// findReferences finds the case, report, request or application whose reference is the text.
func (f *finder) findReferences() {
	v := f.visibleIn(f.tx)
	typed := strings.TrimSuffix(f.value("q"), "*") // a reference may look like a web address
	for _, id := range slices.Compact([]string{typed, strings.ToUpper(typed)}) {
		if c, found := v.Case(id); found {
			f.addOther(registry.KindCase, c.ID, "", caseMeasures(f.zone, c))
		}
		if r, found := v.AbuseReport(id); found {
			f.addReference("abuse report", r.ID, abuseReportURL(r))
		}
		if r, found := v.SiteRequest(id); found {
			f.addReference("request on the site", r.ID, portalRequestsPath+pathTo(r.ID, "show"))
		}
		if r, found := v.DataRequest(id); found && r.AnsweredAt.IsZero() {
			f.addReference("data request", r.ID, withQuery("/data-requests", "q", r.ID))
		} else if found {
			f.addReference("data request", r.ID, withQuery("/data-requests", "q", r.ID, "show", "answered"))
		}
		if a, found := v.LaunchApplication(id); found {
			f.addReference("launch application", a.ID, withQuery("/launch", "q", string(a.Domain.Name), "status", "all"))
		}
	}
	f.findNumbered()
}

// numbered matches a number with what it is the number of, such as "Customer 12" or "plan #3". A
// number that begins with a zero is an invoice's.
var numbered = regexp.MustCompile(`^(?i)(customer|plan|proposal)? *#?([1-9]\d{0,17})$`)

// numberOf returns the number in a text such as "Customer 12" or "12", and 0 if the text has another
// form or is about another kind.
func numberOf(kind, text string) uint64 {
	parts := numbered.FindStringSubmatch(text)
	if parts == nil || !strings.EqualFold(cmp.Or(parts[1], kind), kind) {
		return 0
	}
	number, _ := strconv.ParseUint(parts[2], 10, 63) // 18 digits fit
	return number
}

// customerNumberIn returns the customer whom a text means by an invoice number, a payment reference
// or their own number. It returns 0 for any other text.
func customerNumberIn(v *visible.View, text string) uint64 {
	return cmp.Or(v.CustomerOfDocument(text), numberOf("customer", text))
}

func (f *finder) findNumbered() {
	v := f.visibleIn(f.tx)
	if c, err := v.Customer(numberOf("customer", f.text), ""); err == nil {
		f.addReference("direct customer", fmt.Sprint("Customer ", c.Number), customerAddress(c.Number))
	}
	if p, found := v.Plan(numberOf("plan", f.text)); found {
		f.addReference("plan", fmt.Sprint("Plan ", p.Number), planURL(p.Number))
	}
	if p, found := v.Proposal(numberOf("proposal", f.text)); found {
		f.addReference("proposal", fmt.Sprint("Proposal ", p.Number), proposalAddress(p.Number))
	}
}
