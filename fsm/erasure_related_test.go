package fsm_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"cadastre/fsm/fsmpb"
	"cadastre/query/person"
	"cadastre/registry"
	"cadastre/store"
)

// newCopiedWorld has the contact jane, in which the holder of one.example is written at first.
func newCopiedWorld(t *testing.T) *world {
	w := newJaneWorld(t, registry.MaxFeatureLevel, `@tld.json {"contacts_at_transfer": 2}`)
	w.must(`reg-a domain_create {"name": "one.example", "registrant": "jane"}`)
	return w
}

// copyAndLeave moves one.example to another registrar, and returns the copy of its holder, which is then deleted.
func (w *world) copyAndLeave() (copied registry.ContactID) {
	w.t.Helper()
	w.must(`operator! domain_server_transfer {"name": "one.example", "to": "reg-b"}`)
	w.view(func(tx *store.ReadTx) {
		d, _ := tx.Domain("one.example")
		copied = d.Registrant
	})
	w.must(`reg-b domain_update {"name": "one.example", "registrant": "c-two"}`)
	return copied
}

// rewriteJane writes a person into the contact jane. The telephone number stays.
func (w *world) rewriteJane(name, email string) {
	w.t.Helper()
	w.must(fmt.Sprintf(`reg-a contact_update {"id": "jane", "email": %q, "postal": [{"type": "int", "name": %q, "organization": "",
		"address": {"city": "Bergen", "country_code": "NO"}}]}`, email, name))
}

func (w *world) requireNoPlan(erase *fsmpb.ContactErase, why string, take ...string) {
	w.t.Helper()
	w.view(func(tx *store.ReadTx) {
		if _, err := person.SuggestErasure(tx, erase, take); err == nil || !strings.Contains(err.Error(), why) {
			w.t.Errorf("the plan gives %v, want a refusal with %q", err, why)
		}
	})
}

func (w *world) requirePlan(erase *fsmpb.ContactErase, want ...string) {
	w.t.Helper()
	w.view(func(tx *store.ReadTx) {
		plan, err := person.SuggestErasure(tx, erase, nil)
		if err != nil {
			w.t.Fatal(err)
		}
		var got []string
		for _, c := range plan.Contacts {
			got = append(got, c.Summary())
		}
		if !slices.Equal(got, want) {
			w.t.Errorf("the plan is %q, want %q", got, want)
		}
	})
}

const (
	wasDeleted = "all versions; it was deleted before"
	byName     = " (recognised by the name)"
	othersStay = " (the other versions may be another person's, and stay unless you erase them with --take or --former)"
	isStranger = "nothing; no version is recognised as this person's"
)

func TestErasureLeavesTheNextPersonInAnOriginal(t *testing.T) {
	w, restored := newCopiedWorld(t), newCopiedWorld(t)
	var copied registry.ContactID
	for _, both := range []*world{w, restored} {
		copied = both.copyAndLeave()
		both.rewriteJane("Bob Brandvold", "bob@host.test")
		both.addNote("jane", "has shown his passport")
	}
	w.requirePlan(&fsmpb.ContactErase{Id: string(copied)}, wasDeleted, "only version 1 of 2; it keeps its present values"+byName)
	w.erase(string(copied))
	restored.repeatErasuresOf(w)
	for _, both := range []*world{w, restored} {
		both.requireNoRowWith("mrk")
		both.requireRowWith("bob brandvold", "bob@host.test", "has shown his passport")
		if !both.hasContact("jane") {
			t.Error("the other person's contact is deleted")
		}
		both.requireSound()
	}
}

func TestErasureLeavesTheCopyOfAnEarlierPerson(t *testing.T) {
	w := newCopiedWorld(t)
	w.copyAndLeave()
	w.rewriteJane("Bob Brandvold", "mrkmail@host.test") // the address of their reseller
	w.requirePlan(&fsmpb.ContactErase{Id: "jane"}, "only version 2 of 2; it is deleted"+othersStay, isStranger)
	w.erase("jane")
	w.requireNoRowWith("brandvold")
	w.requireRowWith("mrkfirst mrklast")
	w.requireSound()
}

func TestErasureLeavesThePeopleBeforeAndBetween(t *testing.T) {
	w, restored := newCopiedWorld(t), newCopiedWorld(t)
	var copied registry.ContactID
	for _, both := range []*world{w, restored} {
		both.rewriteJane("Bob Brandvold", "bob@host.test")
		copied = both.copyAndLeave()
		both.rewriteJane("Cleo Castberg", "cleo@host.test")
		both.rewriteJane("Bob Brandvold", "bob-again@host.test")
	}
	w.requirePlan(&fsmpb.ContactErase{Id: string(copied)}, wasDeleted, "only versions 2, 4 of 4; it is deleted"+byName)
	w.erase(string(copied))
	restored.repeatErasuresOf(w)
	for _, both := range []*world{w, restored} {
		both.requireNoRowWith("brandvold", "bob@", "bob-again@")
		both.requireRowWith("mrkfirst mrklast", "cleo castberg", "cleo@host.test")
		if both.hasContact("jane") {
			t.Error("the contact was the erased person's last, and is not deleted")
		}
		both.requireSound()
	}
}

func TestErasureFollowsAChangeOfName(t *testing.T) {
	w := newCopiedWorld(t)
	w.rewriteJane("Mrkfirst Mrklast", "mrkfirst.m@host.test")
	copied := w.copyAndLeave()
	w.rewriteJane("Mrkfirst Mrkmarried", "mrkfirst.m@host.test")
	w.rewriteJane("MRKFIRST  Mrkmarried", "mrknew@host.test")
	w.requirePlan(&fsmpb.ContactErase{Id: "jane"}, "all versions; it is deleted", wasDeleted+byName)
	w.erase(string(copied))
	w.requireNoRowWith("mrk")
	w.requireSound()
}

func TestErasureLeavesOutARelatedContact(t *testing.T) {
	w := newCopiedWorld(t)
	copied := w.copyAndLeave()
	for _, keep := range []registry.ContactID{"c-one", copied} {
		w.requireNoPlan(&fsmpb.ContactErase{Id: string(copied), Keep: []string{string(keep)}}, "only a copy or an original")
	}
	for _, keep := range []string{"JANE", string(w.roidOf("jane"))} {
		w.requirePlan(&fsmpb.ContactErase{Id: string(copied), Keep: []string{keep}}, wasDeleted, "nothing; it is left out")
	}
	w.must(fmt.Sprintf(`operator! contact_erase {"id": %q, "keep": ["jane"]}`, copied))
	w.tickAll()
	w.requireRefusal(fmt.Sprintf(`operator! contact_erase {"id": %q, "keep": ["jane"]}`, copied), "erased already")
	w.requirePlan(&fsmpb.ContactErase{Id: "jane"}, "all versions; it is deleted")
	w.requireSound()
}

func TestErasureRefusesARelatedContactWithTooManyVersions(t *testing.T) {
	w := newCopiedWorld(t)
	copied := w.copyAndLeave()
	var updates []*fsmpb.Command
	for i := range 1000 {
		updates = append(updates, w.command("reg-a", "contact_update", fmt.Sprintf(`{"id": "jane", "email": "a%d@host.test"}`, i)))
	}
	w.apply(updates...)
	w.requireNoPlan(&fsmpb.ContactErase{Id: string(copied)}, "leave it out with --keep")
	w.must(fmt.Sprintf(`operator! contact_erase {"id": %q, "keep": ["jane"]}`, copied))
	w.tickAll()
	w.erase("jane")
	w.requireNoRowWith("a999@")
	w.requireNoPlan(&fsmpb.ContactErase{Id: "jane"}, "only the latest 1000 versions are compared")
	w.must(`operator! contact_erase {"id": "jane", "former": true}`)
	w.tickAll()
	w.requireNoRowWith("mrk")
}

// newSucceededWorld has jane give up shop.example, which somebody else then registers.
func newSucceededWorld(t *testing.T) *world {
	w := newJaneWorld(t, registry.MaxFeatureLevel, `@tld.json`)
	w.must(`reg-a domain_create {"name": "shop.example", "registrant": "jane"}`)
	w.must(`reg-a domain_delete {"name": "shop.example"}`)
	w.addNote("shop.example", "she has left Mrkcity")
	w.passDays(100)
	w.must(`operator! case_open {"id": "C-0", "type": "court", "names": ["shop.example"]}`)
	w.requireRefusal(`operator! contact_erase {"id": "jane"}`, "open case") // hers is still the latest registration
	w.must(`operator! case_close {"id": "C-0"}`)
	w.passDays(1)
	w.must(`reg-b domain_create {"name": "shop.example", "registrant": "c-two"}`)
	w.because("against the holder in Mrkcity", "operator", "case_open", `{"id": "C-1", "type": "court", "names": ["shop.example"]}`)
	return w
}

func TestCaseOfALaterRegistrationStopsNoErasure(t *testing.T) {
	w := newSucceededWorld(t)
	w.passDays(1)
	w.addNote("shop.example", "the new holder lives in Mrkcity too")
	w.erase("jane")
	w.requireNoRowWith("mrklast", "she has left mrkcity")
	w.requireRowWith("against the holder in mrkcity", "lives in mrkcity too")
	w.requireSound()
}

func TestCaseOfALaterRegistrationStopsNoRetention(t *testing.T) {
	w := newSucceededWorld(t)
	w.must(`operator retention_set {"unused_contacts": "10d", "history": "10d"}`)
	for range 4 {
		w.passDays(11)
	}
	w.requireNoRowWith("mrklast")
	w.requireSound()
}

func TestCaseOfAnotherContactWithTheIDStopsNoErasure(t *testing.T) {
	w := newJaneWorld(t, registry.MaxFeatureLevel, `@tld.json`)
	w.must(`reg-a domain_create {"name": "first.example", "registrant": "jane"}`)
	w.must(`reg-a domain_update {"name": "first.example", "registrant": "c-one"}`)
	w.must(`reg-a contact_delete {"id": "jane"}`)
	w.passDays(1)
	w.createNamedContact("reg-b", "jane", "Jane Other", "")
	w.must(`operator! case_open {"id": "C-1", "type": "court", "names": ["first.example"]}`)
	w.must(`reg-b domain_create {"name": "second.example", "registrant": "jane"}`)
	w.must(`reg-b contact_update {"id": "jane", "email": "present@host.test"}`)
	var later *registry.Contact
	w.view(func(tx *store.ReadTx) { later, _ = tx.Contact("jane") })
	w.must(`operator! contact_erase {"id": "` + string(later.ROID) + `", "former": true}`)
	first := fmt.Sprintf(`operator! contact_erase {"id": %q}`, w.roidOf("jane"))
	w.requireRefusal(first, "first.example uses or used")
	w.must(`operator! case_close {"id": "C-1"}`)
	w.must(`operator! case_open {"id": "C-2", "type": "court", "names": ["second.example"]}`)
	w.must(first)
}
