package fsm_test

import (
	"testing"

	"cadastre/registry"
)

func TestFreezeIsRememberedUntilItsTimeIsGivenBack(t *testing.T) {
	s := newScenario(t, "")
	s.register("a.example")
	s.jump(days(10))
	s.do(`reg-a domain_delete {"name": "a.example"}`)
	s.do(`operator! freeze {"on": true}`)
	s.jump(days(60))
	s.do(`operator! freeze {"tld": "example", "on": true}`)
	s.do(`operator! freeze {}`)
	s.jump(days(3 * 365))
	s.do(`operator! freeze {"tld": "third", "on": true}`)
	s.do(`operator! freeze {"tld": "example"}`)
	s.jump(days(1))
	d := s.domain("a.example")
	want(s, "the name can still be restored", d != nil && d.Phase == registry.PhaseRedemption, true)
}
