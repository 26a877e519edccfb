package node

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"runtime"
	"runtime/debug"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"cadastre/cluster"
	"cadastre/dnsedge"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

const (
	metricsReadTimeout  = 5 * time.Second
	metricsWriteTimeout = 30 * time.Second
	metricsStopTimeout  = 2 * time.Second
	// readyLagEntries is how far behind the commit index a node may be and still be ready:
	// a moment of work at full load.
	readyLagEntries = 1000
	// readyCatchUp is how long a node may take to apply what the leader had committed when it was asked.
	readyCatchUp = time.Second
	// readyAlarmAge is how long a zone may go unpublished, such as while its first keys are made.
	readyAlarmAge = 10 * time.Second
	// readyContactAge is how long a follower may not have heard from its leader.
	readyContactAge = 5 * time.Second
)

// nodeCollector reads the numbers of a node when they are asked for.
type nodeCollector struct {
	// now and skipped are the clock, and the parts to leave out. A rehearsal has its own.
	now     func() time.Time
	skipped []string

	node      *node
	storage   *storageDescs
	backup    *backupDescs
	escrow    *escrowDescs
	tmch      *tmchDescs
	outbox    *outboxDescs
	prober    *proberDescs
	mail      *mailDescs
	billing   *billingDescs
	waits     *prometheus.Desc
	freezes   freezeDescs
	surges    *surgeDescs
	rehearsal *rehearsalDescs
	work      *raftDescs
	epp       *eppDescs
	seed      *seedDescs
	grpc      *grpcDescs
	transfers *transferDescs
	dnsVolume *dnsDescs
	rdap      *rdapDescs
	ports     *portDescs
	api       *apiDescs
	token     *tokenDescs
	acme      *acmeDescs
	failed    *prometheus.Desc

	term, isLeader, applied, commit, lastLog, peers               *prometheus.Desc
	dnsQueries, dnsResponses, dnsDropped, dnsRcodes               *prometheus.Desc
	dnsTruncated, dnsTCPConns, dnsSerial, dnsNames                *prometheus.Desc
	dnsBehind, dnsRefreshFailures, whoisQueries, whoisRefusals    *prometheus.Desc
	contactSeconds, dnsTCPRejected, certExpirySecond              *prometheus.Desc
	unconfirmed, held, overdueRequests                            *prometheus.Desc
	zoneBlocked, zoneKeys, zoneHeld, zoneDelegations, zoneRenewal *prometheus.Desc
	observed                                                      *prometheus.Desc
	dnsOverflow, dnsRateLimited, certStale, clientExpirySecond    *prometheus.Desc
	zoneLost, logDropped                                          *prometheus.Desc
	whoisLimited, whoisAvailability, crawlers, panics             *prometheus.Desc
}

func newNodeCollector(n *node) *nodeCollector {
	desc := func(name, help string, labels ...string) *prometheus.Desc {
		return prometheus.NewDesc("cadastre_"+name, help, labels, nil)
	}
	return &nodeCollector{
		node:    n,
		now:     time.Now,
		storage: newStorageDescs(desc), backup: newBackupDescs(desc), escrow: newEscrowDescs(desc), prober: newProberDescs(desc),
		work:               newRaftDescs(desc),
		tmch:               newTMCHDescs(desc),
		outbox:             newOutboxDescs(desc),
		transfers:          newTransferDescs(desc),
		dnsVolume:          newDNSDescs(desc),
		epp:                newEPPDescs(desc),
		seed:               newSeedDescs(desc),
		grpc:               newGRPCDescs(desc),
		rdap:               newRDAPDescs(desc),
		ports:              newPortDescs(desc),
		api:                newAPIDescs(desc),
		token:              newTokenDescs(desc),
		acme:               newACMEDescs(desc),
		mail:               newMailDescs(desc),
		billing:            newBillingDescs(desc),
		waits:              newRegistrarWaitsDesc(desc),
		freezes:            newFreezeDescs(desc),
		surges:             newSurgeDescs(desc),
		rehearsal:          newRehearsalDescs(desc),
		failed:             desc("metrics_failed", "1 for each part of these metrics that is missing because of an error. The log has the error.", "part"),
		term:               desc("raft_term", "Current Raft term."),
		isLeader:           desc("raft_is_leader", "1 while this node leads and serves, else 0."),
		applied:            desc("applied_index", "Highest log index applied to this node's database."),
		commit:             desc("raft_commit_index", "Highest log index that this node knows to be committed."),
		lastLog:            desc("raft_last_log_index", "Last index in this node's log."),
		peers:              desc("raft_members", "Nodes in the Raft configuration.", "suffrage"),
		contactSeconds:     desc("raft_leader_contact_seconds", "Time since this node last heard from its leader."),
		dnsQueries:         desc("dns_queries_total", "DNS messages received.", "transport"),
		dnsResponses:       desc("dns_responses_total", "DNS replies sent.", "transport"),
		dnsDropped:         desc("dns_dropped_total", "DNS messages that get no reply.", "transport"),
		dnsTruncated:       desc("dns_truncated_total", "DNS replies with TC set.", "transport"),
		dnsRcodes:          desc("dns_rcodes_total", "DNS replies by response code.", "transport", "rcode"),
		dnsTCPConns:        desc("dns_tcp_connections", "Open DNS connections over TCP."),
		dnsTCPRejected:     desc("dns_tcp_rejected_total", "DNS connections that were refused, or closed to make room, because a limit was reached."),
		dnsSerial:          desc("dns_zone_serial", "SOA serial served.", "tld"),
		dnsBehind:          desc("dns_zone_behind", "1 while the name server serves an older serial than this node's database has, else 0.", "tld"),
		held:               desc("registrar_changes_held", "Changes that wait for manual review, from registrars that have an hourly change limit."),
		unconfirmed:        desc("proposals_unconfirmed", "Urgent commands that no second person has confirmed within a day, or that were refused and are not undone yet."),
		overdueRequests:    desc("data_requests_overdue", "Requests for withheld data that have had no answer for more than 72 hours."),
		zoneHeld:           desc("zone_held_since_seconds", "Unix time at which publication of the zone was paused, or 0 if it is not paused.", "tld"),
		zoneDelegations:    desc("zone_delegations", "Delegations in the published zone.", "tld"),
		zoneLost:           desc("zone_lost_delegations", "Delegations lost within seven days, if a tenth of the zone or more; else 0.", "tld"),
		zoneRenewal:        desc("zone_signature_renewal_seconds", "Unix time at which the zone's next signatures are due for renewal. A time in the past means that renewal is late.", "tld"),
		zoneBlocked:        desc("zone_publish_blocked_since_seconds", "Unix time since which the leader has been unable to update the zone, or 0.", "tld"),
		zoneKeys:           desc("zone_key_trouble_since_seconds", "Unix time since which the zone's keys or its DS record at the parent have needed attention, or 0.", "tld"),
		observed:           desc("observed_findings", "Findings from this node's checks of what resolvers and registrars see. Only the leader checks the parents.", "kind"),
		dnsNames:           desc("dns_zone_names", "Names in the zone as served.", "tld"),
		dnsRefreshFailures: desc("dns_refresh_failures_total", "Failed attempts of the name server to load zone updates."),
		dnsOverflow:        desc("dns_udp_overflow_total", "DNS datagrams dropped because a socket's queue in the kernel was full."),
		dnsRateLimited:     desc("dns_rate_limited_total", "DNS replies over UDP dropped or truncated by the rate limit."),
		whoisQueries:       desc("whois_queries_total", "WHOIS queries answered."),
		whoisRefusals:      desc("whois_refused_total", "WHOIS connections refused."),
		whoisLimited:       desc("whois_limited_total", "WHOIS queries refused by the rate limit."),
		crawlers:           desc("crawlers_total", "Networks that hit the rate limit. Each counts once in ten minutes, for up to 256 networks.", "service"),
		whoisAvailability:  desc("whois_availability_queries_total", "WHOIS queries for a one-line answer about availability."),
		logDropped:         desc("log_lines_dropped_total", "Lines of the log that were lost because its reader was gone or too slow."),
		panics:             desc("panics_total", "Queries, calls and background tasks that failed because of a bug. The log has the stack trace.", "service"),
		certExpirySecond:   desc("certificate_expiry_seconds", "Unix time at which the node's certificate, or a service's own certificate, expires.", "service"),
		clientExpirySecond: desc("client_certificate_expiry_seconds", "Unix time at which a client certificate expires, for clients that connected since this node started and are not shut out.", "kind", "name"),
		certStale:          desc("certificate_renewal_failed", "1 if a service's certificate files are unusable, so that it still uses an older certificate, else 0.", "service"),
	}
}

// Describe implements prometheus.Collector.
func (c *nodeCollector) Describe(out chan<- *prometheus.Desc) { prometheus.DescribeByCollect(c, out) }

// Collect implements prometheus.Collector.
func (c *nodeCollector) Collect(out chan<- prometheus.Metric) {
	n := c.node
	c.collectPart(out, "raft", c.collectRaft)
	c.collectPart(out, "certificates", c.collectCertificates)
	c.collectPart(out, "zones", c.collectZones)
	c.collectPart(out, "observed", func(out chan<- prometheus.Metric) { collectObserved(out, c.observed, n.watch.Findings()) })
	c.collectPart(out, "proposals", c.collectProposals)
	c.collectPart(out, "storage", func(out chan<- prometheus.Metric) { c.storage.collect(out, n) })
	c.collectPart(out, "backup", func(out chan<- prometheus.Metric) { c.backup.collect(out, n) })
	c.collectPart(out, "escrow", func(out chan<- prometheus.Metric) { c.escrow.collect(out, n) })
	c.collectPart(out, "tmch", func(out chan<- prometheus.Metric) { c.tmch.collect(out, n) })
	c.collectPart(out, "outbox", func(out chan<- prometheus.Metric) { c.outbox.collect(out, n) })
	c.collectPart(out, "prober", func(out chan<- prometheus.Metric) { c.prober.collect(out, n) })
	c.collectPart(out, "mail", func(out chan<- prometheus.Metric) { c.mail.collect(out, n) })
	c.collectPart(out, "billing", func(out chan<- prometheus.Metric) { c.billing.collect(out, n) })
	c.collectPart(out, "registrar_waits", func(out chan<- prometheus.Metric) { collectRegistrarWaits(out, c.waits, n) })
	c.collectPart(out, "freezes", func(out chan<- prometheus.Metric) { c.freezes.collect(out, n) })
	c.collectPart(out, "surges", func(out chan<- prometheus.Metric) { c.surges.collect(out, n) })
	c.collectPart(out, "rehearsal", func(out chan<- prometheus.Metric) { c.rehearsal.collect(out, n) })
	c.collectPart(out, "work", func(out chan<- prometheus.Metric) { c.work.collect(out, n) })
	c.collectPart(out, "epp", func(out chan<- prometheus.Metric) { c.epp.collect(out, n) })
	c.collectPart(out, "seed", func(out chan<- prometheus.Metric) { c.seed.collect(out, n) })
	c.collectPart(out, "grpc", func(out chan<- prometheus.Metric) { c.grpc.collect(out, n) })
	c.collectPart(out, "token", func(out chan<- prometheus.Metric) { c.token.collect(out, n) })
	c.collectPart(out, "panics", func(out chan<- prometheus.Metric) { collectPanics(counters(out), c.panics, n) })
	c.collectPart(out, "log", func(out chan<- prometheus.Metric) { counters(out)(c.logDropped, n.logQueue.Dropped()) })
	c.collectPart(out, "api", func(out chan<- prometheus.Metric) { c.api.collect(out, n) })
	c.collectPart(out, "rdap", c.collectRDAP)
	c.collectPart(out, "whois", c.collectWHOIS)
	c.collectPart(out, "dns", c.collectDNS)
}

// collectPart keeps a panic within one part of the metrics: outside of it, it would end the process.
func (c *nodeCollector) collectPart(out chan<- prometheus.Metric, part string, collect func(chan<- prometheus.Metric)) {
	if slices.Contains(c.skipped, part) {
		return
	}
	defer func() {
		if cause := recover(); cause != nil {
			c.node.logger.Error("a part of the metrics cannot be collected", "part", part, "cause", fmt.Sprint(cause), "stack", string(debug.Stack()))
			out <- prometheus.MustNewConstMetric(c.failed, prometheus.GaugeValue, 1, part)
		}
	}()
	collect(out)
}

func (c *nodeCollector) collectCertificates(out chan<- prometheus.Metric) {
	gauge := gauges(out)
	gauge(c.certExpirySecond, float64(c.node.creds.Certificate().NotAfter.Unix()), "node")
	gauge(c.certStale, 0, "node") // whose files are not used before they are good
	c.acme.collect(out, c.node)
	for _, files := range c.node.certificates {
		expires, isStale := files.state()
		gauge(c.certExpirySecond, float64(expires.Unix()), files.service)
		gauge(c.certStale, boolValue(isStale), files.service)
	}
	for _, client := range cluster.AdmittedClients(c.node.creds, c.node.store).Expiries(time.Now()) {
		gauge(c.clientExpirySecond, float64(client.Expires.Unix()), string(client.Kind), client.Name)
	}
}

func (c *nodeCollector) collectRaft(out chan<- prometheus.Metric) {
	gauge := gauges(out)
	gauge(c.applied, float64(c.node.raft.AppliedIndex()))
	if status, err := c.node.raft.Status(); err == nil {
		gauge(c.term, float64(status.Term))
		gauge(c.isLeader, boolValue(status.IsServing))
		gauge(c.commit, float64(status.CommitIndex))
		gauge(c.lastLog, float64(status.LastLogIndex))
		if !status.LastContact.IsZero() {
			gauge(c.contactSeconds, time.Since(status.LastContact).Seconds())
		}
	}
	if servers, err := c.node.raft.Servers(); err == nil {
		count := map[string]int{"voter": 0, "nonvoter": 0}
		for _, s := range servers {
			count[string(s.Suffrage)]++
		}
		for suffrage, members := range count {
			gauge(c.peers, float64(members), suffrage)
		}
	}
}

// unconfirmedAfter is how long a second person has to confirm what was done at once.
const unconfirmedAfter = 24 * time.Hour

// collectProposals tells how much was done at once that nobody has confirmed within a day, or that was refused and is not undone, and
// how much waits of registrars with a limit, and how many requests for data are overdue.
func (c *nodeCollector) collectProposals(out chan<- prometheus.Metric) {
	unconfirmed, held, overdue := 0, 0, 0
	now := c.now()
	_ = c.node.store.View(func(tx *store.ReadTx) error { // a failing store ends the node
		tx.EachOpenProposal(store.QueueOfUnsettled, 0, func(p *registry.Proposal) bool {
			if p.State == registry.ProposalDisputed || now.Sub(p.At) > unconfirmedAfter {
				unconfirmed++
			}
			return true
		})
		tx.EachOpenProposal(store.QueueOfRegistrars, 0, func(p *registry.Proposal) bool {
			if author, found := tx.Registrar(registry.RegistrarID(p.Author)); found && author.ChangeLimit > 0 {
				held++
			}
			return true
		})
		tx.EachDataRequest(false, func(r *registry.DataRequest) bool { // oldest first
			isOverdue := tx.Now().After(r.DueAt())
			if isOverdue {
				overdue++
			}
			return isOverdue
		})
		return nil
	})
	gauges(out)(c.overdueRequests, float64(overdue))
	gauges(out)(c.unconfirmed, float64(unconfirmed))
	gauges(out)(c.held, float64(held))
}

// collectZones tells of every zone since when it is not published.
func (c *nodeCollector) collectZones(out chan<- prometheus.Metric) {
	gauge := gauges(out)
	blocked := map[registry.DomainName]float64{}
	_ = c.node.store.View(func(tx *store.ReadTx) error { // a failing store ends the node
		for _, tld := range tx.TLDs() {
			blocked[tld.Name] = 0
			guard, since := tx.ZoneGuard(tld.Name), 0.0
			if !guard.HeldAt.IsZero() {
				since = float64(guard.HeldAt.Unix())
			}
			gauge(c.zoneHeld, since, string(tld.Name))
			if at := tx.NextResign(tld.Name); !at.IsZero() {
				gauge(c.zoneRenewal, float64(at.Unix()), string(tld.Name))
			}
			if guard.IsCounted {
				gauge(c.zoneLost, float64(policy.LargeLoss(guard.Departures, guard.Delegations, tx.Now()).Lost), string(tld.Name))
				gauge(c.zoneDelegations, float64(guard.Delegations), string(tld.Name))
			}
		}
		return nil
	})
	for _, alarm := range c.node.alarms.List() {
		blocked[alarm.TLD] = float64(alarm.Since.Unix())
	}
	troubled := map[registry.DomainName]float64{}
	for _, alarm := range c.node.keyAlarms.List() {
		troubled[alarm.TLD] = float64(alarm.Since.Unix())
	}
	for tld, since := range blocked {
		gauge(c.zoneBlocked, since, string(tld))
		gauge(c.zoneKeys, troubled[tld], string(tld))
	}
}

func (c *nodeCollector) collectRDAP(out chan<- prometheus.Metric) {
	counter := counters(out)
	c.rdap.collect(counter, c.node)
	c.ports.collect(counter, c.node)
	if c.node.rdap != nil {
		counter(c.crawlers, c.node.rdap.Stats().Crawlers, "rdap")
	}
}

func (c *nodeCollector) collectWHOIS(out chan<- prometheus.Metric) {
	if c.node.whois == nil {
		return
	}
	counter, stats := counters(out), c.node.whois.Stats()
	counter(c.whoisQueries, stats.Queries)
	counter(c.whoisRefusals, stats.Refused)
	counter(c.whoisLimited, stats.Limited)
	counter(c.whoisAvailability, stats.Availability)
	counter(c.crawlers, stats.Crawlers, "whois")
}

func (c *nodeCollector) collectDNS(out chan<- prometheus.Metric) {
	if c.node.dns == nil {
		return
	}
	counter, gauge := counters(out), gauges(out)
	stats := c.node.dns.Stats()
	for _, t := range []string{"udp", "tcp"} {
		sums := stats.UDP
		if t == "tcp" {
			sums = stats.TCP
		}
		counter(c.dnsQueries, sums.Queries, t)
		counter(c.dnsResponses, sums.Responses, t)
		counter(c.dnsDropped, sums.Dropped, t)
		counter(c.dnsTruncated, sums.Truncated, t)
		for rcode, replies := range sums.Rcodes {
			if replies > 0 {
				counter(c.dnsRcodes, replies, t, fmt.Sprint(rcode))
			}
		}
	}
	gauge(c.dnsTCPConns, float64(stats.TCPConns))
	counter(c.dnsTCPRejected, stats.TCPRejected)
	c.dnsVolume.collect(out, &stats)
	gauge(c.dnsVolume.drained, boolValue(c.node.checkDrained()))
	c.transfers.collect(out, &stats.Transfers, c.node.dns.Secondaries())
	counter(c.dnsOverflow, stats.UDPOverflow)
	counter(c.dnsRateLimited, stats.RateLimited)
	counter(c.dnsRefreshFailures, stats.RefreshFailures)
	for _, zone := range stats.Zones {
		gauge(c.dnsSerial, float64(zone.Serial), zone.TLD)
		gauge(c.dnsNames, float64(zone.Names), zone.TLD)
	}
	_ = c.node.store.View(func(tx *store.ReadTx) error { // a failing store ends the node
		for _, zone := range stats.Zones {
			gauge(c.dnsBehind, boolValue(tx.ZoneState(registry.DomainName(zone.TLD)).Serial != zone.Serial), zone.TLD)
		}
		return nil
	})
}

// counters and gauges return what gives out one metric of their kind.
func counters(out chan<- prometheus.Metric) func(*prometheus.Desc, uint64, ...string) {
	return func(desc *prometheus.Desc, v uint64, labels ...string) {
		out <- prometheus.MustNewConstMetric(desc, prometheus.CounterValue, float64(v), labels...)
	}
}

func gauges(out chan<- prometheus.Metric) func(*prometheus.Desc, float64, ...string) {
	return func(desc *prometheus.Desc, v float64, labels ...string) {
		out <- prometheus.MustNewConstMetric(desc, prometheus.GaugeValue, v, labels...)
	}
}

func boolValue(b bool) float64 {
	if b {
		return 1
	}
	return 0
}

// metricsHandler answers with what the collectors have. A series that is wrong is left out, logged and counted; the others
// are there.
func metricsHandler(logger *slog.Logger, own ...prometheus.Collector) http.Handler {
	registry := prometheus.NewRegistry()
	registry.MustRegister(own...)
	registry.MustRegister(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	return promhttp.HandlerFor(registry, promhttp.HandlerOpts{
		ErrorHandling: promhttp.ContinueOnError, Registry: registry, ErrorLog: slog.NewLogLogger(logger.Handler(), slog.LevelError),
	})
}

// serveMetrics answers /metrics, /livez, /readyz and /dnsz until ctx ends.
func (n *node) serveMetrics(ctx context.Context) error {
	build := prometheus.NewGauge(prometheus.GaugeOpts{
		Name: "cadastre_build_info", Help: "1, labelled with what was built.",
		ConstLabels: prometheus.Labels{"version": BuildVersion(), "go": runtime.Version(), "node": n.cfg.NodeID, "cluster": n.creds.ClusterID()},
	})
	build.Set(1)
	mux := http.NewServeMux()
	mux.Handle("GET /metrics", metricsHandler(n.logger, build, newNodeCollector(n)))
	mux.HandleFunc("GET /livez", func(w http.ResponseWriter, _ *http.Request) { writeHealth(w, nil) })
	mux.HandleFunc("GET /readyz", func(w http.ResponseWriter, r *http.Request) { writeHealth(w, n.readiness(r.Context())) })
	if n.dns != nil {
		mux.HandleFunc("GET /dnsz", n.serveDNSHealth)
	}
	n.cfg.Metrics.handleProfiles(mux)
	server := &http.Server{
		Handler: mux, ReadHeaderTimeout: metricsReadTimeout, ReadTimeout: metricsReadTimeout,
		WriteTimeout: metricsWriteTimeout, MaxHeaderBytes: 16 << 10,
	}
	stopped := make(chan error, 1)
	stop := context.AfterFunc(ctx, func() {
		graceful, cancel := context.WithTimeout(context.Background(), metricsStopTimeout)
		defer cancel()
		stopped <- errors.Join(server.Shutdown(graceful), server.Close())
	})
	err := server.Serve(n.metrics)
	if stop() {
		return fmt.Errorf("serve metrics on %s: %w", n.metrics.Addr(), err)
	}
	if err := <-stopped; err != nil {
		n.logger.Debug("slow readers of metrics were cut off", "error", err)
	}
	return nil
}

// tooOld says so of data that are older than dns.max_age allows. The cluster's time grows with every tick of a leader.
func (n *node) tooOld(now time.Time) (reasons []string) {
	most := time.Duration(n.cfg.DNS.MaxAge)
	if most == 0 {
		return nil
	}
	err := n.store.View(func(tx *store.ReadTx) error {
		if age := now.Sub(tx.Now()); tx.ClockMode() == registry.ClockSystem && age > most {
			reasons = append(reasons, fmt.Sprintf("the zones are %s old, dns.max_age is %s", age.Round(time.Second), most))
		}
		return nil
	})
	if err != nil {
		return []string{err.Error()}
	}
	return reasons
}

// readiness is unreadiness, once this node has applied what the leader had committed when it was asked.
func (n *node) readiness(ctx context.Context) []string {
	if reasons := n.unreadiness(); len(reasons) > 0 {
		return reasons
	}
	leaderID, _ := n.raft.Leader()
	timeout := n.peers.Timeout(readyCatchUp, leaderID).Round(time.Second)
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	if err := n.forwarder.Linearizable(ctx); err != nil {
		return []string{fmt.Sprintf("has not applied within %s what the leader has committed: %v", timeout, err)}
	}
	return nil
}

// unreadiness lists why this node should get no work, nothing if it should.
func (n *node) unreadiness() []string {
	if n.fenced.Load() {
		return []string{"the node is fenced: its state differs from the leader's"}
	}
	if err := n.failure(); err != nil {
		return []string{"needs a restart, and answers only DNS until then: " + exitReason(err.Error())}
	}
	if stall, _ := n.raft.Stall(); stall != "" {
		return []string{"has left Raft for now, because " + stall}
	}
	status, err := n.raft.Status()
	if err != nil {
		return []string{err.Error()}
	}
	var reasons []string
	if n.dns != nil && n.dns.IsLoading() {
		reasons = append(reasons, dnsedge.StillLoading)
	}
	if disk := n.raft.Disk(); disk.IsLow {
		reasons = append(reasons, fmt.Sprintf("%d MiB are free on the disk, the low-water mark is %d MiB", disk.FreeBytes>>20, disk.LowWaterBytes>>20))
	}
	if step := n.raft.ClockStep(); step != 0 {
		reasons = append(reasons, fmt.Sprintf("this machine's clock is %s ahead of the cluster's time", step.Round(time.Second)))
	}
	for _, alarm := range n.alarms.List() {
		if time.Since(alarm.Since) > readyAlarmAge {
			reasons = append(reasons, fmt.Sprintf("the zone %s is not published since %s: %s", alarm.TLD, alarm.Since.UTC().Format(time.RFC3339), alarm.Reason))
		}
	}
	if expired := n.creds.Expired(time.Now()); expired != "" {
		reasons = append(reasons, expired)
	}
	if status.LeaderID == "" {
		reasons = append(reasons, "no leader is known")
	}
	if !status.IsMember {
		reasons = append(reasons, "the node is not in the Raft configuration")
	}
	if status.CommitIndex > status.AppliedIndex+readyLagEntries {
		reasons = append(reasons, fmt.Sprintf("applied index %d is behind commit index %d", status.AppliedIndex, status.CommitIndex))
	}
	if age := time.Since(status.LastContact); !status.LastContact.IsZero() && age > readyContactAge {
		reasons = append(reasons, fmt.Sprintf("not heard from the leader for %s", age.Round(time.Second)))
	}
	return reasons
}

func writeHealth(w http.ResponseWriter, reasons []string) {
	w.Header().Set("Content-Type", "application/json")
	if len(reasons) > 0 {
		w.WriteHeader(http.StatusServiceUnavailable)
	}
	_ = json.NewEncoder(w).Encode(map[string]any{"ok": len(reasons) == 0, "reasons": append([]string{}, reasons...)}) // the client may be gone
}
