package fsm_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/fsm/privacy"
	"cadastre/query/person"
	"cadastre/registry"
	"cadastre/store"
)

// planErasure returns the command that staff would confirm.
func (w *world) planErasure(id string, take ...string) *fsmpb.Command {
	w.t.Helper()
	command := w.command("operator!", "contact_erase", `{"id": "nobody"}`)
	w.view(func(tx *store.ReadTx) {
		plan, err := person.SuggestErasure(tx, &fsmpb.ContactErase{Id: id}, take)
		if err != nil {
			w.t.Fatal(err)
		}
		command.Body = &fsmpb.Command_ContactErase{ContactErase: plan.Command}
	})
	return command
}

func (w *world) eraseTaken(id string, take ...string) {
	w.t.Helper()
	if err := fsm.ResultError(w.apply(w.planErasure(id, take...))); err != nil {
		w.t.Fatal(err)
	}
	w.tickAll()
}

func TestErasureTakesTheVersionsThatStaffChoose(t *testing.T) {
	w, restored := newReusedWorld(t), newReusedWorld(t)
	for _, both := range []*world{w, restored} {
		both.must(`reg-a domain_create {"name": "two.example", "registrant": "jane"}`)
	}
	w.eraseTaken("jane", "jane:1")
	restored.repeatErasuresOf(w)
	for _, both := range []*world{w, restored} {
		both.requireNoRowWith("mrklast", "mrkmail")
		both.requireRowWith("jan van dijk (domains@reseller.test) has shown", "houten has called")
		both.requireSound()
	}
	w.requireNoPlan(&fsmpb.ContactErase{Id: "jane"}, "the versions 1 to 3", "jane:2-4")
	w.requireNoPlan(&fsmpb.ContactErase{Id: "jane"}, "two.example uses the contact", "jane:3")
	w.requireNoPlan(&fsmpb.ContactErase{Id: "jane"}, "no contact ever had", "nobody")
}

func TestChoiceOfVersionsReadsTheSameEverywhere(t *testing.T) {
	w := newReusedWorld(t)
	if got := w.planErasure("jane", "jane:1").GetContactErase().GetContacts()[0].GetVersions(); !slices.Equal(got, []uint32{1}) {
		t.Errorf("a second person would see the versions %v", got)
	}
	w.view(func(tx *store.ReadTx) {
		plan, err := person.SuggestErasure(tx, &fsmpb.ContactErase{Id: "jane"}, []string{"jane"})
		if err != nil || !strings.Contains(plan.Contacts[0].Summary(), "may have two people: versions 1-2") {
			t.Errorf("the plan is %+v (%v)", plan, err)
		}
	})
}

// The copy of Jan is in use, so it stays. That must not make it a copy of Els, who is in the contact now.
func TestErasureOfAnEarlierPersonLeavesNoTraceOnTheNext(t *testing.T) {
	w := newReusedWorld(t)
	w.eraseTaken("jane", "jane:2")
	w.requirePlan(&fsmpb.ContactErase{Id: "jane"}, "only versions 2-3 of 3; it is deleted"+othersStay, isStranger) // the erased one goes with the next
}

func TestChosenVersionTakesThoseWithoutANameAlong(t *testing.T) {
	w := newJaneWorld(t, registry.MaxFeatureLevel, `@tld.json`)
	w.must(`reg-a contact_update {"id": "jane", "postal": [{"type": "int", "name": "Mrkfirst Mrkwed"}]}`)
	w.must(`operator! contact_erase {"id": "jane", "former": true}`)
	w.tickAll()
	w.eraseTaken("jane", "jane:2")
	w.requireNoRowWith("mrk")
}

func TestErasureTakesAContactThatIsNoCopy(t *testing.T) {
	w := newJaneWorld(t, registry.MaxFeatureLevel, `@tld.json`)
	w.createNamedContact("reg-b", "maiden", "Mrkfirst Mrkmaiden", "")
	w.addNote("reg-a", "Mrkfirst Mrkmaiden (mrkmail@host.test) complains")
	w.eraseTaken("jane", "maiden")
	w.requireNoRowWith("mrk")
	w.requireSound()
}

func TestErasureIsRefusedIfAContactHasChangedSinceItsPlan(t *testing.T) {
	w := newJaneWorld(t, registry.MaxFeatureLevel, `@tld.json`)
	command := w.planErasure("jane")
	w.rewriteJane("Bob Brandvold", "bob@host.test")
	if err := fsm.ResultError(w.apply(command)); !errors.Is(err, registry.CodeConflict) || !w.hasContact("jane") {
		t.Errorf("the erasure gives %v, want a conflict", err)
	}
}

func TestApplyDoesNotGuessTheVersionsOfAnErasure(t *testing.T) {
	w := newReusedWorld(t)
	command := w.planErasure("jane")
	command.GetContactErase().Contacts = nil
	if err := fsm.ResultError(w.apply(command)); err == nil || !strings.Contains(err.Error(), "must list what goes") {
		t.Errorf("the erasure gives %v, want a refusal", err)
	}
}

func TestCopyAndErasureTakeTheSameRecords(t *testing.T) {
	w := newJaneWorld(t, registry.MaxFeatureLevel, `@tld.json`)
	w.must(`reg-a contact_update {"id": "c-one", "email": "MRKMAIL@host.test", "voice": {"number": "+47.90807060"}}`)
	w.must(`reg-a domain_create {"name": "one.example", "registrant": "c-one"}`)
	hers, others := []string{"1: hers in Mrkcity", "2: Mrkfirst Mrklast after the sale"},
		[]string{"3: before her in Mrkcity", "4: after her in Mrkcity", "5: the agency mrkmail@host.test", "6: the agency at 90807060"}
	note := func(text string) {
		w.passDays(1)
		w.addNote("one.example", text)
		w.passDays(1)
	}
	note(others[0])
	w.must(`reg-a domain_update {"name": "one.example", "registrant": "jane"}`)
	note(hers[0])
	w.must(`reg-a domain_update {"name": "one.example", "registrant": "c-one"}`)
	for _, text := range slices.Concat(hers[1:], others[1:]) {
		note(text)
	}
	var copied []string
	roid := w.roidOf("jane")
	w.view(func(tx *store.ReadTx) {
		privacy.EachQuote(fsm.Rules(), tx, roid, noOtherContact, func(q *store.Quote) bool {
			copied = append(copied, q.Texts...)
			return true
		})
	})
	if slices.Sort(copied); !slices.Equal(copied, hers) {
		t.Errorf("her copy has %q, want %q", copied, hers)
	}
	w.erase("jane")
	w.requireNoRowWith(hers...)
	w.requireRowWith(others...)
}

func TestRetentionReachesTheClosedCasesOfHerNames(t *testing.T) {
	w := newJaneWorld(t, registry.MaxFeatureLevel, `@tld.json`)
	w.must(`reg-a domain_create {"name": "one.example", "registrant": "jane", "period_years": 5}`)
	w.because("against Mrkfirst Mrklast", "operator", "case_open", `{"id": "C-1", "type": "dispute", "names": ["one.example"]}`)
	w.tickAll()
	w.must(`operator! case_close {"id": "C-1"}`)
	w.passDays(1)
	w.must(`reg-a domain_update {"name": "one.example", "registrant": "c-one"}`)
	w.must(`reg-a contact_delete {"id": "jane"}`)
	w.must(`operator retention_set {"history": "10d"}`)
	w.passDays(11)
	w.requireNoRowWith("mrk")
}

func TestAnswerToARequestAboutHerNameIsHers(t *testing.T) {
	w := newJaneWorld(t, registry.MaxFeatureLevel, `@tld.json`)
	w.must(`reg-a domain_create {"name": "one.example", "registrant": "jane"}`)
	w.must(`operator data_request_add {"id": "R-1", "requester": "police", "subject": "one.example", "purpose": "an inquiry"}`)
	w.because("she is in Mrkcity", "operator", "data_request_answer", `{"id": "R-1", "granted": true}`)
	w.must(`reg-a domain_update {"name": "one.example", "registrant": "c-one"}`)
	w.erase("jane")
	w.requireNoRowWith("mrk")
}
