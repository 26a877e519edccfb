package admin

import (
	"bytes"
	"context"
	"crypto/sha256"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/fsm/fsmpb"
	"cadastre/query/report"
	"cadastre/registry"
	"cadastre/store"
)

// reportDelay is how long after the end of its month a report is sent. It gives a node that was
// down the time to hand in its counts.
const reportDelay = 24 * time.Hour

// DueReports returns the monthly reports that are due to be sent to ICANN. owes reports whether a
// TLD has to send reports at all.
func DueReports(tx *store.ReadTx, owes func(registry.DomainName) bool) (due []report.Request) {
	month := report.MonthOf(tx.Now().Add(-reportDelay)).Add(-1)
	for _, tld := range tx.TLDs() {
		if !tld.WasLiveBefore(month.End()) || !owes(tld.Name) {
			continue
		}
		for _, kind := range []report.Kind{report.Transactions, report.Activity} {
			if _, isSent := tx.ReportDelivery(tld.Name, month.Begin(), kind); !isSent {
				due = append(due, report.Request{Kind: kind, TLD: tld.Name, Month: month})
			}
		}
	}
	return due
}

// DeliverReport sends a report that DueReports returned, as ReportSend would, and returns the
// command that records the delivery.
func (s *Service) DeliverReport(ctx context.Context, r report.Request) (*fsmpb.ReportSent, error) {
	r.Dir = s.escrow.Dir
	var content bytes.Buffer // The report is small enough to buffer: it has one line for each registrar.
	summary := &clusterpb.ReportSummary{}
	if err := s.writeReport(ctx, &r, summary, &content); err != nil {
		return nil, err
	}
	if err := s.reports.Deliver(ctx, &r, content.Bytes()); err != nil {
		return nil, err
	}
	if len(summary.GetSilentNodes())+len(summary.GetUnnumberedRegistrars()) > 0 {
		s.log.Warn("the report may lack counts or IANA IDs; cadastre report send replaces it", "file", r.FileName(),
			"silent_nodes", summary.GetSilentNodes(), "unnumbered_registrars", summary.GetUnnumberedRegistrars())
	}
	sum := sha256.Sum256(content.Bytes())
	return &fsmpb.ReportSent{Tld: string(r.TLD), MonthMs: r.Month.Begin().UnixMilli(), Kind: uint32(r.Kind), Sha256: sum[:]}, nil
}
