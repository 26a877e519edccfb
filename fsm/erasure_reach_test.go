package fsm_test

import (
	"fmt"
	"testing"

	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/fsm/privacy"
	"cadastre/registry"
	"cadastre/store"
)

func (w *world) createNamedContact(registrar, id, name, organisation string) {
	w.t.Helper()
	w.must(fmt.Sprintf(`%s contact_create {"id": %q, "postal": [{"type": "int", "name": %q, "organization": %q, "city": "Bern", "country_code": "CH"}], "email": "a@b"}`,
		registrar, id, name, organisation))
}

func (w *world) addNote(name, text string) {
	w.t.Helper()
	w.must(fmt.Sprintf(`operator note_add {"name": %q, "text": %q}`, name, text))
}

func (w *world) erase(id string) {
	w.t.Helper()
	w.must(fmt.Sprintf(`operator! contact_erase {"id": %q}`, id))
	w.tickAll()
}

// TestErasureLeavesTheRecordsOfOthers has contacts whose values are not theirs alone.
func TestErasureLeavesTheRecordsOfOthers(t *testing.T) {
	w := newJaneWorld(t, registry.MaxFeatureLevel, `@tld.json`)
	w.createNamedContact("reg-a", "word", "Phishing", "Court Order")
	w.createNamedContact("reg-a", "part", "Ann Berger", "")
	w.createNamedContact("reg-a", "smith-1", "John Smith", "")
	w.createNamedContact("reg-b", "smith-2", "John Smith", "")
	w.must(`reg-b domain_create {"name": "other.example", "registrant": "smith-2"}`)
	w.must(`reg-b domain_create {"name": "disputed.example", "registrant": "c-two"}`)
	w.must(`operator! case_open {"id": "C-1", "type": "udrp", "names": ["disputed.example"]}`)
	kept := [][2]string{
		{"other.example", "held for phishing"}, {"other.example", "by court order"}, {"other.example", "john smith of bern called"},
		{"other.example", "joann bergersen called"}, {"disputed.example", "witness: mrkfirst mrklast"}, {"C-1", "complainant: mrkfirst mrklast"},
	}
	for _, note := range kept {
		w.addNote(note[0], note[1])
	}
	for _, id := range []string{"word", "part", "smith-1", "jane"} {
		w.erase(id)
	}
	for _, note := range kept {
		w.requireRowWith(note[1])
	}
	w.requireSound()
}

// The clock stands still, so the time of the first note does not tell which of the two contacts it is about.
func TestErasureLeavesTheNoteAboutAnEarlierContactWithTheID(t *testing.T) {
	w := newJaneWorld(t, registry.MaxFeatureLevel, `@tld.json`)
	w.createNamedContact("reg-a", "reused", "Former Holder", "")
	w.addNote("reused", "wrote about a forged letter")
	w.must(`reg-a contact_delete {"id": "reused"}`)
	w.createNamedContact("reg-a", "reused", "Later Holder", "")
	w.passDays(1)
	w.addNote("reused", "called about a lost password")
	var roid registry.ROID
	w.view(func(tx *store.ReadTx) {
		later, _ := tx.Contact("reused")
		roid = later.ROID
	})
	w.erase(string(roid))
	w.requireRowWith("wrote about a forged letter")
	w.requireNoRowWith("called about a lost password")
}

// TestErasurePlanCountsUnrelatedQuotes has a name that no rule can tell from a common phrase.
func TestErasurePlanCountsUnrelatedQuotes(t *testing.T) {
	w := newJaneWorld(t, registry.MaxFeatureLevel, `@tld.json`)
	w.createNamedContact("reg-a", "phrase", "Court Order", "")
	w.must(`reg-a domain_create {"name": "own.example", "registrant": "phrase"}`)
	w.must(`reg-a domain_update {"name": "own.example", "registrant": "c-one"}`)
	w.because("a court order", "operator", "case_open", `{"id": "C-1", "type": "udrp", "names": ["other.example"]}`)
	w.must(`operator! case_close {"id": "C-1"}`)
	for _, name := range []string{"phrase", "own.example", "other.example", "reg-b"} {
		w.addNote(name, "by court order")
	}
	w.view(func(tx *store.ReadTx) {
		plan, err := privacy.PlanErasure(tx, &fsmpb.ContactErase{Id: "phrase"})
		if count := privacy.CountUnrelatedQuotes(fsm.Rules(), tx, plan); err != nil || count != 3 {
			t.Errorf("%d unrelated quotes (%v), want the case and two of the notes", count, err)
		}
	})
	w.erase("phrase")
	w.requireNoRowWith("court order")
}

// TestRetentionLeavesTheRecordsOfOthers has a registrar choose ids that lead to other objects: its
// own, and one that another registrar's name has used.
func TestRetentionLeavesTheRecordsOfOthers(t *testing.T) {
	w := newJaneWorld(t, registry.MaxFeatureLevel, `@tld.json`)
	w.createNamedContact("reg-b", "freed", "Former Holder", "")
	w.must(`reg-b domain_create {"name": "other.example", "registrant": "freed", "period_years": 5}`)
	w.must(`reg-b domain_update {"name": "other.example", "registrant": "c-two"}`)
	w.must(`reg-b contact_delete {"id": "freed"}`)
	w.addNote("other.example", "suspected of fraud")
	w.addNote("reg-a", "warned of a fraud notice")
	w.passDays(1)
	for _, id := range []string{"freed", "reg-a"} {
		w.createNamedContact("reg-a", id, "Fraud Notice", "")
		w.must(fmt.Sprintf(`reg-a contact_delete {"id": %q}`, id))
	}
	w.must(`operator retention_set {"history": "10d"}`)
	w.passDays(11)
	w.requireNoRowWith("former holder")
	w.requireRowWith("suspected of fraud", "warned of a fraud notice")
}

func TestErasureOfAReferenceInAProposal(t *testing.T) {
	w := newJaneWorld(t, registry.MaxFeatureLevel, `@tld.json`)
	w.must(`reg-a domain_create {"name": "one.example", "registrant": "jane"}`)
	w.must(`operator! contact_verification_request {"id": "jane", "fields": ["name"]}`)
	w.passDays(2)
	w.must(`operator approval_rules {"groups": [1, 2, 3]}`)
	proposal := w.because("seen", "operator", "contact_verify", fmt.Sprintf(`{"id": "jane", "check": {"method": %q, "reference": "mrkpassport"}}`, registry.CheckMethods()[0])).GetProposal()
	w.must(fmt.Sprintf(`as-ann approval_decide {"number": %d, "approve": true}`, proposal))
	w.must(`operator approval_rules {}`)
	w.must(`reg-a domain_update {"name": "one.example", "registrant": "c-one"}`)
	w.erase("jane")
	w.requireNoRowWith("mrk")
}

func (w *world) repeatErasuresOf(lost *world) {
	w.t.Helper()
	lost.view(func(tx *store.ReadTx) {
		for _, e := range tx.Erasures() {
			repeat := &fsmpb.Command_ErasureRepeat{ErasureRepeat: &fsmpb.ErasureRepeat{Erasure: privacy.ErasureToProto(&e)}}
			if err := fsm.ResultError(w.apply(&fsmpb.Command{Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_OFFLINE}, Body: repeat})); err != nil {
				w.t.Fatal(err)
			}
		}
	})
	w.tickAll()
}

// TestErasureInALogThatWasLost repeats an erasure in a state whose log has not jumped ahead, so that
// another contact could get the same ROID.
func TestErasureInALogThatWasLost(t *testing.T) {
	lost, restored := newJaneWorld(t, registry.MaxFeatureLevel, `@tld.json`), newJaneWorld(t, registry.MaxFeatureLevel, `@tld.json`)
	restored.now = restored.now.AddDate(0, 0, 1)
	lost.createNamedContact("reg-a", "lost", "Lost Person", "")
	restored.createNamedContact("reg-b", "later", "Later Person", "")
	if lost.roidOf("lost") != restored.roidOf("later") {
		t.Fatal("the two contacts must have the same ROID")
	}
	for range 50 {
		lost.tick()
	}
	lost.erase("lost")
	lost.must(`reg-a contact_update {"id": "jane", "email": "present@host.test"}`)
	lost.must(`operator! contact_erase {"id": "jane", "former": true}`)

	restored.repeatErasuresOf(lost)
	if !restored.hasContact("later") {
		t.Error("the erasure of one person has deleted another")
	}
	restored.requireRowWith("later person")
	restored.requireNoRowWith("mrkmail")
	restored.must(`reg-a contact_update {"id": "jane", "email": "present@host.test"}`) // as its message asks
	restored.requireSound()
}

func TestRetentionKeepsAContactThatAWaitingUpdateNames(t *testing.T) {
	w := newJaneWorld(t, registry.MaxFeatureLevel, `@tld.json `+fmt.Sprintf(`{"approval": {"needed_for": [%d]}}`, registry.NeedRegistrant))
	w.must(`reg-a domain_create {"name": "one.example", "registrant": "jane"}`)
	w.must(`operator retention_set {"unused_contacts": "100d"}`)
	w.passDays(70)
	w.passDays(29)
	if result := w.because("", "reg-a", "domain_update", `{"name": "one.example", "registrant": "c-one"}`); registry.Code(result.GetCode()) != registry.CodeOKPending {
		t.Fatalf("the update must wait for staff: %v", result)
	}
	w.passDays(2)
	if !w.hasContact("c-one") || w.hasContact("c-two") {
		t.Errorf("the contact that is asked for exists: %t; the unused one: %t", w.hasContact("c-one"), w.hasContact("c-two"))
	}
	w.requireSound()
}
