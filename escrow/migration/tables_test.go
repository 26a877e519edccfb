package migration_test

import (
	"fmt"
	"strings"
	"testing"

	"cadastre/escrow/migration"
)

const (
	domainHeadings  = "name,sponsor,expires_at,registrant,name_servers,statuses\n"
	contactHeadings = "id,sponsor,email,name_int,city_int,country_code_int\n"
)

// padded returns a table whose rows have their last, empty cells filled in.
func padded(headings, rows string) string {
	text, separator := headings, headings[strings.IndexAny(headings, ",;"):][:1]
	for row := range strings.Lines(rows) {
		text += strings.TrimSuffix(row, "\n") + strings.Repeat(separator, max(0, strings.Count(headings, separator)-strings.Count(row, separator))) + "\n"
	}
	return text
}

func tables(t *testing.T, domains, contacts, hosts string) *migration.Tables {
	return &migration.Tables{
		Domains: writeFile(t, "domains.csv", padded(domainHeadings, domains)), Contacts: writeFile(t, "contacts.csv", padded(contactHeadings, contacts)),
		Hosts: writeFile(t, "hosts.csv", padded("name,sponsor,addresses\n", hosts)),
	}
}

func TestTablesInTheWordsOfAnotherRegistry(t *testing.T) {
	w := newWorld(t, date("2027-03-01"))
	source := &migration.Tables{
		Domains: writeFile(t, "d.csv", "\ufeffExport of 1 March\r\n\r\nDomain;Sponsor;Reg. Date;expires_at;Registrant;NS1;NS2;State;grace;ds;Remark\r\n"+
			"Grün.Example.;17;01.02.2003 12:30;2028-02-01 11:30:00+00;5;NS1.provider.test;ns2.provider.test;\"blocked, client transfer prohibited\";"+
			"auto-renew until 2027-03-18;7 13 2 "+strings.Repeat("ab", 32)+";VIP\r\n;;;\r\nwww.example;17;NULL;1.7.2027;5;;;active;;;\r\n"),
		Contacts:   writeFile(t, "c.csv", "id\tsponsor\tfax\temail\tname_int\taddress_int\tvoice\n5\t17\t\ta@b.test\t\"Jürgen\nGroß\"\tWeg 1, Köln, 50667, DE\t+49 (0)221 12-34\n"),
		Registrars: writeFile(t, "r.csv", "id,name,iana_id\n17,\"Acme, Inc.\",99\n"),
		Map: writeFile(t, "map.toml", "accept = ['contact_id']\nignore = ['Remark']\ncreated_at = 'Reg. Date'\ndate_format = 'DD.MM.YYYY'\ntime_zone = 'Europe/Berlin'\n[domains]\nname = 'Domain'\n"+
			"name_servers = ['NS1', 'NS2']\nstatuses = 'State'\n[status_names]\nblocked = 'serverHold'\n[registrar_ids]\n17 = 'acme'\n"),
	}
	w.take(source, migration.Options{}, "d.csv:6\tdomain www.example\ttaken over although the label is reserved", "contact 5\tits id is I")
	d := w.domain("xn--grn-ioa.example")
	want(t, "acme 2003-02-01 11:30:00 2028-02-01 11:30:00 [ns1.provider.test ns2.provider.test] [clientTransferProhibited serverHold] [{autoRenewPeriod 2027-03-18 00:00:00}] de 1",
		d.Sponsor, d.CreatedAt, d.ExpiresAt, d.NameServers, d.Statuses, d.RGPPeriods(w.now()), d.IDN.Table, len(d.DS))
	c := w.contact(d.Registrant)
	want(t, "[{loc Jürgen Groß  [Weg 1] Köln  50667 DE}] +49.2211234 2027-06-30 22:00:00", c.Postal, c.Voice.Number, w.domain("www.example").ExpiresAt)
	s := w.take(source, migration.Options{})
	want(t, "{2 0 2 0 0} {1 0 1 0 0}", s.Domains, s.Contacts)
	for text, words := range map[string]string{"no such fact": "born = 'x'", "no such column": "roid = 'x'", "want the date alone": "date_format = 'DD.MM'"} {
		source := tables(t, "", "", "")
		source.Map = writeFile(t, "map.toml", words)
		_, _, err := w.try(source, migration.Options{})
		wantAll(t, fmt.Sprint(err), text)
	}
}

func TestCorrectedTablesAddWhatWasMissing(t *testing.T) {
	w := newWorld(t, date("2027-03-01"))
	const good = "a.example,acme,2028-01-01,holder,ns1.a.example ns2.a.example\n"
	w.take(tables(t, good+"twice.example,acme,2028-01-01\n"+"b.example,acme,01/02/2028\nc.example,acme,2028-01-01,,,parked\nd.example,acme,2028-01-01,,ns.b.test\u00a0none,pendingRenew\ne.other,acme,2028-01-01\ntwice.example,acme,2029-01-01\n",
		"holder,acme,,Jo,Town,US\n", "ns1.a.example,acme,192.0.2.300\n"), migration.Options{},
		"it is there twice", `domains.csv:4	domain b.example	expires_at is "01/02/2028"`, `a status is "parked"`, "without the status pendingRenew", "not directly below",
		"has an e-mail address", "without its registrant", `"192.0.2.300"`, "without its name server ns1.a.example", "it has no addresses here", "name server none,")
	w.take(tables(t, good+"b.example,acme,2028-02-01\nd.example,acme,2029-01-01\n", "holder,acme,a@b.test,Jo,Town,US\n", "ns1.a.example,acme,192.0.2.1\nns2.a.example,acme,192.0.2.2\n"),
		migration.Options{}, "d.example\tcorrected: expiry, name servers")
	want(t, "holder 2028 2029", w.domain("a.example").Registrant, w.domain("b.example").ExpiresAt.Year(), w.domain("d.example").ExpiresAt.Year())
	wantAll(t, w.zone(), "192.0.2.1", "192.0.2.2")
}

func TestWhatIsHereStaysItsOwners(t *testing.T) {
	w := newWorld(t, date("2027-03-01"))
	w.enable("local")
	for _, id := range []string{"Holder", "other"} {
		w.do("local", "contact_create", `"id": %q, "roid": "x", "email": "here@b.test", "postal": [{"type": "int", "name": "N", "city": "C", "country_code": "DE"}]`, id)
	}
	w.do("local", "domain_create", `"name": "ours.example", "roid": "x", "registrant": "holder"`)
	w.do("local", "host_create", `"name": "ns1.ours.example", "roid": "x", "addresses": ["wAACCg=="]`)
	before := w.objects()
	source := tables(t, "ours.example,acme,2028-01-01\na.example,acme,2028-01-01,holder,www.ours.example\nb.example,local,2028-01-01,other\n",
		"holder,acme,there@b.test,Jo,Town,US\n", "ns1.ours.example,acme,192.0.2.66\nwww.ours.example,acme,192.0.2.66\n")
	for _, dryRun := range []bool{true, false} {
		w.take(source, migration.Options{DryRun: dryRun}, "registered here as another object", "ns1.ours.example\tit is here already with other data",
			"www.ours.example\twithout its addresses", "without its registrant contact other", "holder\tits id is I")
	}
	wantAll(t, w.objects(), strings.Split(before, "\n")...)
	want(t, "there@b.test []", w.contact(w.domain("a.example").Registrant).Email, w.addresses("www.ours.example"), w.domain("b.example").Registrant)
	source.Registrars = writeFile(t, "r.csv", "id,iana_id\nlocal,7\n")
	_, _, err := w.try(source, migration.Options{})
	wantAll(t, fmt.Sprint(err), "IANA number 7 there and 100 here")
}

func TestCompareZone(t *testing.T) {
	zone := writeFile(t, "zone", "$TTL 60\n@ SOA old h 2027030101 1 1 1 1\n@ NS old\nold A 192.0.2.53\na NS ns.a\nns.a A 192.0.2.2\nheld NS ns.held\nlost NS ns.a\n"+
		"a DS 7 13 2 "+strings.Repeat("ab", 32)+"\nnews TXT hello\n")
	for _, hasAttributes := range []bool{false, true} {
		w := newWorldWith(t, date("2027-03-01"), hasAttributes)
		s := w.take(tables(t, "a.example,acme,2028-01-01,,ns.a.example\nheld.example,acme,2028-01-01,,ns.held.example,clientHold\nnew.example,acme,2028-01-01,,ns.a.example\n", "",
			"ns.a.example,acme,192.0.2.1\nns.held.example,acme,192.0.2.3\n"), migration.Options{Zone: zone},
			"ns.a.example A 192.0.2.2 is in the zone file", "ns.a.example A 192.0.2.1 is published here", "held.example NS ns.held.example is in", "lost.example NS",
			"new.example NS ns.a.example is published", "a.example DS 7 13 2 ABAB", "news.example TXT", "note\t-\t-\texample NS old.example")
		want(t, "example 2027030101 7", s.Zone.TLD, s.Zone.Serial, s.Zone.Differences)
	}
}

func TestWhatWouldHarmLaterIsKeptOut(t *testing.T) {
	w := newWorld(t, date("2027-03-01"))
	w.take(&migration.Tables{
		Domains: writeFile(t, "d.csv", "name;sponsor;expires_at;name_servers;ds;key;statuses;transfer;transfer_requested_at;transfer_act_at\n"+
			"a.example;acme;2028-01-01;ns.b.test;7 13 2 ABCD;;serverTransferProhibited;pending, acme to thief;2027-02-28;2027-03-02\n"+
			"b.example;acme;2028-01-01;ns.b.test;;257 3 1 AQ==;;;;\nc.example;acme;2028-01-01;ns.b.test;;257 3 1 AQI=;;;;\n"),
		Contacts: writeFile(t, "c.csv", "id,sponsor,email,name,city,country_code,postal_code,voice\nlong,acme,a@b.test,Jo,Town,US,12345678901234567,\n"+
			"wordy,acme,a@b.test,"+strings.Repeat("J", 256)+",Town,US,,\nlocal,acme,a@b.test,Jo,Town,US,,555 1234\n"),
	}, migration.Options{}, "without the DS record", "transfer is cancelled", "longer than 16", "longer than 255", `without the number "555 1234"`)
	w.enable("thief")
	w.pass(date("2027-03-05"))
	want(t, "acme []", w.domain("a.example").Sponsor, w.domain("a.example").DS)
	wantAll(t, w.zone(), "b.example.")
}
