package admin

import (
	"context"

	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm/house"
	"cadastre/query/visible"
	"cadastre/registry"
)

// PortalRequests lists the requests that wait for staff, oldest first. If req.All is set, the other
// requests follow.
func (s *Service) PortalRequests(ctx context.Context, req *clusterpb.PortalRequestsRequest) (*clusterpb.PortalRequestsResponse, error) {
	states := registry.RequestStatesForStaff()
	out := &clusterpb.PortalRequestsResponse{}
	if req.GetAll() {
		states = registry.RequestStates()
	}
	err := s.readVisible(ctx, func(v *visible.View) error {
		for r := range v.SiteRequests(states...) {
			out.Requests = append(out.Requests, portalRequest(r))
		}
		return ctx.Err()
	})
	return out, err
}

func portalRequest(r *visible.SiteRequest) *clusterpb.PortalRequest {
	return &clusterpb.PortalRequest{
		Id: r.ID, Kind: string(r.Kind), State: string(r.State), Name: string(r.Name), Contact: string(r.Contact), ContactRoid: string(r.ContactROID),
		Years: r.Years, PriceMinor: r.PriceMinor, Currency: r.Currency,
		CreatedAtMs: cluster.UnixMilli(r.CreatedAt), EndsAtMs: cluster.UnixMilli(r.EndsAt), DecidedBy: r.DecidedBy,
		IsTaken: r.IsTaken,
	}
}

// PortalRequestShow returns a request with its personal data, after recording the access in the
// disclosure log.
func (s *Service) PortalRequestShow(ctx context.Context, req *clusterpb.PortalRequestShowRequest) (out *clusterpb.PortalRequest, err error) {
	err = s.readVisible(ctx, func(v *visible.View) error {
		r, err := v.OpenSiteRequest(req.GetId())
		if err != nil {
			return err
		}
		out = portalRequest(r)
		out.Address = r.Address
		out.Reason = r.Reason
		if r.Holder != nil {
			out.Holder = house.HolderToProto(r.Holder)
		}
		return nil
	})
	return out, err
}
