package console

import (
	"slices"
	"time"

	"cadastre/registry"
	"cadastre/registry/policy/document"
)

// A policy keeps an announced change of prices after its day, and the prices before it beside it.
// The console shows and changes the prices in force instead.

// inForce returns the TLD with the same prices from the time on, but with the changes of the usual
// and the retail prices that have come by then in the place of the prices that they replaced.
func inForce(tld *registry.TLD, at time.Time) *registry.TLD {
	next := *tld
	p := &next.Policy
	p.PriceChanges, p.DirectPriceChanges = nil, nil
	for _, c := range tld.Policy.PriceChanges {
		if c.Class != "" || at.Before(c.From) {
			p.PriceChanges = append(p.PriceChanges, c)
		} else {
			setUsualPrices(p, c)
		}
	}
	for _, c := range tld.Policy.DirectPriceChanges {
		if at.Before(c.From) {
			p.DirectPriceChanges = append(p.DirectPriceChanges, c)
		} else {
			setRetailPrices(p, c)
		}
	}
	return &next
}

func usualPrices(p *registry.TLDPolicy) registry.PriceChange {
	return registry.PriceChange{
		CreatePriceMinor: p.CreatePriceMinor, RenewPriceMinor: p.RenewPriceMinor, TransferPriceMinor: p.TransferPriceMinor, RestorePriceMinor: p.RestorePriceMinor,
	}
}

func setUsualPrices(p *registry.TLDPolicy, c registry.PriceChange) {
	p.CreatePriceMinor, p.RenewPriceMinor = c.CreatePriceMinor, c.RenewPriceMinor
	p.TransferPriceMinor, p.RestorePriceMinor = c.TransferPriceMinor, c.RestorePriceMinor
}

func retailPrices(p *registry.TLDPolicy) registry.DirectPriceChange {
	return registry.DirectPriceChange{
		CreatePriceMinor: p.DirectCreatePriceMinor, RenewPriceMinor: p.DirectRenewPriceMinor, RestorePriceMinor: p.DirectRestorePriceMinor,
	}
}

func setRetailPrices(p *registry.TLDPolicy, c registry.DirectPriceChange) {
	p.DirectCreatePriceMinor, p.DirectRenewPriceMinor, p.DirectRestorePriceMinor = c.CreatePriceMinor, c.RenewPriceMinor, c.RestorePriceMinor
}

// keepUntouchedPrices is for a policy next that a form has made of shown, which is inForce of stored.
// Where the form has left the prices alone, it puts back the way in which they are stored.
func keepUntouchedPrices(next, shown, stored *registry.TLDPolicy) {
	if next.Currency != stored.Currency {
		return
	}
	if usualPrices(next) == usualPrices(shown) {
		setUsualPrices(next, usualPrices(stored))
		next.PriceChanges = slices.Clone(stored.PriceChanges)
	}
	if retailPrices(next) == retailPrices(shown) {
		setRetailPrices(next, retailPrices(stored))
		next.DirectPriceChanges = slices.Clone(stored.DirectPriceChanges)
	}
}

// policyRows compares the policies as they hold at a time. If that shows no difference, it compares
// them as they are written. old is nil for a new TLD.
func policyRows(tz timeZone, old, next *registry.TLD, at time.Time) []difference {
	if old == nil {
		rows := policyDifferences(tz, document.Entries(&registry.TLD{Name: next.Name}), document.Entries(next))
		for i := range rows {
			rows[i].Before = ""
		}
		return rows
	}
	if rows := policyDifferences(tz, document.Entries(inForce(old, at)), document.Entries(inForce(next, at))); len(rows) > 0 {
		return rows
	}
	return policyDifferences(tz, document.Entries(old), document.Entries(next))
}
