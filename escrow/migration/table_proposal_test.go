package migration_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"cadastre/escrow/migration"
)

// propose returns the map for a table of domains in a Norwegian registry, and gives it to the source.
func (w *world) propose(table string) (*migration.Tables, string) {
	w.T.Helper()
	source := domainRows(w.T, table)
	source.Country = "NO"
	_, _, err := w.try(source, migration.Options{DryRun: true})
	proposed, isProposed := errors.AsType[*migration.MapProposedError](err)
	if !isProposed {
		w.T.Fatalf("no map is proposed: %v", err)
	}
	source.Map = proposed.Map
	return source, contentOf(proposed.Map)
}

func TestAProposalFindsTheHeadingsBelowATitle(t *testing.T) {
	const table = "Domain,Owner,Expiry Date\nshop.example,Shop Ltd,2030-01-01\n"
	w := worldOfAcme(t, false)
	_, plain := w.propose(table)
	_, titled := w.propose("Register,,\nLast updated,2027-02-18,\n" + table)
	want(t, strings.TrimSpace(plain), titled)
	_, fullerRows := w.propose("Domain,,Expiry Date\nshop.example,paid,2030-01-01\n")
	wantAll(t, fullerRows, "\nname = \"Domain\"", `# ignore = [""]`)
}

func TestAProposalListsEveryColumnAndTrustsNoValues(t *testing.T) {
	table := "Domain,Name,sponsor,State,Fax,Department\n"
	for i := range 1200 {
		table += fmt.Sprintf("name%d.example,Office %[1]d,acme,CA,,\n", i)
	}
	_, text := worldOfAcme(t, false).propose(table + "last.example,Office,acme,DE,,Roads\n")
	wantAll(t, text, "\nname = \"Domain\"", "\nregistrant_name = \"Name\"", "\nsponsor = \"sponsor\"", "\n# registrant_country_code = \"State\"",
		`have no values: ["Fax"]`, `# ignore = ["State", "Department"]`, "\n# country_code = \"NO\"", "\n# expires_at = \"2028-03-01\"", "\n# email = ")
}

func TestAProposalTakesNoHeadingThatTheValuesContradict(t *testing.T) {
	_, text := worldOfAcme(t, false).propose("Web address,Registered to,Tel.,Date granted,Paid up to,Primary DNS,Mirror\n" +
		"shop.example,Bay 12 Trading Ltd,+47.22334455,2020-01-01,2030-01-01,ns.a.test,www.a.test\n")
	wantAll(t, text, "\n# name = \"Web address\"", "\nregistrant_name = \"Registered to\"", "\nregistrant_voice = \"Tel.\"",
		"\ncreated_at = \"Date granted\"", "\nexpires_at = \"Paid up to\"", "\nname_servers = \"Primary DNS\"", `# ignore = ["Web address", "Mirror"]`)
	want(t, "false false", strings.Contains(text, "No format"), strings.Contains(text, `name = "Mirror"`))
}

func TestAProposalHasTheFormatOfTheDates(t *testing.T) {
	w := worldOfAcme(t, false)
	for dates, lines := range map[string]string{
		"04-Mar-27 2029-01-01 never":    "\ndate_format = \"DD-MMM-YY\"",
		"04.03.27":                      "\ndate_format = \"DD.MM.YY\"",
		"4/3/2027 12/31/2027":           "\ndate_format = \"MM/DD/YYYY\"",
		"4/3/2027":                      "\n# date_format = \"DD/MM/YYYY\"\n# date_format = \"MM/DD/YYYY\"",
		"31/12/2027 12/31/2027":         "several ways",
		"31/12/2027 4/3/2027 04-Mar-27": "\ndate_format = [\"DD/MM/YYYY\", \"DD-MMM-YY\"]",
		"4/3/2027 04-Mar-27":            "several ways",
		"25.03.2030 26.03.2030.":        "\ndate_format = \"DD.MM.YYYY\"\n\n",
		"25.03.2030 soon-2030":          `No format reads dates such as "soon-2030"`,
		"4.xyz.2027":                    "No format was found",
		"04-févr.-27 4.mars.2027":       "\ndate_format = \"DD-MMM-YY\"\n\n",
	} {
		table := "Domain,Expiry\n"
		for _, day := range strings.Fields(dates) {
			table += "a.example," + day + "\n"
		}
		_, text := w.propose(table)
		wantAll(t, text, lines)
	}
}

func TestAProposalHasTheDefaultsAndWordsThatAreNeeded(t *testing.T) {
	w := worldOfAcme(t, false)
	source, text := w.propose("Domain,Owner,E-mail,Country,Expires,Status\n" +
		"one.example,Ada,ada@mail.test,Malawi,04-Mar-29,Active\ntwo.example,Bo,bo@mail.test,,05-Mar-29,On ice\nTotal,2,,,,\n")
	for _, needless := range []string{"\nname = \"unknown\"", "# email =", "# expires_at =", `"Active"`} {
		want(t, "false", strings.Contains(text, needless))
	}
	writeFile(t, source.Map, strings.Replace(text, `# "On ice" = "ok"`, `"On ice" = "serverHold"`, 1))
	w.take(source, migration.Options{})
	one, two := w.domain("one.example"), w.domain("two.example")
	first, second := w.contact(one.Registrant).Postal[0], w.contact(two.Registrant).Postal[0]
	want(t, "MW unknown NO [serverHold] 2029-03-04 00:00:00", first.CountryCode, first.City, second.CountryCode, two.Statuses, one.ExpiresAt)
}

func TestAProposalTakesNoNameServerForTheName(t *testing.T) {
	source := sheetOf(t, "Web address,Primary DNS\nshop.example,ns1.nic.example\n", "shop NS ns.a.test.\n")
	_, _, err := worldOfAcme(t, false).try(source, migration.Options{DryRun: true})
	proposed, isProposed := errors.AsType[*migration.MapProposedError](err)
	if !isProposed {
		t.Fatalf("no map is proposed: %v", err)
	}
	text := contentOf(proposed.Map)
	want(t, "true false", strings.Contains(text, `# name = "Web address"`), strings.Contains(text, `name = "Primary DNS"`))
}

func TestAProposalHasTheRegistrarsAndCountries(t *testing.T) {
	w := worldOfAcme(t, false)
	source, text := w.propose("Domain,Expires,Registrar,NS1,Owner,E-mail,City,Country\n" +
		"one.example,2029-06-01,SÖHNE & TÖCHTER,ns.a.test,Ada,ada@mail.test,Leeds,UK\n" +
		"two.example,2029-06-01,Bravo Hôsting BV,ns.b.test,Bo,bo@mail.test,Oslo,no\n" +
		"own.example,2029-06-01,acme,ns.b.test,Cy,cy@mail.test,Oslo,NO\n")
	wantAll(t, text, "\n\"SÖHNE & TÖCHTER\" = \"acme\"", "\n# \"Bravo Hôsting BV\" = \"bravo-hosting-bv\"", "[values.country_code]\n\"UK\" = \"GB\"\n\n")
	want(t, "false", strings.Contains(text, `"acme" =`))
	s := w.take(source, migration.Options{DryRun: true}, "for tables under [registrar_ids]")
	want(t, "1 3", s.Misfits, s.Domains.Created)
	_, _, err := w.try(source, migration.Options{})
	wantAll(t, fmt.Sprint(err), "nothing was imported")

	writeFile(t, source.Map, strings.Replace(text, `# "Bravo`, `"Bravo`, 1))
	w.take(source, migration.Options{})
	want(t, "acme bravo-hosting-bv", w.domain("one.example").Sponsor, w.domain("two.example").Sponsor)
}

func TestAProposalGivesNoTwoRegistrarsOneID(t *testing.T) {
	w := worldOfAcme(t, false)
	table := "Domain,Expires,Registrar\n"
	for i, name := range []string{"Internet Services Arnhem", "Internet Services Breda", "Дом Acme", "NetCarib", "netcarib"} {
		table += fmt.Sprintf("name%d.example,2029-06-01,%s\n", i, name)
	}
	source, text := w.propose(table)
	writeFile(t, source.Map, strings.ReplaceAll(text, "\n# \"", "\n\""))
	s := w.take(source, migration.Options{})
	isShared := w.domain("name3.example").Sponsor == w.domain("name4.example").Sponsor
	want(t, "4 true", s.Registrars.Created, isShared)
}

func TestAProposalKnowsAbbreviatedHeadings(t *testing.T) {
	_, text := worldOfAcme(t, false).propose("Domain,Company / Organisation,Tel. No.,Date Reg.,Renewal Due,Primary NS,Agent\n" +
		"one.example,Ada AS,22 00 00 00,2020-06-01,2029-06-01,ns.a.test,acme\n")
	wantAll(t, text, "\nregistrant_organization = ", "\nregistrant_voice = ", "\ncreated_at = ", "\nexpires_at = ", "\nname_servers = ", "\n# sponsor = ")
}

func TestAProposalSettlesNoStandInWhileAColumnIsOpen(t *testing.T) {
	w := worldOfAcme(t, false)
	for headings, lines := range map[string][]string{
		"Organisation,Contact person": {"\nregistrant_name = \"Contact person\"", "\ncity = \"unknown\""},
		"Fax,Contact person":          {"\n# registrant_name = \"Contact person\"", "\n# name = \"unknown\""},
		"Holder,Contact person":       {"\nregistrant_name = \"Holder\"", `# ignore = ["Contact person"]`},
		"Organisation,Osoba":          {"\n# name = \"unknown\"", "\n# city = \"unknown\"", "\n# country_code = \"NO\""},
	} {
		_, text := w.propose("Domain,Expires," + headings + "\none.example,2029-06-01,Farm Ltd,Jo\ntwo.example,2029-06-01,,Al\n")
		wantAll(t, text, lines...)
	}
}

func TestAProposalKnowsHeadingsInOtherLanguages(t *testing.T) {
	w := worldOfAcme(t, false)
	fields := strings.Fields("name registrant_name registrant_email registrant_voice registrant_street registrant_postal_code registrant_city " +
		"registrant_country_code created_at expires_at statuses sponsor name_servers")
	for _, headings := range []string{
		"Nom de domaine;Titulaire;Courriel;Téléphone;Adresse;Code postal;Ville;Pays;Date de création;Date d’échéance;" +
			"État;Bureau d'enregistrement;Serveur DNS 1",
		"Dominio;Nombre del titular;Correo electrónico;Teléfono;Dirección;C.P.;Ciudad;País;Fecha de alta;Vencimiento;Estado;Registrador;DNS primario",
		"Domínio;Titular;E-mail;Telefone;Morada;Código postal;Localidade;País;Data de registo;Data de expiração;Situação;Registador;Servidores de nomes",
		"Domainname;Inhaber;E-Mail-Adresse;Telefon;Straße;PLZ;Ort;Land;Registriert am;Ablaufdatum;Status;Registrar;Nameserver",
		"Domeinnaam;Houder;E-mail;Telefoon;Straat;Postcode;Woonplaats;Land;Registratiedatum;Vervaldatum;Status;Registrar;Naamserver 1",
	} {
		_, text := w.propose(headings + "\none.example;Ada;ada@mail.test;22 00 00 00;Vei 1;0150;Oslo;Norvège;1 mai 2020;1 mai 2029;ok;ACME;ns.a.test\n")
		for i, heading := range strings.Split(headings, ";") {
			wantAll(t, text, fmt.Sprintf("\n%s = %q", fields[i], heading))
		}
		want(t, "1", strings.Count(text, "\n["))
	}
}
