// Package clustertest has the helpers that the tests of cluster, gossip and admin share:
// certificates, stores, listeners and work in the background.
package clustertest

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"

	"go.uber.org/goleak"

	"cadastre/cluster/identity"
	"cadastre/store"
	"cadastre/test/await"
)

// Main runs the tests of a package, and fails if they leave goroutines behind.
func Main(m *testing.M) {
	code := m.Run()
	if code == 0 {
		if err := awaitGoroutines(); err != nil {
			fmt.Fprintf(os.Stderr, "goroutines are left behind: %v\n", err)
			code = 1
		}
	}
	os.Exit(code)
}

// awaitGoroutines returns nil when no goroutine of a test is left. When memberlist is shut down, it
// neither waits for the probe that is under way nor cuts it short. The probe ends by itself after
// the probe interval of two seconds, or after up to eight times that on a machine so busy that
// earlier probes failed.
func awaitGoroutines() error {
	for deadline := time.Now().Add(probeEnd); ; {
		err := goleak.Find()
		if err == nil || time.Now().After(deadline) {
			return err
		}
	}
}

// probeEnd is twice the longest time that memberlist's last probe can go on.
const probeEnd = 2 * 16 * time.Second

// Timeout bounds every wait of the tests; a healthy run needs a small part of it.
const Timeout = 20 * time.Second

// Context returns a context that ends after Timeout, or with the test.
func Context(t *testing.T) context.Context {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), Timeout)
	t.Cleanup(cancel)
	return ctx
}

// Logger returns a logger that discards everything.
func Logger(t *testing.T) *slog.Logger {
	t.Helper()
	return slog.New(slog.DiscardHandler)
}

// Eventually waits for the condition with this package's timeout.
func Eventually(t testing.TB, what string, condition func() bool) {
	t.Helper()
	await.True(t, Timeout, what, condition)
}

// Background runs fn until the test ends and checks that it ends without an error.
func Background(t *testing.T, what string, fn func(ctx context.Context) error) (stop func()) {
	t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- fn(ctx) }()
	stopped := false
	stop = func() {
		if stopped {
			return
		}
		stopped = true
		cancel()
		select {
		case err := <-done:
			if err != nil {
				t.Errorf("%s ended with: %v", what, err)
			}
		case <-time.After(Timeout):
			t.Errorf("%s did not end", what)
		}
	}
	t.Cleanup(stop)
	return stop
}

// Listen listens on a free port of the loopback interface.
func Listen(t *testing.T) net.Listener {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	return l
}

// OpenStore opens a store that is closed when the test ends.
func OpenStore(t *testing.T, dir string) *store.Store {
	t.Helper()
	st, err := store.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := st.Close(); err != nil {
			t.Errorf("close store: %v", err)
		}
	})
	return st
}

// NewCA creates the certificate authority of a new cluster.
func NewCA(t *testing.T) *identity.CA {
	t.Helper()
	ca, err := identity.InitCA(filepath.Join(t.TempDir(), "ca"), "")
	if err != nil {
		t.Fatal(err)
	}
	return ca
}

// Issue issues a certificate. A node's certificate is valid for 127.0.0.1 and localhost.
func Issue(t *testing.T, ca *identity.CA, kind identity.Kind, name string) *identity.Bundle {
	t.Helper()
	var hosts []string
	if kind == identity.KindNode {
		hosts = []string{"127.0.0.1", "localhost"}
	}
	b, err := ca.Issue(kind, name, hosts, time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// Credentials issues a certificate and loads it.
func Credentials(t *testing.T, ca *identity.CA, kind identity.Kind, name string) *identity.Credentials {
	t.Helper()
	return LoadBundle(t, Issue(t, ca, kind, name), name)
}

// LoadBundle writes a bundle to a temporary directory, and loads it as the credentials of name.
func LoadBundle(t *testing.T, b *identity.Bundle, name string) *identity.Credentials {
	t.Helper()
	dir := t.TempDir()
	if err := b.Write(dir); err != nil {
		t.Fatal(err)
	}
	c, err := identity.LoadCredentials(identity.PathsIn(dir, name), slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// Update writes to a store as if one entry of the log had been applied.
func Update(t *testing.T, st *store.Store, fn func(tx *store.Tx)) {
	t.Helper()
	err := st.Update(func(tx *store.Tx) error {
		applied, _ := tx.Applied()
		tx.BeginEntry(applied+1, 1)
		defer tx.EndEntry()
		fn(tx)
		tx.Keep()
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}
