package gossip

import (
	"bufio"
	"bytes"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"log/slog"
	"net"
	"os"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/memberlist"
)

const (
	// maxGossipKeys bounds a key file: the one in use and those being rotated in and out.
	maxGossipKeys = 4
	// maxGossipKeyFileBytes bounds reading it.
	maxGossipKeyFileBytes = 4 << 10
	// hintInterval is how often the applied index in our hint is renewed, if it changed.
	hintInterval = 5 * time.Second
	// leaveTimeout bounds telling the others that we stop.
	leaveTimeout = time.Second
	// gossipTCPTimeout bounds one exchange of full states.
	gossipTCPTimeout = 10 * time.Second
)

// Hint is what gossip says about a node. Nothing is ever decided by it.
type Hint struct {
	NodeID      string
	State       string // hintAlive
	Role        string // "voter" or "replica", as the node believes
	RaftAddress string
	GRPCAddress string
	EPPAddress  string
	DNSAddress  string
	// AppliedIndex is a few seconds old.
	AppliedIndex uint64
}

// hintAlive is the state of a node that has been heard of lately; of others there is no hint.
const hintAlive = "alive"

// hintMeta is the form in which a node spreads its hint: at most memberlist.MetaMaxSize
// (512) octets.
type hintMeta struct {
	Role    string `json:"r,omitempty"`
	Raft    string `json:"ra,omitempty"`
	GRPC    string `json:"ga,omitempty"`
	EPP     string `json:"ea,omitempty"`
	DNS     string `json:"da,omitempty"`
	Applied uint64 `json:"ai,omitempty"`
}

// Config says how a node gossips.
type Config struct {
	NodeID    string
	ClusterID string // the label: packets of other clusters are dropped
	// Keys are AES keys of 16, 24 or 32 bytes. The first encrypts, all decrypt.
	Keys [][]byte
	// KeyFile is where the keys are kept when they change; empty: nowhere.
	KeyFile string
	// Bind is the IP address and port of UDP and TCP; Advertise, if not empty, is what others are told. See Resolve.
	Bind      string
	Advertise string
	// Seeds are gossip addresses of other nodes; they need not be up.
	Seeds []string
	// Members returns the ids of the cluster's nodes; one that is not heard of is looked for
	// where it was before. nil: only a node that hears of nobody looks for others.
	Members func() []string
	// AskAddress asks a node where it gossips, "" if it does not answer; nil: nobody is asked.
	AskAddress func(nodeID string) string
	// PeersFile is where the addresses of the others are kept for the next start; empty: nowhere.
	PeersFile string
	// Self is our hint; NodeID, State and AppliedIndex in it are ignored.
	Self Hint
	// AppliedIndex returns how far this node is.
	AppliedIndex func() uint64
	Log          *slog.Logger
}

// Gossip finds the other nodes and spreads hints.
type Gossip struct {
	cfg     Config
	options *memberlist.Config
	keysMu  sync.Mutex // orders changes of the keys and their file
	meta    atomic.Pointer[[]byte]
	list    atomic.Pointer[memberlist.Memberlist] // nil unless Run is running
	// address is copied once, because memberlist hands out its own record of a node and writes to it later.
	address atomic.Pointer[string]
	heard   heardHints

	addresses knownAddresses
	// seedEvery and rejoinEvery are the times of seed.
	seedEvery, rejoinEvery time.Duration
	soughtAt               time.Time // when others were last looked for; owned by Run
}

// LoadKeys reads a gossip.key file: one base64 key a line, the first one encrypts.
func LoadKeys(path string) ([][]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, fmt.Errorf("load gossip keys: %w", err)
	}
	defer func() { _ = f.Close() }() // nothing was written
	var keys [][]byte
	lines := bufio.NewScanner(io.LimitReader(f, maxGossipKeyFileBytes))
	for lines.Scan() {
		line := strings.TrimSpace(lines.Text())
		if line == "" {
			continue
		}
		key, err := base64.StdEncoding.DecodeString(line)
		if err != nil || memberlist.ValidateKey(key) != nil {
			return nil, fmt.Errorf("load gossip keys: %s: key %d is not base64 of 16, 24 or 32 bytes", path, len(keys)+1)
		}
		keys = append(keys, key)
	}
	if err := lines.Err(); err != nil {
		return nil, fmt.Errorf("load gossip keys: %s: %w", path, err)
	}
	if len(keys) == 0 || len(keys) > maxGossipKeys {
		return nil, fmt.Errorf("load gossip keys: %s: %d keys, want 1 to %d", path, len(keys), maxGossipKeys)
	}
	return keys, nil
}

// New checks the configuration; Run starts it.
func New(cfg Config) (*Gossip, error) {
	if len(cfg.Keys) == 0 {
		return nil, errors.New("gossip: no key")
	}
	g := &Gossip{cfg: cfg, seedEvery: seedInterval, rejoinEvery: rejoinInterval}
	g.heard.addresses = &g.addresses
	if err := g.addresses.load(cfg.PeersFile); err != nil {
		cfg.Log.Warn("gossip begins with the seeds alone: the addresses of the others cannot be read", "error", err)
	}
	meta, err := g.encodeMeta()
	if err != nil {
		return nil, err
	}
	g.meta.Store(&meta)
	g.options, err = g.memberlistConfig()
	if err != nil {
		return nil, err
	}
	return g, nil
}

func (g *Gossip) memberlistConfig() (*memberlist.Config, error) {
	c := memberlist.DefaultWANConfig()
	// Nodes may be continents apart; but a few dozen of them can afford to probe more often
	// than the defaults for thousands.
	c.ProbeInterval, c.ProbeTimeout = 2*time.Second, time.Second
	c.GossipInterval, c.PushPullInterval = 300*time.Millisecond, 30*time.Second
	c.TCPTimeout = gossipTCPTimeout
	c.Name, c.Label = g.cfg.NodeID, g.cfg.ClusterID
	c.GossipVerifyIncoming, c.GossipVerifyOutgoing = true, true
	// A node that comes back on another address takes its name over after this time.
	c.DeadNodeReclaimTime = 30 * time.Second
	keyring, err := memberlist.NewKeyring(g.cfg.Keys, g.cfg.Keys[0])
	if err != nil {
		return nil, fmt.Errorf("gossip: make keyring: %w", err)
	}
	c.Keyring = keyring
	if c.BindAddr, c.BindPort, err = splitAddress(g.cfg.Bind); err != nil {
		return nil, fmt.Errorf("gossip: bind address: %w", err)
	}
	c.AdvertisePort = c.BindPort
	if g.cfg.Advertise != "" {
		if c.AdvertiseAddr, c.AdvertisePort, err = splitAddress(g.cfg.Advertise); err != nil {
			return nil, fmt.Errorf("gossip: advertised address: %w", err)
		}
	}
	c.Delegate, c.Events = g, &g.heard
	c.Logger = log.New(&slogWriter{g.cfg.Log}, "", 0)
	return c, nil
}

func splitAddress(address string) (string, int, error) {
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return "", 0, fmt.Errorf("%q: want host:port", address)
	}
	n, err := strconv.ParseUint(port, 10, 16)
	if err != nil {
		return "", 0, fmt.Errorf("%q: the port is not a number below 65536", address)
	}
	return host, int(n), nil
}

func (g *Gossip) encodeMeta() ([]byte, error) {
	self := g.cfg.Self
	meta, err := json.Marshal(hintMeta{
		Role: self.Role, Raft: self.RaftAddress, GRPC: self.GRPCAddress,
		EPP: self.EPPAddress, DNS: self.DNSAddress, Applied: g.cfg.AppliedIndex(),
	})
	if err != nil {
		return nil, fmt.Errorf("gossip: encode hint: %w", err)
	}
	if len(meta) > memberlist.MetaMaxSize {
		return nil, fmt.Errorf("gossip: the addresses of this node are too long together: %d bytes, at most %d",
			len(meta), memberlist.MetaMaxSize)
	}
	return meta, nil
}

// Run gossips until ctx ends, then tells the others and stops.
func (g *Gossip) Run(ctx context.Context) error {
	if g.options.Transport == nil {
		transport, err := newGossipTransport(ctx, g.options)
		if err != nil {
			return fmt.Errorf("gossip: listen on %s: %w", g.cfg.Bind, err)
		}
		g.options.Transport = transport
	}
	list, err := memberlist.Create(g.options)
	if err != nil {
		return fmt.Errorf("gossip: begin on %s: %w", g.cfg.Bind, err)
	}
	g.address.Store(new(list.LocalNode().Address()))
	g.list.Store(list)
	g.loop(ctx, list)
	g.list.Store(nil)
	if err := list.Leave(leaveTimeout); err != nil {
		g.cfg.Log.Debug("gossip: leaving was not confirmed", "error", err)
	}
	if err := list.Shutdown(); err != nil {
		return fmt.Errorf("gossip: stop: %w", err)
	}
	return nil
}

func (g *Gossip) loop(ctx context.Context, list *memberlist.Memberlist) {
	g.seed(list)
	seeds, hints := time.NewTicker(g.seedEvery), time.NewTicker(hintInterval)
	defer seeds.Stop()
	defer hints.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-seeds.C:
			g.seed(list)
		case <-hints.C:
			g.renew(list)
			if err := g.addresses.keep(g.cfg.PeersFile, g.members()); err != nil {
				g.cfg.Log.Warn("gossip: the next start begins with the seeds alone", "error", err)
			}
		}
	}
}

// renew spreads our hint again if the applied index moved.
func (g *Gossip) renew(list *memberlist.Memberlist) {
	meta, err := g.encodeMeta()
	if err != nil || bytes.Equal(meta, *g.meta.Load()) {
		return // too long can only be by a few digits; the older hint stays
	}
	g.meta.Store(&meta)
	if err := list.UpdateNode(leaveTimeout); err != nil {
		g.cfg.Log.Debug("gossip: hint not spread yet", "error", err)
	}
}

// Peers returns the hints about all nodes that are alive, our own included, by node id. It is
// empty while Run is not running.
func (g *Gossip) Peers() []Hint {
	if g.list.Load() == nil {
		return nil
	}
	return g.heard.list()
}

// NodeMeta implements memberlist.Delegate.
func (g *Gossip) NodeMeta(limit int) []byte {
	if meta := *g.meta.Load(); len(meta) <= limit {
		return meta
	}
	return nil
}

// NotifyMsg implements memberlist.Delegate; there are no messages of ours.
func (g *Gossip) NotifyMsg([]byte) {}

// GetBroadcasts implements memberlist.Delegate; there are none.
func (g *Gossip) GetBroadcasts(_, _ int) [][]byte { return nil }

// LocalState implements memberlist.Delegate; there is none.
func (g *Gossip) LocalState(bool) []byte { return nil }

// MergeRemoteState implements memberlist.Delegate; there is none.
func (g *Gossip) MergeRemoteState([]byte, bool) {}

// slogWriter passes memberlist's lines on, by the level that they begin with.
type slogWriter struct{ log *slog.Logger }

func (w *slogWriter) Write(line []byte) (int, error) {
	text := strings.TrimSpace(string(line))
	level := slog.LevelInfo
	for prefix, l := range map[string]slog.Level{
		"[DEBUG]": slog.LevelDebug, "[INFO]": slog.LevelDebug, "[WARN]": slog.LevelWarn, "[ERR]": slog.LevelWarn,
	} {
		if rest, ok := strings.CutPrefix(text, prefix); ok {
			text, level = strings.TrimPrefix(strings.TrimSpace(rest), "memberlist: "), l
		}
	}
	w.log.Log(context.Background(), level, "gossip", "message", text)
	return len(line), nil
}
