package node

import (
	"context"
	"slices"
	"sync"
	"time"

	"cadastre/admin"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/pause"
	"cadastre/outbox"
	"cadastre/query/report"
	"cadastre/registry/policy"
	"cadastre/store"
)

// reportInterval keeps two reports as far apart as ICANN wants them.
const reportInterval = time.Second

// reportSender sends ICANN's monthly reports. A report replaces an earlier copy of itself, so one
// that a dead node may have sent is simply sent again.
type reportSender struct {
	node    *node
	service *admin.Service

	mu sync.Mutex
	// failed has the reports that this node could not deliver. While the node waits to try again,
	// it gives up the job, so that another node can try.
	failed map[report.Request]reportRetry
}

type reportRetry struct {
	failures uint32
	at       time.Time
}

// dueReports returns the reports that are due and that this node is set up to send.
func (n *node) dueReports(tx *store.ReadTx) []report.Request {
	client := n.cfg.Escrow.icann()
	if client == nil || n.cfg.Escrow.ManualReports {
		return nil
	}
	return admin.DueReports(tx, client.HasPassword)
}

func (n *node) startReports(s *stage, service *admin.Service) {
	if n.cfg.Escrow.ICANNURL == "" || n.cfg.Escrow.ManualReports {
		return
	}
	n.alwaysSends.Store(true) // so that a held outbox is a finding
	r := &reportSender{node: n, service: service, failed: map[report.Request]reportRetry{}}
	n.startOutboxJob(s, outbox.Job{Name: "icann-reports", Run: r.run, Wanted: func(tx *store.ReadTx) bool { return len(r.ready(tx)) > 0 }})
}

func (r *reportSender) ready(tx *store.ReadTx) []report.Request {
	due := r.node.dueReports(tx)
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(due) == 0 {
		clear(r.failed)
	}
	return slices.DeleteFunc(due, func(q report.Request) bool { return time.Now().Before(r.failed[q].at) })
}

func (r *reportSender) run(ctx context.Context, turn *outbox.Turn) {
	for pause.For(ctx, reportInterval) == nil {
		var ready []report.Request
		if r.node.forwarder.Linearizable(ctx) == nil {
			_ = r.node.store.View(func(tx *store.ReadTx) error { ready = r.ready(tx); return nil }) // it fails while the state is replaced
		}
		if len(ready) > 0 {
			r.send(ctx, turn, ready[0])
		}
	}
}

func (r *reportSender) send(ctx context.Context, turn *outbox.Turn, q report.Request) {
	sender := r.node.outboxSender()
	sent, err := r.service.DeliverReport(ctx, q)
	if err == nil {
		sender.Log.Info("ICANN has accepted a report", "file", q.FileName())
		sent.Lease = turn.Lease()
		_, err = sender.Commit(ctx, &fsmpb.Command{Body: &fsmpb.Command_ReportSent{ReportSent: sent}})
	}
	if err == nil || ctx.Err() != nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	failures := r.failed[q].failures + 1
	r.failed[q] = reportRetry{failures: failures, at: time.Now().Add(policy.EscrowRetry(failures))}
	sender.Log.Error("report to ICANN failed", "file", q.FileName(), "error", err, "again_after", policy.EscrowRetry(failures))
}
