package dns

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"time"

	"cadastre/test/bench/load"
)

// Queries describes what dnsperf sends in a turn. The count keeps the queries that get NXDOMAIN
// within what Knot allows; see highLimit.
type Queries struct {
	name, transport string
	count           int
	areDenials      bool
}

// Mixed returns the queries of an ordinary day.
func Mixed() Queries { return Queries{"mixed", "udp", 100_000, false} }

// allQueries returns the mixed queries and two floods of random names, over UDP and over TCP.
func allQueries() []Queries {
	return []Queries{Mixed(), {"denials", "udp", 30_000, true}, {"tcp-denials", "tcp", 30_000, true}}
}

// clientAddress is the source of a turn's queries. Each turn has a /24 of the loopback network.
func clientAddress(turn int) net.IP { return net.IPv4(127, byte(turn>>8), byte(turn), 1) }

// Turns returns the function that runs one turn of the server with the queries. In each turn,
// dnsperf first asks as fast as it can, which gives the rates, and then at half of that rate, which
// gives the latency. A turn fails unless all queries are answered.
func (s *Server) Turns(q Queries) load.Turn {
	return func(ctx context.Context) (load.Rate, error) {
		full, err := s.ask(ctx, q)
		if err != nil {
			return load.Rate{}, err
		}
		half, err := s.ask(ctx, q, "-v", "-Q", strconv.Itoa(int(full.rate.PerSecond/2)))
		if err != nil {
			return load.Rate{}, err
		}
		full.rate.LatencyMicros, full.rate.MemoryMB = float64(half.latencies.Quantile(0.5).Microseconds()), load.LargestMB(s.pids()...)
		return full.rate, nil
	}
}

// run is what one run of dnsperf has measured.
type run struct {
	rate       load.Rate
	meanOctets int
	latencies  load.Samples // only with dnsperf's -v
}

// ask has dnsperf send the next queries, with further flags.
func (s *Server) ask(ctx context.Context, q Queries, flags ...string) (t run, err error) {
	s.turns++
	file := filepath.Join(s.dir, "questions")
	if err := os.WriteFile(file, s.zone.questions(q, s.turns), 0o600); err != nil {
		return t, err
	}
	args := append([]string{
		"-c", loadCPU, "dnsperf", "-s", "127.0.0.1", "-p", strconv.Itoa(s.Port()), "-a", clientAddress(s.turns).String(),
		"-m", q.transport, "-d", file, "-n", "1", "-c", "8", "-T", "1", "-D", "-b", "1024", "-t", "2", "-l", "30",
	}, flags...)
	var out []byte
	used, err := cpuTimeOf(s.pids(), func() (err error) {
		out, err = exec.CommandContext(ctx, "taskset", args...).CombinedOutput()
		return err
	})
	if err != nil {
		return t, fmt.Errorf("dnsperf against %s: %w\n%s", s.name, err, out)
	}
	single, summary, _ := strings.Cut(string(out), "Statistics:")
	number := func(label string) (value float64) {
		if m := regexp.MustCompile(label + `\s+([\d.]+)`).FindStringSubmatch(summary); m != nil {
			value, _ = strconv.ParseFloat(m[1], 64) // it has only digits
		}
		return value
	}
	if number("NOERROR")+number("NXDOMAIN") != float64(q.count) {
		return t, fmt.Errorf("%s has not answered all %d queries:%s%s", s.name, q.count, summary, s.Log())
	}
	t.rate = load.Rate{PerSecond: number("Queries per second:"), PerCPUSecond: float64(q.count) / used.Seconds()}
	t.meanOctets = int(number(", response"))
	for line := range strings.Lines(single) { // such as "> NOERROR name type seconds"
		if fields := strings.Fields(line); len(fields) > 1 && fields[0] == ">" {
			if took, err := time.ParseDuration(fields[len(fields)-1] + "s"); err == nil {
				t.latencies = append(t.latencies, took)
			}
		}
	}
	return t, nil
}
