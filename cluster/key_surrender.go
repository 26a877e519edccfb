package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"cadastre/internal/pause"
	"cadastre/registry"
)

const (
	// surrenderInterval is how often a node that is no longer a voter asks whether the voters have
	// the keys that it holds. Until they do, its copies may be the last.
	surrenderInterval = 10 * time.Second
	// keyCopyTimeout bounds the wait for voters that are still fetching a key. They look for
	// missing keys every keyReplicationInterval.
	keyCopyTimeout = 3 * time.Second
)

// ownCopies returns the keys in use of which this node has a copy of its own.
func (c *KeyReplicator) ownCopies(keys []registry.ZoneKey) (own []registry.ZoneKey) {
	for i := range keys {
		if k := &keys[i]; k.State != registry.KeyRemoved && !c.cfg.Keys.IsShared(k) && c.cfg.Keys.Has(k) {
			own = append(own, *k)
		}
	}
	return own
}

// surrender deletes this node's copies of the private keys that a majority of the voters says it
// has. A deleted copy cannot be brought back, so surrender asks the voters themselves, rather than
// relying on this node's role or on what its state says about them.
func (c *KeyReplicator) surrender(ctx context.Context) error {
	now, err := c.ReadKeyState()
	if err != nil || len(c.ownCopies(now.keys)) == 0 {
		return err
	}
	if err := c.cfg.Newest(ctx); err != nil {
		return err
	}
	if now, err = c.ReadKeyState(); err != nil || now.IsVoter {
		return err
	}
	holders, _ := c.AskHolders(ctx, &now, now.Voters)
	var errs []error
	for _, k := range c.ownCopies(now.keys) {
		if len(holders[k.ID]) <= len(now.Voters)/2 {
			errs = append(errs, fmt.Errorf("key %d of %s is on %d of %d voters: set \"keys.seal_file\" on the others",
				k.Tag, k.TLD, len(holders[k.ID]), len(now.Voters)))
			continue
		}
		if err := c.cfg.Keys.Discard(&k); err != nil {
			errs = append(errs, err)
			continue
		}
		c.cfg.Log.Info("deleted a private key, which the voters have", "tld", k.TLD, "key", k.ID, "held_by", holders[k.ID])
	}
	return errors.Join(errs...)
}

// keysWithout returns an error unless a majority of the remaining voters has each key that the node
// has. The check is needed because a node that stops voting deletes its keys, and a node that is
// removed is emptied.
func (s *Server) keysWithout(ctx context.Context, node *registry.Node) error {
	until := time.Now().Add(keyCopyTimeout)
	for {
		missing, err := s.replicator.missingWithout(ctx, node)
		if err != nil || len(missing) == 0 {
			return err
		}
		if time.Now().After(until) {
			return Refuse(registry.CodeStatusProhibits, "node", node.ID, "it may have the last copies of private keys: "+strings.Join(missing, "; ")+
				`. Set "keys.seal_file" on the voters that lack them. If the node is lost, import the keys again if you have their files, `+
				`or give up a new key with "cadastre key retire". For a key in use, see "A key is lost or stolen" in the manual`)
		}
		if err := pause.For(ctx, answerRetry); err != nil {
			return err
		}
	}
}

// missingWithout describes the keys that too few voters would have without the node. If the node is
// a voter and does not answer, it is assumed to have all keys. Retiring keys are ignored, because
// they sign nothing more.
func (c *KeyReplicator) missingWithout(ctx context.Context, node *registry.Node) (missing []string, err error) {
	now, err := c.ReadKeyState()
	if err != nil || len(now.keys) == 0 {
		return nil, err
	}
	staying := slices.DeleteFunc(slices.Clone(now.Voters), func(id string) bool { return id == node.ID })
	own := c.held(now.keys)
	askErr := error(nil)
	if node.ID != c.cfg.NodeID {
		own, askErr = c.cfg.Peers.keysHeld(ctx, node.ID)
	}
	mayHaveAll := askErr != nil && node.Role == registry.RoleVoter
	holders, _ := c.AskHolders(ctx, &now, staying)
	for _, k := range now.keys {
		if k.State == registry.KeyRemoved || k.State == registry.KeyRetiring || (!mayHaveAll && !slices.Contains(own, k.ID)) || len(holders[k.ID]) > len(staying)/2 {
			continue
		}
		missing = append(missing, fmt.Sprintf("key %d of %s would be on %d of %d voters", k.Tag, k.TLD, len(holders[k.ID]), len(staying)))
	}
	return missing, nil
}
