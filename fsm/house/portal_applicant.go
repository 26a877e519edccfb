package house

import (
	"slices"

	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/store"
)

// ApplicationsOf returns the confirmed applications with the address that wait for a payment or for staff.
func ApplicationsOf(tx *store.ReadTx, address registry.AddressKey) []*registry.PortalRequest {
	return slices.DeleteFunc(tx.PortalRequestsOf(address), func(r *registry.PortalRequest) bool {
		return r.Kind != registry.RequestApplication || r.State != registry.RequestWaiting || !IsOnPortal(tx, r.Name)
	})
}

// Applicant returns who logs in with an address that an application has: a contact with that address and
// without an id, since the real one is made with the name. It returns nil if no application waits.
func Applicant(tx *store.ReadTx, address registry.AddressKey) *registry.Contact {
	waiting := ApplicationsOf(tx, address)
	if len(waiting) == 0 || tx.FeatureLevel() < registry.LevelApplicantLogins {
		return nil
	}
	return &registry.Contact{Email: waiting[0].Address}
}

// CanWithdraw reports whether its applicant can withdraw a waiting application now.
func CanWithdraw(tx *store.ReadTx, application *registry.PortalRequest) bool {
	p, isBilled := tx.PaymentRequest(application.Payment)
	return tx.FeatureLevel() >= registry.LevelApplicantLogins && (!isBilled || CanCancel(tx, p))
}

// withdrawApplication ends an application for the session of its address, and cancels its order. The application
// is kept like one that has lapsed, since a payment for it may be on its way.
func withdrawApplication(ctx *core.Context, application *registry.PortalRequest, session registry.SessionKey) error {
	isOwn := IsPortalSession(ctx.Read(), session, ctx.Tx().LeaderNow()) && ctx.Tx().AddressKeyOf(application.Address) == session.Address()
	if !isOwn {
		return core.Refuse(registry.CodeAuthorization, "session", "", "the session is over, or is not that of this applicant")
	}
	if p, found := ctx.Tx().PaymentRequest(application.Payment); found {
		if _, err := cancelOrder(ctx, p); err != nil {
			return err
		}
	}
	next := *application
	next.State = registry.RequestLapsed
	next.Holder = nil
	next.EndsAt = ctx.Tx().LeaderNow().Add(registry.RequestMemory)
	ctx.Tx().PutPortalRequest(application, &next)
	return nil
}
