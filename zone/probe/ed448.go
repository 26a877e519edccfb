package probe

import (
	"crypto"
	"encoding/base64"
	"encoding/binary"
	"io"
	"strings"

	"github.com/cloudflare/circl/sign/ed448" //nolint:staticcheck // deprecated for new systems, but registered domains are signed with it
	"github.com/miekg/dns"
)

// The offsets of two fields in the data of an RRSIG record (RFC 4034 section 3.1).
const (
	rrsigAlgorithmAt = 2
	rrsigKeyTagAt    = 16
)

// verifySignature is like sig.Verify, but also supports Ed448 (RFC 8080), which the DNS library
// lacks. It returns dns.ErrAlg for any other algorithm that the library lacks, and for an RSA key
// that the library cannot use.
func verifySignature(sig *dns.RRSIG, key *dns.DNSKEY, records []dns.RR) error {
	if isUnsupportedRSA(key) {
		return dns.ErrAlg
	}
	if sig.Algorithm != dns.ED448 {
		return sig.Verify(key, records)
	}
	if key.Protocol != 3 || !strings.EqualFold(sig.SignerName, key.Hdr.Name) {
		return dns.ErrKey
	}
	// The library puts records into canonical form only in order to sign them. For Ed25519 it hands
	// all of that data to the signer, so a pretended Ed25519 signing captures it. The library does
	// not accept a key tag of zero. The real algorithm and key tag are put back afterwards.
	var signed signedData
	standIn := *sig
	standIn.Algorithm = dns.ED25519
	standIn.KeyTag = 1
	originals := make([]dns.RR, len(records))
	for i, rr := range records {
		originals[i] = dns.Copy(rr)
		originals[i].Header().Ttl = sig.OrigTtl
	}
	if err := standIn.Sign(&signed, originals); err != nil {
		return err
	}
	signed[rrsigAlgorithmAt] = dns.ED448
	binary.BigEndian.PutUint16(signed[rrsigKeyTagAt:], sig.KeyTag)
	public, _ := base64.StdEncoding.DecodeString(key.PublicKey) // the library has encoded both
	signature, _ := base64.StdEncoding.DecodeString(sig.Signature)
	if !ed448.Verify(public, signed, signature, "") {
		return dns.ErrSig
	}
	return nil
}

// signedData is a crypto.Signer that only keeps what it is asked to sign.
type signedData []byte

func (*signedData) Public() crypto.PublicKey { return nil }

func (d *signedData) Sign(_ io.Reader, data []byte, _ crypto.SignerOpts) ([]byte, error) {
	*d = data
	return nil, nil
}
