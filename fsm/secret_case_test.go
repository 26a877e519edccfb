package fsm_test

import (
	"fmt"
	"strings"
	"testing"

	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/store"
)

func TestSecretCaseCoversOnlyItsNamesWhileItIsOpen(t *testing.T) {
	s := newScenario(t, "")
	s.register("one.example", "two.example", "own.third")
	s.do(`operator person_set {"name": "cust", "roles": [%d], "tlds": ["third"]}`, registry.SupportRole)
	s.do(`operator! case_open {"id": "S", "type": "court", "names": ["one.example", "own.third"], "secret": true}`)
	const (
		renew = `%s domain_server_renew {"name": %q, "case": {"id": "S"}}`
		hold  = `%s domain_server_update {"name": %q, "add_statuses": ["serverHold"], "case": {"type": "udrp", "id": "S"}}`
		host  = `operator! host_server_update {"name": %q, "add_statuses": ["serverUpdateProhibited"], "case": {"type": "udrp", "id": "S"}}`
	)
	for _, line := range []string{renew, hold} {
		s.expect("object does not exist", line, "as-cust!", "own.third")
		s.expect(answerProhibits, line, "operator!", "two.example")
		s.expect(answerDone, line, "operator!", "one.example")
	}
	s.expect(answerDone, host, "ns1.net.test")
	s.do(`operator! case_close {"id": "S"}`)
	s.expect(answerProhibits, renew, "operator!", "one.example")
	s.expect(answerProhibits, host, "ns2.net.test")
	want(s, "change messages", strings.Count(s.run("show poll reg-a"), " change "), 0)
}

func TestSecretCaseIsHiddenFromStaffOfOneOfItsTLDs(t *testing.T) {
	s := newScenario(t, "")
	s.register("early.third", "late.third")
	names := []string{`"early.third"`, `"late.third"`}
	for i := range 150 { // late.third is left to a tick
		names = append(names, fmt.Sprintf(`"free%d.example"`, i))
	}
	s.do(`operator! case_open {"id": "S", "type": "court", "names": [%s], "secret": true}`, strings.Join(names, ","))
	s.do(`operator! case_act {"id": "S", "hold": true}`)
	s.tickAll()
	s.do(`operator approval_rules {"groups": [3]}`)
	s.do(`operator! domain_server_renew {"name": "early.third", "case": {"id": "S"}}`)
	third, both := []registry.DomainName{"third"}, []registry.DomainName{"example", "third"}
	early, late, renewal := s.domain("early.third"), s.domain("late.third"), s.proposal(1)
	s.view(func(tx *store.ReadTx) {
		for _, d := range []*registry.Domain{early, late} {
			tx.HistoryBack(d.ROID, func(v *store.Version) bool {
				want(s, "reason shown for one TLD", core.SeesSecret(tx, "cust", third, v.SecretCase), false)
				want(s, "reason shown for both TLDs", core.SeesSecret(tx, "cust", both, v.SecretCase), true)
				return false
			})
		}
		want(s, "proposal shown for one TLD", fsm.Rules().SeesProposal(tx, "cust", third, renewal), false)
		want(s, "proposal shown for both TLDs", fsm.Rules().SeesProposal(tx, "cust", both, renewal), true)
	})
}
