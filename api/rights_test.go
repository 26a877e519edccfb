package api_test

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"fmt"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"cadastre/internal/devcluster"
	"cadastre/registry"
)

// right is a request, and how the same is done without the API: by a command line or, where a
// person cannot do it there, on the page of the console whose path is given.
type right struct {
	request, body string
	// staff is the way of staff, and people that of a registrar's people if it is another.
	staff, people string
}

func rightsOfRoutes() []right {
	const (
		domain, host, contact = "/v1/domains/meadow.example", "/v1/hosts/ns1.meadow.example", "/v1/contacts/holder-a"
		registrar, why        = "/v1/registrars/registrar-a", `{"reason": "test"}`
		status                = `{"add": ["serverDeleteProhibited"], "reason": "test"}`
	)
	return slices.Concat(rightsOfOrders(), rightsOfCases(), rightsOfBilling(), rightsOfBank(), rightsOfOutbox(), []right{
		{"GET /v1/me", "", "api token list", ""},
		{"GET " + domain, "", "domain status meadow.example", "/domains/meadow.example"},
		{"GET " + host, "", "host status ns1.meadow.example", "/hosts/ns1.meadow.example"},
		{"GET " + contact, "", "contact status holder-a", "/contacts/holder-a"},
		{"GET " + domain + "/history", "", "history meadow.example", ""},
		{"GET " + host + "/history", "", "history ns1.meadow.example", ""},
		{"GET " + contact + "/history", "", "history holder-a", ""},
		{"GET /v1/domains?tld=example", "", "domain list --tld example", ""},
		{"GET /v1/domains", "", "domain list", ""},
		{"GET /v1/hosts", "", "host list", ""},
		{"GET /v1/search?q=meadow", "", "search meadow", ""},
		{"GET /v1/contacts", "", "contact list", ""},
		{"GET /v1/statistics/domains?tld=example", "", "domain count --tld example", ""},
		{"GET " + domain + "/availability", "", "domain status meadow.example", "/do/domain/create"},
		{"GET /v1/tlds", "", "tld list", "/registrars/registrar-a/prices"},
		{"GET /v1/idn-tables", "", "tld tables list", ""},
		{"GET /v1/tlds/example/failing-delegations", "", "zone health example", ""},
		{"GET /v1/tlds/example/reports/transactions?month=2027-03", "", "report show transactions --tld example --month 2027-03", ""},
		{"POST " + domain + "/server-statuses", status, "domain status meadow.example --add serverDeleteProhibited --reason test", ""},
		{"POST " + host + "/server-statuses", status, "host status ns1.meadow.example --add serverDeleteProhibited --reason test", ""},
		{"POST " + contact + "/server-statuses", status, "contact status holder-a --add serverDeleteProhibited --reason test", ""},
		{"POST " + domain + "/lock", why, "domain lock meadow.example --reason test", ""},
		{"POST " + domain + "/unlock", `{"seconds": 60, "reason": "test"}`, "domain unlock meadow.example --for 60s --reason test", ""},
		{"POST " + contact + "/checks", `{"fields": ["name"], "method": "other"}`, "contact verify holder-a --method other", "/do/contact/verify"},
		{"POST " + contact + "/verification-request", why, "contact request-verification holder-a --reason test", ""},
		{"GET /v1/contacts/spare-a/erasure", "", "contact erasures", ""},
		{"POST /v1/contacts/spare-a/erasure", why, "contact erase spare-a --reason test --yes", ""},
		{"POST /v1/erasures", `{"subject": "none.example", "note": 1, "reason": "test"}`, "contact erase spare-a --reason test --yes", ""},
		{"GET /v1/secrets", "", "secret list", ""},
		{"POST /v1/secrets/offer:NONE/end", why, "secret end offer:NONE --reason test", ""},
		{"GET /v1/erasures", "", "contact erasures", ""},
		{"GET /v1/allocation-tokens", "", "token list", ""},
		{"GET /v1/auctions", "", "token auctions", ""},
		{"POST /v1/allocation-tokens", `{"tld": "example"}`, "token create --tld example", ""},
		{"DELETE /v1/allocation-tokens/TOKEN", "", "token revoke TOKEN", ""},
		{"POST " + domain + "/server-transfer", `{"to": "nobody", "reason": "test"}`, "domain transfer meadow.example --to nobody --reason test", ""},
		{"POST /v1/domains/none.example/server-delete", why, "domain delete none.example --reason test", ""},
		{"POST " + domain + "/server-restore", why, "domain restore meadow.example --reason test", ""},
		{"POST " + domain + "/server-renew", why, "domain renew meadow.example --reason test", ""},
		{"POST /v1/registrars", `{"id": "registrar-c", "name": "C", "currency": "EUR"}`, "registrar create registrar-c --password-file PASSWORD", ""},
		{"GET /v1/registrars", "", "registrar list", ""},
		{"GET " + registrar, "", "registrar list", ""},
		{"PATCH " + registrar, `{"name": "A"}`, "registrar set registrar-a --name A", ""},
		{"GET " + registrar + "/accounts", "", "registrar ledger registrar-a", ""},
		{"PATCH " + registrar + "/accounts/EUR", `{"low_balance": "5"}`, "registrar set registrar-a --low-balance 5", ""},
		{"PATCH " + registrar + "/accounts/EUR", `{"credit_limit": "5"}`, "registrar set registrar-a --credit-limit 5", ""},
		{"POST " + registrar + "/payments", `{"amount": "5", "currency": "EUR", "reference": "R"}`, "registrar set registrar-a --deposit 5", ""},
		{"GET " + registrar + "/ledger", "", "registrar ledger registrar-a", ""},
		{"GET " + registrar + "/statements/2027-03", "", "report show statement --registrar registrar-a --month 2027-03", ""},
		{"GET " + registrar + "/messages", "", "/registrars/registrar-a/messages", ""},
		{"DELETE " + registrar + "/messages/999", "", "/registrars/registrar-a/messages/999", ""},
	})
}

func rightsOfBank() []right {
	file := `{"file": "` + base64.StdEncoding.EncodeToString([]byte("date,amount,currency,text,balance\n2027-03-01,5.00,EUR,x,5.00\n")) + `", "unchecked": true}`
	return []right{
		{"POST /v1/bank-statements/dry-run", file, "billing payments", ""},
		{"POST /v1/bank-statements", file, "/billing/import", ""},
		{"GET /v1/bank-payments", "", "billing payments", ""},
		{"POST /v1/bank-payments/1/dismiss", `{}`, "/billing/dismiss", ""},
		{"POST /v1/bank-payments/1/assign", `{"registrar": "registrar-a"}`, "/billing/assign", ""},
		{"GET /v1/bank-payments/1", "", "billing payments", ""},
		{"POST /v1/bank-payments/1/divide", `{"shares": [{"to": "registrar-a", "amount": "1"}]}`, "/billing/divide", ""},
		{"POST /v1/bank-payments/1/unassign", `{}`, "/billing/unassign", ""},
		{"POST /v1/payment-requests/RF00/waive", `{"amount": "1", "reason": "why"}`, "/billing/requests/waive", ""},
		{"POST /v1/payment-requests/RF112762441082704374/cancel", `{}`, "billing cancel RF112762441082704374", ""},
		{"POST /v1/billing/release", `{"names": ["none.example"], "reason": "why"}`, "/billing/requests/release", ""},
		{"GET /v1/payment-requests", "", "billing requests", ""},
		{"POST /v1/payment-requests", `{"names": ["meadow.example"]}`, "billing request meadow.example", ""},
		{"GET /v1/payment-requests/RF00", "", "billing requests RF00", ""},
		{"POST /v1/payment-requests/RF00/payments", `{"amount": "5", "currency": "EUR", "reference": "R"}`, "/billing/requests/pay", ""},
		{"POST /v1/payment-requests/RF00/repayments", `{"amount": "5", "currency": "EUR", "reference": "R"}`, "/billing/requests/repay", ""},
		{"GET /v1/customers/1", "", "billing customer 1", ""},
		{"POST /v1/customers/1/join", `{"into": 2}`, "billing join 1 2", ""},
		{"GET /v1/revenue", "", "billing revenue", ""},
		{"GET /v1/year", "", "billing year", ""},
		{"GET /v1/registrars/registrar-a/promotions", "", "/registrars/registrar-a/promotions", ""},
		{"GET /v1/tlds/example/promotions", "", "tld show example", ""},
		{"PUT /v1/tlds/example/promotions/P", `{"from": "2030-01-01", "until": "2030-02-01", "operations": ["create"], "price": "1"}`, "/tlds/example/toml/change", ""},
		{"DELETE /v1/tlds/example/promotions/P", "", "/tlds/example/toml/change", ""},
	}
}

func rightsOfCases() []right {
	const why = `"reason": "test"}`
	return []right{
		{"GET /v1/cases", "", "case list", ""},
		{"POST /v1/cases", `{"id": "C-2", "type": "abuse", "names": ["free.example"], ` + why, "case open C-2 --type abuse --name free.example --reason test", ""},
		{"GET /v1/cases/C-1", "", "case show C-1", ""},
		{"GET /v1/cases/C-1/names", "", "case show C-1", ""},
		{"POST /v1/cases/C-1/names", `{"names": ["more.example"], ` + why, "case open C-1 --name more.example --reason test", ""},
		{"POST /v1/cases/C-1/actions", `{"action": "lock", ` + why, "case act C-1 lock --reason test", ""},
		{"POST /v1/cases/C-1/release", `{"action": "lock", ` + why, "case release C-1 lock --reason test", ""},
		{"POST /v1/cases/C-1/close", `{` + why, "case close C-1 --reason test", ""},
		{"POST /v1/plans/preview", `{"action": "undo", "actor": "plan:9"}`, "undo --actor plan:9 --dry-run", ""},
		{"POST /v1/plans", `{"action": "undo", "actor": "plan:9", "digest": "00", ` + why, "undo --actor plan:9 --yes --reason test", ""},
		{"GET /v1/plans", "", "plan list", ""},
		{"GET /v1/plans/9", "", "plan show 9", ""},
		{"GET /v1/plans/9/objects", "", "plan show 9", ""},
		{"POST /v1/plans/9/stop", `{` + why, "plan stop 9 --reason test", ""},
		{"GET /v1/surges", "", "surge list", ""},
		{"POST /v1/surges/registrar-a/dismissal", `{` + why, "surge dismiss registrar-a --reason test", ""},
		{"GET /v1/abuse-reports", "", "abuse list", ""},
		{"POST /v1/abuse-reports", `{"name": "meadow.example", "category": "spam", "details": "test"}`, "abuse add meadow.example --category spam --details test", ""},
		{"GET /v1/abuse-reports/NONE", "", "abuse show NONE", ""},
		{"POST /v1/abuse-reports/NONE/decision", `{"decision": "dismissed", ` + why, "abuse decide NONE dismissed --reason test", ""},
		{"POST /v1/abuse-reports/dismissal", `{"ids": ["NONE"], ` + why, "abuse dismiss NONE --reason test", ""},
		{"POST /v1/abuse-reports/NONE/erasure", `{` + why, "abuse erase NONE --reason test", ""},
		{"GET /v1/approvals", "", "approval list", ""},
		{"GET /v1/approvals/1", "", "approval show 1", ""},
		{"POST /v1/approvals/1/approve", "", "approval approve 1", ""},
		{"POST /v1/approvals/1/refuse", `{` + why, "approval refuse 1 --reason test", ""},
	}
}

// rightsOfOutbox gives webhooks the address OWN, which is that of the cluster itself.
func rightsOfOutbox() []right {
	return []right{
		{"GET /v1/events", "", "events", ""},
		{"GET /v1/events?zone=example", "", "events --zone example", ""},
		{"GET /v1/webhooks", "", "webhook list", ""},
		{"POST /v1/webhooks", `{"name": "shop", "url": "OWN"}`, "webhook add shop --url OWN", ""},
		{"GET /v1/webhooks/none", "", "webhook show none", ""},
		{"PATCH /v1/webhooks/none", `{"off": true}`, "webhook set none --off", ""},
		{"POST /v1/webhooks/none/secret", "", "webhook set none --new-secret", ""},
		{"POST /v1/webhooks/none/test", "", "webhook test none", ""},
		{"DELETE /v1/webhooks/shop", "", "webhook remove shop", ""},
		{"GET /v1/portal-requests", "", "portal list", ""},
		{"GET /v1/portal-requests/K7M2QX9ABC", "", "portal show K7M2QX9ABC", ""},
		{"POST /v1/portal-requests/K7M2QX9ABC/approve", `{"reason": "test"}`, "portal approve K7M2QX9ABC", ""},
		{"POST /v1/portal-requests/K7M2QX9ABC/refuse", `{"reason": "test"}`, "portal refuse K7M2QX9ABC --reason test", ""},
		{"POST /v1/portal-requests/dismiss", `{"ids": ["K7M2QX9ABC"], "reason": "test"}`, "portal dismiss K7M2QX9ABC --reason test", ""},
		{"POST /v1/portal-requests/K7M2QX9ABC/erase", `{"reason": "test"}`, "portal erase K7M2QX9ABC", ""},
		{"GET /v1/mail/notices", "", "mail list", ""},
		{"GET /v1/work", "", "status", ""},
		{"GET /v1/periods", "", "periods status", "/periods"},
		{"GET /v1/lost-time", "", "lost list", "/lost-sales"},
		{"POST /v1/lost-time/release", `{"name": "none.example", "reason": "test"}`, "lost release none.example --reason test", ""},
		{"POST /v1/periods/resume", `{"reason": "test"}`, "periods resume --reason test", ""},
		{"GET /v1/registrars/registrar-a/mail", "", "mail show registrar:registrar-a", ""},
		{"PATCH /v1/registrars/registrar-a/mail", `{"language": "de"}`, "mail set registrar:registrar-a --language de", ""},
		{"GET /v1/staff/support/mail", "", "mail show staff:support", ""},
		{"PATCH /v1/staff/support/mail", `{"language": "de"}`, "mail set staff:support --language de", ""},
	}
}

func rightsOfOrders() []right {
	const domain, host, contact = "/v1/domains/meadow.example", "/v1/hosts/ns1.meadow.example", "/v1/contacts/holder-a"
	return []right{
		{"POST /v1/domains", `{"name": "new.example", "registrant": "holder-a"}`, "/do/domain/create", ""},
		{"PATCH " + domain, `{"client_statuses": ["clientDeleteProhibited"]}`, "/do/domain/update", ""},
		{"DELETE " + domain, "", "/do/domain/delete", ""},
		{"POST " + domain + "/renew", `{"expires_at": "2028-03-16"}`, "/do/domain/renew", ""},
		{"POST " + domain + "/restore", "", "/do/domain/restore", ""},
		{"POST " + domain + "/restore-report", `{"cause": "test"}`, "/do/domain/report", ""},
		{"POST " + domain + "/transfer-code", "", "/do/domain/code", ""},
		{"POST " + domain + "/transfer", `{"code": "not-the-code"}`, "/do/domain/transfer", ""},
		{"POST " + domain + "/transfer/reject", "", "/do/domain/reject", ""},
		{"POST /v1/hosts", `{"name": "ns.new.invalid"}`, "/do/host/create", ""},
		{"PATCH " + host, `{"client_statuses": ["clientDeleteProhibited"]}`, "/do/host/update", ""},
		{"DELETE " + host, "", "/do/host/delete", ""},
		{"POST /v1/contacts", `{"id": "new-a", "email": "a@mail.invalid", "postal": [{"name": "A", "city": "B", "country": "BE"}]}`, "/do/contact/create", ""},
		{"PATCH " + contact, `{"email": "b@mail.invalid"}`, "/do/contact/update", ""},
		{"DELETE " + contact, "", "/do/contact/delete", ""},
		{"POST " + contact + "/transfer-code", "", "/do/contact/code", ""},
		{"POST " + contact + "/transfer", `{"code": "not-the-code"}`, "/do/contact/transfer", ""},
		{"POST " + contact + "/transfer/reject", "", "/do/contact/reject", ""},
	}
}

// role is a person with one role. Those of a registrar work for registrar-a.
type role struct{ name, flags string }

func roles() []role {
	all := []role{{"scoped", "--role support,policy --tld example"}, {"zone", "--role zone"}}
	for _, r := range registry.StaffRoles() {
		all = append(all, role{r.String(), "--role " + r.String()})
	}
	for _, r := range registry.RegistrarRoles() {
		all = append(all, role{r.String(), "--registrar registrar-a --role " + r.String()})
	}
	return all
}

// refusedForRights matches what the command line says when a person lacks a right.
var refusedForRights = regexp.MustCompile(`needs the role|may not call|may not send|do not allow this|for its staff only|do not show the changes|some TLDs only|only, but this command|may see only|the role zone|only an administrator`)

// mayWithoutAPI tries the other way of a right.
func (s *site) mayWithoutAPI(r role, way string) (isAllowed bool, output string) {
	if strings.HasPrefix(way, "/") {
		browser := s.withCertificate(r.name)
		browser.url = "https://" + devcluster.Address(s.BasePort, 1, devcluster.PortConsoleCert)
		page := browser.call("GET "+way, "")
		return page.StatusCode != http.StatusForbidden, page.Status
	}
	result := s.runAs(r.name, way)
	if result.Code == 2 {
		s.t.Errorf("cadastre %s: %s", way, result.Stderr)
	}
	return !refusedForRights.MatchString(result.Stderr), result.Stderr
}

// TestStoryAPIRights has each role try each route, and then the same without the API. A request
// that another rule refuses counts as allowed.
func TestStoryAPIRights(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	s.run("case open C-1 --type abuse --name bad.example --reason test")
	s.CLI(strings.Fields("epp -r registrar-a create contact spare-a --name Sam --city Ghent --cc BE --email sam@mail.invalid")...)
	password := filepath.Join(t.TempDir(), "password")
	must(t, os.WriteFile(password, []byte("a-long-password\n"), 0o600))
	token := strings.NewReplacer("PASSWORD", password, "OWN", s.info.Nodes[0].API, "TOKEN", s.as("operator").call("POST /v1/allocation-tokens", `{"tld": "example"}`).text("id"))
	clients, heading := map[string]*client{}, "| Route | Compared with |"
	for _, r := range roles() {
		s.addPerson(r.name, r.flags)
		clients[r.name], heading = s.as(r.name), heading+" "+r.name+" |"
	}
	table := []string{heading, strings.Repeat("|---", 2+len(roles())) + "|"}
	untried := maps.Clone(s.description.operations)
	delete(untried, "GET /v1/openapi.json")
	for _, right := range rightsOfRoutes() {
		line, pattern := "", ""
		for i, r := range roles() {
			way := right.staff
			if strings.Contains(r.flags, "--registrar") {
				way = cmp.Or(right.people, way)
			}
			a := clients[r.name].call(token.Replace(right.request), token.Replace(right.body))
			if strings.HasPrefix(way, "contact erase ") { // the command line looks for the contact before it needs the role
				id := fmt.Sprintf("spare-%d-%d", len(table), i) // an id that two contacts have had is refused
				way = strings.Replace(way, "spare-a", id, 1)
				s.CLI(strings.Fields("epp -r registrar-a create contact " + id + " --name Sam --city Ghent --cc BE --email sam@mail.invalid")...)
			}
			isAllowed, output := s.mayWithoutAPI(r, token.Replace(way))
			mayCall := a.StatusCode != http.StatusForbidden || strings.Contains(a.text("detail"), "this needs two of")
			if mayCall != isAllowed || a.StatusCode == http.StatusUnauthorized || a.StatusCode == http.StatusBadRequest || a.StatusCode > http.StatusUnprocessableEntity {
				t.Errorf("%s as %s: %d %.200s\nbut %s: %s", right.request, r.name, a.StatusCode, a.raw, way, output)
			}
			_, pattern = s.description.mux.Handler(a.Request)
			line += map[bool]string{true: " yes |", false: " – |"}[mayCall]
		}
		delete(untried, pattern)
		table = append(table, fmt.Sprintf("| `%s` | `%s` |%s", pattern, strings.TrimSuffix(right.staff+"`, `"+right.people, "`, `"), line))
	}
	for pattern := range untried {
		t.Errorf("%s needs a row in rightsOfRoutes", pattern)
	}
	s.checkIsolation(clients["manager"], clients["scoped"])
	checkRightsFile(t, table)
}

// checkIsolation sends every request about an object of registrar-a in .example for one of
// registrar-b in .test.
func (s *site) checkIsolation(manager, scoped *client) {
	foreign := strings.NewReplacer("meadow.example", "secret-b.test", "holder-a", "holder-b", "registrar-a", "registrar-b")
	for _, right := range rightsOfRoutes() {
		request := foreign.Replace(right.request)
		if request == right.request {
			continue
		}
		for _, c := range []*client{manager, scoped} {
			a := c.call(request, right.body)
			if isPublic := c == manager && strings.HasSuffix(request, "/availability"); (a.StatusCode < 400 && !isPublic) || bytes.Contains(a.raw, []byte("Jane")) {
				s.t.Errorf("%s: %d %s", request, a.StatusCode, a.raw)
			}
		}
	}
	manager.call("GET /v1/domains?registrar=registrar-b", "").is(403)
	scoped.call("GET /v1/domains?tld=test", "").is(403)
}

func checkRightsFile(t *testing.T, table []string) {
	const file = "testdata/rights.md"
	want := "# Who may call which route\n\n`go test ./api -run TestStoryAPIRights -rewrite` writes this table. For each cell, a person with that one role calls the route\n" +
		"on a real node, and tries the same on the command line. Where a person cannot do it there, the test opens the console's page\n" +
		"instead. It fails unless both allow it or both refuse it. The person `scoped` has the roles support and policy for one TLD.\n\n" + strings.Join(table, "\n") + "\n"
	if *rewrite {
		must(t, os.WriteFile(file, []byte(want), 0o600))
	}
	if have, _ := os.ReadFile(file); string(have) != want {
		t.Errorf("%s is out of date: run this test with -rewrite, and read the difference", file)
	}
}
