package fsm_test

import (
	"fmt"
	"slices"
	"testing"

	"cadastre/fsm"
	"cadastre/fsm/privacy"
	"cadastre/registry"
	"cadastre/store"
)

// requireLeft checks what the erasure of Jane says that it has left.
func (w *world) requireLeft(want ...string) {
	w.t.Helper()
	roid := w.roidOf("jane")
	w.view(func(tx *store.ReadTx) {
		if left := tx.LeftOf(roid); !slices.Equal(left, want) {
			w.t.Errorf("the erasure has left %q, want %q", left, want)
		}
	})
}

// newComplaintWorld has an open case about another's name, whose texts quote Jane.
func newComplaintWorld(t *testing.T) *world {
	w := newJaneWorld(t, registry.MaxFeatureLevel, `@tld.json`)
	w.must(`reg-b domain_create {"name": "other.example", "registrant": "c-two"}`)
	w.because("complaint of Mrkfirst Mrklast", "operator", "case_open", `{"id": "C-1", "type": "abuse", "names": ["other.example"]}`)
	w.addNote("other.example", "Mrkfirst Mrklast, 1 Mrkstreet, mrkmail@host.test, lost money")
	w.passDays(1)
	return w
}

func TestWhatACaseKeepsIsErasedWhenItCloses(t *testing.T) {
	for name, erase := range map[string]func(*world){
		"ordered": func(w *world) { w.erase("jane") },
		"repeated by a restore": func(w *world) {
			lost := newComplaintWorld(t)
			lost.must(`operator! case_close {"id": "C-1"}`)
			lost.erase("jane")
			w.repeatErasuresOf(lost)
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newComplaintWorld(t)
			erase(w)
			w.requireRowWith("complaint of mrkfirst mrklast", "mrkmail@host.test, lost money")
			w.requireNoRowWith("mrkcity", "90807060") // which the case does not quote
			w.requireLeft("case C-1")
			w.passDays(30)
			// The tick shares the entry of the closing, whose own reason is not written yet.
			closing := w.command("operator", "case_close", `{"id": "C-1"}`)
			closing.Reason = "settled with Mrkfirst Mrklast"
			w.apply(closing, w.command("system", "tick", "{}"))
			w.tickAll()
			w.requireNoRowWith("mrk")
			w.requireRowWith("complaint of [erased]", "settled with [erased]", "lost money")
			w.requireLeft()
			w.requireSound()
		})
	}
}

// Each note is known to be hers only by the address, which both of her contacts have.
func TestKeptTextsLoseTheValuesOfAllHerContacts(t *testing.T) {
	w := newComplaintWorld(t)
	w.must(`reg-b contact_create {"id": "married", "postal": [{"type": "int", "name": "Mrkfirst Mrkwed", "city": "C", "country_code": "CH"}], "email": "mrkmail@host.test"}`)
	w.addNote("other.example", "Ms Mrkwed wrote from mrkmail@host.test")
	w.addNote("other.example", "Ms Mrklast wrote from mrkmail@host.test")
	w.passDays(1)
	confirmed := func(id registry.ContactID) (text string) {
		roid := w.roidOf(id)
		w.view(func(tx *store.ReadTx) {
			text = fmt.Sprintf(`{"roid": %q, "last_index": %d, "is_whole": true}`, roid, tx.LastVersionOf(roid).Index)
		})
		return text
	}
	w.must(`operator! contact_erase {"id": "jane", "contacts": [` + confirmed("jane") + `, ` + confirmed("married") + `]}`)
	w.tickAll()
	w.requireRowWith("ms mrkwed wrote", "ms mrklast wrote")
	w.must(`operator! case_close {"id": "C-1"}`)
	w.tickAll()
	w.requireNoRowWith("mrk")
	w.requireSound()
}

func TestKeptTextsWaitForTheLastCase(t *testing.T) {
	w := newComplaintWorld(t)
	w.erase("jane")
	w.passDays(1)
	w.addNote("unrelated.example", "Mrkfirst Mrklast has written again")
	w.must(`operator! case_open {"id": "C-2", "type": "court", "names": ["other.example"], "secret": true}`)
	w.must(`operator! case_close {"id": "C-1"}`)
	w.tickAll()
	w.requireNoRowWith("complaint of mrk")
	w.requireRowWith("mrkmail@host.test, lost money")
	w.requireLeft("a secret case")

	w.must(`operator! case_release {"id": "C-2", "names": ["other.example"]}`)
	w.must(`operator! case_close {"id": "C-2"}`)
	w.tickAll()
	if rows := w.rowsWith("mrk"); len(rows) != len(w.rowsWith("mrkfirst mrklast has written again")) || len(rows) == 0 {
		t.Errorf("only the later note, which no case has kept, must quote her: %q", rows)
	}
	w.requireLeft()
	w.requireSound()
}

// TestErasureInTheBooks also erases rows of level 6 while their index is still being filled.
func TestErasureInTheBooks(t *testing.T) {
	for _, level := range []uint32{6, registry.MaxFeatureLevel} {
		t.Run(fmt.Sprint("booked at level ", level), func(t *testing.T) {
			w := newJaneWorld(t, level, `@tld.json`)
			w.must(billingSettings + `}`)
			w.must(`operator registrar_update {"id": "reg-a", "billing": {"party": {"country": "NL"}}}`)
			w.must(`operator registrar_create {"id": "nic", "roid": "RN", "currency": "EUR", "tlds": ["example"], "house": true}`)
			book := func(registrar, kind, what string) {
				w.must(fmt.Sprintf(`operator billing_book {"registrar": %q, "kind": %q, "amount_minor": 500, "text": "%s Mrkfirst Mrklast"}`, registrar, kind, what))
			}
			book("nic", "credit", "closed refund to")
			book("reg-a", "fee", "invoiced lock for")
			w.closeMonth("2000-01")
			book("nic", "payment", "paid by")
			book("reg-a", "credit", "open refund to")
			w.must(fmt.Sprintf(`operator feature_level_raise {"level": %d}`, registry.MaxFeatureLevel))
			roid, exported := w.roidOf("jane"), 0
			w.view(func(tx *store.ReadTx) {
				privacy.EachQuote(fsm.Rules(), tx, roid, noOtherContact, func(q *store.Quote) bool {
					if q.Kind == store.QuoteBooking {
						exported++
					}
					return true
				})
			})
			if exported != 4 {
				t.Errorf("the export has %d of the four bookings", exported)
			}
			w.erase("jane")
			w.requireNoRowWith("refund to mrk", "paid by mrk", "invoiced lock for [erased]")
			w.requireRowWith("closed refund to [erased]", "open refund to [erased]", "paid by [erased]", "invoiced lock for mrkfirst mrklast")
			w.requireLeft("invoice " + w.invoices()[0].Number)
			w.closeMonth("2000-02")
			w.requireSound()
		})
	}
}

func TestErasureOfAGrantAndOfAProposedBooking(t *testing.T) {
	w := newJaneWorld(t, registry.MaxFeatureLevel, `@tld.json`)
	w.must(fmt.Sprintf(`operator! disclosure_grant {"id": "police-1", "requester": "police", "purpose": "inquiry about Mrkfirst Mrklast", "expires_at_ms": %d,
		"certificate_sha256": "BwcHBwcHBwcHBwcHBwcHBwcHBwcHBwcHBwcHBwcHBwc="}`, w.now.AddDate(0, 0, 30).UnixMilli()))
	w.must(fmt.Sprintf(`operator approval_rules {"groups": [%d]}`, registry.ApproveMoney))
	w.run(`operator! billing_book {"registrar": "reg-a", "kind": "credit", "amount_minor": 900000, "text": "proposed for mrkmail@host.test"}`)
	w.requireRowWith("proposed for mrkmail")
	w.erase("jane")
	w.requireNoRowWith("mrk")
	w.requireRowWith("inquiry about [erased]", "proposed for [erased]")
	w.requireSound()
}
