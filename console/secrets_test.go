package console_test

import (
	"strings"
	"testing"
)

func TestSecretIsListedAndEnded(t *testing.T) {
	t.Parallel()
	s := sample(t)
	token := strings.TrimSpace(s.run(t, "api", "token", "create", "--person", "tech-a", "--label", "leaked-one"))
	listed := s.as(t, "auditor").get("/secrets?about=leaked-one&kind=token")
	_, rest, isListed := strings.Cut(listed.Body, ">token:")
	if !isListed || strings.Contains(listed.Body, token) || strings.Contains(listed.Body, "/secrets/end") {
		t.Fatalf("somebody who may only read sees: %s", listed.Text)
	}
	id, _, _ := strings.Cut(rest, "<")
	s.as(t, "operator").get("/secrets/end?id=token:"+id).submit("End the secret", "reason", "it has leaked")
	if left := s.run(t, "api", "token", "list"); strings.Contains(left, "leaked-one") {
		t.Errorf("the token is still there: %s", left)
	}
}
