package planet

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"golang.org/x/sync/errgroup"

	"cadastre/test/bench/eppload"
	"cadastre/test/bench/load"
	"cadastre/test/faults"
)

const allRows = "light,session,dns,failover,reach,machine"

// options are the flags.
type options struct {
	bin, etcd, dir  string
	rows, layouts   []string
	runs, failovers int
	measured        time.Duration
	loss            float64
}

func (o *options) wants(rows ...string) bool {
	return slices.ContainsFunc(rows, func(row string) bool { return slices.Contains(o.rows, row) })
}

// row is one line of the table: what was measured, and a figure for each system.
type row struct {
	title   string
	figures []string
}

// part measures some rows of the table in a world (a cluster with its network) of its own.
type part func(ctx context.Context) ([]row, error)

// Run is the subcommand "planet"; args are its flags.
func Run(ctx context.Context, args []string) error {
	o, err := parseOptions(args)
	if err != nil {
		return err
	}
	// Parts that mostly wait run side by side. Those that start many processes would disturb the latencies.
	var latencies, events []part
	if o.wants("light", "session", "dns") {
		for _, layout := range o.layouts {
			latencies = append(latencies, func(ctx context.Context) ([]row, error) { return measureLatencies(ctx, o, layout) })
		}
	}
	if o.wants("failover") {
		events = append(events, func(ctx context.Context) ([]row, error) { return measureFailovers(ctx, o, o.layouts[0]) })
	}
	if o.wants("reach") {
		events = append(events, func(ctx context.Context) ([]row, error) { return measureReach(ctx, o) })
	}
	rows, err := sideBySide(ctx, latencies)
	if err == nil {
		var more []row
		more, err = sideBySide(ctx, events)
		rows = append(rows, more...)
	}
	if errors.Is(err, faults.ErrNoMeans) {
		fmt.Printf("SKIPPED: %v\n", err)
		return nil
	}
	if err := errors.Join(err, printTable(rows)); err != nil || !o.wants("machine") {
		return err
	}
	fmt.Println("\none machine:")
	return eppload.Run(ctx, []string{"-bin", o.bin, "-etcd", o.etcd, "-reads", "0"})
}

// sideBySide runs the parts at the same time, and returns their rows in their order.
func sideBySide(ctx context.Context, parts []part) ([]row, error) {
	rows := make([][]row, len(parts))
	group, ctx := errgroup.WithContext(ctx)
	for i, p := range parts {
		group.Go(func() (err error) {
			rows[i], err = p(ctx)
			return err
		})
	}
	err := group.Wait()
	return slices.Concat(rows...), err
}

func printTable(rows []row) error {
	if len(rows) == 0 {
		return nil
	}
	table := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', 0)
	_, _ = fmt.Fprintln(table, "\tCadastre\tetcd") // Flush returns the error
	for _, r := range rows {
		figures := append(r.figures, "", "")
		_, _ = fmt.Fprintf(table, "%s\t%s\t%s\n", r.title, figures[0], figures[1])
	}
	return table.Flush()
}

// progress reports a single result while the benchmark runs.
func progress(format string, args ...any) { fmt.Fprintf(os.Stderr, format+"\n", args...) }

func parseOptions(args []string) (o *options, err error) {
	o = &options{}
	flags := flag.NewFlagSet("planet", flag.ExitOnError)
	flags.StringVar(&o.bin, "bin", "bin/cadastre", "the program")
	flags.StringVar(&o.etcd, "etcd", "etcd", "the etcd server to compare with; empty: none")
	flags.StringVar(&o.dir, "dir", "/dev/shm", "where the distant nodes keep their data; in memory, so that no disk is measured")
	flags.IntVar(&o.runs, "runs", 3, "how many times each latency is measured; medians are reported")
	flags.IntVar(&o.failovers, "failovers", 24, "how many times the leader is killed, on the first layout")
	flags.DurationVar(&o.measured, "time", 8*time.Second, "how long one run lasts")
	flags.Float64Var(&o.loss, "loss", 0, "the fraction of packets that are lost, such as 0.01")
	rows := flags.String("rows", allRows, "what is measured")
	layouts := flags.String("layouts", "planet,region", "where the nodes are")
	if err := load.ParseFlags(flags, args); err != nil {
		return nil, err
	}
	o.rows, o.layouts = strings.Split(*rows, ","), strings.Split(*layouts, ",")
	for _, name := range o.rows {
		if !slices.Contains(strings.Split(allRows, ","), name) {
			return nil, fmt.Errorf("-rows: there is no row %q: choose among %s", name, allRows)
		}
	}
	for _, name := range o.layouts {
		if name != "planet" && name != "region" {
			return nil, fmt.Errorf("-layouts: there is no layout %q: choose among planet,region", name)
		}
	}
	if o.runs < 1 || o.failovers < 1 || o.measured < 2*time.Second || o.loss < 0 || o.loss >= 1 {
		return nil, errors.New("-runs and -failovers must be at least 1, -time at least 2s, and -loss from 0 to below 1")
	}
	if o.etcd != "" {
		if _, err := exec.LookPath(o.etcd); err != nil {
			return nil, fmt.Errorf(`%w: install etcd (Debian: etcd-server), or pass -etcd ""`, err)
		}
	}
	o.bin, err = filepath.Abs(o.bin)
	return o, err
}
