package e2e

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// yearState is the part of the expectation that a restore takes back. Amounts are in cents.
type yearState struct {
	names    map[string]yearName
	balances map[string]int
	// unbilled has each registrar's charges since the last closing.
	unbilled map[string]int
}

// yearName is a registered name. Its server is "-" if it is not in the zone.
type yearName struct{ registrar, holder, expires, server string }

func (s yearState) clone() yearState {
	return yearState{maps.Clone(s.names), maps.Clone(s.balances), maps.Clone(s.unbilled)}
}

// yearExpectation is what the script of the year has stated so far. It uses no code of the product.
type yearExpectation struct {
	yearState
	invoices, mails, events []string
}

func newYearExpectation() yearExpectation {
	return yearExpectation{yearState: yearState{map[string]yearName{}, map[string]int{}, map[string]int{}}}
}

// add takes a line of the script that begins with ">".
func (e *yearExpectation) add(t *testing.T, kind string, args []string) {
	switch kind {
	case "name":
		e.names[args[1]] = yearName{args[2], args[3], args[4], args[5]}
		e.events = append(e.events, "domain."+args[0]+" "+args[1])
	case "gone":
		delete(e.names, args[1])
		e.events = append(e.events, "domain."+args[0]+" "+args[1])
	case "charge":
		e.balances[args[0]] -= centsOf(t, args[1])
		e.unbilled[args[0]] += centsOf(t, args[1])
	case "balance":
		e.balances[args[0]] += centsOf(t, args[1])
	case "paid":
		e.balances[args[0]] += centsOf(t, args[1])
		e.events = append(e.events, "payment.booked "+args[0]+" "+args[1])
	case "invoiced":
		e.unbilled[args[0]] -= centsOf(t, args[1])
		e.balances[args[0]] -= yearTax(args[0], centsOf(t, args[1]))
	case "sale":
		e.balances["house"] -= centsOf(t, args[1])
		e.addMail(args[0], "Invoice "+e.addInvoice("house", centsOf(t, args[1]))+", paid")
	case "mail":
		e.addMail(args[0], strings.Join(args[1:], " "))
	case "event":
		e.events = append(e.events, strings.Join(args, " "))
	default:
		t.Fatalf("there is no expectation %s", kind)
	}
}

func (e *yearExpectation) addMail(to, subject string) {
	e.mails = append(e.mails, to+"@mail.test: "+subject)
}

// addInvoice takes the tax, and returns the next number of the one sequence.
func (e *yearExpectation) addInvoice(registrar string, net int) string {
	number, tax := fmt.Sprintf("INV-%06d", len(e.invoices)+1), yearTax(registrar, net)
	e.balances[registrar] -= tax
	e.invoices = append(e.invoices, fmt.Sprintln(number, registrar, net, tax, net+tax))
	e.events = append(e.events, "invoice.issued "+number)
	return number
}

func (e *yearExpectation) closeMonth(sender string) {
	for _, registrar := range slices.Sorted(maps.Keys(e.unbilled)) {
		net, title := e.unbilled[registrar], "Invoice "
		if net < 0 {
			title = "Credit note "
		}
		if net != 0 && registrar != "house" {
			e.addMail(registrar, title+e.addInvoice(registrar, net)+" from "+sender)
		}
	}
	clear(e.unbilled)
}

// yearTax needs no rounding, because all net prices are whole euros.
func yearTax(registrar string, net int) int {
	if registrar == "registrar-b" { // reverse charge
		return 0
	}
	return net * 21 / 100
}

// centsOf reads an amount with two decimals.
func centsOf(t *testing.T, amount string) int {
	t.Helper()
	cents, err := strconv.Atoi(strings.Replace(amount, ".", "", 1))
	noError(t, err)
	return cents
}
