package gossip

import (
	"bytes"
	"errors"
	"net"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/memberlist"

	"cadastre/test/clustertest"
	"cadastre/test/freeport"
)

// cutTransport loses what goes to the other side while the cut lasts.
type cutTransport struct {
	*gossipTransport
	isCut     *atomic.Bool
	otherSide map[string]bool // by address
}

var errCut = errors.New("the line is cut")

func (t *cutTransport) WriteToAddress(b []byte, a memberlist.Address) (time.Time, error) {
	if t.isCut.Load() && t.otherSide[a.Addr] {
		return time.Now(), nil // packets are lost without a word
	}
	return t.gossipTransport.WriteToAddress(b, a)
}

func (t *cutTransport) DialAddressTimeout(a memberlist.Address, timeout time.Duration) (net.Conn, error) {
	if t.isCut.Load() && t.otherSide[a.Addr] {
		return nil, errCut
	}
	return t.gossipTransport.DialAddressTimeout(a, timeout)
}

// TestGossipHealsAfterPartition cuts four nodes into two halves for longer than memberlist
// remembers the dead. Nobody is alone, and there are no seeds.
func TestGossipHealsAfterPartition(t *testing.T) {
	t.Parallel() // it waits most of the time
	const forgetDeadAfter = 100 * time.Millisecond
	ids := []string{"n1", "n2", "n3", "n4"}
	sideOf := map[string]int{"n1": 0, "n2": 0, "n3": 1, "n4": 1}
	addresses := map[string]string{}
	for _, id := range ids {
		addresses[id] = freeport.Address(t)
	}
	var isCut atomic.Bool
	nodes := map[string]*Gossip{}
	for _, id := range ids {
		g, err := New(Config{
			NodeID: id, ClusterID: "cluster-one", Keys: [][]byte{bytes.Repeat([]byte{7}, 32)}, Bind: addresses[id],
			AppliedIndex: func() uint64 { return 1 }, Members: func() []string { return ids }, Log: clustertest.Logger(t),
		})
		if err != nil {
			t.Fatal(err)
		}
		g.seedEvery, g.rejoinEvery = 20*time.Millisecond, 100*time.Millisecond
		o := g.options
		o.ProbeInterval, o.ProbeTimeout, o.GossipInterval, o.GossipToTheDeadTime = 100*time.Millisecond, 50*time.Millisecond, 20*time.Millisecond, forgetDeadAfter
		o.SuspicionMult, o.SuspicionMaxTimeoutMult, o.PushPullInterval = 1, 1, 0
		own, err := newGossipTransport(t.Context(), o)
		if err != nil {
			t.Fatal(err)
		}
		cut := &cutTransport{gossipTransport: own, isCut: &isCut, otherSide: map[string]bool{}}
		for other, address := range addresses {
			cut.otherSide[address] = sideOf[other] != sideOf[id]
		}
		o.Transport, nodes[id] = cut, g
		clustertest.Background(t, "gossip of "+id, g.Run)
	}
	clustertest.Eventually(t, "n1 runs", func() bool { return nodes["n1"].list.Load() != nil })
	for _, id := range ids[1:] {
		clustertest.Eventually(t, id+" joins n1", func() bool {
			list := nodes[id].list.Load()
			if list == nil {
				return false
			}
			n, _ := list.Join([]string{addresses["n1"]})
			return n == 1
		})
	}
	allHear := func(count int) func() bool {
		return func() bool {
			for _, g := range nodes {
				if len(g.Peers()) != count {
					return false
				}
			}
			return true
		}
	}
	clustertest.Eventually(t, "all hear of all", allHear(4))
	isCut.Store(true)
	clustertest.Eventually(t, "each half hears of itself only", allHear(2))
	halved := time.Now()
	clustertest.Eventually(t, "the dead are forgotten", func() bool { return time.Since(halved) > 5*forgetDeadAfter })
	isCut.Store(false)
	clustertest.Eventually(t, "all hear of all again", allHear(4))
}

// TestGossipFindsOthersAfterRestart: a node without seeds remembers where it heard the others,
// and forgets those that have left the cluster.
func TestGossipFindsOthersAfterRestart(t *testing.T) {
	t.Parallel() // it waits most of the time
	a, b := freeport.Address(t), freeport.Address(t)
	peersFile := filepath.Join(t.TempDir(), "gossip-peers.json")
	cfg := Config{NodeID: "n2", ClusterID: "cluster-one", Keys: [][]byte{bytes.Repeat([]byte{7}, 32)}, Bind: b,
		Members: func() []string { return []string{"n1", "n2"} }, PeersFile: peersFile}
	if err := os.WriteFile(peersFile, []byte(`{"n1":"`+a+`","n9":"192.0.2.9:1"}`), 0o600); err != nil {
		t.Fatal(err)
	}
	first := cfg
	first.NodeID, first.Bind, first.PeersFile = "n1", a, ""
	g1, _ := startGossip(t, first)
	clustertest.Eventually(t, "n1 runs", func() bool { return len(g1.Peers()) == 1 })
	g2, stop := startGossip(t, cfg)
	clustertest.Eventually(t, "n2 hears n1", func() bool { _, ok := hintOf(g2, "n1"); return ok })
	stop()
	if err := g2.addresses.keep(peersFile, cfg.Members()); err != nil {
		t.Fatal(err)
	}
	var again knownAddresses
	if err := again.load(peersFile); err != nil {
		t.Fatal(err)
	}
	if got := again.of([]string{"n1", "n9"}); len(got) != 1 || got[0] != a {
		t.Errorf("the file has %v, want n1 at %s alone", got, a)
	}
}

// TestGossipAsksMembersWhereTheyAre: a node that has no seeds, and has never heard of anybody,
// finds the members all the same.
func TestGossipAsksMembersWhereTheyAre(t *testing.T) {
	t.Parallel() // it waits most of the time
	first := Config{NodeID: "n1", ClusterID: "cluster-one", Keys: [][]byte{bytes.Repeat([]byte{7}, 32)}, Bind: freeport.Address(t)}
	g1, _ := startGossip(t, first)
	clustertest.Eventually(t, "n1 runs", func() bool { return g1.Address() != "" })
	second := first
	second.NodeID, second.Bind = "n2", freeport.Address(t)
	second.Members = func() []string { return []string{"n1", "n2", "n3"} }
	second.AskAddress = func(id string) string {
		if id == "n1" {
			return g1.Address()
		}
		return "" // it is down
	}
	g2, _ := startGossip(t, second)
	clustertest.Eventually(t, "n2 hears n1", func() bool { return g2.IsAlive("n1") })
}
