package fsm_test

import (
	"encoding/base64"
	"fmt"
	"strings"
	"testing"

	"cadastre/fsm"
	"cadastre/fsm/privacy"
	"cadastre/registry"
	"cadastre/store"
)

// TestErasureLeavesOtherHoldersOfTheID erases the second of three contacts with one id and one city.
func TestErasureLeavesOtherHoldersOfTheID(t *testing.T) {
	w := newJaneWorld(t, registry.MaxFeatureLevel, `@tld.json`)
	w.must(`reg-a domain_create {"name": "old.example", "registrant": "jane"}`)
	w.must(`reg-a domain_create {"name": "both.example", "registrant": "jane"}`)
	useOnce := func(name, text string) {
		for _, id := range []string{"cust", "jane"} {
			w.passDays(1)
			w.must(fmt.Sprintf(`reg-a domain_update {"name": %q, "registrant": %q}`, name, id))
		}
		w.addNote(name, text)
	}
	var roids []registry.ROID
	for i, name := range []string{"Early", "Middle", "Late"} {
		w.passDays(1)
		w.createNamedContact("reg-a", "cust", name, "")
		w.view(func(tx *store.ReadTx) { roids = tx.ROIDsOf(registry.KindContact, "cust") })
		w.addNote("cust", name+" lives in Bern")
		w.addNote(string(roids[i]), name+" works in Bern")
		useOnce("both.example", name+" called")
		if i < 2 {
			w.must(`reg-a contact_delete {"id": "cust"}`)
		}
	}
	useOnce("old.example", "Late has left Bern")
	w.view(func(tx *store.ReadTx) {
		privacy.EachQuote(fsm.Rules(), tx, roids[1], noOtherContact, func(q *store.Quote) bool {
			if !strings.HasPrefix(q.Texts[0], "Middle") {
				t.Errorf("the export has %q", q.Texts)
			}
			return true
		})
	})
	w.erase(string(roids[1]))
	w.requireNoRowWith("Middle")
	w.requireRowWith("Early lives in Bern", "Early works in Bern", "Late lives in Bern", "Late works in Bern", "Late has left Bern")
	w.erase(string(roids[0]))
	w.requireRefusal(`operator! contact_erase {"id": "cust"}`, "3 contacts have had this id")
	w.requireRefusal(`operator! contact_erase {"id": "cust", "former": true}`, "3 contacts have had this id")
	w.requireSound()
}

func TestRestoreErasesTheApplicationOfAnErasedContact(t *testing.T) {
	const settings = `, "portal_enabled": true, "portal_applications": true, "portal_payment": "By bank transfer."`
	for _, days := range []int{1, 40} { // the request is forgotten after 30
		lost, restored := verifyingWorld(t, settings), verifyingWorld(t, settings)
		for _, w := range []*world{lost, restored} {
			w.must(`operator registrar_create {"id": "nic", "roid": "RN", "currency": "EUR", "tlds": ["example"], "house": true, "opening_deposit_minor": 100000}`)
			w.must(`system portal_request {"id": "K7M2QX9ABC", "kind": "application", "language": "en", "name": "wish.example", "address": "secretword@mail.test",
				"holder": {"postal": {"type": "int", "name": "Secretword", "city": "Bern", "country_code": "CH"}}}`)
		}
		lost.must(fmt.Sprintf(`system mail_step {"step": "BEGIN", "notices": [{"recipient": "request:K7M2QX9ABC", "kind": "apply", "queued_at_ms": %d,
			"link_sha256": %q}]}`, lost.now.UnixMilli(), base64.StdEncoding.EncodeToString(registry.LinkHash("secret", "secretword@mail.test"))))
		lost.must(`system portal_confirm {"id": "K7M2QX9ABC", "secret": "secret"}`)
		lost.must(`operator! portal_decide {"id": "K7M2QX9ABC", "decision": "APPROVE"}`)
		lost.must(`operator! domain_server_delete {"name": "wish.example", "now": true}`)
		lost.passDays(days)
		lost.erase("wk7m2qx9abc")
		restored.repeatErasuresOf(lost)
		restored.requireNoRowWith("secretword")
		restored.requireSound()
	}
}

func TestRestoreErasesEveryApplicationThatLedToAContact(t *testing.T) {
	const settings = `, "portal_enabled": true, "portal_applications": true, "portal_payment": "By bank transfer."`
	const first, second = "K7M2QX9ABC", "K7M2QX9ABD"
	apply := func(w *world, id string) {
		w.must(fmt.Sprintf(`system portal_request {"id": %q, "kind": "application", "language": "en", "name": "%s.example", "address": "secretword@mail.test",
			"holder": {"postal": {"type": "int", "name": "Secretword", "city": "Bern", "country_code": "CH"}}}`, id, strings.ToLower(id)))
	}
	lost, restored := verifyingWorld(t, settings), verifyingWorld(t, settings)
	for _, w := range []*world{lost, restored} {
		w.must(`operator registrar_create {"id": "nic", "roid": "RN", "currency": "EUR", "tlds": ["example"], "house": true, "opening_deposit_minor": 100000}`)
		w.createNamedContact("reg-a", "wk7m2qx9abc", "Somebody Else", "") // so that the applicant's id gets a suffix
		w.tickAll()
		apply(w, first)
		apply(w, second)
	}
	for _, id := range []string{first, second} { // the second one finds her contact
		lost.must(fmt.Sprintf(`system mail_step {"step": "BEGIN", "notices": [{"recipient": "request:%s", "kind": "apply", "queued_at_ms": %d,
			"link_sha256": %q}]}`, id, lost.now.UnixMilli(), base64.StdEncoding.EncodeToString(registry.LinkHash("secret", "secretword@mail.test"))))
		lost.must(fmt.Sprintf(`system portal_confirm {"id": %q, "secret": "secret"}`, id))
		lost.must(fmt.Sprintf(`operator! portal_decide {"id": %q, "decision": "APPROVE"}`, id))
		lost.must(fmt.Sprintf(`operator! domain_server_delete {"name": "%s.example", "now": true}`, strings.ToLower(id)))
	}
	lost.passDays(40)
	lost.erase("wk7m2qx9abc-2")
	lost.requireNoRowWith("secretword")
	restored.repeatErasuresOf(lost)
	restored.requireNoRowWith("secretword")
	restored.requireRowWith("Somebody Else")
	restored.requireSound()
}
