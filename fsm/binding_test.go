package fsm_test

import (
	"fmt"
	"strings"
	"testing"

	"cadastre/registry"
)

func contactNamed(registrar, id, name string) string {
	return fmt.Sprintf(`%s contact_create {"id": %q, "postal": [{"type": "int", "name": %q, "city": "Bern", "country_code": "CH"}], "email": "b@mail.test"}`,
		registrar, id, name)
}

func (s scenario) doAll(lines []string) {
	s.t.Helper()
	for _, line := range lines {
		s.must(line)
	}
}

func TestDecidedTransferGoesToTheProposedPerson(t *testing.T) {
	const update = `reg-b contact_update {"id": "cust-77", `
	const deletion = `reg-b contact_delete {"id": "cust-77"}`
	for name, c := range map[string]struct {
		meanwhile []string
		state     registry.ProposalState
	}{
		"the id goes to another customer": {[]string{deletion, contactNamed("reg-b", "cust-77", "Sam Stranger")}, registry.ProposalVoid},
		"the contact is deleted":          {[]string{deletion}, registry.ProposalVoid},
		"another person is written in":    {[]string{update + `"postal": [{"type": "int", "name": "Sam Stranger"}]}`}, registry.ProposalVoid},
		"the winner corrects her details": {[]string{update + `"email": "new@mail.test", "voice": {"number": "+41.310000000"}}`}, registry.ProposalApproved},
		"a missing kind is filled in":     {[]string{update + `"kind": "person"}`}, registry.ProposalApproved},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScenario(t, `"registrant_required": true`)
			s.register("brand.example")
			s.must(contactNamed("reg-b", "cust-77", "Wendy Winner"))
			s.do(`operator approval_rules {"groups": [%d]}`, registry.ApproveNames)
			s.expect(answerWaits, `operator! domain_server_transfer {"name": "brand.example", "to": "reg-b", "registrant": "cust-77"}`)
			s.doAll(c.meanwhile)
			answer := s.run(`as-bob approval_decide {"number": 1, "approve": true}`)
			want(s, "the proposal, with the answer "+answer, s.proposal(1).State, c.state)
			want(s, "the name has moved", s.domain("brand.example").Sponsor == "reg-b", c.state == registry.ProposalApproved)
			want(s, "what is kept of the contact", len(s.proposal(1).Bindings), 0)
		})
	}
}

func TestProposedHoldPassesToNoLaterRegistration(t *testing.T) {
	const deletion = `reg-a domain_delete {"name": "bad.example"}`
	for name, c := range map[string]struct {
		meanwhile []string
		state     registry.ProposalState
	}{
		"the name is free":      {[]string{deletion}, registry.ProposalApproved},
		"a stranger has got it": {[]string{deletion, `reg-b domain_create {"name": "bad.example"}`}, registry.ProposalVoid},
		"its holder changed it": {[]string{`reg-a domain_update {"name": "bad.example", "add_statuses": ["clientHold"]}`}, registry.ProposalApproved},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScenario(t, `"registrant_required": false`)
			s.register("bad.example")
			s.do(`operator! case_open {"id": "C", "type": "court"}`)
			s.do(`operator! case_act {"id": "C", "hold": true}`)
			s.do(`operator approval_rules {"groups": [%d]}`, registry.ApproveHold)
			s.expect(answerWaits, `operator! case_open {"id": "C", "names": ["bad.example"]}`)
			for _, line := range c.meanwhile {
				s.must(line)
				s.tickAll()
			}
			s.approve(1)
			want(s, "the proposal", s.proposal(1).State, c.state)
		})
	}
}

func TestProposedNameServerKeepsItsAddresses(t *testing.T) {
	s := newScenario(t, `"registrant_required": true`)
	s.register("bank.example", "hoster.example")
	s.do(`reg-a host_create {"name": "ns.hoster.example", "addresses": ["wAACCg=="]}`)
	s.do(`operator approval_rules {"groups": [%d]}`, registry.ApproveNames)
	s.expect(answerWaits, `operator! domain_server_set {"name": "bank.example", "name_servers": {"names": ["ns.hoster.example", "ns1.net.test"]}}`)
	s.do(`reg-a host_update {"name": "ns.hoster.example", "add_addresses": ["wAACCw=="]}`)
	answer := s.run(`as-bob approval_decide {"number": 1, "approve": true}`)
	want(s, "the proposal", s.proposal(1).State, registry.ProposalVoid)
	want(s, "the host is named in "+answer, strings.Contains(answer, "ns.hoster.example"), true)
}

func TestProposalsShareAHostThatTheFirstCreates(t *testing.T) {
	s := newScenario(t, `"registrant_required": true`)
	s.register("one.example", "two.example")
	s.do(`operator approval_rules {"groups": [%d]}`, registry.ApproveNames)
	for _, name := range []string{"one.example", "two.example"} {
		s.expect(answerWaits, `operator! domain_server_set {"name": %q, "name_servers": {"names": ["ns.court.test", "ns1.net.test"]}}`, name)
	}
	s.approve(1)
	s.approve(2)
	want(s, "the second proposal", s.proposal(2).State, registry.ProposalApproved)
}

func TestReviewedRegistrationIsJudgedAgain(t *testing.T) {
	for meanwhile, state := range map[string]registry.ProposalState{
		`operator tld_put @tld.json {"min_name_servers": 3, ` + reviewsCreates + `}`:             registry.ProposalFailed,
		`operator tld_put @tld.json {"min_period_years": 2, ` + reviewsCreates + `}`:             registry.ProposalFailed,
		`operator tld_put @tld.json {"max_contacts": 3, ` + reviewsCreates + `}`:                 registry.ProposalApproved,
		`reg-a contact_update {"id": "c-one", "email": "corrected@mail.test", "kind": "person"}`: registry.ProposalApproved,
	} {
		t.Run(meanwhile, func(t *testing.T) {
			s := newScenario(t, reviewsCreates)
			before := s.balance("reg-a")
			s.register("wish.example")
			s.must(meanwhile)
			s.approve(1)
			want(s, "the request", s.proposal(1).State, state)
			want(s, "the price is given back", s.balance("reg-a") == before, state == registry.ProposalFailed)
		})
	}
}

func TestWhatWaitedAtLevel6IsStillBound(t *testing.T) {
	for isSwapped, states := range map[bool][2]registry.ProposalState{
		false: {registry.ProposalApproved, registry.ProposalApproved},
		true:  {registry.ProposalFailed, registry.ProposalVoid},
	} {
		s := scenario{newWorldAt(t, 6)}
		s.setPolicy(`"approval": {"needed_for": [3]}`)
		s.do(`operator registrar_create {"id": "reg-a", "roid": "RA", "currency": "EUR", "tlds": ["example"], "opening_deposit_minor": 100000}`)
		s.doAll([]string{"reg-a contact_create @contact.json", contactNamed("reg-a", "c-new", "Bert Buyer")})
		s.do(`reg-a domain_create {"name": "one.example", "registrant": "c-one"}`)
		s.do(`reg-a domain_create {"name": "two.example", "registrant": "c-one"}`)
		s.setRule(registry.ApproveNames)
		s.expect(answerWaits, `reg-a domain_update {"name": "one.example", "registrant": "c-new"}`)
		s.expect(answerWaits, `operator! domain_server_set {"name": "two.example", "registrant": "c-new"}`)
		s.do(`operator feature_level_raise {"level": %d}`, registry.MaxFeatureLevel)
		if isSwapped {
			s.doAll([]string{`reg-a contact_delete {"id": "c-new"}`, contactNamed("reg-a", "c-new", "Bert Buyer")})
		}
		s.approve(1)
		s.approve(2)
		want(s, "the request and the proposal", [2]registry.ProposalState{s.proposal(1).State, s.proposal(2).State}, states)
	}
}
