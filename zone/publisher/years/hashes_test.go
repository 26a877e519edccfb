package years_test

import (
	"crypto/sha1"
	"encoding/base32"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/miekg/dns"
)

// maxHashes bounds the hashes that are remembered.
const maxHashes = 200_000

// hash returns the hash of a name without salt and further iterations, as owner names have it (RFC
// 5155 section 5).
func (w *world) hash(name string) string {
	if known, found := w.hashes[name]; found {
		return known
	}
	if len(w.hashes) > maxHashes {
		clear(w.hashes)
	}
	wire := make([]byte, 256)
	end, err := dns.PackDomainName(name, wire, 0, nil, false)
	if err != nil {
		w.fail("pack %s: %v", name, err)
	}
	sum := sha1.Sum(wire[:end])
	w.hashes[name] = lower(base32.HexEncoding.EncodeToString(sum[:]))
	return w.hashes[name]
}

func hashOf(n *dns.NSEC3) string {
	label, _, _ := strings.Cut(lower(n.Hdr.Name), ".")
	return label
}

// matching returns the NSEC3 record of a name, covering the one whose span its hash lies in.
func (a *answer) matching(name string) *dns.NSEC3 {
	for _, n := range a.nsec3 {
		if hashOf(n) == a.z.w.hash(name) {
			return n
		}
	}
	return nil
}

func (a *answer) covering(name string) *dns.NSEC3 {
	for _, n := range a.nsec3 {
		if liesBetween(hashOf(n), a.z.w.hash(name), lower(n.NextDomain), strings.Compare) {
			return n
		}
	}
	return nil
}

// liesBetween reports whether something lies in the span from one to the next, which for the last
// goes on at the beginning.
func liesBetween(from, it, to string, compare func(a, b string) int) bool {
	if compare(from, to) < 0 {
		return compare(from, it) < 0 && compare(it, to) < 0
	}
	return compare(from, it) < 0 || compare(it, to) < 0
}

// canonical compares names in the order of RFC 4034 section 6.1.
func canonical(a, b string) int {
	x, y := dns.SplitDomainName(lower(a)), dns.SplitDomainName(lower(b))
	slices.Reverse(x)
	slices.Reverse(y)
	return slices.Compare(x, y)
}

func coversName(n *dns.NSEC, name string) bool {
	return liesBetween(n.Hdr.Name, name, n.NextDomain, canonical)
}

// spares sees that the proofs deny no name that the zone has: resolvers may use them for other
// questions too (RFC 8198).
func (a *answer) spares() string {
	for _, owner := range slices.Sorted(maps.Keys(a.z.Owners)) {
		if a.z.CutAbove(owner) != "" {
			continue
		}
		insecure := a.z.IsCut(owner) && len(a.z.Set(owner, dns.TypeDS)) == 0
		if n := a.covering(owner); n != nil && !(insecure && n.Flags&1 == 1) {
			return fmt.Sprintf("the proof %s denies %s", n, owner)
		}
		for _, n := range a.nsec {
			if coversName(n, owner) {
				return fmt.Sprintf("the proof %s denies %s", n, owner)
			}
		}
	}
	return ""
}
