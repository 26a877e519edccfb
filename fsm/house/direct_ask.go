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

// A name that is due has an open request, and the customer is mailed whenever its amount changes.

const (
	// dueNamesStep bounds the names at which one tick looks.
	dueNamesStep = 500
	// maxNoticesCompared bounds the notices of a customer among which one is looked for that a new one replaces.
	maxNoticesCompared = 50
	// reminderWork is how many plain notices take as long as making and queuing one request.
	reminderWork = 6
)

// IsPayable implements mail.Payers.
func (Customers) IsPayable(tx *store.ReadTx, name registry.DomainName) bool {
	d, _ := payableItem(tx, name)
	return d != nil
}

// Remind implements mail.Payers.
func (Customers) Remind(ctx *core.Context, name registry.DomainName) {
	d, item := payableItem(ctx.Read(), name)
	switch {
	case !ctx.Has(registry.LevelCustomers):
		remindContact(ctx, name)
	case d == nil:
	default:
		if p := standingRequest(ctx, d); p != nil {
			tellCustomer(ctx, p, registry.NoticePayment, p.Reference, today(ctx, "reminder"))
		} else {
			offer(ctx, d, withOtherDueNames(ctx, d, item))
		}
	}
}

func today(ctx *core.Context, occasion string) string {
	return occasion + "/" + ctx.Now().UTC().Format(time.DateOnly)
}

// offer makes the request whose prices hold for as long as its items can be bought.
func offer(ctx *core.Context, d *registry.Domain, items []registry.PaymentItem) *registry.PaymentRequest {
	keepAskedPrices(ctx, d, items)
	p, _ := requestFor(ctx, d, items)
	p.EndsAt, p.CheckAt = time.Time{}, cmp.Or(p.CheckAt, ctx.Now().Add(requestCheckInterval))
	ctx.AddWork(reminderWork + len(p.Items))
	noteAsked(ctx, p, StandingOf(ctx.Read(), p).Due)
	ctx.Tx().PutPaymentRequest(p)
	tellCustomer(ctx, p, registry.NoticePayment, p.Reference, today(ctx, "reminder"))
	return p
}

// noteAsked records what a request asks for now, and reports whether that is news.
func noteAsked(ctx *core.Context, p *registry.PaymentRequest, due money.Amount) bool {
	before := money.Of(p.AskedMinor)
	if p.AskedMinor = due.Minor(); due.Greater(before) || p.AskedAt.IsZero() {
		p.AskedAt = ctx.Now()
	}
	if p.Has(registry.ItemOpen) || p.HasNewPayment || p.KeepUntil.IsZero() {
		p.KeepUntil = core.Later(p.KeepUntil, ctx.Now().AddDate(requestMemoryYears, 0, 0))
	}
	return due != before
}

// lacksRequest reports whether a name has come to its first notice, can be paid for, and has no
// request that holds until it is lost.
func lacksRequest(ctx *core.Context, d *registry.Domain) bool {
	tld, found := ctx.Tx().TLD(d.TLD)
	return found && tld.Policy.DirectEnabled && !d.ExpiresAt.After(policy.AddDays(ctx.Now(), tld.Policy.ExpiryNoticeDays[0])) &&
		standingRequest(ctx, d) == nil && Customers{}.IsPayable(ctx.Read(), d.Name)
}

// onDomainChanged has the requests for a name follow its state.
func onDomainChanged(ctx *core.Context, old, next *registry.Domain, on core.Occasion) {
	if !ctx.Has(registry.LevelCustomers) {
		askOnOccasion(ctx, old, next, on)
		return
	}
	house, found := ctx.Tx().HouseRegistrar()
	if found {
		noteMissingHolder(ctx, old, next)
	}
	if found && old != nil && old.Sponsor == house.ID {
		if next != nil && old.Phase != registry.PhaseNone && next.Phase == registry.PhaseNone && on != core.OnPaidRestore {
			withdrawRestores(ctx, next)
		}
		for _, p := range ctx.Tx().PaymentRequests(store.RequestsFor(old.ROID), maxPastRequests) {
			if item := itemFor(p, old.Name); item.Refusal != 0 || p.CheckAt.After(ctx.Now()) && !isForSale(ctx.Read(), p, item) {
				item.Refusal = 0
				checkSoon(ctx, p)
			}
		}
	}
	switch {
	case !found || next == nil || next.Sponsor != house.ID || !ctx.Tx().HasContact(next.Registrant) || !lacksRequest(ctx, next):
	case ctx.Party() == core.ByImport || ctx.Tx().Cause().SecretCase != "":
		lookForDueNames(ctx)
	default:
		Customers{}.Remind(ctx, next.Name)
	}
	spendAtExpiry(ctx, next)
	restoreIfPaid(ctx, next)
}

// lookForDueNames has ticks go through the house registrar's names now. They do so again each day.
func lookForDueNames(ctx *core.Context) { putDueNamesScan(ctx, ctx.Now(), "") }

// putDueNamesScan ends the task if no TLD bills its customers.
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
			places, names = append(places, place), append(names, name)
			return len(names) < most
		})
	}
	defer ctx.EndStep()
	for n, name := range names {
		d, _ := ctx.Tx().Domain(name) // the index has it
		if holder, found := ctx.Tx().Contact(d.Registrant); found {
			customerOf(ctx, holder) // it may be older than the house registrar, or than the level
		}
		if lacksRequest(ctx, d) {
			Customers{}.Remind(ctx, name)
		}
		noteMissingHolder(ctx, nil, d)
		restoreIfPaid(ctx, d)
		if ctx.AddWork(1); ctx.HasWorked(most) {
			putDueNamesScan(ctx, ctx.Now(), places[n])
			return true
		}
	}
	putDueNamesScan(ctx, ctx.Now().Add(core.Day), "")
	return false
}

// updateRequests closes what can no longer be bought, and tells the customer how she stands. Nothing of s can be sold now.
func updateRequests(ctx *core.Context, s *spending, requests []*registry.PaymentRequest) {
	shown := requestWithBalance(ctx.Read(), requests[0])
	if shown != nil && !slices.ContainsFunc(requests, func(p *registry.PaymentRequest) bool { return p.Reference == shown.Reference }) {
		requests = append(requests, shown)
	}
	hasNewCredit := shown != nil && shown.HasNewPayment
	hasPaid := slices.ContainsFunc(requests, func(p *registry.PaymentRequest) bool { return p.HasNewPayment })
	for _, p := range requests {
		if hasPaid { // the requests share her money, so whatever is due now is new to her
			p.AskedAt = ctx.Now()
		}
		hasNewCredit = closeItems(p, s.of[p.Reference]) || hasNewCredit
		updateShown(ctx.Read(), p)
		syncApplication(ctx, p, isToBePaidBack(ctx.Read(), p))
		due := s.standing(ctx.Read(), p).Due
		isStillOwed := (p.ShowsDebt || p.DebtMinor > 0) && !p.CheckAt.After(ctx.Now()) && ctx.Now().Before(DebtDueAt(ctx.Read(), p))
		if isNews := noteAsked(ctx, p, due); due.IsPositive() && (isNews || p.HasNewPayment || isStillOwed) {
			tellCustomer(ctx, p, registry.NoticePayment, p.Reference, commandPlace(ctx))
		}
		p.HasNewPayment = false
		scheduleCheck(ctx, p, slices.ContainsFunc(s.of[p.Reference], func(l *line) bool { return l.isBought }))
	}
	if hasNewCredit && shown != nil && s.spare.IsPositive() {
		tellCustomer(ctx, shown, registry.NoticeCredit, shown.Reference, commandPlace(ctx))
	}
}

// closeItems makes the open items void that are not among the lines, and reports whether she had paid towards any.
func closeItems(p *registry.PaymentRequest, lines []*line) (wasQuoted bool) {
	for n := range p.Items {
		item := &p.Items[n]
		switch at := slices.IndexFunc(lines, func(l *line) bool { return l.PaymentItem == item }); {
		case item.State != registry.ItemOpen:
		case at < 0:
			item.State, wasQuoted = registry.ItemVoid, wasQuoted || item.Want >= registry.WantQuoted
		case !lines[at].isBought && !lines[at].isSetAside: // or it would take a later payment for another name
			item.Want = min(item.Want, registry.WantQuoted)
		}
	}
	return wasQuoted
}

// scheduleCheck writes a request with the time of its next check, or forgets one that is done with.
func scheduleCheck(ctx *core.Context, p *registry.PaymentRequest, isHeldUp bool) {
	next := ctx.Now().Add(requestCheckInterval)
	switch application, found := ctx.Tx().PortalRequest(p.Application); {
	case isHeldUp:
		next = ctx.Now().Add(saleRetryInterval)
	case p.Has(registry.ItemOpen) && canLapse(ctx.Read(), p):
		next = core.Earlier(next, lapseOf(p))
	case p.Has(registry.ItemOpen), p.ShowsAccount, p.DebtMinor > 0, p.Has(registry.ItemInReview), p.AwaitsInvoice(), found && application.State == registry.RequestRefundDue:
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

// tellCustomer queues a notice, unless the customer has had it on this occasion or is gone.
func tellCustomer(ctx *core.Context, p *registry.PaymentRequest, kind, subject, occasion string) {
	n := &registry.Notice{Recipient: registry.ContactRecipient(p.Contact), Kind: kind, Key: subject + "/" + occasion, Subject: subject}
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
	var unsent *registry.Notice // its mail would be the same, since that tells how the request stands when it is sent
	seen := 0
	ctx.Tx().EachNoticeOf(n.Recipient, func(old *registry.Notice) bool {
		if seen++; old.Kind == kind && old.Subject == subject && old.State == registry.NoticeWaiting {
			unsent = old
		}
		return unsent == nil && seen < maxNoticesCompared
	})
	if unsent != nil {
		ctx.Tx().DeleteNotice(unsent)
	}
	ctx.QueueNotice(n, ctx.Tx().LeaderNow())
}

// withdrawRestores keeps the requests for one deletion from undoing the next.
func withdrawRestores(ctx *core.Context, d *registry.Domain) {
	isRestore := func(i registry.PaymentItem) bool { return i.ROID == d.ROID && i.Operation == registry.OperationRestore }
	for _, p := range ctx.Tx().PaymentRequests(store.RequestsFor(d.ROID), maxPastRequests) {
		if at := slices.IndexFunc(p.Items, isRestore); at >= 0 {
			p.Items[at].State, p.KeepUntil = registry.ItemVoid, core.Later(p.KeepUntil, ctx.Now().AddDate(requestMemoryYears, 0, 0))
			checkSoon(ctx, p)
		}
	}
}
