package fsm

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// A direct customer is asked to pay by a payment request. This file makes requests,
// direct_payment.go books their money, direct_sale.go does what is paid, and direct_invoice.go issues the documents.
// direct_deadline.go decides whether a name may be deleted, and direct_paid_in_time.go undoes that for money that is booked late.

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

// BillsCustomers reports whether the TLD's direct customers get payment requests.
func BillsCustomers(tx *store.ReadTx, tld *registry.TLD) bool {
	return tld.Policy.DirectEnabled && tx.Books().IssuesInvoices
}

// IsBilledDirectly reports whether the name is renewed only if its registrant pays. One on which the
// TLD's own zone depends never is.
func IsBilledDirectly(tx *store.ReadTx, tld *registry.TLD, d *registry.Domain) bool {
	if !tld.Policy.DirectEnabled || d.Registrant == "" {
		return false
	}
	house, found := tx.HouseRegistrar()
	isOwn := func(other *registry.TLD) bool { return policy.OwnName(&other.Policy, d.Name) != "" }
	return found && d.Sponsor == house.ID && BillsCustomers(tx, tld) && !slices.ContainsFunc(tx.TLDs(), isOwn)
}

// RenewsItself reports whether the name is renewed at its registrar's cost when it expires.
func RenewsItself(tx *store.ReadTx, tld *registry.TLD, d *registry.Domain) bool {
	return tld.Policy.AutoRenew && !IsBilledDirectly(tx, tld, d)
}

// retailTax returns today's tax on what the customers of a registrar buy.
func retailTax(tx *store.ReadTx, house registry.RegistrarID) registry.Tax {
	registrar, _ := tx.Registrar(house)
	return tx.SettingsInForce().TaxOn(cmp.Or(registrar, &registry.Registrar{}), tx.Calendar().Day(tx.Now()))
}

// ApplicantPrice returns what an applicant pays for a new name now. It includes tax if the TLD bills its customers.
func ApplicantPrice(tx *store.ReadTx, tld *registry.TLD, house registry.RegistrarID, name registry.DomainName, years uint32) int64 {
	if !BillsCustomers(tx, tld) {
		return HousePrice(tx, tld, house, name, years)
	}
	tax, fee := retailTax(tx, house), policy.DropFeeMinor(tx, tld, name)
	sale := policy.Sale{Operation: registry.OperationCreate, Name: name, Registrar: house, Years: years, At: tx.Now()}
	return registry.Sum(policy.RetailPrice(tx, tld, sale, tax), fee, tax.InUnit(fee, registry.UnitOf(tld.Policy.Currency)))
}

// RenewalItem returns what the registrant has to buy to keep a name: a renewal or, if it is deleted, its restore.
func RenewalItem(tx *store.ReadTx, d *registry.Domain, years uint32) (registry.PaymentItem, error) {
	item, err := pricedItem(tx, d, years)
	if status := RenewalBar(d); err == nil && status != "" {
		err = refuse(registry.CodeStatusProhibits, "status", string(status), "the status forbids renewing or restoring %s", d.Name)
	}
	return item, err
}

// OwnRenewalItem is RenewalItem for what the registrant can buy without staff.
func OwnRenewalItem(tx *store.ReadTx, d *registry.Domain, years uint32) (registry.PaymentItem, error) {
	item, err := RenewalItem(tx, d, years)
	if err == nil && item.Operation == registry.OperationRestore && missedDeadline(tx, d).IsZero() {
		err = refuse(registry.CodeStatusProhibits, "name", string(d.Name), "the name was not deleted for lack of payment; ask the registry's staff to restore it")
	}
	return item, err
}

// RenewalBar returns the status that has to be lifted before the name can be renewed or restored, "" if there is none.
func RenewalBar(d *registry.Domain) registry.Status {
	if d.Phase == registry.PhaseRedemption { // a client's status can no longer be lifted
		return firstOf(d.Statuses, registry.StatusServerRenewProhibited, registry.StatusServerUpdateProhibited)
	}
	return firstOf(d.Statuses, registry.StatusClientRenewProhibited, registry.StatusServerRenewProhibited)
}

// pricedItem is RenewalItem without regard to RenewalBar.
func pricedItem(tx *store.ReadTx, d *registry.Domain, years uint32) (item registry.PaymentItem, err error) {
	if tx.IsFollowing(d.TLD) {
		return item, errFollowing(d.TLD)
	}
	tld, found := tx.TLD(d.TLD)
	if !found || !IsBilledDirectly(tx, tld, d) {
		return item, refuse(registry.CodeParameterPolicy, "name", string(d.Name), "only names of the house registrar are billed, in a TLD with direct.enabled")
	}
	item = registry.PaymentItem{Operation: registry.OperationRenew, Name: d.Name, ROID: d.ROID, ExpiresAt: d.ExpiresAt, State: registry.ItemOpen}
	tax := retailTax(tx, d.Sponsor)
	forbidding := firstOf(d.Statuses, registry.StatusPendingCreate)
	if d.Phase == registry.PhaseRedemption {
		item.Operation, item.Years = registry.OperationRestore, yearsOfRestore(tx, d)
		item.FeeMinor = policy.RetailPrice(tx, tld, policy.Sale{Operation: item.Operation, Domain: d, Registrar: d.Sponsor, At: tx.Now()}, tax)
	} else {
		item.Years, err = policy.PeriodYears(tld, years)
		err = cmp.Or(err, policy.CheckTerm(tx.Now(), policy.AddYears(d.ExpiresAt, item.Years)))
		forbidding = cmp.Or(forbidding, firstOf(d.Statuses, registry.StatusPendingDelete))
	}
	if forbidding != "" {
		return item, refuse(registry.CodeStatusProhibits, "status", string(forbidding), "the status forbids renewing or restoring %s", d.Name)
	}
	if item.GrossMinor = item.FeeMinor; item.Years > 0 {
		item.GrossMinor = registry.Sum(item.GrossMinor, policy.RetailPrice(tx, tld, policy.Renewal(d, item.Years, tx.Now()), tax))
	}
	return item, err
}

// yearsOfRestore includes a year if the name may have expired by the time the restore is paid.
func yearsOfRestore(tx *store.ReadTx, d *registry.Domain) uint32 {
	if d.ExpiresAt.After(later(tx.Now(), d.PhaseEndsAt)) {
		return 0
	}
	return restoreRenewYears
}

func (r *applier) currencyOf(d *registry.Domain) string {
	if tld, found := r.tx.TLD(d.TLD); found {
		return tld.Policy.Currency
	}
	return ""
}

// requestFor returns the open request for exactly these items of d's registrant, which may be a new
// one. The caller writes it.
func (r *applier) requestFor(d *registry.Domain, items []registry.PaymentItem) (p *registry.PaymentRequest, isNew bool) {
	customer, _ := r.tx.Contact(d.Registrant) // a name's registrant exists
	slices.SortFunc(items, func(a, b registry.PaymentItem) int { return cmp.Compare(a.Name, b.Name) })
	subject := fmt.Appendf(nil, "%s %s %s", d.Sponsor, customer.ROID, r.currencyOf(d))
	for _, i := range items {
		subject = fmt.Appendf(subject, " %s %s %d %d %s", i.Operation, i.ROID, i.ExpiresAt.UnixMilli(), i.Years, registry.HundredthsText(i.GrossMinor))
	}
	reference := registry.RequestReference(string(subject))
	for old, found := r.tx.PaymentRequest(reference); found; old, found = r.tx.PaymentRequest(reference) {
		if slices.EqualFunc(old.Items, items, func(a, b registry.PaymentItem) bool { return a.ROID == b.ROID && a.State == b.State }) {
			return old, false
		}
		reference = registry.RequestReference(reference)
	}
	p = &registry.PaymentRequest{
		Reference: reference, Registrar: d.Sponsor, Contact: customer.ID, Customer: customer.ROID, Currency: r.currencyOf(d), Items: items, CreatedAt: r.now,
	}
	for _, last := range r.tx.PaymentRequests(store.RequestsOf(p.Customer), 1) {
		p.Language = last.Language
	}
	return p, true
}

// askToPay writes a request and has it mailed. If the customer's credit covers it, the next tick sells it instead.
func (r *applier) askToPay(p *registry.PaymentRequest, occasion string) {
	if p.CheckAt.IsZero() {
		p.CheckAt = r.now.Add(requestCheckInterval)
	}
	if StandingOf(&r.tx.ReadTx, p).IsCovered() {
		r.checkSoon(p)
		return
	}
	r.tx.PutPaymentRequest(p)
	r.tellCustomer(p, registry.NoticePayment, p.Reference, occasion+"/"+r.now.UTC().Format(time.DateOnly))
}

// tellCustomer queues a notice, unless the customer has had it on this occasion or is gone.
func (r *applier) tellCustomer(p *registry.PaymentRequest, kind, subject, occasion string) {
	n := &registry.Notice{Recipient: registry.ContactRecipient(p.Contact), Kind: kind, Key: subject + "/" + occasion, Subject: subject}
	if c, found := r.tx.Contact(p.Contact); !found || c.ROID != p.Customer {
		application, found := r.tx.PortalRequest(p.Application)
		if !found {
			return
		}
		n.Recipient = application.Recipient()
	}
	if _, isTold := r.tx.Notice(n.Recipient, n.Kind, n.Key); isTold {
		return
	}
	var unsent *registry.Notice // its mail would be the same, since that tells how the request stands when it is sent
	seen := 0
	r.tx.EachNoticeOf(n.Recipient, func(old *registry.Notice) bool {
		if seen++; old.Kind == kind && old.Subject == subject && old.State == registry.NoticeWaiting {
			unsent = old
		}
		return unsent == nil && seen < maxNoticesCompared
	})
	if unsent != nil {
		r.tx.DeleteNotice(unsent)
	}
	r.queueNotice(n, r.tx.LeaderNow())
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
func (r *applier) standingRequest(d *registry.Domain) *registry.PaymentRequest {
	for _, p := range RequestsOfName(&r.tx.ReadTx, d) {
		if p.EndsAt.IsZero() {
			return p
		}
	}
	return nil
}

// remindCustomer asks the registrant to pay for a name that expires soon, has expired or is deleted,
// and reports whether the name is one that can be paid for.
func (r *applier) remindCustomer(name registry.DomainName) bool {
	tld, found := r.tx.TLDOf(name)
	if !found || !tld.Policy.DirectEnabled {
		return false
	}
	d, found := r.tx.Domain(name)
	if !found {
		return false
	}
	item, err := pricedItem(&r.tx.ReadTx, d, 0) // a name with a RenewalBar needs the warning too
	if err != nil || d.Phase == registry.PhaseRedemption && missedDeadline(&r.tx.ReadTx, d).IsZero() {
		return false
	}
	p := r.standingRequest(d)
	if p == nil {
		for _, earlier := range r.tx.PaymentRequests(store.RequestsFor(d.ROID), maxRequestsOfName) {
			r.extraWork += len(earlier.Items)
			r.checkSoon(earlier) // what was paid on one that is over becomes credit
		}
		p, _ = r.requestFor(d, r.withOtherDueNames(d, item))
		p.EndsAt = time.Time{}
	}
	r.extraWork += reminderWork + len(p.Items)
	r.askToPay(p, "reminder")
	return true
}

// withOtherDueNames adds the renewals of the customer's names that are due at about the same time.
func (r *applier) withOtherDueNames(d *registry.Domain, first registry.PaymentItem) []registry.PaymentItem {
	items := []registry.PaymentItem{first}
	if first.Operation != registry.OperationRenew || RenewalBar(d) != "" {
		return items
	}
	var names []registry.DomainName
	most := r.bound(maxNamesGathered)
	r.tx.EachContactUser(d.Registrant, string(d.Name), func(name registry.DomainName) bool {
		names = append(names, name)
		return len(names) < most
	})
	r.tx.EachContactUser(d.Registrant, "", func(name registry.DomainName) bool {
		if len(names) >= most || name >= d.Name {
			return false
		}
		names = append(names, name)
		return true
	})
	r.extraWork += len(names)
	for _, name := range names {
		other, found := r.tx.Domain(name)
		if !found || other.Registrant.Key() != d.Registrant.Key() || other.Phase != registry.PhaseNone || len(items) == MaxRequestItems {
			continue
		}
		item, err := RenewalItem(&r.tx.ReadTx, other, 0)
		if err == nil && IsDueSoon(&r.tx.ReadTx, other) && r.currencyOf(other) == r.currencyOf(d) && r.standingRequest(other) == nil {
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
func (r *applier) requestForApplication(application *registry.PortalRequest) {
	house, hasHouse := r.tx.HouseRegistrar()
	if _, isTaken := r.tx.PaymentRequest(application.Payment); application.Payment == "" || isTaken || !hasHouse {
		application.Payment = "" // staff decide on it
		return
	}
	r.checkSoon(&registry.PaymentRequest{ // it may cost nothing
		Reference: application.Payment, Registrar: house.ID, Application: application.ID, Language: application.Language, Currency: application.Currency, CreatedAt: r.now,
		Items: []registry.PaymentItem{{
			Operation: registry.OperationCreate, Name: application.Name, Years: application.Years, GrossMinor: application.PriceMinor, State: registry.ItemOpen,
		}},
	})
}

// billingRequest makes a request on the order of staff.
func (r *applier) billingRequest(c *fsmpb.BillingRequest) (*fsmpb.Result, error) {
	return r.requestRenewal(c, "")
}

// portalRenew makes a request on the order of the registrant.
func (r *applier) portalRenew(c *fsmpb.PortalRenew) (*fsmpb.Result, error) {
	for _, name := range c.GetRequest().GetNames() {
		d, found := r.tx.Domain(registry.DomainName(name))
		if !found || !RightsOn(&r.tx.ReadTx, d, registry.SessionKey(c.GetSession()).Address()).IsHolder {
			return nil, refuse(registry.CodeAuthorization, "name", name, "only the registrant of a name of the house registrar can renew it here")
		}
		if _, err := r.contactOfSession(c.GetSession(), d.Registrant); err != nil {
			return nil, err
		}
		if _, err := OwnRenewalItem(&r.tx.ReadTx, d, c.GetRequest().GetYears()); err != nil {
			return nil, err
		}
	}
	return r.requestRenewal(c.GetRequest(), c.GetLanguage())
}

func (r *applier) requestRenewal(c *fsmpb.BillingRequest, language string) (*fsmpb.Result, error) {
	var first *registry.Domain
	var items []registry.PaymentItem
	for _, name := range c.GetNames() {
		d, found := r.tx.Domain(registry.DomainName(name))
		if !found {
			return nil, refuse(registry.CodeObjectDoesNotExist, "name", name, "the name is not registered")
		}
		if first = cmp.Or(first, d); d.Registrant.Key() != first.Registrant.Key() || r.currencyOf(d) != r.currencyOf(first) {
			return nil, refuse(registry.CodeParameterPolicy, "name", name, "the names of one request have the same registrant and currency; ask for this one separately")
		}
		item, err := RenewalItem(&r.tx.ReadTx, d, c.GetYears())
		if err != nil {
			return nil, err
		}
		if item.Operation == registry.OperationRestore && c.GetYears() > restoreRenewYears {
			return nil, refuse(registry.CodeParameterRange, "period", fmt.Sprint(c.GetYears()), "%s is deleted: have it restored first, and renewed for further years afterwards", name)
		}
		items = append(items, item)
	}
	p, isNew := r.requestFor(first, items)
	var sharing []store.RequestList
	for _, item := range items {
		sharing = append(sharing, store.RequestsFor(item.ROID))
		if isNew && len(r.tx.PaymentRequests(store.RequestsFor(item.ROID), maxRequestsOfName)) == maxRequestsOfName {
			return nil, refuse(registry.CodeDataPolicy, "name", string(item.Name), "the name has %d open payment requests; pay one of those", maxRequestsOfName)
		}
	}
	if p.Language = cmp.Or(language, p.Language); isNew || !p.EndsAt.IsZero() {
		p.EndsAt = r.now.Add(registry.PaymentTime)
	}
	r.coverWithPartPayments(p, sharing...) // now it is known which names they were for
	r.askToPay(p, "asked")
	result := ok()
	result.PaymentRequest = p.Reference
	return result, nil
}

func (k *checker) billingRequest(c *fsmpb.BillingRequest) {
	names := c.GetNames()
	k.require(len(names) > 0, "names", "", "give the names to renew")
	k.count("names", len(names), MaxRequestItems)
	for i, name := range names[:min(len(names), MaxRequestItems)] {
		k.name("name", name)
		k.require(!slices.Contains(names[:i], name), "name", name, "give each name once")
	}
}

func (k *checker) portalRenew(c *fsmpb.PortalRenew) {
	k.billingRequest(c.GetRequest())
	k.sessionKey(c.GetSession())
	k.language(c.GetLanguage())
}

// requireBooksForDirect refuses to begin billing customers who could get no invoice.
func (r *applier) requireBooksForDirect(old, tld *registry.TLD) error {
	if !tld.Policy.DirectEnabled || old == nil || old.Policy.DirectEnabled {
		return nil
	}
	if _, hasHouse := r.tx.HouseRegistrar(); hasHouse && !r.tx.Books().IssuesInvoices {
		return refuse(registry.CodeStatusProhibits, "direct", string(tld.Name), "direct customers get invoices, so set the registry's details first, without no_invoices: cadastre billing settings -f FILE")
	}
	return nil
}

// requireInvoicesForDirect is the same rule for a change of the billing settings.
func (r *applier) requireInvoicesForDirect(next *registry.BillingSettings) error {
	for _, tld := range r.tx.TLDs() {
		if next.NoInvoices && BillsCustomers(&r.tx.ReadTx, tld) {
			return refuse(registry.CodeStatusProhibits, "no_invoices", "", "the direct customers of .%s get invoices; switch off direct.enabled there first", tld.Name)
		}
	}
	return nil
}
