package fsm_test

import (
	"fmt"
	"testing"

	"cadastre/registry"
	"cadastre/store"
)

func TestRemovedStaffHaveNoRoles(t *testing.T) {
	for name, others := range map[string]string{
		"unlisted staff may do everything": `operator person_set {"name": "unrelated", "roles": [1]}`,
		"unlisted staff have a role":       `operator person_set {"roles": [2]}`,
		"unlisted staff have none":         `operator person_remove {}`,
	} {
		t.Run(name, func(t *testing.T) {
			w := worldWithPeople(t)
			w.must(`operator person_set {"name": "operator", "roles": [2, 3, 4, 5]}`)
			w.must(others)
			w.must(`operator person_set {"name": "job", "roles": [4]}`)
			w.must(`operator person_remove {"name": "job"}`)
			w.requireAnswer(`as-job! note_add {"name": "one.example", "text": "called"}`, "job has no roles")
			w.requireAnswer("as-job"+tokenCommand("job", "a"), "job has no roles")
			w.holds("the console is closed", !w.logsIn("job", "session", registry.LoginByCertificate, "certificate", ""))
			w.view(func(tx *store.ReadTx) {
				_, isListed := tx.Person("", "job")
				w.holds("the name is kept only if it has to be", isListed == (name != "unlisted staff have none"))
			})
		})
	}
}

func TestRemovingOthersTakesTheirRoles(t *testing.T) {
	w := worldWithPeople(t)
	w.must(`operator person_set {"name": "operator", "roles": [5]}`)
	w.must("as-unlisted" + tokenCommand("unlisted", "a"))
	w.must(`operator person_remove {}`)
	w.requireAnswer(`as-unlisted person_set {"name": "unlisted", "roles": [5]}`, "unlisted has no roles")
	w.holds("their tokens end", len(w.loginsOf("unlisted").APITokens) == 0)
}

func TestRuleNeedsSomebodyWhoCanApproveItsRemoval(t *testing.T) {
	rule := fmt.Sprintf(`operator approval_rules {"groups": [%d]}`, registry.ApprovePeople)
	for _, others := range []string{`operator person_remove {}`, `operator person_set {"roles": [5], "tlds": ["example"]}`} {
		w := worldWithPeople(t)
		w.must(`operator person_set {"name": "operator", "roles": [5]}`)
		w.must(others)
		w.requireAnswer(rule, "fewer than two people have the role keeper")
		w.must(`operator person_set {"name": "kim", "roles": [5]}`)
		w.must(rule)
		w.requireAnswer(`operator person_remove {"name": "kim"}`, "fewer than two people have the role keeper")
	}
}

func TestLastNetworkGoesOnlyIfAnywhereIsAskedFor(t *testing.T) {
	for _, actor := range []string{"operator", "tom@reg-a"} {
		w := worldWithPeople(t)
		update := actor + ` registrar_update {"id": "reg-a", `
		w.must(update + `"add_sources": ["192.0.2.0/24", "2001:db8::/48"]}`)
		w.must(update + `"remove_sources": ["2001:db8::/48"]}`)
		w.requireAnswer(update+`"remove_sources": ["192.0.2.0/24"]}`, "without its last network")
		w.must(update + `"remove_sources": ["192.0.2.0/24"], "add_sources": ["198.51.100.0/24"]}`)
		w.requireAnswer(update+`"from_anywhere": true, "add_sources": ["192.0.2.0/24"]}`, "either networks or anywhere")
		w.must(update + `"from_anywhere": true}`)
		w.view(func(tx *store.ReadTx) {
			registrar, _ := tx.Registrar("reg-a")
			w.holds("no network is left", len(registrar.Sources) == 0)
		})
	}
}
