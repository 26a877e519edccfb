package policy

import (
	"fmt"
	"slices"
	"time"

	"cadastre/registry"
	"cadastre/registry/money"
)

// directPrices returns the prices of direct customers that hold at a time. From is zero if they
// are those of the table "direct".
func directPrices(p *registry.TLDPolicy, at time.Time) registry.DirectPriceChange {
	holds := undatedDirectPrices(p)
	for _, c := range p.DirectPriceChanges {
		if !at.Before(c.From) {
			holds = c // the latest is the last
		}
	}
	return holds
}

func undatedDirectPrices(p *registry.TLDPolicy) registry.DirectPriceChange {
	return registry.DirectPriceChange{
		CreatePriceMinor: p.DirectCreatePriceMinor, RenewPriceMinor: p.DirectRenewPriceMinor, RestorePriceMinor: p.DirectRestorePriceMinor,
	}
}

func haveSamePrices(a, b registry.DirectPriceChange) bool {
	return a.CreatePriceMinor == b.CreatePriceMinor && a.RenewPriceMinor == b.RenewPriceMinor && a.RestorePriceMinor == b.RestorePriceMinor
}

// checkRetailPrices returns the rule that the prices break, or "".
func checkRetailPrices(c registry.DirectPriceChange, currency string) string {
	for _, price := range []money.Amount{money.Of(c.CreatePriceMinor), money.Of(c.RenewPriceMinor), money.Of(c.RestorePriceMinor)} {
		if !price.IsBetween(money.Amount{}, money.Of(maxRetailMinor)) {
			return "a price is between 0 and " + registry.FormatAmount(maxRetailMinor, currency)
		}
	}
	return ""
}

// checkDirectPriceChanges says what is wrong with the list, "" if nothing is.
func checkDirectPriceChanges(p *registry.TLDPolicy) string {
	if len(p.DirectPriceChanges) > MaxPriceChanges {
		return fmt.Sprintf("a TLD has at most %d changes of retail prices; take out those whose prices no longer hold", MaxPriceChanges)
	}
	var before time.Time
	for _, c := range p.DirectPriceChanges {
		if !c.From.After(before) {
			return fmt.Sprintf("the change from %s is not later than the one before it; the earliest comes first", c.From.Format(time.RFC3339))
		}
		if rule := checkRetailPrices(c, p.Currency); rule != "" {
			return rule
		}
		before = c.From
	}
	return ""
}

// checkDirectPricesTakeEffect refuses new prices for direct customers that would never hold,
// because a later change is already in force.
func checkDirectPricesTakeEffect(old, next *registry.TLDPolicy, now time.Time) error {
	holds := directPrices(next, now)
	undated := undatedDirectPrices(next)
	isOverridden := !haveSamePrices(undated, undatedDirectPrices(old)) && !haveSamePrices(undated, holds)
	for _, c := range next.DirectPriceChanges {
		isKnown := slices.ContainsFunc(old.DirectPriceChanges, func(known registry.DirectPriceChange) bool {
			return known.From.Equal(c.From) && haveSamePrices(known, c)
		})
		isOverridden = isOverridden || (!isKnown && c.From.Before(holds.From))
	}
	if !isOverridden {
		return nil
	}
	return &registry.Error{
		Code: registry.CodeParameterPolicy, Field: "direct_price_changes", Value: holds.From.Format(time.RFC3339),
		Reason: "this change holds in place of direct.create_price, direct.renew_price, direct.restore_price and all earlier changes; " +
			"add a later change with the new prices",
	}
}
