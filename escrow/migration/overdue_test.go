package migration_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"cadastre/escrow/migration"
	"cadastre/registry"
	"cadastre/store"
)

const overdueNames = `name,sponsor,expires_at,name_servers,statuses,has_registry_lock,deletion_phase,phase_ends_at,expiry_grace_ends_at
paid.example,acme,2028-01-01,ns.b.test,,,,,
ministry.example,acme,2020-01-01,ns.b.test,,true,,,
disputed.example,acme,2026-06-01,ns.b.test,serverDeleteProhibited,,,,
late.example,acme,2026-01-01,ns.b.test,,,,,2026-02-01
asked.example,acme,2026-01-01,ns.b.test,pendingCreate,,,,
restoring.example,acme,2026-01-01,ns.b.test,pendingDelete,,pendingRestore,2026-02-01,
redeemable.example,acme,2026-01-01,ns.b.test,pendingDelete,,redemption,2026-02-01,
leaving.example,acme,2026-01-01,ns.b.test,pendingDelete,,pendingDelete,2026-02-01,
`

func (w *world) countDomains() (n int) {
	w.View(func(tx *store.ReadTx) { tx.EachDomain(func(*registry.Domain) bool { n++; return true }) })
	return n
}

func TestNoNameLeavesTheZoneOrIsPurgedByBeingImported(t *testing.T) {
	for _, days := range []uint32{0, 30} {
		w := newWorld(t, date("2027-03-01"))
		w.enable("acme")
		w.setPolicy(func(p *registry.TLDPolicy) {
			p.AutoRenew, p.ExpiryGraceDays, p.RedemptionDays, p.PendingDeleteDays = false, days, days, days
		})
		zone := "$TTL 60\n@ SOA a h 5 1 1 1 1\n"
		for _, label := range []string{"paid", "ministry", "disputed", "late", "restoring"} {
			zone += label + " NS ns.b.test.\n"
		}
		source, until := domainTable(t, overdueNames), w.now().AddDate(0, 0, max(7, int(days)))
		for _, dryRun := range []bool{true, false} {
			s := w.take(source, migration.Options{DryRun: dryRun, Zone: writeFile(t, "zone", zone), Accept: []string{"expired"}}, "[expired]", "[overdue_deletion]",
				"ministry.example\tits term ended at 2020-01-01T00:00:00Z: unless it is renewed by "+until.Format(time.RFC3339))
			want(t, "3 {4 3 0 0 map[] map[]} 0", s.Misfits, s.Due, s.Zone.Differences)
			wantAll(t, s.Text(""), "4 leave the zone unless", "3 are purged later")
		}
		imported := w.zone()
		w.pass(w.now().Add(7*24*time.Hour - time.Second))
		sameLines(t, "the zones a week later", imported, w.zone())
		want(t, "8", w.countDomains())
		w.pass(until)
		want(t, "false true", strings.Contains(w.zone(), "disputed.example"), strings.Contains(w.zone(), "paid.example"))
	}
}

func TestAnOverdueTransferDoesNotPurgeAnExpiredName(t *testing.T) {
	for _, expiry := range []string{"2015-01-01", "2016-01-01", "2016-06-01"} { // years before the transfer, shortly before, and after it
		w := newWorld(t, date("2027-03-01"))
		w.setPolicy(func(p *registry.TLDPolicy) { p.AutoRenew, p.ExpiryGraceDays = false, 0 })
		source := domainTable(t, "name,sponsor,expires_at,name_servers,transfer,transfer_requested_at,transfer_act_at\n"+
			"a.example,acme,"+expiry+",ns.b.test,\"pending, acme to beta\",2016-01-01,2016-01-06\n")
		w.take(source, acceptingOverdue(), "unless it is renewed by 2027-03-08T00:00:00Z", "[overdue_transfer]")
		w.pass(date("2027-03-08").Add(-time.Second))
		wantAll(t, w.zone(), "a.example.")
		want(t, "beta 2027-03-08 00:00:00", w.domain("a.example").Sponsor, w.domain("a.example").NextDueAt())
		want(t, "map[]", w.take(source, migration.Options{}).Losses)
	}
}

func TestTheChargesOfOverdueNamesAreForetold(t *testing.T) {
	w := newWorld(t, date("2027-03-01"))
	w.enable("acme", "beta")
	w.listPremium(500, "gold")
	source := domainTable(t, "name,sponsor,expires_at,transfer,transfer_requested_at,transfer_act_at\nold.example,acme,2016-06-01,,,\ngold.example,acme,2027-02-01,,,\n"+
		"wanted.example,acme,2028-01-01,\"pending, acme to beta\",2027-02-01,2027-02-06\n")
	const charged = 11*7 + 500 // each June from 2016 to 2026, and one premium year
	s := w.take(source, migration.Options{DryRun: true, Premium: true}, "old.example\tits term ended at 2016-06-01T00:00:00Z: it is renewed at once until 2027-06-01T00:00:00Z, for which acme is charged 0.77 EUR",
		"[charged]", "[overdue_transfer]")
	want(t, fmt.Sprintf("3 {0 0 1 2 map[EUR:%d] map[]}", charged), s.Misfits, s.Due)
	s = w.take(withMap(t, source, "accept = ['charged']"), migration.Options{Premium: true, Accept: []string{"overdue_transfer"}}, "accepted\t")
	want(t, "0 map[charged:2 overdue_transfer:1]", s.Misfits, s.Accepted)
	w.pass(w.now().Add(time.Minute))
	deleted := w.do("acme", "domain_delete", `"name": "old.example"`)
	want(t, "-77 beta", deleted.GetChargedMinor(), w.domain("wanted.example").Sponsor) // all the grace periods began at the import
	want(t, "500", 10000000000-deleted.GetAccount().GetBalanceMinor())

	_, _, err := w.try(withMap(t, source, "accept = ['everything']"), migration.Options{})
	wantAll(t, fmt.Sprint(err), `no loss is called "everything"`, "host_sponsor")
}

func TestAWrongDateOfExpiryCanBeCorrected(t *testing.T) {
	w := newWorld(t, date("2027-03-01"))
	w.setPolicy(func(p *registry.TLDPolicy) { p.AutoRenew = false })
	wrong := domainTable(t, "name,sponsor,expires_at\na.example,acme,2027-01-06\n")
	w.take(wrong, acceptingOverdue(), "[expired]")
	w.pass(w.now().Add(time.Hour))
	want(t, "{1 0 1 0 0}", w.take(wrong, migration.Options{}, "unless it is renewed by 2027-03-08T00:00:00Z").Domains)
	w.take(domainTable(t, "name,sponsor,expires_at\na.example,acme,2027-06-01\n"), migration.Options{})
	want(t, "2027-06-01 00:00:00", w.domain("a.example").NextDueAt())
}

func TestAnOverdueDeadlineForVerificationGetsNewTime(t *testing.T) {
	w := newWorld(t, date("2027-03-01"))
	w.take(tables(t, "", "holder,acme,a@b.test,Jo,Town,US\n", ""), migration.Options{})
	result := w.do("operator", "object_import", `"objects": [{"kind": 1, "key": "a.example", "sponsor": "acme", "expires_at_ms": %d, "domain": {"registrant": "holder"},
		"deadline": {"fields": ["email"], "hold_at_ms": %d, "delete_at_ms": %d}}]`, date("2028-01-01").UnixMilli(), date("2027-01-01").UnixMilli(), date("2027-01-31").UnixMilli())
	wantAll(t, fmt.Sprint(result.GetErrors()), "unless its registrant is verified by 2027-03-08")
	w.pass(date("2027-03-07"))
	d := w.domain("a.example")
	want(t, "[] 2027-03-08 00:00:00 2027-04-07 00:00:00", d.Statuses, d.Verification.HoldAt, d.Verification.DeleteAt)
}

func TestNoChargeIsForetoldForANameThatItsTransferExtends(t *testing.T) {
	w := newWorld(t, date("2027-03-01"))
	w.enable("acme", "beta")
	source := domainTable(t, "name,sponsor,expires_at,transfer,transfer_requested_at,transfer_act_at\n"+
		"a.example,acme,2027-02-01,\"pending, acme to beta\",2027-01-01,2027-01-06\n")
	want(t, "map[overdue_transfer:1]", w.take(source, acceptingOverdue(), "[overdue_transfer]").Accepted)
	w.pass(w.now().Add(time.Minute))
	want(t, "beta 2028-02-01 00:00:00", w.domain("a.example").Sponsor, w.domain("a.example").ExpiresAt)
}
