package admin

import (
	"context"
	"slices"
	"time"

	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// rejectedLinesListed bounds the rejected lines that are listed for one series of reports. Many
// rejections have the same cause.
const rejectedLinesListed = 100

// TmchStatus describes the lists of the Trademark Clearinghouse and the reports to it.
func (s *Service) TmchStatus(ctx context.Context, _ *clusterpb.TmchStatusRequest) (out *clusterpb.TmchStatusResponse, err error) {
	err = s.ReadNewest(ctx, func(tx *store.ReadTx) error {
		out = ClearinghouseStatus(tx)
		return nil
	})
	return out, err
}

// ClearinghouseStatus is TmchStatus for a caller that already has a transaction.
func ClearinghouseStatus(tx *store.ReadTx) *clusterpb.TmchStatusResponse {
	out := &clusterpb.TmchStatusResponse{NowMs: cluster.UnixMilli(tx.Now()), Authority: tx.TrademarkAuthority()}
	for _, list := range registry.TrademarkLists() {
		s := tx.TrademarkList(list)
		out.Lists = append(out.Lists, &clusterpb.TmchList{
			List: string(list), State: listState(list, &s, tx.Now()), Needed: policy.NeedsTrademarkList(tx.TLDs(), list, tx.UsesClearinghouse(), tx.Now()),
			Entries: s.Entries, CreatedAtMs: cluster.UnixMilli(s.CreatedAt), LoadedAtMs: cluster.UnixMilli(s.LoadedAt), Signed: s.IsSigned, Problem: s.Problem.String(),
		})
	}
	for _, s := range tx.AllLordnSeries() {
		out.Reports = append(out.Reports, seriesMessage(tx, s))
	}
	return out
}

func listState(list registry.TrademarkList, s *registry.TrademarkListState, now time.Time) string {
	switch {
	case s.CreatedAt.IsZero():
		return "missing"
	case policy.IsStaleList(list, s, now):
		return "stale"
	case s.Load != 0:
		return "incomplete"
	default:
		return "current"
	}
}

func seriesMessage(tx *store.ReadTx, s *registry.LordnSeries) *clusterpb.LordnSeries {
	out := &clusterpb.LordnSeries{
		Tld: string(s.TLD), Kind: string(s.Kind), Problem: s.Problem.String(),
		Waiting: s.Waiting, InFile: s.InFile, Rejected: s.Rejected, Accepted: s.Accepted, Dismissed: s.Dismissed,
	}
	for _, line := range slices.Concat(tx.LordnLines(s, registry.LordnWaiting, 1), tx.LordnLines(s, registry.LordnInFile, 1)) {
		if at := line.RegisteredAt.UnixMilli(); out.GetOldestAtMs() == 0 || at < out.GetOldestAtMs() {
			out.OldestAtMs = at
		}
	}
	add := func(line *registry.LordnLine, isRejected bool) {
		out.Results = append(out.Results, &clusterpb.LordnResult{
			Name: string(line.Name), Roid: string(line.ROID), Registrar: string(line.Registrar), RegisteredAtMs: cluster.UnixMilli(line.RegisteredAt),
			Rejected: isRejected, Code: line.Code, Text: registry.LordnResultText(line.Code),
		})
	}
	for _, line := range tx.LordnLines(s, registry.LordnRejected, rejectedLinesListed) {
		add(line, true)
	}
	for i := range s.Warned {
		add(&s.Warned[i], false)
	}
	return out
}

// TmchEntries returns a page of a list, so that a file can be compared with it.
func (s *Service) TmchEntries(ctx context.Context, req *clusterpb.TmchEntriesRequest) (*clusterpb.TmchEntriesResponse, error) {
	list := registry.TrademarkList(req.GetList())
	out := &clusterpb.TmchEntriesResponse{}
	if !slices.Contains(registry.TrademarkLists(), list) {
		return nil, cluster.Refuse(registry.CodeParameterSyntax, "list", req.GetList(), "the lists are dnl, surl, smdrl and crl")
	}
	err := s.ReadNewest(ctx, func(tx *store.ReadTx) error {
		out.Entries = core.TrademarkEntries(tx, list, req.GetAfter())
		return nil
	})
	return out, err
}
