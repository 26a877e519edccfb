package guard

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"time"

	"cadastre/internal/devcluster"
	"cadastre/test/bench/dns"
	"cadastre/test/bench/eppload"
	"cadastre/test/bench/load"
)

const (
	// The loads are those of the published figures, in shorter turns.
	sessions      = 64
	eppTurn       = time.Second
	signedPercent = 60
)

type options struct {
	bin, release, dir string
	rounds, names     int
}

// Run is the subcommand "guard"; args are its flags.
func Run(ctx context.Context, args []string) (err error) {
	var o options
	flags := flag.NewFlagSet("guard", flag.ExitOnError)
	flags.StringVar(&o.bin, "bin", "bin/cadastre", "the program")
	flags.StringVar(&o.release, "release", "", "the program to compare with; default: the last release in CHANGELOG.md, built from git")
	flags.IntVar(&o.rounds, "runs", 6, "turns of each program with each load")
	flags.IntVar(&o.names, "names", 20_000, "names that are imported, and then asked for in DNS")
	if err := load.ParseFlags(flags, args); err != nil {
		return err
	}
	if o.rounds < 1 || o.names < 1 {
		return fmt.Errorf("-runs %d, -names %d: want at least 1", o.rounds, o.names)
	}
	if _, err := exec.LookPath("dnsperf"); err != nil {
		return fmt.Errorf("install dnsperf: %w", err)
	}
	if o.dir, err = os.MkdirTemp("", "cadastre-bench-guard-"); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(o.dir)) }()
	if o.release == "" {
		if o.release, err = buildLastRelease(ctx, o.dir); err != nil {
			return fmt.Errorf("build the last release, or name its program with -release: %w", err)
		}
	}
	fmt.Print("A ratio above 1 means that this build is better. It is the median of the turns, with the lowest and the highest.\n\n",
		"| a second | this build | release | ratio by the clock | by the nodes' processor time | by latency | by memory |\n|---|---|---|---|---|---|---|\n")
	if err := o.compareEPP(ctx); err != nil {
		return err
	}
	return o.compareZone(ctx)
}

func (o *options) compareEPP(ctx context.Context) error {
	return eppload.WithTurns(ctx, o.bin, sessions, eppTurn, func(creates, checks load.Turn) error {
		return eppload.WithTurns(ctx, o.release, sessions, eppTurn, func(releaseCreates, releaseChecks load.Turn) error {
			if err := o.compare(ctx, "creates", creates, releaseCreates); err != nil {
				return err
			}
			return o.compare(ctx, "checks", checks, releaseChecks)
		})
	})
}

// compareZone imports a zone into a new node in each turn, and then has the last node of each
// program serve the zone.
func (o *options) compareZone(ctx context.Context) error {
	var nodes [2]*dns.Node
	var turns [2]load.Turn
	for i, bin := range []string{o.bin, o.release} {
		var releasePorts func()
		basePort, err := devcluster.ReserveBasePort(func(release func()) { releasePorts = release })
		if err != nil {
			return err
		}
		defer releasePorts()
		dir := filepath.Join(o.dir, strconv.Itoa(i))
		turns[i] = func(ctx context.Context) (rate load.Rate, err error) {
			if err := os.RemoveAll(dir); err != nil {
				return rate, err
			}
			nodes[i], rate, err = dns.Import(ctx, bin, dir, basePort, dns.Zone{Delegations: o.names, SignedPercent: signedPercent})
			return rate, err
		}
	}
	if err := o.compare(ctx, "names imported and published", turns[0], turns[1]); err != nil {
		return err
	}
	for i, name := range []string{"cadastre", "release"} {
		server, err := nodes[i].Serve(ctx, name)
		if err != nil {
			return err
		}
		defer server.Stop()
		turns[i] = server.Turns(dns.Mixed())
	}
	return o.compare(ctx, "DNS answers", turns[0], turns[1])
}

// compare runs the turns of both programs with one load, and prints the load's row of the table.
func (o *options) compare(ctx context.Context, what string, build, release load.Turn) error {
	rates, err := load.Alternate(ctx, o.rounds, build, release)
	if err != nil {
		return fmt.Errorf("%s: %w", what, err)
	}
	fmt.Println(row(what, rates[0], rates[1]))
	return nil
}

func row(what string, build, release load.Rates) string {
	cell := func(ratio load.Spread) string {
		if ratio.Highest < 1 {
			return ratio.String() + ", always worse"
		}
		return ratio.String()
	}
	rates := build.Over(release)
	costs := release.Over(build)
	return fmt.Sprintf("| %s | %.0f | %.0f | %s | %s | %s | %s |", what, build.ByClock().Median, release.ByClock().Median,
		cell(rates.ByClock()), cell(rates.ByCPU()), cell(costs.Latency()), cell(costs.Memory()))
}
