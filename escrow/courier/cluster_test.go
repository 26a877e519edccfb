//go:build unix

package courier_test

import (
	"archive/tar"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"cadastre/internal/devcluster"
	"cadastre/internal/pause"
	"cadastre/test/devtest"
)

// waitTimeout is for a machine that is busy with much else.
const waitTimeout = 2 * time.Minute

// site is three processes with a clock that is set by hand, and their agent.
type site struct {
	*agent
	cluster *devcluster.Cluster
	binary  string
	day     time.Time
}

func newSite(t *testing.T, senders ...string) *site {
	s := &site{agent: newAgent(t), binary: must(devcluster.Build(t.Context(), t.TempDir())), day: time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)}
	s.cluster = must(devcluster.Start(t.Context(), devcluster.Config{
		Binary: s.binary, Dir: filepath.Join(t.TempDir(), "dev"), BasePort: must(devcluster.ReserveBasePort(t.Cleanup)), Args: []string{"--clock", "2026-01-01T09:00:00Z"},
	}))
	t.Cleanup(func() {
		if _ = s.cluster.KillAll(); t.Failed() {
			t.Log(s.cluster.Logs())
		}
	})
	for _, id := range senders {
		file := must(s.cluster.Node(id)).Config
		check(os.WriteFile(file, fmt.Appendf(must(os.ReadFile(file)), "\n[escrow]\ndir = 'escrow'\npgp_key_file = %q\nssh_key_file = %q\nicann_url = %q\nicann_password_dir = %q\n",
			s.key("registry.asc"), s.key("ssh"), s.icann.URL, s.keys), 0o600))
		check(errors.Join(s.cluster.KillNode(t.Context(), id), s.cluster.StartNode(t.Context(), id)))
	}
	s.run("registrar", "set", "registrar-a", "--iana-id", "8")
	s.run("epp", "create", "domain", "one.example")
	policy := s.run("tld", "show", "example") + fmt.Sprintf("\n[[escrow]]\ntype = 'full'\nto = '%s'\nhost_key = %q\nday = 'tuesday'\npgp_key = '''\n%s'''\n",
		s.recipient.To, s.recipient.HostKey, strings.ReplaceAll(s.recipient.PGPKey, "\n", "\r\n    "))
	check(os.WriteFile(s.key("policy.toml"), []byte(policy), 0o600))
	s.run("tld", "apply", "-f", s.key("policy.toml"), "--yes")
	return s
}

func (s *site) try(args ...string) devcluster.Result {
	return must(devtest.Call(s.t.Context(), s.binary, append(args, "--dev", s.cluster.Dir())...))
}

func (s *site) run(args ...string) string {
	s.t.Helper()
	r := s.try(args...)
	if r.Code != 0 {
		s.t.Fatalf("%q: %+v", args, r)
	}
	return r.Stdout
}

func (s *site) midnight() string {
	s.day = s.day.AddDate(0, 0, 1)
	s.run("clock", "set", s.day.Format(time.DateOnly))
	return s.day.Format(time.DateOnly)
}

// await waits until the day's deposit is in one of the states, and returns its node.
func (s *site) await(states ...string) string {
	s.t.Helper()
	var r devcluster.Result
	for end := time.Now().Add(waitTimeout); time.Now().Before(end); check(pause.For(s.t.Context(), 500*time.Millisecond)) {
		var recipients []struct {
			Deposits []struct{ State, Node string }
		}
		r = s.try("escrow", "status", "--date", s.day.Format(time.DateOnly), "--json")
		if json.Unmarshal([]byte(r.Stdout), &recipients) == nil && len(recipients[0].Deposits) > 0 && slices.Contains(states, recipients[0].Deposits[0].State) {
			return recipients[0].Deposits[0].Node
		}
	}
	s.t.Fatalf("the deposit is not %s: %+v", states, r)
	return ""
}

// withGnuPG has gpg verify and decrypt a deposit, which is to be the XML.
func (s *site) withGnuPG(name, want string) {
	if _, err := exec.LookPath("gpg"); err != nil {
		s.t.Log("SKIPPED: the check by gpg: it is not installed")
		return
	}
	home := must(os.MkdirTemp("", "gpg")) // short, for the name of its agent's socket
	defer func() {
		_ = exec.CommandContext(s.t.Context(), "gpgconf", "--homedir", home, "--kill", "gpg-agent").Run()
		_ = os.RemoveAll(home)
	}()
	gpg := func(args ...string) []byte {
		return must(exec.CommandContext(s.t.Context(), "gpg", append([]string{"--homedir", home, "--batch"}, args...)...).Output())
	}
	gpg("--import", s.key("agent.asc"), s.key("registry.asc"))
	gpg("--verify", s.path(name+".sig"), s.path(name+".ryde"))
	archive := tar.NewReader(bytes.NewReader(gpg("--decrypt", s.path(name+".ryde"))))
	if must(archive.Next()).Name != name+".xml" || string(must(io.ReadAll(archive))) != want {
		s.t.Errorf("gpg finds something else in %s", name)
	}
}

// TestStoryOfTheSenderThatWasDownAtMidnight: the others raise the alarm, and it delivers the very
// XML that they wrote then.
func TestStoryOfTheSenderThatWasDownAtMidnight(t *testing.T) {
	s := newSite(t, "n3")
	check(s.cluster.KillNode(t.Context(), "n3"))
	s.run("epp", "create", "domain", "evening.example")
	date, out := s.midnight(), t.TempDir()
	name := "example_" + date + "_full_S1_R"
	written := func(node string) string {
		s.run("escrow", "write", "example", "--date", date, "--out", out, "--plain", "--node", node)
		return string(must(os.ReadFile(filepath.Join(out, name+"0.xml"))))
	}
	want := written("n1")
	s.run("epp", "create", "domain", "morning.example")
	s.run("epp", "delete", "domain", "one.example")
	s.run("clock", "set", date+"T17:00:00Z")
	s.await("waiting")
	has(t, s.try("status").Stdout, "critical example: the escrow deposit", "has not arrived, due by 2026-01-03T00:00:00Z", "no node that answers sends any", "open deposits 1")

	check(s.cluster.StartNode(t.Context(), "n3"))
	s.await("reported")
	if sent := s.arrived(name + "0")[0]; sent != want || written("n2") != want || written("n3") != want {
		t.Errorf("nodes differ: n1 wrote\n%s\nn3 sent\n%s", want, sent)
	}
	has(t, want, "one.example", "evening.example", `rdeDomain-1.0">2<`)
	s.withGnuPG(name+"0", want)
	has(t, s.run("escrow", "send", "example", "--date", date), "reported")
	lint(t, want, s.arrived(name + "1")[0], s.report(date))
	s.run("escrow", "write", "example", "--date", date, "--out", out, "--node", "n3")
	has(t, must(devtest.Call(t.Context(), s.binary, "escrow", "verify", filepath.Join(out, name+"0.ryde"), s.path(name+"1.ryde"),
		"--pgp-key", s.key("agent.asc"), "--signer", s.key("registry.asc"))).Stdout, "Nothing is wrong")
}

// TestEscrowNodeKilledAtEveryStep kills the sending process, which stays down until another has
// delivered.
func TestEscrowNodeKilledAtEveryStep(t *testing.T) {
	long(t)
	t.Parallel()
	s := newSite(t, "n1", "n2", "n3")
	key := s.key("registry.asc")
	for _, step := range []string{"writing", "login", "after write sig", "after write ryde", "before rename sig", "after rename sig", "after rename ryde", "before report", "after report"} {
		reached, killed := make(chan struct{}), make(chan struct{})
		var once atomic.Bool
		s.at(step, func() error {
			if once.Swap(true) {
				return nil
			}
			close(reached)
			select {
			case <-killed:
			case <-t.Context().Done():
			}
			return errors.New("dead")
		})
		if step == "writing" { // it waits for its key
			check(errors.Join(os.Rename(key, key+".away"), syscall.Mkfifo(key, 0o600)))
			close(reached)
		}
		date := s.midnight()
		select {
		case <-reached:
		case <-time.After(waitTimeout):
			t.Fatalf("%s is not reached", step)
		}
		victim := s.await("sending", "reporting")
		check(s.cluster.KillNode(t.Context(), victim))
		if close(killed); step == "writing" {
			check(os.Rename(key+".away", key))
		}
		t.Logf("%s: %s killed, %s carried on", step, victim, s.await("reported"))
		name := "example_" + date + "_full_S1_R0"
		deposit := s.arrived(name)[0]
		lint(t, deposit, s.report(date))
		s.withGnuPG(name, deposit)
		check(s.cluster.StartNode(t.Context(), victim))
	}
	if left := s.files("*.part"); len(left) > 0 {
		t.Errorf("left behind: %q", left)
	}
}

// TestEscrowAlarms: of a server that fails, fills or hangs, status and the alerting rules tell
// hours before the deadline.
func TestEscrowAlarms(t *testing.T) {
	long(t)
	t.Parallel()
	s := newSite(t, "n2")
	for _, c := range []struct {
		event, says string
		fault       func() error
	}{
		{"connect", "cannot be reached", func() error { return errors.New("down") }},
		{"before write", "may be full", func() error { return syscall.ENOSPC }},
		{"before write", "stopped answering", func() error { <-t.Context().Done(); return errors.New("late") }},
	} {
		s.at(c.event, c.fault)
		date := s.midnight()
		s.await("failed")
		s.at("connect", func() error { return errors.New("down") })
		has(t, s.try("status").Stdout, "warning  example: the escrow deposit", c.says)
		s.alerts("CadastreEscrowFailing")
		s.run("clock", "set", date+"T16:01:00Z")
		s.alerts("CadastreEscrowFailing", "CadastreEscrowDeadline")
		s.on(nil)
		s.run("escrow", "send", "example", "--date", date, "--wait", "0")
		s.await("reported")
		s.alerts()
	}
	s.run("epp", "-r", "registrar-b", "create", "domain", "two.example") // it has no IANA number
	s.midnight()
	s.await("reported")
	has(t, s.try("status").Stdout, "lacks 1 of 2 names")
	s.alerts("CadastreEscrowLacksNames")
}

// alerts has promtool say which alerts about deposits fire if the metrics of n2 stay as they are
// for an hour.
func (s *site) alerts(firing ...string) {
	s.t.Helper()
	if _, err := exec.LookPath("promtool"); err != nil {
		s.t.Log("SKIPPED: the alerts: promtool is not installed")
		return
	}
	s.run("escrow", "status", "--node", "n2") // it has caught up then
	response := must(http.DefaultClient.Do(must(http.NewRequestWithContext(s.t.Context(), http.MethodGet, must(s.cluster.Node("n2")).Metrics, nil))))
	defer func() { _ = response.Body.Close() }()
	test := fmt.Sprintf("rule_files: [%q]\ntests:\n- interval: 1m\n  input_series:\n", must(filepath.Abs("../../deploy/prometheus/cadastre.rules.yml")))
	for line := range strings.Lines(string(must(io.ReadAll(response.Body)))) {
		if series, value, _ := strings.Cut(strings.TrimSpace(line), " "); strings.HasPrefix(series, "cadastre_escrow_") {
			test += fmt.Sprintf("  - {series: %q, values: '%s+0x60'}\n", series, value)
		}
	}
	test += "  promql_expr_test:\n  - expr: count by (alertname) (ALERTS{alertstate='firing',alertname=~'CadastreEscrow.*'})\n    eval_time: 1h\n    exp_samples:\n"
	for _, name := range firing {
		test += fmt.Sprintf("    - {labels: '{alertname=%q}', value: 1}\n", name)
	}
	check(os.WriteFile(s.key("alerts.yml"), []byte(test), 0o600))
	if out, err := exec.CommandContext(s.t.Context(), "promtool", "test", "rules", s.key("alerts.yml")).CombinedOutput(); err != nil {
		s.t.Errorf("promtool: %v\n%s\n%s", err, out, test)
	}
}
