package registry

import "iter"

// Amounts yields every amount of money in the policy, with the key under which it stands.
func (p *TLDPolicy) Amounts() iter.Seq2[string, int64] {
	return func(yield func(key string, minor int64) bool) {
		goesOn := true
		each := func(key string, amountsMinor ...int64) {
			for _, minor := range amountsMinor {
				goesOn = goesOn && yield(key, minor)
			}
		}
		each("create_price", p.CreatePriceMinor)
		each("renew_price", p.RenewPriceMinor)
		each("transfer_price", p.TransferPriceMinor)
		each("restore_price", p.RestorePriceMinor)
		each("direct", p.DirectCreatePriceMinor, p.DirectRenewPriceMinor, p.DirectRestorePriceMinor)
		for _, n := range p.PremiumNames {
			each("premium_names", n.CreatePriceMinor, n.RenewPriceMinor, n.RestorePriceMinor)
		}
		for _, c := range p.PriceChanges {
			each("price_changes", c.CreatePriceMinor, c.RenewPriceMinor, c.TransferPriceMinor, c.RestorePriceMinor)
		}
		for _, c := range p.DirectPriceChanges {
			each("direct_price_changes", c.CreatePriceMinor, c.RenewPriceMinor, c.RestorePriceMinor)
		}
		for _, promotion := range p.Promotions {
			each("promotions", promotion.PriceMinor)
		}
		for _, fee := range p.DropFees {
			each("drop_fees", fee.AmountMinor)
		}
	}
}
