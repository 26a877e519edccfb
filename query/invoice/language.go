package invoice

import (
	"time"

	"cadastre/query/texts"
	"cadastre/registry"
)

// BillingText is a registry.InvoiceText in the form for JSON and TOML.
type BillingText struct {
	Key  string `json:"key" toml:"key" example:"invoice.net"`
	Text string `json:"text" toml:"text"`
}

func textsOf(stored []registry.InvoiceText) (list []BillingText) {
	for _, t := range stored {
		list = append(list, BillingText(t))
	}
	return list
}

func storedTexts(list []BillingText) (stored []registry.InvoiceText) {
	for _, t := range list {
		stored = append(stored, registry.InvoiceText(t))
	}
	return stored
}

// ReadTexts loads the text catalogue in dir, and sets s.Texts to its invoice texts in the language
// of the settings.
func (s *BillingSettings) ReadTexts(dir string) error {
	if s.Language == "" {
		return refuse(registry.CodeParameterMissing, "language", "", "text_dir needs the language whose texts invoices are to use")
	}
	catalogue, err := texts.Load(dir)
	s.Texts = textsOf(catalogue.InvoiceTexts(s.Language))
	return err
}

// Locale returns the texts with which the document was issued.
func (d *InvoiceDocument) Locale() texts.Locale {
	return texts.ForInvoices(d.Language, storedTexts(d.Texts))
}

// LocalDay formats a day of a document, such as 2027-03-31, as is usual in the language of l. An
// empty day stays empty.
func LocalDay(l texts.Locale, day string) string {
	at, _ := time.Parse(time.DateOnly, day)
	return l.Date(at)
}
