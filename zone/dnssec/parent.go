package dnssec

import (
	"encoding/hex"
	"slices"
	"strings"

	"github.com/miekg/dns"

	"cadastre/registry"
)

// PointedTo returns the ids of the zone's keys to which the DS records among rrs point. The result
// includes "" if some DS record points to a key that is not in keys.
//
// Beside a better digest, only some validators follow SHA-1 (RFC 4509 section 3). So such a record
// confirms no successor, but still counts for a key that is to leave.
func PointedTo(tld *registry.TLD, keys []registry.ZoneKey, rrs []dns.RR) (ids []string) {
	hasBetter := slices.ContainsFunc(rrs, func(rr dns.RR) bool {
		ds, ok := rr.(*dns.DS)
		return ok && (ds.DigestType == dns.SHA256 || ds.DigestType == dns.SHA384)
	})
	for _, rr := range rrs {
		ds, ok := rr.(*dns.DS)
		if !ok {
			continue
		}
		id := "" // of a key that is not known here, or not any more
		for i := range keys {
			if ds.DigestType == dns.SHA1 && hasBetter && keys[i].IsSuccessor() {
				continue
			}
			if key := Record(tld, &keys[i]); ds.KeyTag == key.KeyTag() && ds.Algorithm == key.Algorithm && isDigestOf(ds, key) {
				id = keys[i].ID
			}
		}
		if !slices.Contains(ids, id) {
			ids = append(ids, id)
		}
	}
	return ids
}

// DSSet returns the DS records that point to the keys.
func DSSet(tld *registry.TLD, keys []registry.ZoneKey) (rrs []dns.RR) {
	for i := range keys {
		rrs = append(rrs, DelegationSigner(tld, &keys[i]))
	}
	return rrs
}

// isDigestOf reports whether the digest in a DS record, of whatever digest type, is the digest of
// the key.
func isDigestOf(ds *dns.DS, key *dns.DNSKEY) bool {
	want := key.ToDS(ds.DigestType)
	if want == nil {
		return false
	}
	have, err := hex.DecodeString(ds.Digest)
	return err == nil && strings.EqualFold(want.Digest, hex.EncodeToString(have))
}
