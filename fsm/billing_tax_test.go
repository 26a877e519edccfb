package fsm_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// taxWorld has a TLD whose names cost 10.01 and can be given back for 30 days, settings with 21
// percent, and reg-a with 121.00 and no credit. It is 20 January 2000.
func taxWorld(w *world) *world {
	w.now = time.Date(2000, 1, 20, 0, 0, 0, 0, time.UTC)
	tld := w.command("operator", "tld_put", w.fileWith("tld.json"))
	policy := tld.GetTldPut().GetPolicy()
	policy.CreatePriceMinor, policy.AddGraceDays = 1001, 30
	if result := w.apply(tld); !registry.Code(result.GetCode()).IsSuccess() {
		w.t.Fatal(result)
	}
	w.must(billingSettings + `}`)
	w.must(`operator registrar_create {"id": "reg-a", "roid": "RA", "currency": "EUR", "tlds": ["example"], "opening_deposit_minor": 12100,
		"public": {"country_code": "NL"}}`)
	w.must(`reg-a contact_create @contact.json`)
	return w
}

func createFor(name string, years int) string {
	return fmt.Sprintf(`reg-a domain_create {"name": "%s.example", "registrant": "c-one", "period_years": %d}`, name, years)
}

func deleteOf(name string) string { return `reg-a domain_delete {"name": "` + name + `.example"}` }

const toReverseCharge = `operator registrar_update {"id": "reg-a",
	"billing": {"party": {"country": "DE", "tax_number": "DE123456789"}, "tax": {"category": "AE"}}}`

func TestRefundTakesBackTheTaxOfItsInvoice(t *testing.T) {
	for _, invoicedAt := range []uint32{6, registry.MaxFeatureLevel} {
		w := taxWorld(newWorldAt(t, invoicedAt))
		w.must(createFor("one", 9))
		w.closeMonth("2000-01")
		w.must(fmt.Sprintf(`operator feature_level_raise {"level": %d}`, registry.MaxFeatureLevel))
		w.must(toReverseCharge)
		w.must(deleteOf("one"))
		w.must(createFor("two", 1))
		w.closeMonth("2000-02")
		w.wantInvoices("2000-000001 reg-a 9009 1892 0", "2000-000002 reg-a -9009 -1892 0", "2000-000003 reg-a 1001 0 0")
		if note := w.invoices()[1]; note.Undoes != "2000-000001" || note.Details.Party.Country != "NL" {
			t.Errorf("the credit note is %+v", note)
		}
		w.wantAnswer(`show balance reg-a`, "110.99")
		w.checkInvariants()
	}
}

func TestTaxComesBackWhollyInWhateverParts(t *testing.T) {
	w := taxWorld(newWorld(t))
	w.must(createFor("one", 1))
	for range 2 {
		w.must(`operator billing_book {"registrar": "reg-a", "kind": "fee", "amount_minor": 1001, "text": "lock"}`) // rows 3 and 4
	}
	w.closeMonth("2000-01") // 21 percent of 30.03 is 6.3063, and of each part 2.1021
	w.must(deleteOf("one"))
	w.closeMonth("2000-02")
	w.must(`operator billing_book {"registrar": "reg-a", "kind": "reversal", "undoes": 3, "text": "wrong"}`)
	w.closeMonth("2000-03")
	w.must(`operator billing_book {"registrar": "reg-a", "kind": "credit", "invoice": "2000-000001", "amount_minor": 1001, "text": "wrong"}`)
	w.wantInvoices("2000-000001 reg-a 3003 631 0", "2000-000002 reg-a -1001 -211 0", "2000-000003 reg-a -1001 -210 0", "2000-000004 reg-a -1001 -210 0")
	w.wantAnswer(`show balance reg-a`, "121.00")
	w.checkInvariants()
}

func TestRateHoldsFromItsDay(t *testing.T) {
	const change = `, "tax_changes": [{"from": "%s", "tax": {"category": "S", "rate": 1000}}]}`
	w := taxWorld(newWorld(t))
	w.must(createFor("one", 1))
	w.now = time.Date(2000, 1, 25, 0, 0, 0, 0, time.UTC)
	w.must(createFor("two", 2))
	w.must(billingSettings + fmt.Sprintf(change, "2000-01-25"))
	w.closeMonth("2000-01") // 2.10 on 10.01, and 2.00 on 20.02
	w.wantAnswer(billingSettings+fmt.Sprintf(change, "2000-01-26"), "2000-01 is closed")
	w.must(billingSettings + `, "removes_omitted": true}`)
	w.must(deleteOf("two"))
	w.closeMonth("2000-02")
	w.wantInvoices("2000-000001 reg-a 3003 410 0", "2000-000002 reg-a -2002 -200 0")
	w.checkInvariants()
}

func TestCreditIsSpreadOverTheRates(t *testing.T) {
	const credit = `operator billing_book {"registrar": "reg-a", "kind": "credit", "invoice": "2000-000001", "text": "outage"`
	w := taxWorld(newWorld(t))
	w.must(billingSettings + `, "tax_changes": [{"from": "2000-01-21", "tax": {"category": "Z"}}]}`)
	w.must(createFor("one", 1))
	w.now = w.now.AddDate(0, 0, 1)
	w.must(createFor("two", 3))
	w.closeMonth("2000-01")
	w.must(credit + `, "amount_minor": 400}`) // a quarter of it at 21 percent
	w.must(credit + `}`)
	w.wantInvoices("2000-000001 reg-a 4004 210 0", "2000-000002 reg-a -400 -21 0", "2000-000003 reg-a -3604 -189 0")
	w.checkInvariants()
}

func TestRefundOfWhatWasNeverInvoicedHasNoTax(t *testing.T) {
	w := taxWorld(newWorld(t))
	w.must(createFor("one", 1))
	w.now = time.Date(2000, 2, 2, 0, 0, 0, 0, time.UTC)
	w.must(deleteOf("one"))
	w.now = time.Date(2000, 3, 1, 0, 0, 0, 0, time.UTC)
	w.must(`operator billing_close {"month": "2000-02", "earlier_invoiced_elsewhere": true}`)
	w.tickAll()
	w.wantInvoices()
	w.wantAnswer(`show balance reg-a`, "121.00")
	w.checkInvariants()
}

func TestReverseChargeWaitsForTheTaxNumber(t *testing.T) {
	w := taxWorld(newWorld(t))
	w.must(strings.Replace(toReverseCharge, `"tax_number": "DE123456789"`, `"registration_number": "HRB 12345"`, 1))
	w.must(createFor("one", 1))
	w.closeMonth("2000-01")
	w.wantInvoices()
	w.must(toReverseCharge)
	w.tickAll()
	w.wantInvoices("2000-000001 reg-a 1001 0 0")
	w.checkInvariants()
}

func TestPrepaidAccountKeepsItsTax(t *testing.T) {
	for _, settings := range []string{`}`, `, "no_invoices": true}`} {
		w := taxWorld(newWorld(t))
		w.must(billingSettings + settings)
		w.wantAnswer(createFor("one", 10), "and 21.02 EUR of tax") // 100.10 and its tax are 121.12
		w.must(createFor("one", 9))
		w.wantAnswer(createFor("two", 1), "do not cover")
		w.must(deleteOf("one"))
		w.must(createFor("two", 9))
		w.now = registry.MonthOf(w.now).End()
		w.wantAnswer(createFor("three", 1), "do not cover") // January is over, and its tax not yet taken
		w.closeMonth("2000-01")
		w.wantAnswer(`show balance reg-a`, "11.99")
		w.must(`operator registrar_update {"id": "reg-a", "deposit_minor": 12}`)
		w.must(createFor("three", 1))
		w.must(deleteOf("two"))
		w.closeMonth("2000-02")
		w.wantAnswer(`show balance reg-a`, "109.01")
		w.checkInvariants()
	}
}

func TestExistingRegistryChoosesWhenTaxCounts(t *testing.T) {
	w := taxWorld(newWorldAt(t, 6))
	w.must(fmt.Sprintf(`operator feature_level_raise {"level": %d}`, registry.MaxFeatureLevel))
	w.must(billingSettings + `, "no_invoices": true}`)
	w.must(createFor("one", 10))
	w.must(billingSettings + `, "no_invoices": true, "count_tax_from": "2000-02"}`)
	w.must(createFor("two", 1))
	w.closeMonth("2000-01")
	w.wantAnswer(`show balance reg-a`, "10.89")
	w.wantAnswer(createFor("three", 1), "and 2.10 EUR of tax")
	w.must(deleteOf("one")) // no tax was taken for it
	w.must(createFor("three", 1))
	w.closeMonth("2000-02")
	w.wantAnswer(`show balance reg-a`, "98.88")
	w.checkInvariants()
}

func TestTaxOfManyOpenMonthsCounts(t *testing.T) {
	w := taxWorld(newWorld(t))
	for range 20 {
		w.must(`operator billing_book {"registrar": "reg-a", "kind": "fee", "amount_minor": 100, "text": "lock"}`)
		w.now = w.now.AddDate(0, 1, 0)
	}
	w.view(func(tx *store.ReadTx) {
		registrar, _ := tx.Registrar("reg-a")
		if spendable, tax := tx.Spendable(registrar, registrar.Accounts()[0], money.Amount{}); spendable.Minor() != 12100-2420 || tax.Minor() != 420 {
			t.Errorf("%d can be spent, and %d of tax have accrued", spendable.Minor(), tax.Minor())
		}
	})
}

func TestInvoiceAsksOnlyForWhatHasNotArrived(t *testing.T) {
	w := taxWorld(newWorld(t))
	w.must(`operator billing_book {"registrar": "reg-a", "kind": "fee", "amount_minor": 20000, "text": "accreditation"}`)
	w.now = time.Date(2000, 2, 3, 0, 0, 0, 0, time.UTC)
	for range 300 { // more than one step reads
		w.must(`operator registrar_update {"id": "reg-a", "deposit_minor": 10}`)
	}
	w.must(`operator registrar_update {"id": "reg-a", "deposit_minor": -100}`)
	w.closeMonth("2000-01")
	w.wantInvoices("2000-000001 reg-a 20000 4200 9200")
	w.checkInvariants()
}

func TestTaxSettingsAreChecked(t *testing.T) {
	const rates = `"tax_currency": "EUR", "exchange_rates": [{"month": "2000-01", "currency": "USD", "rate": `
	w := taxWorld(newWorld(t))
	for given, want := range map[string]string{
		`"tax_changes": [{"from": "2000-02-30", "tax": {"category": "Z"}}]`:             "written as 2027-07-01",
		`"tax_changes": [{"from": "2000-02-01"}]`:                                       "give the tax category",
		`"tax_changes": [{"from": "2000-02-01", "tax": {"category": "S"}}]`:             "needs a rate",
		`"count_tax_from": "soon"`:                                                      "written as 2027-03",
		`"tax_currency": "EUO"`:                                                         "ISO 4217",
		rates + `"0,92"}]`:                                                              "such as 0.9213",
		rates + `"0.0"}]`:                                                               "above 0",
		rates + `"1"}, {"month": "2000-01", "currency": "USD", "rate": "2"}]`:           "one rate for each month",
		`"tax_changes": [{"from": "2000-06-01", "tax": {"category": "S", "rate": 21}}]`: "below 0.5 percent",
	} {
		w.wantAnswer(billingSettings+", "+given+"}", want)
	}
}
