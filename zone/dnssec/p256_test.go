package dnssec

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"math/big"
	"testing"

	"github.com/miekg/dns"
	"pgregory.net/rapid"
)

// p256Key is a key with both of its verifiers.
type p256Key struct {
	private         *ecdsa.PrivateKey
	table, standard verifier
}

func newP256Key(t testing.TB, tables *Tables, secret *big.Int) p256Key {
	t.Helper()
	private, err := ecdsa.ParseRawPrivateKey(elliptic.P256(), secret.FillBytes(make([]byte, p256Octets)))
	if err != nil {
		t.Fatal(err)
	}
	public, err := private.PublicKey.Bytes()
	if err != nil {
		t.Fatal(err)
	}
	record := &dns.DNSKEY{Algorithm: dns.ECDSAP256SHA256, PublicKey: base64.StdEncoding.EncodeToString(public[1:])}
	standard, err := newVerifier(record)
	if err != nil {
		t.Fatal(err)
	}
	return p256Key{private: private, table: tables.get(record, tableUses).verify, standard: standard}
}

func (k p256Key) sign(data []byte) []byte {
	digest := sha256.Sum256(data)
	r, s, err := ecdsa.Sign(rand.Reader, k.private, digest[:])
	if err != nil {
		panic(err)
	}
	return joinP256(r, s)
}

func joinP256(r, s *big.Int) []byte {
	return append(r.FillBytes(make([]byte, p256Octets)), s.FillBytes(make([]byte, p256Octets))...)
}

// TestTablesAgreeWithTheStandardLibrary compares both on good signatures, on such with one byte changed or missing, and on
// scalars at the ends of their range. The keys include the base point and its opposite, with which equal points meet.
func TestTablesAgreeWithTheStandardLibrary(t *testing.T) {
	order, one := elliptic.P256().Params().N, big.NewInt(1)
	last := new(big.Int).Sub(order, one)
	edges := []*big.Int{new(big.Int), one, big.NewInt(2), last, order, new(big.Int).Add(order, one), new(big.Int).Sub(new(big.Int).Lsh(one, 256), one)}
	ordinary := sha256.Sum256([]byte("key"))
	good, bad := 0, 0
	for _, secret := range []*big.Int{one, big.NewInt(2), last, new(big.Int).SetBytes(ordinary[:])} {
		key := newP256Key(t, &Tables{}, secret)
		rapid.Check(t, func(t *rapid.T) {
			data := rapid.SliceOfN(rapid.Byte(), 0, 64).Draw(t, "data")
			signature := key.sign(data)
			switch rapid.IntRange(0, 6).Draw(t, "kind") {
			case 0:
				signature[rapid.IntRange(0, 63).Draw(t, "at")] ^= byte(rapid.IntRange(1, 255).Draw(t, "with"))
			case 1:
				rapid.SampledFrom(edges).Draw(t, "r").FillBytes(signature[:p256Octets])
			case 2:
				rapid.SampledFrom(edges).Draw(t, "s").FillBytes(signature[p256Octets:])
			case 3:
				signature = signature[:rapid.IntRange(0, 63).Draw(t, "length")]
			}
			want := key.standard(data, signature)
			if got := key.table(data, signature); got != want {
				t.Fatalf("key %x, signature %x of %x: %v, want %v", secret, signature, data, got, want)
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

// TestTablesRefuseInfinity: the equation's sum is the point at infinity where r = -digest/key.
func TestTablesRefuseInfinity(t *testing.T) {
	secret, data := big.NewInt(12345), []byte("data")
	key := newP256Key(t, &Tables{}, secret)
	order := elliptic.P256().Params().N
	digest := sha256.Sum256(data)
	r := new(big.Int).ModInverse(secret, order)
	r.Mod(r.Mul(r, new(big.Int).SetBytes(digest[:])), order).Sub(order, r)
	if signature := joinP256(r, big.NewInt(7)); key.table(data, signature) || key.standard(data, signature) {
		t.Error("a signature is taken whose sum is infinity")
	}
}

func TestTablesAreBounded(t *testing.T) {
	var tables Tables
	for i := range int64(maxTables + 1) {
		if key := newP256Key(t, &tables, big.NewInt(i+1)); !key.table(nil, key.sign(nil)) || len(tables.of) > maxTables {
			t.Fatalf("a good signature is refused, or %d tables are too many", len(tables.of))
		}
	}
}

// BenchmarkP256 gives the time for checking one signature.
func BenchmarkP256(b *testing.B) {
	key := newP256Key(b, &Tables{}, big.NewInt(12345))
	var signatures [256][]byte
	for i := range signatures {
		signatures[i] = key.sign(nil)
	}
	for name, verify := range map[string]verifier{"table": key.table, "standard": key.standard} {
		b.Run(name, func(b *testing.B) {
			for i := 0; b.Loop(); i++ {
				if !verify(nil, signatures[i%len(signatures)]) {
					b.Fatal("a good signature is refused")
				}
			}
		})
	}
}
