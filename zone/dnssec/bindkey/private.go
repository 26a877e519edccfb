package bindkey

import (
	"bytes"
	"crypto"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rsa"
	"crypto/x509"
	"encoding/base64"
	"errors"
	"fmt"
	"math/big"
	"strings"
	"time"

	"github.com/miekg/dns"

	"cadastre/zone/dnssec"
)

const (
	timeLayout = "20060102150405"
	// minRSABits is the least that crypto/rsa signs with.
	minRSABits = 1024
	p256Size   = 32
)

// fields are the lines "Name: value" of a .private or .state file, by their names in lower case.
type fields map[string]string

func parseFields(text string) fields {
	f := fields{}
	for line := range strings.Lines(text) {
		if name, value, found := strings.Cut(line, ":"); found {
			f[strings.ToLower(strings.TrimSpace(name))] = strings.TrimSpace(value)
		}
	}
	return f
}

// use reports whether a key is published and whether it signs at the time now, according to the
// times in its .private file. A key without any times is published and signs.
func (f fields) use(now time.Time) (isPublished, signs bool, err error) {
	passed := map[string]bool{}
	for _, name := range []string{"created", "publish", "activate", "inactive", "delete"} {
		if f[name] == "" {
			continue
		}
		at, err := time.Parse(timeLayout, f[name])
		if err != nil {
			return false, false, fmt.Errorf("the line %q has no time such as 20270301120000", name)
		}
		passed[name] = !at.After(now)
	}
	isActivated := passed["activate"] || len(passed) == 0
	return (isActivated || passed["publish"]) && !passed["delete"], isActivated && !passed["inactive"], nil
}

// managedUse is like use, but goes by the states in a .state file.
func (f fields) managedUse() (isPublished, signs bool) {
	isOut := func(name string) bool { return f[name] == "rumoured" || f[name] == "omnipresent" }
	return isOut("dnskeystate"), isOut("zrrsigstate") || isOut("krrsigstate")
}

// bytes decodes a field that is in base 64. It returns nil if the field is missing, damaged or too
// long.
func (f fields) bytes(name string) []byte {
	value, err := base64.StdEncoding.DecodeString(f[name])
	if err != nil || len(value) > maxPublicBytes {
		return nil
	}
	return value
}

func (f fields) number(name string) *big.Int { return new(big.Int).SetBytes(f.bytes(name)) }

// privateKey returns the private key of k in PKCS #8.
func (f fields) privateKey(k *Key) ([]byte, error) {
	if !strings.HasPrefix(f["private-key-format"], "v1.") {
		return nil, errors.New(`it is not a private key of BIND, which begins with "Private-key-format: v1."`)
	}
	if f["label"] != "" {
		return nil, errors.New(`the key is in a token, which it cannot leave: see docs/migration/keys.md`)
	}
	signer := f.signer(k.Algorithm)
	if signer == nil {
		return nil, fmt.Errorf("it holds no usable private key of algorithm %d (RSA: 1024 to 4096 bits, an exponent below 2^31)", k.Algorithm)
	}
	if public, err := dnssec.PublicKey(signer.Public()); err != nil || !bytes.Equal(public, k.Public) {
		return nil, errors.New("it is not the private half of the .key file beside it")
	}
	return x509.MarshalPKCS8PrivateKey(signer)
}

// signer returns the private key that the fields hold, or nil if they are no key of the algorithm.
// The public half is computed, and not taken from the DNSKEY record as the reader of package dns
// does, so that files that do not belong together are detected.
func (f fields) signer(algorithm uint8) crypto.Signer {
	secret := f.bytes("privatekey")
	switch {
	case algorithm == dns.ED25519 && len(secret) == ed25519.SeedSize:
		return ed25519.NewKeyFromSeed(secret)
	case algorithm == dns.ECDSAP256SHA256 && len(secret) <= p256Size: // BIND leaves out leading zeros
		if key, err := ecdsa.ParseRawPrivateKey(elliptic.P256(), f.number("privatekey").FillBytes(make([]byte, p256Size))); err == nil {
			return key
		}
	case algorithm == dns.RSASHA256:
		key := &rsa.PrivateKey{
			PublicKey: rsa.PublicKey{N: f.number("modulus"), E: int(f.number("publicexponent").Int64())},
			D:         f.number("privateexponent"), Primes: []*big.Int{f.number("prime1"), f.number("prime2")},
		}
		if key.N.BitLen() >= minRSABits && key.Validate() == nil {
			return key
		}
	}
	return nil
}
