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

// RequestsOf returns a contact's own requests at one of its addresses. Other people may use the same address, and
// an application has no contact until it is approved.
func RequestsOf(
	tx *store.ReadTx, id registry.ContactID, roid registry.ROID, address registry.AddressKey,
) []*registry.PortalRequest {
	return slices.DeleteFunc(tx.PortalRequestsOf(address), func(r *registry.PortalRequest) bool {
		// The address of an offer is that of the person who is offered the name.
		isOffer := r.Kind == registry.RequestHandover && r.State != registry.RequestApproved
		hasOtherROID := r.ContactROID != "" && r.ContactROID != roid
		return r.Contact.Key() != id.Key() || hasOtherROID || isOffer
	})
}

// requestsToErase returns the requests at an address that the erasure of a contact covers. Below
// registry.LevelConfirmedErasure, these are all requests at the address.
func requestsToErase(
	ctx *core.Context, id registry.ContactID, roid registry.ROID, address registry.AddressKey,
) []*registry.PortalRequest {
	if !ctx.Has(registry.LevelConfirmedErasure) {
		return ctx.Tx().PortalRequestsOf(address)
	}
	return RequestsOf(ctx.Read(), id, roid, address)
}

// noteOrigin records that a request has led to a contact, so that the contact's erasure reaches the request in
// backups too.
func noteOrigin(ctx *core.Context, id registry.ContactID, request *registry.PortalRequest) {
	if contact, found := ctx.Tx().Contact(id); found && ctx.Has(registry.LevelContactOrigins) {
		ctx.Tx().NoteContactOrigin(contact.ROID, request.ID)
	}
}

// eraseForgotten calls erase with a stand-in for a request that the site has forgotten.
func eraseForgotten(ctx *core.Context, id string, erase func(*registry.PortalRequest)) {
	if _, exists := ctx.Tx().PortalRequest(id); !exists {
		erase(&registry.PortalRequest{ID: id, CreatedAt: ctx.Tx().LeaderNow()})
	}
}

// EraseOriginsOf implements privacy.SiteRequests, for the requests that noteOrigin has recorded.
func (Customers) EraseOriginsOf(ctx *core.Context, e *registry.Erasure, erase func(*registry.PortalRequest)) {
	for _, origin := range ctx.Tx().ContactOrigins(e.ROID) {
		if len(e.FieldsAt(origin.Place)) > 0 {
			eraseForgotten(ctx, origin.Request, erase)
		}
	}
}

// EraseOrigin implements privacy.SiteRequests, for a contact that the site has made below
// registry.LevelContactOrigins, or that a deposit has brought.
func (Customers) EraseOrigin(ctx *core.Context, planned *privacy.PlannedErasure, erase func(*registry.PortalRequest)) {
	id, hasPrefix := strings.CutPrefix(planned.ID.Key(), siteContactPrefix)
	if ctx.Has(registry.LevelContactOrigins) {
		id, _, _ = strings.Cut(id, "-") // holderContact adds a number to an id that is taken
	}
	id = unicode15.Upper(id)
	isFromSite := hasPrefix && registry.IsRequestID(id)
	isRecorded := slices.ContainsFunc(ctx.Tx().ContactOrigins(planned.ROID), func(o store.ContactOrigin) bool { return o.Request == id })
	if !isFromSite || isRecorded || !ctx.Has(registry.LevelListedErasures) {
		return
	}
	house, hasHouse := ctx.Tx().HouseRegistrar()
	first := ctx.Tx().FirstVersionOf(planned.ROID)
	if hasHouse && first != nil && first.Contact().Sponsor == house.ID {
		eraseForgotten(ctx, id, erase)
	}
}

// EraseOfContact erases a contact's requests at the addresses that the erasure of the contact removes. If the contact
// keeps its address, its request for erasure is answered instead. All other requests that wait for staff stay: an
// application may have been paid for, and other requests must still be answered.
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
			needsAnswer := request.WaitsForStaff() && !asksForErasure
			if needsAnswer || isUnderReview(ctx, request) {
				continue
			}
			switch {
			case !isKept:
				erase(request)
			case asksForErasure:
				endPortalRequest(ctx, request, registry.RequestApproved, request.Contact)
			}
		}
	}
}

// EraseOfVersions is EraseOfContact for a contact that other people have had too. The requests of these people stay.
// So do all requests that wait for staff, since they may be the other people's, except the request for this erasure.
func (Customers) EraseOfVersions(ctx *core.Context, e *registry.Erasure, erase func(*registry.PortalRequest)) {
	var erased, kept []registry.AddressKey
	versions, _ := privacy.LatestVersions(ctx.Read(), e.ROID) // the plan covers no older versions
	for _, v := range versions {
		address := ctx.Tx().AddressKey(v.Contact)
		afterErasure := v.Contact.Without(e.FieldsAt(v.Place)...)
		if ctx.Tx().AddressKey(afterErasure) == address {
			kept = append(kept, address)
		} else if !slices.Contains(erased, address) {
			erased = append(erased, address)
		}
	}
	for _, address := range erased {
		id := versions[0].Contact.ID
		for _, request := range requestsToErase(ctx, id, e.ROID, address) {
			asksForErasure := request.Kind == registry.RequestErasure && request.Contact.Key() == id.Key()
			needsAnswer := request.WaitsForStaff() && !asksForErasure
			if !needsAnswer && !isUnderReview(ctx, request) && !slices.Contains(kept, address) {
				erase(request)
			}
		}
	}
}
