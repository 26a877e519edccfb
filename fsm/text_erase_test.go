package fsm_test

import (
	"fmt"
	"testing"

	"cadastre/fsm/fsmpb"
	"cadastre/fsm/privacy"
	"cadastre/registry"
	"cadastre/store"
)

// reasonToErase returns the body of the command that erases the reason which a result's command gave for one.example.
func (w *world) reasonToErase(result *fsmpb.Result) string {
	var roid registry.ROID
	w.view(func(tx *store.ReadTx) { roid = tx.ROIDsOf(registry.KindDomain, "one.example")[0] })
	return fmt.Sprintf(`{"subject": %q, "index": %d, "in_entry": %d}`, roid, result.GetIndex(), result.GetPosition())
}

func TestEraseOneNote(t *testing.T) {
	w := verifyingWorld(t, "")
	w.addNote("one.example", "she is ill")
	w.addNote("one.example", "she has paid")
	const erase = ` text_erase {"subject": "one.example", "note": 1}`
	w.requireRefusal("operator"+erase, "say why")
	w.requireRefusal("reg-a!"+erase, "may not send")
	w.requireRefusal(`operator! text_erase {"subject": "one.example"}`, "either")
	w.requireRefusal(`operator! text_erase {"subject": "other.example", "note": 1}`, "no such note")
	w.must(`operator! case_open {"id": "C-1", "type": "udrp", "names": ["one.example"]}`)
	w.requireRefusal("operator!"+erase, "evidence in the case C-1")
	w.must(`operator! case_close {"id": "C-1"}`)
	w.must(`operator approval_rules {"groups": [3]}`)
	proposal := w.because("asked", "operator", "text_erase", `{"subject": "one.example", "note": 1}`).GetProposal()
	w.requireRowWith("she is ill")
	w.must(fmt.Sprintf(`as-ann approval_decide {"number": %d, "approve": true}`, proposal))
	w.requireNoRowWith("she is ill")
	w.requireRowWith("she has paid")
	w.must(`operator approval_rules {}`)
	w.requireRefusal("operator!"+erase, "erased already")
	w.requireSound()
}

func TestStaffOfOneTLDEraseNoText(t *testing.T) {
	w := verifyingWorld(t, "")
	w.addNote("one.example", "she is ill")
	w.must(fmt.Sprintf(`operator person_set {"name": "sue", "roles": [%d], "tlds": ["example"]}`, registry.SupportRole))
	w.requireRefusal(`as-sue! text_erase {"subject": "one.example", "note": 1}`, "affects more than that")
}

func TestEraseTheReasonOfACase(t *testing.T) {
	w := verifyingWorld(t, "")
	opened := w.because("she is ill", "operator", "case_open", `{"id": "C-1", "type": "udrp", "names": ["one.example"]}`)
	w.because("by order", "operator", "case_act", `{"id": "C-1", "lock": true}`)
	erase := fmt.Sprintf(`operator! text_erase {"subject": "case/C-1", "index": %d}`, opened.GetIndex())
	w.requireRefusal(erase, "evidence in the case C-1")
	w.must(`operator! case_close {"id": "C-1"}`)
	w.must(erase)
	w.requireNoRowWith("she is ill")
	w.requireRowWith("by order")
	w.requireSound()
}

func TestReasonGivenForAnOpenCaseStays(t *testing.T) {
	w := verifyingWorld(t, "")
	w.must(`operator! case_open {"id": "C-1", "type": "court", "names": ["other.example"]}`)
	held := w.because("by order", "operator", "domain_server_update", `{"name": "one.example", "add_statuses": ["serverHold"], "case": {"id": "C-1"}}`)
	erase := "operator! text_erase " + w.reasonToErase(held)
	w.requireRefusal(erase, "evidence in the case C-1")
	w.must(`operator! case_close {"id": "C-1"}`)
	w.must(erase)
	w.requireRefusal(erase, "erased already")
	w.requireSound()
}

func TestNoteOnTheHolderOfANameInACaseStays(t *testing.T) {
	w := newCopiedWorld(t)
	subjects := []string{"jane", string(w.roidOf("jane"))}
	w.must(`operator! case_open {"id": "C-1", "type": "court", "secret": true, "names": ["one.example"]}`)
	for i, subject := range subjects {
		w.addNote(subject, "the passport is forged")
		w.requireRefusal(fmt.Sprintf(`operator! text_erase {"subject": %q, "note": %d}`, subject, i+1), "evidence in a secret case")
	}
	w.must(`operator! case_close {"id": "C-1"}`)
	for i, subject := range subjects {
		w.must(fmt.Sprintf(`operator! text_erase {"subject": %q, "note": %d}`, subject, i+1))
	}
	w.requireNoRowWith("forged")
}

func TestRepeatedErasureLeavesALaterNoteOfTheNumber(t *testing.T) {
	lost, restored := verifyingWorld(t, ""), verifyingWorld(t, "")
	lost.addNote("one.example", "she is ill")
	lost.must(`operator! text_erase {"subject": "one.example", "note": 1}`)
	restored.passDays(1)
	restored.addNote("one.example", "she has paid")
	restored.repeatErasuresOf(lost)
	restored.requireRowWith("she has paid")
	restored.requireSound()
}

func TestReasonEraseReadsAnSvTRID(t *testing.T) {
	if c, err := privacy.ReasonErase("D1-EX", "2-1534-7"); err != nil || c.GetIndex() != 1534 || c.GetInEntry() != 7 {
		t.Errorf("%v, %v", c, err)
	}
	for _, wrong := range []string{"", "17", "2-1534", "2-1534-7x"} {
		if _, err := privacy.ReasonErase("D1-EX", wrong); err == nil {
			t.Errorf("%q is taken for an svTRID", wrong)
		}
	}
}

func TestErasureOfAContactSparesEvidenceAboutOthers(t *testing.T) {
	w := newCopiedWorld(t)
	const evidence = "used the passport of Ulla Quorvath"
	w.must(`reg-a contact_create {"id": "ulla", "email": "ulla@mail.test",
		"postal": [{"type": "int", "name": "Ulla Quorvath", "city": "Bern", "country_code": "CH"}]}`)
	w.must(`operator! case_open {"id": "C-1", "type": "court", "names": ["one.example"]}`)
	w.must(`reg-a domain_create {"name": "free.example", "registrant": "ulla"}`)
	w.addNote("jane", "a note: "+evidence)
	w.because("a reason: "+evidence, "operator", "domain_server_update", `{"name": "free.example", "add_statuses": ["serverHold"], "case": {"id": "C-1"}}`)
	w.must(`reg-a domain_update {"name": "free.example", "registrant": "jane"}`)
	w.erase("ulla")
	w.requireRowWith("a note: "+evidence, "a reason: "+evidence)
	w.must(`operator! case_close {"id": "C-1"}`)
	w.tickAll()
	w.requireNoRowWith("Ulla Quorvath")
}
