package billing

import (
	"fmt"
	"slices"
	"strings"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/idn/unicode15"
	"cadastre/registry/money"
	"cadastre/store"
)

// One payment can be for several payers. Each share is a row of the ledger, with the payment's day.

// maxShares bounds the shares of a payment: one for each reference that it can quote, and as many again by hand.
const maxShares = 2 * MaxQuotedReferences

// minMistypedDigits is how many digits after RF show that a payer meant a reference, which has 18.
const minMistypedDigits = 6

// part is a share that is still to be booked.
type part struct {
	payer registry.RegistrarID
	// quoted has a name if staff have given that in place of its request.
	quoted Quoted
	amount money.Amount
}

// unsoldPrice returns the price of a request's open and void items. The request asked for this amount
// before credit was taken off, and before time ended its items.
func unsoldPrice(p *registry.PaymentRequest) money.Amount {
	return money.Of(p.SumMinor(registry.ItemOpen)).Plus(money.Of(p.SumMinor(registry.ItemVoid)))
}

// LikelyShare returns what a payment that quotes a request has probably brought for it.
func LikelyShare(p *registry.PaymentRequest) money.Amount {
	if p.Has(registry.ItemOpen) || p.AskedMinor != 0 {
		return money.Of(p.AskedMinor)
	}
	return unsoldPrice(p)
}

// RequestsWithoutShare returns the requests that a payment quotes, that are in its currency, and that
// have no share of it yet.
func RequestsWithoutShare(tx *store.ReadTx, p *store.BankPayment) (requests []*registry.PaymentRequest) {
	isSeen := map[string]bool{}
	for _, share := range p.Bookings() {
		isSeen[string(share.PaidFor)] = true
	}
	for _, reference := range p.Quoted {
		request, found := tx.PaymentRequest(reference)
		if found && !isSeen[reference] && request.Currency == p.Currency {
			requests = append(requests, request)
		}
		isSeen[reference] = true
	}
	return requests
}

// exactShares divides a new payment whose amount is exactly the sum of the requests that it quotes. It
// returns nil if a person has to divide the payment.
//
// For example, two customers are each asked for 12.10. A payment of 24.20 that quotes both requests is
// divided between them. A payment of 25.00 waits.
func (im *bankImport) exactShares(p *store.BankPayment, named []payer) []store.BankShare {
	isDoubtful := func(from payer) bool {
		return from.customer() == 0 || !from.HasAccount(p.Currency) || im.isReturnedInFile(p, from)
	}
	if im.tx.FeatureLevel() < registry.LevelPaymentShares || !p.Exact.IsZero() || slices.ContainsFunc(named, isDoubtful) {
		return nil
	}
	requests := RequestsWithoutShare(im.tx, p)
	for _, amountOf := range []func(*registry.PaymentRequest) money.Amount{LikelyShare, unsoldPrice} {
		var shares []store.BankShare
		rest := p.Amount
		for _, request := range requests {
			share := store.BankShare{PaidFor: registry.RegistrarID(request.Reference), Amount: amountOf(request)}
			isFormer := payer{request: request}.isFormer(im.tx)
			if share.Amount.IsPositive() && !isFormer && len(im.twins.shareByHand(p, share)) == 0 {
				shares = append(shares, share)
				rest = rest.Minus(share.Amount)
			}
		}
		if rest.IsZero() && len(shares) == len(requests) {
			return shares
		}
	}
	return nil
}

// mayBeForMore reports whether a customer's payment brings more money than its requests ask for, while
// its text has a further reference that is mistyped.
//
// For example, a payment quotes a request for 12.10, and a second reference that lacks its last digit.
// If the payment is of 12.10, it is booked. If it is of 24.20, it waits.
func (im *bankImport) mayBeForMore(p *store.BankPayment, from payer) bool {
	if from.customer() == 0 || im.tx.FeatureLevel() < registry.LevelPaymentShares {
		return false
	}
	requests := RequestsWithoutShare(im.tx, p)
	if len(requests) == 0 {
		requests = append(requests, from.request)
	}
	text := unicode15.Lower(strings.ReplaceAll(p.Text, " ", ""))
	rest := p.Amount
	for _, request := range requests {
		text = strings.ReplaceAll(text, unicode15.Lower(request.Reference), " ")
		rest = rest.Minus(LikelyShare(request))
	}
	return rest.IsPositive() && hasBegunReference(text)
}

// hasBegunReference reports whether a text in lower case has the letters and the first digits of a reference.
func hasBegunReference(text string) bool {
	return slices.ContainsFunc(strings.Split(text, "rf")[1:], func(after string) bool {
		return len(after) >= minMistypedDigits && core.IsMadeOf(after[:minMistypedDigits], core.DecimalDigits)
	})
}

// requireOnlyCustomer refuses to give one customer all that is left of a payment while the payment also
// quotes another customer, who has no share yet.
//
// For example, 25.00 quote two customers' requests for 12.10 each. Staff must first give one customer
// a share, such as 12.10. Then they can assign the remaining 12.90 to the other customer.
func requireOnlyCustomer(tx *store.ReadTx, p *store.BankPayment, id registry.RegistrarID) error {
	own, found := tx.PaymentRequest(string(id))
	if !found || tx.FeatureLevel() < registry.LevelPaymentShares {
		return nil
	}
	for _, other := range RequestsWithoutShare(tx, p) {
		if other.CustomerNumber != own.CustomerNumber {
			return core.Refuse(registry.CodeParameterPolicy, "payment", fmt.Sprint(p.Number),
				"it quotes %s of another customer; say how much is for whom: cadastre billing divide %d ID=AMOUNT...",
				other.Reference, p.Number)
		}
	}
	return nil
}

// divide books the shares that staff have given. They may add up to less than the payment, but not to more.
//
// For example, two shares of 12.10 from a payment of 30.00 leave 5.80 waiting. Shares of 12.10 and 17.91
// are refused.
func divide(ctx *core.Context, customers Customers, p *store.BankPayment, c *fsmpb.BillingDecide) error {
	var parts []part
	var sum money.Amount
	for _, share := range c.GetShares() {
		if err := ctx.Unit(p.Currency).Check("amount", share.GetAmountMinor()); err != nil {
			return err
		}
		to, err := partFor(ctx, customers, p, share.GetPayer(), money.Of(share.GetAmountMinor()))
		if err != nil {
			return err
		}
		to.amount = money.Of(share.GetAmountMinor())
		sum = sum.Plus(to.amount)
		if p.Amount.IsNegative() {
			to.amount = to.amount.Neg()
		}
		parts = append(parts, to)
	}
	if left := p.Rest().Abs(); sum.Greater(left) {
		return core.Refuse(registry.CodeParameterRange, "shares", sum.Format(p.Currency),
			"the shares add up to more than the %s that are left of payment %d; nothing was booked",
			left.FormatWithCurrency(p.Currency), p.Number)
	}
	if err := requireNoTwin(ctx, p, c.GetDiffersFromRow(), parts...); err != nil {
		return err
	}
	for _, to := range parts {
		if err := bookShare(ctx, customers, p, to); err != nil {
			return err
		}
	}
	return nil
}

// bookShare books a part of a payment to one payer, and records the share in the payment.
func bookShare(ctx *core.Context, customers Customers, p *store.BankPayment, to part) error {
	if len(p.Shares) >= maxShares {
		return core.Refuse(registry.CodeDataPolicy, "shares", string(to.payer),
			"a payment has at most %d shares; dismiss its rest, and book that by hand", maxShares)
	}
	from, err := payerNamed(ctx.Read(), customers, string(to.payer))
	if err != nil {
		return err
	}
	from.quoted = to.quoted
	share := payment{currency: p.Currency, amount: to.amount, day: p.Day, isReturn: p.IsReversal}
	if _, isTaken := ctx.Tx().BookedReference(p.Reference); !isTaken {
		share.reference = p.Reference
	}
	row, err := bookPayment(ctx, from, share)
	if err != nil {
		return err
	}
	if p.IsByHand {
		putHandPayment(ctx, from, share, row)
	}
	setShares(p, append(p.Shares, store.BankShare{PaidFor: to.payer, Amount: to.amount, Row: row}))
	return nil
}

// setShares keeps the row and the state of a payment in step with its shares.
func setShares(p *store.BankPayment, shares []store.BankShare) {
	p.Shares = shares
	p.Row = 0
	if len(shares) > 0 {
		p.Row = shares[0].Row
	}
	p.State = store.BankWaiting
	if p.Rest().IsZero() {
		p.State = store.BankBooked
	}
}
