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

// The day on which a payment reached the bank decides what the payment buys, however late staff book it.
// Money is timely for a deleted name if the bank had it by the day of the deletion, and late otherwise.
//
// The examples in this file come from the tests. A renewal costs 12.10, and a new name 24.20. An unpaid name
// expires on 10 January 2027, and is deleted on 30 January. Its restore then costs 75.50: a fee of 60.50, and a
// year at the new price of 15.00.

// maxPaidRivals bounds the paid requests for one free name that are compared.
const maxPaidRivals = 100

// bankDayOf returns the day on which a payment reached the bank. If the row lacks that day, the day of the booking counts.
func bankDayOf(tx *store.ReadTx, payment *store.LedgerRow) time.Time {
	return cmp.Or(payment.BookedOn, tx.Calendar().Day(payment.At))
}

// repriceTimely lowers the price of each restore in an account to the price of the missed renewal, if timely
// money covers that renewal and somebody has asked for the name. It changes the lines and returns the changed lines, but writes nothing.
//
// For example, staff book a payment of 12.10 on 20 February. If the bank had the payment on 30 January, the name
// is restored for 12.10. If the bank had it on 31 January, the restore still costs 75.50, of which 63.40 are due.
func repriceTimely(tx *store.ReadTx, s *spending) (repriced []*line) {
	if tx.FeatureLevel() < registry.LevelBankDay || len(s.lines) == 0 {
		return nil
	}
	oldest := s.lines[0].request
	credit := tx.MoneyOf(oldest).Credit
	if !credit.IsPositive() && len(creditRowsSince(tx, oldest, tx.Calendar().Day(oldest.CreatedAt))) == 0 {
		return nil
	}
	var restores []*line
	claims := map[*line]registry.Want{}
	for _, l := range s.lines {
		if l.Operation == registry.OperationRestore {
			restores = append(restores, l)
			claims[l] = claimOf(tx, l)
		}
	}
	slices.SortStableFunc(restores, func(a, b *line) int { return cmp.Compare(claims[b], claims[a]) })
	for _, l := range restores {
		if s.holderChooses && !isRestoreAskedFor(tx, l) {
			continue
		}
		d, _ := tx.Domain(l.Name) // a line's name exists, since the line is for sale
		missedAt := core.MissedDeadline(tx, d)
		if missedAt.IsZero() || isBarredAtLevel9(tx, d) {
			continue
		}
		lastDay := tx.Calendar().Day(missedAt)
		timely, returned := timelyCredit(tx, l.request, lastDay)
		free := credit.Minus(s.keptForOthers(l))
		freeOnLastDay := free.Plus(returned)
		if !freeOnLastDay.IsPositive() {
			continue
		}
		price, years := askedForRenewal(tx, l)
		isCheaper := price.Less(l.price())
		if !isCheaper || freeOnLastDay.Less(price) {
			continue
		}
		for _, other := range restores {
			if hasTakenTimelyMoney(tx, other.PaymentItem, lastDay) {
				timely = timely.Minus(other.price())
			}
		}
		if timely.Less(price) {
			continue
		}
		s.spareFee(l, price, years, missedAt, free)
		repriced = append(repriced, l)
	}
	return repriced
}

// spareFee gives a restore the price and the years of its missed renewal. It is paid if the free credit covers that.
// But the names of one order are only bought together, since the registry would otherwise choose among them.
func (s *spending) spareFee(l *line, price money.Amount, years uint32, missedAt time.Time, free money.Amount) {
	l.Years = years
	l.GrossMinor = price.Minor()
	l.FeeMinor = 0
	l.MissedAt = missedAt
	isOneOfSeveral := s.holderChooses && len(s.of[l.request.Reference]) > 1
	if !free.Less(price) && !isOneOfSeveral {
		l.Want = registry.WantPaid
	}
}

// priceOn returns what a line costs a customer whose money reached the bank on the given day. For a restore, timely
// money has to cover only the missed renewal.
func priceOn(tx *store.ReadTx, l *line, day time.Time) money.Amount {
	if l.Operation != registry.OperationRestore {
		return l.price()
	}
	d, found := tx.Domain(l.Name)
	if !found {
		return l.price()
	}
	missedAt := core.MissedDeadline(tx, d)
	if missedAt.IsZero() || day.After(tx.Calendar().Day(missedAt)) {
		return l.price()
	}
	renewal, _ := askedForRenewal(tx, l)
	return money.Min(renewal, l.price())
}

// claimOf ranks the restores that compete for timely money, and the highest rank is served first. A restore
// that a payment has only quoted ranks above a restore that is paid in full, with its fee. So does a restore
// whose missed renewal a payment had quoted.
//
// For example, the bank had 12.10 for two.example on 20 January, and the full price of the restore of
// one.example on 20 February. Staff book both at once. The timely 12.10 go to two.example, and both names return.
func claimOf(tx *store.ReadTx, l *line) registry.Want {
	if tx.FeatureLevel() < registry.LevelPaidNameReturns || l.Want == registry.WantPaid {
		return l.Want
	}
	isQuoted := func(item *registry.PaymentItem) bool { return item.Want >= registry.WantQuoted }
	if isQuoted(l.PaymentItem) || slices.ContainsFunc(missedRenewals(tx, l), isQuoted) {
		return registry.WantPaid + 1
	}
	return l.Want
}

// missedRequests returns the requests by which the customer was offered the renewal that a restore replaces.
func missedRequests(tx *store.ReadTx, restore *line) []*registry.PaymentRequest {
	past := tx.PaymentRequests(store.PastRequestsFor(restore.ROID), maxPastRequests)
	return slices.DeleteFunc(past, func(p *registry.PaymentRequest) bool {
		item := itemFor(p, restore.Name)
		isSameTerm := item.Operation == registry.OperationRenew && item.ExpiresAt.Equal(restore.ExpiresAt)
		return !isSameTerm || !shareAccount(p, restore.request)
	})
}

// missedRenewals returns the items of the missedRequests for the name of the restore.
func missedRenewals(tx *store.ReadTx, restore *line) (items []*registry.PaymentItem) {
	for _, p := range missedRequests(tx, restore) {
		items = append(items, itemFor(p, restore.Name))
	}
	return items
}

// keptForOthers returns the credit that the restore l must leave alone. That is the price of the other names
// that are paid in full, or that a payment has quoted while no payment has quoted l.
//
// For example, the bank had 24.20 on 20 January, with the reference of an order for new.example. The money
// registers new.example. The deleted name stays deleted, although the money was timely for it.
func (s *spending) keptForOthers(l *line) (kept money.Amount) {
	isCounted := map[registry.DomainName]bool{l.Name: true}
	for _, other := range s.lines {
		isWantedMore := other.isWanted(registry.WantQuoted) && other.Want > l.Want && !awaitsChoice(other.PaymentItem)
		comesFirst := other.isWanted(registry.WantPaid) || isWantedMore
		if comesFirst && !isCounted[other.Name] {
			kept = kept.Plus(other.price())
			isCounted[other.Name] = true
		}
	}
	return kept
}

// hasTakenTimelyMoney reports whether an item is a restore that repriceTimely has given money which the bank
// had by the given day. Such money counts only once.
//
// For example, two names are deleted, and the bank had 12.10 on 20 January and 12.10 on 10 February. The first
// payment restores one name. The second payment is too late for the other name, and stays credit.
func hasTakenTimelyMoney(tx *store.ReadTx, item *registry.PaymentItem, day time.Time) bool {
	// A restore keeps its timely money also while it waits for returned money to be replaced.
	keepsIt := item.Want == registry.WantPaid || tx.FeatureLevel() >= registry.LevelReplacedPayment
	isRepriced := item.FeeMinor == 0 && keepsIt && !item.MissedAt.IsZero()
	return isRepriced && !tx.Calendar().Day(item.MissedAt).After(day)
}

// askedForRenewal returns the lowest price at which the customer was offered the renewal that a restore
// replaces, and the years that this price buys. These are the years of the restore, or fewer if the offer had
// fewer. Without an earlier offer, the price is that of the restore less its fee.
//
// For example, a lock keeps a deleted name in redemption until 1 February 2028, when its restore costs 90.50 and
// has two years. Staff then book 12.10 that the bank had on 20 January 2027. The customer had been asked for
// one year at 12.10, so the payment restores the name with one year.
func askedForRenewal(tx *store.ReadTx, restore *line) (price money.Amount, years uint32) {
	price = restore.price().Minus(money.Of(restore.FeeMinor))
	years = restore.Years
	unit := registry.UnitOf(restore.request.Currency)
	for n, item := range missedRenewals(tx, restore) {
		askedYears := min(restore.Years, item.Years)
		asked := money.Of(unit.Share(item.GrossMinor, int64(askedYears), int64(item.Years)))
		if n == 0 || asked.Less(price) {
			price = asked
			years = askedYears
		}
	}
	return price, years
}

// timelyCredit returns how much of the credit in a request's account the bank had by the given day. At levels 10 and
// 11 that includes returned, the money that was returned or taken back since.
func timelyCredit(tx *store.ReadTx, p *registry.PaymentRequest, day time.Time) (timely, returned money.Amount) {
	rows, returned := withoutReturnsAtLevel11(tx, p, creditRowsSince(tx, p, day), day)
	return tx.MoneyOf(p).Credit.Plus(returned).Minus(lateIn(tx, p, rows, day)), returned
}

// creditRowsSince returns the rows that can have changed the credit in a request's account after the given day,
// the newest first.
func creditRowsSince(tx *store.ReadTx, p *registry.PaymentRequest, day time.Time) []*store.LedgerRow {
	since := day.Add(-core.Day) // a bank further east is a day ahead
	rows := tx.AccountRowsSince(store.CreditAccount(p.CustomerNumber), since)
	return slices.DeleteFunc(rows, func(row *store.LedgerRow) bool { return row.Currency != p.Currency })
}

// lateIn returns what the given rows have left of the money that reached the bank after the given day.
func lateIn(tx *store.ReadTx, p *registry.PaymentRequest, rows []*store.LedgerRow, day time.Time) (late money.Amount) {
	account := store.CreditAccount(p.CustomerNumber)
	// The rows come newest first. With the largest running sum, spending uses up only money that was booked before it.
	var sum money.Amount
	for _, row := range rows {
		switch {
		case row.To == account && arrivalOf(tx, row).After(day):
			sum = sum.Plus(row.Amount)
		case row.From == account && !isTimelySale(tx, row, day):
			sum = sum.Minus(row.Amount)
		}
		late = money.Max(late, sum)
	}
	return late
}

// arrivalOf returns the bank's day for a row that adds to a customer's credit. The credit of a payment is
// posted just before the payment itself, so the request's next payment has the day. Credit that was moved from
// another customer has the day of the request's last payment before the move.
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

// isTimelySale reports whether a row pays for restores with money that the bank had by the given day. A row does
// not say which items of its request it pays for, so every sold item must have taken such money.
func isTimelySale(tx *store.ReadTx, row *store.LedgerRow, day time.Time) bool {
	p, found := tx.PaymentRequest(row.Request)
	if !found || row.Kind != store.LedgerCustomerSale {
		return false
	}
	if tx.FeatureLevel() < registry.LevelMixedSales {
		return isTimelyAtLevel9(tx, p, day)
	}
	isTimely := func(item registry.PaymentItem) bool { return hasTakenTimelyMoney(tx, &item, day) }
	isOtherSale := func(item registry.PaymentItem) bool { return item.State == registry.ItemDone && !isTimely(item) }
	return slices.ContainsFunc(p.Items, isTimely) && !slices.ContainsFunc(p.Items, isOtherSale)
}

// reopenOrder opens the lapsed or replaced items of an order again, if a payment buys them.
func reopenOrder(ctx *core.Context, p *registry.PaymentRequest, payment *store.LedgerRow) {
	items := reopenedItems(ctx.Read(), p, billing.PaidIn(payment), bankDayOf(ctx.Read(), payment), ctx.Now())
	if items != nil {
		p.Items = items
		followOrder(ctx, p)
		checkSoon(ctx, p)
	}
}

// reopenedItems returns the items of a lapsed or replaced order as a payment leaves them, or nil if it opens none.
// The bank must have had the payment by the last day of a lapsed order, and the payment and the credit together must
// cover all items that can still be bought.
//
// For example, an order for new.example has to be paid by 11 March 2026, and staff book its 24.20 on 1 June. If
// the bank had the payment on 11 March, the name is registered. If the bank had it on 12 March, the name stays free.
func reopenedItems(tx *store.ReadTx, p *registry.PaymentRequest, amount money.Amount, day, now time.Time) []registry.PaymentItem {
	mayReopen := slices.ContainsFunc(p.Items, isReplaced)
	if isPastLapse(p, now) {
		mayReopen = wasInTimeForOrder(tx, p, day)
	}
	if tx.FeatureLevel() < registry.LevelBankDay || !mayReopen {
		return nil
	}
	items := slices.Clone(p.Items)
	var price money.Amount
	for n, item := range items {
		if reopened, isOpen := reopenedItem(tx, p, item); isOpen {
			items[n] = reopened
			price = price.Plus(money.Of(item.GrossMinor))
		}
	}
	if tx.MoneyOf(p).Credit.Plus(amount).Less(price) {
		return nil
	}
	return items
}

// isPastLapse reports whether a request has a last day of its own, and has since had its time to wait for the books.
func isPastLapse(p *registry.PaymentRequest, now time.Time) bool {
	return !p.EndsAt.IsZero() && !lapseOf(p).After(now)
}

// wasInTimeForOrder reports whether a request has a last day of its own, and the given day is no later.
func wasInTimeForOrder(tx *store.ReadTx, p *registry.PaymentRequest, day time.Time) bool {
	return !p.EndsAt.IsZero() && !day.After(tx.Calendar().Day(p.EndsAt))
}

// reopenedItem returns an item of a lapsed or replaced order as a paid one, and whether it can then be bought.
func reopenedItem(tx *store.ReadTx, p *registry.PaymentRequest, item registry.PaymentItem) (registry.PaymentItem, bool) {
	// A restore does not lapse while its name waits, so a void restore was for an earlier deletion.
	mayHaveLapsed := item.Operation != registry.OperationRestore && item.Withdrawal == ""
	if item.State == registry.ItemVoid && (mayHaveLapsed || isReplaced(item)) {
		item.State = registry.ItemOpen
	}
	item.Want = registry.WantPaid
	return item, isForSale(tx, p, &item)
}

// notePaidOn records the bank's day on which the price of a new name was complete. It has to be called before
// the payment raises the item's Want.
//
// For example, the bank had 4.20 on 11 January 2026 and 20.00 on 15 January. The name counts as paid on 15 January.
func notePaidOn(item *registry.PaymentItem, day time.Time, isInFull bool) {
	if item.Operation != registry.OperationCreate {
		return
	}
	wasPaid := item.Want == registry.WantPaid && !item.PaidOn.IsZero()
	switch {
	case !wasPaid:
		item.PaidOn = core.Later(item.PaidOn, day)
	case isInFull: // the customer has paid twice, and the earlier payment counts
		item.PaidOn = core.Earlier(item.PaidOn, day)
	}
}

// earlierRival returns the line of another customer who was the first to pay in full for one of the new names
// among the lines. It returns nil if there is no such customer.
//
// For example, two customers apply for new.example. The bank had 4.20 from the first on 11 January 2026, 24.20 from
// the second on 13 January, and the remaining 20.00 from the first on 15 January. Staff book all three payments on
// 19 January. The second customer gets the name, and the first keeps the 24.20.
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

// awaitsRivalsPayment reports whether the sale of a new name has to wait, because staff have yet to decide on an
// earlier payment that may pay another customer's request for the same name.
//
// For example, the bank had 48.00 on 12 January 2026 from one applicant for new.example. The payment quotes two
// requests of 24.20, and waits for staff. A second applicant has paid 24.20 on 15 January, but the name stays
// free. The second applicant gets it if staff dismiss the earlier payment, and the first if they assign 24.20 to it.
func awaitsRivalsPayment(tx *store.ReadTx, p *registry.PaymentRequest, item *registry.PaymentItem) (awaits bool) {
	if tx.FeatureLevel() < registry.LevelBankDay {
		return false
	}
	hasRival := len(tx.PaymentRequests(store.RequestsForNew(item.Name), 2)) >= 2
	if !hasRival {
		return false
	}
	tx.BankPaymentsAfter(0, true, func(waiting *store.BankPayment) bool {
		paysRival := func(reference string) bool {
			rival, found := tx.PaymentRequest(reference)
			if !found || rival.CustomerNumber == p.CustomerNumber || waiting.Rest().Less(money.Of(rival.AskedMinor)) {
				return false
			}
			reopened := reopenedItems(tx, rival, waiting.Rest(), waiting.Day, tx.Now())
			if reopened != nil && tx.FeatureLevel() >= registry.LevelOneOrder {
				rival.Items = reopened
			}
			return slices.ContainsFunc(rival.Items, func(i registry.PaymentItem) bool {
				return i.Name == item.Name && isForSale(tx, rival, &i)
			})
		}
		isEarlier := waiting.Day.Before(cmp.Or(item.PaidOn, tx.Now()))
		awaits = isEarlier && slices.ContainsFunc(billing.ReferencesOf(tx, waiting), paysRival)
		return !awaits
	})
	return awaits
}

// wasPaidBefore reports whether line a was paid before line b. The bank's days decide, and within one day the
// order of the bookings decides.
//
// For example, the bank had the completing payments of two applicants on 15 January 2026. The applicant whose
// payment comes first in the statement gets the name.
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
