package house

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/registry/policy"
	"cadastre/store"
)

// A direct customer is asked to pay by a payment request.

const (
	// MaxRequestItems keeps a request to two pages, and its sale to a few milliseconds.
	MaxRequestItems = 50
	// maxNamesGathered bounds the names of a customer among which further due ones are looked for.
	maxNamesGathered = 200
	// maxNoticesCompared bounds the notices of a customer among which one is looked for that a new one replaces.
	maxNoticesCompared = 50
	// reminderWork is how many plain notices take as long as making and queuing one request.
	reminderWork = 6
	// gatherDays is how much earlier than its own first notice a name may join the request for another.
	gatherDays = 30
	// maxRequestsOfName allows one open request for each period, and a few for several names. The
	// registry's own requests do not count against it.
	maxRequestsOfName = 16
	// requestMemoryYears is how long a reference without invoices stays known, since people pay late or with last year's.
	requestMemoryYears = 2
)

// retailTax returns today's tax on what the customers of a registrar buy.
func retailTax(tx *store.ReadTx, house registry.RegistrarID) registry.Tax {
	registrar, _ := tx.Registrar(house)
	return tx.SettingsInForce().TaxOn(cmp.Or(registrar, &registry.Registrar{}), tx.Calendar().Day(tx.Now()))
}

// ApplicantPrice returns what an applicant pays for a new name now. It includes tax if the TLD bills its customers.
func ApplicantPrice(tx *store.ReadTx, tld *registry.TLD, house registry.RegistrarID, name registry.DomainName, years uint32) money.Amount {
	if !core.BillsCustomers(tx, tld) {
		return HousePrice(tx, tld, house, name, years)
	}
	tax, fee := retailTax(tx, house), policy.DropFee(tx, tld, name)
	sale := policy.Sale{Operation: registry.OperationCreate, Name: name, Registrar: house, Years: years, At: tx.Now()}
	return policy.RetailPrice(tx, tld, sale, tax).Plus(fee).Plus(fee.Tax(tax, registry.UnitOf(tld.Policy.Currency)))
}

// RenewalItem returns what the registrant has to buy to keep a name: a renewal or, if it is deleted, its restore.
func RenewalItem(tx *store.ReadTx, d *registry.Domain, years uint32) (registry.PaymentItem, error) {
	item, err := pricedItem(tx, d, years)
	if status := RenewalBar(d); err == nil && status != "" {
		err = core.Refuse(registry.CodeStatusProhibits, "status", string(status), "the status forbids renewing or restoring %s", d.Name)
	}
	return item, err
}

// OwnRenewalItem is RenewalItem for what the registrant can buy without staff.
func OwnRenewalItem(tx *store.ReadTx, d *registry.Domain, years uint32) (registry.PaymentItem, error) {
	item, err := RenewalItem(tx, d, years)
	if err == nil && item.Operation == registry.OperationRestore && missedDeadline(tx, d).IsZero() {
		err = core.Refuse(registry.CodeStatusProhibits, "name", string(d.Name), "the name was not deleted for lack of payment; ask the registry's staff to restore it")
	}
	return item, err
}

// RenewalBar returns the status that has to be lifted before the name can be renewed or restored, "" if there is none.
func RenewalBar(d *registry.Domain) registry.Status {
	if d.Phase == registry.PhaseRedemption { // a client's status can no longer be lifted
		return core.FirstOf(d.Statuses, registry.StatusServerRenewProhibited, registry.StatusServerUpdateProhibited)
	}
	return core.FirstOf(d.Statuses, registry.StatusClientRenewProhibited, registry.StatusServerRenewProhibited)
}

// pricedItem is RenewalItem without regard to RenewalBar.
func pricedItem(tx *store.ReadTx, d *registry.Domain, years uint32) (item registry.PaymentItem, err error) {
	if tx.IsMirror(d.TLD) {
		return item, core.ErrMirror(d.TLD)
	}
	tld, found := tx.TLD(d.TLD)
	if !found || !core.IsBilledDirectly(tx, tld, d) {
		return item, core.Refuse(registry.CodeParameterPolicy, "name", string(d.Name), "only names of the house registrar are billed, in a TLD with direct.enabled")
	}
	item = registry.PaymentItem{Operation: registry.OperationRenew, Name: d.Name, ROID: d.ROID, ExpiresAt: d.ExpiresAt, State: registry.ItemOpen}
	tax := retailTax(tx, d.Sponsor)
	forbidding := core.FirstOf(d.Statuses, registry.StatusPendingCreate)
	if d.Phase == registry.PhaseRedemption {
		item.Operation, item.Years = registry.OperationRestore, yearsOfRestore(tx, d)
		item.FeeMinor = policy.RetailPrice(tx, tld, policy.Sale{Operation: item.Operation, Domain: d, Registrar: d.Sponsor, At: tx.Now()}, tax).Minor()
	} else {
		item.Years, err = policy.PeriodYears(tld, years)
		err = cmp.Or(err, policy.CheckTerm(tx.Now(), policy.AddYears(d.ExpiresAt, item.Years)))
		forbidding = cmp.Or(forbidding, core.FirstOf(d.Statuses, registry.StatusPendingDelete))
	}
	if forbidding != "" {
		return item, core.Refuse(registry.CodeStatusProhibits, "status", string(forbidding), "the status forbids renewing or restoring %s", d.Name)
	}
	if item.GrossMinor = item.FeeMinor; item.Years > 0 {
		item.GrossMinor = money.Of(item.GrossMinor).Plus(policy.RetailPrice(tx, tld, policy.Renewal(d, item.Years, tx.Now()), tax)).Minor()
	}
	return item, err
}

// yearsOfRestore includes a year if the name may have expired by the time the restore is paid.
func yearsOfRestore(tx *store.ReadTx, d *registry.Domain) uint32 {
	if d.ExpiresAt.After(core.Later(tx.Now(), d.PhaseEndsAt)) {
		return 0
	}
	return core.RestoreRenewYears
}

func currencyOf(ctx *core.Context, d *registry.Domain) string {
	if tld, found := ctx.Tx().TLD(d.TLD); found {
		return tld.Policy.Currency
	}
	return ""
}

// requestFor returns the open request for exactly these items of d's registrant, which may be a new
// one. The caller writes it.
func requestFor(ctx *core.Context, d *registry.Domain, items []registry.PaymentItem) (p *registry.PaymentRequest, isNew bool) {
	customer, _ := ctx.Tx().Contact(d.Registrant) // a name's registrant exists
	slices.SortFunc(items, func(a, b registry.PaymentItem) int { return cmp.Compare(a.Name, b.Name) })
	subject := fmt.Appendf(nil, "%s %s %s", d.Sponsor, customer.ROID, currencyOf(ctx, d))
	for _, i := range items {
		subject = fmt.Appendf(subject, " %s %s %d %d %s", i.Operation, i.ROID, i.ExpiresAt.UnixMilli(), i.Years, registry.HundredthsText(i.GrossMinor))
	}
	reference := registry.RequestReference(string(subject))
	for old, found := ctx.Tx().PaymentRequest(reference); found; old, found = ctx.Tx().PaymentRequest(reference) {
		if slices.EqualFunc(old.Items, items, func(a, b registry.PaymentItem) bool { return a.ROID == b.ROID && a.State == b.State }) {
			return old, false
		}
		reference = registry.RequestReference(reference)
	}
	p = &registry.PaymentRequest{
		Reference: reference, Registrar: d.Sponsor, Contact: customer.ID, Customer: customer.ROID, Currency: currencyOf(ctx, d), Items: items, CreatedAt: ctx.Now(),
	}
	for _, last := range ctx.Tx().PaymentRequests(store.RequestsOf(p.Customer), 1) {
		p.Language = last.Language
	}
	return p, true
}

// askToPay writes a request and has it mailed. If the customer's credit covers it, the next tick sells it instead.
func askToPay(ctx *core.Context, p *registry.PaymentRequest, occasion string) {
	if p.CheckAt.IsZero() {
		p.CheckAt = ctx.Now().Add(requestCheckInterval)
	}
	if StandingOf(ctx.Read(), p).IsCovered() {
		checkSoon(ctx, p)
		return
	}
	ctx.Tx().PutPaymentRequest(p)
	tellCustomer(ctx, p, registry.NoticePayment, p.Reference, occasion+"/"+ctx.Now().UTC().Format(time.DateOnly))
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

// RequestsOfName returns the requests by which the name can be kept now, the oldest first.
func RequestsOfName(tx *store.ReadTx, d *registry.Domain) (open []*registry.PaymentRequest) {
	tx.EachPaymentRequest(store.RequestsFor(d.ROID), func(p *registry.PaymentRequest) bool {
		if slices.ContainsFunc(p.Items, func(i registry.PaymentItem) bool { return i.ROID == d.ROID && isForSale(tx, p, &i) }) {
			open = append(open, p)
		}
		return true
	})
	return open
}

// standingRequest returns the one of those that does not lapse, nil if there is none.
func standingRequest(ctx *core.Context, d *registry.Domain) *registry.PaymentRequest {
	for _, p := range RequestsOfName(ctx.Read(), d) {
		if p.EndsAt.IsZero() {
			return p
		}
	}
	return nil
}

// payableItem returns what the holder can buy to keep a name that expires soon, has expired or is deleted. The name is
// nil if she can buy nothing.
func payableItem(tx *store.ReadTx, name registry.DomainName) (*registry.Domain, registry.PaymentItem) {
	if tld, found := tx.TLDOf(name); !found || !tld.Policy.DirectEnabled {
		return nil, registry.PaymentItem{}
	}
	d, found := tx.Domain(name)
	if !found {
		return nil, registry.PaymentItem{}
	}
	item, err := pricedItem(tx, d, 0) // a name with a RenewalBar needs the warning too
	if err != nil || d.Phase == registry.PhaseRedemption && missedDeadline(tx, d).IsZero() {
		return nil, registry.PaymentItem{}
	}
	return d, item
}

// IsPayable implements mail.Payers.
func (Customers) IsPayable(tx *store.ReadTx, name registry.DomainName) bool {
	d, _ := payableItem(tx, name)
	return d != nil
}

// Remind implements mail.Payers.
func (Customers) Remind(ctx *core.Context, name registry.DomainName) { remindCustomer(ctx, name) }

// remindCustomer asks the registrant to pay for a name, if she can.
func remindCustomer(ctx *core.Context, name registry.DomainName) {
	d, item := payableItem(ctx.Read(), name)
	if d == nil {
		return
	}
	p := standingRequest(ctx, d)
	if p == nil {
		for _, earlier := range ctx.Tx().PaymentRequests(store.RequestsFor(d.ROID), maxRequestsOfName) {
			ctx.AddWork(len(earlier.Items))
			checkSoon(ctx, earlier) // what was paid on one that is over becomes credit
		}
		p, _ = requestFor(ctx, d, withOtherDueNames(ctx, d, item))
		p.EndsAt = time.Time{}
	}
	ctx.AddWork(reminderWork + len(p.Items))
	askToPay(ctx, p, "reminder")
}

// withOtherDueNames adds the renewals of the customer's names that are due at about the same time.
func withOtherDueNames(ctx *core.Context, d *registry.Domain, first registry.PaymentItem) []registry.PaymentItem {
	items := []registry.PaymentItem{first}
	if first.Operation != registry.OperationRenew || RenewalBar(d) != "" {
		return items
	}
	var names []registry.DomainName
	most := ctx.Bound(maxNamesGathered)
	ctx.Tx().EachContactUser(d.Registrant, string(d.Name), func(name registry.DomainName) bool {
		names = append(names, name)
		return len(names) < most
	})
	ctx.Tx().EachContactUser(d.Registrant, "", func(name registry.DomainName) bool {
		if len(names) >= most || name >= d.Name {
			return false
		}
		names = append(names, name)
		return true
	})
	ctx.AddWork(len(names))
	for _, name := range names {
		other, found := ctx.Tx().Domain(name)
		if !found || other.Registrant.Key() != d.Registrant.Key() || other.Phase != registry.PhaseNone || len(items) == MaxRequestItems {
			continue
		}
		item, err := RenewalItem(ctx.Read(), other, 0)
		if err == nil && IsDueSoon(ctx.Read(), other) && currencyOf(ctx, other) == currencyOf(ctx, d) && standingRequest(ctx, other) == nil {
			items = append(items, item)
		}
	}
	return items
}

// IsDueSoon reports whether a name may join a request for all that are due.
func IsDueSoon(tx *store.ReadTx, d *registry.Domain) bool {
	tld, found := tx.TLD(d.TLD)
	return found && len(tld.Policy.ExpiryNoticeDays) > 0 && !d.ExpiresAt.After(policy.AddDays(tx.Now(), tld.Policy.ExpiryNoticeDays[0]+gatherDays))
}

// requestForApplication makes the request of an application that has just been confirmed.
func requestForApplication(ctx *core.Context, application *registry.PortalRequest) {
	house, hasHouse := ctx.Tx().HouseRegistrar()
	if _, isTaken := ctx.Tx().PaymentRequest(application.Payment); application.Payment == "" || isTaken || !hasHouse {
		application.Payment = "" // staff decide on it
		return
	}
	checkSoon(ctx, &registry.PaymentRequest{ // it may cost nothing
		Reference: application.Payment, Registrar: house.ID, Application: application.ID, Language: application.Language, Currency: application.Currency, CreatedAt: ctx.Now(),
		Items: []registry.PaymentItem{{
			Operation: registry.OperationCreate, Name: application.Name, Years: application.Years, GrossMinor: application.PriceMinor, State: registry.ItemOpen,
		}},
	})
}

// billingRequest makes a request on the order of staff.
func billingRequest(ctx *core.Context, c *fsmpb.BillingRequest) (*fsmpb.Result, error) {
	return requestRenewal(ctx, c, "")
}

// portalRenew makes a request on the order of the registrant.
func portalRenew(ctx *core.Context, c *fsmpb.PortalRenew) (*fsmpb.Result, error) {
	for _, name := range c.GetRequest().GetNames() {
		d, found := ctx.Tx().Domain(registry.DomainName(name))
		if !found || !RightsOn(ctx.Read(), d, registry.SessionKey(c.GetSession()).Address()).IsHolder {
			return nil, core.Refuse(registry.CodeAuthorization, "name", name, "only the registrant of a name of the house registrar can renew it here")
		}
		if _, err := contactOfSession(ctx, c.GetSession(), d.Registrant); err != nil {
			return nil, err
		}
		if _, err := OwnRenewalItem(ctx.Read(), d, c.GetRequest().GetYears()); err != nil {
			return nil, err
		}
	}
	return requestRenewal(ctx, c.GetRequest(), c.GetLanguage())
}

func requestRenewal(ctx *core.Context, c *fsmpb.BillingRequest, language string) (*fsmpb.Result, error) {
	var first *registry.Domain
	var items []registry.PaymentItem
	for _, name := range c.GetNames() {
		d, found := ctx.Tx().Domain(registry.DomainName(name))
		if !found {
			return nil, core.Refuse(registry.CodeObjectDoesNotExist, "name", name, "the name is not registered")
		}
		if first = cmp.Or(first, d); d.Registrant.Key() != first.Registrant.Key() || currencyOf(ctx, d) != currencyOf(ctx, first) {
			return nil, core.Refuse(registry.CodeParameterPolicy, "name", name, "the names of one request have the same registrant and currency; ask for this one separately")
		}
		item, err := RenewalItem(ctx.Read(), d, c.GetYears())
		if err != nil {
			return nil, err
		}
		if item.Operation == registry.OperationRestore && c.GetYears() > core.RestoreRenewYears {
			return nil, core.Refuse(registry.CodeParameterRange, "period", fmt.Sprint(c.GetYears()), "%s is deleted: have it restored first, and renewed for further years afterwards", name)
		}
		items = append(items, item)
	}
	p, isNew := requestFor(ctx, first, items)
	var sharing []store.RequestList
	for _, item := range items {
		sharing = append(sharing, store.RequestsFor(item.ROID))
		if isNew && len(ctx.Tx().PaymentRequests(store.RequestsFor(item.ROID), maxRequestsOfName)) == maxRequestsOfName {
			return nil, core.Refuse(registry.CodeDataPolicy, "name", string(item.Name), "the name has %d open payment requests; pay one of those", maxRequestsOfName)
		}
	}
	if p.Language = cmp.Or(language, p.Language); isNew || !p.EndsAt.IsZero() {
		p.EndsAt = ctx.Now().Add(registry.PaymentTime)
	}
	if sources, isEnough := partPaymentsFor(ctx, p, sharing...); isEnough { // now it is known which names they were for
		cover(ctx, p, sources)
	}
	askToPay(ctx, p, "asked")
	result := core.OK()
	result.PaymentRequest = p.Reference
	return result, nil
}

func checkBillingRequest(k *core.Checker, c *fsmpb.BillingRequest) {
	names := c.GetNames()
	k.Require(len(names) > 0, "names", "", "give the names to renew")
	k.Count("names", len(names), MaxRequestItems)
	for i, name := range names[:min(len(names), MaxRequestItems)] {
		k.Name("name", name)
		k.Require(!slices.Contains(names[:i], name), "name", name, "give each name once")
	}
}

func checkPortalRenew(k *core.Checker, c *fsmpb.PortalRenew) {
	checkBillingRequest(k, c.GetRequest())
	checkSessionKey(k, c.GetSession())
	checkLanguage(k, c.GetLanguage())
}

// requireBooksForDirect refuses to begin billing customers who could get no invoice.
func requireBooksForDirect(ctx *core.Context, old, tld *registry.TLD) error {
	if !tld.Policy.DirectEnabled || old == nil || old.Policy.DirectEnabled {
		return nil
	}
	if _, hasHouse := ctx.Tx().HouseRegistrar(); hasHouse && !ctx.Tx().Books().IssuesInvoices {
		return core.Refuse(registry.CodeStatusProhibits, "direct", string(tld.Name), "direct customers get invoices, so set the registry's details first, without no_invoices: cadastre billing settings -f FILE")
	}
	return nil
}
