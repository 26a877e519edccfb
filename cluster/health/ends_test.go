package health

import (
	"slices"
	"testing"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/registry"
)

func TestEndsInTheStateAreFound(t *testing.T) {
	after := func(days int) time.Time { return testNow().AddDate(0, 0, days) }
	pins := func(state registry.RegistrarState, days ...int) Ends {
		r := &registry.Registrar{ID: "acme", State: state}
		for _, n := range days {
			r.OwnCertificates = append(r.OwnCertificates, registry.PinnedCertificate{ExpiresAt: after(n)})
		}
		return Ends{Registrars: []*registry.Registrar{r}}
	}
	token := func(created, used int) Ends {
		t := registry.APIToken{SHA256: make([]byte, 32), CreatedAt: after(created), UsedAt: after(used), ExpiresAt: after(5)}
		return Ends{Logins: []*registry.Logins{{Name: "ann", APITokens: []registry.APIToken{t}}}}
	}
	const active = registry.RegistrarActive
	for name, c := range map[string]struct {
		ends   Ends
		isSeen bool
		want   []string
	}{
		"far end":            {ends: pins(active, 40)},
		"only certificate":   {ends: pins(active, 10), want: []string{"PinnedCertificate", Soon}},
		"certificate in use": {ends: pins(active, 10), isSeen: true, want: []string{"ClientCertificate", Soon}},
		"with a successor":   {ends: pins(active, 10, 400), want: []string{"PinnedCertificate", Note}},
		"replaced":           {ends: pins(active, -1, 400)},
		"disabled registrar": {ends: pins(registry.RegistrarDisabled, 10)},
		"monthly job":        {ends: token(-85, -31), want: []string{"APIToken", Soon}},
		"forgotten token":    {ends: token(-85, -60)},
		"token for a week":   {ends: token(-2, 0)},
		"escrow key":         {ends: Ends{EscrowKeys: []EscrowKey{{EndsAt: after(25)}}}, want: []string{"EscrowKey", Soon}},
	} {
		r := wellReading()
		r.Ends = c.ends
		if c.isSeen {
			seen := &clusterpb.ClientCertificate{Kind: "registrar", Name: "acme", ExpiresAtMs: after(10).UnixMilli()}
			r.Members.GetMembers()[0].Health.Clients = []*clusterpb.ClientCertificate{seen}
		}
		var got []string
		for _, f := range r.Findings(testNow()) {
			got = append(got, kindOfKey(f.Key), f.Urgency)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestNoClientCertificateIsUrgent(t *testing.T) {
	for _, left := range []time.Duration{-day, time.Hour, 10 * day} {
		r := wellReading()
		r.Members.Members[0].Health.Clients = []*clusterpb.ClientCertificate{{Kind: "registrar", Name: "acme", ExpiresAtMs: in(left)}}
		found := WithCaller(r.Findings(testNow()), "ann", testNow().Add(left), testNow())
		if len(found) != 2 || WorstStatus(found) != "attention" {
			t.Errorf("with %s left: %+v", left, found)
		}
	}
}
