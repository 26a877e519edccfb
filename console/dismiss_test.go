package console_test

import (
	"encoding/json"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"cadastre/internal/devcluster"
)

func TestStoryDismissingMany(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	var ids []string
	for range 6 {
		ids = append(ids, regexp.MustCompile(`[A-Z2-7]{8}`).FindString(s.run(t, "abuse", "add", "meadow.example", "--category", "spam", "--details", "x")))
	}
	s.as(t, "auditor").get("/abuse/dismiss").is(http.StatusForbidden)
	clerk := s.as(t, "support")
	clerk.get("/abuse").submit("Dismiss").has("Fill in")
	clerk.get("/abuse").submit("Dismiss", "key", ids[0], "key", ids[1], "key", "UNKNOWN").has("There is no such open report").
		submit("Dismiss 2 reports", "reason", "flood", "_tick", ids[0]).has("Dismissed 1 of 1 report", ids[1]).lacks(ids[0])
	holdsAll(t, s.run(t, "abuse", "dismiss", strings.ToLower(ids[1]), ids[2], "--reason", "flood"), "Dismissed 2 of 2")

	var token struct{ Token string }
	must(t, json.Unmarshal([]byte(s.run(t, "api", "token", "create", "--person", "support", "--json")), &token))
	program := s.newClient(t, devcluster.PortAPI)
	program.header.Set("Authorization", "Bearer "+token.Token)
	post := func(path, body string) *page {
		return program.send(http.MethodPost, path, "application/json", strings.NewReader(body))
	}
	post("/v1/abuse-reports/dismissal", `{"ids": [], "reason": "flood"}`).is(http.StatusBadRequest)
	post("/v1/portal-requests/dismiss", `{"ids": [], "reason": "flood"}`).is(http.StatusBadRequest)
	answer := post("/v1/abuse-reports/dismissal", `{"ids": ["`+ids[2]+`", "`+ids[3]+`"], "reason": "flood"}`).is(http.StatusOK)
	holdsAll(t, answer.Body, "left_out", ids[2], "decided already")
	clerk.get("/abuse").has(ids[4], ids[5]).lacks(ids[0], ids[1], ids[2], ids[3])

	s.run(t, "registrar", "create", "nic", "--house", "--name", "Example Registry", "--tld", "example")
	s.openPortal(t, "enabled = true\napplications = true\npayment = 'By bank transfer.'")
	s.visitor(t).post("/apply", url.Values{
		"name": {"wish.example"}, "years": {"1"}, "email": {"nora@mail.test"}, "kind": {"person"}, "person": {"Nora"}, "street": {"Lane 1"}, "city": {"Bern"}, "country": {"CH"},
	}).is(http.StatusOK)
	application := regexp.MustCompile(`[2-9A-Z]{10}`).FindString(s.run(t, "portal", "list", "--all", "--csv"))
	clerk.get("/portal-requests?show=others").submit("Dismiss", "key", application).
		submit("Dismiss 1 application", "reason", "flood", "_tick", application).has("Dismissed 1 of 1 application")
	clerk.get("/portal-requests?show=others").lacks(application)
}
