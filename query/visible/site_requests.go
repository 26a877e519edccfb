package visible

import (
	"iter"

	"cadastre/query/history"
	"cadastre/registry"
)

// SiteRequest is an application or another request from the site for registrants. Only staff of all
// TLDs see any. It has no personal data unless OpenSiteRequest has returned it.
type SiteRequest struct {
	registry.PortalRequest
	// IsTaken is set if the request is an open application for a name that has been registered
	// meanwhile.
	IsTaken bool
}

// siteRequestOf copies the fields that are not personal, so that a new field is withheld by default.
func (v *View) siteRequestOf(r *registry.PortalRequest) *SiteRequest {
	return &SiteRequest{
		PortalRequest: registry.PortalRequest{
			ID: r.ID, Kind: r.Kind, State: r.State, Name: r.Name, Language: r.Language, Contact: r.Contact, ContactROID: r.ContactROID,
			Years: r.Years, PriceMinor: r.PriceMinor, Currency: r.Currency, CreatedAt: r.CreatedAt, EndsAt: r.EndsAt, DecidedBy: r.DecidedBy, Payment: r.Payment,
		},
		IsTaken: r.Kind == registry.RequestApplication && r.IsOpen() && v.tx.HasDomain(r.Name),
	}
}

// SiteRequest returns the request with the id.
func (v *View) SiteRequest(id string) (*SiteRequest, bool) {
	stored, found := v.tx.PortalRequest(id)
	if !found || !v.seesAllTLDs() {
		return nil, false
	}
	return v.siteRequestOf(stored), true
}

// SiteRequests yields the requests of each state in turn, the oldest first. It stops early if the
// viewer's context is done.
func (v *View) SiteRequests(states ...registry.RequestState) iter.Seq[*SiteRequest] {
	return func(yield func(*SiteRequest) bool) {
		goesOn := v.seesAllTLDs()
		for i := 0; i < len(states) && goesOn; i++ {
			v.tx.EachPortalRequest(states[i], func(r *registry.PortalRequest) bool {
				goesOn = yield(v.siteRequestOf(r)) && v.viewer.ctx.Err() == nil
				return goesOn
			})
		}
	}
}

// CountWaitingSiteRequests returns the number of requests that wait for staff, up to limit.
func (v *View) CountWaitingSiteRequests(limit int) (count int) {
	if !v.seesAllTLDs() {
		return 0
	}
	for _, state := range registry.RequestStatesForStaff() {
		v.tx.EachPortalRequest(state, func(r *registry.PortalRequest) bool {
			if !r.WaitsForPayment() {
				count++
			}
			return count < limit
		})
	}
	return min(count, limit)
}

// OpenSiteRequest records in the disclosure log that the viewer reads a request, and then returns
// the request with its personal data.
func (v *View) OpenSiteRequest(id string) (*SiteRequest, error) {
	stored, found := v.tx.PortalRequest(id)
	if !found || !v.seesAllTLDs() {
		return nil, errNotFound("id", id, "there is no such request; see: cadastre portal list --all")
	}
	reader := v.Reader()
	kind := registry.KindDomain
	key := string(stored.Name)
	reader.Purpose = history.PurposeOfRequest(stored.ID)
	if stored.Kind == registry.RequestErasure {
		kind = registry.KindContact
		key = history.KeyOfLook(v.tx, stored.Contact, stored.ContactROID)
	}
	if err := reader.Record(v.viewer.ctx, kind, key, registry.ViaStatus); err != nil {
		return nil, err
	}
	r := v.siteRequestOf(stored)
	r.PortalRequest = *stored
	return r, nil
}
