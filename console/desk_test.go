package console_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"cadastre/internal/devcluster"
)

// wantOrder fails unless people read the texts in this order.
func (p *page) wantOrder(texts ...string) *page {
	p.client.t.Helper()
	rest := p.Text
	for _, text := range texts {
		var found bool
		if _, rest, found = strings.Cut(rest, text); !found {
			p.client.t.Fatalf("%s lacks %q in its place: %s", p.URL, text, p.Text)
		}
	}
	return p
}

func TestSearchFindsPeopleAndParts(t *testing.T) {
	s := sample(t)
	s.epp(t, "registrar-a", "create", "contact", "caller-7", "--name", "Renate Brückner", "--org", "Quarry Works Ltd", "--type", "loc", "--city", "Bonn", "--cc", "DE", "--email", "rb77@quarry.invalid")
	s.epp(t, "registrar-a", "create", "domain", "old-riverbank.example", "--registrant", "caller-7")
	support, own, other := s.as(t, "support"), s.as(t, "tech-a"), s.as(t, "manager-b")
	for _, typed := range []string{"bruckner", "Br%C3%BCckner,+Renate", "works", "rb77@quarry.invalid", "@quarry.invalid"} {
		support.get("/search?q="+typed).has("caller-7", "Used by old-riverbank.example", "Bonn").lacks("Ltd")
		own.get("/search?q=" + typed).has("caller-7")
		for _, c := range []*client{other, s.as(t, "auditor"), s.as(t, "scoped")} {
			c.get("/search?q=" + typed).is(200).lacks("caller-7")
		}
	}
	s.as(t, "auditor").get("/search?q=verban").has("old-riverbank.example", "People and companies were not searched")
	other.get("/search?q=verban").lacks("old-riverbank")
	support.get("/domains?contains=verban").has("old-riverbank.example", "1 row").lacks("meadow")
	own.get("/domains?contains=verban").has("old-riverbank.example").lacks("meadow")
	support.get("/domains?contains=a_b").is(422)
	support.get("/contacts?q=caller-7").has("In use", "1 name DE Not verified")
	own.get("/search?q=unheard.example").has("Available: 10.00 EUR for 1 year").follow("Available").is(200)

	holdsAll(t, s.run(t, "search", "renate", "quarry"), "contact  caller-7  registrar-a  old-riverbank.example")
	holdsAll(t, s.run(t, "domain", "list", "--contains", "verban"), "old-riverbank.example")
	var log []struct{ Requester, Object, Via string }
	must(t, json.Unmarshal([]byte(s.run(t, "disclosure", "log", "--json")), &log))
	recorded := map[string]int{}
	for _, d := range log {
		if d.Object == "caller-7" {
			recorded[d.Requester+" "+d.Via]++
		}
	}
	if got := fmt.Sprint(recorded); got != "map[operator search:1 support search:5]" {
		t.Errorf("the disclosure log has %s", got)
	}
}

// TestStoryADayAtTheDesk takes a registry through three months, and then does the daily work.
func TestStoryADayAtTheDesk(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	file := func(content string) string {
		path := filepath.Join(t.TempDir(), "file")
		must(t, os.WriteFile(path, []byte(content), 0o600))
		return path
	}
	s.run(t, "billing", "settings", "-f", file("[seller]\nname = 'Example Registry'\ncountry = 'NL'\nregistration_number = '4711'\n[tax]\ncategory = 'O'\n"))
	s.run(t, "premium", "load", "--tld", "example", "-f", file("bank,tier-1,500.00,500.00,80.00\n"))
	operator, manager := s.as(t, "operator"), s.as(t, "manager-a")
	register := func(prefix string, count int) {
		var names []string
		for i := range count {
			names = append(names, fmt.Sprintf("%s%02d.example", prefix, i))
		}
		manager.order("domain/create", "name", strings.Join(names, "\n")).submit("Register").has("Registered")
	}
	register("west-bank", 40)
	s.run(t, "clock", "set", "2027-04-10T09:00:00Z")
	register("east-bank", 25)
	s.epp(t, "registrar-a", "delete", "domain", "east-bank00.example") // in its grace period, so it goes at once
	s.run(t, "clock", "set", "2027-05-12T09:00:00Z")
	register("shop", 3)
	for _, name := range []string{"shop00.example", "shop01.example"} {
		s.epp(t, "registrar-a", "delete", "domain", name)
	}
	s.run(t, "case", "open", "D-1", "--type", "udrp", "--name", "meadow.example", "--review", "2027-05-01", "--reason", "complaint")
	s.run(t, "case", "act", "D-1", "lock", "--reason", "the panel asks for it")
	s.run(t, "registrar", "set", "registrar-b", "--low-balance", "2000000")

	t.Run("overview", func(t *testing.T) {
		operator.get("/").has("Names 67 +1 this month", "Registered this month 3 25 in April", "Freed this month 2 1 in April",
			"Revenue this month 10.00 EUR 240.00 EUR in April",
			"2027-02 0 0 0 2027-03 42 0 42 2027-04 25 1 66 2027-05 3 2 67", "1 case is overdue for review", "Balance is low")
		s.as(t, "scoped").get("/").has("Names 66", "in .example", "1 case is overdue").lacks("Revenue", "Registrars to watch")
		manager.get("/overview").is(403)
		holdsAll(t, operator.get("/domains").Body, "Example Registry", `href="/help#about-domains"`)
	})
	t.Run("search", func(t *testing.T) {
		operator.get("/search?q=bank").has("bank.example Available: 500.00 EUR for 1 year (premium: tier-1)", "bank.test Available: 10.00 EUR", "east-bank01.example").
			follow("All 64 names").has("64 rows").follow("Next").has("west-bank39.example")
		s.epp(t, "registrar-a", "create", "contact", "leaver", "--name", "Ida Vanishing", "--city", "Ghent", "--cc", "BE", "--email", "ida@mail.invalid")
		operator.get("/search?q=vanishing").has("leaver")
		s.run(t, "contact", "erase", "leaver", "--reason", "asked", "--yes")
		operator.get("/search?q=vanishing").lacks("leaver")
	})
	t.Run("lists", func(t *testing.T) {
		newest := operator.get("/domains").has("67 rows").follow("Created").wantOrder("meadow", "west-bank00", "east-bank01").follow("Created")
		newest.has("67 rows").wantOrder("shop02", "east-bank24", "east-bank01", "west-bank39", "west-bank15").lacks("west-bank14").
			follow("Next").wantOrder("west-bank14", "west-bank00", "meadow").lacks("west-bank15.example<", "east-bank")
		requireOrder(t, newest.follow("CSV").is(200).Body, "shop02", "east-bank24", "west-bank00", "\nmeadow")
		manager.get("/domains?sort=-name").has("66 rows").wantOrder("west-bank39", "shop02").lacks("secret-b")
		operator.get("/domains?sort=auth").is(422)
		operator.get("/domains.csv?sort=auth").is(422)
		operator.get("/registrars").follow("Names").wantOrder("registrar-b", "registrar-a")
		operator.get("/people?sort=-name").wantOrder("tech-a", "support", "auditor")
	})
	t.Run("words", func(t *testing.T) {
		operator.get("/audit").has("Locked for a case", "Names locked")
		manager.get("/domains/meadow.example").has("the panel asks for it")
		manager.get("/registrars/registrar-a/statements/2027-04").has("Issued by Registry Example Registry", "4711")
		operator.get("/domains/shop02.example/status?add=serverHold").lacks("_urgent").has("Take shop02.example")
		s.run(t, "domain", "lock", "west-bank00.example", "--reason", "ordered")
		operator.get("/domains?q=west-bank00").lacks("st stop")
	})
	t.Run("messages", func(t *testing.T) {
		for _, name := range []string{"west-bank01.example", "west-bank02.example", "west-bank03.example"} {
			s.run(t, "domain", "status", name, "--add", "serverHold", "--reason", "phishing")
		}
		manager.get("/registrars/registrar-a/messages").wantOrder("No. Time", "west-bank03", "west-bank02", "west-bank01", "meadow")
		second := manager.get("/registrars/registrar-a/messages?q=west-bank02").follow("Up to here")
		second.submit("Acknowledge this and all older").has("messages.", "west-bank03").lacks("west-bank02", "west-bank01", "meadow")
		second.submit("Acknowledge").has("acknowledged it meanwhile", "west-bank03")
		holdsAll(t, s.epp(t, "registrar-a", "poll"), "west-bank03")
		s.as(t, "manager-b").post(second.URL.Path, nil).is(404)
	})
	t.Run("in a browser", func(t *testing.T) { checkDeskPages(t, s) })
	t.Run("through the API", func(t *testing.T) { checkDeskAPI(t, s) })
}

func TestStoryOverviewWarnsOfCertificates(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1, "--clock", "system")
	pin := func(end time.Time) {
		cert, _ := selfSigned(t, end)
		s.run(t, "registrar", "set", "acme", "--add-own-cert", cert.Certificate)
	}
	password := filepath.Join(t.TempDir(), "password")
	must(t, os.WriteFile(password, []byte("Xq7-long-Enough4"), 0o600))
	s.run(t, "registrar", "create", "acme", "--name", "Acme Ltd", "--tld", "example", "--password-file", password)
	operator, soon := s.as(t, "operator"), time.Now().UTC().AddDate(0, 0, 10)
	eventually(t, "the nodes have answered", func() bool { return !strings.Contains(operator.get("/overview").Text, "have not said yet") })
	operator.get("/overview").lacks("Its certificate")
	pin(soon)
	operator.get("/overview").has("Acme Ltd Its certificate is valid until " + soon.Format("2 Jan 2006"))
	pin(soon.AddDate(1, 0, 0))
	operator.get("/overview").lacks("Its certificate")
}

func checkDeskAPI(t *testing.T, s *site) {
	withToken := func(person string) *client {
		var created struct{ Token string }
		must(t, json.Unmarshal([]byte(s.run(t, "api", "token", "create", "--person", person, "--json")), &created))
		c := s.newClient(t, devcluster.PortAPI)
		c.header.Set("Authorization", "Bearer "+created.Token)
		return c
	}
	manager, support := withToken("manager-a"), withToken("support")
	manager.get("/v1/search?q=doe").is(200).has(`"holder-a"`, `"meadow.example"`, `"doe.example"`).lacks("Jane")
	manager.get("/v1/search?q=hidden").is(200).lacks("holder-b")
	support.get("/v1/search?q=hidden").is(200).has("holder-b")
	withToken("scoped").get("/v1/search?q=secret").is(200).lacks("secret-b", "secret.test")

	s.run(t, "domain", "status", "west-bank04.example", "--add", "serverHold", "--reason", "phishing")
	const messages = "/v1/registrars/registrar-a/messages"
	var newest struct{ Items []struct{ Number int } }
	must(t, json.Unmarshal([]byte(manager.get(messages+"?order=newest").wantOrder("west-bank04", "west-bank03").Body), &newest))
	manager.send(http.MethodDelete, fmt.Sprint(messages, "/", newest.Items[0].Number, "?with_older=true"), "", nil).is(200)
	manager.get(messages).is(200).lacks("west-bank")

	s.askSecondFor(t, "'hold'")
	support.send(http.MethodPost, "/v1/domains/shop02.example/server-statuses", "application/json", strings.NewReader(`{"add": ["serverHold"], "reason": "phishing"}`))
	creator := s.as(t, "operator")
	creator.get("/approvals/1").has("you created the API token").lacks("/approve")
	creator.get("/approvals/1/approve").is(http.StatusConflict)
	creator.get("/").lacks("waits for your decision")
	s.as(t, "scoped").get("/").follow("1 proposal waits for your decision").follow("Take shop02").follow("Approve").submit("Approve", "reason", "seen").has("Approved by scoped")
}

// checkDeskPages has axe look at the pages on a telephone too, in both themes.
func checkDeskPages(t *testing.T, s *site) {
	axe, err := os.ReadFile("testdata/axe-core/axe.min.js")
	must(t, err)
	for person, pages := range map[string][][2]string{
		"operator": {
			{"overview", "/overview"}, {"search", "/search?q=bank"}, {"domains", "/domains?sort=-created_at"}, {"contacts", "/contacts"}, {"help", "/help"},
			{"hold", "/domains/meadow.example/status?add=serverHold"}, {"record", "/domains/meadow.example"},
		},
		"manager-a": {{"messages", "/registrars/registrar-a/messages"}, {"statement", "/registrars/registrar-a/statements/2027-05"}},
	} {
		b := s.browser(t, person)
		b.checkMenuFitsLaptop("menu-" + person)
		for _, p := range pages {
			b.open(p[1])
			if b.shoot("desk-" + p[0]); slices.Contains([]string{"overview", "search"}, p[0]) {
				b.picture(p[0])
			}
			evaluate[bool](b, string(axe)+"; true")
			b.resize(320, 640)
			b.shoot("desk-320-" + p[0])
			for _, theme := range []string{"dark", "light"} {
				b.theme(theme)
				findings := append(user[[]string](b, "findings", params{"rules": params{"target-size": params{"enabled": true}}}), user[string](b, "overflow"))
				if text := strings.Join(findings, ""); text != "" {
					t.Errorf("%s at 320 px, %s: %s", p[1], theme, text)
				}
			}
			b.resize(1400, 900)
		}
	}
}
