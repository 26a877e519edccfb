// Package escrow measures the time and the memory that it takes to import a deposit into one node
// and to write it out again.
//
// Start with escrow.go.
package escrow

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"runtime/metrics"
	"syscall"
	"time"

	"cadastre/epp"
	"cadastre/escrow"
	"cadastre/internal/devcluster"
	"cadastre/store"
	"cadastre/test/bench/load"
)

const (
	// probeBytes is the number of bytes of a deposit between two measurements of the writer's
	// memory.
	probeBytes = 1 << 20
	// A process counts as idle if it hardly runs for idleSpan. mergeTimeout allows for a slow disk.
	idleSpan, mergeTimeout = 2 * time.Second, 5 * time.Minute
	// The goals for goalDomains domains. Memory may be goalGrowth times as much as for a tenth of
	// the domains.
	goalDomains = 1_000_000
	goalIn      = 10 * time.Minute
	goalOut     = 5 * time.Minute
	goalGrowth  = 1.1
	smallPart   = 10
)

// roundTrip is the import and export of a deposit of one size, with the measurements.
type roundTrip struct {
	domains          int
	isImportOnly     bool
	dir, data        string
	in, out          time.Duration
	importMB, heapMB float64
}

// Run is the subcommand "escrow"; args are its flags.
func Run(ctx context.Context, args []string) error {
	flags := flag.NewFlagSet("escrow", flag.ExitOnError)
	bin := flags.String("bin", "bin/cadastre", "the program")
	domains := flags.Int("domains", goalDomains, "how many domains the TLD has")
	all := flags.Bool("all", false, "also write a differential and a thin deposit, and check the full one")
	commit := flags.String("against", "", "only compare the time of the import with that of the program of this commit")
	rounds := flags.Int("runs", 3, "turns of each program in that comparison")
	if err := load.ParseFlags(flags, args); err != nil {
		return err
	}
	if *commit != "" {
		return compareImports(ctx, *bin, *commit, *domains, *rounds)
	}
	small := &roundTrip{domains: *domains / smallPart}
	large := &roundTrip{domains: *domains}
	for _, t := range []*roundTrip{small, large} {
		var err error
		if t.dir, err = os.MkdirTemp("", "bench-escrow-"); err != nil {
			return err
		}
		defer func() { _ = os.RemoveAll(t.dir) }()
		if err := t.throughNode(ctx, *bin, *all); err != nil {
			return err
		}
	}
	// This comes last, because the memory of this process is also counted for the processes that it
	// starts.
	if err := cmp.Or(small.measureWriter(ctx), large.measureWriter(ctx)); err != nil {
		return err
	}
	in := large.importMB / small.importMB
	out := large.heapMB / small.heapMB
	fmt.Printf("memory for ten times the domains: %.2f times in, %.2f times out\n", in, out)
	if *domains == goalDomains && (large.in > goalIn || large.out > goalOut || max(in, out) > goalGrowth) {
		return fmt.Errorf("the goals are %v in, %v out, and %.1f times the memory", goalIn, goalOut, goalGrowth)
	}
	return nil
}

// throughNode imports a deposit into a cluster of one node, which signs and publishes meanwhile,
// and then has the node write the deposit of the next midnight.
func (t *roundTrip) throughNode(ctx context.Context, bin string, all bool) (err error) {
	file := filepath.Join(t.dir, "in.xml")
	port, err := devcluster.FreeBasePort()
	if err := cmp.Or(err, writeDeposit(file, t.domains)); err != nil {
		return err
	}
	c, err := devcluster.Start(ctx,
		devcluster.Config{Binary: bin, Dir: filepath.Join(t.dir, "dev"), BasePort: port, Args: []string{"--nodes", "1", "--clock", watermark}})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, c.Stop()) }()
	node, err := c.Node("")
	t.data = node.Data
	step := func(label string, args ...string) (took time.Duration, mb float64) {
		if err != nil {
			return 0, 0
		}
		cmd := exec.CommandContext(ctx, bin, args...)
		start := time.Now()
		if out, failure := cmd.CombinedOutput(); failure != nil {
			err = fmt.Errorf("%s: %w\n%s", label, failure, out)
			return 0, 0
		}
		took = time.Since(start)
		if usage, ok := cmd.ProcessState.SysUsage().(*syscall.Rusage); ok {
			mb = float64(usage.Maxrss) / 1024
		}
		nodeCPU, cpuErr := load.CPUTime(node.PID)
		nodeKB, memoryErr := load.MemoryKB(node.PID)
		err = cmp.Or(cpuErr, memoryErr)
		fmt.Printf("%d domains %s: %.1f s; the command took %.1f s of CPU and %.1f MB; the node, with the zone in memory, is at %.1f s and %d MB\n",
			t.domains, label, took.Seconds(), (cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()).Seconds(), mb, nodeCPU.Seconds(), nodeKB>>10)
		return took, mb
	}
	write := func(kind string) []string {
		return []string{"escrow", "write", "example", "--type", kind, "--date", nextDay, "--plain", "--out", t.dir, "--dev", c.Dir()}
	}
	t.in, t.importMB = step("in", "import", "escrow", file, "--dev", c.Dir())
	if t.isImportOnly {
		return err
	}
	step("all published", "clock", "set", nextDay, "--dev", c.Dir())
	t.out, _ = step("out", write("full")...)
	if all {
		step("out, differential", write("diff")...)
		step("out, thin", write("thin")...)
		step("checked", "escrow", "verify", filepath.Join(t.dir, "example_"+nextDay+"_full_S1_R0.xml"))
	}
	return err
}

// measureWriter writes the deposit from the state of the stopped node, because within a running
// node the writer's memory cannot be told from the rest. The memory that the open state holds
// beforehand is subtracted. That memory grows with the results of the import's commands, which a
// node keeps for a while.
func (t *roundTrip) measureWriter(ctx context.Context) error {
	st, err := store.Open(filepath.Join(t.data, "store"))
	if err != nil {
		return err
	}
	defer func() { _ = st.Close() }() // it is thrown away
	request := &escrow.Request{TLD: "example", Type: escrow.Full, Dir: t.dir}
	request.EPP.Objects, request.EPP.Extensions = epp.Services()
	if err := awaitMerges(ctx); err != nil {
		return err
	}
	stateMB := liveHeapMB()
	probe := &heapProbe{}
	err = st.View(func(tx *store.ReadTx) error {
		summary, err := escrow.Write(ctx, tx, request, probe)
		if err == nil && summary.Counts[0].Objects != uint64(t.domains) {
			return fmt.Errorf("%d domains went in, and out came %v", t.domains, summary.Counts)
		}
		return err
	})
	// or memory that the state held only at first would be subtracted from the writer's
	stateMB = min(stateMB, liveHeapMB())
	t.heapMB = probe.maxMB - stateMB
	fmt.Printf("%d domains out: the writer held at most %.2f MB, beside %.2f MB of the open state\n", t.domains, t.heapMB, stateMB)
	return err
}

// awaitMerges returns when this process is idle: a state that was just opened may be merging
// tables, with buffers of its own.
func awaitMerges(ctx context.Context) error {
	before := -time.Hour
	for tick, deadline := time.Tick(idleSpan), time.Now().Add(mergeTimeout); ctx.Err() == nil && time.Now().Before(deadline); <-tick {
		used, err := load.CPUTime(os.Getpid())
		if err != nil || used-before < idleSpan/50 {
			return err
		}
		before = used
	}
	return cmp.Or(ctx.Err(), fmt.Errorf("the state still merges tables after %v", mergeTimeout))
}

// heapProbe is an io.Writer that discards a deposit, and measures the heap while the deposit's
// writer waits in Write.
type heapProbe struct {
	bytes int
	maxMB float64
}

func (p *heapProbe) Write(b []byte) (int, error) {
	if p.bytes += len(b); p.bytes >= probeBytes {
		p.bytes, p.maxMB = 0, max(p.maxMB, liveHeapMB())
	}
	return len(b), nil
}

// liveHeapMB returns the size of the heap without garbage, whose amount depends on when the
// collector last ran. The second collection empties the pools.
func liveHeapMB() float64 {
	runtime.GC()
	runtime.GC()
	sample := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(sample)
	return float64(sample[0].Value.Uint64()) / (1 << 20)
}
