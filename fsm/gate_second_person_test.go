package fsm_test

import (
	"fmt"
	"strings"
	"testing"

	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/store"
)

// houseScenario makes reg-a the house registrar, with shop.example and the unused contact c-new.
func houseScenario(t *testing.T, members string) scenario {
	s := newScenario(t, members)
	s.do(`operator registrar_update {"id": "reg-a", "house": true}`)
	s.register("shop.example")
	s.must(contactNamed("reg-a", "c-new", "Bert Buyer"))
	return s
}

// order sends a command as Ann's order for the house registrar, and returns its code.
func (s scenario) order(verb, body string) registry.Code {
	c := s.command("reg-a", verb, body)
	c.Actor.Staff = "ann"
	return registry.Code(s.apply(c).GetCode())
}

func (s scenario) setRule(group registry.ApprovalGroup) {
	s.do(`operator approval_rules {"groups": [%d]}`, group)
}

func TestWaitingOrderFollowsNoNewAddress(t *testing.T) {
	for role, order := range map[string]string{"registrant": `"registrant": "c-new"`, "tech": `"add_contacts": [{"role": "tech", "id": "c-new"}]`} {
		for change, state := range map[string]registry.ProposalState{
			`"email": "ann@home.test"`: registry.ProposalFailed,
			`"additional_email": {"address": "ann@home.test", "primary": true}`: registry.ProposalFailed,
			`"auth_info": ` + houseCode:                                         registry.ProposalFailed,
			`"email": "B@mail.test"`:                                            registry.ProposalApproved,
			`"voice": {"number": "+41.310000000"}`:                              registry.ProposalApproved,
		} {
			t.Run(role+" "+change, func(t *testing.T) {
				s := houseScenario(t, `"registrant_required": true`)
				s.setRule(registry.ApproveNames)
				want(s, "the order", s.order("domain_update", `{"name": "shop.example", `+order+`}`), registry.CodeOKPending)
				want(s, "the change", s.order("contact_update", `{"id": "c-new", `+change+`}`), registry.CodeOK)
				s.view(func(tx *store.ReadTx) {
					p, _ := tx.Proposal(1)
					want(s, "the reviewer is told", strings.Contains(core.Obstacle(tx, p), "c-new"), state == registry.ProposalFailed)
				})
				s.approve(1)
				d := s.domain("shop.example")
				want(s, "the proposal", s.proposal(1).State, state)
				want(s, "the name has the contact", d.Registrant == "c-new" || len(d.Contacts) > 0, state == registry.ProposalApproved)
			})
		}
	}
}

func TestOrderLiftsNoHoldAlone(t *testing.T) {
	const report = `{"id": %q, "checks": [{"fields": ["name"], "method": "document"}]}`
	for rule, isHeld := range map[registry.ApprovalGroup]bool{registry.ApproveUnlock: true, registry.ApproveHold: false} {
		onHold := func(t *testing.T) scenario {
			s := houseScenario(t, `"registrant_required": true`)
			s.do(`operator! contact_verification_request {"id": "c-one", "fields": ["name"]}`)
			s.wait(days(15))
			want(s, "the name is on hold", s.domain("shop.example").Verification.Holds(), true)
			s.setRule(rule)
			return s
		}
		t.Run(fmt.Sprint("a report under ", rule), func(t *testing.T) {
			s := onHold(t)
			want(s, "it is refused", s.order("contact_update", fmt.Sprintf(report, "c-one")) == registry.CodeStatusProhibits, isHeld)
			s.tickAll()
			want(s, "the hold stays", s.domain("shop.example").Verification.Holds(), isHeld)
		})
		t.Run(fmt.Sprint("a verified registrant under ", rule), func(t *testing.T) {
			s := onHold(t)
			want(s, "a check that nobody asked for", s.order("contact_update", fmt.Sprintf(report, "c-new")), registry.CodeOK)
			want(s, "it waits", s.order("domain_update", `{"name": "shop.example", "registrant": "c-new"}`) == registry.CodeOKPending, isHeld)
			if isHeld {
				s.run(`as-ann approval_decide {"number": 1, "approve": true}`)
				want(s, "the hold after the author's own approval", s.domain("shop.example").Verification.Holds(), true)
				s.approve(1)
			}
			want(s, "it is delegated", s.domain("shop.example").IsDelegated(), true)
		})
	}
}

func TestOrderThatBringsAHoldWaits(t *testing.T) {
	s := houseScenario(t, `"registrant_required": true`)
	s.do(`operator! contact_verification_request {"id": "c-new", "fields": ["name"]}`)
	s.wait(days(15))
	s.setRule(registry.ApproveHold)
	want(s, "the order", s.order("domain_update", `{"name": "shop.example", "registrant": "c-new"}`), registry.CodeOKPending)
	want(s, "it is delegated", s.domain("shop.example").IsDelegated(), true)
	s.approve(1)
	want(s, "it is on hold", s.domain("shop.example").Verification.Holds(), true)
}

func TestDeadlineBeginsWithTwoPeople(t *testing.T) {
	requested := func(t *testing.T) scenario {
		s := houseScenario(t, `"registrant_required": true`)
		s.do(`operator! contact_verification_request {"id": "c-new", "fields": ["name"]}`)
		s.setRule(registry.ApproveHold)
		return s
	}
	const registrant = `{"name": "shop.example", "registrant": "c-new"}`
	t.Run("by an order", func(t *testing.T) {
		s := requested(t)
		want(s, "the order", s.order("domain_update", registrant), registry.CodeOKPending)
		want(s, "the name has a deadline", s.domain("shop.example").Verification != nil, false)
	})
	t.Run("by a decision", func(t *testing.T) {
		s := requested(t)
		s.do(`operator! domain_server_set %s`, registrant)
		want(s, "the name has a deadline", s.domain("shop.example").Verification != nil, false)
		s.approve(1)
		want(s, "it has one after the approval", s.domain("shop.example").Verification != nil, true)
	})
	t.Run("by a changed value", func(t *testing.T) {
		s := houseScenario(t, `"verify_on_create": true, "verify_fields": ["email"]`)
		s.do(`reg-a contact_update {"id": "c-one", %s}`, reportEmail)
		s.setRule(registry.ApproveHold)
		want(s, "without a report", s.order("contact_update", `{"id": "c-one", "email": "new@mail.test"}`), registry.CodeStatusProhibits)
		want(s, "with one", s.order("contact_update", `{"id": "c-one", "email": "new@mail.test", `+reportEmail+`}`), registry.CodeOK)
		want(s, "the name has a deadline", s.domain("shop.example").Verification != nil, false)
	})
}

func TestFindingIsWithdrawnByTwoPeople(t *testing.T) {
	s := newScenario(t, "")
	s.do(`reg-a contact_update {"id": "c-one", "email": "nobody@dead.test"}`)
	s.must(failEmail)
	s.do(`reg-a contact_update {"id": "c-one", "email": "other@mail.test", %s}`, reportEmail)
	s.setRule(registry.ApproveUnlock)
	s.do(`operator! contact_verification_request {"id": "c-one", "withdraw": true}`)
	const back = `reg-a contact_update {"id": "c-one", "email": "nobody@dead.test"}`
	s.wantAnswer(back, "wrong earlier")
	s.approve(1)
	s.do(back)
}

func TestParkedNameLeavesTheDNSWithTwoPeople(t *testing.T) {
	for members, isParked := range map[string]bool{`"parking": {"addresses": ["wAACCg=="]}`: true, `"registrant_required": true`: false} {
		t.Run(members, func(t *testing.T) {
			s := houseScenario(t, members)
			for _, label := range []string{"held", "deleted", "decided", "delegated"} {
				s.do(`reg-a domain_create {"name": "%s.example", "registrant": "c-one"}`, label)
			}
			s.setRule(registry.ApproveHold)
			want(s, "a hold waits", s.order("domain_update", `{"name": "held.example", "add_statuses": ["clientHold"]}`) == registry.CodeOKPending, isParked)
			want(s, "a deletion is refused", s.order("domain_delete", `{"name": "deleted.example"}`) == registry.CodeStatusProhibits, isParked)
			s.do(`operator! domain_server_delete {"name": "decided.example"}`)
			d := s.domain("decided.example")
			want(s, "a deletion by the registry waits", d != nil && d.Phase == registry.PhaseNone, isParked)
			servers := `{"name": "delegated.example", "add_name_servers": ["ns1.net.test", "ns2.net.test"]}`
			want(s, "name servers", s.order("domain_update", servers), registry.CodeOK)
		})
	}
}

func TestFindingIsNotShedByOnePerson(t *testing.T) {
	for _, command := range []string{
		`operator! domain_server_set {"name": "shop.example", "registrant": "c-new"}`, `operator! contact_erase {"id": "c-one", "former": true}`,
	} {
		t.Run(command, func(t *testing.T) {
			s := houseScenario(t, `"registrant_required": true`)
			s.do(`reg-a contact_update {"id": "c-one", "email": "nobody@dead.test"}`)
			s.must(failEmail)
			s.do(`reg-a contact_update {"id": "c-one", "email": "other@mail.test", %s}`, reportEmail)
			s.setRule(registry.ApproveUnlock)
			s.wantAnswer(command, answerWaits)
		})
	}
}
