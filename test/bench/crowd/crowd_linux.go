package crowd

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"net"
	"net/url"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"cadastre/internal/devcluster"
	"cadastre/node"
	"cadastre/test/bench/load"
)

const (
	// timesLimit is how often the crowd fills each port.
	timesLimit = 10
	// openWaves is how many waves stay open. Older ones have given way, and would only take files.
	openWaves = 4
	// goal is the longest that a newcomer may wait.
	goal = 2 * time.Second
	// dialers is how many connections the crowd opens at a time.
	dialers = 16
	// stepTimeout bounds what one member of the crowd, or one newcomer, does.
	stepTimeout = 10 * time.Second
	// turns is into how many parts a wave is divided, so that it fills all ports together.
	turns = 16
	// webPorts is how many ports share the places of the web.
	webPorts = 4
)

type bench struct {
	memoryMB, networks int
	cluster            *devcluster.Cluster
	info               *devcluster.Info
	node               devcluster.Node
}

// Run is `bench crowd`. It fails if a newcomer waits too long, or the connections take too much.
func Run(ctx context.Context, args []string) error {
	b := &bench{}
	flags := flag.NewFlagSet("crowd", flag.ExitOnError)
	bin := flags.String("bin", "bin/cadastre", "the program")
	only := flags.String("only", "", "run only the crowds whose names contain this")
	flags.IntVar(&b.memoryMB, "memory-mb", 512, "the node's memory_mb; each 512 need 13,000 open files")
	flags.IntVar(&b.networks, "networks", 2000, "the number of /24 networks that the crowd comes from, at most 60000")
	if err := load.ParseFlags(flags, args); err != nil {
		return err
	}
	cfg := devcluster.Config{Binary: *bin, Args: []string{"--nodes", "1"}}
	return load.WithClusterOf(ctx, cfg, func(ctx context.Context, c *devcluster.Cluster, info *devcluster.Info) (missed error) {
		b.cluster = c
		b.info = info
		b.node = info.Nodes[0]
		if err := b.setMemory(); err != nil {
			return err
		}
		fmt.Printf("The goals are %s for each newcomer, and %d MiB for the connections.\n", goal, b.memoryMB/node.PortsDivisor)
		fmt.Printf("%-18s %11s %7s %9s %9s %9s %10s %13s\n", "crowd", "connections", "seconds", "customer", "registrar", "resolver", "their MiB", "resident MiB")
		for _, k := range listKinds() {
			if strings.Contains(k.name, *only) {
				missed = errors.Join(missed, b.measure(ctx, k))
			}
		}
		return missed
	})
}

func (b *bench) setMemory() error {
	config, err := os.ReadFile(b.node.Config)
	if err != nil {
		return err
	}
	return os.WriteFile(b.node.Config, fmt.Appendf(nil, "memory_mb = %d\n%s", b.memoryMB, config), 0o600)
}

func (b *bench) restart(ctx context.Context) (err error) {
	if err := b.cluster.KillNode(ctx, b.node.ID); err != nil {
		return err
	}
	if err := b.cluster.StartNode(ctx, b.node.ID); err != nil {
		return err
	}
	b.node, err = b.cluster.Node(b.node.ID)
	return err
}

// measure lets one kind of crowd come to a freshly started node, and prints its row.
func (b *bench) measure(ctx context.Context, k kind) error {
	if err := b.restart(ctx); err != nil {
		return err
	}
	if err := b.newWatch().sendNewcomers(ctx); err != nil { // the first requests load what stays loaded
		return err
	}
	atRest, err := b.readMemoryInUse(ctx)
	if err != nil {
		return err
	}
	w := b.newWatch()
	var waves [timesLimit][]net.Conn
	opened := 0
	mostInUse := atRest
	began := time.Now()
	_, residentKB, err := load.WatchMemory(b.node.PID, func() error {
		return w.sendDuring(ctx, func() error {
			for n := range waves {
				var err error
				waves[n], err = b.sendWave(ctx, k, opened)
				opened += len(waves[n])
				if n >= openWaves {
					hangUp(waves[n-openWaves])
				}
				if err != nil {
					return err
				}
				inUse, err := b.readMemoryInUse(ctx)
				if err != nil {
					return err
				}
				mostInUse = max(mostInUse, inUse)
			}
			return nil
		})
	})
	took := time.Since(began)
	hangUp(slices.Concat(waves[:]...))
	if err != nil {
		return fmt.Errorf("%s: %w", k.name, err)
	}
	takenMB := int((mostInUse - atRest) >> 20)
	fmt.Printf("%-18s %11d %7.1f %6d ms %6d ms %6d ms %10d %13d\n", k.name, opened, took.Seconds(),
		w.customer.Milliseconds(), w.registrar.Milliseconds(), w.resolver.Milliseconds(), takenMB, residentKB>>10)
	if max(w.customer, w.registrar, w.resolver) > goal || takenMB > b.memoryMB/node.PortsDivisor || int(residentKB>>10) > b.memoryMB {
		return fmt.Errorf("%s: a goal is missed", k.name)
	}
	return nil
}

func hangUp(conns []net.Conn) {
	for _, conn := range conns {
		_ = conn.Close() // it may be closed already
	}
}

// port is a public port, and what the crowd does there.
type port struct {
	address string
	limit   int
	act     action
}

func (b *bench) listPorts(k kind) []port {
	limits := (&node.Config{MemoryMB: uint32(b.memoryMB)}).DerivePortLimits()
	ofWebPort := limits.Web / webPorts
	return []port{
		{b.node.EPP, limits.EPP, k.atEPP}, {b.node.DNS, limits.DNS, k.atPlain}, {b.node.WHOIS, limits.WHOIS, k.atPlain},
		{findHost(b.node.RDAP), ofWebPort, k.atWeb}, {findHost(b.node.API), ofWebPort, k.atWeb},
		{findHost(b.node.Console), ofWebPort, k.atWeb}, {findHost(b.node.Portal), ofWebPort, k.atWeb},
	}
}

// findHost returns the address on loopback of one of the node's URLs.
func findHost(address string) string {
	parsed, _ := url.Parse(address) // the dev cluster wrote it
	return net.JoinHostPort("127.0.0.1", parsed.Port())
}

// sendWave opens as many connections as each port allows, and leaves them open.
func (b *bench) sendWave(ctx context.Context, k kind, firstNetwork int) (conns []net.Conn, err error) {
	var mu sync.Mutex // guards conns
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(dialers)
	ports := b.listPorts(k)
	for turn := range turns {
		for _, p := range ports {
			for n := p.limit * turn / turns; n < p.limit*(turn+1)/turns; n++ {
				group.Go(func() error {
					conn, err := newDialer((firstNetwork+n)%b.networks).DialContext(ctx, "tcp", p.address)
					if err != nil {
						return err
					}
					_ = conn.SetDeadline(time.Now().Add(stepTimeout)) // if that fails, so does the action
					_ = p.act(conn)                                   // the node may turn any of them away
					mu.Lock()
					defer mu.Unlock()
					conns = append(conns, conn)
					return nil
				})
			}
		}
	}
	err = group.Wait()
	return conns, err
}

// newDialer returns a dialer whose address is in the /24 of loopback with that number.
func newDialer(network int) *net.Dialer {
	return &net.Dialer{Timeout: stepTimeout, LocalAddr: &net.TCPAddr{IP: net.IPv4(127, byte(1+network>>8), byte(network), 1)}}
}
