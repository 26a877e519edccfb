package console_test

import (
	"net/http"
	"testing"
)

func TestStoryAbuseReportBecomesACase(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	s.run(t, "abuse", "add", "meadow.example", "--category", "phishing", "--details", "<script>x</script>\nat /login", "--reporter", "cert@bank.test")
	s.as(t, "scoped").get("/abuse").is(http.StatusForbidden)
	s.as(t, "auditor").get("/abuse").has("meadow.example", "Phishing").lacks("Open a case")
	clerk := s.as(t, "support")
	clerk.get("/abuse").follow("Open a case").submit("Open the case").has("In the case abuse-", "<script>x</script>", "at /login", "cert@bank.test")
	wantMatch(t, s.run(t, "case", "list"), `abuse-[A-Z2-7]{8} +abuse .* Report of phishing`)
	clerk.get("/abuse").has("No report waits")
	clerk.get("/abuse/figures").has("registrar-a 1 1 phishing 1 0 1 0 0")
	wantMatch(t, s.run(t, "report", "show", "abuse", "--tld", "example", "--month", "2027-03"), `registrar-a,1,1,1,0,0,0,0,0,0,1,0,0,`)
	clerk.get("/reports/example/months").follow("Service levels").has("UDP round trip", "Needs an outside monitor")
}
