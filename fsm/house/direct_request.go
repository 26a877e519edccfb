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

// A payment request asks a direct customer to pay for a list of names. A standing request is made by the registry
// when a name is due, and holds until the name is lost. A request that the customer or staff have ordered has a
// last day of its own, in EndsAt.

const (
	// MaxRequestItems keeps a request to two pages, and its sale to a few milliseconds.
	MaxRequestItems = 50
	// maxNamesGathered bounds the search among a customer's names for further names that are due.
	maxNamesGathered = 200
	// gatherDays is how much earlier than its own first notice a name may join the request for another name.
	gatherDays = 30
	// maxRequestsOfName bounds the open requests for a name below registry.LevelOneOrder. It allows one request
	// for each period, and a few for several names. The registry's own requests are made regardless of this limit.
	maxRequestsOfName = 16
	// requestMemoryYears is how long a reference without invoices stays known, since people pay late or quote
	// last year's reference.
	requestMemoryYears = 2
)

// requestFor returns the open request to d's registrant for exactly these items, and makes the request if there
// is none. It sorts the items. The caller writes the request.
func requestFor(ctx *core.Context, d *registry.Domain, items []registry.PaymentItem) (p *registry.PaymentRequest, isNew bool) {
	holder, _ := ctx.Tx().Contact(d.Registrant) // a name's registrant exists
	var number uint64
	if ctx.Has(registry.LevelCustomers) {
		number = customerOf(ctx, holder)
	}

	// The reference is derived from the content, so that asking for the same items again finds the same request.
	slices.SortFunc(items, func(a, b registry.PaymentItem) int { return cmp.Compare(a.Name, b.Name) })
	content := fmt.Appendf(nil, "%s %s %s", d.Sponsor, holder.ROID, currencyOf(ctx, d))
	for _, i := range items {
		id := cmp.Or(string(i.ROID), string(i.Name)) // a new name has no ROID yet
		content = fmt.Appendf(content, " %s %s %d %d %s",
			i.Operation, id, i.ExpiresAt.UnixMilli(), i.Years, registry.HundredthsText(i.GrossMinor))
	}
	reference := registry.RequestReference(string(content))
	isSameItem := func(a, b registry.PaymentItem) bool { return a.ROID == b.ROID && a.State == b.State }
	for {
		old, isTaken := ctx.Tx().PaymentRequest(reference)
		if !isTaken {
			break
		}
		if old.CustomerNumber == number && slices.EqualFunc(old.Items, items, isSameItem) {
			return old, false
		}
		if old.CustomerNumber == number && isWithdrawn(old) { // so that changing one's mind makes no further requests
			old.Items = items
			old.CheckAt = time.Time{}
			return old, false
		}
		reference = registry.RequestReference(reference)
	}

	p = &registry.PaymentRequest{
		Reference:      reference,
		Registrar:      d.Sponsor,
		CustomerNumber: number,
		Contact:        holder.ID,
		Customer:       holder.ROID,
		Currency:       currencyOf(ctx, d),
		Items:          items,
		CreatedAt:      ctx.Now(),
	}
	if last := ctx.Tx().PaymentRequests(store.RequestsOf(p.Customer), 1); len(last) > 0 {
		p.Language = last[0].Language
	}
	return p, true
}

// RequestsOfName returns the requests by which the name can be kept now, the oldest first.
func RequestsOfName(tx *store.ReadTx, d *registry.Domain) (open []*registry.PaymentRequest) {
	tx.EachPaymentRequest(store.RequestsFor(d.ROID), func(p *registry.PaymentRequest) bool {
		sellsName := func(i registry.PaymentItem) bool { return i.ROID == d.ROID && isForSale(tx, p, &i) }
		if slices.ContainsFunc(p.Items, sellsName) {
			open = append(open, p)
		}
		return true
	})
	return open
}

// standingRequest returns the open request for a name that does not lapse, or nil if there is none.
func standingRequest(ctx *core.Context, d *registry.Domain) *registry.PaymentRequest {
	return firstStanding(RequestsOfName(ctx.Read(), d))
}

// firstStanding returns the first of the requests that does not lapse, or nil if there is none.
func firstStanding(open []*registry.PaymentRequest) *registry.PaymentRequest {
	for _, p := range open {
		if p.EndsAt.IsZero() {
			return p
		}
	}
	return nil
}

// OpenRequestOf returns the standing request for a name, or else the oldest request by which the name can be kept, or nil.
func OpenRequestOf(tx *store.ReadTx, d *registry.Domain) *registry.PaymentRequest {
	open := RequestsOfName(tx, d)
	return cmp.Or(firstStanding(open), cmp.Or(open...))
}

// withOtherDueNames returns the item first, followed by the renewals of the registrant's other names that are due
// at about the same time.
func withOtherDueNames(ctx *core.Context, d *registry.Domain, first registry.PaymentItem) []registry.PaymentItem {
	items := []registry.PaymentItem{first}
	if first.Operation != registry.OperationRenew || RenewalBar(d) != "" {
		return items
	}
	// The search begins with the names that sort after d, and then wraps around to the names before d.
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
		hasSameHolder := found && other.Registrant.Key() == d.Registrant.Key()
		if !hasSameHolder || other.Phase != registry.PhaseNone || len(items) == MaxRequestItems {
			continue
		}
		item, err := RenewalItem(ctx.Read(), other, 0)
		if err != nil || !IsDueSoon(ctx.Read(), other) {
			continue
		}
		if currencyOf(ctx, other) == currencyOf(ctx, d) && standingRequest(ctx, other) == nil {
			items = append(items, item)
		}
	}
	return items
}

// IsDueSoon reports whether a name expires soon enough to join a request for all names that are due.
func IsDueSoon(tx *store.ReadTx, d *registry.Domain) bool {
	tld, found := tx.TLD(d.TLD)
	if !found || len(tld.Policy.ExpiryNoticeDays) == 0 {
		return false
	}
	horizon := policy.AddDays(tx.Now(), tld.Policy.ExpiryNoticeDays[0]+gatherDays)
	return !d.ExpiresAt.After(horizon)
}

// requestForApplication makes the payment request for an application that has just been confirmed.
func requestForApplication(ctx *core.Context, application *registry.PortalRequest) {
	house, hasHouse := ctx.Tx().HouseRegistrar()
	_, isTaken := ctx.Tx().PaymentRequest(application.Payment)
	if application.Payment == "" || isTaken || !hasHouse {
		application.Payment = "" // staff decide on an application without a payment request
		return
	}
	p := &registry.PaymentRequest{
		Reference:   application.Payment,
		Registrar:   house.ID,
		Application: application.ID,
		Language:    application.Language,
		Currency:    application.Currency,
		CreatedAt:   ctx.Now(),
		Items: []registry.PaymentItem{{
			Operation:  registry.OperationCreate,
			Name:       application.Name,
			Years:      application.Years,
			GrossMinor: application.PriceMinor,
			State:      registry.ItemOpen,
		}},
	}
	if ctx.Has(registry.LevelCustomers) {
		p.CustomerNumber = customerOfApplicant(ctx, application)
		p.Items[0].Want = registry.WantOrdered
		p.AskedMinor = application.PriceMinor
		replaceOrders(ctx, p)
	}
	checkSoon(ctx, p) // the customer's credit may cover the request
}

// billingRequest makes a request on the order of staff.
func billingRequest(ctx *core.Context, c *fsmpb.BillingRequest) (*fsmpb.Result, error) {
	if c.GetRegistrant() != "" {
		return requestRegistration(ctx, c)
	}
	return requestRenewal(ctx, c, "")
}

// RequestPaidByName returns the request that gets money which staff assign to a name: the name's open request, or
// else a request with a debt for the name. It returns nil if the money would order a further year.
func RequestPaidByName(tx *store.ReadTx, d *registry.Domain) *registry.PaymentRequest {
	return cmp.Or(OpenRequestOf(tx, d), requestOwedFor(tx, d))
}

// RequestFor implements billing.Customers. It returns the reference of the request that gets money which staff
// assign to a name. For a registered name without such a request, it orders a renewal. The amount has to pay that
// order in full: the customer has not placed it, so it must not draw on their other money.
func (Customers) RequestFor(ctx *core.Context, name registry.DomainName, amount money.Amount) (string, error) {
	d, isRegistered := ctx.Tx().Domain(name)
	if !isRegistered {
		if offers := ctx.Tx().PaymentRequests(store.RequestsForNew(name), 2); len(offers) == 1 {
			return offers[0].Reference, nil
		}
		return "", core.Refuse(registry.CodeObjectDoesNotExist, "name", string(name),
			"the name is not registered, and no request or more than one offers it; give the reference, see: cadastre billing requests")
	}
	if p := RequestPaidByName(ctx.Read(), d); p != nil {
		return p.Reference, nil
	}
	item, err := RenewalItem(ctx.Read(), d, 0)
	price := money.Of(item.GrossMinor)
	if err == nil && amount.Less(price) && ctx.Has(registry.LevelNoPartOrders) {
		return "", core.Refuse(registry.CodeParameterPolicy, "name", string(name),
			"nobody has asked to renew the name, and this is less than its price of %s; "+
				"if the customer wants the renewal, first run: cadastre billing request %s",
			price.FormatWithCurrency(currencyOf(ctx, d)), name)
	}
	result, err := requestRenewal(ctx, &fsmpb.BillingRequest{Names: []string{string(name)}}, "")
	return result.GetPaymentRequest(), err
}

// requestRegistration makes a request for new names. It tries each registration and drops it again, so that
// nobody pays for a name that the rules would refuse.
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
		d.TLD = tld.Name
		d.Sponsor = house.ID
		first = cmp.Or(first, d)
		if currencyOf(ctx, d) != currencyOf(ctx, first) {
			return nil, errMixedRequest(d.Name)
		}
		end := ctx.ActForHouse(house, registry.Agent{})
		result, err := register(ctx, registration{name: d.Name, holder: d.Registrant, years: c.GetYears()})
		end()
		if err != nil {
			return nil, err
		}
		ctx.Drop()
		price := ApplicantPrice(ctx.Read(), tld, house.ID, d.Name, result.GetPeriodYears())
		items = append(items, registry.PaymentItem{
			Operation:  registry.OperationCreate,
			Name:       d.Name,
			Years:      result.GetPeriodYears(),
			GrossMinor: price.Minor(),
			State:      registry.ItemOpen,
		})
	}
	p, isNew := orderFor(ctx, first, items)
	return order(ctx, p, isNew), nil
}

func errMixedRequest(name registry.DomainName) error {
	return core.Refuse(registry.CodeParameterPolicy, "name", string(name),
		"the names of one request have the same registrant and currency; ask for this one separately")
}

// portalRenew makes a request on the order of the registrant.
func portalRenew(ctx *core.Context, c *fsmpb.PortalRenew) (*fsmpb.Result, error) {
	for _, name := range c.GetRequest().GetNames() {
		d, found := ctx.Tx().Domain(registry.DomainName(name))
		if !found || !RightsOn(ctx.Read(), d, registry.SessionKey(c.GetSession()).Address()).IsHolder {
			return nil, core.Refuse(registry.CodeAuthorization, "name", name,
				"only the registrant of a name of the house registrar can renew it here")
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

// requestRenewal makes a request to renew or restore names of one registrant. If language is empty, the request
// keeps the language that it has or inherits.
func requestRenewal(ctx *core.Context, c *fsmpb.BillingRequest, language string) (*fsmpb.Result, error) {
	var first *registry.Domain
	var items []registry.PaymentItem
	for _, name := range c.GetNames() {
		d, found := ctx.Tx().Domain(registry.DomainName(name))
		if !found {
			return nil, core.Refuse(registry.CodeObjectDoesNotExist, "name", name, "the name is not registered")
		}
		first = cmp.Or(first, d)
		if d.Registrant.Key() != first.Registrant.Key() || currencyOf(ctx, d) != currencyOf(ctx, first) {
			return nil, errMixedRequest(d.Name)
		}
		item, err := RenewalItem(ctx.Read(), d, c.GetYears())
		if err != nil {
			return nil, err
		}
		if item.Operation == registry.OperationRestore && c.GetYears() > max(item.Years, core.RestoreRenewYears) {
			return nil, core.Refuse(registry.CodeParameterRange, "period", fmt.Sprint(c.GetYears()),
				"%s is deleted: have it restored first, and renewed for further years afterwards", name)
		}
		if ctx.Has(registry.LevelHolderChooses) {
			item = WithAskedPrice(item, RequestsOfName(ctx.Read(), d))
		}
		items = append(items, item)
	}
	isAnswer := answerChoice(ctx, first.Registrant, c.GetNames(), c.GetLeftOut())
	p, isNew := orderFor(ctx, first, items)
	for _, item := range items {
		hasLimit := isNew && !ctx.Has(registry.LevelOneOrder)
		if hasLimit && len(ctx.Tx().PaymentRequests(store.RequestsFor(item.ROID), maxRequestsOfName)) == maxRequestsOfName {
			return nil, core.Refuse(registry.CodeDataPolicy, "name", string(item.Name),
				"the name has %d open payment requests; pay one of those", maxRequestsOfName)
		}
	}
	p.Language = cmp.Or(language, p.Language)
	dropEarlierChoice(ctx, p, c.GetLeftOut())
	if isAnswer {
		payWithHeldMoney(ctx.Read(), p)
	}
	return order(ctx, p, isNew), nil
}

// order writes and mails a request that the customer or staff have asked for. If the customer's money covers the
// request, the next tick sells its items.
func order(ctx *core.Context, p *registry.PaymentRequest, isNew bool) *fsmpb.Result {
	if isNew || !p.EndsAt.IsZero() {
		p.EndsAt = ctx.Now().Add(registry.PaymentTime)
	}
	result := core.OK()
	result.PaymentRequest = p.Reference
	if p.CustomerNumber == 0 {
		askWithPartPayments(ctx, p)
		return result
	}
	for n := range p.Items {
		noteChosen(&p.Items[n])
		p.Items[n].Want = max(p.Items[n].Want, registry.WantOrdered)
	}
	replaceOrders(ctx, p)
	if ctx.Has(registry.LevelHolderChooses) && ctx.Tx().MoneyOf(p).Credit.IsPositive() {
		spendWithDates(ctx, requestsOfAccount(ctx.Read(), p)) // so that the order never shows a fee that timely money spares
	}
	noteAsked(ctx, p, StandingOf(ctx.Read(), p).Due)
	checkSoon(ctx, p)
	tellToPay(ctx, p, today(ctx, "asked"))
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
	leftOut := c.GetLeftOut()
	k.Count("left_out", len(leftOut), MaxRequestItems)
	k.Require(len(leftOut) == 0 || c.GetRegistrant() == "", "left_out", "", "only a request for registered names leaves names out")
	for _, name := range leftOut[:min(len(leftOut), MaxRequestItems)] {
		k.Name("left_out", name)
		k.Require(!slices.Contains(names, name), "left_out", name, "the name is both chosen and left out")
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
		return core.Refuse(registry.CodeStatusProhibits, "direct", string(tld.Name),
			"direct customers get invoices, so set the registry's details first, without no_invoices: cadastre billing settings -f FILE")
	}
	return nil
}
