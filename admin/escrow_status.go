package admin

import (
	"context"
	"slices"
	"time"

	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/escrow"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// recentDeposits is the number of deposits shown for each recipient when the request names one TLD.
// It covers a week, and so includes a full deposit.
const recentDeposits = 7

// EscrowStatus returns the status of the deposits.
func (s *Service) EscrowStatus(ctx context.Context, req *clusterpb.EscrowStatusRequest) (*clusterpb.EscrowStatusResponse, error) {
	var out *clusterpb.EscrowStatusResponse
	err := s.ReadNewest(ctx, func(tx *store.ReadTx) error {
		tlds := tx.TLDs()
		if req.GetTld() != "" {
			tld, found := tx.TLD(registry.DomainName(req.GetTld()))
			if !found {
				return cluster.Refuse(registry.CodeObjectDoesNotExist, "tld", req.GetTld(), "there is no such TLD here")
			}
			tlds = []*registry.TLD{tld}
		}
		out = escrowStatus(tx, tlds, req)
		return nil
	})
	return out, err
}

func escrowStatus(tx *store.ReadTx, tlds []*registry.TLD, req *clusterpb.EscrowStatusRequest) *clusterpb.EscrowStatusResponse {
	out := &clusterpb.EscrowStatusResponse{NowMs: cluster.UnixMilli(tx.Now())}
	for _, tld := range tlds {
		for _, status := range escrow.Statuses(tx, tld) {
			recipient := &clusterpb.EscrowStanding{
				Tld: string(tld.Name), To: status.Recipient.To, Type: string(status.Recipient.Type), NextMs: cluster.UnixMilli(status.Next),
			}
			for _, d := range depositMessages(tx, tld.Name, &status, req) {
				recipient.Deposits = append(recipient.Deposits, depositMessage(tx, d))
			}
			out.Recipients = append(out.Recipients, recipient)
		}
	}
	return out
}

// depositMessages returns the deposits of one recipient that the request asks for, sorted by day.
func depositMessages(tx *store.ReadTx, tld registry.DomainName, status *escrow.Status, req *clusterpb.EscrowStatusRequest) (messages []*registry.Deposit) {
	if req.GetDayMs() != 0 {
		if d, found := tx.Deposit(status.Recipient.Key(tld, time.UnixMilli(req.GetDayMs()))); found {
			messages = append(messages, d)
		}
		return messages
	}
	tx.DepositsBack(status.Recipient.Key(tld, policy.Midnight(tx.Now())), func(d *registry.Deposit) bool {
		messages = append(messages, d)
		return req.GetTld() != "" && len(messages) < recentDeposits
	})
	if status.Last != nil {
		messages = append(messages, status.Last)
	}
	messages = append(messages, status.Open...)
	slices.SortFunc(messages, func(a, b *registry.Deposit) int { return a.Day.Compare(b.Day) })
	return slices.CompactFunc(messages, func(a, b *registry.Deposit) bool { return a.Day.Equal(b.Day) })
}

func depositMessage(tx *store.ReadTx, d *registry.Deposit) *clusterpb.EscrowDeposit {
	out := &clusterpb.EscrowDeposit{
		DayMs: cluster.UnixMilli(d.Day), Type: string(d.Type), Resend: d.Resend, State: escrow.Progress(tx, d), Open: d.IsOpen(),
		DueAtMs: cluster.UnixMilli(d.DueAt), ArrivedAtMs: cluster.UnixMilli(d.ArrivedAt), ReportedAtMs: cluster.UnixMilli(d.ReportedAt),
		Node: d.Node, Failures: d.Failures, Problem: escrow.Problem(d), Parts: d.Upload.Parts, Octets: d.Upload.Octets, Omitted: d.Upload.Omitted,
		Domains: d.Upload.Domains(),
	}
	if d.IsOpen() {
		out.Held = tx.Outbox().IsHeldByRestore()
		out.RetrySeconds = uint32(max(0, d.RetryAt.Sub(tx.LeaderNow())) / time.Second)
	}
	return out
}
