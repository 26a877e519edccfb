// Command bench runs Cadastre's benchmarks and fault tests, one subcommand each. Without
// arguments it lists them. Each is a package below this directory, and starts at its Run.
package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"slices"

	"cadastre/test/bench/eppload"
	"cadastre/test/bench/failover"
	"cadastre/test/bench/fill"
	"cadastre/test/bench/join"
	"cadastre/test/bench/publish"
	"cadastre/test/bench/race"
)

type subcommand struct {
	name    string
	run     func(ctx context.Context, args []string) error
	summary string
}

var subcommands = []subcommand{
	{"crowd", runCrowd, "newcomers and memory while a crowd fills every public port ten times over"},
	{"dns", runDNS, "the DNS answers of a node beside NSD, Knot and an echo server"},
	{"epp", eppload.Run, "throughput and latency of EPP beside etcd"},
	{"failover", failover.Run, "time from killing the leader to the next create"},
	{"fill", fill.Run, "make a filled dev cluster for join"},
	{"guard", runGuard, "creates, checks, import and DNS beside the last release"},
	{"join", join.Run, "backups and the join of a node while registrars write"},
	{"night", runNight, "operational failures on a cluster that was set up by hand; needs root"},
	{"planet", runPlanet, "commands, publication and failover of distant nodes, beside etcd; needs root"},
	{"publish", publish.Run, "time from a create until all nodes serve it"},
	{"race", race.Run, "ten registrars race for names that become free at one instant"},
	{"scale", runScale, "times, memory, disk and rates of one node at several sizes"},
	{"signer", runSigner, "the import of a zone file until it is served, beside Knot's signer"},
	{"soak", runSoak, "random faults under load; needs root"},
	{"sweep", runSweep, "every page, route and reading command on an aged registry, at two sizes"},
	{"week", runWeek, "traffic to a replica and NSD behind a slow link, over a week with a rollover; needs root"},
}

func main() { os.Exit(run(os.Args[1:])) }

func run(args []string) (exitCode int) {
	if len(args) == 0 || slices.Contains([]string{"help", "-h", "-help", "--help"}, args[0]) {
		fmt.Println("usage: bench SUBCOMMAND [FLAGS]; bench SUBCOMMAND -h lists the flags")
		for _, c := range subcommands {
			fmt.Printf("  %-9s %s\n", c.name, c.summary)
		}
		return 0
	}
	at := slices.IndexFunc(subcommands, func(c subcommand) bool { return c.name == args[0] })
	if at < 0 {
		fmt.Fprintf(os.Stderr, "bench: unknown subcommand %q: bench help lists them\n", args[0])
		return 2
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	if err := subcommands[at].run(ctx, args[1:]); err != nil {
		fmt.Fprintf(os.Stderr, "bench %s: %v\n", args[0], err)
		return 1
	}
	return 0
}
