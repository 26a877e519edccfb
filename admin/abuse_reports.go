package admin

import (
	"context"

	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/query/visible"
	"cadastre/registry"
)

// maxAbusePage is the number of reports on a page. It keeps a response below the size limit of a
// message even when every report has texts of the maximum length.
const maxAbusePage = 40

// AbuseReports returns one report, or a page of the open or of the decided ones, oldest first.
func (s *Service) AbuseReports(ctx context.Context, req *clusterpb.AbuseReportsRequest) (*clusterpb.AbuseReportsResponse, error) {
	out := &clusterpb.AbuseReportsResponse{}
	err := s.readVisible(ctx, func(v *visible.View) error {
		if req.GetId() != "" {
			r, found := v.AbuseReport(req.GetId())
			if !found {
				return cluster.Refuse(registry.CodeObjectDoesNotExist, "id", req.GetId(), "there is no such report; see: cadastre abuse list")
			}
			out.Reports = append(out.Reports, abuseReportMessage(v, r))
			return nil
		}
		for r := range v.AbuseReports(req.GetDecided(), req.GetAfter()) {
			out.More = len(out.GetReports()) == maxAbusePage
			if out.GetMore() {
				break
			}
			out.Reports = append(out.Reports, abuseReportMessage(v, r))
		}
		return nil
	})
	return out, err
}

func abuseReportMessage(v *visible.View, r *visible.AbuseReport) *clusterpb.AbuseReport {
	return &clusterpb.AbuseReport{
		Id: r.ID, Cursor: r.Cursor(), State: r.State(), Name: string(r.Name), Registrar: string(r.Registrar), Category: r.Category,
		Details: v.Read(r.Details), Reporter: v.Read(r.Reporter), ReceivedAtMs: cluster.UnixMilli(r.ReceivedAt), RecordedBy: r.RecordedBy,
		DecidedAtMs: cluster.UnixMilli(r.DecidedAt), DecidedBy: r.DecidedBy, Reason: v.Read(r.Reason), CaseId: r.CaseID,
	}
}
