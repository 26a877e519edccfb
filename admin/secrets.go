package admin

import (
	"context"

	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/query/visible"
	"cadastre/registry"
)

// Secrets describes the links, invitations, tokens and transfer codes that still work.
func (s *Service) Secrets(ctx context.Context, req *clusterpb.SecretsRequest) (_ *clusterpb.SecretsResponse, err error) {
	var wanted registry.SecretKind
	if req.GetKind() != "" {
		if wanted, err = registry.ParseSecretKind(req.GetKind()); err != nil {
			return nil, err
		}
	}
	out := &clusterpb.SecretsResponse{}
	err = s.readVisible(ctx, func(v *visible.View) error {
		for _, secret := range v.Secrets(wanted, req.GetAbout()) {
			kind, _ := secret.ID.Parts()
			out.Secrets = append(out.Secrets, &clusterpb.Secret{
				Id: string(secret.ID), Kind: string(kind), Holder: secret.Holder, Registrar: string(secret.Registrar), Purpose: secret.Purpose,
				CreatedBy: secret.CreatedBy, CreatedAtMs: cluster.UnixMilli(secret.CreatedAt), ExpiresAtMs: cluster.UnixMilli(secret.ExpiresAt),
			})
		}
		return nil
	})
	return out, err
}
