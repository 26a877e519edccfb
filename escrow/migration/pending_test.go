package migration_test

import (
	"os"
	"strings"
	"testing"
	"time"

	"cadastre/escrow"
	"cadastre/escrow/migration"
	"cadastre/registry"
	"cadastre/store"
)

// withName returns a registry in which registrar-a has a.example, delegated to ns1.provider.test.
func withName(t *testing.T) *world {
	w := newWorld(t, date(lifeBegins))
	w.enable(registrars()...)
	w.do("registrar-a", "host_create", `"name": "ns1.provider.test", "roid": "x"`)
	w.do("registrar-a", "contact_create", `"id": "holder", "roid": "x", "email": "a@b.test", "auth_info": %s,
		"postal": [{"type": "int", "name": "N", "city": "C", "country_code": "DE"}]`, secret)
	w.do("registrar-a", "domain_create", `"name": "a.example", "roid": "x", "registrant": "holder", "auth_info": %s, "name_servers": ["ns1.provider.test"],
		"ds": [{"key_tag": 7, "algorithm": 13, "digest_type": 2, "digest": %s}]`, secret, digest)
	return w
}

func rebuilt(old *world, texts ...string) *world {
	w := newWorld(old.T, old.now())
	w.take(deposits(old.deposit(escrow.Full, time.Time{})), migration.Options{}, texts...)
	return w
}

func TestTransfersGoOnUntilStaffStopTheImportedRegistrar(t *testing.T) {
	old := withName(t)
	old.do("registrar-b", "domain_transfer_request", `"name": "a.example", "auth_proof": %s`, secret)
	old.do("registrar-b", "contact_transfer_request", `"id": "holder", "auth_proof": %s`, secret)
	for update, sponsors := range map[string]string{
		`"name": "B"`: "registrar-b registrar-b", `"disable": true`: "registrar-a registrar-a", `"state": 2`: "registrar-a registrar-a",
	} {
		w := rebuilt(old)
		w.do("operator", "registrar_update", `"id": "registrar-b", %s`, update)
		w.pass(w.now().AddDate(0, 0, 6))
		want(t, sponsors, w.domain("a.example").Sponsor, w.contact("holder").Sponsor)
	}
}

func TestPendingUpdateEndsAsRefusedEvenIfStaffAgree(t *testing.T) {
	old := withName(t)
	old.setPolicy(func(p *registry.TLDPolicy) { p.Approval.NeededFor = []registry.StaffNeed{registry.NeedDelegation} })
	old.Apply(command("registrar-a", "domain_update", `"name": "a.example", "remove_name_servers": ["ns1.provider.test"]`))
	w := rebuilt(old, "what its pending update would change")
	want(t, "[pendingUpdate]", w.domain("a.example").Statuses)
	w.do("operator", "approval_decide", `"number": %d, "approve": true`, w.domain("a.example").Pending.Proposal)
	want(t, "[] [ns1.provider.test]", w.domain("a.example").Statuses, w.domain("a.example").NameServers)
	w.View(func(tx *store.ReadTx) {
		m, _ := tx.PollMessage("registrar-a", tx.PollQueue("registrar-a").Head)
		want(t, "true true", m.Kind == registry.PollDecision, m.IsRefused)
	})
}

func TestRedirectedNameBringsItsOwnDelegation(t *testing.T) {
	old := withName(t)
	old.do("registrar-a", "domain_update", `"name": "a.example", "add_statuses": ["clientHold"]`)
	old.do("operator", "case_open", `"id": "URS-1", "type": "urs", "names": ["a.example"]`)
	old.do("operator", "case_act", `"id": "URS-1", "redirect": {"names": ["ns1.urs.test"]}`)
	file := old.deposit(escrow.Full, time.Time{})
	wantSchema(t, file)
	report := must(escrow.Verify(strings.NewReader(string(must(os.ReadFile(file)))), escrow.FileName{}, t.TempDir()))
	want(t, "false", strings.Contains(codesOf(report), "NAMESERVER"))
	w := rebuilt(old, "its own delegation: NS ns1.provider.test, DS 7 13 2 "+strings.Repeat("0", 63)+"1, clientHold [redirect]\n")
	want(t, "[ns1.urs.test]", w.domain("a.example").NameServers)
}

// RFC 5732 section 2: a host belongs to the registrar of the domain above it.
func TestServerOfARedirectBelongsToTheRegistrarAboveIt(t *testing.T) {
	old := withName(t)
	old.do("registrar-b", "contact_create", `"id": "court", "roid": "x", "email": "c@b.test", "auth_info": %s,
		"postal": [{"type": "int", "name": "N", "city": "C", "country_code": "DE"}]`, secret)
	old.do("registrar-b", "domain_create", `"name": "court.example", "roid": "x", "registrant": "court", "auth_info": %s`, secret)
	old.do("operator", "domain_server_set", `"name": "court.example", "name_servers": {"names": ["ns1.court.test", "ns2.court.test"]}`)
	old.do("operator", "case_open", `"id": "URS-1", "type": "urs", "names": ["a.example"]`)
	old.do("operator", "case_act", `"id": "URS-1", "redirect": {"names": ["ns1.court.example"]}`)
	_, host, _ := strings.Cut(string(must(os.ReadFile(old.deposit(escrow.Full, time.Time{})))), "<rdeHost:name>ns1.court.example<")
	host, _, _ = strings.Cut(host, "</rdeHost:host>")
	wantAll(t, host, "<rdeHost:clID>registrar-b<")
	rebuilt(old, "[redirect]\n")
}

// In XML Schema \w is no underscore, and roidType has one only before the hyphen.
func TestNoROIDGetsAnUnderscoreInItsSuffix(t *testing.T) {
	old := withName(t)
	text := strings.ReplaceAll(string(must(os.ReadFile(old.deposit(escrow.Full, time.Time{})))), string(old.domain("a.example").ROID), "D_1-CO_UK")
	report := must(escrow.Verify(strings.NewReader(text), escrow.FileName{}, t.TempDir()))
	want(t, "true", report.Broken == nil)
	wantAll(t, codesOf(report), "DOMAIN_HAS_INVALID_ROID")

	w := newWorld(t, old.now())
	w.take(deposits(writeFile(t, "deposit.xml", text)), migration.Options{}, "D_1-CO_UK is that of another object, or not of the form")
	wantSchema(t, w.deposit(escrow.Full, time.Time{}))
}

func codesOf(report *escrow.Report) (codes string) {
	for _, f := range report.Findings {
		codes += f.Code + " "
	}
	return codes
}

func TestATransferThatAddsNoYearIsReported(t *testing.T) {
	w := newWorld(t, date("2027-03-01"))
	const row = `.example,acme,2028-03-20,"pending, acme to beta",2027-02-28,2027-03-04,`
	source := domainTable(t, "name,sponsor,expires_at,transfer,transfer_requested_at,transfer_act_at,transfer_expires_at\na"+row+"2028-03-20\n")
	w.take(source, migration.Options{}, "a.example\tits pending transfer adds no year")
}

func TestATransferTakesBackOnlyAYearThatWasAdded(t *testing.T) {
	for _, renews := range []bool{true, false} {
		w := newWorld(t, date("2027-03-01"))
		w.setPolicy(func(p *registry.TLDPolicy) { p.AutoRenew = renews })
		w.enable("acme", "beta")
		const transfer = ",auto-renew,pending,beta,2027-02-28,2027-03-03,2029-02-20\n"
		w.take(domainTable(t, "name,sponsor,expires_at,grace,transfer_status,transfer_requester,transfer_requested_at,transfer_act_at,transfer_expires_at\n"+
			"added.example,acme,2028-02-20"+transfer+"later.example,acme,2027-02-20"+transfer), migration.Options{Accept: []string{"charged", "expired"}}, "no year has been added")
		want(t, "2 2", w.domain("added.example").Transfer.PeriodYears, w.domain("later.example").Transfer.PeriodYears)
		w.pass(date("2027-03-04"))
		want(t, "2029-02-20 00:00:00 2029-02-20 00:00:00", w.domain("added.example").ExpiresAt, w.domain("later.example").ExpiresAt)
	}
}
