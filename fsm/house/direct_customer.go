package house

import (
	"fmt"
	"iter"
	"slices"
	"strings"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/idn/unicode15"
	"cadastre/registry/money"
	"cadastre/store"
)

// Which customer a contact belongs to is decided when the contact is written, and stored.

const (
	// maxContactsCompared bounds the contacts among which a customer's are looked for.
	maxContactsCompared = 1000
	// maxContactsOfMailbox is how many contacts share an address before it is quicker to go by the name.
	maxContactsOfMailbox = 20
	// maxJoined bounds the requests, and the contacts, that joining two customers rewrites.
	maxJoined = 2000
)

// customerOf returns the customer of a contact, and gives one to a contact that has none yet.
func customerOf(ctx *core.Context, c *registry.Contact) uint64 {
	tx := ctx.Tx()
	number := tx.CustomerOf(c.ID)
	if number != 0 {
		return number
	}
	// A contact that was billed before customers had numbers is a customer already, whom only staff join.
	if ctx.Has(registry.LevelOneCustomer) && len(tx.PaymentRequests(store.RequestsOf(c.ROID), 1)) == 0 {
		number = equalCustomer(ctx.Read(), c)
	}
	if number == 0 {
		number = tx.AddCustomer()
	}
	tx.PutCustomerLink(store.CustomerLink{Contact: c.ID, Customer: number})
	carryOverContact(ctx, c.ROID, number)
	return number
}

// hasConfirmedAddress reports whether the house registrar has the contact, and a mailbox that is known to be its own.
func hasConfirmedAddress(tx *store.ReadTx, c *registry.Contact) bool {
	house, found := tx.HouseRegistrar()
	return found && core.ActsFor(c, house.ID) && c.MailAddress() != "" && c.MailAddress() != registry.ErasedEmail
}

// equalContacts is the rule that makes a customer. It yields the contacts that have this person and
// organisation, and this address as a confirmed one. The address alone shows nothing, since agencies
// give theirs to many holders. A contact may come twice.
func equalContacts(tx *store.ReadTx, key registry.AddressKey, names []registry.PostalInfo) iter.Seq[*registry.Contact] {
	return func(yield func(*registry.Contact) bool) {
		seen := 0
		goesOn := true
		compare := func(c *registry.Contact) {
			seen++
			if shareName(names, c.Postal...) && tx.AddressKey(c) == key && isComparable(tx, c) {
				goesOn = yield(c)
			}
		}
		tx.EachContactWithAddress(key, func(c *registry.Contact) bool {
			compare(c)
			return goesOn && seen < maxContactsOfMailbox
		})
		house, hasHouse := tx.HouseRegistrar()
		for _, form := range names {
			if !hasHouse || !goesOn || seen < maxContactsOfMailbox {
				return
			}
			name := registry.FoldName(form.Name) + "\x00"
			tx.EachContactNamed(store.NamesSponsoredBy(house.ID), name, "", func(_ string, id registry.ContactID) bool {
				if c, found := tx.Contact(id); found {
					compare(c)
				}
				return goesOn && seen < maxContactsCompared
			})
		}
	}
}

// isComparable reports whether a contact says who it is. An import can bring one without a name or a mailbox.
func isComparable(tx *store.ReadTx, c *registry.Contact) bool {
	isNamed := func(p registry.PostalInfo) bool { return p.Name != "" || p.Organization != "" }
	return hasConfirmedAddress(tx, c) && !core.HasWrongEmail(tx, c) && slices.ContainsFunc(c.Postal, isNamed)
}

// EqualCustomers yields the customer of each application and each other contact that equals the contact.
func EqualCustomers(tx *store.ReadTx, c *registry.Contact) iter.Seq[uint64] {
	return func(yield func(uint64) bool) {
		if !isComparable(tx, c) {
			return
		}
		if number := waitingApplicant(tx, tx.AddressKey(c), c.Postal); number != 0 && !yield(number) {
			return
		}
		for other := range equalContacts(tx, tx.AddressKey(c), c.Postal) {
			if number := tx.CustomerOf(other.ID); other.ROID != c.ROID && number != 0 && !yield(number) {
				return
			}
		}
	}
}

// equalCustomer returns the first of the EqualCustomers, 0 if there is none.
func equalCustomer(tx *store.ReadTx, c *registry.Contact) uint64 {
	for number := range EqualCustomers(tx, c) {
		return number
	}
	return 0
}

// waitingApplicant returns the customer of an unpaid application with this address and name, 0 if there is none.
func waitingApplicant(tx *store.ReadTx, key registry.AddressKey, names []registry.PostalInfo) uint64 {
	for _, application := range tx.PortalRequestsOf(key) {
		p, found := tx.PaymentRequest(application.Payment)
		if found && p.CustomerNumber != 0 && application.WaitsForPayment() && shareName(names, application.Holder.Postal) {
			return p.CustomerNumber
		}
	}
	return 0
}

// customerOfApplicant takes nil for an application that is erased.
func customerOfApplicant(ctx *core.Context, application *registry.PortalRequest) uint64 {
	if application == nil || application.Holder == nil {
		return ctx.Tx().AddCustomer()
	}
	names := []registry.PostalInfo{application.Holder.Postal}
	if !ctx.Has(registry.LevelOneCustomer) {
		return customerAt(ctx, application.Address, names, "")
	}
	key := ctx.Tx().AddressKeyOf(application.Address)
	if number := waitingApplicant(ctx.Read(), key, names); number != 0 {
		return number
	}
	if equal := slices.Collect(equalContacts(ctx.Read(), key, names)); len(equal) > 0 {
		return customerOf(ctx, equal[0])
	}
	return ctx.Tx().AddCustomer()
}

// shareName compares the person and the organisation, without regard to case and spacing.
func shareName(these []registry.PostalInfo, those ...registry.PostalInfo) bool {
	plain := func(p registry.PostalInfo) string {
		return unicode15.Lower(strings.ReplaceAll(p.Name+"\x00"+p.Organization, " ", ""))
	}
	return slices.ContainsFunc(these, func(a registry.PostalInfo) bool {
		return slices.ContainsFunc(those, func(b registry.PostalInfo) bool { return plain(a) == plain(b) })
	})
}

// keepsHolder reports whether a contact still names the same company or, if it is none, the same person.
// People also write "Private" for their organisation, so a company is known by its kind, or by staying where it is.
func keepsHolder(old, next *registry.Contact) bool {
	staysPut := slices.EqualFunc(old.Postal, next.Postal, func(a, b registry.PostalInfo) bool {
		return a.City == b.City && slices.Equal(a.Street, b.Street)
	})
	isCompany := old.Kind == registry.ContactOrganisation || staysPut
	return shareName(old.Postal, next.Postal...) || isCompany && shareName(companyOf(old), companyOf(next)...)
}

// companyOf returns the names of a contact's organisation, without its contact person.
func companyOf(c *registry.Contact) (names []registry.PostalInfo) {
	for _, form := range c.Postal {
		if form.Organization != "" && c.Kind != registry.ContactPerson {
			names = append(names, registry.PostalInfo{Organization: form.Organization})
		}
	}
	return names
}

// linkContact keeps the customer of a contact up to date.
func linkContact(ctx *core.Context, old, next *registry.Contact) {
	tx := ctx.Tx()
	switch house, hasHouse := tx.HouseRegistrar(); {
	case !ctx.Has(registry.LevelCustomers):
	case next == nil:
		closeRequestsOf(ctx, old)
		tx.PutCustomerLink(store.CustomerLink{Contact: old.ID})
	case !ctx.Has(registry.LevelOneCustomer):
		linkContactAtLevel8(ctx, old, next)
	case old != nil && tx.CustomerOf(next.ID) != 0:
		followChanges(ctx, old, next)
		joinOnceConfirmed(ctx, old, next)
	case hasHouse && next.Sponsor == house.ID:
		customerOf(ctx, next)
	}
}

// followChanges takes a contact for somebody else's once both its holder and its address have changed,
// at once or in turn. Corrections do not count.
func followChanges(ctx *core.Context, old, next *registry.Contact) {
	if ctx.IsCorrection() {
		return
	}
	tx := ctx.Tx()
	was := tx.CustomerLink(next.ID)
	link := was
	link.HasNewName = was.HasNewName || !keepsHolder(old, next)
	link.HasNewAddress = was.HasNewAddress || tx.AddressKey(old) != tx.AddressKey(next)
	if link.HasNewName && link.HasNewAddress {
		link = store.CustomerLink{Contact: next.ID, Customer: equalCustomer(ctx.Read(), next)}
		if link.Customer == 0 {
			link.Customer = tx.AddCustomer()
		}
		closeRequestsOf(ctx, next)
	}
	if link != was {
		tx.PutCustomerLink(link)
	}
	if link.Customer != was.Customer {
		lookForDueNames(ctx)
		ctx.EndFormerRoles(next)
	}
}

// joinOnceConfirmed applies the rule to a contact that was a customer by itself for want of a confirmed address.
func joinOnceConfirmed(ctx *core.Context, old, next *registry.Contact) {
	tx := ctx.Read()
	if hasConfirmedAddress(tx, old) {
		return
	}
	from := tx.CustomerOf(next.ID)
	into := equalCustomer(tx, next)
	if into != 0 && into != from && len(tx.CustomerLinks(from, 2)) == 1 {
		_ = join(ctx, from, into) // one who has too many requests stays as she is, and is offered to staff
	}
}

// closeRequestsOf has the next tick close the requests to a contact that leaves its customer.
func closeRequestsOf(ctx *core.Context, c *registry.Contact) {
	for _, p := range ctx.Tx().PaymentRequests(store.OpenRequestsOfCustomer(ctx.Tx().CustomerOf(c.ID)), maxPastRequests) {
		checkSoon(ctx, p) // which looks at all requests of its account
	}
}

// customerJoin gives all that one customer has to another.
func customerJoin(ctx *core.Context, c *fsmpb.CustomerJoin) (*fsmpb.Result, error) {
	tx, from, into := ctx.Tx(), c.GetFrom(), c.GetInto()
	for _, number := range []uint64{from, into} {
		if customer, found := tx.Customer(number); !found {
			return nil, core.Refuse(registry.CodeObjectDoesNotExist, "customer", fmt.Sprint(number), "there is no such customer; see: cadastre billing customer --contact ID")
		} else if customer.JoinedInto != 0 {
			return nil, core.Refuse(registry.CodeStatusProhibits, "customer", fmt.Sprint(number), "she is customer %d by now; give that number", customer.JoinedInto)
		}
	}
	if err := join(ctx, from, into); err != nil {
		return nil, err
	}
	return core.OK(), nil
}

// join writes nothing if it refuses.
func join(ctx *core.Context, from, into uint64) error {
	tx := ctx.Tx()
	requests, links := tx.PaymentRequests(store.RequestsOfCustomer(from), maxJoined+1), tx.CustomerLinks(from, maxJoined+1)
	if max(len(requests), len(links)) > maxJoined {
		return core.Refuse(registry.CodeDataPolicy, "customer", fmt.Sprint(from), "she has more than %d requests or contacts; join the other customer into her instead", maxJoined)
	}
	for _, link := range links {
		link.Customer = into
		tx.PutCustomerLink(link)
	}
	for _, p := range requests {
		had, hasMoney := tx.MoneyOf(p), p.ShowsAccount
		if hasMoney {
			book(ctx, p, store.LedgerCustomerMove, store.CustomerMoney{Credit: had.Credit.Neg(), Refund: had.Refund.Neg()})
		}
		debt := money.Of(p.DebtMinor)
		addDebt(ctx, p, store.LedgerCustomerMove, debt.Neg())
		p.CustomerNumber = into
		addDebt(ctx, p, store.LedgerCustomerMove, debt)
		if hasMoney {
			book(ctx, p, store.LedgerCustomerMove, had)
		}
		if hasMoney || p.Has(registry.ItemOpen) {
			checkSoon(ctx, p)
		} else {
			tx.PutPaymentRequest(p)
		}
	}
	tx.PutCustomer(store.DirectCustomer{Number: from, JoinedInto: into})
	return nil
}

func checkCustomerJoin(k *core.Checker, c *fsmpb.CustomerJoin) {
	k.Require(c.GetFrom() != 0 && c.GetInto() != 0 && c.GetFrom() != c.GetInto(), "customer", fmt.Sprint(c.GetFrom()), "give the numbers of two different customers")
}

// IsOfItsContact reports whether whoever is behind the contact of a request now may learn of it.
func IsOfItsContact(tx *store.ReadTx, p *registry.PaymentRequest) bool {
	if p.CustomerNumber == 0 {
		return !IsOfFormerPerson(tx, p)
	}
	return !tx.HasLostItsContact(p)
}

func targetOfJoin(c *fsmpb.CustomerJoin) string {
	if c.GetFrom() == 0 {
		return ""
	}
	return fmt.Sprint("customer ", c.GetFrom())
}

// versionOfJoin never changes, since a customer's number is never given to another.
func versionOfJoin(*store.ReadTx, core.Command) string { return "customers" }
