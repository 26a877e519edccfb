package core

import (
	"cadastre/registry"
	"cadastre/store"
)

// BillsCustomers reports whether the TLD's direct customers get payment requests.
func BillsCustomers(tx *store.ReadTx, tld *registry.TLD) bool {
	return tld.Policy.DirectEnabled && tx.Books().IssuesInvoices
}

// IsBilledDirectly reports whether the name is renewed only if its registrant pays. One on which the
// TLD's own zone depends never is.
func IsBilledDirectly(tx *store.ReadTx, tld *registry.TLD, d *registry.Domain) bool {
	return d.Registrant != "" && BillsCustomers(tx, tld) && isOfHouse(tx, d) && !isOwnName(tx, d.Name)
}

func isOfHouse(tx *store.ReadTx, d *registry.Domain) bool {
	house, found := tx.HouseRegistrar()
	return found && d.Sponsor == house.ID
}

// isGift reports whether an order gives a billed name time for which its registrant has not paid.
func (r *Context) isGift(tld *registry.TLD, d *registry.Domain, paid *Paid) bool {
	return paid == nil && r.Has(registry.LevelCustomers) && IsBilledDirectly(&r.tx.ReadTx, tld, d)
}

// GiftNote is what front ends say of such an order.
const GiftNote = "This is a gift: the customer is not asked to pay, and gets no invoice. To sell instead, make a payment request."
