package fsm

import (
	"cadastre/policy"
	"cadastre/registry"
	"cadastre/store"
)

// tickNameLimit bounds the names that one tick looks at after the level was raised.
const tickNameLimit = 1000

// noteAgreed keeps with a new premium name what it costs from now on, whatever is on the list later.
func (r *applier) noteAgreed(d *registry.Domain, prices *policy.Prices) {
	if d.PriceClass != "" && r.tx.FeatureLevel() >= registry.Level5 {
		d.Agreed = prices.Agreed(r.now)
	}
}

// mendPrices gives a premium name from before registry.Level5 the prices to which its registrar agreed, or the usual
// ones if it never agreed to any.
func (r *applier) mendPrices(d *registry.Domain) {
	if d.PriceClass == "" || !d.Agreed.At.IsZero() {
		return
	}
	next := *d
	next.Agreed = r.agreedBefore(d)
	if next.Agreed.At.IsZero() {
		next.PriceClass = ""
	}
	r.putDomain(d, &next)
}

// agreedBefore finds what a premium name cost when it was registered; nothing for one that was imported free of charge or
// is no longer on the list, which costs what others do.
func (r *applier) agreedBefore(d *registry.Domain) registry.AgreedPrices {
	tld, found := r.tx.TLD(d.TLD)
	if !found {
		return registry.AgreedPrices{}
	}
	paid := r.paidAtFirst(d)
	listed := policy.PricesOfNew(r.tx, tld, d.Name, r.now)
	switch listed.Class {
	case d.PriceClass:
		if paid != nil {
			return listed.Agreed(r.now)
		}
	case "":
	default: // the label has come to another class meanwhile
		if paid != nil && paid.Years > 0 && paid.AmountMinor > 0 {
			return registry.AgreedPrices{RenewMinor: paid.AmountMinor / int64(paid.Years), RestoreMinor: listed.RestoreMinor(), At: r.now}
		}
	}
	return registry.AgreedPrices{}
}

// paidAtFirst returns the row of the ledger for the registration, nil if it was free of charge.
func (r *applier) paidAtFirst(d *registry.Domain) *store.LedgerRow {
	var paid *store.LedgerRow
	r.tx.History(d.ROID, func(v *store.Version) bool {
		for _, grace := range v.Domain().Graces {
			if row, found := r.tx.LedgerRow(grace.ChargeRow); found && grace.Kind == registry.GraceAdd {
				paid = row
			}
		}
		return false // the first version
	})
	return paid
}
