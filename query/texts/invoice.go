package texts

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"cadastre/registry"
)

// An invoice must read the same for years and on every node. So the billing settings keep a copy of
// the operator's invoice texts, and no node reads these texts from its own files.

// invoiceFile is the file that has all texts that an invoice needs, in the directory of a built-in
// language.
const invoiceFile = "invoice.toml"

// ForInvoices returns a Locale with the built-in texts of invoices, overridden by the registry's
// own texts.
func ForInvoices(tag string, own []registry.InvoiceText) Locale {
	c := Catalogue{tag: {}}
	general, _, _ := strings.Cut(tag, "-")
	for _, candidate := range []string{English, general} {
		// most languages have no such file, and a test reads the files that exist
		_ = c.readFile(BuiltIn(), candidate+"/"+invoiceFile, nil)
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

// CheckInvoiceTexts refuses a text that is empty, has an unknown key or has other placeholders than
// the English text. It also refuses a language that has no texts for invoices.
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
