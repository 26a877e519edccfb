package admin

import (
	"context"

	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm/core"
	"cadastre/query/listing"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// CountMisfits counts the names of a TLD that would not meet the rules of another policy.
func (s *Service) CountMisfits(ctx context.Context, req *clusterpb.CountMisfitsRequest) (*clusterpb.CountMisfitsResponse, error) {
	next := registry.TLD{Policy: core.PolicyFromProto(req.GetPolicy())}
	if err := policy.CheckPatterns(&next); err != nil {
		return nil, err
	}
	out := &clusterpb.CountMisfitsResponse{}
	err := s.overRegister(ctx, func(ctx context.Context, tx *store.ReadTx) error {
		tld, found := tx.TLD(registry.DomainName(req.GetTld()))
		if !found {
			return cluster.Refuse(registry.CodeObjectDoesNotExist, "tld", req.GetTld(), "there is no such TLD here")
		}
		misfits, err := listing.Misfits(ctx, tx, tld, &next.Policy)
		for _, m := range misfits {
			out.Misfits = append(out.Misfits, &clusterpb.Misfit{Setting: m.Setting, Names: m.Names, Example: string(m.Example)})
		}
		return err
	})
	return out, err
}
