package e2e

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"cadastre/admin/jsondoc"
	"cadastre/cmd/cadastre/cli"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/await"
	"cadastre/test/devtest"
)

const (
	// keptInterrupted is a directory of a release from feature level 7 on. It has a registry of its own,
	// because a hold and a paused zone would change most answers of the first one.
	keptInterrupted      = "interrupted"
	interruptedScript    = "interrupted.txtar"
	interruptedQuestions = "testdata/interrupted-questions.txt"
	// keptSealKey opens the keys in its folder, so that its zones can be signed further. It guards nothing else.
	keptSealKey = "seal.key"
	// plannedNames make a plan of twenty steps, which leaves time to kill the node between two of them.
	plannedNames = 4000
)

// keepInterrupted plays interruptedScript and keeps a backup. Then it kills the node in the middle of a
// plan, and keeps its folder.
func keepInterrupted(t *testing.T, binary, out string, level uint32) {
	t.Helper()
	noError(t, errors.Join(os.RemoveAll(out), os.Mkdir(out, 0o755)))
	c := devtest.Start(t, binary, "--nodes", "1", "--clock", "2027-01-11T09:00:00Z")
	s := newSession(t, binary, c)
	s.steps = map[string]func(){"restore": s.restoreInPlace}
	s.play(readScript(t, interruptedScript))
	c.MustCLI("backup", "--out", filepath.Join(out, keptBackup))
	s.killDuringPlan()
	s.keepKilled(out, upgradeManifest{Level: level, IsInterrupted: true})
	requirePlanUnderWay(t, unpack(t, out, keptKilled))
}

// keepKilled keeps the folder and the seal key of the killed node beside its backup, and the answers from both.
func (s *session) keepKilled(out string, m upgradeManifest) {
	t := s.t
	config := s.c.Node("n1").Config
	seal, err := os.ReadFile(filepath.Join(filepath.Dir(config), "tls", keptSealKey))
	noError(t, errors.Join(err, os.WriteFile(filepath.Join(out, keptSealKey), seal, 0o600)))

	m.Program = strings.TrimSpace(devtest.Run(t, s.binary, "--version").Stdout)
	m.Held = map[string]heldAnswer{keptKilled: packFolder(t, s.binary, config, filepath.Join(out, keptKilled+archiveSuffix))}
	m.ClusterID = m.Held[keptKilled].ClusterID
	writeKeptJSON(t, filepath.Join(out, "manifest.json"), m)
	keepAnswers(t, s.binary, out, &m)
}

// useSealKey gives a node that does not run yet a copy of the file as its seal key.
func (n *keptNode) useSealKey(path string) {
	n.t.Helper()
	seal, err := os.ReadFile(path)
	noError(n.t, errors.Join(err, os.WriteFile(filepath.Join(n.dir, keptSealKey), seal, 0o600))) // git does not keep this mode
	config, err := os.ReadFile(n.config)
	noError(n.t, errors.Join(err, os.WriteFile(n.config, fmt.Appendf(config, "keys = {seal_file = %q}\n", keptSealKey), 0o600)))
}

// restoreInPlace replaces the only node's data by a backup of them. The node keeps its keys.
func (s *session) restoreInPlace() {
	t, n, backup := s.t, s.c.Node("n1"), filepath.Join(s.values["dir"], "backup")
	s.c.MustCLI("backup", "--out", backup)
	s.c.KillNode(n.ID)
	lost := n.Data + ".lost"
	noError(t, errors.Join(os.Rename(n.Data, lost), os.Mkdir(n.Data, 0o700), os.Rename(filepath.Join(lost, "keys"), filepath.Join(n.Data, "keys"))))
	if r := devtest.Run(t, s.binary, "restore", "--new-cluster", "--from", backup, "--config", n.Config); r.Code != cli.ExitOK {
		t.Fatalf("restore: %s", r.Stderr)
	}
	noError(t, s.c.Running().StartNode(t.Context(), n.ID))
	await.True(t, time.Minute, "the restored node leads", func() bool { return s.c.CLI("zone", "status").Code == cli.ExitOK })
}

// killDuringPlan imports many names, and kills the node once a plan has changed some of them.
func (s *session) killDuringPlan() {
	var names, table strings.Builder
	table.WriteString("name,sponsor,created_at,expires_at\n")
	for i := range plannedNames {
		fmt.Fprintf(&names, "planned-%04d.example\n", i)
		fmt.Fprintf(&table, "planned-%04d.example,registrar-a,2020-06-01,2028-06-01\n", i)
	}
	s.c.MustCLI("import", "csv", "--domains", s.write("planned.csv", table.String()))
	s.c.MustCLI("zone", "status", "example", "--wait", "50s")
	ctx, cancel := context.WithCancel(s.t.Context())
	author := exec.CommandContext(ctx, s.binary, "domain", "status", "--names", s.write("planned.txt", names.String()),
		"--add", "serverTransferProhibited", "--yes", "--reason", "kept", "--dev", s.c.Dir)
	noError(s.t, author.Start())
	await.True(s.t, time.Minute, "the plan has begun", func() bool {
		var plans []jsondoc.Plan
		decodeJSON(s.t, s.c.MustCLI("plan", "list", "--json"), &plans)
		return len(plans) > 0 && plans[0].Reason == "kept" && plans[0].Counts.Changed > 0
	})
	s.c.KillNode("n1")
	cancel()
	_ = author.Wait() // it was waiting for the end of the plan
}

// requirePlanUnderWay wants the stored state, and not only the log, to have a plan that is partly done.
func requirePlanUnderWay(t *testing.T, dir string) {
	t.Helper()
	st, err := store.Open(filepath.Join(dir, "data", "store"))
	noError(t, err)
	var latest store.Plan
	err = st.View(func(tx *store.ReadTx) error {
		tx.PlansBack(0, func(p *store.Plan) bool {
			latest = *p
			return false
		})
		return nil
	})
	noError(t, errors.Join(err, st.Close()))
	if latest.State != registry.PlanRunning || latest.Counts.Changed == 0 || latest.Counts.Waiting == 0 {
		t.Fatalf("the kept plan is %s with %+v, want one that is under way", latest.State, latest.Counts)
	}
}

// openInterrupted starts the present program on one form of an interrupted registry. It must finish the
// plan, answer as the release did before and after the level is raised, and let the operator end the
// pause and the hold.
func openInterrupted(t *testing.T, dir, form string, m *upgradeManifest) {
	n, answers := openKept(t, program(t), dir, form, m), readAnswers(t, dir, form, m)
	if n.backup == "" {
		if held := verifyNode(t, program(t), n.config); held != m.Held[form] {
			t.Errorf("the folder holds %+v, the manifest says %+v", held, m.Held[form])
		}
		requirePlanUnderWay(t, n.dir)
	}
	answers.compare(t, n, m, beforeStart)
	must := serveKept(t, n)
	answers.compare(t, n, m, beforeRaise)
	must("check")
	must("cluster", "raise-level")
	answers.compare(t, n, m, afterRaise)
	must("periods", "resume", "--reason", "all is repeated")
	if n.backup == "" { // a backup has no keys to sign with
		must("zone", "release", "paused", "--reason", "the holds are intended")
		await.True(t, time.Minute, "the zone follows its names", func() bool {
			zone := must("zone", "export", "paused")
			return strings.Contains(zone, "new.paused") && strings.Contains(zone, "one.paused") && !strings.Contains(zone, "two.paused")
		})
	}
	n.awaitWork()
	must("check")
}
