package billing

import (
	"fmt"
	"slices"
	"strings"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// billingDecide carries out a person's decision on a payment: to assign, divide, dismiss or take it back.
func billingDecide(ctx *core.Context, customers Customers, c *fsmpb.BillingDecide) (*fsmpb.Result, error) {
	value := fmt.Sprint(c.GetNumber())
	p, found := ctx.Tx().BankPayment(c.GetNumber())
	if !found {
		return nil, core.Refuse(registry.CodeObjectDoesNotExist, "payment", value,
			"there is no such payment; see: cadastre billing payments")
	}
	if p.Amount != money.Of(c.GetAmountMinor()) {
		return nil, core.Refuse(registry.CodeConflict, "amount", registry.FormatAmount(c.GetAmountMinor(), p.Currency),
			"payment %s is of %s", value, p.Amount.FormatWithCurrency(p.Currency))
	}
	isBooking := !c.GetTakeBack() && !c.GetDismiss()
	if ctx.Has(registry.LevelPaymentShares) && p.State == store.BankBooked && isBooking {
		// What staff have reversed by hand can be assigned again.
		dropBookings(p, func(share store.BankShare) bool { return isReversed(ctx.Read(), share) })
	}
	var err error
	switch {
	case c.GetTakeBack():
		err = takeBack(ctx, customers, p, registry.RegistrarID(c.GetRegistrar()))
	case p.State == store.BankBooked:
		err = errBooked(ctx, p)
	case c.GetDismiss():
		err = dismiss(ctx, p)
	case len(c.GetShares()) > 0:
		err = divide(ctx, customers, p, c)
	default:
		err = assign(ctx, customers, p, c)
	}
	if err != nil {
		return nil, err
	}
	ctx.Tx().PutBankPayment(*p)
	result := core.OK()
	if booked := p.Bookings(); len(booked) > 0 && isBooking {
		last := booked[len(booked)-1]
		result.LedgerRow = last.Row
		if registrar, found := ctx.Tx().Registrar(p.Registrar); found && len(p.Shares) == 0 {
			result.Account = ctx.AccountState(registrar, p.Currency)
		}
	}
	return result, nil
}

func errBooked(ctx *core.Context, p *store.BankPayment) error {
	if !ctx.Has(registry.LevelPaymentShares) {
		return errBookedAtLevel8(p)
	}
	return core.Refuse(registry.CodeObjectExists, "payment", fmt.Sprint(p.Number),
		"it is already booked to %s; to undo that, run: cadastre billing unassign %d", payersOf(p), p.Number)
}

// payersOf lists, for a message, the payers to whom a payment is booked.
func payersOf(p *store.BankPayment) string {
	var payers []string
	for _, share := range p.Bookings() {
		payers = append(payers, string(share.PaidFor))
	}
	return strings.Join(payers, ", ")
}

// dismiss takes a payment out of the queue without booking it.
func dismiss(ctx *core.Context, p *store.BankPayment) error {
	if p.State == store.BankDismissed {
		return core.Refuse(registry.CodeObjectExists, "payment", fmt.Sprint(p.Number), "it is already dismissed")
	}
	p.State = store.BankDismissed
	noteDismissalAtLevel12(ctx, p)
	return nil
}

// assign books what is left of a payment to one payer.
func assign(ctx *core.Context, customers Customers, p *store.BankPayment, c *fsmpb.BillingDecide) error {
	to, err := partFor(ctx, customers, p, c.GetRegistrar(), p.Rest())
	if err != nil {
		return err
	}
	if err := requireOnlyCustomer(ctx.Read(), p, to.payer); err != nil {
		return err
	}
	if err := requireSurplusBooked(ctx.Read(), p, to); err != nil {
		return err
	}
	to.amount, err = AssignedPart(ctx.Read(), p, to.payer)
	if err != nil {
		return err
	}
	if err := requireNoTwin(ctx, p, c.GetDiffersFromRow(), to); err != nil {
		return err
	}
	if to.amount != p.Amount {
		return bookShare(ctx, customers, p, to)
	}
	return bookBankPayment(ctx, customers, p, to)
}

// partFor finds the payer whom staff mean by the id of a registrar, the reference of a request, or a domain name.
// The amount is what that payer is to get.
func partFor(ctx *core.Context, customers Customers, p *store.BankPayment, text string, amount money.Amount) (part, error) {
	id := registry.RegistrarID(text)
	if registrar, found := ctx.Tx().Registrar(id); found {
		return part{payer: id}, requireNotForCustomer(ctx, p, registrar)
	}
	name, _ := registry.ParseTypedName(text) // what is no name is looked up as a reference
	if !strings.Contains(string(name), ".") || !ctx.Has(registry.LevelCustomers) {
		return part{payer: id}, nil
	}
	if p.Amount.IsNegative() {
		return part{}, core.Refuse(registry.CodeParameterPolicy, "name", string(name),
			"money that went out pays for no name; assign it to the reference of the customer's request")
	}
	reference, err := customers.RequestFor(ctx, name, amount)
	return part{payer: registry.RegistrarID(reference), quoted: Quoted{Name: name}}, err
}

// requireNotForCustomer keeps a customer's money from the house registrar's own account, where it buys nothing.
func requireNotForCustomer(ctx *core.Context, p *store.BankPayment, to *registry.Registrar) error {
	if !to.House || !ctx.Has(registry.LevelPaymentShares) {
		return nil
	}
	if quoted, found := ctx.Tx().PaymentRequest(p.Request); found && quoted.Currency == p.Currency {
		return errQuotesRequest(p, to.ID)
	}
	if !MayBeFromCustomer(ctx.Read(), p) {
		return nil
	}
	return core.Refuse(registry.CodeParameterPolicy, "registrar", string(to.ID),
		"there the payment would buy no name; give the customer's reference or domain name; "+
			"if it is for no billed name, dismiss it and book it with: cadastre registrar set %s --deposit", to.ID)
}

// MayBeFromCustomer reports whether a payment brings money in a currency in which direct customers
// are billed. Such a payment cannot be assigned to the house registrar.
func MayBeFromCustomer(tx *store.ReadTx, p *store.BankPayment) bool {
	isBilled := func(tld *registry.TLD) bool { return tld.Policy.DirectEnabled && tld.Policy.Currency == p.Currency }
	return !p.Amount.IsNegative() && slices.ContainsFunc(tx.TLDs(), isBilled)
}

func errQuotesRequest(p *store.BankPayment, house registry.RegistrarID) error {
	return core.Refuse(registry.CodeParameterPolicy, "registrar", string(house),
		"the payment quotes the request of a direct customer, which would not learn of it; assign it to %s instead",
		p.Request)
}

// takeBack reverses what is booked of a payment to one payer, or to all payers if id is "". The amount
// then waits again.
//
// For example, 24.20 were divided between two customers and renewed a name of each. If staff take back
// one share, that customer owes 12.10, and 12.10 of the payment wait.
func takeBack(ctx *core.Context, customers Customers, p *store.BankPayment, id registry.RegistrarID) error {
	isMeant := func(share store.BankShare) bool { return id == "" || share.PaidFor == id }
	switch {
	case p.Row == 0:
		return core.Refuse(registry.CodeStatusProhibits, "payment", fmt.Sprint(p.Number),
			"nothing of it is booked, so it can be assigned as it is")
	case !slices.ContainsFunc(p.Bookings(), isMeant):
		return core.Refuse(registry.CodeObjectDoesNotExist, "registrar", string(id),
			"payment %d is booked to %s; give one of these, or none for the whole payment", p.Number, payersOf(p))
	}
	for _, share := range p.Bookings() {
		if !isMeant(share) || isReversed(ctx.Read(), share) {
			continue
		}
		from, err := payerNamed(ctx.Read(), customers, string(share.PaidFor))
		if err != nil {
			return err
		}
		row := store.LedgerRow{
			Kind:     store.LedgerReversal,
			From:     store.RegistrarAccount(from.ID),
			To:       store.AccountBank,
			Amount:   share.Amount,
			Currency: p.Currency,
			Request:  from.reference(),
			Undoes:   share.Row,
			At:       ctx.Now(),
		}
		datePayment(ctx, &row, p.Day)
		from.quoted.IsMistake = true
		postPayment(ctx, from, signed(row), false)
	}
	dropBookings(p, isMeant)
	return requireRoomInQueue(ctx.Read(), 1)
}

func isReversed(tx *store.ReadTx, share store.BankShare) bool {
	_, found := tx.ReversalOf(share.Row)
	return found
}

// dropBookings removes the bookings that isDropped selects from a payment, so that their amounts wait again.
func dropBookings(p *store.BankPayment, isDropped func(store.BankShare) bool) {
	if !slices.ContainsFunc(p.Bookings(), isDropped) {
		return
	}
	setShares(p, slices.DeleteFunc(p.Bookings(), isDropped))
	p.Registrar = ""
	p.Request = ""
	p.Customer = 0
	if p.Doubt != store.DoubtDuplicate { // the payment's twin is found by this doubt
		p.Doubt = store.DoubtTakenBack
	}
}
