package dnssec

import (
	"fmt"
	"time"

	"github.com/miekg/dns"

	"cadastre/registry"
	"cadastre/store"
	"cadastre/zone"
)

// set is the records of one type at an owner, with their signatures.
type set struct {
	rrtype uint16
	rrs    []dns.RR
	packed []byte // the records as they are published
	sigs   []*dns.RRSIG
}

// node is an owner name: in the zone proper, or of the NSEC3 chain.
type node struct {
	owner registry.DomainName
	key   []byte // of an NSEC3 record, its hash
	sets  []*set
	// glue says that nothing here is authoritative, cut that only DS and the denial record are.
	glue, cut bool
	unchain   bool   // its NSEC record goes
	before    []byte // what is published
	// places are those in the denial chains, once they were looked up.
	places [registry.DenialNSEC + 1]struct {
		key   []byte
		found bool
	}
}

func (n *node) set(rrtype uint16) *set {
	for _, s := range n.sets {
		if s.rrtype == rrtype {
			return s
		}
	}
	return nil
}

// records returns all but signatures; they are not to be changed.
func (n *node) records() []dns.RR {
	if len(n.sets) == 1 {
		return n.sets[0].rrs
	}
	var rrs []dns.RR
	for _, s := range n.sets {
		rrs = append(rrs, s.rrs...)
	}
	return rrs
}

// isEmpty says whether the node has no records but, perhaps, one of the denial chain that it leaves.
func (n *node) isEmpty() bool {
	return len(n.sets) == 0 || len(n.sets) == 1 && n.sets[0].rrtype == dns.TypeNSEC
}

// recordsOf returns the records of some types.
func (n *node) recordsOf(rrtypes ...uint16) (rrs []dns.RR) {
	for _, rrtype := range rrtypes {
		if s := n.set(rrtype); s != nil {
			rrs = append(rrs, s.rrs...)
		}
	}
	return rrs
}

// put replaces the records of one type and keeps their signatures if they stay the same.
func (n *node) put(rrtype uint16, rrs []dns.RR) error {
	packed, err := zone.Pack(rrs)
	if err != nil {
		return err
	}
	s := n.set(rrtype)
	if s == nil {
		s = &set{rrtype: rrtype}
		n.sets = append(n.sets, s)
	}
	if string(s.packed) != string(packed) {
		s.sigs = nil
	}
	s.rrs, s.packed = rrs, packed
	return nil
}

func (n *node) drop(rrtype uint16) {
	for i, s := range n.sets {
		if s.rrtype == rrtype {
			n.sets = append(n.sets[:i], n.sets[i+1:]...)
			return
		}
	}
}

// isSigned says whether the set is the zone's own word and so is signed (RFC 4035 section 2.2).
func (n *node) isSigned(s *set) bool {
	switch {
	case n.glue:
		return false
	case n.cut:
		return s.rrtype == dns.TypeDS || s.rrtype == dns.TypeNSEC
	default:
		return true
	}
}

// pack returns the node as it is to be published: its sets, then their signatures.
func (n *node) pack() ([]byte, error) {
	var out []byte
	var sigs []dns.RR
	for _, s := range n.sets {
		out = append(out, s.packed...)
		for _, sig := range s.sigs {
			sigs = append(sigs, sig)
		}
	}
	if len(sigs) == 0 {
		return out, nil
	}
	packed, err := zone.Pack(sigs)
	return append(out, packed...), err
}

// firstExpiry returns when the first signature of the node ends, as seen from now, but for those that are kept to their
// end; zero if it has none.
func (n *node) firstExpiry(now time.Time, keys *KeySet) time.Time {
	var first time.Time
	for _, s := range n.sets {
		for _, sig := range s.sigs {
			if keys != nil && keys.keepsToEnd(sig) {
				continue
			}
			if end := sigTime(sig.Expiration, now); first.IsZero() || end.Before(first) {
				first = end
			}
		}
	}
	return first
}

// sigTime converts a time of an RRSIG, whose 32 bits begin anew in 2106: it is the instant next to
// now that they can stand for (RFC 4034 section 3.1.5).
func sigTime(seconds uint32, now time.Time) time.Time {
	return time.Unix(now.Unix()+int64(int32(seconds-uint32(now.Unix()))), 0).UTC()
}

// parseNode makes a node of what is published at owner.
func parseNode(owner registry.DomainName, published []byte) (*node, error) {
	n := &node{owner: owner, before: published}
	rrs, err := zone.Unpack(published)
	if err != nil {
		return nil, fmt.Errorf("published records at %s: %w", owner, err)
	}
	var sigs []*dns.RRSIG
	content := rrs[:0]
	for _, rr := range rrs {
		if sig, ok := rr.(*dns.RRSIG); ok {
			sigs = append(sigs, sig)
			continue
		}
		content = append(content, rr)
	}
	for _, group := range byType(content) {
		if err := n.put(group[0].Header().Rrtype, group); err != nil {
			return nil, err
		}
	}
	for _, sig := range sigs {
		if s := n.set(sig.TypeCovered); s != nil {
			s.sigs = append(s.sigs, sig)
		}
	}
	return n, nil
}

// MaySign says whether what is published at an owner, not the apex, may have or want signatures or a place in the denial
// chain. It is quick and errs towards yes.
func MaySign(view View, tld, owner registry.DomainName, rrs []byte, unsigned, optOut bool) bool {
	records, err := parseWire(rrs)
	if err != nil {
		return true
	}
	hasAddress := false
	for i := range records {
		switch records[i].rrtype {
		case wireA, wireAAAA:
			hasAddress = true
		case wireNS:
			if !unsigned && !optOut {
				return true
			}
		case wireDS:
			if !unsigned {
				return true
			}
		default:
			return true
		}
	}
	return hasAddress && !unsigned && !store.IsDelegation(rrs) && !liesBelowPublishedCut(view, tld, owner)
}
