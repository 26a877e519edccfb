package dns

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/miekg/dns"
	"golang.org/x/sys/unix"

	"cadastre/internal/pause"
	"cadastre/test/nameserver"
)

const (
	serverCPU, loadCPU = "0", "1"
	// startTimeout is the time allowed for each million delegations, which NSD takes half a minute
	// to load.
	startTimeout = 3 * time.Minute
	// lowLimit is a rate limit, in answers per second, that is exceeded by probeQueries queries in
	// a row.
	lowLimit, probeQueries = 1, 100
	// highLimit is a rate limit that no turn reaches. Knot 3.2 keeps four times the limit in 16
	// bits, so it lets a new client have only 36,000 answers of a kind at once.
	highLimit = 15<<16 + 9000
	// quietTime is how long a server must stay silent or idle before it is considered to be so.
	quietTime = 300 * time.Millisecond
)

// Server is a running name server. It drops the answers that it limits, so that they count as lost.
type Server struct {
	*nameserver.Process
	name, dir string
	zone      Zone
	turns     int
}

// start runs a server on the servers' processor and waits until it has the zone.
func start(ctx context.Context, config nameserver.Config, zone Zone) (*Server, error) {
	config.Command = append([]string{"taskset", "-c", serverCPU}, config.Command...)
	config.Ready = func(ctx context.Context, address string) error { return askSOA(ctx, nil, address) }
	ctx, cancel := context.WithTimeout(ctx, zone.startTimeout())
	defer cancel()
	process, err := nameserver.Start(ctx, config)
	if err != nil {
		return nil, err
	}
	return &Server{Process: process, name: config.Name, dir: config.Dir, zone: zone}, nil
}

func (z Zone) startTimeout() time.Duration {
	return startTimeout * time.Duration(max(1, z.Delegations/1_000_000))
}

func askSOA(ctx context.Context, from net.IP, address string) error {
	client := &dns.Client{Timeout: quietTime, Dialer: &net.Dialer{LocalAddr: &net.UDPAddr{IP: from}}}
	r, _, err := client.ExchangeContext(ctx, new(dns.Msg).SetQuestion(apex+".", dns.TypeSOA), address)
	if err == nil && (!r.Response || r.Rcode != dns.RcodeSuccess) {
		err = errors.New("it does not serve the zone")
	}
	return err
}

// checkLimit starts a server with a low rate limit, and makes sure that the limit applies to the
// address from which the load comes.
func checkLimit(ctx context.Context, config nameserver.Config, zone Zone) error {
	s, err := start(ctx, config, zone)
	if err != nil {
		return err
	}
	defer s.Stop()
	for answered := range probeQueries {
		err := askSOA(ctx, clientAddress(1), s.Address())
		if answered > 0 && errors.Is(err, os.ErrDeadlineExceeded) {
			return nil
		}
		if err != nil {
			return fmt.Errorf("check the rate limit of %s: %w", s.name, err)
		}
	}
	return fmt.Errorf("%s answers %d queries in a row at a limit of %d a second: the limit does not apply to the load", s.name, probeQueries, lowLimit)
}

// awaitIdle waits until the server uses less than a twentieth of its processor.
func (s *Server) awaitIdle(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, s.zone.startTimeout())
	defer cancel()
	for {
		used, err := cpuTimeOf(s.pids(), func() error { return pause.For(ctx, quietTime) })
		if err != nil {
			return fmt.Errorf("wait until %s is idle: %w", s.name, err)
		}
		if used < quietTime/20 {
			return nil
		}
	}
}

// pids are the server's process and its children.
func (s *Server) pids() []int {
	pids := []int{s.PID()}
	for i := 0; i < len(pids); i++ {
		// a process that has ended has no children
		list, _ := os.ReadFile(fmt.Sprintf("/proc/%d/task/%[1]d/children", pids[i]))
		for field := range strings.FieldsSeq(string(list)) {
			if pid, err := strconv.Atoi(field); err == nil {
				pids = append(pids, pid)
			}
		}
	}
	return pids
}

// cpuTimeOf returns the processor time that the processes use during the work. It reads their
// clocks, because the ticks of /proc are too coarse for a short turn.
func cpuTimeOf(pids []int, work func() error) (time.Duration, error) {
	read := func() (sum time.Duration, err error) {
		for _, pid := range pids {
			var now unix.Timespec
			if err := unix.ClockGettime(int32(^pid<<3|2), &now); err != nil { // the id of clock_getcpuclockid(3)
				return 0, fmt.Errorf("read the processor time of process %d: %w", pid, err)
			}
			sum += time.Duration(now.Nano())
		}
		return sum, nil
	}
	before, err := read()
	if err != nil {
		return 0, err
	}
	if err := work(); err != nil {
		return 0, err
	}
	after, err := read()
	return after - before, err
}
