package billing

import (
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// closeAccountAtOneRate closes an account in a closing that began before registry.LevelTaxOfSale. One
// invoice has the whole month, at the tax of the day of the closing.
func closeAccountAtOneRate(ctx *core.Context, books *store.Books, settings *registry.BillingSettings) bool {
	c := books.Closing
	a := &c.Account
	net := a.Charges.Minus(a.RecoveredAmount)
	unbilled := a.EarlierCharges
	registrar, found := ctx.Tx().Registrar(a.Registrar)
	switch {
	case settings.NoInvoices || !found || registrar.House:
		unbilled = unbilled.Plus(net)
	case net.IsZero() && (a.Recovered != 0 || !a.HasCharges):
		a.Invoice = a.Recovered
	default:
		details, missing := settings.DetailsOf(registrar)
		if missing != "" {
			c.WaitsFor = a.Registrar
			return false
		}
		gross := net.Plus(net.Tax(details.Tax, ctx.Unit(a.Currency)))
		owed := ctx.Tx().Billed(a.Registrar, a.Currency).Plus(unbilled).Plus(gross).Minus(a.Paid)
		invoice := &store.Invoice{
			Registrar: a.Registrar,
			Currency:  a.Currency,
			Month:     c.Month,
			Details:   details,
			Net:       net,
			Due:       money.Min(gross, owed).AtLeastZero(),
		}
		Issue(ctx, books, settings, invoice)
		a.Invoice = invoice.Sequence
		c.Invoices++
	}
	ctx.Tx().AddBilled(a.Registrar, a.Currency, unbilled)
	ctx.Tx().PutAccountMonth(a)
	c.Accounts++
	return true
}

// hasOneRate reports whether the tax of a lost document follows from its net amount at a single rate.
// This is the rule below registry.LevelTaxOfSale.
func hasOneRate(lost *fsmpb.RecoveredInvoice) bool {
	want := money.Of(lost.GetNetMinor()).Tax(core.TaxFromProto(lost.GetTax()), registry.Hundredths)
	return money.Of(lost.GetTaxMinor()) == want
}

// beginAccruedTax marks the books of a registry that reaches registry.LevelAccruedTax with rows in its
// ledger. The staff of such a registry choose when tax begins to count.
func beginAccruedTax(ctx *core.Context, formerLevel uint32) {
	if formerLevel < registry.LevelAccruedTax && ctx.Has(registry.LevelAccruedTax) && ctx.Tx().LedgerLength() > 0 {
		books := ctx.Tx().Books()
		books.PredatesAccruedTax = true
		books.UncountedRows = ctx.Tx().LedgerLength()
		ctx.Tx().PutBooks(&books)
	}
}
