package invoice_test

import (
	"bytes"
	"strings"
	"testing"

	"cadastre/query/invoice"
	"cadastre/store"
	"cadastre/test/billingtest"
	"cadastre/test/logtest"
)

func TestInvoicesKeepTheTextsOfTheirIssue(t *testing.T) {
	w := billingtest.January(t)
	set := func(language string, own ...invoice.BillingText) error {
		var old *invoice.BillingSettings
		w.Read(func(tx *store.ReadTx) (err error) { old, err = invoice.ReadSettings(tx, 0); return err })
		next := *old
		next.Language, next.Texts = language, own
		next.Replace(old)
		command, err := next.Command()
		if err == nil {
			sent := w.Build("operator", "billing_settings", "")
			sent.Body = command.GetBody()
			w.MustApply(sent)
		}
		return err
	}
	for want, err := range map[string]error{
		`no texts for invoices in "is"`: set("is"),
		"has no text login.title":       set("de", invoice.BillingText{Key: "login.title", Text: "a"}),
		"the same placeholders":         set("de", invoice.BillingText{Key: "invoice.title", Text: "Faktura"}),
	} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want %q, got %v", want, err)
		}
	}
	logtest.Check(t, set("de-at", invoice.BillingText{Key: "product.create", Text: "Eintragung"}))
	w.CloseMonth()
	issued := w.Documents()[0].UBL()
	logtest.Check(t, set(""))
	if now := w.Documents()[0].UBL(); !bytes.Equal(now, issued) || !bytes.Contains(now, []byte("Eintragung, ")) || !bytes.Contains(now, []byte(" Jahr")) {
		t.Errorf("the invoice was\n%s\nand is\n%s", issued, now)
	}
}
