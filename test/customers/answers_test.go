package customers

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// amount counts the smallest units of the registry's currency.
type amount int64

func (a *amount) UnmarshalText(text []byte) error {
	units, err := strconv.ParseInt(strings.Replace(string(text), ".", "", 1), 10, 64)
	*a = amount(units)
	return err
}

type currency struct {
	code   string
	digits int
	// perEuro is how many of its smallest units a euro is worth.
	perEuro amount
}

func (c currency) worth(cents amount) amount { return (cents*c.perEuro + 50) / 100 }

func (c currency) format(a amount) string {
	if a < 0 {
		return "-" + c.format(-a)
	}
	if c.digits == 0 {
		return fmt.Sprint(a)
	}
	text := fmt.Sprintf("%0*d", c.digits+1, a)
	return text[:len(text)-c.digits] + "." + text[len(text)-c.digits:]
}

// date is the day of a date or time in an answer.
type date struct{ time.Time }

func (d *date) UnmarshalJSON(text []byte) (err error) {
	d.Time, err = time.Parse(time.DateOnly, fmt.Sprintf("%.10s", text[1:]))
	return err
}

type request struct {
	Reference, State, Contact string
	// Order is the reference of the order that the customer is to pay instead.
	Order                  string
	Customer               uint64
	PayBy                  date `json:"pay_by"`
	Due, Balance, Reserved amount
	Items                  []item
	Invoices               []document
	CreatedOn              date `json:"created_on"`
	Held                   []heldName
}

// heldName is one that waits for staff.
type heldName struct {
	Name    string
	ToDo    string `json:"to_do"`
	LastDay date   `json:"last_day"`
	IsPaid  bool   `json:"paid"`
	// AwaitsChoice is set if the holder's credit would pay for the name.
	AwaitsChoice bool `json:"awaits_choice"`
}

type customer struct {
	Accounts []customerAccount
	Debts    []debt
}

type customerAccount struct {
	Credit, Refund amount
	Request        string `json:"payment_request"`
}

// debt is what an assignment that was taken back has left on a request.
type debt struct {
	Amount  amount
	Request string `json:"payment_request"`
}

func (c customer) money() amount {
	return sum(c.Accounts, func(a customerAccount) amount { return a.Credit + a.Refund })
}

func (c customer) debt() (total amount) {
	for _, d := range c.Debts {
		total += d.Amount
	}
	return total
}

func (c customer) debtOn(reference string) (total amount) {
	for _, d := range c.Debts {
		if d.Request == reference {
			total += d.Amount
		}
	}
	return total
}

// owes returns the customer's debts, together with any negative balance that a returned payment has left.
func (c customer) owes() amount { return c.debt() - min(0, c.money()) }

type item struct {
	Operation, Name, State string
	Years                  int
	Price, Fee             amount
}

// repayable is the balance without the money that staff are told to keep.
func (r *request) repayable() amount { return r.Balance - r.Reserved }

func (r *request) itemsThatAre(state string) []item {
	return slices.DeleteFunc(slices.Clone(r.Items), func(i item) bool { return i.State != state })
}

func priceOf(items []item) amount { return sum(items, func(i item) amount { return i.Price }) }

func sum[T any](all []T, of func(T) amount) (total amount) {
	for _, each := range all {
		total += of(each)
	}
	return total
}

// document is an invoice or a credit note.
type document struct {
	Number, Type, Registrar, Month, Corrects string
	Request                                  string `json:"payment_request"`
	IssuedOn                                 date   `json:"issued_on"`
	Net, Tax, Total                          amount
}

type domain struct {
	Name, Sponsor, Registrant string
	Statuses                  any
	CreatedAt                 date `json:"created_at"`
	ExpiresAt                 date `json:"expires_at"`
}

func (d *domain) isDeleted() bool { return strings.Contains(fmt.Sprint(d.Statuses), "pendingDelete") }

type bankPayment struct {
	Number                  int
	Reference, State, Doubt string
	Request                 string `json:"payment_request"`
	Amount                  amount
	Day                     date
	Shares                  []share
}

// share is a part of a payment.
type share struct {
	To     string
	Amount amount
}
