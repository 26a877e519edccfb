package probe

import (
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/miekg/dns"

	"cadastre/registry"
)

const (
	// maxVerifications bounds the signatures that are tried for one set of records, so that keys
	// with equal tags cannot occupy the processor (CVE-2023-50387). Resolvers stop at about as many.
	maxVerifications = 8
	// maxKeys bounds the keys of a zone that are looked at.
	maxKeys = 32
)

// Keys are the DNSKEY records of a zone, as one server has them.
type Keys []*dns.DNSKEY

// TrustKeys returns the keys in the answer to a DNSKEY query, if a DS record leads to a key that
// has signed the whole set. The findings do not name a server. If no keys are returned, the first
// finding says why.
func TrustKeys(name registry.DomainName, answer *dns.Msg, ds []registry.DelegationSigner, now time.Time) (Keys, []registry.Finding) {
	records, signatures := Records(answer, string(name), dns.TypeDNSKEY)
	var keys Keys
	for _, rr := range records[:min(len(records), maxKeys)] {
		if key, is := rr.(*dns.DNSKEY); is && key.Flags&dns.ZONE != 0 && key.Flags&dns.REVOKE == 0 {
			keys = append(keys, key)
		}
	}
	dsTags := list(ds, func(d registry.DelegationSigner) string { return strconv.Itoa(int(d.KeyTag)) })
	if len(records) == 0 {
		return nil, []registry.Finding{{Fault: registry.FaultNoKeys, Want: dsTags}}
	}
	entries := slices.DeleteFunc(slices.Clone(keys), func(key *dns.DNSKEY) bool { return !isNamedBy(key, ds) })
	finding := entries.verify(records, signatures, now)
	if len(entries) == 0 || (len(signatures) > 0 && !slices.ContainsFunc(signatures, entries.has)) {
		return nil, []registry.Finding{{Fault: registry.FaultDSMismatch, Got: list(keys, tagOf), Want: dsTags}}
	}
	var findings []registry.Finding
	if finding != nil {
		findings = append(findings, *finding)
		if finding.Fault != registry.FaultUnknownAlgorithm {
			return nil, findings
		}
	}
	for _, d := range ds { // RFC 4035 section 2.2; most validators do not insist
		if !slices.ContainsFunc(signatures, func(sig *dns.RRSIG) bool { return sig.Algorithm == d.Algorithm && entries.has(sig) }) {
			return keys, append(findings, registry.Finding{Fault: registry.FaultUnusedAlgorithm, Want: strconv.Itoa(int(d.Algorithm))})
		}
	}
	return keys, findings
}

// PointsToAny reports whether validators find one of the keys through the DS records.
func PointsToAny(ds []registry.DelegationSigner, keys Keys) bool {
	return slices.ContainsFunc(keys, func(key *dns.DNSKEY) bool { return isNamedBy(key, ds) })
}

// isNamedBy reports whether a DS record is the digest of the key. Validators ignore SHA-1 where
// there is a better digest (RFC 4509 section 3).
func isNamedBy(key *dns.DNSKEY, ds []registry.DelegationSigner) bool {
	hasBetter := slices.ContainsFunc(ds, func(d registry.DelegationSigner) bool {
		return d.DigestType == dns.SHA256 || d.DigestType == dns.SHA384
	})
	tag := key.KeyTag()
	return slices.ContainsFunc(ds, func(d registry.DelegationSigner) bool {
		if d.KeyTag != tag || d.Algorithm != key.Algorithm || (d.DigestType == dns.SHA1 && hasBetter) {
			return false
		}
		digest := key.ToDS(d.DigestType)
		return digest != nil && strings.EqualFold(digest.Digest, hex.EncodeToString(d.Digest))
	})
}

// Verify returns nil if one of the keys has signed the records of the name and type in the answer,
// and the signature is valid now. Otherwise it returns a finding, which does not name a server.
func (k Keys) Verify(answer *dns.Msg, name string, rrtype uint16, now time.Time) *registry.Finding {
	records, signatures := Records(answer, name, rrtype)
	return k.verify(records, signatures, now)
}

func (k Keys) verify(records []dns.RR, signatures []*dns.RRSIG, now time.Time) *registry.Finding {
	if len(records) == 0 {
		return &registry.Finding{Fault: registry.FaultMissingSignature}
	}
	rrtype := dns.Type(records[0].Header().Rrtype).String()
	if len(signatures) == 0 {
		return &registry.Finding{Fault: registry.FaultMissingSignature, Want: rrtype}
	}
	best := &registry.Finding{Fault: registry.FaultBadSignature, Got: list(signatures, signerTagOf), Want: rrtype}
	tried := 0
	for _, sig := range signatures {
		for _, key := range k {
			if !isBy(sig, key) {
				continue
			}
			if tried++; tried > maxVerifications {
				return best
			}
			switch err := verifySignature(sig, key, records); {
			case err != nil && !errors.Is(err, dns.ErrAlg):
			case sig.ValidityPeriod(now) && err == nil:
				return nil
			case sig.ValidityPeriod(now):
				best = &registry.Finding{Fault: registry.FaultUnknownAlgorithm, Got: strconv.Itoa(int(sig.Algorithm))}
			case best.Fault == registry.FaultBadSignature:
				best = &registry.Finding{Fault: registry.FaultExpiredSignature, Got: validity(sig), Want: rrtype}
			}
		}
	}
	return best
}

func (k Keys) has(sig *dns.RRSIG) bool {
	return slices.ContainsFunc(k, func(key *dns.DNSKEY) bool { return isBy(sig, key) })
}

func isBy(sig *dns.RRSIG, key *dns.DNSKEY) bool {
	return sig.Algorithm == key.Algorithm && sig.KeyTag == key.KeyTag()
}

func tagOf(key *dns.DNSKEY) string { return strconv.Itoa(int(key.KeyTag())) }

func signerTagOf(sig *dns.RRSIG) string { return strconv.Itoa(int(sig.KeyTag)) }

func validity(sig *dns.RRSIG) string {
	const layout = "2006-01-02 15:04"
	return fmt.Sprintf("%s to %s UTC", time.Unix(int64(sig.Inception), 0).UTC().Format(layout), time.Unix(int64(sig.Expiration), 0).UTC().Format(layout))
}

// list joins the texts of the items for use in a finding. The texts are sorted, so that the order
// in an answer makes no difference, and duplicates are removed.
func list[T any](items []T, text func(T) string) string {
	texts := make([]string, len(items))
	for i, item := range items {
		texts[i] = text(item)
	}
	slices.Sort(texts)
	return strings.Join(slices.Compact(texts), ", ")
}
