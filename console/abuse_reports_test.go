package console_test

import (
	"encoding/json"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"cadastre/internal/devcluster"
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
	clerk.get("/reports/example/months").follow("Service levels").has("UDP round trip, 95th percentile 500 ms", "update time, 95th percentile 60 min", "Needs an outside monitor")

	var token struct{ Token string }
	must(t, json.Unmarshal([]byte(s.run(t, "api", "token", "create", "--person", "support", "--json")), &token))
	feed := s.newClient(t, devcluster.PortAPI)
	feed.header.Set("Authorization", "Bearer "+token.Token)
	post := func(path, body string) *page {
		return feed.send(http.MethodPost, "/v1/abuse-reports"+path, "application/json", strings.NewReader(body))
	}
	add := func() string {
		var added struct {
			ID string `json:"abuse_report"`
		}
		must(t, json.Unmarshal([]byte(post("", `{"name": "meadow.example", "category": "spam", "details": "Headers:\r\n\tFrom: x"}`).is(http.StatusCreated).Body), &added))
		return added.ID
	}
	caseID, second, third := regexp.MustCompile(`abuse-\w+`).FindString(s.run(t, "case", "list")), add(), add()
	post("", `{"name": "meadow.example", "category": "spam", "details": "\u001b[2J"}`).is(http.StatusBadRequest)
	post("/"+second+"/decision", `{"decision": "case", "reason": "the same page"}`).is(http.StatusOK)
	holdsAll(t, feed.get("/v1/abuse-reports/"+second).Body, `"Headers:\n From: x"`, caseID)
	holdsAll(t, s.run(t, "abuse", "decide", third, "case", "--reason", "the same page"), "is in the case "+caseID)
	post("/"+second+"/erasure", `{"reason": "asked"}`).is(http.StatusConflict)
}

// reportsAbuse goes from the public form to a case, and has axe judge each page on the way.
func (p *portalStory) reportsAbuse(t *testing.T) {
	p.open("/report")
	p.fill("name", "https://www.meadow.example/login")
	p.fill("category", "phishing")
	p.fill("details", "The page asks for the passwords of Example Bank's customers.\nhttps://www.meadow.example/login?session="+strings.Repeat("0123456789abcdef", 8))
	p.sees("report")
	p.enter("reporter", "Example Bank CERT, cert@bank.test")
	p.sees("report-sent", "your report about meadow.example")
	p.run(t, "abuse", "add", "bakery.example", "--category", "spam", "--details", "It is advertised in bulk mail.")
	p.run(t, "abuse", "add", "secret-b.test", "--category", "malware", "--details", "It serves a false installer.")

	clerk := p.site.browser(t, "support")
	clerk.open("/abuse")
	clerk.picture("abuse")
	clerk.inspect("abuse")
	clerk.open("/abuse/reports/" + regexp.MustCompile(`(\w{8}),.*meadow`).FindStringSubmatch(p.run(t, "abuse", "list", "--csv"))[1])
	clerk.has("from the public form", "cert@bank.test")
	clerk.inspect("abuse-report")
	clerk.click("Open a case")
	clerk.inspect("abuse-preview")
	clerk.click("Open the case")
	clerk.has("In the case abuse-")
	for name, address := range map[string]string{"abuse-figures": "/abuse/figures", "service-levels": p.as(t, "support").get("/reports/example/months").follow("Service levels").URL.Path} {
		clerk.open(address)
		clerk.inspect(name)
	}
}
