package e2e

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"cadastre/cmd/cadastre/cli"
	"cadastre/query/invoice"
	"cadastre/registry"
	"cadastre/test/await"
	"cadastre/test/clitest"
	"cadastre/test/devtest"
	"cadastre/test/smtptest"
)

const (
	// keptCountry is a directory of a release from feature level 8 on. It has a registry of its own,
	// which is made from a registry.toml.
	keptCountry      = "country"
	countryScript    = "country.txtar"
	countryQuestions = "testdata/country-questions.txt"
)

// runCountry starts a registry from the first file of countryScript, and plays the script.
func runCountry(t *testing.T, binary string) *session {
	t.Helper()
	script := readScript(t, countryScript)
	file := clitest.TempFile(t, script.Files[0].Name, string(script.Files[0].Data))
	c := devtest.Start(t, binary, "--nodes", "1", "--clock", "2027-01-11T09:00:00Z", "-f", file)
	s := newSession(t, binary, c)
	s.addJoinAddresses()
	s.steps = map[string]func(){
		"use-relay": s.useRelay, "pay-again": s.payAgain, "move-portfolio": s.movePortfolio, "propose-premium-list": s.proposePremiumList,
		"pass-nine-days": s.passNineDays,
	}
	s.play(script)
	return s
}

// addJoinAddresses sets $admin to the first node's address, and $raft2 and $grpc2 to free ones.
func (s *session) addJoinAddresses() {
	s.values["admin"] = s.c.Node("n1").Admin
	s.values["raft2"] = fmt.Sprint("127.0.0.1:", s.c.BasePort+800)
	s.values["grpc2"] = fmt.Sprint("127.0.0.1:", s.c.BasePort+801)
}

// useRelay restarts the only node with a real mail server.
func (s *session) useRelay() {
	relay := smtptest.Start(s.t)
	n := s.c.Node("n1")
	config, err := os.ReadFile(n.Config)
	noError(s.t, err)
	config = regexp.MustCompile(`(?m)^\[mail\]\n(([^\[\n].*)?\n)*`).ReplaceAll(config, nil)
	config = fmt.Appendf(config, `
[mail]
relay = %q
ca_file = %q
user = %q
password_file = %q
from = 'notices@registry.test'
interval = '200ms'
`, relay.Address, relay.CAFile, relay.User, relay.PasswordFile)
	noError(s.t, os.WriteFile(n.Config, config, 0o600))
	s.c.KillNode(n.ID)
	noError(s.t, s.c.Running().StartNode(s.t.Context(), n.ID))
	await.True(s.t, time.Minute, "the node leads", func() bool { return s.c.CLI("zone", "status").Code == cli.ExitOK })
}

// passNineDays moves the clock day by day, as it moves for a real registry.
func (s *session) passNineDays() {
	for range 9 {
		s.c.MustCLI("clock", "advance", "1d")
	}
}

// payAgain reports a payment for $request that looks like the one in twice.csv.
func (s *session) payAgain() {
	r := s.c.CLI("billing", "pay", s.values["request"], "--amount", "8.00", "--reference", "CARD-1")
	if r.Code != cli.ExitPending {
		s.t.Errorf("the payment does not wait: %+v", r)
	}
}

// movePortfolio transfers twenty names whose holder is the contact "proxy".
func (s *session) movePortfolio() {
	for i := range 20 {
		name := fmt.Sprintf("portfolio-%d.xx", i+1)
		s.c.MustCLI("epp", "create", "domain", name, "--registrant", "proxy", "--auth", keptSecret)
		s.c.MustCLI("epp", "-r", "registrar-b", "transfer", "request", "domain", name, "--auth", keptSecret)
		s.c.MustCLI("epp", "transfer", "approve", "domain", name)
	}
}

// keptPremiumLabels are more than two commands can load.
const keptPremiumLabels = 1100

// proposePremiumList loads a long list, which then waits for a second person.
func (s *session) proposePremiumList() {
	var list strings.Builder
	for i := range keptPremiumLabels {
		fmt.Fprintf(&list, "premium-%04d,gold,500.00,500.00,80.00\n", i)
	}
	r := s.c.CLI("premium", "load", "-f", s.write("premium.csv", list.String()), "--tld", "xx", "--reason", "the new list")
	if r.Code != cli.ExitPending {
		s.t.Errorf("the list does not wait: %+v", r)
	}
}

// keepCountry plays countryScript, and keeps a backup and the folder of the killed node.
func keepCountry(t *testing.T, binary, out string, level uint32) {
	t.Helper()
	noError(t, errors.Join(os.RemoveAll(out), os.Mkdir(out, 0o755)))
	s := runCountry(t, binary)
	s.c.MustCLI("backup", "--out", filepath.Join(out, keptBackup))
	s.c.KillNode("n1")
	s.keepKilled(out, upgradeManifest{Level: level, IsCountry: true})
}

// openCountry starts the present program on one form of a country's registry. It must answer as the
// release did, before and after the level is raised.
func openCountry(t *testing.T, dir, form string, m *upgradeManifest) {
	n := openKept(t, program(t), dir, form, m)
	answers := readAnswers(t, dir, form, m)
	if n.backup == "" {
		if held := verifyNode(t, program(t), n.config); held != m.Held[form] {
			t.Errorf("the folder holds %+v, the manifest says %+v", held, m.Held[form])
		}
	}
	answers.compare(t, n, m, beforeStart)
	must := serveKept(t, n)
	raised := answers
	raised.all = slices.DeleteFunc(slices.Clone(answers.all), func(kept keptAnswer) bool {
		return slices.Contains(changedByRaise(m.Level), kept.Question)
	})
	if n.backup != "" { // a new cluster has the newest level
		answers = raised
	}
	answers.compare(t, n, m, beforeRaise)
	must("check")
	if n.backup == "" { // a restore has dropped the other members
		must("cluster", "remove", "n9", "--reason", "a silent member keeps the level down")
	}
	must("cluster", "raise-level")
	raised.compare(t, n, m, afterRaise)
	switch m.Level {
	case registry.LevelPaidNameReturns - 1:
		askForUnquotedRestore(t, must)
	case registry.LevelPaidNameReturns:
		requireNoChosenName(t, must)
		requireDeclaredRules(t, must, n.backup != "")
	}
	if m.Level >= registry.LevelRedemptionAwaitsBooks { // the part payment was for the renewal, and asks for no restore
		wantRestores(t, must, "partial", "5.00", "partial.xx unpaid 84.70")
	}

	// The holder had paid in time, so her name returns with its year, for no more than she has paid.
	must("billing", "assign", "1", "mistyped.xx", "--reason", "she has mistyped her reference")
	awaitReturn(t, must, "mistyped.xx")
	if m.Level >= registry.LevelRedemptionAwaitsBooks { // the data of earlier releases has no savings.csv
		closeGapOfSavings(t, must)
	}
	must("check")
}

// changedByRaise returns the questions that the country of a level answers differently once the level is raised.
func changedByRaise(level uint32) []string {
	const partial = "billing requests --contact partial --json"
	switch level {
	case registry.LevelPaidNameReturns - 1:
		return []string{"billing requests --contact pair --json", partial}
	case registry.LevelPaidNameReturns:
		return []string{
			"billing requests --contact saver --json", partial,
			// These show late-1.xx, or its sale and invoice.
			"GET /v1/domains/late-1.xx", "billing requests --contact late --json", "billing status --json => -summary -warnings",
			"registrar ledger house --json", "registrar show house --json => -checklist",
		}
	default:
		return nil
	}
}

// awaitReturn waits until a name that expired on 1 February 2027 is back with one more year.
func awaitReturn(t *testing.T, must func(...string) string, name string) {
	await.True(t, time.Minute, name+" returns", func() bool {
		shown := must("domain", "show", name, "--json")
		return strings.Contains(shown, "2028-02-01") && !strings.Contains(shown, "redemption")
	})
}

// wantRestores compares the state and the amount due of a contact's requests to restore names, and the contact's balance.
func wantRestores(t *testing.T, must func(...string) string, contact, balance string, want ...string) {
	t.Helper()
	var requests []invoice.PaymentRequest
	noError(t, json.NewDecoder(strings.NewReader(must("billing", "requests", "--contact", contact, "--json"))).Decode(&requests))
	var have []string
	hasBalance := "0.00"
	for _, r := range requests {
		if r.Items[0].Operation == string(registry.OperationRestore) {
			have = append(have, r.Items[0].Name+" "+r.State+" "+r.Due)
		}
		if r.Balance != "0.00" {
			hasBalance = r.Balance
		}
	}
	slices.Sort(have)
	if !slices.Equal(have, want) || hasBalance != balance {
		t.Errorf("%s has %q and a balance of %s, want %q and %s", contact, have, hasBalance, want, balance)
	}
}

// askForUnquotedRestore has staff ask for pair-2.xx. Its holder had paid 0.6.0 for two restores with the reference
// of the other, so the raise must leave the money as credit.
func askForUnquotedRestore(t *testing.T, must func(...string) string) {
	wantRestores(t, must, "pair", "84.70", "pair-1.xx done 0.00", "pair-2.xx unpaid 84.70")
	must("billing", "request", "pair-2.xx")
	awaitReturn(t, must, "pair-2.xx")
	wantRestores(t, must, "pair", "0.00", "pair-1.xx done 0.00", "pair-2.xx done 0.00")
}

// requireNoChosenName checks what the raise does to the deleted names of 0.7.0. A restore costs 84.70.
func requireNoChosenName(t *testing.T, must func(...string) string) {
	// The payment of 96.80 has quoted all four names, and the request for the first read "paid".
	awaitReturn(t, must, "late-1.xx")
	wantRestores(t, must, "late", "12.10",
		"late-1.xx done 0.00", "late-2.xx unpaid 72.60", "late-3.xx unpaid 84.70", "late-4.xx unpaid 84.70")

	// Nobody has asked for given-up.xx, so no credit counts for it, even if that would pay all.
	wantRestores(t, must, "saver", "30.00", "given-up.xx unpaid 84.70")
	must("billing", "pay", "RF857064004691804905", "--amount", "60.00", "--reference", "CASH-6") // the finished request for wanted.xx
	wantRestores(t, must, "saver", "90.00", "given-up.xx unpaid 84.70")
	must("billing", "request", "given-up.xx")
	awaitReturn(t, must, "given-up.xx")
	wantRestores(t, must, "saver", "5.30", "given-up.xx done 0.00")
}

// requireDeclaredRules checks that the Dutch seller's old invoices still declare Peppol, and that those
// since the raise do not. A restored registry issues none before billing is resumed.
func requireDeclaredRules(t *testing.T, must func(...string) string, isRestored bool) {
	dir := t.TempDir()
	must("billing", "invoices", "--out", dir)
	files, err := filepath.Glob(filepath.Join(dir, "*.xml"))
	noError(t, err)
	var alone []string
	for _, file := range files {
		content, err := os.ReadFile(file)
		noError(t, err)
		isNew := strings.Contains(string(content), "late-1.xx") || strings.Contains(string(content), "given-up.xx")
		if declares := strings.Contains(string(content), "peppol"); declares == isNew {
			t.Errorf("%s declares Peppol: %t", filepath.Base(file), declares)
		}
		if isNew {
			alone = append(alone, file)
		}
	}
	if len(files) == len(alone) || (len(alone) == 0 && !isRestored) {
		t.Errorf("the invoices are %q, of which %q are new", files, alone)
	}
	if status := must("billing", "status"); !strings.Contains(status, "a registration number with its scheme") {
		t.Errorf("the status does not say what Peppol needs:\n%s", status)
	}
}

// closeGapOfSavings moves the statement that the release has stored with the first account.
func closeGapOfSavings(t *testing.T, must func(...string) string) {
	const gap = "the next statement begins with 900.00"
	if status := must("billing", "status"); !strings.Contains(status, gap) {
		t.Errorf("the kept data has no gap:\n%s", status)
	}
	file := clitest.TempFile(t, "savings.csv", "date,payer,text,amount\n2027-03-18,The bank,Charges for savings,-1.50\n")
	said := must("billing", "import", file, "--currency", "EUR", "--opening", "900.00", "--closing", "898.50", "--account", "NL02ABNA0123456789")
	status := must("billing", "status")
	if !strings.Contains(said, "0 waiting for a person, 1 imported before") || strings.Contains(status, "is missing") {
		t.Errorf("the import says:\n%s\nand the status:\n%s", said, status)
	}
}
