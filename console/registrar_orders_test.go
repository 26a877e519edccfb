package console_test

import (
	"crypto/ed25519"
	"encoding/base64"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

const showChanges = "Show what changes"

// order fills in a form of /do and returns its preview.
func (c *client) order(what string, pairs ...string) *page {
	c.t.Helper()
	return c.get("/do/"+what).is(200).submit(showChanges, pairs...)
}

func holdsAll(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("%q is missing in %s", part, text)
		}
	}
}

func TestOrderShowsItsPriceAndHistoryNamesThePerson(t *testing.T) {
	s := sample(t)
	preview := s.as(t, "tech-a").order("domain/create", "name", "By-Hand.example", "years", "2", "registrant", "holder-a", "ns", "ns.by-hand.invalid")
	preview.is(200).has("16 Mar 2029", "Register by-hand.example for 20.00 EUR", "The host ns.by-hand.invalid is created first")
	preview.submit("Register").has("Registered by-hand.example.")
	preview.submit("Register").has("Nothing was done twice")
	holdsAll(t, s.run(t, "history", "by-hand.example"), "by registrar registrar-a (tech-a)", "ns.by-hand.invalid")
	if charges := s.as(t, "billing-a").get("/registrars/registrar-a/ledger.csv?q=by-hand").Body; strings.Count(charges, ",-20.00,") != 1 {
		t.Errorf("want one charge: %s", charges)
	}
}

func TestAccountsAreForTheirOwnPeople(t *testing.T) {
	s := sample(t)
	tech, billing, other, scoped := s.as(t, "tech-a"), s.as(t, "billing-a"), s.as(t, "manager-b"), s.as(t, "scoped")
	for _, c := range []struct {
		may, mayNot *client
		pages       string
	}{
		{billing, tech, "ledger ledger.json statements statements/2027-03 statements/2027-03.csv statements/2027-03.json warning pay-in"},
		{tech, billing, "messages transfers commands access access/networks access/certificate"},
		{s.as(t, "finance"), billing, "deposit credit"},
		{s.as(t, "policy"), tech, "change password"},
	} {
		for below := range strings.FieldsSeq(c.pages) {
			address := "/registrars/registrar-a/" + below
			c.may.get(address).is(200)
			c.mayNot.get(address).is(403)
			scoped.get(address).is(403)
			if status := other.get(address).Status; status != 403 && status != 404 {
				t.Errorf("another registrar gets %d at %s", status, address)
			}
		}
	}
	tech.get("/").is(200).lacks("Balance", "999,")
	billing.get("/").is(200).has("EUR, enough for").lacks("Refused today")
	billing.get("/do/domain/create").is(403)
	s.as(t, "operator").get("/do/domain/create").is(403)
	tech.get("/do/contact/update?name=holder-b").is(404).lacks("Bert")
	tech.get("/do/host/update?name=ns1.secret-b.test").is(404).lacks("10.9.8.7")
	tech.get("/do/contact/update?name=holder-a").is(200).lacks(hostile)
	tech.order("domain/renew", "name", "secret-b.test").has("You have no such domain").lacks("2028")
	tech.get("/registrars/registrar-a/renewals?before=2030-01-01").has("meadow.example").lacks("secret-b")
}

func TestStoryOrdersCoverTheLifeOfAName(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	a, b := s.as(t, "tech-a"), s.as(t, "manager-b")
	info := func(kind, name string) string { return s.epp(t, "registrar-a", "info", kind, name) }
	a.order("contact/create", "name", "zoe-1", "person", "Zoë", "city", "Köln", "cc", "de", "email", "z@mail.invalid").submit("Create").has("Created zoe-1")
	a.order("contact/update?name=zoe-1", "loccity", "Bonn", "voice", "+49.2281").has("Köln").submit("Change").has("Changed zoe-1")
	holdsAll(t, info("contact", "zoe-1"), "Zoë", "Bonn", "+49.2281")
	a.order("contact/update?name=zoe-1", "identity", "T22", "identity_type", "passport").has("The country of an identity number")
	a.order("contact/update?name=zoe-1", "contact_kind", "person", "identity", "T22", "identity_type", "passport", "identity_country", "de").submit("Change").has("Changed zoe-1")
	holdsAll(t, s.run(t, "history", "zoe-1"), "person", "passport:DE:T22")
	ds := "12345 13 2 " + strings.Repeat("AB", 32)
	a.order("domain/create", "name", "life.example", "registrant", "zoe-1", "contact", "tech:holder-a", "ds", ds).submit("Register").has("Registered")
	a.order("host/create", "name", "ns.life.example", "addresses", "192.0.2.1").submit("Create").has("Created")
	a.order("host/update?name=ns.life.example", "addresses", "2001:DB8::1", "new", "ns2.life.example").submit("Change").has("Changed")
	holdsAll(t, info("host", "ns2.life.example"), "2001:db8::1")
	a.order("domain/update?name=life.example").has("Nothing would change")
	stale := a.order("domain/update?name=life.example", "registrant", "holder-a")
	a.order("domain/update?name=life.example", "ns", "ns2.life.example", "ds", "5"+ds[1:], "status", "clientDeleteProhibited").submit("Change").has("Changed")
	stale.submit("Change").is(409)
	holdsAll(t, info("domain", "life.example"), "ns2.life.example", "52345", "clientDeleteProhibited", "zoe-1")
	a.order("domain/delete", "name", "life.example").has("Not possible in this state", "(registrar)")
	a.order("domain/change", "name", "life.example", "removens", "ns2.life.example", "removestatus", "clientDeleteProhibited").submit("Change").has("Changed")
	a.order("host/delete", "name", "ns2.life.example").submit("Delete").has("Deleted")

	s.run(t, "clock", "advance", "70d")
	a.order("domain/delete", "name", "life.example").has("can be restored until").submit("Delete").has("Deleted")
	a.order("domain/restore", "name", "life.example").submit("Restore life.example for").
		submit(showChanges, "cause", "A <mistake> & no more").submit("Send the report").has("Reported on life.example")

	for _, object := range [][2]string{{"domain", "life.example"}, {"contact", "zoe-1"}} {
		kind, name := object[0], object[1]
		code := textOf(a.get("/do/"+kind+"/code?name="+name).submit("Make a code").is(200).find("pre", ""))
		request := func(code string) *page {
			return b.order(kind+"/transfer", "name", name).submit("Request", "code", code)
		}
		request("a wrong guess").is(422).lacks("a wrong guess")
		request(code).has("Asked for", name).follow("Cancel").submit("Cancel the transfer").has("Cancelled", "No transfer waits")
		request(code).has("Asked for")
		a.get("/registrars/registrar-a/transfers?of=" + kind + "s").follow("Approve").submit("Approve").has("Approved")
		holdsAll(t, s.epp(t, "registrar-b", "info", kind, name), "registrar-b")
	}
	b.get("/registrars/registrar-b/commands").has("Wrong transfer code", "manager-b").lacks("a wrong guess")
	a.get("/registrars/registrar-a/commands").lacks("Wrong transfer code")
	first := a.get("/registrars/registrar-a/messages").has("registrar-b asks for the transfer", "<contact:trStatus>pending")
	first.submit("Acknowledge").has("Acknowledged 6 messages.")
	first.submit("Acknowledge").has("has acknowledged it meanwhile")
}

func TestStoryOrdersOfFilesObeyBalanceLimitsAndState(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	a := s.as(t, "tech-a")
	set := func(flags ...string) { s.run(t, append([]string{"registrar", "set", "registrar-a"}, flags...)...) }
	set("--credit-limit", "0", "--deposit=-999965.00") // 25.00 are left
	a.order("domain/create", "file", "one.example\nno name\n").is(422).has("line 2")
	file := "\ufeffNote;Domain Name\r\nx;one.example\r\n;meadow.example\r\n;two.example\r\n;three.example\r\n;four.example\r\n;far.invalid\r\n"
	a.order("domain/create", "file", file, "registrant", "holder-a").has("In use", "not accredited", "four.example The account").
		submit("Register 2 names for 20.00 EUR", "_tick", "one.example").
		has("Registered 1 of 6 names", "one.example Done", "two.example Left out", "four.example Left out. The account")
	a.order("domain/create", "name", "three.example", "registrant", "holder-a").submit("Register").has("Registered three.example")

	set("--deposit", "100.00", "--change-limit", "1")
	listed := s.run(t, "domain", "list", "--registrar", "registrar-a", "--csv")
	a.order("domain/renew", "file", listed).submit("Renew 3 names for 30.00").has("Renewed 3 of 3")
	a.order("domain/renew", "file", listed).has("paid until 16 Mar 2029 by now").lacks(`name="_do"`)
	a.order("domain/change", "file", listed, "addns", "ns.new.invalid").submit("Change 3").has("Changed 1 of 3", "Waits for the registry")

	preview := a.order("domain/create", "name", "dear.example", "registrant", "holder-a")
	prices := filepath.Join(t.TempDir(), "premium.csv")
	must(t, os.WriteFile(prices, []byte("dear,gold,50.00,50.00,50.00\n"), 0o600))
	s.run(t, "premium", "load", "--tld", "example", "-f", prices)
	preview.submit("Register").is(409).has("50.00 EUR (gold)").submit("Register").has("Registered dear.example")

	set("--change-limit", "0")
	preview = a.order("domain/delete", "name", "dear.example")
	set("--state", "suspended")
	preview.submit("Delete").is(422).has("suspended")
}

func TestStoryStaffKeepRegistrars(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	policy, finance := s.as(t, "policy"), s.as(t, "finance")
	made := policy.get("/registrars").follow("Add a registrar").submit(showChanges, "id", "acme", "name", hostile, "tld", "test").submit("Add", "reason", "contract")
	made.is(200).follow("Continue").has("0 of 6 steps").follow("Account").has(hostile, "nothing left to spend").lacks(hostile).follow("Change").
		submit(showChanges, "state", "suspended", "city", "Oslo", "tld", "example", "query-rate", "77").submit("Change the registrar", "reason", "unpaid").
		has("is suspended", "Oslo", "0 names in .example")
	policy.get("/registrars.csv").lacks(`,"=1+1`)
	preview := finance.get("/registrars/acme").follow("Pay in").submit(showChanges, "amount", "1500").has("from 0.00 to 1,500.00")
	preview.submit("Book", "reason", "bank")
	preview.submit("Book", "reason", "bank").has("1,500.00 EUR").lacks("3,000.00")
	finance.get("/registrars/acme/credit").submit(showChanges, "amount", "20").submit("Change", "reason", "agreed").has("down to −20.00")

	password := filepath.Join(t.TempDir(), "password")
	secret := textOf(policy.get("/registrars/registrar-a/password").submit("Replace", "reason", "lost").find("pre", ""))
	must(t, os.WriteFile(password, []byte(secret), 0o600))
	s.epp(t, "registrar-a", "poll", "--password-file", password)
}

func TestStoryStatementAddsUpOverItsParts(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	s.run(t, "clock", "set", "2027-04-01T00:00:00Z")
	var names strings.Builder
	for i := range 310 {
		fmt.Fprintf(&names, "n%03d.example\n", i)
	}
	m := s.as(t, "manager-a")
	m.order("domain/create", "file", names.String(), "registrant", "holder-a").submit("Register").has("Registered 310 of 310")
	s.run(t, "clock", "set", "2027-05-02T00:00:00Z")
	const at = "/registrars/registrar-a/statements/"
	m.get(at+"2027-03").has("Opening balance 0.00", "Closing balance 999,990.00")
	m.get(at+"2027-04").has("Registrations 310 −3,100.00", "Opening balance 999,990.00", "Carried forward 997,990.00").
		follow("Next").has("Brought forward 997,990.00", "n200.example", "Closing balance 996,890.00").lacks("n199")
	m.get(at + "2027-03").follow("Payments").has("+1,000,000.00 1,000,000.00")
	m.get(at+"2027-05").has("Opening balance 996,890.00", "Closing balance 996,890.00")
	m.get(at + "2027-04.csv").has("closing balance,,,,996890.00")
	m.get("/").follow("Earlier").has("n293.example 1 year −10.00 997,050.00").follow("Older").has("n243.example 1 year −10.00 997,550.00")
	m.get("/registrars/registrar-a/renewals?before=2028-05-01").follow("Next").has("n049.example 1 Apr 2028 Renewed automatically 10.00 510.00").lacks("n048.example<")
}

func TestStoryRefusalsAreAskedOfAllNodes(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1, "--replicas", "1")
	far := s.info.Nodes[1].ID
	if _, err := s.Run(t.Context(), "epp", "--dev", s.Dir(), "--node", far, "create", "domain", "meadow.example", "--registrant", "holder-a"); err == nil {
		t.Fatal("a name was registered twice")
	}
	a := s.as(t, "tech-a")
	a.get("/").has("Name is taken 2302 1").follow("2302").has("meadow.example", "127.0.0.1 "+far)
	s.as(t, "operator").get("/overview").lacks("has not answered")
	must(t, s.KillNode(t.Context(), far))
	eventually(t, "the overview names the node", func() bool {
		return strings.Contains(s.as(t, "operator").get("/overview").Text, "Node "+far+" has not answered")
	})
	a.get("/registrars/registrar-a/commands").has("No answer from " + far)
}

func TestStoryTestRegistryHasItsOwnClockAndNames(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	a := s.as(t, "tech-a")
	started := a.get("/test").has("No test registry yet").submit("Start one").is(200).has("It is 16 Mar 2027")
	login := regexp.MustCompile(`localhost(:\d+),.* Password (\w+)`).FindStringSubmatch(started.Text)
	password := filepath.Join(t.TempDir(), "password")
	must(t, os.WriteFile(password, []byte(login[2]), 0o600))
	there := func(args ...string) []string {
		return append(args, "--addr", "127.0.0.1"+login[1], "--password-file", password)
	}
	s.epp(t, "registrar-a", there("create", "contact", "holder-a", "--name", "T", "--city", "T", "--cc", "BE", "--email", "t@mail.invalid")...)
	s.epp(t, "registrar-a", there("create", "domain", "trial.example", "--registrant", "holder-a")...)
	s.epp(t, "registrar-a", there("poll", "--id", "partner")...)
	if out, err := s.Run(t.Context(), there("epp", "--dev", s.Dir(), "create", "domain", "lost.example", "--registrant", "nobody-1")...); err == nil {
		t.Errorf("a name was registered for nobody: %s", out)
	}
	a.get("/test").has("What was refused", "lost.example 2303 to create", `("nobody-1")`)
	started.submit("+45 days")
	started.submit("+45 days").has("It is 30 Apr 2027", "trial.example It expires").
		submit("To the next event").has("It is 16 Mar 2028", "Automatic renewal, −10.00 EUR", "was renewed automatically")
	holdsAll(t, s.run(t, "clock", "get"), "2027-03-16")
	a.order("domain/create", "name", "trial.example").has("Register trial.example")
	s.as(t, "manager-b").get("/test").has("No test registry yet").lacks(login[2])
	if out, err := s.Run(t.Context(), there("epp", "--dev", s.Dir(), "-r", "registrar-b", "--id", "registrar-a", "poll")...); err == nil {
		t.Errorf("another registrar got in: %s", out)
	}
	a.get("/registrars/registrar-a/access").follow("Remove").has("It is the last one").submit("Remove").has("no program can log in")
	if out, err := s.Run(t.Context(), there("epp", "--dev", s.Dir(), "poll")...); err == nil {
		t.Errorf("a certificate that was removed got in: %s", out)
	}
	a.get("/test").follow("Start afresh").submit("Empty").has("It is 16 Mar 2027", login[2]).lacks("trial.example")
}

func TestStoryOrdersFollowTheRulesOfTheirTLD(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	rules := strings.NewReplacer("example", "keys", "EXAMPLE", "KEYS", "host_attributes = false", "host_attributes = true",
		"key_data_interface = false", "key_data_interface = true", "launch_phases = []", "").Replace(s.run(t, "tld", "show", "example"))
	file := filepath.Join(t.TempDir(), "keys.toml")
	must(t, os.WriteFile(file, []byte(regexp.MustCompile(`(?m)^(revision|sacrificial_domain) .*`).ReplaceAllString(rules, "")+"\n[[launch_phases]]\ntype = 'landrush'\n"), 0o600))
	s.run(t, "tld", "apply", "-f", file, "--yes")
	s.run(t, "registrar", "set", "registrar-a", "--add-tld", "keys")
	a, key := s.as(t, "tech-a"), base64.StdEncoding.EncodeToString(ed25519.NewKeyFromSeed(make([]byte, 32))[32:])
	a.order("domain/create", "name", "a.keys", "registrant", "holder-a", "phase", "landrush", "ns", "ns.a.keys 192.0.2.1, ns.old.invalid", "ds", "257 3 15 "+key).
		submit("Register").has("Registered")
	a.order("domain/replace-ns", "old", "ns.old.invalid", "new", "ns.new.invalid").submit("Change").has("Changed")
	a.order("domain/update?name=a.keys", "ns", "ns.a.keys 192.0.2.2 ns.new.invalid").submit("Change").has("Changed")
	holdsAll(t, s.epp(t, "registrar-a", "info", "domain", "a.keys", "--xml"), key, "192.0.2.2", "ns.new.invalid")
	a.get("/test").submit("Start one").is(200)

	s.run(t, "domain", "lock", "a.keys", "--reason", "asked for")
	a.order("domain/unlock", "name", "a.keys").submit("Ask", "reason", "move").has("a colleague has to ask")
	s.as(t, "manager-a").order("domain/unlock", "name", "a.keys").submit("Ask", "reason", "move").has("The lock is lifted")
}
