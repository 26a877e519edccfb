package house

import (
	"slices"
	"time"

	"cadastre/fsm/billing"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// An order is a request that the customer or staff have asked for. A customer has one open order for a name, so a
// further one reuses or replaces it. The standing request is no order: it is neither replaced nor cancelled, since
// the name's deadline rests on it.

func isOrder(p *registry.PaymentRequest) bool { return !p.EndsAt.IsZero() || p.Application != "" }

func isReplaced(item registry.PaymentItem) bool { return item.Withdrawal == registry.ItemReplaced }

// OrdersBeside returns the open orders for any of the names that a standing request still asks for. It is no part of Apply.
func OrdersBeside(tx *store.ReadTx, p *registry.PaymentRequest, asked []registry.PaymentItem) (orders []*registry.PaymentRequest) {
	if isOrder(p) {
		return nil
	}
	for _, item := range asked {
		isFurtherOrder := func(other *registry.PaymentRequest) bool {
			isKnown := slices.ContainsFunc(orders, hasReference(other.Reference))
			return isOrder(other) && !isKnown && isForSale(tx, other, itemFor(other, item.Name))
		}
		orders = append(orders, tx.PaymentRequestsIf(store.RequestsFor(item.ROID), 1, isFurtherOrder)...)
	}
	return orders
}

// findLaterOrder returns the one open order of the same contact that asks for exactly the amount, if old is a replaced order
// for another amount. Otherwise it returns nil.
//
// For example, a customer orders three years for a name, and then two. A payment for two years buys them, also with
// the first reference.
func findLaterOrder(tx *store.ReadTx, old *registry.PaymentRequest, amount money.Amount) *registry.PaymentRequest {
	isReplacedOrder := old.Customer != "" && !old.Has(registry.ItemOpen) && slices.ContainsFunc(old.Items, isReplaced)
	if tx.FeatureLevel() < registry.LevelPaysLaterOrder || !isReplacedOrder || money.Of(old.SumMinor(registry.ItemVoid)) == amount {
		return nil
	}
	isPaid := func(later *registry.PaymentRequest) bool {
		isLater := isOrder(later) && later.Customer == old.Customer && !later.EndsAt.Before(old.EndsAt)
		return isLater && shareAccount(later, old) && money.Of(later.AskedMinor) == amount
	}
	if later := tx.PaymentRequestsIf(store.OpenRequestsOfCustomer(old.CustomerNumber), 2, isPaid); len(later) == 1 {
		return later[0]
	}
	return nil
}

// canWithdraw reports whether an item is open, is not paid, and does not wait for books that may have its payment.
func canWithdraw(item registry.PaymentItem) bool {
	return item.State == registry.ItemOpen && item.Want != registry.WantPaid && !isHeld(item)
}

// orderFor returns the request for what d's registrant orders. It is an open request that has just these items, if
// there is one. The caller writes the request.
func orderFor(ctx *core.Context, d *registry.Domain, items []registry.PaymentItem) (p *registry.PaymentRequest, isNew bool) {
	if ctx.Has(registry.LevelOneOrder) && d.ROID != "" {
		for _, open := range RequestsOfName(ctx.Read(), d) {
			if offersJust(ctx.Read(), open, items) {
				return open, false
			}
		}
	}
	return requestFor(ctx, d, items)
}

// offersJust reports whether a request sells the items and nothing else. Ordering again gives an order more time,
// so an order must have today's prices, apart from what staff have waived. A standing request may have lower ones.
func offersJust(tx *store.ReadTx, p *registry.PaymentRequest, items []registry.PaymentItem) bool {
	offered := slices.DeleteFunc(slices.Clone(p.Items), func(item registry.PaymentItem) bool { return !isForSale(tx, p, &item) })
	isOrdered := func(old registry.PaymentItem) bool {
		price := money.Of(old.GrossMinor).Plus(money.Of(old.WaivedMinor))
		return slices.ContainsFunc(items, func(item registry.PaymentItem) bool {
			today := money.Of(item.GrossMinor)
			isPriceValid := price == today || (price.Less(today) && !isOrder(p))
			return item.Name == old.Name && item.Years == old.Years && isPriceValid
		})
	}
	return len(offered) == len(items) && !slices.ContainsFunc(offered, func(old registry.PaymentItem) bool { return !isOrdered(old) })
}

// isWithdrawn reports whether all items of a request are replaced or cancelled.
func isWithdrawn(p *registry.PaymentRequest) bool {
	return !slices.ContainsFunc(p.Items, func(item registry.PaymentItem) bool {
		return item.State != registry.ItemVoid || item.Withdrawal == ""
	})
}

// replaceOrders takes the open names of a request out of its customer's other orders. A part payment for such a name
// is then kept for the request. The caller writes the request.
func replaceOrders(ctx *core.Context, p *registry.PaymentRequest) {
	if !ctx.Has(registry.LevelOneOrder) {
		return
	}
	isOtherOrder := func(other *registry.PaymentRequest) bool {
		return other.Reference != p.Reference && isOrder(other) && shareAccount(other, p)
	}
	for n := range p.Items {
		item := &p.Items[n]
		if item.State != registry.ItemOpen {
			continue
		}
		list := store.RequestsFor(item.ROID)
		if item.Operation == registry.OperationCreate {
			list = store.RequestsForNew(item.Name)
		}
		for _, other := range ctx.Tx().PaymentRequestsIf(list, maxPastRequests, isOtherOrder) {
			if old := itemFor(other, item.Name); old.Operation == item.Operation && canWithdraw(*old) {
				item.Want = max(item.Want, old.Want)
				withdraw(old, registry.ItemReplaced)
				rememberRequest(ctx, other)
				checkSoon(ctx, other)
			}
		}
	}
}

func withdraw(item *registry.PaymentItem, why registry.Withdrawal) {
	item.State = registry.ItemVoid
	item.Withdrawal = why
}

// withdrawReplacedRestores cancels the replaced orders to restore a name that is back, so that their references
// cannot undo a later deletion.
func withdrawReplacedRestores(ctx *core.Context, d *registry.Domain) {
	for _, p := range ctx.Tx().PaymentRequests(store.PastRequestsFor(d.ROID), maxPastRequests) {
		item := itemFor(p, d.Name)
		if item.Operation == registry.OperationRestore && item.State == registry.ItemVoid && isReplaced(*item) {
			item.Withdrawal = registry.ItemCancelled
			ctx.Tx().PutPaymentRequest(p)
		}
	}
}

// repeatedApplication returns the unpaid application of the same applicant for the same name, or nil.
func repeatedApplication(ctx *core.Context, application *registry.PortalRequest) *registry.PortalRequest {
	if !ctx.Has(registry.LevelOneOrder) || application.Payment == "" {
		return nil
	}
	for _, earlier := range ctx.Tx().PortalRequestsOf(ctx.Tx().AddressKeyOf(application.Address)) {
		p, found := ctx.Tx().PaymentRequest(earlier.Payment)
		isUnpaid := found && earlier.WaitsForPayment() && canWithdraw(p.Items[0])
		if isUnpaid && earlier.Name == application.Name && shareName([]registry.PostalInfo{earlier.Holder.Postal}, application.Holder.Postal) {
			return earlier
		}
	}
	return nil
}

// followOrder has an application ask for the years and the price of one of its requests, which was replaced and is
// now paid. It does nothing for any other request.
func followOrder(ctx *core.Context, p *registry.PaymentRequest) {
	application, found := ctx.Tx().PortalRequest(p.Application)
	if !found || p.Items[0].State != registry.ItemOpen {
		return
	}
	if later, found := ctx.Tx().PaymentRequest(application.Payment); found && later.Reference != p.Reference {
		withdraw(&later.Items[0], registry.ItemReplaced)
		checkSoon(ctx, later)
	}
	next := *application
	next.Payment = p.Reference
	next.Years = p.Items[0].Years
	next.PriceMinor = p.Items[0].GrossMinor
	ctx.Tx().PutPortalRequest(application, &next)
}

// CanCancel reports whether staff or the customer can cancel a request now.
func CanCancel(tx *store.ReadTx, p *registry.PaymentRequest) bool {
	return tx.FeatureLevel() >= registry.LevelOneOrder && requireUnpaidOrder(tx, p) == nil
}

func requireUnpaidOrder(tx *store.ReadTx, p *registry.PaymentRequest) error {
	refuse := func(why string) error {
		return core.Refuse(registry.CodeStatusProhibits, "reference", p.Reference, "%s", why)
	}
	if !isOrder(p) {
		return refuse("the registry has made this request because its names are due, so it cannot be cancelled; " +
			"a customer who does not want them need not pay it")
	}
	standing := StandingOf(tx, p)
	hasWaitingPayment := func(item registry.PaymentItem) bool {
		return len(billing.WaitingFor(tx, p.CustomerNumber, item.Name)) > 0
	}
	switch {
	case len(standing.Items) == 0:
		return refuse("the order has nothing left to cancel")
	case standing.IsCovered() || slices.ContainsFunc(standing.Items, func(item registry.PaymentItem) bool { return !canWithdraw(item) }):
		return refuse("the order is paid, or waits for books that may have its payment")
	case slices.ContainsFunc(standing.Items, hasWaitingPayment):
		return refuse("a payment that may be for the order waits for staff, who have to decide on it first")
	default:
		return nil
	}
}

func billingCancel(ctx *core.Context, c *fsmpb.BillingCancel) (*fsmpb.Result, error) {
	p, found := ctx.Tx().PaymentRequest(c.GetPaymentRequest())
	if !found {
		return nil, core.Refuse(registry.CodeObjectDoesNotExist, "reference", c.GetPaymentRequest(),
			"there is no such payment request; see: cadastre billing requests")
	}
	return cancelOrder(ctx, p)
}

func portalCancel(ctx *core.Context, c *fsmpb.PortalCancel) (*fsmpb.Result, error) {
	errNotOwn := core.Refuse(registry.CodeAuthorization, "reference", c.GetPaymentRequest(), "only its customer can cancel an order here")
	p, found := ctx.Tx().PaymentRequest(c.GetPaymentRequest())
	if !found {
		return nil, errNotOwn
	}
	contact, err := contactOfSession(ctx, c.GetSession(), p.Contact)
	if err != nil {
		return nil, err
	}
	if contact.ROID != p.Customer || !core.ActsFor(contact, p.Registrar) || !IsOfItsContact(ctx.Read(), p) {
		return nil, errNotOwn
	}
	return cancelOrder(ctx, p)
}

// cancelOrder voids the open items of an order. What was paid towards them stays the customer's credit.
func cancelOrder(ctx *core.Context, p *registry.PaymentRequest) (*fsmpb.Result, error) {
	if err := requireUnpaidOrder(ctx.Read(), p); err != nil {
		return nil, err
	}
	for n := range p.Items {
		if item := &p.Items[n]; item.State == registry.ItemOpen {
			withdraw(item, registry.ItemCancelled)
		}
	}
	rememberRequest(ctx, p)
	checkSoon(ctx, p)
	return core.OK(), nil
}

func checkBillingCancel(k *core.Checker, c *fsmpb.BillingCancel) {
	checkReference(k, c.GetPaymentRequest())
}

func checkPortalCancel(k *core.Checker, c *fsmpb.PortalCancel) {
	checkReference(k, c.GetPaymentRequest())
	checkSessionKey(k, c.GetSession())
}

func checkReference(k *core.Checker, reference string) {
	k.Require(registry.IsRequestReference(reference), "reference", reference,
		"want the reference of a payment request; see: cadastre billing requests")
}

// resendTime is how long an equal application counts as the same form, sent again. After that the applicant is more
// likely to miss the mail, and gets another link.
const resendTime = 5 * time.Minute

// isSentAgain reports whether a new application equals one that has just been made, and is not confirmed yet.
func isSentAgain(ctx *core.Context, application *registry.PortalRequest) bool {
	if application.Kind != registry.RequestApplication || !ctx.Has(registry.LevelOneOrder) {
		return false
	}
	h := application.Holder
	return slices.ContainsFunc(ctx.Tx().PortalRequestsOf(ctx.Tx().AddressKeyOf(application.Address)), func(old *registry.PortalRequest) bool {
		isRecent := old.State == registry.RequestUnconfirmed && application.CreatedAt.Sub(old.CreatedAt) < resendTime
		if !isRecent || old.Kind != application.Kind || old.Name != application.Name || old.Years != application.Years {
			return false
		}
		return samePostal(&old.Holder.Postal, &h.Postal) && old.Holder.Voice == h.Voice && old.Holder.Kind == h.Kind && old.Holder.Identity == h.Identity
	})
}
