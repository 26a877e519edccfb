package policy_test

import (
	"errors"
	"testing"
	"time"

	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/registry/policy"
)

func premiumTLD() *registry.TLD {
	return &registry.TLD{Name: "example", Policy: registry.TLDPolicy{
		Currency: "EUR", CreatePriceMinor: 1, RenewPriceMinor: 2, TransferPriceMinor: 3, RestorePriceMinor: 4,
		PremiumNames: []registry.PremiumName{{Label: "gold", Class: "tier 1", CreatePriceMinor: 10, RenewPriceMinor: 20, RestorePriceMinor: 40}},
	}}
}

func TestPrices(t *testing.T) {
	tld := premiumTLD()
	for label, test := range map[string]struct {
		prices                           policy.Prices
		create, renew, transfer, restore int64
		premium                          bool
	}{
		"usual":           {policy.PricesOfNew(nil, tld, "a.example", time.Time{}), 2, 4, 5, 4, false},
		"premium":         {policy.PricesOfNew(nil, tld, "gold.example", time.Time{}), 20, 40, 40, 40, true},
		"listed later":    {policy.PricesOf(nil, tld, &registry.Domain{Name: "gold.example"}, time.Time{}), 2, 4, 5, 4, false},
		"of the list":     {policy.PricesOf(nil, tld, &registry.Domain{Name: "gold.example", PriceClass: "tier 0"}, time.Time{}), 20, 40, 40, 40, true},
		"left the list":   {policy.PricesOf(nil, tld, &registry.Domain{Name: "a.example", PriceClass: "tier 0"}, time.Time{}), 2, 4, 5, 4, false},
		"not of the list": {policy.PricesOfNew(nil, tld, "goldx.example", time.Time{}), 2, 4, 5, 4, false},
	} {
		p := test.prices
		if p.CreatePrice(2).Minor() != test.create || p.RenewPrice(2).Minor() != test.renew || p.TransferPrice(2).Minor() != test.transfer || p.RestorePrice().Minor() != test.restore || p.IsPremium() != test.premium {
			t.Errorf("%s: %+v", label, p)
		}
	}
}

// TestPricesByDate: from its time on, and not before, a change replaces all prices of the names
// that it is for.
func TestPricesByDate(t *testing.T) {
	tld, next, later := premiumTLD(), time.Date(2027, 7, 1, 0, 0, 0, 0, time.UTC), time.Date(2028, 7, 1, 0, 0, 0, 0, time.UTC)
	tld.Policy.PriceChanges = []registry.PriceChange{
		{From: next, CreatePriceMinor: 100, RenewPriceMinor: 200, TransferPriceMinor: 300, RestorePriceMinor: 400},
		{From: next, Class: "tier 1", CreatePriceMinor: 1000, RenewPriceMinor: 2000, RestorePriceMinor: 4000},
		{From: later},
	}
	kept := &registry.Domain{Name: "gold.example"}
	for _, test := range []struct {
		at                               time.Time
		prices                           policy.Prices
		create, renew, transfer, restore int64
	}{
		{at: next.Add(-time.Millisecond), create: 1, renew: 2, transfer: 3, restore: 4},
		{at: next, create: 100, renew: 200, transfer: 300, restore: 400},
		{at: later.Add(-time.Millisecond), create: 100, renew: 200, transfer: 300, restore: 400},
		{at: later},
	} {
		for _, p := range []policy.Prices{policy.PricesOfNew(nil, tld, "a.example", test.at), policy.PricesOf(nil, tld, kept, test.at)} {
			if p.CreatePrice(1).Minor() != test.create || p.RenewPrice(1).Minor() != test.renew || p.TransferPrice(1).Minor() != test.transfer || p.RestorePrice().Minor() != test.restore {
				t.Errorf("at %v: %+v", test.at, p)
			}
		}
	}
	if p := policy.PricesOfNew(nil, tld, "gold.example", later); p.CreatePrice(1).Minor() != 1000 || p.TransferPrice(2).Minor() != 4000 || p.RestorePrice().Minor() != 4000 || p.Class != "tier 1" {
		t.Errorf("the premium name: %+v", p)
	}
	if p := policy.PricesOfNew(nil, tld, "gold.example", next.Add(-1)); p.CreatePrice(1).Minor() != 10 {
		t.Errorf("the premium name before: %+v", p)
	}
}

func TestCheckFee(t *testing.T) {
	tld := premiumTLD()
	usual, premium := policy.PricesOfNew(nil, tld, "a.example", time.Time{}), policy.PricesOfNew(nil, tld, "gold.example", time.Time{})
	for label, test := range map[string]struct {
		prices policy.Prices
		fee    *policy.Fee
		want   registry.Code
	}{
		"usual without":     {usual, nil, registry.CodeOK},
		"usual enough":      {usual, &policy.Fee{Amount: money.Of(100)}, registry.CodeOK},
		"usual too low":     {usual, &policy.Fee{Amount: money.Of(99)}, registry.CodeParameterRange},
		"usual currency":    {usual, &policy.Fee{Amount: money.Of(100), Currency: "USD"}, registry.CodeParameterRange},
		"premium without":   {premium, nil, registry.CodeParameterMissing},
		"premium more":      {premium, &policy.Fee{Amount: money.Of(101), Currency: "EUR"}, registry.CodeOK},
		"premium too low":   {premium, &policy.Fee{Amount: money.Amount{}, Currency: "EUR"}, registry.CodeParameterRange},
		"premium currency":  {premium, &policy.Fee{Amount: money.Of(100), Currency: "eur"}, registry.CodeParameterRange},
		"premium no number": {premium, &policy.Fee{}, registry.CodeParameterRange},
	} {
		got := registry.CodeOK
		if err, refused := errors.AsType[*registry.Error](policy.CheckFee(tld, &test.prices, test.fee, money.Of(100))); refused {
			got = err.Code
		}
		if got != test.want {
			t.Errorf("%s: %v, want %v", label, got, test.want)
		}
	}
}

func TestRefundsAddGraceDelete(t *testing.T) {
	for _, test := range []struct {
		month registry.AddGraceMonth
		want  bool
	}{
		{registry.AddGraceMonth{}, true},
		{registry.AddGraceMonth{Adds: 50, Deletes: 49, Refunds: 49}, true},
		{registry.AddGraceMonth{Adds: 51, Deletes: 50, Refunds: 50}, false},
		{registry.AddGraceMonth{Adds: 0, Deletes: 80, Refunds: 49}, true}, // registered in the month before
		{registry.AddGraceMonth{Adds: 1000, Deletes: 99, Refunds: 89}, true},
		{registry.AddGraceMonth{Adds: 1000, Deletes: 99, Refunds: 90}, false}, // 900 net adds
		{registry.AddGraceMonth{Adds: 1000, Deletes: 100, Refunds: 89}, false},
	} {
		if got := policy.RefundsAddGraceDelete(test.month); got != test.want {
			t.Errorf("%+v: %v", test.month, got)
		}
	}
}
