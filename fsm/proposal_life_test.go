package fsm_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

const (
	holdOne   = `! domain_server_update {"name": "one.example", "add_statuses": ["serverHold"]}`
	removeN2  = `as-ann call_propose {"method": "/x/Remove", "group": 9}`
	allRules  = `operator approval_rules {"groups": [1, 2, 3, 4, 5, 6, 7, 8, 9]}`
	approves1 = ` approval_decide {"number": 1, "approve": true}`
	refuses1  = ` approval_decide {"number": 1}`
)

// requireState fails unless the proposal is in the state.
func (w *world) requireState(number uint64, want registry.ProposalState) {
	w.t.Helper()
	w.view(func(tx *store.ReadTx) {
		w.t.Helper()
		if p, found := tx.Proposal(number); !found || p.State != want {
			w.t.Fatalf("proposal %d is %+v, want %s", number, p, want)
		}
	})
}

// requireAnswer fails unless the answer to the line contains the text.
func (w *world) requireAnswer(line, text string) {
	w.t.Helper()
	if answer := w.run(line); !strings.Contains(answer, text) {
		w.t.Fatalf("%s: %q, want %q", line, answer, text)
	}
}

func (w *world) urgently(actor, verb, body string) *fsmpb.Result {
	command := w.command(actor, verb, body)
	command.Urgent = true
	return w.apply(command)
}

func TestProposalIsVoidOnceItsObjectIsAnother(t *testing.T) {
	for name, tt := range map[string]struct{ before, proposed, meanwhile string }{
		"the next holder's lock": {`operator! domain_lock {"name": "one.example"}`, `domain_unlock {"name": "one.example"}`,
			`operator! domain_server_delete {"name": "one.example", "now": true}` + "\n" +
				`as-bob approval_decide {"number": 2, "approve": true}` + "\ntick\n" +
				`reg-a domain_create {"name": "one.example", "registrant": "c-one", "auth_info": $AUTH}` + "\n" + `operator! domain_lock {"name": "one.example"}`},
		"a case with a later hold": {`operator! case_open {"id": "C1", "type": "abuse", "names": ["one.example"]}`, `case_close {"id": "C1"}`, `operator! case_act {"id": "C1", "hold": true}`},
		"a person with other roles": {`operator person_set {"name": "cy", "roles": [1]}`, `person_set {"name": "cy", "roles": [5]}`,
			`operator person_set {"name": "cy", "roles": [2]}` + "\n" + `as-bob approval_decide {"number": 2, "approve": true}`},
		"a label that is free by now": {`operator reserved_load {"tld": "example", "labels": ["a", "b"]}`, `reserved_remove {"tld": "example", "labels": ["a", "b"]}`,
			`operator reserved_remove {"tld": "example", "labels": ["a"]}`},
	} {
		t.Run(name, func(t *testing.T) {
			w := worldWithPeople(t)
			w.must(tt.before)
			w.must(`operator approval_rules {"groups": [1, 5, 7], "list_rows": 2}`)
			w.requireAnswer("as-ann! "+tt.proposed, "pending")
			for line := range strings.Lines(tt.meanwhile) {
				w.run(strings.TrimSpace(line))
			}
			before := w.show("shown one.example")
			w.requireAnswer("as-bob"+approves1, "the proposal is void")
			w.requireState(1, registry.ProposalVoid)
			w.requireAnswer("as-bob"+approves1, "it ended at")
			w.holds("the name is unchanged", w.show("shown one.example") == before)
		})
	}
}

func TestPartsOfAListDoNotVoidEachOther(t *testing.T) {
	w := worldWithPeople(t)
	w.must(`operator! case_open {"id": "C1", "type": "abuse", "names": ["a.example", "b.example"]}`)
	w.must(`operator! case_act {"id": "C1", "hold": true}`)
	w.must(allRules)
	parts := []string{
		`reserved_load {"tld": "example", "labels": ["x"]}`, `reserved_load {"tld": "example", "labels": ["y"]}`,
		`case_open {"id": "C1", "names": ["c.example"]}`, `case_open {"id": "C1", "names": ["d.example"]}`,
		`case_release {"id": "C1", "names": ["a.example"]}`, `case_release {"id": "C1", "names": ["b.example"]}`,
	}
	for _, part := range parts {
		w.requireAnswer("as-ann! "+part, "pending")
	}
	for i := range parts {
		w.must(fmt.Sprintf(`as-bob approval_decide {"number": %d, "approve": true}`, i+1))
		w.requireState(uint64(i+1), registry.ProposalApproved)
	}
}

func TestProposalEndsWithItsAuthorsRights(t *testing.T) {
	for _, loss := range []string{
		`operator operator_revoke {"name": "ann"}`,
		`operator operator_revoke {"name": "ann", "sha256": "AQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQE="}`,
		`operator person_set {"name": "ann", "roles": [1]}`,
	} {
		for _, proposed := range []string{"as-ann" + holdOne, removeN2} {
			w := worldWithPeople(t)
			w.must(`operator approval_rules {"groups": [2, 9]}`)
			w.must(proposed)
			w.must(loss)
			w.run("as-bob" + approves1)
			w.requireState(1, registry.ProposalVoid)
			w.holds("nothing was done", !strings.Contains(w.show("shown one.example"), "serverHold"))
		}
	}
}

func TestProposalThatCannotBeDoneFailsWhole(t *testing.T) {
	w := worldWithPeople(t)
	w.must(allRules)
	w.must(`as-ann! domain_server_renew {"name": "one.example"}`)
	w.must(`reg-a domain_create {"name": "two.example", "registrant": "c-one", "auth_info": $AUTH}`) // leaves 5.00 of 25.00
	w.requireAnswer("as-bob"+approves1, "the proposal failed")
	w.requireState(1, registry.ProposalFailed)
	w.requireAnswer("show balance reg-a", "5.00")
	w.requireAnswer("as-bob"+approves1, "it ended at")
}

func TestApprovedCallIsGoodForOneSuccess(t *testing.T) {
	w := worldWithPeople(t)
	w.must(allRules)
	w.must(removeN2)
	w.must("as-bob" + approves1)
	w.requireAnswer("as-cy"+approves1, "it is running")
	w.requireAnswer(`as-cy call_end {"number": 1}`, "authorization error")
	w.must(fmt.Sprintf(`as-bob call_end {"number": 1, "code": %d}`, registry.CodeUnavailable))
	w.requireState(1, registry.ProposalFailed)
	w.must("as-cy" + approves1)
	w.now = w.now.Add(core.CallTimeout) // its node has died
	w.must("as-bob" + approves1)
	w.must(`as-bob call_end {"number": 1}`)
	w.requireState(1, registry.ProposalApproved)
	w.requireAnswer("as-bob"+approves1, "has already decided on this proposal")
}

func TestProposalsLapseOnRecord(t *testing.T) {
	w := worldWithPeople(t)
	w.must(allRules)
	w.must(removeN2)
	w.must("as-ann" + holdOne)
	w.urgently("as-ann!", "domain_server_update", `{"name": "one.example", "add_statuses": ["serverHold"]}`)
	w.must("as-bob" + approves1)
	w.must(fmt.Sprintf(`as-bob call_end {"number": 1, "code": %d}`, registry.CodeUnavailable))
	w.now = w.now.Add(7*24*time.Hour - time.Second)
	w.tickAll()
	w.requireState(2, registry.ProposalWaits)
	w.now = w.now.Add(time.Second)
	w.requireAnswer("as-bob"+approves1, "the proposal expired at")
	w.tickAll()
	w.requireState(1, registry.ProposalLapsed)
	w.requireState(2, registry.ProposalLapsed)
	w.requireState(3, registry.ProposalUrgent)
}

func TestRefusedUrgentHoldStaysOpenUntilItIsLifted(t *testing.T) {
	w := worldWithPeople(t)
	w.must(`operator approval_rules {"groups": [2]}`)
	w.must(`as-ann! case_open {"id": "C1", "type": "abuse", "names": ["one.example"], "secret": true}`)
	w.urgently("as-ann!", "case_act", `{"id": "C1", "hold": true}`)
	w.requireAnswer("as-ann"+refuses1, "a second person must decide")
	w.must("as-bob" + refuses1)
	w.requireAnswer(`as-bob approval_decide {"number": 1, "undone": true}`, "still in force")
	w.tickAll()
	w.requireState(1, registry.ProposalDisputed)
	w.must(`as-bob! case_release {"id": "C1", "hold": true}`)
	w.tickAll()
	w.requireState(1, registry.ProposalRefused)
}

func TestRefusedUrgentCallStaysOpenUntilAnotherSaysItIsUndone(t *testing.T) {
	w := worldWithPeople(t)
	w.must(allRules)
	w.must(`as-ann call_propose {"method": "/x/KeyRoll", "group": 8, "urgent": true}`)
	w.must("as-bob" + refuses1)
	w.requireAnswer(`as-ann approval_decide {"number": 1, "undone": true}`, "a second person must decide")
	w.tickAll()
	w.requireState(1, registry.ProposalDisputed)
	w.must(`as-bob approval_decide {"number": 1, "undone": true}`)
	w.requireState(1, registry.ProposalRefused)
}

// TestOnlyEndedProposalsMakeRoom has one author reach the bound of 10 000, and end them all.
func TestOnlyEndedProposalsMakeRoom(t *testing.T) {
	const bound = 10_000
	w := worldWithPeople(t)
	w.must(allRules)
	w.must(removeN2)
	flood := make([]*fsmpb.Command, bound)
	for i := range flood {
		flood[i] = w.command("as-bob", "call_propose", `{"method": "x", "group": 9}`)
	}
	if result := w.apply(flood...); result.GetProposal() != bound+1 {
		t.Fatalf("the last within the bound: %s", describe(result))
	}
	w.requireAnswer(`as-bob call_propose {"method": "x", "group": 9}`, "which is the limit")
	w.must(`operator operator_revoke {"name": "bob"}`)
	w.must(`as-bob call_propose {"method": "x", "group": 9}`)
	w.must(fmt.Sprintf(`as-bob approval_decide {"number": %d}`, bound+2))
	w.requireState(1, registry.ProposalWaits)
	w.requireState(3, registry.ProposalVoid)
	w.requireAnswer(`as-ann approval_decide {"number": 2}`, "no such proposal")
	w.view(func(tx *store.ReadTx) {
		var open []uint64
		tx.OpenProposalsAfter(0, func(p *registry.Proposal) bool { open = append(open, p.Number); return true })
		if len(open) != 1 || open[0] != 1 {
			t.Errorf("open: %v", open)
		}
	})
}

func TestOpenProposalsOutlastTheRaiseOfTheLevel(t *testing.T) {
	w := newWorldAt(t, 5)
	w.must(`operator tld_put @tld.json`)
	w.must(allRules)
	w.must(`as-ann person_set {"name": "cy", "roles": [1]}`)
	w.must(removeN2)
	w.must(`as-bob approval_decide {"number": 2, "approve": true}`)
	w.must(`as-dee call_propose {"method": "x", "group": 9}`)
	w.now = w.now.Add(time.Second)
	w.must(`as-ann call_propose {"method": "/x/RaiseLevel", "group": 9, "urgent": true}`)
	w.must(`as-dee person_set {"name": "eve", "roles": [1]}`)
	w.now = w.now.Add(time.Second)
	w.must(`operator operator_revoke {"name": "dee"}`)
	w.must(fmt.Sprintf(`operator feature_level_raise {"level": %d}`, registry.LevelProposalLife))
	w.must("as-bob" + approves1)
	w.requireState(1, registry.ProposalApproved)
	w.requireAnswer(`as-bob approval_decide {"number": 2, "approve": true}`, "has already decided on this proposal")
	w.requireState(2, registry.ProposalApproved)
	w.requireState(3, registry.ProposalVoid) // a call of level 5 has no version
	w.requireState(4, registry.ProposalUrgent)
	w.requireAnswer(`as-bob approval_decide {"number": 5, "approve": true}`, "has been revoked since")
}

func TestApprovedRemovalOfANodeEndsItsProposal(t *testing.T) {
	w := court(t, "")
	const removal = `as-ann call_propose {"method": "/x/Remove", "group": 9, "node_id": "n2"}`
	w.must(removal) // the court has two proposals
	w.must(removal)
	w.must(`as-bob approval_decide {"number": 3, "approve": true}`)
	w.must(`as-ann node_remove {"node_id": "n2"}`)
	w.requireState(3, registry.ProposalApproved)
	w.requireAnswer(`as-bob approval_decide {"number": 4, "approve": true}`, "the proposal is void")
}

func TestApproverIsToldWhatBecameOfARegistrarsChange(t *testing.T) {
	w := worldWithPeople(t)
	w.must(`operator registrar_update {"id": "reg-a", "deposit_minor": 5000, "change_limit": 1}`)
	w.must(`reg-a domain_update {"name": "one.example", "add_statuses": ["clientHold"]}`)
	for _, name := range []string{"locked.example", "lapses.example"} {
		w.must(fmt.Sprintf(`reg-a domain_create {"name": %q, "registrant": "c-one", "auth_info": $AUTH}`, name))
		w.requireAnswer(fmt.Sprintf(`reg-a domain_update {"name": %q, "add_statuses": ["clientHold"]}`, name), "pending")
	}
	w.must(`operator! domain_lock {"name": "locked.example"}`)
	w.requireAnswer("as-bob"+approves1, "nothing was done")
	w.now = w.now.AddDate(0, 0, 30)
	w.tickAll()
	w.requireState(2, registry.ProposalLapsed)
	w.requireAnswer(`as-bob approval_decide {"number": 2, "approve": true}`, "nothing was done")
	w.view(func(tx *store.ReadTx) {
		tx.OpenProposalsAfter(0, func(p *registry.Proposal) bool { t.Errorf("proposal %d is open", p.Number); return true })
	})
}

func TestUrgentCallEndsOnlyIfItCertainlyFailed(t *testing.T) {
	w := worldWithPeople(t)
	w.must(allRules)
	const end = `%s call_end {"number": 1, "code": %d}`
	w.must(`as-ann call_propose {"method": "/x/Remove", "group": 9, "node_id": "n9", "urgent": true}`)
	w.requireAnswer(fmt.Sprintf(end, "as-ann", registry.CodeOK), "a second person has to confirm")
	w.requireAnswer(fmt.Sprintf(end, "as-ann", registry.CodeOutcomeUnknown), "a second person has to confirm")
	w.requireAnswer(fmt.Sprintf(end, "as-bob", registry.CodeObjectDoesNotExist), "authorization error")
	w.requireState(1, registry.ProposalUrgent)
	w.must(fmt.Sprintf(end, "as-ann", registry.CodeObjectDoesNotExist))
	w.requireState(1, registry.ProposalFailed)
	w.requireAnswer("as-bob"+approves1, "nothing was done")

	w.urgently("as-ann!", "domain_server_update", `{"name": "one.example", "add_statuses": ["serverHold"]}`)
	w.requireAnswer(fmt.Sprintf(`as-ann call_end {"number": 2, "code": %d}`, registry.CodeConflict), "the proposal is not running")
	w.requireState(2, registry.ProposalUrgent)
	if fsm.Lookup(w.command("as-ann", "call_end", `{"number": 1}`)).MayExecute() {
		t.Error("an operator can report the end of a call without a node")
	}
}

func TestPaymentsDoNotVoidEachOther(t *testing.T) {
	s := newScenario(t, "")
	s.do(`operator approval_rules {"groups": [6]}`)
	before := s.balance("reg-a")
	s.do(`as-ann registrar_update {"id": "reg-a", "deposit_minor": 100}`)
	s.do(`as-ann registrar_update {"id": "reg-a", "deposit_minor": 20}`)
	s.do(`as-ann registrar_update {"id": "reg-a", "deposit_minor": 3, "credit_limit_minor": 5}`)
	for number := range uint64(3) {
		s.approve(number + 1)
	}
	want(s, "paid in", s.balance("reg-a")-before, 120)
	want(s, "the proposal that also sets the credit", s.proposal(3).State, registry.ProposalVoid)
}
