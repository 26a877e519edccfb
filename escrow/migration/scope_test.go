package migration_test

import (
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"cadastre/escrow"
	"cadastre/escrow/migration"
	"cadastre/fsm"
	"cadastre/registry"
	"cadastre/store"
)

// twoRegistrars returns a registry in which each has one name.
func twoRegistrars(t *testing.T) *world {
	w := newWorld(t, date("2027-03-01"))
	w.setPolicy(func(p *registry.TLDPolicy) { p.RegistrantRequired = false })
	w.enable("acme", "beta")
	w.do("acme", "domain_create", `"name": "one.example", "roid": "x"`)
	w.do("beta", "domain_create", `"name": "two.example", "roid": "x"`)
	return w
}

// write writes a deposit under a name that says nothing about it.
func (w *world) write(request escrow.Request) (file string, summary *escrow.Summary) {
	f := must(os.Create(filepath.Join(w.T.TempDir(), "deposit.xml")))
	defer f.Close()
	request.TLD, request.EPP.Objects = "example", []string{"urn:ietf:params:xml:ns:domain-1.0"}
	w.View(func(tx *store.ReadTx) { summary = must(escrow.Write(w.T.Context(), tx, &request, f)) })
	return f.Name(), summary
}

func TestAPartNeverStandsForTheRegistry(t *testing.T) {
	old := twoRegistrars(t)
	whole, _ := old.write(escrow.Request{Type: escrow.Full})
	old.pass(old.now().Add(time.Hour))
	_, all := old.write(escrow.Request{Type: escrow.Full})
	acme, ofAcme := old.write(escrow.Request{Type: escrow.Full, Registrar: "acme"})
	beta, ofBeta := old.write(escrow.Request{Type: escrow.Full, Registrar: "beta"})
	thin, ofThin := old.write(escrow.Request{Type: escrow.Thin})
	wantSchema(t, acme, thin)
	want(t, "4", len(map[string]bool{all.ID: true, ofAcme.ID: true, ofBeta.ID: true, ofThin.ID: true}))
	wantAll(t, depositText(acme), `rdeDomain-1.0" registrarId="100">1<`)
	foreign := writeFile(t, "foreign.xml", regexp.MustCompile(`<\?cadastre [^>]*>`).ReplaceAllString(depositText(acme), ""))

	w, dry := newWorld(t, old.now()), migration.Options{DryRun: true}
	want(t, "2", w.take(deposits(whole, acme, thin, foreign), dry, "holds only a part of the registry (registrar acme)", "(thin)", "(registrar iana-100)").Domains.Found)
	want(t, "map[partial:1]", w.take(deposits(acme), dry, "holds only the names of the registrar acme").Losses)
	for text, files := range map[string][]string{"different parts of the registry": {acme, beta}, "is a thin deposit": {thin}} {
		_, _, err := w.try(deposits(files...), migration.Options{})
		wantAll(t, fmt.Sprint(err), text)
	}
}

func TestADepositSaysWhichNamesItLeavesOut(t *testing.T) {
	old := twoRegistrars(t)
	old.do("operator", "registrar_update", `"id": "beta", "iana_id": 0`)
	file, _ := old.write(escrow.Request{Type: escrow.Full})
	newWorld(t, old.now()).take(deposits(file), migration.Options{}, "leaves out 1 names, whose registrars have no IANA number")

	old.do("operator", "registrar_update", `"id": "acme", "iana_id": 0`)
	for _, kind := range []escrow.Type{escrow.Full, escrow.Diff, escrow.Thin} {
		old.pass(old.now().AddDate(0, 0, 1))
		old.View(func(tx *store.ReadTx) {
			_, err := escrow.Write(t.Context(), tx, &escrow.Request{TLD: "example", Type: kind, Dir: t.TempDir()}, io.Discard)
			want(t, "true", errors.Is(err, escrow.ErrNoNames))
			wantAll(t, fmt.Sprint(err), "all 2 names", "all_registrars = true")
		})
	}
}

func TestNamesThatACaseKeepsAreNotFreeInTheRebuiltRegistry(t *testing.T) {
	old := twoRegistrars(t)
	nextDay := func() time.Time {
		old.pass(old.now().AddDate(0, 0, 1))
		return old.now()
	}
	before := nextDay()
	old.do("operator", "case_open", `"id": "k1", "type": "court", "names": ["bot.example", "bot-net.example", "freed.example", "one.example"]`)
	opened := nextDay()
	then := depositText(old.deposit(escrow.Full, opened))
	old.do("operator", "case_release", `"id": "k1", "names": ["freed.example"]`)
	released := nextDay()
	old.do("operator", "case_close", `"id": "k1"`)
	closed := nextDay()
	sameLines(t, "the deposits of one midnight", then, depositText(old.deposit(escrow.Full, opened)))
	for _, at := range []time.Time{before, closed} {
		want(t, "false", strings.Contains(depositText(old.deposit(escrow.Full, at)), "bot"))
	}

	w := newWorld(t, old.now())
	w.setPolicy(func(p *registry.TLDPolicy) { p.RegistrantRequired = false })
	w.take(deposits(old.deposit(escrow.Full, before), old.deposit(escrow.Diff, opened), old.deposit(escrow.Diff, released)), migration.Options{})
	w.enable("acme")
	w.View(func(tx *store.ReadTx) { want(t, "blocked", tx.ReservedClass("example", "bot")) })
	for name, code := range map[string]registry.Code{"bot": registry.CodeParameterPolicy, "bot-net": registry.CodeParameterPolicy, "freed": registry.CodeOK} {
		result := w.Apply(command("acme", "domain_create", `"name": "%s.example", "roid": "x"`, name))[0]
		if registry.Code(result.GetCode()) != code {
			t.Errorf("%s: %v, want %v", name, fsm.ResultError(result), code)
		}
	}
}

func TestWhatARoundTripLosesIsCarriedOrCounted(t *testing.T) {
	old := twoRegistrars(t)
	old.do("operator", "registrar_update", `"id": "acme", "public": {"abuse_email": "abuse@b.test", "abuse_phone": "+49.5678", "rdap_base_url": "https://rdap.b.test/"}`)
	old.do("operator", "registrar_update", `"id": "beta", "no_automation": true, "house": true`)
	old.listPremium(50000, "gold", "silver", "bronze")
	old.do("operator", "case_open", `"id": "k1", "type": "urs", "names": ["one.example"]`)
	old.do("operator", "case_act", `"id": "k1", "redirect": {"names": ["ns1.provider.test", "ns2.provider.test"]}`)
	old.View(func(tx *store.ReadTx) { want(t, "2 0", tx.PollQueue("acme").Count, tx.PollQueue("beta").Count) })
	want(t, "[]", old.depositFindings())
	file, written := old.write(escrow.Request{Type: escrow.Full})
	w := newWorld(t, old.now())
	s := w.take(deposits(file), migration.Options{}, "one.example\ta case had redirected it")
	wantAll(t, fmt.Sprint(written.NotHeld), "{names' cases, whose measures become permanent 1}", "{names' rights to a refund in a grace period 2}",
		"{registrars' opt-outs from automatic updates 1}", "{entries of the list of premium names 3}", "{messages that registrars have not read 2}", "{registrars' balances 2}")
	wantAll(t, s.Text(""), "1 mark of the house registrar (beta)", "1 names' cases", "2 names' rights to a refund", "1 registrars' opt-outs", "3 entries of the list of premium names", "2 registrars' balances")
	w.View(func(tx *store.ReadTx) {
		r, _ := tx.Registrar("acme")
		want(t, "abuse@b.test +49.5678 https://rdap.b.test/", r.Public.AbuseEmail, r.Public.AbusePhone, r.Public.RDAPBaseURL)
	})
}

// TestWhatLiesBesideTheObjectsIsCountedAsOfMidnight changes each of those things on two days. The
// deposit of the midnight in between has the same counts before and after the second day.
func TestWhatLiesBesideTheObjectsIsCountedAsOfMidnight(t *testing.T) {
	old := twoRegistrars(t)
	counts := func(at time.Time) map[string]uint64 {
		_, written := old.write(escrow.Request{Type: escrow.Full, At: at})
		all := map[string]uint64{}
		for _, n := range written.NotHeld {
			all[n.What] = n.Number
		}
		return all
	}
	day := func(label, status string) {
		old.listPremium(50000, label, label+"-two", label+"-three")
		old.do("operator", "premium_remove", `"tld": "example", "labels": ["%s-two"]`, label)
		old.do("operator", "note_add", `"name": "one.example", "text": "a call"`)
		old.do("operator", "registrar_update", `"id": "acme", "deposit_minor": 700`)
		old.do("acme", "host_create", `"name": "ns.%s.test", "roid": "x"`, label)
		old.do("acme", "host_update", `"name": "ns.%s.test", "add_statuses": [%q]`, label, status)
		old.do("operator", "allocation_token_create", `"tld": "example", "token_sha256": %q`, base64.StdEncoding.EncodeToString(fmt.Appendf(nil, "%32s", label)))
		old.setPolicy(func(p *registry.TLDPolicy) { p.RedemptionDays++ })
	}
	first := counts(time.Time{})
	day("gold", "clientDeleteProhibited")
	midnight := old.now().Truncate(24*time.Hour).AddDate(0, 0, 1)
	old.pass(midnight)
	then := string(must(os.ReadFile(old.deposit(escrow.Full, midnight))))
	day("silver", "clientUpdateProhibited")
	sameLines(t, "the deposits of one midnight", then, string(must(os.ReadFile(old.deposit(escrow.Full, midnight)))))
	atMidnight, now := counts(midnight), counts(time.Time{})
	for what, daily := range map[string]uint64{
		"entries of the list of premium names": 2, "notes of staff": 1, "registrars' accounts in the ledger": 0, "allocation tokens": 1,
		"histories of objects that were updated or transferred": 1, "versions of the policy, the present one included": 1,
	} {
		if atMidnight[what] != first[what]+daily || now[what] != first[what]+2*daily {
			t.Errorf("%s: %d at first, %d at midnight and %d now, want %d more each day", what, first[what], atMidnight[what], now[what], daily)
		}
	}
	s := newWorld(t, old.now()).take(deposits(old.deposit(escrow.Full, midnight)), migration.Options{})
	wantAll(t, s.Text(""), "2 entries of the list of premium names", "1 notes of staff", "1 allocation tokens", "2 registrars' balances", "2 registrars' accounts in the ledger")
}

func TestAWinnersTokenIsCountedUntilItsMovedEnd(t *testing.T) {
	w := twoRegistrars(t)
	w.setPolicy(func(p *registry.TLDPolicy) { p.RegistrantRequired, p.AuctionDays = false, 7 })
	w.do("acme", "domain_create", `"name": "gold.example", "roid": "g"`)
	pass := func(days int) { w.pass(w.now().AddDate(0, 0, days)) }
	pass(15)
	w.do("acme", "domain_delete", `"name": "gold.example"`)
	pass(13) // the purge came after twelve
	w.do("operator", "allocation_token_create", `"name": "gold.example", "auction": true, "token_sha256": %q`, base64.StdEncoding.EncodeToString(make([]byte, 32)))
	w.do("operator", "freeze", `"tld": "example", "on": true`)
	pass(3)
	w.do("operator", "freeze", `"tld": "example"`)
	for _, step := range []struct {
		days      int
		isCounted bool
	}{{4, true}, {4, false}} { // six days were left before the freeze
		pass(step.days)
		_, written := w.write(escrow.Request{Type: escrow.Full})
		want(t, fmt.Sprint(step.isCounted), strings.Contains(fmt.Sprint(written.NotHeld), "allocation tokens"))
	}
}
