package node

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"cadastre/escrow"
	"cadastre/store"
)

// escrowDescs describes the metrics about deposits. They come from the state, so every node reports
// them even if the sending node is dead.
type escrowDescs struct{ following, sender, open, failures, left, last, bytes, names, omitted *prometheus.Desc }

func newEscrowDescs(desc func(name, help string, labels ...string) *prometheus.Desc) *escrowDescs {
	recipient := []string{"tld", "to", "type"}
	return &escrowDescs{
		following: desc("tld_following", "1 for a TLD that follows another registry, and so sends no deposits; absent for a live one.", "tld"),
		sender:    desc("escrow_sender", "1 if this node is set up to send deposits, else 0."),
		open:      desc("escrow_open_deposits", "Deposits that have not arrived, or of which ICANN has not been told.", recipient...),
		failures:  desc("escrow_failed_attempts", "Highest number of consecutive failed attempts for an open deposit.", recipient...),
		left: desc("escrow_time_left_seconds",
			"Time until the first deadline of the open deposits, negative after it; absent while none is open.", recipient...),
		last:    desc("escrow_last_watermark_seconds", "Midnight of the newest deposit that has arrived, Unix time.", recipient...),
		bytes:   desc("escrow_last_deposit_bytes", "Size of the files of the newest deposit that has arrived.", recipient...),
		names:   desc("escrow_last_deposit_names", "Domains in the newest deposit that has arrived.", recipient...),
		omitted: desc("escrow_last_deposit_omitted_names", "Domains left out of the newest deposit because their registrars have no IANA ID.", recipient...),
	}
}

func (d *escrowDescs) collect(out chan<- prometheus.Metric, n *node) {
	gauges(out)(d.sender, boolValue(n.cfg.Escrow.PGPKeyFile != ""))
	_ = n.store.View(func(tx *store.ReadTx) error { // it fails while the state is replaced
		for _, tld := range tx.TLDs() {
			if tld.IsFollowing() {
				gauges(out)(d.following, 1, string(tld.Name))
			}
			for _, s := range escrow.Statuses(tx, tld) {
				d.collectStatus(out, &s, tx.Now(), string(tld.Name), s.Recipient.To, string(s.Recipient.Type))
			}
		}
		return nil
	})
}

func (d *escrowDescs) collectStatus(out chan<- prometheus.Metric, s *escrow.Status, now time.Time, labels ...string) {
	gauge := gauges(out)
	var failures uint32
	var due time.Time
	for _, open := range s.Open {
		failures = max(failures, open.Failures)
		if due.IsZero() || open.DueAt.Before(due) {
			due = open.DueAt
		}
	}
	gauge(d.open, float64(len(s.Open)), labels...)
	gauge(d.failures, float64(failures), labels...)
	if !due.IsZero() {
		gauge(d.left, due.Sub(now).Seconds(), labels...)
	}
	if s.Last != nil {
		gauge(d.last, float64(s.Last.Day.Unix()), labels...)
		gauge(d.bytes, float64(s.Last.Upload.Octets), labels...)
		gauge(d.names, float64(s.Last.Upload.Domains()), labels...)
		gauge(d.omitted, float64(s.Last.Upload.Omitted), labels...)
	}
}
