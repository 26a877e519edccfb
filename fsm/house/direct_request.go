package house

import (
	"cmp"
	"fmt"
	"slices"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// A direct customer is asked to pay by a payment request.

const (
	// MaxRequestItems keeps a request to two pages, and its sale to a few milliseconds.
	MaxRequestItems = 50
	// maxNamesGathered bounds the names of a customer among which further due ones are looked for.
	maxNamesGathered = 200
	// gatherDays is how much earlier than its own first notice a name may join the request for another.
	gatherDays = 30
	// maxRequestsOfName allows one open request for each period, and a few for several names. The
	// registry's own requests do not count against it.
	maxRequestsOfName = 16
	// requestMemoryYears is how long a reference without invoices stays known, since people pay late or with last year's.
	requestMemoryYears = 2
)

// requestFor returns the open request for exactly these items of d's registrant, which may be a new
// one. The caller writes it.
func requestFor(ctx *core.Context, d *registry.Domain, items []registry.PaymentItem) (p *registry.PaymentRequest, isNew bool) {
	customer, _ := ctx.Tx().Contact(d.Registrant) // a name's registrant exists
	var number uint64
	if ctx.Has(registry.LevelCustomers) {
		number = customerOf(ctx, customer)
	}
	slices.SortFunc(items, func(a, b registry.PaymentItem) int { return cmp.Compare(a.Name, b.Name) })
	subject := fmt.Appendf(nil, "%s %s %s", d.Sponsor, customer.ROID, currencyOf(ctx, d))
	for _, i := range items {
		subject = fmt.Appendf(subject, " %s %s %d %d %s", i.Operation, cmp.Or(string(i.ROID), string(i.Name)), i.ExpiresAt.UnixMilli(), i.Years, registry.HundredthsText(i.GrossMinor))
	}
	reference := registry.RequestReference(string(subject))
	for old, found := ctx.Tx().PaymentRequest(reference); found; old, found = ctx.Tx().PaymentRequest(reference) {
		if old.CustomerNumber == number && slices.EqualFunc(old.Items, items, func(a, b registry.PaymentItem) bool { return a.ROID == b.ROID && a.State == b.State }) {
			return old, false
		}
		reference = registry.RequestReference(reference)
	}
	p = &registry.PaymentRequest{
		Reference: reference, Registrar: d.Sponsor, CustomerNumber: number, Contact: customer.ID, Customer: customer.ROID,
		Currency: currencyOf(ctx, d), Items: items, CreatedAt: ctx.Now(),
	}
	for _, last := range ctx.Tx().PaymentRequests(store.RequestsOf(p.Customer), 1) {
		p.Language = last.Language
	}
	return p, true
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
	return standingOne(RequestsOfName(ctx.Read(), d))
}

func standingOne(open []*registry.PaymentRequest) *registry.PaymentRequest {
	for _, p := range open {
		if p.EndsAt.IsZero() {
			return p
		}
	}
	return nil
}

// OpenRequestOf returns the standing request for a name, or else any by which it can be kept, or nil.
func OpenRequestOf(tx *store.ReadTx, d *registry.Domain) *registry.PaymentRequest {
	open := RequestsOfName(tx, d)
	return cmp.Or(standingOne(open), cmp.Or(open...))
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
	p := &registry.PaymentRequest{
		Reference: application.Payment, Registrar: house.ID, Application: application.ID, Language: application.Language, Currency: application.Currency, CreatedAt: ctx.Now(),
		Items: []registry.PaymentItem{{
			Operation: registry.OperationCreate, Name: application.Name, Years: application.Years, GrossMinor: application.PriceMinor, State: registry.ItemOpen,
		}},
	}
	if ctx.Has(registry.LevelCustomers) {
		p.CustomerNumber, p.Items[0].Want, p.AskedMinor = customerOfApplicant(ctx, application), registry.WantOrdered, application.PriceMinor
	}
	checkSoon(ctx, p) // her credit may cover it
}

// billingRequest makes a request on the order of staff.
func billingRequest(ctx *core.Context, c *fsmpb.BillingRequest) (*fsmpb.Result, error) {
	if c.GetRegistrant() != "" {
		return requestRegistration(ctx, c)
	}
	return requestRenewal(ctx, c, "")
}

// RequestPaidByName returns the request that gets money which staff assign to a name: its open one, or else
// one with a debt for it. It is nil if the money would order a year.
func RequestPaidByName(tx *store.ReadTx, d *registry.Domain) *registry.PaymentRequest {
	return cmp.Or(OpenRequestOf(tx, d), requestOwedFor(tx, d))
}

// RequestFor implements billing.Customers.
func (Customers) RequestFor(ctx *core.Context, name registry.DomainName) (string, error) {
	d, isRegistered := ctx.Tx().Domain(name)
	if !isRegistered {
		if offers := ctx.Tx().PaymentRequests(store.RequestsForNew(name), 2); len(offers) == 1 {
			return offers[0].Reference, nil
		}
		return "", core.Refuse(registry.CodeObjectDoesNotExist, "name", string(name), "the name is not registered, and no request or more than one offers it; give the reference, see: cadastre billing requests")
	}
	if p := RequestPaidByName(ctx.Read(), d); p != nil {
		return p.Reference, nil
	}
	result, err := requestRenewal(ctx, &fsmpb.BillingRequest{Names: []string{string(name)}}, "")
	return result.GetPaymentRequest(), err
}

// requestRegistration tries each registration and drops it again, so that nobody pays for a name
// that the rules would refuse.
func requestRegistration(ctx *core.Context, c *fsmpb.BillingRequest) (*fsmpb.Result, error) {
	house, hasHouse := ctx.Tx().HouseRegistrar()
	var first *registry.Domain
	var items []registry.PaymentItem
	for _, text := range c.GetNames() {
		d := &registry.Domain{Name: registry.DomainName(text), Registrant: registry.ContactID(c.GetRegistrant())}
		tld, found := ctx.Tx().TLDOf(d.Name)
		if !found || !hasHouse || !core.BillsCustomers(ctx.Read(), tld) {
			return nil, errNotBilled(d.Name)
		}
		d.TLD, d.Sponsor = tld.Name, house.ID
		if first = cmp.Or(first, d); currencyOf(ctx, d) != currencyOf(ctx, first) {
			return nil, errMixedRequest(d.Name)
		}
		end := ctx.ActForHouse(house, registry.Agent{})
		result, err := registerFor(ctx, d.Registrant, d.Name, c.GetYears(), "", nil)
		if end(); err != nil {
			return nil, err
		}
		ctx.Drop()
		price := ApplicantPrice(ctx.Read(), tld, house.ID, d.Name, result.GetPeriodYears())
		items = append(items, registry.PaymentItem{
			Operation: registry.OperationCreate, Name: d.Name, Years: result.GetPeriodYears(), GrossMinor: price.Minor(), State: registry.ItemOpen,
		})
	}
	p, isNew := requestFor(ctx, first, items)
	return order(ctx, p, isNew), nil
}

func errMixedRequest(name registry.DomainName) error {
	return core.Refuse(registry.CodeParameterPolicy, "name", string(name), "the names of one request have the same registrant and currency; ask for this one separately")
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
			return nil, errMixedRequest(d.Name)
		}
		item, err := RenewalItem(ctx.Read(), d, c.GetYears())
		if err != nil {
			return nil, err
		}
		if item.Operation == registry.OperationRestore && c.GetYears() > max(item.Years, core.RestoreRenewYears) {
			return nil, core.Refuse(registry.CodeParameterRange, "period", fmt.Sprint(c.GetYears()), "%s is deleted: have it restored first, and renewed for further years afterwards", name)
		}
		items = append(items, item)
	}
	p, isNew := requestFor(ctx, first, items)
	for _, item := range items {
		if isNew && len(ctx.Tx().PaymentRequests(store.RequestsFor(item.ROID), maxRequestsOfName)) == maxRequestsOfName {
			return nil, core.Refuse(registry.CodeDataPolicy, "name", string(item.Name), "the name has %d open payment requests; pay one of those", maxRequestsOfName)
		}
	}
	p.Language = cmp.Or(language, p.Language)
	return order(ctx, p, isNew), nil
}

// order writes and mails a request that the customer or staff have asked for. If her money covers it, the next tick sells it.
func order(ctx *core.Context, p *registry.PaymentRequest, isNew bool) *fsmpb.Result {
	if isNew || !p.EndsAt.IsZero() {
		p.EndsAt = ctx.Now().Add(registry.PaymentTime)
	}
	result := core.OK()
	if result.PaymentRequest = p.Reference; p.CustomerNumber == 0 {
		askWithPartPayments(ctx, p)
		return result
	}
	for n := range p.Items {
		p.Items[n].Want = max(p.Items[n].Want, registry.WantOrdered)
	}
	noteAsked(ctx, p, StandingOf(ctx.Read(), p).Due)
	checkSoon(ctx, p)
	tellCustomer(ctx, p, registry.NoticePayment, p.Reference, today(ctx, "asked"))
	return result
}

func checkBillingRequest(k *core.Checker, c *fsmpb.BillingRequest) {
	names := c.GetNames()
	k.Require(len(names) > 0, "names", "", "give the names to renew")
	k.Count("names", len(names), MaxRequestItems)
	if c.GetRegistrant() != "" {
		k.ContactID("registrant", c.GetRegistrant())
	}
	for i, name := range names[:min(len(names), MaxRequestItems)] {
		k.Name("name", name)
		k.Require(!slices.Contains(names[:i], name), "name", name, "give each name once")
	}
}

func checkPortalRenew(k *core.Checker, c *fsmpb.PortalRenew) {
	checkBillingRequest(k, c.GetRequest())
	k.Require(c.GetRequest().GetRegistrant() == "", "registrant", "", "a new name is applied for on the site")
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
