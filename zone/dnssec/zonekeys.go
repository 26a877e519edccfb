package dnssec

import (
	"bytes"
	"crypto"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/rsa"
	"encoding/base64"
	"fmt"
	"slices"
	"strings"

	"github.com/miekg/dns"

	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/zone"
)

// Record returns the DNSKEY record of a key.
func Record(tld *registry.TLD, k *registry.ZoneKey) *dns.DNSKEY {
	return &dns.DNSKEY{
		Hdr:   dns.RR_Header{Name: string(tld.Name) + ".", Rrtype: dns.TypeDNSKEY, Class: dns.ClassINET, Ttl: policy.DNSKEYTTLSeconds(tld)},
		Flags: k.Flags(), Protocol: dnskeyProtocol, Algorithm: k.Algorithm, PublicKey: base64.StdEncoding.EncodeToString(k.PublicKey),
	}
}

// DelegationSigner returns the DS record that the parent should have for a key (RFC 4509: SHA-256).
func DelegationSigner(tld *registry.TLD, k *registry.ZoneKey) *dns.DS {
	ds := Record(tld, k).ToDS(dns.SHA256)
	ds.Hdr.Ttl = uint32(policy.DSTTL(tld).Seconds())
	return ds
}

// Assemble makes what the zone is signed with of its keys as they stand; signer gives the private half of a key. It
// returns nil if none is in use, and an error if one is out of reach without which nothing can be signed. What the others
// have signed is kept while it holds.
func Assemble(tld *registry.TLD, keys []registry.ZoneKey, signer func(*registry.ZoneKey) (crypto.Signer, error)) (*KeySet, error) {
	out := &KeySet{}
	for i := range keys {
		k := &keys[i]
		record := Record(tld, k)
		if k.InDNSKEYSet() && !isLostOfOtherAlgorithm(keys, k, signer) {
			out.Published = append(out.Published, record)
		}
		hasSigned := k.Role.SignsZone() && k.State == registry.KeyRetiring
		if !signsKeySet(k) && !signsZone(keys, k) && !hasSigned {
			continue
		}
		key := Key{Record: record}
		switch private, err := signer(k); {
		case err == nil:
			key.Signer = private
		case k.State == registry.KeyActive && k.Role.SignsZone():
			return nil, err
		default:
			if out.Away = append(out.Away, err); isTrusted(k) {
				out.Anchors = append(out.Anchors, record)
			}
		}
		if signsKeySet(k) {
			out.Apex = append(out.Apex, key)
		}
		if signsZone(keys, k) || hasSigned && key.isLost() { // resolvers may not know its successor yet
			out.Zone = append(out.Zone, key)
		}
		if (announced(keys, k) || staysAtParent(keys, k)) && !key.isLost() {
			out.Parent = append(out.Parent, parentRecords(tld, k)...)
		}
	}
	if len(out.Apex) == 0 || len(out.Zone) == 0 {
		return nil, nil
	}
	return out, nil
}

// isTrusted says whether resolvers may know the zone's keys by this one: the parent points to it.
func isTrusted(k *registry.ZoneKey) bool {
	return k.Role.IsEntryPoint() && (k.State == registry.KeyActive || k.State < registry.KeyActive && !k.DSSeenAt.IsZero())
}

// isLostOfOtherAlgorithm reports whether a restored key would put an algorithm into the DNSKEY set with which it cannot sign
// the zone (RFC 4035 section 2.2).
func isLostOfOtherAlgorithm(keys []registry.ZoneKey, k *registry.ZoneKey, signer func(*registry.ZoneKey) (crypto.Signer, error)) bool {
	if k.State != registry.KeyRestored || !policy.IsNewAlgorithm(keys, k.Algorithm) {
		return false
	}
	_, err := signer(k)
	return err != nil
}

// signsKeySet says whether the key signs the DNSKEY, CDS and CDNSKEY sets. One that was replaced does for as long as it is
// among them: the parent may go back to it.
func signsKeySet(k *registry.ZoneKey) bool {
	return (k.Role.IsEntryPoint() || k.SignsAll) && k.InDNSKEYSet()
}

// signsZone says whether the key signs the other sets. One of a new algorithm does before it is seen, and one of an
// old algorithm still after: a zone bears signatures of each algorithm of its DNSKEY set (RFC 4035 section 2.2).
func signsZone(keys []registry.ZoneKey, k *registry.ZoneKey) bool {
	if !k.Role.SignsZone() && !k.SignsAll {
		return false
	}
	switch k.State {
	case registry.KeyActive, registry.KeySigning, registry.KeyWithdrawn:
		return true
	case registry.KeyPublished, registry.KeyReady, registry.KeyRestored:
		return k.SignsAll || policy.IsNewAlgorithm(keys, k.Algorithm)
	default:
		return false
	}
}

// announced reports whether the zone tells the parent of the key (RFC 7344, RFC 8078): until the parent points to it or to
// its successor, and not while that is unknown after a restore.
func announced(keys []registry.ZoneKey, k *registry.ZoneKey) bool {
	isSettled := func(o registry.ZoneKey) bool {
		return o.AwaitsConfirmation() || o.IsSuccessor() && o.Replaces == k.ID && !o.DSSeenAt.IsZero()
	}
	return k.Role.IsEntryPoint() && k.DSSeenAt.IsZero() && (k.State == registry.KeyReady || k.State == registry.KeyActive && k.IsAnnounced()) &&
		!slices.ContainsFunc(keys, isSettled)
}

// staysAtParent reports whether the parent must keep the key's DS record beside that of an urgent
// successor. That one has not waited for caches, so resolvers may know only the old key.
func staysAtParent(keys []registry.ZoneKey, k *registry.ZoneKey) bool {
	if k.State != registry.KeyActive || k.DSSeenAt.IsZero() {
		return false
	}
	return slices.ContainsFunc(keys, func(next registry.ZoneKey) bool {
		return next.Emergency && next.Replaces == k.ID && next.Algorithm == k.Algorithm && announced(keys, &next)
	})
}

func parentRecords(tld *registry.TLD, k *registry.ZoneKey) []dns.RR {
	key, ds := Record(tld, k), DelegationSigner(tld, k)
	cds, cdnskey := ds.ToCDS(), key.ToCDNSKEY()
	cds.Hdr.Ttl, cdnskey.Hdr.Ttl = key.Hdr.Ttl, key.Hdr.Ttl
	return []dns.RR{cds, cdnskey}
}

// PublicKey returns the public half of a key as DNSKEY records carry it.
func PublicKey(key crypto.PublicKey) ([]byte, error) {
	switch key := key.(type) {
	case *ecdsa.PublicKey:
		point, err := key.Bytes()
		if err != nil {
			return nil, fmt.Errorf("public key of ECDSA: %w", err)
		}
		return point[1:], nil // RFC 6605 section 4: without the octet that says that it is uncompressed
	case ed25519.PublicKey:
		return bytes.Clone(key), nil
	case *rsa.PublicKey:
		exponent := bigEndian(key.E) // RFC 3110 section 2
		return append(append([]byte{byte(len(exponent))}, exponent...), key.N.Bytes()...), nil
	default:
		return nil, fmt.Errorf("a key of type %T signs no zone", key)
	}
}

func bigEndian(n int) (out []byte) {
	for ; n > 0; n >>= 8 {
		out = append([]byte{byte(n)}, out...)
	}
	return out
}

// NewZoneKey makes a key for the zone: its public half and what signs.
func NewZoneKey(tld registry.DomainName, role registry.KeyRole, algorithm uint8) (*registry.ZoneKey, crypto.Signer, error) {
	k := &registry.ZoneKey{TLD: tld, Role: role, Algorithm: algorithm, State: registry.KeyStandby}
	made, err := Generate(tld, k.Flags(), algorithm, 0)
	if err != nil {
		return nil, nil, err
	}
	if k.PublicKey, err = PublicKey(made.Signer.Public()); err != nil {
		return nil, nil, err
	}
	k.Tag = registry.KeyTag(k.Flags(), algorithm, k.PublicKey)
	return k, made.Signer, nil
}

// Shown is what the published zone shows of its keys.
type Shown struct {
	// SignedAs is the fingerprint of how all of it is signed.
	SignedAs string
	// Tags are the key tags of the DNSKEY set at the apex.
	Tags []uint16
}

// ReadShown reads it from the state.
func ReadShown(view View, tld registry.DomainName, signedAs string) (Shown, error) {
	shown := Shown{SignedAs: signedAs}
	packed, _ := view.Published(tld, tld)
	rrs, err := zone.Unpack(packed)
	if err != nil {
		return shown, err
	}
	for _, rr := range rrs {
		if key, ok := rr.(*dns.DNSKEY); ok {
			shown.Tags = append(shown.Tags, key.KeyTag())
		}
	}
	return shown, nil
}

// Is says whether all of the zone is signed as its keys and policy say that it should be. Without keys there is nothing
// that it should be.
func (s Shown) Is(tld *registry.TLD, keys []registry.ZoneKey) bool {
	isLost := func(word string) bool { return strings.HasSuffix(word, awayMark) }
	have, want := strings.Fields(s.SignedAs), []string{Fingerprint(&tld.Policy.Signing, &KeySet{})}
	for i := range keys {
		if name := keyName(Record(tld, &keys[i])); signsZone(keys, &keys[i]) && !slices.Contains(have, name+awayMark) {
			want = append(want, name)
		}
	}
	slices.Sort(want[1:])
	return len(want) == 1 || slices.Equal(slices.DeleteFunc(have, isLost), want)
}
