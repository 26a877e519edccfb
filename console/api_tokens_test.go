package console_test

import (
	"regexp"
	"strings"
	"testing"

	"cadastre/registry"
)

func TestAPITokenIsShownOnceAndRevoked(t *testing.T) {
	t.Parallel()
	s := sample(t)
	billing := s.as(t, "billing-a")
	shown := billing.get("/api-tokens/new?preview=1&label=books-of-a&days=30").submit("Create the token")
	token := regexp.MustCompile(`cadastre_[\w-]{64}`).FindString(shown.Body)
	_, sum, isToken := registry.ParseAPIToken(token)
	if !isToken {
		t.Fatalf("no token is shown: %s", shown.Text)
	}
	id := registry.APITokenID(sum)
	for person, sees := range map[string]bool{"billing-a": true, "manager-a": true, "auditor": true, "tech-a": false, "manager-b": false, "scoped": false} {
		if list := s.as(t, person).get("/api-tokens"); strings.Contains(list.Text, id) != sees || strings.Contains(list.Body, token) {
			t.Errorf("%s sees: %s", person, list.Text)
		}
	}
	billing.get("/api-tokens/revoke?id=" + id).submit("Revoke the token")
	if listed := s.run(t, "api", "token", "list"); strings.Contains(listed, id) {
		t.Errorf("the token is still there: %s", listed)
	}
}
