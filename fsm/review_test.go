package fsm_test

import (
	"fmt"
	"strings"
	"testing"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

const (
	reviewsCreates     = `"approval": {"needed_for": [1]}`
	reviewsTransfers   = `"approval": {"needed_for": [2]}`
	reviewsDelegations = `"approval": {"needed_for": [4]}`
)

func TestWaitingUpdateEndsWithWhatItBuiltOn(t *testing.T) {
	for name, c := range map[string]struct {
		line  string
		after int // days
		state registry.ProposalState
	}{
		"transfer by staff": {`operator! domain_server_transfer {"name": "won.example", "to": "reg-b"}`, 0, registry.ProposalVoid},
		"move":              {`operator! registrar_move {"id": "reg-a", "to": "reg-b"}`, 1, registry.ProposalVoid},
		"deletion":          {`operator! domain_server_delete {"name": "won.example"}`, 0, registry.ProposalVoid},
		"other servers":     {`operator! domain_server_set {"name": "won.example", "name_servers": {"names": ["ns1.net.test", "ns.court.test"]}}`, 0, registry.ProposalVoid},
		"time":              {`operator note_add {"name": "won.example", "text": "-"}`, 15, registry.ProposalLapsed},
		"lock":              {`operator! domain_lock {"name": "won.example"}`, 0, registry.ProposalFailed},
		"suspension":        {`operator registrar_update {"id": "reg-a", "state": 2}`, 0, registry.ProposalFailed},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScenario(t, reviewsDelegations)
			s.register("won.example")
			s.do(`reg-a host_create {"name": "ns.former.test"}`)
			s.wait(days(6))
			s.expect(answerWaits, `reg-a domain_update {"name": "won.example", "add_name_servers": ["ns.former.test"]}`)
			s.do("%s", c.line)
			s.wait(days(c.after))
			s.run(`as-bob approval_decide {"number": 1, "approve": true}`)
			d := s.domain("won.example")
			want(s, "name servers", len(d.NameServers), 2)
			want(s, "pendingUpdate", d.Statuses.Has(registry.StatusPendingUpdate), false)
			want(s, "the proposal", s.proposal(1).State, c.state)
			want(s, "the registrar is told", strings.Contains(s.run("show poll reg-a"), "decision won.example refused=true"), true)
		})
	}
}

func TestUngrantedNameLeavesNothingBehind(t *testing.T) {
	for name, lines := range map[string][]string{
		"refusal":  {`as-bob approval_decide {"number": 1}`},
		"purge":    {`operator! domain_server_delete {"name": "wish.example", "now": true}`},
		"deletion": {`operator! domain_server_delete {"name": "wish.example"}`},
		"move":     {`operator! registrar_move {"id": "reg-a", "to": "reg-b"}`},
		"rights":   {`operator registrar_update {"id": "reg-a", "disable": true}`, `as-bob approval_decide {"number": 1, "approve": true}`},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScenario(t, reviewsCreates)
			before := s.balance("reg-a")
			s.register("wish.example")
			s.expect(answerProhibits, `reg-a host_create {"name": "www.wish.example", "addresses": ["wAACQg=="]}`)
			s.expect(answerProhibits, `operator! domain_server_transfer {"name": "wish.example", "to": "reg-b"}`)
			for _, line := range lines {
				s.do("%s", line)
			}
			s.tickAll()
			want(s, "the name", s.domain("wish.example"), nil)
			want(s, "the balance", s.balance("reg-a"), before)
			want(s, "the proposal is open", s.proposal(1).IsOpen(), false)
		})
	}
}

func TestApprovedTransferGoesToNoDisabledRegistrar(t *testing.T) {
	s := newScenario(t, reviewsTransfers)
	s.register("shop.example")
	before := s.balance("reg-b")
	s.do(`reg-b domain_transfer_request {"name": "shop.example", "auth_proof": $AUTH}`)
	s.do(`operator registrar_update {"id": "reg-b", "disable": true}`)
	s.wait(days(6))
	s.approve(1)
	want(s, "sponsor", s.domain("shop.example").Sponsor, "reg-a")
	want(s, "the requester's balance", s.balance("reg-b"), before)
	want(s, "the proposal", s.proposal(1).State, registry.ProposalFailed)
}

// TestTransferWaitsForStaffAcrossTheExpiry has the losing registrar's time end first, then the
// term, then the time of staff. Ticks must get past all three.
func TestTransferWaitsForStaffAcrossTheExpiry(t *testing.T) {
	s := newScenario(t, reviewsTransfers)
	s.register("shop.example")
	s.jump(days(358))
	s.do(`reg-a domain_update {"name": "shop.example", "auth_info": $AUTH}`)
	s.do(`reg-b domain_transfer_request {"name": "shop.example", "auth_proof": $AUTH}`)
	s.wait(days(10))
	want(s, "year of the expiry", s.domain("shop.example").ExpiresAt.Year(), 2002)
	s.approve(1)
	want(s, "sponsor", s.domain("shop.example").Sponsor, "reg-b")
}

func TestNothingIsApprovedDuringAFreeze(t *testing.T) {
	s := newScenario(t, reviewsCreates)
	s.register("wish.example")
	s.do(`operator! freeze {"tld": "example", "on": true}`)
	s.wait(days(20))
	s.expect(answerProhibits, `as-bob approval_decide {"number": 1, "approve": true}`)
	s.do(`operator! freeze {"tld": "example"}`)
	s.wait(days(13))
	s.approve(1)
	want(s, "the name is delegated", s.domain("wish.example").IsDelegated(), true)
}

func TestReviewCoversTransfersThatAreUnderWay(t *testing.T) {
	s := newScenario(t, "")
	s.register("shop.example")
	s.do(`reg-b domain_transfer_request {"name": "shop.example", "auth_proof": $AUTH}`)
	s.setPolicy(reviewsTransfers)
	s.register("early.example")
	s.do(`reg-b domain_transfer_request {"name": "early.example", "auth_proof": $AUTH}`)
	s.approve(1)
	s.wait(days(6))
	want(s, "sponsor of the name that staff approved early", s.domain("early.example").Sponsor, "reg-b")
	want(s, "sponsor of the other", s.domain("shop.example").Sponsor, "reg-a")
	s.approve(2)
	want(s, "its sponsor once staff agrees", s.domain("shop.example").Sponsor, "reg-b")
}

func TestWhatStaffHasSeenCannotBeSwapped(t *testing.T) {
	for name, swap := range map[string]string{
		"registrant":  `reg-a contact_update {"id": "c-one", "postal": [{"type": "int", "name": "Another"}]}`,
		"name server": `reg-a host_update {"name": "ns1.net.test", "new_name": "ns1.thief.test"}`,
	} {
		t.Run(name, func(t *testing.T) {
			s := newScenario(t, `"approval": {"needed_for": [1], "people": 2}`)
			s.register("wish.example")
			s.do(`as-ann approval_decide {"number": 1, "approve": true}`)
			s.do("%s", swap)
			s.approve(1)
			want(s, "the proposal", s.proposal(1).State, registry.ProposalFailed)
			want(s, "the name", s.domain("wish.example"), nil)
		})
	}
}

func TestApprovedTransfersAreNotCounted(t *testing.T) {
	s := newScenario(t, reviewsTransfers)
	names := []string{"a.example", "b.example", "c.example"}
	s.register(names...)
	s.do(`operator registrar_update {"id": "reg-a", "change_limit": 1}`)
	for i, name := range names {
		s.do(`reg-b domain_transfer_request {"name": %q, "auth_proof": $AUTH}`, name)
		s.approve(uint64(i + 1))
	}
	s.expect(answerDone, `reg-a domain_transfer_approve {"name": "a.example"}`)
	s.wait(days(6))
	for _, name := range names {
		want(s, "sponsor of "+name, s.domain(name).Sponsor, "reg-b")
	}
}

func TestReviewInOneTLDBlocksNoLargeHostOfAnother(t *testing.T) {
	s := newScenario(t, `"approval": {"needed_for": [3, 4]}`)
	s.register("hoster.third")
	s.do(`reg-a host_create {"name": "ns.hoster.third", "addresses": ["wAACCg=="]}`)
	var creates []*fsmpb.Command
	for i := range 2100 { // more than the gate loads
		creates = append(creates, s.command("reg-a", "domain_create",
			fmt.Sprintf(`{"name": "n%d.third", "registrant": "c-one", "name_servers": ["ns1.net.test", "ns.hoster.third"]}`, i)))
	}
	s.apply(creates...)
	const renumber = `reg-a host_update {"name": "ns.hoster.third", "add_addresses": [%q]}`
	s.expect(answerDone, renumber, "wAACCw==")
	s.do(`operator registrar_update {"id": "reg-a", "change_limit": 3000}`)
	s.expect(answerDone, renumber, "wAACDA==")
	s.expect(answerOverLimit, renumber, "wAACDQ==")
}

func TestLockKeepsARegistrationWaiting(t *testing.T) {
	s := newScenario(t, reviewsCreates)
	s.register("wish.example")
	s.lockByCase("C-1", "wish.example")
	s.jump(days(400))
	s.expect(answerProhibits, `as-bob approval_decide {"number": 1, "approve": true}`)
	s.do(`operator! case_close {"id": "C-1"}`)
	s.approve(1)
	want(s, "the name is delegated", s.domain("wish.example").IsDelegated(), true)
}
