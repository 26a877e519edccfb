package admin

import (
	"cmp"
	"context"
	"slices"

	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/store"
)

// MaintenanceList returns the maintenances that are kept, by start.
func (s *Service) MaintenanceList(ctx context.Context, _ *clusterpb.MaintenanceListRequest) (*clusterpb.MaintenanceListResponse, error) {
	out := &clusterpb.MaintenanceListResponse{}
	err := s.ReadNewest(ctx, func(tx *store.ReadTx) error {
		all := tx.Maintenances()
		slices.SortFunc(all, func(a, b *registry.Maintenance) int {
			return cmp.Or(a.StartsAt.Compare(b.StartsAt), cmp.Compare(a.ID, b.ID))
		})
		for _, m := range all {
			out.Maintenances = append(out.Maintenances, maintenanceMessage(m))
		}
		return nil
	})
	return out, err
}

// MaintenanceShow returns one maintenance as it is, or was last, with its history. The bound on
// revisions bounds the answer.
func (s *Service) MaintenanceShow(ctx context.Context, req *clusterpb.MaintenanceShowRequest) (*clusterpb.MaintenanceShowResponse, error) {
	out := &clusterpb.MaintenanceShowResponse{}
	err := s.ReadNewest(ctx, func(tx *store.ReadTx) error {
		view := s.visibleTo(ctx, tx)
		tx.History(registry.ROID(req.GetId()), func(v *store.Version) bool {
			if v.Kind != registry.KindMaintenance {
				return false
			}
			out.Maintenance = maintenanceMessage(v.Maintenance())
			out.Versions = append(out.Versions, &clusterpb.MaintenanceVersion{
				AtMs: cluster.UnixMilli(v.At), Verb: core.CauseVerb(&v.Cause), Actor: v.Actor, Reason: view.Read(view.ReasonOf(v)),
				Maintenance: out.GetMaintenance(),
			})
			return true
		})
		if out.GetMaintenance() == nil {
			return cluster.Refuse(registry.CodeObjectDoesNotExist, "id", req.GetId(), "there never was such a maintenance")
		}
		return nil
	})
	return out, err
}

func maintenanceMessage(m *registry.Maintenance) *clusterpb.MaintenanceRecord {
	return &clusterpb.MaintenanceRecord{
		Id: m.ID, Item: core.MaintenanceToProto(m), Revision: m.Revision, Cancelled: m.Cancelled, Ended: m.Ended,
		CreatedAtMs: cluster.UnixMilli(m.CreatedAt), UpdatedAtMs: cluster.UnixMilli(m.UpdatedAt),
	}
}
