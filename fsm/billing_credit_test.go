package fsm_test

import (
	"fmt"
	"testing"

	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

const creditFirst = `operator billing_book {"registrar": "reg-a", "kind": "credit", "invoice": "2000-000001", "text": "wrong"`

func TestRefundedInvoiceCannotBeCreditedAgain(t *testing.T) {
	for _, invoicedAt := range []uint32{6, registry.MaxFeatureLevel} {
		for _, settings := range []string{`}`, `, "no_invoices": true}`} {
			w := taxWorld(newWorldAt(t, invoicedAt))
			w.must(createFor("one", 1))
			w.must(createFor("two", 2))
			w.closeMonth("2000-01")
			w.must(fmt.Sprintf(`operator feature_level_raise {"level": %d}`, registry.MaxFeatureLevel))
			w.must(deleteOf("two"))
			w.must(billingSettings + settings)
			w.closeMonth("2000-02")
			w.must(billingSettings + `}`)
			w.wantAnswer(creditFirst+`, "amount_minor": 1002}`, "at most 10.01 EUR")
			w.must(creditFirst + `}`)
			w.wantAnswer(creditFirst+`}`, "at most 0.00 EUR")
			w.wantAnswer(`show balance reg-a`, "121.00")
			w.checkInvariants()
		}
	}
}

func TestRefundOfACreditedSaleReturnsNoTaxAgain(t *testing.T) {
	for credited, want := range map[int]string{1001: "131.01", 400: "125.00"} {
		w := taxWorld(newWorld(t))
		w.must(createFor("one", 1))
		w.closeMonth("2000-01")
		w.must(creditFirst + fmt.Sprintf(`, "amount_minor": %d}`, credited))
		w.must(deleteOf("one"))
		w.closeMonth("2000-02")
		w.wantAnswer(`show balance reg-a`, want)
		w.checkInvariants()
	}
}

func TestRefundFromBeforeTheFirstSettingsHidesNoTax(t *testing.T) {
	w := newWorld(t)
	w.must(`operator tld_put @tld.json`)
	w.must(`operator registrar_create {"id": "reg-a", "roid": "RA", "currency": "EUR", "tlds": ["example"], "opening_deposit_minor": 12100}`)
	w.must(`reg-a contact_create @contact.json`)
	w.must(createFor("one", 2))
	w.must(billingSettings + `}`)
	w.must(deleteOf("one"))
	w.must(`operator billing_book {"registrar": "reg-a", "kind": "fee", "amount_minor": 1000, "text": "lock"}`)
	w.view(func(tx *store.ReadTx) {
		registrar, _ := tx.Registrar("reg-a")
		if _, tax := tx.Spendable(registrar, registrar.Accounts()[0], money.Amount{}); tax.Minor() != 210 {
			t.Errorf("%d of tax have accrued", tax.Minor())
		}
	})
}

func TestLowBalanceCountsTheTax(t *testing.T) {
	w := taxWorld(newWorld(t))
	w.must(`operator registrar_update {"id": "reg-a", "low_balance_minor": 2000}`)
	w.must(createFor("one", 9)) // leaves 30.91, of which 18.92 are for tax
	w.closeMonth("2000-01")
	w.view(func(tx *store.ReadTx) {
		if count := tx.PollQueue("reg-a").Count; count != 1 {
			t.Errorf("%d messages after the closing", count)
		}
	})
	w.must(`operator registrar_update {"id": "reg-a", "deposit_minor": 1901}`)
	w.must(createFor("two", 1)) // leaves 20.99, of which 2.10 are for tax
	w.view(func(tx *store.ReadTx) {
		if count := tx.PollQueue("reg-a").Count; count != 2 {
			t.Errorf("%d messages after the next sale", count)
		}
	})
}

func TestOlderClientRemovesNoNewerSetting(t *testing.T) {
	const change, details = `"tax_changes": [{"from": "2000-03-01", "tax": {"category": "Z"}}]`, `operator registrar_update {"id": "reg-a", "billing": {%s}}`
	w := taxWorld(newWorld(t))
	for _, newer := range []string{change, `"count_tax_from": "2000-05"`, `"tax_currency": "EUR"`, `"time_zone": "Asia/Tokyo", "offsets": [{"seconds": 32400}]`} {
		w.must(billingSettings + ", " + newer + "}")
		w.wantAnswer(billingSettings+"}", "an older client")
		w.must(billingSettings + `, "removes_omitted": true}`)
	}
	for given, want := range map[string]int{`"terms_days": 3`: 1, `"removes_tax_changes": true`: 0} {
		w.must(fmt.Sprintf(details, change))
		w.must(fmt.Sprintf(details, given))
		w.view(func(tx *store.ReadTx) {
			if registrar, _ := tx.Registrar("reg-a"); len(registrar.TaxChanges()) != want {
				t.Errorf("after %s the changes are %v", given, registrar.TaxChanges())
			}
		})
	}
}

func TestReservationFromBeforeTheFirstSettingsHidesNoTax(t *testing.T) {
	s := newScenario(t, reviewsSlowly)
	s.register("early.example")
	s.do("%s}", billingSettings)
	s.do(`as-bob approval_decide {"number": 1}`)
	before := s.balance("reg-a")
	s.register("late.example")
	reserved := before - s.balance("reg-a")
	s.view(func(tx *store.ReadTx) {
		registrar, _ := tx.Registrar("reg-a")
		if _, tax := tx.Spendable(registrar, registrar.Accounts()[0], money.Amount{}); tax.IsZero() || tax.Minor() != reserved*21/100 {
			t.Errorf("%d of tax have accrued on %d", tax.Minor(), reserved)
		}
	})
}
