package fsm_test

import (
	"fmt"
	"testing"

	"cadastre/registry"
)

const undoFirstPlan = `{"undo": {"actor": "plan:1"}}`

// planStatuses runs a plan that adds or removes statuses, which are given as JSON strings.
func (s scenario) planStatuses(verb, statuses string, names ...string) {
	s.apply(s.draft("ben", fmt.Sprintf(`{"domain_server_update": {"%s_statuses": [%s]}}`, verb, statuses), names...))
	s.tickAll()
}

func (s scenario) setStatuses(verb, statuses string, names ...string) {
	for _, name := range names {
		s.do(`operator! domain_server_update {"name": %q, "%s_statuses": [%s]}`, name, verb, statuses)
	}
}

func (s scenario) wantStatuses(name, statuses string) {
	s.t.Helper()
	want(s, "the statuses of "+name, fmt.Sprint(s.domain(name).Statuses), statuses)
}

func TestUndoTakesBackThePlansStatusesAndNoOthers(t *testing.T) {
	s, _ := newUndoScenario(t, 6)
	s.setStatuses("add", `"serverHold"`, "n1.example")
	s.planStatuses("add", `"serverHold", "serverUpdateProhibited"`, planNames(6)...)
	s.setStatuses("add", `"serverRenewProhibited"`, "n2.example")
	s.setStatuses("remove", `"serverHold"`, "n3.example")
	s.setStatuses("add", `"serverHold"`, "n3.example")
	s.do(`operator! domain_lock {"name": "n4.example"}`)
	s.do(`operator! case_open {"id": "C1", "type": "court", "names": ["n5.example"]}`)
	s.do(`operator! case_act {"id": "C1", "hold": true}`)
	s.tickAll()
	s.runPlan(undoFirstPlan, "n0 changed", "n1 changed", "n2 changed", "n3 partly serverHold:conflict", "n4 changed", "n5 changed")
	for i, statuses := range []string{"[]", "[serverHold]", "[serverRenewProhibited]", "[serverHold]", fmt.Sprint(registry.CaseLocks()), "[serverHold]"} {
		s.wantStatuses(planNames(6)[i], statuses)
	}
	s.do(`operator! domain_unlock {"name": "n4.example"}`)
	s.do(`operator! case_close {"id": "C1"}`)
	s.tickAll()
	s.wantStatuses("n4.example", "[]")
	s.wantStatuses("n5.example", "[]")
}

func TestUndoLeavesTheHoldOfAVerification(t *testing.T) {
	s := scenario{verifyingWorld(t, "")}
	s.do(`operator! contact_verification_request {"id": "c-one", "fields": ["email"]}`)
	s.planStatuses("add", `"serverHold"`, "one.example")
	s.onDay(15)
	s.runPlan(undoFirstPlan, "one changed")
	s.wantStatuses("one.example", "[serverHold]")
	want(s, "its own statuses", len(s.domain("one.example").OwnStatuses()), 0)
}

func TestUndoSetsNoLockAgainstWhatIsPending(t *testing.T) {
	s, _ := newUndoScenario(t, 3)
	const locks = `"serverDeleteProhibited", "serverTransferProhibited"`
	s.setStatuses("add", locks, planNames(3)...)
	s.planStatuses("remove", locks, planNames(3)...)
	s.do(`reg-a domain_delete {"name": "n1.example"}`)
	s.do(`reg-a domain_update {"name": "n2.example", "auth_info": $AUTH}`)
	s.do(askForName, "n2.example")
	s.runPlan(undoFirstPlan, "n0 changed", "n1 partly serverDeleteProhibited:conflict", "n2 partly serverTransferProhibited:conflict")
	s.wantStatuses("n0.example", "[serverDeleteProhibited serverTransferProhibited]")
}

func TestUndoOfStatusesAsksASecondPerson(t *testing.T) {
	for verb, group := range map[string]registry.ApprovalGroup{"add": registry.ApproveUnlock, "remove": registry.ApproveHold} {
		for _, isInCase := range []bool{false, true} {
			t.Run(fmt.Sprint(verb, isInCase), func(t *testing.T) {
				s, _ := newUndoScenario(t, 1)
				if verb == "remove" {
					s.setStatuses("add", `"serverHold"`, "n0.example")
				}
				if s.planStatuses(verb, `"serverHold"`, "n0.example"); isInCase {
					s.do(`operator! case_open {"id": "C1", "type": "court", "names": ["n0.example"]}`)
					s.do(`operator! case_act {"id": "C1", "hold": true}`)
					s.tickAll()
				}
				s.setRule(group)
				hiding := s.draft("ann", undoFirstPlan)
				hiding.GetUndo().Groups = nil
				s.apply(hiding)
				s.wantPlan("done", "n0 left refused")
				s.apply(s.draft("ann", undoFirstPlan))
				s.wantPlan("draft", "n0 waiting")
				s.approve(1)
				s.wantPlan("done", "n0 changed")
			})
		}
	}
}

func TestUndoPassesOnlyTheLockThatItLifts(t *testing.T) {
	s, _ := newUndoScenario(t, 2)
	for _, name := range planNames(2) {
		s.do(`as-ben! domain_server_set {"name": %q, "registrant": "other"}`, name)
		s.do(`as-ben! domain_server_update {"name": %q, "add_statuses": ["serverUpdateProhibited"]}`, name)
	}
	s.lockByCase("C1", "n1.example")
	s.tickAll()
	s.runPlan(s.undoFromNow("ben"), "n0 changed", "n1 partly registrant:locked")
	want(s, "the holder", s.holderEmail("n0.example"), "holder@first.net")
	want(s, "the holder in the case", s.holderEmail("n1.example"), "other@first.net")
}

func TestUndoLiftsOnlyTheRegistryLocksOfAPlan(t *testing.T) {
	s, _ := newUndoScenario(t, 4)
	s.apply(s.draft("ben", `{"domain_lock": {}}`, "n1.example", "n2.example", "n3.example"))
	s.tickAll()
	s.do(`as-ben! domain_lock {"name": "n0.example"}`)
	s.do(`as-ben! domain_server_update {"name": "n1.example", "add_statuses": ["serverHold"]}`)
	s.do(`as-ben! domain_unlock {"name": "n3.example", "seconds": 600}`)
	s.runPlan(s.undoFromNow("ben"), "n0 left registry_lock:uncovered", "n1 changed", "n2 changed", "n3 left server_statuses:uncovered registry_lock:conflict")
	s.wantStatuses("n1.example", "[]")
	s.wantStatuses("n2.example", "[]")
	s.wantStatuses("n0.example", fmt.Sprint(registry.CaseLocks()))
}
