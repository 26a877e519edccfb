package years_test

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"encoding/hex"
	"errors"

	"cadastre/registry"
)

// errNoPrivate means that a private key is gone.
var errNoPrivate = errors.New("the private half is on no voter")

// vault keeps the private parts of keys for all voters. Keys come from the seed, so that a run can
// be repeated.
type vault struct {
	w    *world
	keys map[string]crypto.Signer
}

func newVault(w *world) *vault { return &vault{w: w, keys: make(map[string]crypto.Signer)} }

func (v *vault) Enabled() bool { return true }

func (v *vault) bytes(n int) []byte {
	out := make([]byte, n)
	for i := range out {
		out[i] = byte(v.w.random.Uint32())
	}
	return out
}

// Generate makes a key.
func (v *vault) Generate(tld registry.DomainName, role registry.KeyRole, algorithm uint8) (*registry.ZoneKey, error) {
	k := &registry.ZoneKey{TLD: tld, ID: hex.EncodeToString(v.bytes(16)), Role: role, Algorithm: algorithm, State: registry.KeyStandby}
	switch algorithm {
	case 15:
		private := ed25519.NewKeyFromSeed(v.bytes(ed25519.SeedSize))
		k.PublicKey, v.keys[k.ID] = private.Public().(ed25519.PublicKey), private
	case 13:
		private, err := ecdsa.ParseRawPrivateKey(elliptic.P256(), v.bytes(32))
		if err != nil {
			return nil, err
		}
		point, err := private.PublicKey.Bytes()
		if err != nil {
			return nil, err
		}
		k.PublicKey, v.keys[k.ID] = point[1:], private
	default:
		return nil, errors.New("no key of this algorithm is made here")
	}
	k.Tag = registry.KeyTag(k.Flags(), algorithm, k.PublicKey)
	return k, nil
}

// Signer gives the private part of a key.
func (v *vault) Signer(k *registry.ZoneKey) (crypto.Signer, error) {
	if signer := v.keys[k.ID]; signer != nil {
		return signer, nil
	}
	return nil, errNoPrivate
}

// Delete removes it.
func (v *vault) Delete(k *registry.ZoneKey) error {
	delete(v.keys, k.ID)
	return nil
}

// Has reports whether voters have it.
func (v *vault) Has(k *registry.ZoneKey) bool { return v.keys[k.ID] != nil }

func (v *vault) isLost(id string) bool { return v.keys[id] == nil }

// forget deletes the private parts of keys that are gone, as voters do.
func (v *vault) forget() {
	for _, z := range v.w.zones {
		for _, k := range z.keys() {
			if k.State == registry.KeyRemoved {
				delete(v.keys, k.ID)
			}
		}
	}
}
