package fsm_test

import (
	"fmt"
	"strings"
	"testing"

	"cadastre/registry"
)

func TestPolicySaysWhoseCodesOpenAName(t *testing.T) {
	s := newScenario(t, "")
	s.register("one.example", "two.example", "three.example")
	s.do(`reg-a contact_update {"id": "c-one", "auth_info": $AUTH}`)
	ofContact := strings.Replace(proofJSON(), "{", fmt.Sprintf(`{"roid": %q, `, s.roidOf("c-one")), 1)
	const ask = `reg-b domain_transfer_request {"name": %q, "auth_proof": %s}`
	refused := registry.CodeInvalidAuthInfo.Error() + ": under .example only the domain's own"

	s.expect("accepted", ask, "one.example", ofContact)
	s.setPolicy(fmt.Sprintf(`"transfer_codes": %d`, registry.OwnCodeOnly))
	s.expect(refused, ask, "two.example", ofContact)
	s.setPolicy("") // keeps the choice
	s.expect(refused, ask, "two.example", ofContact)
	s.expect("accepted", ask, "two.example", "$AUTH")
	s.setPolicy(fmt.Sprintf(`"transfer_codes": %d`, registry.CodesOfContacts))
	s.expect("accepted", ask, "three.example", ofContact)
}
