package invoice

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"cadastre/fsm/house"
	"cadastre/registry"
	"cadastre/store"
)

// maxCustomerItems bounds each list about one customer.
const maxCustomerItems = 200

// Customer is a direct customer with their money. It has no personal data.
type Customer struct {
	Number    uint64             `json:"number"`
	Contacts  []string           `json:"contacts"`
	Earlier   []uint64           `json:"earlier_customers" doc:"The customers to whom these contacts belonged before. Join two if they are the same person."`
	Equal     []uint64           `json:"equal_customers,omitempty" doc:"Those with the same person, organisation and confirmed e-mail address."`
	Accounts  []CustomerAccount  `json:"accounts" doc:"One for each currency in which the customer has or owes money."`
	Debts     []CustomerDebt     `json:"debts,omitempty" doc:"What was bought with payments that staff had assigned to the customer and have taken back. The accounts do not include it."`
	Movements []CustomerMovement `json:"movements" doc:"The newest 200 rows of the accounts, the newest first."`
}

// CustomerAccount is what a customer has in one currency.
type CustomerAccount struct {
	Currency string `json:"currency"`
	Credit   string `json:"credit" doc:"What the customer can spend. It is negative if they owe money."`
	Reserved string `json:"reserved,omitempty" doc:"The part of the credit that pays for orders which have to wait, or keeps names until the customer chooses. If you pay it back, those names can be lost."`
	Refund   string `json:"refund" doc:"What is to be paid back to the customer, and buys nothing."`
	Request  string `json:"payment_request" doc:"The request that shows it, and on which to record a repayment."`
}

// CustomerDebt is what a customer owes for one request.
type CustomerDebt struct {
	Currency string `json:"currency"`
	Amount   string `json:"amount"`
	Request  string `json:"payment_request" doc:"A payment for it, or a credit note for its invoice, settles the debt."`
}

// CustomerMovement is a ledger row of a customer's account.
type CustomerMovement struct {
	Row      uint64 `json:"row"`
	Day      string `json:"day"`
	Kind     string `json:"kind" enum:"payment,sale,refund,move" doc:"A refund sets money aside to be paid back. A move comes from an upgrade, a joining or a cancelled debt."`
	Amount   string `json:"amount" doc:"What it added to the customer's money, with tax."`
	Currency string `json:"currency"`
	Request  string `json:"payment_request"`
}

// CustomerOf describes the customer with the number, or the customer with whom they were joined.
func CustomerOf(tx *store.ReadTx, number uint64) (*Customer, bool) {
	stored, found := tx.Customer(number)
	for found && stored.JoinedInto != 0 {
		stored, found = tx.Customer(stored.JoinedInto)
	}
	if !found {
		return nil, false
	}
	c := &Customer{Number: stored.Number, Contacts: []string{}, Earlier: []uint64{}, Accounts: []CustomerAccount{}, Movements: []CustomerMovement{}}
	for _, link := range tx.CustomerLinks(c.Number, maxCustomerItems) {
		contact, _ := tx.Contact(link.Contact) // a link goes with its contact
		c.Contacts = append(c.Contacts, string(contact.ID))
		for equal := range house.EqualCustomers(tx, contact) {
			if equal != c.Number && !slices.Contains(c.Equal, equal) {
				c.Equal = append(c.Equal, equal)
			}
		}
		for _, p := range tx.PaymentRequests(store.RequestsOf(contact.ROID), maxCustomerItems) {
			if p.CustomerNumber != c.Number && !slices.Contains(c.Earlier, p.CustomerNumber) {
				c.Earlier = append(c.Earlier, p.CustomerNumber)
			}
		}
	}
	for _, p := range tx.PaymentRequests(store.RequestsWithMoneyOf(c.Number), maxCustomerItems) {
		has := tx.MoneyOf(p)
		c.Accounts = append(c.Accounts, CustomerAccount{
			Currency: p.Currency, Credit: has.Credit.Format(p.Currency), Reserved: reservedText(tx, p),
			Refund: has.Refund.Format(p.Currency), Request: p.Reference,
		})
	}
	for _, p := range tx.PaymentRequests(store.OwnDebtsOf(c.Number), maxCustomerItems) {
		c.Debts = append(c.Debts, CustomerDebt{p.Currency, registry.FormatAmount(p.DebtMinor, p.Currency), p.Reference})
	}
	for _, account := range []store.Account{store.CreditAccount(c.Number), store.RefundAccount(c.Number), store.DebtAccount(c.Number)} {
		c.Movements = append(c.Movements, movementsOf(tx, account)...)
	}
	slices.SortFunc(c.Movements, func(a, b CustomerMovement) int { return cmp.Compare(b.Row, a.Row) })
	c.Movements = c.Movements[:min(len(c.Movements), maxCustomerItems)]
	return c, true
}

func movementsOf(tx *store.ReadTx, account store.Account) (newest []CustomerMovement) {
	tx.AccountRowsBefore(account, tx.LedgerLength()+1, func(row *store.LedgerRow) bool {
		amount := row.Amount
		if row.From == account {
			amount = amount.Neg()
		}
		newest = append(newest, CustomerMovement{
			Row: row.Number, Day: tx.Calendar().Day(row.At).Format(time.DateOnly), Kind: strings.TrimPrefix(row.Kind.String(), "customer-"),
			Amount: amount.Format(row.Currency), Currency: row.Currency, Request: row.Request,
		})
		return len(newest) < maxCustomerItems
	})
	return newest
}
