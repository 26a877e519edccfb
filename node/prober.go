package node

import (
	"context"
	"fmt"
	"net/netip"

	"cadastre/cluster"
	"cadastre/zone/probe"
)

// maxProberQueries is more than a registry of a hundred million domains needs.
const maxProberQueries = 100_000

// ProberConfig configures the prober, which queries the name servers of registered domains.
type ProberConfig struct {
	Resolver         string `toml:"resolver" is:"address" doc:"This is the IP address and port of a validating resolver, such as 127.0.0.1:53. The node trusts its answers, so it should run on the same machine. If it is empty, the node has no prober and asks nothing."`
	QueriesPerSecond uint32 `toml:"queries_per_second" zero:"100" range:"10 to 100000" doc:"The prober sends at most this many queries in any second, including those to the resolver. The tests in the background use at most half of them."`
}

func (c *ProberConfig) validate() error {
	if _, err := netip.ParseAddrPort(c.Resolver); c.Resolver != "" && err != nil {
		return fmt.Errorf(`key "prober.resolver": %q is not an IP address with a port, such as 127.0.0.1:53`, c.Resolver)
	}
	if n := c.QueriesPerSecond; n != 0 && (n < probe.MinQueriesPerSecond || n > maxProberQueries) {
		return fmt.Errorf(`key "prober.queries_per_second": %d is not between %d and %d`, n, probe.MinQueriesPerSecond, maxProberQueries)
	}
	return nil
}

// openProber connects the node to the cluster's probers, and creates its own prober if one is
// configured.
func (n *node) openProber() {
	n.probers = &cluster.Probers{NodeID: n.cfg.NodeID, Store: n.store, Peers: n.peers}
	n.notices = probe.NewNotices(n.store, n.probers.Request)
	if n.cfg.Prober.Resolver == "" {
		return
	}
	options := probe.Options{
		NodeID: n.cfg.NodeID, State: n.store, Proposer: n.forwarder, Peers: n.probers, Dir: n.cfg.DataDir, Log: n.logger.With("part", "prober"), Panics: n.panics,
		Client: probe.NewClient(probe.Config{Resolver: n.cfg.Prober.Resolver, QueriesPerSecond: int(n.cfg.Prober.QueriesPerSecond)}),
	}
	n.follower = &probe.Follower{
		NodeID: options.NodeID, Client: options.Client, State: options.State, Proposer: options.Proposer, Log: options.Log, Panics: options.Panics,
	}
	n.prober = probe.New(options, n.follower)
	n.probers.Local = n.prober
}

func (n *node) startProber(s *stage) {
	start := func(part string, run func(context.Context)) {
		s.start(n.afterCatchingUp(part, func(ctx context.Context) error {
			n.keepAt(ctx, part, run)
			return nil
		}))
	}
	start("notifications", n.notices.Run)
	if n.prober != nil {
		start("prober", n.prober.Run)
		start("tests of new DS records", n.follower.Watch)
	}
}
