package admin

import (
	"context"

	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/store"
)

// DataRequests lists the open requests for withheld data, oldest first. If req.All is set, the
// answered requests follow.
func (s *Service) DataRequests(ctx context.Context, req *clusterpb.DataRequestsRequest) (*clusterpb.DataRequestsResponse, error) {
	out := &clusterpb.DataRequestsResponse{}
	err := s.ReadNewest(ctx, func(tx *store.ReadTx) error {
		v := s.visibleTo(ctx, tx)
		add := func(isAnswered bool) {
			for r := range v.DataRequests(isAnswered) {
				out.Requests = append(out.Requests, &clusterpb.DataRequest{
					Id: r.ID, State: r.State(tx.Now()), Requester: v.Read(r.Requester), Subject: r.Subject, Purpose: v.Read(r.Purpose),
					ReceivedAtMs: cluster.UnixMilli(r.ReceivedAt), DueAtMs: cluster.UnixMilli(r.DueAt()),
					AnsweredAtMs: cluster.UnixMilli(r.AnsweredAt), AnsweredBy: r.AnsweredBy, Reason: v.Read(r.Reason),
				})
			}
		}
		add(false)
		if req.GetAll() {
			add(true)
		}
		return ctx.Err()
	})
	return out, err
}
