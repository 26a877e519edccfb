package house

import (
	"cmp"
	"slices"
	"time"

	"cadastre/fsm/billing"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/registry/policy"
	"cadastre/store"
)

// After its last day for payment, a name or an application waits while the books may still lack its payment.
// A name also waits while its holder's credit covers it. Staff can end the wait of a name.

const (
	// MaxReleased bounds the names of one release: a month's unpaid names of a large registry.
	MaxReleased = 1000
	// moneyDays bounds how long a deletion waits for a decision on money that would pay for the name.
	moneyDays = 180
	// applicationBooksDays bounds how long an applicant's data is kept for a payment that the books may lack.
	applicationBooksDays = 180
)

// Wait says why a name has outlasted its deadline, or is not renewed or restored although it is paid.
type Wait struct {
	Name registry.DomainName
	// LastDay was the last day for payment, and Until is when the name goes whatever the books say.
	LastDay, Until time.Time
	// ActBy is when staff should have ended the wait. It is before Until only if the name waits for a decision on money.
	ActBy time.Time
	// IsFinal is set in redemption, where the name waits for the books beyond Until. IsOverdue is set once
	// the name has waited beyond ActBy.
	IsFinal, IsOverdue bool
	// IsCovered is set before the deletion if Payment came in time, and has enough for the name.
	IsCovered bool
	// HasCredit is set if the holder's credit would pay for the name, but nobody has chosen the name.
	// IsLastCall is set once the holder has had the last mail about that.
	HasCredit, IsLastCall bool
	// NeedsStatement is set while the statements do not reach past LastDay. Missing names the lacking
	// statement, if it is known.
	NeedsStatement bool
	Missing        billing.MissingStatement
	// Payment is the number of a waiting payment that may be for the name, or 0.
	Payment uint64
	// Refusal is why the rules refuse the order, although the money is there.
	Refusal registry.Code
	// Bar is the status that forbids the order, or "".
	Bar registry.Status
}

// HasReason reports whether anything is left to wait for.
func (w Wait) HasReason() bool {
	return w.HasCredit || w.NeedsStatement || w.Payment != 0 || w.Refusal != 0
}

// isForMoney reports whether money that would pay for the name waits for a decision.
func (w Wait) isForMoney() bool { return w.IsCovered || w.HasCredit }

// mostDays returns for how many days the deletion of the name may wait.
func (w Wait) mostDays() uint32 {
	if w.isForMoney() {
		return moneyDays
	}
	return booksDays
}

// isFinal reports whether nothing brings a name back after its next deadline.
func isFinal(tx *store.ReadTx, d *registry.Domain) bool {
	return d.Phase == registry.PhaseRedemption && tx.FeatureLevel() >= registry.LevelRedemptionAwaitsBooks
}

// waitOf returns what a name waits for after its last day for payment, given this spending of its holder's account.
//
// For example, a name's redemption period ends on 1 March 2027. A payment of 12.10 from 20 January mentions the name,
// but has no reference and waits for staff. The name stays in redemption, and returns when staff assign the payment
// to it on 31 December.
func (s *spending) waitOf(tx *store.ReadTx, p *registry.PaymentRequest, d *registry.Domain, lastDay time.Time) Wait {
	item := itemFor(p, d.Name)
	if item.IsReleased {
		return Wait{}
	}
	w := Wait{
		Name:      d.Name,
		LastDay:   lastDay,
		ActBy:     endOfWait(d, item, booksDays),
		IsFinal:   isFinal(tx, d),
		IsOverdue: item.DaysWaited > booksDays,
	}
	day := tx.Calendar().Day(lastDay)
	waiting := billing.WaitingFor(tx, p.CustomerNumber, d.Name)
	if len(waiting) > 0 {
		w.Payment = waiting[0].Number
	}
	covering := slices.IndexFunc(waiting, func(payment *store.BankPayment) bool {
		isInTime := payment.Currency == p.Currency && !payment.Day.After(day)
		return isInTime && !payment.Rest().Less(leastPriceOn(tx, p, item, payment.Day))
	})
	switch {
	case w.IsFinal:
		w.Missing, w.NeedsStatement = missingStatement(tx, p.Currency, day, item.DaysWaited)
		w.Payment = cmp.Or(w.Payment, billing.TakenBack(tx, p.Currency))
	case covering >= 0 && tx.FeatureLevel() >= registry.LevelMoneyKeepsName:
		w.IsCovered = true
		w.Payment = waiting[covering].Number
	default:
		w.NeedsStatement = !billing.ReachesPast(tx, p.Currency, day)
	}
	if paid := s.findPaid(d.Name); paid != nil {
		w.Refusal = paid.Refusal
	}
	w.HasCredit = s.couldBuyName(tx, d.Name)
	w.Until = endOfWait(d, item, w.mostDays())
	if w.HasCredit && w.IsFinal {
		w.Until = endOfCreditWait(tx, p, d)
		w.HasCredit = tx.Now().Before(w.Until)
		w.IsLastCall = !item.LastCallAt.IsZero()
	}
	return w
}

// waitBeforeDeadline returns the wait of a deleted name that awaits a choice, and whose redemption period still runs.
// Staff are told of it at once, because the name is out of the DNS.
func (s *spending) waitBeforeDeadline(tx *store.ReadTx, d *registry.Domain, l *line) Wait {
	if !awaitsChoice(l.PaymentItem) || l.IsReleased {
		return Wait{}
	}
	return Wait{
		Name:      d.Name,
		LastDay:   Deadline(d),
		Until:     core.Later(Deadline(d), endOfCreditWait(tx, l.request, d)),
		ActBy:     l.ChoiceAwaitedAt,
		IsFinal:   true,
		HasCredit: s.couldBuyName(tx, d.Name),
	}
}

// endOfWait returns when the name of an item will have waited for the given number of days.
func endOfWait(d *registry.Domain, item *registry.PaymentItem, days uint32) time.Time {
	daysLeft := days - min(days, item.DaysWaited)
	return policy.AddDays(Deadline(d), daysLeft)
}

// missingStatement returns a bank statement that the books lack up to a day, and whether they lack any. Unlike
// billing.AccountBehind, it also waits for the very first statement of the main account, for up to booksDays.
func missingStatement(tx *store.ReadTx, currency string, day time.Time, waited uint32) (billing.MissingStatement, bool) {
	missing, found := billing.AccountBehind(tx, currency, day)
	if found {
		return missing, true
	}
	return missing, waited < booksDays && !billing.ReachesPast(tx, currency, day)
}

// waitOfRefused returns the wait of a paid order that the rules refuse. Staff are told of a restore at once, because
// the name is out of the DNS, and a lock keeps the name's deadline from ever coming.
func waitOfRefused(tx *store.ReadTx, d *registry.Domain, l, paid *line) Wait {
	if l.RefusedAt.IsZero() || l.IsReleased || paid == nil {
		return Wait{}
	}
	if l.Operation == registry.OperationRenew {
		until := endOfWait(d, l.PaymentItem, booksDays)
		return Wait{Name: d.Name, LastDay: cmp.Or(l.LastDay, Deadline(d)), Until: until, ActBy: until, Refusal: paid.Refusal}
	}
	return Wait{
		Name:      d.Name,
		LastDay:   Deadline(d),
		Until:     l.RefusedAt,
		ActBy:     l.RefusedAt,
		Refusal:   paid.Refusal,
		IsFinal:   true,
		IsOverdue: tx.Now().After(policy.AddDays(l.RefusedAt, booksDays)),
	}
}

// isHeld reports whether an item has had to wait for staff.
func isHeld(item registry.PaymentItem) bool { return !item.HeldSince().IsZero() }

// ChoiceWaitsOf returns the waits of all names of a request that await a choice. It includes those whose deadline is
// still to come. It is no part of Apply.
func ChoiceWaitsOf(tx *store.ReadTx, p *registry.PaymentRequest) []Wait {
	waits := slices.DeleteFunc(WaitsOf(tx, p), func(w Wait) bool { return !w.HasCredit })
	for _, item := range p.Items {
		if !awaitsChoice(&item) || isHeld(item) || !isForSale(tx, p, &item) {
			continue
		}
		d, _ := tx.Domain(item.Name) // it is for sale
		waits = append(waits, Wait{Name: d.Name, Until: endOfWait(d, &item, moneyDays), HasCredit: true})
	}
	return waits
}

// WaitsOf returns what the names of a request wait for. It is no part of Apply.
func WaitsOf(tx *store.ReadTx, p *registry.PaymentRequest) (waits []Wait) {
	if !slices.ContainsFunc(p.Items, isHeld) {
		return nil
	}
	s := spendingOf(tx, p)
	for _, l := range s.of[p.Reference] {
		d, found := tx.Domain(l.Name)
		if !found || !isHeld(*l.PaymentItem) {
			continue
		}
		w := waitOfRefused(tx, d, l, s.findPaid(l.Name))
		switch {
		case w.HasReason():
		case !l.LastDay.IsZero():
			w = s.waitOf(tx, p, d, l.LastDay)
		case l.Operation == registry.OperationRestore:
			w = s.waitBeforeDeadline(tx, d, l)
		}
		w.Bar = RenewalBar(d)
		if w.HasReason() {
			waits = append(waits, w)
		}
	}
	return waits
}

// lapseRequest ends a request of the site whose time is over. An application gets another day instead
// while the books may lack its payment, because ending the application deletes the applicant's data.
//
// For example, an application has to be paid with 24.20 by 11 March 2026. On 10 April staff import a payment of 24.20
// that the bank had on 11 March, without a reference. They assign it on 12 April, and the name is registered.
func lapseRequest(ctx *core.Context, request *registry.PortalRequest) {
	p, found := ctx.Tx().PaymentRequest(request.Payment)
	if found && ctx.Has(registry.LevelBankDay) {
		item := &p.Items[0]
		item.LastDay = cmp.Or(item.LastDay, request.EndsAt)
		if item.DaysWaited < applicationBooksDays && isForSale(ctx.Read(), p, item) && mayBePaid(ctx.Read(), p, item) {
			item.DaysWaited++
			ctx.Tx().PutPaymentRequest(p)
			next := *request
			next.EndsAt = ctx.Tx().LeaderNow().Add(core.Day)
			ctx.Tx().PutPortalRequest(request, &next)
			return
		}
	}
	endPortalRequest(ctx, request, registry.RequestLapsed, request.Contact)
}

// mayBePaid reports whether the books may lack the payment for an application. Any waiting payment of the right
// amount and time counts, whoever has sent it, since a waiting application keeps nobody else from the name.
func mayBePaid(tx *store.ReadTx, p *registry.PaymentRequest, item *registry.PaymentItem) bool {
	firstDay := tx.Calendar().Day(p.CreatedAt)
	lastDay := tx.Calendar().Day(item.LastDay)
	_, isMissing := missingStatement(tx, p.Currency, lastDay, item.DaysWaited)
	if isMissing || item.Want == registry.WantPaid {
		return true
	}
	fits := false
	tx.BankPaymentsAfter(0, true, func(waiting *store.BankPayment) bool {
		isInTime := !waiting.Day.Before(firstDay) && !waiting.Day.After(lastDay)
		fits = isInTime && waiting.Currency == p.Currency && waiting.Rest() == money.Of(p.AskedMinor)
		return !fits
	})
	return fits || len(billing.WaitingFor(tx, p.CustomerNumber, item.Name)) > 0
}

// isGivenUp reports whether staff have released an item, and nobody has asked for it since.
func isGivenUp(tx *store.ReadTx, item *registry.PaymentItem) bool {
	return item.IsReleased && item.Want == registry.WantUnknown && tx.FeatureLevel() >= registry.LevelHolderChooses
}

// billingRelease ends the wait of names. They are deleted, or leave redemption, when they are next looked at.
func billingRelease(ctx *core.Context, c *fsmpb.BillingRelease) (*fsmpb.Result, error) {
	for _, name := range c.GetNames() {
		var p *registry.PaymentRequest
		d, found := ctx.Tx().Domain(registry.DomainName(name))
		if found && (isFinal(ctx.Read(), d) || ctx.Has(registry.LevelHolderChooses)) {
			p = OpenRequestOf(ctx.Read(), d)
		}
		if p == nil || (!isHeld(*itemFor(p, d.Name)) && !awaitsChoice(itemFor(p, d.Name))) {
			return nil, core.Refuse(registry.CodeStatusProhibits, "name", name,
				"it does not wait for the books or for its holder's choice; no name was released; "+
					"see: cadastre billing requests --show held")
		}
		item := itemFor(p, d.Name)
		item.IsReleased = true
		if awaitsChoice(item) {
			item.ChoiceAwaitedAt = time.Time{}
			item.Want = registry.WantUnknown
			checkSoon(ctx, p) // its money is free again
		} else {
			ctx.Tx().PutPaymentRequest(p)
		}
	}
	return core.OK(), nil
}

func checkBillingRelease(k *core.Checker, c *fsmpb.BillingRelease) {
	k.Require(len(c.GetNames()) > 0, "names", "", "give the names to release")
	k.Count("names", len(c.GetNames()), MaxReleased)
	for _, name := range c.GetNames() {
		k.Name("name", name)
	}
	k.Require(k.Reason != "", "reason", "", "say why the names need not wait")
}

// versionOfRelease returns a constant, since each name is judged again when the release takes effect.
func versionOfRelease(*store.ReadTx, core.Command) string { return "waiting names" }
