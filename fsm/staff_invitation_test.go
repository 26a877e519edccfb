package fsm_test

import (
	"errors"
	"testing"

	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/logtest"
)

const annsInvitation = `"name": "ann", "roles": [2], "invitation": {"email": "ann@nic.example"}`

func TestStaffInvitationsThatAreRefused(t *testing.T) {
	const link = `{"link_sha256": "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA="}`
	for _, c := range []struct {
		level         uint32
		fields, field string
	}{
		{level: 8, field: "invitation", fields: annsInvitation},
		{level: 9, field: "email", fields: `"name": "ann", "roles": [2], "invitation": ` + link},
		{level: 9, field: "role", fields: `"name": "ann", "roles": [5], "invitation": {"email": "a@nic.example"}`},
		{level: 9, field: "name", fields: `"name": "Ann Lee", "roles": [2], "invitation": {"email": "a@nic.example"}`},
		{level: 9, field: "name", fields: `"roles": [2], "invitation": {"email": "a@nic.example"}`},
	} {
		err := logtest.New(t, logtest.Level(c.level)).Send("staff", "person_set", "%s", c.fields)
		if refusal, is := errors.AsType[*registry.Error](err); !is || refusal.Field != c.field {
			t.Errorf("level %d, %s: got %v, want a refusal of %s", c.level, c.fields, err, c.field)
		}
	}
}

func TestStaffInvitationWaitsUnderEveryRule(t *testing.T) {
	for _, rule := range registry.ApprovalGroups() {
		r := logtest.New(t)
		r.Do("staff", "person_set", `"name": "second", "roles": [%d]`, rule.Role())
		r.Do("staff", "person_set", `"name": "reader", "roles": [1]`)
		r.Do("staff", "approval_rules", `"groups": [%d]`, rule)
		invitation := r.Build("staff", "person_set", annsInvitation)
		invitation.Urgent = true
		number := r.Apply(invitation)[0].GetProposal()
		for _, approver := range []string{"staff", "reader", "second"} {
			approval := r.Build("staff", "approval_decide", `"number": %d, "approve": true`, number)
			approval.Actor.Id = approver
			r.Apply(approval)
			r.View(func(tx *store.ReadTx) {
				if isInvited := tx.LoginsOf("", "ann").Invitation != nil; isInvited != (approver == "second") {
					t.Errorf("rule %s, approved by %s: invited is %t", rule, approver, isInvited)
				}
			})
		}
	}
}

func TestStaffInvitationAndMailEndWithARevocation(t *testing.T) {
	r := logtest.New(t)
	r.Do("staff", "person_set", annsInvitation)
	r.Do("staff", "mail_set", `"recipient": "staff:ann", "address": "ann@nic.example"`)
	r.Do("staff", "approval_rules", `"groups": [%d]`, registry.ApproveHold)
	number := r.Apply(r.Build("staff", "person_set", annsInvitation))[0].GetProposal()
	r.Do("staff", "operator_revoke", `"name": "ann"`)
	r.View(func(tx *store.ReadTx) {
		if p, _ := tx.Proposal(number); p.State != registry.ProposalVoid {
			t.Errorf("the waiting invitation is %s", p.State)
		}
		if tx.LoginsOf("", "ann").Invitation != nil || tx.MailSettings("staff:ann").Address != "" {
			t.Error("the open invitation or the address is left")
		}
	})
}

func TestAcceptedInvitationEndsEarlierLoginsOfARegistrarsPerson(t *testing.T) {
	for level, doesEnd := range map[uint32]bool{registry.LevelInvitationEndsLogins - 1: false, registry.LevelInvitationEndsLogins: true} {
		r := logtest.New(t, logtest.Level(level))
		invite := func(link string) {
			r.Do("staff", "person_set", `%s, "roles": [%d], "invitation": {"link_sha256": %s}`, ownerJSON("tom@reg-a"), registry.BillingRole, sumOf(link))
		}
		accept := func(link, session string) {
			r.Must("system session_open " + sessionJSON("tom@reg-a", session, registry.LoginByInvitation, link, ""))
		}
		want := func(when string, passkeys, sessions int) {
			r.View(func(tx *store.ReadTx) {
				if l := tx.LoginsOf("reg-a", "tom"); len(l.Passkeys) != passkeys || len(l.Sessions) != sessions {
					t.Errorf("level %d, %s: %d passkeys and %d sessions, want %d and %d", level, when, len(l.Passkeys), len(l.Sessions), passkeys, sessions)
				}
			})
		}
		invite("first")
		accept("first", "lost")
		r.Must("reg-a/tom passkey_add " + passkeyJSON("key", "lost"))
		invite("second")
		want("invited again", 1, 1)
		accept("second", "new")
		if doesEnd {
			want("accepted", 0, 1)
		} else {
			want("accepted", 1, 2)
		}
	}
}
