package pdf

import (
	"strings"
	"time"

	"cadastre/query/invoice"
	"cadastre/registry"
)

// codeWidth is the width of the QR code with its border, in millimetres.
const codeWidth = 42.0

// bill draws what a payment request asks for, and how to pay it.
func (s *sheet) bill(b *invoice.Bill) {
	d := *s.d
	day := func(at time.Time) string { return s.words.Date(b.Calendar.Day(at)) }
	for _, item := range b.Items {
		price := registry.FormatAmount(item.GrossMinor, b.Currency)
		d.Lines = append(d.Lines, invoice.InvoiceLine{Description: invoice.ItemText(s.words, &item, day), Quantity: 1, UnitPrice: price, Sum: price})
	}
	s.d = &d
	s.lines()
	s.room(60 + codeWidth)
	s.rule(left, s.y)
	s.y += 2
	if b.Due != b.Price {
		s.row(plain(), "", "", s.words.Text("invoice.total", "currency", b.Currency), s.printed(d.Invoice.Total))
		s.row(plain(), "", "", s.words.Text("invoice.paid"), s.printed(d.Prepaid))
	}
	s.row(strong(), "", "", s.words.Text("invoice.due", "currency", b.Currency), s.printed(d.Invoice.Due))
	s.y = s.block(left, s.y+5, right-left, plain(), false, d.Terms(), s.words.Text("invoice.request_note"), b.HowToPay()) + 3
	s.toCopy(s.words.Text("invoice.amount", "currency", b.Currency), s.printed(d.Invoice.Due))
	s.toCopy(s.words.Text("invoice.account"), invoice.InGroups(b.IBAN)...)
	s.toCopy(s.words.Text("invoice.reference"), invoice.InGroups(b.Reference)...)
	s.facts("invoice.payee", b.Payee, "invoice.bic", b.BIC, "invoice.card", b.Link)
	if rows := b.Code(); rows != nil {
		s.room(codeWidth + 10)
		s.y = s.block(left, s.y+3, right-left, plain(), false, s.words.Text("invoice.scan"))
		s.code(rows)
	}
}

// toCopy draws in large print a value that the customer enters at their bank, below its label. It
// draws nothing if there are no groups.
func (s *sheet) toCopy(label string, groups ...string) {
	large := (style{size: 14, isBold: true})
	if len(groups) > 0 {
		s.room(plain().lineHeight() + 2*large.lineHeight())
		s.y = s.block(left, s.y, right-left, style{size: 9, grey: 90}, false, label)
		s.y = s.block(left, s.y, right-left, large, false, strings.Join(groups, " ")) + 2
	}
}

// code draws the QR code. It fills all dark modules as one path, so that no viewer shows seams
// between them.
func (s *sheet) code(rows [][]bool) {
	size := codeWidth / float64(len(rows))
	s.SetFillColor(0, 0, 0)
	for row, modules := range rows {
		for column, isDark := range modules {
			x := left + float64(column)*size
			y := s.y + float64(row)*size
			if isDark {
				s.MoveTo(x, y)
				s.LineTo(x+size, y)
				s.LineTo(x+size, y+size)
				s.LineTo(x, y+size)
				s.ClosePath()
			}
		}
	}
	s.DrawPath("F")
}
