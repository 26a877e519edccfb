package policy

import (
	"fmt"
	"time"

	"cadastre/registry"
)

// MaxPriceChanges bounds the changes of prices that a policy holds, past ones included: decades
// of them, for some classes.
const MaxPriceChanges = 200

// priceChange returns the change that holds at a time for the class, nil if none does yet.
func priceChange(tld *registry.TLD, class string, at time.Time) *registry.PriceChange {
	var holds *registry.PriceChange
	for i := range tld.Policy.PriceChanges {
		if c := &tld.Policy.PriceChanges[i]; c.Class == class && !at.Before(c.From) {
			holds = c // the latest is the last
		}
	}
	return holds
}

// ChangesInForce returns the changes of prices that hold at a time in place of other prices: those of the policy itself, or
// those on the list of a class.
func ChangesInForce(p *registry.TLDPolicy, at time.Time) []registry.PriceChange {
	var all []registry.PriceChange
	tld := &registry.TLD{Policy: *p}
	for i := range p.PriceChanges {
		c := &tld.Policy.PriceChanges[i]
		isSame := c.Class == "" && c.CreatePriceMinor == p.CreatePriceMinor && c.RenewPriceMinor == p.RenewPriceMinor &&
			c.TransferPriceMinor == p.TransferPriceMinor && c.RestorePriceMinor == p.RestorePriceMinor
		if priceChange(tld, c.Class, at) == c && !isSame {
			all = append(all, *c)
		}
	}
	return all
}

// checkPriceChanges says what is wrong with the list, "" if nothing is.
func checkPriceChanges(changes []registry.PriceChange) string {
	if len(changes) > MaxPriceChanges {
		return fmt.Sprintf("a TLD has at most %d changes of prices; take out those of the past whose prices no longer hold", MaxPriceChanges)
	}
	latest := map[string]time.Time{}
	for i := range changes {
		c := &changes[i]
		before, known := latest[c.Class]
		switch {
		case c.From.IsZero():
			return "a change of prices says from when on it holds"
		case known && !c.From.After(before):
			return fmt.Sprintf("the change of prices from %s stands behind that from %s; the earliest comes first", c.From.Format(time.RFC3339), before.Format(time.RFC3339))
		case c.CreatePriceMinor < 0 || c.RenewPriceMinor < 0 || c.TransferPriceMinor < 0 || c.RestorePriceMinor < 0:
			return "a price is not negative"
		case len(c.Class) > maxClassChars:
			return fmt.Sprintf("a price class has at most %d characters", maxClassChars)
		case c.Class != "" && c.TransferPriceMinor != 0:
			return "a transfer of a premium name costs what its renewal does; a change for a price class has no transfer price"
		}
		latest[c.Class] = c.From
	}
	return ""
}
