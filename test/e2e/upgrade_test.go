package e2e

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/miekg/dns"

	"cadastre/cmd/cadastre/cli"
	"cadastre/cmd/cadastre/clustercmd"
	"cadastre/internal/devcluster"
	"cadastre/registry"
	"cadastre/test/clitest"
	"cadastre/test/devtest"
)

// buildPreviousRelease builds the only earlier program that tests run; of older ones they open kept
// data. It skips the test where the history is missing, as in a shallow clone.
func buildPreviousRelease(t *testing.T) string {
	t.Helper()
	commits := releasedCommits(t)
	revision := commits[len(commits)-1]
	git := func(args ...string) (string, error) {
		out, err := exec.Command("git", args...).CombinedOutput()
		return strings.TrimSpace(string(out)), err
	}
	commit, err := git("rev-parse", "--verify", "--quiet", revision+"^{commit}")
	if err != nil {
		t.Skipf("SKIPPED: this checkout lacks the commit %s to upgrade from (a shallow clone, or no clone)", revision)
	}
	binary, err := devcluster.BuildCommit(t.Context(), t.TempDir(), commit)
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("upgrading from %s", commit)
	return binary
}

type featuresAnswer struct {
	Level      uint32                      `json:"level"`
	CanRaiseTo uint32                      `json:"can_raise_to"`
	Obstacles  []string                    `json:"obstacles"`
	Members    []clustercmd.FeaturesMember `json:"members"`
}

func (o *offlineCluster) features(id string) featuresAnswer {
	o.t.Helper()
	var answer featuresAnswer
	if err := json.Unmarshal([]byte(o.operate(id, "cluster", "features", "--json")), &answer); err != nil {
		o.t.Fatal(err)
	}
	return answer
}

// leadOn hands leadership to the node and waits until all know.
func (o *offlineCluster) leadOn(id string) {
	o.t.Helper()
	o.eventually(30*time.Second, id+" leads", func() error {
		if r := o.try(id, "cluster", "transfer-leader", id); r.Code != cli.ExitOK {
			return fmt.Errorf("transfer: %s", r.Stderr)
		}
		answer, err := o.members(id)
		if err == nil && answer.Leader != id {
			err = fmt.Errorf("%s leads", answer.Leader)
		}
		return err
	})
}

// try is operate without demanding success.
func (o *offlineCluster) try(id string, args ...string) devcluster.Result {
	o.t.Helper()
	return devtest.Run(o.t, program(o.t), append(args, "--addr", o.node(id).Admin, "--ca", o.info.CA,
		"--cert", o.info.Operator.Cert, "--key", o.info.Operator.Key)...)
}

// awaitMore waits until the load has registered so many more domains.
func (o *offlineCluster) awaitMore(l *steadyLoad, more int) {
	o.t.Helper()
	want := l.count() + more
	o.eventually(60*time.Second, fmt.Sprintf("%d more domains", more), func() error {
		l.mu.Lock()
		defer l.mu.Unlock()
		if len(l.failures) > 0 {
			o.t.Fatalf("load: %s\n%s", l.failures[0], o.readLogs())
		}
		if len(l.done) < want {
			return fmt.Errorf("%d of %d", len(l.done), want)
		}
		return nil
	})
}

// releasedCommits returns the commits of the releases, the oldest first. Their directories in
// testdata/upgrade are named after them.
func releasedCommits(t *testing.T) []string {
	t.Helper()
	dirs, err := os.ReadDir(upgradeDir)
	if err != nil || len(dirs) == 0 {
		t.Fatalf("no releases in %s: %v", upgradeDir, err)
	}
	byLevel := map[uint32]string{}
	for _, dir := range dirs {
		var m upgradeManifest
		readKeptJSON(t, filepath.Join(upgradeDir, dir.Name(), "manifest.json"), &m)
		byLevel[m.Level] = dir.Name()
	}
	var commits []string
	for _, level := range slices.Sorted(maps.Keys(byLevel)) {
		commits = append(commits, byLevel[level])
	}
	return commits
}

// startEarlierCluster runs three nodes of an earlier program as an operator would.
func startEarlierCluster(t *testing.T, before string, args ...string) *offlineCluster {
	t.Helper()
	c := devtest.Start(t, before, args...)
	info := c.Info()
	if code := c.Stop(); code != cli.ExitOK {
		t.Fatalf("stopping ended with %d", code)
	}
	o := newOffline(t, c, info)
	for _, n := range info.Nodes {
		o.startWith(before, n.ID)
	}
	return o
}

// TestStoryRollingUpgrade upgrades a cluster of the last release node by node under load, with the leader
// on each side of the mix, and raises the feature level at the end. The load has commands that are
// refused, and such as are sent again later; all nodes have one state hash at every step, and every
// answer stands. At the end each node signs with the keys that the earlier program made.
func TestStoryRollingUpgrade(t *testing.T) {
	t.Parallel()
	before := buildPreviousRelease(t)
	o := startEarlierCluster(t, before)
	o.waitVoters("n1", 3)
	keys := o.apexRecords("n1", dns.TypeDNSKEY)
	load, answers := startLoadWithRefusals(t, o.info, "n1", "n2", "n3"), newRepeatedAnswers(t, o)
	stage := func(name, leader string) {
		o.leadOn(leader)
		answers.again(name)
		answers.round(name)
		o.awaitMore(load, 20)
		load.pausedFor(func() { o.waitVoters(leader, 3) })
	}
	stage("before", "n3")
	o.upgrade("n1")
	stage("newleads", "n1")
	stage("oldleads", "n2")
	mustRaise := o.features("n1").Level < registry.MaxFeatureLevel
	if mustRaise {
		o.refuseRaise()
	}
	o.upgrade("n2")
	stage("lastold", "n3")
	o.upgrade("n3")
	stage("upgraded", "n2")
	if mustRaise {
		reader := o.readerAt("n1")
		reader.run(reader.remedy("UpgradeUnfinished/cluster")[0])
		reader.await("UpgradeUnfinished/cluster", false)
	}
	stage("raised", "n3")
	stage("end", "n1")
	names := append(load.settle(t), answers.names()...)
	for _, id := range []string{"n1", "n2", "n3"} {
		o.requireDomains(id, names)
		o.requireSigning(before, id, keys)
	}
	o.waitVoters("n1", 3)
	if found := o.features("n2"); found.Level != registry.MaxFeatureLevel || len(found.Obstacles) > 0 || len(found.Members) != 3 {
		t.Errorf("at the end: %+v", found)
	}
	if mustRaise {
		o.refuseOldProgram(before)
	}
}

// apexRecords returns the zone's records of a type and their signatures, once the node has both.
func (o *offlineCluster) apexRecords(id string, rrtype uint16) (records []dns.RR) {
	o.t.Helper()
	o.eventually(60*time.Second, id+" serves the signed zone", func() error {
		reply, err := askDNSSEC(o.node(id).DNS, "example.", rrtype)
		if err != nil {
			return err
		}
		if records = reply.Answer; len(records) < 2 {
			return fmt.Errorf("the answer is %v", reply)
		}
		return nil
	})
	return records
}

// requireSigning has the node lead and publish a new serial, whose signature must be by one of the keys.
func (o *offlineCluster) requireSigning(commandLine, id string, keys []dns.RR) {
	o.t.Helper()
	o.leadOn(id)
	before := o.apexRecords(id, dns.TypeSOA)[0].(*dns.SOA).Serial
	file := clitest.TempFile(o.t, id+".zone", fmt.Sprintf(`example. 900 IN SOA a.nic.example. hostmaster.nic.example. 7 1800 900 604800 300
signed-by-%[1]s.example. 3600 IN NS ns1.signing.test.
signed-by-%[1]s.example. 3600 IN NS ns2.signing.test.
`, id))
	connection := []string{"--addr", o.node(id).Admin, "--ca", o.info.CA, "--cert", o.info.Operator.Cert, "--key", o.info.Operator.Key}
	if r := devtest.Run(o.t, commandLine, append([]string{"import", "zone", file, "--registrar", "registrar-a"}, connection...)...); r.Code != cli.ExitOK {
		o.t.Fatalf("the command line cannot import through %s: %s%s", id, r.Stdout, r.Stderr)
	}
	var soa []dns.RR
	o.eventually(60*time.Second, id+" publishes a new serial", func() error {
		if soa = o.apexRecords(id, dns.TypeSOA); soa[0].(*dns.SOA).Serial == before {
			return fmt.Errorf("the serial is still %d", before)
		}
		return nil
	})
	if !isSignedBy(soa, keys) {
		o.t.Errorf("%s has published %v, which none of the keys from before the upgrade has signed: %v", id, soa, keys)
	}
}

// isSignedBy reports whether a signature of the records is of one of the keys.
func isSignedBy(answer, keys []dns.RR) bool {
	var records []dns.RR
	var signature *dns.RRSIG
	for _, rr := range answer {
		if s, ok := rr.(*dns.RRSIG); ok {
			signature = s
		} else {
			records = append(records, rr)
		}
	}
	for _, rr := range keys {
		if key, ok := rr.(*dns.DNSKEY); ok && signature != nil && signature.Verify(key, records) == nil {
			return true
		}
	}
	return false
}

// upgrade restarts a node with the present program.
func (o *offlineCluster) upgrade(id string) {
	o.t.Helper()
	o.stop(id)
	o.start(id)
	o.eventually(30*time.Second, id+" serves again", func() error {
		_, err := o.members(id)
		return err
	})
}

// refuseRaise: while an old program runs, neither the level nor anything above it goes.
func (o *offlineCluster) refuseRaise() {
	o.t.Helper()
	found := o.features("n1")
	if found.CanRaiseTo != found.Level || len(found.Obstacles) == 0 {
		o.t.Errorf("in the mix: %+v", found)
	}
	r := o.try("n1", "cluster", "raise-level")
	if r.Code != cli.ExitError || !strings.Contains(r.Stderr, "not every member supports it") || !strings.Contains(r.Stderr, "node n2 runs") {
		o.t.Errorf("raise-level in the mix: %d %s", r.Code, r.Stderr)
	}
}

// refuseOldProgram: once the level is raised, the old program does not start on the data.
func (o *offlineCluster) refuseOldProgram(before string) {
	o.t.Helper()
	o.stop("n3")
	ctx, cancel := context.WithTimeout(context.Background(), 20*time.Second)
	defer cancel()
	out, err := exec.CommandContext(ctx, before, "server", "--config", o.node("n3").Config).CombinedOutput()
	if err == nil || ctx.Err() != nil || (!strings.Contains(string(out), "format version") && !strings.Contains(string(out), "feature level")) {
		o.t.Errorf("the old program on the data of a raised cluster: %v\n%s", err, out)
	}
	o.start("n3")
	o.waitVoters("n1", 3)
}
