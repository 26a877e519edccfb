package keystore_test

import (
	"encoding/base64"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/miekg/dns"

	"cadastre/registry"
	"cadastre/zone/keystore"
)

// listedKey is a key as "cadastre key list --json" printed it.
type listedKey struct {
	ID     string `json:"id"`
	Role   string `json:"role"`
	DNSKEY string `json:"dnskey"`
}

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// TestKeysOfAReleaseStillSign opens the sealed files that 0.3.0 wrote, as a restore finds them and as
// a node signs with them.
func TestKeysOfAReleaseStillSign(t *testing.T) {
	const release = "testdata/0.3.0"
	text, err := os.ReadFile(filepath.Join(release, "seal.key"))
	noError(t, err)
	seal := filepath.Join(t.TempDir(), "seal.key")
	noError(t, os.WriteFile(seal, text, 0o600)) // git does not keep this mode
	keys := keystore.NewKeys(open(t, filepath.Join(release, "keys"), seal), nil)
	found, err := keys.Unknown(func(registry.DomainName, string) bool { return false })
	noError(t, err)

	var algorithms []uint8
	for _, tld := range []registry.DomainName{"invalid", "ecdsa", "test"} {
		text, err := os.ReadFile(filepath.Join(release, "listed", string(tld)+".json"))
		noError(t, err)
		var list struct {
			Keys []listedKey `json:"keys"`
		}
		noError(t, json.Unmarshal(text, &list))
		for _, listed := range list.Keys {
			rr, err := dns.NewRR(listed.DNSKEY)
			noError(t, err)
			public := rr.(*dns.DNSKEY)
			octets, err := base64.StdEncoding.DecodeString(public.PublicKey)
			noError(t, err)
			k := &registry.ZoneKey{TLD: tld, ID: listed.ID, Algorithm: public.Algorithm, PublicKey: octets}
			requireSigns(t, keys, k, public)
			if !slices.ContainsFunc(found, func(f keystore.Found) bool {
				return f.Err == nil && f.Key.TLD == tld && f.Key.ID == k.ID && f.Key.Role.String() == listed.Role &&
					f.Key.Algorithm == k.Algorithm && slices.Equal(f.Key.PublicKey, octets)
			}) {
				t.Errorf("the files do not describe %+v, but %+v", listed, found)
			}
			algorithms = append(algorithms, k.Algorithm)
		}
	}
	if want := []uint8{dns.RSASHA256, dns.ECDSAP256SHA256, dns.ED25519, dns.ED25519}; !slices.Equal(algorithms, want) {
		t.Errorf("keys of the algorithms %v were tried, want %v", algorithms, want)
	}
}

// requireSigns wants a signature by the key to be valid under the DNSKEY record.
func requireSigns(t *testing.T, keys *keystore.Keys, k *registry.ZoneKey, public *dns.DNSKEY) {
	t.Helper()
	signer, err := keys.Signer(k)
	noError(t, err)
	signature := &dns.RRSIG{Algorithm: public.Algorithm, KeyTag: public.KeyTag(), SignerName: public.Hdr.Name}
	noError(t, signature.Sign(signer, []dns.RR{public}))
	if err := signature.Verify(public, []dns.RR{public}); err != nil {
		t.Errorf("the signature of key %s of %s: %v", k.ID, k.TLD, err)
	}
}
