package gossip

import (
	"bytes"
	"context"
	"encoding/base64"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/identity"
	"cadastre/test/clustertest"
	"cadastre/test/freeport"
)

func startGossip(t *testing.T, cfg Config) (g *Gossip, stop func()) {
	t.Helper()
	cfg.Log = clustertest.Logger(t)
	if cfg.AppliedIndex == nil {
		cfg.AppliedIndex = func() uint64 { return 41 }
	}
	g, err := New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	return g, clustertest.Background(t, "gossip of "+cfg.NodeID, g.Run)
}

func hintOf(g *Gossip, id string) (Hint, bool) {
	for _, h := range g.Peers() {
		if h.NodeID == id {
			return h, true
		}
	}
	return Hint{}, false
}

func TestGossipSpreadsHints(t *testing.T) {
	t.Parallel() // it waits most of the time
	key := bytes.Repeat([]byte{7}, 32)
	a, b := freeport.Address(t), freeport.Address(t)
	var applied atomic.Uint64
	applied.Store(41)
	g1, _ := startGossip(t, Config{NodeID: "n1", ClusterID: "cluster-one", Keys: [][]byte{key}, Bind: a, AppliedIndex: applied.Load,
		Self: Hint{Role: "voter", RaftAddress: "10.0.0.1:1", GRPCAddress: "10.0.0.1:2", EPPAddress: "10.0.0.1:3", DNSAddress: "10.0.0.1:4"}})
	g2, stop2 := startGossip(t, Config{NodeID: "n2", ClusterID: "cluster-one", Keys: [][]byte{key}, Bind: b, Seeds: []string{a}})
	clustertest.Eventually(t, "n2 knows n1", func() bool { _, ok := hintOf(g2, "n1"); return ok })
	got, _ := hintOf(g2, "n1")
	want := Hint{NodeID: "n1", State: "alive", Role: "voter", RaftAddress: "10.0.0.1:1", GRPCAddress: "10.0.0.1:2",
		EPPAddress: "10.0.0.1:3", DNSAddress: "10.0.0.1:4", AppliedIndex: 41}
	if got != want {
		t.Errorf("hint %+v, want %+v", got, want)
	}
	var asking sync.WaitGroup // nothing orders this and the new hint, so the race detector sees what they share
	asking.Go(func() {
		if got := g1.Address(); got != a {
			t.Errorf("n1 gossips at %q, want %q", got, a)
		}
	})
	defer asking.Wait()
	applied.Store(99)
	clustertest.Eventually(t, "the applied index follows", func() bool { h, _ := hintOf(g2, "n1"); return h.AppliedIndex == 99 })
	clustertest.Eventually(t, "n1 knows n2", func() bool { _, ok := hintOf(g1, "n2"); return ok })
	stop2()
	clustertest.Eventually(t, "n1 knows that n2 left", func() bool { h, ok := hintOf(g1, "n2"); return !ok || h.State != "alive" })
	if g2.Peers() != nil {
		t.Error("a stopped node still has hints")
	}
}

func TestGossipAdmitsOnlyItsClusterAndKey(t *testing.T) {
	key, other := bytes.Repeat([]byte{7}, 32), bytes.Repeat([]byte{8}, 32)
	a := freeport.Address(t)
	g1, _ := startGossip(t, Config{NodeID: "n1", ClusterID: "cluster-one", Keys: [][]byte{key}, Bind: a})
	clustertest.Eventually(t, "n1 runs", func() bool { return len(g1.Peers()) == 1 })
	intruders := []Config{
		{NodeID: "n2", ClusterID: "cluster-one", Keys: [][]byte{other}, Bind: freeport.Address(t)},
		{NodeID: "n3", ClusterID: "cluster-two", Keys: [][]byte{key}, Bind: freeport.Address(t)},
	}
	for _, cfg := range intruders {
		g, _ := startGossip(t, cfg)
		clustertest.Eventually(t, cfg.NodeID+" runs", func() bool { return g.list.Load() != nil })
		if n, err := g.list.Load().Join([]string{a}); n != 0 {
			t.Errorf("%s joined: %v", cfg.NodeID, err)
		}
	}
	if got := g1.Peers(); len(got) != 1 {
		t.Errorf("n1 knows %v", got)
	}
}

func TestGossipKeyFile(t *testing.T) {
	b64 := base64.StdEncoding.EncodeToString
	k1, k2 := bytes.Repeat([]byte{1}, 32), bytes.Repeat([]byte{2}, 16)
	tests := []struct {
		label, content string
		want           int
	}{
		{"one", b64(k1) + "\n", 1},
		{"rotation", b64(k2) + "\n\n" + b64(k1), 2},
		{"empty", "\n", 0},
		{"not base64", "?\n", 0},
		{"wrong length", b64(k1[:31]), 0},
		{"too many", strings.Repeat(b64(k1)+"\n", maxGossipKeys+1), 0},
	}
	for _, tt := range tests {
		path := filepath.Join(t.TempDir(), identity.GossipKeyFile)
		if err := os.WriteFile(path, []byte(tt.content), 0o600); err != nil {
			t.Fatal(err)
		}
		keys, err := LoadKeys(path)
		if len(keys) != tt.want || (err == nil) != (tt.want > 0) {
			t.Errorf("%s: %d keys, %v", tt.label, len(keys), err)
		}
		if err != nil && strings.Contains(err.Error(), strings.TrimSpace(tt.content)) && strings.TrimSpace(tt.content) != "?" && strings.TrimSpace(tt.content) != "" {
			t.Errorf("%s: the error shows the key", tt.label)
		}
	}
}

func TestKeyThatCannotBeSavedIsNotInstalled(t *testing.T) {
	notADirectory := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(notADirectory, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	g, err := New(Config{
		NodeID: "n1", ClusterID: "cluster-one", Bind: "127.0.0.1:0", AppliedIndex: func() uint64 { return 0 }, Log: clustertest.Logger(t),
		Keys: [][]byte{bytes.Repeat([]byte{1}, 32)}, KeyFile: filepath.Join(notADirectory, identity.GossipKeyFile),
	})
	if err != nil {
		t.Fatal(err)
	}
	for try := range 2 {
		err := g.ChangeKey(clusterpb.GossipKeyChange_GOSSIP_KEY_CHANGE_INSTALL, bytes.Repeat([]byte{2}, 32))
		if err == nil || len(g.Keys()) != 1 {
			t.Errorf("try %d: %d keys, %v", try, len(g.Keys()), err)
		}
	}
}

func TestGossipRefusesBadConfiguration(t *testing.T) {
	good := Config{NodeID: "n1", ClusterID: "cluster-one", Keys: [][]byte{bytes.Repeat([]byte{1}, 32)}, Bind: "127.0.0.1:0",
		AppliedIndex: func() uint64 { return 0 }, Log: clustertest.Logger(t)}
	tests := map[string]func(*Config){
		"no key":             func(c *Config) { c.Keys = nil },
		"bad key":            func(c *Config) { c.Keys = [][]byte{{1}} },
		"bad bind":           func(c *Config) { c.Bind = "nowhere" },
		"bad advertise":      func(c *Config) { c.Advertise = "x:y" },
		"hint beyond bounds": func(c *Config) { c.Self.EPPAddress = strings.Repeat("x", 600) },
	}
	for label, breakIt := range tests {
		cfg := good
		breakIt(&cfg)
		if _, err := New(cfg); err == nil {
			t.Errorf("%s: accepted", label)
		}
	}
	if _, err := New(good); err != nil {
		t.Error(err)
	}
}

// recordingHandler keeps the records of a logger.
type recordingHandler struct {
	mu   sync.Mutex
	seen []string
}

func (h *recordingHandler) Enabled(context.Context, slog.Level) bool { return true }
func (h *recordingHandler) WithAttrs([]slog.Attr) slog.Handler       { return h }
func (h *recordingHandler) WithGroup(string) slog.Handler            { return h }
func (h *recordingHandler) Handle(_ context.Context, r slog.Record) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	r.Attrs(func(a slog.Attr) bool {
		h.seen = append(h.seen, r.Level.String()+" "+a.Value.String())
		return true
	})
	return nil
}

func TestGossipLogLevels(t *testing.T) {
	h := &recordingHandler{}
	w := &slogWriter{slog.New(h)}
	for _, line := range []string{"[DEBUG] memberlist: a\n", "[WARN] memberlist: b\n", "[ERR] memberlist: c\n", "d\n"} {
		if n, err := w.Write([]byte(line)); n != len(line) || err != nil {
			t.Errorf("write: %d, %v", n, err)
		}
	}
	if got := strings.Join(h.seen, ", "); got != "DEBUG a, WARN b, WARN c, INFO d" {
		t.Errorf("logged %q", got)
	}
}

// TestGossipKeyOfAnAuthority: a new authority comes with a key that gossip can use.
func TestGossipKeyOfAnAuthority(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "ca")
	if _, err := identity.InitCA(dir, ""); err != nil {
		t.Fatal(err)
	}
	keys, err := LoadKeys(filepath.Join(dir, identity.GossipKeyFile))
	if err != nil || len(keys) != 1 || len(keys[0]) != 32 {
		t.Errorf("gossip keys %v, %v", keys, err)
	}
}
