package policy

import (
	"fmt"
	"time"

	"cadastre/registry"
	"cadastre/registry/idn/unicode15"
	"cadastre/registry/money"
)

// Prices is what operations on one name cost, in minor units of the TLD's currency.
type Prices struct {
	// Class is the price class of a premium name, "" for a name at the TLD's usual prices.
	Class string
	// yearly prices of a registration and of a renewal
	create, renew money.Amount
	// transfer is the price of a transfer, which includes a year.
	transfer, restore money.Amount
}

// IsPremium says whether the prices are not the usual ones of the TLD.
func (p *Prices) IsPremium() bool { return p.Class != "" }

// CreatePrice is the price of a registration for years.
func (p *Prices) CreatePrice(years uint32) money.Amount { return p.create.Times(int64(years)) }

// RenewPrice is the price of a renewal for years.
func (p *Prices) RenewPrice(years uint32) money.Amount { return p.renew.Times(int64(years)) }

// TransferPrice is the price of a transfer: that of the transfer, which includes a year,
// and of a renewal for every further year.
func (p *Prices) TransferPrice(years uint32) money.Amount {
	return p.transfer.Plus(p.renew.Times(int64(years - 1)))
}

// RestorePrice is the price of a restore without the renewal that it may bring.
func (p *Prices) RestorePrice() money.Amount { return p.restore }

// PricesOfNew returns the prices, at a time, of a name that is not registered.
func PricesOfNew(lists Lists, tld *registry.TLD, name registry.DomainName, at time.Time) Prices {
	p, found := premiumName(lists, tld, name.FirstLabel())
	if !found {
		return UsualPrices(tld, at)
	}
	// A transfer of a premium name renews it by a year at its own price.
	if c := priceChange(tld, p.Class, at); c != nil {
		return Prices{Class: p.Class, create: money.Of(c.CreatePriceMinor), renew: money.Of(c.RenewPriceMinor), transfer: money.Of(c.RenewPriceMinor), restore: money.Of(c.RestorePriceMinor)}
	}
	return Prices{Class: p.Class, create: money.Of(p.CreatePriceMinor), renew: money.Of(p.RenewPriceMinor), transfer: money.Of(p.RenewPriceMinor), restore: money.Of(p.RestorePriceMinor)}
}

// PricesOf returns the prices of a registered domain at a time. One that was registered at the usual
// prices keeps them, whatever is on the list of premium names by now. A premium name keeps the prices that were agreed to,
// until its label leaves the list.
func PricesOf(lists Lists, tld *registry.TLD, d *registry.Domain, at time.Time) Prices {
	switch {
	case d.PriceClass == "":
		return UsualPrices(tld, at)
	case !d.Agreed.At.IsZero():
		if _, listed := premiumName(lists, tld, d.Name.FirstLabel()); !listed {
			return UsualPrices(tld, at)
		}
		return agreedPrices(tld, d, at)
	}
	return PricesOfNew(lists, tld, d.Name, at)
}

// UsualPrices returns the prices, at a time, of names that are not premium ones.
func UsualPrices(tld *registry.TLD, at time.Time) Prices {
	if c := priceChange(tld, "", at); c != nil {
		return Prices{create: money.Of(c.CreatePriceMinor), renew: money.Of(c.RenewPriceMinor), transfer: money.Of(c.TransferPriceMinor), restore: money.Of(c.RestorePriceMinor)}
	}
	p := &tld.Policy
	return Prices{create: money.Of(p.CreatePriceMinor), renew: money.Of(p.RenewPriceMinor), transfer: money.Of(p.TransferPriceMinor), restore: money.Of(p.RestorePriceMinor)}
}

// Fee is what a registrar agrees to pay (RFC 8748 section 3.4).
type Fee struct {
	Amount   money.Amount
	Currency string // "" stands for that of the TLD
}

// CheckFee says whether the fee that a registrar gave, nil if it gave none, covers the
// price. Only premium names ask for one (RFC 8748 section 3.8).
func CheckFee(tld *registry.TLD, prices *Prices, fee *Fee, price money.Amount) error {
	wrong := func(code registry.Code, field, value, reason string, args ...any) error {
		return &registry.Error{Code: code, Field: field, Value: value, Reason: fmt.Sprintf(reason, args...)}
	}
	currency := tld.Policy.Currency
	switch {
	case fee == nil && prices.IsPremium():
		return wrong(registry.CodeParameterMissing, "fee", "", "the name is of the price class %s; agree to %s %s with the fee extension (RFC 8748)",
			prices.Class, price.Format(currency), currency)
	case fee == nil:
		return nil
	case fee.Currency != "" && fee.Currency != currency:
		return wrong(registry.CodeParameterRange, "currency", fee.Currency, "prices under this TLD are in %s", currency)
	case fee.Amount.Less(price):
		return wrong(registry.CodeParameterRange, "fee", fee.Amount.Format(currency), "the price is %s",
			price.FormatWithCurrency(currency))
	}
	return nil
}

// MaxPremiumNames bounds the premium names of a policy, which are part of every TLD record
// read. Longer lists have a table of their own.
const MaxPremiumNames = 10000

const maxClassChars = 64

// checkPremiumNames says what is wrong with the list, "" if nothing is.
func checkPremiumNames(names []registry.PremiumName) string {
	if len(names) > MaxPremiumNames {
		return fmt.Sprintf("a TLD has at most %d premium names", MaxPremiumNames)
	}
	seen := make(map[string]bool, len(names))
	for i := range names {
		p := &names[i]
		if seen[p.Label] {
			return fmt.Sprintf("%s is listed twice", unicode15.Quote(p.Label))
		}
		if reason := checkPremiumName(p); reason != "" {
			return reason
		}
		seen[p.Label] = true
	}
	return ""
}
