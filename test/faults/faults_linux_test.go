package faults

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"cadastre/internal/devcluster"
	"cadastre/test/bench/load"
)

// settleTimeout bounds what must happen once the faults are over.
const settleTimeout = 2 * time.Minute

func startCluster(t *testing.T, cfg Config) *Cluster {
	t.Helper()
	if err := requireTools("ip", "nsenter"); err != nil {
		t.Skipf("SKIPPED: %v", err)
	}
	var err error
	if cfg.Binary, err = devcluster.Build(t.Context(), t.TempDir()); err != nil {
		t.Fatal(err)
	}
	cfg.Dir = filepath.Join(t.TempDir(), "c")
	if err := os.Mkdir(cfg.Dir, 0o700); err != nil {
		t.Fatal(err)
	}
	c, err := Start(t.Context(), cfg)
	if errors.Is(err, ErrNoMeans) {
		t.Skipf("SKIPPED: %v", err)
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(c.Logs())
			for _, n := range c.Info().Nodes {
				if c.nodes[n.ID].command != nil && c.IsDown(n.ID) {
					lines := strings.Split(strings.TrimSpace(c.PresentLog(n.ID)), "\n")
					t.Logf("%s has ended: %s", n.ID, lines[len(lines)-1])
				}
			}
		}
		if err := c.Close(); err != nil {
			t.Error(err)
		}
	})
	return c
}

// work runs a registrar, one stream of creates beginning at each node and one of reads, until
// the returned function is called.
func work(t *testing.T, c *Cluster) (*load.Registrar, func()) {
	t.Helper()
	r := load.NewRegistrar(c.Info())
	ctx, cancel := context.WithCancel(context.Background())
	var workers sync.WaitGroup
	for i, n := range c.Info().Nodes {
		workers.Go(func() { r.Create(ctx, "load-"+n.ID, i) })
	}
	workers.Go(func() { r.Read(ctx, 1) })
	stop := sync.OnceFunc(func() {
		cancel()
		workers.Wait()
	})
	t.Cleanup(stop)
	must(t, eventually(t.Context(), settleTimeout, "the first registrations", func(context.Context) error {
		if r.Count() < 5 {
			return errors.New("too few")
		}
		return nil
	}))
	return r, stop
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// more waits for that many more registrations.
func more(t *testing.T, r *load.Registrar, count int, within time.Duration) {
	t.Helper()
	want := r.Count() + count
	must(t, eventually(t.Context(), within, "more registrations", func(context.Context) error {
		if r.Count() < want {
			return errors.New("too few")
		}
		return nil
	}))
}

func verify(t *testing.T, c *Cluster, r *load.Registrar) {
	t.Helper()
	v, err := c.Verify(t.Context(), r, settleTimeout)
	must(t, err)
	t.Logf("proved: %d acknowledged registrations on all %d nodes, %d charges, none twice, account exact; state hash %.12s equal at index %d; %d attempts without an answer, %d of them done; %d linearizable reads, none stale; slowest answer %s",
		v.Acknowledged, len(c.Info().Nodes), v.Charged, v.StateHash, v.AppliedIndex, r.Unknown.Load(), r.DoneInSilence.Load(), r.Reads.Load(), r.Slowest().Round(time.Millisecond))
}
