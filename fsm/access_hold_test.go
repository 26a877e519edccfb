package fsm_test

import (
	"fmt"
	"testing"
	"time"

	"cadastre/query/holds"
	"cadastre/registry"
	"cadastre/store"
)

func TestRestoreHoldsEarlierLoginsAndGrants(t *testing.T) {
	w := worldWithPeople(t)
	issuedAt := func(at time.Time) string { return fmt.Sprintf(`, "proof_at_ms": %d`, at.UnixMilli()) }
	grant := func(id string) {
		w.must(fmt.Sprintf(`operator! disclosure_grant {"id": %q, "requester": "court", "purpose": "a case", "certificate_sha256": %s, "expires_at_ms": %d}`,
			id, sumOf(id), w.now.Add(days(30)).UnixMilli()))
	}
	discloses := func(id string) bool {
		return w.run(fmt.Sprintf(`system disclosure_record {"grant_id": %q, "kind": 1, "key": "one.example"}`, id)) == "ok"
	}
	earlier := issuedAt(w.now)
	w.holds("the certificate works at first", w.logsIn("ann", "first", registry.LoginByCertificate, "old", earlier))
	w.must("as-ann passkey_add " + passkeyJSON("key", "first"))
	grant("OLD")
	w.holds("the grant works at first", discloses("OLD"))

	w.now = w.now.Add(time.Minute)
	restoredAt := w.now
	w.apply(asOffline(w.command("operator", "numbers_raise", fmt.Sprintf(`{"floor": 1000000, "logins_from_ms": %d}`, restoredAt.UnixMilli()))))
	grant("NEW")
	w.holds("the session has ended", len(w.loginsOf("ann").Sessions) == 0)
	w.holds("the certificate is held", !w.logsIn("ann", "a", registry.LoginByCertificate, "old", earlier))
	w.holds("the passkey is held", !w.logsIn("ann", "b", registry.LoginByPasskey, "key", issuedAt(w.now)))
	w.holds("only the earlier grant is held", !discloses("OLD") && discloses("NEW"))
	w.holds("a new certificate works", w.logsIn("ann", "c", registry.LoginByCertificate, "new", issuedAt(restoredAt)))
	w.view(func(tx *store.ReadTx) { w.holds("the hold is reported", holds.InForce(tx)[0].Name == holds.Tokens) })

	w.must(fmt.Sprintf(`operator approval_rules {"groups": [%d]}`, registry.ApprovePeople))
	w.must(`operator api_tokens_resume {}`)
	w.holds("the certificate works again", w.logsIn("ann", "d", registry.LoginByCertificate, "old", earlier))
	w.holds("the passkey works again", w.logsIn("ann", "e", registry.LoginByPasskey, "key", issuedAt(w.now)))
	w.holds("the grant works again", discloses("OLD"))
}

func TestRegistrationsWaitAfterARestoreThatDropsSales(t *testing.T) {
	s := newScenario(t, "")
	isPending := func(name string) bool { return s.domain(name).Pending != nil }
	body := fmt.Sprintf(`{"periods": {"from_ms": %d, "hours": 1, "reviews_registrations": true}}`, s.now.UnixMilli())
	s.apply(asOffline(s.command("operator", "numbers_raise", body)))
	s.register("approved.example", "waits.example")
	want(s, "a registration during the hold waits", isPending("approved.example"), true)
	s.do(`operator approval_decide {"number": 1, "approve": true}`)
	want(s, "an approved registration waits", isPending("approved.example"), false)
	s.do(`operator! periods_resume {}`)
	s.register("after.example")
	want(s, "a registration after the hold waits", isPending("after.example"), false)
	want(s, "the undecided one still waits", isPending("waits.example"), true)
}
