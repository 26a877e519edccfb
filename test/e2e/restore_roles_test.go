package e2e

import (
	"errors"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"cadastre/cmd/cadastre/cli"
	"cadastre/cmd/cadastre/zonecmd"
	"cadastre/internal/devcluster"
	"cadastre/test/await"
	"cadastre/test/devtest"
)

// TestStoryRecoverAndRestoreWithRoles has roles and every approval rule on. Neither way back asks
// for anybody, and the serial jumps in both.
func TestStoryRecoverAndRestoreWithRoles(t *testing.T) {
	t.Parallel()
	c := devtest.Start(t, program(t))
	guardWithRoles(t, c, "bob")
	requireSameState(t, c, 3)
	backup := filepath.Join(t.TempDir(), "monday.backup")
	c.MustCLI("backup", "--out", backup)
	serial := zoneSerial(t, c.CLI)
	o := killAll(t, c)
	o.loseData("n2", "n3")
	config := o.node("n1").Config
	operate := func(args ...string) devcluster.Result { return o.try("n1", args...) }
	startAlone := func() {
		t.Helper()
		o.start("n1")
		o.waitVoters("n1", 1)
		awaitSerialJump(t, operate, serial)
		if waiting := waitingProposals(t, operate); len(waiting) > 0 {
			t.Errorf("the proposals %v wait", waiting)
		}
		requireLines(t, "audit", o.operate("n1", "audit", "--kind", "cluster", "--actor", "offline", "--json"), `"actor_kind": "offline"`, "node_remove")
		o.stop("n1")
	}

	before := verifyNode(t, program(t), config)
	taken, err := net.Listen("tcp", o.node("n1").Raft)
	if err != nil {
		t.Fatal(err)
	}
	r := devtest.Run(t, program(t), "cluster", "recover", "--config", config, "--yes")
	taken.Close()
	if after := verifyNode(t, program(t), config); r.Code != cli.ExitError || !strings.Contains(r.Stderr, "nothing was changed") || after != before {
		t.Errorf("recover without its port: %d %s\nbefore %+v\nafter %+v", r.Code, r.Stderr, before, after)
	}
	requireLines(t, "recover", o.must("cluster", "recover", "--config", config, "--yes"), "No longer members: n2, n3")
	startAlone()

	requireLines(t, "verify", o.must("backup", "verify", backup), "It can be restored")
	data := o.node("n1").Data // all is lost but the keys of the zone
	if err := errors.Join(os.Rename(data, data+".lost"), os.Mkdir(data, 0o700), os.Rename(data+".lost/keys", data+"/keys")); err != nil {
		t.Fatal(err)
	}
	requireLines(t, "restore", o.restore("--from", backup, "--config", config), "No longer members: n2, n3")
	startAlone()
}

func zoneSerial(t *testing.T, operate operateFunc) uint32 {
	t.Helper()
	var zones []zonecmd.ZoneStatusDocument
	decodeJSON(t, operate("zone", "status", "example", "--json").Stdout, &zones)
	return zones[0].Serial
}

// awaitSerialJump waits for a serial beyond what a leader could have published in a day, at 20 a
// second.
func awaitSerialJump(t *testing.T, operate operateFunc, before uint32) {
	t.Helper()
	await.True(t, 30*time.Second, "the serial jumps", func() bool { return int32(zoneSerial(t, operate)-before) >= 20*86400 })
}
