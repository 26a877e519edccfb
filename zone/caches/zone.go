package caches

import (
	"fmt"
	"slices"
	"strings"

	"github.com/miekg/dns"
)

// Record is a published record together with its wire format, by which records are compared.
type Record struct {
	dns.RR
	wire string
}

// Zone holds the published records of a zone, or some of them. Names end with a dot.
type Zone struct {
	Apex string
	// Owners are the records by owner name, Hashed those of the NSEC3 chain.
	Owners, Hashed map[string][]Record
}

// NewZone returns an empty zone.
func NewZone(apex string) *Zone {
	return &Zone{Apex: apex, Owners: make(map[string][]Record), Hashed: make(map[string][]Record)}
}

// Put replaces all records of an owner with rrs, which are in wire format. If rrs is empty, the
// owner is removed. isHashed is true for an owner in the NSEC3 chain.
func (z *Zone) Put(owner string, isHashed bool, rrs []byte) error {
	into := z.Owners
	if isHashed {
		into = z.Hashed
	}
	var records []Record
	for offset := 0; offset < len(rrs); {
		rr, next, err := dns.UnpackRR(rrs, offset)
		if err != nil {
			return fmt.Errorf("a published record at %s: %w", owner, err)
		}
		records = append(records, Record{RR: rr, wire: string(rrs[offset:next])})
		offset = next
	}
	into[owner] = records
	if len(records) == 0 {
		delete(into, owner)
	}
	return nil
}

// Set returns the records of a type at an owner.
func (z *Zone) Set(owner string, rrtype uint16) (rrs []dns.RR) {
	for _, r := range z.Owners[owner] {
		if r.Header().Rrtype == rrtype {
			rrs = append(rrs, r.RR)
		}
	}
	return rrs
}

// IsCut reports whether a delegation is published at a name.
func (z *Zone) IsCut(owner string) bool {
	return owner != z.Apex && len(z.Set(owner, dns.TypeNS)) > 0
}

// CutAbove returns the delegation above a name, "" if there is none.
func (z *Zone) CutAbove(owner string) string {
	for _, name := range z.Above(owner) {
		if z.IsCut(name) {
			return name
		}
	}
	return ""
}

// Above lists the names between an owner and the apex, the highest first.
func (z *Zone) Above(owner string) (names []string) {
	for {
		_, owner, _ = strings.Cut(owner, ".")
		if len(owner) <= len(z.Apex) {
			slices.Reverse(names)
			return names
		}
		names = append(names, owner)
	}
}
