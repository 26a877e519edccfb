package admin

import (
	"context"

	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/registry"
	"cadastre/store"
)

// maxAbusePage keeps an answer below the size of a message when every report has the longest texts.
const maxAbusePage = 40

// AbuseReports returns one report, or a page of the open or of the decided ones, oldest first.
func (s *Service) AbuseReports(ctx context.Context, req *clusterpb.AbuseReportsRequest) (*clusterpb.AbuseReportsResponse, error) {
	out := &clusterpb.AbuseReportsResponse{}
	err := s.ReadNewest(ctx, func(tx *store.ReadTx) error {
		texts := s.texts(ctx, tx)
		add := func(r *registry.AbuseReport) bool {
			if out.More = len(out.GetReports()) == maxAbusePage; out.GetMore() {
				return false
			}
			name := string(r.Name)
			out.Reports = append(out.Reports, &clusterpb.AbuseReport{
				Id: r.ID, Cursor: r.Cursor(), State: r.State(), Name: name, Registrar: string(r.Registrar), Category: r.Category,
				Details: texts.Show(tx, registry.KindDomain, name, r.Details), Reporter: r.Reporter, ReceivedAtMs: cluster.UnixMilli(r.ReceivedAt), RecordedBy: r.RecordedBy,
				DecidedAtMs: cluster.UnixMilli(r.DecidedAt), DecidedBy: r.DecidedBy, Reason: texts.Show(tx, registry.KindDomain, name, r.Reason), CaseId: r.CaseID,
			})
			return true
		}
		if req.GetId() == "" {
			tx.EachAbuseReport(req.GetDecided(), req.GetAfter(), add)
			return nil
		}
		r, found := tx.AbuseReport(req.GetId())
		if !found {
			return cluster.Refuse(registry.CodeObjectDoesNotExist, "id", req.GetId(), "there is no such report; see: cadastre abuse list")
		}
		add(r)
		return nil
	})
	return out, err
}
