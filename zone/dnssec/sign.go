package dnssec

import (
	"cmp"
	"context"
	"crypto"
	"crypto/ecdsa"
	"fmt"
	"hash/fnv"
	"io"
	"runtime"
	"slices"
	"time"

	"github.com/miekg/dns"
	"golang.org/x/sync/errgroup"

	"cadastre/internal/panics"
	"cadastre/registry"
	"cadastre/registry/policy"
)

// InceptionMargin lets signatures begin in the past, for validators whose clocks are slow.
const InceptionMargin = time.Hour

// expirationStep has signatures end on whole minutes, so that renewals are published once a minute
// and not name by name, which would fill the journal that secondaries follow.
const expirationStep = time.Minute

// job is a signature to be made.
type job struct {
	owner registry.DomainName
	set   *set
	key   *Key
	tag   uint16
}

// signer makes the signatures of one publication.
type signer struct {
	tld      *registry.TLD
	keys     *KeySet
	now      time.Time
	signedAt time.Time
	validity time.Duration
	refresh  time.Duration
	jobs     []job
	tags     map[*dns.DNSKEY]uint16
}

func newSigner(req *Request) *signer {
	return &signer{
		tld: req.TLD, keys: req.Keys, now: req.Now, signedAt: cmp.Or(req.SignedAt, req.Now),
		validity: policy.SignatureValidity(req.TLD), refresh: policy.SignatureRefresh(req.TLD),
		tags: make(map[*dns.DNSKEY]uint16),
	}
}

// tag returns the tag of a key, which takes as long to compute as a tenth of a signature.
func (s *signer) tag(key *Key) uint16 {
	tag, found := s.tags[key.Record]
	if !found {
		tag = key.Record.KeyTag()
		s.tags[key.Record] = tag
	}
	return tag
}

// plan keeps the signatures of the node that are still good and notes those to be made.
func (s *signer) plan(n *node) {
	for _, set := range n.sets {
		if s.keys == nil || !n.isSigned(set) {
			set.sigs = nil
			continue
		}
		keys := s.signers(n, set)
		kept := make([]*dns.RRSIG, 0, len(keys))
		for i := range keys {
			if sig := s.reusable(set, &keys[i]); sig != nil {
				kept = append(kept, sig)
				continue
			}
			if keys[i].isLost() {
				continue
			}
			s.jobs = append(s.jobs, job{owner: n.owner, set: set, key: &keys[i], tag: s.tag(&keys[i])})
		}
		set.sigs = kept
	}
}

// renew notes the signature of the node that ends first, although it is good for longer than the policy asks: where it asked for
// more once, it would stay due, and those behind it in the calendar would wait.
func (s *signer) renew(n *node) {
	first := n.firstExpiry(s.now, s.keys)
	for _, set := range n.sets {
		if s.keys == nil || !n.isSigned(set) {
			continue
		}
		keys := s.signers(n, set)
		for i := range keys {
			at := slices.IndexFunc(set.sigs, func(sig *dns.RRSIG) bool {
				return sig.KeyTag == s.tag(&keys[i]) && sig.Algorithm == keys[i].Record.Algorithm && sigTime(sig.Expiration, s.now).Equal(first)
			})
			if at >= 0 && !s.keys.keepsToEnd(set.sigs[at]) {
				set.sigs = slices.Delete(set.sigs, at, at+1)
			}
			if at >= 0 && !keys[i].isLost() {
				s.jobs = append(s.jobs, job{owner: n.owner, set: set, key: &keys[i], tag: s.tag(&keys[i])})
			}
		}
	}
}

// signers returns the keys that sign a set.
func (s *signer) signers(n *node, set *set) []Key {
	if n.owner == s.tld.Name && n.key == nil && isKeySetType(set.rrtype) {
		return s.keys.Apex
	}
	return s.keys.Zone
}

// isKeySetType says whether the keys of the apex sign sets of this type.
func isKeySetType(rrtype uint16) bool {
	return rrtype == dns.TypeDNSKEY || rrtype == dns.TypeCDS || rrtype == dns.TypeCDNSKEY
}

// reusable returns the set's signature by the key unless it is to be renewed.
func (s *signer) reusable(set *set, key *Key) *dns.RRSIG {
	for _, sig := range set.sigs {
		if sig.KeyTag != s.tag(key) || sig.Algorithm != key.Record.Algorithm {
			continue
		}
		refresh := s.refresh
		if s.keys.keepsToEnd(sig) {
			refresh = 0
		}
		begunBy := s.signedAt
		if key.isLost() { // it cannot be made again, and the machine's clock may be what is wrong
			begunBy = s.now
		}
		if sigTime(sig.Expiration, s.now).Sub(s.now) > refresh && !sigTime(sig.Inception, s.now).After(begunBy) {
			return sig
		}
	}
	return nil
}

// BeginsAfter reports whether published records have a signature that is not valid yet at a time.
func BeginsAfter(rrs []byte, now time.Time) bool {
	records, _ := parseWire(rrs) // they were checked before they were published
	return slices.ContainsFunc(records, func(r wireRecord) bool {
		if r.rrtype != wireRRSIG {
			return false
		}
		sig, err := parseSignature(r.rdata)
		return err == nil && sigTime(sig.inception, now).After(now)
	})
}

// expiration spreads the ends of signatures over a quarter of their validity, by owner, so that
// what was signed together is not renewed together.
func (s *signer) expiration(owner registry.DomainName) time.Time {
	h := fnv.New32a()
	_, _ = h.Write([]byte(owner)) // cannot fail
	steps := uint32(s.validity / 4 / expirationStep)
	return s.now.Add(s.validity).Truncate(expirationStep).Add(time.Duration(1+h.Sum32()%steps) * expirationStep)
}

// sign makes the planned signatures, on all processors.
func (s *signer) sign(ctx context.Context) error {
	sigs := make([]*dns.RRSIG, len(s.jobs))
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(runtime.GOMAXPROCS(0))
	const stride = 16 // signatures to a task, so that handing out costs little beside signing
	for first := 0; first < len(s.jobs); first += stride {
		group.Go(func() (err error) {
			defer panics.Return(&err)
			for i := first; i < min(first+stride, len(s.jobs)); i++ {
				if err := ctx.Err(); err != nil {
					return err
				}
				sig, err := s.signature(&s.jobs[i])
				if err != nil {
					return err
				}
				sigs[i] = sig
			}
			return nil
		})
	}
	if err := group.Wait(); err != nil {
		return err
	}
	for i, j := range s.jobs {
		j.set.sigs = append(j.set.sigs, sigs[i])
	}
	return nil
}

func (s *signer) signature(j *job) (*dns.RRSIG, error) {
	sig := &dns.RRSIG{
		Hdr:       dns.RR_Header{Name: j.set.rrs[0].Header().Name, Rrtype: dns.TypeRRSIG, Class: dns.ClassINET, Ttl: j.set.rrs[0].Header().Ttl},
		Algorithm: j.key.Record.Algorithm, KeyTag: j.tag, SignerName: string(s.tld.Name) + ".",
		Inception: uint32(s.signedAt.Add(-InceptionMargin).Unix()), Expiration: uint32(s.expiration(j.owner).Unix()),
	}
	private := j.key.Signer
	if key, ok := private.(*ecdsa.PrivateKey); ok {
		private = deterministicKey{key}
	}
	if err := sig.Sign(private, j.set.rrs); err != nil {
		return nil, fmt.Errorf("sign %s %s with key %s: %w", j.owner, dns.TypeToString[j.set.rrtype], keyName(j.key.Record), err)
	}
	return sig, nil
}

// deterministicKey signs as RFC 6979 says, which takes a quarter less time than with random input.
// That input guards against a signature that a fault has made wrong and that reveals the key;
// Verify lets no wrong signature leave the process.
type deterministicKey struct{ *ecdsa.PrivateKey }

// Sign signs the digest without the random input.
func (k deterministicKey) Sign(_ io.Reader, digest []byte, opts crypto.SignerOpts) ([]byte, error) {
	return k.PrivateKey.Sign(nil, digest, opts)
}
