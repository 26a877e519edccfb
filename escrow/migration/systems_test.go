package migration_test

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"cadastre/escrow/migration"
	"cadastre/registry"
)

// The tables in testdata/fred and testdata/namingo are what the queries of the manual wrote for
// small databases of made-up rows, on PostgreSQL and MariaDB.

const manual = "../../docs/migration/"

func exported(system, ending string) *migration.Tables {
	dir := "testdata/" + system + "/"
	return &migration.Tables{
		Domains: dir + "domains" + ending, Contacts: dir + "contacts" + ending, Hosts: dir + "hosts" + ending, Registrars: dir + "registrars" + ending,
		Map: manual + system + "/map.toml",
	}
}

func TestTablesOfFRED(t *testing.T) {
	w := newWorld(t, date("2027-03-01"))
	w.setPolicy(func(p *registry.TLDPolicy) { p.AutoRenew, p.ExpiryGraceDays, p.RedemptionDays = false, 30, 31 })
	w.addTLD("co.example")
	// The key is that of RFC 8080 section 6.1; ldns-key2ds computed its DS record for this name.
	zone := writeFile(t, "zone", "$TTL 60\n@ SOA a.nic.test. h 7 1 1 1 1\n@ NS a.nic.test.\nshop NS ns1.shop\nshop NS ns.hoster.test.\nns1.shop A 192.0.2.1\nns1.shop AAAA 2001:db8::1\n"+
		"shop DS 3613 15 2 084cae88f099f2b9d64302690df8f0fba3fcabeb00e4dd2cfe85630f9295530d\nblog NS ns1.shop\nblog NS ns2.shop\nshop.co NS ns1.shop\nshop.co NS ns.hoster.test.\n")
	s := w.take(exported("fred", ".csv"), migration.Options{Zone: zone, Accept: []string{"expired"}}, "court.example\tits term ended at 2025-04-30")
	want(t, "7 3 0", s.Domains.Created, s.Contacts.Created, s.Zone.Differences)
	shop, lapsed, holder, company := w.domain("shop.example"), w.domain("lapsed.example"), w.contact("HOLDER-1"), w.contact("COMPANY-1")
	want(t, "D0000000020-XX REG-ALFA 2028-04-30 22:00:00 [serverUpdateProhibited] 3", shop.ROID, shop.Sponsor, shop.ExpiresAt, shop.Statuses, len(shop.Contacts))
	want(t, "[{redemptionPeriod 2027-03-21 23:00:00}] [serverHold]", lapsed.RGPPeriods(w.now()), w.domain("held.example").Statuses)
	want(t, "[serverDeleteProhibited serverHold serverTransferProhibited]", w.domain("court.example").Statuses)
	want(t, "[{loc Držitel Jedna  [# 12, Krátká 2. patro] Plzeň  301 00 CZ}] &{false [addr.int addr.loc voice fax email]}", holder.Postal, holder.Disclose)
	want(t, `Firma "Gama" a.s. company:CZ:00000019`, company.Postal[0].Organization, company.Identity)
}

func TestTablesOfNamingo(t *testing.T) {
	w := newWorld(t, date("2027-03-01"))
	w.setPolicy(func(p *registry.TLDPolicy) { p.RedemptionDays, p.RestoreReportDays, p.TransferPendingDays = 30, 7, 5 })
	s := w.take(exported("namingo", ".tsv"), migration.Options{})
	want(t, "7 2 2", s.Domains.Created, s.Contacts.Created, s.Hosts.Created)
	shop, moving, holder, company := w.domain("shop.example"), w.domain("moving.example"), w.contact("holder-1"), w.contact("company-1")
	want(t, "D1-XX 2 3 [192.0.2.1 2001:db8::1]", shop.ROID, len(shop.DS), len(shop.Contacts), w.addresses("ns1.shop.example"))
	want(t, "[clientTransferProhibited serverHold] pending beta 2027-03-04 00:00:00", w.domain("held.example").Statuses, moving.Transfer.Status, moving.Transfer.Requester, moving.Transfer.ActAt)
	for name, period := range map[registry.DomainName]string{
		"new.example": "addPeriod 2027-03-05", "deleted.example": "redemptionPeriod 2027-03-22", "restored.example": "pendingRestore 2027-03-06", "gone.example": "pendingDelete 2027-03-04",
	} {
		want(t, "[{"+period+" 00:00:00}]", w.domain(name).RGPPeriods(w.now()))
	}
	want(t, `[Бічна 2\5] &{false [addr.int addr.loc voice]} person national:UA:1234567890`, holder.Postal[1].Street, holder.Disclose, holder.Kind, holder.Identity)
	want(t, `"Gamma" Ltd 2`, company.Postal[0].Organization, len(company.Postal[0].Street))
}

// TestQueriesNameTheTestedColumns notices a query that was changed without exporting again.
func TestQueriesNameTheTestedColumns(t *testing.T) {
	for _, table := range []string{"registrars", "contacts", "hosts", "domains"} {
		for file, query := range map[string]string{"fred/" + table + ".csv": "fred/export.sql", "namingo/" + table + ".tsv": "namingo/" + table + ".sql"} {
			headings, _, _ := strings.Cut(string(must(os.ReadFile("testdata/"+file))), "\n")
			inOrder := `(?s)\b` + strings.NewReplacer(",", `,.*\b`, "\t", `,.*\b`).Replace(headings) + `\s+FROM `
			if !regexp.MustCompile(inOrder).Match(must(os.ReadFile(manual + query))) {
				t.Errorf("%s does not select the columns of testdata/%s", query, file)
			}
		}
	}
}
