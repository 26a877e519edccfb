package house

import (
	"cmp"
	"math"
	"slices"
	"time"

	"cadastre/fsm/billing"
	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// The bank's day decides what a payment buys, however late it is booked.

// maxPaidRivals bounds the paid requests for one free name that are compared.
const maxPaidRivals = 100

func bankDayOf(tx *store.ReadTx, payment *store.LedgerRow) time.Time {
	return cmp.Or(payment.BookedOn, tx.Calendar().Day(payment.At))
}

// repriceTimely lets the deleted names of an account cost what their renewal did, as far as the money for
// that had arrived before their deletion. It changes those lines and returns them, and writes nothing.
func repriceTimely(tx *store.ReadTx, s *spending) (repriced []*line) {
	if tx.FeatureLevel() < registry.LevelBankDay || len(s.lines) == 0 {
		return nil
	}
	credit := tx.MoneyOf(s.lines[0].request).Credit
	restores := slices.DeleteFunc(slices.Clone(s.lines), func(l *line) bool {
		return l.Operation != registry.OperationRestore
	})
	slices.SortStableFunc(restores, func(a, b *line) int { return cmp.Compare(claimOf(tx, b), claimOf(tx, a)) })
	for _, l := range restores {
		free := credit.Minus(s.keptForOthers(l))
		if !free.IsPositive() {
			continue
		}
		d, _ := tx.Domain(l.Name) // it is for sale
		missedAt := core.MissedDeadline(tx, d)
		price, years := askedForRenewal(tx, l)
		if missedAt.IsZero() || isBarredAtLevel9(tx, d) || !price.Less(l.price()) || free.Less(price) {
			continue
		}
		lastDay := tx.Calendar().Day(missedAt)
		timely := credit.Minus(unspentAfter(tx, l.request, lastDay))
		for _, other := range restores {
			if isPaidBy(tx, other.PaymentItem, lastDay) {
				timely = timely.Minus(other.price())
			}
		}
		if timely.Less(price) {
			continue
		}
		l.Years = years
		l.GrossMinor = price.Minor()
		l.FeeMinor = 0
		l.MissedAt = missedAt
		l.Want = registry.WantPaid
		repriced = append(repriced, l)
	}
	return repriced
}

// claimOf ranks the restores for timely money. One that is quoted goes before one whose fee she has paid as well.
func claimOf(tx *store.ReadTx, l *line) registry.Want {
	if l.Want == registry.WantQuoted && tx.FeatureLevel() >= registry.LevelPaidNameReturns {
		return registry.WantPaid + 1
	}
	return l.Want
}

// keptForOthers returns the price of the other names that she has paid for more clearly than for this one.
func (s *spending) keptForOthers(l *line) (kept money.Amount) {
	isCounted := map[registry.DomainName]bool{l.Name: true}
	for _, other := range s.lines {
		comesFirst := other.isWanted(registry.WantPaid) || other.isWanted(registry.WantQuoted) && other.Want > l.Want
		if comesFirst && !isCounted[other.Name] {
			kept = kept.Plus(other.price())
			isCounted[other.Name] = true
		}
	}
	return kept
}

// isPaidBy reports whether an item is a restore that has taken money which had arrived by a day.
func isPaidBy(tx *store.ReadTx, item *registry.PaymentItem, day time.Time) bool {
	return item.FeeMinor == 0 && item.Want == registry.WantPaid &&
		!item.MissedAt.IsZero() && !tx.Calendar().Day(item.MissedAt).After(day)
}

// askedForRenewal returns the lowest price at which the customer was offered the years of a restore
// before the deletion, or fewer if no more were owed then. If she never was, that is the restore's own
// price without the fee.
func askedForRenewal(tx *store.ReadTx, restore *line) (price money.Amount, years uint32) {
	price = restore.price().Minus(money.Of(restore.FeeMinor))
	years = restore.Years
	wasAsked := false
	for _, p := range tx.PaymentRequests(store.PastRequestsFor(restore.ROID), maxPastRequests) {
		item := itemFor(p, restore.Name)
		isSameTerm := item.Operation == registry.OperationRenew && item.ExpiresAt.Equal(restore.ExpiresAt)
		if !isSameTerm || p.CustomerNumber != restore.request.CustomerNumber || p.Currency != restore.request.Currency {
			continue
		}
		askedYears := min(restore.Years, item.Years)
		asked := money.Of(registry.UnitOf(p.Currency).Share(item.GrossMinor, int64(askedYears), int64(item.Years)))
		if !wasAsked || asked.Less(price) {
			price, years = asked, askedYears
		}
		wasAsked = true
	}
	return price, years
}

// unspentAfter returns how much of the credit behind a request reached the bank after a day. In the
// customer's favour, what left her account was such late money if she had any.
func unspentAfter(tx *store.ReadTx, p *registry.PaymentRequest, day time.Time) (late money.Amount) {
	account := store.CreditAccount(p.CustomerNumber)
	var sum money.Amount
	for _, row := range tx.AccountRowsSince(account, day.Add(-core.Day)) { // a bank further east is a day ahead
		switch {
		case row.Currency != p.Currency:
		case row.To == account && arrivalOf(tx, row).After(day):
			sum = sum.Plus(row.Amount)
		case row.From == account && !isTimelySale(tx, row, day):
			sum = sum.Minus(row.Amount)
		}
		late = money.Max(late, sum)
	}
	return late
}

// arrivalOf returns the bank's day of a row that adds to a customer's credit. The row of a payment is
// posted just before the payment itself, and credit that a join has moved has the day of its last payment.
func arrivalOf(tx *store.ReadTx, row *store.LedgerRow) time.Time {
	day := tx.Calendar().Day(row.At)
	for _, payment := range tx.RequestPayments(row.Request) {
		switch {
		case row.Kind == store.LedgerCustomerPayment && payment.Number > row.Number:
			return bankDayOf(tx, payment)
		case row.Kind == store.LedgerCustomerMove && payment.Number < row.Number:
			day = bankDayOf(tx, payment)
		}
	}
	return day
}

func isTimelySale(tx *store.ReadTx, row *store.LedgerRow, day time.Time) bool {
	p, found := tx.PaymentRequest(row.Request)
	return found && row.Kind == store.LedgerCustomerSale && isPaidBy(tx, &p.Items[0], day)
}

// reopenOrder offers again what a lapsed order had, for a payment of all that which had arrived by its last day.
func reopenOrder(ctx *core.Context, p *registry.PaymentRequest, payment *store.LedgerRow) {
	tx := ctx.Read()
	hasLapsed := !p.EndsAt.IsZero() && !lapseOf(p).After(ctx.Now())
	if !ctx.Has(registry.LevelBankDay) || !hasLapsed || bankDayOf(tx, payment).After(tx.Calendar().Day(p.EndsAt)) {
		return
	}
	items := slices.Clone(p.Items)
	var price money.Amount
	for n, item := range items {
		// A restore does not lapse while its name waits, so a void one was for an earlier deletion.
		if item.State == registry.ItemVoid && item.Operation != registry.OperationRestore {
			item.State = registry.ItemOpen
		}
		item.Want = registry.WantPaid
		if isForSale(tx, p, &item) {
			items[n] = item
			price = price.Plus(money.Of(item.GrossMinor))
		}
	}
	if !tx.MoneyOf(p).Credit.Plus(billing.PaidIn(payment)).Less(price) {
		p.Items = items
		checkSoon(ctx, p)
	}
}

// notePaidOn records a payment towards a new name, before that changes how much it is wanted.
func notePaidOn(item *registry.PaymentItem, day time.Time, isInFull bool) {
	switch {
	case item.Operation != registry.OperationCreate:
	case item.Want != registry.WantPaid || item.PaidOn.IsZero():
		item.PaidOn = core.Later(item.PaidOn, day)
	case isInFull: // she has paid twice
		item.PaidOn = core.Earlier(item.PaidOn, day)
	}
}

// earlierRival returns the line of another customer who was the first to pay for one of these names, or nil.
func earlierRival(ctx *core.Context, lines []*line) *line {
	tx := ctx.Read()
	for _, own := range lines {
		if own.Operation != registry.OperationCreate || !ctx.Has(registry.LevelBankDay) {
			continue
		}
		isPaidRival := func(p *registry.PaymentRequest) bool {
			return p.CustomerNumber != own.request.CustomerNumber && tx.MoneyOf(p).Credit.IsPositive()
		}
		first := own
		for _, p := range tx.PaymentRequestsIf(store.RequestsForNew(own.Name), maxPaidRivals, isPaidRival) {
			for _, rival := range spendingFor(tx, p).of[p.Reference] {
				if rival.Name == own.Name && rival.isBought && wasPaidBefore(tx, rival, first) {
					first = rival
				}
			}
		}
		if first != own {
			return first
		}
	}
	return nil
}

// awaitsRivalsPayment reports whether staff have yet to decide on an earlier payment of another customer's
// request for the same new name.
func awaitsRivalsPayment(tx *store.ReadTx, p *registry.PaymentRequest, item *registry.PaymentItem) (awaits bool) {
	if tx.FeatureLevel() < registry.LevelBankDay || len(tx.PaymentRequests(store.RequestsForNew(item.Name), 2)) < 2 {
		return false
	}
	tx.BankPaymentsAfter(0, true, func(waiting *store.BankPayment) bool {
		paysRival := func(reference string) bool {
			rival, found := tx.PaymentRequest(reference)
			if !found || rival.CustomerNumber == p.CustomerNumber || waiting.Rest().Less(money.Of(rival.AskedMinor)) {
				return false
			}
			return slices.ContainsFunc(rival.Items, func(i registry.PaymentItem) bool {
				return i.Name == item.Name && isForSale(tx, rival, &i)
			})
		}
		isEarlier := waiting.Day.Before(cmp.Or(item.PaidOn, tx.Now()))
		awaits = isEarlier && (paysRival(waiting.Request) || slices.ContainsFunc(waiting.Quoted, paysRival))
		return !awaits
	})
	return awaits
}

// wasPaidBefore goes by the bank's days, and within a day by the order of the bookings.
func wasPaidBefore(tx *store.ReadTx, a, b *line) bool {
	lastRow := func(l *line) uint64 {
		if rows := tx.RequestPayments(l.request.Reference); len(rows) > 0 {
			return rows[len(rows)-1].Number
		}
		return math.MaxUint64
	}
	byDay := cmp.Or(a.PaidOn, tx.Now()).Compare(cmp.Or(b.PaidOn, tx.Now()))
	return cmp.Or(byDay, cmp.Compare(lastRow(a), lastRow(b))) < 0
}
