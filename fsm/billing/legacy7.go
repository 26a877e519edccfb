package billing

import (
	"slices"
	"strings"
	"time"

	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// moneyOnRequests is the part of Customers for a request without a customer's number.
type moneyOnRequests interface {
	// Repayable returns how much of a request's money can be paid back.
	Repayable(tx *store.ReadTx, p *registry.PaymentRequest) money.Amount
	// JoinsFormerMoney reports whether a new payment would lie on a request beside money of a former
	// person.
	JoinsFormerMoney(tx *store.ReadTx, p *registry.PaymentRequest, amount money.Amount) bool
}

func (p payer) joinsFormerMoney(tx *store.ReadTx, amount money.Amount) bool {
	return p.request != nil && p.customers.JoinsFormerMoney(tx, p.request, amount)
}

// requireRoomForPayment refuses a new payment that would lie on a request beside money of a former person.
func (p payer) requireRoomForPayment(tx *store.ReadTx, amount money.Amount) error {
	if amount.IsNegative() || !p.joinsFormerMoney(tx, amount) {
		return nil
	}
	return core.Refuse(registry.CodeStatusProhibits, "reference", p.reference(),
		"the request has %s from before the contact got another name and e-mail address; pay that back first, "+
			"or book this payment on another request of the contact, which you can make with: cadastre billing request NAME",
		registry.FormatMoney(p.request.BalanceMinor(), p.request.Currency))
}

// Bounds below registry.LevelCustomers and registry.LevelFiveDayTwins.
const (
	// MaxQuotedAtLevel7 bounds the creditor references that are taken from one payment.
	MaxQuotedAtLevel7 = 8
	// maxHandRows bounds the rows of one payer and amount that a bank payment is compared with. The
	// next row counts as a twin, so that a person compares the rest.
	maxHandRows = 200
	// maxRespelledRows bounds the newest payments of one payer and amount whose references are compared.
	maxRespelledRows = returnDays
)

// importedByReference returns, in order, the newest rows in which statements of the given days have brought
// a payment like h. This is the rule below registry.LevelFiveDayTwins. A reversed row counts too: a payment
// that the bank returned is not paid again.
func importedByReference(tx *store.ReadTx, id registry.RegistrarID, h payment, from, to time.Time) (rows []uint64) {
	if registry.IsRequestReference(string(id)) && len(tx.RequestPayments(string(id))) == 0 {
		return nil // this spares most card payments the reading of several days' statements
	}
	var payments []*store.BankPayment
	for day := from; !day.After(to); day = day.AddDate(0, 0, 1) {
		payments = append(payments, slices.DeleteFunc(tx.BankPaymentsOn(h.currency, day), func(p *store.BankPayment) bool {
			return p.Amount != h.amount && p.Batch != h.amount
		})...)
	}
	// The reference of a possible duplicate is not booked, and yet shows no other payment.
	isOfDuplicate := slices.ContainsFunc(payments, func(p *store.BankPayment) bool {
		return p.Doubt == store.DoubtDuplicate && slices.Contains(bankReferences(p), h.reference)
	})
	for _, p := range payments {
		if p.Row != 0 && p.PaidFor() == id && (isOfDuplicate || !isOtherReference(h.reference, p)) {
			rows = append(rows, p.Row)
		}
	}
	return newestRows(rows)
}

// isOtherReference reports whether a reference that is not booked yet belongs to another payment than p.
// Only a reference in the form of the bank's references shows this. A number of staff's own shows nothing.
func isOtherReference(reference string, p *store.BankPayment) bool {
	form := func(text string) string {
		return strings.Map(func(c rune) rune {
			if strings.ContainsRune(core.DecimalDigits+core.CapitalLetters, c) || (c >= 'a' && c <= 'z') {
				return 'x'
			}
			return c
		}, text)
	}
	if hasReference(bankReferences(p), reference) {
		return false
	}
	return slices.ContainsFunc(bankReferences(p), func(own string) bool { return form(own) == form(reference) })
}

// respelled returns the rows in which staff have lately booked the payment with its reference in another case.
func respelled(tx *store.ReadTx, id registry.RegistrarID, h payment) (rows []uint64) {
	if h.reference == "" {
		return nil
	}
	read := 0
	tx.HandPaymentsBack(id, h.currency, h.amount, func(row *store.LedgerRow) bool {
		if hasReference([]string{row.Reference}, h.reference) {
			rows = append(rows, row.Number)
		}
		read++
		return read < maxRespelledRows && row.At.After(tx.Now().AddDate(0, 0, -returnDays))
	})
	return rows
}
