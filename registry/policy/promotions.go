package policy

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"cadastre/registry"
	"cadastre/registry/idn/unicode15"
	"cadastre/registry/money"
)

const (
	// MaxPromotions and MaxPromotionRegistrars limit the promotions of a TLD and the registrars of
	// a promotion, because every price is compared with all of them.
	MaxPromotions          = 100
	MaxPromotionRegistrars = 200
	// maxPromotionMinor keeps the price of the longest term far from overflowing an int64.
	maxPromotionMinor = 1e15
)

// IsOfferedTo reports whether the registrar is among those that a promotion is for.
func IsOfferedTo(p *registry.Promotion, id registry.RegistrarID) bool {
	return len(p.Registrars) == 0 || slices.Contains(p.Registrars, id)
}

// PromotionsFor returns the promotions that run or are announced for a registrar. Their lists of
// registrars are removed, so that they do not tell who else gets them.
func PromotionsFor(p *registry.TLDPolicy, id registry.RegistrarID, now time.Time) (offers []registry.Promotion) {
	for _, offer := range p.Promotions {
		if IsOfferedTo(&offer, id) && now.Before(offer.Until) {
			offer.Registrars = nil
			offers = append(offers, offer)
		}
	}
	return offers
}

// checkPromotions says what is wrong with the list, "" if nothing is.
func checkPromotions(p *registry.TLDPolicy) string {
	if len(p.Promotions) > MaxPromotions {
		return fmt.Sprintf("a TLD has at most %d promotions; take out those that have ended", MaxPromotions)
	}
	seen := map[string]bool{}
	for i := range p.Promotions {
		offer := &p.Promotions[i]
		if offer.Name == "" || len(offer.Name) > maxClassChars || strings.ContainsFunc(offer.Name, registry.IsDeceptive) || seen[offer.Name] {
			return fmt.Sprintf("%s cannot name a promotion: each needs a name of its own, in one line of at most %d bytes", unicode15.Quote(offer.Name), maxClassChars)
		}
		if reason := checkPromotion(offer); reason != "" {
			return fmt.Sprintf("the promotion %s %s", unicode15.Quote(offer.Name), reason)
		}
		seen[offer.Name] = true
	}
	return ""
}

func checkPromotion(p *registry.Promotion) string {
	isUnknown := func(o registry.Operation) bool {
		return o != registry.OperationCreate && o != registry.OperationRenew && o != registry.OperationTransfer && o != registry.OperationRestore
	}
	switch {
	case p.From.IsZero() || !p.Until.After(p.From):
		return "needs a from, and a later until"
	case len(p.Operations) == 0 || len(p.Operations) > 4 || slices.ContainsFunc(p.Operations, isUnknown):
		return "needs operations: some of create, renew, transfer and restore"
	case len(p.Years) > MaxTermYears || slices.ContainsFunc(p.Years, func(years uint32) bool { return years == 0 || years > MaxTermYears }):
		return fmt.Sprintf("can only be for terms of 1 to %d years", MaxTermYears)
	case len(p.Years) > 0 && slices.Contains(p.Operations, registry.OperationRestore):
		return "names years, but a restore has no term: give restores a promotion of their own"
	case len(p.Registrars) > MaxPromotionRegistrars:
		return fmt.Sprintf("names more than %d registrars", MaxPromotionRegistrars)
	case p.PriceMinor < 0 || money.Of(p.PriceMinor).Greater(money.Of(maxPromotionMinor)):
		return "has a price that is negative or too high"
	case p.DiscountPercent > MaxDiscountPercent || (p.DiscountPercent != 0 && p.PriceMinor != 0):
		return "needs either a price or a discount of 1 to 100 per cent"
	}
	for _, id := range p.Registrars {
		if parsed, err := registry.ParseRegistrarID(string(id)); err != nil || parsed != id {
			return fmt.Sprintf("names %s, which is no id of a registrar", unicode15.Quote(string(id)))
		}
	}
	return ""
}
