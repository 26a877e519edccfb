package promises

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/miekg/dns"
)

// rollKey has the operator replace a zone's key, perhaps with one of another algorithm, unless a rollover is running.
func (s *story) rollKey() {
	tld, algorithm := pick(s, renewingTLD, lapsingTLD), pick(s, dns.ECDSAP256SHA256, dns.ED25519)
	if s.parentDS[tld] == nil || s.isRolling(tld) {
		return
	}
	args := []string{"key", "roll", tld}
	if algorithm != s.parentDS[tld].Algorithm {
		args = append(args, "--algorithm", fmt.Sprint(algorithm))
	}
	s.note("rolls a key", tld, algorithm)
	s.mustOperate(args...)
}

type listedKey struct{ State string }

// listKeys returns the keys of a zone that are not removed.
func (s *story) listKeys(tld string) []listedKey {
	var listed struct{ Keys []listedKey }
	s.require(json.Unmarshal([]byte(s.mustOperate("key", "list", tld, "--json")), &listed))
	return slices.DeleteFunc(listed.Keys, func(k listedKey) bool { return k.State == "removed" })
}

// isRolling reports whether a key of the zone is on its way in or out, served or not.
func (s *story) isRolling(tld string) bool {
	return slices.ContainsFunc(s.listKeys(tld), func(k listedKey) bool { return k.State != "active" })
}

// finishRollovers requires that each zone comes down to one key within a month, if its parent follows.
func (s *story) finishRollovers() {
	limit := s.now.Add(30 * day)
	for tlds := s.cluster.Info().TLDs; len(s.servedKeys()) > len(tlds) || slices.ContainsFunc(tlds, s.isRolling); {
		s.hold(dnsIsTrue, s.now.Before(limit), "the rollovers", "they do not end; the zones have the keys %q", s.servedKeys())
		s.updateParent()
		s.setClock(s.now.Add(3 * day))
		s.auditNames()
		s.auditDNS()
	}
}

// updateParent has the root zone publish the DS records that the registry asks for.
func (s *story) updateParent() {
	for _, tld := range s.cluster.Info().TLDs {
		text := s.mustOperate("key", "ds", tld)
		if strings.Contains(text, "not yet") {
			continue
		}
		rr, err := dns.NewRR(text)
		ds, isDS := rr.(*dns.DS)
		s.hold(dnsIsTrue, isDS, tld, "%q is no DS record: %v", text, err)
		if old := s.parentDS[tld]; old == nil || old.Digest != ds.Digest {
			s.parentDS[tld] = ds
			s.confirmParent(tld)
		}
	}
}

func (s *story) confirmParent(tld string) {
	s.note("confirms a DS record", tld, s.parentDS[tld].KeyTag)
	s.mustOperate("key", "ds-seen", tld, fmt.Sprint(s.parentDS[tld].KeyTag))
}

// trustedKeys returns a zone's keys if the one to which its parent points has signed them (RFC 4035 section 5.2).
func (s *story) trustedKeys(tld string, zone []dns.RR) (keys []*dns.DNSKEY, err error) {
	var set []dns.RR
	var entries []*dns.DNSKEY
	ds := s.parentDS[tld]
	for _, rr := range zone {
		if key, isKey := rr.(*dns.DNSKEY); isKey {
			set, keys = append(set, key), append(keys, key)
			if ds == nil || strings.EqualFold(key.ToDS(ds.DigestType).Digest, ds.Digest) {
				entries = append(entries, key)
			}
		}
	}
	if !s.isSigned(set, zone, entries) {
		return nil, fmt.Errorf("the parent's record %v does not validate the keys %v", ds, keys)
	}
	return keys, nil
}

// isSigned reports whether the records have a valid signature of the set by one of the keys.
func (s *story) isSigned(set, records []dns.RR, keys []*dns.DNSKEY) bool {
	return slices.ContainsFunc(records, func(rr dns.RR) bool {
		signature, isSignature := rr.(*dns.RRSIG)
		return isSignature && signature.ValidityPeriod(s.now) &&
			slices.ContainsFunc(keys, func(key *dns.DNSKEY) bool { return signature.Verify(key, set) == nil })
	})
}
