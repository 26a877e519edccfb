package core

import (
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/registry/policy"
)

// Staff and imports can give a registered name the prices from its entry on the list of premium
// names. The registrar's agreement to these prices is given outside this system.

// maxAgreedMinor bounds an imported price, so that the renewals of a century do not overflow.
const maxAgreedMinor = 1 << 50

// setPriceClass gives the new version of a domain the current prices of the class, or the usual
// prices if class is "".
func (r *Context) setPriceClass(tld *registry.TLD, next *registry.Domain, class string) error {
	listed := policy.PricesOfNew(r.tx, tld, next.Name, r.now)
	switch {
	case class == "":
		next.PriceClass = ""
		next.Agreed = registry.AgreedPrices{}
	case !listed.IsPremium():
		return Refuse(registry.CodeParameterPolicy, "price_class", class,
			"the name is not on the list of premium names, which has the prices; add it first: cadastre premium load")
	case listed.Class != class:
		return Refuse(registry.CodeParameterPolicy, "price_class", class,
			"the name is on the list of premium names with the class %s; give that, or change the list first", listed.Class)
	default:
		next.PriceClass, next.Agreed = class, listed.Agreed(r.now)
	}
	return nil
}

// setPrices gives an imported domain its price class. It takes the prices from the source if it has
// them, and otherwise from the list of premium names.
func (m *importer) setPrices(tld *registry.TLD, d *registry.Domain, o *fsmpb.ImportedObject) {
	class := o.GetPriceClass()
	agreed := o.GetAgreedPrices()
	if class == "" && !o.GetPremium() {
		return
	}
	isFine := registry.HasThirdDecimal(agreed.GetRenewMinor()) || registry.HasThirdDecimal(agreed.GetRestoreMinor())
	if isFine && registry.UnitOf(tld.Policy.Currency) != registry.Thousandths {
		m.lose(LossPremium, "without its agreed prices: they have three decimals, and %s has fewer; correct them, and import again", tld.Policy.Currency)
		agreed = nil
	}
	listed := policy.PricesOfNew(m.tx, tld, d.Name, m.now)
	switch {
	case class != "" && agreed != nil:
		d.PriceClass, d.Agreed = class, registry.AgreedPrices{
			RenewMinor: agreed.GetRenewMinor(), RestoreMinor: agreed.GetRestoreMinor(), At: importedTime(agreed.GetAtMs()),
		}
		if !listed.IsPremium() {
			m.lose(LossPremium, "it keeps its class %s, and costs the usual prices until its label is on the list of premium names: cadastre premium load", class)
		}
	case listed.IsPremium():
		d.PriceClass, d.Agreed = listed.Class, listed.Agreed(m.now)
		if class != "" && class != listed.Class {
			m.lose(LossPremium, "its class is %s here, as the list of premium names has it, and not %s", listed.Class, class)
		}
	case class != "":
		m.lose(LossPremium, "without its class %s: its label is not on the list of premium names; run cadastre premium load, and import again", class)
	}
}

// reportUnpriced reports a loss for a domain that is on the list of premium names but costs the
// usual prices, unless the source itself says that it has no special prices.
func (m *importer) reportUnpriced(tld *registry.TLD, o *fsmpb.ImportedObject, d *registry.Domain) {
	if d.PriceClass != "" || ImportFacts(o.GetUntold())&FactPrices == 0 {
		return
	}
	if listed := policy.PricesOfNew(m.tx, tld, d.Name, m.now); listed.IsPremium() {
		m.lose(LossPremium, "it renews at the usual price, although the list of premium names says %s %s (class %s); --premium gives it that",
			listed.RenewPrice(1).Format(tld.Policy.Currency), tld.Policy.Currency, listed.Class)
	}
}

func (k *Checker) importedPrices(o *fsmpb.ImportedObject) {
	k.lines("price_class", o.GetPriceClass())
	if p := o.GetAgreedPrices(); p != nil {
		k.TimeInRange("prices_agreed_at", p.GetAtMs())
		k.Require(p.GetAtMs() != 0 && money.Of(p.GetRenewMinor()).IsBetween(money.Amount{}, money.Of(maxAgreedMinor)) &&
			money.Of(p.GetRestoreMinor()).IsBetween(money.Amount{}, money.Of(maxAgreedMinor)),
			"agreed_prices", "", "agreed prices have a date, and are neither negative nor above the highest amount")
	}
}
