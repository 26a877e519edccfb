package admin

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"time"

	"google.golang.org/grpc"

	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/query/report"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// maxReports bounds the reports about TLDs that are made at a time, because the transactions
	// report reads the history of every name.
	maxReports = 2
	// maxReportTime bounds the time for one report, including the wait until it may start.
	maxReportTime = time.Hour
)

// ReportConfig configures how a node counts for reports and delivers them.
type ReportConfig struct {
	// Deliver hands a report to ICANN. If it is nil, the node sends no reports.
	Deliver func(ctx context.Context, r *report.Request, content []byte) error
}

// ReportShow sends a monthly report.
func (s *Service) ReportShow(req *clusterpb.ReportRequest, stream grpc.ServerStreamingServer[clusterpb.ReportChunk]) error {
	r, summary, err := s.reportRequest(stream.Context(), req)
	if err != nil {
		return err
	}
	if err := s.writeReport(stream.Context(), r, summary, reportStream{stream}); err != nil {
		return err
	}
	return stream.Send(&clusterpb.ReportChunk{Summary: summary})
}

// ReportSend delivers to ICANN what ReportShow sends.
func (s *Service) ReportSend(ctx context.Context, req *clusterpb.ReportRequest) (*clusterpb.ReportSendResponse, error) {
	r, summary, err := s.reportRequest(ctx, req)
	switch {
	case err != nil:
		return nil, err
	case r.Kind != report.Transactions && r.Kind != report.Activity:
		return nil, cluster.Refuse(registry.CodeParameterPolicy, "report", r.Kind.String(), "ICANN takes the reports transactions and activity")
	case summary.GetIsPartial():
		return nil, cluster.Refuse(registry.CodeParameterRange, "month", r.Month.String(), "a report can be sent only when its month is over")
	case s.reports.Deliver == nil:
		return nil, cluster.Refuse(registry.CodeStatusProhibits, "node", s.nodeID,
			`this node sends no reports: ask one that has "escrow.icann_url" in its configuration`)
	}
	var content bytes.Buffer // The report is small enough to buffer: it has one line for each registrar.
	if err := s.writeReport(ctx, r, summary, &content); err != nil {
		return nil, err
	}
	if err := s.reports.Deliver(ctx, r, content.Bytes()); err != nil {
		return nil, cluster.Refuse(registry.CodeStatusProhibits, "report", r.FileName(), "it was not delivered: "+err.Error())
	}
	sum := sha256.Sum256(content.Bytes())
	result, err := s.forwarder.Propose(ctx, &fsmpb.Command{Actor: cluster.CallerActor(ctx), Body: &fsmpb.Command_ReportSent{ReportSent: &fsmpb.ReportSent{
		Tld: string(r.TLD), MonthMs: r.Month.Begin().UnixMilli(), Kind: uint32(r.Kind), Sha256: sum[:],
	}}})
	if err == nil {
		err = fsm.ResultError(result)
	}
	if err != nil {
		return nil, cluster.Refuse(registry.CodeOutcomeUnknown, "report", r.FileName(),
			fmt.Sprintf("ICANN has accepted it, but that is not on record here (%v); sending it again does no harm", err))
	}
	return &clusterpb.ReportSendResponse{Summary: summary, Sha256: sum[:]}, nil
}

func (s *Service) reportRequest(ctx context.Context, req *clusterpb.ReportRequest) (r *report.Request, summary *clusterpb.ReportSummary, err error) {
	r = &report.Request{Dir: s.escrow.Dir, Currency: req.GetCurrency()}
	r.Kind, err = report.ParseKind(req.GetKind())
	if err == nil && req.GetTld() != "" {
		r.TLD, err = registry.ParseDomainName(req.GetTld())
	}
	if err == nil && req.GetRegistrarId() != "" {
		r.Registrar, err = registry.ParseRegistrarID(req.GetRegistrarId())
	}
	if err == nil && req.GetMonth() != "" {
		r.Month, err = report.ParseMonth(req.GetMonth())
	}
	if err != nil {
		return nil, nil, err
	}
	err = s.ReadNewest(ctx, func(tx *store.ReadTx) error {
		if r.Kind != report.AccountStatement && tx.FeatureLevel() < registry.LevelReports {
			return cluster.Refuse(registry.CodeFeatureLevel, "report", r.Kind.String(),
				"the nodes keep their counts until feature level 5: run cadastre cluster raise-level")
		}
		if req.GetMonth() == "" {
			r.Month = r.Calendar(tx).MonthOf(tx.Now()).Add(-1)
		}
		summary = &clusterpb.ReportSummary{FileName: r.FileName(), IsPartial: tx.Now().Before(r.Calendar(tx).End(r.Month))}
		return r.Check()
	})
	return r, summary, err
}

// writeReport writes a report with the latest counts to w. It notes in the summary what the report
// lacks: the nodes that did not answer, and the registrars without an IANA ID.
func (s *Service) writeReport(ctx context.Context, r *report.Request, summary *clusterpb.ReportSummary, w io.Writer) (err error) {
	limit := maxReportTime
	if r.Kind == report.AccountStatement {
		limit = maxStatementTime
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	if r.Kind != report.AccountStatement {
		select {
		case s.reporting <- struct{}{}:
			defer func() { <-s.reporting }()
		case <-ctx.Done():
			return ctx.Err()
		}
		if summary.SilentNodes, err = s.GatherActivity(ctx); err != nil {
			return err
		}
		if err := s.forwarder.Linearizable(ctx); err != nil {
			return err
		}
	}
	var transactions bytes.Buffer // The report is small enough to buffer: it has one line for each registrar.
	if r.Kind == report.Transactions {
		w = io.MultiWriter(w, &transactions)
	}
	err = s.store.LongView(ctx, func(ctx context.Context, tx *store.ReadTx) error { return report.Write(ctx, tx, r, w) })
	summary.UnnumberedRegistrars = report.Unnumbered(transactions.Bytes())
	return err
}

// reportStream is an io.Writer that sends each write as a chunk of the gRPC stream.
type reportStream struct {
	stream grpc.ServerStreamingServer[clusterpb.ReportChunk]
}

// Write implements io.Writer.
func (s reportStream) Write(p []byte) (int, error) {
	return len(p), s.stream.Send(&clusterpb.ReportChunk{Data: bytes.Clone(p)})
}
