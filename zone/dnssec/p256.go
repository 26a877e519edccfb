package dnssec

import (
	"crypto/elliptic"
	"crypto/sha256"
	"encoding/base64"
	"math/big"
	"slices"

	"github.com/miekg/dns"
)

const (
	p256Octets = 32 // of a scalar and of a coordinate
	// A scalar is written with p256Digits digits of digitBits bits, from -maxDigit to maxDigit.
	digitBits  = 10
	maxDigit   = 1 << (digitBits - 1)
	p256Digits = 8*p256Octets/digitBits + 1
	// tableUses is after how many signatures of a key its table has paid for itself.
	tableUses = 100
	// maxTables bounds the keys with a table, of 850 kB each, and maxCountedKeys those whose signatures are counted.
	maxTables      = 32
	maxCountedKeys = 4096
)

// multiples holds at [i][d-1] a point times d·2^(i·digitBits).
type multiples [p256Digits][maxDigit]point

func newMultiples(x, y *big.Int) *multiples {
	m, power := new(multiples), point{x: elementOf(x), y: elementOf(y)}
	for i := range m {
		for d := 1; d <= maxDigit; d *= 2 {
			m[i][d-1] = power
			power.double()
		}
	}
	additions := make([]addition, 0, p256Digits*maxDigit/2)
	for have := 2; have < maxDigit; have *= 2 {
		additions = additions[:0]
		for i := range m {
			for d := 1; d < have; d++ {
				m[i][have+d-1] = m[i][d-1]
				additions = append(additions, addition{to: &m[i][have+d-1], what: &m[i][have-1]})
			}
		}
		addAll(additions) // small multiples of a point are neither equal nor opposite
	}
	return m
}

// appendTerms appends points whose sum is the scalar times the table's point.
func (m *multiples) appendTerms(terms []point, scalar *big.Int) []point {
	words, carry := wordsOf(scalar), 0
	for i := range m {
		word, shift := i*digitBits/64, i*digitBits%64
		window := words[word] >> shift
		if word+1 < len(words) {
			window |= words[word+1] << (64 - shift)
		}
		digit := int(window%(1<<digitBits)) + carry
		if carry = 0; digit > maxDigit {
			digit, carry = digit-1<<digitBits, 1
		}
		if digit > 0 {
			terms = append(terms, m[i][digit-1])
		} else if digit < 0 {
			terms = append(terms, m[i][-digit-1])
			y := &terms[len(terms)-1].y
			y.sub(&element{}, y)
		}
	}
	return terms
}

// Tables keeps, from one publication to the next, what makes the check of many signatures of an
// ECDSA P-256 key fast. The zero value is ready. It is not for concurrent use.
type Tables struct {
	base *multiples
	of   map[string]*multiples // by public key
	uses map[string]int        // of keys without a table
}

// get returns the tables for checking further signatures of a valid key, nil if they do not pay.
func (t *Tables) get(record *dns.DNSKEY, signatures int) *p256Tables {
	if t == nil || record.Algorithm != dns.ECDSAP256SHA256 {
		return nil
	}
	if t.of[record.PublicKey] == nil {
		if t.of == nil || len(t.uses) >= maxCountedKeys {
			t.of, t.uses = make(map[string]*multiples), make(map[string]int)
		}
		if t.uses[record.PublicKey] += signatures; t.uses[record.PublicKey] < tableUses {
			return nil
		}
		t.add(record.PublicKey)
	}
	return &p256Tables{base: t.base, key: t.of[record.PublicKey]}
}

func (t *Tables) add(publicKey string) {
	if curve := elliptic.P256().Params(); t.base == nil {
		t.base = newMultiples(curve.Gx, curve.Gy)
	}
	if len(t.of) == maxTables {
		clear(t.of)
	}
	key, _ := base64.StdEncoding.DecodeString(publicKey) // it is valid
	t.of[publicKey] = newMultiples(new(big.Int).SetBytes(key[:p256Octets]), new(big.Int).SetBytes(key[p256Octets:]))
	delete(t.uses, publicKey)
}

// p256Tables are the multiples of the curve's base point and of one key.
type p256Tables struct{ base, key *multiples }

// p256Batch checks many signatures of one key together (FIPS 186-5 section 6.4.2). Each has its own
// equation computed in full; they share only the inversions.
type p256Batch struct {
	*p256Tables
	claims []p256Claim
	// terms and additions are kept for their memory.
	terms     []point
	additions []addition
}

// p256Claim is a signature that is yet to be checked.
type p256Claim struct {
	digest    [sha256.Size]byte
	signature []byte
	// Set by areGood: the product of s of all earlier claims, and the points that are left to be added.
	r, s, before big.Int
	terms        []point
}

// add is a verifier that puts the check off until areGood. It takes signatures of RFC 6605 section 4: r, then s.
func (b *p256Batch) add(data, signature []byte) bool {
	if len(signature) != 2*p256Octets {
		return false
	}
	b.claims = slices.Grow(b.claims, 1)[:len(b.claims)+1] // with the memory of an earlier claim's numbers
	c := &b.claims[len(b.claims)-1]
	c.digest, c.signature = sha256.Sum256(data), signature
	return true
}

// areGood reports whether all signatures since the last call are known to be good. It does not
// handle the rare cases of the curve's arithmetic, so after false each must be checked by itself.
func (b *p256Batch) areGood() bool {
	claims := b.claims
	b.claims = b.claims[:0]
	if len(claims) == 0 {
		return true
	}
	if !b.findTerms(claims) || !b.sumTerms(claims) {
		return false
	}
	for i := range claims {
		if claims[i].terms[0].x != elementOf(&claims[i].r) {
			return false
		}
	}
	return true
}

// findTerms gives each claim the points that add up to digest/s times the base point plus r/s times the key.
func (b *p256Batch) findTerms(claims []p256Claim) bool {
	order := elliptic.P256().Params().N
	var wide, quotient, inverse, scalar big.Int
	mul := func(z, x, y *big.Int) *big.Int {
		quotient.QuoRem(wide.Mul(x, y), order, z)
		return z
	}
	product := big.NewInt(1)
	for i := range claims {
		c := &claims[i]
		c.r.SetBytes(c.signature[:p256Octets])
		c.s.SetBytes(c.signature[p256Octets:])
		if c.r.Sign() == 0 || c.s.Sign() == 0 || c.r.Cmp(order) >= 0 || c.s.Cmp(order) >= 0 {
			return false
		}
		c.before.Set(product)
		mul(product, product, &c.s)
	}
	product.ModInverse(product, order) // the order is prime
	b.terms = slices.Grow(b.terms[:0], 2*p256Digits*len(claims))
	for i := len(claims) - 1; i >= 0; i-- {
		c, first := &claims[i], len(b.terms)
		mul(&inverse, product, &c.before)
		mul(product, product, &c.s)
		b.terms = b.base.appendTerms(b.terms, mul(&scalar, scalar.SetBytes(c.digest[:]), &inverse))
		b.terms = b.key.appendTerms(b.terms, mul(&scalar, &c.r, &inverse))
		c.terms = b.terms[first:]
	}
	return true
}

// sumTerms halves the terms of all claims until each has one.
func (b *p256Batch) sumTerms(claims []p256Claim) bool {
	for {
		b.additions = b.additions[:0]
		for i := range claims {
			terms := claims[i].terms
			for j := range len(terms) / 2 {
				b.additions = append(b.additions, addition{to: &terms[j], what: &terms[len(terms)-1-j]})
			}
			claims[i].terms = terms[:(len(terms)+1)/2]
		}
		if len(b.additions) == 0 {
			return true
		}
		if !addAll(b.additions) {
			return false
		}
	}
}
