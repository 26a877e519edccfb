package e2e

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"cadastre/cmd/cadastre/tldcmd"
	"cadastre/escrow/sealed"
	"cadastre/test/clitest"
	"cadastre/test/devtest"
	"cadastre/test/tmchtest"
)

// launchSite is a dev cluster whose clock the test moves.
type launchSite struct {
	*devtest.Cluster
	t      *testing.T
	policy string
	nowMs  atomic.Int64
}

func newLaunchSite(t *testing.T, nodes string, now time.Time) *launchSite {
	s := &launchSite{t: t, Cluster: devtest.Start(t, program(t), "--nodes", nodes, "--clock", now.Format(time.RFC3339))}
	s.nowMs.Store(now.UnixMilli())
	s.policy = s.MustCLI("tld", "show", "example")
	return s
}

func (s *launchSite) now() time.Time { return time.UnixMilli(s.nowMs.Load()).UTC() }

// pass moves the clock, unless the cluster has no leader just now.
func (s *launchSite) pass(d time.Duration) {
	s.nowMs.Add(d.Milliseconds())
	s.CLI("clock", "set", s.now().Format(time.RFC3339))
}

func (s *launchSite) setPhases(phases string) {
	applyPolicy(s.t, s.Cluster, strings.Replace(s.policy, "launch_phases = []", "launch_phases = ["+phases+"]", 1))
}

// want runs a command, and wants each of the texts in what it prints.
func (s *launchSite) want(line string, texts ...string) {
	s.t.Helper()
	r := s.CLI(strings.Fields(line)...)
	for _, text := range texts {
		if !strings.Contains(r.Stdout+r.Stderr, text) {
			s.t.Errorf("%s: want %q in\n%s%s", line, text, r.Stdout, r.Stderr)
		}
	}
}

// claim returns the command that registers a label with the notice of another, or the same.
func (s *launchSite) claim(label, noticeOf string, ago, left time.Duration) string {
	notAfter := s.now().Add(left)
	return fmt.Sprintf("epp create domain %s.example --phase claims --notice %s,%s,%s",
		label, tmchtest.NoticeID(noticeOf, notAfter), notAfter.Format(time.RFC3339), s.now().Add(-ago).Format(time.RFC3339))
}

// rightsMaterial has files, and the facts in them, for the three cases of ICANN's tests.
type rightsMaterial struct {
	ca, crl, smdrl, dnl                   string
	valid, broken, revoked, revokedSigner string
	// labels are in all those marks and on the claims list; the first has the lookup key.
	labels        [3]string
	key, markName string
}

// TestStoryClearinghouseRightsProtection follows the cases minimumRPMs-01 to -03 of ICANN's tests.
func TestStoryClearinghouseRightsProtection(t *testing.T) {
	t.Parallel()
	now := time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)
	t.Run("own", func(t *testing.T) {
		ca, labels := tmchtest.NewAuthority(now), [3]string{"salt", "stone", "salt-stone"}
		sign := func(id string, signer int64) string {
			return ca.Sign(tmchtest.Mark{ID: id, Signer: signer, Labels: labels[:]})
		}
		file := func(content string) string { return clitest.TempFile(t, "file", content) }
		good := sign("1-1", tmchtest.GoodSigner)
		checkRightsProtection(newLaunchSite(t, "1", now), &rightsMaterial{
			ca: file(string(ca.PEM())), crl: file(string(ca.CRL())), smdrl: file(tmchtest.KeyList("smd-id", now, "2-1")), dnl: file(tmchtest.ClaimsList(now, now.AddDate(0, -1, 0), labels[:]...)),
			valid: file(tmchtest.MarkFile(good)), broken: file(tmchtest.MarkFile(strings.Replace(good, "tiles", "roofs", 1))),
			revoked: file(tmchtest.MarkFile(sign("2-1", tmchtest.GoodSigner))), revokedSigner: file(tmchtest.MarkFile(sign("3-1", tmchtest.RevokedSigner))),
			labels: labels, key: "key/salt", markName: "Salt & Stone",
		})
	})
	t.Run("ICANN's", func(t *testing.T) {
		dir := tmchtest.Vectors(t) + "/"
		checkRightsProtection(newLaunchSite(t, "1", now), &rightsMaterial{
			ca: dir + "icann-tmch-pilot.crt", crl: dir + "icann-tmch-pilot.crl", smdrl: dir + "smdrl-test.csv", dnl: dir + "rst-testDNL.csv",
			valid: dir + "smd/Trademark-Agent-English-Active.smd", broken: dir + "smd/bad-signature.smd",
			revoked: dir + "smd/Trademark-Agent-English-Revoked.smd", revokedSigner: dir + "smd/TMVRevoked-Trademark-Agent-English-Active.smd",
			labels: [3]string{"test---validate", "test-validate", "testvalidate"}, key: "2024091300/6/a/b/arJyPPf2CK7f21bVGne0qMgW0000000001", markName: "Test & Validate",
		})
	})
}

func checkRightsProtection(s *launchSite, m *rightsMaterial) {
	const day = 24 * time.Hour
	s.want("tmch load --dnl "+m.dnl, "--unsigned")
	s.want("tmch load --crl "+m.crl, "add --ca FILE")
	s.want("tmch load --unsigned --ca "+m.ca+" --dnl "+m.smdrl, "line 2", "nothing was changed")
	s.want("tmch status", "No CA is loaded")
	s.MustCLI("tmch", "load", "--ca", m.ca)
	s.setPhases(`{type = "claims"}`)
	s.want("epp check domain "+m.labels[0]+".example --phase claims --claims", "2306", "not loaded the claims list")
	s.want("epp create domain "+m.labels[0]+".example --phase claims", "2306", "not loaded the claims list")
	s.MustCLI("tmch", "load", "--ca", m.ca, "--crl", m.crl, "--smdrl", m.smdrl, "--dnl", m.dnl, "--unsigned")
	s.want("tmch load --unsigned --dnl "+m.dnl, "0 new or changed, 0 removed")
	s.want("tmch load --unsigned --dnl "+clitest.TempFile(s.t, "short", tmchtest.ClaimsList(s.now(), s.now(), "one")), "--force")

	s.want("epp check domain "+m.labels[0]+".example --phase claims --claims", "exists=1", m.key)
	if out := s.MustCLI("epp", "check", "domain", "unlisted.example", "--phase", "claims", "--claims"); !strings.Contains(out, "exists=0") || strings.Contains(out, "claimKey") {
		s.t.Errorf("the check of an unlisted label: %s", out)
	}
	label := m.labels[0]
	s.want("epp create domain "+label+".example --phase claims", "2003")
	s.want(s.claim(label, "other", time.Hour, day), "2306", "checksum")
	s.want(s.claim(label, label, 2*time.Hour, -time.Hour), "2306", "has ended")
	s.want(s.claim(label, label, 400*day, day), "2306", "hours ago")
	s.want(s.claim(label, label, time.Hour, day), "1000")
	s.want("epp info domain "+label+".example --phase claims", "1000", "clID: registrar-a")

	for i, model := range []string{`{type = "sunrise"}`, `{type = "sunrise", applications = true}`} {
		s.setPhases(model)
		create := "epp create domain " + m.labels[1+i] + ".example --phase sunrise"
		s.want(create, "2003")
		s.want(create+" --smd "+m.broken, "2306", "signature of the mark is wrong")
		s.want(create+" --smd "+m.revoked, "2306", "has revoked")
		s.want(create+" --smd "+m.revokedSigner, "2306", "signed the mark is revoked")
		s.want("epp create domain unlisted.example --phase sunrise --smd "+m.valid, "2306", "does not have the label")
		s.want(create+" --smd "+m.valid, fmt.Sprint(1000+i))
	}
	s.want("epp info domain "+m.labels[1]+".example --phase sunrise", "1000", "clID: registrar-a")
	var applications []tldcmd.ApplicationDocument
	decodeJSON(s.t, s.MustCLI("launch", "applications", "--json"), &applications)
	if len(applications) != 1 || applications[0].Status != "validated" || applications[0].MarkName != m.markName || applications[0].SignedMarkID == "" {
		s.t.Fatalf("applications: %+v", applications)
	}
	s.want("epp info domain "+m.labels[2]+".example --phase sunrise --include-mark --application "+applications[0].ID, m.markName)
	s.MustCLI("launch", "allocate", applications[0].ID)
	s.want("tmch status --json", `"waiting": 1`, `"waiting": 2`, `"due_at": "2027-01-02T02:00:00`)
	s.MustCLI("check")
	s.pass(2 * day)
	s.awaitOutput("status", "the trademark list smdrl is missing or stale", "has not taken the report")
}

// awaitOutput waits until a command prints the texts, and moves the clock meanwhile.
func (s *launchSite) awaitOutput(line string, texts ...string) {
	s.t.Helper()
	var passed time.Time
	s.Eventually(3*time.Minute, line, func() error {
		if time.Since(passed) < time.Second/2 {
			return errors.New("not asked yet")
		}
		s.pass(time.Minute)
		r := s.CLI(strings.Fields(line)...)
		if passed = time.Now(); slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(r.Stdout, text) }) {
			return fmt.Errorf("want %q in\n%s%s", texts, r.Stdout, r.Stderr)
		}
		return nil
	})
}

// connect has each node ask the clearinghouse and ICANN, under its own id as the user.
func (s *launchSite) connect(db *tmchtest.Database, icannURL string) {
	key, err := sealed.Public(db.Keys)
	for _, node := range s.Info().Nodes {
		config, readErr := os.ReadFile(node.Config)
		config = fmt.Appendf(config, "\n[tmch]\nurl = %q\nlogin_dir = %q\npgp_key_file = %q\n[escrow]\nicann_url = %q\nicann_password_dir = %[2]q\n",
			db.URL, filepath.Dir(clitest.TempFile(s.t, "example", node.ID+":"+tmchtest.Password)), clitest.TempFile(s.t, "key", string(key)), icannURL)
		if err := errors.Join(err, readErr, os.WriteFile(node.Config, config, 0o600)); err != nil {
			s.t.Fatal(err)
		}
	}
	s.Stop()
	s.Run()
}

// killAt waits until a request hangs at a point, and kills the leader and the node that sent it. Once
// the clearinghouse has taken a file, the sender stays down until the returned function is called, so
// that another node has to send the same bytes. At the other points it starts again at once, which
// spares the wait for its lease.
func (s *launchSite) killAt(db *tmchtest.Database, point string, cause func()) (restart func()) {
	var sender atomic.Pointer[string]
	db.At(point, func(r *http.Request) int {
		user, _, _ := r.BasicAuth()
		sender.Store(&user)
		<-r.Context().Done()
		return http.StatusGatewayTimeout
	})
	cause()
	s.Eventually(3*time.Minute, "a request "+point, func() error {
		if s.awaitOutput("tmch status", "LIST"); sender.Load() == nil {
			return errors.New("none has come")
		}
		return nil
	})
	start := func(id string) {
		if err := s.Running().StartNode(s.t.Context(), id); err != nil {
			s.t.Fatal(err)
		}
	}
	var members struct{ Leader string }
	s.Eventually(time.Minute, "a leader", func() error {
		if r := s.CLI("cluster", "members", "--json"); json.Unmarshal([]byte(r.Stdout), &members) != nil || members.Leader == "" {
			return fmt.Errorf("%+v", r)
		}
		return nil
	})
	leader := members.Leader
	s.KillNode(leader)
	if leader != *sender.Load() {
		s.KillNode(*sender.Load())
		start(leader)
	}
	if point != tmchtest.AfterUpload {
		start(*sender.Load())
		return func() {}
	}
	return func() { start(*sender.Load()) }
}

// TestStoryClearinghouseOutlastsLeaders kills the leader at each step of an exchange with a
// clearinghouse that also fails. That fails the test for a report that is wrong, late or repeated.
func TestStoryClearinghouseOutlastsLeaders(t *testing.T) {
	t.Parallel()
	s := newLaunchSite(t, "3", time.Date(2027, 1, 20, 1, 0, 0, 0, time.UTC))
	db, labels := tmchtest.NewDatabase(t, s.now), []string{"l0", "l1", "l2", "l3", "unknown"}
	db.Publish("/dnl/dnl-latest", tmchtest.ClaimsList(s.now(), s.now().AddDate(0, -1, 0), labels...))
	db.Publish("/dnl/surl-latest", tmchtest.KeyList("DNL", s.now()))
	db.Publish("/smdrl/smdrl-latest", tmchtest.KeyList("smd-id", s.now()))
	var monthly sync.Map
	icann := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		if _, isRetry := monthly.Swap(r.URL.Path, string(body)); !isRetry {
			w.WriteHeader(http.StatusServiceUnavailable)
			return
		}
		_, _ = io.WriteString(w, `<response><result code="1000"/></response>`)
	}))
	t.Cleanup(icann.Close)
	s.MustCLI("registrar", "set", "registrar-a", "--iana-id", "1001")
	s.setPhases(`{type = "claims"}`)
	restart := s.killAt(db, tmchtest.BeforeList, func() { s.connect(db, icann.URL) })
	s.awaitOutput("tmch status --json", `"entries": 5`)
	restart()

	for i, point := range []string{tmchtest.BeforeUpload, tmchtest.AfterUpload, tmchtest.BeforeLog, tmchtest.AfterLog} {
		restart := s.killAt(db, point, func() {
			db.At(point, func(*http.Request) int { return http.StatusBadGateway })
			s.pass(3 * time.Hour)
			s.awaitOutput(s.claim(labels[i], labels[i], time.Hour, 24*time.Hour), "1000")
		})
		s.awaitOutput("tmch status --json", fmt.Sprintf(`"accepted": %d`, i+1))
		restart()
	}
	s.awaitOutput(fmt.Sprint("registrar set registrar-a --iana-id ", tmchtest.UnknownRegistrar), "registrar-a")
	s.pass(3 * time.Hour)
	s.awaitOutput(s.claim("unknown", "unknown", time.Hour, 24*time.Hour), "1000")
	s.awaitOutput("tmch status", "unknown.example", "rejected", "4602")
	s.awaitOutput("status", "report to the Trademark Clearinghouse is rejected: 1")
	s.MustCLI("registrar", "set", "registrar-a", "--iana-id", "1001")
	s.MustCLI("tmch", "resend", "--tld", "example")
	s.awaitOutput("tmch status --json", `"accepted": 5`)
	if got := db.Accepted(); len(got) != len(labels) {
		t.Errorf("the clearinghouse has %q", got)
	}

	s.pass(time.Date(2027, 2, 2, 0, 0, 0, 0, time.UTC).Sub(s.now()))
	s.Eventually(3*time.Minute, "both monthly reports", func() error {
		logs := ""
		for _, node := range s.Info().Nodes {
			content, _ := os.ReadFile(node.Log) // a missing line shows below
			logs += string(content)
		}
		if count := strings.Count(logs, "ICANN has accepted a report"); count != 2 {
			return fmt.Errorf("%d are accepted", count)
		}
		return nil
	})
	if got, _ := monthly.Load("/report/registrar-transactions/example/2027-01"); got != s.MustCLI("report", "show", "transactions", "--tld", "example") {
		t.Errorf("ICANN got %q", got)
	}
	s.MustCLI("check")
}
