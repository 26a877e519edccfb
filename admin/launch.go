package admin

import (
	"context"

	"google.golang.org/grpc"

	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/query/visible"
	"cadastre/registry"
	"cadastre/store"
)

// AllocationTokens sends all allocation tokens: what they are for, and their hashes, from
// which nobody can make a token.
func (s *Service) AllocationTokens(req *clusterpb.AllocationTokensRequest, stream grpc.ServerStreamingServer[clusterpb.AllocationTokensChunk]) error {
	ctx, cancel := context.WithTimeout(stream.Context(), maxStatementTime)
	defer cancel()
	return s.ReadNewest(ctx, func(tx *store.ReadTx) error {
		out := newRowSender(ctx, stream)
		tx.EachAllocationTokenAfter(req.GetAfter(), func(t *registry.AllocationToken) bool {
			token := tokenMessage(tx, t)
			chunk := out.chunkFor(token)
			chunk.Tokens = append(chunk.Tokens, token)
			return out.err == nil
		})
		out.chunk.Done = true
		return out.flush()
	})
}

func tokenMessage(tx *store.ReadTx, t *registry.AllocationToken) *clusterpb.AllocationToken {
	out := &clusterpb.AllocationToken{
		TokenSha256: t.SHA256, Name: string(t.Name), Tld: string(t.TLD), Registrar: string(t.Registrar), Unlimited: t.Unlimited,
		ValidFromMs: cluster.UnixMilli(t.ValidFrom), ValidUntilMs: cluster.UnixMilli(tx.WithPresentEnd(t).ValidUntil),
		Expired: tx.HasTokenExpired(t), DiscountPercent: t.DiscountPercent,
		UnlocksReserved: t.UnlocksReserved, SparesPremium: t.SparesPremium, CreatedAtMs: cluster.UnixMilli(t.CreatedAt), CreatedBy: t.CreatedBy, RevokedAtMs: cluster.UnixMilli(t.RevokedAt),
		Uses: t.Uses, LastUsedAtMs: cluster.UnixMilli(t.LastUsedAt), LastUsedBy: string(t.LastUsedBy), LastUsedFor: string(t.LastUsedFor),
	}
	if t.HasPrice {
		out.PriceMinor, out.Currency = &t.PriceMinor, tx.CurrencyOf(t.Name+t.TLD)
	}
	return out
}

// Applications sends the applications that the request asks for.
func (s *Service) Applications(req *clusterpb.ApplicationsRequest, stream grpc.ServerStreamingServer[clusterpb.ApplicationsChunk]) error {
	ctx, cancel := context.WithTimeout(stream.Context(), maxStatementTime)
	defer cancel()
	return s.ReadNewest(ctx, func(tx *store.ReadTx) error {
		out := newRowSender(ctx, stream)
		for a := range s.visibleTo(ctx, tx).LaunchApplications(visible.LaunchFilter{Name: registry.DomainName(req.GetName())}) {
			if !isAskedFor(req, a) {
				continue
			}
			application := applicationMessage(tx, a)
			chunk := out.chunkFor(application)
			if chunk.Applications = append(chunk.Applications, application); out.err != nil {
				break
			}
		}
		if err := ctx.Err(); err != nil { // the list is not whole
			return err
		}
		out.chunk.Done = true
		return out.flush()
	})
}

func isAskedFor(req *clusterpb.ApplicationsRequest, a *registry.Application) bool {
	return (req.GetTld() == "" || req.GetTld() == string(a.Domain.TLD)) && (req.GetStatus() == 0 || req.GetStatus() == uint32(a.Status))
}

func applicationMessage(tx *store.ReadTx, a *registry.Application) *clusterpb.Application {
	out := &clusterpb.Application{
		Id: a.ID, Name: string(a.Domain.Name), Registrar: string(a.Domain.Sponsor), Phase: a.Phase.String(), Status: uint32(a.Status), StatusName: a.StatusName,
		CreatedAtMs: cluster.UnixMilli(a.Domain.CreatedAt), StatusAtMs: cluster.UnixMilli(a.StatusAt), Registrant: string(a.Domain.Registrant), PeriodYears: a.PeriodYears,
		Currency: tx.CurrencyOf(a.Domain.TLD),
	}
	if row, found := tx.LedgerRow(a.ReservedRow); found {
		out.PriceMinor = row.Amount.Minor()
	}
	out.SignedMarkId = a.Domain.Trademark.SignedMarkID()
	if mark, found := tx.MarkContent(a.ID); found {
		out.MarkName, out.Marks = mark.Name, 1
	}
	for i := range a.Codes {
		code := &a.Codes[i]
		if code.Code != "" {
			out.Codes = append(out.Codes, code.Code)
		}
		if len(code.Mark) > 0 {
			out.Marks++
		}
	}
	return out
}
