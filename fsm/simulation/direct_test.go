package simulation_test

import (
	"cmp"
	"fmt"
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm"
	"cadastre/fsm/billing"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	fsmhouse "cadastre/fsm/house"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// directSales: each payment of a direct customer is used once, waits or is credit. No paid name is
// lost, no unpaid one is renewed, and a restore between a payment and its sale loses neither.
const directSales invariant = "direct sales"

const directFeature = "direct"

func directGenerators() []generator {
	finance := byStaff(registry.FinanceRole)
	return []generator{
		{"billing_request", directFeature, 4, byStaff(0), (*dice).billingRequest},
		{"portal_renew", directFeature, 1, byCluster(), func(g *dice) proto.Message {
			c := g.loggedIn()
			return &fsmpb.PortalRenew{Request: g.renewalFor(c.ID), Session: sessionOf(c), Language: "de"}
		}},
		{"billing_cancel", directFeature, 1, byStaff(0), func(g *dice) proto.Message {
			p, _ := g.somePayment()
			if p == nil {
				return nil
			}
			return &fsmpb.BillingCancel{PaymentRequest: p.Reference}
		}},
		{"portal_cancel", directFeature, 1, byCluster(), func(g *dice) proto.Message {
			p, _ := g.somePayment()
			if p == nil {
				return nil
			}
			return &fsmpb.PortalCancel{PaymentRequest: p.Reference, Session: sessionOf(g.loggedIn())}
		}},
		{"billing_book", directFeature, 8, finance, (*dice).customerBooking},
		{"billing_import", directFeature, 3, finance, (*dice).customerStatement},
		{"billing_decide", directFeature, 2, finance, (*dice).customerDecision},
		{"billing_waive", directFeature, 1, finance, (*dice).billingWaive},
		{"billing_release", directFeature, 1, finance, (*dice).billingRelease},
		{"customer_join", directFeature, 1, finance, func(g *dice) proto.Message {
			from, _ := g.somePayment()
			into, _ := g.somePayment()
			if from == nil || into == nil {
				return nil
			}
			return &fsmpb.CustomerJoin{From: from.CustomerNumber, Into: into.CustomerNumber}
		}},
	}
}

// changeDirect comes after all other changes of a policy, because it needs some of them.
func changeDirect(g *dice, p *registry.TLDPolicy) {
	if p.DirectEnabled = g.level >= registry.LevelDirectSales && g.features[directFeature] && !g.oneIn(8); !p.DirectEnabled {
		if p.AutoRenew {
			p.ExpiryGraceDays = 0
		}
		return
	}
	p.ExpiryNoticeDays, p.ExpiryGraceDays = []uint32{30, 7}, max(p.ExpiryGraceDays, 10)
	p.DirectCreatePriceMinor, p.DirectRenewPriceMinor, p.DirectRestorePriceMinor = pick(g, 0, g.fine(1999)), pick(g, 0, g.fine(1501)), pick(g, 0, g.fine(3000))
	p.DirectPaymentLink, p.DirectInvoiceYears = pick(g, "", "https://pay.invalid/{reference}"), pick[uint32](g, 0, 1)
	p.DirectPriceChanges = nil
	if g.level == registry.MaxFeatureLevel && p.DirectInvoiceYears == 1 {
		p.DirectPriceChanges = []registry.DirectPriceChange{{From: g.now.AddDate(0, 0, 20), CreatePriceMinor: 2500, RenewPriceMinor: 1800}}
	}
}

// billingRequest first sets up what billing customers needs, since chance would seldom do all of it.
func (g *dice) billingRequest() proto.Message {
	plan := func(body proto.Message, verb string) {
		g.planned = append(g.planned, command(operator(root), body, verb))
	}
	house := find(g, g.registrars.rows, func(r *registry.Registrar) bool { return r.House })
	switch tld := pick(g, g.tlds.rows...); {
	case !g.billingBooks().IssuesInvoices:
		plan(billingGenerators()[0].body(g), "billing_settings")
	case house == nil:
		plan(&fsmpb.RegistrarUpdate{Id: string(g.by), House: new(true)}, "registrar_update")
	case tld != nil && (!tld.Policy.DirectEnabled || !tld.Policy.PortalApplications):
		p := tld.Policy
		p.PortalEnabled, p.PortalApplications = true, true
		changeDirect(g, &p)
		plan(putPolicy(tld.Name, &p), "tld_put")
	default:
		if d := find(g, g.domains.rows, func(d *registry.Domain) bool { return d.Sponsor == house.ID && d.Registrant != "" }); d != nil && !g.oneIn(3) {
			if d.Phase == registry.PhaseNone && g.oneIn(4) {
				plan(&fsmpb.DomainServerDelete{Name: string(d.Name)}, "domain_server_delete")
				plan(&fsmpb.BillingRequest{Names: []string{string(d.Name)}}, "billing_request")
				return nil
			}
			if g.level >= registry.LevelCustomers && g.oneIn(8) {
				return &fsmpb.BillingRequest{Names: []string{g.unique("sold") + "." + string(d.TLD)}, Registrant: string(d.Registrant)}
			}
			return g.renewalFor(d.Registrant)
		}
		g.following = []string{"portal_request", "portal_request", "portal_request", "portal_confirm"}
	}
	return nil
}

func (g *dice) renewalFor(id registry.ContactID) *fsmpb.BillingRequest {
	c := &fsmpb.BillingRequest{Years: pick[uint32](g, 0, 0, 1, 2)}
	for _, d := range g.domains.rows {
		if d.Registrant == id && g.policyOf(d.Name).DirectEnabled && (len(c.GetNames()) == 0 || g.oneIn(2)) {
			c.Names = append(c.Names, string(d.Name))
		} else if d.Registrant == id && g.level >= registry.LevelHolderChooses {
			c.LeftOut = append(c.LeftOut, string(d.Name))
		}
	}
	return c
}

// somePayment returns a request, mostly an open one, and the right amount for it, too little or too much.
func (g *dice) somePayment() (p *registry.PaymentRequest, minor int64) {
	g.w.view(func(tx *store.ReadTx) {
		if p = pick(g, tx.PaymentRequests(pick(g, store.OpenRequests, store.OpenRequests, store.RequestsToCheck), 50)...); p != nil {
			due := fsmhouse.StandingOf(tx, p).Due.Minor()
			minor = registry.Most(1, pick(g, due, due, due, registry.Sum(due, -1), registry.InHundredths(due)/2, registry.Sum(due, 300), p.Items[0].GrossMinor))
		}
	})
	return p, minor
}

func (g *dice) customerBooking() proto.Message {
	p, minor := g.somePayment()
	if p == nil {
		return nil
	}
	c := &fsmpb.BillingBook{Registrar: p.Reference, Kind: billing.BookPayment, AmountMinor: minor, Reference: g.unique("card-"), Text: "why"}
	g.w.view(func(tx *store.ReadTx) {
		balance := fsmhouse.StandingOf(tx, p).Balance
		switch row, invoice := pick(g, tx.RequestPayments(p.Reference)...), pick(g, tx.RequestInvoices(p.Reference)...); {
		case row != nil && g.oneIn(6):
			c.Kind, c.AmountMinor, c.Undoes = billing.BookReversal, 0, row.Number
		case invoice != nil && g.oneIn(3):
			c.Kind, c.AmountMinor, c.Invoice = billing.BookCredit, pick(g, 0, g.fine(33)), invoice.Number
		case balance.IsPositive() && g.oneIn(3):
			c.AmountMinor = registry.Sum(balance.Neg().Minor(), -pick[int64](g, 0, 0, 1))
		}
	})
	return c
}

// customerStatement is imported twice now and then.
func (g *dice) customerStatement() proto.Message {
	c := &fsmpb.BillingImport{}
	for n := range 3 {
		if p, minor := g.somePayment(); p != nil {
			c.Payments = append(c.Payments, &fsmpb.BankPayment{
				Id: fmt.Appendf(nil, "%12d%4d", g.number, n), Currency: p.Currency, AmountMinor: minor,
				Day:       g.now.AddDate(0, 0, -pick(g, 0, 0, 3, 40)).Format(time.DateOnly),
				Reference: fmt.Sprint(g.unique("customer-"), "-", n), Payer: "Payer", CreditorReferences: []string{p.Reference},
			})
		}
	}
	if len(c.GetPayments()) == 0 {
		return nil
	}
	if other, minor := g.somePayment(); g.oneIn(4) && other != nil && other.Reference != c.GetPayments()[0].GetCreditorReferences()[0] {
		c.Payments[0].CreditorReferences = append(c.Payments[0].CreditorReferences, other.Reference)
		c.Payments[0].AmountMinor = registry.Sum(c.GetPayments()[0].GetAmountMinor(), minor)
	}
	if g.oneIn(2) {
		c.Days = []*fsmpb.BankDay{{Currency: c.GetPayments()[0].GetCurrency(), Day: g.now.AddDate(0, 0, 1).Format(time.DateOnly)}}
	}
	if g.oneIn(3) {
		g.planned = append(g.planned, command(operator(root), c, "billing_import"))
	}
	return c
}

// saleOf returns the row by which a tick has charged a direct customer for the name, nil if it has not.
func (e *event) saleOf(name registry.DomainName) *store.LedgerRow {
	for i, row := range e.rows {
		if e.verb == "tick" && row.Request != "" && row.Object == string(name) {
			return &e.rows[i]
		}
	}
	return nil
}

func (b *books) directSales(e *event) {
	for _, row := range e.rows {
		d := e.is.domain(registry.DomainName(row.Object))
		if d == nil {
			continue
		}
		old := e.was.domain(d.Name)
		cameAlong := allowed("renewal moves with a variant", old != nil && old.Sponsor != d.Sponsor && old.ExpiresAt.Equal(d.ExpiresAt))
		b.require(e, row.Kind != store.LedgerAutoRen || !e.isBilled(d) || cameAlong, directSales, "%s was renewed although nobody paid", d.Name)
		if p, found := e.tx.PaymentRequest(row.Request); found && e.verb == "tick" {
			left, isHers := e.tx.MoneyOf(p).Credit.Minor(), e.tx.CustomerOf(d.Registrant) == p.CustomerNumber
			if p.CustomerNumber == 0 {
				left, isHers = p.SpendableMinor(), d.Registrant == p.Contact
			}
			b.require(e, left >= 0 || row.Amount.IsZero(), directSales, "%s was sold, and %d are missing", d.Name, -left)
			b.require(e, isHers && d.Sponsor == p.Registrar, directSales, "%s has paid for %s of %s", p.Contact, d.Name, d.Registrant)
			b.restoreSold(e, &row)
			b.lastSale = sale{e.result.GetIndex(), p.Reference, d.Name}
		}
	}
	for _, t := range e.touched {
		b.redemptionEnded(e, &t)
		if t.old == nil || t.old.Phase != registry.PhaseNone || !t.effects.has(ends) {
			continue
		}
		r := b.names[t.old.ROID]
		if r.hasLapsed = e.verb == "tick" && !isDeletedUnverified(e, t.old) && !t.old.Statuses.Has(registry.StatusPendingCreate); r.hasLapsed {
			r.lapsedAt = cmp.Or(t.old.ExpiryGraceEndsAt, t.old.ExpiresAt)
			b.lapsed(e, t.old)
		}
	}
	if p, found := e.tx.PaymentRequest(b.lastSale.reference); found && e.does == "registrar_update" {
		for _, i := range e.tx.RequestInvoices(p.Reference) {
			isSafe := i.Corrects != "" || i.Month <= e.tx.Books().Closed || e.is.registrar(i.Registrar).House
			b.require(e, isSafe, directSales, "the closing will invoice the sales of %s again", i.Number)
		}
	}
	b.newRequests(e)
}

// checkCustomersMoney requires, from the ledger and the documents alone, that what customers have paid
// is on an invoice, waits for one or for a review, or is in their accounts.
func (w *world) checkCustomersMoney(tx *store.ReadTx) {
	left, charged, isSold := map[string]int64{}, map[string]int64{}, map[string]bool{}
	tx.LedgerAfter(0, func(row *store.LedgerRow) bool {
		switch what := fmt.Sprint(row.Request, row.Kind, row.Object); {
		case row.Request == "":
		case row.From == store.AccountBank:
			left[row.Currency] = registry.Sum(left[row.Currency], row.Amount.Minor())
		case row.To == store.AccountBank:
			left[row.Currency] = registry.Sum(left[row.Currency], row.Amount.Neg().Minor())
		case row.To == store.AccountRevenue && isSold[what]:
			w.books.fail(directSales, "", "%s was charged twice", what)
		case row.To == store.AccountRevenue:
			isSold[what], charged[row.Request] = true, registry.Sum(charged[row.Request], row.Amount.Minor())
		}
		return true
	})
	tx.InvoicesBack("", func(i *store.Invoice) bool {
		if i.Direct != nil {
			left[i.Currency], charged[i.Direct.Request] = registry.Sum(left[i.Currency], i.Gross().Neg().Minor()), registry.Sum(charged[i.Direct.Request], -max(0, i.Net.Minor()))
		}
		return true
	})
	tx.EachBalance(func(account store.Account, currency string, amount money.Amount) {
		if account.IsOfCustomer() {
			left[currency] = registry.Sum(left[currency], amount.Neg().Minor())
		}
	})
	tx.EachPaymentRequest(store.RequestsToCheck, func(p *registry.PaymentRequest) bool {
		if p.CustomerNumber == 0 {
			left[p.Currency] = registry.Sum(left[p.Currency], -p.BalanceMinor())
		}
		for _, item := range p.Items {
			if d, found := tx.Domain(item.Name); item.State == registry.ItemInReview && found && d.Pending != nil {
				left[p.Currency] = registry.Sum(left[p.Currency], -item.GrossMinor)
			} else if item.AwaitsInvoice() {
				left[p.Currency], charged[p.Reference] = registry.Sum(left[p.Currency], -item.GrossMinor), registry.Sum(charged[p.Reference], -item.NetMinor)
			}
		}
		return true
	})
	for _, sums := range []map[string]int64{left, charged} {
		for what, minor := range sums {
			if minor != 0 {
				w.books.fail(directSales, "", "%d of %s are neither invoiced nor credit", minor, what)
			}
		}
	}
}

// sale is the entry of the log that did what a request had paid for.
type sale struct {
	index     uint64
	reference string
	name      registry.DomainName
}

// checkRestoreBeforeSale restores a backup from between the last sale and its payment.
func (w *world) checkRestoreBeforeSale() {
	last := w.books.lastSale
	if last.index == 0 {
		return
	}
	restored := newWorld()
	defer restored.close()
	restored.machine.MaxBound, restored.index, restored.isUnwatched, restored.books = w.machine.MaxBound, w.index, true, newBooks()
	at := slices.IndexFunc(w.log, func(e fsm.Entry) bool { return e.Index == last.index })
	restored.replay(w.log[:at])
	var lost fsmpb.Envelope
	must(0, proto.Unmarshal(w.log[at].Data, &lost))
	restored.now = time.UnixMilli(lost.GetLeaderTimeMs())
	raise := &fsmpb.NumbersRaise{Floor: 1 << 40, Periods: &fsmpb.PeriodsHold{FromMs: lost.GetLeaderTimeMs(), Hours: core.RestoreHoldHours}}
	result := restored.send(command(&fsmpb.Actor{Kind: byOffline().kind, Id: "offline"}, raise, "numbers_raise"))
	restored.settle()
	restored.view(func(tx *store.ReadTx) {
		p, _ := tx.PaymentRequest(last.reference)
		isSold := func(i registry.PaymentItem) bool {
			return i.Name == last.name && (i.State == registry.ItemDone || i.State == registry.ItemInReview)
		}
		if w.checkCustomersMoney(tx); !succeeded(result) || !slices.ContainsFunc(p.Items, isSold) {
			w.books.fail(directSales+" after a restore", "", "%s is paid and was not sold: %+v %v", last.name, p, result.GetErrors())
		}
	})
}

// TestDirectCustomers has worlds in which customers pay often, and requires that each kind of sale occurs.
func TestDirectCustomers(t *testing.T) {
	r := newRun(flagOf[uint64]("seed"), registry.MaxFeatureLevel)
	r.sales = map[store.LedgerKind]int{}
	isEnough := func() bool {
		return r.ended.total() >= max(1, flagOf[int]("commands")/2) || (testing.Short() && r.sales[store.LedgerCreate]+r.sales[store.LedgerReserve] > 0)
	}
	for number := flagOf[uint64]("world"); !isEnough(); number++ {
		played, breaches := r.world(number, sized(stepsOfWorld, 2*checkEvery), nil)
		for _, b := range breaches {
			t.Errorf("world %d: %v", number, b) // first, since shrinking can take longer than the test may
			t.Log(played.shrink(b).tell(b))
		}
	}
	lacksLaterSale := r.sales[store.LedgerRenew] == 0 || r.sales[store.LedgerRestore] == 0
	if t.Log(r.sales); r.sales[store.LedgerCreate]+r.sales[store.LedgerReserve] == 0 || (lacksLaterSale && !testing.Short()) {
		t.Error("no registration, no renewal or no restore was paid for")
	}
}

// favourCustomers gives a world many payments, and counts their rows.
func (g *dice) favourCustomers(sales map[store.LedgerKind]int) {
	g.features[directFeature] = true
	share := len(g.urn)/60 + 1
	for _, row := range directGenerators() {
		g.urn = append(g.urn, slices.Repeat([]*generator{&row}, row.weight*share)...)
	}
	g.w.watch = func(e *event) {
		for _, row := range e.rows {
			if row.Request != "" {
				sales[row.Kind]++
			}
		}
	}
}

// isPaidAndHeldUp reports whether the name is paid for while its registrar cannot order anything.
func (e *event) isPaidAndHeldUp(d *registry.Domain) bool {
	sponsor := e.was.registrar(d.Sponsor)
	return allowed("paid name waits for its registrar", sponsor.House && sponsor.State != registry.RegistrarActive &&
		slices.ContainsFunc(fsmhouse.RequestsOfName(e.tx, d), func(p *registry.PaymentRequest) bool {
			return fsmhouse.StandingOf(e.tx, p).IsCovered() ||
				slices.ContainsFunc(p.Items, func(i registry.PaymentItem) bool { return i.Name == d.Name && i.Want == registry.WantPaid })
		}))
}
