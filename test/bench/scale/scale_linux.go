package scale

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"cadastre/internal/devcluster"
	"cadastre/test/bench/bulk"
	"cadastre/test/bench/dns"
	"cadastre/test/bench/load"
)

// keptFile is written into a node's directory once the node is filled, and again once its zone is
// published.
const keptFile = "scale.json"

type options struct {
	bin, dir                             string
	signed, memoryMB, imported, sessions int
	turns                                int
	turn                                 time.Duration
	check, backups, dns, fillOnly        bool
	onlyRecovery                         bool
}

// cost is what a piece of work took.
type cost struct {
	Took, CPU time.Duration
	PeakMB    int64
}

func (c cost) String() string {
	return fmt.Sprintf("%.1f s, %.1f s of CPU, at most %d MB", c.Took.Seconds(), c.CPU.Seconds(), c.PeakMB)
}

// kept holds what a later run needs, and the figures that only the first run can measure.
type kept struct {
	Info        *devcluster.Info
	Fill        time.Duration
	Publication cost
}

// Run is the subcommand "scale"; args are its flags.
func Run(ctx context.Context, args []string) (err error) {
	var o options
	flags := flag.NewFlagSet("scale", flag.ExitOnError)
	flags.StringVar(&o.bin, "bin", "bin/cadastre", "the program")
	flags.StringVar(&o.dir, "dir", "", "directory of the nodes' data, which is kept for the next run")
	sizes := flags.String("names", "100000,1000000", "sizes, whose rates are compared with those of the size before; empty: none")
	flags.IntVar(&o.signed, "signed", 60, "percent of the names that have a DS record")
	flags.IntVar(&o.memoryMB, "memory-mb", 4096, "the nodes' memory_mb")
	flags.IntVar(&o.imported, "import", 100_000, "names of a zone file to import into a further, empty node; 0: none")
	flags.IntVar(&o.sessions, "sessions", 32, "EPP sessions and RDAP clients")
	flags.IntVar(&o.turns, "turns", 5, "turns of each node for each rate; 0: no rates")
	flags.DurationVar(&o.turn, "turn", 3*time.Second, "length of a turn")
	flags.BoolVar(&o.check, "check", true, `run "cadastre check" on each node`)
	flags.BoolVar(&o.backups, "backups", true, "have each node save a first backup, and another after a day's changes")
	flags.BoolVar(&o.dns, "dns", true, "compare the name server with NSD and Knot at each size")
	flags.BoolVar(&o.onlyRecovery, "recovery", false, "measure only the sending of backups, and a restore from them")
	flags.BoolVar(&o.fillOnly, "fill-only", false, "fill the nodes and leave all else to the next run, which may be of another build")
	if err := load.ParseFlags(flags, args); err != nil {
		return err
	}
	if o.dir == "" || o.signed < 1 || o.signed > 100 || o.sessions < 1 {
		return errors.New("want -dir, -signed from 1 to 100, and at least one session")
	}
	if o.dir, err = filepath.Abs(o.dir); err != nil {
		return err
	}
	var nodes []*node
	defer func() { err = errors.Join(err, stopAll(nodes)) }()
	for size := range strings.FieldsSeq(strings.ReplaceAll(*sizes, ",", " ")) {
		names, err := strconv.Atoi(size)
		if err != nil || names < 1 {
			return fmt.Errorf("-names: %q is no number of names", size)
		}
		n := &node{options: &o, names: names, home: filepath.Join(o.dir, fmt.Sprintf("%d-names-%d-signed", names, o.signed))}
		nodes = append(nodes, n)
		if err := n.prepare(ctx); err != nil {
			return fmt.Errorf("%d names: %w", names, err)
		}
	}
	if o.fillOnly || o.onlyRecovery {
		return nil
	}
	if err := errors.Join(measure(ctx, &o, nodes), stopAll(nodes)); err != nil {
		return err
	}
	for _, n := range nodes {
		if err := n.measureAlone(ctx); err != nil {
			return fmt.Errorf("%d names: %w", n.names, err)
		}
	}
	if o.imported == 0 {
		return nil
	}
	return measureImport(ctx, &o)
}

func stopAll(nodes []*node) (err error) {
	for _, n := range nodes {
		err = errors.Join(err, n.stop())
	}
	return err
}

// measureAlone prints the figures that must be measured while no other node runs.
func (n *node) measureAlone(ctx context.Context) error {
	if n.backups {
		if err := n.measureBackups(ctx); err != nil {
			return err
		}
	}
	if !n.dns {
		return nil
	}
	// NSD and Knot take a gigabyte each for a million names, so a large zone is given to one at a time.
	const maxNamesForBoth = 2_000_000
	groups := []string{"cadastre,nsd,knot"}
	if n.names > maxNamesForBoth {
		groups = []string{"cadastre,nsd", "cadastre,knot"}
	}
	dir := filepath.Join(n.home, "dns") // a large zone takes minutes to write, so it is kept
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	for _, servers := range groups {
		fmt.Printf("%9d delegations, the name servers %s:\n", n.names, servers)
		if err := dns.Run(ctx, []string{"-bin", n.bin, "-delegations", strconv.Itoa(n.names), "-only", servers, "-dir", dir}); err != nil {
			return err
		}
	}
	return nil
}

// prepare fills and publishes the node unless an earlier run has, then times a start.
func (n *node) prepare(ctx context.Context) error {
	content, err := os.ReadFile(filepath.Join(n.home, keptFile))
	switch {
	case errors.Is(err, fs.ErrNotExist):
		err = n.fill(ctx)
	case err == nil:
		err = json.Unmarshal(content, &n.kept)
	}
	if err != nil {
		return err
	}
	n.say("fill", "%.1f s", n.Fill.Seconds())
	if n.fillOnly {
		return nil
	}
	if n.Publication.Took == 0 {
		if err := n.publish(ctx); err != nil {
			return err
		}
	}
	n.say("first publication", "%s", n.Publication)
	if n.onlyRecovery {
		return n.measureRecovery(ctx)
	}
	start, err := n.watch(ctx, n.start, func() error {
		_, err := load.WaitServed(ctx, n.Info.Nodes[0].DNS, n.name(0), time.Now())
		return err
	})
	if err != nil {
		return err
	}
	n.say("from a start until DNS answers", "%s", start)
	if err := n.awaitIdle(ctx); err != nil {
		return err
	}
	if err := n.timeRestart(ctx); err != nil {
		return err
	}
	return n.sayFootprint("at rest")
}

func (n *node) fill(ctx context.Context) error {
	if err := n.create(ctx); err != nil {
		return err
	}
	filled, err := bulk.FillNodes(ctx, n.Info, bulk.Config{Domains: n.names, Seed: 1, SignedPercent: n.signed})
	if err != nil {
		return err
	}
	n.Fill = filled.Took
	return n.keep()
}

func (n *node) keep() error {
	content, _ := json.Marshal(&n.kept) // it has only texts and numbers
	return os.WriteFile(filepath.Join(n.home, keptFile), content, 0o600)
}

// publish times the first publication. A publication that is cut off cannot be timed again, so in
// that case the next run fills the node again.
func (n *node) publish(ctx context.Context) (err error) {
	if err := os.Remove(filepath.Join(n.home, keptFile)); err != nil {
		return err
	}
	if n.Publication, err = n.watch(ctx, n.start, func() error { return n.awaitPublished(ctx) }); err != nil {
		return err
	}
	return errors.Join(n.keep(), n.awaitIdle(ctx), n.stop())
}

func (n *node) say(what, format string, args ...any) {
	fmt.Printf("%9d names, %d%% signed: %s: %s\n", n.names, n.signed, what, fmt.Sprintf(format, args...))
}

func (n *node) sayFootprint(when string) error {
	memoryKB, err := load.MemoryKB(n.pid())
	if err != nil {
		return err
	}
	data := n.Info.Nodes[0].Data
	n.say(when, "%d MB of memory; on disk %d MB of state and %d MB of log", memoryKB>>10,
		diskBytes(filepath.Join(data, "store"))>>20, diskBytes(filepath.Join(data, "raft"))>>20)
	return nil
}

// diskBytes adds up the files below a directory, of which some may vanish meanwhile.
func diskBytes(dir string) (total int64) {
	entries, _ := os.ReadDir(dir)
	for _, entry := range entries {
		if entry.IsDir() {
			total += diskBytes(filepath.Join(dir, entry.Name()))
		} else if info, err := entry.Info(); err == nil {
			total += info.Size()
		}
	}
	return total
}

// measure prints the rates, and then checks each node.
func measure(ctx context.Context, o *options, nodes []*node) error {
	if o.turns > 0 {
		if err := measureRates(ctx, o, nodes); err != nil {
			return err
		}
	}
	for _, n := range nodes {
		if !o.check {
			break
		}
		check, err := n.watch(ctx, nil, func() error { _, err := n.cli(ctx, "check"); return err })
		if err != nil {
			return err
		}
		n.say("cadastre check passes", "%s", check)
	}
	return nil
}
