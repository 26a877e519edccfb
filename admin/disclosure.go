package admin

import (
	"context"

	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// disclosuresPerPage bounds an answer.
const disclosuresPerPage = 500

// DisclosureGrants lists who may see personal data, and who might before.
func (s *Service) DisclosureGrants(ctx context.Context, _ *clusterpb.DisclosureGrantsRequest) (*clusterpb.DisclosureGrantsResponse, error) {
	out := &clusterpb.DisclosureGrantsResponse{}
	err := s.ReadNewest(ctx, func(tx *store.ReadTx) error {
		for _, g := range tx.DisclosureGrants() {
			out.Grants = append(out.Grants, &clusterpb.DisclosureGrantRecord{
				Grant: &fsmpb.DisclosureGrant{
					Id: g.ID, Requester: g.Requester, CertificateSha256: g.CertificateSHA256, Purpose: g.Purpose,
					ExpiresAtMs: cluster.UnixMilli(g.ExpiresAt), Tlds: names(g.TLDs), Openid: openIDRequester(&g.OpenID),
				},
				CreatedAtMs: cluster.UnixMilli(g.CreatedAt), CreatedBy: g.CreatedBy, RevokedAtMs: cluster.UnixMilli(g.RevokedAt), Disclosures: g.Disclosures,
				Reason: g.Reason, RevokedBy: g.RevokedBy, RevokedFor: g.RevokedFor, IsSuspended: g.IsSuspended,
			})
		}
		return nil
	})
	return out, err
}

// openIDRequester returns nil for a requester with a certificate.
func openIDRequester(o *registry.OpenIDRequester) *fsmpb.OpenIDRequester {
	if o.Issuer == "" {
		return nil
	}
	return &fsmpb.OpenIDRequester{Issuer: o.Issuer, Subject: o.Subject, Email: o.Email}
}

// Disclosures returns a page of the answers with personal data that are on record, newest first.
func (s *Service) Disclosures(ctx context.Context, req *clusterpb.DisclosuresRequest) (*clusterpb.DisclosuresResponse, error) {
	out := &clusterpb.DisclosuresResponse{}
	err := s.ReadNewest(ctx, func(tx *store.ReadTx) error {
		if id := req.GetGrantId(); id != "" {
			if _, found := tx.DisclosureGrant(id); !found {
				return cluster.Refuse(registry.CodeObjectDoesNotExist, "grant", id, "there is no such grant")
			}
		}
		for _, d := range tx.Disclosures(req.GetGrantId(), req.GetBefore(), disclosuresPerPage) {
			out.Entries = append(out.Entries, &clusterpb.DisclosureEntry{
				Number: d.Number, AtMs: cluster.UnixMilli(d.At), GrantId: d.GrantID, Requester: d.Requester, Purpose: d.Purpose,
				Kind: uint32(d.Kind), Key: d.Key, Node: d.Node, Address: d.Address, QueryPurpose: d.QueryPurpose, Via: string(d.Via),
			})
		}
		return nil
	})
	return out, err
}
