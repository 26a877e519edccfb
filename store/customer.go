package store

import (
	"strconv"
	"strings"

	"cadastre/registry"
	"cadastre/registry/money"
)

// The direct customers. Their money is in the ledger, and their names and addresses are those of their contacts.
const (
	tableCustomer        table = 0xe7 // number → DirectCustomer
	tableCustomerLink    table = 0xed // contact → CustomerLink
	tableCustomerContact table = 0xee // number, contact
)

// TaskDueNames makes a payment request for each name that is due and has none.
const TaskDueNames TaskKind = 239

// TaskNoHolder notes a name that waits for staff because it has no holder to ask.
const TaskNoHolder TaskKind = 240

// DirectCustomer is somebody who buys from the house registrar.
type DirectCustomer struct {
	Number uint64
	// JoinedInto is set once staff have found that this customer is the same as another. It is the
	// number of the other customer, who then has all that was this customer's.
	JoinedInto uint64
}

func directCustomerFields(f *fields, c *DirectCustomer) {
	number(f, 1, &c.Number)
	number(f, 2, &c.JoinedInto)
}

// Customer returns the direct customer with the number.
func (tx *ReadTx) Customer(number uint64) (DirectCustomer, bool) {
	return getRow(tx, tableCustomer.key().uint(number), func(value []byte) DirectCustomer { return readValue("customer", value, directCustomerFields) })
}

// CustomersBefore calls fn for the direct customers with a lower number, the newest first, until it
// returns false.
func (tx *ReadTx) CustomersBefore(number uint64, fn func(DirectCustomer) bool) {
	tx.scanBack(tableCustomer.key(), tableCustomer.key().uint(number), func(_, value []byte) bool {
		return fn(readValue("customer", value, directCustomerFields))
	})
}

// PutCustomer writes a direct customer.
func (tx *Tx) PutCustomer(c DirectCustomer) {
	tx.set(tableCustomer.key().uint(c.Number), writeRow(&c, directCustomerFields))
}

// AddCustomer creates a direct customer and returns their number. After a restore, it gives out no
// number that staff may already have seen.
func (tx *Tx) AddCustomer() uint64 {
	number := max(tx.lastNumber(counterCustomers), tx.NumberFloor().Floor) + 1
	tx.set(tableMeta.key().tail("counter/").tail(counterCustomers), uintRow(number))
	tx.PutCustomer(DirectCustomer{Number: number})
	return number
}

const counterCustomers = "customers"

// CustomerLink says to which customer a contact belongs.
type CustomerLink struct {
	Contact  registry.ContactID
	Customer uint64
	// HasNewName and HasNewAddress record what has changed in the contact since it became the
	// customer's.
	HasNewName, HasNewAddress bool
}

func customerLinkFields(f *fields, l *CustomerLink) {
	text(f, 1, &l.Contact)
	number(f, 2, &l.Customer)
	f.flag(3, &l.HasNewName)
	f.flag(4, &l.HasNewAddress)
}

func decodeCustomerLink(value []byte) CustomerLink {
	return readValue("customer of a contact", value, customerLinkFields)
}

func (l CustomerLink) indexKeys() []key {
	if l.Customer == 0 {
		return nil
	}
	return []key{tableCustomerContact.key().uint(l.Customer).tail(l.Contact.Key())}
}

// CustomerLink returns the link of a contact to its customer. It is zero if the contact has none.
func (tx *ReadTx) CustomerLink(id registry.ContactID) CustomerLink {
	link, _ := getRow(tx, tableCustomerLink.key().tail(id.Key()), decodeCustomerLink)
	return link
}

// CustomerOf returns the number of a contact's customer, 0 if it has none.
func (tx *ReadTx) CustomerOf(id registry.ContactID) uint64 { return tx.CustomerLink(id).Customer }

// PutCustomerLink writes a link, or deletes it if it has no customer.
func (tx *Tx) PutCustomerLink(link CustomerLink) {
	old := tx.CustomerLink(link.Contact)
	k := tableCustomerLink.key().tail(link.Contact.Key())
	if link.Customer != 0 {
		tx.set(k, writeRow(&link, customerLinkFields))
	} else if old.Customer != 0 {
		tx.del(k)
	}
	tx.moveIndexes(old.indexKeys(), link.indexKeys())
}

// CustomerLinks returns up to limit links of a customer, by the contact's id.
func (tx *ReadTx) CustomerLinks(number uint64, limit int) (links []CustomerLink) {
	tx.scan(tableCustomerContact.key().uint(number), nil, func(rest, _ []byte) bool {
		links = append(links, tx.CustomerLink(registry.ContactID(rest)))
		return len(links) < limit
	})
	return links
}

// EachCustomerLink calls fn for all links by the contact's id, until it returns false.
func (tx *ReadTx) EachCustomerLink(fn func(CustomerLink) bool) {
	tx.scan(tableCustomerLink.key(), nil, func(_, value []byte) bool { return fn(decodeCustomerLink(value)) })
}

// HasLostItsContact reports whether the contact that a request went to is deleted, or is another customer's by now.
func (tx *ReadTx) HasLostItsContact(p *registry.PaymentRequest) bool {
	return p.Contact != "" && tx.CustomerOf(p.Contact) != p.CustomerNumber
}

// AccountCustomers is the other side of all ledger rows of customers' accounts. These accounts
// divide up the part of the house registrar's account that is the customers' money, and take
// nothing from that account.
const AccountCustomers Account = "registry:customers"

// CreditAccount returns the account with the money that a customer can spend. Its balance is
// negative if the bank took back a payment that was spent.
func CreditAccount(customer uint64) Account {
	return Account("customer:" + strconv.FormatUint(customer, 10))
}

// RefundAccount returns the account with the money that is to be paid back to a customer.
func RefundAccount(customer uint64) Account {
	return Account("refund:" + strconv.FormatUint(customer, 10))
}

// DebtAccount returns the account whose balance is the negative sum of the debts that a customer's
// payment requests have of their own.
func DebtAccount(customer uint64) Account {
	return Account("debt:" + strconv.FormatUint(customer, 10))
}

// IsDebt reports whether the account is a DebtAccount.
func (a Account) IsDebt() bool { return strings.HasPrefix(string(a), "debt:") }

// IsOfCustomer reports whether the account is a CreditAccount, a RefundAccount or a DebtAccount.
func (a Account) IsOfCustomer() bool {
	return strings.HasPrefix(string(a), "customer:") || strings.HasPrefix(string(a), "refund:") || a.IsDebt()
}

// CustomerMoney is what a customer has in one currency.
type CustomerMoney struct{ Credit, Refund money.Amount }

// Total returns the sum of Credit and Refund.
func (m CustomerMoney) Total() money.Amount { return m.Credit.Plus(m.Refund) }

// BalanceOf returns all the money of a request's customer, less the debt of that request.
func (tx *ReadTx) BalanceOf(p *registry.PaymentRequest) money.Amount {
	return tx.MoneyOf(p).Total().Minus(money.Of(p.DebtMinor))
}

// MoneyOf returns the money of a request's customer, in the request's currency.
func (tx *ReadTx) MoneyOf(p *registry.PaymentRequest) CustomerMoney {
	return CustomerMoney{tx.AccountBalance(CreditAccount(p.CustomerNumber), p.Currency), tx.AccountBalance(RefundAccount(p.CustomerNumber), p.Currency)}
}
