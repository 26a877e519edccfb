package fsm_test

import (
	"encoding/base64"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/logtest"
)

// expect sends commands one by one. Before each stands the code that it must get.
func expect(t *testing.T, r *logtest.Registry, steps ...any) {
	t.Helper()
	for i := 0; i < len(steps); i += 2 {
		want, line := steps[i].(registry.Code), steps[i+1].(string)
		if err := r.Try(line); (err == nil) != (want == registry.CodeOK) || (err != nil && !errors.Is(err, want)) {
			t.Errorf("%s: got %v, want %v", line, err, want)
		}
	}
}

func houseContact(id string) string {
	return fmt.Sprintf(`contact_create {"id": %q, "email": "a@b.test", "postal": [{"type": "int", "name": "N", "city": "C", "country_code": "CH"}]}`, id)
}

// withHouse has the house registrar nic with shop.example, a clerk, and staff who may do less.
func withHouse(t *testing.T) *logtest.Registry {
	r := logtest.New(t)
	r.Must(`staff tld_put {"name": "paid", "roid": "TP", "policy": {"no_sacrificial_domain": true, "roid_suffix": "PD", "currency": "EUR", "create_price_minor": 900,
		"min_period_years": 1, "max_period_years": 10, "redemption_days": 30, "pending_delete_days": 5, "max_name_servers": 13, "max_contacts": 4,
		"apex_servers": [{"name": "ns.provider.test"}], "soa_mname": "ns.provider.test", "soa_rname": "h.provider.test",
		"soa_refresh_seconds": 1, "soa_retry_seconds": 1, "soa_expire_seconds": 1, "soa_minimum_seconds": 1, "apex_ttl_seconds": 1, "delegation_ttl_seconds": 3600}}`)
	r.Must(`staff registrar_create {"id": "nic", "roid": "RN", "currency": "EUR", "tlds": ["example", "other", "paid"], "house": true}`)
	r.Must(`staff person_set {"name": "clerk", "roles": [2]}`)
	r.Must(`staff person_set {"name": "reader", "roles": [1, 3]}`)
	r.Must(`staff person_set {"name": "local", "roles": [2], "tlds": ["other"]}`)
	for _, id := range []string{"holder", "admin", "tech", "stranger"} {
		r.Must("nic/staff:clerk " + houseContact(id))
	}
	r.Must(`nic/staff:clerk domain_create {"name": "shop.example", "registrant": "holder", "contacts": [{"role": "admin", "id": "admin"}, {"role": "tech", "id": "tech"}]}`)
	return r
}

const (
	granted = registry.CodeOK
	denied  = registry.CodeAuthorization
)

func TestStaffOrderForTheHouse(t *testing.T) {
	r := withHouse(t)
	expect(t, r,
		granted, `nic/staff:clerk domain_create {"name": "a.paid", "registrant": "holder"}`,
		denied, `nic/staff:reader domain_create {"name": "b.paid", "registrant": "holder"}`,
		denied, `reg-a/staff:clerk domain_create {"name": "b.example"}`,
		denied, `nic/staff:clerk person_set {"name": "x", "registrar": "nic", "roles": [12]}`,
		denied, `nic/staff:local domain_delete {"name": "shop.example"}`,
		denied, `nic/staff:local contact_update {"id": "holder", "email": "x@y.test"}`,
		granted, "nic/staff:local "+houseContact("second"),
		granted, `nic/staff:local domain_create {"name": "a.other", "registrant": "second"}`,
		granted, `staff domain_lock {"name": "shop.example"}`,
		registry.CodeStatusProhibits, `nic/staff:clerk domain_delete {"name": "shop.example"}`,
		registry.CodeObjectExists, `staff registrar_update {"id": "reg-a", "house": true}`,
		registry.CodeParameterPolicy, `staff person_set {"name": "staff:clerk", "registrar": "nic", "roles": [12]}`,
	)
	r.View(func(tx *store.ReadTx) {
		if balance := tx.Balance("nic").Minor(); balance != -900 {
			t.Errorf("the house has %d after one name for 900", balance)
		}
		d, _ := tx.Domain("a.paid")
		tx.History(d.ROID, func(v *store.Version) bool {
			if v.Actor != "nic" || v.Person != "staff:clerk" {
				t.Errorf("the history names %q of %q", v.Person, v.Actor)
			}
			return true
		})
	})
	expect(t, r,
		granted, `staff registrar_update {"id": "nic", "house": false}`,
		denied, `nic/staff:clerk domain_create {"name": "c.example"}`,
		registry.CodeBilling, `nic domain_create {"name": "c.paid", "registrant": "holder"}`,
	)
}

func TestContactsOrderByRole(t *testing.T) {
	r := withHouse(t)
	expect(t, r,
		granted, `nic/contact:tech host_create {"name": "ns.elsewhere.test", "roid": "H1"}`,
		denied, `nic/contact:stranger host_create {"name": "ns.shop.example", "roid": "H2"}`,
		denied, `nic/contact:stranger domain_update {"name": "shop.example", "add_name_servers": ["ns.elsewhere.test"]}`,
		granted, `nic/contact:tech domain_update {"name": "shop.example", "add_name_servers": ["ns.elsewhere.test"]}`,
		denied, `nic/contact:tech domain_update {"name": "shop.example", "add_contacts": [{"role": "admin", "id": "tech"}]}`,
		granted, `nic/contact:admin domain_update {"name": "shop.example", "add_contacts": [{"role": "billing", "id": "stranger"}]}`,
		denied, `nic/contact:admin domain_update {"name": "shop.example", "registrant": "admin"}`,
		denied, `nic/contact:admin domain_delete {"name": "shop.example"}`,
		denied, `nic/contact:admin contact_update {"id": "holder", "email": "x@y.test"}`,
		denied, `nic/contact:holder domain_update {"name": "shop.example", "add_statuses": ["clientHold"]}`,
		denied, `nic/contact:holder domain_create {"name": "b.example"}`,
		granted, `nic/contact:holder domain_delete {"name": "shop.example"}`,
	)
}

func TestTestingRegistrar(t *testing.T) {
	r := logtest.New(t)
	expect(t, r,
		granted, `staff registrar_create {"id": "new", "roid": "RN", "currency": "EUR", "tlds": ["example"], "testing": true}`,
		granted, `staff person_set {"name": "tom", "registrar": "new", "roles": [12]}`,
		denied, `new domain_create {"name": "a.example"}`,
		denied, `new/tom domain_create {"name": "a.example"}`,
		granted, `new/tom person_set {"name": "una", "registrar": "new", "roles": [10]}`,
		denied, `new/tom registrar_update {"id": "new", "state": 1}`,
		denied, `new/tom registrar_test_pass {"id": "new", "operation": "login"}`,
		granted, `system registrar_test_pass {"id": "new", "operation": "login"}`,
		granted, `system registrar_test_pass {"id": "new", "operation": "login"}`,
		registry.CodeParameterSyntax, `system registrar_test_pass {"id": "new", "operation": "logout"}`,
		registry.CodeStatusProhibits, `system registrar_test_pass {"id": "reg-a", "operation": "login"}`,
		granted, `staff registrar_update {"id": "new", "state": 1}`,
		granted, `new domain_create {"name": "a.example"}`,
	)
	r.View(func(tx *store.ReadTx) {
		if got, _ := tx.Registrar("new"); len(got.PassedTests) != 1 {
			t.Errorf("passed: %v, want login once", got.PassedTests)
		}
	})
}

func fakeSum(letter string) string {
	return base64.StdEncoding.EncodeToString([]byte(strings.Repeat(letter, 32)))
}

func TestOwnCertificateBelongsToOneRegistrar(t *testing.T) {
	r := logtest.New(t)
	pin := func(who, id string) string {
		return fmt.Sprintf(`%s registrar_update {"id": %q, "add_own_certificates": [{"sha256": %q, "subject": "CN=epp", "expires_at_ms": 1}]}`, who, id, fakeSum("a"))
	}
	expect(t, r,
		granted, `staff person_set {"name": "tom", "registrar": "reg-a", "roles": [10]}`,
		granted, pin("reg-a/tom", "reg-a"),
		registry.CodeObjectExists, pin("staff", "reg-b"),
		granted, fmt.Sprintf(`staff registrar_update {"id": "reg-a", "remove_certificate_sha256": [%q]}`, fakeSum("a")),
		denied, pin("reg-a/tom", "reg-a"),
		granted, pin("staff", "reg-b"),
	)
}

func TestInvitationWorksOnceAndExpires(t *testing.T) {
	r := logtest.New(t)
	invite := func(link string) string {
		return fmt.Sprintf(`staff person_set {"name": "tom", "registrar": "reg-a", "roles": [12], "invitation": {"link_sha256": %q}}`, fakeSum(link))
	}
	accept := func(link string) string {
		return fmt.Sprintf(`system session_open {"name": "tom", "registrar": "reg-a", "way": 5, "token_sha256": %q, "proof": %q}`, fakeSum("t"), fakeSum(link))
	}
	const invalid = registry.CodeAuthentication
	expect(t, r,
		granted, invite("a"), granted, invite("b"), invalid, accept("a"), granted, accept("b"), invalid, accept("b"),
		granted, invite("c"), granted, `offline numbers_raise {"floor": 1000}`, invalid, accept("c"),
		registry.CodeParameterSyntax, fmt.Sprintf(`staff person_set {"name": "ann", "roles": [1], "invitation": {"link_sha256": %q}}`, fakeSum("e")),
		granted, invite("d"),
	)
	r.Pass(registry.InvitationLifetime + time.Second)
	expect(t, r, invalid, accept("d"))
}
