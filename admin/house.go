package admin

import (
	"context"
	"time"

	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/query/onboarding"
	"cadastre/registry"
	"cadastre/store"
)

// HouseOrder passes an EPP command that the caller gives on behalf of the house registrar to the
// node's EPP server, and returns the server's answer.
func (s *Service) HouseOrder(ctx context.Context, req *clusterpb.HouseOrderRequest) (*clusterpb.HouseOrderResponse, error) {
	if err := cluster.CheckReason(req.GetReason()); err != nil {
		return nil, err
	}
	out := &clusterpb.HouseOrderResponse{}
	err := s.ReadNewest(ctx, func(tx *store.ReadTx) error {
		house, found := tx.HouseRegistrar()
		if !found {
			return cluster.Refuse(registry.CodeObjectDoesNotExist, "", "", "the registry has no house registrar; make one with: cadastre registrar create ID --house")
		}
		out.RegistrarId = string(house.ID)
		return nil
	})
	if err == nil && len(req.GetFrame()) > 0 {
		frame, result := s.exchange(ctx, registry.RegistrarID(out.GetRegistrarId()), cluster.Caller(ctx).Name, req)
		out.Frame = frame
		out.IsGift = result.GetIsGift()
	}
	return out, err
}

// addChecklist adds the progress of a registrar's onboarding to out.
func addChecklist(tx *store.ReadTx, r *registry.Registrar, out *clusterpb.Registrar) {
	convert := func(items []onboarding.Item) (list []*clusterpb.ChecklistItem) {
		for _, i := range items {
			list = append(list, &clusterpb.ChecklistItem{Name: i.Name, Title: i.Title, Done: i.IsDone, Detail: i.Detail})
		}
		return list
	}
	out.Checklist = convert(onboarding.Checklist(tx, r, time.Now()))
	if !r.House {
		out.Tests = convert(onboarding.Tests(tx, r))
	}
}
