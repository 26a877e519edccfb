package fsm_test

import (
	"encoding/base64"
	"fmt"
	"testing"

	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/logtest"
)

func TestInvitationEndsForGood(t *testing.T) {
	const (
		keeper  = `staff person_set {"name": "staff", "roles": [2, 3, 5]}`
		manager = `staff person_set {"name": "mia", "registrar": "reg-a", "roles": [%d]}`
		tom     = `staff person_set {"name": "tom", "registrar": "reg-a", "roles": [%d]}`
	)
	asManager, asTechnician := fmt.Sprintf(manager, registry.ManagerRole), fmt.Sprintf(manager, registry.TechnicalRole)
	for name, c := range map[string]struct {
		maker string
		steps []string
		want  registry.Code
	}{
		"its maker is revoked":      {"staff", []string{`staff operator_revoke {"name": "staff"}`}, registry.CodeAuthentication},
		"its maker is removed":      {"reg-a/mia", []string{`staff person_remove {"name": "mia", "registrar": "reg-a"}`, asManager}, registry.CodeAuthentication},
		"its maker loses the role":  {"reg-a/mia", []string{asTechnician, asManager}, registry.CodeAuthentication},
		"its holder's roles change": {"staff", []string{fmt.Sprintf(tom, registry.ManagerRole), fmt.Sprintf(tom, registry.BillingRole)}, registry.CodeAuthentication},
		"the registrar is disabled": {
			"staff", []string{`staff registrar_update {"id": "reg-a", "disable": true}`, `staff registrar_update {"id": "reg-a", "state": 1}`},
			registry.CodeAuthentication,
		},
		"a namesake of its maker leaves": {"reg-a/mia", []string{`staff operator_revoke {"name": "mia"}`}, granted},
		"nothing of it changes":          {"staff", []string{keeper, asTechnician, fmt.Sprintf(tom, registry.BillingRole)}, granted},
	} {
		t.Run(name, func(t *testing.T) {
			r := logtest.New(t)
			r.Must(asManager)
			r.Must(fmt.Sprintf(`%s person_set {"name": "tom", "registrar": "reg-a", "roles": [%d], "invitation": {"link_sha256": %q}}`,
				c.maker, registry.BillingRole, fakeSum("l")))
			r.Must(c.steps...)
			expect(t, r, c.want, fmt.Sprintf(`system session_open {"name": "tom", "registrar": "reg-a", "way": 5, "token_sha256": %q, "proof": %q}`,
				fakeSum("s"), fakeSum("l")))
		})
	}
}

// withVerificationLink has the contact jane, who was asked to verify her address and was mailed the link "secret".
func withVerificationLink(t *testing.T) *logtest.Registry {
	r := logtest.New(t)
	r.Must("reg-a "+houseContact("jane"), `reg-a domain_create {"name": "shop.example", "period_years": 1, "registrant": "jane"}`)
	r.Must(`staff contact_verification_request {"id": "jane", "fields": ["email"]}`)
	const notice = `"recipient": "contact:jane", "kind": "verification", "key": "shop.example"`
	r.Must(`system mail_step {"step": "QUEUE", "notices": [{` + notice + `}]}`)
	var queuedAt int64
	r.View(func(tx *store.ReadTx) { queuedAt = tx.LeaderNow().UnixMilli() })
	link := base64.StdEncoding.EncodeToString(registry.LinkHash("secret", "a@b.test"))
	r.Must(fmt.Sprintf(`system mail_step {"step": "BEGIN", "message_id": "m", "notices": [{%s, "queued_at_ms": %d, "link_sha256": %q}]}`, notice, queuedAt, link))
	return r
}

func TestVerificationLinkEndsForGood(t *testing.T) {
	const (
		askAgain = `staff contact_verification_request {"id": "jane", "fields": ["email"]}`
		confirm  = `system mail_confirm {"id": "jane", "secret": "secret"}`
	)
	expect(t, withVerificationLink(t), granted, `reg-a contact_update {"id": "jane", "voice": {"number": "+41.311234567"}}`, granted, confirm)
	for name, steps := range map[string][]string{
		"another address":   {`reg-a contact_update {"id": "jane", "email": "c@d.test"}`, `reg-a contact_update {"id": "jane", "email": "a@b.test"}`},
		"verified by staff": {`staff contact_verify {"id": "jane", "check": {"fields": ["email"], "method": "other"}}`, askAgain},
		"withdrawn":         {`staff contact_verification_request {"id": "jane", "withdraw": true}`, askAgain},
		"ended by staff":    {`staff secret_end {"id": "verification-link:contact:jane"}`},
	} {
		t.Run(name, func(t *testing.T) {
			r := withVerificationLink(t)
			for _, step := range steps {
				r.Must(step)
			}
			expect(t, r, registry.CodeObjectDoesNotExist, confirm)
		})
	}
}

func TestEndingASecretNeedsItsRole(t *testing.T) {
	r := logtest.New(t)
	r.Must(fmt.Sprintf(`reg-a domain_create {"name": "shop.example", "period_years": 1, "auth_info": {"salt": "c2FsdC1vbmU=", "hash": %q}}`, fakeSum("c")))
	const end = `staff secret_end {"id": "transfer-code:shop.example"}`
	expect(t, r,
		registry.CodeParameterSyntax, `staff secret_end {"id": "shop.example"}`,
		granted, `staff person_set {"name": "staff", "roles": [5]}`, registry.CodeAuthorization, end,
		granted, `staff person_set {"name": "staff", "roles": [2]}`, registry.CodeAuthorization, `staff secret_end {"id": "invitation:00"}`,
		granted, end, registry.CodeObjectDoesNotExist, end,
	)
	r.View(func(tx *store.ReadTx) {
		if told := tx.PollQueue("reg-a").Count; told != 2 {
			t.Errorf("the registrar has %d messages, want the name before and after", told)
		}
	})
}
