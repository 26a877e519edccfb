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

// maxShares bounds those of one payment: one for each reference that it can quote, and as many again by hand.
const maxShares = 2 * MaxQuotedReferences

// minMistypedDigits is how many digits after RF show that a payer meant a reference, which has 18.
const minMistypedDigits = 6

// part is a share that is still to be booked.
type part struct {
	payer registry.RegistrarID
	// name is set if staff have given a name in place of its request.
	name   registry.DomainName
	amount money.Amount
}

// unsoldPrice is what a request asked for before credit was taken off, or time ended its items.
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

// RequestsWithoutShare returns the requests in its currency that a payment quotes, and that have got nothing of it.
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

// exactShares divides a new payment that equals the sum of its references. It returns nil if a person has to.
func (im *bankImport) exactShares(p *store.BankPayment, named []payer) []store.BankShare {
	isDoubtful := func(from payer) bool {
		return from.customer() == 0 || !from.HasAccount(p.Currency) ||
			im.isReturned[returned{string(from.account()), p.Amount}] || im.isReturned[returned{p.Reference, p.Amount}]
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

// mayBeForMore reports whether a customer's payment has more money than its references ask for, and a
// further one in its text that is mistyped.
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
	return rest.IsPositive() && slices.ContainsFunc(strings.Split(text, "rf")[1:], func(after string) bool {
		return len(after) >= minMistypedDigits && core.IsMadeOf(after[:minMistypedDigits], core.DecimalDigits)
	})
}

// requireOnlyCustomer refuses to give one customer all that is left of a payment while another whom it
// quotes has got nothing.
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

// divide books the shares that staff have given.
func divide(ctx *core.Context, customers Customers, p *store.BankPayment, c *fsmpb.BillingDecide) error {
	var parts []part
	var sum money.Amount
	for _, share := range c.GetShares() {
		if err := ctx.Unit(p.Currency).Check("amount", share.GetAmountMinor()); err != nil {
			return err
		}
		to, err := partFor(ctx, customers, p, share.GetPayer())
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

func bookShare(ctx *core.Context, customers Customers, p *store.BankPayment, to part) error {
	if len(p.Shares) >= maxShares {
		return core.Refuse(registry.CodeDataPolicy, "shares", string(to.payer),
			"a payment has at most %d shares; dismiss its rest, and book that by hand", maxShares)
	}
	from, err := payerNamed(ctx.Read(), customers, string(to.payer))
	if err != nil {
		return err
	}
	from.quoted.Name = to.name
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
