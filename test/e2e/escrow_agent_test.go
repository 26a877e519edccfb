package e2e

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"cadastre/cmd/cadastre/cli"
	"cadastre/escrow/sealed"
	"cadastre/test/await"
	"cadastre/test/clitest"
	"cadastre/test/devtest"
)

// escrowAgent receives the daily deposits of .example in a directory.
type escrowAgent struct {
	t        *testing.T
	c        *devtest.Cluster
	dir, key string
}

// newEscrowAgent restarts a node with a key for sending deposits.
func newEscrowAgent(t *testing.T, c *devtest.Cluster, sender string) *escrowAgent {
	t.Helper()
	a, file := &escrowAgent{t: t, c: c, dir: t.TempDir(), key: newPGPKey(t)}, c.Node(sender).Config
	config, err := os.ReadFile(file)
	if err = errors.Join(err, os.WriteFile(file, fmt.Appendf(config, "\n[escrow]\npgp_key_file = %q\n", a.key), 0o600)); err != nil {
		t.Fatal(err)
	}
	restartNode(t, c, sender, func() {})
	return a
}

// restartNode calls meanwhile while the node is down.
func restartNode(t *testing.T, c *devtest.Cluster, id string, meanwhile func()) {
	t.Helper()
	c.KillNode(id)
	meanwhile()
	if r := devtest.Run(t, program(t), "dev", "--dir", c.Dir, "--start", id); r.Code != cli.ExitOK {
		t.Fatalf("start %s: %s", id, r.Stderr)
	}
	await.True(t, 30*time.Second, "the cluster has a leader", func() bool { return c.CLI("zone", "status", "--node", id).Code == cli.ExitOK })
}

// addToPolicy makes the agent a recipient, without all_registrars.
func (a *escrowAgent) addToPolicy() {
	policy := a.c.MustCLI("tld", "show", "example") + "\n[[escrow]]\nto = 'file://" + a.dir + "/'\npgp_key = '''" + publicHalf(a.t, a.key) + "'''\n"
	a.c.MustCLI("tld", "apply", "--yes", "-f", clitest.TempFile(a.t, "example.toml", policy))
}

// deposit waits for the deposit of a day and returns its XML.
func (a *escrowAgent) deposit(day string) string {
	a.t.Helper()
	keys, err := sealed.ReadKeys(a.key)
	if err != nil {
		a.t.Fatal(err)
	}
	var text strings.Builder
	a.c.Eventually(2*time.Minute, "the deposit of "+day+" arrives", func() error {
		file, err := os.Open(filepath.Join(a.dir, "example_"+day+"_full_S1_R0.ryde"))
		if err != nil {
			return err
		}
		return errors.Join(sealed.Unpack(file, keys, func(_ string, xml io.Reader) error { _, err := io.Copy(&text, xml); return err }), file.Close())
	})
	return text.String()
}

// TestStoryStatusReportsAPartialDeposit has one registrar with an IANA number and one without.
func TestStoryStatusReportsAPartialDeposit(t *testing.T) {
	t.Parallel()
	c := devtest.Start(t, program(t), "--nodes", "1", "--clock", "2027-03-01T10:00:00Z")
	agent := newEscrowAgent(t, c, "n1")
	c.MustCLI("registrar", "set", "registrar-a", "--iana-id", "1001")
	for name, registrar := range map[string]string{"kept.example": "registrar-a", "lost.example": "registrar-b", "gone.example": "registrar-b"} {
		c.MustCLI("epp", "-r", registrar, "create", "domain", name)
	}
	agent.addToPolicy()
	c.MustCLI("clock", "set", "2027-03-02T00:10:00Z")
	if deposit := agent.deposit("2027-03-02"); !strings.Contains(deposit, "kept.example") || strings.Contains(deposit, "lost.example") {
		t.Errorf("the deposit:\n%s", deposit)
	}
	awaitFinding := func(isWanted bool) {
		t.Helper()
		c.Eventually(30*time.Second, fmt.Sprint("the finding is there: ", isWanted), func() error {
			if r := c.CLI("status"); strings.Contains(r.Stdout, "lacks 2 of 3 names") != isWanted || r.Stdout == "" {
				return errors.New(r.Stdout + r.Stderr)
			}
			return nil
		})
	}
	awaitFinding(true)
	c.MustCLI("registrar", "set", "registrar-b", "--iana-id", "1002")
	c.MustCLI("clock", "set", "2027-03-03T00:10:00Z")
	requireLines(t, "the next deposit", agent.deposit("2027-03-03"), "lost.example", "gone.example")
	awaitFinding(false)
}
