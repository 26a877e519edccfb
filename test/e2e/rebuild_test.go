package e2e

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"cadastre/cluster/identity"
	"cadastre/cmd/cadastre/cli"
	"cadastre/cmd/cadastre/nodecmd"
	"cadastre/internal/devcluster"
	"cadastre/node"
	"cadastre/test/clitest"
	"cadastre/test/devtest"
)

// runningOffline starts a dev cluster and takes its nodes over, so that each can be stopped
// and started as an operator would.
func runningOffline(t *testing.T, args ...string) *offlineCluster {
	t.Helper()
	c := devtest.Start(t, program(t), args...)
	info := c.Info()
	if code := c.Stop(); code != cli.ExitOK {
		t.Fatalf("stopping ended with %d", code)
	}
	o := newOffline(t, c, info)
	for _, n := range info.Nodes {
		o.start(n.ID)
	}
	for _, n := range info.Nodes {
		o.waitServing(n.ID)
	}
	return o
}

// rebuildArgs is the command line that rebuilds a node from a peer.
func (o *offlineCluster) rebuildArgs(id, peer string, more ...string) []string {
	return append([]string{"node", "rebuild", "--config", o.node(id).Config, "--addr", o.node(peer).Admin,
		"--ca", o.info.CA, "--cert", o.info.Operator.Cert, "--key", o.info.Operator.Key}, more...)
}

func (o *offlineCluster) rebuild(id, peer string, more ...string) devcluster.Result {
	o.t.Helper()
	return devtest.Run(o.t, program(o.t), o.rebuildArgs(id, peer, more...)...)
}

// register makes so many domains through a node and returns their names.
func (o *offlineCluster) register(node, prefix string, count int) (names []string) {
	o.t.Helper()
	client := faultSession(o.t, o.info, o.node(node).EPP)
	for i := range count {
		name := fmt.Sprintf("%s-%03d.example", prefix, i)
		response, err := client.Do(context.Background(), domainCreate(name), "register-1")
		if err != nil || response.Code() != 1000 {
			o.t.Fatalf("create %s: %v, %v\n%s", name, response, err, o.c.Logs())
		}
		names = append(names, name)
	}
	_ = client.Close() // nothing depends on it
	return names
}

// folderListing names everything under a folder with its size.
func folderListing(t *testing.T, dir string) string {
	t.Helper()
	var b strings.Builder
	err := filepath.WalkDir(dir, func(path string, d os.DirEntry, err error) error {
		if err != nil {
			return err
		}
		info, err := d.Info()
		if err == nil && !d.IsDir() {
			fmt.Fprintln(&b, path, info.Size(), info.ModTime().UnixNano())
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func requireNoRemains(t *testing.T, data string) {
	t.Helper()
	entries, err := os.ReadDir(data)
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range entries {
		if strings.HasPrefix(e.Name(), "damaged-") || strings.HasPrefix(e.Name(), "REBUILD") || e.Name() == "FENCED" {
			t.Errorf("%s is left in %s", e.Name(), data)
		}
	}
}

// TestStoryNodeRebuild replaces the data of a node by what its peers have: with one command, also
// if that was cut off behind any of its steps, and not at all while it would do harm.
func TestStoryNodeRebuild(t *testing.T) {
	t.Parallel()
	o := runningOffline(t)
	names := o.register("n1", "rebuild", 30)
	o.waitVoters("n1", 3)
	data := o.node("n3").Data

	if r := o.rebuild("n3", "n1"); r.Code != cli.ExitError || !strings.Contains(r.Stderr, "stop the node first") {
		t.Errorf("while it runs: %d %s", r.Code, r.Stderr)
	}
	o.stop("n3")
	before := folderListing(t, data)
	dry := o.rebuild("n3", "n1", "--dry-run")
	requireLines(t, "dry run", dry.Stdout, "Node n3 is to be rebuilt as a voter, from the nearest of n1, n2", "Nothing was changed.")
	if strings.Contains(dry.Stdout, "[done]") {
		t.Errorf("a step is done before the rebuild has begun: %s", dry.Stdout)
	}
	o.stop("n2")
	if r := o.rebuild("n3", "n1"); r.Code != cli.ExitError || !strings.Contains(r.Stderr, "of the 2 other voters only 1 answer, and 2 are needed") {
		t.Errorf("without a quorum: %d %s", r.Code, r.Stderr)
	}
	if after := folderListing(t, data); after != before {
		t.Errorf("the refusals and the dry run changed the data folder:\n%s\n%s", before, after)
	}
	o.start("n2")
	o.waitServing("n2")

	for _, step := range []node.RebuildStep{node.RebuildRemoved, node.RebuildInvited, node.RebuildAside, node.RebuildFetched, node.RebuildVerified} {
		t.Run("cut off behind "+string(step), func(t *testing.T) { o.cutOffRebuild(t, step) })
	}
	t.Run("killed", o.killedRebuild)
	if r := o.rebuild("n3", "n2", "--keep-damaged", "--json"); r.Code != cli.ExitOK {
		t.Fatalf("the last rebuild: %d %s", r.Code, r.Stderr)
	} else {
		var answer struct{ Role, Aside string }
		if err := json.Unmarshal([]byte(r.Stdout), &answer); err != nil || answer.Role != "voter" {
			t.Errorf("%s: %v", r.Stdout, err)
		}
		if _, err := os.Stat(filepath.Join(data, answer.Aside, "store")); err != nil {
			t.Errorf("what was set aside: %v", err)
		}
	}
	o.start("n3")
	o.waitVoters("n1", 3)
	o.requireDomains("n3", names)
}

// cutOffRebuild ends a rebuild behind a step, as a crash there would, and starts it again.
func (o *offlineCluster) cutOffRebuild(t *testing.T, step node.RebuildStep) {
	cfg, err := nodecmd.LoadConfig(o.node("n3").Config)
	if err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	a := &cli.App{Stdout: &out, Stderr: &out}
	options := &nodecmd.RebuildOptions{Conn: cli.ConnFlags{Addr: o.node("n1").Admin, CA: o.info.CA, Cert: o.info.Operator.Cert, Key: o.info.Operator.Key}}
	r, done, err := nodecmd.PrepareRebuild(t.Context(), a, cfg, options)
	if err != nil {
		t.Fatal(err)
	}
	cut := errors.New("cut off")
	r.After = func(at node.RebuildStep) error {
		if at == step {
			return cut
		}
		return nil
	}
	if err := r.Journal.Write(cfg); err != nil {
		t.Fatal(err)
	}
	err = r.Run(t.Context())
	done()
	if !errors.Is(err, cut) {
		t.Fatalf("it was not cut off: %v", err)
	}
	for verb, code := range map[string]int{"server": cli.ExitNoRestart, "node verify": cli.ExitError} {
		args := append(strings.Fields(verb), "--config", o.node("n3").Config)
		if r := devtest.Run(t, program(t), args...); r.Code != code || !strings.Contains(r.Stderr, "is being rebuilt") {
			t.Errorf("%s meanwhile: %d %s", verb, r.Code, r.Stderr)
		}
	}
	dry := o.rebuild("n3", "n2", "--dry-run")
	if dry.Code != cli.ExitOK || strings.Count(dry.Stdout, "[done]") == 0 {
		t.Errorf("dry run in the midst: %d %s%s", dry.Code, dry.Stdout, dry.Stderr)
	}
	if r := o.rebuild("n3", "n2"); r.Code != cli.ExitOK { // from another peer than before
		t.Fatalf("going on: %d %s", r.Code, r.Stderr)
	}
	requireNoRemains(t, cfg.DataDir)
	if r := devtest.Run(t, program(t), "node", "verify", "--config", o.node("n3").Config); r.Code != cli.ExitOK || !strings.Contains(r.Stdout, "The data is sound") {
		t.Errorf("verify: %d %s", r.Code, r.Stderr)
	}
}

// killedRebuild kills the command at ever later moments until it gets to its end.
func (o *offlineCluster) killedRebuild(t *testing.T) {
	kills := killedUntilDone(t, o.rebuildArgs("n3", "n1"), func(string) bool { return false })
	requireNoRemains(t, o.node("n3").Data)
	t.Logf("killed %d times", kills)
	if kills < 3 {
		t.Errorf("it was killed only %d times", kills)
	}
}

// TestStoryRebuildOfTheOnlyVoterIsRefused asks a replica, which has no leader any more.
func TestStoryRebuildOfTheOnlyVoterIsRefused(t *testing.T) {
	t.Parallel()
	o := runningOffline(t, "--nodes", "1", "--replicas", "1")
	o.stop("n1")
	before := folderListing(t, o.node("n1").Data)
	r := o.rebuild("n1", "n2")
	if r.Code != cli.ExitError || !strings.Contains(r.Stderr, "node n1 is the only voter") {
		t.Errorf("%d %s", r.Code, r.Stderr)
	}
	if after := folderListing(t, o.node("n1").Data); after != before {
		t.Errorf("the refusal changed the data folder:\n%s\n%s", before, after)
	}
	o.start("n1")
	o.waitServing("n1")
	o.stop("n2")
	if r := o.rebuild("n2", "n1"); r.Code != cli.ExitOK || !strings.Contains(r.Stdout, "is a replica again") {
		t.Errorf("the replica: %d %s%s", r.Code, r.Stdout, r.Stderr)
	}
	o.start("n2")
	o.waitServing("n2")
}

// TestStoryRebuildWithASecondPerson rebuilds one node after an approval, and again at once.
func TestStoryRebuildWithASecondPerson(t *testing.T) {
	t.Parallel()
	o := runningOffline(t)
	dir := t.TempDir()
	if r := devtest.Run(t, program(t), "ca", "operator", "second", "--dir", filepath.Join(o.c.Dir, "ca"), "--out", dir); r.Code != cli.ExitOK {
		t.Fatal(r.Stderr)
	}
	files := identity.PathsIn(dir, "second")
	second := []string{"--addr", o.node("n1").Admin, "--ca", files.CA, "--cert", files.Certificate, "--key", files.Key}
	asSecond := func(args ...string) string {
		t.Helper()
		r := devtest.Run(t, program(t), append(args, second...)...)
		if r.Code != cli.ExitOK {
			t.Fatalf("%v: %d %s", args, r.Code, r.Stderr)
		}
		return r.Stdout
	}
	o.waitVoters("n1", 3)
	asSecond("approval", "rules", "-f", clitest.TempFile(t, "rules.toml", "second_person = ['nodes']\n"))
	o.stop("n3")
	if r := o.rebuild("n3", "n1"); r.Code != cli.ExitPending || !strings.Contains(r.Stderr, "approval approve 1") {
		t.Fatalf("before the approval: %d %s", r.Code, r.Stderr)
	}
	asSecond("approval", "approve", "1")
	for _, flags := range [][]string{nil, {"--urgent"}} {
		if r := o.rebuild("n3", "n1", flags...); r.Code != cli.ExitOK {
			t.Fatalf("with %v: %d %s", flags, r.Code, r.Stderr)
		}
		o.start("n3")
		o.waitVoters("n1", 3)
		o.stop("n3")
	}
	requireLines(t, "the urgent removal", asSecond("approval", "list"), "done, to be confirmed")
}
