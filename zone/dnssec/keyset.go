package dnssec

import (
	"crypto"
	"fmt"
	"slices"
	"strings"

	"github.com/miekg/dns"

	"cadastre/registry"
)

// Key is a key that signs.
type Key struct {
	Record *dns.DNSKEY
	Signer crypto.Signer
	// IsAway says that the private half is out of reach: what it has signed is kept, see keepsToEnd. IsSpare says that the
	// zone does without that.
	IsAway, IsSpare bool
	// IsFormer reports whether the key is away and has been replaced: its signatures stay for the resolvers
	// that do not know its successor yet.
	IsFormer bool
}

// KeySet is what a zone is signed with at a moment.
type KeySet struct {
	// Published is the DNSKEY set of the apex.
	Published []*dns.DNSKEY
	// Apex keys sign the DNSKEY, CDS and CDNSKEY sets; Zone keys sign all else, each of them every set.
	Apex []Key
	Zone []Key
	// Parent holds the CDS and CDNSKEY records of the apex (RFC 7344); none while there is nothing to tell the parent.
	Parent []dns.RR
	// KeepKeySet has the DNSKEY, CDS and CDNSKEY sets stay as they are published: resolvers know them by a key that is away.
	KeepKeySet bool
	// Away says which keys are out of reach, and why.
	Away []error
}

// PublishForeign adds keys of other signers to the DNSKEY set, but for those of an algorithm that the zone has left: it bears signatures
// of each algorithm of the set (RFC 4035 section 2.2).
func (s *KeySet) PublishForeign(tld *registry.TLD, keys []registry.ZoneKey) {
	for i := range keys {
		if slices.ContainsFunc(s.Apex, func(own Key) bool { return own.Record.Algorithm == keys[i].Algorithm }) {
			s.Published = append(s.Published, Record(tld, &keys[i]))
		}
	}
}

// keepsToEnd reports whether the signature is by a key that cannot renew it, and resolvers need it. Those of
// spare keys go when they are due for renewal, because BIND rejects a set whose first signature has expired.
func (s *KeySet) keepsToEnd(sig *dns.RRSIG) bool {
	return isKeySetType(sig.TypeCovered) && slices.ContainsFunc(s.Apex, func(k Key) bool {
		return k.IsAway && !k.IsSpare && k.Record.Algorithm == sig.Algorithm && k.Record.KeyTag() == sig.KeyTag
	})
}

// awayMark follows a key in a fingerprint that has not signed what changed lately, since it is out of reach.
const awayMark = "?"

// formerMark ends the fingerprint of a zone that keeps the signatures of a former key, so that a sweep
// takes them out when the key goes.
const formerMark = " with-former-signatures"

// hasFormer reports whether the zone keeps the signatures of a former key.
func (s *KeySet) hasFormer() bool {
	for i := range s.Zone {
		if s.Zone[i].IsFormer {
			return true
		}
	}
	return false
}

// LacksSignatures reports whether a fingerprint has a key that has not signed everything, because it
// was out of reach.
func LacksSignatures(signedAs string) bool { return strings.Contains(signedAs, awayMark) }

// IsShort says whether a zone that is signed as the first fingerprint is signed as the second from now on, without
// anything signed anew: keys have gone out of reach.
func IsShort(signedAs, want string) bool {
	had, wanted := strings.Fields(signedAs), strings.Fields(want)
	return signedAs != want && slices.EqualFunc(had, wanted, func(a, b string) bool { return a == b || a+awayMark == b })
}

// Fingerprint names how a zone is signed: the proof of absence and the keys that sign its sets. A zone whose
// fingerprint is another has signatures to be made anew.
func Fingerprint(signing *registry.SigningPolicy, keys *KeySet) string {
	if keys == nil || signing.Denial == registry.DenialNone {
		return ""
	}
	parts := []string{signing.Denial.String()}
	if signing.Denial == registry.DenialNSEC3 && signing.OptOut {
		parts[0] += "-opt-out"
	}
	for i := range keys.Zone {
		if key := &keys.Zone[i]; !key.IsFormer {
			parts = append(parts, keyName(key.Record))
		}
	}
	slices.Sort(parts[1:])
	for i := range keys.Zone {
		if key := &keys.Zone[i]; key.IsAway && !key.IsFormer {
			parts[slices.Index(parts, keyName(key.Record))] += awayMark
		}
	}
	if keys.hasFormer() {
		return strings.Join(parts, " ") + formerMark
	}
	return strings.Join(parts, " ")
}

func keyName(record *dns.DNSKEY) string {
	return fmt.Sprintf("%d/%d", record.Algorithm, record.KeyTag())
}

// SignsAs says whether a fingerprint names the key among those that sign.
func SignsAs(fingerprint string, record *dns.DNSKEY) bool {
	return slices.Contains(strings.Fields(fingerprint), keyName(record))
}
