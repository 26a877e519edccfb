package console_test

import (
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const someDS = "12345 13 2 1F987CC6583E92DF0890718C42F6AB1F2A3B4C5D6E7F8091A2B3C4D5E6F70812"

// delegate registers names for registrar-a, as meadow.example is.
func (s *site) delegate(t testing.TB, names ...string) {
	t.Helper()
	for _, name := range names {
		s.epp(t, "registrar-a", "create", "domain", name, "--registrant", "holder-a", "--ns", "ns1.hoster.invalid")
	}
}

func TestSearchOpensWhatItHits(t *testing.T) {
	c := sample(t).as(t, "support")
	roid := regexp.MustCompile(`Registry ID (\S+)`).FindStringSubmatch(c.get("/domains/meadow.example").Text)[1]
	for typed, want := range map[string]string{
		"Meadow.Example.": "/domains/meadow.example", "https://www.meadow.example/shop": "/domains/meadow.example", strings.ToLower(roid): "/domains/meadow.example",
		"www.meadow.example/contact": "/domains/meadow.example", "meadow.example/": "/domains/meadow.example", "ns1.secret-b.test": "/hosts/ns1.secret-b.test",
		"HOLDER-A": "/search", "10.9.8.7": "/search", "meadow.example*": "/search", "*": "/search", hostile: "/search",
	} {
		if got := c.get("/search?q=" + url.QueryEscape(typed)).is(200).lacks(hostile).URL.Path; got != want {
			t.Errorf("%q leads to %s, want %s", typed, got, want)
		}
	}
	c.get("/search?q=HOLDER-A").follow("holder-a").has("meadow.example")
	c.get("/search?q=10.9.8.7").has("ns1.secret-b.test")
	c.get("/search?q=%00").is(422)
	c.get("/search?q=mead").has("meadow.example")
	c.get("/search?q=jane").has("holder-a: Jane Doe")
	c.get("/search?q=www.unheard.example").is(404).has("unheard.example is not registered", "It is available: 10.00 EUR for 1 year.")
	sample(t).as(t, "auditor").get("/search?q=jane").lacks("holder-a")
}

func TestRecordsOfOthersAreNotThere(t *testing.T) {
	s := sample(t)
	roid := regexp.MustCompile(`Registry ID (\S+)`).FindStringSubmatch(s.as(t, "support").get("/domains/secret-b.test").Text)[1]
	for _, person := range []string{"tech-a", "scoped"} {
		c := s.as(t, person)
		if theirs, nobodys := c.get("/domains/secret-b.test").is(404), c.get("/domains/unheard.test"); theirs.Text != nobodys.Text {
			t.Errorf("%s can tell %q from %q", person, theirs.Text, nobodys.Text)
		}
		for _, address := range []string{
			"/domains/secret-b.test?at=2030-01-01", "/domains/secret-b.test/extract", "/domains/secret-b.test/locks", "/hosts/ns1.secret-b.test", "/contacts/holder-b",
			"/domains.csv", "/domains.json?registrar=registrar-b", "/domains.csv?tld=test", "/domains.csv?contact=holder-b", "/domains?q=sec&order=name", "/hosts.csv", "/contacts.csv",
			"/search?q=sec", "/search?q=ns1", "/search?q=holder", "/search?q=Bert", "/search?q=10.9.8.7", "/search?q=" + roid, "/audit.csv", "/audit.csv?object=" + roid,
		} {
			c.get(address).lacks("secret-b", "holder-b")
		}
		c.get("/audit.csv").has("meadow.example")
	}
	s.as(t, "scoped").get("/domains/hold").submit("Show what", "names", "secret-b.test").has("There is no such name").lacks("Take 1")
	s.as(t, "billing-a").get("/domains").is(403)
}

func TestExportsBeginWithTheColumnsOfTheCommandLine(t *testing.T) {
	s := sample(t)
	for kind, gained := range map[string]string{
		"domain": "written_name,state,local_expiry,sponsor_name", "host": "sponsor_name", "contact": "domains,country,verification,sponsor_name",
		"org": "sponsor_name",
	} {
		got := strings.Split(strings.TrimSpace(s.as(t, "auditor").get("/"+kind+"s.csv").Body), "\n")
		want := strings.Split(strings.TrimSpace(s.run(t, kind, "list", "--csv")), "\n")
		begins := func(got, want string) bool { return strings.HasPrefix(got, want+",") }
		if got[0] != want[0]+","+gained || !slices.EqualFunc(got, want, begins) {
			t.Errorf("%s:\n%q\nwant the columns %s after\n%q", kind, got, gained, want)
		}
	}
}

func TestPersonalDataAreOnRecordFirst(t *testing.T) {
	s := sample(t)
	s.epp(t, "registrar-a", "create", "contact", "shy/1", "--name", "Sam Shy", "--org", hostile, "--city", "Ghent", "--cc", "BE", "--email", "old@mail.invalid")
	s.epp(t, "registrar-a", "update", "contact", "shy/1", "--email", "new@mail.invalid")
	const address = "/contacts/shy%2F1"
	form := s.as(t, "support").get(address).has("E-mail changed").lacks("Sam", "old@", "new@").follow("Show it").lacks("Sam")
	form.submit("Put on record").is(422).lacks("Sam")
	form.submit("Put on record", "reason", "he telephoned").has("Sam Shy", "− old@mail.invalid", hostile).lacks(hostile)
	s.as(t, "operator").get(address).lacks("Sam")
	s.as(t, "auditor").get(address + "/disclose").is(403)
	s.as(t, "auditor").get("/audit/disclosures").has("support shy/1 he telephoned")
	s.as(t, "tech-a").get(address).has("Sam Shy")
}

func TestManyNamesAreLockedAndReleased(t *testing.T) {
	s := sample(t)
	s.delegate(t, "many-2.example", "many-1.example")
	c := s.as(t, "support")
	c.get("/domains?q=many-").submit("Lock", "key", "many-1.example", "key", "many-2.example").
		submit("Lock 2 names", "reason", hostile, "_tick", "many-2.example").has("Locked 1 of 2 names", "many-1.example Left out")
	c.get("/domains?status=lockedWithoutCase").has("many-2.example").lacks("many-1.example")
	c.get("/domains/many-2.example").has("Cannot be deleted support, 16 Mar 2027 " + hostile).lacks(hostile)
	c.get("/domains/release").submit("Show what", "names", "many-1.example\nMANY-2.example\nnone.example").has("Nothing to do", "There is no such name").
		submit("Unlock 1 name", "reason", "mistake").has("Unlocked 1 of 3 names")
	c.get("/domains/many-2.example").has("No locks.", "Undone since.")
	for address, isByName := range map[string]bool{"/domains.csv": false, "/domains.csv?order=name": true} {
		if all := s.as(t, "tech-a").get(address).Body; strings.Index(all, "many-1.") < strings.Index(all, "many-2.") != isByName {
			t.Errorf("%s is in the wrong order:\n%s", address, all)
		}
	}
}

func TestSecretCaseStaysWithStaff(t *testing.T) {
	s := sample(t)
	s.delegate(t, "seized.example")
	c := s.as(t, "support")
	c.get("/domains/seized.example").follow("Lock for a case").submit("Lock", "id", "4 O 17/27", "type", "court", "secret", "true", "review", "2027-03-01", "reason", "sealed order").
		has("Court order 4 O 17/27 is open").follow("Write a note").submit("Keep", "text", "sealed note").has("sealed note")
	file := c.get("/cases").has("Overdue since 1 Mar 2027").follow("4 O 17/27").follow("Take an action").submit("Show what", "measure", "hold").
		has("web sites and mail stop").lacks("Price class").submit("Take 1 name out of the DNS", "reason", "sealed again").has("Locked, out of the DNS")
	for _, address := range []string{"/domains/seized.example", "/domains/seized.example/extract", "/audit?object=seized.example", "/audit.csv", "/search?q=4", "/cases"} {
		s.as(t, "manager-a").get(address).lacks("17/27", "sealed", "Court", "in a case", "its case")
	}
	file.follow("Close the case").submit("Close", "reason", "lifted").has("Closed on 16 Mar 2027")
	c.get("/domains/seized.example").has("No locks.")
	if out := s.run(t, "audit", "--object", "4 O 17/27"); !regexp.MustCompile(`(?s)case_open.*case_act.*case_act.*case_close`).MatchString(out) {
		t.Errorf("the audit of the case:\n%s", out)
	}
}

func TestDecisionsOfStaff(t *testing.T) {
	s := sample(t)
	s.delegate(t, "decided.example")
	p := s.as(t, "scoped").get("/domains/decided.example").follow("Replace").submit("Show what", "ns", "ns.court.invalid", "ds", "1 2").is(422).
		submit("Show what", "ds", someDS).submit("Change decided", "reason", "order").has("− ns1.hoster.invalid", "+ ns.court.invalid", "12345 ECDSA P-256")
	p = p.follow("Undo it").submit("Change decided", "reason", "appeal").has("− ns.court.invalid").lacks("ECDSA P-256")
	p = p.follow("Put under registry lock").submit("Put", "reason", "contract").follow("Lift the registry lock").submit("Show what").
		submit("Lift", "reason", "call").has("The registry lock comes back.")
	p = p.follow("Transfer to another").submit("Show what", "to", "registrar-b").submit("Transfer", "reason", "panel").has("Give it back")
	s.as(t, "manager-a").get("/domains/decided.example").is(404)
	s.as(t, "manager-b").get("/domains/decided.example").has("Came to").lacks("ns.court.invalid", "registrar-a", "appeal")
	p.follow("Delete").submit("Show what").has("nobody can restore it").submit("Delete decided", "reason", "error").is(200)
	eventually(t, "the name is gone", func() bool { return strings.Contains(p.client.get("/domains/decided.example").Text, "Gone since") })
}

func TestStoryProposalsTakeASecondPerson(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	s.askSecondFor(t, "'hold', 'people', 'money'")
	author, second := s.as(t, "support"), s.as(t, "operator")
	author.get("/domains/meadow.example").follow("Take out").submit("Take", "reason", hostile)
	author.get("/approvals").has("Nothing waits for you; 1 of yours waits for others.")
	author.get("/approvals/1/approve").is(409).has("Somebody else has to approve it")
	s.as(t, "finance").get("/approvals/1").has("needs the support role").lacks(hostile, "/approve")
	s.as(t, "scoped").get("/approvals/1").has("Approve") // the name is in their TLD
	form := second.get("/approvals").has("1 proposal waits for you").follow("Take meadow.example out of the DNS").follow("Approve")
	s.epp(t, "registrar-a", "update", "domain", "meadow.example", "--add-status", "clientDeleteProhibited")
	form.submit("Approve", "reason", "seen").is(409).has("The record has changed since")
	author.get("/approvals/1").follow("Propose again").submit("Take")
	author.get("/approvals/1").follow("Take back").submit("Take back", "reason", "outdated").has("Taken back")
	second.get("/approvals/2/approve").submit("Approve", "reason", "seen").has("Approved by operator")
	author.get("/domains/meadow.example").has("It does not resolve. Taken out of the DNS by the registry.", "support, approved by operator")
	if _, err := s.Run(t.Context(), "person", "set", "auditor", "--role", "keeper", "--dev", s.Dir()); err == nil {
		t.Error("roles were set by one person")
	}
	s.as(t, "keeper").get("/approvals/3").has("Set the roles of auditor", "Roles viewer keeper")
	s.as(t, "scoped").get("/approvals/3").is(404)
	second.get("/audit").has("operator Decided on proposal 2 other seen", "operator Made proposal 3 other auditor")
}

func (s *site) askSecondFor(t testing.TB, groups string) {
	t.Helper()
	file := filepath.Join(t.TempDir(), "rules.toml")
	must(t, os.WriteFile(file, []byte("second_person = ["+groups+"]\n"), 0o600))
	s.run(t, "approval", "rules", "-f", file)
}

// TestStoryTheFutureComesTrue: a year of 10.00, then 30 days of redemption and 5 until the name is free.
func TestStoryTheFutureComesTrue(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	c, address := s.as(t, "auditor"), "/domains/meadow.example"
	c.get(address).has("16 Mar 2028 09:41 Renews automatically.", "pays 10.00")
	s.run(t, "clock", "advance", "370d")
	c.get(address+"?by=money").has("Renewed automatically.", "paid 10.00", "+ until 16 Mar 2029")
	for range 12 {
		s.run(t, "domain", "status", "meadow.example", "--add", "serverRenewProhibited", "--reason", "on")
		s.run(t, "domain", "status", "meadow.example", "--remove", "serverRenewProhibited", "--reason", "off")
	}
	first := c.get(address)
	if got := strings.Count(first.Text+first.follow("Earlier").has("Registered.").Text, "Locks changed."); got != 24 {
		t.Errorf("two pages have %d of 24 changes", got)
	}
	s.epp(t, "registrar-a", "delete", "domain", "meadow.example")
	c.get(address).has("can be restored until 19 Apr 2028", "24 Apr 2028 09:41 Becomes available.", "got back 10.00")
	s.run(t, "clock", "advance", "40d")
	c.get(address).has("Gone since 24 Apr 2028")
	s.epp(t, "registrar-b", "create", "domain", "meadow.example", "--registrant", "holder-b")
	c.get(address+"?at=2027-06-01").has("holder-a", "Paid until 16 Mar 2028").lacks("holder-b")
	c.get(address + "?at=2020-01-01").is(404)
	s.as(t, "manager-b").get(address + "?at=2027-06-01").is(404)
	s.as(t, "manager-a").get(address).has("Gone since").lacks("holder-b")
}

func TestStoryRegistrationWaitsForStaff(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	s.askSecondFor(t, "'tld'")
	file := filepath.Join(t.TempDir(), "example.toml")
	must(t, os.WriteFile(file, []byte(strings.Replace(s.run(t, "tld", "show", "example"), "needed_for = []", "needed_for = ['create']", 1)), 0o600))
	if _, err := s.Run(t.Context(), "tld", "apply", "-f", file, "--yes", "--dev", s.Dir()); !strings.Contains(fmt.Sprint(err), "second person") {
		t.Fatalf("the policy was not proposed: %v", err)
	}
	s.as(t, "policy").get("/approvals/1").has("None create").lacks("price").follow("Approve").submit("Approve", "reason", "board")
	s.delegate(t, "asked.example")
	c := s.as(t, "support")
	c.get("/domains/asked.example").has("It does not resolve. Waits for manual review", "reserved 10.00").follow("Decide").has("Register asked.example", "holder-a").
		follow("Approve").submit("Approve", "reason", "papers seen").has("Approved by support")
	s.as(t, "manager-a").get("/domains/asked.example").has("Manual review ended", "paid 10.00").lacks("papers seen")
}

func TestOrganisationsAreLockedLikeNames(t *testing.T) {
	s := sample(t)
	s.epp(t, "registrar-a", "create", "org", "Shop-1", "--role", "reseller", "--name", hostile)
	s.as(t, "support").get("/orgs").lacks(hostile).follow("Shop-1").has("Used by no name", hostile).follow("Change locks").submit("Show what", "lock", "serverLinkProhibited").
		submit("Change the locks", "reason", "unpaid").has("Cannot be linked to").follow("Undo it").submit("Lift 1 lock", "reason", "paid").has("No locks.")
	s.as(t, "manager-b").get("/orgs/Shop-1").is(404)
	s.as(t, "manager-b").get("/orgs.csv").lacks("Shop-1")
}

func TestStoryFormerContactOfAnIDIsOpenedByItself(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	create := func(name string) {
		s.epp(t, "registrar-a", "create", "contact", "reused", "--name", name, "--city", "Ghent", "--cc", "BE", "--email", "a@mail.invalid")
	}
	create("Fay Former")
	s.run(t, "clock", "advance", "10d")
	s.epp(t, "registrar-a", "delete", "contact", "reused")
	create("Nat Next")
	support := s.as(t, "support")
	past := support.get("/contacts/reused?at=2027-03-20").follow("Show it").submit("Put on record", "reason", "her letter").has("Fay Former")
	support.get("/contacts/reused").lacks("Nat Next")
	past.follow("Copy for the person").submit("Put on record", "reason", "asked").has("Fay Former", "her letter").lacks("Nat Next")
	if his := s.run(t, "contact", "export", "reused"); strings.Contains(his, "her letter") {
		t.Errorf("the next contact's copy has the look:\n%s", his)
	}
}
