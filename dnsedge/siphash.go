package dnsedge

import (
	"encoding/binary"
	"math/bits"
)

// sipHash is SipHash-2-4 with a result of 64 bits, as RFC 9018 section 4.4 asks for server cookies.
func sipHash(key *[16]byte, data []byte) uint64 {
	k0, k1 := binary.LittleEndian.Uint64(key[:]), binary.LittleEndian.Uint64(key[8:])
	a, b, c, d := k0^0x736f6d6570736575, k1^0x646f72616e646f6d, k0^0x6c7967656e657261, k1^0x7465646279746573
	last := uint64(len(data)) << 56
	for ; len(data) >= 8; data = data[8:] {
		m := binary.LittleEndian.Uint64(data)
		a, b, c, d = sipRounds(a, b, c, d^m)
		a ^= m
	}
	for i, octet := range data {
		last |= uint64(octet) << (8 * i)
	}
	a, b, c, d = sipRounds(a, b, c, d^last)
	a, b, c, d = sipRounds(sipRounds(a^last, b, c^0xff, d))
	return a ^ b ^ c ^ d
}

// sipRounds makes two rounds. The state is passed by value so that it stays in registers.
func sipRounds(a, b, c, d uint64) (_, _, _, _ uint64) {
	for range 2 {
		a += b
		b = bits.RotateLeft64(b, 13) ^ a
		c += d
		d = bits.RotateLeft64(d, 16) ^ c
		a = bits.RotateLeft64(a, 32) + d
		d = bits.RotateLeft64(d, 21) ^ a
		c += b
		b = bits.RotateLeft64(b, 17) ^ c
		c = bits.RotateLeft64(c, 32)
	}
	return a, b, c, d
}
