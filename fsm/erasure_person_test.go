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

// newReusedWorld has the contact jane pass from Jan, whose name has moved away, to Els.
func newReusedWorld(t *testing.T) *world {
	w := newCopiedWorld(t)
	w.rewriteJane("Jan van Dijk", "domains@reseller.test")
	w.must(`operator! domain_server_transfer {"name": "one.example", "to": "reg-b"}`)
	w.addNote("one.example", "Jan van Dijk (domains@reseller.test) has shown his passport")
	w.rewriteJane("Els van Houten", "domains@reseller.test")
	w.addNote("jane", "Houten has called")
	return w
}

func TestErasureLeavesTheEarlierPeopleOfTheNamedContact(t *testing.T) {
	w, restored := newReusedWorld(t), newReusedWorld(t)
	w.requirePlan(&fsmpb.ContactErase{Id: "jane"}, "only version 3 of 3; it is deleted"+othersStay, isStranger)
	w.erase("jane")
	restored.repeatErasuresOf(w)
	for _, both := range []*world{w, restored} {
		both.requireNoRowWith("houten")
		both.requireRowWith("mrkfirst mrklast", "jan van dijk (domains@reseller.test) has shown")
		both.requireNoPlan(&fsmpb.ContactErase{Id: "jane"}, "stay unless you erase them with --take or --former")
		both.requireSound()
	}
	w.requirePlan(&fsmpb.ContactErase{Id: "jane", Former: true}, wasDeleted+" (this includes versions that may be another person's, 2 of 3)", isStranger)
	w.must(`operator! contact_erase {"id": "jane", "former": true}`)
	w.tickAll()
	w.requireNoRowWith("mrk")
	w.requireSound()
}

func TestRetentionRemovesTheVersionsThatAnErasureLeaves(t *testing.T) {
	w := newReusedWorld(t)
	w.erase("jane")
	w.must(`operator retention_set {"history": "10d"}`)
	w.passDays(11)
	w.passDays(1)
	w.requireNoRowWith("mrk")
	w.requireSound()
}

func TestWhoIsTakenForTheSamePerson(t *testing.T) {
	type holder struct{ name, email, number string }
	const whole, part = "all versions; it is deleted", "only version 2 of 2; it is deleted" + othersStay
	const reseller = "domains@reseller.test"
	for name, c := range map[string]struct {
		before, after     holder
		ofContact, ofCopy string
	}{
		"a particle":    {holder{"Jan van Dijk", reseller, ""}, holder{"Els van Houten", reseller, ""}, part, isStranger},
		"a legal form":  {holder{"Alpha GmbH", reseller, ""}, holder{"Beta GmbH", reseller, ""}, part, isStranger},
		"a first name":  {holder{"Jan Dijk", reseller, ""}, holder{"Jan Houten", reseller, ""}, part, isStranger},
		"a family":      {holder{"Jan Dijk", "dijk@host.test", ""}, holder{"Els Dijk", "dijk@host.test", ""}, part, isStranger},
		"a marriage":    {holder{"Els Dijk", "Els.D@host.test", ""}, holder{"Els Houten", "els.d@host.test", ""}, whole, wasDeleted + byName},
		"a new address": {holder{"Els Dijk", "a@host.test", ""}, holder{"Els Dijk", "b@host.test", "11"}, whole, wasDeleted + byName},
		"one number": {holder{"Els Dijk", "a@host.test", "11"}, holder{"E. Houten", "b@host.test", "1-1"},
			whole, wasDeleted + " (recognised by the identity number)"},
		"two numbers": {holder{"John Smith", "a@host.test", "11"}, holder{"John Smith", "a@host.test", "22"},
			part, isStranger + " (the name is the same, but the identity number differs)"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newJaneWorld(t, registry.MaxFeatureLevel, `@tld.json {"contacts_at_transfer": 2}`)
			identity := func(h holder) string {
				if h.number == "" {
					return ""
				}
				return fmt.Sprintf(`, "identity": {"type": "national", "country": "NO", "number": %q}`, h.number)
			}
			w.must(fmt.Sprintf(`reg-a contact_create {"id": "cust", "email": %q, "postal": [{"type": "int", "name": %q, "city": "Oslo", "country_code": "NO"}]%s}`,
				c.before.email, c.before.name, identity(c.before)))
			w.must(`reg-a domain_create {"name": "one.example", "registrant": "cust"}`)
			copied := w.copyAndLeave()
			w.must(fmt.Sprintf(`reg-a contact_update {"id": "cust", "email": %q, "postal": [{"type": "int", "name": %q}]%s}`,
				c.after.email, c.after.name, identity(c.after)))
			w.requirePlan(&fsmpb.ContactErase{Id: "cust"}, c.ofContact, c.ofCopy)
			w.erase(string(copied))
			if isSame := c.ofContact == whole; w.hasContact("cust") == isSame {
				t.Errorf("the erasure of the copy has deleted the original: %t, want %t", !isSame, isSame)
			}
		})
	}
}

func TestErasureIsFinishedInAContactThatWasLeftOut(t *testing.T) {
	w := newCopiedWorld(t)
	copied := w.copyAndLeave()
	w.rewriteJane("Bob Brandvold", "bob@host.test")
	w.rewriteJane("Bob Brandvold", "bob-again@host.test")
	w.must(fmt.Sprintf(`operator! contact_erase {"id": %q, "keep": ["jane"]}`, copied))
	w.tickAll()
	w.requireRowWith("mrkfirst mrklast")
	w.requirePlan(&fsmpb.ContactErase{Id: string(copied)},
		"nothing; this person's versions are erased already", "only version 1 of 3; it keeps its present values"+byName)
	w.erase(string(copied))
	w.requireNoRowWith("mrk")
	w.requireRowWith("bob@host.test", "bob-again@host.test")
	w.requireNoPlan(&fsmpb.ContactErase{Id: string(copied)}, "may be another person's, and stays")
	w.requireSound()
}

func TestErasureIsFinishedInACopyThatWasInUse(t *testing.T) {
	w := newCopiedWorld(t)
	w.must(`operator! domain_server_transfer {"name": "one.example", "to": "reg-b"}`)
	w.erase("jane")
	w.requireRowWith("mrkfirst mrklast")
	w.must(`reg-b domain_update {"name": "one.example", "registrant": "c-two"}`)
	w.erase("jane")
	w.requireNoRowWith("mrk")
	w.requireSound()
}

func TestErasureReachesTheHistoryOfRegistrarsAndTLDs(t *testing.T) {
	w := newJaneWorld(t, registry.MaxFeatureLevel, `@tld.json`)
	w.because("wish of Mrkfirst Mrklast", "operator", "registrar_update", `{"id": "reg-a", "name": "Another Name"}`)
	w.because("the Mrkcity office", "operator", "registrar_update", `{"id": "reg-b", "name": "A Third Name"}`)
	w.because("complaint of mrkmail@host.test", "operator", "tld_put", w.fileWith(`tld.json {"contacts_at_transfer": 2}`))
	roid, exported := w.roidOf("jane"), 0
	w.view(func(tx *store.ReadTx) {
		privacy.EachQuote(fsm.Rules(), tx, roid, noOtherContact, func(*store.Quote) bool { exported++; return true })
		plan, err := privacy.PlanErasure(tx, &fsmpb.ContactErase{Id: "jane"})
		if counted := privacy.CountUnrelatedQuotes(fsm.Rules(), tx, plan); err != nil || counted != 2 || exported != 2 {
			t.Errorf("the preview counts %d reasons (%v) and the export has %d, want 2", counted, err, exported)
		}
	})
	w.erase("jane")
	w.requireNoRowWith("mrklast", "mrkmail")
	w.requireRowWith("wish of [erased]", "complaint of [erased]", "the mrkcity office")
	w.requireSound()
}
