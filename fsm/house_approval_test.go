package fsm_test

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"testing"

	"cadastre/fsm"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/logtest"
)

// withRule is withHouse with name servers for shop.example, a second clerk, and one two-person rule.
func withRule(t *testing.T, group registry.ApprovalGroup, before ...string) *logtest.Registry {
	r := withHouse(t)
	r.Must(`staff person_set {"name": "second", "roles": [2]}`)
	for _, host := range []string{"used", "spare"} {
		r.Must(fmt.Sprintf(`nic/staff:clerk host_create {"name": "%s.dns.test", "roid": "H%d"}`, host, len(host)))
	}
	r.Must(`nic/staff:clerk domain_update {"name": "shop.example", "add_name_servers": ["used.dns.test"]}`)
	for _, line := range before {
		r.Must(line)
	}
	r.Must(fmt.Sprintf(`staff approval_rules {"groups": [%d]}`, group))
	return r
}

// sendAs sends the command with a client transaction id, and in the operator's name if one is given.
func sendAs(t *testing.T, r *logtest.Registry, operator, clTRID, line string) registry.Code {
	t.Helper()
	c := r.Command(line)
	if c.Cltrid = clTRID; operator != "" {
		c.Actor.Id = operator
	}
	result, err := r.Propose(t.Context(), c)
	if result == nil {
		t.Fatal(err)
	}
	t.Log(line, result.GetCode(), fsm.ResultError(result))
	return registry.Code(result.GetCode())
}

const (
	approveFirst = `staff approval_decide {"number": 1, "approve": true}`
	houseCode    = `{"salt": "c2FsdC1vbmU=", "hash": "BwcHBwcHBwcHBwcHBwcHBwcHBwcHBwcHBwcHBwcHBwc="}`
)

func TestHouseOrdersUnderTwoPersonRules(t *testing.T) {
	const (
		names, hold    = registry.ApproveNames, registry.ApproveHold
		waits, refused = registry.CodeOKPending, registry.CodeStatusProhibits
		update         = `nic/staff:clerk domain_update {"name": "shop.example", `
	)
	pin := fmt.Sprintf(`[{"sha256": %q, "subject": "CN=epp", "expires_at_ms": 1}]`, fakeSum("a"))
	for _, test := range []struct {
		rule registry.ApprovalGroup
		want registry.Code
		line string
	}{
		{names, waits, update + `"add_name_servers": ["spare.dns.test"]}`},
		{names, waits, update + `"registrant": "stranger"}`},
		{names, waits, update + `"add_contacts": [{"role": "tech", "id": "stranger"}]}`},
		{names, waits, update + `"auth_info": ` + houseCode + `}`},
		{names, granted, update + `"add_statuses": ["clientHold"]}`},
		{names, refused, `nic/staff:clerk domain_delete {"name": "shop.example"}`},
		{names, refused, `nic/staff:clerk host_update {"name": "used.dns.test", "new_name": "other.dns.test"}`},
		{names, granted, `nic/staff:clerk host_update {"name": "spare.dns.test", "new_name": "other.dns.test"}`},
		{names, refused, `nic/staff:clerk contact_update {"id": "holder", "email": "clerk@home.test"}`},
		{names, granted, `nic/staff:clerk contact_update {"id": "stranger", "email": "new@home.test"}`},
		{names, granted, `nic/staff:clerk contact_update {"id": "holder", "voice": {"number": "+41.310000000"}}`},
		{names, granted, `nic/staff:clerk domain_create {"name": "new.example", "registrant": "holder", "name_servers": ["spare.dns.test"]}`},
		{names, granted, `nic/contact:tech domain_update {"name": "shop.example", "add_name_servers": ["spare.dns.test"]}`},
		{hold, waits, update + `"add_statuses": ["clientHold"]}`},
		{hold, waits, update + `"remove_name_servers": ["used.dns.test"]}`},
		{hold, refused, `nic/staff:clerk domain_delete {"name": "shop.example"}`},
		{hold, granted, update + `"registrant": "stranger"}`},
		{registry.ApproveMoney, granted, update + `"registrant": "stranger"}`},
		{names, waits, `staff registrar_update {"id": "reg-a", "add_own_certificates": ` + pin + `}`},
		{registry.ApprovePeople, waits, `staff registrar_update {"id": "reg-a", "add_own_certificates": ` + pin + `}`},
		{registry.ApprovePeople, waits, `staff registrar_create {"id": "new", "roid": "RX", "currency": "EUR", "own_certificates": ` + pin + `}`},
	} {
		if got := sendAs(t, withRule(t, test.rule), "", "", test.line); got != test.want {
			t.Errorf("under the rule %v, %s: got %v, want %v", test.rule, test.line, got, test.want)
		}
	}
}

func TestAnotherHouseTakesASecondPerson(t *testing.T) {
	for _, rule := range []registry.ApprovalGroup{registry.ApproveNames, registry.ApprovePeople, registry.ApproveMoney} {
		r := withRule(t, rule, `staff registrar_update {"id": "nic", "house": false}`)
		if got := sendAs(t, r, "", "", `staff registrar_update {"id": "reg-a", "house": true}`); got != registry.CodeOKPending {
			t.Errorf("under the rule %v: %v", rule, got)
		}
	}
}

func TestHouseOrderIsApprovedByAnother(t *testing.T) {
	// The clerk knows the secret of a token of the second clerk.
	sum := sha256.Sum256([]byte("token"))
	token := registry.APITokenTransaction + registry.APITokenID(sum[:])
	const order = ` domain_update {"name": "shop.example", "add_name_servers": ["spare.dns.test"]}`
	for _, test := range []struct{ orderer, orderToken, cheat, cheatToken string }{
		{"clerk", "", "clerk", ""},
		{"clerk", "", "second", token},
		{"second", token, "clerk", ""},
	} {
		r := withRule(t, registry.ApproveNames, `staff person_set {"name": "clerk", "roles": [2, 5]}`, `staff person_set {"name": "third", "roles": [2]}`)
		create := r.Command(`staff api_token_create {"name": "second", "label": "desk", "lifetime_seconds": 3600}`)
		create.Actor.Id, create.GetApiTokenCreate().TokenSha256 = "clerk", sum[:]
		if result, err := r.Propose(t.Context(), create); err != nil || fsm.ResultError(result) != nil {
			t.Fatal(result, err)
		}
		got := []registry.Code{
			sendAs(t, r, "", test.orderToken, "nic/staff:"+test.orderer+order),
			sendAs(t, r, test.cheat, test.cheatToken, approveFirst),
			sendAs(t, r, "third", "", approveFirst),
		}
		if want := []registry.Code{registry.CodeOKPending, denied, granted}; !slices.Equal(got, want) {
			t.Errorf("%+v: got %v, want %v", test, got, want)
		}
		r.View(func(tx *store.ReadTx) {
			if d, _ := tx.Domain("shop.example"); len(d.NameServers) != 2 {
				t.Errorf("%+v: the name servers are %v", test, d.NameServers)
			}
		})
	}
}

func TestStaffApproveATransferAlone(t *testing.T) {
	r := withRule(t, registry.ApproveNames, `nic/contact:holder domain_update {"name": "shop.example", "auth_info": `+houseCode+`}`)
	expect(t, r,
		granted, `reg-a domain_transfer_request {"name": "shop.example", "auth_proof": `+houseCode+`}`,
		granted, `nic/staff:clerk domain_transfer_approve {"name": "shop.example"}`,
	)
}
