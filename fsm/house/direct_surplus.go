package house

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"cadastre/fsm/billing"
	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// A renewal request is an offer, which a customer declines by silence. So the age of the requests does not tell
// which of them the surplus of a payment is for. This file finds what a payment leaves to choose from.

// ChoiceFor implements billing.Customers. It changes nothing.
//
// For example, a payment quotes a request for 12.10. The customer is also asked for 24.20 for two other names, and for
// 72.60 to restore a name that was deleted before the bank had the payment. The choice has 12.10 as needed, and these
// two requests.
func (Customers) ChoiceFor(tx *store.ReadTx, p *store.BankPayment) (choice billing.Choice) {
	paid, found := tx.PaymentRequest(p.Request)
	if !found {
		return choice
	}
	isOpenSum := isSumOfOpenRequests(tx, paid, p)
	quoted := neededByQuoted(tx, paid, p, isOpenSum)
	if isRepeatedAtLevel12(tx, quoted, isOpenSum) {
		return choice
	}
	if p.Amount.Greater(quoted.needed) {
		choice = choiceBeside(tx, paid, quoted.hasName, p.Day)
		choice.Named = findNamesOfOthers(tx, paid, p)
	}
	return quoted.addTo(choice)
}

// findNamesOfOthers returns the names that stand as whole words in the text of a payment to the request paid, and that
// are in the open requests of other customers. An agency may pay for two clients with the reference of one.
func findNamesOfOthers(tx *store.ReadTx, paid *registry.PaymentRequest, p *store.BankPayment) (named []billing.OtherRequest) {
	if tx.FeatureLevel() < registry.LevelSurplusNamesOthers {
		return nil
	}
	isOfOther := func(other *registry.PaymentRequest) bool {
		return other.CustomerNumber != paid.CustomerNumber && other.Currency == paid.Currency
	}
	for _, name := range namesInText(p.Text) {
		open := tx.PaymentRequests(store.RequestsForNew(name), maxPaidRivals)
		if d, found := tx.Domain(name); found {
			open = RequestsOfName(tx, d)
		}
		for _, other := range open {
			l := &line{request: other, PaymentItem: itemFor(other, name)}
			due := money.Min(priceOn(tx, l, p.Day), money.Of(other.AskedMinor))
			if isOfOther(other) && isForSale(tx, other, l.PaymentItem) && due.IsPositive() {
				named = append(named, billing.OtherRequest{Reference: other.Reference, Name: name, Due: due})
			}
		}
	}
	return named
}

// namesInText returns the words of a text that are domain names, each once.
func namesInText(text string) (names []registry.DomainName) {
	const separators = " \t,;:/\\()[]<>\"'+&|!?"
	for word := range strings.FieldsFuncSeq(text, func(c rune) bool { return strings.ContainsRune(separators, c) }) {
		name, err := registry.ParseTypedName(strings.Trim(word, ".-"))
		if err == nil && name.Labels() > 1 && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// quotedNeed is what the requests that a payment quotes need. See billing.Choice for needed and mayPayTwice.
type quotedNeed struct {
	hasName     map[registry.DomainName]bool
	needed      money.Amount
	mayPayTwice bool
}

func (q quotedNeed) addTo(choice billing.Choice) billing.Choice {
	choice.Needed = choice.Needed.Plus(q.needed)
	choice.MayPayTwice = q.mayPayTwice
	return choice
}

// isSumOfOpenRequests reports whether a payment quotes a replaced order, but has exactly what the open requests ask
// for, and not what that order had asked for. Such a payment leaves the order replaced.
//
// For example, a customer orders one.example and two.example for 24.20, and then one.example for three years. With the
// first reference, 24.20 buy a year for each name, and 48.40 pay both requests as they stand.
func isSumOfOpenRequests(tx *store.ReadTx, paid *registry.PaymentRequest, p *store.BankPayment) bool {
	staysReplaced := func(item registry.PaymentItem) bool { return item.State == registry.ItemVoid && isReplaced(item) }
	isReplacedOrder := func(reference string) bool {
		old, found := tx.PaymentRequest(reference)
		return found && shareAccount(old, paid) && slices.ContainsFunc(old.Items, staysReplaced)
	}
	if !isReplacedOrder(paid.Reference) && !slices.ContainsFunc(p.Quoted, isReplacedOrder) {
		return false
	}
	if askedBefore := neededByQuoted(tx, paid, p, false).needed; askedBefore == p.Amount {
		return false
	}
	quoted := neededByQuoted(tx, paid, p, true)
	choice := quoted.addTo(choiceBeside(tx, paid, quoted.hasName, p.Day))
	return quoted.needed == p.Amount || len(choice.PaidBy(tx, p.Amount)) > 0
}

// asBankPayment returns a payment of the ledger as an import would see it.
func asBankPayment(tx *store.ReadTx, payment *store.LedgerRow, quoted billing.Quoted) *store.BankPayment {
	return &store.BankPayment{Request: payment.Request, Quoted: quoted.References, Amount: payment.Amount, Day: bankDayOf(tx, payment)}
}

// othersPaidBy returns the references of the customer's other requests, if a payment is exactly for those too.
// An import has divided such a payment already, but one that staff or a card provider book comes whole.
func othersPaidBy(tx *store.ReadTx, payment *store.LedgerRow, quoted billing.Quoted) (references []string) {
	if tx.FeatureLevel() < registry.LevelSumPaysAll {
		return nil
	}
	whole := asBankPayment(tx, payment, quoted)
	choice := Customers{}.ChoiceFor(tx, whole)
	for _, other := range choice.PaidBy(tx, whole.Amount) {
		references = append(references, other.Reference)
	}
	return references
}

// TellOfSurplus implements billing.Customers. The mail about money that is left reads the waiting payment.
func (Customers) TellOfSurplus(ctx *core.Context, p *store.BankPayment) {
	if paid, found := ctx.Tx().PaymentRequest(p.Request); found {
		tellOfCredit(ctx, paid)
	}
}

// RequestsForSurplus returns the requests to which staff may give the waiting surplus of a payment. It is no part of Apply.
func RequestsForSurplus(tx *store.ReadTx, p *store.BankPayment) []billing.OtherRequest {
	paid, found := tx.PaymentRequest(p.Request)
	if !found {
		return nil
	}
	others := choiceBeside(tx, paid, nil, p.Day).Others
	others = slices.DeleteFunc(others, func(other billing.OtherRequest) bool { return other.Reference == paid.Reference })
	return append(findNamesOfOthers(tx, paid, p), others...)
}

// choiceBeside returns what the account of the request paid asks for besides the quoted names, of money that the bank
// had on a day. The names on a recovered invoice leave no choice, and count as needed.
func choiceBeside(
	tx *store.ReadTx, paid *registry.PaymentRequest, isQuoted map[registry.DomainName]bool, day time.Time,
) (choice billing.Choice) {
	requests := requestsOfAccount(tx, paid)
	s := spend(tx, requests)
	for _, other := range requests {
		all := s.of[other.Reference]
		lines := slices.DeleteFunc(slices.Clone(all), func(l *line) bool { return isQuoted[l.Name] || l.isBought || l.isSetAside })
		var price money.Amount
		for _, l := range lines {
			price = price.Plus(priceOn(tx, l, day))
		}
		due := money.Min(price, money.Of(other.AskedMinor))
		wasDeleted := func(l *line) bool { return wasDeletedBefore(tx, l, day) }
		switch {
		case !due.IsPositive():
		case hasLostInvoice(tx, other, lines):
			choice.Needed = choice.Needed.Plus(due)
		default:
			followsRenewal := slices.ContainsFunc(lines, func(l *line) bool { return l.Operation == registry.OperationRestore })
			choice.Others = append(choice.Others, billing.OtherRequest{
				Reference:     other.Reference,
				Due:           due,
				IsAlternative: len(lines) < len(all),
				IsRestore:     slices.ContainsFunc(lines, wasDeleted),
				IsLater:       tx.Calendar().Day(other.CreatedAt).After(day) && !followsRenewal,
			})
		}
	}
	return choice
}

// neededByQuoted returns the names that a payment to the request paid quotes, and how much these names and the debts
// of the quoted requests need. It foresees what markWanted and payDebts do once the payment is booked.
func neededByQuoted(tx *store.ReadTx, paid *registry.PaymentRequest, p *store.BankPayment, isOpenSum bool) quotedNeed {
	var needed, fullPrice money.Amount
	hasPaidName := false
	isQuoted := map[registry.DomainName]bool{}
	stillAsked := map[string]money.Amount{} // by reference
	references := slices.Compact(slices.Sorted(slices.Values(append([]string{paid.Reference}, p.Quoted...))))
	for _, reference := range references {
		old, found := tx.PaymentRequest(reference)
		if !found || !shareAccount(old, paid) {
			continue
		}
		needed = needed.Plus(money.Of(old.DebtMinor))
		old = cmp.Or(findLaterOrder(tx, old, p.Amount), old)
		mayReopen := !isOpenSum || isPastLapse(old, tx.Now())
		if items := reopenedItems(tx, old, p.Amount, p.Day, tx.Now()); mayReopen && slices.ContainsFunc(items, isReplaced) {
			old.Items = items
			old.AskedMinor = old.SumMinor(registry.ItemOpen)
		}
		for _, item := range quotedItems(tx, old, p.Day) {
			l := presentLine(tx, old, item, p.Day)
			hasPaidName = hasPaidName || l == nil || item.State == registry.ItemDone
			if l == nil || isQuoted[l.Name] {
				continue
			}
			isQuoted[l.Name] = true
			price := l.price()
			fullPrice = fullPrice.Plus(price)
			if l.request != nil {
				asked, isKnown := stillAsked[l.request.Reference]
				if !isKnown {
					asked = money.Of(l.request.AskedMinor)
				}
				price = money.Min(priceOn(tx, l, p.Day), asked)
				stillAsked[l.request.Reference] = asked.Minus(price)
			}
			needed = needed.Plus(price)
			hasPaidName = hasPaidName || !price.IsPositive()
		}
	}
	debt := tx.MoneyOf(paid).Total().Neg().AtLeastZero()
	mayPayTwice := hasPaidName || p.Amount == fullPrice || debt.IsPositive()
	return quotedNeed{hasName: isQuoted, needed: needed.Plus(debt), mayPayTwice: mayPayTwice}
}

// presentLine returns what money that the bank had on a day buys for an item of a request, or nil. The line has no
// request if the payment has yet to make or reopen one.
func presentLine(tx *store.ReadTx, old *registry.PaymentRequest, item registry.PaymentItem, day time.Time) *line {
	if isForSale(tx, old, &item) {
		return &line{request: old, PaymentItem: &item}
	}
	if reopened, isOpen := reopenedItem(tx, old, item); isOpen && !isReplaced(item) && wasInTimeForOrder(tx, old, day) {
		return &line{PaymentItem: &reopened}
	}
	d, found := tx.Domain(item.Name)
	if !found || !isOfAccount(tx, old, d) {
		return nil
	}
	if open := OpenRequestOf(tx, d); open != nil {
		return &line{request: open, PaymentItem: itemFor(open, d.Name)}
	}
	next, isPayable := earlyItem(tx, d, tx.Now())
	if !isPayable || isOwedFor(old, item) {
		return nil
	}
	return &line{PaymentItem: &next}
}

// wasDeletedBefore reports whether a line is a restore, and was no longer a renewal on the given day.
func wasDeletedBefore(tx *store.ReadTx, l *line, day time.Time) bool {
	if l.Operation != registry.OperationRestore {
		return false
	}
	d, _ := tx.Domain(l.Name) // a line's name exists, since the line is for sale
	missedAt := core.MissedDeadline(tx, d)
	return missedAt.IsZero() || day.After(tx.Calendar().Day(missedAt))
}

// hasLostInvoice reports whether the quoted ones among a request's lines are on a recovered invoice that awaits its sale.
func hasLostInvoice(tx *store.ReadTx, p *registry.PaymentRequest, lines []*line) bool {
	var names []string
	for _, l := range lines {
		if l.isWanted(registry.WantQuoted) {
			names = append(names, string(l.Name))
		}
	}
	if len(names) == 0 {
		return false
	}
	isRepeated := func(i *store.Invoice) bool { return MayBeRepeatedAt(i, p.CreatedAt) }
	return slices.ContainsFunc(tx.InvoicesAwaiting(SaleDigest(BuyerOf(tx, p).Name, names)), isRepeated)
}
