package house

import (
	"slices"
	"strings"

	"cadastre/fsm/core"
	"cadastre/fsm/privacy"
	"cadastre/registry"
	"cadastre/registry/idn/unicode15"
	"cadastre/store"
)

// AddressesOf returns the addresses at which a contact gets or got mail.
func AddressesOf(tx *store.ReadTx, roid registry.ROID) (addresses []registry.AddressKey) {
	tx.History(roid, func(v *store.Version) bool {
		if !v.Deleted && !slices.Contains(addresses, tx.AddressKey(v.Contact())) {
			addresses = append(addresses, tx.AddressKey(v.Contact()))
		}
		return true
	})
	return addresses
}

// RequestsOf returns the requests at one of a contact's addresses that are that contact's. Others may use the
// same address, and an application has no contact until it is approved.
func RequestsOf(tx *store.ReadTx, id registry.ContactID, roid registry.ROID, address registry.AddressKey) []*registry.PortalRequest {
	return slices.DeleteFunc(tx.PortalRequestsOf(address), func(r *registry.PortalRequest) bool {
		isOffer := r.Kind == registry.RequestHandover && r.State != registry.RequestApproved // its address is the other person's
		return r.Contact.Key() != id.Key() || r.ContactROID != "" && r.ContactROID != roid || isOffer
	})
}

func requestsToErase(ctx *core.Context, id registry.ContactID, roid registry.ROID, address registry.AddressKey) []*registry.PortalRequest {
	if !ctx.Has(registry.LevelConfirmedErasure) {
		return ctx.Tx().PortalRequestsOf(address)
	}
	return RequestsOf(ctx.Read(), id, roid, address)
}

// EraseOrigin implements privacy.SiteRequests.
func (Customers) EraseOrigin(ctx *core.Context, planned *privacy.PlannedErasure, erase func(*registry.PortalRequest)) {
	id, hasPrefix := strings.CutPrefix(planned.ID.Key(), siteContactPrefix)
	if id = unicode15.Upper(id); !hasPrefix || !registry.IsRequestID(id) || planned.Extent != privacy.ErasesAll || !ctx.Has(registry.LevelListedErasures) {
		return
	}
	house, hasHouse := ctx.Tx().HouseRegistrar()
	first := ctx.Tx().FirstVersionOf(planned.ROID)
	if _, exists := ctx.Tx().PortalRequest(id); !exists && hasHouse && first != nil && first.Contact().Sponsor == house.ID {
		erase(&registry.PortalRequest{ID: id, CreatedAt: ctx.Tx().LeaderNow()})
	}
}

// EraseOfContact deletes its requests with an address that an erasure of the contact removes. If
// the contact keeps its address, its request for erasure is answered instead. All else that waits
// for staff stays: an application may have been paid for, and other requests must still be answered.
func (Customers) EraseOfContact(ctx *core.Context, roid registry.ROID, erase func(*registry.PortalRequest)) {
	last := ctx.Tx().LastVersionOf(roid)
	if last == nil || !ctx.Has(registry.LevelPortal) {
		return
	}
	id := registry.ContactID(last.Key)
	present, stays := ctx.Tx().Contact(id)
	for _, address := range AddressesOf(ctx.Read(), roid) {
		isKept := stays && present.ROID == roid && ctx.Tx().AddressKey(present) == address
		for _, request := range requestsToErase(ctx, id, roid, address) {
			asksForErasure := request.AsksToErase(id, roid)
			switch {
			case request.WaitsForStaff() && !asksForErasure, isUnderReview(ctx, request):
			case !isKept:
				erase(request)
			case asksForErasure:
				endPortalRequest(ctx, request, registry.RequestApproved, request.Contact)
			}
		}
	}
}

// EraseOfVersions is EraseOfContact for a contact that has been other people's too. Their
// requests stay, and so does all that waits for staff, since it may be theirs, except the request for this erasure.
func (Customers) EraseOfVersions(ctx *core.Context, e *registry.Erasure, erase func(*registry.PortalRequest)) {
	var erased, kept []registry.AddressKey
	versions, _ := privacy.LatestVersions(ctx.Read(), e.ROID) // the plan covers no others
	for _, v := range versions {
		if address := ctx.Tx().AddressKey(v.Contact); ctx.Tx().AddressKey(v.Contact.Without(e.FieldsAt(v.Place)...)) == address {
			kept = append(kept, address)
		} else if !slices.Contains(erased, address) {
			erased = append(erased, address)
		}
	}
	for _, address := range erased {
		for _, request := range requestsToErase(ctx, versions[0].Contact.ID, e.ROID, address) {
			asksForErasure := request.Kind == registry.RequestErasure && request.Contact.Key() == versions[0].Contact.ID.Key()
			if (!request.WaitsForStaff() || asksForErasure) && !isUnderReview(ctx, request) && !slices.Contains(kept, address) {
				erase(request)
			}
		}
	}
}
