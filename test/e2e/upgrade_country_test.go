package e2e

import (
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
	s.steps = map[string]func(){"use-relay": s.useRelay, "pay-again": s.payAgain, "move-portfolio": s.movePortfolio}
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
	hasPaidName := m.Level == registry.LevelPaidNameReturns-1
	atLevel10 := answers
	if hasPaidName {
		atLevel10.all = slices.DeleteFunc(slices.Clone(answers.all), isChangedByRestore)
	}
	if n.backup != "" { // a new cluster has the newest level
		answers = atLevel10
	}
	answers.compare(t, n, m, beforeRaise)
	must("check")
	if n.backup == "" { // a restore has dropped the other members
		must("cluster", "remove", "n9", "--reason", "a silent member keeps the level down")
	}
	must("cluster", "raise-level")
	atLevel10.compare(t, n, m, afterRaise)
	if hasPaidName { // 0.6.0 had left it deleted, although its holder has paid for both her names
		await.True(t, time.Minute, "the paid name returns", func() bool {
			shown := must("domain", "show", "pair-2.xx", "--json")
			return strings.Contains(shown, "2028-02-01") && !strings.Contains(shown, "redemption")
		})
	}

	// The holder had paid in time, so her name returns with its year, for no more than she has paid.
	must("billing", "assign", "1", "mistyped.xx", "--reason", "she has mistyped her reference")
	await.True(t, time.Minute, "the deleted name returns", func() bool {
		shown := must("domain", "show", "mistyped.xx", "--json")
		return strings.Contains(shown, "2028-02-01") && !strings.Contains(shown, "redemption")
	})
	if m.Level >= registry.LevelRedemptionAwaitsBooks { // the data of earlier releases has no savings.csv
		closeGapOfSavings(t, must)
	}
	must("check")
}

// isChangedByRestore reports whether an answer shows pair-2.xx, or its sale and invoice.
func isChangedByRestore(kept keptAnswer) bool {
	return slices.Contains([]string{
		"GET /v1/domains/pair-2.xx", "billing requests --contact pair --json", "billing status --json => -summary -warnings",
		"registrar ledger house --json", "registrar show house --json => -checklist",
	}, kept.Question)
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
