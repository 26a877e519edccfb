package e2e

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/miekg/dns"

	"cadastre/cmd/cadastre/devcmd"
	"cadastre/test/await"
	"cadastre/test/clitest"
	"cadastre/test/devtest"
	"cadastre/test/freeport"
)

// buildWithBadSignature builds a program that damages the last signature of bad.example after its own
// check. The fault is laid over the sources, so that no release can have it.
func buildWithBadSignature(t *testing.T) string {
	t.Helper()
	const place = "c.command.Changes = append(c.command.Changes, c.ownerChange(&changes[i]))"
	const fault = `if rrs := changes[i].RRs; changes[i].Owner == "bad.example" && len(rrs) > 0 { rrs[len(rrs)-1] ^= 1 };`
	file, err := filepath.Abs("../../zone/publisher/compute.go")
	noError(t, err)
	source, err := os.ReadFile(file)
	if noError(t, err); strings.Count(string(source), place) != 1 {
		t.Fatalf("%s no longer has the line before which the fault goes", file)
	}
	changed := clitest.TempFile(t, "compute.go", strings.Replace(string(source), place, fault+place, 1))
	overlay, err := json.Marshal(map[string]any{"Replace": map[string]string{file: changed}})
	noError(t, err)
	binary := filepath.Join(t.TempDir(), "cadastre")
	build := exec.CommandContext(t.Context(), "go", "build", "-buildvcs=false", "-overlay", clitest.TempFile(t, "overlay.json", string(overlay)), "-o", binary, "cadastre/cmd/cadastre")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return binary
}

// startKnotBetween runs the shipped configuration of the role between n1, set up as the manual says, and a public NSD.
func startKnotBetween(t *testing.T, c *devtest.Cluster, role string) (knot, public *secondary) {
	t.Helper()
	shipped, err := os.ReadFile("../../deploy/knot/" + role + ".conf")
	noError(t, err)
	at := func(address string) string { return strings.Replace(address, ":", "@", 1) }
	knot = newSecondary(t, "knot", "", "", "knotd", "-c")
	public = newSecondary(t, "nsd", nsdConfig, at(knot.address), "nsd", "-d", "-c")
	knot.config.Text = strings.NewReplacer(
		"192.0.2.20@53", at(knot.address), "192.0.2.11@53", at(c.Node("n1").DNS), "192.0.2.12@53", at(freeport.Address(t)), "198.51.100.53@53", at(public.address),
		"NODES_SECRET", secondarySecret, "PUBLIC_SECRET", secondarySecret, "public.example", secondaryKey,
		"/run/knot", "DIR", "/var/lib/knot", "DIR", "user: knot:knot", "identity: IDENTITY", "syslog", "stderr",
	).Replace(string(shipped))
	settings := strings.NewReplacer("192.0.2.20:53", knot.address, "validator", role, "tsig.secret", clitest.TempFile(t, "secret", secondarySecret)).
		Replace(regexp.MustCompile("(?s)## Get a second opinion.*?```toml(.*?)```").FindStringSubmatch(readManual(t)["operators/dns.md"])[1])
	for _, address := range regexp.MustCompile(`\d+\.\d+\.\d+\.\d+`).FindAllString(knot.config.Text+settings, -1) {
		if address != "127.0.0.1" {
			t.Fatalf("the example address %s was not replaced", address)
		}
	}
	config, err := os.ReadFile(c.Node("n1").Config)
	noError(t, err)
	noError(t, os.WriteFile(c.Node("n1").Config, append(config, settings...), 0o600))
	c.KillNode("n1")
	noError(t, c.Running().StartNode(t.Context(), "n1"))
	knot.start()
	public.start()
	return knot, public
}

func registerSigned(c *devtest.Cluster, name string) {
	c.MustCLI("epp", "create", "domain", name, "--ns", "ns1.hoster.invalid", "--ds", "12345 13 2 "+strings.Repeat("ab", 32))
}

func awaitDSAt(t *testing.T, address, name string) {
	t.Helper()
	await.True(t, catchUpTime, name+" at "+address, func() bool {
		r, err := devcmd.QueryDNS(t.Context(), address, name, dns.TypeDS)
		return err == nil && len(r.Answer) > 0
	})
}

func TestStoryKnotHoldsBackABadSignature(t *testing.T) {
	t.Parallel()
	requireTool(t, "nsd", "nsd")
	requireTool(t, "knotd", "knot")
	c := devtest.Start(t, buildWithBadSignature(t), "--nodes", "1")
	knot, public := startKnotBetween(t, c, "validator")
	c.MustCLI("epp", "create", "host", "ns1.hoster.invalid")
	registerSigned(c, "good.example")
	awaitDSAt(t, public.address, "good.example")
	good := zoneAt(t, public.address, false)
	pace := time.Tick(time.Second) // each look starts the program, and the finding takes over half a minute
	awaitFinding := func(wanted bool) {
		t.Helper()
		c.Eventually(2*catchUpTime, fmt.Sprint("the finding: ", wanted), func() error {
			<-pace
			if out := c.CLI("status").Stdout; out == "" || strings.Contains(out, "the validator knot holds back an update") != wanted {
				return fmt.Errorf("status says: %s", out)
			}
			return nil
		})
	}
	awaitFinding(false)

	registerSigned(c, "bad.example")
	registerSigned(c, "later.example")
	await.True(t, catchUpTime, "Knot names the record", func() bool { return strings.Contains(knot.process.Log(), "bad.example") })
	knot.kill()
	knot.start()
	awaitFinding(true)
	if !slices.Equal(good, zoneAt(t, knot.address, true)) || !slices.Equal(good, zoneAt(t, public.address, false)) {
		t.Error("Knot and the server behind it do not both serve the last good zone")
	}
	if out := c.MustCLI("zone", "secondaries"); !strings.Contains(out, "held back for") {
		t.Errorf("zone secondaries says: %s", out)
	}

	c.MustCLI("domain", "status", "bad.example", "--add", "serverHold", "--reason", "its signature is bad")
	awaitDSAt(t, public.address, "later.example")
	requireValidZone(t, "the public server", transferFrom(t, public.address, false))
	awaitFinding(false)
}

func TestStoryKnotPassesARollover(t *testing.T) {
	t.Parallel()
	requireTool(t, "nsd", "nsd")
	requireTool(t, "knotd", "knot")
	start := time.Now().UTC().AddDate(0, 0, -10) // Knot goes by the real time, at which all signatures must hold
	c := devtest.Start(t, program(t), "--nodes", "1", "--clock", start.Format(time.RFC3339))
	knot, public := startKnotBetween(t, c, "validator")
	if result := c.CLI("key", "roll", "example"); !strings.Contains(result.Stderr, "two CSKs") {
		t.Fatalf("the rollover of a CSK is not refused: %+v", result)
	}

	c.MustCLI("key", "ds-gone", "example")
	c.MustCLI("clock", "advance", "26h")
	knot.kill() // it would refuse the unsigned zone
	c.MustCLI("tld", "set", "example", "signing.denial=none", "signing.opt_out=false", "--yes")
	c.MustCLI("clock", "advance", "1m")
	c.MustCLI("tld", "set", "example", "signing.denial=nsec3", "signing.opt_out=true", "signing.layout=ksk-zsk", "--yes")
	c.MustCLI("clock", "advance", "1m")
	knot.start()
	c.MustCLI("key", "roll", "example", "--role", "ksk")
	c.MustCLI("key", "roll", "example", "--role", "zsk")
	finishRollovers(t, c, knot)
	c.MustCLI("epp", "create", "host", "ns1.hoster.invalid")
	registerSigned(c, "after.example")
	awaitDSAt(t, public.address, "after.example")
}

// finishRollovers plays the parent and moves the clock, until only keys that have replaced others are left.
func finishRollovers(t *testing.T, c *devtest.Cluster, knot *secondary) {
	t.Helper()
	pace := time.Tick(time.Second / 2) // each step waits until Knot has been asked for its serial
	c.Eventually(3*catchUpTime, "the end of the rollovers", func() error {
		<-pace
		waits := ""
		for _, k := range keyList(t, c).Keys {
			if k.State == "ready" && k.DSSeenAt == "" {
				c.MustCLI("key", "ds-seen", "example", k.ID)
			}
			if k.State != "removed" && (k.State != "active" || k.Replaces == "") {
				waits += fmt.Sprintf("%s %s waits for %q. ", k.State, k.Role, k.WaitsFor)
			}
		}
		if waits == "" {
			return nil
		}
		if strings.Contains(waits, "leave caches") && !strings.Contains(waits, "validator") {
			c.MustCLI("clock", "advance", "26h")
		}
		return fmt.Errorf("%s\n%s", waits, knot.process.Log())
	})
}

// TestStoryCSKRollsBehindKnot follows "Roll a CSK behind a validator" in the manual.
func TestStoryCSKRollsBehindKnot(t *testing.T) {
	t.Parallel()
	requireTool(t, "nsd", "nsd")
	requireTool(t, "knotd", "knot")
	start := time.Now().UTC().AddDate(0, 0, -10)
	c := devtest.Start(t, program(t), "--nodes", "1", "--clock", start.Format(time.RFC3339))
	knot, public := startKnotBetween(t, c, "validator")
	c.MustCLI("epp", "create", "host", "ns1.hoster.invalid")
	validating := knot.config.Text
	settings, err := os.ReadFile(c.Node("n1").Config)
	noError(t, err)
	configure := func(ofKnot, ofNode string, wantsRefusal bool) {
		knot.kill()
		knot.config.Text = ofKnot
		knot.start()
		noError(t, os.WriteFile(c.Node("n1").Config, []byte(ofNode), 0o600))
		noError(t, syscall.Kill(c.Node("n1").PID, syscall.SIGHUP))
		await.True(t, catchUpTime, fmt.Sprint("the rollover is refused: ", wantsRefusal), func() bool {
			return strings.Contains(c.CLI("key", "roll", "example", "--dry-run").Stderr, "two CSKs") == wantsRefusal
		})
	}

	configure(strings.Replace(validating, "dnssec-validation: on", "dnssec-validation: off", 1),
		strings.Replace(string(settings), `role = "validator"`, "", 1), false)
	c.MustCLI("key", "roll", "example")
	c.MustCLI("clock", "advance", "1m")
	registerSigned(c, "during.example")
	awaitDSAt(t, public.address, "during.example")
	finishRollovers(t, c, knot)

	configure(validating, string(settings), true)
	registerSigned(c, "after.example")
	awaitDSAt(t, public.address, "after.example")
}

func TestStoryKnotSigns(t *testing.T) {
	t.Parallel()
	requireTool(t, "nsd", "nsd")
	requireTool(t, "knotd", "knot")
	c := devtest.Start(t, program(t), "--nodes", "1")
	unsigned := regexp.MustCompile(`(?m)^denial = .*`).ReplaceAllString(c.MustCLI("tld", "show", "example"), `denial = "none"`)
	unsigned = strings.Replace(unsigned, "opt_out = true", "", 1)
	policy := clitest.TempFile(t, "example.toml", unsigned)
	c.MustCLI("tld", "remove", "example", "--yes") // quicker than going unsigned
	await.True(t, catchUpTime, "the TLD is made anew", func() bool { return c.CLI("tld", "apply", "-f", policy, "--yes").Code == 0 })
	c.MustCLI("registrar", "set", "registrar-a", "--add-tld", "example")
	c.MustCLI("epp", "create", "host", "ns1.hoster.invalid")
	_, public := startKnotBetween(t, c, "signer")
	for _, name := range []string{"first.example", "second.example"} {
		registerSigned(c, name)
		awaitDSAt(t, public.address, name)
	}
	requireValidZone(t, "the public server", transferFrom(t, public.address, false))
	await.True(t, catchUpTime, "the signer counts as current", func() bool { return secondariesOf(t, c)[0].Current })
}
