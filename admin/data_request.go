package admin

import (
	"context"

	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/registry"
	"cadastre/store"
)

// DataRequests lists the open requests for withheld data, oldest first, and if asked the answered
// ones after them.
func (s *Service) DataRequests(ctx context.Context, req *clusterpb.DataRequestsRequest) (*clusterpb.DataRequestsResponse, error) {
	out := &clusterpb.DataRequestsResponse{}
	err := s.ReadNewest(ctx, func(tx *store.ReadTx) error {
		texts := s.texts(ctx, tx)
		add := func(r *registry.DataRequest) bool {
			out.Requests = append(out.Requests, &clusterpb.DataRequest{
				Id: r.ID, State: r.State(tx.Now()), Requester: r.Requester, Subject: r.Subject, Purpose: texts.Show(tx, 0, r.Subject, r.Purpose), ReceivedAtMs: cluster.UnixMilli(r.ReceivedAt),
				DueAtMs: cluster.UnixMilli(r.DueAt()), AnsweredAtMs: cluster.UnixMilli(r.AnsweredAt), AnsweredBy: r.AnsweredBy, Reason: texts.Show(tx, 0, r.Subject, r.Reason),
			})
			return ctx.Err() == nil
		}
		tx.EachDataRequest(false, add)
		if req.GetAll() {
			tx.EachDataRequest(true, add)
		}
		return ctx.Err()
	})
	return out, err
}
