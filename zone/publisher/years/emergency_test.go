package years_test

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/miekg/dns"

	"cadastre/registry"
	"cadastre/zone/caches"
)

// resolvers is the model of their caches, with the failures that an emergency is known to cost.
type resolvers struct {
	*caches.Model
	z *zone
	// hurried are keys that an operator replaced in an emergency, by each of the names that records
	// have for them.
	hurried map[string]bool
	// lost are keys whose private keys are gone, by themselves and by their digests.
	lost map[string]bool
}

func newResolvers(z *zone) *resolvers {
	c := &resolvers{z: z, hurried: make(map[string]bool), lost: make(map[string]bool)}
	c.Model = caches.New(z.Zone, z.w.at, func(f caches.Fault) {
		if !c.costs(f.KeySet, f.Set) {
			z.w.fail("a resolver may have\n%s\nand\n%s\nwhich do not validate by algorithm %d", describeVersion(f.Set), describeVersion(f.KeySet), f.Algorithm)
		}
	})
	c.IsLost = func(key *dns.DNSKEY) bool { return c.lost[key.PublicKey] }
	return c
}

// hurry notes that a key is replaced in an emergency.
func (c *resolvers) hurry(k *registry.ZoneKey) {
	key := dnskey(c.z, k)
	c.hurried[key.PublicKey] = true
	c.hurried[strings.ToLower(key.ToDS(dns.SHA256).Digest)] = true
	c.hurried[signerName(k.Algorithm, k.Tag)] = true
}

// lose notes that a key is lost. Until the parent points to another, resolvers find no way to a
// DNSKEY set that the key did not sign.
func (c *resolvers) lose(k *registry.ZoneKey) {
	c.hurry(k)
	key := dnskey(c.z, k)
	c.lost[key.PublicKey], c.lost[strings.ToLower(key.ToDS(dns.SHA256).Digest)] = true, true
}

// isLost reports whether a record is the DS record of a lost key.
func (c *resolvers) isLost(rr dns.RR) bool {
	ds, ok := rr.(*dns.DS)
	return ok && c.lost[strings.ToLower(ds.Digest)]
}

func signerName(algorithm uint8, tag uint16) string { return fmt.Sprintf("%d/%d", algorithm, tag) }

// costs reports whether a combination fails only because a key was replaced in an emergency: some
// cache has what the old key was for, and servers give that out no more.
func (c *resolvers) costs(sides ...*caches.Version) bool {
	return slices.ContainsFunc(sides, func(side *caches.Version) bool {
		if side.Until.IsZero() {
			return slices.ContainsFunc(side.RRs, c.isLost)
		}
		return slices.ContainsFunc(side.Sigs, func(sig *dns.RRSIG) bool { return c.hurried[signerName(sig.Algorithm, sig.KeyTag)] }) ||
			slices.ContainsFunc(side.RRs, func(rr dns.RR) bool {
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

// describeVersion shows the version with its times and records.
func describeVersion(v *caches.Version) string {
	var b strings.Builder
	b.WriteString(v.Name + " published from " + v.From.Format(time.RFC3339))
	if !v.Until.IsZero() {
		b.WriteString(", in caches until " + v.Until.Format(time.RFC3339))
	}
	for _, rr := range v.RRs {
		b.WriteString("\n  " + rr.String())
	}
	for _, sig := range v.Sigs {
		b.WriteString("\n  " + sig.String())
	}
	return b.String()
}
