package node

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"cadastre/cluster/identity"
	"cadastre/registry"
	"cadastre/test/freeport"
)

// preparedNode makes the certificates of a node and returns a function that writes its
// configuration with some addresses replaced.
func preparedNode(t *testing.T) (config func(addresses map[string]string) string) {
	t.Helper()
	dir := t.TempDir()
	ca, err := identity.InitCA(filepath.Join(dir, "ca"), "")
	if err != nil {
		t.Fatal(err)
	}
	bundle, err := ca.Issue(identity.KindNode, "n1", []string{"127.0.0.1"}, time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	if err := bundle.Write(filepath.Join(dir, "tls")); err != nil {
		t.Fatal(err)
	}
	config = func(addresses map[string]string) string {
		address := func(service string) string { return cmp.Or(addresses[service], "127.0.0.1:0") }
		path := filepath.Join(dir, "node.toml")
		content := fmt.Sprintf("node_id = \"n1\"\ndata_dir = \"data\"\n[tls]\nca = \"tls/ca.crt\"\ncert = \"tls/n1.crt\"\nkey = \"tls/n1.key\"\n"+
			"[raft]\nlisten = %q\nadvertise = %q\n[grpc]\nlisten = %q\n[gossip]\nlisten = %q\nkey_file = \"tls/gossip.key\"\n[epp]\nlisten = %q\n[dns]\nlisten = [%q]\n"+
			"[whois]\nlisten = %q\n[metrics]\nlisten = %q\n", address("raft"), cmp.Or(addresses["advertise"], "127.0.0.1:1"), address("grpc"), address("gossip"), address("epp"),
			address("dns"), address("whois"), address("metrics"))
		if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	return config
}

// lonelyNode makes a cluster of one node, see preparedNode.
func lonelyNode(t *testing.T) (config func(addresses map[string]string) string) {
	t.Helper()
	config = preparedNode(t)
	if _, err := Init(t.Context(), mustLoad(t, config(nil)), systemClock(), io.Discard); err != nil {
		t.Fatal(err)
	}
	return config
}

func mustLoad(t *testing.T, path string) *Config {
	t.Helper()
	cfg, err := LoadConfig(path)
	if err != nil {
		t.Fatal(err)
	}
	return cfg
}

func systemClock() Clock { return Clock{Mode: registry.ClockSystem, Start: time.Now()} }

func TestServerPortInUse(t *testing.T) {
	config := lonelyNode(t)
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	for _, service := range []string{"raft", "grpc", "gossip", "epp", "dns", "whois", "metrics"} {
		t.Run(service, func(t *testing.T) {
			path := config(map[string]string{service: taken.Addr().String()})
			err := Run(t.Context(), mustLoad(t, path), io.Discard, nil)
			want := fmt.Sprintf("%s: the address %s (key %q) is in use by another process", service, taken.Addr(), service+".listen")
			if err == nil || err.Error() != want {
				t.Errorf("%v, want %s", err, want)
			}
		})
	}
}

func TestServerDataFolderInUse(t *testing.T) {
	config := lonelyNode(t)
	path := config(nil)
	ctx, cancel := context.WithCancel(t.Context())
	stop := startServer(t, ctx, path)
	err := Run(t.Context(), mustLoad(t, path), io.Discard, nil)
	if err == nil || !strings.Contains(err.Error(), "is another server running on it?") {
		t.Errorf("a second server: %v", err)
	}
	cancel()
	if err := stop(); err != nil {
		t.Errorf("the server ended with %v", err)
	}
}

// startServer runs a server in this process until ctx ends, and returns when it has opened
// its data.
func startServer(t *testing.T, ctx context.Context, config string) (wait func() error) {
	t.Helper()
	ended := make(chan error, 1)
	started := make(chan struct{})
	out := &startWatcher{started: started}
	go func() {
		ended <- Run(ctx, mustLoad(t, config), out, nil)
	}()
	select {
	case <-started:
	case err := <-ended:
		t.Fatalf("the server ended with %v: %s", err, out.text.String())
	case <-time.After(20 * time.Second):
		t.Fatal("the server does not start")
	}
	return func() error { return <-ended }
}

// startWatcher looks for the line that a node logs when it has started.
type startWatcher struct {
	started chan struct{}
	seen    bool
	text    strings.Builder
}

// Write is called by one log handler, which serialises.
func (w *startWatcher) Write(p []byte) (int, error) {
	w.text.Write(p)
	if !w.seen && strings.Contains(string(p), "node started") {
		w.seen = true
		close(w.started)
	}
	return len(p), nil
}

// TestStopDuringStart has a start hang at a file that never comes.
func TestStopDuringStart(t *testing.T) {
	config := lonelyNode(t)
	address := freeport.Address(t)
	cfg := mustLoad(t, config(map[string]string{"grpc": address}))
	if err := os.Remove(cfg.Gossip.KeyFile); err != nil {
		t.Fatal(err)
	}
	if err := syscall.Mkfifo(cfg.Gossip.KeyFile, 0o600); err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- Run(ctx, cfg, io.Discard, nil) }()
	for { // the port is bound just before the keys are read
		conn, err := net.Dial("tcp", address)
		if err == nil {
			_ = conn.Close() // it only shows how far the start is
			break
		}
		select {
		case err := <-ended:
			t.Fatalf("the start ended: %v", err)
		case <-time.After(time.Millisecond):
		}
	}
	stop()
	select {
	case err := <-ended:
		if err != nil {
			t.Errorf("a start that is cut short ends with %v", err)
		}
	case <-time.After(20 * time.Second):
		t.Error("the node goes on starting")
	}
	// The rest of the start ends too, before the folder is removed.
	if err := os.WriteFile(cfg.Gossip.KeyFile, []byte("no key\n"), 0o600); err != nil {
		t.Error(err)
	}
}
