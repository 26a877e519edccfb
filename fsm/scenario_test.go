package fsm_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"cadastre/query/check"
	"cadastre/registry"
	"cadastre/store"
)

// Answers that the tests of the gate expect, by their beginning.
const (
	answerDone      = "ok"
	answerWaits     = "accepted"
	answerProhibits = "object status prohibits"
	answerFrozen    = "no changes are taken"
	answerOverLimit = "data management policy"
)

// scenario is a registry in which features meet. It begins on 1 January 2000 with .example and
// .third, the registrars reg-a and reg-b, and reg-a's contact c-one and hosts ns1.net.test and
// ns2.net.test. At the end of the test its state has to pass `cadastre check`.
type scenario struct{ *world }

// newScenario returns a scenario in which the members, given as JSON, replace those of .example's
// policy.
func newScenario(t *testing.T, members string) scenario {
	t.Helper()
	t.Parallel()
	s := scenario{registryWith(t, "tld.json {"+members+"}")}
	s.do("operator tld_put @tld_third.json")
	s.do(`operator registrar_update {"id": "reg-a", "add_tlds": ["third"]}`)
	s.do(`operator registrar_update {"id": "reg-b", "add_tlds": ["third"]}`)
	t.Cleanup(func() {
		s.tickAll()
		s.view(func(tx *store.ReadTx) {
			options := check.Options{Skip: []check.Part{check.PartZones}}
			if err := check.Run(context.Background(), tx, options, func(p check.Problem) { t.Error(p) }); err != nil {
				t.Error(err)
			}
		})
	})
	return s
}

func (s scenario) do(line string, args ...any) {
	s.t.Helper()
	s.must(fmt.Sprintf(line, args...))
}

// expect runs a command whose answer has to begin so.
func (s scenario) expect(want, line string, args ...any) {
	s.t.Helper()
	line = fmt.Sprintf(line, args...)
	if got := s.run(line); !strings.HasPrefix(got, want) {
		s.t.Errorf("%s\n got %s\nwant %s", line, got, want)
	}
}

func (s scenario) setPolicy(members string) {
	s.t.Helper()
	s.do("operator tld_put @tld.json {%s}", members)
}

// register has reg-a ask for names with c-one, both hosts and a transfer code.
func (s scenario) register(names ...string) {
	s.t.Helper()
	for _, name := range names {
		s.do(`reg-a domain_create {"name": %q, "registrant": "c-one", "name_servers": ["ns1.net.test", "ns2.net.test"], "auth_info": $AUTH}`, name)
	}
}

func (s scenario) lockByCase(id, name string) {
	s.t.Helper()
	s.do(`operator! case_open {"id": %q, "type": "court", "names": [%q]}`, id, name)
	s.do(`operator! case_act {"id": %q, "lock": true}`, id)
}

func (s scenario) report(name string) string {
	return fmt.Sprintf(`reg-a domain_restore_report {"name": %q, "pre_data": "-", "post_data": "-", "deleted_at_ms": "1", "restored_at_ms": "2", "reason": "a mistake", "statements": ["true"]}`, name)
}

// wait lets time pass, with a tick on each day.
func (s scenario) wait(d time.Duration) {
	for end := s.now.Add(d); s.now.Before(end); s.tickAll() {
		s.now = s.now.Add(min(end.Sub(s.now), days(1)))
	}
}

// jump lets time pass with no tick but at the end.
func (s scenario) jump(d time.Duration) {
	s.now = s.now.Add(d)
	s.tickAll()
}

func days(n int) time.Duration { return time.Duration(n) * 24 * time.Hour }

// domain returns the domain, nil if the name is free.
func (s scenario) domain(name string) (d *registry.Domain) {
	s.view(func(tx *store.ReadTx) { d, _ = tx.Domain(registry.DomainName(name)) })
	return d
}

func (s scenario) balance(id registry.RegistrarID) (minor int64) {
	s.view(func(tx *store.ReadTx) { minor = tx.Balance(id).Minor() })
	return minor
}

func (s scenario) proposal(number uint64) (p *registry.Proposal) {
	s.view(func(tx *store.ReadTx) { p, _ = tx.Proposal(number) })
	if p == nil {
		s.t.Fatalf("there is no proposal %d", number)
	}
	return p
}

func (s scenario) approve(number uint64) {
	s.t.Helper()
	s.do(`as-bob approval_decide {"number": %d, "approve": true}`, number)
}

func want[T comparable](s scenario, what string, got, expected T) {
	s.t.Helper()
	if got != expected {
		s.t.Errorf("%s: got %v, want %v", what, got, expected)
	}
}

// addAttributeTLD adds .other, whose name servers are attributes, with further members of its policy.
func (s scenario) addAttributeTLD(members ...string) {
	s.t.Helper()
	settings := strings.Join(append(members, `"host_attributes": true`), ", ")
	policy := strings.NewReplacer("third", "other", `"T3"`, `"T4"`).Replace(s.fileWith("tld_third.json {" + settings + "}"))
	s.do("operator tld_put %s", policy)
	s.do(`operator registrar_update {"id": "reg-a", "add_tlds": ["other"]}`)
}
