package visible

import (
	"cadastre/fsm/billing"
	"cadastre/fsm/fsmpb"
	"cadastre/query/invoice"
	"cadastre/registry"
	"cadastre/store"
)

// FindPaidRequest returns the request of a direct customer, if a ledger row is a payment for it
// into the registrar's account. Otherwise it returns nil.
func (v *View) FindPaidRequest(id registry.RegistrarID, number uint64) *invoice.PaymentRequest {
	row, found := v.tx.LedgerRow(number)
	if !found || row.Kind != store.LedgerDeposit || row.To != store.RegistrarAccount(id) {
		return nil
	}
	if request, err := v.PaymentRequest(row.Request); err == nil && request.Customer != 0 {
		return request
	}
	return nil
}

// IsSaleDue reports whether the next tick will look at a request, as it does after a payment.
func (v *View) IsSaleDue(reference string) bool {
	p, found := v.tx.PaymentRequest(reference)
	return found && v.seesAllTLDs() && !p.CheckAt.IsZero() && !p.CheckAt.After(v.tx.Now())
}

// IsPayer reports whether a text is the id of a registrar, or has the form of a reference or of a name in a TLD.
func (v *View) IsPayer(text string) bool {
	_, isRegistrar := v.tx.Registrar(registry.RegistrarID(text))
	name, _ := registry.ParseTypedName(text) // the empty name has no TLD
	_, hasTLD := v.tx.TLDOf(name)
	return isRegistrar || hasTLD || registry.IsRequestReference(text)
}

// FindImportedRows returns what is stored of the days of a CSV file. It has no personal data.
func (v *View) FindImportedRows(c *fsmpb.BillingImport) (*billing.ImportedRows, error) {
	return invoice.FindImportedRows(v.tx, c)
}

// NameRegistrar returns the name of a registrar, or its id if it has none.
func (v *View) NameRegistrar(id registry.RegistrarID) string {
	if registrar, found := v.tx.Registrar(id); found && registrar.Name != "" {
		return registrar.Name
	}
	return string(id)
}
