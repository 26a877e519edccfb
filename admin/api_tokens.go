package admin

import (
	"cmp"
	"context"
	"slices"

	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/registry"
	"cadastre/store"
)

// APITokens lists the tokens of the HTTP API that the caller may see, and says who the caller is.
func (s *Service) APITokens(ctx context.Context, _ *clusterpb.APITokensRequest) (*clusterpb.APITokensResponse, error) {
	caller := cluster.CallerPerson(ctx)
	if caller == nil {
		caller = &registry.Person{Name: cluster.Caller(ctx).Name, TLDs: cluster.CallerTLDs(ctx)}
	}
	out := &clusterpb.APITokensResponse{CallerName: caller.Name, CallerRegistrar: string(caller.Registrar)}
	err := s.ReadNewest(ctx, func(tx *store.ReadTx) error {
		tx.EachLogins(func(l *registry.Logins) {
			if !caller.SeesLoginsOf(l.Registrar, l.Name) {
				return
			}
			for _, t := range l.APITokens {
				out.Tokens = append(out.Tokens, &clusterpb.APIToken{
					Id: t.ID(), Name: l.Name, Registrar: string(l.Registrar), Label: t.Label, Networks: t.Networks, ReadOnly: t.IsReadOnly, Suspended: t.IsSuspended,
					CreatedBy: t.CreatedBy, CreatedAtMs: cluster.UnixMilli(t.CreatedAt), ExpiresAtMs: cluster.UnixMilli(t.ExpiresAt),
				})
			}
		})
		return nil
	})
	slices.SortStableFunc(out.Tokens, func(a, b *clusterpb.APIToken) int {
		return cmp.Or(cmp.Compare(a.GetRegistrar(), b.GetRegistrar()), cmp.Compare(a.GetName(), b.GetName()))
	})
	return out, err
}
