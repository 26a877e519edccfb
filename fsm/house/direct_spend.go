package house

import (
	"slices"

	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// maxOpenRequests bounds the oldest open requests of a customer among which her money is shared out.
// They hold 50 000 names that are due together.
const maxOpenRequests = 1000

// line is an item that can be bought, with what the customer's money does for it.
type line struct {
	request *registry.PaymentRequest
	*registry.PaymentItem
	// share is the part of its price that her money covers, and isBought is set if it is to be bought now.
	share    money.Amount
	isBought bool
	// isSetAside is set if it would be bought now, but the rules refuse it.
	isSetAside bool
	// givesUpMoney is set while a refusal frees its money for other lines.
	givesUpMoney bool
	// olderCredit is, for a restore that nobody has asked for, her credit from before its offer.
	olderCredit money.Amount
}

func (l *line) price() money.Amount { return money.Of(l.GrossMinor) }

func (l *line) isWanted(least registry.Want) bool { return l.Want >= least && !l.givesUpMoney }

// keepsMoney reports whether an item has a claim to its money although the rules may refuse it. A status can be
// lifted, and a deleted name has no other way back. Any other order may have to give way to a shorter one.
func keepsMoney(tx *store.ReadTx, item *registry.PaymentItem) bool {
	if item.Refusal == 0 {
		return true
	}
	mayPass := item.Refusal == registry.CodeStatusProhibits || item.Operation == registry.OperationRestore
	return mayPass && !item.IsReleased && tx.FeatureLevel() >= registry.LevelPaidNameReturns
}

// lacksFee reports whether a sum could pay the fee of a restore only with older credit.
func (l *line) lacksFee(sum money.Amount) bool { return l.missingFee(sum).IsPositive() }

// missingFee returns the part of the fee that is asked for although she has older credit.
func (l *line) missingFee(sum money.Amount) money.Amount {
	if l.olderCredit.IsZero() {
		return money.Amount{}
	}
	newer := sum.Minus(l.olderCredit).AtLeastZero()
	return money.Of(l.FeeMinor).Minus(newer).AtLeastZero()
}

// spending is what becomes of the money in one account.
type spending struct {
	lines []*line
	of    map[string][]*line // by reference
	// left is what is not spent now, and spare the part of that which no quoted name needs.
	left, spare money.Amount
}

// spend is the one function that decides what an account buys. First come the names that were paid in
// full. The other wanted names of a request are bought once the money covers them all, beside the quoted
// names of her other requests. What the quoted names leave restores the deleted names that it covers. The
// rest counts against the oldest requests, and buys a name only at its expiry or its deadline.
// It changes nothing. The requests are those of one account, the oldest first.
func spend(tx *store.ReadTx, requests []*registry.PaymentRequest) *spending {
	s := &spending{of: map[string][]*line{}, left: tx.MoneyOf(requests[0]).Credit.AtLeastZero()}
	for _, p := range requests {
		for n := range p.Items {
			if l := (&line{request: p, PaymentItem: &p.Items[n]}); isForSale(tx, p, l.PaymentItem) {
				l.givesUpMoney = !keepsMoney(tx, l.PaymentItem)
				s.lines, s.of[p.Reference] = append(s.lines, l), append(s.of[p.Reference], l)
			}
		}
	}
	isTaken := map[registry.DomainName]bool{}
	wantedOf := func(p *registry.PaymentRequest, least registry.Want) []*line {
		return slices.DeleteFunc(slices.Clone(s.of[p.Reference]), func(l *line) bool { return isTaken[l.Name] || !l.isWanted(least) })
	}
	for _, least := range []registry.Want{registry.WantPaid, registry.WantOrdered} {
		for _, p := range requests {
			wanted := wantedOf(p, least)
			needed := priceOf(wanted)
			for n := 0; least != registry.WantPaid && len(wanted) > 0 && n < len(requests) && !s.left.Less(needed); n++ {
				if quoted := wantedOf(requests[n], registry.WantQuoted); !haveNameInCommon(quoted, wanted) { // or else she has chosen among them
					needed = needed.Plus(priceOf(quoted))
				}
			}
			if s.left.Less(needed) {
				continue
			}
			for _, l := range wanted {
				s.left, l.share, isTaken[l.Name] = s.left.Minus(l.price()), l.price(), true
				l.isBought, l.isSetAside = l.Refusal == 0, l.Refusal != 0
			}
		}
	}
	s.spare = s.shareOut(s.left, isTaken, true)
	s.buyRestores(tx, isTaken)
	s.shareOut(s.spare, isTaken, false)
	return s
}

// shareOut counts money against the names that are quoted, or against the others, and returns the rest.
func (s *spending) shareOut(rest money.Amount, isTaken map[registry.DomainName]bool, isQuoted bool) money.Amount {
	for _, l := range s.lines {
		if !isTaken[l.Name] && l.isWanted(registry.WantQuoted) == isQuoted {
			l.share = money.Min(rest, l.price().Minus(l.missingFee(rest)))
			isTaken[l.Name] = true
			rest = rest.Minus(l.share)
		}
	}
	return rest
}

// buyRestores spends spare money on the deleted names that it covers, since each day out of the DNS harms
// their holder. Only money that came after a restore was offered pays its fee unasked.
func (s *spending) buyRestores(tx *store.ReadTx, isTaken map[registry.DomainName]bool) {
	if tx.FeatureLevel() < registry.LevelPaidNameReturns {
		return
	}
	for _, l := range s.lines {
		if !s.spare.IsPositive() || isTaken[l.Name] || l.Operation != registry.OperationRestore || l.Want != registry.WantUnknown {
			continue
		}
		dayBefore := tx.Calendar().Day(l.request.CreatedAt).AddDate(0, 0, -1)
		l.olderCredit = tx.MoneyOf(l.request).Credit.Minus(unspentAfter(tx, l.request, dayBefore)).AtLeastZero()
		if l.Refusal != 0 || s.spare.Less(l.price()) || l.lacksFee(s.spare) {
			continue
		}
		l.share = l.price()
		l.isBought = true
		isTaken[l.Name] = true
		s.left = s.left.Minus(l.share)
		s.spare = s.spare.Minus(l.share)
	}
}

func haveNameInCommon(these, those []*line) bool {
	return slices.ContainsFunc(these, func(a *line) bool { return slices.ContainsFunc(those, func(b *line) bool { return a.Name == b.Name }) })
}

func priceOf(lines []*line) (sum money.Amount) {
	for _, l := range lines {
		sum = sum.Plus(l.price())
	}
	return sum
}

// requestsOfAccount returns the open requests of the account from which p is paid, and p.
func requestsOfAccount(tx *store.ReadTx, p *registry.PaymentRequest) []*registry.PaymentRequest {
	all := tx.PaymentRequestsIf(store.OpenRequestsOfCustomer(p.CustomerNumber), maxOpenRequests, inCurrencyOf(p))
	if at := slices.IndexFunc(all, func(other *registry.PaymentRequest) bool { return other.Reference == p.Reference }); at >= 0 {
		all[at] = p
		return all
	}
	return append(all, p)
}

// spendingFor is spend for a look at some requests of one account. Without money, the others do not matter.
func spendingFor(tx *store.ReadTx, some ...*registry.PaymentRequest) *spending {
	if !tx.MoneyOf(some[0]).Credit.IsPositive() {
		return spend(tx, some)
	}
	return spend(tx, requestsOfAccount(tx, some[0]))
}

// Standing is what a payment request asks for at this moment.
type Standing struct {
	// Items are those that can still be bought, and Price is their sum.
	Items []registry.PaymentItem
	Price money.Amount
	// Due is the part of the price that the customer's money does not cover, and her debt.
	// Every open request asks for that, since no name is sold until it is settled. A request that
	// has nothing left to sell also asks for its own debt.
	Due money.Amount
	// Balance is all her money if the request shows it, less the request's own debt.
	Balance money.Amount
}

// IsCovered reports whether something is to be sold, and paid for.
func (s Standing) IsCovered() bool { return len(s.Items) > 0 && s.Due.IsZero() }

// StandingOf judges a request by the present state of its names and of its customer's account.
func StandingOf(tx *store.ReadTx, p *registry.PaymentRequest) Standing {
	switch {
	case p.CustomerNumber == 0:
		return standingByOwnMoney(tx, p)
	case p.Has(registry.ItemOpen):
		return spendingFor(tx, p).standing(tx, p)
	default:
		return new(spending).standing(tx, p)
	}
}

func (s *spending) standing(tx *store.ReadTx, p *registry.PaymentRequest) (standing Standing) {
	balance := tx.MoneyOf(p).Total()
	if p.ShowsAccount {
		standing.Balance = balance
	}
	if standing.Price = priceOf(s.of[p.Reference]); p.ShowsAccount || len(s.of[p.Reference]) > 0 {
		standing.Due = balance.Neg().AtLeastZero()
	}
	standing.Balance = standing.Balance.Minus(money.Of(p.DebtMinor))
	if len(s.of[p.Reference]) == 0 {
		standing.Due = standing.Due.Plus(money.Of(p.DebtMinor))
	}
	for _, l := range s.of[p.Reference] {
		standing.Items, standing.Due = append(standing.Items, *l.PaymentItem), standing.Due.Plus(l.price()).Minus(l.share)
	}
	return standing
}

// SpareCredit returns the money of a request's customer that no wanted name needs.
func SpareCredit(tx *store.ReadTx, p *registry.PaymentRequest) money.Amount {
	if p.CustomerNumber == 0 {
		return money.Of(p.SpendableMinor())
	}
	return spendingFor(tx, p).spare
}

// isForSale reports whether an item is open, and its name is still as it was when the request was made.
func isForSale(tx *store.ReadTx, p *registry.PaymentRequest, item *registry.PaymentItem) bool {
	house, hasHouse := tx.HouseRegistrar()
	tld, hasTLD := tx.TLDOf(item.Name)
	hasLapsed := p.CustomerNumber != 0 && canLapse(tx, p) && !lapseOf(p).After(tx.Now()) && item.Want != registry.WantPaid
	if item.State != registry.ItemOpen || hasLapsed || !hasHouse || house.ID != p.Registrar || !hasTLD || tld.Policy.Currency != p.Currency {
		return false
	}
	switch d, isRegistered := tx.Domain(item.Name); {
	case p.Application != "":
		application, found := tx.PortalRequest(p.Application)
		return found && application.State == registry.RequestWaiting && application.Payment == p.Reference && !isRegistered
	case item.Operation == registry.OperationCreate:
		return !isRegistered && !tx.HasLostItsContact(p)
	case !isRegistered || d.ROID != item.ROID || d.Sponsor != p.Registrar || !d.ExpiresAt.Equal(item.ExpiresAt) || !isHolder(tx, p, d):
		return false
	case isOutdated(tx, item):
		return false
	case item.Operation == registry.OperationRestore:
		return d.Phase == registry.PhaseRedemption
	default:
		return d.Phase == registry.PhaseNone
	}
}

// isHolder reports whether a request is to the customer who holds the name, and can still reach her.
func isHolder(tx *store.ReadTx, p *registry.PaymentRequest, d *registry.Domain) bool {
	if p.CustomerNumber == 0 {
		holder, found := tx.Contact(d.Registrant)
		return found && holder.ROID == p.Customer
	}
	if d.Registrant.Key() != p.Contact.Key() && tx.FeatureLevel() >= registry.LevelRequestOfRegistrant {
		return false
	}
	return tx.CustomerOf(d.Registrant) == p.CustomerNumber && !tx.HasLostItsContact(p)
}

// itemFor returns the item of a request for a name that it has.
func itemFor(p *registry.PaymentRequest, name registry.DomainName) *registry.PaymentItem {
	return &p.Items[slices.IndexFunc(p.Items, func(i registry.PaymentItem) bool { return i.Name == name })]
}
