package core

import (
	"slices"

	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// BillsCustomers reports whether the TLD's direct customers get payment requests.
func BillsCustomers(tx *store.ReadTx, tld *registry.TLD) bool {
	return tld.Policy.DirectEnabled && tx.Books().IssuesInvoices
}

// IsBilledDirectly reports whether the name is renewed only if its registrant pays. One on which the
// TLD's own zone depends never is.
func IsBilledDirectly(tx *store.ReadTx, tld *registry.TLD, d *registry.Domain) bool {
	if !tld.Policy.DirectEnabled || d.Registrant == "" {
		return false
	}
	house, found := tx.HouseRegistrar()
	isOwn := func(other *registry.TLD) bool { return policy.OwnName(&other.Policy, d.Name) != "" }
	return found && d.Sponsor == house.ID && BillsCustomers(tx, tld) && !slices.ContainsFunc(tx.TLDs(), isOwn)
}

// RenewsItself reports whether the name is renewed at its registrar's cost when it expires.
func RenewsItself(tx *store.ReadTx, tld *registry.TLD, d *registry.Domain) bool {
	return tld.Policy.AutoRenew && !IsBilledDirectly(tx, tld, d)
}

// isGift reports whether an order gives a billed name time for which its registrant has not paid.
func (r *Context) isGift(tld *registry.TLD, d *registry.Domain, paid *Paid) bool {
	return paid == nil && r.Has(registry.LevelCustomers) && IsBilledDirectly(&r.tx.ReadTx, tld, d)
}

// GiftNote is what front ends say of such an order.
const GiftNote = "This is a gift: the customer is not asked to pay, and gets no invoice. To sell instead, make a payment request."
