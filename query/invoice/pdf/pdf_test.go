package pdf_test

import (
	"bytes"
	"fmt"
	"image"
	"image/color"
	"image/png"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"cadastre/query/invoice"
	"cadastre/query/invoice/pdf"
)

func sample(buyer string, lines int) *invoice.InvoiceDocument {
	d := &invoice.InvoiceDocument{
		Invoice: invoice.Invoice{
			Number: "INV-000017", Type: invoice.TypeInvoice, Registrar: "acme", Month: "2027-03", IssuedOn: "2027-04-01", DueOn: "2027-04-15", Currency: "EUR",
			Net: "1234567.00", Tax: "259259.07", Total: "1493826.07", Due: "1493726.07",
		},
		Seller: invoice.BillingParty{Name: "Example Registry", Street: []string{"Quay 1"}, PostalCode: "6811 AA", City: "Arnhem", Country: "NL", TaxNumber: "NL000099998B57", RegistrationNumber: "12345678"},
		Buyer: invoice.BillingDetails{
			Party: invoice.BillingParty{Name: buyer, Street: []string{"Λεωφόρος Αθηνών 1"}, City: "Київ", Country: "UA"}, Tax: invoice.BillingTax{Category: "S", Rate: "21"},
		},
		Prepaid: "100.00", PaymentReference: "RF18539007547034", BankAccounts: []invoice.BillingBankAccount{{Currency: "EUR", IBAN: "NL91ABNA0417164300", BIC: "ABNANL2A"}},
		Footer: []string{"Example Registry, registered in Arnhem"},
	}
	for n := range lines {
		d.Lines = append(d.Lines, invoice.InvoiceLine{Description: fmt.Sprintf("Registration, .example, line %d.", n), Quantity: 12000, UnitPrice: "10.01", Sum: "120120.00"})
	}
	return d
}

// printed keeps the file among the test's artifacts, for people to look at.
func printed(t *testing.T, name string, d *invoice.InvoiceDocument) (path string, missing []rune) {
	t.Helper()
	printer := pdf.NewPrinter()
	file, missing, err := printer.Print(d)
	if err != nil {
		t.Fatal(err)
	}
	if again, _, _ := printer.Print(d); !bytes.Equal(file, again) {
		t.Errorf("%s differs when it is printed again", name)
	}
	path = filepath.Join(t.ArtifactDir(), name+".pdf")
	if err := os.WriteFile(path, file, 0o600); err != nil {
		t.Fatal(err)
	}
	return path, missing
}

func textOf(t *testing.T, path string) string {
	t.Helper()
	if _, err := exec.LookPath("pdftotext"); err != nil {
		t.Skip("SKIPPED: needs pdftotext (Debian: poppler-utils)")
	}
	text, err := exec.Command("pdftotext", "-raw", path, "-").Output()
	if err != nil {
		t.Fatal(err)
	}
	return strings.Join(strings.Fields(string(text)), " ")
}

func TestLongInvoiceLosesNothing(t *testing.T) {
	name := "Przedsiębiorstwo Usług Internetowych Żółć, Общество с ограниченной ответственностью, Société (anonyme) \\ Đà Nẵng"
	d, logo := sample(name, 70), image.NewNRGBA64(image.Rect(0, 0, 300, 80))
	for n := range 300 * 80 {
		logo.Set(n%300, n/300, color.NRGBA{B: 160, A: uint8(255 - n%300*255/300)})
	}
	var file bytes.Buffer
	if err := png.Encode(&file, logo); err != nil {
		t.Fatal(err)
	}
	d.Logo, d.Lines[1].Description = file.Bytes(), strings.Repeat("W", 255)
	path, _ := printed(t, "long", d)
	text := textOf(t, path)
	wanted := []string{name, "Λεωφόρος Αθηνών 1", "INV-000017, page 3", "VAT 21 % 259259.07", "Please pay 1493726.07 EUR by 2027-04-15", "NL91ABNA0417164300"}
	for _, line := range d.Lines[2:] {
		wanted = append(wanted, line.Description)
	}
	for _, want := range wanted {
		if !strings.Contains(text, want) {
			t.Errorf("%q is not in %q", want, text)
		}
	}
	if got := strings.Count(text, "W"); got != 255 {
		t.Errorf("%d of 255 letters of a long word are there", got)
	}
}

func TestRequestHasItsValuesInGroups(t *testing.T) {
	d := sample("Jane Doe", 0)
	d.Invoice.Number, d.Invoice.Request, d.Invoice.Due = "", d.PaymentReference, "24.20"
	d.Bill = &invoice.Bill{Reference: d.PaymentReference, Currency: "EUR", Payee: d.Seller.Name, IBAN: "NL91ABNA0417164300", BIC: "ABNANL2A"}
	path, _ := printed(t, "request", d)
	if text := textOf(t, path); !strings.Contains(text, "Amount EUR 24.20 Account NL91 ABNA 0417 1643 00 Payment reference RF18 5390 0754 7034") {
		t.Errorf("the text is %q", text)
	}
}

func TestOtherScripts(t *testing.T) {
	d := sample("شركة النطاقات المحدودة (Acme) 2027", 1)
	d.Invoice.Type, d.Invoice.Corrects, d.Invoice.Net, d.Invoice.Tax, d.Invoice.Total = invoice.TypeCreditNote, "INV-000016", "-10.00", "-2.10", "-12.10"
	d.Buyer.Party.Street = []string{"רחוב הרצל 12, תל אביב", "株式会社ドメイン登録 서울특별시", "इंटरनेट पंजीकरण प्राइवेट लिमिटेड"}
	d.Lines[0] = invoice.InvoiceLine{Description: "\U0010FFFD Renewal, 1 year, .مصر", Quantity: -1, UnitPrice: "10.00", Sum: "-10.00"}
	path, missing := printed(t, "scripts", d)
	if !slices.Contains(missing, 0x10FFFD) || slices.Contains(missing, 'ش') || slices.Contains(missing, 'ר') {
		t.Errorf("no font was found for %q", string(missing))
	}
	if text := textOf(t, path); !strings.Contains(text, "Credit note INV-000017") || !strings.Contains(text, "Total EUR 12.10") {
		t.Errorf("the text is %q", text)
	}
}

// BenchmarkPrint prints a customer's invoice, as a month's archive does many times.
func BenchmarkPrint(b *testing.B) {
	printer := pdf.NewPrinter()
	d := sample("Anna de Vries", 2)
	for b.Loop() {
		if _, _, err := printer.Print(d); err != nil {
			b.Fatal(err)
		}
	}
}
