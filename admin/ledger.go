package admin

import (
	"context"
	"time"

	"google.golang.org/grpc"

	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/query/report"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// maxStatementTime bounds how long a statement or a history holds a view of the state.
const maxStatementTime = 2 * time.Minute

// Ledger sends the statement of a registrar's account. The running balance starts with the
// account, so that the last one is that of the account unless the statement ends earlier.
func (s *Service) Ledger(req *clusterpb.LedgerRequest, stream grpc.ServerStreamingServer[clusterpb.LedgerChunk]) error {
	id, err := registry.ParseRegistrarID(req.GetRegistrarId())
	if err != nil {
		return err
	}
	if from, to := req.GetFromMs(), req.GetToMs(); to != 0 && to < from {
		return cluster.Refuse(registry.CodeParameterRange, "to", "", "the end of a statement must not be before its start")
	}
	var to time.Time
	if req.GetToMs() != 0 {
		to = time.UnixMilli(req.GetToMs())
	}
	ctx, cancel := context.WithTimeout(stream.Context(), maxStatementTime)
	defer cancel()
	return s.ReadNewest(ctx, func(tx *store.ReadTx) error {
		out := newRowSender(ctx, stream)
		after := report.Place{Number: req.GetAfter(), Balance: money.Of(req.GetAfterBalanceMinor())}
		st, err := report.ContinueStatement(ctx, tx, id, req.GetCurrency(), time.UnixMilli(req.GetFromMs()), to, after, func(e *report.Entry) error {
			entry := &clusterpb.LedgerEntry{
				Number: e.Number, AtMs: e.At.UnixMilli(), Kind: uint32(e.Kind), AmountMinor: e.Change.Minor(), BalanceMinor: e.Balance.Minor(),
				Counterparty: string(e.Counterparty), Object: e.Object, Years: e.Years, Undoes: e.Undoes, Index: e.Index,
				Reference: e.Reference, Text: e.Text, Invoice: e.Invoice, Currency: e.Currency,
			}
			chunk := out.chunkFor(entry)
			chunk.Entries = append(chunk.Entries, entry)
			return out.err
		})
		if err != nil {
			return err
		}
		chunk := out.chunk
		chunk.Done, chunk.Currency = true, st.Currency
		chunk.OpeningMinor, chunk.ClosingMinor, chunk.BalanceMinor = st.Opening.Minor(), st.Closing.Minor(), st.Balance.Minor()
		return out.flush()
	})
}
