package admin

import (
	"context"

	"cadastre/admin/diagnose"
	"cadastre/cluster/clusterpb"
	"cadastre/registry"
	"cadastre/store"
)

// ExplainName returns the data that decide whether a name resolves.
func (s *Service) ExplainName(ctx context.Context, req *clusterpb.ExplainNameRequest) (*clusterpb.ExplainNameResponse, error) {
	name, err := registry.ParseDomainName(req.GetName())
	if err != nil {
		return nil, err
	}
	var out *clusterpb.ExplainNameResponse
	err = s.ReadNewest(ctx, func(tx *store.ReadTx) (err error) {
		out, err = diagnose.Facts(tx, name)
		return err
	})
	return out, err
}
