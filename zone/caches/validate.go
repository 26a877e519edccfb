package caches

import (
	"crypto/sha1"
	"slices"
	"strings"
	"time"

	"github.com/miekg/dns"
)

// maxVerified bounds the outcomes that are remembered.
const maxVerified = 200_000

// Fault is a set that does not validate with a DNSKEY set that a resolver may have at the same time.
type Fault struct {
	// Set is the parent's DS set if IsEntry, and else a set of the zone.
	Set, KeySet *Version
	IsEntry     bool
	// Algorithm is that by which there is no way; 0 if any would do.
	Algorithm uint8
	// HasOtherWay is set if the set validates by another algorithm, which most resolvers accept.
	HasOtherWay bool
}

// check validates each set with each DNSKEY set and each DS set that a resolver may have at the
// same time. Where some cache has a DS set, resolvers want a way to each set; that there is one by
// each algorithm is what they may ask for (RFC 4035 section 2.2, RFC 6840 section 5.11).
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

// checkEntry sees that each algorithm of the DS set leads to a key that signs the DNSKEY set.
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

// checkSet sees that the set bears a signature by a key of each algorithm. What is meant for the
// parent is signed by the keys that it points to alone.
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
			continue // it signs nothing more; what it signed is kept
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
