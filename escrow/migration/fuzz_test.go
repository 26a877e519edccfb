package migration_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode"

	"cadastre/escrow/migration"
)

// These targets make dry runs, which are fast and leave the registry as it is. FuzzFiles also writes.

// dryRun fails if the input forges a line of the report, or if an object is refused without one.
func dryRun(t *testing.T, w *world, source migration.Source, zone string) {
	w.T = t
	s, report, err := w.try(source, migration.Options{DryRun: true, Zone: zone})
	refusals := 0
	for line := range strings.Lines(report) {
		cells := strings.Split(strings.TrimSuffix(line, "\n"), "\t")
		if len(cells) != 4 || strings.ContainsFunc(strings.Join(cells, ""), unicode.IsControl) {
			t.Fatalf("the report has the line %q", line)
		}
		if cells[0] == "refused" {
			refusals++
		}
	}
	if err != nil {
		return
	}
	refused := 0
	for _, c := range []migration.Count{s.Registrars, s.Contacts, s.Hosts, s.Domains, s.Reserved} {
		refused += c.Refused
	}
	if d := s.Domains; refused != refusals || d.Created+d.Present+d.Refused < d.Found {
		t.Fatalf("%d objects are refused, domains are %+v, and the report says:\n%s", refused, d, report)
	}
}

func contentOf(file string) string { return string(must(os.ReadFile(file))) }

// FuzzTable reads a text as the table of one kind of object.
func FuzzTable(f *testing.F) {
	for kind, table := range []string{"registrars", "contacts", "hosts", "domains"} {
		f.Add(uint8(kind), contentOf("testdata/fred/"+table+".csv"))
		f.Add(uint8(kind), contentOf("testdata/namingo/"+table+".tsv"))
	}
	f.Add(uint8(0), "new;old\nacme;17\n")
	f.Add(uint8(3), "name,sponsor,expires_at,host_attributes,grace,ttl_ns,idn\na.example,acme,1 Jan 2028,ns.a.example 192.0.2.1,add until 2027-03-02,60,de\n")
	w, file := newWorld(f, date("2027-03-01")), filepath.Join(f.TempDir(), "t.csv")
	f.Fuzz(func(t *testing.T, kind uint8, text string) {
		source := &migration.Tables{}
		*[]*string{&source.Registrars, &source.Contacts, &source.Hosts, &source.Domains}[kind%4] = writeFile(t, file, text)
		dryRun(t, w, source, "")
	})
}

// FuzzMapAndZone reads a map, and a zone to compare with, for tables that stay the same.
func FuzzMapAndZone(f *testing.F) {
	f.Add(contentOf(manual+"fred/map.toml"), "@ 1 SOA a b 1 1 1 1 1\nshop NS ns1.shop\nns1.shop A 192.0.2.1\nk. 0 ANY TSIG ( a\n b )\n")
	f.Add("date_format = 'DD.MM.YYYY'\ntime_zone = 'Europe/Berlin'\nencoding = 'latin1'\nbackslashes = 'text'\n[domains]\nname = 'roid'\n[registrar_ids]\nREG-ALFA = 'acme'\n", "; <<>> DiG AXFR\n")
	w, dir := newWorld(f, date("2027-03-01")), f.TempDir()
	f.Fuzz(func(t *testing.T, words, zone string) {
		if strings.Contains(strings.ToUpper(zone), "$GENERATE") { // makes as many records as it is told to
			return
		}
		source := &migration.Tables{Domains: "testdata/fred/domains.csv", Map: writeFile(t, filepath.Join(dir, "map.toml"), words)}
		dryRun(t, w, source, writeFile(t, filepath.Join(dir, "zone"), zone))
	})
}

// FuzzDeposit reads a deposit of the XML or the CSV model, with the table t.csv beside it.
func FuzzDeposit(f *testing.F) {
	f.Add(contentOf("testdata/full-xml.xml"), "")
	f.Add(contentOf("testdata/diff-xml.xml"), "")
	f.Add(strings.ReplaceAll(contentOf("testdata/full-csv.xml"), "domainStatuses-YYYYMMDD.csv", "t.csv"), "a.example,clientHold,,en,\n")
	f.Add(document(`type="FULL" id="1"`, "1", domainElement("a", attributes+`<d:rgpStatus s="pendingRestore"/><?cadastre ttl_NS 300?>`)+
		`<c:contents><csv name="domainNameServers"><fields><c:fName/><fRoid/></fields><files><file>t.csv</file></files></csv></c:contents>`), "a.example,H1-T\n")
	w, dir := newWorld(f, date("2026-01-09")), f.TempDir()
	f.Fuzz(func(t *testing.T, deposit, table string) {
		writeFile(t, filepath.Join(dir, "t.csv"), table)
		dryRun(t, w, deposits(writeFile(t, filepath.Join(dir, "d.xml"), deposit)), "")
	})
}
