package fsm_test

import (
	"fmt"
	"strings"
	"testing"

	"cadastre/store"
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

func TestManagerWithAColleaguesTokenIsNotTwoPeople(t *testing.T) {
	w := worldWithPeople(t)
	w.must("mia@reg-a" + tokenCommand("tom@reg-a", "a"))
	w.view(func(tx *store.ReadTx) {
		colleague, _ := tx.Person("reg-a", "tom")
		w.holds("the colleague does not count for registry locks yet", colleague.UnlocksFrom.After(tx.Now()))
	})
}
