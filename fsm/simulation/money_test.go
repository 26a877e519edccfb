package simulation_test

import (
	"slices"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// priceList is what a registrar is told that a name costs.
type priceList struct{ create, renew, transfer, restore int64 }

// ofTransfer has the transfer itself, which includes a year, and a renewal for each further one.
func (p priceList) ofTransfer(years uint32) int64 {
	return registry.Sum(p.transfer, registry.Times(p.renew, int64(max(1, years)-1)))
}

// listed returns the name's entry on a list of premium names, nil if it has none.
func (s *state) listed(name registry.DomainName) *registry.PremiumName {
	names := s.policyOf(name).PremiumNames
	if at := slices.IndexFunc(names, func(p registry.PremiumName) bool { return p.Label == name.FirstLabel() }); at >= 0 {
		return &names[at]
	}
	return s.premium.get(string(name))
}

// pricesAt returns the usual prices, or those of a premium name, with the changes that were
// announced for the time after since.
func (s *state) pricesAt(name registry.DomainName, premium *registry.PremiumName, since, at time.Time) priceList {
	policy := s.policyOf(name)
	list, class := priceList{policy.CreatePriceMinor, policy.RenewPriceMinor, policy.TransferPriceMinor, policy.RestorePriceMinor}, ""
	if premium != nil {
		list, class = priceList{premium.CreatePriceMinor, premium.RenewPriceMinor, 0, premium.RestorePriceMinor}, premium.Class
	}
	for _, c := range policy.PriceChanges {
		if c.Class == class && c.From.After(since) && !c.From.After(at) {
			list = priceList{c.CreatePriceMinor, c.RenewPriceMinor, c.TransferPriceMinor, c.RestorePriceMinor}
		}
	}
	if premium != nil {
		list.transfer = list.renew
	}
	return list
}

func (s *state) priceOfNew(name registry.DomainName) priceList {
	return s.pricesAt(name, s.listed(name), time.Time{}, s.now)
}

// owed is what a registered name costs: as agreed to for as long as it is a premium name, else what
// all names cost.
func (b *books) owed(s *state, d *registry.Domain) priceList { return b.owedAt(s, d, s.now) }

func (b *books) owedAt(s *state, d *registry.Domain, at time.Time) priceList {
	r := b.names[d.ROID]
	if r.agreed == nil || s.listed(d.Name) == nil {
		return s.pricesAt(d.Name, nil, time.Time{}, at)
	}
	agreed, then := *r.agreed, r.agreedPrices
	agreed.RenewPriceMinor, agreed.RestorePriceMinor = then.renew, then.restore
	return s.pricesAt(d.Name, &agreed, r.agreedAt, at)
}

// agree writes down what a name costs that is registered or applied for now.
func (r *registration) agree(s *state, name registry.DomainName) {
	r.agreed, r.agreedPrices, r.agreedAt = s.listed(name), s.priceOfNew(name), s.now
}

// charge is what a row of the ledger paid for.
type charge struct {
	row        store.LedgerRow
	of         *registration
	years      uint32
	added      time.Duration // where the longest term cut the years short
	isRefunded bool
}

// money sees what was paid by whom for what.
func (b *books) money(e *event) {
	var taken int64
	for i := range e.rows {
		row := &e.rows[i]
		b.paid(e, row)
		if id, is := row.From.Registrar(); is && id == e.by && row.Kind != store.LedgerAutoRen {
			taken = registry.Sum(taken, row.Amount.Minor())
		}
		for _, account := range []store.Account{row.From, row.To} {
			id, is := account.Registrar()
			b.require(e, !is || e.is.registrar(id).HasAccount(row.Currency), prices, "%s has money in %s", id, row.Currency)
		}
	}
	if e.by == "" || e.approver != "" {
		return
	}
	fee := agreedFee(e.command)
	b.require(e, fee == nil || !registry.IsMore(taken, fee.GetAmountMinor()), prices, "%s agreed to %d and paid %d", e.by, fee.GetAmountMinor(), taken)
	if c := e.command.GetDomainRestoreRequest(); c != nil {
		d := e.is.domain(registry.DomainName(c.GetName()))
		r := b.names[d.ROID]
		r.restoreFee, r.restoreRenewal = registry.Sum(fee.GetAmountMinor(), -taken), b.due(e.is, d, "renew", e.by, 1, e.is.now)
	}
	if taken > 0 && e.verb != "domain_restore_report" { // what that costs was asked for before
		b.require(e, allowed("house registrar has no limit", e.is.registrar(e.by).House) ||
			!registry.IsLess(e.result.GetAccount().GetBalanceMinor(), -e.is.registrar(e.by).CreditLimit), prices, "%s spent what it does not have", e.by)
	}
}

func createOf(c *fsmpb.Command) *fsmpb.DomainCreate {
	if create := c.GetDomainCreate(); create != nil {
		return create
	}
	return c.GetLaunchApplicationCreate().GetDomain()
}

// agreedFee is what the sender agreed to pay, nil if it did not say.
func agreedFee(c *fsmpb.Command) *fsmpb.Fee {
	for _, fee := range []*fsmpb.Fee{createOf(c).GetFee(), c.GetDomainRenew().GetFee(), c.GetDomainTransferRequest().GetFee(), c.GetDomainRestoreRequest().GetFee()} {
		if fee != nil {
			return fee
		}
	}
	return nil
}

// priceOfCreate returns what the executed command was told for a new name, with its allocation token.
func (b *books) priceOfCreate(e *event, name registry.DomainName, payer registry.RegistrarID, years int64) int64 {
	c := createOf(e.executed)
	b.require(e, e.was.listed(name) == nil || c.GetFee() != nil || e.executed.GetDomainImport().GetPremium(), prices, "%s is a premium name, to which nobody agreed", name)
	price := registry.Times(e.is.priceOfNew(name).create, years)
	offered := e.is.promoted(purchase{"create", name, payer, uint32(years), e.is.listed(name) != nil, e.is.now, price})
	token, found := e.tx.AllocationToken(c.GetAllocationTokenSha256())
	switch {
	case !found, token.SparesPremium && e.is.listed(name) != nil:
		return offered
	case token.HasPrice:
		return registry.Times(token.PriceMinor, years)
	default:
		return registry.Least(offered, e.is.discounted(name, price, token.DiscountPercent))
	}
}

// paid holds a row of the ledger against what was agreed to, and writes down what it paid for.
func (b *books) paid(e *event, row *store.LedgerRow) {
	name, years := registry.DomainName(row.Object), int64(row.Years)
	payer, _ := row.From.Registrar()
	owes := func(from registry.RegistrarID, minor ...int64) {
		b.require(e, payer == from && slices.Contains(minor, row.Amount.Minor()), prices, "%s paid %d for %v of %s, which was for %s to pay with %v", payer, row.Amount.Minor(), row.Kind, name, from, minor)
	}
	var released []int64 // what had been set aside is what is paid, or set aside by a successor
	for _, other := range e.rows {
		if other.Kind == store.LedgerRelease && other.Object == row.Object {
			released = append(released, registry.Sum(other.Amount.Minor(), -dropFeesIn(e.rows)))
		}
	}
	d := e.is.domain(name)
	switch kind := row.Kind; {
	case kind == store.LedgerDeposit:
		b.require(e, e.staff != "", prices, "%q deposits by itself", e.by)
	case kind == store.LedgerFee || kind == store.LedgerCredit || kind == store.LedgerReversal:
		b.require(e, e.isBilling(), prices, "%s is booked by %s", kind, e.verb)
	case kind == store.LedgerTax: // checkClosedMonths compares it with the invoice
	case kind == store.LedgerRefund || kind == store.LedgerRecharge:
		b.refunded(e, row)
	case kind == store.LedgerRelease:
	case row.Request != "": // checkCustomersMoney compares it with what the customer paid, and newRequests that with the policy
	case kind == store.LedgerReserve && len(released) > 0:
		owes(payer, released...)
	case kind == store.LedgerReserve && e.does == "domain_transfer_request":
		owes(e.by, b.due(e.is, d, "transfer", payer, row.Years, e.is.now))
	case kind == store.LedgerReserve:
		owes(e.by, registry.Sum(b.priceOfCreate(e, name, payer, years), b.dropFee(e, name)))
	case d == nil:
		b.require(e, false, prices, "%s paid for %s, which is not registered", payer, name)
	case kind == store.LedgerTransfer && b.names[d.ROID].request.isImported: // it was paid for elsewhere
		owes(d.Sponsor, 0)
	case kind == store.LedgerTransfer:
		owes(d.Sponsor, released...)
	case kind == store.LedgerCreate && len(released) > 0:
		owes(d.Sponsor, released...)
	case kind == store.LedgerCreate:
		owes(d.Sponsor, b.priceOfCreate(e, name, payer, years))
	case kind == store.LedgerRenew && e.does == "domain_restore_report":
		r := b.names[d.ROID]
		owes(e.by, r.restoreRenewal)
		b.require(e, !registry.IsMore(row.Amount.Minor(), r.restoreFee), prices, "the fee for restoring %s left %d, and its renewal cost %d", name, r.restoreFee, row.Amount.Minor())
	case kind == store.LedgerRenew && e.executed.GetDomainServerRenew().GetFree():
		owes(d.Sponsor, 0)
	case kind == store.LedgerRenew:
		owes(d.Sponsor, b.due(e.is, d, "renew", payer, row.Years, e.is.now))
	case kind == store.LedgerAutoRen && e.isRenewedFree(name):
		owes(payer, 0)
	case kind == store.LedgerAutoRen && payer != e.was.domain(name).Sponsor && b.goesAlong(e, e.was.domain(name), d):
		owes(d.Sponsor, b.due(e.is, d, "renew", payer, 1, d.TransferredAt))
	case kind == store.LedgerAutoRen: // as of the end of the term, even if it had to wait
		owes(e.was.domain(name).Sponsor, b.due(e.is, d, "renew", payer, 1, e.is.now), b.due(e.is, d, "renew", payer, 1, e.was.domain(name).ExpiresAt))
	case kind == store.LedgerRestore:
		owes(e.by, b.due(e.is, d, "restore", payer, 0, e.is.now))
	}
	if d != nil && row.To == store.AccountRevenue && row.Kind != store.LedgerRecharge {
		b.extend(b.names[d.ROID], row)
	}
}

// refunded sees that a refund gives back one charge, once, to whoever paid it.
func (b *books) refunded(e *event, row *store.LedgerRow) {
	paid := b.charges[row.Undoes]
	if row.Kind == store.LedgerRecharge {
		return
	}
	b.require(e, paid != nil && !paid.isRefunded && paid.row.From == row.To && paid.row.Amount == row.Amount, prices, "%+v gives back %+v", *row, paid)
	if paid != nil {
		paid.isRefunded = true
		paid.of.paidUntil = paid.of.paidUntil.AddDate(-int(paid.years), 0, 0).Add(-paid.added)
	}
}

// maxTermYears is how long a registration can run from now.
const maxTermYears = 10

// extend writes down until when a name is paid for. Only a transfer may add less than it charges
// for.
func (b *books) extend(r *registration, row *store.LedgerRow) {
	if row.Kind == store.LedgerCreate {
		r.paidUntil = row.At
	}
	paid := &charge{row: *row, of: r, years: row.Years}
	next, longest := r.paidUntil.AddDate(int(row.Years), 0, 0), row.At.AddDate(maxTermYears, 0, 0)
	if row.Kind == store.LedgerTransfer && next.After(longest) {
		next = slices.MaxFunc([]time.Time{longest, r.paidUntil}, time.Time.Compare)
		paid.years, paid.added = 0, next.Sub(r.paidUntil)
	}
	r.paidUntil, b.charges[row.Number] = next, paid
}

// terms sees that a name ends when the last year ends that was paid for, or that staff gave. Leap
// days may shift that by some days.
func (b *books) terms(e *event, t *touch) {
	const leapDays = 5 * day
	d := t.next
	if d == nil || !isLiving(d) || d.Statuses.Has(registry.StatusPendingCreate) {
		return
	}
	r := b.names[d.ROID]
	if d.ExpiresAt.Sub(r.paidUntil).Abs() > leapDays {
		b.require(e, false, terms, "%s is paid until %s and ends at %s", d.Name, r.paidUntil.Format(time.DateOnly), d.ExpiresAt.Format(time.DateOnly))
		r.paidUntil = d.ExpiresAt
	}
}
