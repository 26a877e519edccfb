package admin

import (
	"context"

	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm"
	"cadastre/query/history"
	"cadastre/registry"
	"cadastre/store"
)

// PortalRequests lists the requests that wait for staff, oldest first, and if asked the others after them.
func (s *Service) PortalRequests(ctx context.Context, req *clusterpb.PortalRequestsRequest) (*clusterpb.PortalRequestsResponse, error) {
	states, out := []registry.RequestState{registry.RequestWaiting}, &clusterpb.PortalRequestsResponse{}
	if req.GetAll() {
		states = registry.RequestStates()
	}
	err := s.ReadNewest(ctx, func(tx *store.ReadTx) error {
		for _, state := range states {
			tx.EachPortalRequest(state, func(r *registry.PortalRequest) bool {
				out.Requests = append(out.Requests, portalRequest(tx, r))
				return ctx.Err() == nil
			})
		}
		return ctx.Err()
	})
	return out, err
}

func portalRequest(tx *store.ReadTx, r *registry.PortalRequest) *clusterpb.PortalRequest {
	return &clusterpb.PortalRequest{
		Id: r.ID, Kind: string(r.Kind), State: string(r.State), Name: string(r.Name), Contact: string(r.Contact), Years: r.Years, PriceMinor: r.PriceMinor, Currency: r.Currency,
		CreatedAtMs: cluster.UnixMilli(r.CreatedAt), EndsAtMs: cluster.UnixMilli(r.EndsAt), DecidedBy: r.DecidedBy,
		IsTaken: r.Kind == registry.RequestApplication && r.IsOpen() && tx.HasDomain(r.Name),
	}
}

// PortalRequestShow returns a request with its personal data, once the look is on record.
func (s *Service) PortalRequestShow(ctx context.Context, req *clusterpb.PortalRequestShowRequest) (out *clusterpb.PortalRequest, err error) {
	err = s.ReadNewest(ctx, func(tx *store.ReadTx) error {
		r, found := tx.PortalRequest(req.GetId())
		if !found {
			return cluster.Refuse(registry.CodeObjectDoesNotExist, "id", req.GetId(), "there is no such request; see: cadastre portal list --all")
		}
		reader, kind, key := s.reader(ctx, tx), registry.KindDomain, string(r.Name)
		if reader.Purpose = history.PurposeOfRequest(r.ID); r.Kind == registry.RequestErasure {
			kind, key = registry.KindContact, string(r.Contact)
		}
		if err := reader.Record(ctx, kind, key, registry.ViaStatus); err != nil {
			return err
		}
		out = portalRequest(tx, r)
		if out.Address, out.Reason = r.Address, r.Reason; r.Holder != nil {
			out.Holder = fsm.HolderToProto(r.Holder)
		}
		return nil
	})
	return out, err
}
