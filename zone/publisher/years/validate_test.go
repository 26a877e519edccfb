package years_test

import (
	"crypto/sha1"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/miekg/dns"

	"cadastre/registry"
)

// maxVerified bounds the outcomes that are remembered.
const maxVerified = 200_000

// check validates each set with each DNSKEY set and each DS set that a resolver may have at the
// same time. Where some cache has a DS set, resolvers want a way to each set; that there is one by
// each algorithm is what they may ask for (RFC 4035 section 2.2, RFC 6840 section 5.11).
func (c *caches) check(ds, keys, sets []*version) {
	now := c.z.w.at
	expected := false
	for _, parent := range ds {
		if !parent.isCached(now) || len(parent.rrs) == 0 {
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
func (c *caches) checkEntry(parent, keySet *version) {
	for _, rr := range parent.rrs {
		algorithm := rr.(*dns.DS).Algorithm
		led := slices.ContainsFunc(parent.rrs, func(rr dns.RR) bool {
			ds := rr.(*dns.DS)
			return ds.Algorithm == algorithm && slices.ContainsFunc(keySet.rrs, func(rr dns.RR) bool {
				key := rr.(*dns.DNSKEY)
				made := key.ToDS(ds.DigestType)
				return made.KeyTag == ds.KeyTag && strings.EqualFold(made.Digest, ds.Digest) && c.signs(key, keySet)
			})
		})
		if !led && !c.costs(keySet, parent) {
			c.z.w.fail("a resolver may have\n%s\nand\n%s\nwhich do not fit: no way by algorithm %d", c.tell(parent), c.tell(keySet), algorithm)
		}
	}
}

// checkSet sees that the set bears a signature by a key of each algorithm. What is meant for the
// parent is signed by the keys that it points to alone.
func (c *caches) checkSet(set, keySet *version) {
	if strings.HasSuffix(set.name, " CDS") || strings.HasSuffix(set.name, " CDNSKEY") {
		if !slices.ContainsFunc(keySet.rrs, func(rr dns.RR) bool { return c.signs(rr.(*dns.DNSKEY), set) }) && !c.costs(keySet, set) {
			c.z.w.fail("a resolver may have\n%s\nand\n%s\nwithout a good signature", c.tell(set), c.tell(keySet))
		}
		return
	}
	for _, rr := range keySet.rrs {
		algorithm := rr.(*dns.DNSKEY).Algorithm
		if c.lost[rr.(*dns.DNSKEY).PublicKey] {
			continue // it signs nothing more; what it signed is kept
		}
		signed := slices.ContainsFunc(keySet.rrs, func(rr dns.RR) bool {
			return rr.(*dns.DNSKEY).Algorithm == algorithm && c.signs(rr.(*dns.DNSKEY), set)
		})
		if !signed && !c.costs(keySet, set) {
			c.z.w.fail("a resolver may have\n%s\nand\n%s\nwithout a good signature of algorithm %d", c.tell(set), c.tell(keySet), algorithm)
		}
	}
}

// signs reports whether the set bears a signature by the key.
func (c *caches) signs(key *dns.DNSKEY, set *version) bool {
	return slices.ContainsFunc(set.sigs, func(sig *dns.RRSIG) bool {
		if sig.KeyTag != key.KeyTag() || sig.Algorithm != key.Algorithm {
			return false
		}
		id := sha1.Sum([]byte(sig.String() + key.PublicKey + set.data))
		good, known := c.verified[id]
		if !known {
			if len(c.verified) > maxVerified {
				clear(c.verified)
			}
			good = sig.Verify(key, set.rrs) == nil
			c.verified[id] = good
		}
		return good
	})
}

// hurry notes that a key is replaced in an emergency.
func (c *caches) hurry(k *registry.ZoneKey) {
	key := dnskey(c.z, k)
	c.hurried[key.PublicKey] = true
	c.hurried[strings.ToLower(key.ToDS(dns.SHA256).Digest)] = true
	c.hurried[signerName(k.Algorithm, k.Tag)] = true
}

// lose notes that a key is lost. Until the parent points to another, resolvers find no way to a
// DNSKEY set that the key did not sign.
func (c *caches) lose(k *registry.ZoneKey) {
	c.hurry(k)
	key := dnskey(c.z, k)
	c.lost[key.PublicKey], c.lost[strings.ToLower(key.ToDS(dns.SHA256).Digest)] = true, true
}

// isLost reports whether a record is the DS record of a lost key.
func (c *caches) isLost(rr dns.RR) bool {
	ds, ok := rr.(*dns.DS)
	return ok && c.lost[strings.ToLower(ds.Digest)]
}

func signerName(algorithm uint8, tag uint16) string { return fmt.Sprintf("%d/%d", algorithm, tag) }

// costs reports whether a combination fails only because a key was replaced in an emergency: some
// cache has what the old key was for, and servers give that out no more.
func (c *caches) costs(sides ...*version) bool {
	return slices.ContainsFunc(sides, func(side *version) bool {
		if side.until.IsZero() {
			return slices.ContainsFunc(side.rrs, c.isLost)
		}
		return slices.ContainsFunc(side.sigs, func(sig *dns.RRSIG) bool { return c.hurried[signerName(sig.Algorithm, sig.KeyTag)] }) ||
			slices.ContainsFunc(side.rrs, func(rr dns.RR) bool {
				switch rr := rr.(type) {
				case *dns.DNSKEY:
					return c.hurried[rr.PublicKey]
				case *dns.DS:
					return c.hurried[strings.ToLower(rr.Digest)]
				}
				return false
			})
	})
}

// tell describes a version.
func (c *caches) tell(v *version) string {
	var b strings.Builder
	b.WriteString(v.name + " published from " + v.from.Format(time.RFC3339))
	if !v.until.IsZero() {
		b.WriteString(", in caches until " + v.until.Format(time.RFC3339))
	}
	for _, rr := range v.rrs {
		b.WriteString("\n  " + rr.String())
	}
	for _, sig := range v.sigs {
		b.WriteString("\n  " + sig.String())
	}
	return b.String()
}
