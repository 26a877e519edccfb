package api_test

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// TestStoryAuctionService does what an outside service does, and tries all else with its role.
func TestStoryAuctionService(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	for _, tld := range []string{"example", "test"} {
		file := filepath.Join(t.TempDir(), "policy.toml")
		must(t, os.WriteFile(file, []byte(strings.Replace(s.run("tld show "+tld), "auction_days = 0", "auction_days = 7", 1)), 0o600))
		s.run("tld apply -f " + file + " --yes")
	}
	names := []string{"a.example", "b.example", "c.example", "d.test"}
	for _, name := range names {
		s.run("epp -r registrar-a create domain " + name + " --registrant holder-a")
	}
	s.run("clock advance 6d")
	for _, name := range names {
		s.run("epp -r registrar-a delete domain " + name)
	}
	s.run("clock advance 36d")
	s.addPerson("gavel", "--role auction --tld example")
	service := s.as("gavel")

	if all := s.as("operator").all("/v1/auctions?", "name"); !slices.Equal(all, names) {
		t.Errorf("staff see the auctions %v", all)
	}
	service.call("GET /v1/events", "").is(200, `{"events": [{"type": "auction.opened"}, {"type": "auction.opened"}, {"type": "auction.opened"}]}`)
	service.call("GET /v1/auctions?tld=test", "").is(403)
	service.call("POST /v1/allocation-tokens", `{"name": "d.test", "auction": true}`).is(403)
	service.call("POST /v1/allocation-tokens", `{"name": "b.example", "auction": true}`).is(201)
	won := service.call("POST /v1/allocation-tokens", `{"name": "a.example", "auction": true}`).is(201)
	s.run("epp -r registrar-b create domain a.example --registrant holder-b --token " + won.text("token"))
	if states := fmt.Sprint(service.all("/v1/auctions?", "state")); states != "[registered awarded open]" {
		t.Errorf("the states are %s", states)
	}
	if listed := s.runAs("gavel", "token auctions"); !strings.Contains(listed.Stdout, won.text("id")) || strings.Contains(listed.Stdout, "d.test") {
		t.Errorf("the command line shows %s%s", listed.Stdout, listed.Stderr)
	}
	if made := s.runAs("gavel", "token create --name c.example --auction"); made.Code != 0 {
		t.Errorf("the command line makes no token: %s", made.Stderr)
	}

	s.addPerson("hammer", "--role auction")
	unlimited := s.as("hammer")
	for _, right := range rightsOfRoutes() {
		request := strings.Replace(right.request, "TOKEN", won.text("id"), 1)
		if a := unlimited.call(request, right.body); a.StatusCode != http.StatusForbidden && request != "GET /v1/events" && request != "GET /v1/auctions" {
			t.Errorf("%s: %d %.200s", request, a.StatusCode, a.raw)
		}
	}
	for _, line := range []string{"token list", "domain list", "events --zone example", "domain lock meadow.example --reason test"} {
		if result := s.runAs("hammer", line); result.Code != 1 || strings.Contains(result.Stdout, "meadow") {
			t.Errorf("cadastre %s: %d %s%s", line, result.Code, result.Stdout, result.Stderr)
		}
	}
}
