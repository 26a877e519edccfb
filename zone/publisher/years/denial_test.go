package years_test

import (
	"fmt"
	"slices"
	"strings"

	"github.com/miekg/dns"
)

// answer is the signed part of an answer, as a validator takes it apart.
type answer struct {
	z     *zone
	sets  []dns.RR // answer and authority
	nsec  []*dns.NSEC
	nsec3 []*dns.NSEC3
}

func newAnswer(z *zone, reply *dns.Msg) *answer {
	a := &answer{z: z, sets: slices.Concat(reply.Answer, reply.Ns)}
	for _, rr := range a.sets {
		switch rr := rr.(type) {
		case *dns.NSEC:
			a.nsec = append(a.nsec, rr)
		case *dns.NSEC3:
			a.nsec3 = append(a.nsec3, rr)
		}
	}
	return a
}

// of returns the records of a type at a name.
func (a *answer) of(name string, rrtype uint16) (rrs []dns.RR) {
	for _, rr := range a.sets {
		if rr.Header().Rrtype == rrtype && lower(rr.Header().Name) == name {
			rrs = append(rrs, rr)
		}
	}
	return rrs
}

// signed sees that every set is as published, with its signatures, which are validated there. Only
// NS sets of delegations have none.
func (a *answer) signed() string {
	for _, rr := range a.sets {
		owner := lower(rr.Header().Name)
		rrtype := rr.Header().Rrtype
		if rrtype == dns.TypeRRSIG || (rrtype == dns.TypeNS && owner != a.z.apex()) {
			continue
		}
		covers := func(rr dns.RR) bool {
			sig, ok := rr.(*dns.RRSIG)
			return ok && lower(sig.Hdr.Name) == owner && sig.TypeCovered == rrtype
		}
		records := a.z.Owners[owner]
		if rrtype == dns.TypeNSEC3 {
			records = a.z.Hashed[owner]
		}
		want, signatures := 0, 0
		for _, r := range records {
			if r.Header().Rrtype == rrtype {
				want++
			}
			if covers(r.RR) {
				signatures++
			}
		}
		if got := len(a.of(owner, rrtype)); got != want {
			return fmt.Sprintf("it has %d of the %d %s records at %s", got, want, dns.TypeToString[rrtype], owner)
		}
		got := 0
		for _, rr := range a.sets {
			if covers(rr) {
				got++
			}
		}
		if got == 0 || got != signatures {
			return fmt.Sprintf("it has %d of the %d signatures of %s at %s", got, signatures, dns.TypeToString[rrtype], owner)
		}
	}
	return ""
}

// denies says what is missing of the proof that a name, which exists, has no records of a type (RFC
// 4035 section 5.4, RFC 5155 sections 8.5, 8.6 and 8.9).
func (a *answer) denies(name string, rrtype uint16) string {
	if len(a.nsec) > 0 {
		for _, n := range a.nsec {
			if lower(n.Hdr.Name) == name {
				return a.lacks(n.TypeBitMap, rrtype, name)
			}
			if coversName(n, name) && dns.IsSubDomain(name, n.NextDomain) {
				return "" // an empty non-terminal
			}
		}
		return "no NSEC record is about " + name
	}
	if n := a.matching(name); n != nil {
		return a.lacks(n.TypeBitMap, rrtype, name)
	}
	if rrtype != dns.TypeDS {
		return "no NSEC3 record matches " + name
	}
	_, next := a.encloser(name)
	if n := a.covering(next); next == "" || n == nil || n.Flags&1 == 0 {
		return "no NSEC3 record with opt-out covers " + name
	}
	return ""
}

// lacks reports whether a bitmap lists a type, or is the child's for a DS record or the parent's
// for others.
func (a *answer) lacks(types []uint16, rrtype uint16, name string) string {
	has := func(t uint16) bool { return slices.Contains(types, t) }
	switch {
	case has(rrtype) || has(dns.TypeCNAME):
		return "the proof lists the type at " + name
	case rrtype == dns.TypeDS && has(dns.TypeSOA) && name != a.z.apex():
		return "the proof is that of the child at " + name
	case rrtype == dns.TypeDS && !has(dns.TypeNS) && a.z.IsCut(name):
		return "the proof knows no delegation at " + name
	case rrtype != dns.TypeDS && has(dns.TypeNS) && !has(dns.TypeSOA):
		return "the proof is that of a delegation at " + name
	}
	return ""
}

// deniesName says what is missing of the proof that a name does not exist (RFC 4035 section 5.4,
// RFC 5155 section 8.4).
func (a *answer) deniesName(name string) string {
	if len(a.nsec) > 0 {
		for _, n := range a.nsec {
			if !coversName(n, name) || dns.IsSubDomain(name, n.NextDomain) {
				continue
			}
			encloser := commonAncestor(name, lower(n.Hdr.Name))
			if other := commonAncestor(name, lower(n.NextDomain)); len(other) > len(encloser) {
				encloser = other
			}
			if slices.ContainsFunc(a.nsec, func(w *dns.NSEC) bool { return coversName(w, "*."+encloser) }) {
				return ""
			}
			return "no NSEC record denies the wildcard of " + encloser
		}
		return "no NSEC record covers " + name
	}
	encloser, next := a.encloser(name)
	switch {
	case encloser == "" || next == "":
		return "no NSEC3 record proves the closest encloser"
	case a.covering(next) == nil:
		return "no NSEC3 record covers " + next
	case a.covering("*."+encloser) == nil:
		return "no NSEC3 record denies the wildcard of " + encloser
	}
	return ""
}

// encloser returns the closest encloser that is proved, and the name below it towards the one that
// is asked for.
func (a *answer) encloser(name string) (encloser, next string) {
	for encloser := name; len(encloser) >= len(a.z.apex()); _, encloser, _ = strings.Cut(encloser, ".") {
		if a.matching(encloser) != nil {
			return encloser, next
		}
		next = encloser
	}
	return "", ""
}

func commonAncestor(a, b string) string {
	labels := dns.SplitDomainName(a)
	return strings.Join(labels[len(labels)-dns.CompareDomainName(a, b):], ".") + "."
}
