package migration_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"cadastre/escrow/migration"
)

const sheetHead = "name,expires_at,registrant_name,registrant_email,registrant_city,registrant_country_code\n"

func sheetOf(t testing.TB, text, records string) *migration.Tables {
	return &migration.Tables{Registrar: "acme", Domains: writeFile(t, "names.csv", text), Zones: []string{zoneOf(t, records).File}}
}

func TestASheetAndAZoneFileGiveWholeNames(t *testing.T) {
	w := worldOfAcme(t, false)
	source := sheetOf(t, sheetHead+"one.example,2029-06-01,Ada,ada@mail.test,Oslo,NO\ntwo.example,2030-06-01,Bo,ada@mail.test,Oslo,NO\n"+
		"held.example,2031-06-01,Ada,ada@mail.test,Oslo,NO\n", "one NS ns.held\ntwo NS ns.a.test.\nns.held A 192.0.2.1\ntwo DS 7 13 2 "+hexDigest("AB")+"\nstray NS ns.a.test.\n")
	for _, created := range []string{"2", "0"} {
		s := w.take(source, migration.Options{}, "stray.example\tthe zone file has it, and the table of domains does not")
		want(t, created+" 1", s.Contacts.Created, s.Misfits)
	}
	one, two := w.domain("one.example"), w.domain("two.example")
	want(t, "ns.held A 192.0.2.1, one NS ns.held, two DS 7, two NS ns.a.test", w.published())
	want(t, "Ada Bo true 2029-06-01 00:00:00", w.contact(one.Registrant).Postal[0].Name, w.contact(two.Registrant).Postal[0].Name,
		one.Registrant == w.domain("held.example").Registrant, one.ExpiresAt)
}

func TestRowsOfOneHolderNeedNoEditing(t *testing.T) {
	rows := []string{
		"a.example,2029-06-01,ADA GROSS,ADA@mail.test,GIESSEN,DE",
		"b.example,2029-06-01,Ada Gross,ada@mail.test,Gießen,DE",
		"c.example,2029-06-01,Ada Gross,ada@mail.test,Gießen,de",
		"d.example,2029-06-01,Ada Gross,ada@mail.test,Bonn,DE",
	}
	w := worldOfAcme(t, false)
	for _, created := range []string{"2", "0"} {
		s := w.take(sheetOf(t, sheetHead+strings.Join(rows, "\n"), ""), migration.Options{})
		want(t, created+" 0 0", s.Contacts.Created, s.Contacts.Corrected, s.Domains.Corrected)
		slices.Reverse(rows)
	}
	w.take(sheetOf(t, sheetHead+"late.example,2029-06-01,Ada Gross,ada@mail.test,Ulm,DE\n", ""), migration.Options{})
	want(t, "Gießen", w.contact(w.domain("a.example").Registrant).Postal[0].City)
	want(t, "Bonn", w.contact(w.domain("d.example").Registrant).Postal[0].City)
}

func TestCapitalsOfOtherAlphabetsMakeNoSecondHolder(t *testing.T) {
	text := sheetHead
	for i, name := range []string{"Jan Groß", "JAN GROSS", "Işık Ali", "IŞIK ALİ", "Νίκος", "ΝΊΚΟΣ"} {
		text += fmt.Sprintf("name%d.example,2029-06-01,%s,post@mail.test,Oslo,NO\n", i, name)
	}
	want(t, "3", worldOfAcme(t, false).take(sheetOf(t, text, ""), migration.Options{}).Contacts.Created)
}

func TestAProposedMapLeavesDoubtfulColumnsOpen(t *testing.T) {
	w := worldOfAcme(t, false)
	options := migration.Options{Dir: t.TempDir()}
	source := sheetOf(t, "Domain,Admin Email,Last Renewal,Expiry Date,IP address,Customer since,Registrar email\n"+
		"one.example,a@b.test,2026-05-01,2029-05-01,192.0.2.1,2001-01-01,c@d.test\n", "")
	_, _, err := w.try(source, options)
	wantAll(t, fmt.Sprint(err), "a map is proposed")
	source.Map = filepath.Join(options.Dir, "names.csv.map.toml")
	text := string(must(os.ReadFile(source.Map)))
	wantAll(t, text, `# expires_at = "Last Renewal"`, `# expires_at = "Expiry Date"`, `# registrant_email = "Admin Email"`,
		"# registrant_street =", "# created_at =", "# sponsor =")
	_, _, err = w.try(source, options)
	wantAll(t, fmt.Sprint(err), "has no column expires_at")

	writeFile(t, source.Map, strings.NewReplacer(`# expires_at = "Ex`, `expires_at = "Ex`, "# ignore", "ignore").Replace(text))
	w.take(source, options)
	want(t, "2029-05-01 00:00:00", w.domain("one.example").ExpiresAt)
}

func TestOneIDWithTwoAddressesIsADoubt(t *testing.T) {
	w := worldOfAcme(t, false)
	s := w.take(sheetOf(t, "registrant,"+sheetHead+"ada,one.example,2029-06-01,Ada,ada@mail.test,Oslo,NO\n"+
		"ada,two.example,2029-06-01,Ada,ada@mail.test,Bergen,NO\n", ""),
		migration.Options{}, "line 3 seems to have the same holder with other data", "without its registrant")
	want(t, "0 1", s.Contacts.Created, s.Contacts.Refused)
	w.take(sheetOf(t, "registrant,"+sheetHead+"ada-1,one.example,2029-06-01,Ada,ada@mail.test,Oslo,NO\nada-2,two.example,2029-06-01,Ada,ada@mail.test,Bergen,NO\n"+
		"ada-2,three.example,2029-06-01,,,,\n", ""), migration.Options{})
	want(t, "ada-1 ada-2 ada-2", w.domain("one.example").Registrant, w.domain("two.example").Registrant, w.domain("three.example").Registrant)
}

func TestAMapIsProposedAndNotUsed(t *testing.T) {
	w, dir := worldOfAcme(t, false), t.TempDir()
	source := sheetOf(t, "Our names\nAdresse web;Owner;Epost;Town;Rike;Paid until;Remark\n"+
		"one.example;Ada;ada@mail.test;Oslo;NO;25/06/2029;\ntwo.example;Bo;bo@mail.test;Oslo;NO;01/02/2030;friend\n", "one NS ns.a.test.\n")
	proposed := filepath.Join(dir, "names.csv.map.toml")
	_, _, err := w.try(source, migration.Options{Dir: dir})
	wantAll(t, fmt.Sprint(err), "a map is proposed in "+proposed)
	text := string(must(os.ReadFile(proposed)))
	wantAll(t, text, `date_format = "DD/MM/YYYY"`, `# name = "Adresse web"`, `# registrant_email = "Epost"`,
		`# ignore = ["Adresse web", "Epost", "Rike", "Remark"]`)

	writeFile(t, proposed, strings.NewReplacer("# name =", "name =", "# registrant_", "registrant_", "# ignore", "ignore").Replace(text))
	_, _, err = w.try(source, migration.Options{Dir: dir}) // which keeps the corrected file
	want(t, "true 0", err != nil, w.objectsSent)
	source.Map = proposed
	w.take(source, migration.Options{})
	two := w.domain("two.example")
	want(t, "bo@mail.test 2030-02-01 00:00:00", w.contact(two.Registrant).Email, two.ExpiresAt)
}

func TestASheetWithAPartOfTheZoneTakesNoLiveDelegationAway(t *testing.T) {
	w, rows := worldOfAcme(t, false), "name,expires_at\none.example,2029-06-01\ntwo.example,2029-06-01\n"
	w.take(sheetOf(t, rows, "one NS ns.a.test.\ntwo NS ns.a.test.\n"), migration.Options{})
	w.take(sheetOf(t, rows, "one NS ns.a.test.\n"), migration.Options{}, "two.example\tthe zone file does not delegate it")
	want(t, "one NS ns.a.test, two NS ns.a.test", w.published())
}

func TestACorrectedHolderDoesNotReplaceOneThatWasChangedHere(t *testing.T) {
	w := worldOfAcme(t, false)
	w.take(sheetOf(t, sheetHead+"one.example,2029-06-01,Ada Typo,old@mail.test,Oslo,NO\n", ""), migration.Options{})
	w.do("acme", "contact_update", `"id": %q, "email": "new@mail.test"`, w.domain("one.example").Registrant)
	w.take(sheetOf(t, sheetHead+"one.example,2029-06-01,Ada,old@mail.test,Oslo,NO\n", ""), migration.Options{}, "its registrant has been changed here")
	want(t, "new@mail.test", w.contact(w.domain("one.example").Registrant).Email)
}

func TestTwoSheetsThatNumberTheirHoldersAlikeMergeNobody(t *testing.T) {
	w := worldOfAcme(t, false)
	w.take(sheetOf(t, "registrant,"+sheetHead+"101,one.example,2029-06-01,Ada,ada@mail.test,Oslo,NO\n", ""), migration.Options{})
	w.take(sheetOf(t, "registrant,"+sheetHead+"101,two.example,2029-06-01,Zed,zed@mail.test,Oslo,NO\n", ""), migration.Options{},
		"another name and e-mail address was imported under this id", "without its registrant")
	want(t, "Ada", w.contact("101").Postal[0].Name, w.domain("two.example").Registrant)
}

func TestHoldersWithoutAnAddressAreNotOnePerson(t *testing.T) {
	w, source := worldOfAcme(t, false), sheetOf(t, sheetHead+"one.example,2029-06-01,Jo,,Oslo,NO\ntwo.example,2029-06-01,Jo,,Oslo,NO\n", "")
	want(t, "2", w.take(withMap(t, source, standInMap), migration.Options{}).Contacts.Created)
}

func TestAMissingHolderAndAMissingLevelAreNamed(t *testing.T) {
	worldOfAcme(t, false).take(sheetOf(t, sheetHead+"one.example,2029-06-01,,,,\n", "x.edu NS ns.a.test.\n"),
		migration.Options{}, "one.example\tits row has no holder", "create edu.example as a TLD first")
}
