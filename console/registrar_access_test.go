package console_test

import (
	"net/http"
	"os"
	"strings"
	"testing"
)

// testFirstHour reads what a new registrar and new staff look for first.
func testFirstHour(t *testing.T, s *site) {
	tech := s.as(t, "tech-a")
	tech.get("/registrars/registrar-a/access").has("Connect by EPP", strings.Replace(s.info.Nodes[0].EPP, "127.0.0.1", "localhost", 1))
	ca, err := os.ReadFile(s.info.CA)
	must(t, err)
	if got := tech.get("/registrars/registrar-a/access/ca.crt").is(http.StatusOK).Body; got != string(ca) {
		t.Errorf("the CA's certificate is %q, want %q", got, ca)
	}

	_, life, _ := strings.Cut(s.as(t, "operator").get("/tlds/example").Body, "<h2>Life of a name</h2>")
	unfolded, _, _ := strings.Cut(life, "<details>")
	for _, label := range []string{"Renew automatically", "Redemption period", "Longest period"} {
		if !strings.Contains(unfolded, label) {
			t.Errorf("%q is folded away:\n%s", label, unfolded)
		}
	}
}
