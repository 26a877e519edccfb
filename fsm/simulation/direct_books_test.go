package simulation_test

import (
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// customerDecision divides a customer's payment that waits, or takes back one that is booked.
func (g *dice) customerDecision() proto.Message {
	var payments []*store.BankPayment
	g.w.view(func(tx *store.ReadTx) {
		tx.BankPaymentsAfter(0, g.oneIn(2), func(p *store.BankPayment) bool {
			if strings.HasPrefix(p.Reference, "customer-") {
				payments = append(payments, p)
			}
			return true
		})
	})
	p := pick(g, payments...)
	if p == nil || g.level < registry.LevelPaymentShares {
		return nil
	}
	c := &fsmpb.BillingDecide{Number: p.Number, AmountMinor: p.Amount.Minor(), TakeBack: p.State == store.BankBooked}
	if c.GetTakeBack() {
		c.Registrar = pick(g, "", string(p.Bookings()[0].PaidFor))
		return c
	}
	for range pick(g, 1, 2) {
		if request, minor := g.somePayment(); request != nil {
			share := &fsmpb.PaymentShare{Payer: request.Reference, AmountMinor: registry.Least(minor, p.Rest().Minor())}
			c.Shares = append(c.Shares, share)
		}
	}
	return c
}

func (g *dice) billingWaive() proto.Message {
	var p, restore *registry.PaymentRequest
	g.w.view(func(tx *store.ReadTx) {
		p = pick(g, tx.PaymentRequests(store.RequestsWithMoney, 50)...)
		hasFee := func(p *registry.PaymentRequest) bool { return p.Items[0].FeeMinor > 0 }
		restore = pick(g, tx.PaymentRequestsIf(store.OpenRequests, 50, hasFee)...)
	})
	if restore != nil && g.level >= registry.LevelFeeWaiver && g.oneIn(2) {
		return &fsmpb.BillingWaive{PaymentRequest: restore.Reference, AmountMinor: restore.Items[0].FeeMinor}
	}
	if p == nil {
		return nil
	}
	return &fsmpb.BillingWaive{PaymentRequest: p.Reference, AmountMinor: p.AskedMinor}
}

func (g *dice) billingRelease() proto.Message {
	var p *registry.PaymentRequest
	g.w.view(func(tx *store.ReadTx) { p = pick(g, tx.PaymentRequests(store.HeldRequests, 50)...) })
	if p == nil {
		return nil
	}
	return &fsmpb.BillingRelease{Names: []string{string(p.Items[0].Name)}}
}

// waitingRestore returns the request whose restore of the name staff have not released, or nil.
func (e *event) waitingRestore(d *registry.Domain) (waiting *registry.PaymentRequest) {
	if e.tx.FeatureLevel() < registry.LevelRedemptionAwaitsBooks {
		return nil
	}
	for _, p := range e.tx.PaymentRequests(store.RequestsFor(d.ROID), 50) {
		for _, item := range p.Items {
			switch {
			case item.ROID != d.ROID || item.Operation != registry.OperationRestore:
			case item.IsReleased:
				return nil
			default:
				waiting = p
			}
		}
	}
	return waiting
}

// redemptionEnded requires that time takes a billed name out of redemption only behind the statements.
func (b *books) redemptionEnded(e *event, t *touch) {
	if e.verb != "tick" || t.old == nil || t.next == nil || !e.isBilled(t.next) ||
		t.old.Phase != registry.PhaseRedemption || t.next.Phase != registry.PhasePendingDelete {
		return
	}
	b.requireCreditHadItsYear(e, t.old)
	p := e.waitingRestore(t.old)
	if p == nil || !p.EndsAt.IsZero() {
		return
	}
	lastDay := e.tx.Calendar().Day(e.is.now.Add(b.names[t.old.ROID].periods[toRestore].left))
	days := slices.DeleteFunc(e.tx.AllBankBalances(), func(day store.BankBalances) bool {
		return day.Currency != p.Currency
	})
	b.require(e, len(days) == 0 || days[len(days)-1].Day.After(lastDay), directSales,
		"%s has left redemption, and no statement reaches past %v", t.old.Name, lastDay)
}
