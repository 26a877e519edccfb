package zone

import (
	"cadastre/fsm/core"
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
	// maxKeyMoves bounds the keys that change state in one step. It has room for more than the two
	// keys of a new algorithm and the two of an old one.
	maxKeyMoves = 16
	// maxLimitOctets has room for a sentence.
	maxLimitOctets = 512
)

func checkZoneKeyAdd(k *core.Checker, c *fsmpb.ZoneKeyAdd) {
	k.Name("tld", c.GetTld())
	checkZoneKeyID(k, "id", c.GetId())
	if c.GetReplaces() != "" {
		checkZoneKeyID(k, "replaces", c.GetReplaces())
	}
	checkPublicHalf(k, c)
}

// publicHalf is the public half of a zone key, as commands carry it.
type publicHalf interface {
	GetRole() uint32
	GetAlgorithm() uint32
	GetPublicKey() []byte
}

func checkPublicHalf(k *core.Checker, c publicHalf) {
	role := registry.KeyRole(c.GetRole())
	k.Require(role >= registry.KeyKSK && role <= registry.KeyCSK && c.GetRole() <= uint32(registry.KeyCSK),
		"role", role.String(), "a key is a KSK, a ZSK or a CSK")
	k.Require(c.GetAlgorithm() < 256 && policy.IsZoneAlgorithm(uint8(c.GetAlgorithm())), "algorithm", "", "zones are signed with algorithm 8, 13 or 15")
	k.Require(len(c.GetPublicKey()) > 0 && len(c.GetPublicKey()) <= maxZoneKeyOctets, "public_key", "", "a public key has 1 to %d octets", maxZoneKeyOctets)
}

func checkZoneKeyStep(k *core.Checker, c *fsmpb.ZoneKeyStep) {
	k.Name("tld", c.GetTld())
	k.Count("moves", len(c.GetMoves()), maxKeyMoves)
	for _, move := range c.GetMoves() {
		checkZoneKeyID(k, "id", move.GetId())
	}
}

func checkZoneKeyDSSeen(k *core.Checker, c *fsmpb.ZoneKeyDSSeen) {
	k.Name("tld", c.GetTld())
	checkZoneKeyID(k, "id", c.GetId())
}

func checkZoneKeyDSRemoved(k *core.Checker, c *fsmpb.ZoneKeyDSRemoved) {
	k.Name("tld", c.GetTld())
	checkZoneKeyID(k, "id", c.GetId())
}

func checkZoneDSMissing(k *core.Checker, c *fsmpb.ZoneDSMissing) {
	k.Name("tld", c.GetTld())
	if c.GetId() != "" {
		checkZoneKeyID(k, "id", c.GetId())
	}
}

func checkZoneDSTTLSeen(k *core.Checker, c *fsmpb.ZoneDSTTLSeen) {
	k.Name("tld", c.GetTld())
	k.Require(c.GetTtlSeconds() <= policy.MaxDSTTLSeconds, "ttl_seconds", "", "keys wait for a week at most")
}

func checkZoneKeyRetire(k *core.Checker, c *fsmpb.ZoneKeyRetire) {
	k.Name("tld", c.GetTld())
	checkZoneKeyID(k, "id", c.GetId())
}

func checkZoneHold(k *core.Checker, c *fsmpb.ZoneHold) {
	k.Name("tld", c.GetTld())
	k.Require(len(c.GetLimit()) > 0 && len(c.GetLimit()) <= maxLimitOctets, "limit", "", "a limit is told in 1 to %d octets", maxLimitOctets)
}

func checkZoneRelease(k *core.Checker, c *fsmpb.ZoneRelease) {
	k.Name("tld", c.GetTld())
	k.Require(k.Reason != "", "reason", "", "a release needs a reason, which the history keeps")
}

func checkZoneSerialRaise(k *core.Checker, c *fsmpb.ZoneSerialRaise) {
	k.Name("tld", c.GetTld())
	k.Require(c.GetBeyond() != 0, "beyond", "0", "give the last serial that was published; it must not be 0")
}

func checkZoneKeyID(k *core.Checker, field, value string) {
	ok := len(value) == zoneKeyIDChars
	for _, c := range []byte(value) {
		ok = ok && ((c >= '0' && c <= '9') || (c >= 'a' && c <= 'f'))
	}
	k.Require(ok, field, value, "the id of a key has %d hexadecimal digits", zoneKeyIDChars)
}
