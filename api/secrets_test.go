package api_test

import (
	"bytes"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
)

// checkRepeatsWithoutACommand repeats requests whose first answer no command has given, after the
// state has changed.
func (s *site) checkRepeatsWithoutACommand() {
	const key, host = "Idempotency-Key", " /v1/hosts/ns.later.invalid"
	manager := s.as("manager-a")
	requests := [][2]string{
		{"PATCH /v1/hosts/ns1.meadow.example", `{"client_statuses": []}`}, {"DELETE" + host, ""}, {"PATCH" + host, `{"client_statuses": ["clientDeleteProhibited"]}`},
		{"POST /v1/contacts/later-a/transfer-code", ""},
	}
	var first []*answer
	for i, r := range requests {
		first = append(first, manager.at(i%3).call(r[0], r[1], key, fmt.Sprint("none-", i)))
	}
	first[0].is(200, `{"raft_index": null}`)
	first[1].is(404)
	manager.call("PATCH /v1/hosts/ns1.meadow.example", `{"client_statuses": ["clientDeleteProhibited"]}`).is(200)
	manager.call("POST /v1/hosts", `{"name": "ns.later.invalid"}`).is(201)
	for i, r := range requests {
		again := manager.at((i+1)%3).call(r[0], r[1], key, fmt.Sprint("none-", i))
		if again.StatusCode != first[i].StatusCode || !bytes.Equal(again.raw, first[i].raw) || again.Header.Get("Idempotent-Replayed") != "true" {
			s.t.Errorf("%s got %s, and its repeat %s", r[0], first[i].raw, again.raw)
		}
	}
	if statuses := manager.call("GET /v1/hosts/ns1.meadow.example", "").text("statuses"); !strings.Contains(statuses, "clientDeleteProhibited") {
		s.t.Errorf("a repeat has left the statuses %s", statuses)
	}
	manager.call("DELETE"+host, "", key, "none-0").is(422, `{"code": "key_reused"}`)
}

func TestStoryAPISecrets(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	s.checkOthersLookLikeNone()
	s.checkListAndEnd()
	s.checkWaitsEndWithTheirRights()
}

func (s *site) checkOthersLookLikeNone() {
	manager := s.as("manager-a")
	none := strings.NewReplacer("secret-b", "nothing", "holder-b", "nobody")
	for _, request := range []string{
		"DELETE /v1/domains/secret-b.test", "DELETE /v1/hosts/ns1.secret-b.test", "DELETE /v1/contacts/holder-b",
		"POST /v1/domains/secret-b.test/restore", "POST /v1/domains/secret-b.test/transfer-code", "POST /v1/contacts/holder-b/transfer-code",
	} {
		others, missing := manager.call(request, "").is(404), manager.call(none.Replace(request), "")
		if none.Replace(string(others.raw)) != string(missing.raw) {
			s.t.Errorf("%s gets %s, and one that does not exist %s", request, others.raw, missing.raw)
		}
	}
}

func (s *site) checkListAndEnd() {
	staff := s.as("operator")
	link := s.run("registrar invite registrar-a nina")
	if people := s.run("person list"); !strings.Contains(people, "invitation open until") {
		s.t.Errorf("the list of people has no invitation:\n%s", people)
	}
	listed := staff.call("GET /v1/secrets?kind=invitation", "").is(200, `{"items": [{"holder": "nina", "registrar": "registrar-a", "created_by": "operator"}]}`)
	if bytes.Contains(listed.raw, []byte(link[strings.LastIndex(link, "-")+1:])) {
		s.t.Errorf("the list shows the secret: %s", listed.raw)
	}
	end := "POST /v1/secrets/" + staff.all("/v1/secrets?about=nina&", "id")[0] + "/end"
	staff.call(end, `{"reason": "wrong person"}`).is(200)
	staff.call(end, `{"reason": "wrong person"}`).is(404)

	code := s.as("manager-a").call("POST /v1/domains/meadow.example/transfer-code", "").is(200).text("code")
	staff.call("GET /v1/secrets?about=meadow.example", "").is(200,
		`{"items": [{"id": "contact-code:holder-a"}, {"id": "transfer-code:meadow.example", "created_by": "manager-a"}]}`)
	s.run("secret end transfer-code:meadow.example --reason leaked")
	s.as("manager-b").call("POST /v1/domains/meadow.example/transfer", `{"code": "`+code+`"}`).is(422, `{"code": "wrong_transfer_code"}`)
}

// checkWaitsEndWithTheirRights has requests wait for an event that comes after their rights have ended.
func (s *site) checkWaitsEndWithTheirRights() {
	for _, name := range []string{"sam", "vic", "rex"} {
		s.addPerson(name, "--role viewer")
	}
	revoked, narrowed, kept := s.as("manager-a"), s.as("sam"), s.as("vic")
	cursor := kept.call("GET /v1/events?after=now", "").text("next")
	request := "GET /v1/events?wait=45&type=domain.created&after=" + cursor
	var all sync.WaitGroup
	all.Go(func() {
		if r := s.runAs("rex", "events --follow --type domain.created --after "+cursor); r.Stdout != "" || !strings.Contains(r.Stderr, "revoked") {
			s.t.Errorf("the command line of a revoked operator prints %s%s", r.Stdout, r.Stderr)
		}
	})
	all.Go(func() { revoked.call(request, "").is(http.StatusUnauthorized) })
	all.Go(func() {
		if a := narrowed.call(request, ""); bytes.Contains(a.raw, []byte("news.example")) {
			s.t.Errorf("staff who have lost the TLD get %s", a.raw)
		}
	})
	all.Go(func() {
		if a := kept.call(request, "").is(200); !bytes.Contains(a.raw, []byte("news.example")) {
			s.t.Errorf("staff who have gained a role get %s", a.raw)
		}
	})
	s.run("person set vic --role viewer,support")
	s.run("person set sam --role viewer --tld test")
	s.run("operator revoke rex --reason left")
	s.run("api token revoke " + revoked.token)
	s.run("epp -r registrar-a create domain news.example --registrant holder-a")
	s.run("epp -r registrar-b create domain news.test --registrant holder-b")
	all.Wait()
}
