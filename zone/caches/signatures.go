package caches

import (
	"encoding/binary"
	"time"

	"github.com/miekg/dns"

	"cadastre/internal/dnswire"
)

// EachSignature calls fn with the key tag and the TTL of each signature among packed records, up to
// the first record that is malformed.
func EachSignature(rrs []byte, fn func(tag uint16, ttl uint32)) {
	const tagOffset = 16 // RFC 4034 section 3.1
	for len(rrs) > 0 {
		record, rest, err := dnswire.CutRecord(rrs)
		if err != nil {
			return
		}
		rrs = rest
		if record.Type == dns.TypeRRSIG && len(record.Data) >= tagOffset+2 {
			fn(binary.BigEndian.Uint16(record.Data[tagOffset:]), record.TTL)
		}
	}
}

// KeyTags lists the keys of the DNSKEY set.
func (z *Zone) KeyTags() (tags []uint16) {
	for _, rr := range z.Set(z.Apex, dns.TypeDNSKEY) {
		tags = append(tags, rr.(*dns.DNSKEY).KeyTag())
	}
	return tags
}

// FirstUnsafe returns the earliest LastSafe among the signatures that are renewed only after their
// LastSafe. A signature is renewed when refresh is left until it expires. The result is zero if all
// signatures are renewed in time.
func (z *Zone) FirstUnsafe(now time.Time, delay, refresh time.Duration) (first time.Time) {
	for _, owners := range []map[string][]Record{z.Owners, z.Hashed} {
		for _, records := range owners {
			for _, record := range records {
				sig, isSignature := record.RR.(*dns.RRSIG)
				if !isSignature || time.Duration(sig.OrigTtl)*time.Second+delay <= refresh {
					continue
				}
				if at := LastSafe(sig, now, delay); first.IsZero() || at.Before(first) {
					first = at
				}
			}
		}
	}
	return first
}

// LastSafe returns the last moment at which the zone may publish a signature, if no cache is to
// hold the signature beyond its expiry (RFC 6781 section 4.4.1). delay is how long the slowest
// server keeps serving the signature after that moment.
func LastSafe(sig *dns.RRSIG, now time.Time, delay time.Duration) time.Time {
	left := time.Duration(int32(sig.Expiration-uint32(now.Unix()))) * time.Second // RFC 4034 section 3.1.5
	return now.Truncate(time.Second).Add(left - time.Duration(sig.OrigTtl)*time.Second - delay)
}
