package house

import (
	"cmp"
	"slices"
	"time"

	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/registry/policy"
	"cadastre/store"
)

// A name that is due has an open request, and the customer is mailed whenever the request's amount changes.

const (
	// dueNamesStep bounds the names at which one tick looks.
	dueNamesStep = 500
	// maxNoticesCompared bounds the search among a customer's notices for an unsent notice that a new notice replaces.
	maxNoticesCompared = 50
	// reminderWork is how many plain notices take as long as making and queuing one request.
	reminderWork = 6
)

// IsPayable implements mail.Payers. It reports whether the holder can pay to keep the name.
func (Customers) IsPayable(tx *store.ReadTx, name registry.DomainName) bool {
	d, _ := payableItem(tx, name)
	return d != nil
}

// Remind implements mail.Payers. It mails the standing request for a name, and makes that request if there is none.
func (Customers) Remind(ctx *core.Context, name registry.DomainName) {
	d, item := payableItem(ctx.Read(), name)
	if !ctx.Has(registry.LevelCustomers) {
		remindContact(ctx, name)
		return
	}
	if d == nil {
		return
	}
	if p := standingRequest(ctx, d); p != nil {
		tellToPay(ctx, p, today(ctx, "reminder"))
		return
	}
	offer(ctx, d, withOtherDueNames(ctx, d, item))
}

// today adds the date to the occasion of a notice, so that the notice is sent at most once a day.
func today(ctx *core.Context, occasion string) string {
	return occasion + "/" + ctx.Now().UTC().Format(time.DateOnly)
}

// offer writes and mails a standing request, whose prices hold for as long as its items can be bought.
func offer(ctx *core.Context, d *registry.Domain, items []registry.PaymentItem) *registry.PaymentRequest {
	keepAskedPrices(ctx, d, items)
	p, _ := requestFor(ctx, d, items)
	p.EndsAt = time.Time{}
	p.CheckAt = cmp.Or(p.CheckAt, ctx.Now().Add(requestCheckInterval))
	carryChoiceOver(ctx, p)
	ctx.AddWork(reminderWork + len(p.Items))
	noteAsked(ctx, p, StandingOf(ctx.Read(), p).Due)
	ctx.Tx().PutPaymentRequest(p)
	isRestore := items[0].Operation == registry.OperationRestore
	credit := ctx.Tx().MoneyOf(p).Credit
	if wasPaidAsAsked(ctx.Read(), &line{request: p, PaymentItem: &p.Items[0]}) {
		checkSoon(ctx, p)
	} else if isRestore && credit.IsPositive() && ctx.Has(registry.LevelPaidIsBought) {
		withoutFee := money.Of(items[0].GrossMinor).Minus(money.Of(items[0].FeeMinor))
		if credit.Less(withoutFee) { // it may still cover a lower price that was asked in time
			checkWithOthers(ctx, p)
		} else {
			checkSoon(ctx, p)
		}
	}
	tellToPay(ctx, p, today(ctx, "reminder"))
	return p
}

// noteAsked records the amount that a request asks for now, and reports whether the amount has changed.
func noteAsked(ctx *core.Context, p *registry.PaymentRequest, due money.Amount) bool {
	before := money.Of(p.AskedMinor)
	p.AskedMinor = due.Minor()
	noteLeastAsked(ctx, p, due)
	if due.Greater(before) || p.AskedAt.IsZero() {
		p.AskedAt = ctx.Now()
	}
	if p.Has(registry.ItemOpen) || p.HasNewPayment || p.KeepUntil.IsZero() {
		rememberRequest(ctx, p)
	}
	return due != before
}

// rememberRequest keeps a request for at least requestMemoryYears from now. The caller writes the request.
func rememberRequest(ctx *core.Context, p *registry.PaymentRequest) {
	p.KeepUntil = core.Later(p.KeepUntil, ctx.Now().AddDate(requestMemoryYears, 0, 0))
}

// lacksRequest reports whether a name has come to its first expiry notice, can be paid for, and has no standing request.
func lacksRequest(ctx *core.Context, d *registry.Domain) bool {
	tld, found := ctx.Tx().TLD(d.TLD)
	if !found || !tld.Policy.DirectEnabled || !hasReachedFirstNotice(ctx, tld, d) {
		return false
	}
	return standingRequest(ctx, d) == nil && Customers{}.IsPayable(ctx.Read(), d.Name)
}

// hasReachedFirstNotice reports whether the time of a name's first expiry notice has come. The TLD must have such notices.
func hasReachedFirstNotice(ctx *core.Context, tld *registry.TLD, d *registry.Domain) bool {
	return !d.ExpiresAt.After(policy.AddDays(ctx.Now(), tld.Policy.ExpiryNoticeDays[0]))
}

// onDomainChanged brings the requests for a name into line with the name's new state. Either version may be nil.
func onDomainChanged(ctx *core.Context, old, next *registry.Domain, on core.Occasion) {
	if !ctx.Has(registry.LevelCustomers) {
		askOnOccasion(ctx, old, next, on)
		return
	}
	house, hasHouse := ctx.Tx().HouseRegistrar()
	if hasHouse {
		noteMissingHolder(ctx, old, next)
	}
	wasAtHouse := hasHouse && old != nil && old.Sponsor == house.ID
	if wasAtHouse {
		isRestored := next != nil && old.Phase != registry.PhaseNone && next.Phase == registry.PhaseNone
		if isRestored && on != core.OnPaidRestore {
			withdrawRestores(ctx, next)
		}
		recheckRequests(ctx, old, next)
		tellOfNewHolder(ctx, old, next)
	}
	isAtHouse := hasHouse && next != nil && next.Sponsor == house.ID
	if isAtHouse && ctx.Tx().HasContact(next.Registrant) && lacksRequest(ctx, next) {
		if isQuietChange(ctx) {
			lookForDueNames(ctx)
		} else {
			Customers{}.Remind(ctx, next.Name)
		}
	}
	spendAtExpiry(ctx, next)
	restoreIfPaid(ctx, next)
}

// recheckRequests has the next tick look at the requests that a change of a name may affect: the requests whose
// order the rules had refused, and the requests that can no longer sell the name. A deleted name that nobody
// has asked for changes no sale, so its requests can wait a little. next may be nil.
func recheckRequests(ctx *core.Context, d, next *registry.Domain) {
	isDeleted := next != nil && next.Phase != registry.PhaseNone
	for _, p := range ctx.Tx().PaymentRequests(store.RequestsFor(d.ROID), maxPastRequests) {
		item := itemFor(p, d.Name)
		wasRefused := item.Refusal != 0
		isCheckedLater := p.CheckAt.After(ctx.Now())
		if !wasRefused && (!isCheckedLater || isForSale(ctx.Read(), p, item)) {
			continue
		}
		item.Refusal = 0
		if isDeleted && item.Want == registry.WantUnknown && ctx.Has(registry.LevelLapsesTogether) {
			checkWithOthers(ctx, p)
		} else {
			checkSoon(ctx, p)
		}
	}
}

// isQuietChange reports whether the present change comes from an import or a secret case. Such a change does not
// itself ask the holder to pay.
func isQuietChange(ctx *core.Context) bool {
	return ctx.Party() == core.ByImport || ctx.Tx().Cause().SecretCase != ""
}

// lookForDueNames starts the daily scan of the house registrar's names now.
func lookForDueNames(ctx *core.Context) { putDueNamesScan(ctx, ctx.Now(), "") }

// putDueNamesScan records on which day and after which name the scan goes on. It ends the scan if no TLD bills its customers.
func putDueNamesScan(ctx *core.Context, at time.Time, place string) {
	if slices.ContainsFunc(ctx.Tx().TLDs(), func(tld *registry.TLD) bool { return tld.Policy.DirectEnabled }) {
		ctx.Tx().PutTask(store.TaskDueNames, "", at.UTC().Format(time.DateOnly)+place)
	} else if _, found := ctx.Tx().Task(store.TaskDueNames, ""); found {
		ctx.Tx().EndTask(store.TaskDueNames, "")
	}
}

func isDueNamesScanDue(tx *store.ReadTx) bool {
	cursor, found := tx.Task(store.TaskDueNames, "")
	return found && cursor[:len(time.DateOnly)] <= tx.Now().UTC().Format(time.DateOnly)
}

// continueDueNamesScan does for the next batch of the house registrar's names whatever no change has done yet: it
// asks for due names, and notes missing holders. It reports whether today's scan has more to do.
func continueDueNamesScan(ctx *core.Context) (more bool) {
	if !isDueNamesScanDue(ctx.Read()) {
		return false
	}
	cursor, _ := ctx.Tx().Task(store.TaskDueNames, "")
	var places []string
	var names []registry.DomainName
	most := ctx.Bound(dueNamesStep)
	if house, found := ctx.Tx().HouseRegistrar(); found {
		ctx.Tx().EachNameOf(house.ID, cursor[len(time.DateOnly):], func(place string, name registry.DomainName) bool {
			places = append(places, place)
			names = append(names, name)
			return len(names) < most
		})
	}
	defer ctx.EndStep()
	for n, name := range names {
		d, _ := ctx.Tx().Domain(name) // the name comes from the index
		if holder, found := ctx.Tx().Contact(d.Registrant); found {
			customerOf(ctx, holder) // a contact that is older than the house registrar or the level has no customer yet
		}
		if lacksRequest(ctx, d) {
			Customers{}.Remind(ctx, name)
		}
		noteMissingHolder(ctx, nil, d)
		restoreIfPaid(ctx, d)
		ctx.AddWork(1)
		if ctx.HasWorked(most) {
			putDueNamesScan(ctx, ctx.Now(), places[n])
			return true
		}
	}
	putDueNamesScan(ctx, ctx.Now().Add(core.Day), "")
	return false
}

// updateRequests closes the items that can no longer be bought, and tells the customer what is due and what is
// left. It is called once no line of s can be sold now.
func updateRequests(ctx *core.Context, s *spending, requests []*registry.PaymentRequest) {
	shown := requestWithBalance(ctx.Read(), requests[0])
	if shown != nil && !slices.ContainsFunc(requests, hasReference(shown.Reference)) {
		requests = append(requests, shown)
	}
	hasNewCredit := shown != nil && shown.HasNewPayment
	hasPaid := slices.ContainsFunc(requests, hasNewPayment)
	for _, p := range requests {
		if hasPaid { // the requests share the money, so whatever is due now is new to the customer
			p.AskedAt = ctx.Now()
		}
		if closeItems(p, s.of[p.Reference]) {
			hasNewCredit = true
		}
		updateShown(ctx.Read(), p)
		syncApplication(ctx, p, isToBePaidBack(ctx.Read(), p))
		due := s.standing(ctx.Read(), p).Due
		hasDebt := p.ShowsDebt || p.DebtMinor > 0
		isStillOwed := hasDebt && !p.CheckAt.After(ctx.Now()) && ctx.Now().Before(DebtDueAt(ctx.Read(), p))
		hasChanged := noteAsked(ctx, p, due)
		lines := s.of[p.Reference]
		isAllGivenUp := len(lines) > 0 && !slices.ContainsFunc(lines, func(l *line) bool { return !isGivenUp(ctx.Read(), l.PaymentItem) })
		if due.IsPositive() && !isAllGivenUp && (hasChanged || p.HasNewPayment || isStillOwed) {
			tellToPay(ctx, p, commandPlace(ctx))
		}
		p.HasNewPayment = false
		isHeldUp := s.buysAnyOf(p)
		scheduleCheck(ctx, p, isHeldUp)
	}
	if hasNewCredit && shown != nil && s.spare.IsPositive() {
		tellOfCredit(ctx, shown)
	}
}

func hasNewPayment(p *registry.PaymentRequest) bool { return p.HasNewPayment }

// closeItems voids the open items of a request that are not among the lines. It reports whether the customer
// had paid towards any of the voided items.
func closeItems(p *registry.PaymentRequest, lines []*line) (wasQuoted bool) {
	for n := range p.Items {
		item := &p.Items[n]
		if item.State != registry.ItemOpen {
			continue
		}
		at := slices.IndexFunc(lines, func(l *line) bool { return l.PaymentItem == item })
		switch {
		case at < 0:
			item.State = registry.ItemVoid
			wasQuoted = wasQuoted || item.Want >= registry.WantQuoted
		case !lines[at].isBought && !lines[at].isSetAside:
			// If the item still counted as paid, it would take a later payment that is meant for another name.
			item.Want = min(item.Want, registry.WantQuoted)
		}
	}
	return wasQuoted
}

// scheduleCheck writes a request with the time of its next check, or deletes the request if it is no longer needed.
// isHeldUp says that the request has a paid item whose sale has to wait.
func scheduleCheck(ctx *core.Context, p *registry.PaymentRequest, isHeldUp bool) {
	next := ctx.Now().Add(requestCheckInterval)
	application, found := ctx.Tx().PortalRequest(p.Application)
	awaitsRefund := found && application.State == registry.RequestRefundDue
	hasMoneyOrDebt := p.ShowsAccount || p.DebtMinor > 0
	// A paid item does not lapse. It stays open for as long as the rules refuse it.
	isUnpaid := func(item registry.PaymentItem) bool {
		return item.State == registry.ItemOpen && item.Want != registry.WantPaid
	}
	switch {
	case isHeldUp:
		next = ctx.Now().Add(saleRetryInterval)
	case slices.ContainsFunc(p.Items, isUnpaid) && canLapse(ctx.Read(), p):
		next = core.Earlier(next, lapseOf(p))
	case p.Has(registry.ItemOpen), hasMoneyOrDebt, hasUnfinishedSale(p), awaitsRefund:
		// The usual interval applies.
	case p.KeepUntil.After(ctx.Now()):
		next = p.KeepUntil
	default:
		ctx.Tx().DeletePaymentRequest(p.Reference)
		return
	}
	if !p.CheckAt.After(ctx.Now()) || next.Before(p.CheckAt) {
		p.CheckAt = next
	}
	ctx.Tx().PutPaymentRequest(p)
}

// customerNotice describes a mail to the customer of a request.
type customerNotice struct {
	kind string
	// subject is the reference of the request, the number of an invoice or a credit note, or the currency of a choice.
	subject string
	// occasion tells apart the notices about one subject. Each is queued only once.
	occasion string
}

// tellToPay mails the customer what a request asks for. That may be a choice, instead of money.
func tellToPay(ctx *core.Context, p *registry.PaymentRequest, occasion string) {
	if IsKeptForChoice(p) {
		tellToChoose(ctx, p, occasion)
		return
	}
	tellCustomer(ctx, p, customerNotice{kind: registry.NoticePayment, subject: p.Reference, occasion: occasion})
}

// tellAtNewAddress mails the unpaid requests again to a contact whose e-mail address has changed, since the old
// mailbox may have been wrong or lost.
func tellAtNewAddress(ctx *core.Context, old, next *registry.Contact) {
	hasNewAddress := next.MailAddress() != "" && next.MailAddress() != old.MailAddress()
	if !hasNewAddress || !ctx.Has(registry.LevelRequestsFollowAddress) || isQuietChange(ctx) {
		return
	}
	isUnpaid := func(p *registry.PaymentRequest) bool {
		return money.Of(p.AskedMinor).IsPositive() && IsOfItsContact(ctx.Read(), p)
	}
	for _, p := range ctx.Tx().PaymentRequestsIf(store.RequestsOf(next.ROID), maxOpenRequests, isUnpaid) {
		tellToPay(ctx, p, commandPlace(ctx))
	}
}

// tellOfCredit mails the customer that money is left over.
func tellOfCredit(ctx *core.Context, p *registry.PaymentRequest) {
	tellCustomer(ctx, p, customerNotice{kind: registry.NoticeCredit, subject: p.Reference, occasion: commandPlace(ctx)})
}

// tellOfInvoice mails the customer an invoice or a credit note.
func tellOfInvoice(ctx *core.Context, p *registry.PaymentRequest, invoice *store.Invoice) {
	tellCustomer(ctx, p, customerNotice{kind: registry.NoticeReceipt, subject: invoice.Number})
}

// tellCustomer queues a notice for the contact or the applicant of a request, unless they have had the notice
// on this occasion or are gone.
func tellCustomer(ctx *core.Context, p *registry.PaymentRequest, notice customerNotice) {
	n := &registry.Notice{
		Recipient: registry.ContactRecipient(p.Contact),
		Kind:      notice.kind,
		Key:       notice.subject + "/" + notice.occasion,
		Subject:   notice.subject,
	}
	if c, found := ctx.Tx().Contact(p.Contact); !found || c.ROID != p.Customer {
		application, found := ctx.Tx().PortalRequest(p.Application)
		if !found {
			return
		}
		n.Recipient = application.Recipient()
	}
	if _, isTold := ctx.Tx().Notice(n.Recipient, n.Kind, n.Key); isTold {
		return
	}
	// A mail tells how the request stands when the mail is sent, so an unsent notice would only repeat the new notice.
	var unsent *registry.Notice
	seen := 0
	ctx.Tx().EachNoticeOf(n.Recipient, func(old *registry.Notice) bool {
		seen++
		if old.Kind == n.Kind && old.Subject == n.Subject && old.State == registry.NoticeWaiting {
			unsent = old
		}
		return unsent == nil && seen < maxNoticesCompared
	})
	if unsent != nil {
		ctx.Tx().DeleteNotice(unsent)
	}
	ctx.QueueNotice(n, ctx.Tx().LeaderNow())
}

// withdrawRestores voids the offers to restore a name that is back, so that they cannot undo a later deletion.
func withdrawRestores(ctx *core.Context, d *registry.Domain) {
	isRestore := func(i registry.PaymentItem) bool { return i.ROID == d.ROID && i.Operation == registry.OperationRestore }
	withdrawReplacedRestores(ctx, d)
	for _, p := range ctx.Tx().PaymentRequests(store.RequestsFor(d.ROID), maxPastRequests) {
		if at := slices.IndexFunc(p.Items, isRestore); at >= 0 {
			p.Items[at].State = registry.ItemVoid
			rememberRequest(ctx, p)
			checkSoon(ctx, p)
		}
	}
}
