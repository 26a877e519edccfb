package fsm_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"cadastre/registry"
)

// indirectChanges are the ways in which reg-a reaches bank.example without naming it. The name uses
// the contact c-one and the hosts ns1.net.test and ns.hoster.third, and has www.bank.example below
// it.
var indirectChanges = []struct {
	name, line string
	// need is for which part of a policy's needed_for staff is asked, 0 for none.
	need      registry.StaffNeed
	isLimited bool
}{
	{"rename", `reg-a host_update {"name": "ns1.net.test", "new_name": "ns1.thief.test"}`, registry.NeedDelegation, true},
	{"address", `reg-a host_update {"name": "ns.hoster.third", "add_addresses": ["wAACQg=="]}`, registry.NeedDelegation, true},
	{"end of the provider", `reg-a domain_delete {"name": "hoster.third"}`, registry.NeedDelegation, true},
	{"holder's name", `reg-a contact_update {"id": "c-one", "postal": [{"type": "int", "name": "Another"}]}`, registry.NeedRegistrant, true},
	{"holder's code", `reg-a contact_update {"id": "c-one", "auth_info": $AUTH}`, 0, true},
	{"holder's e-mail", `reg-a contact_update {"id": "c-one", "email": "thief@example.net"}`, 0, false},
	{"host below", `reg-a host_update {"name": "www.bank.example", "add_addresses": ["wAACQg=="]}`, 0, false},
	{"rename to below", `reg-a host_update {"name": "spare.hoster.third", "new_name": "ns.bank.example"}`, 0, false},
	{"new host below", `reg-a host_create {"name": "mail.bank.example", "addresses": ["wAACQg=="]}`, 0, false},
}

func newBankScenario(t *testing.T) scenario {
	t.Helper()
	s := newScenario(t, "")
	s.do(`operator tld_put @tld_third.json {"no_sacrificial_domain": false, "sacrificial_domain": "gone.third"}`)
	s.do(`reg-a contact_create {"id": "c-two", "postal": [{"type": "int", "name": "B", "city": "Bern", "country_code": "CH"}], "email": "b@example.net"}`)
	s.do(`reg-a domain_create {"name": "hoster.third", "registrant": "c-two"}`)
	s.do(`reg-a host_create {"name": "ns.hoster.third", "addresses": ["wAACCg=="]}`)
	s.do(`reg-a host_create {"name": "spare.hoster.third", "addresses": ["wAACDA=="]}`)
	for _, name := range []string{"bank.example", "shop.example"} {
		s.do(`reg-a domain_create {"name": %q, "registrant": "c-one", "name_servers": ["ns1.net.test", "ns.hoster.third"]}`, name)
	}
	s.do(`reg-a host_create {"name": "www.bank.example", "addresses": ["wAACCw=="]}`)
	return s
}

// TestIndirectChangesMeetEveryRule tries each way to change a name through a host or contact
// against each rule that protects names.
func TestIndirectChangesMeetEveryRule(t *testing.T) {
	for _, change := range indirectChanges {
		t.Run(change.name, func(t *testing.T) {
			s := newBankScenario(t)
			s.do(`operator! domain_lock {"name": "bank.example"}`)
			s.expect("object ", "%s", change.line) // a status or an association prohibits it
			s.do(`operator! domain_unlock {"name": "bank.example"}`)

			s.lockByCase("C-1", "bank.example")
			s.expect("object ", "%s", change.line) // a status or an association prohibits it
			s.do(`operator! case_close {"id": "C-1"}`)

			s.do(`operator! freeze {"tld": "example", "on": true}`)
			s.expect(answerFrozen, "%s", change.line)
			s.do(`operator! freeze {"tld": "example"}`)

			if change.need != 0 {
				s.setPolicy(fmt.Sprintf(`"approval": {"needed_for": [%d]}`, change.need))
				s.expect("object ", "%s", change.line) // a status or an association prohibits it
				s.setPolicy(`"approval": {"is_given": true}`)
			}
			s.do(`operator registrar_update {"id": "reg-a", "change_limit": 1}`)
			if change.isLimited {
				s.expect(answerOverLimit, "%s", change.line)
				s.do(`operator registrar_update {"id": "reg-a", "change_limit": 3}`)
			}
			s.do("%s", change.line)
		})
	}
}

func TestChangeLimitHoldsInEveryHour(t *testing.T) {
	s := newScenario(t, "")
	s.register("a.example", "b.example", "c.example", "d.example", "e.example")
	s.do(`operator registrar_update {"id": "reg-a", "change_limit": 2}`)
	const hold = `reg-a domain_update {"name": %q, "add_statuses": ["clientHold"]}`
	s.expect(answerDone, hold, "a.example")
	s.wait(59 * time.Minute)
	s.expect(answerDone, hold, "b.example")
	s.wait(time.Minute) // the first is an hour old, the second is not
	s.expect(answerDone, hold, "c.example")
	s.expect(answerWaits, hold, "d.example")
	s.expect(answerOverLimit, `reg-a domain_delete {"name": "e.example"}`)
	s.approve(1)
	want(s, "the approved hold", s.domain("d.example").IsDelegated(), false)
}

func TestUnansweredTransfersCountAgainstTheLimit(t *testing.T) {
	s := newScenario(t, "")
	names := []string{"a.example", "b.example", "c.example"}
	s.register(names...)
	s.do(`operator registrar_update {"id": "reg-a", "change_limit": 2}`)
	for _, name := range names {
		s.do(`reg-b domain_transfer_request {"name": %q, "auth_proof": $AUTH}`, name)
	}
	s.wait(days(6))
	want(s, "sponsor of the second", s.domain("b.example").Sponsor, "reg-b")
	want(s, "sponsor of the third", s.domain("c.example").Sponsor, "reg-a")
	s.approve(1)
	want(s, "sponsor once staff agrees", s.domain("c.example").Sponsor, "reg-b")
}

func TestContactOfALockedNameStaysWithItsRegistrar(t *testing.T) {
	s := newScenario(t, "")
	s.do(`reg-a contact_update {"id": "c-one", "auth_info": $AUTH}`)
	s.register("bank.example")
	s.do(`reg-b contact_transfer_request {"id": "c-one", "auth_proof": $AUTH}`)
	s.do(`operator! domain_lock {"name": "bank.example"}`)
	s.expect(answerProhibits, `reg-a contact_transfer_approve {"id": "c-one"}`)
	s.wait(days(6))
	want(s, "the transfer is cancelled", strings.Contains(s.run("show contact c-one"), "serverCancelled"), true)
	s.expect(answerProhibits, `reg-b contact_transfer_request {"id": "c-one", "auth_proof": $AUTH}`)
}

func TestImportLeavesProtectedNamesAlone(t *testing.T) {
	const (
		first = `operator! domain_import {"registrar": "reg-a", "name": "bank.example", "roid": "I1", "registrant": "c-one", "name_servers": ["ns1.net.test"]}`
		more  = `operator! domain_import {"registrar": "reg-a", "name": "bank.example", "roid": "I1", "registrant": "c-one", "name_servers": ["ns1.net.test", "ns2.net.test"], "complete": true}`
		rules = `operator approval_rules {"groups": [3]}`
	)
	for name, c := range map[string]struct {
		protection, answer string
		after              time.Duration
	}{
		"registry lock":                  {`operator! domain_lock {"name": "bank.example"}`, answerProhibits, 0},
		"case":                           {`operator! case_open {"id": "C", "type": "court", "names": ["bank.example"]}`, answerProhibits, 0},
		"status":                         {`operator! domain_server_update {"name": "bank.example", "add_statuses": ["serverUpdateProhibited"]}`, answerProhibits, 0},
		"second person":                  {rules, answerProhibits, days(2)},
		"second person, during the move": {rules, answerDone, time.Hour},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScenario(t, "")
			s.do(first)
			s.wait(c.after)
			s.do("%s", c.protection)
			s.expect(c.answer, more)
		})
	}
}

// TestSecondPersonFollowsEffects has one person try each measure, as urgent, under each rule alone.
func TestSecondPersonFollowsEffects(t *testing.T) {
	names, unlock, hold := registry.ApproveNames, registry.ApproveUnlock, registry.ApproveHold
	for _, c := range []struct {
		name, verb, body string
		waitsUnder       []registry.ApprovalGroup
	}{
		{"redirect", "case_act", `{"id": "C", "redirect": {"names": ["ns.police.test"]}}`, []registry.ApprovalGroup{names, unlock, hold}},
		{"further year", "case_act", `{"id": "C", "renew": true}`, []registry.ApprovalGroup{names}},
		{"hold", "case_act", `{"id": "C", "hold": true}`, nil},
		{"name out of a case", "case_release", `{"id": "C", "names": ["bank.example"]}`, []registry.ApprovalGroup{unlock}},
		{"lock taken back", "case_release", `{"id": "C", "lock": true}`, []registry.ApprovalGroup{unlock}},
		{"deletion", "domain_server_delete", `{"name": "bank.example"}`, []registry.ApprovalGroup{names, unlock, hold}},
		{"renewal", "domain_server_renew", `{"name": "bank.example"}`, []registry.ApprovalGroup{names}},
	} {
		for _, group := range []registry.ApprovalGroup{names, unlock, hold} {
			t.Run(fmt.Sprint(c.name, " under ", group), func(t *testing.T) {
				s := newScenario(t, "")
				s.register("bank.example")
				s.lockByCase("C", "bank.example")
				s.do(`operator approval_rules {"groups": [%d]}`, group)
				before := s.run("show shown bank.example") + s.run("show domain bank.example")
				command := s.command("as-ann!", c.verb, c.body)
				command.Urgent = true
				waits := s.apply(command).GetProposal() != 0 && s.proposal(1).State == registry.ProposalWaits
				want(s, "it waits", waits, slices.Contains(c.waitsUnder, group))
				want(s, "the name is unchanged", before == s.run("show shown bank.example")+s.run("show domain bank.example"), waits)
				if waits {
					s.approve(1)
					want(s, "the name is unchanged once approved", before == s.run("show shown bank.example")+s.run("show domain bank.example"), false)
				}
			})
		}
	}
}

func TestRulesOfFormsHoldForEveryClient(t *testing.T) {
	s := newScenario(t, "")
	for url, answer := range map[string]string{
		"https://www.example.com/a": answerDone, "www.example.com": answerDone, "": answerDone,
		"javascript:alert(1)": "parameter syntax", "ftp://example.com": "parameter syntax", "https://a@example.com": "parameter syntax",
	} {
		s.expect(answer, `operator registrar_update {"id": "reg-a", "url": %q}`, url)
	}
	s.do(`operator! case_open {"id": "C", "type": "abuse"}`)
	s.expect("parameter value refused", `operator! case_act {"id": "C", "lock": true, "ds": [{"key_tag": 1, "algorithm": 13, "digest_type": 2, "digest": "AAAA"}]}`)
}

// TestPurgeReleasesAttributesOfOtherTLDs follows RFC 9874: no delegation may point below a free
// name.
func TestPurgeReleasesAttributesOfOtherTLDs(t *testing.T) {
	s := newScenario(t, "")
	s.addAttributeTLD()
	s.register("hoster.example")
	s.do(`reg-a domain_create {"name": "bank.other", "registrant": "c-one", "host_attributes": [{"name": "ns.other.test"}, {"name": "a.ns.hoster.example"}]}`)
	s.do(`operator! domain_lock {"name": "bank.other"}`)
	s.expect(answerProhibits, `reg-a domain_delete {"name": "hoster.example"}`)
	s.do(`operator! domain_unlock {"name": "bank.other"}`)
	s.do(`reg-a domain_delete {"name": "hoster.example"}`)
	s.tickAll()
	want(s, "the provider's name", s.domain("hoster.example"), nil)
	want(s, "name servers that are left", len(s.domain("bank.other").HostAttributes), 1)
}

func TestPurgeReleasesHostsThatAreOlderThanTheirTLD(t *testing.T) {
	s := newScenario(t, "")
	s.do(`reg-a host_create {"name": "ns.hoster.other"}`)
	s.do(`reg-a domain_create {"name": "bank.example", "registrant": "c-one", "name_servers": ["ns1.net.test", "ns.hoster.other"]}`)
	s.addAttributeTLD()
	s.do(`reg-a domain_create {"name": "hoster.other", "registrant": "c-one"}`)
	s.do(`operator! domain_server_delete {"name": "hoster.other", "now": true}`)
	s.tickAll()
	want(s, "name servers that are left", len(s.domain("bank.example").NameServers), 1)
}
