package migration_test

import (
	"fmt"
	"testing"

	"cadastre/escrow/migration"
	"cadastre/registry"
	"cadastre/store"
)

func followerOfAcme(t testing.TB) *world {
	w := worldOfAcme(t, false)
	w.do("operator", "import_follow", `"tld": "example"`)
	return w
}

// takeAsForecast is take after a dry run, which must have the same findings and counts.
func (w *world) takeAsForecast(source migration.Source, options migration.Options, texts ...string) *migration.Summary {
	w.T.Helper()
	counts := func(s *migration.Summary) string {
		var deleted migration.Deleted
		if s.Following != nil {
			deleted = s.Following.Deleted
		}
		return fmt.Sprint(s.Misfits, s.Losses, s.Accepted, s.Domains, s.Hosts, s.Contacts, deleted)
	}
	dry := options
	dry.DryRun = true
	forecast := w.take(source, dry, texts...)
	summary := w.take(source, options, texts...)
	want(w.T, counts(summary), counts(forecast))
	return summary
}

func (w *world) hasDomain(name registry.DomainName) (has bool) {
	w.View(func(tx *store.ReadTx) { has = tx.HasDomain(name) })
	return has
}

func TestAZoneFileDeletesOnlyWhatZoneFilesBrought(t *testing.T) {
	w := followerOfAcme(t)
	const shop = "shop NS ns.held\nns.held A 192.0.2.1\n"
	w.takeAsForecast(zoneOf(t, "left NS ns.a.test.\n"), migration.Options{})
	source := domainRows(t, "name,expires_at,name_servers,statuses\nshop.example,2030-01-01,ns.held.example,\n"+
		"held.example,2030-01-01,ns2.held.example,clientHold\nbare.example,2030-01-01,,\nleft.example,2028-03-01,ns.a.test,\n")
	source.Hosts = writeFile(t, "hosts.csv", "name,addresses\nns.held.example,192.0.2.1\nns2.held.example,192.0.2.2\n")
	w.takeAsForecast(source, migration.Options{})
	s := w.takeAsForecast(zoneOf(t, shop+"brief NS ns.b.test.\n"), migration.Options{}, "left.example\tthe zone file no longer delegates it")
	want(t, "1", s.Following.Undelegated)
	s = w.takeAsForecast(zoneOf(t, shop), migration.Options{}, "brief.example\tdeleted")

	want(t, "1 1", s.Following.Deleted.Domains, s.Following.Deleted.Hosts)
	want(t, "true true false", w.hasDomain("left.example"), w.hasDomain("bare.example"), w.hasDomain("brief.example"))
	held := w.domain("held.example")
	want(t, "[clientHold] [ns2.held.example] [192.0.2.2]", held.Statuses, held.NameServers, w.addresses("ns2.held.example"))
	want(t, "ns.held A 192.0.2.1, shop NS ns.held", w.published())
	w.wantSound()
}

func TestBelowLevel9AZoneFileAsksBeforeItDeletesNamesOfASheet(t *testing.T) {
	w := followerOfAcme(t)
	w.take(sheetOf(t, sheetHead+"bare.example,2030-01-01,Ada,ada@mail.test,Oslo,NO\n", ""), migration.Options{})
	_, _, err := w.try(zoneOf(t, "shop NS ns.a.test.\n"), migration.Options{Level: registry.LevelSourceLimits - 1})
	wantAll(t, fmt.Sprint(err), "would delete 1 names of .example")
}

func TestAZoneFileLeavesAPendingTransfer(t *testing.T) {
	for _, w := range []*world{worldOfAcme(t, false), followerOfAcme(t)} {
		w.take(domainRows(t, "name,sponsor,expires_at,transfer,transfer_requested_at,transfer_act_at\n"+
			`shop.example,beta,2030-01-01,"pending, beta to gamma",2027-02-28,2027-03-04`), migration.Options{})
		w.take(zoneOf(t, "shop NS ns.a.test.\n"), migration.Options{})
		want(t, "true", w.domain("shop.example").Transfer.IsPending())
	}
}

func TestAHolderOrExpiryThatIsNotTakenIsALoss(t *testing.T) {
	w := worldOfAcme(t, false)
	w.setPolicy(func(p *registry.TLDPolicy) { p.RegistrantRequired = false })
	w.take(zoneOf(t, "busy NS ns.a.test.\ngone NS ns.a.test.\n"), migration.Options{})
	w.do("acme", "domain_update", `"name": "busy.example", "add_statuses": ["clientHold"]`)
	w.do("acme", "domain_delete", `"name": "gone.example"`)
	w.pass(date("2027-04-01"))
	const rest = ",2033-01-01,Ada,ada@mail.test,Oslo,NO\n"
	s := w.takeAsForecast(domainRows(t, sheetHead+"busy.example"+rest+"gone.example"+rest), migration.Options{},
		"busy.example\tit is here already with other data (expiry, registrant)", "gone.example\tit has been deleted here")
	want(t, "map[other_data:2]", s.Losses)
}

func TestAcceptingRecordsAcceptsNoLostGlue(t *testing.T) {
	w := followerOfAcme(t)
	w.setPolicy(func(p *registry.TLDPolicy) {
		p.Records = []registry.OwnRecord{{Name: "dns.nic.example", Type: "A", Data: "192.0.2.1"}}
	})
	const whole = "dns.nic A 192.0.2.1\nshop NS dns.nic\nblog NS ns.shop\nns.elsewhere.test. A 192.0.2.9\n"
	w.takeAsForecast(zoneOf(t, whole), migration.Options{})
	want(t, "false blog NS ns.shop, dns.nic A 192.0.2.1, shop NS dns.nic", w.hasDomain("nic.example"), w.published())

	const unserved = whole + "whois.nic CNAME dns.nic\n@ MX 10 mail.test.\n* A 192.0.2.7\n_tcp NS ns.a.test.\n"
	s := w.takeAsForecast(zoneOf(t, unserved), migration.Options{}, "[records]", "at and below nic.example into a zone")
	want(t, "map[records:4]", s.Losses)
	accepting := migration.Options{Accept: []string{"records", "addresses"}}
	w.takeAsForecast(zoneOf(t, unserved), accepting)
	s = w.takeAsForecast(zoneOf(t, unserved+"@ NS b.nic\nshop NS b.nic\nb.nic A 192.0.2.2\n"), accepting, "b.nic.example A 192.0.2.2")
	want(t, "1", s.Misfits)
}

func TestADryRunKnowsWhatWouldBeMissingAndWhatWouldStay(t *testing.T) {
	for _, w := range []*world{worldOfAcme(t, false), followerOfAcme(t)} {
		source := domainRows(t, "statuses,name_servers,"+sheetHead+
			"serverHold,ns.shop.example,shop.example,2030-01-01,Ada,ada@mail.test,Oslo,Nowhere\n")
		source.Hosts = writeFile(t, "hosts.csv", "name,addresses\nns.shop.example,192.0.2.300\n")
		w.takeAsForecast(source, migration.Options{}, "NOWHERE", "192.0.2.300", "[contacts]", "[name_servers]")
		w.takeAsForecast(zoneOf(t, "shop NS ns.a.test.\n"), migration.Options{}, "see: cadastre show shop.example")
	}
}

func followerWithTwoLevels(t testing.TB) *world {
	w := followerOfAcme(t)
	w.addTLD("co.example")
	w.do("operator", "import_follow", `"tld": "co.example"`)
	return w
}

const twoLevels = "shop NS ns.bank.co\nbank.co NS ns.shop\nns.bank.co A 192.0.2.1\nns.shop A 192.0.2.2\n"

func TestTwoLevelsFollowOneSheetInOneRun(t *testing.T) {
	w := followerWithTwoLevels(t)
	for _, holder := range []string{"Ada", "Bo"} {
		rest := ",2030-01-01," + holder + ",post@mail.test,Oslo,NO\n"
		s := w.takeAsForecast(sheetOf(t, sheetHead+"shop.example"+rest+"bank.co.example"+rest, twoLevels), migration.Options{})
		id := w.domain("bank.co.example").Registrant
		want(t, holder+" true 1", w.contact(id).Postal[0].Name, id == w.domain("shop.example").Registrant, s.Contacts.Created)
	}
	want(t, "[192.0.2.1] <nil>", w.addresses("ns.bank.co.example"), w.finish())
	w.wantSound()
}

func TestAZoneFileSpeaksOnlyForTheLevelsThatItHas(t *testing.T) {
	w := followerWithTwoLevels(t)
	inner := zoneOf(t, twoLevels)
	inner.TLD = "co.example"
	w.takeAsForecast(inner, migration.Options{}, "a run with --tld example")
	want(t, "false true", w.hasDomain("shop.example"), w.hasDomain("bank.co.example"))
	w.takeAsForecast(zoneOf(t, twoLevels), migration.Options{})
	w.takeAsForecast(zoneOf(t, "shop NS ns.bank.co\nns.bank.co A 192.0.2.1\nco NS a.nic.test.\n"), migration.Options{},
		"ns.shop.example A 192.0.2.2 is published here") // bank.co.example needs it
	want(t, "[ns.shop.example]", w.domain("bank.co.example").NameServers)
}

func TestThePolicyIsNotComparedWithTheDatesOfAZoneFile(t *testing.T) {
	w := followerOfAcme(t)
	for _, day := range []string{"2027-03-10", "2027-03-20"} {
		w.take(zoneOf(t, "shop NS ns.a.test.\nuntil-"+day+" NS ns.a.test.\n"), migration.Options{})
		w.pass(date(day))
	}
	s := w.take(domainRows(t, "name,roid,expires_at\nshop.example,D1-OLD,2030-01-01\n"), migration.Options{})
	want(t, "0", s.Following.PolicyDifferences)
}

func TestAcceptingRecordsSetsNoNameFree(t *testing.T) {
	w := followerOfAcme(t)
	source := zoneOf(t, "web A 192.0.2.7\nalias CNAME a.test.\n*.wild MX 1 a.test.\nwww CNAME a.test.\nwhois.nic CNAME a.test.\n")
	s := w.takeAsForecast(source, migration.Options{Accept: []string{"records"}}, "web.example is registered without it")
	want(t, "3 true true true", s.Domains.Created, w.hasDomain("web.example"), w.hasDomain("alias.example"), w.hasDomain("wild.example"))
}

func TestADryRunKeepsTheHostsOfAnotherFollowingTLD(t *testing.T) {
	w := followerWithTwoLevels(t)
	w.take(zoneOf(t, "one NS ns.a.test.\nshop.co NS ns.a.test.\n"), migration.Options{})
	s := w.takeAsForecast(zoneOf(t, "one NS ns.b.test.\nco NS a.nic.test.\n"), migration.Options{})
	want(t, "0", s.Following.Deleted.Hosts)
}
