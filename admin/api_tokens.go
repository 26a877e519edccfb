package admin

import (
	"context"

	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/query/visible"
)

// APITokens lists the tokens of the HTTP API that the caller may see, and says who the caller is.
func (s *Service) APITokens(ctx context.Context, _ *clusterpb.APITokensRequest) (*clusterpb.APITokensResponse, error) {
	caller := cluster.CallerRoles(ctx)
	out := &clusterpb.APITokensResponse{CallerName: caller.Name, CallerRegistrar: string(caller.Registrar)}
	err := s.readVisible(ctx, func(v *visible.View) error {
		for _, t := range v.APITokens() {
			out.Tokens = append(out.Tokens, &clusterpb.APIToken{
				Id: t.ID(), Name: t.Name, Registrar: string(t.Registrar), Label: t.Label, Networks: t.Networks,
				ReadOnly: t.IsReadOnly, Suspended: t.IsSuspended,
				CreatedBy: t.CreatedBy, CreatedAtMs: cluster.UnixMilli(t.CreatedAt), ExpiresAtMs: cluster.UnixMilli(t.ExpiresAt),
			})
		}
		return nil
	})
	return out, err
}
