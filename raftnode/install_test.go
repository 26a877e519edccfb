package raftnode

import (
	"bytes"
	"errors"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

func TestInstallOfWhatTheStateHasIsDoneAtOnce(t *testing.T) {
	t.Parallel() // it waits most of the time
	c := newSteadyCluster(t, nil)
	c.voters(1)
	n := c.nodes["n1"]
	n.propose(t, clusterInit())
	at, hash := n.stateHash(t)
	for i := range repeatedInstalls - 1 {
		sink, err := n.node.snapshots.Create(1, at-1, 1, raft.Configuration{}, 0, nil)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := sink.Write([]byte("not looked at")); err != nil {
			t.Fatal(err)
		}
		if err := sink.Close(); err != nil {
			t.Fatalf("install %d: %v", i, err)
		}
		meta, reader, err := n.node.snapshots.Open(sink.ID())
		if err != nil || meta.Index != at-1 {
			t.Fatalf("open: %+v, %v", meta, err)
		}
		if err := n.node.adapter.Restore(reader); err != nil {
			t.Fatal(err)
		}
	}
	if gotAt, gotHash := n.stateHash(t); gotAt != at || gotHash != hash {
		t.Errorf("the state went from %d to %d", at, gotAt)
	}
	// One more in a row is a circle.
	sink, err := n.node.snapshots.Create(1, at-1, 1, raft.Configuration{}, 0, nil)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := sink.Write([]byte("again")); err != nil {
		t.Fatal(err)
	}
	if err := sink.Close(); err == nil {
		t.Error("a circle of installs went on")
	}
	if err := <-n.fatal; !strings.Contains(err.Error(), "cadastre node rebuild") {
		t.Errorf("fatal with %v", err)
	}
	n.fatal <- errKilled
}

// A restore excuses what was asked while it went on, but no leader that goes on asking.
func TestInstallsThatGoOnAfterARestoreAreACircle(t *testing.T) {
	s := &snapshotStore{dog: &watchdog{fatal: func(error) {}}}
	s.noteRestored()
	for range repeatedInstalls {
		if err := s.noteInstall(7, true); err != nil {
			t.Fatal(err)
		}
	}
	s.restoredAt = s.restoredAt.Add(-staleInstallPeriod)
	for i := range repeatedInstalls {
		if err := s.noteInstall(7, true); (err != nil) != (i == repeatedInstalls-1) {
			t.Errorf("request %d later: %v", i+1, err)
		}
	}
}

func TestBadInstallLeavesTheStateAlone(t *testing.T) {
	c := newSteadyCluster(t, nil)
	c.voters(1)
	n := c.nodes["n1"]
	n.propose(t, clusterInit())
	at, hash := n.stateHash(t)
	for name, stream := range map[string][]byte{
		"garbage":       []byte(strings.Repeat("garbage", 100)),
		"another label": frame(strings.Replace(goodStream, `"index":7`, `"index":70000`, 1), "aa"),
		"cut short":     frame(goodStream, ""),
	} {
		sink, err := n.node.snapshots.Create(1, at+1000, 1, raft.Configuration{}, 0, nil)
		if err != nil {
			t.Fatal(err)
		}
		_, writeErr := sink.Write(stream)
		if err := errors.Join(writeErr, sink.Close()); !errors.Is(err, ErrBadCheckpoint) {
			t.Errorf("%s: %v", name, err)
		}
		if _, _, err := n.node.snapshots.Open(sink.ID()); err == nil {
			t.Errorf("%s can be opened", name)
		}
		if err := sink.Cancel(); err != nil {
			t.Errorf("cancel: %v", err)
		}
	}
	if gotAt, gotHash := n.stateHash(t); gotAt != at || gotHash != hash {
		t.Errorf("the state went from %d to %d", at, gotAt)
	}
}

// The sums in a stream are those of the sender's files. What its disk has spoilt is found by the
// node that gets it all the same, and goes no further.
func TestDamagedStateDoesNotSpreadByStream(t *testing.T) {
	t.Parallel() // it waits most of the time
	c := newSteadyCluster(t, nil)
	c.voters(1)
	sender := c.nodes["n1"]
	sender.propose(t, clusterInit())
	c.register(0, 40)
	sender.kill(t)
	sender.start(t) // makes tables of what was in memory
	c.leader()
	receiver := c.add("n2")
	receiver.start(t)
	for _, damaged := range []bool{true, false} {
		cp, err := sender.node.checkpoints.open(testContext(t))
		if err != nil {
			t.Fatal(err)
		}
		if damaged {
			flipInTables(t, cp.dir, registrarID(11))
		}
		m, err := buildManifest(testContext(t), cp.dir, position{cp.meta.Index, cp.meta.Term})
		if err != nil {
			t.Fatal(err)
		}
		stream, err := newStreamReader(cp.dir, m)
		if err != nil {
			t.Fatal(err)
		}
		sink, err := receiver.node.snapshots.Create(1, cp.meta.Index, cp.meta.Term, raft.Configuration{}, 0, nil)
		if err != nil {
			t.Fatal(err)
		}
		_, err = io.Copy(sink, stream)
		stream.close()
		if err = errors.Join(err, sink.Close()); errors.Is(err, ErrBadCheckpoint) != damaged || !damaged && err != nil {
			t.Errorf("damaged %v: %v", damaged, err)
		}
		if err := errors.Join(sink.Cancel(), cp.Close()); err != nil {
			t.Fatal(err)
		}
	}
}

// flipInTables flips a bit of the text in the tables of dir. The files are replaced, since they
// may be links.
func flipInTables(t *testing.T, dir, text string) {
	t.Helper()
	tables, err := filepath.Glob(filepath.Join(dir, "*.sst"))
	if err != nil {
		t.Fatal(err)
	}
	flips := 0
	for _, path := range tables {
		content, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		at := bytes.Index(content, []byte(text))
		if at < 0 {
			continue
		}
		content[at] ^= 2
		flips++
		if err := errors.Join(os.Remove(path), os.WriteFile(path, content, 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	if flips == 0 {
		t.Fatalf("%q is in none of %d tables", text, len(tables))
	}
}

func TestSnapshotNeverGetsAheadOfTheState(t *testing.T) {
	c := newSteadyCluster(t, nil)
	c.voters(1)
	n := c.nodes["n1"].node
	for _, tt := range []struct {
		index uint64
		want  error
	}{{n.AppliedIndex(), nil}, {n.AppliedIndex() + 1, errSnapshotAhead}} {
		sink, err := n.snapshots.Create(1, tt.index, 1, raft.Configuration{}, 0, nil)
		if err != nil {
			t.Fatal(err)
		}
		if err := (virtualSnapshot{adapter: n.adapter}).Persist(sink); !errors.Is(err, tt.want) {
			t.Errorf("snapshot at %d: %v, want %v", tt.index, err, tt.want)
		}
	}
}

func TestTruncationInPieces(t *testing.T) {
	for _, tt := range []struct {
		name                    string
		from, to                uint64
		wantFirst, wantLast     uint64
		deleteFirst, deleteLast uint64
	}{
		{"prefix", 1, 20000, 17001, 20000, 1, 17000},
		{"suffix", 1, 20000, 1, 2999, 3000, 20000},
		{"everything", 5, 20000, 0, 0, 1, 1 << 40},
		{"nothing there", 5, 6, 5, 6, 1, 4},
	} {
		l, err := openLogStore(t.TempDir()+"/raft.db", &watchdog{fatal: func(err error) { t.Error(err) }})
		if err != nil {
			t.Fatal(err)
		}
		var entries []*raft.Log
		for i := tt.from; i <= tt.to; i++ {
			entries = append(entries, &raft.Log{Index: i, Term: 1})
		}
		if err := l.StoreLogs(entries); err != nil {
			t.Fatal(err)
		}
		if err := l.DeleteRange(tt.deleteFirst, tt.deleteLast); err != nil {
			t.Fatal(err)
		}
		first, _ := l.FirstIndex()
		last, _ := l.LastIndex()
		if first != tt.wantFirst || last != tt.wantLast {
			t.Errorf("%s: %d to %d are left, want %d to %d", tt.name, first, last, tt.wantFirst, tt.wantLast)
		}
		var entry raft.Log
		if err := l.GetLog(tt.deleteFirst, &entry); !errors.Is(err, raft.ErrLogNotFound) {
			t.Errorf("%s: a removed entry is answered: %v", tt.name, err)
		}
		if err := l.Close(); err != nil {
			t.Fatal(err)
		}
	}
}

func TestLogBridge(t *testing.T) {
	var out bytes.Buffer
	b := newLogBridge(slog.New(slog.NewTextHandler(&out, nil)))
	now := time.Unix(1_700_000_000, 0)
	b.now = func() time.Time { return now }
	l := b.hclog("raft")
	for range 100 {
		l.Error("failed to heartbeat to", "peer", "n2", "backoff time", time.Second, "error", errors.New("refused"))
	}
	l.Error("failed to heartbeat to", "peer", "n3", "last-index", hclog.Fmt("%d", 7))
	now = now.Add(repeatInterval)
	l.Error("failed to heartbeat to", "peer", "n2")
	l.Error("failed to take snapshot", "error", raft.ErrNothingNewToSnapshot)
	l.Debug("not shown")
	lines := strings.Split(strings.TrimSpace(out.String()), "\n")
	if len(lines) != 3 {
		t.Fatalf("%d lines:\n%s", len(lines), out.String())
	}
	for i, want := range []string{"peer=n2", "last_index=7", "suppressed=99"} {
		if !strings.Contains(lines[i], want) || !strings.Contains(lines[i], "component=raft") {
			t.Errorf("line %d lacks %s: %s", i, want, lines[i])
		}
	}
}
