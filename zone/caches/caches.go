// Package caches is a model of what validating resolvers may hold of a signed zone. It keeps every
// version of each record set until its TTL has passed, and validates all combinations according to
// the RFCs, without using the code that signs. Rehearsals use it, and so do the tests that run
// zones for decades.
//
// Start with caches.go.
package caches

import (
	"cmp"
	"crypto/sha1"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/miekg/dns"
)

// Model holds all versions of each record set that some resolver may still have. Resolvers may
// combine any of these versions, since they ask at different times, and also through the caches of
// other resolvers.
type Model struct {
	// IsLost, if set, reports whether a key of the DNSKEY set is expected to make no more
	// signatures.
	IsLost func(*dns.DNSKEY) bool

	zone   *Zone
	report func(Fault)
	sets   map[string][]*Version
	keys   []*Version // the DNSKEY set
	ds     []*Version // at the parent
	// verified caches the results of verifying signatures, by the hash of signature, key and
	// records.
	verified map[[sha1.Size]byte]bool
}

// New returns a model of empty caches, for a zone whose parent has no DS record. It calls report
// for each combination that fails validation.
func New(zone *Zone, now time.Time, report func(Fault)) *Model {
	return &Model{
		zone: zone, report: report, sets: make(map[string][]*Version), verified: make(map[[sha1.Size]byte]bool),
		ds: []*Version{{Name: zone.Apex + " DS", From: now}},
	}
}

// Version is a set of records as servers gave it out for a while, with its signatures. A Version
// without records stands for the absence of the set.
type Version struct {
	Name string // owner and type
	RRs  []dns.RR
	Sigs []*dns.RRSIG
	From time.Time
	// Until is when the last cache forgets the version. It is zero while the version is published.
	Until time.Time

	wire string // all records in wire format, with the signatures
	data string // the same without the signatures
	// signed is set if the set must bear signatures where the zone is signed: it is neither a
	// delegation nor glue.
	signed bool
}

func (v *Version) isCached(now time.Time) bool { return v.Until.IsZero() || now.Before(v.Until) }

func (v *Version) ttl() time.Duration {
	longest := uint32(0)
	for _, rr := range v.RRs {
		longest = max(longest, rr.Header().Ttl)
	}
	return time.Duration(longest) * time.Second
}

// replace records that servers give out next from now on, and drops the versions that no cache has
// any more. It returns the updated list and next, or nil in place of next if next equals the
// published version.
func replace(list []*Version, next *Version, now time.Time, delay time.Duration) ([]*Version, *Version) {
	list = slices.DeleteFunc(list, func(v *Version) bool { return !v.isCached(now) })
	if len(list) > 0 {
		if last := list[len(list)-1]; last.Until.IsZero() {
			if last.wire == next.wire && last.signed == next.signed {
				return list, nil
			}
			last.Until = now.Add(delay + last.ttl())
		}
	}
	next.From = now
	return append(list, next), next
}

// PutDS records that the parent publishes the DS records among rrs, and validates each new
// combination. delay is the time until all of the parent's servers have the change.
func (c *Model) PutDS(rrs []dns.RR, now time.Time, delay time.Duration) {
	next := &Version{Name: c.zone.Apex + " DS"}
	for _, rr := range rrs {
		if rr.Header().Rrtype == dns.TypeDS {
			next.RRs, next.wire = append(next.RRs, rr), next.wire+rr.String()
		}
	}
	var added *Version
	if c.ds, added = replace(c.ds, next, now, delay); added != nil {
		c.check(now, []*Version{added}, c.keys, c.all())
	}
}

// Look compares the published zone with what caches have, and validates each new combination. delay
// is how long the slowest server keeps serving a version that was replaced.
func (c *Model) Look(now time.Time, delay time.Duration) {
	current := c.snapshot()
	keySet := current[c.zone.Apex+" DNSKEY"]
	if keySet == nil {
		keySet = &Version{Name: c.zone.Apex + " DNSKEY"}
	}
	delete(current, keySet.Name)
	var newKeys *Version
	c.keys, newKeys = replace(c.keys, keySet, now, delay)
	var news []*Version
	for _, name := range slices.Sorted(maps.Keys(current)) {
		var added *Version
		if c.sets[name], added = replace(c.sets[name], current[name], now, delay); added != nil {
			news = append(news, added)
		}
	}
	for name, list := range c.sets {
		if current[name] != nil {
			continue
		}
		last := list[len(list)-1]
		if last.Until.IsZero() {
			last.Until = now.Add(delay + last.ttl())
		}
		if !last.isCached(now) {
			delete(c.sets, name)
		}
	}
	if newKeys != nil {
		c.check(now, c.ds, []*Version{newKeys}, c.all())
	}
	c.check(now, c.ds, c.keys, news)
}

// snapshot returns the published sets by name.
func (c *Model) snapshot() map[string]*Version {
	sets := make(map[string]*Version)
	c.gather(sets, c.zone.Owners, false)
	c.gather(sets, c.zone.Hashed, true)
	return sets
}

func (c *Model) gather(into map[string]*Version, owners map[string][]Record, hashed bool) {
	for owner, records := range owners {
		cut := c.zone.IsCut(owner)
		below := !hashed && c.zone.CutAbove(owner) != ""
		for _, r := range records {
			rrtype := r.Header().Rrtype
			sig, isSig := r.RR.(*dns.RRSIG)
			if isSig {
				rrtype = sig.TypeCovered
			}
			name := owner + " " + dns.TypeToString[rrtype]
			v := into[name]
			if v == nil {
				v = &Version{Name: name, signed: !below && (!cut || hashed || rrtype == dns.TypeDS || rrtype == dns.TypeNSEC)}
				into[name] = v
			}
			v.wire += r.wire
			if isSig {
				v.Sigs = append(v.Sigs, sig)
			} else {
				v.data += r.wire
				v.RRs = append(v.RRs, r.RR)
			}
		}
	}
}

// all returns every version of every set, in order.
func (c *Model) all() (list []*Version) {
	for _, versions := range c.sets {
		list = append(list, versions...)
	}
	slices.SortFunc(list, func(a, b *Version) int { return cmp.Or(strings.Compare(a.Name, b.Name), a.From.Compare(b.From)) })
	return list
}
