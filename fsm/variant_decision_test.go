package fsm_test

import (
	"strings"
	"testing"
)

func TestStaffTransferALockedVariantToAnotherRegistrantOnlyByNamingIt(t *testing.T) {
	s := newVariantScenario(t, "")
	s.do(`reg-b contact_create %s`, strings.Replace(nextContact, "c-next", "c-winner", 1))
	s.lockByCase("C1", doubleS)
	const transfer = `operator! domain_server_transfer {"name": %q, "to": "reg-b", "registrant": "c-winner"}`
	s.expect("object status prohibits operation: the variant "+doubleS, transfer, sharpS)
	s.do(transfer, doubleS)
	want(s, "the other name's registrant", s.domain(sharpS).Registrant, "c-winner")
}
