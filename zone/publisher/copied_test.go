package publisher_test

import (
	"testing"
	"time"

	"github.com/miekg/dns"

	"cadastre/registry"
	"cadastre/store"
)

// TestValuesInManyRecords: what the policy says of every denial record and every signature reaches
// all of them soon after a change, not when their signatures are renewed.
func TestValuesInManyRecords(t *testing.T) {
	for name, signing := range map[string]registry.SigningPolicy{
		"nsec3": {Denial: registry.DenialNSEC3}, "nsec3 opt-out": {Denial: registry.DenialNSEC3, OptOut: true}, "nsec": {Denial: registry.DenialNSEC},
	} {
		t.Run(name, func(t *testing.T) {
			n := newSigningNode(t, signing)
			n.raiseLevel(t)
			n.addHoster(t, "one")
			n.addDelegation(t, "two")
			n.settle(t)
			ttls := func(what string, want uint32) {
				t.Helper()
				n.sign(t, signing)
				n.tick(t)
				n.settle(t)
				for _, rr := range n.zoneRecords(t) {
					if h := rr.Header(); (h.Rrtype == dns.TypeNSEC || h.Rrtype == dns.TypeNSEC3) && h.Ttl != want {
						t.Errorf("%s: want the TTL %d (RFC 9077 section 3): %s", what, want, rr)
					}
				}
			}
			n.policy.SOAMinimumSeconds = 60
			ttls("the SOA says 60 seconds", 60)
			n.policy.ApexTTLSeconds = 30
			ttls("the SOA itself lives for 30", 30)

			first := func() (at time.Time) {
				if err := n.View(func(tx *store.ReadTx) error { at = tx.NextResign("example"); return nil }); err != nil {
					t.Fatal(err)
				}
				return at
			}
			before := first()
			signing.RefreshDays = 10 // 7 by default
			ttls("signatures are renewed earlier", 30)
			if got := before.Sub(first()); got < 3*24*time.Hour-time.Minute || got > 3*24*time.Hour+time.Minute {
				t.Errorf("the first signature is renewed %s earlier, not three days", got)
			}
			n.validate(t)

			var end, want time.Time
			if err := n.View(func(tx *store.ReadTx) error { end = tx.FirstExpiry("example"); return nil }); err != nil {
				t.Fatal(err)
			}
			for _, rr := range n.zoneRecords(t) {
				if sig, ok := rr.(*dns.RRSIG); ok {
					if at := time.Unix(int64(sig.Expiration), 0); want.IsZero() || at.Before(want) {
						want = at
					}
				}
			}
			if !end.Equal(want) {
				t.Errorf("the first signature ends at %s, the state says %s", want, end)
			}
		})
	}
}
