package api_test

import (
	"bytes"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

func TestStoryAPIOnThreeNodes(t *testing.T) {
	t.Parallel()
	s := newSite(t, 3)
	s.checkTokens()
	s.checkRepeats()
	s.checkRepeatsWithoutACommand()
	s.checkVersions()
	s.checkMalformedRequests()
	s.checkApprovals()

	staff := s.as("operator")
	s.KillNode("n2")
	s.KillNode("n3")
	s.Eventually(time.Minute, "the last node refuses", func() error {
		if a := staff.call("GET /v1/me", ""); a.StatusCode != http.StatusServiceUnavailable || a.Header.Get("Retry-After") == "" {
			return fmt.Errorf("status %d", a.StatusCode)
		}
		return nil
	})
}

func (s *site) checkTokens() {
	const me, unauthenticated = "GET /v1/me", `{"code": "unauthenticated"}`
	if got := s.client("").call(me, "").is(401, unauthenticated).Header.Get("WWW-Authenticate"); !strings.HasPrefix(got, "Bearer") {
		s.t.Errorf("WWW-Authenticate is %q", got)
	}
	s.addPerson("books", "--role finance")
	books := s.as("books")
	books.at(2).call(me, "").is(200, `{"name": "books", "roles": ["finance"], "read_only": false}`)
	s.client(books.token[:len(books.token)-4]+"AAAA").call(me, "").is(401, unauthenticated)
	if listed := s.run("api token list --json"); !strings.Contains(listed, `"books"`) || strings.Contains(listed, books.token) {
		s.t.Errorf("the list of tokens is %s", listed)
	}
	s.run("api token revoke " + books.token)
	books.at(1).call(me, "").is(401, unauthenticated)

	reader := s.client(s.run("api token create --person books --read-only --from 127.0.0.1"))
	reader.call("GET /v1/registrars", "").is(200)
	reader.call("POST /v1/registrars/registrar-a/payments", `{"amount": "1", "currency": "EUR", "reference": "no"}`).is(403)
	s.client(s.run("api token create --person books --from 192.0.2.0/24")).call(me, "", "X-Forwarded-For", "192.0.2.1").is(401, unauthenticated)
	brief := s.client(s.run("api token create --person books --expires 1s"))
	s.Eventually(time.Minute, "the token expires", func() error {
		if a := brief.call(me, ""); !strings.Contains(a.text("detail"), "expired") {
			return fmt.Errorf("%s", a.raw)
		}
		return nil
	})
	s.run("person remove books")
	reader.call(me, "").is(401, unauthenticated)

	s.addPerson("ann", "--role support")
	ann := s.withCertificate("ann")
	ann.call(me, "").is(200, `{"name": "ann"}`)
	ann.call("POST /v1/cases/x/close", `{"reason": "x"}`, "Sec-Fetch-Site", "cross-site").is(403)
	s.run("operator revoke ann --reason stolen")
	ann.at(1).call(me, "").is(401, unauthenticated)
	s.withCertificate("manager-b").call(me, "").is(200, `{"registrar": "registrar-b"}`)
}

func (s *site) checkRepeats() {
	const pay, body, key = "POST /v1/registrars/registrar-b/payments", `{"amount": "7.50", "currency": "EUR", "reference": "P-1"}`, "Idempotency-Key"
	staff, manager := s.as("operator"), s.as("manager-a")
	answers := make([]*answer, 6)
	var all sync.WaitGroup
	for i := range answers {
		all.Go(func() { answers[i] = staff.at(i%3).call(pay, body, key, "k").is(201) })
	}
	all.Wait()
	again := staff.at(1).call(pay, `{"reference":"P-1","amount":"7.50","currency":"EUR"}`, key, "k")
	if slices.ContainsFunc(answers, func(a *answer) bool { return !bytes.Equal(a.raw, again.raw) }) || again.Header.Get("Idempotent-Replayed") != "true" {
		s.t.Errorf("the repeats of a payment differ from %s", again.raw)
	}
	staff.at(2).call(pay, strings.Replace(body, "7.50", "75.00", 1), key, "k").is(422, `{"code": "key_reused"}`)
	staff.call(pay, body, key, "other").is(409, `{"code": "exists"}`)
	if amounts := staff.all("/v1/registrars/registrar-b/ledger?", "amount"); len(amounts) != 3 || amounts[2] != "7.50" {
		s.t.Errorf("the ledger has %v, want the first deposit, a registration and one payment", amounts)
	}
	manager.call("POST /v1/hosts", `{"name": "ns.brief.invalid"}`, key, "k").is(201) // keys belong to the person
	for node := range 2 {
		manager.at(node).call("DELETE /v1/hosts/ns.brief.invalid", "", key, "gone").is(200)
	}
	for node := range 2 {
		manager.at(node).call("DELETE /v1/contacts/holder-a", "", key, "refused").is(409, `{"code": "in_use", "epp_code": 2305}`)
	}
	manager.call("POST /v1/domains/meadow.example/transfer-code", "", key, "code").is(200)
	manager.at(1).call("POST /v1/domains/meadow.example/transfer-code", "", key, "code").is(409, `{"code": "secret_shown"}`)
}

func (s *site) checkVersions() {
	const path = " /v1/domains/meadow.example"
	staff, manager := s.as("operator"), s.as("manager-a")
	first := manager.call("GET"+path, "").is(200).Header.Get("ETag")
	if status := manager.at(1).call("GET"+path, "", "If-None-Match", first).StatusCode; status != http.StatusNotModified {
		s.t.Errorf("an unchanged domain gets status %d", status)
	}
	manager.at(2).call("PATCH"+path, `{"client_statuses": ["clientHold"]}`, "If-Match", first).is(200)
	manager.call("PATCH"+path, `{"client_statuses": []}`, "If-Match", first).is(412, `{"code": "changed"}`)
	staff.call("POST"+path+"/lock", `{"reason": "contract"}`, "If-Match", first).is(412)
	second := staff.call("GET"+path, "", "If-None-Match", first).is(200, `{"statuses": ["addPeriod", "clientHold", "inactive"], "registry_lock": false}`).Header.Get("ETag")
	staff.call("POST"+path+"/server-statuses", `{"add": ["serverRenewProhibited"], "reason": "test"}`, "If-Match", second).is(200)
	manager.call("POST /v1/hosts", `{"name": "ns.other.invalid"}`, "If-Match", second).is(400, `{"field": "If-Match"}`)
	ids := staff.all("/v1/domains/meadow.example/history?", "cltrid")
	if want := "api-" + staff.call("GET /v1/me", "").text("token_id"); len(ids) != 4 || ids[3] != want {
		s.t.Errorf("the history has the transactions %v, want four that end with %s", ids, want)
	}
}

func (s *site) checkMalformedRequests() {
	staff := s.as("operator")
	staff.call("GET //v1/me", "").is(200)
	staff.call("GET /v1/nodes", "").is(404, `{"code": "no_route"}`)
	if allowed := staff.call("PUT /v1/cases", "").is(405).Header.Get("Allow"); allowed != "GET, POST" {
		s.t.Errorf("Allow is %q", allowed)
	}
	staff.call("POST /v1/cases", "id=1", "Content-Type", "application/x-www-form-urlencoded").is(415)
	staff.call("POST /v1/cases", `{"id": "`+strings.Repeat("x", 256<<10)+`"}`).is(413)
	staff.call("GET /v1/domains?registrar=", "").is(400, `{"field": "registrar"}`)
	staff.call("GET /v1/registrars/registrar-a/ledger?currency=CHF", "").is(422, `{"code": "no_account"}`)
	staff.call("GET /v1/domains?after=!", "").is(400, `{"field": "after"}`)
}

func (s *site) checkApprovals() {
	for name, role := range map[string]string{"fay": "finance", "finn": "finance", "vic": "viewer", "kim": "keeper"} {
		s.addPerson(name, "--role "+role)
	}
	fay, finn, vic, kim := s.as("fay"), s.as("finn"), s.as("vic"), s.as("kim")
	rules := filepath.Join(s.t.TempDir(), "rules.toml")
	must(s.t, os.WriteFile(rules, []byte(`second_person = ["money", "people"]`), 0o600))
	s.run("approval rules -f " + rules)
	const pay, body = "POST /v1/registrars/registrar-a/payments", `{"amount": "9000.00", "currency": "EUR", "reference": "P-2"}`
	proposal := fay.call(pay, body, "Idempotency-Key", "big").is(202, `{"status": "waits_for_approval"}`).Header.Get("Location")
	if again := fay.at(1).call(pay, body, "Idempotency-Key", "big").is(202).Header.Get("Location"); again != proposal {
		s.t.Errorf("a repeat has the proposal %s, and the first request %s", again, proposal)
	}
	vic.call("GET "+proposal, "").is(200, `{"author": "fay", "rule": "money"}`)
	fay.call("POST "+proposal+"/approve", "").is(403)
	vic.call("POST "+proposal+"/approve", "").is(403)
	finn.call("POST "+proposal+"/approve", "").is(403) // the operator has seen both tokens
	s.withCertificate("finn").at(2).call("POST "+proposal+"/approve", "").is(200, `{"status": "done"}`)
	if amounts := vic.all("/v1/registrars/registrar-a/ledger?", "amount"); amounts[len(amounts)-1] != "9000.00" {
		s.t.Errorf("the ledger has %v", amounts)
	}

	waiting := s.CLI("api", "token", "create", "--person", "finn")
	asFinn, number := s.client(strings.TrimSpace(waiting.Stdout)), vic.all("/v1/approvals?", "number")[0]
	asFinn.call("GET /v1/me", "").is(401)
	vic.call("POST /v1/approvals/"+number+"/approve", "").is(403)
	kim.call("POST /v1/approvals/"+number+"/approve", "").is(403)
	s.withCertificate("kim").call("POST /v1/approvals/"+number+"/approve", "").is(200)
	asFinn.call("GET /v1/me", "").is(200, `{"name": "finn"}`)
}

func TestStoryAPIOrders(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	staff, a, b := s.as("operator"), s.as("manager-a"), s.as("manager-b")
	s.checkContacts(staff, a, b)
	s.checkDomains(staff, a)
	s.checkLife(staff, a, b)
	s.checkLists(staff, a, b)
	s.checkDecisions(staff)
	s.checkPages(staff)
	s.checkMetrics()
}

func (s *site) checkContacts(staff, a, b *client) {
	const path = " /v1/contacts/joerg-1"
	a.call("POST /v1/contacts", `{"id": "joerg-1", "email": "j@mail.invalid", "voice": "+49.301234", "kind": "person", "postal": [{"name": "Jörg <b>", "city": "Köln", "country": "DE"}]}`).is(201)
	a.call("PATCH"+path, `{"voice": "", "postal": [{"name": "Jörg <b>", "street": ["Ring 1"], "city": "Bonn", "country": "DE"}], "identity": {"type": "passport", "country": "DE", "number": "C01X"}}`).is(200)
	a.call("GET"+path, "").is(200, `{"facts": null, "personal_data": {"email": "j@mail.invalid", "voice": null, "kind": "person", "identity": {"number": "C01X"},
		"postal": [{"type": "loc", "name": "Jörg <b>", "city": "Bonn"}]}}`)
	if listed := staff.call("GET /v1/contacts", "").is(200).raw; bytes.Contains(listed, []byte("Bonn")) || strings.Contains(s.run("disclosure log"), "joerg-1") {
		s.t.Errorf("a list has personal data, or a look is recorded that nobody took: %s", listed)
	}
	staff.call("GET"+path, "").is(200, `{"personal_data": {"email": "j@mail.invalid"}}`)
	staff.call("GET"+path+"/history", "").is(200)
	if log := s.run("disclosure log"); strings.Count(log, "joerg-1") != 2 {
		s.t.Errorf("want two records of looks:\n%s", log)
	}
	staff.call("POST"+path+"/verification-request", `{"fields": ["email"], "reason": "bounces"}`).is(200, `{"checked_fields": ["email"]}`)
	a.call("GET /v1/contacts?verification=due", "").is(200, `{"items": [{"id": "joerg-1"}]}`)
	a.call("POST"+path+"/checks", `{"fields": ["email"], "method": "reachability"}`).is(200)
	a.call("GET"+path, "").is(200, `{"checks": [{"field": "email", "state": "verified"}]}`)

	code := a.call("POST"+path+"/transfer-code", "").is(200).text("code")
	b.call("POST"+path+"/transfer", `{"code": "`+code+`"}`).is(202, `{"status": "pending"}`)
	a.call("POST"+path+"/transfer/reject", "").is(200)
	a.call("DELETE /v1/contacts/holder-a", "").is(409, `{"code": "in_use", "epp_code": 2305}`)
	a.call("DELETE"+path, "").is(200)
	staff.call("GET"+path+"/erasure", "").is(200, `{"contacts": [{"id": "joerg-1", "erased": "all"}]}`)
	staff.call("POST"+path+"/erasure", `{"reason": "request 1"}`).is(200)
	staff.call("GET /v1/erasures", "").is(200, `{"items": [{"by": "operator"}]}`)
}

func (s *site) checkDomains(staff, a *client) {
	const path, ds = " /v1/domains/meadow.example", "12345 13 2 49FD46E6C4B45C55D4AC49FD46E6C4B45C55D4AC49FD46E6C4B45C55D4AC1234"
	a.call("PATCH"+path, `{"name_servers": [{"name": "ns1.meadow.example"}, {"name": "ns.new.invalid"}], "contacts": [{"role": "tech", "id": "holder-a"}], "dnssec": ["`+ds+`"]}`).is(200)
	a.call("PATCH"+path, `{"name_servers": [{"name": "ns1.meadow.example"}]}`).is(200)
	a.call("PATCH"+path, `{"name_servers": [{"name": "ns1.meadow.example"}]}`).is(200, `{"raft_index": null}`)
	a.call("PATCH"+path, `{"dnssec": ["far.example. IN DS `+ds+`"]}`).is(400)
	a.call("PATCH"+path, `{"dnssec": ["IN\tds (\n`+ds+` ) ; the same"]}`).is(200)
	a.call("GET"+path, "").is(200, `{"name_servers": [{"name": "ns1.meadow.example"}], "contacts": [{"role": "tech"}], "dnssec": ["`+ds+`"]}`)
	a.call("PATCH /v1/hosts/ns1.meadow.example", `{"addresses": ["198.51.100.8"], "new_name": "ns9.meadow.example", "client_statuses": ["clientDeleteProhibited"]}`).is(200)
	a.call("GET /v1/hosts/ns9.meadow.example", "").is(200, `{"addresses": ["198.51.100.8"], "statuses": ["clientDeleteProhibited", "linked"]}`)
	a.call("POST"+path+"/renew", `{"expires_at": "2028-03-16", "years": 2}`).is(200, `{"expires_at": "2030-03-16T09:41:07.000Z", "charged": "20.00"}`)
	a.call("POST"+path+"/renew", `{"expires_at": "2028-03-16", "years": 2}`).is(422, `{"epp_code": 2306}`)

	premium := filepath.Join(s.t.TempDir(), "premium.csv")
	must(s.t, os.WriteFile(premium, []byte("gold,tier-1,500.00,400.00,80.00\n"), 0o600))
	s.run("premium load --tld example -f " + premium)
	for _, c := range []*client{staff, a} {
		c.call("GET /v1/domains/gold.example/availability", "").is(200, `{"available": true, "prices": {"class": "tier-1", "create": "500.00", "renew": "400.00", "restore": "80.00"}}`)
		c.call("GET"+path+"/availability", "").is(200, `{"available": false, "prices": {"renew": "10.00"}}`)
	}
	a.call("POST /v1/domains", `{"name": "gold.example", "registrant": "holder-a"}`).is(400, `{"epp_code": 2003}`)
	token := staff.call("POST /v1/allocation-tokens", `{"name": "gold.example", "price": "3.00"}`).is(201).text("token")
	a.call("POST /v1/domains", `{"name": "gold.example", "registrant": "holder-a", "allocation_token": "`+token+`", "fee": {"amount": "3.00", "currency": "EUR"}}`).is(201, `{"charged": "3.00"}`)
	staff.call("GET /v1/allocation-tokens", "").is(200, `{"items": [{"state": "used"}]}`)
}

func (s *site) checkLife(staff, a, b *client) {
	const path = " /v1/domains/gone.example"
	a.call("POST /v1/domains", `{"name": "gone.example", "registrant": "holder-a"}`).is(201)
	s.run("clock advance 70d")
	a.call("DELETE"+path+"?reason=typo", "").is(202, `{"status": "pending"}`)
	a.call("POST"+path+"/restore", "").is(200)
	a.call("POST"+path+"/restore-report", `{"cause": "deleted by mistake"}`).is(200)
	code := a.call("POST"+path+"/transfer-code", "").is(200).text("code")
	b.call("POST"+path+"/transfer", `{"code": "not-the-code-at-all"}`).is(422, `{"code": "wrong_transfer_code", "epp_code": 2202}`)
	b.call("POST"+path+"/transfer", `{"code": "`+code+`"}`).is(202)
	a.call("POST"+path+"/transfer/approve", "").is(200)
	a.call("GET"+path, "").is(404)
	b.call("GET"+path, "").is(200, `{"sponsor": "registrar-b", "transfer": {"from": "registrar-a"}}`)

	numbers := a.all("/v1/registrars/registrar-a/messages?", "number")
	a.call("DELETE /v1/registrars/registrar-a/messages/"+numbers[0], "").is(200)
	if left := staff.all("/v1/registrars/registrar-a/messages?", "number"); !slices.Equal(left, numbers[1:]) {
		s.t.Errorf("after the first of %v was acknowledged, %v are left", numbers, left)
	}
}

func (s *site) checkLists(staff, a, b *client) {
	for _, test := range []struct {
		client             *client
		path, member, want string
	}{
		{staff, "/v1/domains?", "name", "gold.example gone.example meadow.example secret-b.test"},
		{a, "/v1/domains?", "name", "gold.example meadow.example"},
		{b, "/v1/domains?tld=test&", "name", "secret-b.test"},
		{staff, "/v1/hosts?", "name", "ns.new.invalid ns1.secret-b.test ns9.meadow.example"},
		{staff, "/v1/registrars?", "id", "registrar-a registrar-b"},
		{a, "/v1/tlds?", "name", "example test"},
	} {
		if got := strings.Join(slices.Sorted(slices.Values(test.client.all(test.path, test.member))), " "); got != test.want {
			s.t.Errorf("%s has %s, want %s", test.path, got, test.want)
		}
	}
	balances := a.all("/v1/registrars/registrar-a/ledger?", "balance")
	a.call("GET /v1/registrars/registrar-a/accounts", "").is(200, `{"accounts": [{"balance": "`+balances[len(balances)-1]+`"}]}`)
	statement := a.call("GET /v1/registrars/registrar-a/statements/2027-03", "")
	if want := s.run("report show statement --registrar registrar-a --month 2027-03"); strings.TrimSpace(string(statement.raw)) != want {
		s.t.Errorf("the statement is\n%s\nwant\n%s", statement.raw, want)
	}
	staff.call("GET /v1/tlds/example/reports/transactions?month=2027-03", "").is(200, `{"partial": false}`)
}
