package migration_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"cadastre/escrow"
	"cadastre/escrow/migration"
	"cadastre/registry"
	"cadastre/store"
)

func domainRows(t testing.TB, text string) *migration.Tables {
	return &migration.Tables{Registrar: "acme", Domains: writeFile(t, "domains.csv", text)}
}

func TestTheComparisonReadsTheZoneAndNotTheFiles(t *testing.T) {
	w, options := worldOfAcme(t, false), migration.Options{Zone: zoneOf(t, "shop NS ns.a.test.\nblog NS ns.a.test.\n").File}
	const further, missing = "gone.example NS ns.a.test is published here", "blog.example NS ns.a.test is in the zone file"
	w.take(domainRows(t, "name,expires_at,name_servers,statuses\nshop.example,2028-01-01,ns.a.test,\nblog.example,2028-01-01,ns.a.test,serverHold\n"+
		"gone.example,2028-01-01,ns.a.test,\n"), options, further, missing)
	corrected := domainRows(t, "name,expires_at,name_servers\nshop.example,2028-01-01,ns.a.test\nblog.example,2028-01-01,ns.a.test\n")
	want(t, "2", w.take(corrected, options, further, missing).Misfits)
	want(t, "0", w.take(corrected, migration.Options{}).Misfits)
}

func TestMissingGlueIsReportedUntilItIsThere(t *testing.T) {
	w, source := worldOfAcme(t, false), domainRows(t, "name,expires_at,name_servers\nshop.example,2028-01-01,ns.shop.example\n")
	for _, isDryRun := range []bool{true, false, false} {
		want(t, "1", w.take(source, migration.Options{DryRun: isDryRun}, "host ns.shop.example\tit has no addresses here").Misfits)
	}
	w.take(&migration.Tables{Registrar: "acme", Hosts: writeFile(t, "hosts.csv", "name,addresses\nns.shop.example,192.0.2.1\n")}, migration.Options{})
	w.take(source, migration.Options{})
}

func TestWhatAnotherImportChangesMeanwhileIsADifference(t *testing.T) {
	w := worldOfAcme(t, false)
	w.afterWrite = func() {
		w.do("operator", "object_import", `"objects": [{"kind": %d, "key": "shop.example", "sponsor": "acme", "expires_at_ms": %d, "domain": {}}]`,
			registry.KindDomain, date("2035-01-01").UnixMilli())
	}
	s := w.take(domainRows(t, "name,expires_at\nshop.example,2028-01-01\n"), migration.Options{}, "has not made this as the files have it: expiry")
	want(t, "1", s.Misfits)
}

func TestAZoneThatIsBehindIsADifference(t *testing.T) {
	w := worldOfAcme(t, false)
	w.unpublished = "it is paused"
	want(t, "1", w.take(domainRows(t, "name,expires_at\nshop.example,2028-01-01\n"), migration.Options{}, "does not have all changes: it is paused").Misfits)
}

func TestNeitherOfTwoRowsIsTaken(t *testing.T) {
	w := worldOfAcme(t, false)
	w.take(domainRows(t, "name,expires_at\nshop.example,2021-01-01\nSHOP.example,2028-01-01\n"), migration.Options{}, "also in line 3, and neither is taken")
	w.View(func(tx *store.ReadTx) { want(t, "false", tx.HasDomain("shop.example")) })
}

func TestOnlyAFollowingNameTakesAPartOfItsDSRecords(t *testing.T) {
	for isFollowing, wanted := range map[bool]string{true: "shop DS 9, shop NS ns.a.test 0", false: "shop DS 7, shop NS ns.a.test 1"} {
		w, misfits := worldOfAcme(t, false), 0
		if isFollowing {
			w.do("operator", "import_follow", `"tld": "example"`)
		}
		for _, tag := range []int{7, 9} {
			s, _, err := w.try(domainRows(t, fmt.Sprintf("name,expires_at,name_servers,ds\nshop.example,2028-01-01,ns.a.test,%d 13 2 %s;1 8 2 ABCD\n", tag, hexDigest("AB"))),
				migration.Options{Accept: []string{"ds"}})
			misfits = must(s, err).Misfits
		}
		want(t, wanted, w.published(), misfits)
	}
}

func TestAPeriodWithoutAnEndBeginsWhenItIsFirstSeen(t *testing.T) {
	w, source := worldOfAcme(t, false), domainRows(t, "name,expires_at,updated_at,statuses\nshop.example,2028-01-01,2027-02-24,pendingDelete\n")
	for _, day := range []string{"2027-03-02", "2027-03-04"} {
		w.pass(date(day))
		w.take(source, migration.Options{})
		want(t, "2027-03-09 00:00:00", w.domain("shop.example").PhaseEndsAt)
	}
}

func TestMisfitsCountUntilACompleteSourceClearsThem(t *testing.T) {
	old := worldOfAcme(t, false)
	old.setPolicy(func(p *registry.TLDPolicy) { p.RegistrantRequired = false })
	old.do("acme", "domain_create", `"name": "shop.example", "roid": "x"`)
	old.pass(date("2027-03-02"))
	files := []string{old.deposit(escrow.Full, old.now())}
	for _, day := range []string{"2027-03-03", "2027-03-04"} {
		old.pass(date(day))
		files = append(files, old.deposit(escrow.Diff, old.now()))
	}
	w := newFollower(t, old.now())
	misfits := func() (n uint64) {
		w.View(func(tx *store.ReadTx) { n = tx.TLDs()[0].Following.Misfits })
		return n
	}
	damaged := strings.Replace(string(must(os.ReadFile(files[0]))), "exDate>2028", "exDate>x", 1)
	w.take(deposits(writeFile(t, "full.xml", damaged)), migration.Options{}, "expires_at is")
	for range 2 {
		w.take(deposits(files[1]), migration.Options{}, "still counts (1)", "import a full deposit")
		want(t, "1", misfits())
	}
	w.take(deposits(files[:2]...), migration.Options{Zone: zoneOf(t, "other NS ns.a.test.\n").File}, "other.example NS")
	w.take(deposits(files[2]), migration.Options{}) // each run compares the zone anew
	want(t, "0", misfits())
}
