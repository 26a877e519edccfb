package gossip

import (
	"bytes"
	"encoding/base64"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"cadastre/cluster/clusterpb"
	"cadastre/internal/durable"
	"cadastre/registry"
)

// Keys returns the gossip keys, the one in use first.
func (g *Gossip) Keys() [][]byte { return g.options.Keyring.GetKeys() }

// ChangeKey installs a gossip key, makes it the key in use, or removes all other keys. A new key
// goes into the file before it is used, and old keys leave the file last. So a node that restarts
// half-way knows one key too many rather than one too few.
func (g *Gossip) ChangeKey(change clusterpb.GossipKeyChange, key []byte) error {
	g.keysMu.Lock()
	defer g.keysMu.Unlock()
	ring := g.options.Keyring
	keys := slices.Clone(ring.GetKeys())
	at := slices.IndexFunc(keys, func(k []byte) bool { return bytes.Equal(k, key) })
	switch change {
	case clusterpb.GossipKeyChange_GOSSIP_KEY_CHANGE_NONE:
		return nil
	case clusterpb.GossipKeyChange_GOSSIP_KEY_CHANGE_INSTALL:
		if at >= 0 {
			return nil
		}
		if len(keys) >= maxGossipKeys {
			return &registry.Error{
				Code: registry.CodeStatusProhibits, Field: "key", Reason: "this node has as many gossip keys as it may have; finish the rotation that is under way",
			}
		}
		if err := g.keepKeys(append(keys, key)); err != nil {
			return err
		}
		return ring.AddKey(key)
	case clusterpb.GossipKeyChange_GOSSIP_KEY_CHANGE_USE:
		if at < 0 {
			return &registry.Error{Code: registry.CodeConflict, Field: "key", Reason: "the key is not installed on this node"}
		}
		keys = slices.Insert(slices.Delete(keys, at, at+1), 0, key)
		if err := g.keepKeys(keys); err != nil {
			return err
		}
		return ring.UseKey(key)
	case clusterpb.GossipKeyChange_GOSSIP_KEY_CHANGE_RETAIN:
		if at != 0 {
			return &registry.Error{Code: registry.CodeConflict, Field: "key", Reason: "the key is not the one that this node uses"}
		}
		var errs []error
		// Keys are removed from the end, because removing any other key moves the later keys in a
		// slice that memberlist reads without a lock.
		for _, other := range slices.Backward(keys[1:]) {
			errs = append(errs, ring.RemoveKey(other))
		}
		return errors.Join(append(errs, g.keepKeys(keys[:1]))...)
	default:
		return &registry.Error{Code: registry.CodeParameterRange, Field: "change", Reason: "unknown change of a gossip key"}
	}
}

func (g *Gossip) keepKeys(keys [][]byte) error {
	if g.cfg.KeyFile == "" {
		return nil
	}
	var text []byte
	for _, key := range keys {
		text = append(base64.StdEncoding.AppendEncode(text, key), '\n')
	}
	err := durable.WriteFiles(filepath.Dir(g.cfg.KeyFile), []durable.File{{Name: filepath.Base(g.cfg.KeyFile), Content: text, Mode: 0o600}})
	if err != nil {
		return fmt.Errorf("keep the gossip keys: %w", err)
	}
	return nil
}
