package identity

import (
	"crypto/x509"
	"testing"
	"time"
)

// TestClientExpiries: what counts is the certificate that a client uses, not one that it has
// replaced.
func TestClientExpiries(t *testing.T) {
	now := time.Date(2026, 12, 21, 12, 0, 0, 0, time.UTC)
	day := 24 * time.Hour
	type visit struct{ ago, expiresIn time.Duration }
	for name, tt := range map[string]struct {
		visits []visit
		want   time.Duration
	}{
		"one certificate":                            {[]visit{{40 * day, 5 * day}}, 5 * day},
		"renewed a week ago":                         {[]visit{{8 * day, 2 * day}, {7 * day, 300 * day}}, 300 * day},
		"another machine still has the old one":      {[]visit{{2 * time.Hour, 2 * day}, {time.Hour, 300 * day}}, 2 * day},
		"the old one expired after the new one came": {[]visit{{2 * time.Hour, -time.Hour}, {3 * time.Hour, 300 * day}}, 300 * day},
		"expired and not renewed":                    {[]visit{{2 * day, -day}}, -day},
	} {
		creds := &Credentials{}
		for i, v := range tt.visits {
			creds.seen.record(Identity{Kind: KindRegistrar, Name: "acme"}, &x509.Certificate{Raw: []byte{byte(i)}, NotAfter: now.Add(v.expiresIn)}, now.Add(-v.ago))
			creds.seen.record(Identity{Kind: KindNode, Name: "n1"}, &x509.Certificate{NotAfter: now}, now)
		}
		list := creds.SeenCertificates().Expiries(now)
		if len(list) != 1 || list[0].Name != "acme" || !list[0].Expires.Equal(now.Add(tt.want)) {
			t.Errorf("%s: %+v, want the registrar's at %s", name, list, now.Add(tt.want))
		}
	}
}
