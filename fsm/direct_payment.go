package fsm

import (
	"slices"
	"time"

	"cadastre/registry"
	"cadastre/store"
)

// maxCreditSources bounds the requests whose credit one sale uses, and the open ones that new credit is tried on.
const maxCreditSources = 20

// Standing is what a payment request asks for at this moment.
type Standing struct {
	// Items are those that can still be bought, and PriceMinor is their sum.
	Items      []registry.PaymentItem
	PriceMinor int64
	// DueMinor is the part of the price that neither its payments nor the customer's credit cover. Without
	// items, it is what the bank has taken back after it was spent.
	DueMinor int64
}

// IsCovered reports whether something is to be sold, and paid for.
func (s Standing) IsCovered() bool { return len(s.Items) > 0 && s.DueMinor == 0 }

// StandingOf judges a request by the present state of its names.
func StandingOf(tx *store.ReadTx, p *registry.PaymentRequest) (s Standing) {
	for _, item := range p.Items {
		if isForSale(tx, p, &item) {
			s.Items, s.PriceMinor = append(s.Items, item), registry.Sum(s.PriceMinor, item.GrossMinor)
		}
	}
	if len(s.Items) == 0 {
		return Standing{DueMinor: max(0, -p.BalanceMinor())}
	}
	s.DueMinor = registry.Sum(s.PriceMinor, -p.SpendableMinor())
	for _, source := range creditFor(tx, p) {
		s.DueMinor = registry.Sum(s.DueMinor, -source.SpendableMinor())
	}
	s.DueMinor = max(0, s.DueMinor)
	return s
}

// hasOwnMoney reports whether a request can pay for its open items without credit.
func hasOwnMoney(p *registry.PaymentRequest) bool {
	return !registry.IsLess(p.SpendableMinor(), p.SumMinor(registry.ItemOpen))
}

func creditFor(tx *store.ReadTx, p *registry.PaymentRequest) []*registry.PaymentRequest {
	return tx.PaymentRequestsIf(store.CreditOf(p.Customer, p.Currency), maxCreditSources, func(source *registry.PaymentRequest) bool {
		return source.Reference != p.Reference && !hasFormerMoney(tx, source)
	})
}

// isForSale reports whether an item is open, and its name is still as it was when the request was made.
func isForSale(tx *store.ReadTx, p *registry.PaymentRequest, item *registry.PaymentItem) bool {
	house, hasHouse := tx.HouseRegistrar()
	tld, hasTLD := tx.TLDOf(item.Name)
	if item.State != registry.ItemOpen || !hasHouse || house.ID != p.Registrar || !hasTLD || tld.Policy.Currency != p.Currency {
		return false
	}
	d, isRegistered := tx.Domain(item.Name)
	if item.Operation == registry.OperationCreate {
		application, found := tx.PortalRequest(p.Application)
		return found && application.State == registry.RequestWaiting && application.Payment == p.Reference && !isRegistered
	}
	if !isRegistered || d.ROID != item.ROID || d.Sponsor != p.Registrar || !d.ExpiresAt.Equal(item.ExpiresAt) {
		return false
	}
	if holder, found := tx.Contact(d.Registrant); !found || holder.ROID != p.Customer {
		return false
	}
	if item.Operation == registry.OperationRestore {
		return d.Phase == registry.PhaseRedemption
	}
	return d.Phase == registry.PhaseNone
}

// payer is whose money a payment is: a registrar's, or that of a direct customer on the house registrar's account.
type payer struct {
	*registry.Registrar
	// request is nil for a registrar's own money.
	request *registry.PaymentRequest
}

// payerNamed finds a payer by the id of a registrar or by the reference of a request, which is too long for an id.
func payerNamed(tx *store.ReadTx, name string) (payer, error) {
	id := registry.RegistrarID(name)
	request, isRequest := tx.PaymentRequest(name)
	if isRequest {
		id = request.Registrar
	}
	if registrar, found := tx.Registrar(id); found {
		return payer{registrar, request}, nil
	}
	if registry.IsRequestReference(name) {
		return payer{}, refuse(registry.CodeObjectDoesNotExist, "reference", name, "there is no such payment request; see: cadastre billing requests")
	}
	return payer{}, refuse(registry.CodeObjectDoesNotExist, "registrar", name, "there is no such registrar; see: cadastre registrar list")
}

// reference is that of the request, "" for a registrar.
func (p payer) reference() string {
	if p.request == nil {
		return ""
	}
	return p.request.Reference
}

// name is the inverse of payerNamed.
func (p payer) name() registry.RegistrarID {
	if p.request == nil {
		return p.ID
	}
	return registry.RegistrarID(p.request.Reference)
}

// requireAccount returns the account that takes the payer's money in a currency, which may be left out.
func (p payer) requireAccount(currency string) (registry.Account, error) {
	if p.request == nil {
		return p.RequireAccount(currency)
	}
	if currency != "" && currency != p.request.Currency {
		return registry.Account{}, refuse(registry.CodeBilling, "currency", currency, "the payment request is in %s", p.request.Currency)
	}
	return p.RequireAccount(p.request.Currency)
}

// requireBookable refuses what staff cannot book for a request.
func (p payer) requireBookable(tx *store.ReadTx, kind, invoice string, amountMinor int64) error {
	switch {
	case p.request == nil:
	case kind == BookFee, kind == BookCredit && invoice == "":
		return refuse(registry.CodeParameterPolicy, "kind", kind, "a payment request takes payments, repayments, their reversals, and credit notes for its invoices")
	case kind == BookPayment && amountMinor < 0 && registry.IsMore(-amountMinor, repayableMinor(tx, p.request)):
		return refuse(registry.CodeParameterRange, "amount", registry.FormatAmount(amountMinor, p.request.Currency),
			"only %s of this request has bought nothing and can be paid back; to give back more, credit its invoice first",
			registry.FormatMoney(max(0, repayableMinor(tx, p.request)), p.request.Currency))
	case kind == BookPayment:
		return p.requireRoomForPayment(tx, amountMinor)
	}
	return nil
}

// countPayment adds a ledger row to its request, if it is a payment that has one. The next tick acts on it.
func (r *applier) countPayment(row *store.LedgerRow) {
	if !row.IsPayment() {
		return
	}
	if p, found := r.tx.PaymentRequest(row.Request); found {
		r.addPayment(p, row)
		p.HasNewPayment = p.HasNewPayment || paidIn(row) > 0
		r.checkSoon(p)
	}
}

// checkSoon writes a request, and has the next tick look at it before anything else falls due.
func (r *applier) checkSoon(p *registry.PaymentRequest) {
	p.CheckAt, r.hasRequestToCheck = r.now, true
	r.tx.PutPaymentRequest(p)
}

// moveMoney gives p up to an amount from other requests of its customer. The caller writes p.
func (r *applier) moveMoney(p *registry.PaymentRequest, minor int64, sources []*registry.PaymentRequest) {
	for _, source := range sources {
		if moved := registry.Least(source.SpendableMinor(), minor); moved > 0 {
			source.MovedMinor, p.MovedMinor, minor = registry.Sum(source.MovedMinor, -moved), registry.Sum(p.MovedMinor, moved), registry.Sum(minor, -moved)
			r.tx.PutPaymentRequest(source)
		}
	}
}

func spendableOf(requests []*registry.PaymentRequest) (minor int64) {
	for _, p := range requests {
		minor = registry.Sum(minor, p.SpendableMinor())
	}
	return minor
}

// coverWithPartPayments gives p its whole price, if the customer's credit and her payments on the listed
// requests, which are too small to buy anything there, add up to that. It reports whether they do. The caller writes p.
func (r *applier) coverWithPartPayments(p *registry.PaymentRequest, lists ...store.RequestList) bool {
	sources := r.unspentFor(p, lists...)
	lacking := registry.Sum(p.SumMinor(registry.ItemOpen), -p.SpendableMinor())
	if registry.IsLess(spendableOf(sources), lacking) {
		return false
	}
	r.moveMoney(p, lacking, sources)
	return true
}

// unspentFor returns the other requests whose money p can have: the listed ones with a part payment, and those with credit.
func (r *applier) unspentFor(p *registry.PaymentRequest, lists ...store.RequestList) []*registry.PaymentRequest {
	var sources []*registry.PaymentRequest
	isSeen := map[string]bool{p.Reference: true}
	for _, list := range lists {
		sources = append(sources, r.tx.PaymentRequestsIf(list, maxCreditSources, func(other *registry.PaymentRequest) bool {
			if isSeen[other.Reference] || other.Customer != p.Customer || other.Currency != p.Currency || other.SpendableMinor() <= 0 {
				return false
			}
			isSeen[other.Reference] = true
			r.extraWork += len(other.Items)
			return !StandingOf(&r.tx.ReadTx, other).IsCovered() && !wasLastPaidByFormerPerson(&r.tx.ReadTx, other)
		})...)
	}
	return append(sources, creditFor(&r.tx.ReadTx, p)...)
}

// settleDebts sets the credit notes and the credit of p against what its customer owes, before they are paid back
// or buy anything else, and her credit notes against a debt of p. The caller writes p.
func (r *applier) settleDebts(p *registry.PaymentRequest) {
	tx := &r.tx.ReadTx
	if p.BalanceMinor() < 0 {
		for _, source := range ofSamePerson(tx, p, store.RefundsOf(p.Customer, p.Currency)) {
			if cancelDebt(p, source) {
				r.checkSoon(source)
			}
		}
	}
	if p.CreditedRefundMinor() > 0 {
		for _, debt := range ofSamePerson(tx, p, store.DebtsOf(p.Customer, p.Currency)) {
			if cancelDebt(debt, p) {
				r.checkSoon(debt)
			}
		}
	}
	if p.Has(registry.ItemOpen) || p.SpendableMinor() <= 0 || hasFormerMoney(tx, p) {
		return
	}
	isHers := func(debt *registry.PaymentRequest) bool {
		return debt.Reference != p.Reference && !IsOfFormerPerson(tx, debt)
	}
	for _, debt := range tx.PaymentRequestsIf(store.DebtsOf(p.Customer, p.Currency), maxCreditSources, isHers) {
		if p.SpendableMinor() > 0 {
			r.moveMoney(debt, -debt.BalanceMinor(), []*registry.PaymentRequest{p})
			r.checkSoon(debt)
		}
	}
}

// DebtDueAt returns by when a payment that the bank took back is to be made again.
func DebtDueAt(tx *store.ReadTx, p *registry.PaymentRequest) time.Time {
	since := p.CreatedAt
	for _, row := range tx.RequestPayments(p.Reference) {
		if paidIn(row) < 0 {
			since = row.At
		}
	}
	return since.Add(registry.PaymentTime)
}

// offerCredit has the customer's open requests sold that the credit of p now covers. It reports whether there is any.
func (r *applier) offerCredit(p *registry.PaymentRequest) (isUsed bool) {
	for _, other := range r.tx.PaymentRequests(store.OpenRequestsOf(p.Customer), maxCreditSources) {
		r.extraWork += len(other.Items)
		if standing := StandingOf(&r.tx.ReadTx, other); other.Currency == p.Currency && standing.IsCovered() {
			r.checkSoon(other)
			isUsed = isUsed || slices.ContainsFunc(standing.Items, func(i registry.PaymentItem) bool { return !r.givesWay(other, &i) })
		}
	}
	return isUsed
}
