package dnssec

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/sha256"
	"math/big"
	"testing"

	"pgregory.net/rapid"
)

// newP256Pair returns a new key and its verifier with the table made.
func newP256Pair(t testing.TB) (*ecdsa.PrivateKey, *p256Verifier) {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	encoded, err := key.PublicKey.Bytes()
	if err != nil {
		t.Fatal(err)
	}
	v, err := newP256Verifier(encoded[1:])
	if err != nil {
		t.Fatal(err)
	}
	v.build.Do(v.makeTable)
	return key, v
}

// TestP256VerifierAgreesWithTheStandardLibrary compares both on good signatures and on such with one octet changed, and on
// scalars at the ends of their range.
func TestP256VerifierAgreesWithTheStandardLibrary(t *testing.T) {
	order := elliptic.P256().Params().N
	edges := []*big.Int{
		new(big.Int), big.NewInt(1), big.NewInt(2), new(big.Int).Sub(order, big.NewInt(1)), order, new(big.Int).Add(order, big.NewInt(1)),
		new(big.Int).Sub(new(big.Int).Lsh(big.NewInt(1), 256), big.NewInt(1)),
	}
	for range 8 {
		key, v := newP256Pair(t)
		good, bad := 0, 0
		rapid.Check(t, func(t *rapid.T) {
			data := rapid.SliceOfN(rapid.Byte(), 0, 64).Draw(t, "data")
			digest := sha256.Sum256(data)
			r, s, err := ecdsa.Sign(rand.Reader, key, digest[:])
			if err != nil {
				t.Fatal(err)
			}
			signature := append(r.FillBytes(make([]byte, 32)), s.FillBytes(make([]byte, 32))...)
			switch rapid.IntRange(0, 4).Draw(t, "kind") {
			case 0:
				signature[rapid.IntRange(0, 63).Draw(t, "at")] ^= byte(rapid.IntRange(1, 255).Draw(t, "with"))
			case 1:
				rapid.SampledFrom(edges).Draw(t, "r").FillBytes(signature[:32])
			case 2:
				rapid.SampledFrom(edges).Draw(t, "s").FillBytes(signature[32:])
			}
			r, s = new(big.Int).SetBytes(signature[:32]), new(big.Int).SetBytes(signature[32:])
			want := ecdsa.Verify(&key.PublicKey, digest[:], r, s)
			if got := v.verifyByTable(digest[:], r, s); got != want {
				t.Fatalf("signature %x of %x: %v, want %v", signature, data, got, want)
			}
			if want {
				good++
			} else {
				bad++
			}
		})
		if good == 0 || bad == 0 {
			t.Errorf("%d good signatures and %d bad ones: both must come", good, bad)
		}
	}
}

// TestP256VerifierFindsInfinity: the equation's sum is the point at infinity where r = -digest/key; the standard library
// refuses that too.
func TestP256VerifierFindsInfinity(t *testing.T) {
	key, v := newP256Pair(t)
	secret, err := key.Bytes()
	if err != nil {
		t.Fatal(err)
	}
	order := elliptic.P256().Params().N
	digest := sha256.Sum256([]byte("data"))
	r := new(big.Int).ModInverse(new(big.Int).SetBytes(secret), order)
	r.Mod(r.Mul(r, new(big.Int).SetBytes(digest[:])), order).Sub(order, r)
	if s := big.NewInt(7); v.verifyByTable(digest[:], r, s) || ecdsa.Verify(&key.PublicKey, digest[:], r, s) {
		t.Error("a signature is taken whose sum is infinity")
	}
}

func BenchmarkP256Verifier(b *testing.B) {
	key, v := newP256Pair(b)
	digest := sha256.Sum256(nil)
	r, s, err := ecdsa.Sign(rand.Reader, key, digest[:])
	if err != nil {
		b.Fatal(err)
	}
	signature := append(r.FillBytes(make([]byte, 32)), s.FillBytes(make([]byte, 32))...)
	for b.Loop() {
		if !v.verify(nil, signature) {
			b.Fatal("a good signature is refused")
		}
	}
}
