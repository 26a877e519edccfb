package migration_test

import (
	"fmt"
	"strings"
	"testing"

	"cadastre/escrow/migration"
	"cadastre/registry"
)

const (
	phoneHead = "name,expires_at,registrant_name,registrant_email,registrant_city,registrant_country_code,registrant_voice\n"
	// spelledRows has one holder in three spellings.
	spelledRows = "a.example,2029-06-01,Ada,ada@mail.test,Tunis,TN,71 200 300\nb.example,2029-06-01,Ada,ada@mail.test,Tunis,TN,71200300\n" +
		"c.example,2029-06-01,Ada,ada@mail.test;,TUNIS,Tunisie,+216 71 200 300\n"
)

func (w *world) holders(names ...string) (ids []registry.ContactID) {
	for _, name := range names {
		ids = append(ids, w.domain(registry.DomainName(name+".example")).Registrant)
	}
	return ids
}

func TestHoldersThatAreReadAlikeAreOneContact(t *testing.T) {
	for _, w := range []*world{worldOfAcme(t, false), followerOfAcme(t)} {
		for _, created := range []string{"1", "0"} {
			s := w.takeAsForecast(domainRows(t, phoneHead+spelledRows), migration.Options{})
			want(t, created+" 0 0", s.Contacts.Created, s.Contacts.Corrected, s.Domains.Corrected)
		}
		before := w.holders("a", "b", "c")
		want(t, "true", before[0] == before[1] && before[1] == before[2])
		s := w.take(domainRows(t, phoneHead+strings.ReplaceAll(spelledRows, "300", "301")), migration.Options{})
		want(t, "0 1 +216.71200301", s.Contacts.Created, s.Domains.Corrected+s.Contacts.Corrected, w.contact(before[0]).Voice.Number)
	}
}

func TestEqualRowsOfOneIDAreOneContactAndEachLossIsReported(t *testing.T) {
	rows := "registrant," + phoneHead + "ada,a.example,2029-06-01,Ada,ada@mail.test,Tunis,TN,ask Bo\nada,b.example,2029-06-01,Ada,ada@mail.test,Tunis,TN,none\n"
	s := worldOfAcme(t, false).take(domainRows(t, rows), migration.Options{}, `without the number "ask Bo"`, `without the number "none"`)
	want(t, "1 2", s.Contacts.Created, s.Misfits)
}

// The ids are those that release 0.8.0 gave to these rows.
func TestRepeatingAnImportWithAContactForEachSpellingChangesNoHolder(t *testing.T) {
	const (
		earlierIDs = "[hadtpuhpicq5cy6k hth5uly6tikstpdp]"
		first      = "a.example,2029-06-01,Ada,ada@mail.test,Tunis,TN,71 200 300"
		second     = "b.example,2029-06-01,Ada,ada@mail.test,Tunis,TN,71200300"
	)
	ids := strings.Fields(strings.Trim(earlierIDs, "[]"))
	for _, w := range []*world{worldOfAcme(t, false), followerOfAcme(t)} {
		w.take(domainRows(t, "registrant,"+phoneHead+ids[0]+","+first+"\n"+ids[1]+","+second+"\n"), migration.Options{})
		s := w.takeAsForecast(domainRows(t, phoneHead+first+"\n"+second+"\nc.example,2029-06-01,Ada,ada@mail.test,Tunis,TN,+21671200300\n"), migration.Options{})
		want(t, "0 0 0 "+earlierIDs, s.Contacts.Created, s.Contacts.Corrected, s.Domains.Corrected, w.holders("a", "b"))
		wantAll(t, earlierIDs, string(w.holders("c")[0]))
	}
}

func TestAHeldNameKeepsItsRowsServersAndDisagreementsAreListed(t *testing.T) {
	rows := "name,expires_at,statuses,name_servers,ds\nsame.example,2029-06-01,,NS2.a.test;ns1.a.test,\nother.example,2029-06-01,,ns.old.test,7 13 2 " +
		hexDigest("AB") + "\nblank.example,2029-06-01,,-,\nabsent.example,2029-06-01,,ns.old.test,\nheld.example,2029-06-01,serverHold,ns.held.example,\n"
	records := "same NS ns1.a.test.\nsame NS ns2.a.test.\nother NS ns.new.test.\nblank NS ns.new.test.\nns.held A 192.0.2.1\n"
	for _, w := range []*world{worldOfAcme(t, false), worldOfAcme(t, true), followerOfAcme(t)} {
		_, report, err := w.try(sheetOf(t, rows, records), migration.Options{DryRun: true})
		require(t, err)
		wantAll(t, report, "other.example\tits row has the name servers ns.old.test, and the zone file has ns.new.test",
			"other.example\tits row has the DS records 7 13 2 AB", "absent.example\tits row has the name servers ns.old.test, and the zone file has none")
		want(t, "3", strings.Count(report, "the zone file counts"))
		w.take(sheetOf(t, rows, records), migration.Options{})
		want(t, "blank NS ns.new.test, other NS ns.new.test, same NS ns1.a.test, same NS ns2.a.test", w.published())
		held := w.domain("held.example")
		want(t, "[ns.held.example] []", held.NameServerNames(), w.domain("absent.example").NameServerNames())
		wantAll(t, fmt.Sprint(w.addresses("ns.held.example"), held.HostAttributes), "192.0.2.1")
	}
}

func TestWWWAndTheNamesOfMonthsNeedNoMap(t *testing.T) {
	w := liveWithTwoLevels(t)
	source := domainRows(t, "name,expires_at\nWWW.shop.example,1er août 2029\nshop.example,1er août 2029\nwww.co.example,2 de enero de 2030\n"+
		"www.bank.co.example,3 listopada 2029\n")
	w.take(source, migration.Options{}, "its word is no month or could be several")
	want(t, "2029-08-01 00:00:00 2030-01-02 00:00:00", w.domain("shop.example").ExpiresAt, w.domain("www.co.example").ExpiresAt)
	source.Country = "HR"
	w.take(source, migration.Options{})
	want(t, "2029-10-03 00:00:00", w.domain("bank.co.example").ExpiresAt)
	w.take(withMap(t, source, "language = 'pl'"), migration.Options{})
	want(t, "2029-11-03 00:00:00", w.domain("bank.co.example").ExpiresAt)
}

func TestOneLineServesAllCapitalsOfARegistrar(t *testing.T) {
	w := newWorld(t, date("2027-03-01"))
	w.enable("acme", "bravo", "NetOne")
	const lines = "[registrar_ids]\n'Carthage Net' = 'bravo'\n'Net One' = 'bravo'\nTwin = 'acme'\nTWIN = 'bravo'\n"
	rows := "name,expires_at,sponsor\n"
	names := []string{"CARTHAGE NET", "CarthageNet", "ACME", "NetOne", "TWIN", "twin"}
	for i, name := range names {
		rows += fmt.Sprintf("name%d.example,2029-06-01,%s\n", i, name)
	}
	w.take(withMap(t, domainRows(t, rows), lines), migration.Options{})
	var sponsors []registry.RegistrarID
	for i := range names {
		sponsors = append(sponsors, w.domain(registry.DomainName(fmt.Sprintf("name%d.example", i))).Sponsor)
	}
	want(t, "[bravo bravo acme NetOne bravo twin]", sponsors)
}

func TestAPostalCodeThatWasSavedAsANumberNeedsADecision(t *testing.T) {
	w := worldOfAcme(t, false)
	source := domainRows(t, "registrant_postal_code,"+sheetHead+"1002.0,one.example,2029-06-01,Ada,ada@mail.test,Tunis,TN\n")
	s := w.take(source, migration.Options{}, "check that it had no zero in front")
	want(t, "1002 1", w.contact(w.holders("one")[0]).Postal[0].PostalCode, s.Losses["postal"])
}
