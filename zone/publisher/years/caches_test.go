package years_test

import (
	"cmp"
	"crypto/sha1"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/miekg/dns"
)

// version is a set of records as servers gave it out for a while, with its signatures. No records
// stand for the set's absence.
type version struct {
	name string // owner and type
	wire string // of all
	data string // without signatures
	rrs  []dns.RR
	sigs []*dns.RRSIG
	// signed is set if the set must bear signatures where the zone is signed: it is neither a
	// delegation nor glue.
	signed bool
	from   time.Time
	// until is when the last cache forgets it; zero while it is published.
	until time.Time
}

func (v *version) isCached(now time.Time) bool { return v.until.IsZero() || now.Before(v.until) }

func (v *version) ttl() time.Duration {
	longest := uint32(0)
	for _, rr := range v.rrs {
		longest = max(longest, rr.Header().Ttl)
	}
	return time.Duration(longest) * time.Second
}

// caches holds all versions of each set that some resolver may still have: resolvers may combine
// any of them, since they ask at different times, through caches of others too.
type caches struct {
	z    *zone
	sets map[string][]*version
	keys []*version // the DNSKEY set
	ds   []*version // at the parent
	// verified holds outcomes by the hash of signature, key and records.
	verified map[[sha1.Size]byte]bool
	// hurried are keys that an operator replaced in an emergency, by each of the names that records
	// have for them.
	hurried map[string]bool
	// lost are keys whose private keys are gone, by themselves and by their digests.
	lost map[string]bool
}

func newCaches(z *zone) *caches {
	c := &caches{z: z, sets: make(map[string][]*version), verified: make(map[[sha1.Size]byte]bool), hurried: make(map[string]bool), lost: make(map[string]bool)}
	c.ds = []*version{{name: z.apex() + " DS", from: z.w.at}}
	return c
}

// replace notes that servers give out another version from now on; it returns nil if it is the
// same.
func replace(list []*version, next *version, now time.Time, delay time.Duration) ([]*version, *version) {
	list = slices.DeleteFunc(list, func(v *version) bool { return !v.isCached(now) })
	if len(list) > 0 {
		if last := list[len(list)-1]; last.until.IsZero() {
			if last.wire == next.wire && last.signed == next.signed {
				return list, nil
			}
			last.until = now.Add(delay + last.ttl())
		}
	}
	next.from = now
	return append(list, next), next
}

// look compares the published zone with what caches have, and validates each new combination.
func (c *caches) look(now time.Time) {
	current := c.snapshot()
	delay := c.z.propagation() - time.Second // the zone is looked at up to a second after it was published
	keySet := current[c.z.apex()+" DNSKEY"]
	if keySet == nil {
		keySet = &version{name: c.z.apex() + " DNSKEY"}
	}
	delete(current, keySet.name)
	var newKeys *version
	c.keys, newKeys = replace(c.keys, keySet, now, delay)
	var news []*version
	for _, name := range slices.Sorted(maps.Keys(current)) {
		var added *version
		if c.sets[name], added = replace(c.sets[name], current[name], now, delay); added != nil {
			news = append(news, added)
		}
	}
	for name, list := range c.sets {
		if current[name] != nil {
			continue
		}
		last := list[len(list)-1]
		if last.until.IsZero() {
			last.until = now.Add(delay + last.ttl())
		}
		if !last.isCached(now) {
			delete(c.sets, name)
		}
	}
	if newKeys != nil {
		c.check(c.ds, []*version{newKeys}, c.all())
	}
	c.check(c.ds, c.keys, news)
}

// snapshot returns the published sets by name.
func (c *caches) snapshot() map[string]*version {
	sets := make(map[string]*version)
	c.gather(sets, c.z.owners, false)
	c.gather(sets, c.z.hashed, true)
	return sets
}

func (c *caches) gather(into map[string]*version, owners map[string][]record, hashed bool) {
	for owner, records := range owners {
		cut, below := c.z.isCut(owner), !hashed && c.z.cutAbove(owner) != ""
		for _, r := range records {
			rrtype := r.Header().Rrtype
			sig, isSig := r.RR.(*dns.RRSIG)
			if isSig {
				rrtype = sig.TypeCovered
			}
			name := owner + " " + dns.TypeToString[rrtype]
			v := into[name]
			if v == nil {
				v = &version{name: name, signed: !below && (!cut || hashed || rrtype == dns.TypeDS || rrtype == dns.TypeNSEC)}
				into[name] = v
			}
			v.wire += r.wire
			if isSig {
				v.sigs = append(v.sigs, sig)
			} else {
				v.data += r.wire
				v.rrs = append(v.rrs, r.RR)
			}
		}
	}
}

// all returns every version of every set, in order.
func (c *caches) all() (list []*version) {
	for _, versions := range c.sets {
		list = append(list, versions...)
	}
	slices.SortFunc(list, func(a, b *version) int { return cmp.Or(strings.Compare(a.name, b.name), a.from.Compare(b.from)) })
	return list
}
