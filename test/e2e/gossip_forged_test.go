package e2e

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/rand"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"math"
	"net"
	"path/filepath"
	"testing"
	"time"

	"cadastre/cluster/gossip"
	"cadastre/cluster/identity"
	"cadastre/cmd/cadastre/clustercmd"
	"cadastre/internal/devcluster"
	"cadastre/test/devtest"
)

// The types of memberlist's messages that are forged here.
const (
	gossipAlive   = 4
	gossipDead    = 5
	gossipLabeled = 244
)

// forger has the gossip key of a cluster and nothing else.
type forger struct {
	t    *testing.T
	c    *devtest.Cluster
	seal cipher.AEAD
}

// pair is a field of a message.
type pair struct {
	name  string
	value any
}

func newForger(t *testing.T, c *devtest.Cluster) *forger {
	t.Helper()
	keys, err := gossip.LoadKeys(filepath.Join(c.Dir, "ca", identity.GossipKeyFile))
	if err != nil {
		t.Fatal(err)
	}
	block, err := aes.NewCipher(keys[0])
	if err != nil {
		t.Fatal(err)
	}
	seal, err := cipher.NewGCM(block)
	if err != nil {
		t.Fatal(err)
	}
	return &forger{t: t, c: c, seal: seal}
}

// tell sends a message to the gossip port of a node as memberlist would.
func (f *forger) tell(node int, kind byte, fields ...pair) {
	f.t.Helper()
	label := f.c.Info().ClusterID
	nonce := make([]byte, f.seal.NonceSize())
	if _, err := rand.Read(nonce); err != nil {
		f.t.Fatal(err)
	}
	packet := append([]byte{gossipLabeled, byte(len(label))}, label...)
	packet = append(append(packet, 1), nonce...) // version 1 of its encryption
	packet = f.seal.Seal(packet, nonce, append([]byte{kind}, packMessage(fields)...), []byte(label))
	conn, err := net.Dial("udp", devcluster.Address(f.c.BasePort, node, devcluster.PortGossip))
	if err != nil {
		f.t.Fatal(err)
	}
	defer func() { _ = conn.Close() }()
	if _, err := conn.Write(packet); err != nil {
		f.t.Fatal(err)
	}
}

// packMessage encodes fields as a map of MessagePack.
func packMessage(fields []pair) []byte {
	packed := []byte{0x80 | byte(len(fields))}
	text := func(s string) {
		packed = binary.BigEndian.AppendUint16(append(packed, 0xda), uint16(len(s)))
		packed = append(packed, s...)
	}
	for _, field := range fields {
		text(field.name)
		switch v := field.value.(type) {
		case uint32:
			packed = binary.BigEndian.AppendUint32(append(packed, 0xce), v)
		case string:
			text(v)
		}
	}
	return packed
}

// TestStoryForgedGossipChangesNoMembership: whoever has the gossip key can have a node taken for
// dead, or for another one, for good. The cluster goes on with it as before; it even leads.
func TestStoryForgedGossipChangesNoMembership(t *testing.T) {
	t.Parallel()
	c := devtest.Start(t, program(t))
	requireGossip(t, c, 3)
	c.MustCLI("cluster", "transfer-leader", "n1")
	before := members(t, c).Members
	forge := newForger(t, c)
	lies, err := json.Marshal(map[string]string{"r": "replica", "ra": "127.0.0.1:1", "ga": "127.0.0.1:2", "ea": "127.0.0.1:3"})
	if err != nil {
		t.Fatal(err)
	}
	port := uint32(gossipPort(t, c, 2))
	c.Eventually(20*time.Second, "the others believe the lies about n2", func() error {
		for _, node := range []int{1, 3} {
			forge.tell(node, gossipAlive, pair{"Incarnation", uint32(math.MaxUint32)}, pair{"Node", "n2"}, pair{"Addr", string([]byte{127, 0, 0, 1})},
				pair{"Port", port}, pair{"Meta", string(lies)}, pair{"Vsn", string([]byte{1, 5, 2, 0, 0, 0})})
		}
		return hasHeard(t, c, "n2", func(m clustercmd.MemberDocument) bool { return m.EPP == "127.0.0.1:3" })
	})
	requireMembership(t, c, before)
	c.Eventually(20*time.Second, "the others take n2 for one that left, and n3 for dead", func() error {
		for _, node := range []int{1, 3} { // no higher number is left to refute it with
			forge.tell(node, gossipDead, pair{"Incarnation", uint32(math.MaxUint32)}, pair{"Node", "n2"}, pair{"From", "n2"})
		}
		forge.tell(1, gossipDead, pair{"Incarnation", uint32(math.MaxUint32)}, pair{"Node", "n3"}, pair{"From", "n1"})
		return hasHeard(t, c, "n2", func(m clustercmd.MemberDocument) bool { return m.Gossip != "alive" })
	})
	requireMembership(t, c, before)
	for range 10 { // the cluster works, while what looks after members on the leader looks several times
		c.MustCLI("cluster", "token", "--node", "n3")
	}
	requireMembership(t, c, before)
	c.MustCLI("cluster", "transfer-leader", "n2")
	c.MustCLI("cluster", "token", "--node", "n3")
	requireMembership(t, c, before)
	requireSameState(t, c, 3)
	// A node that really is gone stays a member as well, until an operator says otherwise.
	c.KillNode("n3")
	waitGone(t, c, "n3")
	requireMembership(t, c, before)
}

func gossipPort(t *testing.T, c *devtest.Cluster, node int) int {
	t.Helper()
	address, err := net.ResolveUDPAddr("udp", devcluster.Address(c.BasePort, node, devcluster.PortGossip))
	if err != nil {
		t.Fatal(err)
	}
	return address.Port
}

// hasHeard returns an error until n1 and n3 have heard of the node what holds wants.
func hasHeard(t *testing.T, c *devtest.Cluster, id string, holds func(clustercmd.MemberDocument) bool) error {
	t.Helper()
	for _, asked := range []string{"n1", "n3"} {
		var answer membersAnswer
		if err := json.Unmarshal([]byte(c.MustCLI("cluster", "members", "--json", "--node", asked)), &answer); err != nil {
			return err
		}
		for _, m := range answer.Members {
			if m.ID == id && !holds(m) {
				return fmt.Errorf("%s has heard %+v", asked, m)
			}
		}
	}
	return nil
}

// requireMembership fails if the Raft configuration or the roles are not what they were.
func requireMembership(t *testing.T, c *devtest.Cluster, before []clustercmd.MemberDocument) {
	t.Helper()
	now := members(t, c).Members
	if len(now) != len(before) {
		t.Fatalf("%d members, want %d", len(now), len(before))
	}
	for i, m := range now {
		was := before[i]
		if m.ID != was.ID || m.Role != was.Role || m.Raft != was.Raft || m.Admin != was.Admin || !m.InRaft || !m.Votes {
			t.Errorf("%s was %+v and is %+v", was.ID, was, m)
		}
	}
}
