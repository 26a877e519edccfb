package policy

import (
	"slices"
	"time"

	"cadastre/registry"
	"cadastre/registry/money"
)

// Sale is an operation on a name that a registrar pays for.
type Sale struct {
	Operation registry.Operation
	// Domain is the registered name. Without one, Name is priced as a new name.
	Domain    *registry.Domain
	Name      registry.DomainName
	Registrar registry.RegistrarID
	// Years is 0 for a restore.
	Years uint32
	// Token is an allocation token that CheckToken has accepted, or nil.
	Token *registry.AllocationToken
	At    time.Time
}

// Quote is what a sale costs.
type Quote struct {
	Amount money.Amount
	// List has the name's prices before tokens and promotions.
	List Prices
	// Promotion is the name of the promotion that gave the price, or "".
	Promotion string
}

// Price decides what a sale costs. Every charge and every quote comes from here, and a refund gives
// back the amount that was decided here.
//
// It starts from the name's list price. A token with a price of its own replaces that. Otherwise the
// lowest of the list price, the token's discount and the promotions holds, so they never add up.
func Price(lists Lists, tld *registry.TLD, s Sale) Quote {
	var q Quote
	if s.Domain != nil {
		q.List = PricesOf(lists, tld, s.Domain, s.At)
	} else {
		q.List = PricesOfNew(lists, tld, s.Name, s.At)
	}
	listed := q.List.priceOf(s.Operation, s.Years)
	unit := registry.UnitOf(tld.Policy.Currency)
	if unit != registry.Hundredths && lists != nil {
		unit = registry.UnitAt(lists.FeatureLevel(), tld.Policy.Currency)
	}
	q.Amount = PriceOfToken(s.Token, &q.List, listed, s.Years, unit)
	if unit != registry.Thousandths { // a list or a token may be from a time when the TLD had another currency
		q.Amount = q.Amount.Cut(registry.Hundredths)
	}
	if t := s.Token; t != nil && t.HasPrice && !(t.SparesPremium && q.List.IsPremium()) {
		return q
	}
	for i := range tld.Policy.Promotions {
		p := &tld.Policy.Promotions[i]
		if !covers(p, &s) || (q.List.IsPremium() && !p.IncludesPremium) {
			continue
		}
		amount := money.Of(p.PriceMinor).Times(int64(max(1, s.Years)))
		if p.DiscountPercent != 0 {
			amount = discounted(listed, p.DiscountPercent, unit)
		}
		if amount.Less(q.Amount) {
			q.Amount = amount
			q.Promotion = p.Name
		}
	}
	return q
}

// Renewal is the sale of further years to the sponsor of a domain.
func Renewal(d *registry.Domain, years uint32, at time.Time) Sale {
	return Sale{Operation: registry.OperationRenew, Domain: d, Registrar: d.Sponsor, Years: years, At: at}
}

func (p *Prices) priceOf(operation registry.Operation, years uint32) money.Amount {
	switch operation {
	case registry.OperationCreate:
		return p.CreatePrice(years)
	case registry.OperationRenew:
		return p.RenewPrice(years)
	case registry.OperationTransfer:
		return p.TransferPrice(years)
	default:
		return p.RestorePrice()
	}
}

func covers(p *registry.Promotion, s *Sale) bool {
	return !s.At.Before(p.From) && s.At.Before(p.Until) && slices.Contains(p.Operations, s.Operation) &&
		(len(p.Years) == 0 || slices.Contains(p.Years, s.Years)) && IsOfferedTo(p, s.Registrar)
}

// discounted takes a percentage off an amount, and rounds to the unit in the registrar's favour.
func discounted(amount money.Amount, percent uint32, unit registry.Unit) money.Amount {
	if percent == 0 {
		return amount
	}
	kept := int64(MaxDiscountPercent - min(percent, MaxDiscountPercent))
	return amount.ShareDown(kept, MaxDiscountPercent, unit)
}
