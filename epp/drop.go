package epp

import (
	"cadastre/epp/eppxml"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/registry/policy"
	"cadastre/store"
)

const (
	reasonAuction = "Held for an auction"
	reasonDropFee = "Drop fee; needs fee extension"
	// reasonFreeAt is a layout for time.Format. With milliseconds, the result has 32 characters,
	// the most that EPP allows for a reason.
	reasonFreeAt = "Free at 2006-01-02T15:04:05.999Z"

	feeDrop = "Drop fee"
)

// dropReason returns the reason for a check response that says when an unavailable name becomes
// free. It returns "" if the TLD does not publish that time, or if there is no such time.
func dropReason(tx *store.ReadTx, tld *registry.TLD, name registry.DomainName) string {
	if !tld.Policy.DropList {
		return ""
	}
	if drop, found := policy.DropOf(tx, tld, name); found {
		return drop.FreeAt.UTC().Format(reasonFreeAt)
	}
	return ""
}

// isDropped reports whether a create would find the name free although it has not been purged yet.
func isDropped(tx *store.ReadTx, tld *registry.TLD, name registry.DomainName) bool {
	d, found := tx.Domain(name)
	if !found || tx.FeatureLevel() < registry.LevelDrops {
		return false
	}
	at := policy.ScheduledPurge(tx, tld, d)
	return !at.IsZero() && !policy.AddDays(at, tld.Policy.AuctionDays).After(tx.Now())
}

// dropFee returns the drop fee that a create of the name would cost on top of its price. An
// application pays no drop fee, because applications do not race for a name.
func (c *call) dropFee(tx *store.ReadTx, tld *registry.TLD, name registry.DomainName) money.Amount {
	if len(tld.Policy.DropFees) == 0 || c.applies(tx, tld) {
		return money.Amount{}
	}
	return policy.DropFee(tx, tld, name)
}

// dropFees returns the drop fee as a separate fee for the fee extension, or nil if the amount is
// zero.
func dropFees(p *registry.TLDPolicy, amount money.Amount) []eppxml.Fee {
	switch {
	case amount.IsZero():
		return nil
	case p.RefundDropFee:
		return []eppxml.Fee{refundableFee(feeDrop, amount, p.Currency, p.AddGraceDays)}
	default:
		return []eppxml.Fee{refundableFee(feeDrop, amount, p.Currency, 0)}
	}
}

// withCreateFees is withFees for a create, which may have been charged a drop fee too.
func (c *call) withCreateFees(a *commandResult, name string, result *fsmpb.Result) *commandResult {
	p := c.policyOf(name)
	dropFee := money.Of(result.GetDropFeeMinor())
	return c.withFees(a, "creData",
		refundableFee(feeRegistration, money.Of(result.GetChargedMinor()).Minus(dropFee), p.Currency, p.AddGraceDays), result, dropFees(p, dropFee)...)
}
