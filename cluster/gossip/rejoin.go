package gossip

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"net"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/memberlist"
	"golang.org/x/sync/errgroup"

	"cadastre/internal/durable"
)

const (
	// seedInterval is how often this node looks for others while it hears of no other node.
	seedInterval = 5 * time.Second
	// rejoinInterval is how often this node looks for the members that it does not hear of. It is
	// as often as memberlist compares its whole list with that of another node.
	rejoinInterval = 30 * time.Second
	// gossipDialTimeout bounds connecting to another node. The host of a missing member may
	// swallow packets, and must not hold up the search for the others.
	gossipDialTimeout = 2 * time.Second
	// maxGossipPeersFileBytes bounds reading the addresses: a hundred bytes for each of some
	// hundred nodes.
	maxGossipPeersFileBytes = 64 << 10
)

// knownAddresses holds the gossip addresses at which nodes were last heard, including nodes that
// are silent now. memberlist forgets a dead node after a minute, and without these addresses nobody
// would contact the other side of a partition again.
type knownAddresses struct {
	mu     sync.Mutex
	byNode map[string]string
	stored map[string]string // as in the file
}

func (h *knownAddresses) record(node *memberlist.Node) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.byNode == nil {
		h.byNode = map[string]string{}
	}
	h.byNode[node.Name] = node.Address()
}

// of returns the known addresses of the given nodes.
func (h *knownAddresses) of(nodes []string) (addresses []string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, id := range nodes {
		if address := h.byNode[id]; address != "" {
			addresses = append(addresses, address)
		}
	}
	return addresses
}

// load reads the addresses that an earlier run has saved. A missing file is no error.
func (h *knownAddresses) load(path string) error {
	if path == "" {
		return nil
	}
	f, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }() // only read
	h.mu.Lock()
	defer h.mu.Unlock()
	if err := json.NewDecoder(io.LimitReader(f, maxGossipPeersFileBytes)).Decode(&h.byNode); err != nil {
		return fmt.Errorf("read %s: %w", path, err)
	}
	h.stored = maps.Clone(h.byNode)
	return nil
}

// keep forgets the addresses of non-members, and writes the rest to the file if they have changed.
func (h *knownAddresses) keep(path string, members []string) error {
	h.mu.Lock()
	maps.DeleteFunc(h.byNode, func(id, _ string) bool { return !slices.Contains(members, id) })
	now := maps.Clone(h.byNode)
	changed := !maps.Equal(now, h.stored)
	h.stored = now // A failed write is not repeated before the next change, because the file is only an aid.
	h.mu.Unlock()
	if !changed || path == "" {
		return nil
	}
	content, err := json.Marshal(now)
	if err != nil {
		return err
	}
	if err := durable.WriteFiles(filepath.Dir(path), []durable.File{{Name: filepath.Base(path), Content: content, Mode: 0o600}}); err != nil {
		return fmt.Errorf("keep the gossip addresses of the others: %w", err)
	}
	return nil
}

// IsAlive reports whether gossip hears of the node.
func (g *Gossip) IsAlive(id string) bool {
	return slices.ContainsFunc(g.Peers(), func(h Hint) bool { return h.NodeID == id })
}

// maxAddressQueries bounds how many nodes askAddresses asks at once.
const maxAddressQueries = 16

// askAddresses asks nodes for their gossip addresses, over a port other than the gossip port.
func (g *Gossip) askAddresses(nodes []string) []string {
	if g.cfg.AskAddress == nil {
		return nil
	}
	found := make([]string, len(nodes))
	var asking errgroup.Group
	asking.SetLimit(maxAddressQueries)
	for i, id := range nodes {
		asking.Go(func() error {
			found[i] = g.cfg.AskAddress(id)
			return nil
		})
	}
	_ = asking.Wait() // none fails
	return slices.DeleteFunc(found, func(address string) bool { return address == "" })
}

// Address returns where the others reach this node's gossip, "" while Run is not running.
func (g *Gossip) Address() string {
	if g == nil || g.list.Load() == nil {
		return ""
	}
	return *g.address.Load()
}

// missing returns the members that gossip does not hear of.
func (g *Gossip) missing() (ids []string) {
	alive := g.heard.list()
	for _, id := range g.members() {
		if id != g.cfg.NodeID && !slices.ContainsFunc(alive, func(h Hint) bool { return h.NodeID == id }) {
			ids = append(ids, id)
		}
	}
	return ids
}

func (g *Gossip) members() []string {
	if g.cfg.Members == nil {
		return nil
	}
	return g.cfg.Members()
}

// seed tries to join the static peers and the missing members, at the addresses where they were
// last heard or that they report. It does so on every call while this node is alone, and at longer
// intervals while a member is missing. Without that, each side of a partition would lose the other
// for good.
func (g *Gossip) seed(list *memberlist.Memberlist) {
	missing := g.missing()
	alone := list.NumMembers() <= 1
	if !alone && (len(missing) == 0 || time.Since(g.soughtAt) < g.rejoinEvery) {
		return
	}
	g.soughtAt = time.Now()
	addresses := slices.Concat(g.addresses.of(missing), g.askAddresses(missing), g.cfg.Seeds)
	slices.Sort(addresses)
	addresses = slices.Compact(addresses)
	if len(addresses) == 0 {
		return
	}
	if n, err := list.Join(addresses); n == 0 {
		g.cfg.Log.Debug("gossip: no other node answers yet", "missing", missing, "error", err)
	}
}

// gossipTransport is memberlist's own transport, except that connecting has a short timeout and is
// cancelled when the node stops.
type gossipTransport struct {
	*memberlist.NetTransport
	stopping context.Context
}

func newGossipTransport(ctx context.Context, c *memberlist.Config) (*gossipTransport, error) {
	own, err := memberlist.NewNetTransport(&memberlist.NetTransportConfig{
		BindAddrs: []string{c.BindAddr}, BindPort: c.BindPort, Logger: c.Logger, MetricLabels: c.MetricLabels,
	})
	if err != nil {
		return nil, err
	}
	return &gossipTransport{NetTransport: own, stopping: ctx}, nil
}

// DialTimeout implements memberlist.Transport.
func (t *gossipTransport) DialTimeout(address string, timeout time.Duration) (net.Conn, error) {
	return (&net.Dialer{Timeout: min(timeout, gossipDialTimeout)}).DialContext(t.stopping, "tcp", address)
}

// DialAddressTimeout implements memberlist.NodeAwareTransport.
func (t *gossipTransport) DialAddressTimeout(a memberlist.Address, timeout time.Duration) (net.Conn, error) {
	return t.DialTimeout(a.Addr, timeout)
}
