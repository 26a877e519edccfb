package console_test

import (
	"encoding/csv"
	"encoding/json"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"cadastre/internal/devcluster"
)

// TestStoryNamesAsPeopleWriteThem has staff work in a TLD whose own name is internationalised too.
func TestStoryNamesAsPeopleWriteThem(t *testing.T) {
	t.Parallel()
	const tld, miller = "xn--kln-sna", "xn--mller-kva.xn--kln-sna"
	s := newSite(t, 1)
	file := func(content string) string {
		path := filepath.Join(t.TempDir(), "file")
		must(t, os.WriteFile(path, []byte(content), 0o600))
		return path
	}
	policy := regexp.MustCompile(`(?m)^name = .example.`).ReplaceAllString(s.run(t, "tld", "show", "example"), "name = '"+tld+"'")
	policy = regexp.MustCompile(`(?m)^idn_tables = .*`).ReplaceAllString(strings.ReplaceAll(policy, ".example", "."+tld), "idn_tables = ['und-Latn']")
	s.run(t, "tld", "apply", "--yes", "-f", file(policy))
	s.run(t, "registrar", "set", "registrar-a", "--add-tld", "Köln")
	s.run(t, "reserved", "load", "--tld", ".köln", "-f", file("münster\nmuseum\nzoo\n"))
	holdsAll(t, s.run(t, "tld", "show", "köln"), tld)
	names := []string{"müller.köln", "müller-bau.köln", "mühle.köln", "markt.köln", "mutter.köln"}
	for i := range 48 {
		names = append(names, fmt.Sprintf("ä%02d.köln", i))
	}
	s.as(t, "manager-a").order("domain/create", "name", strings.Join(names, "\n")).submit("Register").has("Registered")
	s.run(t, "case", "open", "D-1", "--type", "udrp", "--name", "müller.köln", "--name", "markt.köln", "--name", "mutter.köln", "--reason", "complaint")
	staff := s.as(t, "operator")
	find := func(path, typed string) *page { return staff.get(path + "?q=" + url.QueryEscape(typed)).is(200) }

	find("/domains", "m").wantOrder("markt", "meadow", "mühle", "müller-bau", "müller.köln", "mutter")
	find("/domains", "MÜ").has("3 rows").lacks("mutter")
	find("/domains", "müller").has("müller.köln", "müller-bau.köln").lacks("mühle")
	find("/domains", "xn--mller").has("2 rows")
	find("/domains", "x").lacks("müller")
	for _, address := range []string{"/domains?tld=k%C3%B6ln", "/domains?sort=name&tld=" + tld} {
		staff.get(address).has("53 rows").wantOrder("ä00", "ä47", "markt", "mühle").lacks("müller").
			follow("Next").wantOrder("müller-bau", "müller.köln", "mutter").lacks("mühle")
	}
	staff.get("/domains?sort=-name").wantOrder("mutter", "müller", "mühle", "markt", "ä47")
	find("/search", "ü").wantOrder("mühle", "müller.köln", "müller-bau")
	find("/tlds/"+tld+"/reserved", "m").has("museum", "münster").lacks("zoo")
	find("/cases", "müller.köln").has("D-1")
	for _, path := range []string{"/cases/D-1/names", "/registrars/registrar-a/ledger", "/audit"} {
		find(path, "mül").has("müller.köln").lacks("markt")
	}
	alone := regexp.MustCompile(`.{0,40} [a-z0-9.]*xn--\S*`)
	for _, path := range []string{"/overview", "/domains", "/domains/" + miller, "/tlds", "/cases/D-1", "/audit", "/cluster", "/reports", "/registrars/registrar-a"} {
		if found := alone.FindAllString(staff.get(path).is(200).Text, 3); found != nil {
			t.Errorf("%s shows only the ASCII form: %q", path, found)
		}
	}

	download, err := csv.NewReader(strings.NewReader(find("/domains.csv", "mü").Body)).ReadAll()
	must(t, err)
	written, otherColumns := slices.Index(download[0], "written_name"), ""
	for _, row := range download {
		if row[0] == miller && row[written] != "müller.köln" {
			t.Errorf("the download writes %s as %q", miller, row[written])
		}
		otherColumns += strings.Join(slices.Delete(row, written, written+1), ",") + "\n"
	}
	for _, forScripts := range []string{otherColumns, s.run(t, "domain", "list", "--tld", "köln")} {
		if !strings.Contains(forScripts, "\n"+miller) || strings.Contains(forScripts, "ü") {
			t.Errorf("scripts should get only the ASCII form: %s", forScripts)
		}
	}
	checkOrderOfLists(t, s, tld, miller)
	checkTypedTLDInAPI(t, s, miller)
	checkLaunchFilter(t, s, tld)
}

func requireOrder(t *testing.T, text string, parts ...string) {
	t.Helper()
	rest, found := text, false
	for _, part := range parts {
		if _, rest, found = strings.Cut(rest, part); !found {
			t.Fatalf("want the order %q in %s", parts, text)
		}
	}
}

func checkOrderOfLists(t *testing.T, s *site, tld, miller string) {
	staff := s.as(t, "operator")
	staff.get("/tlds/"+tld+"/reserved").wantOrder("münster", "museum", "zoo")
	staff.get("/tlds/"+tld+"/reserved?sort=-label").wantOrder("zoo", "museum", "münster")
	staff.get("/cases/D-1").wantOrder("markt", "müller", "mutter")
	for _, path := range []string{"/cases/D-1/names", "/domains"} {
		requireOrder(t, staff.get(path+"?q=m").wantOrder("markt", "müller", "mutter").follow("CSV").Body, "markt", miller, "mutter")
		requireOrder(t, staff.get(path+".csv").Body, "markt", "mutter", miller)
	}
	for _, command := range []string{"domain list --csv", "case show D-1 --json"} {
		requireOrder(t, s.run(t, strings.Fields(command+" --sort written")...), "markt", miller, "mutter")
		requireOrder(t, s.run(t, strings.Fields(command)...), "markt", "mutter", miller)
	}
	open := []string{"case", "open", "D-2", "--type", "udrp", "--reason", "complaint"}
	for i := range 51 {
		open = append(open, "--name", fmt.Sprintf("ö%02d.köln", i))
	}
	s.run(t, append(open, "--name", "post.köln")...)
	staff.get("/cases/D-2/names").has("52 rows").lacks("post.köln").follow("Next").wantOrder("ö50", "post.köln").lacks("ö49")
}

func checkTypedTLDInAPI(t *testing.T, s *site, registered string) {
	s.addPerson(t, "local", "--role", "support", "--tld", "köln")
	var created struct{ Token string }
	must(t, json.Unmarshal([]byte(s.run(t, "api", "token", "create", "--person", "local", "--json")), &created))
	c := s.newClient(t, devcluster.PortAPI)
	c.header.Set("Authorization", "Bearer "+created.Token)
	c.get("/v1/domains?tld=k%C3%B6ln&contains=%C3%BCll").is(200).has(registered).lacks("markt")
	c.get("/v1/domains?tld=example").is(403)
	c.get("/v1/domains?tld=example&sort=written").is(403)
	requireOrder(t, c.get("/v1/domains?tld=k%C3%B6ln&sort=written").Body, "xn--00", "markt", registered, "mutter")
	requireOrder(t, c.get("/v1/domains?tld=k%C3%B6ln&sort=written&language=sv").Body, "markt", "mutter", registered, "xn--00")
	var first struct{ Next string }
	must(t, json.Unmarshal([]byte(c.get("/v1/cases/D-1/names?sort=written&limit=2").has("markt", registered).Body), &first))
	c.get("/v1/cases/D-1/names?sort=written&after="+first.Next).has("mutter").lacks(registered, "next")
	c.get("/v1/cases/D-1/names?after=" + first.Next).is(400)
	c.get("/v1/cases/D-1/names?language=sv").is(400)
}

func checkLaunchFilter(t *testing.T, s *site, tld string) {
	s.setPolicyTables(t, tld, "launch_phases", "type = 'landrush'\napplications = true")
	for _, name := range []string{"bahn.köln", "bücher.köln", "über.köln"} {
		s.epp(t, "registrar-a", "create", "domain", name, "--phase", "landrush")
	}
	staff := s.as(t, "operator")
	staff.get("/launch?q=b").has("bahn", "bücher").lacks("über")
	staff.get("/launch?sort=-name").wantOrder("über", "bücher", "bahn")
	last := firstKey(staff.get("/launch?q=b%C3%BC").has("bücher").lacks("bahn"))
	staff.get("/launch?q=b&after="+last).is(200).lacks("bahn", "bücher")
}
