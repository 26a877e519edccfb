package admin

import (
	"cmp"
	"context"
	"slices"

	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/query/listing"
	"cadastre/registry"
	"cadastre/store"
)

// Auctions returns a page of the names that are held for an auction in the caller's TLDs.
func (s *Service) Auctions(ctx context.Context, req *clusterpb.AuctionsRequest) (*clusterpb.AuctionsResponse, error) {
	tlds := cluster.CallerTLDs(ctx)
	asked := registry.DomainName(req.GetTld())
	if asked != "" {
		if len(tlds) > 0 && !slices.Contains(tlds, asked) {
			return nil, cluster.Refuse(registry.CodeAuthorization, "tld", req.GetTld(), cluster.Caller(ctx).Name+" sees some TLDs only: name one of them")
		}
		tlds = []registry.DomainName{asked}
	}
	out := &clusterpb.AuctionsResponse{}
	return out, s.ReadNewest(ctx, func(tx *store.ReadTx) error {
		if _, found := tx.TLD(asked); asked != "" && !found {
			return cluster.Refuse(registry.CodeObjectDoesNotExist, "tld", req.GetTld(), "there is no such TLD here")
		}
		page, next := listing.Auctions(tx, tlds, registry.DomainName(req.GetAfter()), int(min(cmp.Or(req.GetLimit(), rowsPerPage), rowsPerPage)))
		for _, a := range page {
			out.Auctions = append(out.Auctions, &clusterpb.Auction{
				Name: string(a.Name), State: a.State, OpenedAtMs: a.OpenedAt.UnixMilli(), FreeAtMs: a.FreeAt.UnixMilli(), TokenId: a.TokenID,
			})
		}
		out.Next = string(next)
		return nil
	})
}
