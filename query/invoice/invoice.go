// Package invoice reads what closed months have recorded: invoices, what is still owed on them, and
// the files for an accounting system. It also writes and reads invoices as UBL. Its types are what
// the command line and the API show, with amounts as decimal text.
//
// Start with invoice.go.
package invoice

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"cadastre/query/texts"
	"cadastre/registry"
	"cadastre/registry/idn"
	"cadastre/registry/money"
	"cadastre/store"
)

// The types of documents.
const (
	TypeInvoice    = "invoice"
	TypeCreditNote = "credit_note"
	TypeVoid       = "void"
)

// Invoice is an invoice or a credit note in a list. The amounts of a credit note are negative.
type Invoice struct {
	Number    string `json:"number"`
	Type      string `json:"type" enum:"invoice,credit_note,void"`
	Registrar string `json:"registrar"`
	Month     string `json:"month" doc:"The month that it covers; for a correction, the one in which it was booked."`
	IssuedOn  string `json:"issued_on"`
	DueOn     string `json:"due_on" doc:"The last day to pay. Empty if nothing was due."`
	Currency  string `json:"currency"`
	Net       string `json:"net"`
	Tax       string `json:"tax"`
	Total     string `json:"total"`
	Due       string `json:"due" doc:"The part of the total that earlier payments did not cover."`
	Corrects  string `json:"corrects" doc:"The invoice that a credit note corrects."`
	Undoes    string `json:"undoes,omitempty" doc:"The earlier invoice whose sales it refunds, reverses or charges again."`
	Recovered bool   `json:"recovered" doc:"A restore lost the document, and only its totals were entered again."`
	Request   string `json:"payment_request,omitempty" doc:"Only if the buyer is a direct customer. The registrar is then the house registrar."`
}

// InvoiceDocument is all that an invoice or a credit note says.
type InvoiceDocument struct {
	Invoice          Invoice              `json:"invoice"`
	Seller           BillingParty         `json:"seller"`
	Buyer            BillingDetails       `json:"buyer"`
	Lines            []InvoiceLine        `json:"lines"`
	Prepaid          string               `json:"prepaid"`
	PaymentReference string               `json:"payment_reference"`
	BankAccounts     []BillingBankAccount `json:"bank_accounts"`
	Footer           []string             `json:"footer"`
	Taxes            []InvoiceTax         `json:"taxes,omitempty" doc:"Only if there are several; otherwise the buyer's tax holds for all lines."`
	ConvertedTax     *ConvertedTax        `json:"converted_tax,omitempty"`
	Language         string               `json:"language,omitempty"`
	Texts            []BillingText        `json:"texts,omitempty" doc:"The registry's own texts, with which it was issued."`
	Rules            string               `json:"rules,omitempty" enum:"en16931,peppol" doc:"What its UBL file declares. A document of 0.7.0 or earlier lacks this, and declares Peppol."`
	// Letterhead is the revision of the settings that has the logo.
	Letterhead uint64 `json:"letterhead"`
	Logo       []byte `json:"-"`
	// Bill is set if the document is a payment request and not an invoice.
	Bill *Bill `json:"-"`
}

// InvoiceLine is one product. A refund has a negative quantity.
type InvoiceLine struct {
	Description string      `json:"description"`
	Quantity    int64       `json:"quantity"`
	UnitPrice   string      `json:"unit_price"`
	Sum         string      `json:"sum"`
	Tax         *BillingTax `json:"tax,omitempty" doc:"Only if the document has several taxes."`
}

func refuse(code registry.Code, field, value, reason string) error {
	return &registry.Error{Code: code, Field: field, Value: value, Reason: reason}
}

// Summary returns a document as lists show it.
func Summary(i *store.Invoice) Invoice {
	s := Invoice{
		Number: i.Number, Type: TypeInvoice, Registrar: string(i.Registrar), Month: i.Month.String(), IssuedOn: i.Day().Format(time.DateOnly), Currency: i.Currency,
		Net: i.Net.FormatIn(i.Unit), Tax: i.TaxAmount.FormatIn(i.Unit), Total: i.Gross().FormatIn(i.Unit), Due: i.Due.FormatIn(i.Unit),
		Corrects: i.Corrects, Recovered: i.IsRecovered,
	}
	if i.Direct != nil {
		s.Request = i.Direct.Request
	}
	s.Undoes = i.Undoes
	switch {
	case i.Registrar == "":
		s.Type = TypeVoid
	case i.Gross().IsNegative():
		s.Type = TypeCreditNote
	case i.Due.IsPositive():
		s.DueOn = i.DueAt().Format(time.DateOnly)
	}
	return s
}

// Find returns the document with the number. If id is not empty, it must be that registrar's.
func Find(tx *store.ReadTx, id registry.RegistrarID, number string) (*store.Invoice, error) {
	i, found := tx.Invoice(number)
	if !found || (id != "" && i.Registrar != id) {
		return nil, refuse(registry.CodeObjectDoesNotExist, "invoice", number, "there is no such invoice or credit note")
	}
	return i, nil
}

// Read finds a document as Find does, and returns its full content. It refuses the document of a
// direct customer, which has personal data.
func Read(tx *store.ReadTx, id registry.RegistrarID, number string) (*InvoiceDocument, error) {
	i, err := Find(tx, id, number)
	if err != nil {
		return nil, err
	}
	if i.Direct != nil {
		return nil, refuse(registry.CodeAuthorization, "invoice", number, "this is a direct customer's document, which the registry shows to its staff only")
	}
	return DocumentOf(tx, i)
}

// DocumentOf returns the full content of a document, even that of a direct customer. It fails for a
// document that a restore has lost.
func DocumentOf(tx *store.ReadTx, i *store.Invoice) (*InvoiceDocument, error) {
	settings, found := tx.BillingSettings(i.SettingsRevision)
	if !found || i.IsRecovered {
		return nil, refuse(registry.CodeObjectDoesNotExist, "invoice", i.Number,
			"a restore lost this document, and only its totals are known; use the copy that was sent")
	}
	d := &InvoiceDocument{
		Invoice: Summary(i), Seller: partyOf(&settings.Seller), Buyer: detailsOf(&i.Details), Language: settings.Language, Texts: textsOf(settings.Texts),
		Prepaid:          i.Gross().AtLeastZero().Minus(i.Due).FormatIn(i.Unit),
		PaymentReference: registry.PaymentReference(i.Registrar), BankAccounts: []BillingBankAccount{}, Footer: append([]string{}, settings.Footer...),
		Letterhead: settings.Revision, Logo: settings.Logo,
	}
	if i.Direct == nil || i.Corrects != "" {
		d.Lines = linesOf(tx, i, d.Locale())
	}
	d.ConvertedTax = converted(i, i.TaxAmount)
	if len(i.Sums) > 1 {
		for _, s := range i.Sums {
			d.Taxes = append(d.Taxes, InvoiceTax{Tax: taxOf(s.Tax), Net: s.Net.FormatIn(i.Unit), Amount: s.TaxAmount.FormatIn(i.Unit)})
		}
	}
	for _, a := range settings.BankAccounts {
		if a.Currency == i.Currency {
			d.BankAccounts = append(d.BankAccounts, BillingBankAccount(a))
		}
	}
	if i.Direct != nil {
		d.completeDirect(i, tx.Calendar())
	}
	if i.HasCheckedRules {
		d.Rules = rulesOf(d, i.HasSellerRules)
	}
	return d, nil
}

// taxedLine is a product at one tax. sum is the index of that tax in the document's TaxedSums.
type taxedLine struct {
	store.Product
	sum int
}

// linesOf returns the lines of a document. Billing lines that differ only in when their terms begin
// are joined into one.
func linesOf(tx *store.ReadTx, i *store.Invoice, l texts.Locale) []InvoiceLine {
	sums := i.TaxedSums()
	var order []taxedLine
	quantities := map[taxedLine]int64{}
	add := func(p store.Product, of store.TaxedSum, quantity int64) {
		p.ServiceFrom = 0
		p.SoldFrom = time.Time{}
		at := max(0, slices.IndexFunc(sums, func(s store.TaxedSum) bool { return s.Tax.IsSame(of.Tax) }))
		if _, isKnown := quantities[taxedLine{p, at}]; !isKnown {
			order = append(order, taxedLine{p, at})
		}
		quantities[taxedLine{p, at}] += quantity
	}
	addWhole := func(p store.Product, of store.TaxedSum, net money.Amount) {
		p.UnitPrice = net.Abs()
		add(p, of, cmp.Or(int64(net.Sign()), -1))
	}
	if i.Corrects != "" {
		for _, s := range sums {
			addWhole(store.Product{Row: i.Sequence, Text: i.Text}, s, s.Net)
		}
	} else {
		eachLineOf(tx, i, add, addWhole)
	}
	// a closing gives back no more than credit notes have left, so the lines may not add up to the
	// sum
	for at, s := range sums {
		for _, line := range order {
			if line.sum == at {
				s.Net = s.Net.Minus(line.UnitPrice.Times(quantities[line]))
			}
		}
		if !s.Net.IsZero() && i.Undoes != "" {
			addWhole(store.Product{Row: i.Sequence, Text: l.Text("product.adjustment")}, s, s.Net)
		}
	}
	lines := make([]InvoiceLine, len(order))
	for n, line := range order {
		quantity := quantities[line]
		lines[n] = InvoiceLine{
			Description: describe(l, &line.Product), Quantity: quantity,
			UnitPrice: line.UnitPrice.FormatIn(i.Unit), Sum: line.UnitPrice.Times(quantity).FormatIn(i.Unit),
		}
		if len(sums) > 1 {
			lines[n].Tax = new(taxOf(sums[line.sum].Tax))
		}
	}
	return lines
}

// eachLineOf goes through the lines that the closing of a month has put on the document. It calls
// charged with the quantity of each charge. It calls billed with each net amount that the closing
// has taken off because a recovered document had billed that amount already.
func eachLineOf(tx *store.ReadTx, i *store.Invoice,
	charged func(p store.Product, of store.TaxedSum, quantity int64), billed func(p store.Product, of store.TaxedSum, net money.Amount),
) {
	booked := bookingsOf(tx, i.Registrar, i.Currency, i.Month)
	tx.AccountLinesAfter(i.Month, i.Registrar, i.Currency, nil, func(_ []byte, line *store.BillingLine) bool {
		switch {
		case line.Group != store.LinesCharges && line.Group != store.LinesRecovered:
		case len(i.Sums) == 0:
			charged(line.Product, store.TaxedSum{}, line.Quantity)
		case line.Group == store.LinesCharges:
			if s := booked.of(line.SoldFrom); s.Invoice == i.Sequence {
				charged(line.Product, s, line.Quantity)
			}
		default:
			recovered, _ := tx.InvoiceAt(line.Row)
			for _, s := range cmp.Or(recovered, &store.Invoice{}).TaxedSums() {
				if booked.closed.Booked.Of(s.SoldIn, s.Tax).Invoice == i.Sequence {
					billed(line.Product, s, s.Net.Neg())
				}
			}
		}
		return true
	})
}

// productKeys maps each operation that is sold to the key of its text in the catalogue.
var productKeys = map[store.LedgerKind]string{
	store.LedgerCreate: "product.create", store.LedgerRenew: "product.renew", store.LedgerAutoRen: "product.auto_renew",
	store.LedgerTransfer: "product.transfer", store.LedgerRestore: "product.restore", store.LedgerDropFee: "product.drop_fee",
}

func describe(l texts.Locale, p *store.Product) string {
	switch {
	case p.Group == store.LinesRecovered:
		return l.Text("product.billed", "number", p.Invoice)
	case p.Undoing == store.LedgerReversal && l.Language == "":
		// documents without a language were issued with this wording
		return "Reversal of a " + p.Operation.String() + ": " + p.Text
	case p.Undoing == store.LedgerReversal:
		return l.Text("product.reversal", "text", p.Text)
	case p.Row != 0:
		return p.Text
	}
	text := l.Text(productKeys[p.Operation])
	if p.Years > 0 {
		text += ", " + yearsText(l, p.Years)
	}
	if p.Class != "" {
		text += ", " + l.Text("product.class", "class", p.Class)
	}
	// The TLD comes last, because a number after a right-to-left name would be displayed as part of
	// the name.
	text += ", " + l.Isolate("."+idn.Display(string(p.TLD)))
	if key := map[store.LedgerKind]string{store.LedgerRefund: "product.refund", store.LedgerRecharge: "product.recharge"}[p.Undoing]; key != "" {
		return l.Text(key, "text", text)
	}
	return text
}

func yearsText(l texts.Locale, years uint32) string { return l.Years("product", int(years)) }

// FileName returns the name of the document's files, without an extension.
func (d *InvoiceDocument) FileName() string { return cmp.Or(d.Invoice.Number, d.PaymentReference) }

// IsCreditNote reports whether the registry owes the total.
func (d *InvoiceDocument) IsCreditNote() bool { return d.Invoice.Type == TypeCreditNote }

// Printed returns an amount or a quantity as the document prints it: a credit note has the opposite
// signs, so that its total is positive.
func (d *InvoiceDocument) Printed(number string) string {
	if !d.IsCreditNote() || strings.Trim(number, "0.") == "" {
		return number
	}
	if positive, isNegative := strings.CutPrefix(number, "-"); isNegative {
		return positive
	}
	return "-" + number
}

// Period returns the first and the last day that the document covers; both are empty for a correction.
func (d *InvoiceDocument) Period() (first, last string) {
	month, err := registry.ParseMonth(d.Invoice.Month)
	if err != nil || d.Invoice.Corrects != "" {
		return "", ""
	}
	if d.Invoice.Request != "" { // a direct customer's invoice states the terms in its lines
		return d.Invoice.IssuedOn, d.Invoice.IssuedOn
	}
	return month.Begin().Format(time.DateOnly), month.End().AddDate(0, 0, -1).Format(time.DateOnly)
}

// Terms says in a sentence what the registrar has to do.
func (d *InvoiceDocument) Terms() string {
	switch i, l := &d.Invoice, d.Locale(); {
	case d.IsCreditNote():
		return l.Text("invoice.credited")
	case i.DueOn == "" && i.Request != "":
		return l.Text("invoice.paid_note")
	case i.DueOn == "":
		return l.Text("invoice.nothing_due")
	default:
		return l.Text("invoice.pay", "amount", l.Number(i.Due)+" "+i.Currency, "date", LocalDay(l, i.DueOn), "reference", d.PaymentReference)
	}
}
