package dns

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"cadastre/internal/pause"
	"cadastre/test/bench/load"
	"cadastre/test/nameserver"
)

const nodeName, echoName = "cadastre", "echo"

type settings struct {
	zone           Zone
	queries        Queries
	runs           int
	bin, dir, hold string
	others         []string // the servers beside the node
}

// Run is the subcommand "dns"; args are its flags.
func Run(ctx context.Context, args []string) (err error) {
	var s settings
	flags := flag.NewFlagSet("dns", flag.ExitOnError)
	flags.StringVar(&s.bin, "bin", "bin/cadastre", "the program")
	flags.IntVar(&s.zone.Delegations, "delegations", 20_000, "delegations in the zone")
	flags.IntVar(&s.zone.SignedPercent, "signed", 5, "percent of them that have a DS record")
	flags.IntVar(&s.runs, "runs", 15, "turns of each server")
	flags.StringVar(&s.dir, "dir", "", "directory of the node's data, which is kept for the next run; default a temporary one")
	queries := flags.String("queries", "mixed", "what is asked: mixed, denials or tcp-denials")
	only := flags.String("only", "cadastre,nsd,knot,echo", "servers to measure, always with cadastre; a path stands for another build of it")
	flags.StringVar(&s.hold, "hold", "", "make this file when the servers are ready, and begin the turns when it has been removed")
	echoOn := flags.String("echo", "", "be the echo on this address (used by the benchmark itself)")
	echoSize := flags.Int("echo-size", 0, "with -echo: octets of an answer")
	if err := load.ParseFlags(flags, args); err != nil {
		return err
	}
	if *echoOn != "" {
		return echo(ctx, *echoOn, *echoSize)
	}
	if s.runs < 1 || s.zone.Delegations < 1 || s.zone.SignedPercent < 0 || s.zone.SignedPercent > 100 {
		return errors.New("want at least 1 for -runs and -delegations, and -signed from 0 to 100")
	}
	at := slices.IndexFunc(allQueries(), func(q Queries) bool { return q.name == *queries })
	if at < 0 {
		return fmt.Errorf("-queries: %q is not mixed, denials or tcp-denials", *queries)
	}
	s.queries = allQueries()[at]
	if _, err := exec.LookPath("dnsperf"); err != nil {
		return fmt.Errorf("install dnsperf: %w", err)
	}
	for name := range strings.SplitSeq(*only, ",") {
		switch peer, isPeer := peers[name]; {
		case isPeer && nameserver.Find(peer.program) == "":
			fmt.Printf("SKIPPED: %s is not installed\n", name)
		case name == echoName && s.queries.transport != "udp":
			fmt.Println("SKIPPED: the echo server has no TCP")
		case isPeer, name == echoName, strings.Contains(name, "/"):
			s.others = append(s.others, name)
		case name != nodeName:
			return fmt.Errorf("-only: %q is not cadastre, nsd, knot, echo or the path of a program", name)
		}
	}
	if s.dir == "" {
		if s.dir, err = os.MkdirTemp("", "cadastre-bench-dns-"); err != nil {
			return err
		}
		defer func() { err = errors.Join(err, os.RemoveAll(s.dir)) }()
	}
	if s.dir, err = filepath.Abs(s.dir); err != nil {
		return err
	}
	servers, err := startAll(ctx, &s)
	for _, server := range servers {
		defer server.Stop()
	}
	if err != nil {
		return err
	}
	return measure(ctx, &s, servers)
}

// startAll starts the node and then the others. It returns those that run, also with an error.
func startAll(ctx context.Context, s *settings) (servers []*Server, err error) {
	startNode := func(name, bin string) (*Node, *Server, error) {
		dir := fmt.Sprintf("node%d-%d-names-%d-signed", len(servers), s.zone.Delegations, s.zone.SignedPercent)
		node, err := keptNode(ctx, bin, filepath.Join(s.dir, dir), s.zone)
		if err != nil {
			return nil, nil, err
		}
		server, err := node.Serve(ctx, name)
		return node, server, err
	}
	node, server, err := startNode(nodeName, s.bin)
	if err != nil {
		return nil, err
	}
	servers = append(servers, server)
	file, err := node.export(ctx)
	if err != nil {
		return servers, err
	}
	for _, name := range s.others {
		switch _, isPeer := peers[name]; {
		case isPeer:
			server, err = startPeer(ctx, name, file, s)
		case name == echoName:
			server, err = startEcho(ctx, servers[0], s)
		default:
			_, server, err = startNode("build-"+filepath.Base(name), name)
		}
		if err != nil {
			return servers, err
		}
		servers = append(servers, server)
	}
	return servers, hold(ctx, s.hold)
}

// hold makes a file and waits until it is gone, so that only the turns need a quiet machine.
func hold(ctx context.Context, path string) error {
	if path == "" {
		return nil
	}
	fmt.Printf("the servers are ready: remove %s to begin\n", path)
	err := os.WriteFile(path, nil, 0o600)
	for err == nil {
		if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		err = pause.For(ctx, 100*time.Millisecond)
	}
	return err
}

// measure takes the turns, and prints each server's figures and the first one's ratio to each other.
func measure(ctx context.Context, s *settings, servers []*Server) error {
	var turns []load.Turn
	for _, server := range servers {
		server.turns = servers[0].turns // all get the same questions in a round
		turns = append(turns, server.Turns(s.queries))
	}
	rates, err := load.Alternate(ctx, s.runs, turns...)
	if err != nil {
		return err
	}
	var names []string
	for _, server := range servers {
		names = append(names, server.name)
	}
	report("answers", names, rates)
	fmt.Println("The latency is that at half load. The rate limit of each name server applies to UDP, and no query was lost.")
	return nil
}

// report prints each system's median figures, and the first one's ratios to each other.
func report(unit string, names []string, rates []load.Rates) {
	fmt.Printf("| | %s a second | a second of processor time | latency | resident |\n|---|---|---|---|---|\n", unit)
	for i, r := range rates {
		latency := time.Duration(r.Latency().Median) * time.Microsecond
		fmt.Printf("| %s | %.0f | %.0f | %s | %.0f MB |\n", names[i], r.ByClock().Median, r.ByCPU().Median, latency, r.Memory().Median)
	}
	for i := 1; i < len(rates); i++ {
		r := rates[0].Over(rates[i])
		fmt.Printf("| %s ÷ %s | %s | %s | %s | %s |\n", names[0], names[i], r.ByClock(), r.ByCPU(), r.Latency(), r.Memory())
	}
	fmt.Println()
}
