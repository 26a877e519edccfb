package fsm_test

import (
	"fmt"
	"strings"
	"testing"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

func tokenCommand(who, word string) string {
	return fmt.Sprintf(` api_token_create {%s, "token_sha256": %s, "lifetime_seconds": 60}`, ownerJSON(who), sumOf(word))
}

func TestWhoCreatesAPITokens(t *testing.T) {
	for step, isAllowed := range map[string]bool{
		"operator" + tokenCommand("operator", "a"):   true,
		"operator" + tokenCommand("ann", "a"):        true,
		"operator" + tokenCommand("tom@reg-a", "a"):  true,
		"as-ann" + tokenCommand("ann", "a"):          true,
		"tom@reg-a" + tokenCommand("tom@reg-a", "a"): true,
		"mia@reg-a" + tokenCommand("tom@reg-a", "a"): true,
		"operator" + tokenCommand("mistyped", "a"):   false,
		"as-ann" + tokenCommand("tom@reg-a", "a"):    false,
		"tom@reg-a" + tokenCommand("mia@reg-a", "a"): false,
		"bea@reg-b" + tokenCommand("tom@reg-a", "a"): false,
		"mia@reg-a" + tokenCommand("ann", "a"):       false,
		"reg-a" + tokenCommand("tom@reg-a", "a"):     false,
	} {
		w := worldWithPeople(t)
		w.must(`operator person_set {"name": "ann", "roles": [2]}`)
		if got := w.run(step); strings.HasPrefix(got, "ok") != isAllowed {
			t.Errorf("%s: %s; want it allowed: %t", step, got, isAllowed)
		}
	}
}

func TestAPITokensEndWithTheirPerson(t *testing.T) {
	withCertificate := func(word string) string {
		return `operator person_set {` + ownerJSON("tom@reg-a") + `, "roles": [10], "certificate_sha256": ` + sumOf(word) + `}`
	}
	for _, test := range []struct {
		who, step string
		left      int
	}{
		{"ann", `operator person_set {"name": "ann", "roles": [1]}`, 1},
		{"ann", `operator person_remove {"name": "ann"}`, 0},
		{"ann", `operator operator_revoke {"name": "ann"}`, 0},
		{"tom@reg-a", `mia@reg-a person_remove {` + ownerJSON("tom@reg-a") + `}`, 0},
		{"tom@reg-a", withCertificate("new"), 0},
	} {
		w := worldWithPeople(t)
		w.must(`operator person_set {"name": "ann", "roles": [2]}`)
		w.must(withCertificate("old"))
		w.must("operator" + tokenCommand(test.who, "a"))
		w.must(test.step)
		if left := len(w.loginsOf(test.who).APITokens); left != test.left {
			t.Errorf("%s leaves %d tokens, want %d", test.step, left, test.left)
		}
	}
}

func TestRestoreSuspendsAPITokens(t *testing.T) {
	w := worldWithPeople(t)
	w.must("operator" + tokenCommand("tom@reg-a", "a"))
	w.apply(asOffline(w.command("operator", "numbers_raise", `{"floor": 1000000}`)))
	w.must("operator" + tokenCommand("tom@reg-a", "b"))
	tokens := w.loginsOf("tom@reg-a").APITokens
	w.holds("only the restored token is suspended", tokens[0].IsSuspended && !tokens[1].IsSuspended)
	w.must(`operator api_tokens_resume {}`)
	w.holds("it is resumed", !w.loginsOf("tom@reg-a").APITokens[0].IsSuspended)
}

func TestAPITokensEndWithTheirCreator(t *testing.T) {
	const tom = "tom@reg-a"
	for _, test := range []struct {
		creator, step string
		left          int
	}{
		{"as-mia", `operator operator_revoke {"name": "mia"}`, 0},
		{"as-mia", `operator person_remove {"name": "mia"}`, 0},
		{"as-mia", `operator person_set {"name": "mia", "roles": [1]}`, 0},
		{"as-mia", `operator person_set {"name": "mia", "roles": [5], "tlds": ["example"]}`, 0},
		{"as-mia", `operator person_set {"name": "mia", "roles": [2, 5]}`, 1},
		{"as-mia", `operator person_remove {"name": "mia", "registrar": "reg-a"}`, 1},
		{"operator", `operator person_set {"name": "", "roles": [1]}`, 0},
		{"mia@reg-a", `operator operator_revoke {"name": "mia"}`, 1},
		{"mia@reg-a", `operator person_remove {"name": "mia", "registrar": "reg-a"}`, 0},
		{"mia@reg-a", `operator person_set {"name": "mia", "registrar": "reg-a", "roles": [10]}`, 0},
		{"mia@reg-a", `operator person_set {"name": "mia", "registrar": "reg-a", "roles": [12], "certificate_sha256": ` + sumOf("new") + `}`, 0},
		{tom, `operator person_set {"name": "tom", "registrar": "reg-a", "roles": [11]}`, 1},
	} {
		w := worldWithPeople(t)
		w.must(`operator person_set {"name": "mia", "roles": [5]}`)
		w.must(`operator person_set {"name": "mia", "registrar": "reg-a", "roles": [12], "certificate_sha256": ` + sumOf("old") + `}`)
		w.must(test.creator + tokenCommand(tom, "a"))
		w.must(test.step)
		if left := len(w.loginsOf(tom).APITokens); left != test.left {
			t.Errorf("%s leaves %d tokens that %s created, want %d", test.step, left, test.creator, test.left)
		}
	}
}

// withToken returns a command as it comes with the sender's newest token, if there is one.
func (w *world) withToken(actor, verb, body string) *fsmpb.Command {
	command := w.command(actor, verb, body)
	for _, token := range w.loginsOf(strings.TrimPrefix(strings.TrimSuffix(actor, "!"), "as-")).APITokens {
		command.Cltrid = registry.APITokenTransaction + token.ID()
	}
	return command
}

func TestTokenForAnotherIsNoSecondPerson(t *testing.T) {
	for _, test := range []struct {
		ofAuthor, ofApprover string // who creates their tokens
		want                 registry.Code
	}{
		{"", "as-ann", registry.CodeAuthorization},
		{"as-bob", "", registry.CodeAuthorization},
		{"operator", "operator", registry.CodeAuthorization},
		{"operator", "", registry.CodeOKPending},
		{"", "operator", registry.CodeOKPending},
		{"as-ann", "as-bob", registry.CodeOKPending},
	} {
		w := worldWithPeople(t)
		w.must(`operator person_set {"name": "ann", "roles": [2, 5]}`)
		w.must(`operator person_set {"name": "bob", "roles": [2, 5]}`)
		for _, token := range [][2]string{{test.ofAuthor, "ann"}, {test.ofApprover, "bob"}} {
			if token[0] != "" {
				w.must(token[0] + tokenCommand(token[1], token[1]))
			}
		}
		w.must(allRules)
		w.apply(w.withToken("as-ann!", "domain_server_delete", `{"name": "one.example"}`))
		if got := w.apply(w.withToken("as-bob", "approval_decide", `{"number": 1, "approve": true}`)); registry.Code(got.GetCode()) != test.want {
			t.Errorf("%+v: %s", test, describe(got))
		}
	}
}

func TestManagerWithAColleaguesTokenIsNotTwoPeople(t *testing.T) {
	const tom, unlock = "tom@reg-a", `{"name": "one.example", "seconds": 60}`
	w := worldWithPeople(t)
	w.must(`operator! domain_lock {"name": "one.example"}`)
	w.must("mia@reg-a" + tokenCommand(tom, "a"))
	w.apply(w.command("mia@reg-a!", "domain_unlock", unlock))
	borrowed := w.withToken(tom+"!", "domain_unlock", unlock)
	w.holds("the manager's token is refused", registry.Code(w.apply(borrowed).GetCode()) == registry.CodeAuthorization)
	underWay := w.withToken(tom+"!", "domain_unlock", unlock)
	w.must(`mia@reg-a api_token_revoke {` + ownerJSON(tom) + `, "id": "` + w.loginsOf(tom).APITokens[0].ID() + `"}`)
	w.holds("revoking it does not hide who created it", registry.Code(w.apply(underWay).GetCode()) == registry.CodeAuthentication)
	w.must(tom + tokenCommand(tom, "b"))
	w.holds("the colleague's own token counts", registry.Code(w.apply(w.withToken(tom+"!", "domain_unlock", unlock)).GetCode()) == registry.CodeOK)
}
