package diagnose

import (
	"strings"
	"testing"

	"cadastre/cluster/clusterpb"
)

// TestWhy: each cause has its word, and the first that bites is told.
func TestWhy(t *testing.T) {
	registered := func(change func(*clusterpb.ExplainNameResponse)) *clusterpb.ExplainNameResponse {
		f := &clusterpb.ExplainNameResponse{Tld: "example", Domain: "shop.example", Registered: true, Delegated: true, Serial: 7,
			Servers: []*clusterpb.DelegatedServer{{Name: "ns.shop.example", Addresses: []string{"192.0.2.1"}}}, Wanted: []string{"NS ns.shop.example."}, Published: []string{"NS ns.shop.example."}}
		change(f)
		return f
	}
	for want, f := range map[string]*clusterpb.ExplainNameResponse{
		"not_here":      {},
		"absent":        {Tld: "example", Domain: "shop.example"},
		"not_available": {Tld: "example", Domain: "shop.example", Obstacle: "the label is reserved"},
		"hold": registered(func(f *clusterpb.ExplainNameResponse) {
			f.Statuses, f.Wanted = []string{"clientHold", "pendingDelete"}, nil
		}),
		"deleted":         registered(func(f *clusterpb.ExplainNameResponse) { f.Statuses = []string{"pendingDelete", "redemptionPeriod"} }),
		"no_name_servers": registered(func(f *clusterpb.ExplainNameResponse) { f.Servers = nil }),
		"not_published":   registered(func(f *clusterpb.ExplainNameResponse) { f.Published = nil }),
		"zone_held":       registered(func(f *clusterpb.ExplainNameResponse) { f.Published, f.ZoneHeldAtMs = nil, 1 }),
		"":                registered(func(f *clusterpb.ExplainNameResponse) { f.Statuses = []string{"pendingDelete", "pendingRestore"} }),
	} {
		if got := Explain("shop.example", f); got.Reason != want || (want != "" && got.Sentence == "") {
			t.Errorf("reason %q (%s), want %q", got.Reason, got.Sentence, want)
		}
		f.Wanted, f.Published, f.ZoneHeldAtMs = nil, []string{"NS ns.shop.example."}, 1
		got := Explain("shop.example", f)
		if (want != "not_here" && got.Reason != "zone_held") || (f.GetRegistered() && !strings.Contains(strings.Join(got.Evidence, " "), "statuses:")) {
			t.Errorf("%q, while a paused zone still has the name: reason %q (%s)", want, got.Reason, got.Sentence)
		}
	}
}
