package e2e

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"cadastre/cluster/health"
	"cadastre/cluster/identity"
	"cadastre/cmd/cadastre/cli"
	"cadastre/internal/devcluster"
	"cadastre/node"
	"cadastre/test/await"
	"cadastre/test/clitest"
	"cadastre/test/devtest"
	"cadastre/test/freeport"
)

// statusReader is an operator who knows only what "cadastre status" prints.
type statusReader struct {
	t *testing.T
	// cli runs a command with the flags of the connection.
	cli func(args ...string) devcluster.Result
}

func (o *offlineCluster) readerAt(id string) statusReader {
	return statusReader{t: o.t, cli: func(args ...string) devcluster.Result { return o.try(id, args...) }}
}

// await waits until the finding is there, or gone.
func (r statusReader) await(key string, isWanted bool) (found health.Finding) {
	r.t.Helper()
	await.NoError(r.t, time.Minute, fmt.Sprintf("status has %s: %v", key, isWanted), func() error {
		result := r.cli("status", "--json")
		var status struct {
			ToDo []health.Finding `json:"to_do"`
		}
		if err := json.Unmarshal([]byte(result.Stdout), &status); err != nil {
			return fmt.Errorf("%w: %s", err, result.Stderr)
		}
		at := slices.IndexFunc(status.ToDo, func(f health.Finding) bool { return f.Key == key })
		if (at >= 0) != isWanted {
			return fmt.Errorf("it has %+v", status.ToDo)
		}
		if isWanted {
			found = status.ToDo[at]
		}
		return nil
	})
	return found
}

// remedy waits for a finding and returns the commands that it prints, with the placeholders filled from
// pairs. TestEveryRemedyIsTried in cluster/health looks for its calls.
func (r statusReader) remedy(key string, pairs ...string) (commands [][]string) {
	r.t.Helper()
	advice := r.await(key, true).Command
	for _, found := range regexp.MustCompile(`cadastre (.+?)([,;] |$)`).FindAllStringSubmatch(advice, -1) {
		var words []string
		for word := range strings.FieldsSeq(found[1]) {
			words = append(words, strings.NewReplacer(pairs...).Replace(strings.Trim(word, "'")))
		}
		commands = append(commands, words)
	}
	if len(commands) == 0 {
		r.t.Fatalf("%s prints no command: %q", key, advice)
	}
	return commands
}

func (r statusReader) run(command []string) string {
	r.t.Helper()
	result := r.cli(command...)
	if result.Code != cli.ExitOK {
		r.t.Fatalf("%q: %s", command, result.Stderr)
	}
	return result.Stdout
}

func (o *offlineCluster) editSettings(id string, edit func(string) string) {
	o.t.Helper()
	text, err := os.ReadFile(o.node(id).Config)
	noError(o.t, err)
	noError(o.t, os.WriteFile(o.node(id).Config, []byte(edit(string(text))), 0o600))
}

// In these stories, a registration shows that EPP works, and the zone is verified at the end.

func TestStoryRemediesOfCertificates(t *testing.T) {
	t.Parallel()
	o := killAll(t, devtest.Start(t, program(t), "--nodes", "1"))
	r := o.readerAt("n1")
	ca := filepath.Join(o.c.Dir, "ca")
	settings, err := node.LoadConfig(o.node("n1").Config)
	noError(t, err)
	install := func(dir string) {
		noError(t, os.Rename(filepath.Join(dir, "n1.key"), settings.TLS.Key))
		noError(t, os.Rename(filepath.Join(dir, "n1.crt"), settings.TLS.Cert))
	}
	filesOf := func(dir, name string) devcluster.Files {
		paths := identity.PathsIn(dir, name)
		return devcluster.Files{Cert: paths.Certificate, Key: paths.Key}
	}
	aged := t.TempDir()
	renewed := t.TempDir()
	o.must("ca", "node", "n1", "--dir", ca, "--out", aged, "--lifetime", "240h", "--host", "127.0.0.1,localhost")
	install(aged)
	o.start("n1")
	o.waitServing("n1")
	r.run(r.remedy("Certificate/n1/node")[0])
	r.await("Certificate/n1/node", false)
	o.register("n1", "node", 1)

	o.must("ca", "node", "n1", "--dir", ca, "--out", aged, "--lifetime", "9528h", "--host", "127.0.0.1,localhost")
	install(aged)
	r.run(r.remedy("YearlyCertificates/cluster")[0])
	r.await("YearlyCertificates/cluster", false)
	o.register("n1", "yearly", 1)

	o.must("ca", "registrar", "registrar-a", "--dir", ca, "--out", aged, "--lifetime", "240h")
	o.info.Registrars[0].Files = filesOf(aged, "registrar-a")
	o.operate("n1", "registrar", "set", "registrar-a", "--add-epp-cert", o.info.Registrars[0].Cert)
	o.register("n1", "aged", 1)
	commands := r.remedy("ClientCertificate/registrar-a/registrar", "CA", ca, "DIR", renewed)
	o.must(commands[0]...)
	r.run(commands[1])
	o.info.Registrars[0].Files = filesOf(renewed, "registrar-a")
	o.stop("n1") // in the place of the day for which a node remembers the old certificate
	o.start("n1")
	o.waitServing("n1")
	o.register("n1", "renewed", 1)
	r.await("ClientCertificate/registrar-a/registrar", false)

	o.must("ca", "operator", "ann", "--dir", ca, "--out", aged, "--lifetime", "240h")
	o.info.Operator = filesOf(aged, "ann")
	o.must(r.remedy("ClientCertificate/ann/operator", "CA", ca, "DIR", aged)[0]...)
	r.await("ClientCertificate/ann/operator", false)

	// Nobody is asked to renew the certificate of a leaver, or of a registrar that is disabled.
	ann := o.info.Operator
	o.must("ca", "operator", "leaver", "--dir", ca, "--out", aged, "--lifetime", "48h")
	o.info.Operator = filesOf(aged, "leaver")
	o.operate("n1", "registrar", "list")
	o.info.Operator = ann
	o.info.Registrars[0].Files = filesOf(aged, "registrar-a")
	o.register("n1", "again", 1)
	for key, command := range map[string][]string{
		"ClientCertificate/leaver/operator":       {"operator", "revoke", "leaver", "--reason", "left"},
		"ClientCertificate/registrar-a/registrar": {"registrar", "set", "registrar-a", "--state", "disabled", "--reason", "closed"},
	} {
		if found := r.await(key, true); found.Urgency != health.Soon {
			t.Errorf("a client's certificate is %s: %+v", found.Severity(), found)
		}
		r.run(command)
		r.await(key, false)
	}
}

// TestStoryRemediesOfNodes has n3 lose touch, die and be removed, while a secondary of n2 is dead.
func TestStoryRemediesOfNodes(t *testing.T) {
	t.Parallel()
	o := killAll(t, devtest.Start(t, program(t)))
	r := o.readerAt("n1")
	before := o.node("n3").Raft
	own := strings.Replace(before, "127.0.0.1", "127.0.0.3", 1)
	raftAt := func(listen string) {
		table := regexp.MustCompile(`\[raft\]\nlisten = .*\nadvertise = .*`)
		o.editSettings("n3", func(text string) string {
			return table.ReplaceAllString(text, fmt.Sprintf("[raft]\nlisten = %q\nadvertise = %q", listen, own))
		})
		o.start("n3")
	}
	o.editSettings("n2", func(text string) string {
		return text + fmt.Sprintf("\n[[dns.secondary]]\nname = 'far'\naddress = %q\n", freeport.Address(t))
	})
	o.start("n1")
	o.start("n2")
	o.editSettings("n3", func(text string) string { // a public address, which Raft does not use
		return strings.Replace(text, "[dns]\n", "[dns]\nadvertise = ['127.0.0.4']\n", 1)
	})
	raftAt(own)
	o.waitVoters("n1", 3)
	policy := strings.Replace(o.operate("n1", "tld", "show", "example"), "192.0.2.3", "127.0.0.3", 1)
	policy = strings.Replace(policy, "192.0.2.2", "127.0.0.4", 1)
	o.operate("n1", "tld", "apply", "--yes", "-f", clitest.TempFile(t, "before.toml", policy))
	o.waitVoters("n1", 3)
	shown := strings.Fields(r.await("SecondaryBehind/example/far", true).Command)[1:]
	identityFlags := []string{"--ca", o.info.CA, "--cert", o.info.Operator.Cert, "--key", o.info.Operator.Key}
	requireLines(t, "the secondaries", o.must(append(shown, identityFlags...)...), "far")

	o.stop("n3")
	raftAt(before) // where no leader looks for it
	o.readerAt("n3").await("NoLeader/cluster", true)
	o.leaderSeenBy("n1", "n3")
	both := o.node("n3").Admin + "," + o.node("n1").Admin
	o.must(append([]string{"registrar", "set", "registrar-a", "--name", "Renamed", "--addr", both}, identityFlags...)...)

	o.stop("n3")
	r.run(r.remedy("NodeDown/n3")[0])
	r.await("NodeDown/n3", false)
	r.await("RetiredNameServer/example/b.nic.example", true)
	file := filepath.Join(t.TempDir(), "after.toml")
	commands := r.remedy("RetiredNameServer/example/c.nic.example", "FILE", file)
	noError(t, os.WriteFile(file, []byte(strings.Replace(r.run(commands[0]), "127.0.0.3", "192.0.2.4", 1)), 0o600))
	r.run(append(commands[1], "--yes"))
	r.await("RetiredNameServer/example/c.nic.example", false)
	o.register("n1", "after", 1)
}

func TestStoryRemedyOfEvenVoters(t *testing.T) {
	t.Parallel()
	c := devtest.Start(t, program(t), "--nodes", "5")
	r := statusReader{t: t, cli: c.CLI}
	c.MustCLI("cluster", "transfer-leader", "n1")
	c.KillNode("n5")
	r.run(r.remedy("NodeDown/n5")[0])
	r.run(r.remedy("EvenVoters/cluster", "NODE", "n4")[0])
	r.await("EvenVoters/cluster", false)
	c.MustCLI("epp", "create", "host", "ns1.hoster.invalid")
	registerSigned(c, "after.example")
	awaitDSAt(t, c.Node("n4").DNS, "after.example")
}

// TestStoryRemediesOfHolds ends what a restore, a mass removal, a freeze and a drain hold back.
func TestStoryRemediesOfHolds(t *testing.T) {
	t.Parallel()
	c := devtest.Start(t, program(t), "--nodes", "1", "--clock", "manual")
	backup := filepath.Join(t.TempDir(), "backup")
	c.MustCLI("tld", "set", "example", "publication.max_removed_delegations=1", "--yes")
	c.MustCLI("billing", "settings", "-f", clitest.TempFile(t, "billing.toml", "no_invoices = true\nclose_on_day = 1\n"))
	c.MustCLI("api", "token", "create", "--person", "operator")
	c.MustCLI("epp", "create", "host", "ns.host.invalid")
	names := []string{"one.example", "two.example"}
	for _, name := range names {
		c.MustCLI("epp", "create", "domain", name, "--ns", "ns.host.invalid")
	}
	c.MustCLI("zone", "status", "--wait", "1m")
	c.MustCLI("clock", "advance", "2h")
	for _, name := range names {
		c.MustCLI("epp", "delete", "domain", name)
	}
	r := statusReader{t: t, cli: c.CLI}
	r.run(r.remedy("ZoneHeld/example")[0])
	r.await("ZoneHeld/example", false)

	c.MustCLI("freeze", "on", "--tld", "example", "--reason", "a test")
	r.run(r.remedy("TLDFrozen/example", "TEXT", "over")[0])
	r.await("TLDFrozen/example", false)
	c.MustCLI("freeze", "on", "--all", "--reason", "a test")
	r.run(r.remedy("RegistryFrozen/cluster", "TEXT", "over")[0])
	r.await("RegistryFrozen/cluster", false)

	c.MustCLI("backup", "--out", backup)
	o := killAll(t, c)
	n := o.node("n1")
	takeOver(t, n, "restore", backup)
	o.renewLogin()
	o.start("n1")
	o.waitServing("n1")
	o.must("node", "drain", "--config", n.Config)
	r = o.readerAt("n1")
	o.must(r.remedy("NodeDrained/n1", "/etc/cadastre/node.toml", n.Config)[0]...)
	r.run(r.remedy("TokensHeld/cluster")[0])
	r.run(r.remedy("OutboxHeld/cluster")[0])
	r.run(r.remedy("PeriodsHeld/cluster")[0])
	r.run(r.remedy("InvoicesHeld/cluster", "NUMBER", "none")[0])
	r.await("NodeDrained/n1", false)
	for _, kind := range []string{"TokensHeld", "OutboxHeld", "PeriodsHeld", "InvoicesHeld"} {
		r.await(kind+"/cluster", false)
	}
	o.register("n1", "after", 1)
}

func TestStoryHeartbeat(t *testing.T) {
	t.Parallel()
	var calls atomic.Int32
	monitor := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		calls.Add(1)
		if r.URL.Path != "/new" {
			w.WriteHeader(http.StatusGone)
		}
	}))
	defer monitor.Close()
	o := killAll(t, devtest.Start(t, program(t), "--nodes", "1"))
	o.editSettings("n1", func(text string) string { return text + "\n[monitor]\nheartbeat_url = '" + monitor.URL + "'\n" })
	o.start("n1")
	await.True(t, time.Minute, "the first call", func() bool { return calls.Load() == 1 })
	requireLines(t, "the finding", o.readerAt("n1").await("HeartbeatFails/n1", true).Text, "status 410")

	o.editSettings("n1", func(text string) string { return strings.Replace(text, monitor.URL, monitor.URL+"/new", 1) })
	noError(t, o.servers["n1"].Process.Signal(syscall.SIGHUP))
	await.True(t, time.Minute, "a call after the reload", func() bool { return calls.Load() == 2 })
	o.readerAt("n1").await("HeartbeatFails/n1", false)
}
