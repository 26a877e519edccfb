package house

import (
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// billingWaive lowers the prices of a request to what its customer has paid. The next tick sells the names, so
// the invoice and its tax are for the money that was received.
func billingWaive(ctx *core.Context, c *fsmpb.BillingWaive) (*fsmpb.Result, error) {
	reference := c.GetPaymentRequest()
	p, found := ctx.Tx().PaymentRequest(reference)
	if !found || p.CustomerNumber == 0 {
		return nil, core.Refuse(registry.CodeObjectDoesNotExist, "reference", reference,
			"there is no such payment request; see: cadastre billing requests")
	}
	s := spendingFor(ctx.Read(), p)
	standing := s.standing(ctx.Read(), p)
	switch {
	case standing.Due.IsZero():
		return nil, core.Refuse(registry.CodeStatusProhibits, "reference", reference,
			"the request asks for nothing; a name that is deleted has a new one, see: cadastre billing requests")
	case !standing.Due.Less(standing.Price):
		return nil, core.Refuse(registry.CodeStatusProhibits, "reference", reference,
			"nothing is paid towards it; book the payment first; a debt is cancelled by a credit note")
	case standing.Due != money.Of(c.GetAmountMinor()):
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

func checkBillingWaive(k *core.Checker, c *fsmpb.BillingWaive) {
	k.Require(registry.IsRequestReference(c.GetPaymentRequest()), "reference", c.GetPaymentRequest(),
		"want the reference of a payment request; see: cadastre billing requests")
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
