package migration_test

import (
	"fmt"
	"strings"
	"testing"

	"cadastre/escrow/migration"
	"cadastre/query/check"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

func domainTable(t *testing.T, text string) *migration.Tables {
	return &migration.Tables{Domains: writeFile(t, "domains.csv", text)}
}

func withMap(t *testing.T, source *migration.Tables, text string) *migration.Tables {
	mapped := *source
	mapped.Map = writeFile(t, "map.toml", text)
	return &mapped
}

// wantConsistent runs the checks of `cadastre check` but that of zones, which nobody publishes here.
func (w *world) wantConsistent() {
	w.T.Helper()
	w.View(func(tx *store.ReadTx) {
		must(0, check.Run(w.T.Context(), tx, check.Options{Skip: []check.Part{check.PartZones}}, func(p check.Problem) { w.T.Error(p.String()) }))
	})
}

func TestUnknownColumnsStopTheImportUntilTheMapNamesThem(t *testing.T) {
	w := newWorld(t, date("2027-03-01"))
	source := domainTable(t, "name,sponsor,expires_at,name_servers,status,ds_records,empty\nsigned.example,acme,2028-01-01,ns.b.test,ok,7 13 2 "+strings.Repeat("AB", 32)+",\n"+
		"held.example,acme,2028-01-01,ns.b.test,serverHold,,\n")
	_, _, err := w.try(source, migration.Options{})
	wantAll(t, fmt.Sprint(err), "nothing was imported", `"status"`, `"ds_records"`)
	want(t, "0 false", w.calls, strings.Contains(err.Error(), `"empty"`))

	w.take(withMap(t, source, "ignore = ['status', 'ds_records']"), migration.Options{})
	wantAll(t, w.zone(), "held.example.")
	right := withMap(t, source, "[domains]\nstatuses = 'status'\nds = 'ds_records'")
	for _, dryRun := range []bool{true, false} {
		s := w.take(right, migration.Options{DryRun: dryRun}, "held.example\tcorrected: statuses and periods", "signed.example\tcorrected: DNSSEC data")
		want(t, "{2 0 0 0 2}", s.Domains)
	}
	want(t, "false true", strings.Contains(w.zone(), "held.example."), strings.Contains(w.zone(), "ABABAB"))

	calls := w.calls // a file without these columns says nothing about them
	s := w.take(withMap(t, source, "ignore = ['status', 'ds_records']"), migration.Options{})
	want(t, fmt.Sprint("{2 0 2 0 0} ", calls), s.Domains, w.calls)
}

func TestCorrectedFilesGiveWhatTheRightOnesWould(t *testing.T) {
	files := func(domains, contacts, hosts, registrars string) *migration.Tables {
		return &migration.Tables{
			Domains:    writeFile(t, "d.csv", "name,roid,sponsor,created_at,expires_at,registrant,contact_tech,name_servers,statuses,ttl_ns,phase_ends_at\n"+domains),
			Contacts:   writeFile(t, "c.csv", "id,roid,sponsor,created_at,email,name,city,country_code,voice,not_disclosed\n"+contacts),
			Hosts:      writeFile(t, "h.csv", "name,roid,sponsor,created_at,addresses\n"+hosts),
			Registrars: writeFile(t, "r.csv", "id,name\n"+registrars),
		}
	}
	wrong := files("a.example,A-X,acme,2020-01-02,2028-01-02,one,two,ns.a.example,clientHold,300,\nb.example,B-X,acme,2020-01-01,2028-01-01,one,,ns.a.example,pendingDelete,,2027-03-04\n"+
		"c.example,C-X,acme,2020-01-01,2028-01-01,one,,ns.a.example,,,\n",
		"one,C1-X,acme,2019-01-01,one@b.test,Jo,Tomn,US,+1.5551234,\ntwo,C2-X,acme,2019-01-01,two@b.test,Al,Town,US,,\n",
		"ns.a.example,H1-X,acme,2020-01-01,192.0.2.1\nns.b.test,H2-X,acme,2020-01-01,\n", "acme,Acne\nbeta,Beta\n")
	right := files("a.example,A-X,beta,2020-02-01,2028-02-01,two,,ns.a.example ns.b.test,,,\nb.example,B-X,acme,2020-01-01,2028-01-01,one,,ns.a.example,,,\n"+
		"c.example,C-X,acme,2020-01-01,2028-01-01,one,,ns.a.example,pendingDelete,,2027-03-04\n",
		"one,C1-X,acme,2019-01-01,one@b.test,Jo,Town,US,,voice\ntwo,C2-X,beta,2019-01-01,other@b.test,Al,Town,US,,\n",
		"ns.a.example,H1-X,beta,2020-01-01,192.0.2.2\nns.b.test,H2-X,beta,2020-01-01,\n", "acme,Acme\nbeta,Beta\n")
	w, direct := newWorld(t, date("2027-03-01")), newWorld(t, date("2027-03-01"))
	w.take(wrong, migration.Options{})
	direct.take(right, migration.Options{})
	for _, dryRun := range []bool{true, false} {
		s := w.take(right, migration.Options{DryRun: dryRun})
		want(t, "1 2 2 3", s.Registrars.Corrected, s.Contacts.Corrected, s.Hosts.Corrected, s.Domains.Corrected)
	}
	sameLines(t, "the objects", direct.objects(), w.objects())
	sameLines(t, "the zones", direct.zone(), w.zone())
	w.wantConsistent()
}

func TestObjectsWithoutROIDsAreCorrectedUnderTheirNames(t *testing.T) {
	w := newWorld(t, date("2027-03-01"))
	w.take(tables(t, "a.example,acme,2028-01-01,holder,,\n", "holder,acme,a@b.test,Jo,Town,US\n", ""), migration.Options{})
	roid := w.domain("a.example").ROID
	w.take(tables(t, "a.example,beta,2028-01-01,holder,,\n", "holder,beta,a@b.test,Jo,Town,US\n", ""), migration.Options{})
	want(t, "beta holder beta true", w.domain("a.example").Sponsor, w.domain("a.example").Registrant, w.contact("holder").Sponsor, w.domain("a.example").ROID == roid)

	w.take(tables(t, "b.example,gamma,2028-01-01,holder,,\n", "holder,gamma,stranger@b.test,Al,Town,US\n", ""), migration.Options{}, "holder\tits id is I")
	want(t, "a@b.test stranger@b.test", w.contact("holder").Email, w.contact(w.domain("b.example").Registrant).Email)

	w.take(domainTable(t, domainHeadings+"a.example,beta,2029-01-01,holder,,\n"), migration.Options{}, "without its registrant contact holder")
	want(t, "2029 holder", w.domain("a.example").ExpiresAt.Year(), w.domain("a.example").Registrant)
}

func TestACorrectionReportsTheROIDsThatItKeeps(t *testing.T) {
	w := newWorld(t, date("2027-03-01"))
	w.enable("acme")
	files := func(suffix string) *migration.Tables {
		return &migration.Tables{
			Domains: writeFile(t, "d.csv", "name,roid,sponsor,expires_at\na.example,D1-"+suffix+",acme,2030-01-01\n"),
			Hosts:   writeFile(t, "h.csv", "name,roid,sponsor,addresses\nns.a.example,H1-"+suffix+",acme,192.0.2.1\n"),
		}
	}
	w.take(files("OLD"), migration.Options{})
	s := w.take(files("NEW"), migration.Options{}, "it keeps the ROID D1-OLD", "it keeps the ROID H1-OLD")
	want(t, "map[roid:2]", s.Losses)
}

// The files of another TLD know the server under their own ROID, and without addresses.
func TestAHostThatOnlyGetsItsAddressesLosesNoROID(t *testing.T) {
	w := newWorld(t, date("2027-03-01"))
	w.enable("acme")
	hosts := func(row string) string { return writeFile(t, "h.csv", "name,roid,sponsor,addresses\n"+row+"\n") }
	w.take(&migration.Tables{Hosts: hosts("ns.a.example,H7-YY,acme,")}, migration.Options{})
	s := w.take(&migration.Tables{
		Domains: writeFile(t, "d.csv", "name,roid,sponsor,expires_at\na.example,D1-EX,acme,2030-01-01\n"),
		Hosts:   hosts("ns.a.example,H1-EX,acme,192.0.2.1"),
	}, migration.Options{}, "H7-YY of this name is here already")
	want(t, "map[]", s.Losses)
}

func TestWhatOthersHaveChangedOrLockedIsNotCorrected(t *testing.T) {
	w := newWorld(t, date("2027-03-01"))
	w.enable("acme")
	files := func(year int, city, address string) *migration.Tables {
		source := tables(t, "", "one,acme,a@b.test,Jo,"+city+",US\ntwo,acme,a@b.test,Jo,"+city+",US\n", "ns.free.example,acme,"+address+"\n")
		source.Domains = writeFile(t, "d.csv", fmt.Sprintf("name,sponsor,expires_at,registrant,name_servers,has_registry_lock\n"+
			"used.example,acme,%d-01-01,two,,\nlocked.example,acme,%[1]d-01-01,one,ns.free.example,true\nfree.example,acme,2028-01-01,two,,\n", year))
		return source
	}
	w.take(files(2028, "Town", "192.0.2.1"), migration.Options{})
	w.do("acme", "domain_update", `"name": "used.example", "add_statuses": ["clientHold"]`)
	w.do("acme", "contact_update", `"id": "two", "email": "new@b.test"`)
	before := w.objects()
	w.take(files(2028, "Town", "192.0.2.1"), migration.Options{})
	s := w.take(files(2029, "City", "192.0.2.2"), migration.Options{}, "used.example\tit is here already with other data (expiry), which stays: it has been changed here",
		"locked.example\tit is here already with other data (expiry), which stays: the name is under registry lock",
		"locked.example uses the contact and is locked", "locked.example uses the host and is locked", "contact two\tit is here already with other data (postal address)")
	want(t, "map[other_data:5]", s.Losses)
	sameLines(t, "the objects", before, w.objects())
}

func TestALaterCorrectionKeepsToTheApprovalRules(t *testing.T) {
	for _, test := range []struct {
		rule          registry.ApprovalGroup
		first, second string
	}{
		{registry.ApproveHold, "", "serverHold"},
		{registry.ApproveUnlock, "serverHold", "clientHold"},
	} {
		w := newWorld(t, date("2027-03-01"))
		w.enable("acme")
		files := func(statuses string) *migration.Tables {
			source := tables(t, "", "one,acme,a@b.test,Jo,Town,US\n", "")
			source.Domains = writeFile(t, "d.csv", "name,sponsor,expires_at,registrant,name_servers,statuses\n"+
				"shop.example,acme,2028-01-01,one,ns1.else.test;ns2.else.test,"+statuses+"\n")
			return source
		}
		w.take(files(test.first), migration.Options{})
		for _, name := range []string{"operator", "ann"} {
			w.do("operator", "person_set", `"name": %q, "roles": [2, 3, 4, 5]`, name)
		}
		w.do("operator", "approval_rules", `"groups": [%d]`, test.rule)
		w.pass(date("2027-03-05"))
		before := w.objects()
		w.take(files(test.second), migration.Options{}, "which stays: the correction needs a second person's approval")
		sameLines(t, "the objects", before, w.objects())
	}
}

func (w *world) renewalPrice(name registry.DomainName) (minor int64) {
	d := w.domain(name)
	w.View(func(tx *store.ReadTx) {
		prices := policy.PricesOf(tx, tx.TLDs()[0], d, tx.Now())
		minor = prices.RenewPrice(1).Minor()
	})
	return minor
}

func (w *world) listPremium(renewMinor int, labels ...string) {
	for _, label := range labels {
		w.do("operator", "premium_load", `"tld": "example", "names": [{"label": %q, "class": "A", "create_price_minor": 100000, "renew_price_minor": %d}]`, label, renewMinor)
	}
}

func TestPremiumNamesKeepTheirPrices(t *testing.T) {
	w := newWorld(t, date("2027-03-01"))
	w.listPremium(50000, "gold", "silver", "old")
	source := domainTable(t, "name,sponsor,expires_at\ngold.example,acme,2028-01-01\nplain.example,acme,2028-01-01\n")
	want(t, "map[premium:1]", w.take(source, migration.Options{}, "gold.example\tit renews at the usual price, although the list of premium names says 500.00 EUR").Losses)
	want(t, "7", w.renewalPrice("gold.example"))
	w.take(source, migration.Options{Premium: true}, "corrected: price class")
	w.take(source, migration.Options{})
	w.take(domainTable(t, "name,sponsor,expires_at,price_class\nsilver.example,acme,2028-01-01,A\nold.example,acme,2028-01-01,standard\nunlisted.example,acme,2028-01-01,A\n"),
		migration.Options{}, "unlisted.example\twithout its class A")
	prices := func(w *world) string {
		return fmt.Sprint(w.renewalPrice("gold.example"), w.renewalPrice("silver.example"), w.renewalPrice("old.example"), w.renewalPrice("plain.example"))
	}
	want(t, "50000 50000 7 7", prices(w))

	rebuilt := newWorld(t, w.now()) // its list has become dearer, and what was agreed to holds
	rebuilt.listPremium(90000, "gold", "silver", "old")
	rebuilt.take(deposits(w.depositNow()), migration.Options{})
	want(t, "50000 50000 7 7", prices(rebuilt))
}

func TestStaffGiveAnImportedNameItsClass(t *testing.T) {
	w := newWorld(t, date("2027-03-01"))
	w.listPremium(50000, "gold")
	w.take(domainTable(t, "name,sponsor,expires_at\ngold.example,acme,2028-01-01\n"), migration.Options{Accept: []string{"premium"}})
	set := func(who, class string) string {
		c := command("operator", "domain_server_set", `"name": "gold.example", "price_class": %q`, class)
		c.Actor.Id = who
		return fmt.Sprint(registry.Code(w.Apply(c)[0].GetCode()), " ", w.renewalPrice("gold.example"))
	}
	w.do("operator", "person_set", `"name": "sam", "roles": [%d]`, registry.SupportRole)
	w.do("operator", "person_set", `"name": "pat", "roles": [%d, %d]`, registry.SupportRole, registry.PolicyRole)
	want(t, fmt.Sprint(registry.CodeAuthorization, " 7"), set("sam", "A"))
	want(t, fmt.Sprint(registry.CodeParameterPolicy, " 7"), set("pat", "B"))
	want(t, fmt.Sprint(registry.CodeOK, " 50000"), set("pat", "A"))
	w.listPremium(90000, "gold")
	want(t, "50000", w.renewalPrice("gold.example"))
	want(t, fmt.Sprint(registry.CodeOK, " 7"), set("pat", ""))
}

func TestMalformedValuesLeaveALiveDelegationAlone(t *testing.T) {
	file := func(servers string, octets int) *migration.Tables {
		return domainTable(t, "name,sponsor,expires_at,name_servers,ds\na.example,acme,2030-01-01,"+servers+",7 13 2 "+strings.Repeat("AB", octets)+"\n")
	}
	w := newWorld(t, date("2027-03-01"))
	w.take(file("ns1.b.test ns2.b.test", 32), migration.Options{})
	w.take(file("ns1.b.test/ns2.b.test", 31), migration.Options{}, "[name_servers]", "[ds]", "cannot all be taken: DNSSEC data [other_data]")
	want(t, "[ns1.b.test ns2.b.test] 1", w.domain("a.example").NameServers, len(w.domain("a.example").DS))
}
