package fsm_test

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"strings"
	"testing"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// sumOf returns the SHA-256 of a word as JSON has it.
func sumOf(word string) string {
	sum := sha256.Sum256([]byte(word))
	return `"` + base64.StdEncoding.EncodeToString(sum[:]) + `"`
}

// ownerJSON names a person who is written as NAME or NAME@REGISTRAR.
func ownerJSON(who string) string {
	name, registrar, _ := strings.Cut(who, "@")
	return fmt.Sprintf(`"name": %q, "registrar": %q`, name, registrar)
}

func sessionJSON(who, token string, way registry.LoginWay, proof, more string) string {
	return fmt.Sprintf(`{%s, "token_sha256": %s, "way": %d, "proof": %s%s}`, ownerJSON(who), sumOf(token), way, sumOf(proof), more)
}

func passkeyJSON(id, token string) string {
	return fmt.Sprintf(`{"label": "a key", "id": %s, "public_key": %[1]s, "challenge_key": %[1]s, "token_sha256": %s}`, sumOf(id), sumOf(token))
}

func (w *world) logsIn(who, token string, way registry.LoginWay, proof, more string) bool {
	return strings.HasPrefix(w.run("system session_open "+sessionJSON(who, token, way, proof, more)), "ok")
}

func (w *world) loginsOf(who string) (logins *registry.Logins) {
	name, registrar, _ := strings.Cut(who, "@")
	w.view(func(tx *store.ReadTx) { logins = tx.LoginsOf(registry.RegistrarID(registrar), name) })
	return logins
}

func (w *world) isLoggedIn(who, token string) bool {
	sum := sha256.Sum256([]byte(token))
	return w.loginsOf(who).Session(sum[:], w.now) != nil
}

func (w *world) holds(what string, holds bool) {
	w.t.Helper()
	if !holds {
		w.t.Errorf("it is not so that %s", what)
	}
}

func TestTicketHoldsOnceForAMinute(t *testing.T) {
	w := worldWithPeople(t)
	for _, ticket := range []string{"first", "second"} {
		w.logsIn("ann", ticket, registry.LoginByCertificate, "certificate", `, "is_ticket": true`)
	}
	w.now = w.now.Add(59 * time.Second)
	w.holds("it is for one person", !w.logsIn("bob", "a", registry.LoginByTicket, "first", ""))
	w.holds("it opens a session", w.logsIn("ann", "a", registry.LoginByTicket, "first", ""))
	w.holds("it holds once", !w.logsIn("ann", "b", registry.LoginByTicket, "first", ""))
	w.holds("a session is no ticket", !w.logsIn("ann", "b", registry.LoginByTicket, "a", ""))
	w.now = w.now.Add(time.Second)
	w.holds("it holds for a minute", !w.logsIn("ann", "b", registry.LoginByTicket, "second", ""))
}

func TestSessionsEnd(t *testing.T) {
	w := worldWithPeople(t)
	w.logsIn("ann", "busy", registry.LoginByCertificate, "certificate", "")
	w.logsIn("ann", "idle", registry.LoginByCertificate, "certificate", "")
	for minutes := 15; minutes <= 12*60; minutes += 15 {
		w.now = w.now.Add(15 * time.Minute)
		w.must(`system session_use {"name": "ann", "token_sha256": ` + sumOf("busy") + `}`)
		if minutes == 30 {
			w.must(`system session_use {"name": "ann", "token_sha256": ` + sumOf("idle") + `}`)
		}
		w.holds("an idle one lasts 30 minutes", w.isLoggedIn("ann", "idle") == (minutes < 30))
		w.holds("a busy one lasts 12 hours", w.isLoggedIn("ann", "busy") == (minutes < 12*60))
	}
	for i := range 40 {
		w.logsIn("ann", fmt.Sprint(i), registry.LoginByCertificate, "certificate", "")
	}
	w.holds("the oldest give way", len(w.loginsOf("ann").Sessions) == 16 && w.isLoggedIn("ann", "24") && w.isLoggedIn("ann", "39"))
}

func TestLoginsEndWithWhatTheyCameFrom(t *testing.T) {
	tom := func(certificate string, role registry.PersonRole) string {
		return fmt.Sprintf(`operator person_set {%s, "roles": [%d], "certificate_sha256": %s}`, ownerJSON("tom@reg-a"), role, sumOf(certificate))
	}
	end := ` login_end {` + ownerJSON("tom@reg-a") + `, "passkey_id": ` + sumOf("key") + `}`
	for step, doesEnd := range map[string]bool{
		tom("old", registry.BillingRole): false, tom("new", registry.TechnicalRole): true,
		`operator person_remove {` + ownerJSON("tom@reg-a") + `}`: true,
		`operator operator_revoke {"name": "tom"}`:                false, // of staff
		"tom@reg-a" + end: true, "mia@reg-a" + end: true, "operator" + end: true,
		"bill@reg-a" + end: false, "bea@reg-b" + end: false, "reg-a" + end: false, "as-tom" + end: false,
	} {
		w := worldWithPeople(t)
		w.must(`operator person_set {"name": "tom", "roles": [2]}`)
		w.must(tom("old", registry.TechnicalRole))
		w.logsIn("tom@reg-a", "a", registry.LoginByCertificate, "old", "")
		w.must("tom@reg-a passkey_add " + passkeyJSON("key", "a"))
		w.holds("the passkey logs in", w.logsIn("tom@reg-a", "b", registry.LoginByPasskey, "key", `, "proof_at_ms": 946684800000`))
		w.run(step)
		if w.isLoggedIn("tom@reg-a", "b") == doesEnd || (len(w.loginsOf("tom@reg-a").Passkeys) == 0) != doesEnd {
			t.Errorf("%s ends passkey and session: want %t", step, doesEnd)
		}
	}
}

func TestRevokedOperatorStaysOut(t *testing.T) {
	w := worldWithPeople(t)
	const set, identity = `operator person_set {"name": "ann", "roles": [2], "openid_issuer": "https://idp.example", "openid_subject": "7"}`, "openid\x00https://idp.example\x00subject\x007"
	w.must(set)
	w.logsIn("ann", "a", registry.LoginByOpenID, identity, "")
	w.must("as-ann passkey_add " + passkeyJSON("key", "a"))
	w.must(`operator operator_revoke {"name": "ann"}`)
	w.run("as-ann passkey_add " + passkeyJSON("late", "a"))
	w.holds("nothing is left", !w.isLoggedIn("ann", "a") && len(w.loginsOf("ann").Passkeys) == 0)
	w.holds("the certificate is refused", !w.logsIn("ann", "b", registry.LoginByCertificate, "certificate", ""))
	w.holds("OpenID is refused", !w.logsIn("ann", "b", registry.LoginByOpenID, identity, ""))
	w.must(strings.Replace(set, "[2]", "[1]", 1))
	w.holds("other roles do not let her in again", !w.logsIn("ann", "b", registry.LoginByOpenID, identity, ""))
	w.must(`operator person_set {"name": "ann", "roles": [2]}`)
	w.must(set)
	w.holds("there is a way back", w.logsIn("ann", "b", registry.LoginByOpenID, identity, ""))
}

func TestPasskeyAnswersOnce(t *testing.T) {
	w := worldWithPeople(t)
	w.logsIn("ann", "a", registry.LoginByCertificate, "certificate", "")
	w.must("as-ann passkey_add " + passkeyJSON("key", "a"))
	for i, answer := range []struct {
		second, count int64
		opens         bool
	}{{1, 0, true}, {1, 0, false}, {2, 0, true}, {3, 5, true}, {4, 5, false}, {4, 0, false}, {4, 6, true}} {
		more := fmt.Sprintf(`, "proof_at_ms": %d, "sign_count": %d`, w.now.UnixMilli()+1000*answer.second, answer.count)
		w.holds(fmt.Sprintf("%+v", answer), w.logsIn("ann", fmt.Sprint(i), registry.LoginByPasskey, "key", more) == answer.opens)
	}
}

func TestTwoCommandsBuildOnOneVersion(t *testing.T) {
	w := worldWithPeople(t)
	var seen *fsmpb.Seen
	w.view(func(tx *store.ReadTx) {
		d, _ := tx.Domain("one.example")
		seen = &fsmpb.Seen{Roid: string(d.ROID)}
		tx.HistoryBack(d.ROID, func(v *store.Version) bool {
			seen = &fsmpb.Seen{Roid: string(d.ROID), Index: v.Index, InEntry: v.InEntry}
			return false
		})
	})
	first := w.command("operator!", "domain_server_update", `{"name": "one.example", "add_statuses": ["serverHold"]}`)
	second := w.command("operator!", "domain_server_update", `{"name": "one.example", "add_statuses": ["serverRenewProhibited"]}`)
	first.Seen, second.Seen = seen, seen
	w.holds("the second is refused, in the same entry too", registry.Code(w.apply(first, second).GetCode()) == registry.CodeConflict)
	w.holds("the first is done", registry.Code(w.apply(first).GetCode()) == registry.CodeOK)
}
