package dnssec

import (
	"crypto/elliptic"
	"crypto/sha256"
	"encoding/base64"
	"math/big"

	"filippo.io/nistec"
	"github.com/miekg/dns"
)

const (
	p256Octets = 32 // of a scalar and of a coordinate
	// tableUses is after how many signatures of a key its table has paid for itself.
	tableUses = 100
	// maxTables bounds the keys with a table, of 790 kB each, and maxCountedKeys those whose signatures are counted.
	maxTables      = 32
	maxCountedKeys = 4096
)

// Tables keeps, from one publication to the next, the multiples of ECDSA P-256 keys that sign much.
// With them a check takes less than half the time of crypto/ecdsa. The zero value is ready. It is
// not for concurrent use.
type Tables struct {
	of   map[string]*multiples // by public key
	uses map[string]int        // of keys without a table
}

// get returns the table for checking further signatures of a valid key, nil if it does not pay.
func (t *Tables) get(record *dns.DNSKEY, signatures int) *multiples {
	if t == nil || record.Algorithm != dns.ECDSAP256SHA256 {
		return nil
	}
	if table := t.of[record.PublicKey]; table != nil {
		return table
	}
	if t.of == nil || len(t.uses) >= maxCountedKeys {
		t.of, t.uses = make(map[string]*multiples), make(map[string]int)
	}
	if t.uses[record.PublicKey] += signatures; t.uses[record.PublicKey] < tableUses {
		return nil
	}
	delete(t.uses, record.PublicKey)
	if len(t.of) == maxTables {
		clear(t.of)
	}
	t.of[record.PublicKey] = newMultiples(record)
	return t.of[record.PublicKey]
}

// multiples holds at [i][d] a public key times the scalar whose octet i is d, and whose other octets are 0.
type multiples [p256Octets][256]nistec.P256Point

// newMultiples takes a key that newVerifier has accepted.
func newMultiples(record *dns.DNSKEY) *multiples {
	key, _ := base64.StdEncoding.DecodeString(record.PublicKey)
	step, _ := nistec.NewP256Point().SetBytes(append([]byte{4}, key...))
	m := new(multiples)
	for i := p256Octets - 1; i >= 0; i-- {
		sum := nistec.NewP256Point()
		for d := range m[i] {
			m[i][d].Set(sum)
			sum.Add(sum, step)
		}
		step = sum
	}
	return m
}

// verify is the key's verifier (FIPS 186-5 section 6.4.2). A signature is r, then s (RFC 6605 section 4).
func (m *multiples) verify(data, signature []byte) bool {
	if len(signature) != 2*p256Octets {
		return false
	}
	order := elliptic.P256().Params().N
	r, s := new(big.Int).SetBytes(signature[:p256Octets]), new(big.Int).SetBytes(signature[p256Octets:])
	if r.Sign() == 0 || s.Sign() == 0 || r.Cmp(order) >= 0 || s.Cmp(order) >= 0 {
		return false
	}
	inverse := new(big.Int).ModInverse(s, order) // the order is prime
	dividedByS := func(n *big.Int) []byte {
		quotient := new(big.Int).Mul(n, inverse)
		return quotient.Mod(quotient, order).FillBytes(make([]byte, p256Octets))
	}
	digest := sha256.Sum256(data)
	sum, err := nistec.NewP256Point().ScalarBaseMult(dividedByS(new(big.Int).SetBytes(digest[:])))
	if err != nil {
		return false
	}
	for i, octet := range dividedByS(r) {
		sum.Add(sum, &m[i][octet])
	}
	encoded, err := sum.BytesX()
	if err != nil { // the sum is the point at infinity
		return false
	}
	x := new(big.Int).SetBytes(encoded)
	return x.Mod(x, order).Cmp(r) == 0
}
