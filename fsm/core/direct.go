package core

import (
	"cadastre/registry"
	"cadastre/store"
)

// BillsCustomers reports whether the TLD's direct customers get payment requests.
func BillsCustomers(tx *store.ReadTx, tld *registry.TLD) bool {
	return tld.Policy.DirectEnabled && tx.Books().IssuesInvoices
}

// IsBilledDirectly reports whether the name is renewed only if its registrant pays. This is never
// so for a name on which the TLD's own zone depends.
func IsBilledDirectly(tx *store.ReadTx, tld *registry.TLD, d *registry.Domain) bool {
	return d.Registrant != "" && BillsCustomers(tx, tld) && isOfHouse(tx, d) && !isOwnName(tx, d.Name)
}

func isOfHouse(tx *store.ReadTx, d *registry.Domain) bool {
	house, found := tx.HouseRegistrar()
	return found && d.Sponsor == house.ID
}

// isGift reports whether an order adds time to a directly billed name without a payment by its
// registrant.
func (r *Context) isGift(tld *registry.TLD, d *registry.Domain, paid *Paid) bool {
	return paid == nil && r.Has(registry.LevelCustomers) && IsBilledDirectly(&r.tx.ReadTx, tld, d)
}

// isChargeForGift reports whether the house registrar bears a charge that no customer has paid, in
// a TLD whose customers are billed. No invoice will have that charge.
func isChargeForGift(tx *store.ReadTx, charge *store.LedgerRow) bool {
	tld, found := tx.TLDOf(registry.DomainName(charge.Object))
	if !found || charge.Request != "" || !BillsCustomers(tx, tld) {
		return false
	}
	house, hasHouse := tx.HouseRegistrar()
	return hasHouse && charge.From == store.RegistrarAccount(house.ID)
}

// GiftNote is the text that front ends show for an order that is a gift (see isGift).
const GiftNote = "This is a gift: the customer is not asked to pay, and gets no invoice. To sell instead, make a payment request."
