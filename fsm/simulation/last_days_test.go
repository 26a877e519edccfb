package simulation_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/billing"
	"cadastre/fsm/fsmpb"
	fsmhouse "cadastre/fsm/house"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// In a world of last days, nothing renews by itself and few pay in time. Other worlds seldom have a
// transfer, a lock or a payment just when a name ends.

const lastDaysWorlds, lastDaysSteps = 8, 400

// makeLastDays replaces the beginning and the commands of a world.
func (g *dice) makeLastDays() {
	g.features, g.calm, g.urn = map[string]bool{"transfers": true}, 3, nil
	g.planned = g.planned[:1]
	g.nextStop = g.nearALastDay
	add := func(actor *fsmpb.Actor, verb string, body proto.Message) {
		g.planned = append(g.planned, command(actor, body, verb))
	}
	p := plainPolicy("one")
	p.MinNameServers, p.ExpiryNoticeDays, p.ExpiryGraceDays = 0, []uint32{30, 7}, 10
	p.DirectEnabled, p.DirectRenewPriceMinor, p.DirectRestorePriceMinor, p.RenewalRestores = true, 1500, 3000, g.oneIn(4)
	add(operator(root), "tld_put", putPolicy("one", p))
	for _, id := range registrarIDs() {
		r := g.newRegistrar(id, []string{"one"})
		r.House, r.OpeningDepositMinor = id == house, 10_000_000
		add(operator(root), "registrar_create", r)
	}
	add(operator(root), "billing_settings", &fsmpb.BillingSettings{
		Seller: &fsmpb.BillingParty{Name: "Registry", Country: "NL", TaxNumber: "NL000099998B57", RegistrationNumber: "1"},
		Tax:    &fsmpb.BillingTax{Category: "S", Rate: 2100}, NumberPrefix: "A-",
	})
	for n := range 3 {
		c := g.newContact()
		c.Id, c.Roid, c.Email = fmt.Sprint("con-", n), "X", fmt.Sprintf("holder%d@mail.example", n)
		add(actorOf(house), "contact_create", c)
	}
	add(actorOf(hostileRegistrar), "domain_create", &fsmpb.DomainCreate{Name: "bank.one", Roid: "X"})
	add(operator(root), "domain_server_update", &fsmpb.DomainServerUpdate{Name: "bank.one", AddStatuses: []string{"serverUpdateProhibited"}})
	p.ApexServers = apexServers("ns.bank.one")
	add(operator(root), "tld_put", putPolicy("one", p))
	for _, row := range lastDaysGenerators() {
		g.urn = append(g.urn, slices.Repeat([]*generator{&row}, row.weight)...)
	}
}

// nearALastDay moves on by some days, or else to shortly before the next name loses something.
func (g *dice) nearALastDay() time.Time {
	soon := g.w.now.Add(time.Duration(1+g.IntN(4*24)) * time.Hour)
	var next time.Time
	for _, d := range g.w.is.domains.rows {
		before := fsmhouse.Deadline(d).Add(-2 * day)
		if before.After(soon) && (next.IsZero() || before.Before(next)) {
			next = before
		}
	}
	if next.IsZero() || !g.oneIn(4) {
		return soon
	}
	return next
}

// aboutAnyName makes a generator for a command about a name that fits, which may be deleted.
func aboutAnyName(verb string, weight int, from sender, fits func(*registry.Domain) bool, body func(*dice, *registry.Domain) proto.Message) generator {
	return generator{verb, "", weight, from, func(g *dice) proto.Message {
		d := find(g, g.domains.rows, func(d *registry.Domain) bool { return d.Name != "bank.one" && fits(d) })
		if d == nil {
			return nil
		}
		g.by = d.Sponsor
		return body(g, d)
	}}
}

func lastDaysGenerators() []generator {
	r, support, finance := byRegistrar(), byStaff(registry.SupportRole), byStaff(registry.FinanceRole)
	asRoot := func(body func(*dice, *registry.Domain) proto.Message) func(*dice, *registry.Domain) proto.Message {
		return func(g *dice, d *registry.Domain) proto.Message {
			g.actor = operator(root)
			return body(g, d)
		}
	}
	isDeletedAtHouse := func(d *registry.Domain) bool { return isAtHouse(d) && d.Phase == registry.PhaseRedemption }
	hasExpiredElsewhere := func(d *registry.Domain) bool { return isElsewhere(d) && !d.ExpiryGraceEndsAt.IsZero() }
	const bar = registry.StatusServerUpdateProhibited
	isRestorable := func(d *registry.Domain) bool { return isDeletedAtHouse(d) && !d.Statuses.Has(bar) }
	return []generator{
		{"domain_create", "", 6, r, (*dice).nameToLose},
		aboutAnyName("domain_update", 8, r, func(d *registry.Domain) bool { return hasExpiredElsewhere(d) && !d.AuthInfo.IsSet(d.ExpiresAt) }, (*dice).newCode),
		aboutAnyName("domain_transfer_request", 8, r, hasExpiredElsewhere, func(g *dice, d *registry.Domain) proto.Message {
			g.by = house
			return &fsmpb.DomainTransferRequest{Name: string(d.Name), AuthProof: g.proof(d.AuthInfo)}
		}),
		aboutAnyName("domain_transfer_reject", 20, r, func(d *registry.Domain) bool { return isAskedFor(d) && d.ExpiryWaits },
			func(_ *dice, d *registry.Domain) proto.Message {
				return &fsmpb.DomainTransferReject{Name: string(d.Name)}
			}),
		aboutAnyName("domain_server_update", 1, support, isDeletedAtHouse, asRoot(func(g *dice, d *registry.Domain) proto.Message {
			if d.Statuses.Has(bar) && g.oneIn(6) {
				return &fsmpb.DomainServerUpdate{Name: string(d.Name), RemoveStatuses: []string{string(bar)}}
			}
			if payment := g.paymentNear(d); payment != nil && !d.Statuses.Has(bar) {
				g.planned = append(g.planned, command(operator(root), payment, "billing_book"))
			}
			return &fsmpb.DomainServerUpdate{Name: string(d.Name), AddStatuses: []string{string(bar)}}
		})),
		aboutAnyName("domain_server_set", 8, support, isRestorable, asRoot((*dice).giveToHolderWithCredit)),
		{"object_import", "", 1, byStaff(registry.KeeperRole), (*dice).importInArrears},
		aboutAnyName("billing_book", 3, finance, isDeletedAtHouse, asRoot((*dice).paymentNear)),
		{"billing_import", "", 6, finance, func(g *dice) proto.Message {
			g.actor = operator(root)
			return &fsmpb.BillingImport{Days: []*fsmpb.BankDay{{Currency: g.currency, Day: g.now.AddDate(0, 0, 1).Format(time.DateOnly)}}}
		}},
	}
}

// nameToLose registers a free name, now and then one without a holder.
func (g *dice) nameToLose() proto.Message {
	c := &fsmpb.DomainCreate{Name: fmt.Sprintf("name%d.one", g.IntN(12)), Roid: "X"}
	g.by = pick(g, house, house, hostileRegistrar)
	switch {
	case g.domain(registry.DomainName(c.GetName())) != nil:
		return nil
	case g.by == house && !g.oneIn(6):
		c.Registrant = g.contactOf(house)
	}
	return c
}

// importInArrears brings a name that its former registry has kept for over a year without payment.
func (g *dice) importInArrears() proto.Message {
	g.actor = operator(root)
	const name = "old.one"
	if g.domain(name) != nil {
		return nil
	}
	return &fsmpb.ObjectImport{Objects: []*fsmpb.ImportedObject{{
		Kind: uint32(registry.KindDomain), Key: name, Roid: fmt.Sprintf("D%d-OLD", g.number), Sponsor: string(house),
		Domain:      &fsmpb.DomainCreate{Registrant: g.contactOf(house)},
		CreatedAtMs: g.now.AddDate(-3, 0, 0).UnixMilli(), ExpiresAtMs: g.now.AddDate(0, -19, 0).UnixMilli(),
	}}}
}

// giveToHolderWithCredit chooses one who had paid before today, so that her money is older than the new offer.
func (g *dice) giveToHolderWithCredit(d *registry.Domain) (command proto.Message) {
	g.w.view(func(tx *store.ReadTx) {
		for _, p := range tx.PaymentRequests(store.RequestsWithMoney, 10) {
			hasEnough := tx.MoneyOf(p).Credit.Greater(money.Of(5000))
			if hasEnough && p.Contact != d.Registrant && p.AskedAt.Before(g.now.Add(-day)) {
				command = &fsmpb.DomainServerSet{Name: string(d.Name), Registrant: new(string(p.Contact))}
			}
		}
	})
	return command
}

// paymentNear pays for a deleted name: its renewal in time, or today the price of some restores.
func (g *dice) paymentNear(d *registry.Domain) proto.Message {
	var p *registry.PaymentRequest
	g.w.view(func(tx *store.ReadTx) { p = fsmhouse.OpenRequestOf(tx, d) })
	if p == nil {
		return nil
	}
	price := p.Items[0].GrossMinor
	c := &fsmpb.BillingBook{Registrar: p.Reference, Kind: billing.BookPayment, Reference: g.unique("card-")}
	c.AmountMinor = pick(g, price, registry.Times(price, 2), registry.Times(price, 8), 100)
	if g.oneIn(2) {
		c.AmountMinor, c.BookedOn = 1500, d.ExpiresAt.Format(time.DateOnly)
	}
	return c
}

// TestLastDays plays worlds of last days. With -seed, it plays others.
func TestLastDays(t *testing.T) {
	r := newRun(flagOf[uint64]("seed"), registry.MaxFeatureLevel)
	r.prepare = (*dice).makeLastDays
	for number := uint64(0); number < sized[uint64](lastDaysWorlds, 1) && !t.Failed(); number++ {
		played, breaches := r.world(number, lastDaysSteps, nil)
		if len(breaches) > 0 {
			t.Errorf("world %d: %v\n%s", number, breaches, played.shrink(breaches[0]).tell(breaches[0]))
		}
	}
	verbs := []string{"domain_create", "billing_book", "domain_transfer_reject", "domain_server_update", "domain_server_set"}
	for _, verb := range sized(verbs, verbs[:2]) {
		if o := r.ended[verb]; !t.Failed() && (o == nil || o.done == 0) {
			t.Errorf("%s never succeeded", verb)
		}
	}
}

// TestOlderCreditAtTheLastDays plays a world in which deleted names often go to holders whose credit is a day older than that.
func TestOlderCreditAtTheLastDays(t *testing.T) {
	isDeleted := func(d *registry.Domain) bool { return isAtHouse(d) && d.Phase == registry.PhaseRedemption }
	row := aboutAnyName("billing_book", 12, byStaff(registry.FinanceRole), isDeleted, (*dice).payTooMuchAndTakeOver)
	r := newRun(flagOf[uint64]("seed"), registry.MaxFeatureLevel)
	r.prepare = func(g *dice) {
		g.makeLastDays()
		for _, planned := range g.planned {
			if policy := planned.GetTldPut().GetPolicy(); policy != nil {
				policy.RenewalRestores = false // so that a restore has a fee
			}
		}
		g.urn = slices.DeleteFunc(g.urn, func(other *generator) bool { return other.verb != "domain_create" && other.verb != "billing_import" })
		g.urn = append(g.urn, slices.Repeat([]*generator{&row}, row.weight)...)
		g.calm = 1
		g.nextStop = func() time.Time { return g.w.now.Add(5 * day) }
	}
	played, breaches := r.world(0, sized(lastDaysSteps/2, 1), nil)
	if len(breaches) > 0 {
		t.Errorf("%v\n%s", breaches, played.shrink(breaches[0]).tell(breaches[0]))
	}
}

// payTooMuchAndTakeOver has another customer pay a restore too much, yesterday, and then get the name.
func (g *dice) payTooMuchAndTakeOver(d *registry.Domain) (payment proto.Message) {
	if d.UpdatedAt.After(g.now.Add(-3 * day)) { // yesterday's money would be in time
		return nil
	}
	g.actor = operator(root)
	g.w.view(func(tx *store.ReadTx) {
		for _, p := range tx.PaymentRequests(store.OpenRequests, 10) {
			if p.Contact != d.Registrant && payment == nil {
				payment = &fsmpb.BillingBook{
					Registrar: p.Reference, Kind: billing.BookPayment, Reference: g.unique("card-"),
					AmountMinor: 20000, BookedOn: g.now.Add(-day).Format(time.DateOnly),
				}
				takeOver := &fsmpb.DomainServerSet{Name: string(d.Name), Registrant: new(string(p.Contact))}
				g.planned = append(g.planned, command(operator(root), takeOver, "domain_server_set"))
			}
		}
	})
	return payment
}
