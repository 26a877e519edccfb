package migration_test

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"cadastre/escrow"
	"cadastre/escrow/migration"
	"cadastre/query/disclose"
	"cadastre/registry"
	"cadastre/store"
)

func contactTable(t *testing.T, text string) *migration.Tables {
	return &migration.Tables{Contacts: writeFile(t, "contacts.csv", text)}
}

func (w *world) depositNow() string { return w.deposit(escrow.Full, time.Time{}) }

func (w *world) depositFindings() []escrow.Finding {
	f := must(os.Open(w.depositNow()))
	defer f.Close()
	return must(escrow.Verify(f, escrow.FileName{}, w.T.TempDir())).Findings
}

func TestWhatATableWithholdsIsNeverShown(t *testing.T) {
	for headings, cells := range map[string]string{"not_disclosed,disclosed": "voice;email;addr,name.int", "disclosed,not_disclosed": "name.int;voice,Voice;email;addr.int"} {
		w := newWorld(t, date("2027-03-01"))
		w.setPolicy(func(p *registry.TLDPolicy) { p.RDDS.Disclosed = []string{"id", "name", "street", "phone", "email"} })
		source := contactTable(t, "id,sponsor,name,street,city,country_code,voice,email,"+headings+"\nc-one,acme,Jo,1 Main Street,Oslo,NO,+47.22000000,jo@b.test,"+cells+"\n")
		source.Domains = writeFile(t, "d.csv", "name,sponsor,registrant,expires_at\nprivate.example,acme,c-one,2028-01-01\n")
		s := w.take(source, migration.Options{}, "what is withheld stays so")
		want(t, "map[disclosure:1]", s.Losses)
		w.View(func(tx *store.ReadTx) {
			shown, _ := disclose.ContactResult(tx, "c-one", disclose.Audience{})
			want(t, `Jo [] "" ""`, shown.Postal.Name, shown.Postal.Street, fmt.Sprintf("%q %q", shown.Voice.Number, shown.Email))
		})
	}
}

func TestOfTwoColumnsForOneValueNeitherWins(t *testing.T) {
	w := newWorld(t, date("2027-03-01"))
	s := w.take(contactTable(t, "id,sponsor,email,name,name_int,address,country_code,additional_email,primary_email\n"+
		"names,acme,a@b.test,Jo,Al,\"Town, US\",,,\ncountries,acme,a@b.test,Jo,,\"Town, US\",DE,,\nmails,acme,a@b.test,Jo,,\"Town, US\",,b@b.test,c@b.test\n"+
		"agreed,acme,a@b.test,Jo,Jo,\"Town, US\",us,,c@b.test\n"), migration.Options{}, `another column gives "Jo"`, `another column gives "US"`, `another column gives "b@b.test"`)
	want(t, "{4 1 0 3 0}", s.Contacts)
}

func TestTheImportNamesWhatDepositsWouldBeFaultedFor(t *testing.T) {
	w := newWorld(t, date("2027-03-01"))
	source := tables(t, "", "two,acme,\"a@b.test, b@b.test\",Jo,Town,US\nthree,acme,a@b.test;b@b.test;c@b.test,Jo,Town,US\n", "")
	source.Domains = writeFile(t, "d.csv", "name,sponsor,registrant,created_at,expires_at\nodd.example,acme,two,2065-01-01,2027-06-01\n")
	w.take(source, migration.Options{}, "odd.example\twithout its created_at, 2065-01-01T00:00:00Z, which lies in the future", `three	without the e-mail addresses "c@b.test"`)
	want(t, "a@b.test {b@b.test false}", w.contact("two").Email, w.contact("two").AdditionalEmail)
	w.enable("acme")
	w.do("operator", "registrar_update", `"id": "acme", "iana_id": 7`)
	want(t, "[]", w.depositFindings())

	source.Domains = writeFile(t, "d.csv", "name,sponsor,registrant,created_at,expires_at\nodd.example,acme,two,1975-01-01,2027-06-01\n")
	w.take(source, migration.Options{Accept: []string{"email"}}, "accepted\t")
	want(t, "1975", w.domain("odd.example").CreatedAt.Year())

	w.take(contactTable(t, contactHeadings+"mail,acme,none@,Jo,Town,US\nland,acme,a@b.test,Jo,Town,UK\n"), migration.Options{},
		"mail\t\"none@\" is no e-mail address", "land\t\"UK\" is no country")
	wantAll(t, fmt.Sprint(w.depositFindings()), "CONTACT_HAS_INVALID_EMAIL", "CONTACT_HAS_INVALID_CC")
}

func TestOldDataComeWithTheMapsStandIns(t *testing.T) {
	w := newWorld(t, date("2027-03-01"))
	source := contactTable(t, "id,sponsor,email,name,organization,city,country_code\nbare,acme,,,,,\nfirm,acme,a@b.test,,Firm AS,Oslo,NO\n")
	source.Domains = writeFile(t, "d.csv", "name,sponsor,registrant,expires_at\nstate.example,acme,bare,\nforever.example,acme,firm,9999-12-31\n")
	w.take(source, migration.Options{DryRun: true}, "email = '...' under [defaults]", "expires_at = '2030-01-01' under [defaults]")
	w.take(withMap(t, source, "[defaults]\nname = 'unknown'\ncity = 'n/a'\ncountry_code = 'no'\nemail = 'nobody@nic.test'\nexpires_at = '2030-01-01'"), migration.Options{},
		`bare	it has no city, and gets "n/a" from the map`, "it never expires")
	want(t, "[{int unknown  [] n/a   NO}] nobody@nic.test Firm AS", w.contact("bare").Postal, w.contact("bare").Email, w.contact("firm").Postal[0].Name)
	w.pass(date("2027-04-01"))
	want(t, "bare 2030 9000", w.domain("state.example").Registrant, w.domain("state.example").ExpiresAt.Year(), w.domain("forever.example").ExpiresAt.Year())
	w.wantConsistent()
	for text, words := range map[string]string{"there can be defaults for": "voice = 'x'", "want a date": "expires_at = 'never'"} {
		_, _, err := w.try(withMap(t, source, "[defaults]\n"+words), migration.Options{})
		wantAll(t, fmt.Sprint(err), text)
	}
}

func TestNumbersWithoutADotKeepTheirCountry(t *testing.T) {
	numbers := []string{"+47.22000000", "+1.2025550123", "+7.4951234567", "+420.222745111", "+44.2079460000", "+354.5782030", "+20.223456789", "+212.522123456", "+971.41234567"}
	rows := "id,sponsor,email,name,city,country_code,voice\nlocal,acme,a@b.test,Jo,Town,US,+022000000\n"
	for i, number := range numbers {
		rows += fmt.Sprintf("c-%d,acme,a@b.test,Jo,Town,US,%s\n", i, strings.ReplaceAll(number, ".", ""))
	}
	w := newWorld(t, date("2027-03-01"))
	want(t, "map[phone:1]", w.take(contactTable(t, rows), migration.Options{}, `local	without the number "+022000000"`).Losses)
	for i, number := range numbers {
		want(t, number, w.contact(registry.ContactID(fmt.Sprint("c-", i))).Voice.Number)
	}
}

func TestAHostOfAnotherRegistrarIsAFindingAndNoTransfer(t *testing.T) {
	w := newWorld(t, date("2027-03-01"))
	for _, dryRun := range []bool{true, false} {
		s := w.take(tables(t, "a.example,acme,2028-01-01,,ns1.a.example ns2.a.example,\n", "", "ns1.a.example,beta,192.0.2.1\nns2.a.example,acme,192.0.2.2\n"),
			migration.Options{DryRun: dryRun}, "hosts.csv:2\thost ns1.a.example\tits registrar is beta in the files, and here it is acme")
		want(t, "map[host_sponsor:1]", s.Losses)
	}
	w.View(func(tx *store.ReadTx) {
		host, _ := tx.Host("ns1.a.example")
		want(t, "acme true true", host.Sponsor, host.TransferredAt.IsZero(), host.UpdatedAt.IsZero())
	})
}
