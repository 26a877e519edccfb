package simulation_test

import (
	"math"
	"slices"
	"time"

	fsmhouse "cadastre/fsm/house"
	"cadastre/registry"
	"cadastre/store"
)

// retailOffer is an item of a payment request, as it was first seen.
type retailOffer struct {
	registry.PaymentItem
	reference string
	customer  registry.ROID
	at        time.Time
}

func (e *event) isBilled(d *registry.Domain) bool {
	return e.is.policyOf(d.Name).DirectEnabled && e.is.registrar(d.Sponsor).House && d.Registrant != "" && e.tx.Books().IssuesInvoices && !e.is.isKept(d.Name)
}

func (e *event) withRetailTax(name registry.DomainName, house registry.RegistrarID, at time.Time, minor int64) int64 {
	rate := int64(e.tx.SettingsInForce().TaxOn(e.is.registrar(house), e.tx.Calendar().Day(at)).Rate)
	step := e.is.step(name)
	steps := registry.InThousandths(minor) / step
	return registry.FromThousandths((steps + (steps*rate+registry.WholeTaxRate/2)/registry.WholeTaxRate) * step)
}

// retailPrice is what the policy asks of a direct customer for a purchase, for which a registrar would pay p.minor.
func (e *event) retailPrice(p purchase) int64 {
	policy := e.is.policyOf(p.name)
	retail := map[registry.Operation]int64{
		"create": policy.DirectCreatePriceMinor, "renew": policy.DirectRenewPriceMinor, "restore": policy.DirectRestorePriceMinor,
	}
	for _, c := range policy.DirectPriceChanges {
		if !c.From.After(p.at) {
			retail = map[registry.Operation]int64{"create": c.CreatePriceMinor, "renew": c.RenewPriceMinor, "restore": c.RestorePriceMinor}
		}
	}
	listed := registry.Times(retail[p.operation], int64(max(1, p.years)))
	withTax := func(minor int64) int64 { return e.withRetailTax(p.name, p.by, p.at, minor) }
	if listed == 0 || p.isPremium {
		return withTax(p.minor)
	}
	p.minor = listed
	return e.is.promotedWithTax(p, withTax)
}

func (b *books) retailDue(e *event, d *registry.Domain, operation registry.Operation, years uint32, at time.Time) int64 {
	isPremium := b.names[d.ROID].agreed != nil && e.is.listed(d.Name) != nil
	return e.retailPrice(purchase{operation, d.Name, d.Sponsor, years, isPremium, at, b.due(e.is, d, operation, d.Sponsor, years, at)})
}

// newRequests compares the prices of new applications and payment requests with the policy.
func (b *books) newRequests(e *event) {
	if a, found := e.tx.PortalRequest(e.command.GetPortalRequest().GetId()); found && a.Payment != "" {
		house, _ := e.tx.HouseRegistrar()
		p := purchase{"create", a.Name, house.ID, a.Years, e.is.listed(a.Name) != nil, e.is.now, registry.Times(e.is.priceOfNew(a.Name).create, int64(a.Years))}
		p.minor = e.is.promoted(p)
		want := registry.Sum(e.retailPrice(p), e.withRetailTax(a.Name, house.ID, e.is.now, b.dropFee(e, a.Name)))
		b.require(e, a.PriceMinor == want, prices, "an applicant is asked %d for %s, which costs %d", a.PriceMinor, a.Name, want)
	}
	e.tx.EachPaymentRequest(store.OpenRequests, func(p *registry.PaymentRequest) bool {
		isOfStaff, isKnown := b.requests[p.Reference]
		b.requests[p.Reference] = isOfStaff || (e.does == "billing_request" && e.result.GetPaymentRequest() == p.Reference)
		for _, item := range p.Items {
			if !isKnown && item.ROID == "" && p.Application == "" {
				sale := purchase{"create", item.Name, p.Registrar, item.Years, e.is.listed(item.Name) != nil, e.is.now, registry.Times(e.is.priceOfNew(item.Name).create, int64(item.Years))}
				sale.minor = e.is.promoted(sale)
				b.require(e, item.GrossMinor == e.retailPrice(sale), prices, "a customer is asked %d for %s, which costs %d", item.GrossMinor, item.Name, e.retailPrice(sale))
			}
			if d := e.is.domain(item.Name); !isKnown && d != nil && d.ROID == item.ROID {
				b.newOffer(e, d, retailOffer{item, p.Reference, p.Customer, p.CreatedAt})
				if e.verb == "tick" && slices.ContainsFunc(fsmhouse.RequestsOfName(e.tx, d), func(o *registry.PaymentRequest) bool { return b.requests[o.Reference] }) {
					b.requests[p.Reference] = true // time repeats an offer of staff for one name
				}
			}
		}
		return true
	})
}

// newOffer wants the price of the policy. Below registry.LevelCustomers, it lets time repeat an earlier price for the same term, and leave out the fee for restoring a name that has lapsed.
func (b *books) newOffer(e *event, d *registry.Domain, o retailOffer) {
	r := b.names[d.ROID]
	var fee, renewal int64
	if o.Years > 0 {
		renewal = b.retailDue(e, d, "renew", o.Years, o.at)
	}
	isSavedByRenewal := r.isSavedByRenewal(e.is.policyOf(d.Name).RenewalRestores)
	if o.Operation == registry.OperationRestore && !isSavedByRenewal {
		fee = b.retailDue(e, d, "restore", 0, o.at)
	}
	isRepeated := slices.ContainsFunc(r.offers, func(old retailOffer) bool {
		return old.customer == o.customer && old.ExpiresAt.Equal(o.ExpiresAt) && old.Years == o.Years && old.GrossMinor == o.GrossMinor
	})
	isRight := o.GrossMinor == registry.Sum(fee, renewal) || (e.verb == "tick" && e.tx.FeatureLevel() < registry.LevelCustomers && (isRepeated || (r.hasLapsed && o.GrossMinor == renewal)))
	isKept := slices.ContainsFunc(r.offers, func(old retailOffer) bool { // the name has moved among her contacts
		p, found := e.tx.PaymentRequest(old.reference)
		return found && old.customer != o.customer && p.CustomerNumber == e.tx.CustomerOf(d.Registrant) &&
			old.ExpiresAt.Equal(o.ExpiresAt) && old.Years == o.Years && old.GrossMinor == o.GrossMinor
	})
	isRight = isRight || (isKept && e.tx.FeatureLevel() >= registry.LevelRequestOfRegistrant)
	// An order keeps the price of the standing request. Timely money gives a restore the price and the year of its missed renewal.
	isSpared := e.letsHolderChoose() && !o.MissedAt.IsZero() && o.FeeMinor == 0
	isRight = isRight || (e.letsHolderChoose() && e.verb != "tick" && isRepeated) || (isSpared && o.GrossMinor == renewal)
	b.require(e, isRight, prices, "a customer is asked %d to %s %s, which costs %d", o.GrossMinor, o.Operation, d.Name, registry.Sum(fee, renewal))
	b.require(e, !e.keepsNames() || isSpared || d.ExpiresAt.AddDate(int(o.Years), 0, 1).After(o.at), paidNames,
		"a customer is asked to pay for years of %s that are all over", d.Name)
	r.offers = append(r.offers, o)
}

// lapsed requires that the holder of a name that expiry has deleted was asked a week before, and has too little money for it.
func (b *books) lapsed(e *event, d *registry.Domain) {
	holder, found := e.tx.Contact(d.Registrant)
	if !found || !e.is.registrar(d.Sponsor).House {
		return
	}
	if e.tx.FeatureLevel() >= registry.LevelCustomers {
		b.lapsedAfterWaiting(e, d)
		return
	}
	isFor := func(i registry.PaymentItem) bool {
		return i.ROID == d.ROID && i.ExpiresAt.Equal(d.ExpiresAt) && i.Operation == registry.OperationRenew && i.State == registry.ItemOpen
	}
	isRefused := func(i registry.PaymentItem) bool {
		return i.ROID == d.ROID && i.ExpiresAt.Equal(d.ExpiresAt) && i.Refusal != 0
	}
	var unspent, refusals int64
	e.tx.EachPaymentRequest(store.RequestsOf(holder.ROID), func(p *registry.PaymentRequest) bool {
		if slices.ContainsFunc(p.Items, isRefused) {
			refusals++
		}
		isPaid := p.Has(registry.ItemOpen) && !registry.IsLess(p.SpendableMinor(), p.SumMinor(registry.ItemOpen))
		b.require(e, !isPaid || p.Registrar != d.Sponsor || !slices.ContainsFunc(p.Items, isFor), directSales, "%s is paid for and was deleted", d.Name)
		if !isPaid && p.Currency == e.is.policyOf(d.Name).Currency && !fsmhouse.IsOfFormerPerson(e.tx, p) {
			unspent = registry.Sum(unspent, max(0, p.SpendableMinor()))
		}
		return true
	})
	if !e.isBilled(d) {
		return
	}
	isWarned := slices.ContainsFunc(b.names[d.ROID].offers, func(o retailOffer) bool {
		return o.customer == holder.ROID && o.ExpiresAt.Equal(d.ExpiresAt) && !o.at.AddDate(0, 0, 7).After(e.is.now)
	})
	b.require(e, isWarned, directSales, "%s was deleted, and its holder was not asked a week before", d.Name)
	isBarred := d.Statuses.Has(registry.StatusClientRenewProhibited, registry.StatusServerRenewProhibited) ||
		allowed("refused renewal from credit", refusals >= 7)
	price := b.retailDue(e, d, "renew", e.is.policyOf(d.Name).MinPeriodYears, e.is.now)
	b.require(e, isBarred || registry.IsLess(unspent, registry.Most(1, price)), directSales, "%s costs %d and was deleted, although its holder has %d", d.Name, price, unspent)
}

// lapsedAfterWaiting is lapsed for a customer with an account. It also requires that the books had their say.
func (b *books) lapsedAfterWaiting(e *event, d *registry.Domain) {
	if !e.isBilled(d) {
		return
	}
	customer, currency := e.tx.CustomerOf(d.Registrant), e.is.policyOf(d.Name).Currency
	free := e.tx.AccountBalance(store.CreditAccount(customer), currency).Minor()
	var price int64
	var isWarned, wasTried, hasAwaitedChoice bool
	for _, p := range e.tx.PaymentRequests(store.RequestsOfCustomer(customer), math.MaxInt) {
		for _, i := range p.Items {
			switch {
			case i.State != registry.ItemOpen || p.Currency != currency:
			case i.ROID != d.ROID && i.Want != registry.WantUnknown:
				free = registry.Sum(free, -i.GrossMinor)
			case i.ROID == d.ROID && i.Operation == registry.OperationRenew && i.ExpiresAt.Equal(d.ExpiresAt) && p.EndsAt.IsZero():
				price, wasTried = i.GrossMinor, i.DaysWaited >= 14 && i.Want != registry.WantUnknown
				hasAwaitedChoice = e.letsHolderChoose() && (i.DaysWaited >= 180 || i.IsReleased)
				isWarned = !p.AskedAt.AddDate(0, 0, 7).After(e.is.now) || allowed("fifth new amount", i.Warnings == 4)
				isWarned = isWarned || (e.letsHolderChoose() && i.IsReleased) // the holder of a released name is not asked again
			}
		}
	}
	b.require(e, registry.IsLess(free, price) || hasAwaitedChoice || allowed("refused renewal from credit", wasTried), directSales,
		"%s costs %d and was deleted, although its holder has %d", d.Name, price, free)
	isLate := func(p *registry.PaymentRequest) bool { return p.EndsAt.IsZero() && p.CreatedAt.After(d.ExpiresAt) }
	if allowed("fourth late holder", price != 0 && len(e.tx.PaymentRequestsIf(store.PastRequestsFor(d.ROID), math.MaxInt, isLate)) > 3) {
		return
	}
	b.require(e, isWarned, directSales, "%s was deleted, and its holder was not asked a week before", d.Name)
	renewal := b.names[d.ROID].periods[toRenew]
	over := -renewal.left
	isKnown := slices.ContainsFunc(e.tx.AllBankBalances(), func(day store.BankBalances) bool {
		return day.Currency == currency && day.Day.After(e.tx.Calendar().Day(renewal.endsAt))
	})
	b.require(e, isKnown || over >= 14*day || e.wasReleased(d), directSales, "%s was deleted %v after its deadline, and no statement reaches past that", d.Name, over)
}
