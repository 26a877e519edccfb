package rehearsal

import (
	"crypto"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"cadastre/admin/calendar"
	"cadastre/fsm/standin"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
	"cadastre/zone/dnssec"
)

// keyIDBytes is the length of a key's id.
const keyIDBytes = 16

// Vault holds the private keys of the stand-in keys by id, in memory only. A stand-in key is a
// newly made key that signs in place of a real key during the rehearsal.
type Vault map[string]crypto.Signer

// Enabled reports that the vault can make keys.
func (Vault) Enabled() bool { return true }

// Generate makes a key.
func (v Vault) Generate(tld registry.DomainName, role registry.KeyRole, algorithm uint8) (*registry.ZoneKey, error) {
	k, signer, err := dnssec.NewZoneKey(tld, role, algorithm)
	if err != nil {
		return nil, err
	}
	id := make([]byte, keyIDBytes)
	_, _ = rand.Read(id) // it never fails
	k.ID = hex.EncodeToString(id)
	v[k.ID] = signer
	return k, nil
}

// Delete forgets a key.
func (v Vault) Delete(k *registry.ZoneKey) error {
	delete(v, k.ID)
	return nil
}

// Discard forgets a key.
func (v Vault) Discard(k *registry.ZoneKey) error { return v.Delete(k) }

// Has reports whether the key has a stand-in.
func (v Vault) Has(k *registry.ZoneKey) bool { return v[k.ID] != nil }

// IsShared reports that no other node uses the key.
func (Vault) IsShared(*registry.ZoneKey) bool { return false }

func errPrivateKeys() error {
	return &registry.Error{Code: registry.CodeStatusProhibits, Reason: "a rehearsal signs only with stand-in keys"}
}

// Put refuses to store a real key. The rehearsal would use it to sign records of the future, and
// resolvers would accept those signatures.
func (Vault) Put(*registry.ZoneKey, []byte) error { return errPrivateKeys() }

// Private refuses to give a key away.
func (Vault) Private(*registry.ZoneKey) ([]byte, error) { return nil, errPrivateKeys() }

// Signer returns the private key.
func (v Vault) Signer(k *registry.ZoneKey) (crypto.Signer, error) {
	if signer := v[k.ID]; signer != nil {
		return signer, nil
	}
	return nil, errors.New("it has no stand-in")
}

// knownKey is a key as the report names it.
type knownKey struct {
	// label is the real key tag, or "new 1" and so on for a key that does not exist yet.
	label string
	role  registry.KeyRole
	tag   uint16 // the tag of the stand-in key
	state registry.KeyState
}

func (k *knownKey) String() string { return strings.ToUpper(k.role.String()) + " " + k.label }

// replaceKeys replaces each key with a stand-in key of the same role and algorithm. The stand-in
// keeps the state and the times of the real key.
func (r *run) replaceKeys() {
	var standIns []registry.ZoneKey
	r.view(func(tx *store.ReadTx) {
		for _, z := range r.zones {
			keys := tx.ZoneKeys(z.name)
			taken := map[uint16]bool{}
			for _, k := range slices.Concat(keys, tx.ForeignKeys(z.name)) {
				taken[k.Tag] = true
			}
			for _, k := range keys {
				known := &knownKey{label: fmt.Sprint(k.Tag), role: k.Role, state: k.State}
				for k.State != registry.KeyRemoved && taken[k.Tag] {
					made, signer, err := dnssec.NewZoneKey(z.name, k.Role, k.Algorithm)
					if err != nil {
						r.fail(fmt.Errorf("make a stand-in for key %s of %s: %w", known.label, z.name, err))
						return
					}
					k.PublicKey = made.PublicKey
					k.Tag = made.Tag
					r.vault[k.ID] = signer
				}
				known.tag, taken[k.Tag], z.keys[k.ID] = k.Tag, true, known
				standIns = append(standIns, k)
			}
		}
	})
	if r.err == nil {
		r.fail(standin.Prepare(r.store, standIns))
	}
}

// listKeySteps adds to the calendar the keys that are new or have changed their state.
func (r *run) listKeySteps(tx *store.ReadTx, z *zoneWatch) {
	steps := map[registry.KeyState]string{
		registry.KeySigning: "begins to sign the zone", registry.KeyPublished: "is published", registry.KeyReady: "is ready for the parent",
		registry.KeyActive: "becomes active", registry.KeyRetiring: "retires", registry.KeyWithdrawn: "leaves the DNSKEY set", registry.KeyRemoved: "is removed",
	}
	for _, k := range tx.ZoneKeys(z.name) {
		known := z.keys[k.ID]
		if known == nil {
			number := 1
			for _, other := range z.keys {
				if other.role == k.Role && strings.HasPrefix(other.label, "new") {
					number++
				}
			}
			known = &knownKey{label: fmt.Sprint("new ", number), role: k.Role, tag: k.Tag, state: registry.KeyStandby}
			z.keys[k.ID] = known
			r.event(r.now, calendar.KindKey, string(z.name), "%s is made, with algorithm %d", known, k.Algorithm)
		}
		if known.state != k.State {
			known.state = k.State
			r.event(r.now, calendar.KindKey, string(z.name), "%s %s", known, steps[k.State])
		}
	}
}

// withRealTags replaces the tags of stand-in keys in a message of the keeper or the publisher with
// the labels by which the report names the keys.
func (r *run) withRealTags(tld registry.DomainName, text string) string {
	if r.zone(tld) == nil {
		return text
	}
	return regexp.MustCompile(`(key|`+regexp.QuoteMeta(string(tld))+`) \d+\b`).ReplaceAllStringFunc(text, func(match string) string {
		word, tag, _ := strings.Cut(match, " ")
		for _, k := range r.zone(tld).keys {
			if fmt.Sprint(k.tag) == tag {
				return word + " " + k.label
			}
		}
		return match
	})
}

// keyTimes returns the times at which a key of the zone, or the zone's parent, may take its next
// step.
func (r *run) keyTimes(tx *store.ReadTx, z *zoneWatch) []time.Time {
	tld, found := tx.TLD(z.name)
	if !found || tld.Policy.Signing.Denial == registry.DenialNone {
		return nil
	}
	input, err := dnssec.ReadRolloverInput(tx, tld)
	r.fail(err)
	times := z.parent.times(r.job.ParentDelay, policy.Propagation(tld))
	for _, wait := range dnssec.PlanKeys(&input).Waits {
		times = append(times, wait.Until)
	}
	for _, k := range input.Keys {
		if days := tld.Policy.Signing.ZSKLifetimeDays; days > 0 && k.Role == registry.KeyZSK && k.State == registry.KeyActive {
			times = append(times, policy.AddDays(k.StateAt, days))
		}
	}
	return times
}

// withStandInTag returns the arguments of a change. If it is a "key" command in which a real key
// tag follows the TLD, that tag is replaced by the stand-in key's tag.
func (r *run) withStandInTag(c *Change) []string {
	args := slices.Clone(c.Args)
	z := r.zone(c.TLD)
	if at := slices.Index(args, c.Object) + 1; args[0] == "key" && z != nil && at < len(args) {
		for _, k := range z.keys {
			if k.label == c.Args[at] {
				args[at] = fmt.Sprint(k.tag)
			}
		}
	}
	return args
}
