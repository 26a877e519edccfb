package fsm_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// staffMember is a column of the table of roles.
type staffMember struct {
	title string
	roles []registry.PersonRole
	tlds  string
}

func staffMembers() []staffMember {
	var members []staffMember
	for _, role := range registry.StaffRoles() {
		members = append(members, staffMember{title: role.String(), roles: []registry.PersonRole{role}})
	}
	return append(members, staffMember{title: "support of .launch", roles: []registry.PersonRole{registry.SupportRole}, tlds: `, "tlds": ["launch"]`},
		staffMember{title: "keeper of .launch", roles: []registry.PersonRole{registry.KeeperRole, registry.SupportRole}, tlds: `, "tlds": ["launch"]`})
}

// dutyOf is whose work a command of operators is, by what the manual says of the roles.
func dutyOf(a *attempt) registry.PersonRole {
	support := []string{
		"domain_server_update", "host_server_update", "contact_server_update", "org_server_update", "domain_server_transfer", "domain_server_delete",
		"domain_server_set", "case_open", "case_act", "case_close", "domain_lock", "domain_unlock", "note_add", "contact_verify", "contact_erase", "contact_disclose",
		"text_erase", "plan_add", "plan_start", "undo", "plan_stop", "surge_dismiss", "billing_request", "billing_cancel",
		"abuse_reports_dismiss", "applications_dismiss",
		"case_release", "domain_server_renew", "domain_server_restore", "contact_verification_request", "abuse_report_add", "abuse_report_decide", "abuse_report_erase", "data_request_add", "data_request_answer", "mail_decide", "portal_decide",
	}
	policies := []string{
		"idn_table_load", "idn_table_remove",
		"tld_put", "tld_remove", "premium_load", "premium_remove", "reserved_load", "reserved_remove", "allocation_token_create", "allocation_token_revoke",
		"launch_application_decide", "retention_set", "registrar_create", "registrar_update", "registrar_move",
	}
	switch {
	case slices.Contains(support, a.verb):
		return registry.SupportRole
	case strings.Contains(a.body, "deposit_minor") && a.verb == "registrar_update", strings.HasPrefix(a.verb, "billing_"), a.verb == "customer_join":
		return registry.FinanceRole
	case slices.Contains(policies, a.verb):
		return registry.PolicyRole
	default:
		return registry.KeeperRole
	}
}

// TestRolesOfStaff has a member of staff of each role try every command of operators. Whoever has
// another duty is refused, and nothing changes.
func TestRolesOfStaff(t *testing.T) {
	attempts := slices.DeleteFunc(authorizationAttempts(), func(a attempt) bool { return a.right != rightOperator })
	cells := make([][]string, len(attempts))
	for _, m := range staffMembers() {
		w := staffedCourt(t, &m)
		for i := range attempts {
			a := &attempts[i]
			isPrepared := w.prepareFor(a)
			before := w.stateHash()
			code := w.send(&sender{kind: fsmpb.ActorKind_ACTOR_KIND_OPERATOR, id: "member"}, a)
			cells[i] = append(cells[i], eppCode(t, code))
			duty := dutyOf(a)
			// What somebody may decide or ask for depends on what it is about.
			depends := a.verb == "approval_decide" || a.verb == "call_propose" || a.verb == "call_end" || a.verb == "registrar_create"
			isTheirs := slices.Contains(m.roles, duty)
			switch {
			case code.IsSuccess() && !isTheirs && !depends:
				t.Errorf("%s of %s by %s succeeds; it is the work of %s", a.verb, a.object, m.title, duty)
			case code == registry.CodeAuthorization && isTheirs && m.tlds == "" && !depends && a.object != "a host for nobody":
				t.Errorf("%s of %s by %s is refused, whose work it is", a.verb, a.object, m.title)
			case code.IsSuccess() && m.tlds != "" && !strings.Contains(a.body, `launch"`):
				t.Errorf("%s of %s by %s succeeds; it reaches further", a.verb, a.object, m.title)
			case !code.IsSuccess() && w.stateHash() != before:
				t.Errorf("%s of %s by %s is refused with %v and leaves something behind", a.verb, a.object, m.title, code)
			}
			if code.IsSuccess() || isPrepared {
				w = staffedCourt(t, &m)
			}
		}
	}
	compareSection(t, "roles", rolesTable(attempts, cells))
}

// staffedCourt is court with a keeper and with somebody who has the roles of m.
func staffedCourt(t *testing.T, m *staffMember) *world {
	t.Helper()
	w := court(t, "")
	w.must(`operator approval_rules {}`)
	w.must(`operator person_set {"name": "operator", "roles": [5]}`)
	roles := strings.ReplaceAll(strings.Trim(fmt.Sprint(numbersOf(m.roles)), "[]"), " ", ", ")
	w.must(fmt.Sprintf(`operator person_set {"name": "member", "roles": [%s]%s}`, roles, m.tlds))
	return w
}

func numbersOf(roles []registry.PersonRole) (numbers []int) {
	for _, role := range roles {
		numbers = append(numbers, int(role))
	}
	return numbers
}

func rolesTable(attempts []attempt, cells [][]string) string {
	var out strings.Builder
	head, line := "| command | of |", "|---|---|"
	for _, m := range staffMembers() {
		head, line = head+" "+m.title+" |", line+"---|"
	}
	fmt.Fprintf(&out, "%s\n%s\n", head, line)
	for i, a := range attempts {
		fmt.Fprintf(&out, "| `%s` | %s | %s |\n", a.verb, a.object, strings.Join(cells[i], " | "))
	}
	return out.String()
}
