package dnssec

import (
	"crypto/elliptic"
	"encoding/binary"
	"math/big"
	"math/bits"
)

// This arithmetic is for checking signatures, where nothing is secret. Its running time depends on
// the numbers, so it must never be used with a private key.

// The words of P-256's prime, lowest first; the third is zero.
const (
	prime0 = 0xffffffffffffffff
	prime1 = 0x00000000ffffffff
	prime3 = 0xffffffff00000001
)

// element is a number x below the prime in Montgomery's form: x·2^256 modulo the prime, lowest word first.
type element [4]uint64

// wordsOf splits a number below 2^256 into four words, lowest first.
func wordsOf(x *big.Int) [4]uint64 {
	var b [p256Octets]byte
	x.FillBytes(b[:])
	return [4]uint64{binary.BigEndian.Uint64(b[24:]), binary.BigEndian.Uint64(b[16:]), binary.BigEndian.Uint64(b[8:]), binary.BigEndian.Uint64(b[:])}
}

// elementOf converts a number below the prime.
func elementOf(x *big.Int) element {
	e := element(wordsOf(x))
	e.mul(&e, &element{3, 0xfffffffbffffffff, 0xfffffffffffffffe, 0x00000004fffffffd}) // 2^512 modulo the prime
	return e
}

// number is the reverse of elementOf.
func (z *element) number() *big.Int {
	var plain element
	plain.mul(z, &element{1})
	var b [p256Octets]byte
	for i, word := range plain {
		binary.BigEndian.PutUint64(b[24-8*i:], word)
	}
	return new(big.Int).SetBytes(b[:])
}

// mul sets z to x·y.
func (z *element) mul(x, y *element) {
	var t0, t1, t2, t3, t4, c uint64
	for i := range y {
		h0, l0 := bits.Mul64(x[0], y[i])
		h1, l1 := bits.Mul64(x[1], y[i])
		h2, l2 := bits.Mul64(x[2], y[i])
		h3, l3 := bits.Mul64(x[3], y[i])
		l1, c = bits.Add64(l1, h0, 0)
		l2, c = bits.Add64(l2, h1, c)
		l3, c = bits.Add64(l3, h2, c)
		h3, _ = bits.Add64(h3, 0, c)
		l0, c = bits.Add64(l0, t0, 0)
		l1, c = bits.Add64(l1, t1, c)
		l2, c = bits.Add64(l2, t2, c)
		l3, c = bits.Add64(l3, t3, c)
		h3, c = bits.Add64(h3, t4, c)
		t4 = c
		// Adding l0 times the prime clears the lowest word, which is dropped.
		high, low := bits.Mul64(l0, prime3)
		up := l0 << 32
		down := l0 >> 32
		t0, c = bits.Add64(l1, up, 0)
		t1, c = bits.Add64(l2, down, c)
		t2, c = bits.Add64(l3, low, c)
		t3, c = bits.Add64(h3, high, c)
		t4, _ = bits.Add64(t4, 0, c)
	}
	s0, c := bits.Sub64(t0, prime0, 0)
	s1, c := bits.Sub64(t1, prime1, c)
	s2, c := bits.Sub64(t2, 0, c)
	s3, c := bits.Sub64(t3, prime3, c)
	_, c = bits.Sub64(t4, 0, c)
	keep := -c // all ones if t is below the prime
	z[0] = s0 ^ (s0^t0)&keep
	z[1] = s1 ^ (s1^t1)&keep
	z[2] = s2 ^ (s2^t2)&keep
	z[3] = s3 ^ (s3^t3)&keep
}

// sub sets z to x-y.
func (z *element) sub(x, y *element) {
	t0, c := bits.Sub64(x[0], y[0], 0)
	t1, c := bits.Sub64(x[1], y[1], c)
	t2, c := bits.Sub64(x[2], y[2], c)
	t3, c := bits.Sub64(x[3], y[3], c)
	p0 := -c // all ones if the prime is to be added
	p1 := p0 & prime1
	p3 := p0 & prime3
	t0, c = bits.Add64(t0, p0, 0)
	t1, c = bits.Add64(t1, p1, c)
	t2, c = bits.Add64(t2, 0, c)
	t3, _ = bits.Add64(t3, p3, c)
	z[0] = t0
	z[1] = t1
	z[2] = t2
	z[3] = t3
}

// invert sets z to 1/z and reports whether there is such a number, which zero lacks.
func (z *element) invert() bool {
	inverse := new(big.Int).ModInverse(z.number(), elliptic.P256().Params().P)
	if inverse == nil {
		return false
	}
	*z = elementOf(inverse)
	return true
}

// point is a point of the curve other than infinity.
type point struct{ x, y element }

// addAlong sets p to p+q, given the slope of the line through both (SEC 1 section 2.2.1).
func (p *point) addAlong(slope *element, q *point) {
	var x, y element
	x.mul(slope, slope)
	x.sub(&x, &p.x)
	x.sub(&x, &q.x)
	y.sub(&p.x, &x)
	y.mul(&y, slope)
	p.y.sub(&y, &p.y)
	p.x = x
}

// double sets p to p+p.
func (p *point) double() {
	one := elementOf(big.NewInt(1))
	two := elementOf(big.NewInt(2))
	three := elementOf(big.NewInt(3))
	var slope, divisor element // 3(x²-1) and 2y
	slope.mul(&p.x, &p.x)
	slope.sub(&slope, &one)
	slope.mul(&slope, &three)
	divisor.mul(&p.y, &two)
	divisor.invert() // the order of the curve is odd, so y is never zero
	slope.mul(&slope, &divisor)
	p.addAlong(&slope, p)
}

// addition is one addition for addAll: the point what is added to the point to.
type addition struct {
	to, what *point
	// divisor is the divisor of the slope, and before is the product of the divisors of all earlier
	// additions.
	divisor, before element
}

// addAll does additions that do not depend on each other, with a single inversion for all of them.
// If the two points of any addition are equal or opposite, it does no addition and returns false.
func addAll(additions []addition) bool {
	product := elementOf(big.NewInt(1))
	for i := range additions {
		a := &additions[i]
		a.divisor.sub(&a.what.x, &a.to.x)
		a.before = product
		product.mul(&product, &a.divisor)
	}
	if !product.invert() {
		return false
	}
	for i := len(additions) - 1; i >= 0; i-- {
		a := &additions[i]
		var slope, rise element
		slope.mul(&product, &a.before)
		product.mul(&product, &a.divisor)
		rise.sub(&a.what.y, &a.to.y)
		slope.mul(&slope, &rise)
		a.to.addAlong(&slope, a.what)
	}
	return true
}
