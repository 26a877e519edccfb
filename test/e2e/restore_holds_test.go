package e2e

import (
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"cadastre/internal/devcluster"
	"cadastre/query/holds"
	"cadastre/test/await"
	"cadastre/test/clitest"
	"cadastre/test/devtest"
)

// TestStoryRestoreHolds loses the last twelve hours of a transfer and the end of a month.
func TestStoryRestoreHolds(t *testing.T) {
	t.Parallel()
	for _, way := range []string{"restore", "recover"} {
		t.Run(way, func(t *testing.T) { testRestoreHolds(t, way) })
	}
}

func testRestoreHolds(t *testing.T, way string) {
	const code = "Zq7!mK2p#Lw9xR4t$Vb8nC3e"
	c := devtest.Start(t, program(t), "--nodes", "1", "--clock", "2027-01-04T10:00:00Z")
	n, backup := c.Info().Nodes[0], filepath.Join(t.TempDir(), "backup")
	shows := func(text string, args ...string) {
		t.Helper()
		await.True(t, time.Minute, text, func() bool { return strings.Contains(c.CLI(args...).Stdout, text) })
	}
	c.MustCLI("epp", "create", "domain", "shop.example")
	c.MustCLI("clock", "set", "2027-03-27T00:00:00Z")
	c.MustCLI("billing", "settings", "-f", clitest.TempFile(t, "billing.toml", "no_invoices = true\nclose_on_day = 1\n"))
	c.MustCLI("billing", "close", "--month", "2027-01")
	c.MustCLI("epp", "update", "domain", "shop.example", "--auth", code)
	c.MustCLI("epp", "-r", "registrar-b", "transfer", "request", "domain", "shop.example", "--auth", code)
	c.MustCLI("clock", "set", "2027-03-31T12:00:00Z")
	clerk := append([]string{"registrar", "list"}, operatorOf(t, c, "clerk", t.TempDir(), n.ID)...)
	issued := time.Now()
	police := t.TempDir()
	devtest.Run(t, program(t), "ca", "requester", "police", "--dir", filepath.Join(c.Dir, "ca"), "--out", police)
	c.MustCLI("disclosure", "grant", "police", "--requester-cert", filepath.Join(police, "police.crt"), "--purpose", "a case", "--days", "300")
	c.MustCLI("backup", "--out", backup)

	noError(t, c.Running().KillNode(t.Context(), n.ID))
	await.True(t, time.Minute, "the next second", func() bool { return time.Now().Unix() > issued.Unix() })
	requireLines(t, way, takeOver(t, n, way, backup),
		"outbox resume", "billing resume", "api token resume", "periods resume", "shop.example", "until 2027-04-03T12:00:00")
	noError(t, c.Running().StartNode(t.Context(), n.ID))
	for _, command := range []string{"outbox resume", "billing resume", "periods resume"} {
		shows(command, "status")
	}
	if said := devtest.Run(t, program(t), clerk...).Stderr; strings.Contains(said, "refuses earlier logins") != (way == "restore") {
		t.Errorf("an earlier login is told: %q", said)
	}
	if grants := c.MustCLI("disclosure", "list"); strings.Contains(grants, "held since a restore") != (way == "restore") {
		t.Errorf("the grants are:\n%s", grants)
	}
	c.MustCLI("api", "token", "resume")
	if r := devtest.Run(t, program(t), clerk...); r.Code != 0 {
		t.Errorf("an earlier login after the hold: %s", r.Stderr)
	}
	c.MustCLI("clock", "set", "2027-04-03T00:00:00Z")
	shows("shop.example", "periods", "status", "--registrar", "registrar-a")
	var periods holds.HeldPeriods
	_, err := newFeedClient(t, c.Info(), c.Info().Operator).call(n, "GET", "/v1/periods", "", &periods)
	if noError(t, err); !periods.Held || periods.Total != 1 {
		t.Errorf("the API shows %+v", periods)
	}
	c.MustCLI("check")
	requireLines(t, "billing", c.MustCLI("billing", "status"), "If 2027-03 or a later month was exported")
	c.MustCLI("billing", "resume", "--last", "none")
	shows("2027-04 closes automatically", "billing", "status")

	requireLines(t, "extension", c.MustCLI("periods", "resume", "--in-hours", "24", "--reason", "weekend"), "until 2027-04-04T00:00:00")
	c.MustCLI("clock", "set", "2027-04-04T11:00:00Z")
	shows("No restore holds", "periods", "status")
	shows("2027-04-04T12:00:00", "epp", "transfer", "query", "domain", "shop.example")
	c.MustCLI("epp", "transfer", "reject", "domain", "shop.example")
	c.MustCLI("check")
}

// takeOver restores or recovers a stopped node, and returns what the command prints.
func takeOver(t *testing.T, n devcluster.Node, way, backup string) string {
	args := []string{"cluster", "recover", "--yes"}
	if way == "restore" {
		noError(t, errors.Join(os.Rename(n.Data, n.Data+".lost"), os.Mkdir(n.Data, 0o700), os.Rename(n.Data+".lost/keys", n.Data+"/keys")))
		args = []string{"restore", "--new-cluster", "--from", backup}
	}
	result := devtest.Run(t, program(t), append(args, "--config", n.Config)...)
	return result.Stdout + result.Stderr
}

// On a system clock, the election that a restore needs must not move the time from which periods are held.
func TestStoryHoldBeginsAtTheTimeOfTheState(t *testing.T) {
	t.Parallel()
	for _, way := range []string{"restore", "recover"} {
		c := devtest.Start(t, program(t), "--nodes", "1")
		n, backup, began := c.Info().Nodes[0], filepath.Join(t.TempDir(), "backup"), time.Now().Truncate(time.Second)
		c.MustCLI("epp", "create", "domain", "shop.example")
		c.MustCLI("backup", "--out", backup)
		c.KillAll()
		lost := time.Now()
		await.True(t, time.Minute, "the next second", func() bool { return time.Now().Unix() > lost.Unix() })
		out := takeOver(t, n, way, backup)
		found := regexp.MustCompile(`still from (\S+Z)`).FindStringSubmatch(out)
		if found == nil {
			t.Fatalf("%s names no hold: %s", way, out)
		}
		if from, err := time.Parse(time.RFC3339, found[1]); err != nil || from.Before(began) || from.After(lost) {
			t.Errorf("%s holds periods from %s, but the state is from between %s and %s: %v", way, from, began, lost, err)
		}
	}
}
