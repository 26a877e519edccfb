package admin

import (
	"context"
	"encoding/json"

	"cadastre/cluster/clusterpb"
	"cadastre/query/holds"
	"cadastre/registry"
	"cadastre/store"
)

// HeldPeriods reports whether the periods of names are on hold after a restore, and lists the names
// that the hold protects.
func (s *Service) HeldPeriods(ctx context.Context, req *clusterpb.HeldPeriodsRequest) (*clusterpb.HeldPeriodsResponse, error) {
	out := &clusterpb.HeldPeriodsResponse{}
	return out, s.ReadNewest(ctx, func(tx *store.ReadTx) (err error) {
		id := registry.RegistrarID(req.GetRegistrar())
		if _, found := tx.Registrar(id); id != "" && !found {
			return &registry.Error{Code: registry.CodeObjectDoesNotExist, Field: "registrar", Value: string(id), Reason: "there is no such registrar"}
		}
		out.Json, err = json.Marshal(holds.ReadPeriods(tx, id))
		return err
	})
}

// LostTime lists the registrars and the names that a restore holds because of the time that it has dropped.
func (s *Service) LostTime(ctx context.Context, req *clusterpb.LostTimeRequest) (*clusterpb.LostTimeResponse, error) {
	out := &clusterpb.LostTimeResponse{}
	return out, s.ReadNewest(ctx, func(tx *store.ReadTx) (err error) {
		out.Json, err = json.Marshal(holds.ReadLostTime(tx, registry.RegistrarID(req.GetRegistrar())))
		return err
	})
}
