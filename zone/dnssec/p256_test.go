package dnssec

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/sha256"
	"math/big"
	"testing"

	"github.com/miekg/dns"
	"pgregory.net/rapid"
)

// newP256Batch returns a new key and a batch with its tables.
func newP256Batch(t testing.TB, tables *Tables) (*ecdsa.PrivateKey, *p256Batch) {
	t.Helper()
	key, err := Generate("example", FlagsZoneKey, dns.ECDSAP256SHA256, 1)
	if err != nil {
		t.Fatal(err)
	}
	private, ok := key.Signer.(*ecdsa.PrivateKey)
	if !ok {
		t.Fatalf("the key is a %T", key.Signer)
	}
	return private, &p256Batch{p256Tables: tables.get(key.Record, tableUses)}
}

func signP256(key *ecdsa.PrivateKey, data []byte) []byte {
	digest := sha256.Sum256(data)
	r, s, err := ecdsa.Sign(rand.Reader, key, digest[:])
	if err != nil {
		panic(err)
	}
	return append(r.FillBytes(make([]byte, 32)), s.FillBytes(make([]byte, 32))...)
}

// TestFieldAgreesWithBigNumbers draws words that provoke carries.
func TestFieldAgreesWithBigNumbers(t *testing.T) {
	prime := elliptic.P256().Params().P
	word := rapid.OneOf(rapid.Uint64(), rapid.SampledFrom([]uint64{0, 1, prime0, prime0 - 1, prime1, prime3, prime3 - 1, 1 << 63}))
	draw := func(t *rapid.T) (*big.Int, element) {
		x := new(big.Int)
		for range 4 {
			x.Lsh(x, 64).Add(x, new(big.Int).SetUint64(word.Draw(t, "word")))
		}
		return x, wordsOf(x.Mod(x, prime))
	}
	unscale := new(big.Int).ModInverse(new(big.Int).Lsh(big.NewInt(1), 256), prime)
	rapid.Check(t, func(t *rapid.T) {
		for range 50 {
			x, a := draw(t)
			y, b := draw(t)
			var product, difference element
			product.mul(&a, &b)
			difference.sub(&a, &b)
			want := new(big.Int).Mul(x, y)
			if product != wordsOf(want.Mod(want.Mul(want, unscale), prime)) {
				t.Fatalf("%x times %x is %x", x, y, product)
			}
			if difference != wordsOf(want.Mod(want.Sub(x, y), prime)) {
				t.Fatalf("%x minus %x is %x", x, y, difference)
			}
			if e := elementOf(x); e.number().Cmp(x) != 0 {
				t.Fatalf("%x comes back as %x", x, e.number())
			}
		}
	})
}

// TestP256BatchAgreesWithTheStandardLibrary compares both on good signatures, on such with one byte changed, and on
// scalars at the ends of their range, each among good ones.
func TestP256BatchAgreesWithTheStandardLibrary(t *testing.T) {
	order := elliptic.P256().Params().N
	edges := []*big.Int{
		new(big.Int), big.NewInt(1), big.NewInt(2), new(big.Int).Sub(order, big.NewInt(1)), order, new(big.Int).Add(order, big.NewInt(1)),
		new(big.Int).Sub(new(big.Int).Lsh(big.NewInt(1), 256), big.NewInt(1)),
	}
	var tables Tables
	good, bad := 0, 0
	for range 8 {
		key, batch := newP256Batch(t, &tables)
		other := signP256(key, nil)
		rapid.Check(t, func(t *rapid.T) {
			data := rapid.SliceOfN(rapid.Byte(), 0, 64).Draw(t, "data")
			signature := signP256(key, data)
			switch rapid.IntRange(0, 4).Draw(t, "kind") {
			case 0:
				signature[rapid.IntRange(0, 63).Draw(t, "at")] ^= byte(rapid.IntRange(1, 255).Draw(t, "with"))
			case 1:
				rapid.SampledFrom(edges).Draw(t, "r").FillBytes(signature[:32])
			case 2:
				rapid.SampledFrom(edges).Draw(t, "s").FillBytes(signature[32:])
			}
			digest := sha256.Sum256(data)
			want := ecdsa.Verify(&key.PublicKey, digest[:], new(big.Int).SetBytes(signature[:32]), new(big.Int).SetBytes(signature[32:]))
			for range rapid.IntRange(0, 2).Draw(t, "before") {
				batch.add(nil, other)
			}
			batch.add(data, signature)
			for range rapid.IntRange(0, 2).Draw(t, "after") {
				batch.add(nil, other)
			}
			if got := batch.areGood(); got != want {
				t.Fatalf("signature %x of %x: %v, want %v", signature, data, got, want)
			}
			if want {
				good++
			} else {
				bad++
			}
		})
	}
	if good == 0 || bad == 0 {
		t.Errorf("%d good signatures and %d bad ones: both must come", good, bad)
	}
}

// TestP256BatchFindsInfinity: the equation's sum is the point at infinity where r = -digest/key; the standard library
// refuses that too.
func TestP256BatchFindsInfinity(t *testing.T) {
	key, batch := newP256Batch(t, &Tables{})
	secret, err := key.Bytes()
	if err != nil {
		t.Fatal(err)
	}
	order := elliptic.P256().Params().N
	digest := sha256.Sum256([]byte("data"))
	r, s := new(big.Int).ModInverse(new(big.Int).SetBytes(secret), order), big.NewInt(7)
	r.Mod(r.Mul(r, new(big.Int).SetBytes(digest[:])), order).Sub(order, r)
	batch.add([]byte("data"), append(r.FillBytes(make([]byte, 32)), s.FillBytes(make([]byte, 32))...))
	if batch.areGood() || ecdsa.Verify(&key.PublicKey, digest[:], r, s) {
		t.Error("a signature is taken whose sum is infinity")
	}
}

func TestTablesAreBounded(t *testing.T) {
	var tables Tables
	for range maxTables + 1 {
		key, batch := newP256Batch(t, &tables)
		if batch.add(nil, signP256(key, nil)); !batch.areGood() || len(tables.of) > maxTables {
			t.Fatalf("a good signature is refused, or %d tables are too many", len(tables.of))
		}
	}
}

// BenchmarkP256Batch gives the time of one signature.
func BenchmarkP256Batch(b *testing.B) {
	key, batch := newP256Batch(b, &Tables{})
	var signatures [256][]byte
	for i := range signatures {
		signatures[i] = signP256(key, nil)
	}
	for i := 0; b.Loop(); i++ {
		if batch.add(nil, signatures[i%len(signatures)]); i%ownersPerBatch == 0 && !batch.areGood() {
			b.Fatal("a good signature is refused")
		}
	}
}
