package invoice

import (
	"cmp"
	"encoding/xml"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/billing"
	"cadastre/fsm/fsmpb"
	"cadastre/fsm/house"
	"cadastre/internal/xmlbound"
	"cadastre/registry"
	"cadastre/registry/idn"
	"cadastre/registry/money"
)

// ublTotals holds the fields of a UBL file that a restored registry needs to recover a document
// that it had issued.
type ublTotals struct {
	XMLName     xml.Name
	Number      string `xml:"ID"`
	IssueDate   string `xml:"IssueDate"`
	DueDate     string `xml:"DueDate"`
	Currency    string `xml:"DocumentCurrencyCode"`
	Start       string `xml:"InvoicePeriod>StartDate"`
	Corrects    string `xml:"BillingReference>InvoiceDocumentReference>ID"`
	Registrar   string `xml:"AccountingCustomerParty>Party>PartyIdentification>ID"`
	Request     string `xml:"ContractDocumentReference>ID"`
	Note        string `xml:"Note"`
	TaxCurrency string `xml:"TaxCurrencyCode"`
	// Taxes has the total in the document's currency first.
	Taxes     []string      `xml:"TaxTotal>TaxAmount"`
	Subtotals []ublSubtotal `xml:"TaxTotal>TaxSubtotal"`
	Net       string        `xml:"LegalMonetaryTotal>TaxExclusiveAmount"`
	Payable   string        `xml:"LegalMonetaryTotal>PayableAmount"`
	Credited  []string      `xml:"CreditNoteLine>Item>Name"`
	Sold      []string      `xml:"InvoiceLine>Item>Name"`
	Buyer     string        `xml:"AccountingCustomerParty>Party>PartyLegalEntity>RegistrationName"`
}

// soldNames returns the domain names on a direct customer's invoice.
func (u *ublTotals) soldNames() (names []string) {
	for _, text := range u.Sold { // an ItemText ends with the domain name
		name := text[strings.LastIndex(text, " ")+1:]
		name = strings.Trim(name, "\u2068\u2069") // a right-to-left language isolates the name
		if ascii, err := idn.ASCII(name); err == nil {
			name = ascii
		}
		names = append(names, name)
	}
	return names
}

type ublSubtotal struct {
	Net      string `xml:"TaxableAmount"`
	Tax      string `xml:"TaxAmount"`
	Category string `xml:"TaxCategory>ID"`
	Rate     string `xml:"TaxCategory>Percent"`
	Note     string `xml:"TaxCategory>TaxExemptionReason"`
}

// sums returns the net amount and the tax for each tax of the document. If err is nil, there is at
// least one sum.
func (u *ublTotals) sums() (sums []*fsmpb.RecoveredSum, err error) {
	if len(u.Subtotals) == 0 || len(u.Taxes) == 0 {
		return nil, errors.New("no tax")
	}
	for _, s := range u.Subtotals {
		tax, noRate := (&BillingTax{Category: s.Category, Rate: s.Rate, Note: s.Note}).message()
		netMinor, noNet := registry.ParseAmount(s.Net, u.Currency)
		taxMinor, noTax := registry.ParseAmount(s.Tax, u.Currency)
		if u.XMLName.Local == "CreditNote" {
			netMinor = -netMinor
			taxMinor = -taxMinor
		}
		sums = append(sums, &fsmpb.RecoveredSum{Tax: tax, NetMinor: netMinor, TaxMinor: taxMinor})
		err = errors.Join(err, noRate, noNet, noTax)
	}
	return sums, err
}

// ParseUBL reads the totals of a document from a file that InvoiceDocument.UBL wrote.
func ParseUBL(file []byte) (*fsmpb.RecoveredInvoice, error) {
	var u ublTotals
	notXML := xmlbound.NewDecoder(string(file)).Decode(&u)
	notExact := u.restoreExact()
	issued, noDate := time.Parse(time.DateOnly, u.IssueDate)
	due, noDueDate := time.Parse(time.DateOnly, cmp.Or(u.DueDate, u.IssueDate))
	sums, noRate := u.sums()
	netMinor, noNet := registry.ParseAmount(u.Net, u.Currency)
	taxMinor, noTax := registry.ParseAmount(cmp.Or(u.Taxes...), u.Currency)
	payableMinor, noPayable := registry.ParseAmount(u.Payable, u.Currency)
	unreadable := errors.Join(notXML, notExact, noDate, noDueDate, noRate, noNet, noTax, noPayable)
	if unreadable != nil || u.Registrar == "" || due.Before(issued) || registry.InvoiceSequence(u.Number) == 0 {
		return nil, refuse(registry.CodeParameterSyntax, "file", "", "this is not the whole UBL file of an invoice or credit note of this registry")
	}
	c := &fsmpb.RecoveredInvoice{
		Number: u.Number, Registrar: u.Registrar, Currency: u.Currency, Month: u.Start[:min(len(u.Start), len("2027-03"))], Corrects: u.Corrects,
		IssuedAtMs: issued.UnixMilli(), TermsDays: uint32(due.Sub(issued) / (24 * time.Hour)), Tax: sums[0].GetTax(),
		NetMinor: netMinor, TaxMinor: taxMinor, DueMinor: payableMinor, PaymentRequest: u.Request,
	}
	if u.Request != "" && u.Corrects == "" {
		c.Names = u.soldNames()
		c.SaleDigest = house.SaleDigest(u.Buyer, c.GetNames())
	}
	if len(sums) > 1 {
		c.Sums = sums
	}
	if u.Start != "" {
		c.Corrects, c.Undoes = "", u.Corrects
	}
	if _, rate, isStated := strings.Cut(u.Note, " = "); isStated {
		c.TaxCurrency, c.ExchangeRate = u.TaxCurrency, strings.TrimSuffix(rate, " "+u.TaxCurrency)
	}
	if u.XMLName.Local == "CreditNote" {
		c.NetMinor = -netMinor
		c.TaxMinor = -taxMinor
		c.DueMinor = 0
	}
	if c.GetCorrects() != "" && len(u.Credited) > 0 {
		c.Text = u.Credited[0]
	}
	return c, nil
}

// Resume returns the command that lets a restored registry issue invoices again.
//   - level is the feature level of the cluster.
//   - known is the last number that the restored registry has.
//   - last is the last number that was ever issued, or "none" if there was none.
//   - files are UBL files by file name. Files of documents that the registry has are skipped.
//   - void are the numbers whose documents nobody has.
func Resume(level uint32, known uint64, last string, files map[string][]byte, void []string) (*fsmpb.Command, error) {
	c := &fsmpb.BillingResume{LastNumber: registry.InvoiceSequence(last)}
	if c.GetLastNumber() == 0 && last != "none" {
		return nil, refuse(registry.CodeParameterSyntax, "last", last, `give the number of the last invoice or credit note that was ever issued, or "none"`)
	}
	lost := map[uint64]*fsmpb.RecoveredInvoice{}
	add := func(source string, i *fsmpb.RecoveredInvoice) error {
		switch sequence := registry.InvoiceSequence(i.GetNumber()); {
		case sequence > c.GetLastNumber():
			return refuse(registry.CodeParameterRange, "last", last, fmt.Sprintf("%s has the later number %s", source, i.GetNumber()))
		case sequence == 0, lost[sequence] != nil && !proto.Equal(lost[sequence], i):
			return refuse(registry.CodeParameterSyntax, "invoice", i.GetNumber(), "this is no number of an invoice, or two different documents are given for it")
		case sequence > known:
			lost[sequence] = i
		}
		return nil
	}
	for _, name := range slices.Sorted(maps.Keys(files)) {
		i, err := ParseUBL(files[name])
		if bad, is := errors.AsType[*registry.Error](err); is {
			bad.Value = name
			return nil, bad
		}
		if err := add(name, i); err != nil {
			return nil, err
		}
	}
	for _, number := range void {
		if sequence := registry.InvoiceSequence(number); sequence != 0 && sequence <= known {
			return nil, refuse(registry.CodeParameterRange, "void", number, "the registry has this document; only a lost number can be void")
		}
		if err := add("a void document", &fsmpb.RecoveredInvoice{Number: number}); err != nil {
			return nil, err
		}
	}
	credited := map[string]money.Amount{} // by the number of the invoice
	for _, i := range lost {
		credited[i.GetCorrects()] = credited[i.GetCorrects()].Minus(money.Of(i.GetNetMinor()))
	}
	for _, sequence := range slices.Sorted(maps.Keys(lost))[:min(len(lost), billing.MaxRecoveredInvoices)] {
		i := lost[sequence]
		isCancelled := !credited[i.GetNumber()].Less(money.Of(i.GetNetMinor()))
		if isCancelled || level < registry.LevelLostInvoiceQuotes { // no money is to be kept for its names
			i.Names = nil
		}
		c.Invoices = append(c.Invoices, i)
	}
	return &fsmpb.Command{Body: &fsmpb.Command_BillingResume{BillingResume: c}}, nil
}
