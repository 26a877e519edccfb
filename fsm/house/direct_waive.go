package house

import (
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// billingWaive lowers the prices of a request to what its customer has paid. The next tick sells the names, so
// the invoice and its tax are for the money that was received. If the amount is the request's restore fee, only
// that is waived.
func billingWaive(ctx *core.Context, c *fsmpb.BillingWaive) (*fsmpb.Result, error) {
	reference := c.GetPaymentRequest()
	p, found := ctx.Tx().PaymentRequest(reference)
	if !found || p.CustomerNumber == 0 {
		return nil, core.Refuse(registry.CodeObjectDoesNotExist, "reference", reference,
			"there is no such payment request; see: cadastre billing requests")
	}
	s := spendingFor(ctx.Read(), p)
	standing := s.standing(ctx.Read(), p)
	amount := money.Of(c.GetAmountMinor())
	var fee money.Amount
	for _, l := range s.of[reference] {
		fee = fee.Plus(money.Of(l.FeeMinor))
	}
	isShortfall := amount == standing.Due && standing.Due.Less(standing.Price)
	if fee.IsPositive() && !isShortfall && ctx.Has(registry.LevelFeeWaiver) {
		if amount != fee {
			return nil, errNotTheFee(p, standing, amount, fee)
		}
		waiveFees(s.of[reference])
		checkSoon(ctx, p)
		return core.OK(), nil
	}
	switch {
	case standing.Due.IsZero():
		return nil, core.Refuse(registry.CodeStatusProhibits, "reference", reference,
			"the request asks for nothing; a name that is deleted has a new one, see: cadastre billing requests")
	case !standing.Due.Less(standing.Price):
		return nil, core.Refuse(registry.CodeStatusProhibits, "reference", reference,
			"nothing is paid towards it; book the payment first; a debt is cancelled by a credit note")
	case standing.Due != amount:
		return nil, core.Refuse(registry.CodeConflict, "amount", registry.FormatAmount(c.GetAmountMinor(), p.Currency),
			"the request lacks %s; give that amount to waive it", standing.Due.FormatWithCurrency(p.Currency))
	}
	for _, l := range s.of[reference] {
		missing := l.price().Minus(l.share)
		l.WaivedMinor = money.Of(l.WaivedMinor).Plus(missing).Minor()
		l.FeeMinor = money.Of(l.FeeMinor).Minus(missing).AtLeastZero().Minor()
		l.GrossMinor = l.share.Minor()
		l.Want = registry.WantPaid
	}
	checkSoon(ctx, p)
	return core.OK(), nil
}

// waiveFees takes the fees off the restores among the lines, which staff thereby ask for. Their years stay due.
func waiveFees(lines []*line) {
	for _, l := range lines {
		fee := money.Of(l.FeeMinor)
		if fee.IsPositive() {
			l.WaivedMinor = money.Of(l.WaivedMinor).Plus(fee).Minor()
			l.GrossMinor = l.price().Minus(fee).Minor()
			l.FeeMinor = 0
			noteChosen(l.PaymentItem)
			l.Want = max(l.Want, registry.WantOrdered)
		}
	}
}

// errNotTheFee names the amounts that can be waived of a request with a restore fee.
func errNotTheFee(p *registry.PaymentRequest, standing Standing, amount, fee money.Amount) error {
	if standing.Due.IsPositive() && standing.Due.Less(standing.Price) {
		return core.Refuse(registry.CodeConflict, "amount", amount.Format(p.Currency),
			"the request lacks %s; give that amount to waive it, or %s to waive only the restore fee",
			standing.Due.FormatWithCurrency(p.Currency), fee.FormatWithCurrency(p.Currency))
	}
	return core.Refuse(registry.CodeStatusProhibits, "amount", amount.Format(p.Currency),
		"the request is not paid in part, so only its restore fee of %s can be waived; give that amount",
		fee.FormatWithCurrency(p.Currency))
}

func checkBillingWaive(k *core.Checker, c *fsmpb.BillingWaive) {
	checkReference(k, c.GetPaymentRequest())
	k.Require(money.Of(c.GetAmountMinor()).IsPositive(), "amount", "", "give the amount that is missing")
	k.Require(k.Reason != "", "reason", "", "say why the customer need not pay the rest")
}

// groupsOfWaiver requires a second person for a waiver whose amount reaches the threshold for money.
func groupsOfWaiver(command core.Command, rules *registry.ApprovalRules) []registry.ApprovalGroup {
	amount := money.Of(command.GetBillingWaive().GetAmountMinor())
	return core.GroupsIf(core.ReachesThreshold(rules, amount), registry.ApproveMoney)
}

// versionOfWaiver returns a constant, since the amount is compared again when the waiver takes effect.
func versionOfWaiver(*store.ReadTx, core.Command) string { return "shortfall" }
