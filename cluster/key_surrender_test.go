package cluster

import (
	"context"
	"errors"
	"strings"
	"sync"
	"testing"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/identity"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/clustertest"
)

// fakeKeys keeps no keys but remembers which it was given.
type fakeKeys struct {
	mu  sync.Mutex
	has map[string]bool
	off bool // the node has no seal key
}

func (f *fakeKeys) set(id string, has bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.has[id] = has
}

func (f *fakeKeys) Has(k *registry.ZoneKey) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.has[k.ID]
}

func (f *fakeKeys) Enabled() bool                   { return !f.off }
func (f *fakeKeys) IsShared(*registry.ZoneKey) bool { return false }
func (f *fakeKeys) Private(*registry.ZoneKey) ([]byte, error) {
	return nil, errors.New("a fake has none")
}
func (f *fakeKeys) Put(*registry.ZoneKey, []byte) error { return errors.New("a fake keeps none") }
func (f *fakeKeys) Delete(k *registry.ZoneKey) error    { f.set(k.ID, false); return nil }
func (f *fakeKeys) Discard(k *registry.ZoneKey) error   { f.set(k.ID, false); return nil }
func (f *fakeKeys) Generate(registry.DomainName, registry.KeyRole, uint8) (*registry.ZoneKey, error) {
	return nil, errors.New("a fake makes none")
}

// signedFakeCluster is three nodes, n1 leading, with one TLD and its active key in every state.
func signedFakeCluster(t *testing.T, change func(tx *store.Tx)) (*fakeCluster, *registry.ZoneKey) {
	t.Helper()
	c := startFakeCluster(t, "n1", "n1", "n2", "n3")
	key := &registry.ZoneKey{TLD: "example", ID: "0a", Role: registry.KeyCSK, Algorithm: 13, Tag: 4711, PublicKey: make([]byte, 64), State: registry.KeyActive}
	for id, n := range c.nodes {
		err := n.store.Update(func(tx *store.Tx) error {
			tx.PutTLD(&registry.TLD{Name: "example"})
			tx.PutZoneKey(key)
			change(tx)
			tx.Keep()
			return nil
		})
		if err != nil {
			t.Fatalf("%s: %v", id, err)
		}
	}
	return c, key
}

// TestReplicaKeepsTheLastKey: the state calls n3 a replica, and it alone has the private part of
// the active key. Its copy may go only when most voters say that they have theirs.
func TestReplicaKeepsTheLastKey(t *testing.T) {
	c, key := signedFakeCluster(t, func(tx *store.Tx) {
		n3, _ := tx.Node("n3")
		n3.Role = registry.RoleReplica
		tx.PutNode(n3)
	})
	n3 := c.nodes["n3"]
	n3.keys.set(key.ID, true)
	round := func() bool {
		n3.replicator.askedAt = time.Time{}
		n3.replicator.round(clustertest.Context(t), map[string]bool{})
		return n3.keys.Has(key)
	}
	if !round() {
		t.Fatal("the replica deleted the only private half")
	}
	c.nodes["n1"].keys.set(key.ID, true)
	if !round() {
		t.Fatal("the replica deleted its private half while one voter of two had another")
	}
	c.nodes["n2"].keys.set(key.ID, true)
	clustertest.Eventually(t, "the replica gives up what all voters have", func() bool { return !round() })
}

func TestKeyOnOneDiskIsNotConfirmed(t *testing.T) {
	c, key := signedFakeCluster(t, func(*store.Tx) {})
	n1 := c.nodes["n1"]
	n1.keys.set(key.ID, true)
	ctx, cancel := context.WithTimeout(t.Context(), 3*answerRetry)
	defer cancel()
	if err := n1.replicator.AwaitCopies(ctx, *key); !errors.Is(err, registry.CodeOutcomeUnknown) || !strings.Contains(err.Error(), "4711") {
		t.Errorf("on one voter of three: %v, want an unknown outcome that names the key", err)
	}
	c.nodes["n3"].keys.set(key.ID, true)
	if err := n1.replicator.AwaitCopies(t.Context(), *key); err != nil {
		t.Errorf("on two voters of three: %v", err)
	}
}

// TestNodeWithTheLastKeyStaysVoter: of three voters only n3 has the private key.
func TestNodeWithTheLastKeyStaysVoter(t *testing.T) {
	t.Parallel() // it waits most of the time
	c, key := signedFakeCluster(t, func(*store.Tx) {})
	c.nodes["n3"].keys.set(key.ID, true)
	conn, err := Dial(clustertest.Credentials(t, c.ca, identity.KindOperator, "alice"), "n1", c.nodes["n1"].address)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = conn.Close() }()
	admin := clusterpb.NewAdminClient(conn)
	verbs := map[string]func() error{
		"demote": func() error {
			_, err := admin.SetRole(t.Context(), &clusterpb.SetRoleRequest{NodeId: "n3", Role: uint32(registry.RoleReplica)})
			return clusterpb.ErrorFromStatus(err)
		},
		"remove": func() error {
			_, err := admin.Remove(t.Context(), &clusterpb.RemoveRequest{NodeId: "n3"})
			return clusterpb.ErrorFromStatus(err)
		},
	}
	refusals := map[string]chan error{}
	for verb, do := range verbs {
		refused := make(chan error, 1)
		refusals[verb] = refused
		go func() { refused <- do() }()
	}
	for verb, refused := range refusals {
		if err := <-refused; !errors.Is(err, registry.CodeStatusProhibits) || !strings.Contains(err.Error(), "key 4711 of example would be on 0 of 2 voters") {
			t.Errorf("%s: %v, want a refusal that names the key", verb, err)
		}
	}
	for _, id := range []string{"n1", "n2"} {
		c.nodes[id].keys.set(key.ID, true)
	}
	for verb, do := range verbs {
		if err := do(); err != nil {
			t.Errorf("%s once the others have the key: %v", verb, err)
		}
	}
}
