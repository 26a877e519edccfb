package node

import (
	"cmp"
	"context"
	"errors"
	"path/filepath"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"cadastre/admin"
	"cadastre/cluster/clusterpb"
	"cadastre/cluster/health"
	"cadastre/cluster/identity"
	"cadastre/outbox"
	"cadastre/outbox/mail"
	"cadastre/registry"
	"cadastre/store"
)

// findingsTimeout bounds the call by which a node reads the findings.
const findingsTimeout = 10 * time.Second

// openMail gives a node with [mail] its mailer.
func (n *node) openMail() error {
	c := &n.cfg.Mail
	if !c.isOn() {
		return nil
	}
	from, _, err := c.addresses()
	from.Name = cmp.Or(from.Name, n.cfg.Portal.Name)
	n.mailTransport.Set(c.transport())
	n.mailer = &mail.Mailer{
		NodeID: n.cfg.NodeID, Transport: &n.mailTransport, From: from, Language: cmp.Or(c.Language, "en"), TemplateDir: c.TemplateDir,
		Console: n.cfg.Console.baseURL(), Portal: n.cfg.Portal.BaseURL, Interval: c.interval(), Log: n.logger.With("part", "mail"),
		Texts: n.usableTexts(), TimeZone: n.cfg.Portal.look().TimeZone,
	}
	return err
}

// mailTester returns the function that sends a test mail, or nil on a node that sends no mail.
func (n *node) mailTester() func(ctx context.Context, address, language string) (string, error) {
	if n.mailer == nil {
		return nil
	}
	return n.mailer.Test
}

// startMail makes this node compete for the job of sending notices, and starts mailing findings to
// operators.
func (n *node) startMail(s *stage, service *admin.Service) {
	if n.mailer == nil {
		return
	}
	keepAt := func(part string, do func(context.Context)) {
		s.start(func(ctx context.Context) error {
			n.keepAt(ctx, part, do)
			return nil
		})
	}
	sender := &mail.Sender{
		Mailer: n.mailer, Store: n.store, Cluster: n.forwarder,
		Certificates: func(ctx context.Context) map[registry.RegistrarID]time.Time {
			return registrarCertificates(ctx, service)
		},
		MessageText: func(tx *store.ReadTx, m *registry.PollMessage) string {
			text, _, _ := n.desk.Message(tx, m) // without its sentence, the message is still listed
			return cmp.Or(text, m.Key)
		},
	}
	job := outbox.Job{Name: "mail", Run: func(ctx context.Context, _ *outbox.Turn) { sender.Run(ctx) }}
	if n.cfg.Mail.Dir != "" { // In a trial, take the lease only when there is work, which saves log entries.
		job.Wanted = mail.HasWork
	}
	n.startOutboxJob(s, job)
	keepAt("mail results", sender.KeepRecording)
	reporter := &mail.Reporter{
		Mailer: n.mailer, Publish: n.mailProgress.Store, File: filepath.Join(n.cfg.DataDir, "mailed-findings.json"),
		Operators: func() []string {
			_, operators, _ := n.reloadedConfig().Mail.addresses() // the configuration was checked
			return operators
		},
		Read: func(ctx context.Context) (*mail.Status, error) {
			overview, err := n.overviewToReport(ctx, service)
			if err != nil {
				return nil, err
			}
			return mailStatus(overview), nil
		},
	}
	keepAt("mail of findings", reporter.Run)
}

// registrarCertificates returns, for each registrar, the latest expiry among the certificates that
// it has presented to any node. "cadastre status" judges certificates the same way.
func registrarCertificates(ctx context.Context, service *admin.Service) map[registry.RegistrarID]time.Time {
	ctx, cancel := context.WithTimeout(ctx, findingsTimeout)
	defer cancel()
	overview, _ := service.Overview(ctx, &clusterpb.OverviewRequest{}) // the next round asks again
	ends := map[registry.RegistrarID]time.Time{}
	for _, m := range overview.GetMembers().GetMembers() {
		for _, c := range m.GetHealth().GetClients() {
			if id, at := registry.RegistrarID(c.GetName()), time.UnixMilli(c.GetExpiresAtMs()); c.GetKind() == string(identity.KindRegistrar) && at.After(ends[id]) {
				ends[id] = at
			}
		}
	}
	return ends
}

// overviewToReport returns the cluster overview for the heartbeat and the mail of findings, or an
// error while nothing may be sent. It needs no leader.
func (n *node) overviewToReport(ctx context.Context, service *admin.Service) (*clusterpb.OverviewResponse, error) {
	err := n.store.View(func(tx *store.ReadTx) error {
		if tx.ClusterID() == "" || tx.Outbox().IsHeld() {
			return errors.New("nothing may be sent")
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, findingsTimeout)
	defer cancel()
	return service.Overview(ctx, &clusterpb.OverviewRequest{})
}

// mailStatus converts an overview into the status that mail.Reporter reads.
func mailStatus(overview *clusterpb.OverviewResponse) *mail.Status {
	status := &mail.Status{
		Mailed: map[string][]string{},
		Unsure: func(f *mail.Finding) bool { return health.MayStillHold(overview, f.Key, f.About) },
	}
	for _, m := range overview.GetMembers().GetMembers() {
		if m.GetHealth().GetMailsFindings() && m.GetId() != overview.GetMembers().GetAnsweredBy() {
			status.Mailed[m.GetId()] = m.GetHealth().GetMailedFindings()
		}
	}
	for _, f := range health.FindingsOf(overview) {
		status.Findings = append(status.Findings, mail.Finding{
			Key: f.Key, Urgency: f.Severity(), About: f.About, Text: f.Text, Command: f.Command,
		})
	}
	return status
}

// mailDescs describes the metrics about mail. The metrics about notices come from the state, so
// every node reports them even if no node sends.
type mailDescs struct{ notices, refused, late, messages, broken *prometheus.Desc }

func newMailDescs(desc func(name, help string, labels ...string) *prometheus.Desc) *mailDescs {
	return &mailDescs{
		notices:  desc("mail_notices", "Notices that wait to be mailed, or that have failed within the last 45 days.", "state"),
		refused:  desc("mail_refused_notices", "Notices that the relay does not take for another reason than their address."),
		late:     desc("mail_late_seconds", "Time for which the oldest notice has been due to be mailed; 0 if none is, or while the outbox is held."),
		messages: desc("mail_messages_total", "Attempts of this node to send a mail: sent, deferred, or failed for good.", "result"),
		broken:   desc("mail_broken", "1 if this node's last attempt to send mail failed at the connection, the login or the templates, else 0."),
	}
}

func (d *mailDescs) collect(out chan<- prometheus.Metric, n *node) {
	gauge := gauges(out)
	counter := counters(out)
	var stats mail.Stats
	if n.mailer != nil {
		stats = n.mailer.Stats()
	}
	counter(d.messages, stats.Sent, "sent")
	counter(d.messages, stats.Deferred, "deferred")
	counter(d.messages, stats.Failed, "failed")
	gauge(d.broken, boolValue(stats.IsBroken))
	_ = n.store.View(func(tx *store.ReadTx) error { // it fails while the state is replaced
		var late time.Duration
		if !tx.Outbox().IsHeld() {
			tx.EachNotice(store.OpenNotices, func(first *registry.Notice) bool {
				late = max(0, time.Since(first.At))
				return false
			})
		}
		gauge(d.refused, float64(mail.CountRefused(tx)))
		gauge(d.late, late.Seconds())
		gauge(d.notices, float64(tx.CountNotices(store.OpenNotices)), "waiting")
		gauge(d.notices, float64(tx.CountNotices(store.FailedNotices)), "failed")
		return nil
	})
}
