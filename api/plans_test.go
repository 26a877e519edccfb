package api_test

import (
	"regexp"
	"strings"
	"testing"

	"cadastre/registry"
)

func TestStoryPlansByAPI(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	staff := s.as("operator")
	confirmed := func(request, counts string) string {
		preview := staff.call("POST /v1/plans/preview", "{"+request+"}")
		preview.is(200, `{"counts": `+counts+`}`)
		return `{` + request + `, "reason": "test", "digest": "` + regexp.MustCompile(`[0-9a-f]{64}`).FindString(string(preview.raw)) + `"}`
	}
	staff.call("POST /v1/plans", confirmed(`"action": "delete", "names": []`, `{"waiting": 0}`)).is(200, `{"plan": null}`)
	staff.call("POST /v1/plans/preview", `{"action": "delete", "filter": "ns="}`).is(400, `{"field": "filter"}`)
	staff.call("POST /v1/plans/preview", `{"action": "delete", "filter": "registar=registrar-a"}`).is(422, `{"field": "registar"}`)
	staff.call("POST /v1/plans/preview", `{"action": "lock", "now": true}`).is(400, `{"field": "now"}`)
	s.MustCLI("domain", "set", "meadow.example", "--ds", "4711 13 2 "+strings.Repeat("ab", 32), "--reason", "test")
	const newServers = `"action": "set", "filter": "contains=meadow", "name_servers": ["ns1.new.net", "ns2.new.net"]`
	staff.call("POST /v1/plans/preview", "{"+newServers+"}").is(400, `{"field": "ds"}`)
	staff.call("POST /v1/plans/preview", "{"+newServers+`, "keep_ds": true, "ds": []}`).is(400, `{"field": "keep_ds"}`)
	const set = newServers + `, "keep_ds": true`
	outdated := confirmed(set, `{"waiting": 1}`)
	s.run("domain status meadow.example --add serverRenewProhibited --reason test")
	staff.call("POST /v1/plans", outdated).is(409, `{"field": "digest"}`)
	start := confirmed(set, `{"waiting": 1}`)
	for range 2 {
		staff.call("POST /v1/plans", start, "Idempotency-Key", "once").is(200, `{"plan": 1}`)
		s.run("plan wait 1")
	}
	staff.call("GET /v1/plans", "").is(200, `{"items": [{"number": 1, "state": "done", "counts": {"changed": 1}}]}`)

	token := s.run("api token create --person manager-a")
	_, sum, _ := registry.ParseAPIToken(token)
	for i := range 100 {
		s.client(token).call("PATCH /v1/domains/meadow.example", []string{`{"name_servers": [{"name": "ns1.new.net"}]}`, `{"name_servers": [{"name": "ns2.new.net"}]}`}[i%2]).is(200)
	}
	staff.call("GET /v1/surges", "").is(200, `{"items": [{"registrar": "registrar-a", "usual": 0}]}`)
	undo := `"action": "undo", "since": "2020-01-01T00:00:00Z", "actor": "` + registry.APITokenID(sum) + `"`
	staff.call("POST /v1/plans", confirmed(undo, `{"waiting": 1}`)).is(200, `{"plan": 2}`)
	s.run("plan wait 2")
	staff.call("GET /v1/plans/2/objects", "").is(200, `{"items": [{"result": "changed", "changes": [{"from": "ns2.new.net", "to": "ns1.new.net ns2.new.net"}]}]}`)
	staff.call("POST /v1/surges/registrar-a/dismissal", `{"reason": "undone"}`).is(200)
	staff.call("GET /v1/surges", "").is(200, `{"items": []}`)
}
