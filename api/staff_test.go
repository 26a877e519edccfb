package api_test

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"cadastre/test/devtest"
)

func (s *site) checkDecisions(staff *client) {
	const path, why = " /v1/domains/gone.example", `"reason": "court order"}`
	created := staff.call("POST /v1/registrars", `{"id": "registrar-c", "name": "C", "currency": "EUR", "tlds": ["example"]}`).is(201)
	if len(created.text("epp_password")) != 16 {
		s.t.Errorf("the new registrar has no password: %s", created.raw)
	}
	staff.call("POST"+path+"/server-transfer", `{"to": "registrar-c", `+why).is(200)
	staff.call("GET"+path, "").is(200, `{"sponsor": "registrar-c"}`)
	staff.call("POST"+path+"/server-renew", `{"years": 1, "free": true, `+why).is(200)
	for _, step := range []struct {
		verb      string
		isDeleted bool
	}{{"delete", true}, {"restore", false}} {
		done := staff.call("POST"+path+"/server-"+step.verb, `{`+why)
		if statuses := staff.call("GET"+path, "").text("statuses"); strings.Contains(statuses, "pendingDelete") != step.isDeleted {
			s.t.Errorf("after %s (%s) the statuses are %s", step.verb, done.raw, statuses)
		}
	}
}

// checkPages compares walks through small pages with whole lists.
func (s *site) checkPages(staff *client) {
	for _, id := range []string{"P-3", "P-1", "P-10", "P-2", "P-4"} {
		staff.call("POST /v1/cases", `{"id": "`+id+`", "type": "abuse", "reason": "test"}`).is(201)
		staff.call("POST /v1/allocation-tokens", `{"tld": "example"}`).is(201)
	}
	staff.call("POST /v1/cases/P-2/close", `{"reason": "test"}`).is(200)
	if got := strings.Join(staff.all("/v1/cases?", "id"), " "); got != "P-1 P-10 P-3 P-4" {
		s.t.Errorf("the open cases are %s", got)
	}
	staff.call("GET /v1/cases/P-2", "").is(200, `{"id": "P-2"}`)
	staff.call("GET /v1/cases/P-", "").is(404)
	for path, member := range map[string]string{"/v1/cases?all=true&": "id", "/v1/allocation-tokens?": "id", "/v1/registrars/registrar-a/ledger?": "balance"} {
		var want []string
		for _, item := range staff.call("GET "+path+"limit=1000", "").body["items"].([]any) {
			want = append(want, fmt.Sprint(item.(map[string]any)[member]))
		}
		if got := staff.all(path, member); len(want) < 5 || !slices.Equal(got, want) {
			s.t.Errorf("%s has %v in pages, and %v at once", path, got, want)
		}
	}
	staff.call("DELETE /v1/allocation-tokens/"+staff.all("/v1/allocation-tokens?", "id")[3], "").is(200)
	if states := staff.all("/v1/allocation-tokens?", "state"); slices.Index(states, "revoked") != 3 {
		s.t.Errorf("after the fourth was revoked, the tokens are %v", states)
	}
	staff.call("DELETE /v1/allocation-tokens/0000000000000000", "").is(404)
}

func (s *site) checkMetrics() {
	response, err := http.Get("http://" + strings.TrimSuffix(strings.TrimPrefix(s.info.Nodes[0].Metrics, "http://"), "/metrics") + "/metrics")
	must(s.t, err)
	defer response.Body.Close()
	metrics, err := io.ReadAll(response.Body)
	must(s.t, err)
	for _, want := range []string{`{operation="createRegistrar",result="ok"} 1`, `{operation="getCase",result="not_found"} 1`} {
		if !strings.Contains(string(metrics), "cadastre_api_requests_total"+want+"\n") {
			s.t.Errorf("the metrics lack %s", want)
		}
	}
}

func TestStoryAPIAfterRestore(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	kept, revoked := s.as("manager-a"), s.as("manager-b")
	backup, node := filepath.Join(t.TempDir(), "monday.backup"), s.info.Nodes[0]
	s.run("backup --out " + backup)
	s.run("api token revoke " + revoked.token)
	later := s.as("operator")
	s.Stop()
	must(t, errors.Join(os.Rename(node.Data, node.Data+".lost"), os.Mkdir(node.Data, 0o700), os.Rename(node.Data+".lost/keys", node.Data+"/keys")))
	if result := devtest.Run(t, s.binary, "restore", "--new-cluster", "--from", backup, "--config", node.Config); result.Code != 0 {
		t.Fatal(result.Stderr)
	}
	s.Run()
	for _, c := range []*client{kept, revoked} {
		if detail := c.call("GET /v1/me", "").is(401).text("detail"); !strings.Contains(detail, "restored") {
			t.Errorf("a restored token is told: %s", detail)
		}
	}
	s.run("api token revoke " + revoked.token)
	s.run("api token resume")
	kept.call("GET /v1/domains/meadow.example", "").is(200)
	revoked.call("GET /v1/me", "").is(401)
	later.call("GET /v1/me", "").is(401)
}
