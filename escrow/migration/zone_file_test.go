package migration_test

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"cadastre/escrow/migration"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/zone"
)

const zoneHead = "$ORIGIN example.\n@ SOA a.nic h.nic 7 2 3 4 5\n"

func zoneOf(t testing.TB, records string) *migration.ZoneFile {
	return &migration.ZoneFile{File: writeFile(t, "old.zone", zoneHead+records), Registrar: "acme", Years: 1}
}

func worldOfAcme(t testing.TB, hostAttributes bool) *world {
	w := newWorldWith(t, date("2027-03-01"), hostAttributes)
	w.enable("acme")
	return w
}

// published returns the sorted records below the apex, each as "label TYPE data".
func (w *world) published() string {
	var lines []string
	_ = w.EachPublished(w.T.Context(), "example", func(r *zone.Record) {
		if data := r.Data + string(r.Server); r.Owner != "example" {
			if len(r.DS.Digest) > 0 {
				data = fmt.Sprint(r.DS.KeyTag)
			}
			lines = append(lines, strings.ReplaceAll(fmt.Sprint(r.Owner, " ", r.TypeName(), " ", data), ".example", ""))
		}
	})
	slices.Sort(lines)
	return strings.Join(lines, ", ")
}

func hexDigest(pair string) string { return strings.Repeat(pair, 32) }

func TestAZoneFileAndTheSameTablesGiveTheSameZone(t *testing.T) {
	records := "one NS ns1.one\none NS ns.other.test.\ntwo NS ns1.one\nns1.one A 192.0.2.9\nns1.one A 192.0.2.9\none NS NS.other.test.\n" +
		"one DS 7 7 2 " + hexDigest("AB") + "\none DS 9 13 2 " + hexDigest("CD") + "\nns1.one AAAA 2001:db8::1\n" +
		"one RRSIG DS 13 2 600 20300101000000 20200101000000 1 example. AAAA\n"
	const wanted = "ns1.one A 192.0.2.9, ns1.one AAAA 2001:db8::1, one DS 7, one DS 9, one NS ns.other.test, one NS ns1.one, two NS ns1.one"
	for _, hostAttributes := range []bool{false, true} {
		w := worldOfAcme(t, hostAttributes)
		w.take(zoneOf(t, records), migration.Options{DryRun: true})
		want(t, "", w.published())
		s := w.take(zoneOf(t, records), migration.Options{})
		want(t, "2 11 7 2028-03-01 00:00:00", s.ZoneFile.Delegations, s.ZoneFile.Records, s.Zone.Serial, w.domain("one.example").ExpiresAt)
		want(t, wanted, w.published())
		sent := w.objectsSent
		w.pass(date("2027-03-05"))
		w.take(zoneOf(t, records), migration.Options{})
		want(t, "0 2028-03-01 00:00:00", w.objectsSent-sent, w.domain("one.example").ExpiresAt)

		w = worldOfAcme(t, hostAttributes)
		w.take(&migration.Tables{
			Registrar: "acme", Hosts: writeFile(t, "hosts.csv", "name,addresses\nns1.one.example,192.0.2.9;2001:db8::1\n"),
			Domains: writeFile(t, "domains.csv", "name,expires_at,name_servers,ds\none.example,2028-03-01,ns1.one.example;ns.other.test,7 7 2 "+hexDigest("AB")+";9 13 2 "+hexDigest("CD")+
				"\ntwo.example,2028-03-01,ns1.one.example,\n"),
		}, migration.Options{})
		want(t, wanted, w.published())
	}
}

func TestAHosterWithManyHostsArrivesWhole(t *testing.T) {
	records := "hoster NS ns0.hoster\n"
	for i := range 70 {
		records += fmt.Sprintf("ns%[1]d.hoster A 192.0.2.%[2]d\nc%[1]d NS ns%[1]d.hoster\n", i, i+1)
	}
	w := worldOfAcme(t, false)
	w.take(zoneOf(t, records), migration.Options{})
	want(t, "70 71", strings.Count(w.published(), " A "), strings.Count(w.published(), " NS "))
}

func TestWhatIsNoDelegationIsPublishedByThePolicyOrReported(t *testing.T) {
	const records = `@ NS a.nic
@ TXT "v=spf1 " "-all"
@ TXT forgotten
@ CAA 0 issue "ca.test"
@ A 192.0.2.80
a.nic A 192.0.2.1
www.nic A 192.0.2.80
_nicname._tcp SRV 0 0 43 whois.nic
parked A 198.51.100.7
www.parked A 198.51.100.7
hosted A 203.0.113.1
hoster A 198.51.100.7
www.hoster A 198.51.100.7
ns.hoster A 192.0.2.53
client NS ns.hoster
old.client A 192.0.2.54
deep.three NS ns.three
ns.three A 192.0.2.55
`
	for _, isDryRun := range []bool{true, false} {
		w := worldOfAcme(t, false)
		w.setPolicy(func(p *registry.TLDPolicy) {
			p.Parking.Addresses = []netip.Addr{netip.MustParseAddr("198.51.100.7")}
			p.Records = []registry.OwnRecord{{Name: "example", Type: "TXT", Data: "v=spf1 -all"}, {Name: "www.nic.example", Type: "A", Data: "192.0.2.80"}}
		})
		w.take(zoneOf(t, records+"bare DS 5 13 2 "+hexDigest("AB")+"\n"), migration.Options{DryRun: isDryRun}, "zone\t-\t-\texample TXT forgotten is in",
			"zone\t-\t-\texample CAA is in", "zone\t-\t-\texample A 192.0.2.80 is in", "_nicname._tcp.example SRV",
			"hosted.example A 203.0.113.1 is in", "bare.example DS 5", "deep.three.example\tit is not directly below a TLD of this registry: create three.example")
		w.View(func(tx *store.ReadTx) {
			want(t, fmt.Sprint(!isDryRun, !isDryRun, false, false, false), tx.HasDomain("parked.example"), tx.HasDomain("hoster.example"),
				tx.HasDomain("three.example"), tx.HasDomain("hosted.example"), tx.HasHost("hoster.example"))
		})
	}
}

func TestANameWithOnlyHostsStaysOutOfTheZone(t *testing.T) {
	for _, hostAttributes := range []bool{false, true} {
		w := worldOfAcme(t, hostAttributes)
		w.take(zoneOf(t, "blog NS ns.held\nns.held A 192.0.2.1\n"), migration.Options{}, "held.example\tthe zone file")
		want(t, "blog NS ns.held, ns.held A 192.0.2.1", w.published())
	}
}

func TestAPartOfAZoneTakesNoLiveDelegationAway(t *testing.T) {
	w := worldOfAcme(t, false)
	w.take(zoneOf(t, "hoster NS ns.hoster\nns.hoster A 192.0.2.1\nother NS ns.b.test.\n"), migration.Options{})
	w.take(zoneOf(t, "blog NS ns.hoster\nns.hoster A 192.0.2.1\n"), migration.Options{})
	want(t, "blog NS ns.hoster, hoster NS ns.hoster, ns.hoster A 192.0.2.1, other NS ns.b.test", w.published())
}

func TestAFollowingTLDEqualsItsZoneFile(t *testing.T) {
	for _, hostAttributes := range []bool{false, true} {
		w := worldOfAcme(t, hostAttributes)
		w.do("operator", "import_follow", `"tld": "example"`)
		w.take(zoneOf(t, "hoster NS ns.hoster\nns.hoster A 192.0.2.1\nother NS ns.b.test.\n"), migration.Options{})
		w.take(zoneOf(t, "blog NS ns.hoster\nns.hoster A 192.0.2.2\n"), migration.Options{})
		want(t, "blog NS ns.hoster, ns.hoster A 192.0.2.2", w.published())
	}
}

func TestAZoneFileTakesBackNoChangeOfARegistrar(t *testing.T) {
	w := worldOfAcme(t, false)
	w.setPolicy(func(p *registry.TLDPolicy) { p.RegistrantRequired = false })
	records := "shop NS ns.a.test.\nshop DS 7 13 2 " + hexDigest("AB") + "\n"
	w.take(zoneOf(t, records+"blog NS ns.typo.test.\n"), migration.Options{})
	w.do("acme", "domain_update", `"name": "shop.example", "remove_all_ds": true`)
	w.take(zoneOf(t, records+"blog NS ns.a.test.\n"), migration.Options{}, "note\t-\t-\tshop.example DS 7", "changed here since it was imported, and differs from the files in: DNSSEC data")
	want(t, "blog NS ns.a.test, shop NS ns.a.test", w.published())
}

func TestNamesOfTheOldZoneCommandAreCorrected(t *testing.T) {
	w := worldOfAcme(t, false)
	w.setPolicy(func(p *registry.TLDPolicy) { p.RegistrantRequired = false })
	w.do("operator", "host_import", `"registrar": "acme", "name": "ns.typo.test", "roid": "H1"`)
	w.do("operator", "domain_import", `"registrar": "acme", "name": "shop.example", "roid": "D1", "period_years": 1, "name_servers": ["ns.typo.test"]`)
	w.take(zoneOf(t, "shop NS ns.a.test.\n"), migration.Options{}, "corrected: name servers")
	w.take(&migration.Tables{Registrar: "acme", Domains: writeFile(t, "d.csv", "name,expires_at\nshop.example,2031-01-01\n")}, migration.Options{}, "corrected: expiry")
	want(t, "shop NS ns.a.test 2031-01-01 00:00:00", w.published(), w.domain("shop.example").ExpiresAt)
}

func TestAZoneFileIsChargedOnce(t *testing.T) {
	w, source := worldOfAcme(t, false), zoneOf(t, "one NS ns.a.test.\ntwo NS ns.a.test.\n")
	balance := func() (minor int64) {
		w.View(func(tx *store.ReadTx) { minor = tx.Balance("acme").Minor() })
		return minor
	}
	before := balance()
	source.Charged, source.Years = true, 3
	for _, isDryRun := range []bool{true, false, false} {
		w.take(source, migration.Options{DryRun: isDryRun})
	}
	want(t, "60", before-balance())
	w.do("acme", "domain_delete", `"name": "one.example"`)
	w.take(source, migration.Options{}, "has been deleted or renamed since")
	want(t, "30", before-balance())
	w.wantSound()
}

func TestAZoneFileThatCannotBeImported(t *testing.T) {
	w := worldOfAcme(t, false)
	for text, wanted := range map[string]string{
		"":                              "no records",
		"one.example. 1 IN NS a.net.\n": "say which TLD",
		"a. SOA b. c. 1 2 3 4 5\n":      "the file is of .a, which is no TLD",
		zoneHead + "b. NS a.net.\n":     "line 3: the name b does not lie in .example",
	} {
		_, _, err := w.try(&migration.ZoneFile{File: writeFile(t, "zone", text), Registrar: "acme", Years: 1}, migration.Options{})
		wantAll(t, fmt.Sprint(err), wanted)
	}
	source := zoneOf(t, "one NS ns.a.test.\n")
	source.Registrar, source.Years, source.Charged = "typo", 11, true
	_, _, err := w.try(source, migration.Options{Level: registry.LevelOneImport - 1})
	wantAll(t, fmt.Sprint(err), `there is no registrar "typo"`, "--period is 11", "--charged needs feature level 8")
}

// The parser runs ahead, and is either waiting or at a later mistake when the first one is found.
func TestALongZoneFileStopsAtItsFirstMistake(t *testing.T) {
	w := worldOfAcme(t, false)
	const good, foreign, unreadable = "one NS ns.a.test.\n", "b. NS a.net.\n", "two A x\n"
	for _, rest := range []string{foreign + strings.Repeat(good, 50_000), foreign + unreadable, unreadable + foreign} {
		_, _, err := w.try(zoneOf(t, strings.Repeat(good, 1999)+rest), migration.Options{})
		wantAll(t, fmt.Sprint(err), "line 2002:")
	}
	if w.published() != "" {
		t.Errorf("the files have published %s", w.published())
	}
}

func TestTheRegistrantOfAZoneFileIsAContactOfItsRegistrar(t *testing.T) {
	w, source := worldOfAcme(t, false), zoneOf(t, "one NS ns.a.test.\n")
	w.take(tables(t, "", "ours,acme,a@b.test,Jo,Town,US\ntheirs,beta,b@b.test,Al,Town,US\n", ""), migration.Options{})
	for _, source.Registrant = range []string{"typo", "theirs"} {
		want(t, "1", w.take(source, migration.Options{}, "acme has no such contact").Domains.Refused)
	}
	source.Registrant = "ours"
	w.take(source, migration.Options{})
	want(t, "ours", w.domain("one.example").Registrant)
}

func TestAnAcceptedLossIsNoDifferenceOfTheZones(t *testing.T) {
	w, source := worldOfAcme(t, false), zoneOf(t, "one NS ns.a.test.\none DS 7 13 2 ABCD\n")
	want(t, "2", w.take(source, migration.Options{Zone: source.File}, "[ds]", "one.example DS 7").Misfits)
	w.take(source, migration.Options{Zone: source.File, Accept: []string{"ds"}})
}

func TestACorrectedZoneFileDelegatesANameThatHadOnlyHosts(t *testing.T) {
	const hosts = "blog NS ns.held\nns.held A 192.0.2.1\n"
	w := worldOfAcme(t, true)
	w.take(zoneOf(t, hosts), migration.Options{}, "held.example\tthe zone file")
	w.take(zoneOf(t, hosts+"held NS ns.held\n"), migration.Options{})
	want(t, "blog NS ns.held, held NS ns.held, ns.held A 192.0.2.1", w.published())
}
