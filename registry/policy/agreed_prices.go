package policy

import (
	"fmt"
	"slices"
	"time"

	"cadastre/registry"
	"cadastre/registry/money"
)

// Agreed returns the prices for renewal and restore that a name keeps if it is registered now at
// these prices.
func (p *Prices) Agreed(now time.Time) registry.AgreedPrices {
	return registry.AgreedPrices{RenewMinor: p.renew.Minor(), RestoreMinor: p.restore.Minor(), At: now}
}

// agreedPrices returns the prices that were agreed when a premium name was registered. A change of
// prices for its class that is dated after the agreement applies instead from its date on.
func agreedPrices(tld *registry.TLD, d *registry.Domain, at time.Time) Prices {
	p := Prices{
		Class: d.PriceClass, create: money.Of(d.Agreed.RenewMinor), renew: money.Of(d.Agreed.RenewMinor),
		transfer: money.Of(d.Agreed.RenewMinor), restore: money.Of(d.Agreed.RestoreMinor),
	}
	if c := priceChange(tld, d.PriceClass, at); c != nil && c.From.After(d.Agreed.At) {
		p.create, p.renew, p.transfer, p.restore = money.Of(c.CreatePriceMinor), money.Of(c.RenewPriceMinor), money.Of(c.RenewPriceMinor), money.Of(c.RestorePriceMinor)
	}
	return p
}

// CheckPricesTakeEffect refuses prices of a new policy that would have no effect, because an entry
// of price_changes or direct_price_changes overrides them. Prices that are the same as in the old
// policy are not checked.
func CheckPricesTakeEffect(old, next *registry.TLD, now time.Time) error {
	o := &old.Policy
	n := &next.Policy
	isSame := o.CreatePriceMinor == n.CreatePriceMinor && o.RenewPriceMinor == n.RenewPriceMinor &&
		o.TransferPriceMinor == n.TransferPriceMinor && o.RestorePriceMinor == n.RestorePriceMinor
	if c := priceChange(next, "", now); !isSame && c != nil &&
		(c.CreatePriceMinor != n.CreatePriceMinor || c.RenewPriceMinor != n.RenewPriceMinor ||
			c.TransferPriceMinor != n.TransferPriceMinor || c.RestorePriceMinor != n.RestorePriceMinor) {
		return &registry.Error{Code: registry.CodeParameterPolicy, Field: "create_price", Value: registry.FormatAmount(n.CreatePriceMinor, n.Currency),
			Reason: fmt.Sprintf("the price_changes from %s hold in place of create_price, renew_price, transfer_price and restore_price; add a change with the new prices, or take that one out",
				c.From.Format(time.RFC3339))}
	}
	for i := range n.PriceChanges {
		if err := checkChangeTakesEffect(old, next, &n.PriceChanges[i], now); err != nil {
			return err
		}
	}
	before := rulesOf(old).premium
	for i := range n.PremiumNames {
		p := &n.PremiumNames[i]
		if known, found := before[p.Label]; found && *known == *p {
			continue
		}
		if err := CheckPremiumTakesEffect(next, p, now); err != nil {
			return err
		}
	}
	return checkDirectPricesTakeEffect(o, n, now)
}

// checkChangeTakesEffect refuses a new change of prices if another change, with a later date, is
// already in force.
func checkChangeTakesEffect(old, next *registry.TLD, c *registry.PriceChange, now time.Time) error {
	holds := priceChange(next, c.Class, now)
	if holds == nil || !c.From.Before(holds.From) || slices.ContainsFunc(old.Policy.PriceChanges, func(known registry.PriceChange) bool {
		return known.From.Equal(c.From) && known.Class == c.Class && known.CreatePriceMinor == c.CreatePriceMinor && known.RenewPriceMinor == c.RenewPriceMinor &&
			known.TransferPriceMinor == c.TransferPriceMinor && known.RestorePriceMinor == c.RestorePriceMinor
	}) {
		return nil
	}
	return &registry.Error{Code: registry.CodeParameterPolicy, Field: "price_changes", Value: c.From.Format(time.RFC3339),
		Reason: fmt.Sprintf("the change of prices from %s holds already, so that an earlier one would have no effect; give it a date to come",
			holds.From.Format(time.RFC3339))}
}

// CheckPremiumTakesEffect refuses prices of a premium name that would have no effect, because a
// change of prices for its class overrides them.
func CheckPremiumTakesEffect(tld *registry.TLD, p *registry.PremiumName, now time.Time) error {
	c := priceChange(tld, p.Class, now)
	if c == nil || (c.CreatePriceMinor == p.CreatePriceMinor && c.RenewPriceMinor == p.RenewPriceMinor && c.RestorePriceMinor == p.RestorePriceMinor) {
		return nil
	}
	return &registry.Error{Code: registry.CodeParameterPolicy, Field: "label", Value: p.Label,
		Reason: fmt.Sprintf("the price_changes from %s hold for all names of the class %s: %s a year, %s to renew and %s to restore; give these prices, another class, or change the policy of .%s",
			c.From.Format(time.RFC3339), p.Class, registry.FormatAmount(c.CreatePriceMinor, tld.Policy.Currency),
			registry.FormatAmount(c.RenewPriceMinor, tld.Policy.Currency), registry.FormatAmount(c.RestorePriceMinor, tld.Policy.Currency), tld.Name)}
}
