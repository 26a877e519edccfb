package billing

import (
	"cmp"
	"encoding/binary"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/registry/policy"
	"cadastre/store"
)

// A customer's money has arrived whatever is wrong with its report, and a card provider's bridge cannot
// answer questions. So a payment that cannot be placed waits for a person, as a statement's payment does.

// doubtAbout returns a customer's payment for the queue if the booking has to wait for a person. It returns
// nil for any other booking.
func doubtAbout(ctx *core.Context, customers Customers, c *fsmpb.BillingBook) (*store.BankPayment, error) {
	tx := ctx.Read()
	amount := money.Of(c.GetAmountMinor())
	currency := CurrencyOfBooking(tx, c)
	isCustomersPayment := c.GetKind() == BookPayment && amount.IsPositive() && registry.IsRequestReference(c.GetRegistrar())
	if !ctx.Has(registry.LevelCustomers) || !isCustomersPayment || currency == "" {
		return nil, nil
	}
	given, dayErr := givenDay(ctx, c.GetBookedOn())
	err := cmp.Or(
		dayErr,
		policy.CheckCurrency(currency),
		requireNewReference(ctx, c.GetReference()),
		requireWholeBooking(ctx, c),
	)
	if err != nil {
		return nil, err
	}
	if number, isKnown := tx.ReportedAs(c.GetReference()); isKnown {
		return nil, core.Refuse(registry.CodeObjectExists, "reference", c.GetReference(),
			"this reference is that of payment %d, which is for staff to assign or dismiss; nothing was booked again", number)
	}

	p := &store.BankPayment{
		Day:       cmp.Or(given, ctx.ProposedOn(), tx.Calendar().Day(ctx.Now())),
		Currency:  currency,
		Amount:    amount,
		Reference: c.GetReference(),
		State:     store.BankWaiting,
		IsByHand:  true,
	}
	from, err := payerNamed(tx, customers, c.GetRegistrar())
	if err != nil {
		p.Doubt = store.DoubtNoReference
		p.Text = c.GetRegistrar()
		return p, nil //nolint:nilerr // an unknown reference is a doubt
	}
	h := handPaymentOf(p)
	h.differsFrom = c.GetDiffersFromRow()
	rules := tx.ApprovalRules()
	p.Registrar = from.ID
	p.Request = from.reference()
	p.Customer = from.customer()
	switch {
	case currency != from.request.Currency:
		p.Doubt = store.DoubtCurrency
	case from.isFormer(tx):
		p.Doubt = store.DoubtFormerPerson
	case h.requireNoneOf(h.twins(tx, from)) != nil:
		p.Doubt = store.DoubtDuplicate
	case rules.Asks(registry.ApproveMoney) && core.ReachesThreshold(&rules, amount) && ctx.ProposedOn().IsZero():
		p.Doubt = store.DoubtLarge // it waits in the queue, because a proposal could lapse
	default:
		return nil, nil
	}
	return p, nil
}

// handPaymentOf returns a queued payment as it was reported by hand.
func handPaymentOf(p *store.BankPayment) payment {
	return payment{currency: p.Currency, amount: p.Amount, reference: p.Reference, day: p.Day}
}

// queuePayment gives a payment that was reported by hand a number, and lets it wait for a person.
func queuePayment(ctx *core.Context, p *store.BankPayment) (*fsmpb.Result, error) {
	if err := requireRoomInQueue(ctx.Read(), 1); err != nil {
		return nil, err
	}
	p.Number = lastPaymentNumber(ctx.Read()) + 1
	p.ID = binary.BigEndian.AppendUint64(nil, p.Number)
	ctx.Tx().PutBankPayment(*p)
	result := core.OK()
	result.Code = uint32(registry.CodeOKPending)
	result.WaitingPayment = p.Number
	return result, nil
}
