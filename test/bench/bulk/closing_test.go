package bulk_test

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"testing"
	"time"

	"cadastre/internal/devcluster"
	"cadastre/internal/pause"
	"cadastre/registry"
	"cadastre/test/bench/bulk"
	"cadastre/test/bench/load"
)

// maxDuration is the target for a closing.
const maxDuration = time.Minute

// quietTime is for how long no name must have been published before anything is measured.
const quietTime = 5 * time.Second

type bench struct {
	registrars, rows int
	window, pace     time.Duration

	c       *devcluster.Cluster
	info    *devcluster.Info
	month   registry.Month
	session *load.Session
	created int
	took    time.Duration
}

// TestBenchClosing measures how long three nodes take to close a large month, and how much that
// delays a registrar who creates domains meanwhile. It is a test because it plants ledger rows, and
// outside tests only the state machine writes the state.
func TestBenchClosing(t *testing.T) {
	args := strings.Fields(os.Getenv("CADASTRE_BENCH_CLOSING"))
	if len(args) == 0 {
		t.Skip("SKIPPED: a measurement; run it with make bench NAME=closing")
	}
	if err := measureClosing(t.Context(), args); err != nil {
		t.Fatal(err)
	}
}

func measureClosing(ctx context.Context, args []string) error {
	flags := flag.NewFlagSet("closing", flag.ExitOnError)
	bin := flags.String("bin", "bin/cadastre", "the program")
	release := flags.String("release", "", "another program, which closes such a month first")
	b := &bench{}
	flags.IntVar(&b.registrars, "registrars", 2000, "how many registrars get an invoice")
	flags.IntVar(&b.rows, "rows", 1_000_000, "how many ledger rows the month has")
	flags.DurationVar(&b.window, "window", 5*time.Second, "for how long creates are timed before the closing, and again after it")
	flags.DurationVar(&b.pace, "pace", 10*time.Millisecond, "the mean of the random pauses between creates; 0: none")
	if err := load.ParseFlags(flags, args); err != nil {
		return err
	}
	if b.registrars < 1 || b.rows < 20*b.registrars {
		return errors.New("give at least one registrar and 20 rows for each, so that all of them have charges")
	}
	other := *b
	if *release != "" {
		if err := other.measure(ctx, *release); err != nil {
			return err
		}
	}
	if err := b.measure(ctx, *bin); err != nil {
		return err
	}
	if *release != "" {
		fmt.Printf("time ÷ that of the release: %.2f\n", b.took.Seconds()/other.took.Seconds())
	}
	if b.took > maxDuration {
		return fmt.Errorf("the closing took more than %s", maxDuration)
	}
	return nil
}

// measure has a new cluster of the program close a month.
func (b *bench) measure(ctx context.Context, bin string) (err error) {
	fmt.Println(bin)
	cfg := devcluster.Config{Binary: bin, Args: []string{"--clock", "manual"}}
	if cfg.Dir, err = os.MkdirTemp("", "cadastre-bench-"); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(cfg.Dir)) }()
	if cfg.BasePort, err = devcluster.FreeBasePort(); err != nil {
		return err
	}
	if err := b.fill(ctx, cfg); err != nil {
		return err
	}
	if b.c, err = devcluster.Start(ctx, cfg); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, b.c.Stop()) }()
	if b.info, err = b.c.Info(); err != nil {
		return err
	}
	return b.run(ctx)
}

// fill makes a cluster, stops it, and gives all its nodes the month's ledger.
func (b *bench) fill(ctx context.Context, cfg devcluster.Config) error {
	c, err := devcluster.Start(ctx, cfg)
	if err != nil {
		return err
	}
	info, err := c.Info()
	if err == nil {
		err = errors.Join(load.MakeHost(ctx, info), load.EqualHashes(ctx, c, len(info.Nodes)))
	}
	if err = errors.Join(err, c.Stop()); err != nil {
		return err
	}
	began, dirs := time.Now(), bulk.StoreDirs(info)
	if b.month, err = bulk.FillLedger(ctx, dirs[0], b.registrars, b.rows); err != nil {
		return err
	}
	fmt.Printf("made %d registrars and %d ledger rows in %.0f s\n", b.registrars, b.rows, time.Since(began).Seconds())
	return bulk.Share(dirs[0], dirs[1:]...)
}

func (b *bench) run(ctx context.Context) error {
	b.session = load.NewSession(b.info, b.info.Registrars[0], b.info.Nodes[0].EPP)
	defer b.session.Close()
	if err := errors.Join(awaitQuiet(ctx, b.c), b.session.Connect(ctx)); err != nil {
		return err
	}
	rest := func(ctx context.Context) error { load.Pause(ctx, b.window); return nil }
	var medians [3]time.Duration
	for i, phase := range []struct {
		name string
		work func(context.Context) error
	}{{"before", rest}, {"during", b.closeMonth}, {"after", rest}} {
		began := time.Now()
		creates, err := b.createDuring(ctx, phase.work)
		if err != nil {
			return err
		}
		if medians[i] = creates.Quantile(0.5); i == 1 {
			b.took = time.Since(began)
		}
		fmt.Printf("creates %s the closing: %v\n", phase.name, creates)
	}
	fmt.Printf("closed %s with %d invoices in %.1f s\n", b.month, b.registrars, b.took.Seconds())
	fmt.Printf("median create during the closing ÷ at rest: %.1f\n", 2*float64(medians[1])/float64(medians[0]+medians[2]))
	return load.EqualHashes(ctx, b.c, len(b.info.Nodes))
}

// closeMonth returns when the month is closed.
func (b *bench) closeMonth(ctx context.Context) error {
	out, err := b.c.Run(ctx, "billing", "close", "--month", b.month.String(), "--json", "--dev", b.c.Dir())
	if err != nil {
		return err
	}
	var closed struct {
		Invoices int `json:"invoices"`
	}
	if err := json.Unmarshal([]byte(out), &closed); err != nil {
		return fmt.Errorf("read the result of the closing: %w", err)
	}
	if closed.Invoices != b.registrars {
		return fmt.Errorf("the closing issued %d invoices, want %d", closed.Invoices, b.registrars)
	}
	return nil
}

// createDuring times one create after the other until the work is done. Without pauses most of
// them would fall between the steps of the closing, and flatter the median.
func (b *bench) createDuring(ctx context.Context, work func(context.Context) error) (creates load.Samples, err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	done := make(chan error, 1)
	go func() { done <- load.PrintCost(b.info, func() error { return work(ctx) }) }()
	for len(done) == 0 {
		load.Pause(ctx, time.Duration(rand.ExpFloat64()*float64(b.pace)))
		b.created++
		began := time.Now()
		if _, err := b.session.Create(ctx, fmt.Sprintf("new-%d.%s", b.created, b.info.TLDs[0]), load.HostName); err != nil {
			return nil, err
		}
		creates = append(creates, time.Since(began))
	}
	return creates, <-done
}

// awaitQuiet waits until the cluster has published all names and the memory of its first node has
// stopped growing. After a start, a node fills its key filter and adds up the ledger, and that work
// must not count towards the next measurement.
func awaitQuiet(ctx context.Context, c *devcluster.Cluster) error {
	node, err := c.Node("")
	if err != nil {
		return err
	}
	const quietGrowthKB = 1 << 10
	for last, lastKB := uint64(0), int64(0); ; {
		out, err := c.Run(ctx, "zone", "status", "--json", "--dev", c.Dir())
		if err != nil {
			return err
		}
		var zones []struct {
			Publications uint64 `json:"publications"`
		}
		if err := json.Unmarshal([]byte(out), &zones); err != nil {
			return fmt.Errorf("read the status of the zones: %w", err)
		}
		now := uint64(0)
		for _, z := range zones {
			now += z.Publications
		}
		nowKB, err := load.MemoryKB(node.PID)
		if err != nil || (now == last && nowKB-lastKB < quietGrowthKB) {
			return err
		}
		last = now
		lastKB = nowKB
		if err := pause.For(ctx, quietTime); err != nil {
			return err
		}
	}
}
