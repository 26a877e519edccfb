package promises

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// openingBalance is what package faults gives the first registrar.
const openingBalance amount = 9_000_000_00

const taxPercent = 21

// amount counts cents.
type amount int64

func (a amount) String() string { return fmt.Sprintf("%.2f", float64(a)/100) }

func (a *amount) UnmarshalText(text []byte) error {
	cents, err := strconv.ParseInt(strings.Replace(string(text), ".", "", 1), 10, 64)
	*a = amount(cents)
	return err
}

// charge is one sale to a registrar.
type charge struct {
	name  string
	price amount
}

// document is an invoice or a credit note.
type document struct {
	Number, Registrar, Month string
	Request                  string `json:"payment_request"`
	Net, Tax, Total          amount
}

func (s *story) charge(registrar, text string, price amount) {
	if price != 0 {
		s.charges[registrar] = append(s.charges[registrar], charge{text, price})
	}
}

func (s *story) openBooks() {
	s.bank = bank{references: map[string]string{}, importedUntil: s.today().Add(-day), openMonth: time.Date(s.now.Year(), s.now.Month(), 1, 0, 0, 0, 0, time.UTC)}
	s.mustOperate("registrar", "create", house, "--house", "--name", "Front desk", "--email", "desk@nic.example", "--tld", renewingTLD)
	s.mustOperate("billing", "settings", "-f", s.file(fmt.Sprintf(`number_prefix = "INV-"
seller = {name = "Example Registry", street = ["Quay 1"], postal_code = "6811 AA", city = "Arnhem", country = "NL", tax_number = "NL000099998B57", registration_number = "1"}
tax = {category = "S", rate = "%d"}
bank_account = [{currency = "EUR", iban = %q}]
`, taxPercent, iban)))
}

// closingOrder closes the first open month, if the books have all its statements.
func (s *story) closingOrder() order {
	next, path := s.bank.openMonth.AddDate(0, 1, 0), "/billing/months/"+s.bank.openMonth.Format("2006-01")
	if s.bank.importedUntil.Before(next) {
		return order{}
	}
	return order{s.inTurn(request{staff, "POST " + path + "/close", object{"long_ago": true}}), func(a answer) {
		s.note("closes a month", path)
		s.hold(chargedOnce, a.isOK(), path, "its closing gets %v", a)
		s.holdSoon(chargedOnce, path, func() error {
			if a := s.call(staff, "GET "+path, nil); !a.isOK() {
				return errors.New(a.body)
			}
			return nil
		})
		s.bank.openMonth = next
	}}
}

// auditBooks computes the accounts and the invoices again, from the orders and the bank's statements.
func (s *story) auditBooks() {
	s.auditPayments()
	documents, invoiced := list[document](s, "/invoices?"), map[string]amount{}
	for n, d := range documents {
		s.hold(chargedOnce, d.Number == fmt.Sprintf("INV-%06d", len(documents)-n), d.Number, "it is number %d", len(documents)-n)
		off := d.Tax*100 - d.Net*taxPercent
		s.hold(chargedOnce, d.Net+d.Tax == d.Total && max(off, -off) <= 100, d.Number, "%+v does not add up", d)
		if d.Request != "" {
			invoiced[d.Request] += d.Total
		}
	}
	err := differences(invoiced, s.sales)
	s.hold(chargedOnce, err == nil, "the customers' invoices", "%v", err)
	for _, id := range []string{registrarA, registrarB} {
		s.auditAccount(id, documents)
	}
}

func (s *story) auditAccount(id string, documents []document) {
	type row struct {
		Kind, Object string
		At           time.Time
		Amount       amount
	}
	balance, deposits := openingBalance+s.bank.paidBy(id)-s.reservedBy(id), amount(0)
	ordered, charged := map[string]int{}, map[string]int{}
	for _, c := range s.charges[id] {
		ordered[fmt.Sprint(c)]++
		balance -= c.price
	}
	closedCharges, invoiced := map[string]amount{}, map[string]amount{}
	for _, r := range list[row](s, "/registrars/"+id+"/ledger?") {
		switch {
		case r.Kind == "deposit":
			deposits += r.Amount
		case !slices.Contains([]string{"tax", "reserve", "release"}, r.Kind): // a pending transfer reserves its price
			charged[fmt.Sprint(charge{r.Object, -r.Amount})]++
			if r.At.Before(s.bank.openMonth) {
				closedCharges[r.At.Format("2006-01")] -= r.Amount
			}
		}
	}
	for _, d := range documents {
		if d.Registrar == id {
			invoiced[d.Month] += d.Net
			balance -= d.Tax
		}
	}
	s.hold(bookedOnce, deposits == openingBalance+s.bank.paidBy(id), id, "it has paid %v, and %v is booked", s.bank.paidBy(id), deposits-openingBalance)
	err := errors.Join(differences(charged, ordered), differences(invoiced, closedCharges))
	s.hold(chargedOnce, err == nil, id, "%v", err)
	var shown struct{ Accounts []struct{ Balance amount } }
	s.require(json.Unmarshal([]byte(s.must("GET /registrars/"+id+"/accounts", nil)), &shown))
	s.hold(chargedOnce, shown.Accounts[0].Balance == balance, id, "its balance is %v, and should be %v", shown.Accounts[0].Balance, balance)
}
