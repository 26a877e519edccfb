package probe

import (
	"context"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/miekg/dns"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/zone"
)

// keyWish is the change of DS records that the CDS and CDNSKEY records at one place ask for (RFC
// 7344).
type keyWish struct {
	cds     []*dns.DS
	cdnskey []*dns.DNSKEY
	// zone and signedAt are known if the records come from a server of the domain itself.
	zone     *signedZone
	signedAt time.Time
}

// readKeyWish takes the CDS and CDNSKEY records at owner from the answers. It treats them as
// records of domain, even if owner is another name.
func readKeyWish(domain registry.DomainName, owner string, answers ...*dns.Msg) *keyWish {
	w := &keyWish{}
	for _, answer := range answers {
		cds, _ := Records(answer, owner, dns.TypeCDS)
		cdnskey, _ := Records(answer, owner, dns.TypeCDNSKEY)
		for _, rr := range slices.Concat(cds, cdnskey) {
			switch rr := rr.(type) {
			case *dns.CDS:
				w.cds = append(w.cds, &rr.DS)
			case *dns.CDNSKEY:
				key := rr.DNSKEY
				key.Hdr.Name = dns.Fqdn(string(domain)) // the digest covers it
				w.cdnskey = append(w.cdnskey, &key)
			}
		}
	}
	return w
}

func (w *keyWish) text() string {
	return list(w.cds, func(ds *dns.DS) string {
		return fmt.Sprintf("%d %d %d %s", ds.KeyTag, ds.Algorithm, ds.DigestType, strings.ToLower(ds.Digest))
	}) + "; " + list(w.cdnskey, func(key *dns.DNSKEY) string {
		return fmt.Sprintf("%d %d %d %s", key.Flags, key.Protocol, key.Algorithm, key.PublicKey)
	})
}

func (w *keyWish) isEmpty() bool { return len(w.cds)+len(w.cdnskey) == 0 }

// removesAll reports whether the records are exactly those with which RFC 8078 section 4 asks to
// remove all DS records.
func (w *keyWish) removesAll() bool {
	return slices.Contains([]string{"0 0 0 00; 0 3 0 AA==", "0 0 0 00; ", "; 0 3 0 AA=="}, w.text())
}

// signers returns the DS records that are asked for: the CDS records with a digest that the
// registry publishes, or else SHA-256 digests of the CDNSKEY records.
func (w *keyWish) signers() ([]registry.DelegationSigner, error) {
	if len(w.cds) > maxKeys || len(w.cdnskey) > maxKeys {
		return nil, fmt.Errorf("there are more than %d CDS or CDNSKEY records", maxKeys)
	}
	if slices.ContainsFunc(w.cds, func(ds *dns.DS) bool { return ds.Algorithm == 0 }) ||
		slices.ContainsFunc(w.cdnskey, func(key *dns.DNSKEY) bool { return key.Algorithm == 0 }) {
		return nil, errors.New("a record asks to remove all DS records, but is malformed or stands beside others (RFC 8078 section 4)")
	}
	var signers, ofKeys []registry.DelegationSigner
	for _, ds := range w.cds {
		if ds.DigestType == dns.SHA256 || ds.DigestType == dns.SHA384 {
			signers = append(signers, signerOf(ds))
		}
	}
	for _, key := range w.cdnskey {
		ds := key.ToDS(dns.SHA256)
		if ds == nil {
			return nil, errors.New("a CDNSKEY record is malformed")
		}
		ofKeys = append(ofKeys, signerOf(ds))
	}
	switch {
	case len(signers) == 0 && len(ofKeys) == 0:
		return nil, errors.New("no CDS record has the digest type 2 or 4, and there is no CDNSKEY record")
	case len(signers) == 0:
		signers = ofKeys
	case len(ofKeys) > 0:
		if keys, isComplete := namedKeys(signers, w.cdnskey); !isComplete || len(keys) != len(w.cdnskey) {
			return nil, errors.New("the CDS and CDNSKEY records are not for the same keys")
		}
	}
	return zone.DelegationSigners(&registry.Domain{DS: signers}), nil // sorted, and each once
}

// namedKeys returns the keys in among that the DS records name. isComplete reports whether every DS
// record names one of the keys.
func namedKeys(signers []registry.DelegationSigner, among []*dns.DNSKEY) (keys Keys, isComplete bool) {
	keys = slices.DeleteFunc(slices.Clone(among), func(key *dns.DNSKEY) bool { return !isNamedBy(key, signers) })
	return keys, !slices.ContainsFunc(signers, func(ds registry.DelegationSigner) bool {
		return !slices.ContainsFunc(keys, func(key *dns.DNSKEY) bool { return isNamedBy(key, []registry.DelegationSigner{ds}) })
	})
}

func signerOf(ds *dns.DS) registry.DelegationSigner {
	digest, _ := hex.DecodeString(ds.Digest) // the library has encoded it
	return registry.DelegationSigner{KeyTag: ds.KeyTag, Algorithm: ds.Algorithm, DigestType: ds.DigestType, Digest: digest}
}

// dsWish is a change of DS records that has passed all checks. If ds is empty, all DS records are
// removed.
type dsWish struct {
	ds []registry.DelegationSigner
	// keys are the keys that the DS records name. They are set if the TLD takes keys instead of DS
	// records.
	keys     Keys
	signedAt time.Time
	// addresses is the number of name server addresses that agreed on the change.
	addresses int
}

// wishedDS returns the DS records that the zone asks for, or nil if it asks for no change. The
// error says why the registry does not make a change that was asked for.
func (c *child) wishedDS(ctx context.Context) (*dsWish, error) {
	if c.asksForNoOtherDS(readKeyWish(c.Name, string(c.Name), c.glance(ctx, dns.TypeCDS, dns.TypeCDNSKEY)...)) {
		return nil, nil
	}
	wishes, err := agreed(askEach(ctx, c, func(at server) (*keyWish, error) { return c.keyWishAt(ctx, at) }))
	if err != nil || c.asksForNoOtherDS(wishes[0]) {
		return nil, err
	}
	oldest := slices.MinFunc(wishes, func(a, b *keyWish) int { return a.signedAt.Compare(b.signedAt) })
	out := &dsWish{signedAt: oldest.signedAt, addresses: len(wishes)}
	if oldest.removesAll() {
		return out, nil
	}
	if out.ds, err = oldest.signers(); err != nil {
		return nil, err
	}
	var keys Keys
	for _, w := range wishes {
		if keys, err = w.zone.trustedByAll(out.ds); err != nil {
			return nil, fmt.Errorf("the new DS records would break the name: %w", err)
		}
	}
	if c.tld.Policy.KeyDataInterface {
		if out.keys, err = oldest.keysOf(out.ds, keys); err != nil || c.hasKeys(out.keys) {
			return nil, err
		}
	}
	if len(c.DS) == 0 {
		err = c.requireSignals(ctx, oldest)
	}
	if err != nil {
		return nil, err
	}
	return out, nil
}

// trustedByAll returns the zone's keys if the strictest validators would accept the zone under the
// DS records. Some validators use only the DS records with the strongest digest.
func (z *signedZone) trustedByAll(ds []registry.DelegationSigner) (Keys, error) {
	strongest := slices.DeleteFunc(slices.Clone(ds), func(d registry.DelegationSigner) bool { return d.DigestType != dns.SHA384 })
	if len(strongest) > 0 && len(strongest) < len(ds) {
		if _, err := z.trusted(strongest, true); err != nil {
			return nil, fmt.Errorf("for resolvers that use only the SHA-384 digests: %w", err)
		}
	}
	return z.trusted(ds, true)
}

// asksForNoOtherDS reports whether the wish leaves the DS records as they are.
func (c *child) asksForNoOtherDS(w *keyWish) bool {
	if w.isEmpty() || w.removesAll() {
		return w.isEmpty() || len(c.DS) == 0
	}
	signers, err := w.signers()
	return err == nil && slices.EqualFunc(signers, c.DS, func(a, b registry.DelegationSigner) bool { return a.SameAs(&b) })
}

// hasKeys reports whether the present DS records are for exactly these keys.
func (c *child) hasKeys(keys Keys) bool {
	named, isComplete := namedKeys(c.DS, keys)
	return isComplete && len(named) == len(keys)
}

// keysOf returns the keys that DS records name, from the CDNSKEY records or else from the zone.
func (w *keyWish) keysOf(signers []registry.DelegationSigner, inZone Keys) (Keys, error) {
	if len(w.cdnskey) > 0 {
		inZone = w.cdnskey
	}
	keys, isComplete := namedKeys(signers, inZone)
	if !isComplete {
		return nil, errors.New("this TLD takes keys, and a CDS record names one that is not in the zone: publish CDNSKEY records too")
	}
	return keys, nil
}

// keyWishAt returns what one server asks for. If the domain has DS records, the CDS and CDNSKEY
// records must be signed by a key that those DS records name (RFC 7344 section 4.1).
func (c *child) keyWishAt(ctx context.Context, at server) (*keyWish, error) {
	z, err := c.signedZone(ctx, at)
	if err != nil {
		return nil, err
	}
	rrtypes := []uint16{dns.TypeCDS, dns.TypeCDNSKEY}
	answers := make([]*dns.Msg, len(rrtypes))
	for i, rrtype := range rrtypes {
		if answers[i], err = c.answer(ctx, at, c.Name, rrtype); err != nil {
			return nil, err
		}
	}
	w := readKeyWish(c.Name, string(c.Name), answers...)
	w.zone = z
	if w.isEmpty() || (len(c.DS) == 0 && w.removesAll()) {
		return w, nil
	}
	signers := c.DS
	problem := "the present DS records do not lead to the zone's keys"
	if len(signers) == 0 { // the signal of RFC 9615 vouches for the records, and their signature only dates them
		if signers, err = w.signers(); err != nil {
			return nil, err
		}
		problem = "the new DS records would break the name"
	}
	keys, err := z.trusted(signers, false)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", problem, err)
	}
	if len(c.DS) > 0 {
		keys, _ = namedKeys(c.DS, keys)
	}
	for i, rrtype := range rrtypes {
		records, signatures := Records(answers[i], string(c.Name), rrtype)
		signedAt, isValid := keys.signedAt(records, signatures, c.now)
		switch {
		case len(records) == 0:
		case !isValid:
			return nil, fmt.Errorf("the %s records have no valid signature by a key that the DS records name", dns.Type(rrtype))
		case w.signedAt.IsZero() || signedAt.Before(w.signedAt):
			w.signedAt = signedAt
		}
	}
	return w, nil
}

// requireSignals requires that the operator of each name server outside the domain vouches for the
// first DS records in a zone that validates (RFC 9615 section 4.2).
func (c *child) requireSignals(ctx context.Context, w *keyWish) error {
	vouched := 0
	for _, host := range c.Servers {
		if host.Name == c.Name || host.Name.IsBelow(c.Name) {
			continue
		}
		signal := "_dsboot." + string(c.Name) + "._signal." + string(host.Name)
		if len(signal) > registry.MaxNameOctets {
			return fmt.Errorf("the name of the signal under %s would be too long (RFC 9615 section 4.4)", host.Name)
		}
		var answers []*dns.Msg
		for _, rrtype := range []uint16{dns.TypeCDS, dns.TypeCDNSKEY} {
			answer, err := c.Resolve(ctx, signal, rrtype)
			switch {
			case err != nil:
				return fmt.Errorf("look up %s: %w", signal, err)
			case answer.Rcode != dns.RcodeSuccess:
				return fmt.Errorf("the DNS operator does not vouch for the records: the answer for %s is %s", signal, rcodeText(answer))
			case !answer.AuthenticatedData:
				return fmt.Errorf("the resolver has not validated %s", signal)
			}
			answers = append(answers, answer)
		}
		if readKeyWish(c.Name, signal, answers...).text() != w.text() {
			return fmt.Errorf("the records at %s differ from those in the zone", signal)
		}
		vouched++
	}
	if vouched == 0 {
		return errors.New("all name servers are inside the domain, so that nobody can vouch for its first DS records (RFC 9615 section 4.4)")
	}
	return nil
}

func (c *child) dsCommand(w *dsWish, node string, digest []byte) *fsmpb.Command {
	follow := &fsmpb.DSFollow{Name: string(c.Name), Digest: digest, Node: node, SignedAtMs: w.signedAt.UnixMilli(), RemoveAll: len(w.ds) == 0}
	for _, key := range w.keys {
		data, _ := base64.StdEncoding.DecodeString(key.PublicKey) // the library has encoded it
		follow.Keys = append(follow.Keys, &fsmpb.PublicKey{Flags: uint32(key.Flags), Protocol: uint32(key.Protocol), Algorithm: uint32(key.Algorithm), Data: data})
	}
	if len(w.keys) == 0 {
		for _, ds := range w.ds {
			follow.Ds = append(follow.Ds,
				&fsmpb.DelegationSigner{KeyTag: uint32(ds.KeyTag), Algorithm: uint32(ds.Algorithm), DigestType: uint32(ds.DigestType), Digest: ds.Digest})
		}
	}
	asked := "to remove all DS records"
	if len(w.ds) > 0 {
		asked = "for the keys " + list(w.ds, func(ds registry.DelegationSigner) string { return strconv.Itoa(int(ds.KeyTag)) })
	}
	return &fsmpb.Command{
		Reason: decisionRecord("CDS or CDNSKEY records ask "+asked, w.signedAt, w.addresses, node), Body: &fsmpb.Command_DsFollow{DsFollow: follow},
	}
}

// decisionRecord returns the reason that the history keeps for an automatic change.
func decisionRecord(what string, signedAt time.Time, addresses int, node string) string {
	return fmt.Sprintf("%s; signed from %s, and the same at %d addresses as seen from node %s", what, signedAt.UTC().Format(time.RFC3339), addresses, node)
}
