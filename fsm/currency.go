package fsm

import (
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// CurrencyOfBooking returns the currency that a booking's amount is in: the one that it names, or else
// that of its invoice, of the row that it undoes, or of the registrar's main account.
func CurrencyOfBooking(tx *store.ReadTx, c *fsmpb.BillingBook) string {
	if c.GetCurrency() != "" {
		return c.GetCurrency()
	}
	if invoice, found := tx.Invoice(c.GetInvoice()); found {
		return invoice.Currency
	}
	if row, found := tx.LedgerRow(c.GetUndoes()); found {
		return row.Currency
	}
	if registrar, found := tx.Registrar(registry.RegistrarID(c.GetRegistrar())); found {
		return registrar.Currency
	}
	return ""
}
