package caches

import (
	"crypto/sha1"
	"slices"
	"strings"
	"time"

	"github.com/miekg/dns"
)

// maxVerified bounds the number of results in Model.verified.
const maxVerified = 200_000

// Fault is a set that does not validate with a DNSKEY set that a resolver may have at the same time.
type Fault struct {
	// Set is the parent's DS set if IsEntry is true, and otherwise a set of the zone.
	Set, KeySet *Version
	IsEntry     bool
	// Algorithm is the algorithm with which the set does not validate. It is 0 if any algorithm
	// would do.
	Algorithm uint8
	// HasOtherWay is set if the set validates by another algorithm, which most resolvers accept.
	HasOtherWay bool
}

// check validates each set with each DNSKEY set and each DS set that a resolver may have at the
// same time. If some cache has a DS set, resolvers require a chain of trust to each set. They may
// also require such a chain for each algorithm (RFC 4035 section 2.2, RFC 6840 section 5.11).
func (c *Model) check(now time.Time, ds, keys, sets []*Version) {
	expected := false
	for _, parent := range ds {
		if !parent.isCached(now) || len(parent.RRs) == 0 {
			continue
		}
		expected = true
		for _, keySet := range keys {
			if keySet.isCached(now) {
				c.checkEntry(parent, keySet)
			}
		}
	}
	if !expected {
		return
	}
	for _, set := range sets {
		if !set.signed || !set.isCached(now) {
			continue
		}
		for _, keySet := range keys {
			if keySet.isCached(now) {
				c.checkSet(set, keySet)
			}
		}
	}
}

// checkEntry checks that, for each algorithm of the DS set, a DS record leads to a key that signs
// the DNSKEY set.
func (c *Model) checkEntry(parent, keySet *Version) {
	for _, rr := range parent.RRs {
		algorithm := rr.(*dns.DS).Algorithm
		led := slices.ContainsFunc(parent.RRs, func(rr dns.RR) bool {
			ds := rr.(*dns.DS)
			return ds.Algorithm == algorithm && slices.ContainsFunc(keySet.RRs, func(rr dns.RR) bool {
				key := rr.(*dns.DNSKEY)
				made := key.ToDS(ds.DigestType)
				return made.KeyTag == ds.KeyTag && strings.EqualFold(made.Digest, ds.Digest) && c.signs(key, keySet)
			})
		})
		if !led {
			c.report(Fault{Set: parent, KeySet: keySet, IsEntry: true, Algorithm: algorithm})
		}
	}
}

// checkSet checks that the set has a signature by a key of each algorithm. CDS and CDNSKEY sets
// need only one valid signature: they are meant for the parent, and are signed only by the keys
// that the parent points to.
func (c *Model) checkSet(set, keySet *Version) {
	if strings.HasSuffix(set.Name, " CDS") || strings.HasSuffix(set.Name, " CDNSKEY") {
		if !slices.ContainsFunc(keySet.RRs, func(rr dns.RR) bool { return c.signs(rr.(*dns.DNSKEY), set) }) {
			c.report(Fault{Set: set, KeySet: keySet})
		}
		return
	}
	for _, rr := range keySet.RRs {
		algorithm := rr.(*dns.DNSKEY).Algorithm
		if c.IsLost != nil && c.IsLost(rr.(*dns.DNSKEY)) {
			continue // the key makes no more signatures, and its existing ones are kept
		}
		signed := slices.ContainsFunc(keySet.RRs, func(rr dns.RR) bool {
			return rr.(*dns.DNSKEY).Algorithm == algorithm && c.signs(rr.(*dns.DNSKEY), set)
		})
		if !signed {
			hasOther := slices.ContainsFunc(keySet.RRs, func(rr dns.RR) bool { return c.signs(rr.(*dns.DNSKEY), set) })
			c.report(Fault{Set: set, KeySet: keySet, Algorithm: algorithm, HasOtherWay: hasOther})
		}
	}
}

// signs reports whether the set bears a signature by the key.
func (c *Model) signs(key *dns.DNSKEY, set *Version) bool {
	return slices.ContainsFunc(set.Sigs, func(sig *dns.RRSIG) bool {
		if sig.KeyTag != key.KeyTag() || sig.Algorithm != key.Algorithm {
			return false
		}
		id := sha1.Sum([]byte(sig.String() + key.PublicKey + set.data))
		good, known := c.verified[id]
		if !known {
			if len(c.verified) > maxVerified {
				clear(c.verified)
			}
			good = sig.Verify(key, set.RRs) == nil
			c.verified[id] = good
		}
		return good
	})
}
