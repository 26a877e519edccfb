package node

import (
	"bytes"
	"errors"
	"fmt"
	"net/url"

	"github.com/prometheus/client_golang/prometheus"

	"cadastre/admin"
	"cadastre/escrow/icann"
	"cadastre/escrow/sealed"
	"cadastre/outbox/tmch"
	"cadastre/store"
)

// TMCHConfig has the addresses and secrets for the Trademark Clearinghouse. There are no defaults.
type TMCHConfig struct {
	URL        string `toml:"url" doc:"The node fetches the lists from this address of the clearinghouse's database, and reports registrations to it. If it is empty, the node does neither."`
	LoginDir   string `toml:"login_dir" is:"file" doc:"This directory has one file for each TLD, named after the TLD, with its USER:PASSWORD at the clearinghouse. It is required if url is set."`
	PGPKeyFile string `toml:"pgp_key_file" is:"file" doc:"This file has the OpenPGP public key with which the clearinghouse signs its lists. It is required if url is set."`
	CRLURL     string `toml:"crl_url" doc:"The node fetches the CRL of the clearinghouse's CA from this address. If it is empty, the node does not."`
}

func (c *TMCHConfig) validate() error {
	if u, err := url.Parse(c.CRLURL); c.CRLURL != "" && (err != nil || u.Host == "" || (u.Scheme != "http" && u.Scheme != "https")) {
		return errors.New(`key "tmch.crl_url": want an address that begins with http:// or https://`)
	}
	switch {
	case c.URL == "" && c.LoginDir+c.PGPKeyFile != "":
		return errors.New(`key "tmch.url" is required while "tmch.login_dir" or "tmch.pgp_key_file" is set`)
	case c.URL == "":
		return nil
	case c.LoginDir == "" || c.PGPKeyFile == "":
		return errors.New(`keys "tmch.login_dir" and "tmch.pgp_key_file" are required while "tmch.url" is set`)
	}
	if err := icann.CheckURL(c.URL); err != nil {
		return fmt.Errorf(`key "tmch.url": %w`, err)
	}
	return nil
}

// checkSignature reads the key each time, so that it can be replaced while the node runs.
func (c *TMCHConfig) checkSignature(list, signature []byte) error {
	keys, err := sealed.ReadKeys(c.PGPKeyFile)
	if err != nil {
		return err
	}
	return sealed.CheckSignature(bytes.NewReader(list), bytes.NewReader(signature), keys)
}

func (n *node) startClearinghouse(s *stage) {
	c := &n.cfg.TMCH
	client := &tmch.Client{URL: c.URL, CRLURL: c.CRLURL, LoginDir: c.LoginDir, CheckSignature: c.checkSignature}
	if c.URL != "" || c.CRLURL != "" {
		n.startOutboxJob(s, client.FetchJob(n.outboxSender()))
	}
	if c.URL != "" {
		n.alwaysSends.Store(true) // so that a held outbox is a finding
		n.startOutboxJob(s, client.ReportJob(n.outboxSender()))
	}
}

// tmchDescs describes the metrics about the clearinghouse and about monthly reports. They come from
// the state, so every node reports them even if the sending node is dead.
type tmchDescs struct{ stale, waited, rejected, unsent *prometheus.Desc }

func newTMCHDescs(desc func(name, help string, labels ...string) *prometheus.Desc) *tmchDescs {
	return &tmchDescs{
		stale: desc("tmch_list_stale",
			"1 if a launch phase that runs, or starts within a week, needs a list of the Trademark Clearinghouse that is missing or older than 36 hours, else 0.", "list"),
		waited:   desc("tmch_report_waited_seconds", "Age of the oldest registration whose report the Trademark Clearinghouse has yet to judge; 0 if there is none."),
		rejected: desc("tmch_rejected_reports", "Registrations whose report the Trademark Clearinghouse has rejected, and which wait for an operator."),
		unsent:   desc("icann_reports_unsent", "Monthly reports that this node is set up to send, and that ICANN has not accepted a day after their month."),
	}
}

func (d *tmchDescs) collect(out chan<- prometheus.Metric, n *node) {
	gauge := gauges(out)
	_ = n.store.View(func(tx *store.ReadTx) error { // it fails while the state is replaced
		status := admin.ClearinghouseStatus(tx)
		for _, list := range status.GetLists() {
			gauge(d.stale, boolValue(list.GetNeeded() && (list.GetState() == "missing" || list.GetState() == "stale")), list.GetList())
		}
		var waitedMs int64
		var rejected uint64
		for _, s := range status.GetReports() {
			rejected += s.GetRejected()
			if s.GetOldestAtMs() != 0 {
				waitedMs = max(waitedMs, status.GetNowMs()-s.GetOldestAtMs())
			}
		}
		gauge(d.waited, float64(waitedMs)/1000)
		gauge(d.rejected, float64(rejected))
		gauge(d.unsent, float64(len(n.dueReports(tx))))
		return nil
	})
}
