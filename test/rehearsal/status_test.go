package rehearsal_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"cadastre/admin/calendar"
	"cadastre/admin/rehearsal"
	"cadastre/node"
	"cadastre/registry"
	"cadastre/store"
)

// importScript gives the contact jd1 of a new house registrar 100 names, from a zone file in dir.
func importScript(t *testing.T, dir string) string {
	zone, file := "example. 3600 IN SOA a.nic.example. h.nic.example. 1 1 1 1 1\n", filepath.Join(dir, "zone")
	for i := range 100 {
		zone += fmt.Sprintf("more-%02d.example. 3600 IN NS ns.other.invalid.\n", i)
	}
	must(t, os.WriteFile(file, []byte(zone), 0o600))
	return houseScript + "+0d import zone " + file + " --registrar nic --registrant jd1\n"
}

const houseScript = `+0d registrar create nic --house --name 'The Registry' --tld example
+0d house create contact jd1 --name 'Jane Doe' --city Berlin --cc DE --email jd@host.invalid
`

func TestStoryZoneGoesDark(t *testing.T) {
	t.Parallel()
	w, dir := newWorld(t, setup{leftMinor: 20000}), t.TempDir()
	script := importScript(t, dir) + "+0d tld apply -f p.toml\n+1d contact request-verification jd1 --fields name"
	report := w.rehearse(rehearsal.Job{Days: 20}, script, func(p *registry.TLDPolicy) {
		p.VerifyDeleteAfterDays, p.RedemptionDays, p.PendingDeleteDays = 16, 1, 1
	})
	requireFindings(t, report, "2027-03-16 names example", "2027-03-20 purge example")
	for _, f := range report.Findings {
		if !strings.Contains(f.Fix, "verified") || f.IsPresent || (f.Kind == calendar.KindNames && !strings.Contains(f.Text, "100 of its 120")) {
			t.Errorf("got %+v", f)
		}
	}
	if z := report.Zone("example"); z.Names[0] != 120 || z.NamesAtEnd() != 20 {
		t.Errorf("the names are %v", z.Names)
	}
	if files, _ := os.ReadDir(dir); len(files) != 1 {
		t.Errorf("the import has left %v", files)
	}
	if later := w.rehearse(rehearsal.Job{Days: 1}, "", nil).Findings; len(later) != 1 || !later[0].IsPresent {
		t.Errorf("five days after the loss: %+v", later)
	}
}

func TestStoryNamesWaitForASuspendedRegistrar(t *testing.T) {
	t.Parallel()
	noRenewal := func(p *registry.TLDPolicy) { p.AutoRenew, p.ExpiryGraceDays = false, 0 }
	report := newWorld(t, setup{names: 2, policy: noRenewal}).rehearse(rehearsal.Job{Days: 45}, "+1d registrar set acme --state suspended", nil)
	// The names expire on 11 March.
	requireFindings(t, report, "2027-04-10 status acme")
	if z := report.Zone("example"); z.NamesAtEnd() != 2 || !strings.Contains(report.Findings[0].Fix, "registrar move acme") {
		t.Errorf("the names are %v, and the findings %+v", z.Names, report.Findings)
	}
}

// TestFindingOfAMetric has a finding that the rehearsal's own code does not know.
func TestFindingOfAMetric(t *testing.T) {
	t.Parallel()
	const script = "+1d webhook add staff --url https://hooks.invalid/registry\n+3d outbox hold"
	report := newWorld(t, setup{}).rehearse(rehearsal.Job{Days: 6}, script, nil)
	requireFindings(t, report, "2027-03-04 status cluster")
	if len(report.Findings) != 1 || report.Findings[0].Alert != "CadastreOutboxHeld" {
		t.Errorf("got %+v", report.Findings)
	}
}

func TestStoryMissingStatementsAreNoFinding(t *testing.T) {
	t.Parallel()
	const settings = `number_prefix = "INV-"
seller = {name = "Registry", country = "NL", tax_number = "NL000099998B57", registration_number = "1"}
tax = {category = "S", rate = "21"}
bank_account = [{currency = "EUR", iban = "NL91 ABNA 0417 1643 00"}]
`
	file := filepath.Join(t.TempDir(), "settings")
	must(t, os.WriteFile(file, []byte(settings), 0o600))
	script := houseScript + "+0d billing settings -f " + file + `
+0d tld apply -f p.toml
+0d registrar move acme --to nic
+1d house update domain name-00.example --registrant jd1`
	report := newWorld(t, setup{names: 1}).rehearse(rehearsal.Job{Days: 35}, script, func(p *registry.TLDPolicy) {
		p.AutoRenew = false
		p.DirectEnabled = true
		p.DirectRenewPriceMinor = 1210
		p.ExpiryNoticeDays = []uint32{30, 7}
		p.ExpiryGraceDays = 5
	})
	// The name has no holder on its first day at the house registrar, and that is all.
	requireFindings(t, report, "2027-03-01 status cluster")
	for _, finding := range report.Findings {
		if finding.Alert != "CadastreNamesWithoutHolder" {
			t.Errorf("unexpected finding %+v", finding)
		}
	}
	// The name expires on 11 March, has five days of grace, and waits 14 more for a statement.
	requireEvents(t, report.Events, "2027-03-30 removal from the zone of name-00.example")
}

func TestStoryRenewalRate(t *testing.T) {
	t.Parallel()
	noRenewal := func(p *registry.TLDPolicy) { p.AutoRenew, p.RedemptionDays, p.PendingDeleteDays = false, 1, 1 }
	// Three standard deviations of 200 draws at 70% are 19 names.
	for percent, want := range map[int][2]int64{70: {121, 159}, 100: {200, 200}} {
		w := newWorld(t, setup{names: 200, leftMinor: 5000, policy: noRenewal})
		report := w.rehearse(rehearsal.Job{Days: 14, RenewalPercent: percent}, "", nil)
		z, account := report.Zone("example"), report.Account("acme", "EUR")
		if left := z.NamesAtEnd(); left < want[0] || left > want[1] || z.Renewed[10] != left || account.End().Minor() != 5000-left*1000 {
			t.Errorf("%d%%: %+v, %+v, %+v", percent, z, account, report.Events)
		}
		isLoss := func(f calendar.Finding) bool { return strings.Contains(f.Text, "through expiry") }
		if account.OutOfCredit != "2027-03-11" || account.CreditLimitMinor != 0 ||
			slices.ContainsFunc(report.Findings, isLoss) != (percent < 100) {
			t.Errorf("%d%%: %+v, %+v", percent, account, report.Findings)
		}
	}
	_, err := rehearsal.Run(t.Context(), &rehearsal.Job{Dir: newWorld(t, setup{}).dir, Days: 1, RenewalPercent: 50}, node.NewStandIn)
	if err == nil || !strings.Contains(err.Error(), "without auto_renew") {
		t.Errorf("a rate without an effect: %v", err)
	}
}

func TestStoryAuctionsAndRetention(t *testing.T) {
	t.Parallel()
	w := newWorld(t, setup{policy: func(p *registry.TLDPolicy) {
		p.AutoRenew, p.RedemptionDays, p.PendingDeleteDays, p.AuctionDays = false, 1, 1, 5
	}})
	report := w.rehearse(rehearsal.Job{Days: 45}, houseScript+"+0d retention set --unused-contacts 30d --messages 30d", nil)
	requireFindings(t, report)
	requireEvents(t, report.Events, "2027-03-18 end of 20 auctions", "2027-03-31 deletion of 1 unused contact", "2027-04-10 unread messages")
}

func TestStaffCommands(t *testing.T) {
	t.Parallel()
	w := newWorld(t, setup{})
	requireFindings(t, w.rehearse(rehearsal.Job{Days: 1}, "+0d key generate example", nil))
	st, err := store.Open(w.dir)
	must(t, err)
	var keys []registry.ZoneKey
	must(t, st.View(func(tx *store.ReadTx) error {
		keys = slices.DeleteFunc(tx.ZoneKeys("example"), func(k registry.ZoneKey) bool { return k.State != registry.KeyStandby })
		return nil
	}))
	must(t, st.Close())
	report := w.rehearse(rehearsal.Job{Days: 3}, houseScript+fmt.Sprintf(`+0d key retire example %d
+1d domain status name-00.example --add serverHold
+1d registrar move acme --to nic
+1d contact erase jd1
+2d freeze on --tld example
+2d domain list`, keys[0].Tag), nil)
	requireFindings(t, report)
	requireEvents(t, report.Events, "2027-03-03 removal from the zone of 1 name", "2027-03-04 domain list (changes nothing)")
	if a := report.Account("nic", "EUR"); a == nil || len(a.BalanceMinor) != len(report.Dates) {
		t.Errorf("the new account is %+v", a)
	}
}

// TestDiskCountsMarkAndLog finds the room that a node needs above its mark, in steps of 1000 bytes.
func TestDiskCountsMarkAndLog(t *testing.T) {
	t.Parallel()
	const plenty = 1 << 30
	var disks []rehearsal.Disk
	for room := uint64(0); room < 400_000; room += 1000 {
		disks = append(disks, rehearsal.Disk{Node: fmt.Sprint("full-log-", room), FreeBytes: plenty + room, LowWaterBytes: plenty},
			rehearsal.Disk{Node: fmt.Sprint("new-log-", room), FreeBytes: plenty + room, LowWaterBytes: plenty, LogRoomBytes: plenty})
	}
	report := newWorld(t, setup{leftMinor: 20000}).rehearse(rehearsal.Job{Days: 15, Disks: disks}, "", nil)
	needed := map[bool]int64{}
	for _, f := range report.Findings {
		needed[strings.Contains(f.Object, "new-log")] += 1000
	}
	if data := report.Sizes[1].Bytes - report.Sizes[0].Bytes; needed[false] <= data+1000 || needed[true] <= needed[false] {
		t.Errorf("the data takes %d bytes, with the journal %d, and with the log %d", data, needed[false], needed[true])
	}
}
