// Command escrow measures how long a deposit takes into one node and out again, and how much memory.
package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"runtime/metrics"
	"syscall"
	"time"

	"cadastre/bench/load"
	"cadastre/epp"
	"cadastre/escrow"
	"cadastre/internal/devcluster"
	"cadastre/store"
)

const (
	// sampleInterval is how often the memory in use is looked at.
	sampleInterval = 20 * time.Millisecond
	// The goals, for goalDomains: memory may be goalGrowth times that for a tenth of them.
	goalDomains = 1_000_000
	goalIn      = 10 * time.Minute
	goalOut     = 5 * time.Minute
	goalGrowth  = 1.1
	smallPart   = 10
)

// trip is the way of a deposit of one size.
type trip struct {
	domains          int
	dir, data        string
	in, out          time.Duration
	importMB, heapMB float64
}

func main() { os.Exit(load.Main("escrow", run)) }

func run(ctx context.Context) error {
	bin := flag.String("bin", "bin/cadastre", "the program")
	domains := flag.Int("domains", goalDomains, "how many domains the TLD has")
	all := flag.Bool("all", false, "also write a differential and a thin deposit, and check the full one")
	flag.Parse()
	small, large := &trip{domains: *domains / smallPart}, &trip{domains: *domains}
	for _, t := range []*trip{small, large} {
		var err error
		if t.dir, err = os.MkdirTemp("", "bench-escrow-"); err != nil {
			return err
		}
		defer func() { _ = os.RemoveAll(t.dir) }()
		if err := t.throughNode(ctx, *bin, *all); err != nil {
			return err
		}
	}
	// Last, because the memory of this process counts as that of those which it starts.
	if err := cmp.Or(small.measureWriter(ctx, smallPart), large.measureWriter(ctx, 1)); err != nil {
		return err
	}
	in, out := large.importMB/small.importMB, large.heapMB/small.heapMB
	fmt.Printf("memory for ten times the domains: %.2f times in, %.2f times out\n", in, out)
	if *domains == goalDomains && (large.in > goalIn || large.out > goalOut || max(in, out) > goalGrowth) {
		return fmt.Errorf("the goals are %v in, %v out, and %.1f times the memory", goalIn, goalOut, goalGrowth)
	}
	return nil
}

// throughNode imports a deposit into a cluster of one node, which signs and publishes meanwhile, and has it write that of the next midnight.
func (t *trip) throughNode(ctx context.Context, bin string, all bool) (err error) {
	file := filepath.Join(t.dir, "in.xml")
	port, err := devcluster.FreeBasePort()
	if err := cmp.Or(err, writeDeposit(file, t.domains)); err != nil {
		return err
	}
	c, err := devcluster.Start(ctx, devcluster.Config{Binary: bin, Dir: filepath.Join(t.dir, "dev"), BasePort: port, Args: []string{"--nodes", "1", "--clock", watermark}})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, c.Stop()) }()
	node, err := c.Node("")
	t.data = node.Data
	step := func(what string, args ...string) (took time.Duration, mb float64) {
		if err != nil {
			return 0, 0
		}
		cmd, began := exec.CommandContext(ctx, bin, args...), time.Now()
		if out, failure := cmd.CombinedOutput(); failure != nil {
			err = fmt.Errorf("%s: %w\n%s", what, failure, out)
			return 0, 0
		}
		took = time.Since(began)
		if usage, ok := cmd.ProcessState.SysUsage().(*syscall.Rusage); ok {
			mb = float64(usage.Maxrss) / 1024
		}
		nodeCPU, cpuErr := load.CPUTime(node.PID)
		nodeKB, memoryErr := load.MemoryKB(node.PID)
		err = cmp.Or(cpuErr, memoryErr)
		fmt.Printf("%d domains %s: %.1f s; the command took %.1f s of CPU and %.1f MB; the node, with the zone in memory, is at %.1f s and %d MB\n",
			t.domains, what, took.Seconds(), (cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()).Seconds(), mb, nodeCPU.Seconds(), nodeKB>>10)
		return took, mb
	}
	write := func(kind string) []string {
		return []string{"escrow", "write", "example", "--type", kind, "--date", nextDay, "--plain", "--out", t.dir, "--dev", c.Dir()}
	}
	t.in, t.importMB = step("in", "import", "escrow", file, "--dev", c.Dir())
	step("all published", "clock", "set", nextDay, "--dev", c.Dir())
	if t.out, _ = step("out", write("full")...); all {
		step("out, differential", write("diff")...)
		step("out, thin", write("thin")...)
		step("checked", "escrow", "verify", filepath.Join(t.dir, "example_"+nextDay+"_full_S1_R0.xml"))
	}
	return err
}

// measureWriter writes the deposit from the state of the stopped node: within a node its memory cannot be told from the rest. The
// small one is written several times, so that both peaks are the highest of as many garbage collections.
func (t *trip) measureWriter(ctx context.Context, times int) error {
	st, err := store.Open(filepath.Join(t.data, "store"))
	if err != nil {
		return err
	}
	defer func() { _ = st.Close() }() // it is thrown away
	request := &escrow.Request{TLD: "example", Type: escrow.Full, Dir: t.dir}
	request.EPP.Objects, request.EPP.Extensions = epp.Services()
	peak := watchMemory()
	write := func(tx *store.ReadTx) error {
		summary, err := escrow.Write(ctx, tx, request, io.Discard)
		if err == nil && summary.Counts[0].Objects != uint64(t.domains) {
			return fmt.Errorf("%d domains went in, and out came %v", t.domains, summary.Counts)
		}
		return err
	}
	for i := 0; i < times && err == nil; i++ {
		err = st.View(write)
	}
	t.heapMB = float64(peak()) / (1 << 20)
	fmt.Printf("%d domains out: the writer's heap was at most %.1f MB\n", t.domains, t.heapMB)
	return err
}

// watchMemory returns what tells the most octets that the heap had since, and ends the watch.
func watchMemory() (peak func() uint64) {
	runtime.GC()
	end, result := make(chan struct{}), make(chan uint64)
	go func() {
		sample, most := []metrics.Sample{{Name: "/memory/classes/heap/objects:bytes"}}, uint64(0)
		ticker := time.NewTicker(sampleInterval)
		defer ticker.Stop()
		for {
			metrics.Read(sample)
			most = max(most, sample[0].Value.Uint64())
			select {
			case <-ticker.C:
			case <-end:
				result <- most
				return
			}
		}
	}()
	return func() uint64 { close(end); return <-result }
}
