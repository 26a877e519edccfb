package cluster

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/pause"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// keyReplicationInterval is how often a voter looks for keys that it lacks.
	keyReplicationInterval = time.Second
	// keyCallTimeout bounds one question to one voter.
	keyCallTimeout = 2 * time.Second
	// newKeyTimeout bounds the wait for the other voters to fetch new keys; it covers an election.
	newKeyTimeout = 20 * time.Second
	// MaxPrivateKeyBytes bounds what is taken from another voter; RSA-4096 has some 2400.
	MaxPrivateKeyBytes = 8 << 10
)

// KeyStore keeps the private halves of zone keys on this node.
type KeyStore interface {
	// Enabled says whether the node can keep keys at all; if not, the others fail.
	Enabled() bool
	Generate(tld registry.DomainName, role registry.KeyRole, algorithm uint8) (*registry.ZoneKey, error)
	// Put and Private take and give the private half in PKCS #8.
	Put(k *registry.ZoneKey, private []byte) error
	Private(k *registry.ZoneKey) ([]byte, error)
	Has(k *registry.ZoneKey) bool
	Delete(k *registry.ZoneKey) error
	// Discard removes this node's own copy of the private half, and never one that voters share.
	Discard(k *registry.ZoneKey) error
	// IsShared says whether other voters use the same copy, in a token.
	IsShared(k *registry.ZoneKey) bool
}

// KeyReplicatorConfig says what a KeyReplicator works with. Without Keys it does nothing.
type KeyReplicatorConfig struct {
	// Newest waits until the local state holds everything acknowledged before the call.
	Newest func(ctx context.Context) error
	NodeID string
	Store  *store.Store
	Keys   KeyStore
	Peers  *Peers
	Log    *slog.Logger
}

// KeyReplicator sees that every voter has the private halves of the keys of the state, and no other
// node once they have them.
type KeyReplicator struct {
	cfg KeyReplicatorConfig
	// queriedAt is when surrender last asked the voters; owned by Run.
	askedAt time.Time
}

// NewKeyReplicator returns a replicator that does not run yet.
func NewKeyReplicator(cfg KeyReplicatorConfig) *KeyReplicator { return &KeyReplicator{cfg: cfg} }

// Run fetches and deletes keys until ctx is done.
func (c *KeyReplicator) Run(ctx context.Context) error {
	ticker := time.NewTicker(keyReplicationInterval)
	defer ticker.Stop()
	said := make(map[string]bool) // what was warned of, so that it is said once
	for {
		if c.Enabled() {
			c.round(ctx, said)
		}
		select {
		case <-ctx.Done():
			return nil
		case <-ticker.C:
		}
	}
}

// Enabled reports whether this node can keep private keys.
func (c *KeyReplicator) Enabled() bool { return c.cfg.Keys != nil && c.cfg.Keys.Enabled() }

// Keys returns the store of private keys, which may be used only if Enabled.
func (c *KeyReplicator) Keys() KeyStore { return c.cfg.Keys }

// KeyState is what the state says of keys and voters.
type KeyState struct {
	keys    []registry.ZoneKey
	Voters  []string // all
	IsVoter bool     // this node
	// replicas are the others: one that voted before keeps its keys until the voters have them.
	replicas []string
}

// ReadKeyState reads the zone keys and the voters from the local state.
func (c *KeyReplicator) ReadKeyState() (KeyState, error) {
	var out KeyState
	err := c.cfg.Store.View(func(tx *store.ReadTx) error {
		for _, tld := range tx.TLDs() {
			out.keys = append(out.keys, tx.ZoneKeys(tld.Name)...)
		}
		for _, node := range tx.Nodes() {
			if node.Role == registry.RoleVoter {
				out.Voters = append(out.Voters, node.ID)
				out.IsVoter = out.IsVoter || node.ID == c.cfg.NodeID
			} else {
				out.replicas = append(out.replicas, node.ID)
			}
		}
		return nil
	})
	return out, err
}

func (c *KeyReplicator) round(ctx context.Context, said map[string]bool) {
	now, err := c.ReadKeyState()
	if err != nil {
		c.cfg.Log.Warn("could not look for keys of zones", "error", err)
		return
	}
	for i := range now.keys {
		k := &now.keys[i]
		if k.State == registry.KeyRemoved && (now.IsVoter || !c.cfg.Keys.IsShared(k)) {
			if err := c.cfg.Keys.Delete(k); err != nil && !said[k.ID] {
				c.cfg.Log.Error("could not delete a private key, trying on", "tld", k.TLD, "key", k.ID, "error", err)
				said[k.ID] = true
			}
		}
		if k.State == registry.KeyRemoved || !now.IsVoter {
			continue
		}
		if c.cfg.Keys.Has(k) {
			continue
		}
		if err := c.fetch(ctx, &now, k); err != nil {
			if !said[k.ID] {
				c.cfg.Log.Warn("a key of a zone is not on this voter and no other gave it", "tld", k.TLD, "key", k.ID, "tag", k.Tag, "error", err)
			}
			said[k.ID] = true
			continue
		}
		delete(said, k.ID)
		c.cfg.Log.Info("took over a key of a zone", "tld", k.TLD, "key", k.ID, "tag", k.Tag)
	}
	if !now.IsVoter && time.Since(c.askedAt) >= surrenderInterval {
		c.askedAt = time.Now()
		if err := c.surrender(ctx); err != nil && !said[err.Error()] {
			c.cfg.Log.Warn("keeping private keys of zones, though this node does not vote", "error", err)
			clear(said)
			said[err.Error()] = true
		}
	}
}

// fetch asks the other voters in turn, and then the nodes that may have been voters.
func (c *KeyReplicator) fetch(ctx context.Context, now *KeyState, k *registry.ZoneKey) error {
	err := Refuse(registry.CodeObjectDoesNotExist, "key", k.ID, "there is no other node to ask")
	for _, id := range slices.Concat(now.Voters, now.replicas) {
		if id == c.cfg.NodeID {
			continue
		}
		var private []byte
		if private, err = c.cfg.Peers.fetchKey(ctx, id, k); err == nil {
			err = c.cfg.Keys.Put(k, private)
		}
		if err == nil || ctx.Err() != nil {
			return err
		}
	}
	return err
}

// holders returns which voters have which keys, as far as they answer.
func (c *KeyReplicator) holders(ctx context.Context) (map[string][]string, int, error) {
	now, err := c.ReadKeyState()
	if err != nil {
		return nil, 0, err
	}
	holders, _ := c.AskHolders(ctx, &now, now.Voters)
	return holders, len(now.Voters), nil
}

// AskHolders returns which of the nodes have which keys, by the key's id, and which nodes answered.
// One that does not answer counts as having none.
func (c *KeyReplicator) AskHolders(ctx context.Context, now *KeyState, nodes []string) (holders map[string][]string, answered []string) {
	answers, errs := make([][]string, len(nodes)), make([]error, len(nodes))
	var asking sync.WaitGroup
	for i, id := range nodes {
		if id == c.cfg.NodeID {
			answers[i] = c.held(now.keys)
			continue
		}
		asking.Go(func() { answers[i], errs[i] = c.cfg.Peers.keysHeld(ctx, id) })
	}
	asking.Wait()
	holders = make(map[string][]string)
	for i, held := range answers {
		if errs[i] == nil {
			answered = append(answered, nodes[i])
		}
		for _, key := range held {
			holders[key] = append(holders[key], nodes[i])
		}
	}
	return holders, answered
}

// held lists the keys that are here.
func (c *KeyReplicator) held(keys []registry.ZoneKey) (ids []string) {
	if !c.Enabled() {
		return nil
	}
	for i := range keys {
		if keys[i].State != registry.KeyRemoved && c.cfg.Keys.Has(&keys[i]) {
			ids = append(ids, keys[i].ID)
		}
	}
	return ids
}

// HeldByMajority says of a key whether so many voters have it that each majority of them has one that does.
func (c *KeyReplicator) HeldByMajority(ctx context.Context, id string) bool {
	holders, voters, err := c.holders(ctx)
	return err == nil && len(holders[id]) > voters/2
}

// AwaitCopies waits until the loss of one disk would lose none of the keys. Private keys are not in the log, so
// a committed entry does not ensure that. A key in a token is on no node's disk, and its vendor's tools copy it.
func (c *KeyReplicator) AwaitCopies(ctx context.Context, keys ...registry.ZoneKey) error {
	ctx, cancel := context.WithTimeout(ctx, newKeyTimeout)
	defer cancel()
	for _, k := range keys {
		if c.Enabled() && c.cfg.Keys.IsShared(&k) {
			continue
		}
		for !c.HeldByMajority(ctx, k.ID) {
			if pause.For(ctx, answerRetry) != nil {
				return Refuse(registry.CodeOutcomeUnknown, "key", fmt.Sprint(k.Tag), "the key was added, but too few voters have its private key. "+
					`Check that they all run and have "keys.seal_file". An import can be repeated. For the key's holders and its DS record, see: cadastre key list --json `+string(k.TLD))
			}
		}
	}
	return nil
}

// AwaitImport is AwaitCopies for the private keys of an import that this node has applied.
func (c *KeyReplicator) AwaitImport(ctx context.Context, imported *fsmpb.ZoneKeyImport) error {
	now, err := c.ReadKeyState()
	if err != nil {
		return err
	}
	return c.AwaitCopies(ctx, slices.DeleteFunc(now.keys, func(k registry.ZoneKey) bool {
		return !slices.ContainsFunc(imported.GetKeys(), func(named *fsmpb.ImportedKey) bool { return named.GetId() == k.ID })
	})...)
}

// IsLost says of a key whether no voter has it, as a majority of them says.
func (c *KeyReplicator) IsLost(ctx context.Context, id string) bool {
	now, err := c.ReadKeyState()
	if err != nil {
		return false
	}
	holders, answered := c.AskHolders(ctx, &now, now.Voters)
	return len(answered) > len(now.Voters)/2 && len(holders[id]) == 0
}

// fetchKey and keysHeld are the calls KeyFetch and KeyHeld of the Peer service.

func (p *Peers) fetchKey(ctx context.Context, nodeID string, k *registry.ZoneKey) ([]byte, error) {
	ctx, cancel := p.withTimeout(ctx, keyCallTimeout, nodeID)
	defer cancel()
	client, err := p.Client(ctx, nodeID)
	if err != nil {
		return nil, err
	}
	resp, err := client.KeyFetch(ctx, &clusterpb.KeyFetchRequest{Tld: string(k.TLD), Id: k.ID})
	if err != nil {
		return nil, clusterpb.ErrorFromStatus(err)
	}
	if len(resp.GetPrivateKey()) > MaxPrivateKeyBytes {
		return nil, Refuse(registry.CodeParameterRange, "key", k.ID, "the answer is longer than any key")
	}
	return resp.GetPrivateKey(), nil
}

func (p *Peers) keysHeld(ctx context.Context, nodeID string) ([]string, error) {
	ctx, cancel := p.withTimeout(ctx, keyCallTimeout, nodeID)
	defer cancel()
	client, err := p.Client(ctx, nodeID)
	if err != nil {
		return nil, err
	}
	resp, err := client.KeyHeld(ctx, &clusterpb.KeyHeldRequest{})
	return resp.GetIds(), clusterpb.ErrorFromStatus(err)
}

// requireVoter refuses unless the caller is a voter by the newest state: nobody else is to get
// private keys.
func (s *Server) requireVoter(ctx context.Context) error {
	return s.ReadNewest(ctx, func(tx *store.ReadTx) error {
		id := Caller(ctx).Name
		if node, known := tx.Node(id); !known || node.Role != registry.RoleVoter {
			return Refuse(registry.CodeAuthorization, "node", id, "keys of zones are for voters only")
		}
		return nil
	})
}

// KeyFetch hands a private half to another voter.
func (s *peerService) KeyFetch(ctx context.Context, req *clusterpb.KeyFetchRequest) (*clusterpb.KeyFetchResponse, error) {
	if err := s.requireVoter(ctx); err != nil {
		return nil, err
	}
	if !s.replicator.Enabled() {
		return nil, Refuse(registry.CodeObjectDoesNotExist, "key", req.GetId(), "this node keeps no keys")
	}
	now, err := s.replicator.ReadKeyState()
	if err != nil {
		return nil, err
	}
	at := slices.IndexFunc(now.keys, func(k registry.ZoneKey) bool {
		return k.ID == req.GetId() && string(k.TLD) == req.GetTld() && k.State != registry.KeyRemoved
	})
	if at < 0 || !s.replicator.cfg.Keys.Has(&now.keys[at]) {
		return nil, Refuse(registry.CodeObjectDoesNotExist, "key", req.GetId(), "the key is not on this node")
	}
	private, err := s.replicator.cfg.Keys.Private(&now.keys[at])
	if err != nil {
		return nil, err
	}
	s.log.Info("gave a key of a zone to another voter", "tld", req.GetTld(), "key", req.GetId(), "to", Caller(ctx).Name)
	return &clusterpb.KeyFetchResponse{PrivateKey: private}, nil
}

// KeyHeld lists the keys that are here, for any member: their ids are in the state, and a node that
// votes no more deletes its own only when the voters have them.
func (s *peerService) KeyHeld(context.Context, *clusterpb.KeyHeldRequest) (*clusterpb.KeyHeldResponse, error) {
	now, err := s.replicator.ReadKeyState()
	if err != nil {
		return nil, err
	}
	return &clusterpb.KeyHeldResponse{Ids: s.replicator.held(now.keys)}, nil
}

// keepsKeys reports whether this node can keep private keys of zones.
func (c *KeyReplicator) keepsKeys() bool { return c.cfg.Keys != nil && c.cfg.Keys.Enabled() }
