package registry

import (
	"slices"
	"time"
)

// KeyRole says what a key of a zone signs. Stored.
type KeyRole uint8

// The roles.
const (
	KeyKSK KeyRole = 1 // the DNSKEY set; the parent's DS record points to it
	KeyZSK KeyRole = 2 // all else
	KeyCSK KeyRole = 3 // both
)

// String returns the role as operators know it.
func (r KeyRole) String() string {
	switch r {
	case KeyKSK:
		return "KSK"
	case KeyZSK:
		return "ZSK"
	case KeyCSK:
		return "CSK"
	default:
		return "unknown"
	}
}

// IsEntryPoint says whether the parent points to keys of the role (the SEP flag of RFC 4034 section 2.1.1).
func (r KeyRole) IsEntryPoint() bool { return r == KeyKSK || r == KeyCSK }

// SignsZone says whether keys of the role sign more than the DNSKEY set.
func (r KeyRole) SignsZone() bool { return r == KeyZSK || r == KeyCSK }

// KeyLayout says which keys a zone has. Stored.
type KeyLayout uint8

// The layouts.
const (
	LayoutCSK   KeyLayout = 0
	LayoutSplit KeyLayout = 1 // a KSK and a ZSK
)

// String returns the layout as TLD documents show it.
func (l KeyLayout) String() string {
	if l == LayoutSplit {
		return "ksk-zsk"
	}
	return "csk"
}

// Roles returns the roles that a zone of the layout has keys of.
func (l KeyLayout) Roles() []KeyRole {
	if l == LayoutSplit {
		return []KeyRole{KeyKSK, KeyZSK}
	}
	return []KeyRole{KeyCSK}
}

// KeyState is how far a key is in its life. Stored; a key passes through the states that its role and the kind of
// rollover need, never backwards.
type KeyState uint8

// The states.
const (
	KeyStandby   KeyState = 1 // made; the zone shows nothing of it
	KeySigning   KeyState = 2 // of a new algorithm: signs the zone, not yet in the DNSKEY set (RFC 6781 section 4.1.4)
	KeyPublished KeyState = 3 // in the DNSKEY set, until every resolver knows it
	KeyReady     KeyState = 4 // known everywhere; the parent is to point to it
	KeyActive    KeyState = 5 // signs
	KeyRetiring  KeyState = 6 // signs nothing more, in the DNSKEY set for the signatures that are about
	KeyWithdrawn KeyState = 7 // of an old algorithm: out of the DNSKEY set, still signs the zone
	KeyRemoved   KeyState = 8 // the zone shows nothing of it any more; its private half may go
	KeyForeign   KeyState = 9 // of another signer of the zone: in the DNSKEY set, and never in another state
	// KeyRestored is for a key that a restore has found beside the active ones. It is in the DNSKEY set until it
	// is known whether the parent points to it.
	KeyRestored KeyState = 10
)

// String returns the state's name.
func (s KeyState) String() string {
	names := []string{"unknown", "standby", "signing", "published", "ready", "active", "retiring", "withdrawn", "removed", "foreign", "restored"}
	if int(s) < len(names) {
		return names[s]
	}
	return names[0]
}

// ZoneKey is the public half of a key of a zone and where it stands.
type ZoneKey struct {
	TLD       DomainName
	ID        string // random, for ever
	Role      KeyRole
	Algorithm uint8 // of DNSSEC
	PublicKey []byte
	Tag       uint16 // RFC 4034 appendix B
	State     KeyState
	// Rolling asks for the key to come into use; without it, it stands by.
	Rolling bool
	// Replaces is the key that it takes over from; "" for the first of a zone.
	Replaces string
	// Emergency cuts the waits short: the old key is not trusted any more.
	Emergency bool

	CreatedAt time.Time
	// StateAt is when the state began, ObservedAt when all of the zone had come to show it; zero: not yet.
	StateAt, ObservedAt time.Time
	// DSSeenAt is when the parent was seen, or said, to point to it.
	DSSeenAt time.Time
	// DSMissingAt is since when the parent does not point to it although the zone rests on that; zero: it does, or need not yet.
	DSMissingAt time.Time
	// DSLeftAt is when the parent last stopped pointing to it while it was a successor or restored; zero: never.
	DSLeftAt time.Time
	// AnnouncedAt is from when on the parent may point to the first key of a role: no cache has the zone without signatures.
	AnnouncedAt time.Time
	// SignsAll has a restored key sign every set until it is active or gone, since resolvers may know no other.
	SignsAll bool
	// AwaitsDSRemoval is set from when it is replaced in an emergency until the parent has removed its
	// DS record. Whoever has the key can forge the zone until then.
	AwaitsDSRemoval bool
}

// Flags returns those of the DNSKEY record (RFC 4034 section 2.1.1).
func (k *ZoneKey) Flags() uint16 {
	if k.Role.IsEntryPoint() {
		return 257
	}
	return 256
}

// MaxImportedKeys bounds the keys of another signer: a KSK and a ZSK, each in a rollover, and room.
const MaxImportedKeys = 8

// SameAs says whether both have the same DNSKEY record.
func (k *ZoneKey) SameAs(other ZoneKey) bool {
	return k.Flags() == other.Flags() && k.Algorithm == other.Algorithm && slices.Equal(k.PublicKey, other.PublicKey)
}

// IsSuccessor says whether the key is on its way to replace another.
func (k *ZoneKey) IsSuccessor() bool { return k.Rolling && k.Replaces != "" && k.State < KeyActive }

// InDNSKEYSet says whether the zone publishes the key.
func (k *ZoneKey) InDNSKEYSet() bool {
	return k.State >= KeyPublished && k.State <= KeyRetiring || k.State == KeyRestored
}

// AwaitsConfirmation reports whether the key is restored, and no operator has said yet which key the parent points to.
func (k *ZoneKey) AwaitsConfirmation() bool { return k.State == KeyRestored && k.DSLeftAt.IsZero() }

// AwaitConfirmation reports whether one of the keys does.
func AwaitConfirmation(keys []ZoneKey) bool {
	return slices.ContainsFunc(keys, func(k ZoneKey) bool { return k.AwaitsConfirmation() })
}

// IsAnnounced says whether the parent may point to the key once it is active.
func (k *ZoneKey) IsAnnounced() bool { return !k.AnnouncedAt.IsZero() || k.Replaces != "" }

// KeysAtParent returns the keys to which a parent that is served here points: those of which the zone's CDS records told last
// (RFC 7344 section 4.1). A key that is ready takes the place of the one that it replaces, unless an operator had the parent go back.
// Restored keys stand beside them until they take over, or until caches have the active key: resolvers may know no other.
func KeysAtParent(keys []ZoneKey) (at []ZoneKey) {
	isReady := func(k *ZoneKey) bool { return k.State == KeyReady && k.DSMissingAt.IsZero() }
	isRestored := func(k *ZoneKey) bool {
		return k.State == KeyRestored && k.ObservedAt.IsZero() && k.DSMissingAt.IsZero() || k.State == KeyPublished && !k.DSSeenAt.IsZero()
	}
	for i := range keys {
		k := &keys[i]
		isFollowed := slices.ContainsFunc(keys, func(o ZoneKey) bool { return o.Replaces == k.ID && isReady(&o) })
		if k.Role.IsEntryPoint() && (isReady(k) || isRestored(k) || k.State == KeyActive && k.IsAnnounced() && !isFollowed) {
			at = append(at, *k)
		}
	}
	return at
}

// KeyTag computes the tag of a DNSKEY record (RFC 4034 appendix B).
func KeyTag(flags uint16, algorithm uint8, publicKey []byte) uint16 {
	const protocol = 3
	rdata := append([]byte{byte(flags >> 8), byte(flags), protocol, algorithm}, publicKey...)
	var sum uint32
	for i, b := range rdata {
		if i%2 == 0 {
			sum += uint32(b) << 8
		} else {
			sum += uint32(b)
		}
	}
	return uint16(sum + sum>>16)
}
