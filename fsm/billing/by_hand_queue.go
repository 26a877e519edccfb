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
// answer questions. So a payment that cannot be placed waits for a person, like one of a statement.

// doubtAbout returns the payment of a booking if it has to wait, and otherwise nil.
func doubtAbout(ctx *core.Context, customers Customers, c *fsmpb.BillingBook) (*store.BankPayment, error) {
	tx, amount, currency := ctx.Read(), money.Of(c.GetAmountMinor()), CurrencyOfBooking(ctx.Read(), c)
	if !ctx.Has(registry.LevelCustomers) || c.GetKind() != BookPayment || !amount.IsPositive() || !registry.IsRequestReference(c.GetRegistrar()) || currency == "" {
		return nil, nil
	}
	given, err := givenDay(ctx, c.GetBookedOn())
	if err := cmp.Or(err, policy.CheckCurrency(currency), requireNewReference(ctx, c.GetReference()), requireWholeBooking(ctx, c)); err != nil {
		return nil, err
	}
	if number, isKnown := tx.ReportedAs(c.GetReference()); isKnown {
		return nil, core.Refuse(registry.CodeObjectExists, "reference", c.GetReference(),
			"this reference is that of payment %d, which is for staff to assign or dismiss; nothing was booked again", number)
	}
	p := &store.BankPayment{
		Day: cmp.Or(given, ctx.ProposedOn(), tx.Calendar().Day(ctx.Now())), Currency: currency, Amount: amount, Reference: c.GetReference(),
		State: store.BankWaiting, IsByHand: true,
	}
	from, err := payerNamed(tx, customers, c.GetRegistrar())
	if err != nil {
		p.Doubt, p.Text = store.DoubtNoReference, c.GetRegistrar()
		return p, nil //nolint:nilerr // an unknown reference is a doubt
	}
	h, rules := handPaymentOf(p), tx.ApprovalRules()
	h.differsFrom = c.GetDiffersFromRow()
	switch p.Registrar, p.Request, p.Customer = from.ID, from.reference(), from.customer(); {
	case currency != from.request.Currency:
		p.Doubt = store.DoubtCurrency
	case from.isFormer(tx):
		p.Doubt = store.DoubtFormerPerson
	case h.requireNoneOf(h.twins(tx, from)) != nil:
		p.Doubt = store.DoubtDuplicate
	case rules.Asks(registry.ApproveMoney) && core.ReachesThreshold(&rules, amount) && ctx.ProposedOn().IsZero(): // a proposal could lapse
		p.Doubt = store.DoubtLarge
	default:
		return nil, nil
	}
	return p, nil
}

func handPaymentOf(p *store.BankPayment) payment {
	return payment{currency: p.Currency, amount: p.Amount, reference: p.Reference, day: p.Day}
}

func queuePayment(ctx *core.Context, p *store.BankPayment) (*fsmpb.Result, error) {
	if err := requireRoomInQueue(ctx.Read(), 1); err != nil {
		return nil, err
	}
	p.Number = lastPaymentNumber(ctx.Read()) + 1
	p.ID = binary.BigEndian.AppendUint64(nil, p.Number)
	ctx.Tx().PutBankPayment(*p)
	result := core.OK()
	result.Code, result.WaitingPayment = uint32(registry.CodeOKPending), p.Number
	return result, nil
}
