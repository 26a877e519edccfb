package texts

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"cadastre/registry"
)

// An invoice must read the same for years and on every node. So the billing settings keep a copy of
// the operator's texts for it, and no node reads them from its own files.

// invoiceFile has all that an invoice needs of a built-in language.
const invoiceFile = "invoice.toml"

// ForInvoices returns the built-in texts of invoices, with the registry's own over them.
func ForInvoices(tag string, own []registry.InvoiceText) Locale {
	c := Catalogue{tag: {}}
	general, _, _ := strings.Cut(tag, "-")
	for _, candidate := range []string{English, general} {
		_ = c.readFile(BuiltIn(), candidate+"/"+invoiceFile, nil) // most languages have none, and a test reads the others
	}
	for _, t := range own {
		c[tag][t.Key] = t.Text
	}
	return Locale{Catalogue: c, Language: tag}
}

// InvoiceTexts returns the texts of a language that invoices use, by key.
func (c Catalogue) InvoiceTexts(tag string) (found []registry.InvoiceText) {
	keys := slices.AppendSeq([]string{"product" + twoYears, "product" + fewYears}, maps.Keys(ForInvoices("", nil).Catalogue[English]))
	for _, key := range slices.Sorted(slices.Values(keys)) {
		if text := (Locale{Catalogue: c, Language: tag}).find(key); text != "" {
			found = append(found, registry.InvoiceText{Key: key, Text: text})
		}
	}
	return found
}

// CheckInvoiceTexts refuses a text that does not fit, and a language without any for invoices.
func CheckInvoiceTexts(tag string, own []registry.InvoiceText) error {
	originals := ForInvoices("", nil).Catalogue[English]
	for _, t := range own {
		if err := checkText(t.Key, t.Text, originals); err != nil {
			return err
		}
	}
	if tag != "" && ForInvoices(tag, own).find("invoice.title") == "" {
		return fmt.Errorf("there are no texts for invoices in %q: translate %s, and name its directory in text_dir of the file for cadastre billing settings",
			tag, invoiceFile)
	}
	return nil
}
