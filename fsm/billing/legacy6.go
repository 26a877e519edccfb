package billing

import (
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// closeAccountAtOneRate is closeAccount for a closing that began before registry.LevelTaxOfSale: one
// invoice has the whole month, at the tax of the day of the closing.
func closeAccountAtOneRate(ctx *core.Context, books *store.Books, settings *registry.BillingSettings) bool {
	c, a := books.Closing, &books.Closing.Account
	net, unbilled := registry.Sum(a.ChargesMinor, -a.RecoveredMinor), a.EarlierChargesMinor
	registrar, found := ctx.Tx().Registrar(a.Registrar)
	switch {
	case settings.NoInvoices || !found || registrar.House:
		unbilled = registry.Sum(unbilled, net)
	case net == 0 && (a.Recovered != 0 || !a.HasCharges):
		a.Invoice = a.Recovered
	default:
		details, missing := settings.DetailsOf(registrar)
		if missing != "" {
			c.WaitsFor = a.Registrar
			return false
		}
		gross := registry.Sum(net, details.Tax.InUnit(net, ctx.Unit(a.Currency)))
		owed := registry.Sum(ctx.Tx().BilledMinor(a.Registrar, a.Currency), unbilled, gross, -a.PaidMinor)
		invoice := &store.Invoice{Registrar: a.Registrar, Currency: a.Currency, Month: c.Month, Details: details, NetMinor: net, DueMinor: max(0, registry.Least(gross, owed))}
		Issue(ctx, books, settings, invoice)
		a.Invoice = invoice.Sequence
		c.Invoices++
	}
	ctx.Tx().AddBilled(a.Registrar, a.Currency, unbilled)
	ctx.Tx().PutAccountMonth(a)
	c.Accounts++
	return true
}

// hasOneRate is checkRecoveredTax below registry.LevelTaxOfSale.
func hasOneRate(lost *fsmpb.RecoveredInvoice) bool {
	return lost.GetTaxMinor() == core.TaxFromProto(lost.GetTax()).On(lost.GetNetMinor())
}

// beginAccruedTax leaves it to the staff of a registry that has a ledger when tax begins to count.
func beginAccruedTax(ctx *core.Context, formerLevel uint32) {
	if formerLevel < registry.LevelAccruedTax && ctx.Has(registry.LevelAccruedTax) && ctx.Tx().LedgerLength() > 0 {
		books := ctx.Tx().Books()
		books.PredatesAccruedTax, books.UncountedRows = true, ctx.Tx().LedgerLength()
		ctx.Tx().PutBooks(&books)
	}
}
