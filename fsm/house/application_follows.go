package house

import (
	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/store"
)

// onContactChanged carries a customer's new details to what waits for them. The applications come first, so that
// their requests are mailed to the new address.
func onContactChanged(ctx *core.Context, old, next *registry.Contact) {
	if !isQuietChange(ctx) {
		updateApplications(ctx, old, next)
	}
	tellAtNewAddress(ctx, old, next)
}

// FollowsContact reports whether a waiting application at a contact's mailbox takes over a change of that contact.
// It does if both are one customer's. A contact that others could have made with that address has no say.
func FollowsContact(tx *store.ReadTx, application *registry.PortalRequest, old, next *registry.Contact) bool {
	desk, found := tx.HouseRegistrar()
	if !found || tx.FeatureLevel() < registry.LevelRequestsFollowAddress || !core.ActsFor(old, desk.ID) || !core.ActsFor(next, desk.ID) {
		return false
	}
	holder := application.Holder
	if application.Kind != registry.RequestApplication || application.State != registry.RequestWaiting || holder == nil {
		return false
	}
	return shareName(old.Postal, holder.Postal) && shareName(next.Postal, holder.Postal) && !core.AreOtherPeople(old.Identity, holder.Identity)
}

// updateApplications gives a customer's waiting applications the new values of their contact where they have the old
// ones. Otherwise a lost mailbox would get the name, and a former postal address would come back with it.
func updateApplications(ctx *core.Context, old, next *registry.Contact) {
	if ctx.Tx().FeatureLevel() < registry.LevelRequestsFollowAddress {
		return
	}
	for _, application := range ctx.Tx().PortalRequestsOf(ctx.Tx().AddressKey(old)) {
		if !FollowsContact(ctx.Read(), application, old, next) {
			continue
		}
		changed := *application
		changed.Holder = new(*application.Holder)
		if len(next.Postal) == 1 && samePostal(&old.Postal[0], &changed.Holder.Postal) {
			changed.Holder.Postal = next.Postal[0]
		}
		if old.Voice == changed.Holder.Voice {
			changed.Holder.Voice = next.Voice
		}
		hasNewMailbox := next.MailAddress() != "" && next.MailAddress() != registry.ErasedEmail && ctx.Tx().AddressKey(next) != ctx.Tx().AddressKey(old)
		if hasNewMailbox {
			changed.Address = next.MailAddress()
		}
		ctx.Tx().PutPortalRequest(application, &changed)
		if p, isBilled := ctx.Tx().PaymentRequest(application.Payment); hasNewMailbox && isBilled && canWithdraw(p.Items[0]) {
			tellToPay(ctx, p, commandPlace(ctx))
		}
	}
}
