package invoice_test

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"cadastre/query/invoice"
	"cadastre/query/report"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/billingtest"
	"cadastre/test/logtest"
)

func TestExports(t *testing.T) {
	w := billingtest.January(t)
	w.CloseMonth()
	// 10.01 + 50.00 + 48.00 + 2.50 is 110.51, and 21 percent of that are 23.2071.
	for what, want := range map[string]string{
		"lines": `month,registrar,currency,invoice,tld,operation,undoing,years,price_class,service_from,service_to,quantity,unit_price,sum,reason
2026-01,a-prepaid,EUR,INV-000001,example,create,,1,,2026-01,2026-12,2,10.01,20.02,
2026-01,a-prepaid,EUR,INV-000001,example,create,,1,A,2026-01,2026-12,1,50.00,50.00,
2026-01,a-prepaid,EUR,INV-000001,example,create,refund,1,,2026-01,2026-12,-1,10.01,-10.01,
2026-01,a-prepaid,EUR,INV-000001,example,renew,,2,A,2027-01,2028-12,1,48.00,48.00,
2026-01,a-prepaid,EUR,INV-000001,,fee,,,,2026-01,2026-01,1,2.50,2.50,'+lock
`,
		"balances": "\n2026-01,a-prepaid,'=1+1 <b>,EUR,0.00,200.00,110.51,0.00,0.00,0.00,89.49,INV-000001,23.21,S,\n",
		"rows":     "\n6,2026-01-10T00:00:00Z,a-prepaid,EUR,,deposit,,,,,-200.00,,'@R-1,\n",
		"revenue":  "\n2026-01,EUR,example,2028-12,2.00\n",
	} {
		if got := w.Write(invoice.Request{What: what, Registrar: "a-prepaid"}); !strings.Contains(got, want) || strings.Contains(got, "b-reverse") {
			t.Errorf("%s:\n%s\nwant in it:\n%s", what, got, want)
		}
	}
	var revenue int64
	for _, line := range strings.Fields(w.Write(invoice.Request{What: "revenue"}))[1:] {
		minor, err := registry.ParseAmount(line[strings.LastIndex(line, ",")+1:], "EUR")
		logtest.Check(t, err)
		revenue += minor
	}
	if want := int64(11051 + 4*1001); revenue != want {
		t.Errorf("the revenue adds up to %d, want %d", revenue, want)
	}
}

func TestStatementBeginsWithTheClosedBalance(t *testing.T) {
	w := billingtest.January(t)
	w.CloseMonth()
	w.Read(func(tx *store.ReadTx) error {
		var kinds []string
		s, err := report.ReadStatement(t.Context(), tx, "a-prepaid", "", w.Now, w.Now.AddDate(0, 1, 0), func(e *report.Entry) error {
			kinds = append(kinds, e.Kind.String())
			return nil
		})
		if s.Opening.Minor() != 8949 || s.Closing.Minor() != 8949-2321 || fmt.Sprint(kinds) != "[tax]" {
			t.Errorf("%+v with %v", s, kinds)
		}
		return err
	})
}

func TestPaymentsSettleTheOldestInvoice(t *testing.T) {
	w := billingtest.January(t)
	w.CloseMonth()
	want := func(want string) {
		t.Helper()
		w.Read(func(tx *store.ReadTx) error {
			got := ""
			for _, i := range append(invoice.Open(tx, "a-prepaid"), invoice.Open(tx, "b-reverse")...) {
				got += fmt.Sprintf("%s %s %d; ", i.Number, i.Open, i.DaysOverdue)
			}
			if got != want {
				t.Errorf("on %s open are %q, want %q", w.Now, got, want)
			}
			return nil
		})
	}
	want("INV-000002 10.01 0; ")
	w.Do("operator", "billing_book", `"registrar": "b-reverse", "kind": "fee", "amount_minor": 500, "text": "x"`)
	w.Do("operator", "billing_book", `"registrar": "b-reverse", "kind": "payment", "amount_minor": 401`)
	want("INV-000002 6.00 0; ")
	w.CloseMonth() // 1 March is 14 days after the last day to pay
	want("INV-000002 6.00 14; INV-000006 5.00 0; ")
	w.Do("operator", "billing_book", `"registrar": "b-reverse", "kind": "credit", "invoice": "INV-000006", "text": "x"`)
	want("INV-000002 6.00 14; ")
	w.Do("operator", "billing_book", `"registrar": "b-reverse", "kind": "payment", "amount_minor": 600`)
	want("")
}

// everyKind returns a world with invoices in all tax categories, corrections, and a month's credit note.
func everyKind(t testing.TB) *billingtest.World {
	w := billingtest.January(t)
	w.CloseMonth()
	for n, id := range []string{"a-prepaid", "b-reverse", "c-outside"} {
		w.Do("operator", "billing_book", `"registrar": %q, "kind": "credit", "invoice": "INV-%06d", "amount_minor": 250, "text": "Charged in error"`, id, n+1)
	}
	w.Do("operator", "billing_book", `"registrar": "a-prepaid", "kind": "credit", "amount_minor": 900, "text": "Outage"`)
	w.Do("operator", "billing_book", `"registrar": "a-prepaid", "kind": "fee", "amount_minor": 100, "text": "Lock"`)
	w.CloseMonth()
	return w
}

func TestIssuedInvoiceNeverChanges(t *testing.T) {
	w := everyKind(t)
	before := w.Documents()
	w.SetSettings("Another name")
	w.Do("operator", "registrar_update", `"id": "a-prepaid", "billing": {"party": {"country": "US"}, "tax": {"category": "O"}}`)
	w.CloseMonth()
	if diff := cmp.Diff(before, w.Documents()); diff != "" || len(before) != 9 {
		t.Errorf("%d documents (-before +after):\n%s", len(before), diff)
	}
}

func TestResumeFromUBLFiles(t *testing.T) {
	lost, files := everyKind(t), map[string][]byte{}
	for _, d := range lost.Documents() {
		files[d.Invoice.Number] = d.UBL()
	}
	w := billingtest.January(t)
	w.Now = lost.Now
	w.Do("offline", "numbers_raise", `"floor": 1000`)
	_, tooEarly := invoice.Resume(registry.MaxFeatureLevel, 0, "INV-000008", files, nil)
	if tooEarly == nil || !strings.Contains(tooEarly.Error(), "later number INV-000009") {
		t.Errorf("with a file behind the last number: %v", tooEarly)
	}
	command, err := invoice.Resume(registry.MaxFeatureLevel, 0, "INV-000010", files, []string{"INV-000010"})
	logtest.Check(t, err)
	command.Actor = w.Build("operator", "tick", "").GetActor()
	w.MustApply(command)
	for _, month := range []string{"2026-01", "2026-02"} {
		w.Do("operator", "billing_close", `"month": %q`, month)
		for more := true; more; {
			more = w.Do("system", "tick", "").GetMoreDue()
		}
	}
	// February's credit and fee were lost with the ledger, so a new invoice takes back their credit note.
	totals := regexp.MustCompile(`"number":"[^"]*"|"total":"[^"]*"|"due_on":"[^"]*"`)
	want := append(totals.FindAllString(lost.Write(invoice.Request{What: invoice.WhatInvoices}), -1),
		`"number":"INV-000010"`, `"due_on":""`, `"total":"0.00"`, `"number":"INV-000011"`, `"due_on":""`, `"total":"9.68"`)
	if diff := cmp.Diff(want, totals.FindAllString(w.Write(invoice.Request{What: invoice.WhatInvoices}), -1)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func FuzzParseUBL(f *testing.F) {
	for _, d := range everyKind(f).Documents()[4:6] {
		f.Add(d.UBL())
		f.Add(d.UBL()[:2000])
	}
	f.Fuzz(func(t *testing.T, file []byte) {
		if i, err := invoice.ParseUBL(file); err == nil && (registry.InvoiceSequence(i.GetNumber()) == 0 || !bytes.Contains(file, []byte("</"))) {
			t.Errorf("accepted as %v", i)
		}
	})
}

// TestStoryUBLIsValid needs the schemas of UBL 2.1 and the validation stylesheet of EN 16931 where
// `make ubl-rules` puts them, or in the directory that CADASTRE_TEST_UBL names, with xmllint and Saxon.
func TestStoryUBLIsValid(t *testing.T) {
	const saxon = "/usr/share/java/Saxon-HE.jar"
	artefacts := os.Getenv("CADASTRE_TEST_UBL")
	if artefacts == "" {
		artefacts = "../../bin/ubl-rules/facturx/xsd_and_schematron/ubl-2.1"
	}
	for _, path := range []string{saxon, artefacts} {
		if _, err := os.Stat(path); err != nil {
			t.Skip("SKIPPED: needs make ubl-rules, and Saxon (Debian: libsaxonhe-java and default-jre-headless)")
		}
	}
	in, out, documents := t.TempDir(), t.TempDir(), everyKind(t).Documents()
	for _, d := range newRandomBooks(t, 0).Documents() {
		d.Invoice.Number = "R" + d.Invoice.Number
		documents = append(documents, d)
	}
	for _, d := range documents {
		path, schema := filepath.Join(in, d.Invoice.Number+".xml"), map[bool]string{false: "Invoice", true: "CreditNote"}[d.IsCreditNote()]
		logtest.Check(t, os.WriteFile(path, d.UBL(), 0o600))
		if text, err := exec.Command("xmllint", "--noout", "--nonet", "--schema", filepath.Join(artefacts, "maindoc", "UBL-"+schema+"-2.1.xsd"), path).CombinedOutput(); err != nil {
			t.Errorf("%v: %s", err, text)
		}
	}
	wrong := *documents[0] // shows that the rules are applied
	wrong.Invoice.Tax = "99.00"
	logtest.Check(t, os.WriteFile(filepath.Join(in, "wrong.xml"), wrong.UBL(), 0o600))
	text, err := exec.Command("java", "-XX:TieredStopAtLevel=1", "-cp", saxon, "net.sf.saxon.Transform", "-s:"+in, "-o:"+out, "-xsl:"+filepath.Join(artefacts, "EN16931-UBL-validation.xslt")).CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, text)
	}
	failures := func(name string) string {
		report, err := os.ReadFile(filepath.Join(out, name+".xml"))
		logtest.Check(t, err)
		return strings.Join(regexp.MustCompile(`<svrl:text>\[[^<]*`).FindAllString(string(report), -1), "\n")
	}
	for _, d := range documents {
		if found := failures(d.Invoice.Number); found != "" {
			t.Errorf("%s:\n%s", d.Invoice.Number, found)
		}
	}
	if !strings.Contains(failures("wrong"), "BR-CO-17") {
		t.Error("a wrong tax amount passes")
	}
}
