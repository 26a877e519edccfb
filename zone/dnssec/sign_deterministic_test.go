package dnssec

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/sha256"
	"encoding/asn1"
	"encoding/base64"
	"encoding/hex"
	"math/big"
	"testing"

	"github.com/miekg/dns"
)

// TestSignatureOfRFC6979 makes the signature of appendix A.2.5 for SHA-256 and "sample", and has a table check it.
func TestSignatureOfRFC6979(t *testing.T) {
	const (
		secret = "c9afa9d845ba75166b5c215767b1d6934e50c3db36e89b127b8a622b120f6721"
		want   = "efd48b2aacb6a8fd1140dd9cd45e81d69d2c877b56aaf991c34d0ea84eaf3716" + "f7cb1c942d657c41d436c7a1b6e29f65f3e900dbb9aff4064dc4ab2f843acda8"
	)
	raw, _ := hex.DecodeString(secret)
	key, err := ecdsa.ParseRawPrivateKey(elliptic.P256(), raw)
	if err != nil {
		t.Fatal(err)
	}
	digest := sha256.Sum256([]byte("sample"))
	der, err := deterministicKey{key}.Sign(rand.Reader, digest[:], crypto.SHA256)
	if err != nil {
		t.Fatal(err)
	}
	var numbers struct{ R, S *big.Int }
	if _, err := asn1.Unmarshal(der, &numbers); err != nil {
		t.Fatal(err)
	}
	signature := append(numbers.R.FillBytes(make([]byte, p256Octets)), numbers.S.FillBytes(make([]byte, p256Octets))...)
	if got := hex.EncodeToString(signature); got != want {
		t.Errorf("the signature is %s, want %s", got, want)
	}
	public, err := key.PublicKey.Bytes()
	if err != nil {
		t.Fatal(err)
	}
	record := &dns.DNSKEY{Algorithm: dns.ECDSAP256SHA256, PublicKey: base64.StdEncoding.EncodeToString(public[1:])}
	table := new(Tables).get(record, tableUses)
	for data, want := range map[string]bool{"sample": true, "test": false} {
		if table.verify([]byte(data), signature) != want {
			t.Errorf("the signature is good for %q: %v", data, !want)
		}
	}
}
