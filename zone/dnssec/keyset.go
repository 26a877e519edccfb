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
	// Signer is nil while the private half is out of reach. What such a lost key has signed stays until it
	// is due for renewal, and then goes, because BIND rejects a set whose first signature has expired.
	Signer crypto.Signer
}

func (k *Key) isLost() bool { return k.Signer == nil }

// KeySet is what a zone is signed with at a moment.
type KeySet struct {
	// Published is the DNSKEY set of the apex.
	Published []*dns.DNSKEY
	// Apex keys sign the DNSKEY, CDS and CDNSKEY sets; Zone keys sign all else, each of them every set.
	Apex []Key
	Zone []Key
	// Parent holds the CDS and CDNSKEY records of the apex (RFC 7344); none while there is nothing to tell the parent.
	Parent []dns.RR
	// Anchors are the lost keys that the parent may point to. While there is one, the DNSKEY, CDS and CDNSKEY
	// sets stay as they are published, with its signatures to their end.
	Anchors []*dns.DNSKEY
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

// keepsToEnd reports whether the signature is by one of the Anchors, over a set that they hold in place.
func (s *KeySet) keepsToEnd(sig *dns.RRSIG) bool {
	return isKeySetType(sig.TypeCovered) && slices.ContainsFunc(s.Anchors, func(k *dns.DNSKEY) bool { return k.Algorithm == sig.Algorithm && k.KeyTag() == sig.KeyTag })
}

// awayMark follows a lost key in a fingerprint. A sweep thus adds its signatures if it comes back, and
// takes them out when it is removed.
const awayMark = "?"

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
		name := keyName(keys.Zone[i].Record)
		if keys.Zone[i].isLost() {
			name += awayMark
		}
		parts = append(parts, name)
	}
	slices.Sort(parts[1:])
	return strings.Join(parts, " ")
}

func keyName(record *dns.DNSKEY) string {
	return fmt.Sprintf("%d/%d", record.Algorithm, record.KeyTag())
}

// SignsAs says whether a fingerprint names the key among those that sign.
func SignsAs(fingerprint string, record *dns.DNSKEY) bool {
	return slices.Contains(strings.Fields(fingerprint), keyName(record))
}
