package console_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
)

// setPolicy changes settings of a part through the form.
func setPolicy(c *client, tld, part string, pairs ...string) *page {
	c.t.Helper()
	return c.get("/tlds/"+tld).follow("Change "+part).submit(showChanges, pairs...).is(200).submit("Change", "reason", "Decision of the board").is(200)
}

// setPolicyTables puts tables into the policy, in the place of an empty list.
func (s *site) setPolicyTables(t testing.TB, tld, key, tables string) {
	t.Helper()
	c := s.as(t, "operator")
	text := strings.Replace(c.get("/tlds/"+tld+"/toml?file=1").Body, key+" = []", "", 1) + "\n[[" + key + "]]\n" + tables
	c.get("/tlds/"+tld+"/toml").follow("Edit").submit(showChanges, "toml", text).is(200).submit("Change 1 setting", "reason", "As planned").has("is in force")
}

// applyForShop has both registrars apply for shop.test.
func (s *site) applyForShop(t testing.TB) {
	s.setPolicyTables(t, "test", "launch_phases", "type = 'landrush'\napplications = true\nends_at = 2055-06-01T00:00:00Z")
	s.epp(t, "registrar-a", "create", "domain", "shop.test", "--phase", "landrush")
	s.epp(t, "registrar-b", "create", "domain", "shop.test", "--phase", "landrush")
}

func firstKey(p *page) string {
	return regexp.MustCompile(`name="key" value="(.*?)"`).FindStringSubmatch(p.Body)[1]
}

func TestStoryPagesOfOperations(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	for _, part := range []struct {
		name string
		test func(*testing.T, *site)
	}{
		{"first hour", testFirstHour}, {"rights", testOperationRights}, {"policy", testPolicyPages}, {"new TLD", testNewTLD}, {"labels", testLabelPages}, {"launch", testLaunchPages},
		{"tokens", testTokenPages}, {"maintenance", testMaintenancePages}, {"keys", testKeyPages}, {"reports", testReportPages}, {"parking", testParkingPages},
		{"second levels", testSecondLevels}, {"second person", testRulesWait}, {"check", testCheckPage},
	} {
		t.Run(part.name, func(t *testing.T) { part.test(t, s) })
	}
}

// TestStoryLoneNodeIsTheHeadline runs at today's date. At the fixed one of other sites, the signatures will
// one day have expired by the machine's clock, which is then the headline.
func TestStoryLoneNodeIsTheHeadline(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1, "--clock", time.Now().UTC().Format(time.RFC3339))
	s.as(t, "auditor").get("/cluster").is(200).has("This node is alone", "Still working on")
	s.as(t, "operator").get("/").has("This node is alone")
	s.as(t, "scoped").get("/").is(200).lacks("This node")
}

// testCheckPage checks what the tests before it have made.
func testCheckPage(t *testing.T, s *site) {
	s.as(t, "auditor").get("/cluster/check").is(403)
	s.as(t, "auditor").post("/cluster/check", nil).is(403)
	s.as(t, "operator").get("/cluster").follow("Check the data").submit("Check now").is(200).has("The check found no problems", "node n1")
}

func testOperationRights(t *testing.T, s *site) {
	auditor, scoped, manager := s.as(t, "auditor"), s.as(t, "scoped"), s.as(t, "manager-a")
	auditor.get("/cluster").is(200).has("n1 started", "This needs the keeper role").lacks("/cluster/admit", "/certificate", "NaN")
	for _, path := range []string{"/cluster", "/cluster/figures", "/cluster/events.csv", "/cluster/nodes/n1", "/tokens.json"} {
		auditor.get(path).is(200)
		scoped.get(path).is(403)
		manager.get(path).is(403)
	}
	for _, path := range []string{"/cluster/leader", "/cluster/admit", "/cluster/nodes/n1/request", "/tlds/-/new", "/tlds/test/change", "/tlds/test/release", "/maintenance/new"} {
		auditor.get(path).is(403)
	}
	for _, path := range []string{"/tlds/%s", "/tlds/%s/toml", "/tlds/%s/change", "/tlds/%s/premium.csv", "/tlds/%s/reserved", "/tlds/%s/keys", "/reports/%s/months", "/reports/%s/deposits"} {
		scoped.get(fmt.Sprintf(path, "example")).is(200)
		scoped.get(fmt.Sprintf(path, "test")).is(404)
		manager.get(fmt.Sprintf(path, "example")).is(403)
	}
	scoped.get("/tlds.csv").is(200).lacks("test")
	scoped.get("/reports.csv").is(200).lacks("test", "Backup")
	auditor.get("/cluster/nodes/n9").is(404)
}

func testSecondLevels(t *testing.T, s *site) {
	s.run(t, "tld", "add", "co.example", "--yes")
	c := s.as(t, "operator")
	preview := func(key, value string) *page {
		return c.get("/tlds/example").follow("Change Prices").submit(showChanges, key, value).has("co.example has the old value of " + key)
	}
	preview("renew_price", "17.00").submit("Change 1 setting", "reason", "only the TLD").has("The policy of example is in force")
	preview("restore_price", "71.00").submit("Change 1 setting", "reason", "both", "_tick", "second-levels").has("The policies of example, co.example are in force")
	c.get("/tlds/co.example/toml").has("71.00").lacks("17.00")

	move := func(from, to string) *page {
		text := strings.ReplaceAll(c.get("/tlds/example/toml?file=1").Body, "\nname = '"+from, "\nname = '"+to)
		return c.get("/tlds/example/toml/change").submit(showChanges, "toml", text).has("The new name servers also hold for co.example")
	}
	move("a.nic.example", "x.nic.example").submit("Change 1 setting", "reason", "a new host").has("The policies of example, co.example are in force")
	move("x.nic.example", "y.nic.example").submit("Change 1 setting", "reason", "only the TLD", "_tick", "keep-servers").has("The policy of example is in force")
	c.get("/tlds/co.example/toml").has("x.nic.example").lacks("y.nic.example")

	s.run(t, "reserved", "load", "--tld", "example", "--class", "blocked", "-f", fileWith(t, "blocked.txt", "police\n"))
	c.get("/tlds/-/new").submit(showChanges, "name", "gov.example", "servers", "ns.hoster.invalid").has("copy of the loaded list").
		submit("Add gov.example", "reason", "for the state")
	c.get("/tlds/gov.example/reserved").has("police", "Blocked")
}

func testPolicyPages(t *testing.T, s *site) {
	c := s.as(t, "policy")
	s.run(t, "clock", "advance", "1d")
	form := c.get("/tlds/example").has("A year costs 10.00 EUR", "It has 1 name and 2 registrars").follow("Change Prices")
	form.submit(showChanges).has("This is the policy that is in force")
	form.submit(showChanges, "create_price", "9O").is(422).refusesAt("create_price")
	second := s.as(t, "scoped").get("/tlds/example/change").submit(showChanges, "renew_price", "11")
	form.submit(showChanges, "create_price", "12.5").has("Create price 10.00 12.50").submit("Change 1 setting", "reason", hostile).has("A year costs 12.50", hostile).lacks(hostile)
	second.submit("Change", "reason", "too late").is(409)
	c.get("/tlds/example?at=2027-03-16").has("1 setting is different now", "Create price 10.00")
	c.get("/tlds/example?at=2027-03-15").is(404)
	c.get("/tlds/example").follow("Go back").submit("Change 1 setting", "reason", "undone").has("A year costs 10.00")
	s.as(t, "scoped").get("/tlds/example/toml/change").submit(showChanges, "toml", c.get("/tlds/test/toml?file=1").Body).is(422).has("not for example")
}

func testNewTLD(t *testing.T, s *site) {
	form := s.as(t, "policy").get("/tlds").follow("Add a TLD")
	form.submit(showChanges, "name", "example", "servers", "ns.hoster.invalid").is(422).has("is here already")
	form.submit(showChanges, "name", "new", "servers", "a.nic.new 192.0.2").is(422).has("no IP address")
	form.submit(showChanges, "name", ".New", "servers", "a.nic.new 192.0.2.1\n\nns.hoster.invalid", "create_price", "7").
		submit("Add new", "reason", "delegated").follow("new").has("A year costs 7.00 EUR")
}

func testLabelPages(t *testing.T, s *site) {
	c := s.as(t, "scoped")
	form := c.get("/tlds/example/premium").has("Every name costs 10.00").follow("Add names")
	form.submit(showChanges, "lines", "gold,a,500,500,80\niron,a,9O.00,1,1").is(422).has("line 2", "9O.00", "Nothing was changed")
	form.submit(showChanges, "lines", "gold,a,500,500,80\niron,a,20,20,80\nlead,a,20,20,80").submit("Put 3 names", "reason", "first").is(200)
	file := "\ufeffName;Tier;Create;Renew;Restore\r\ngold;a;1.500,00;500;80\r\niron;a;20;20;80\r\ngolf;b;30;30;80\r\n"
	c.get("/tlds/example/premium/load").submit(showChanges, "file", file).has("1 new, 1 changed, 1 unchanged", "a: 500.00", "a: 1,500.00").submit("Put 2 names", "reason", "second").has("lead")
	c.get("/tlds/example/premium?q=gol").has("gold", "golf").lacks("iron")
	c.get("/tlds/example/premium/load").submit(showChanges, "file", c.get("/tlds/example/premium.csv").Body).has("0 new, 0 changed, 4 unchanged")
	c.get("/tlds/example/premium?q=Gold.example").lacks("golf").submit("Take off", "key", "gold").has("Usual: 10.00").submit("Take 1 name", "reason", "third").lacks("gold")

	c.get("/tlds/example/reserved/load").submit(showChanges, "lines", "meadow\nwww\n"+numberedLabels("r", 2100)).submit("Put 2,102 names", "reason", "many").has("meadow The list Registrar registrar-a Reserved nic The policy")
	c.get("/tlds/example/reserved/load").submit(showChanges, "lines", "r0*", "class", "blocked").has("--class blocked").submit("Put 1 name", "reason", "rude")
	c.get("/tlds/example/reserved?q=r0*").has("r0* The list A pattern Blocked").submit("Take off", "key", "r0*").has("Blocked Open to all").submit("Take 1 name", "reason", "fine")
	c.get("/tlds/example/change?part=Rules+for+labels").submit(showChanges, "min_label_length", "60").has("not meet “", "min_label_length")
	if lines := strings.Split(strings.TrimSpace(c.get("/tlds/example/reserved.csv").Body), "\n")[1:]; len(slices.Compact(slices.Clone(lines))) != 2103 || len(lines) != 2103 || !slices.IsSorted(lines) {
		t.Errorf("the export has %d rows, want 2,103 in order", len(lines))
	}
}

func numberedLabels(prefix string, count int) string {
	var b strings.Builder
	for i := range count {
		fmt.Fprintf(&b, "%s%04d\n", prefix, i)
	}
	return b.String()
}

func testLaunchPages(t *testing.T, s *site) {
	c, scoped := s.as(t, "policy"), s.as(t, "scoped")
	c.get("/launch").has("No phase takes applications now")
	s.applyForShop(t)
	all := c.get("/launch?q=sh").has("landrush of .test until 1 Jun 2055", "registrar-a", "registrar-b")
	one := firstKey(all)
	other := firstKey(c.get("/launch?after=" + one).lacks(`value="` + one))
	scoped.get("/launch?status=all").is(200).lacks("shop.test", "landrush")
	scoped.get("/launch/shop.test").is(404)
	scoped.get("/launch/decide/reject?key=" + one).is(404).lacks("shop.test")
	all.follow("shop.test").has("2 applications ask", "10.00 EUR")
	c.get("/launch/decide/allocate?key=" + one + "&key=" + other).is(422)
	late := s.as(t, "operator").get("/launch/decide/allocate?key=" + other)
	all.submit("Allocate", "key", one).submit("Allocate 1", "reason", "won the auction").has("1 application is allocated")
	late.submit("Allocate 1", "reason", "too late").has("policy allocated this name")
	c.get("/launch/shop.test").follow("Reject").submit("Reject 1", "reason", "lost").has("No such application waits")
}

func testTokenPages(t *testing.T, s *site) {
	c := s.as(t, "policy")
	preview := c.get("/tokens/new").submit(showChanges, "name", "example", "also", "unlocks-reserved", "discount", "50").has("--tld example --discount 50 --unlocks-reserved")
	secret := regexp.MustCompile(`[A-Z2-7]{26}`).FindString(preview.submit("Create the allocation token", "reason", "promised").is(200).Text)
	preview.submit("Create the allocation token", "reason", "promised").lacks(secret)
	s.epp(t, "registrar-a", "create", "domain", "www.example", "--token", secret)
	all := c.get("/tokens").has("Used for www.example", "50 % off").lacks(secret, "Usable")
	all.submit("Revoke", "key", firstKey(all)).submit("Revoke 1 token", "reason", "done").has("Revoked")
}

func testMaintenancePages(t *testing.T, s *site) {
	form := s.as(t, "keeper").get("/maintenance").has("No maintenance is planned").follow("Announce")
	form.submit(showChanges, "start", "soon").is(422)
	one := form.submit(showChanges, "start", "2027-03-27 02:00", "name", hostile, "description", hostile, "tld", "test").submit("Tell 2 registrars").
		has("until 27 Mar 2027, 03:00 UTC, EPP does not answer").lacks(hostile).follow("=1+1").has("registrar-b").lacks(hostile)
	s.as(t, "tech-a").get(one.URL.Path).is(200).lacks("registrar-b", "/cancel")
	s.as(t, "tech-a").get("/maintenance.csv").is(200).lacks("registrars", "\n\"=1")
	s.as(t, "scoped").get(one.URL.Path).is(404)
	one.follow("Change").submit(showChanges).has("This is what was announced").submit(showChanges, "end", "2027-03-27 05:00").submit("Tell", "reason", "longer").has("05:00")
	one.follow("Cancel the maintenance").submit("Cancel the maintenance", "reason", "not needed").has("Cancelled", "No maintenance is planned")
}

func testKeyPages(t *testing.T, s *site) {
	c := s.as(t, "keeper")
	s.run(t, "clock", "advance", "3d")
	c.get("/tlds/example/keys").has("No rollover is under way").follow("Roll a key").has("The new CSK: published becomes ready").submit("Start the rollover", "reason", "yearly").has("The rollover has started")
	s.run(t, "clock", "advance", "1s")
	eventually(t, "the zone shows the new key, from when its wait counts", func() bool {
		return strings.Contains(s.run(t, "key", "list", "example"), "the DNSKEY set without it to leave caches")
	})
	s.run(t, "clock", "advance", "2d")
	eventually(t, "the new key is ready", func() bool { return strings.Contains(c.get("/tlds/example/keys").Body, "A new key is ready") })
	record := strings.Join(strings.Fields(s.run(t, "key", "ds", "example")), " ")
	c.get("/cluster").has("DS wanted at the parent").follow("Show the record").has("A new key is ready", record).
		follow("Confirm that the DS record").submit("Confirm the DS record", "reason", "seen at the root").has("a rollover is under way")
}

func testReportPages(t *testing.T, s *site) {
	c := s.as(t, "keeper")
	file := c.get("/reports").has("No automatic backup", "The policy lists no recipient").follow("Files by month").follow("example-transactions-202703.csv").is(200)
	if want := s.run(t, "report", "show", "transactions", "--tld", "example", "--month", "2027-03"); file.Body == "" || !strings.Contains(want, strings.TrimSpace(file.Body)) {
		t.Errorf("the file is\n%s\nthe command line prints\n%s", file.Body, want)
	}
	s.as(t, "scoped").get("/reports/example/months/file.csv?kind=statement").is(422)
}

// testRulesWait: no part of a list passes without the second person, and looking at the plan of a
// roll proposes nothing.
func testRulesWait(t *testing.T, s *site) {
	rules := filepath.Join(t.TempDir(), "rules.toml")
	must(t, os.WriteFile(rules, []byte("second_person = ['tld', 'lists', 'keys']\nlist_rows = 50\n"), 0o600))
	s.run(t, "approval", "rules", "-f", rules)
	c := s.as(t, "operator")
	setPolicy(c, "example", "Prices", "create_price", "99").has("second person")
	c.get("/tlds/example").has("A year costs 10.00")
	c.get("/tlds/example/reserved/load").submit(showChanges, "lines", numberedLabels("z", 501)).submit("Put 501", "reason", "more").has("second person")
	c.get("/tlds/example/reserved?q=z").has("No label begins with z")
	c.get("/tlds/test/keys/roll?preview=1").is(200)
	c.get("/cluster").has("2 changes wait for a second person")
}
