package dnssec

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/sha256"
	"fmt"
	"math/big"
	"sync"
	"sync/atomic"

	"filippo.io/nistec"
)

const (
	p256Octets = 32 // of a scalar and of a coordinate
	// p256Digits are those of a scalar, half an octet each.
	p256Digits, p256DigitValues = 2 * p256Octets, 16
	// tableUses is after how many signatures a table of the key's multiples has paid for itself.
	tableUses = 10
)

// p256Verifier checks signatures of one ECDSA P-256 key (FIPS 186-5 section 6.4.2). A publication has hundreds of one
// key: with a table of the key's multiples each takes less than half the time that the standard library needs, which
// begins anew each time. Nothing here is secret, so that the time may depend on the numbers.
type p256Verifier struct {
	public *ecdsa.PublicKey
	uses   atomic.Int64
	build  sync.Once
	// table holds at [i][d-1] the key times d·16^i.
	table [p256Digits][p256DigitValues - 1]*nistec.P256Point
}

func newP256Verifier(key []byte) (*p256Verifier, error) {
	public, err := ecdsa.ParseUncompressedPublicKey(elliptic.P256(), append([]byte{4}, key...))
	if err != nil {
		return nil, fmt.Errorf("ECDSA P-256: %w", err)
	}
	return &p256Verifier{public: public}, nil
}

// verify takes signatures of RFC 6605 section 4: r, then s.
func (v *p256Verifier) verify(data, signature []byte) bool {
	if len(signature) != 2*p256Octets {
		return false
	}
	digest := sha256.Sum256(data)
	r, s := new(big.Int).SetBytes(signature[:p256Octets]), new(big.Int).SetBytes(signature[p256Octets:])
	if v.uses.Add(1) <= tableUses {
		return ecdsa.Verify(v.public, digest[:], r, s)
	}
	v.build.Do(v.makeTable)
	return v.verifyByTable(digest[:], r, s)
}

func (v *p256Verifier) makeTable() {
	encoded, err := v.public.Bytes()
	if err != nil {
		return // newP256Verifier has let only valid keys through; without a table everything is refused
	}
	power, err := nistec.NewP256Point().SetBytes(encoded)
	if err != nil {
		return
	}
	for i := range v.table {
		multiple := power
		for d := range v.table[i] {
			v.table[i][d] = multiple
			multiple = nistec.NewP256Point().Add(multiple, power)
		}
		power = multiple
	}
}

func (v *p256Verifier) verifyByTable(digest []byte, r, s *big.Int) bool {
	order := elliptic.P256().Params().N
	if v.table[0][0] == nil || r.Sign() <= 0 || s.Sign() <= 0 || r.Cmp(order) >= 0 || s.Cmp(order) >= 0 {
		return false
	}
	inverse := new(big.Int).ModInverse(s, order)
	times := func(x *big.Int) []byte {
		product := new(big.Int).Mul(x, inverse)
		return product.Mod(product, order).FillBytes(make([]byte, p256Octets))
	}
	sum, err := nistec.NewP256Point().ScalarBaseMult(times(new(big.Int).SetBytes(digest)))
	if err != nil {
		return false
	}
	for i, octet := range times(r) {
		high := p256Digits - 1 - 2*i
		for digit, value := range [2]byte{octet >> 4, octet & (p256DigitValues - 1)} {
			if value > 0 {
				sum.Add(sum, v.table[high-digit][value-1])
			}
		}
	}
	x, err := sum.BytesX()
	if err != nil { // the sum is infinity
		return false
	}
	found := new(big.Int).SetBytes(x)
	return bytes.Equal(found.Mod(found, order).Bytes(), r.Bytes())
}
