package console_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
)

// TestStoryFreeTextIsOnRecord reads notes, reasons and a reference in each place that shows them.
func TestStoryFreeTextIsOnRecord(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	s.epp(t, "registrar-a", "create", "contact", "quoted", "--name", "Quentin Quoted", "--city", "Ghent", "--cc", "BE", "--email", "quentin@mail.invalid")
	s.epp(t, "registrar-a", "create", "domain", "quoted.example", "--registrant", "quoted")
	s.epp(t, "registrar-a", "create", "domain", "plain.example", "--registrant", "quoted")
	s.run(t, "note", "add", "quoted", "is in hospital")
	s.run(t, "note", "add", "quoted.example", "Mr Quoted telephoned")
	s.run(t, "note", "add", "plain.example", "its web site is down")
	s.run(t, "contact", "request-verification", "quoted", "--reason", "has moved abroad")
	s.run(t, "case", "open", "Q-1", "--type", "udrp", "--name", "quoted.example", "--reason", "against Quentin")
	s.run(t, "disclosure", "request", "add", "Q-2", "--from", "A Lawyer", "--about", "quoted.example", "--purpose", "to sue Quentin")
	s.askSecondFor(t, "'unlock'")
	s.as(t, "support").get("/contacts/quoted/verify").submit("Show what", "fields", "name", "method", "document", "reference", "passport-77").
		submit("Record the check", "reason", "came to the desk")

	records := func() (all []string) {
		var log []struct{ Requester, Object, Via string }
		must(t, json.Unmarshal([]byte(s.run(t, "disclosure", "log", "--json")), &log))
		for _, d := range log {
			all = append(all, fmt.Sprint(d.Requester, " ", d.Object, " ", d.Via))
		}
		return all
	}
	wantRecords := func(what string, read func(), wanted ...string) {
		t.Helper()
		s.run(t, "clock", "advance", "16m")
		before := len(records())
		read()
		read()
		if all := records(); !slices.Equal(all[:len(all)-before], wanted) {
			t.Errorf("reading %s twice has left %q, want %q", what, all[:len(all)-before], wanted)
		}
	}
	for address, text := range map[string]string{
		"/contacts/quoted": "is in hospital", "/domains/quoted.example": "Mr Quoted telephoned", "/audit": "has moved abroad", "/audit.csv": "has moved abroad",
		"/approvals?show=others": "came to the desk", "/approvals/1": "passport-77", "/cases": "against Quentin", "/cases/Q-1": "against Quentin", "/data-requests": "to sue Quentin",
		"/registrars/registrar-a/messages": "has moved abroad",
	} {
		wantRecords(address, func() { wantMatch(t, s.as(t, "auditor").get(address).Body, text) }, "auditor quoted text")
	}
	for line, text := range map[string]string{
		"history quoted.example": "Mr Quoted telephoned", "audit": "has moved abroad", "approval list --json": "passport-77",
		"case list --json": "against Quentin", "disclosure request list --json": "to sue Quentin",
	} {
		wantRecords(line, func() { wantMatch(t, s.run(t, strings.Fields(line)...), text) }, "operator quoted text")
	}
	wantRecords("a history", func() { wantMatch(t, s.run(t, "history", "quoted"), "is in hospital") }, "operator quoted history", "operator quoted history")
	wantRecords("a note without personal data", func() { s.as(t, "auditor").get("/domains/plain.example").has("its web site is down") })
	wantRecords("a registrar's own contact", func() { s.as(t, "tech-a").get("/contacts/quoted").has("Quentin") })
}
