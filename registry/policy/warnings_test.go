package policy_test

import (
	"strings"
	"testing"
	"time"

	"cadastre/registry"
	"cadastre/registry/policy"
)

func TestWarnings(t *testing.T) {
	fine := func() *registry.TLD {
		return &registry.TLD{Name: "example", Policy: registry.TLDPolicy{
			CreatePriceMinor: 1, RenewPriceMinor: 1, TransferPriceMinor: 1, RestorePriceMinor: 1, SacrificialDomain: "kept.example",
			ContactsAtTransfer: registry.ContactsCopied, ApexServers: make([]registry.ApexServer, 2), RedemptionDays: 30,
		}}
	}
	if all := policy.Warnings(fine()); len(all) > 0 {
		t.Errorf("a good policy is warned of: %q", all)
	}
	later := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
	phases := func(openFrom time.Time) []registry.LaunchPhase {
		return []registry.LaunchPhase{{Phase: registry.Phase{Type: "landrush"}, EndsAt: later}, {Phase: registry.Phase{Type: registry.PhaseOpen}, StartsAt: openFrom}}
	}
	for _, test := range []struct {
		change func(*registry.TLDPolicy)
		want   string // "": nothing
	}{
		{func(p *registry.TLDPolicy) { p.SacrificialDomain = "" }, "sacrificial_domain"},
		{func(p *registry.TLDPolicy) { p.ContactsAtTransfer = 0 }, "contacts_at_transfer"},
		{func(p *registry.TLDPolicy) { p.ApexServers = p.ApexServers[:1] }, "single name server"},
		{func(p *registry.TLDPolicy) { p.ROIDSuffix = "CO_UK" }, "roid_suffix"},
		{func(p *registry.TLDPolicy) { p.RedemptionDays = 0 }, "free at once"},
		{func(p *registry.TLDPolicy) { p.VerifyOnCreate = true }, "offer_registrant_extension"},
		{func(p *registry.TLDPolicy) { p.VerifyOnCreate, p.OfferRegistrantExtension = true, true }, ""},
		{func(p *registry.TLDPolicy) { p.RestorePriceMinor = 0 }, "restore_price is zero"},
		{func(p *registry.TLDPolicy) { p.LaunchPhases = phases(time.Time{}) }, "beside landrush"},
		{func(p *registry.TLDPolicy) { p.LaunchPhases = phases(later) }, ""},
	} {
		tld := fine()
		test.change(&tld.Policy)
		all := strings.Join(policy.Warnings(tld), "\n")
		if (test.want == "" && all != "") || !strings.Contains(all, test.want) {
			t.Errorf("got %q, want %q", all, test.want)
		}
	}
}
