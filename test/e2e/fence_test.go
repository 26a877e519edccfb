package e2e

import (
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/miekg/dns"
	"golang.org/x/sync/errgroup"

	"cadastre/cmd/cadastre/cli"
	"cadastre/cmd/cadastre/devcmd"
	"cadastre/internal/devcluster"
	"cadastre/node"
	"cadastre/store"
	"cadastre/test/devtest"
)

// fencedNote is the file in the data folder that keeps a fenced node from starting.
const fencedNote = "FENCED"

// TestStoryANodeWithAnotherStateFencesItself changes one row of stopped nodes behind the log's
// back, of a voter and of a replica: each finds out from the leader's next tick, ends, serves
// nothing on any port, and does not start again until it is rebuilt or its operator insists.
func TestStoryANodeWithAnotherStateFencesItself(t *testing.T) {
	t.Parallel()
	c := devtest.Start(t, program(t), "--replicas", "1")
	c.MustCLI("epp", "create", "host", "ns1.host.invalid")
	c.MustCLI("epp", "create", "domain", "demo-1.example", "--ns", "ns1.host.invalid")
	for _, id := range []string{"n3", "n4"} {
		waitReferral(t, c, id, "demo-1.example")
		requirePorts(t, c, id, true)
		fenceNode(t, c, id)
		requirePorts(t, c, id, false)
		c.MustCLI("epp", "--node", "n2", "create", "domain", "demo-"+id+".example", "--ns", "ns1.host.invalid") // the others go on
	}
	n3 := c.Node("n3")
	refused := devtest.Run(t, program(t), "server", "--config", n3.Config)
	if refused.Code != cli.ExitNoRestart || !strings.Contains(refused.Stderr, "cadastre node rebuild") || !strings.Contains(refused.Stderr, n3.Data) {
		t.Errorf("a fenced node starts again: %+v", refused)
	}
	// One command makes the other one whole again.
	n4 := c.Node("n4")
	info := c.Info()
	r := devtest.Run(t, program(t), "node", "rebuild", "--config", n4.Config, "--addr", c.Node("n2").Admin,
		"--ca", info.CA, "--cert", info.Operator.Cert, "--key", info.Operator.Key)
	if r.Code != cli.ExitOK {
		t.Fatalf("rebuild: %s", r.Stderr)
	}
	if r := devtest.Run(t, program(t), "dev", "--dir", c.Dir, "--start", "n4"); r.Code != cli.ExitOK {
		t.Fatalf("start after the rebuild: %s", r.Stderr)
	}
	waitReferral(t, c, "n4", "demo-n4.example")
	requirePorts(t, c, "n4", true)
}

// fenceNode alters the state of a running node and waits until it has found out.
func fenceNode(t *testing.T, c *devtest.Cluster, id string) {
	t.Helper()
	c.MustCLI("cluster", "transfer-leader", "n1") // a killed leader may be back in time to be elected again
	c.KillNode(id)
	waitGone(t, c, id)
	cfg := node.Config{NodeID: id, DataDir: filepath.Join(c.Dir, id, "data")}
	alterState(t, &cfg)
	start := func() devtestResult {
		r := devtest.Run(t, program(t), "dev", "--dir", c.Dir, "--start", id)
		return devtestResult{r.Code, r.Stderr}
	}
	first := start() // it may end before or after dev finds it ready
	c.Eventually(30*time.Second, "the note", func() error {
		_, err := os.Stat(filepath.Join(cfg.DataDir, fencedNote))
		return err
	})
	waitGone(t, c, id)
	note, err := os.ReadFile(filepath.Join(cfg.DataDir, fencedNote))
	if err != nil || !strings.Contains(string(note), "this node's state differs from the leader's") {
		t.Errorf("the note (%v): %s; the start ended with %+v", err, note, first)
	}
	second := start()
	if second.code == cli.ExitOK || !strings.Contains(second.stderr, "is fenced") {
		t.Errorf("a fenced node was started again: %+v", second)
	}
}

// alterState changes a row as no command has.
func alterState(t *testing.T, cfg *node.Config) {
	t.Helper()
	st, err := store.Open(filepath.Join(cfg.DataDir, "store"))
	if err != nil {
		t.Fatal(err)
	}
	err = st.Update(func(tx *store.Tx) error {
		r, ok := tx.Registrar("registrar-a")
		if !ok {
			return errors.New("there is no registrar-a")
		}
		changed := *r
		changed.Name += " (altered)"
		tx.PutRegistrar(&changed)
		tx.Keep()
		return nil
	})
	if err := errors.Join(err, st.Close()); err != nil {
		t.Fatal(err)
	}
}

// requirePorts sees that every service of the node takes connections, or that none does.
func requirePorts(t *testing.T, c *devtest.Cluster, id string, open bool) {
	t.Helper()
	n := c.Node(id)
	for service, address := range map[string]string{
		"EPP": n.EPP, "WHOIS": n.WHOIS, "DNS": n.DNS, "gRPC": n.Admin, "Raft": n.Raft,
		"metrics": strings.TrimSuffix(strings.TrimPrefix(n.Metrics, "http://"), "/metrics"),
	} {
		conn, err := (&net.Dialer{Timeout: 5 * time.Second}).DialContext(t.Context(), "tcp", address)
		if err == nil {
			_ = conn.Close() // only that it opens counts
		}
		if (err == nil) != open {
			t.Errorf("%s of %s at %s: open should be %v: %v", service, id, address, open, err)
		}
	}
	if _, err := devcmd.QueryDNS(t.Context(), n.DNS, "example", dns.TypeSOA); (err == nil) != open {
		t.Errorf("DNS of %s over UDP: answers should be %v: %v", id, open, err)
	}
}

type devtestResult struct {
	code   int
	stderr string
}

func waitGone(t *testing.T, c *devtest.Cluster, id string) {
	t.Helper()
	pid := c.Node(id).PID
	c.Eventually(30*time.Second, "the end of "+id, func() error {
		if syscall.Kill(pid, 0) == nil {
			return fmt.Errorf("process %d runs", pid)
		}
		return nil
	})
}

// TestStoryALeaderWithAnotherStateFencesItself has a node lead whose state is wrong. The others must not
// be held to it: while no majority says which state is right nobody ends, and as soon as one does,
// the leader does.
func TestStoryALeaderWithAnotherStateFencesItself(t *testing.T) {
	t.Parallel()
	c := devtest.Start(t, program(t))
	c.MustCLI("cluster", "transfer-leader", "n1")
	c.KillNode("n3")
	waitGone(t, c, "n3")
	c.MustCLI("cluster", "token") // n3's log ends before this, so that n1 must lead the two of them
	c.KillNode("n2")
	waitGone(t, c, "n2")
	// After a kill, n1 would apply its last entries again. A tick among them has the hash of the
	// unaltered state, and would stop n1 before it leads.
	if err := syscall.Kill(c.Node("n1").PID, syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	waitGone(t, c, "n1")
	alterState(t, &node.Config{NodeID: "n1", DataDir: filepath.Join(c.Dir, "n1", "data")})
	startTogether(t, c, "n1", "n3")
	c.Eventually(30*time.Second, "n1 and n3 find that they differ", func() error {
		log, err := os.ReadFile(c.Node("n1").Log)
		if err == nil && !strings.Contains(string(log), "no majority says which is right") {
			err = errors.New("not yet")
		}
		return err
	})
	startTogether(t, c, "n2")
	note := filepath.Join(c.Dir, "n1", "data", fencedNote)
	c.Eventually(30*time.Second, "n1 is fenced", func() error {
		_, err := os.Stat(note)
		return err
	})
	waitGone(t, c, "n1") // until then the note may still be empty
	text, err := os.ReadFile(note)
	if err != nil || !strings.Contains(string(text), "differs from that of 2 of 3 voters") {
		t.Errorf("the note (%v): %s", err, text)
	}
	c.MustCLI("cluster", "token", "--node", "n2") // the others go on
	if out := c.MustCLI("registrar", "list", "--node", "n3"); strings.Contains(out, "(altered)") {
		t.Errorf("the wrong state has spread: %s", out)
	}
	for _, id := range []string{"n2", "n3"} {
		if _, err := os.Stat(filepath.Join(c.Dir, id, "data", fencedNote)); !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("%s, which has the right state, is fenced: %v", id, err)
		}
	}
}

// startTogether starts nodes that are ready only when all of them run.
func startTogether(t *testing.T, c *devtest.Cluster, ids ...string) {
	t.Helper()
	var group errgroup.Group
	for _, id := range ids {
		group.Go(func() error {
			r, err := devcluster.Run(t.Context(), program(t), "dev", "--dir", c.Dir, "--start", id)
			if err == nil && r.Code != cli.ExitOK {
				err = fmt.Errorf("start %s: %s", id, r.Stderr)
			}
			return err
		})
	}
	if err := group.Wait(); err != nil {
		t.Fatal(err)
	}
}
