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
	// maxContactsCompared bounds the search for the other contacts of a customer.
	maxContactsCompared = 1000
	// maxContactsOfMailbox is how many contacts may share an address before a search by name is quicker.
	maxContactsOfMailbox = 20
	// maxJoined bounds the requests, and the contacts, that joining two customers rewrites.
	maxJoined = 2000
)

// customerOf returns the number of a contact's customer. A contact without a customer is first linked to the
// customer of an equal contact, or to a new customer.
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

// hasConfirmedAddress reports whether a contact is the house registrar's, and has an e-mail address that is
// known to be its own.
func hasConfirmedAddress(tx *store.ReadTx, c *registry.Contact) bool {
	house, found := tx.HouseRegistrar()
	return found && core.ActsFor(c, house.ID) && c.MailAddress() != "" && c.MailAddress() != registry.ErasedEmail
}

// equalContacts yields the contacts that have the given person and organisation, and the given address as their
// confirmed address. Such contacts are one customer. The address alone proves nothing, since agencies give
// their address to many holders. A contact may be yielded twice.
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
		// If many contacts share the address, the search goes on by name.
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

// isComparable reports whether a contact has a name and a confirmed address that works. An imported contact may lack both.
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
		applicant := waitingApplicant(tx, tx.AddressKey(c), c.Postal)
		if applicant != 0 && !yield(applicant) {
			return
		}
		for other := range equalContacts(tx, tx.AddressKey(c), c.Postal) {
			number := tx.CustomerOf(other.ID)
			if other.ROID == c.ROID || number == 0 {
				continue
			}
			if !yield(number) {
				return
			}
		}
	}
}

// equalCustomer returns the first of the EqualCustomers, or 0 if there is none.
func equalCustomer(tx *store.ReadTx, c *registry.Contact) uint64 {
	for number := range EqualCustomers(tx, c) {
		return number
	}
	return 0
}

// waitingApplicant returns the customer of an unpaid application with this address and name, or 0 if there is none.
func waitingApplicant(tx *store.ReadTx, key registry.AddressKey, names []registry.PostalInfo) uint64 {
	for _, application := range tx.PortalRequestsOf(key) {
		p, found := tx.PaymentRequest(application.Payment)
		if found && p.CustomerNumber != 0 && application.WaitsForPayment() && shareName(names, application.Holder.Postal) {
			return p.CustomerNumber
		}
	}
	return 0
}

// customerOfApplicant returns the customer who equals an applicant, or else a new customer. The application is
// nil if it was erased.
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

// shareName reports whether two lists of postal data have a person and organisation in common. It ignores case and spaces.
func shareName(these []registry.PostalInfo, those ...registry.PostalInfo) bool {
	plain := func(p registry.PostalInfo) string {
		return unicode15.Lower(strings.ReplaceAll(p.Name+"\x00"+p.Organization, " ", ""))
	}
	return slices.ContainsFunc(these, func(a registry.PostalInfo) bool {
		return slices.ContainsFunc(those, func(b registry.PostalInfo) bool { return plain(a) == plain(b) })
	})
}

// keepsHolder reports whether a changed contact still names the same person, or the same company. People also
// write "Private" as their organisation. So a contact counts as a company only if its kind says so, or if its
// street and city stay the same.
func keepsHolder(old, next *registry.Contact) bool {
	staysPut := slices.EqualFunc(old.Postal, next.Postal, func(a, b registry.PostalInfo) bool {
		return a.City == b.City && slices.Equal(a.Street, b.Street)
	})
	isCompany := old.Kind == registry.ContactOrganisation || staysPut
	if shareName(old.Postal, next.Postal...) {
		return true
	}
	return isCompany && shareName(companyOf(old), companyOf(next)...)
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

// linkContact keeps the link from a contact to its customer up to date when the contact is written or deleted.
func linkContact(ctx *core.Context, old, next *registry.Contact) {
	tx := ctx.Tx()
	house, hasHouse := tx.HouseRegistrar()
	if !ctx.Has(registry.LevelCustomers) {
		return
	}
	switch {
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

// followChanges moves a contact to another customer once both its holder and its e-mail address have changed,
// together or one after the other. A correction does not count as a change.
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

// joinOnceConfirmed joins a contact's customer to an equal customer, if the contact was a customer by itself
// only because its address was not confirmed.
func joinOnceConfirmed(ctx *core.Context, old, next *registry.Contact) {
	tx := ctx.Read()
	if hasConfirmedAddress(tx, old) {
		return
	}
	from := tx.CustomerOf(next.ID)
	into := equalCustomer(tx, next)
	if into != 0 && into != from && len(tx.CustomerLinks(from, 2)) == 1 {
		_ = join(ctx, from, into) // a customer with too many requests stays separate, and is suggested to staff
	}
}

// closeRequestsOf has the next tick close the requests to a contact that leaves its customer.
func closeRequestsOf(ctx *core.Context, c *registry.Contact) {
	for _, p := range ctx.Tx().PaymentRequests(store.OpenRequestsOfCustomer(ctx.Tx().CustomerOf(c.ID)), maxPastRequests) {
		checkSoon(ctx, p) // the check covers all requests of the account
	}
}

// customerJoin handles the command by which staff give all that one customer has to another customer.
func customerJoin(ctx *core.Context, c *fsmpb.CustomerJoin) (*fsmpb.Result, error) {
	for _, number := range []uint64{c.GetFrom(), c.GetInto()} {
		customer, found := ctx.Tx().Customer(number)
		if !found {
			return nil, core.Refuse(registry.CodeObjectDoesNotExist, "customer", fmt.Sprint(number),
				"there is no such customer; see: cadastre billing customer --contact ID")
		}
		if customer.JoinedInto != 0 {
			return nil, core.Refuse(registry.CodeStatusProhibits, "customer", fmt.Sprint(number),
				"this customer was joined into customer %d; give that number", customer.JoinedInto)
		}
	}
	if err := join(ctx, c.GetFrom(), c.GetInto()); err != nil {
		return nil, err
	}
	return core.OK(), nil
}

// join moves the contacts, requests, money and debts of one customer to another. It writes nothing if it refuses.
func join(ctx *core.Context, from, into uint64) error {
	tx := ctx.Tx()
	requests := tx.PaymentRequests(store.RequestsOfCustomer(from), maxJoined+1)
	links := tx.CustomerLinks(from, maxJoined+1)
	if max(len(requests), len(links)) > maxJoined {
		return core.Refuse(registry.CodeDataPolicy, "customer", fmt.Sprint(from),
			"this customer has more than %d requests or contacts; join the other customer into this one instead", maxJoined)
	}
	for _, link := range links {
		link.Customer = into
		tx.PutCustomerLink(link)
	}
	for _, p := range requests {
		// The money and the debt leave the old accounts before the request changes its customer, and then enter the new accounts.
		had := tx.MoneyOf(p)
		hasMoney := p.ShowsAccount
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
	areTwo := c.GetFrom() != 0 && c.GetInto() != 0 && c.GetFrom() != c.GetInto()
	k.Require(areTwo, "customer", fmt.Sprint(c.GetFrom()), "give the numbers of two different customers")
}

// IsOfItsContact reports whether the person who is now behind a request's contact may learn of the request.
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

// versionOfJoin returns a constant, since a customer's number is never given to another customer.
func versionOfJoin(*store.ReadTx, core.Command) string { return "customers" }
