package publisher

import (
	"crypto"
	"errors"
	"fmt"

	"cadastre/registry"
	"cadastre/store"
	"cadastre/zone/dnssec"
)

// errNoKeyYet says that a zone waits for its first keys.
var errNoKeyYet = errors.New("the zone is to be signed and its first keys are not in use yet")

// signers gives the private halves of keys that are on this node.
type signers interface {
	Signer(k *registry.ZoneKey) (crypto.Signer, error)
}

// Keyring says what zones are signed with by the keys of the state, whose private halves are on this node.
type Keyring struct{ signers signers }

// NewKeyring returns a keyring over this node's private keys.
func NewKeyring(s signers) *Keyring { return &Keyring{signers: s} }

// Keys returns what the zone is signed with, nil if it is not to be signed.
func (r *Keyring) Keys(tx *store.ReadTx, tld *registry.TLD) (*dnssec.KeySet, error) {
	if tld.Policy.Signing.Denial == registry.DenialNone {
		return nil, nil
	}
	keys := tx.ZoneKeys(tld.Name)
	if tx.FeatureLevel() < registry.LevelKeyAnnouncement { // which does not note when the parent may point to a key
		for i := range keys {
			keys[i].AnnouncedAt = keys[i].StateAt
		}
	}
	set, err := dnssec.Assemble(tld, keys, func(k *registry.ZoneKey) (crypto.Signer, error) {
		signer, err := r.signers.Signer(k)
		if err != nil {
			return nil, fmt.Errorf("key %d of %s cannot be reached on this node (if it is gone for good: %s): %w", k.Tag, tld.Name, dnssec.RecoveryAdvice(tld, keys, k), err)
		}
		return signer, nil
	})
	if err == nil && set == nil {
		return nil, errNoKeyYet
	}
	if set != nil && len(set.Anchors) > 0 && !isWhole(tx.ZoneState(tld.Name).SignedAs) {
		return nil, errors.Join(set.Away...) // there is no DNSKEY set yet that could be kept
	}
	if set != nil && !tx.ZoneGuard(tld.Name).DSGoneAt.IsZero() {
		set.Parent = nil // the zone is on its way out of signing
	}
	if set != nil {
		set.PublishForeign(tld, tx.ForeignKeys(tld.Name))
	}
	return set, err
}
