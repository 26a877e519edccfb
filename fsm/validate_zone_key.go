package fsm

import (
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
)

const (
	zoneKeyIDChars = 32
	// maxZoneKeyOctets has room for RSA-4096.
	maxZoneKeyOctets = 600
	// maxZoneKeys bounds the keys of a zone: a few rollovers at once, and those just removed.
	maxZoneKeys = 64
	// maxKeyMoves is as many as change state at once: two of a new and two of an old algorithm, and room.
	maxKeyMoves = 16
	// maxLimitOctets has room for a sentence.
	maxLimitOctets = 512
)

func (k *checker) zoneKeyAdd(c *fsmpb.ZoneKeyAdd) {
	k.name("tld", c.GetTld())
	k.zoneKeyID("id", c.GetId())
	if c.GetReplaces() != "" {
		k.zoneKeyID("replaces", c.GetReplaces())
	}
	k.publicHalf(c)
}

// publicHalf is a key of a zone as commands name it.
type publicHalf interface {
	GetRole() uint32
	GetAlgorithm() uint32
	GetPublicKey() []byte
}

func (k *checker) publicHalf(c publicHalf) {
	role := registry.KeyRole(c.GetRole())
	k.require(role >= registry.KeyKSK && role <= registry.KeyCSK && c.GetRole() <= uint32(registry.KeyCSK), "role", role.String(), "a key is a KSK, a ZSK or a CSK")
	k.require(c.GetAlgorithm() < 256 && policy.IsZoneAlgorithm(uint8(c.GetAlgorithm())), "algorithm", "", "zones are signed with algorithm 8, 13 or 15")
	k.require(len(c.GetPublicKey()) > 0 && len(c.GetPublicKey()) <= maxZoneKeyOctets, "public_key", "", "a public key has 1 to %d octets", maxZoneKeyOctets)
}

func (k *checker) zoneKeyStep(c *fsmpb.ZoneKeyStep) {
	k.name("tld", c.GetTld())
	k.count("moves", len(c.GetMoves()), maxKeyMoves)
	for _, move := range c.GetMoves() {
		k.zoneKeyID("id", move.GetId())
	}
}

func (k *checker) zoneKeyDSSeen(c *fsmpb.ZoneKeyDSSeen) {
	k.name("tld", c.GetTld())
	k.zoneKeyID("id", c.GetId())
}

func (k *checker) zoneDSMissing(c *fsmpb.ZoneDSMissing) {
	k.name("tld", c.GetTld())
	if c.GetId() != "" {
		k.zoneKeyID("id", c.GetId())
	}
}

func (k *checker) zoneKeyRetire(c *fsmpb.ZoneKeyRetire) {
	k.name("tld", c.GetTld())
	k.zoneKeyID("id", c.GetId())
}

func (k *checker) zoneHold(c *fsmpb.ZoneHold) {
	k.name("tld", c.GetTld())
	k.require(len(c.GetLimit()) > 0 && len(c.GetLimit()) <= maxLimitOctets, "limit", "", "a limit is told in 1 to %d octets", maxLimitOctets)
}

func (k *checker) zoneRelease(c *fsmpb.ZoneRelease) {
	k.name("tld", c.GetTld())
	k.require(k.reason != "", "reason", "", "a release needs a reason, which the history keeps")
}

func (k *checker) zoneSerialRaise(c *fsmpb.ZoneSerialRaise) {
	k.name("tld", c.GetTld())
	k.require(c.GetBeyond() != 0, "beyond", "0", "give the last serial that was published; it must not be 0")
}

func (k *checker) zoneKeyID(field, value string) {
	ok := len(value) == zoneKeyIDChars
	for _, c := range []byte(value) {
		ok = ok && (c >= '0' && c <= '9' || c >= 'a' && c <= 'f')
	}
	k.require(ok, field, value, "the id of a key has %d hexadecimal digits", zoneKeyIDChars)
}
