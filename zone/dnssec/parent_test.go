package dnssec

import (
	"bytes"
	"slices"
	"testing"
	"time"

	"github.com/miekg/dns"

	"cadastre/registry"
)

// TestSHA1BesideABetterDigestConfirmsNoSuccessor follows RFC 4509 section 3.
func TestSHA1BesideABetterDigestConfirmsNoSuccessor(t *testing.T) {
	tld := &registry.TLD{Name: "example"}
	keys := []registry.ZoneKey{{ID: "old", State: registry.KeyActive}, {ID: "new", State: registry.KeyReady, Rolling: true, Replaces: "old"}}
	for i := range keys {
		keys[i].Role = registry.KeyKSK
		keys[i].Algorithm = dns.ED25519
		keys[i].PublicKey = bytes.Repeat([]byte{byte(i + 1)}, 32)
	}
	for digests, want := range map[[2]uint8][]string{
		{dns.SHA1, dns.SHA1}:   {"old", "new"},
		{dns.SHA1, dns.SHA256}: {"old", "new"},
		{dns.SHA256, dns.SHA1}: {"old", ""},
	} {
		records := []dns.RR{Record(tld, &keys[0]).ToDS(digests[0]), Record(tld, &keys[1]).ToDS(digests[1])}
		if got := PointedTo(tld, keys, records); !slices.Equal(got, want) {
			t.Errorf("digests %v point to %q, want %q", digests, got, want)
		}
	}
}

func TestOnlyARoutineSuccessorMayWaitForItsDSRecord(t *testing.T) {
	for name, c := range map[string]struct {
		key     registry.ZoneKey
		canWait bool
	}{
		"ready":           {registry.ZoneKey{State: registry.KeyReady}, true},
		"in an emergency": {registry.ZoneKey{State: registry.KeyReady, Emergency: true}, false},
		"active":          {registry.ZoneKey{State: registry.KeyActive}, false},
	} {
		c.key.Role = registry.KeyCSK
		c.key.DSMissingAt = time.Unix(1, 0)
		problems := Problems(&RolloverInput{TLD: &registry.TLD{Name: "example"}, Keys: []registry.ZoneKey{c.key}})
		if len(problems) != 1 || problems[0].CanWait != c.canWait {
			t.Errorf("%s: %+v", name, problems)
		}
	}
}
