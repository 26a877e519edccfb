package house

import (
	"reflect"
	"slices"
	"time"

	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

const (
	// maxOpenRequests bounds the requests of one kind that are read for a customer.
	maxOpenRequests = 1000
	// maxSharingRequests bounds the open requests, the oldest first, among which a customer's money is shared out.
	// Each deleted name has a request of its own, and each request beyond the bound is settled by itself.
	maxSharingRequests = 10_000
)

// line is an item that can be bought, with what the customer's money does for the item.
type line struct {
	request *registry.PaymentRequest
	*registry.PaymentItem
	// share is the part of the price that the customer's money covers.
	share money.Amount
	// isBought is set if the item is to be bought now.
	isBought bool
	// isSetAside is set if the item would be bought now, but the rules refuse it.
	isSetAside bool
	// givesUpMoney is set while a refusal frees the item's money for other lines.
	givesUpMoney bool
	// takesNoCredit is set for a restore with a fee that nobody has asked for, and for a name that staff have released.
	takesNoCredit bool
	// olderCredit is the credit that the customer had before a restore was offered. Only buyRestores sets it.
	olderCredit money.Amount
}

func (l *line) price() money.Amount { return money.Of(l.GrossMinor) }

// hasItsPrice reports whether a line has taken its price out of the account's money.
func (l *line) hasItsPrice() bool { return l.isBought || l.isSetAside }

// isWanted reports whether a line is wanted at least to the given degree, and has not given up its money.
func (l *line) isWanted(least registry.Want) bool { return l.Want >= least && !l.givesUpMoney }

// keepsMoney reports whether an item has a claim to its money. A refused item keeps its claim if a status is the
// cause, since a status can be lifted, or if it is a restore, since a deleted name has no other way back. Any other
// refused order may have to give way to an order for fewer years.
func keepsMoney(tx *store.ReadTx, item *registry.PaymentItem) bool {
	if item.Refusal == 0 {
		return true
	}
	mayPass := item.Refusal == registry.CodeStatusProhibits || item.Operation == registry.OperationRestore
	return mayPass && !item.IsReleased && tx.FeatureLevel() >= registry.LevelPaidNameReturns
}

// spending is what becomes of the money in one account.
type spending struct {
	// lines are all items that can be bought, in the order of their requests.
	lines []*line
	// of has the lines of each request, by the request's reference.
	of map[string][]*line
	// left is the money that is not spent now.
	left money.Amount
	// held is the part of left that is held for the names that await a choice.
	held money.Amount
	// spare is the part of left that is neither kept for a quoted name nor held for a choice.
	spare money.Amount
	// holderChooses is set from registry.LevelHolderChooses on.
	holderChooses bool
	// isChoice is set for the references of the requests that findChoices returns.
	isChoice map[string]bool
	// partPayments is the money that no choice can use.
	partPayments []partPayment
}

// buysAnyOf reports whether any item of a request is to be bought now.
func (s *spending) buysAnyOf(p *registry.PaymentRequest) bool {
	return slices.ContainsFunc(s.of[p.Reference], func(l *line) bool { return l.isBought })
}

// spend is the one function that decides what an account buys. It changes nothing. The requests are those of one
// account, the oldest first. The money is used in this order:
//
//  1. It buys the names that were paid in full.
//  2. It buys the other wanted names of a request, if it covers them all as well as their rivals in the
//     customer's other requests.
//  3. It is held for the names that await a choice.
//  4. It is kept for the remaining names that a payment has quoted.
//  5. The rest counts against the oldest requests, apart from restores with a fee that nobody has asked for.
//
// A request that the last two steps cover is bought, unless it only has renewals that can wait for their expiry.
func spend(tx *store.ReadTx, requests []*registry.PaymentRequest) *spending {
	s := &spending{of: map[string][]*line{}, left: tx.MoneyOf(requests[0]).Credit.AtLeastZero()}
	s.holderChooses = tx.FeatureLevel() >= registry.LevelHolderChooses
	for _, p := range requests {
		for n := range p.Items {
			item := &p.Items[n]
			if !isForSale(tx, p, item) {
				continue
			}
			l := &line{request: p, PaymentItem: item, givesUpMoney: !keepsMoney(tx, item)}
			isUnaskedFee := item.FeeMinor > 0 && !l.isWanted(registry.WantOrdered)
			l.takesNoCredit = isGivenUp(tx, item) || (isUnaskedFee && tx.FeatureLevel() >= registry.LevelFeeOnlyIfAsked)
			s.lines = append(s.lines, l)
			s.of[p.Reference] = append(s.of[p.Reference], l)
		}
	}

	if s.holderChooses && s.left.IsPositive() {
		s.isChoice = s.findChoices()
		s.partPayments = s.findPartPayments(tx, requests)
	}

	// A name can be on several requests. It is taken once one of its lines has had its turn.
	isTaken := map[registry.DomainName]bool{}
	s.buyPaid(requests, isTaken)
	s.buyOrdered(requests, isTaken)
	unheld := s.holdForChoice(requests, isTaken)
	s.held = s.left.Minus(unheld)
	s.spare = s.shareOut(unheld, isTaken, func(l *line) bool { return l.isWanted(registry.WantQuoted) })
	s.buyRestores(tx, isTaken)
	s.shareOut(s.spare, isTaken, func(l *line) bool { return !l.isWanted(registry.WantQuoted) && !l.takesNoCredit })
	if tx.FeatureLevel() >= registry.LevelPaidIsBought {
		s.buyCovered(requests, isTaken, tx.Now())
	}
	s.lowerChoices(requests)
	return s
}

// wantedOf returns the lines of a request that are wanted at least to the given degree, and whose names are not taken.
// It leaves out those that await a choice.
func (s *spending) wantedOf(p *registry.PaymentRequest, least registry.Want, isTaken map[registry.DomainName]bool) []*line {
	return slices.DeleteFunc(slices.Clone(s.of[p.Reference]), func(l *line) bool {
		return isTaken[l.Name] || !l.isWanted(least) || awaitsChoice(l.PaymentItem)
	})
}

// buyPaid buys the names of each request that were paid in full, if the money covers all of them.
func (s *spending) buyPaid(requests []*registry.PaymentRequest, isTaken map[registry.DomainName]bool) {
	for _, p := range requests {
		paid := s.wantedOf(p, registry.WantPaid, isTaken)
		if !s.left.Less(priceOf(paid)) {
			s.buy(paid, isTaken)
		}
	}
}

// rivalsIn returns the lines of a request whose money other requests have to leave alone: the names that a
// payment has quoted, and those that await a choice.
func (s *spending) rivalsIn(p *registry.PaymentRequest, isTaken map[registry.DomainName]bool) []*line {
	return slices.DeleteFunc(slices.Clone(s.of[p.Reference]), func(l *line) bool {
		return isTaken[l.Name] || (!l.isWanted(registry.WantQuoted) && !awaitsChoice(l.PaymentItem))
	})
}

// buyOrdered buys the wanted names of each request, if the money covers all of them and also their rivals.
// A choice has no rivals.
func (s *spending) buyOrdered(requests []*registry.PaymentRequest, isTaken map[registry.DomainName]bool) {
	for _, p := range requests {
		wanted := s.wantedOf(p, registry.WantOrdered, isTaken)
		if len(wanted) == 0 || AwaitsChoice(p) {
			continue
		}
		needed := priceOf(wanted)
		if s.isChoice[p.Reference] {
			if !s.freeFor(wanted).Less(needed) {
				s.buy(wanted, isTaken)
			}
			continue
		}
		for _, other := range requests {
			if s.left.Less(needed) {
				break
			}
			// Requests with a name in common are alternatives among which the customer has chosen.
			rivals := s.rivalsIn(other, isTaken)
			if !haveNameInCommon(rivals, wanted) {
				needed = needed.Plus(priceOf(rivals))
			}
		}
		if !s.left.Less(needed) {
			s.buy(wanted, isTaken)
		}
	}
}

// buyCovered buys the requests whose lines all have their full share, and which therefore read as paid. A standing
// request for renewals waits until one of its names has expired, and a restore until somebody asks for it.
func (s *spending) buyCovered(requests []*registry.PaymentRequest, isTaken map[registry.DomainName]bool, now time.Time) {
	lacksMoney := func(l *line) bool { return l.share.Less(l.price()) }
	cannotWait := func(l *line) bool {
		return l.Operation != registry.OperationRenew || !l.request.EndsAt.IsZero() || !l.ExpiresAt.After(now)
	}
	isUnaskedRestore := func(l *line) bool {
		return s.holderChooses && l.Operation == registry.OperationRestore && l.Want == registry.WantUnknown
	}
	for _, p := range requests {
		lines := s.of[p.Reference]
		if slices.ContainsFunc(lines, lacksMoney) || slices.ContainsFunc(lines, isUnaskedRestore) || !slices.ContainsFunc(lines, cannotWait) {
			continue
		}
		for _, l := range lines {
			if l.hasItsPrice() || l.givesUpMoney {
				continue
			}
			s.buy([]*line{l}, isTaken)
			if !l.isWanted(registry.WantQuoted) {
				s.spare = s.spare.Minus(l.share)
			}
		}
	}
}

// buy gives each line its full price. The money of a line that the rules refuse is only set aside.
func (s *spending) buy(lines []*line, isTaken map[registry.DomainName]bool) {
	for _, l := range lines {
		s.left = s.left.Minus(l.price())
		l.share = l.price()
		l.isBought = l.Refusal == 0
		l.isSetAside = l.Refusal != 0
		isTaken[l.Name] = true
	}
}

// shareOut counts money against the chosen lines whose names are not taken, and returns the rest. It buys nothing.
func (s *spending) shareOut(rest money.Amount, isTaken map[registry.DomainName]bool, isChosen func(*line) bool) money.Amount {
	for _, l := range s.lines {
		if !isTaken[l.Name] && isChosen(l) {
			l.share = money.Min(rest, l.price().Minus(l.missingFee(rest)))
			isTaken[l.Name] = true
			rest = rest.Minus(l.share)
		}
	}
	return rest
}

func haveNameInCommon(these, those []*line) bool {
	return slices.ContainsFunc(these, func(a *line) bool {
		return slices.ContainsFunc(those, func(b *line) bool { return a.Name == b.Name })
	})
}

func priceOf(lines []*line) (sum money.Amount) {
	for _, l := range lines {
		sum = sum.Plus(l.price())
	}
	return sum
}

// readOpenRequests returns the stored open requests of the account from which p is paid.
func readOpenRequests(tx *store.ReadTx, p *registry.PaymentRequest) []*registry.PaymentRequest {
	limit := maxSharingRequests
	if tx.FeatureLevel() < registry.LevelLapsesTogether {
		limit = maxOpenRequests
	}
	return tx.PaymentRequestsIf(store.OpenRequestsOfCustomer(p.CustomerNumber), limit, inCurrencyOf(p))
}

// requestsOfAccount returns the open requests of the account from which p is paid. The result always has p itself,
// instead of a stored copy.
func requestsOfAccount(tx *store.ReadTx, p *registry.PaymentRequest) []*registry.PaymentRequest {
	all := readOpenRequests(tx, p)
	if at := slices.IndexFunc(all, hasReference(p.Reference)); at >= 0 {
		all[at] = p
		return all
	}
	return append(all, p)
}

// spendingFor returns the spending of the account that some requests belong to. If the account has no credit, its
// other requests do not matter and are not read.
func spendingFor(tx *store.ReadTx, some ...*registry.PaymentRequest) *spending {
	if !tx.MoneyOf(some[0]).Credit.IsPositive() {
		return spend(tx, some)
	}
	if s := recallSpending(tx, some[0]); s != nil {
		return s
	}
	return spend(tx, requestsOfAccount(tx, some[0]))
}

// recallSpending lets all requests on a page share one spending of their account. The caller must not change it. It
// returns nil while a command is applied, and unless p is an open request as it is stored.
func recallSpending(tx *store.ReadTx, p *registry.PaymentRequest) *spending {
	type accountKey struct {
		customer uint64
		currency string
	}
	type account struct {
		requests []*registry.PaymentRequest
		spending *spending
	}
	known := store.RecallInView(tx, accountKey{p.CustomerNumber, p.Currency}, func() (read account) {
		read.requests = readOpenRequests(tx, p)
		if len(read.requests) > 0 {
			read.spending = spend(tx, read.requests)
		}
		return read
	})
	at := slices.IndexFunc(known.requests, hasReference(p.Reference))
	if at < 0 || !reflect.DeepEqual(known.requests[at], p) {
		return nil
	}
	return known.spending
}

// spendingOf is spendingFor for a caller who looks only at the given requests. The account's other requests are not
// read if none of the given ones can take credit, so a customer's deleted names do not make work for each other.
func spendingOf(tx *store.ReadTx, some ...*registry.PaymentRequest) *spending {
	alone := spend(tx, some)
	takesCredit := func(l *line) bool { return !l.takesNoCredit }
	if tx.FeatureLevel() >= registry.LevelFeeOnlyIfAsked && !slices.ContainsFunc(alone.lines, takesCredit) {
		return alone
	}
	return spendingFor(tx, some...)
}

// Standing is what a payment request asks for at this moment.
type Standing struct {
	// Items are the items that can still be bought, and Price is the sum of their prices.
	Items []registry.PaymentItem
	Price money.Amount
	// Due is the part of the price that the customer's money does not cover, plus any negative balance of the
	// account. Every open request asks for the negative balance, since no name is sold until the balance is
	// settled. A request that has nothing left to sell also asks for its own debt.
	Due money.Amount
	// Balance is all the customer's money if the request shows the account, less the request's own debt.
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
		return spendingOf(tx, p).standing(tx, p)
	default:
		return new(spending).standing(tx, p)
	}
}

// standing returns what a request asks for, given this spending of its account.
func (s *spending) standing(tx *store.ReadTx, p *registry.PaymentRequest) (standing Standing) {
	lines := s.of[p.Reference]
	balance := tx.MoneyOf(p).Total()
	debt := money.Of(p.DebtMinor)
	standing.Price = priceOf(lines)

	if p.ShowsAccount {
		standing.Balance = balance
	}
	standing.Balance = standing.Balance.Minus(debt)

	if p.ShowsAccount || len(lines) > 0 {
		standing.Due = balance.Neg().AtLeastZero()
	}
	if len(lines) == 0 {
		standing.Due = standing.Due.Plus(debt)
	}
	for _, l := range lines {
		standing.Items = append(standing.Items, *l.PaymentItem)
		standing.Due = standing.Due.Plus(l.price()).Minus(l.share)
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

// ReservedCredit returns the money of a request's customer that belongs to paid orders which have to wait, or keeps names
// that await a choice.
func ReservedCredit(tx *store.ReadTx, p *registry.PaymentRequest) money.Amount {
	if p.CustomerNumber == 0 {
		return money.Amount{}
	}
	s := spendingFor(tx, p)
	return tx.MoneyOf(p).Credit.AtLeastZero().Minus(s.left).Plus(s.held)
}

// HasItemForSale reports whether the Standing of a request has items. It does not read the customer's account.
func HasItemForSale(tx *store.ReadTx, p *registry.PaymentRequest) bool {
	return slices.ContainsFunc(p.Items, func(item registry.PaymentItem) bool { return isForSale(tx, p, &item) })
}

// isForSale reports whether an item is open, and its name is still as it was when the request was made.
func isForSale(tx *store.ReadTx, p *registry.PaymentRequest, item *registry.PaymentItem) bool {
	house, hasHouse := tx.HouseRegistrar()
	tld, hasTLD := tx.TLDOf(item.Name)
	hasLapsed := p.CustomerNumber != 0 && canLapse(tx, p) && !lapseOf(p).After(tx.Now()) && item.Want != registry.WantPaid
	hasSameSeller := hasHouse && house.ID == p.Registrar
	hasSameCurrency := hasTLD && tld.Policy.Currency == p.Currency
	if item.State != registry.ItemOpen || hasLapsed || !hasSameSeller || !hasSameCurrency {
		return false
	}
	d, isRegistered := tx.Domain(item.Name)
	if p.Application != "" {
		application, found := tx.PortalRequest(p.Application)
		isWaiting := found && application.State == registry.RequestWaiting
		return isWaiting && !isRegistered && (application.Payment == p.Reference || isReplaced(*item))
	}
	if item.Operation == registry.OperationCreate {
		return !isRegistered && !tx.HasLostItsContact(p)
	}
	isUnchanged := isRegistered && d.ROID == item.ROID && d.Sponsor == p.Registrar && d.ExpiresAt.Equal(item.ExpiresAt)
	if !isUnchanged || !isHolder(tx, p, d) || isOutdated(tx, item) {
		return false
	}
	if item.Operation == registry.OperationRestore {
		return d.Phase == registry.PhaseRedemption
	}
	return d.Phase == registry.PhaseNone
}

// isHolder reports whether a request is to the customer who holds the name, and can still reach that customer.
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

// itemFor returns a request's item for a name. The request must have such an item.
func itemFor(p *registry.PaymentRequest, name registry.DomainName) *registry.PaymentItem {
	return &p.Items[slices.IndexFunc(p.Items, func(i registry.PaymentItem) bool { return i.Name == name })]
}
