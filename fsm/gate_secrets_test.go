package fsm_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/logtest"
)

const (
	setShopsCode = ` domain_update {"name": "shop.example", "auth_info": ` + houseCode + `}`
	endShopsCode = `nic/contact:holder domain_update {"name": "shop.example", "auth_info": {}}`
	askForShop   = `reg-a domain_transfer_request {"name": "shop.example", "auth_proof": ` + houseCode + `}`
)

func domainIn(r *logtest.Registry, name string) (d *registry.Domain) {
	r.View(func(tx *store.ReadTx) { d, _ = tx.Domain(registry.DomainName(name)) })
	return d
}

// setTomsCertificate takes a letter, of which the certificate's hash consists in base64.
func setTomsCertificate(letter string) string {
	return `staff person_set {"name": "tom", "registrar": "nic", "roles": [10], "certificate_sha256": "` + strings.Repeat(letter, 43) + `="}`
}

func TestCodeEndsWithHolderOrMaker(t *testing.T) {
	const works, ended = registry.CodeOK, registry.CodeInvalidAuthInfo
	for _, test := range []struct {
		maker   string
		want    registry.Code
		changes []string
	}{
		{"nic/contact:holder", ended, []string{`nic/staff:clerk domain_update {"name": "shop.example", "registrant": "stranger"}`}},
		{"nic/contact:holder", ended, []string{`staff domain_server_set {"name": "shop.example", "registrant": "stranger"}`}},
		{"nic", ended, []string{
			`nic domain_update {"name": "shop.example", "registrant": "stranger"}`, `nic domain_update {"name": "shop.example", "registrant": "holder"}`,
		}},
		{"nic/contact:holder", ended, []string{
			`nic contact_update {"id": "holder", "email": "new@b.test"}`, `nic contact_update {"id": "holder", "email": "a@b.test"}`,
		}},
		{"nic/staff:clerk", ended, []string{`nic contact_update {"id": "holder", "postal": [{"type": "int", "name": "Buyer"}]}`}},
		{"nic/staff:clerk", ended, []string{`staff person_remove {"name": "clerk"}`}},
		{"nic/staff:clerk", ended, []string{`staff operator_revoke {"name": "clerk"}`}},
		{"nic/staff:clerk", ended, []string{`staff person_set {"name": "clerk", "roles": [1]}`}},
		{"nic/staff:clerk", ended, []string{`staff person_set {"name": "clerk", "roles": [2], "tlds": ["other"]}`}},
		{"nic/staff:clerk", works, []string{`staff person_set {"name": "local", "roles": [2], "tlds": ["paid"]}`}},
		{"nic/contact:holder", ended, []string{
			`nic domain_update {"name": "shop.example", "add_statuses": ["clientUpdateProhibited"]}`, endShopsCode,
		}},
		{"nic/tom", ended, []string{`staff person_remove {"name": "tom", "registrar": "nic"}`}},
		{"nic/tom", ended, []string{setTomsCertificate("A"), setTomsCertificate("E")}},
		{"nic/tom", works, []string{setTomsCertificate("A"), setTomsCertificate("A")}},
		{"nic/tom", works, []string{`staff person_set {"name": "tom", "registrar": "nic", "roles": [12]}`, `staff person_remove {"name": "clerk"}`}},
		{"nic/contact:holder", works, []string{`nic contact_update {"id": "holder", "email": "A@b.test", "voice": {"number": "+41.1"}}`}},
		{"nic/contact:holder", works, []string{`nic contact_update {"id": "tech", "email": "new@b.test"}`}},
	} {
		t.Run(test.changes[0], func(t *testing.T) {
			r := withHouse(t)
			r.Must(`staff person_set {"name": "tom", "registrar": "nic", "roles": [10]}`, test.maker+setShopsCode)
			r.Must(test.changes...)
			if strings.HasPrefix(test.changes[0], "staff person_") || strings.HasPrefix(test.changes[0], "staff operator_") {
				r.Pass(time.Second)
			}
			expect(t, r, test.want, askForShop)
		})
	}
}

func TestCodeThatComesWithTheRegistrantStays(t *testing.T) {
	r := withHouse(t)
	r.Must(`nic domain_update {"name": "shop.example", "registrant": "stranger", "auth_info": ` + houseCode + `}`)
	expect(t, r, granted, askForShop)
}

func TestApprovedCodeIsThatOfWhoOrderedIt(t *testing.T) {
	r := withRule(t, registry.ApproveNames)
	r.Must("nic/staff:clerk" + setShopsCode)
	if got := sendAs(t, r, "second", "", approveFirst); got != granted {
		t.Fatalf("the approval: %d", got)
	}
	if by := domainIn(r, "shop.example").AuthInfo.MadeBy; by.Staff != "clerk" {
		t.Errorf("the code was made by %+v", by)
	}
}

func TestContactsCodeEndsWithItsMaker(t *testing.T) {
	r := withHouse(t)
	r.Must(`nic/staff:clerk contact_update {"id": "holder", "auth_info": `+houseCode+`}`, `staff person_remove {"name": "clerk"}`)
	r.Pass(time.Second)
	expect(t, r, registry.CodeInvalidAuthInfo, `reg-a contact_transfer_request {"id": "holder", "auth_proof": `+houseCode+`}`)
}

func TestHolderEndsTheCodesOfHerNamesContacts(t *testing.T) {
	r := withHouse(t)
	r.Must(`nic contact_update {"id": "tech", "auth_info": `+houseCode+`}`, endShopsCode)
	expect(t, r, registry.CodeInvalidAuthInfo, `reg-a contact_transfer_request {"id": "tech", "auth_proof": `+houseCode+`}`)
}

func TestAddressThatIsFoundWrongLosesControl(t *testing.T) {
	r := withHouse(t)
	r.Must("nic/contact:holder" + setShopsCode)
	failed := r.Command(`staff contact_verify {"id": "holder", "check": {"fields": ["email"], "method": "document", "failed": true}}`)
	failed.Reason = "not her mailbox"
	if _, err := r.Propose(t.Context(), failed); err != nil {
		t.Fatal(err)
	}
	expect(t, r, denied, "nic/contact:holder"+setShopsCode, registry.CodeInvalidAuthInfo, askForShop)
	r.Must(`nic contact_update {"id": "holder", "email": "right@b.test"}`)
	expect(t, r, granted, "nic/contact:holder"+setShopsCode)
}

func TestFormerRegistrarsAdditionalAddressGetsNoControl(t *testing.T) {
	for change, address := range map[string]string{
		`staff contact_verify {"id": "theirs", "check": {"fields": ["email"], "method": "document"}}`: "a@b.test",
		`nic contact_update {"id": "theirs", "email": "jane@b.test"}`:                                 "jane@b.test",
	} {
		r := withHouse(t)
		r.Must("reg-a "+houseContact("theirs"),
			`reg-a contact_update {"id": "theirs", "additional_email": {"address": "desk@a.test", "primary": true}, "auth_info": `+houseCode+`}`,
			`nic contact_transfer_request {"id": "theirs", "auth_proof": `+houseCode+`}`, `reg-a contact_transfer_approve {"id": "theirs"}`, change)
		r.View(func(tx *store.ReadTx) {
			if c, _ := tx.Contact("theirs"); c.HasUnconfirmedEmail || c.MailAddress() != address {
				t.Errorf("after %s, the login is %s, unconfirmed: %t", change, c.MailAddress(), c.HasUnconfirmedEmail)
			}
		})
	}
}

func TestNewAddressReplacesThePrimaryAdditionalOne(t *testing.T) {
	r := withHouse(t)
	r.Must(`nic contact_update {"id": "holder", "additional_email": {"address": "old@a.test", "primary": true}}`)
	r.Must("nic/contact:holder" + setShopsCode)
	r.Must(`nic contact_update {"id": "holder", "email": "new@b.test"}`)
	r.View(func(tx *store.ReadTx) {
		if c, _ := tx.Contact("holder"); c.MailAddress() != "new@b.test" {
			t.Errorf("the login is %s", c.MailAddress())
		}
	})
	expect(t, r, registry.CodeInvalidAuthInfo, askForShop)
}

func TestTicksEndTheCodesOfManyNames(t *testing.T) {
	const names = 450
	for _, change := range []string{`nic contact_update {"id": "holder", "email": "new@b.test"}`, `staff person_remove {"name": "clerk"}`} {
		r := withHouse(t)
		var creates []string
		for i := range names {
			creates = append(creates, fmt.Sprintf(`nic/staff:clerk domain_create {"name": "n%d.example", "registrant": "holder", "auth_info": %s}`, i, houseCode))
		}
		r.Must(creates...)
		r.Must(change)
		r.Pass(time.Second)
		for i := range names {
			if d := domainIn(r, fmt.Sprintf("n%d.example", i)); len(d.AuthInfo.Hash) > 0 {
				t.Fatalf("after %s, %s has its code", change, d.Name)
			}
		}
	}
}

func TestWaitingOrderEndsWithItsContactsAddress(t *testing.T) {
	r := withHouse(t)
	r.Must(`staff registrar_update {"id": "nic", "change_limit": 1}`, `nic domain_create {"name": "first.example", "registrant": "stranger"}`,
		`nic domain_update {"name": "first.example", "auth_info": `+houseCode+`}`, "nic/contact:holder"+setShopsCode)
	if domainIn(r, "shop.example").Pending == nil {
		t.Fatal("the order does not wait")
	}
	r.Must(`staff registrar_update {"id": "nic", "change_limit": 0}`, `nic contact_update {"id": "holder", "email": "new@b.test"}`)
	if d := domainIn(r, "shop.example"); d.Pending != nil || len(d.AuthInfo.Hash) > 0 {
		t.Errorf("the order of the former mailbox still waits, or was carried out: %+v", d)
	}
}

func TestAddressAtTheHouseCountsAsARegistrant(t *testing.T) {
	r := withHouse(t)
	r.Must(`staff registrar_update {"id": "nic", "change_limit": 1}`, `nic domain_create {"name": "second.example", "registrant": "holder"}`)
	expect(t, r,
		registry.CodeDataPolicy, `nic contact_update {"id": "holder", "email": "new@b.test"}`,
		granted, `nic contact_update {"id": "holder", "voice": {"number": "+41.1"}}`,
		denied, `nic/contact:tech contact_update {"id": "tech", "email": "new@b.test"}`,
		denied, `nic/contact:tech contact_update {"id": "tech", "auth_info": `+houseCode+`}`,
	)
}

func TestConfirmingAnAddressTakesASecondPerson(t *testing.T) {
	const check = `{"fields": ["email"], "method": "document"}`
	r := withRule(t, registry.ApproveNames, "reg-a "+houseContact("theirs"), `reg-a contact_update {"id": "theirs", "auth_info": `+houseCode+`}`,
		`nic contact_transfer_request {"id": "theirs", "auth_proof": `+houseCode+`}`, `reg-a contact_transfer_approve {"id": "theirs"}`,
		`nic domain_update {"name": "shop.example", "registrant": "theirs"}`, `nic domain_create {"name": "a.other", "registrant": "theirs"}`)
	const verify = `staff contact_verify {"id": "theirs", "check": ` + check + `}`
	if got := sendAs(t, r, "local", "", verify); got != denied {
		t.Errorf("a clerk of only one of the contact's TLDs gets %v", got)
	}
	expect(t, r, registry.CodeStatusProhibits, `nic/staff:clerk contact_update {"id": "theirs", "checks": [`+check+`]}`)
	if got := sendAs(t, r, "clerk", "", verify); got != registry.CodeOKPending {
		t.Errorf("one clerk gets %v", got)
	}
	expect(t, r, denied, "nic/contact:theirs"+setShopsCode)
	if got := sendAs(t, r, "second", "", approveFirst); got != granted {
		t.Fatalf("the approval: %d", got)
	}
	expect(t, r, granted, "nic/contact:theirs"+setShopsCode)
}

func TestContactsCodeEndsWithTheRegistrant(t *testing.T) {
	r := withHouse(t)
	r.Must(`nic contact_update {"id": "tech", "auth_info": `+houseCode+`}`, `nic domain_update {"name": "shop.example", "registrant": "stranger"}`)
	expect(t, r, registry.CodeInvalidAuthInfo, `reg-a contact_transfer_request {"id": "tech", "auth_proof": `+houseCode+`}`)
}

func TestHolderEndsACodeThatWaits(t *testing.T) {
	r := withHouse(t)
	r.Must(`staff registrar_update {"id": "nic", "change_limit": 1}`, `nic domain_create {"name": "first.example", "registrant": "stranger"}`,
		`nic domain_update {"name": "first.example", "auth_info": `+houseCode+`}`, "nic/contact:holder"+setShopsCode)
	if domainIn(r, "shop.example").Pending == nil {
		t.Fatal("the order does not wait")
	}
	r.Must(endShopsCode)
	if d := domainIn(r, "shop.example"); d.Pending != nil || len(d.AuthInfo.Hash) > 0 {
		t.Errorf("the code can still be approved, or was set: %+v", d)
	}
}

func TestTransferToTheHouseGetsNoContactWhoseCodeSomebodyKnows(t *testing.T) {
	for code, isReused := range map[string]bool{"{}": true, houseCode: false} {
		r := withHouse(t)
		r.Must(`staff tld_put {"name": "example", "policy": {"contacts_at_transfer": 2, "no_sacrificial_domain": true, "roid_suffix": "EX", "currency": "EUR",
			"min_period_years": 1, "max_period_years": 10, "redemption_days": 30, "pending_delete_days": 5, "max_name_servers": 13, "max_contacts": 4,
			"apex_servers": [{"name": "ns.provider.test"}], "soa_mname": "ns.provider.test", "soa_rname": "h.provider.test", "soa_refresh_seconds": 1,
			"soa_retry_seconds": 1, "soa_expire_seconds": 1, "soa_minimum_seconds": 1, "apex_ttl_seconds": 1, "delegation_ttl_seconds": 3600}, "roid": "TEXAMPLE"}`)
		r.Must("reg-a "+houseContact("theirs"), `reg-a domain_create {"name": "in.example", "registrant": "theirs"}`,
			`reg-a domain_create {"name": "first.example", "registrant": "theirs"}`,
			`staff domain_server_transfer {"name": "first.example", "to": "nic"}`)
		copied := domainIn(r, "first.example").Registrant
		r.Must(`nic contact_update {"id": "`+string(copied)+`", "auth_info": `+code+`}`,
			`reg-a domain_update {"name": "in.example", "auth_info": `+houseCode+`}`,
			`nic domain_transfer_request {"name": "in.example", "auth_proof": `+houseCode+`}`, `reg-a domain_transfer_approve {"name": "in.example"}`)
		if got := domainIn(r, "in.example").Registrant; got == copied {
			t.Errorf("with the code %s, the registrant after a transfer is %s", code, got)
		}
		r.Must(`reg-a domain_create {"name": "moved.example", "registrant": "theirs"}`,
			`staff domain_server_transfer {"name": "moved.example", "to": "nic"}`)
		if got := domainIn(r, "moved.example").Registrant; (got == copied) != isReused {
			t.Errorf("with the code %s, the registrant after a move is %s", code, got)
		}
	}
}

func TestTokenOfARegistrarDisabledAtLevel6StaysEnded(t *testing.T) {
	r := withHouse(t)
	setLevel := func(level uint32) {
		if err := r.Store.Update(func(tx *store.Tx) error { tx.SetFeatureLevel(level); tx.Keep(); return nil }); err != nil {
			t.Fatal(err)
		}
	}
	tokens := func() (n int) {
		r.View(func(tx *store.ReadTx) { n = len(tx.LoginsOf("reg-b", "tom").APITokens) })
		return n
	}
	r.Must(`staff person_set {"name": "tom", "registrar": "reg-b", "roles": [10]}`,
		`staff api_token_create {"name": "tom", "registrar": "reg-b", "label": "shop", "token_sha256": "`+strings.Repeat("A", 43)+`=", "lifetime_seconds": 3600}`)
	setLevel(6)
	r.Must(`staff registrar_update {"id": "reg-b", "disable": true}`)
	setLevel(7)
	kept := tokens()
	r.Must(fmt.Sprintf(`staff registrar_update {"id": "reg-b", "state": %d}`, registry.RegistrarActive))
	if kept != 1 || tokens() != 0 {
		t.Errorf("%d tokens at the raise and %d once the registrar is enabled, want 1 and 0", kept, tokens())
	}
}

func TestANewHolderAtTheHouseReplacesTheOtherContacts(t *testing.T) {
	const moves = `nic contact_update {"id": "stranger", "email": "buyer@b.test"}`
	for _, test := range []struct {
		want    string
		changes []string
	}{
		{"[{admin stranger} {tech stranger}]", []string{moves, `staff domain_server_set {"name": "shop.example", "registrant": "stranger"}`}},
		{"[{admin stranger} {tech stranger} {billing tech}]", []string{
			moves, `nic/staff:clerk domain_update {"name": "shop.example", "registrant": "stranger", "add_contacts": [{"role": "billing", "id": "tech"}]}`,
		}},
		{"[{admin stranger} {tech stranger}]", []string{ // another client of the same agency
			`nic contact_update {"id": "stranger", "postal": [{"type": "int", "name": "Bob Buyer"}]}`, `staff domain_server_set {"name": "shop.example", "registrant": "stranger"}`,
		}},
		{"[{admin admin} {tech tech}]", []string{`staff domain_server_set {"name": "shop.example", "registrant": "stranger"}`}}, // the same name and mailbox
	} {
		r := withHouse(t)
		r.Must(test.changes...)
		r.View(func(tx *store.ReadTx) {
			if d, _ := tx.Domain("shop.example"); fmt.Sprint(d.Contacts) != test.want {
				t.Errorf("%s: the contacts are %v, want %s", test.changes, d.Contacts, test.want)
			}
		})
	}
}
