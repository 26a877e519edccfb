package model_test

import (
	"net/netip"
	"time"

	"cadastre/fsm/model"
	"cadastre/registry"
)

// variety is a kind of registry that the random commands run in.
type variety struct {
	name   string
	change func(*registry.TLDPolicy) // from usualPolicy
	newest bool                      // it has rules of the newest feature level only
	launch bool                      // names are given out in phases, which change
	amends bool                      // its rules change
}

func varieties() []variety {
	return []variety{
		{name: "renews by itself", change: func(*registry.TLDPolicy) {}},
		{name: "lets expire and keeps hosts", newest: true, change: func(p *registry.TLDPolicy) { p.AutoRenew, p.SacrificialDomain = false, "kept.example" }},
		{name: "expires late and purges at two", newest: true, change: func(p *registry.TLDPolicy) {
			p.AutoRenew, p.ExpiryGraceDays, p.PurgeTimeSeconds = false, 20, 50400
			p.RenewalRestores = true
			p.TransferCodes = registry.OwnCodeOnly
			p.DataModel, p.IDNTables, p.IDNVariantsForRegistrar = registry.DataModelPerRegistrar, []string{"und-Latn", "ru"}, true
		}},
		{name: "launches, thin with host attributes", newest: true, launch: true, change: func(p *registry.TLDPolicy) {
			p.AutoRenew, p.HostAttributes, p.DataModel, p.RegistrantRequired = false, true, registry.DataModelThin, false
			p.RenewalRestores = true
		}},
		{name: "launches", newest: true, launch: true, change: func(p *registry.TLDPolicy) {
			p.SacrificialDomain, p.IDNTables = "kept.example", []string{"und-Latn", "ru"}
		}},
		{name: "changes its rules", newest: true, amends: true, change: func(p *registry.TLDPolicy) {
			p.SacrificialDomain, p.IDNTables = "kept.example", []string{"und-Latn", "ru"}
		}},
	}
}

func usualPolicy() *registry.TLDPolicy {
	return &registry.TLDPolicy{
		ROIDSuffix: "EX", Currency: "EUR", CreatePriceMinor: 1000, RenewPriceMinor: 700, TransferPriceMinor: 900, RestorePriceMinor: 4000, MinPeriodYears: 1, MaxPeriodYears: 10, AutoRenew: true,
		AddGraceDays: 5, RenewGraceDays: 5, AutoRenewGraceDays: 45, TransferGraceDays: 5, RedemptionDays: 30, PendingDeleteDays: 5,
		MinNameServers: 2, MaxNameServers: 4, MaxContacts: 3, RegistrantRequired: true, AllowPrivateAddresses: true, ReservedLabels: []string{"nic"},
		TransferPendingDays: 6, RestoreReportDays: 8, MaxDelegationSigners: 3,
		PremiumNames: []registry.PremiumName{{Label: "d5", Class: "tier 1", CreatePriceMinor: 3000, RenewPriceMinor: 2000, RestorePriceMinor: 6000}},
		ApexServers:  []registry.ApexServer{{Name: "a.nic.example", Addresses: []netip.Addr{netip.MustParseAddr("192.0.2.1")}}},
		SOAMName:     "a.nic.example", SOARName: "h.nic.example", SOARefreshSeconds: 1, SOARetrySeconds: 1, SOAExpireSeconds: 1, SOAMinimumSeconds: 1,
		ApexTTLSeconds: 1, DelegationTTLSeconds: 3600,
	}
}

// modelPolicy says the policy to the model.
func modelPolicy(p *registry.TLDPolicy) model.Policy {
	out := model.Policy{
		TLD: "example", CreatePriceMinor: p.CreatePriceMinor, RenewPriceMinor: p.RenewPriceMinor, TransferPriceMinor: p.TransferPriceMinor, RestorePriceMinor: p.RestorePriceMinor,
		MinYears: p.MinPeriodYears, MaxYears: p.MaxPeriodYears, AutoRenew: p.AutoRenew, AddGraceDays: p.AddGraceDays, RenewGraceDays: p.RenewGraceDays, AutoGraceDays: p.AutoRenewGraceDays,
		TransferGraceDays: p.TransferGraceDays, TransferPendingDays: p.TransferPendingDays, RedemptionDays: p.RedemptionDays, PendingDeleteDays: p.PendingDeleteDays, RestoreReportDays: p.RestoreReportDays,
		RenewalRestores: p.RenewalRestores, OwnCodeOnly: p.TransferCodes == registry.OwnCodeOnly,
		ExpiryGraceDays: p.ExpiryGraceDays, PurgeTime: time.Duration(p.PurgeTimeSeconds) * time.Second, MaxDS: int(p.MaxDelegationSigners),
		MinNameServers: int(p.MinNameServers), MaxNameServers: int(p.MaxNameServers), MaxContacts: int(p.MaxContacts), RegistrantRequired: p.RegistrantRequired, Reserved: p.ReservedLabels,
		DataModel: p.DataModel.String(), Phases: modelPhases(p.LaunchPhases), HostAttributes: p.HostAttributes, Sacrificial: string(p.SacrificialDomain), Premium: map[string]model.Prices{},
	}
	if len(p.IDNTables) > 0 {
		out.Alike, out.AlikeForRegistrar = [][]string{{"coco", "xn--n1aahb"}, {"strasse", "xn--strae-oqa"}}, p.IDNVariantsForRegistrar // Latin and Cyrillic; ss and sharp s
	}
	for _, n := range p.PremiumNames {
		out.Premium[n.Label] = model.Prices{CreateMinor: n.CreatePriceMinor, RenewMinor: n.RenewPriceMinor, TransferMinor: n.RenewPriceMinor, RestoreMinor: n.RestorePriceMinor}
	}
	return out
}
