package console

import (
	"maps"
	"slices"
	"strings"

	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/registry/money"
)

// orderCost is what an order takes from the registrar's accounts.
type orderCost struct {
	// net and gross are the sums without and with tax, one for each currency.
	net, gross []string
	// rate is the tax that the accounts keep back, such as "21%", or "" for none.
	rate      string
	isCovered bool
}

// costOf adds up the prices of the items. It needs o.tx.
func (o *ordering) costOf(items []*orderItem) orderCost {
	sums := map[string]money.Amount{}
	for _, i := range items {
		if i.tld != nil && (o.fee != "" || i.price.IsPositive()) { // contacts and hosts have no TLD, and cost nothing
			sums[i.tld.Policy.Currency] = sums[i.tld.Policy.Currency].Plus(i.price)
		}
	}
	cost := orderCost{isCovered: true}
	for _, currency := range slices.Sorted(maps.Keys(sums)) {
		sum := sums[currency]
		account, _ := o.registrar.Account(currency)
		spendable, kept := o.tx.Spendable(o.registrar, account, sum)
		cost.isCovered = cost.isCovered && !sum.Greater(spendable.AtLeastZero())
		cost.net = append(cost.net, formatMoney(sum, currency))
		if _, keptBefore := o.tx.Spendable(o.registrar, account, money.Amount{}); kept.Greater(keptBefore) {
			tax := o.tx.SettingsInForce().HighestTaxIn(o.registrar, o.tx.Calendar().MonthOf(o.tx.Now()))
			cost.rate = strings.TrimSuffix(registry.FormatPercent(int64(tax.Rate)), ".00") + "%"
			sum = sum.Plus(sum.Tax(tax, registry.UnitOf(currency)))
		}
		cost.gross = append(cost.gross, formatMoney(sum, currency))
	}
	return cost
}

// addPrices puts the sum in each currency on the plan's button, states the tax, and warns if the
// registrar's accounts do not cover the order. Items that a direct customer would have to pay for
// are announced as a gift instead.
func (o *ordering) addPrices(p *plan, items []*orderItem, cost orderCost) {
	net := strings.Join(cost.net, " and ")
	if slices.ContainsFunc(items, func(i *orderItem) bool { return i.isBilled }) {
		p.Button += " as a gift"
		p.Warnings = append(p.Warnings, core.GiftNote+" The house registrar is charged "+net+".")
		return
	}
	p.Button += " for " + net
	if cost.rate != "" {
		what := "this comes"
		if len(items) > 1 {
			what = "all " + counted(len(items), "name", "names") + " come"
		}
		p.Button += " plus tax"
		p.Notes = append(p.Notes, "Prices are without tax. With "+cost.rate+" tax, "+what+" to "+strings.Join(cost.gross, " and ")+
			". Your account keeps the tax back until it is invoiced.")
	}
	if !cost.isCovered && !o.registrar.House && o.fee != "" {
		p.Warnings = append(p.Warnings, "The account does not cover this. What cannot be paid will be refused.")
	}
}
