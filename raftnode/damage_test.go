package raftnode

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"cadastre/raftnode/segments"
	"cadastre/store"
)

// openTestLog opens the log in dir; a fatal error goes to the channel.
func openTestLog(t *testing.T, dir string) (*logStore, chan error) {
	t.Helper()
	fatal := make(chan error, 4)
	l, err := openLogStore(filepath.Join(dir, "raft.db"), &watchdog{fatal: func(err error) { fatal <- err }})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	return l, fatal
}

// A flipped bit in the file of a stopped node ends the node when it is started, with a
// message that says where; the others go on, and the node comes back when it is cleared.
func TestNodeWithADamagedLogIsRebuilt(t *testing.T) {
	t.Parallel() // it waits most of the time
	c := newSteadyCluster(t, nil)
	c.voters(3)
	c.propose(clusterInit())
	c.register(0, 30)
	c.agree("n1", "n2", "n3")
	victim := c.nodes["n3"]
	if err := victim.stop(t); err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(victim.dir, "raft", "log", "00000000000000000001.log")
	whole, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	refused := 0
	for _, number := range []int{0, 11, 29} {
		data := append([]byte(nil), whole...)
		for at := 0; ; {
			next := strings.Index(string(data[at:]), registrarID(number)+"\x12")
			if next < 0 {
				break
			}
			data[at+next] ^= 1
			at += next + 1
		}
		if err := os.WriteFile(path, data, 0o600); err != nil {
			t.Fatal(err)
		}
		st, err := store.Open(filepath.Join(victim.dir, "store"))
		if err != nil {
			t.Fatal(err)
		}
		node, err := Open(victim.config(st))
		switch {
		case err == nil:
			t.Errorf("registrar %d: the node opened", number)
			_ = node.Close()
		case !strings.Contains(err.Error(), "log entry ") || !strings.Contains(err.Error(), path) || !errors.Is(err, segments.ErrDamaged):
			t.Errorf("registrar %d: %v", number, err)
		default:
			refused++
		}
		_ = st.Close()
		select {
		case err := <-victim.fatal: // where the state ends, the entry is read in any case
			t.Logf("reported as well: %v", err)
		default:
		}
	}
	if refused != 3 {
		t.Errorf("%d of 3 flips refused", refused)
	}
	c.register(30, 40) // the others go on
	leader := c.leader()
	if err := leader.node.RemoveServer(testContext(t), "n3"); err != nil {
		t.Fatal(err)
	}
	for _, dir := range []string{"raft", "store"} {
		if err := os.RemoveAll(filepath.Join(victim.dir, dir)); err != nil {
			t.Fatal(err)
		}
	}
	victim.start(t)
	if err := leader.node.AddVoter(testContext(t), "n3", victim.address); err != nil {
		t.Fatal(err)
	}
	c.register(40, 42)
	c.agree("n1", "n2", "n3")
}
