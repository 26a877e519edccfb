package dnswire_test

import (
	"bytes"
	"slices"
	"testing"

	"cadastre/internal/dnswire"
)

// signed returns an A record and its RRSIG, whose times, key tag and signature consist of the byte.
func signed(b byte) []byte {
	return slices.Concat(
		[]byte("\x01a\x00\x00\x01\x00\x01\x00\x00\x00\x3c\x00\x04\xc0\x00\x02\x01"),
		[]byte("\x01a\x00\x00\x2e\x00\x01\x00\x00\x00\x3c\x00\x19\x00\x01\x0d\x01\x00\x00\x00\x3c"), bytes.Repeat([]byte{b}, 10), []byte("\x01a\x00"), bytes.Repeat([]byte{b}, 4),
	)
}

func TestSignatures(t *testing.T) {
	old, signatures := signed(1), dnswire.Signatures(signed(2))
	if !bytes.Equal(signatures, bytes.Repeat([]byte{2}, 14)) {
		t.Errorf("the signatures are %x", signatures)
	}
	if got, fits := dnswire.WithSignatures(old, signatures); !fits || !bytes.Equal(got, signed(2)) || !bytes.Equal(old, signed(1)) {
		t.Errorf("with them the records are %x (%v), and the old ones %x", got, fits, old)
	}
	for name, test := range map[string][2][]byte{
		"too few": {old, signatures[1:]}, "too many": {old, append(signatures, 0)}, "not signed": {old[:17], nil}, "nothing": {nil, signatures}, "cut short": {old[:40], signatures},
	} {
		if _, fits := dnswire.WithSignatures(test[0], test[1]); fits {
			t.Errorf("%s: they fit", name)
		}
	}
}

func FuzzSignatures(f *testing.F) {
	f.Add(signed(1), dnswire.Signatures(signed(2)))
	f.Fuzz(func(t *testing.T, rrs, signatures []byte) {
		if got, fits := dnswire.WithSignatures(rrs, signatures); fits && !bytes.Equal(dnswire.Signatures(got), signatures) {
			t.Errorf("%x has not the signatures %x", got, signatures)
		}
	})
}
