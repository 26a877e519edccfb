// Package pdf draws an invoice or a credit note on A4 pages.
//
// Start with pdf.go.
package pdf

import (
	"bytes"
	"cmp"
	"fmt"
	"image"
	"image/draw"
	"image/png"
	"slices"
	"strconv"
	"strings"
	"time"

	"codeberg.org/go-fonts/dejavu/dejavusans"
	"codeberg.org/go-fonts/dejavu/dejavusansbold"
	"codeberg.org/go-pdf/fpdf"

	"cadastre/query/invoice"
	"cadastre/query/texts"
	"cadastre/registry"
)

// The page, in millimetres. The buyer's address lies where the window of an envelope is.
const (
	left, right, top, pageHeight = 20.0, 190.0, 18.0, 297.0
	addressTop                   = 52.0
	halfWidth                    = 80.0
	logoWidth, logoHeight        = 60.0, 22.0
	// The right edges of the columns of numbers, and the width of the descriptions.
	quantityEdge, priceEdge, descriptionWidth = 127.0, 157.0, 88.0
)

// style is a font size in points, with weight and shade.
type style struct {
	size   float64
	isBold bool
	grey   int
}

func (s style) lineHeight() float64 { return s.size * 0.48 }

func plain() style  { return style{size: 9} }
func strong() style { return style{size: 9, isBold: true} }
func faint() style  { return style{size: 7.5, grey: 90} }

// Printer draws documents, one at a time. It keeps the fonts that it has found and the last logo.
type Printer struct {
	fonts fonts
	// logoFile is the logo as it was given, and logo the same in a form that every PDF can hold.
	logoFile, logo []byte
	logoSize       image.Point
}

// NewPrinter returns a Printer that looks in the machine's font directories for characters that the
// built-in font lacks.
func NewPrinter() *Printer { return &Printer{fonts: fonts{dirs: systemFontDirs()}} }

// sheet is a document that is being drawn.
type sheet struct {
	*fpdf.Fpdf
	fonts *fonts
	d     *invoice.InvoiceDocument
	words texts.Locale
	// y is the top of the next line, and bottom where the footer begins.
	y, bottom float64
	missing   []rune
}

// Print returns the PDF file, and the characters for which no font was found. Those are printed as
// their code points.
func (p *Printer) Print(d *invoice.InvoiceDocument) (file []byte, missing []rune, err error) {
	if err := p.prepareLogo(d.Logo); err != nil {
		return nil, nil, err
	}
	s := &sheet{Fpdf: fpdf.New("P", "mm", "A4", ""), fonts: &p.fonts, d: d, words: d.Locale()}
	issued, _ := time.Parse(time.DateOnly, d.Invoice.IssuedOn)
	s.SetCreationDate(issued) // the same document gives the same file
	s.SetModificationDate(issued)
	s.SetCatalogSort(true)
	s.SetTitle(s.title(), true)
	s.SetAutoPageBreak(false, 0)
	s.AddUTF8FontFromBytes(fontFamily, "", bytes.Clone(dejavusans.TTF)) // the library writes to its copy
	s.AddUTF8FontFromBytes(fontFamily, "B", bytes.Clone(dejavusansbold.TTF))
	s.newPage()
	if p.logo != nil {
		scale := min(logoWidth/float64(p.logoSize.X), logoHeight/float64(p.logoSize.Y))
		options := fpdf.ImageOptions{ImageType: "PNG"}
		s.RegisterImageOptionsReader("logo", options, bytes.NewReader(p.logo))
		s.ImageOptions("logo", left, top, scale*float64(p.logoSize.X), scale*float64(p.logoSize.Y), false, options, 0, "")
	} else {
		s.y = s.block(left, top, halfWidth, style{size: 13, isBold: true}, false, d.Seller.Name)
	}
	s.head()
	if d.Bill != nil {
		s.bill(d.Bill)
	} else {
		s.lines()
		s.totals()
	}
	var out bytes.Buffer
	if err := s.Output(&out); err != nil {
		return nil, nil, fmt.Errorf("draw %s: %w", d.Invoice.Number, err)
	}
	slices.Sort(s.missing)
	return out.Bytes(), slices.Compact(s.missing), nil
}

func (p *Printer) prepareLogo(file []byte) error {
	if bytes.Equal(file, p.logoFile) {
		return nil
	}
	picture, err := invoice.DecodeLogo(file)
	p.logoFile = nil
	p.logo = nil
	if err != nil || picture == nil {
		return err
	}
	onWhite := image.NewRGBA(picture.Bounds())
	draw.Draw(onWhite, onWhite.Rect, image.White, image.Point{}, draw.Src)
	draw.Draw(onWhite, onWhite.Rect, picture, onWhite.Rect.Min, draw.Over)
	var encoded bytes.Buffer
	if err := png.Encode(&encoded, onWhite); err != nil {
		return err
	}
	p.logoFile, p.logo, p.logoSize = file, encoded.Bytes(), onWhite.Rect.Size()
	return nil
}

func (s *sheet) title() string {
	if s.d.Bill != nil {
		return s.words.Text("invoice.request")
	}
	if s.d.IsCreditNote() {
		return s.words.Text("invoice.credit_note", "number", s.d.Invoice.Number)
	}
	return s.words.Text("invoice.title", "number", s.d.Invoice.Number)
}

// newPage begins a page and draws its footer.
func (s *sheet) newPage() {
	s.AddPage()
	var lines []string
	for _, text := range s.d.Footer {
		lines = append(lines, s.wrap(text, right-left, faint())...)
	}
	s.y, s.bottom = top, pageHeight-16-float64(len(lines)+1)*faint().lineHeight()
	s.rule(left, s.bottom+2)
	y := s.block(left, s.bottom+4, right-left, faint(), false, lines...)
	s.block(left, y, right-left, faint(), true, s.words.Text("invoice.page", "title", s.title(), "page", strconv.Itoa(s.PageNo())))
}

// room begins a new page unless the height fits on the current page. It reports whether it began a
// new page.
func (s *sheet) room(height float64) bool {
	isFull := s.y+height > s.bottom
	if isFull {
		s.newPage()
	}
	return isFull
}

func (s *sheet) rule(from, y float64) {
	s.SetDrawColor(170, 170, 170)
	s.SetLineWidth(0.2)
	s.Line(from, y, right, y)
}

// block draws texts below each other, wrapped to width, and leaves out empty ones. It returns the y
// coordinate below the last line.
func (s *sheet) block(x, y, width float64, st style, alignsRight bool, texts ...string) float64 {
	for _, text := range texts {
		for _, line := range s.wrap(text, width, st) {
			at := x
			if alignsRight {
				at += width - s.width(line, st)
			}
			s.draw(at, y+0.75*st.lineHeight(), line, st)
			y += st.lineHeight()
		}
	}
	return y
}

func addressOf(p *invoice.BillingParty) []string {
	return append(slices.Clone(p.Street), strings.TrimSpace(p.PostalCode+" "+p.City), p.Region, p.Country)
}

func labelled(label, value string) string {
	if value == "" {
		return ""
	}
	return label + ": " + value
}

func (s *sheet) numbersOf(d *invoice.InvoiceDocument, p *invoice.BillingParty) []string {
	label := s.words.Text("invoice.tax_number")
	if (*registry.Party)(p).HasVATNumber() {
		label = s.words.Text("invoice.vat_number")
	}
	_, registration := d.Registration(p)
	return []string{labelled(label, p.TaxNumber), labelled(s.words.Text("invoice.registration_number"), registration)}
}

// head draws both parties, the title and the dates.
func (s *sheet) head() {
	d, i := s.d, &s.d.Invoice
	seller := s.block(right-halfWidth, top, halfWidth, strong(), true, d.Seller.Name)
	seller = s.block(right-halfWidth, seller, halfWidth, faint(), true,
		slices.Concat(addressOf(&d.Seller), []string{d.Seller.Email}, s.numbersOf(d, &d.Seller))...)
	buyer := s.block(left, max(addressTop, s.y+6), halfWidth, style{size: 10, isBold: true}, false, d.Buyer.Party.Name)
	buyer = s.block(left, buyer, halfWidth, style{size: 10}, false, addressOf(&d.Buyer.Party)...)
	s.y = max(seller, s.block(left, buyer+2, halfWidth, faint(), false, s.numbersOf(d, &d.Buyer.Party)...), 82) + 8
	s.room(40)
	s.y = s.block(left, s.y, right-left, style{size: 16, isBold: true}, false, s.title()) + 2
	if i.Request != "" {
		s.facts("invoice.date", invoice.LocalDay(s.words, i.IssuedOn), "invoice.corrects", i.Corrects)
		s.y += 6
		return
	}
	period := ""
	if first, last := d.Period(); first != "" {
		period = s.words.Text("invoice.from_to", "first", invoice.LocalDay(s.words, first), "last", invoice.LocalDay(s.words, last))
	}
	s.facts("invoice.date", invoice.LocalDay(s.words, i.IssuedOn), "invoice.period", period,
		"invoice.corrects", i.Corrects, "invoice.refers", i.Undoes, "invoice.registrar", i.Registrar)
	if d.Buyer.BuyerReference != i.Registrar {
		s.facts("invoice.your_reference", d.Buyer.BuyerReference)
	}
	s.y += 6
}

// facts draws a line for each pair of arguments: the catalogue key of a label, and a value. It
// skips pairs with an empty value.
func (s *sheet) facts(pairs ...string) {
	for pair := range slices.Chunk(pairs, 2) {
		if pair[1] != "" {
			s.room(3 * plain().lineHeight())
			label := s.block(left, s.y, 34, style{size: 9, grey: 90}, false, s.words.Text(pair[0]))
			s.y = max(label, s.block(left+34, s.y, right-left-34, plain(), false, pair[1]))
		}
	}
}

// row draws a line of the table. Numbers are never wrapped.
func (s *sheet) row(st style, description, quantity, price, sum string) {
	for n, text := range [...]string{quantity, price, sum} {
		text = s.withKnownCharacters(text)
		s.draw([...]float64{quantityEdge, priceEdge, right}[n]-s.width(text, st), s.y+0.75*st.lineHeight(), text, st)
	}
	s.y = max(s.y+st.lineHeight(), s.block(left, s.y, descriptionWidth, st, false, description)) + 1.2
}

func (s *sheet) lines() {
	heading := func() {
		s.row(strong(), s.words.Text("invoice.description"), s.words.Text("invoice.quantity"), s.words.Text("invoice.unit_price"),
			s.words.Text("invoice.amount", "currency", s.d.Invoice.Currency))
		s.rule(left, s.y)
		s.y += 1.5
	}
	s.room(30)
	heading()
	for _, line := range s.d.Lines {
		// The tax comes first, because a number after a right-to-left name would be displayed as
		// part of the name.
		if line.Tax != nil {
			line.Description = "(" + s.taxLabel(line.Tax) + ") " + line.Description
		}
		if s.room(float64(len(s.wrap(line.Description, descriptionWidth, plain()))) * plain().lineHeight()) {
			heading()
		}
		s.row(plain(), line.Description, s.printed(strconv.FormatInt(line.Quantity, 10)), s.words.Number(line.UnitPrice), s.printed(line.Sum))
	}
}

func (s *sheet) printed(number string) string { return s.words.Number(s.d.Printed(number)) }

func (s *sheet) taxRate(tax *invoice.BillingTax) string {
	return s.words.Text("invoice.vat", "rate", s.words.Number(cmp.Or(tax.Rate, "0")))
}

// taxLabel returns a short name for a tax, which tells it apart from the other taxes of the
// document.
func (s *sheet) taxLabel(tax *invoice.BillingTax) string {
	names := map[registry.TaxCategory]string{registry.TaxExempt: s.words.Text("invoice.exempt"), registry.TaxReverseCharge: s.words.Text("invoice.reverse_charge")}
	return cmp.Or(names[registry.TaxCategory(tax.Category)], s.taxRate(tax))
}

// taxes draws a row for each tax.
func (s *sheet) taxes() {
	d := s.d
	if len(d.Taxes) == 0 && registry.TaxCategory(d.Buyer.Tax.Category) != registry.TaxOutside {
		s.row(plain(), "", "", s.taxRate(&d.Buyer.Tax), s.printed(d.Invoice.Tax))
	}
	for _, t := range d.Taxes {
		s.room(22)
		s.row(plain(), "", "", s.words.Text("invoice.tax_on", "tax", s.taxLabel(&t.Tax), "amount", s.printed(t.Net)), s.printed(t.Amount))
	}
}

// notes returns the sentences below the totals.
func (s *sheet) notes() (notes []string) {
	d := s.d
	for _, t := range d.Breakdown() {
		notes = append(notes, t.Tax.Reason(s.words))
	}
	if c := d.ConvertedTax; c != nil {
		notes = append(notes,
			s.words.Text("invoice.converted", "amount", s.printed(c.Amount)+" "+c.Currency,
				"currency", d.Invoice.Currency, "rate", s.words.Number(c.Rate)+" "+c.Currency))
	}
	return append(notes, d.Terms())
}

// totals draws the sums, and what the registrar has to do.
func (s *sheet) totals() {
	d, i := s.d, &s.d.Invoice
	s.room(32)
	s.rule(left, s.y)
	s.y += 2
	s.row(plain(), "", "", s.words.Text("invoice.net"), s.printed(i.Net))
	s.taxes()
	s.row(strong(), "", "", s.words.Text("invoice.total", "currency", i.Currency), s.printed(i.Total))
	if !d.IsCreditNote() {
		s.row(plain(), "", "", s.words.Text("invoice.prepaid"), s.printed(d.Prepaid))
		s.row(strong(), "", "", s.words.Text("invoice.due", "currency", i.Currency), s.printed(i.Due))
	}
	s.y += 5
	for _, text := range s.notes() {
		if text != "" {
			s.room(4 * plain().lineHeight())
			s.y = s.block(left, s.y, right-left, plain(), false, text) + 2
		}
	}
	if d.IsCreditNote() {
		return
	}
	for _, a := range d.BankAccounts {
		s.facts("invoice.account", a.IBAN, "invoice.bic", a.BIC)
	}
	s.facts("invoice.reference", d.PaymentReference)
}
