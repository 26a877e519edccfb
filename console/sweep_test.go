package console_test

import (
	"encoding/csv"
	"encoding/json"
	"maps"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"cadastre/console"
	"cadastre/internal/devcluster"
)

// furnished returns a site with something on every page, and with hostile text wherever people
// write.
func furnished(t *testing.T) *site {
	s := newSite(t, 1, "--clock", "2027-02-27T09:41:07Z")
	file := func(content string) string {
		path := filepath.Join(t.TempDir(), "file")
		must(t, os.WriteFile(path, []byte(content), 0o600))
		return path
	}
	s.epp(t, "registrar-a", "create", "domain", "lapsed.example", "--registrant", "holder-a")
	s.epp(t, "registrar-a", "renew", "domain", "lapsed.example")
	for _, line := range [][]string{
		{"billing", "settings", "-f", file("[seller]\nname = 'Registry'\ncountry = 'NL'\nregistration_number = '1'\n[tax]\ncategory = 'O'\n")},
		{"billing", "details", "registrar-a", "--country", "BE", "--name", hostile},
		{"billing", "details", "registrar-b", "--country", "FI", "--name", "Bert Hidden"},
		{"billing", "fee", "registrar-a", "--amount", "5", "--reason", hostile, "--reference", hostile},
		{"registrar", "set", "registrar-a", "--add-currency", "USD"},
		{"clock", "set", "2027-03-16T09:41:07Z"},
		{"billing", "close", "--month", "2027-02"},
	} {
		s.run(t, line...)
	}
	s.epp(t, "registrar-a", "create", "org", "reseller-a", "--role", "reseller", "--name", hostile)
	s.epp(t, "registrar-b", "create", "org", "reseller-b", "--role", "reseller", "--name", "Bert Hidden")
	s.epp(t, "registrar-a", "create", "domain", "a-name-that-is-as-long-as-any-name-can-be-in-the-register-today.example")
	s.epp(t, "registrar-b", "update", "domain", "secret-b.test", "--add-ns", "ns1.hoster.invalid,ns1.secret-b.test")
	s.epp(t, "registrar-a", "delete", "domain", "lapsed.example")
	s.applyForShop(t)
	s.askForErasure(t)
	for _, line := range [][]string{
		{"registrar", "set", "registrar-a", "--low-balance", "2000000", "--name", hostile},
		{"case", "open", "D2027-0113", "--type", "udrp", "--name", "meadow.example", "--reason", hostile},
		{"case", "act", "D2027-0113", "lock", "--reason", hostile},
		{"case", "open", "CASE-B", "--type", "court", "--name", "secret-b.test", "--reason", "about Bert Hidden"},
		{"note", "add", "meadow.example", hostile},
		{"domain", "status", "--names", file("secret-b.test\n"), "--add", "serverRenewProhibited", "--yes", "--reason", hostile},
		{"disclosure", "request", "add", "R-1", "--from", hostile, "--about", "meadow.example", "--purpose", hostile},
		{"outbox", "hold"}, // so that the webhooks connect to nothing
		{"webhook", "add", "staff-hook", "--url", "https://hooks.invalid/" + hostile},
		{"webhook", "add", "hook-a", "--url", "https://hooks.invalid/", "--registrar", "registrar-a"},
		{"webhook", "add", "hook-b", "--url", "https://hooks.invalid/secret-b", "--registrar", "registrar-b"},
		{"note", "add", "secret-b.test", "Bert Hidden called"},
		{"premium", "load", "--tld", "example", "-f", file("gold,tier-1,500.00,500.00,80.00\n")},
		{"reserved", "load", "--tld", "test", "-f", file("kept-in-test\n")},
		{"api", "token", "create", "--person", "manager-a", "--label", hostile},
		{"api", "token", "create", "--person", "manager-b", "--label", "of Bert Hidden"},
		{"token", "create", "--tld", "test", "--registrar", "registrar-b"},
		{"maintenance", "create", "--name", hostile, "--start", "2027-04-01", "--end", "2027-04-02", "--system", "EPP=full"},
	} {
		s.run(t, line...)
	}
	report := func() string {
		return regexp.MustCompile(`[A-Z2-7]{8}`).FindString(s.run(t, "abuse", "add", "meadow.example", "--category", "spam", "--details", hostile, "--reporter", hostile))
	}
	report()
	s.run(t, "abuse", "decide", report(), "dismissed", "--reason", hostile)
	s.askSecondFor(t, "'hold'")
	s.as(t, "support").get("/domains/secret-b.test").follow("Take out").submit("Take", "reason", hostile)
	s.loggedIn(t, "operator")
	s.loggedIn(t, "manager-b")
	return s
}

// view is a page as one person sees it.
type view struct {
	person, route string
	*page
}

// crawl follows the person's links, to a few pages of each route.
func crawl(t *testing.T, c *client, person string, from ...string) (views []view) {
	const pagesOfRoute = 3
	routes := http.NewServeMux()
	for _, r := range console.Routes() {
		routes.Handle(r.Path, http.NotFoundHandler())
	}
	seen, count := map[string]bool{}, map[string]int{}
	for queue := append([]string{"/"}, from...); len(queue) > 0; queue = queue[1:] {
		address, err := url.Parse(queue[0])
		must(t, err)
		_, route := routes.Handler(&http.Request{URL: address})
		if seen[queue[0]] || (route != "" && count[route] == pagesOfRoute) {
			continue
		}
		seen[queue[0]] = true
		count[route]++
		p := c.get(queue[0])
		if p.Status == http.StatusForbidden || p.Status == http.StatusNotFound {
			t.Errorf("%s is led to %s: %s", person, queue[0], p.Text)
			continue
		}
		views = append(views, view{person, route, p})
		for n := range p.root.Descendants() {
			target := attribute(n, "formaction")
			if n.Data == "a" || (n.Data == "form" && attribute(n, "method") != "post") {
				target = attribute(n, "href") + attribute(n, "action")
			}
			if link := p.resolve(target); target != "" && link.Host == p.URL.Host && !strings.HasPrefix(link.Path, "/login") {
				queue = append(queue, link.RequestURI())
			}
		}
	}
	return views
}

// crawlAll returns what staff and a registrar's manager come to.
func crawlAll(t *testing.T, s *site) []view {
	return slices.Concat(crawl(t, s.as(t, "operator"), "operator", unlinked(t, s)...), crawl(t, s.as(t, "manager-a"), "manager-a", "/test/afresh"))
}

// everyPage returns views of all routes, and fails if it comes to none of one.
func everyPage(t *testing.T, s *site) []view {
	views := crawlAll(t, s)
	for _, r := range console.Routes() {
		if r.HasGet && !r.IsPublic && !slices.ContainsFunc(views, func(v view) bool { return v.route == r.Path }) {
			t.Errorf("no link leads to %s: furnish the site with what it shows, or name it in unlinked", r.Path)
		}
	}
	return views
}

// unlinked are pages to which no link leads as the site stands.
func unlinked(t *testing.T, s *site) []string {
	key := regexp.MustCompile(`/tlds/example/keys/\w+/`).FindString(s.as(t, "operator").get("/tlds/example/keys").Body)
	request := "/portal-requests/" + s.waitingRequest(t)
	return []string{
		request + "/approve", request + "/erase",
		key + "retire", "/cluster/leader", "/tlds/example/release", "/reports/example/deposits", "/reports/example/deposits/send", "/reports/example/months/send",
		"/login", "/welcome", "/registrars/registrar-a/activate", "/search?q=ns1", "/registrars/registrar-a/access/certificate", "/domains/meadow.example/unlock", "/domains/meadow.example/restore",
		"/billing/divide", "/billing/unassign", "/billing/requests/waive", "/billing/requests/cancel", "/billing/requests/release",
		"/billing/requests/choose", "/billing/without-holder",
		"/contacts/holder-a/withdraw-verification", "/billing/incomplete", "/billing/assign", "/billing/dismiss", "/billing/resume", "/api-tokens/resume",
		"/tlds/example/again", "/tlds/example/announced-prices/remove", "/tlds/example/promotions/remove", "/tlds/example/launch-phases/remove",
		"/tlds/example/announced-class-prices/remove", "/tlds/example/announced-retail-prices/set", "/tlds/example/announced-retail-prices/remove",
		"/restore", "/periods", "/periods/resume", "/held-registrars", "/held-registrars/admit", "/lost-sales", "/lost-sales/release",
		"/secrets/end?id=transfer-code:meadow.example",
		"/billing/requests/file", "/billing/surplus", "/billing/requests/pay", "/billing/requests/repay", "/billing/customer?contact=holder-a",
		"/billing/customer/join",
		"/abuse/dismiss", "/portal-requests/dismiss", "/plans/1/stop", "/approvals/1/names", "/surges/registrar-a/dismiss",
		"/hosts/ns1.hoster.invalid/status?add=serverUpdateProhibited", "/contacts/holder-a/status?add=serverUpdateProhibited", "/orgs/reseller-a/status?add=serverUpdateProhibited",
	}
}

func TestStoryEveryPage(t *testing.T) {
	t.Parallel()
	s := furnished(t)
	views := everyPage(t, s)
	t.Run("keeps text as text", func(t *testing.T) {
		for _, v := range views {
			checkText(t, v.page)
		}
	})
	t.Run("needs no script", func(t *testing.T) {
		for _, v := range views {
			checkWithoutScript(t, v.page)
		}
	})
	t.Run("needs a login", func(t *testing.T) { checkStranger(t, s) })
	t.Run("offers only what is allowed, in plain words", func(t *testing.T) {
		all := slices.Clone(views)
		for _, person := range []string{"auditor", "support", "policy", "finance", "keeper", "tech-a", "billing-a"} {
			all = append(all, crawl(t, s.as(t, person), person)...)
		}
		checkAsClerk(t, all)
	})
	t.Run("two in a browser", func(t *testing.T) {
		checkInBrowser(t, s, slices.DeleteFunc(views, func(v view) bool {
			return v.person != "operator" || (v.route != "/cluster" && v.route != "/domains/{name}")
		}))
	})
	if !testing.Short() { // it takes longer than all the others together
		t.Run("hides what is another's", func(t *testing.T) { checkIsolation(t, s) })
	}
}

// TestAccessibility has axe judge every page, which takes the browser several minutes.
func TestAccessibility(t *testing.T) {
	t.Parallel()
	s := furnished(t)
	checkInBrowser(t, s, everyPage(t, s))
}

func checkText(t *testing.T, p *page) {
	switch kind := p.Header.Get("Content-Type"); {
	case strings.HasPrefix(kind, "text/html"):
		if strings.Contains(p.Body, "<script>") || strings.Contains(p.Body, "ZgotmplZ") || strings.Contains(p.Text, "%!") {
			t.Errorf("%s has text that has not stayed as it was", p.URL)
		}
	case strings.HasPrefix(kind, "text/csv"):
		rows, err := csv.NewReader(strings.NewReader(p.Body)).ReadAll()
		formula := regexp.MustCompile(`^[=+@\t\r]|^-.*[^0-9.]`)
		if err != nil || slices.ContainsFunc(slices.Concat(rows...), formula.MatchString) {
			t.Errorf("%s is no CSV, or has a formula: %v\n%s", p.URL, err, p.Body)
		}
	case strings.HasPrefix(kind, "application/json") && !json.Valid([]byte(p.Body)):
		t.Errorf("%s is no JSON: %s", p.URL, p.Body)
	}
}

// checkWithoutScript finds buttons that would do nothing, and what the policy forbids.
func checkWithoutScript(t *testing.T, p *page) {
	for n := range p.root.Descendants() {
		isInForm := hasAttribute(n, "form")
		for around := range n.Ancestors() {
			isInForm = isInForm || around.Data == "form"
		}
		if n.DataAtom.String() == "button" && !hasAttribute(n, "hidden") && (!isInForm || attribute(n, "type") == "button") {
			t.Errorf("%s: the button %q needs the script", p.URL, textOf(n))
		}
		if hasAttribute(n, "style") {
			t.Errorf("%s: <%s> has a style attribute", p.URL, n.Data)
		}
	}
}

var wildcard = regexp.MustCompile(`\{\w+\}`)

func fillPath(path, value string) string {
	return wildcard.ReplaceAllLiteralString(strings.TrimSuffix(path, "{$}"), url.PathEscape(value))
}

func checkStranger(t *testing.T, s *site) {
	for _, port := range []int{devcluster.PortConsole, devcluster.PortConsoleCert} {
		c := s.newClient(t, port)
		for _, r := range console.Routes() {
			if r.IsPublic != (strings.HasPrefix(r.Path, "/login") || r.Path == "/logout" || r.Path == "/confirm-email") {
				t.Errorf("%s is public: %t", r.Path, r.IsPublic)
			}
			if address := fillPath(r.Path, "example"); !r.IsPublic {
				c.get(address).has("cadastre console login")
				c.post(address, nil).is(http.StatusForbidden)
			}
		}
	}
}

// checkInBrowser looks at the fullest view of each route.
func checkInBrowser(t *testing.T, s *site, views []view) {
	axe, err := os.ReadFile("testdata/axe-core/axe.min.js")
	must(t, err)
	for _, person := range []string{"operator", "manager-a"} {
		fullest := map[string]view{}
		for _, v := range views {
			if best, found := fullest[v.route]; v.person == person && v.root.FirstChild != nil && (!found || len(v.Body) > len(best.Body)) {
				fullest[v.route] = v
			}
		}
		if len(fullest) == 0 {
			continue
		}
		b := s.browser(t, person)
		for _, route := range slices.Sorted(maps.Keys(fullest)) {
			name := person + strings.NewReplacer("/", "-", "{", "", "}", "", "$", "").Replace(route)
			t.Run(name, func(t *testing.T) {
				b.t = t
				b.open(fullest[route].URL.RequestURI())
				b.shoot(name)
				b.checkAccessible(string(axe))
			})
		}
	}
}

func (b *browser) checkAccessible(axe string) {
	report := func(where string, findings ...string) {
		for _, finding := range findings {
			if finding != "" {
				b.t.Errorf("%s: %s", where, finding)
			}
		}
	}
	evaluate[bool](b, axe+"; true")
	allRules := params{"rules": params{"target-size": params{"enabled": true}}}
	report("light", user[[]string](b, "findings", allRules)...)
	report("keyboard", user[[]string](b, "unreachable")...)
	b.theme("dark")
	report("dark", user[[]string](b, "findings", allRules)...)
	b.theme("light")
	b.resize(320, 640)
	report("at 320 px", user[string](b, "overflow"))
	report("at 320 px", user[[]string](b, "findings", params{"runOnly": []string{"scrollable-region-focusable"}})...)
	b.resize(1400, 900)
}
