package house

import (
	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/store"
)

// Below registry.LevelOneCustomer, a contact that is imported, transferred or rewritten is a customer by itself.

// linkContactAtLevel8 is linkContact below registry.LevelOneCustomer, for a contact that is created or changed.
func linkContactAtLevel8(ctx *core.Context, old, next *registry.Contact) {
	house, hasHouse := ctx.Tx().HouseRegistrar()
	switch {
	case old != nil:
		followChangesAtLevel8(ctx, old, next)
	case !hasHouse || next.Sponsor != house.ID: // only the house registrar's contacts have customers
	case ctx.Party() == core.ByImport || next.HasUnconfirmedEmail:
		customerOf(ctx, next)
	default:
		number := customerAt(ctx, next.MailAddress(), next.Postal, next.ID)
		ctx.Tx().PutCustomerLink(store.CustomerLink{Contact: next.ID, Customer: number})
	}
}

// followChangesAtLevel8 gives a contact a new customer once both its name and its e-mail address have changed.
func followChangesAtLevel8(ctx *core.Context, old, next *registry.Contact) {
	tx := ctx.Tx()
	was := tx.CustomerLink(next.ID)
	if was.Customer == 0 {
		return
	}
	link := was
	link.HasNewName = was.HasNewName || !shareName(old.Postal, next.Postal...)
	link.HasNewAddress = was.HasNewAddress || tx.AddressKey(old) != tx.AddressKey(next)
	if link.HasNewName && link.HasNewAddress {
		link = store.CustomerLink{Contact: next.ID, Customer: tx.AddCustomer()}
		closeRequestsOf(ctx, next)
		lookForDueNames(ctx)
	}
	if link != was {
		tx.PutCustomerLink(link)
	}
}

// customerAt returns the customer who has both this confirmed address and this name, or else a new customer.
// It passes over the contact except.
func customerAt(ctx *core.Context, address string, names []registry.PostalInfo, except registry.ContactID) uint64 {
	tx := ctx.Read()
	key := tx.AddressKeyOf(address)
	if number := waitingApplicant(tx, key, names); number != 0 {
		return number
	}
	var same *registry.Contact
	house, hasHouse := tx.HouseRegistrar()
	seen := 0
	tx.EachContactWithAddress(key, func(c *registry.Contact) bool {
		seen++
		isConfirmed := hasHouse && core.ActsFor(c, house.ID) && !core.HasWrongEmail(tx, c)
		if isConfirmed && c.ID != except && shareName(names, c.Postal...) {
			same = c
		}
		return same == nil && seen < maxContactsCompared
	})
	if same == nil {
		return ctx.Tx().AddCustomer()
	}
	return customerOf(ctx, same)
}
