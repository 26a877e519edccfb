package health

import (
	"time"

	"cadastre/query/holds"
)

// metricRule is an alert that a node can evaluate from its own metrics. "make reference" writes
// the same rule for Prometheus into deploy/prometheus/cadastre.rules.yml.
type metricRule struct {
	alert, urgency string
	// series are selectors as PromQL writes them, whose values are added. A selector that begins
	// with a minus sign is subtracted.
	series []string
	// by are the labels for whose values the rule is evaluated separately.
	by []string
	// measure is taken over the window, and the rule is met if comparing it with limit by op is true.
	measure measure
	window  time.Duration
	op      string
	limit   float64
	// hold is how long the rule must be met.
	hold time.Duration
	// about is "" for the node. Findings about anything else are the same on all nodes, and are shown
	// once. In about, text and command, {value} is the measure and {LABEL} the value of a label of by.
	// A command line within command ends with a comma, a semicolon or the string.
	about, text, command string

	// The fields below are only for Prometheus, which sees all nodes and has room for more words.

	// join is how the series are aggregated, such as "sum by (job)". By default, each series of a rule
	// about the node stands alone, and any other rule takes the maximum of the nodes.
	join string
	// expression replaces the one that follows from the fields. In it, {rule} is that one, {measure}
	// is the measure before any join, and {limit} is the limit.
	expression string
	// background are sentences that come before the command, and manual is a page that comes after it.
	background, manual string
}

// measure is what a rule takes of its series.
type measure int

const (
	current   measure = iota
	increase          // within the window
	perSecond         // the increase, divided by the window
	changes           // how often the value changed within the window
	p99               // of a histogram's observations within the window
	age               // seconds since the Unix time that the value is, unless that is 0
	// registryAge is age by the registry's clock, which in a test registry is not the machine's.
	registryAge
)

const day = 24 * time.Hour

// metricRules has a row for each alert that needs no more than one node's metrics.
var metricRules = []metricRule{
	// Replication.
	{alert: "CadastreLeaderSilent", urgency: Soon, series: []string{"cadastre_raft_leader_contact_seconds"}, op: ">", limit: 10, hold: time.Minute,
		text: "has not heard from its leader for {value} s, so its data is ageing", command: "cadastre doctor",
		background: "The node cannot reach the leader, so check the network and the firewall for the Raft port."},
	{alert: "CadastreElections", urgency: Soon, series: []string{"cadastre_raft_term"}, measure: changes, window: 15 * time.Minute, op: ">", limit: 3,
		text: "saw {value} elections in 15 minutes", command: "check the disks and the network; on slow links, raise raft.heartbeat on each node",
		background: "A disk is slow or the network loses packets."},
	{alert: "CadastreRepeatedInstalls", urgency: Soon, series: []string{"cadastre_raft_installs_total"}, measure: increase, window: time.Hour, op: ">", limit: 2,
		text: "copied the whole database {value} times in an hour", command: `restart it; if that does not help, see docs/operators/nodes.md, "Rebuild a node"`,
		background: "A healthy node copies the database once and then follows the log. This node does not."},
	{alert: "CadastreNodeFailed", urgency: Now, series: []string{"cadastre_node_failed"}, op: "==", limit: 1,
		text: "has failed, and answers only DNS until it is restarted", command: `see docs/operators/emergencies.md, "A disk hangs or fails"`,
		background: "Its zones get no changes and no new signatures meanwhile."},
	{alert: "CadastreDiskFilling", urgency: Soon, series: []string{"cadastre_disk_used_ratio"}, op: ">", limit: 0.79,
		hold: time.Hour, text: "its disk is at least 80% full", command: "free some space, or enlarge the disk",
		background: "Registrations are refused once the file system of the data directory is full."},
	{alert: "CadastreDiskHangs", urgency: Now, series: []string{"cadastre_disk_stalled"}, op: "==", limit: 1, hold: time.Minute,
		text: "has waited for its disk for more than a minute", command: `see docs/operators/emergencies.md, "A disk hangs or fails"`,
		background: "The node answers DNS from memory, so do not restart it."},
	{alert: "CadastreDiskStalls", urgency: Soon, series: []string{"cadastre_disk_stalls_total"}, measure: increase, window: time.Hour, op: ">", limit: 0,
		text: "times that it left Raft in the last hour because its disk was slow: {value}", command: `see docs/operators/emergencies.md, "A disk hangs or fails"`,
		background: "The node rejoins by itself."},
	{alert: "CadastreStateDiffers", urgency: Now, series: []string{"cadastre_state_hash_match"}, op: "==", limit: 0,
		text: "its data differs from the leader's", command: `see docs/operators/nodes.md, "Rebuild a node"`,
		background: "The node stops and does not start again until you rebuild it."},
	{alert: "CadastreStateNotCompared", urgency: Soon,
		series: []string{"cadastre_applied_index", "-cadastre_state_hash_compared_index"}, op: ">", limit: 100000, hold: 15 * time.Minute,
		text: "has not compared its data with the leader's for {value} entries, so damage would go unnoticed", command: "read its log and the leader's",
		background: "A comparison needs a majority of voters with the same data, so check `cadastre status`."},
	{alert: "CadastreCommitSlow", urgency: Soon, series: []string{"cadastre_raft_commit_seconds"},
		measure: p99, window: 5 * time.Minute, op: ">", limit: 1, hold: 5 * time.Minute,
		text: "one change in a hundred takes {value} s or more to commit", command: "look for a slow disk with cadastre doctor, and for an overloaded processor",
		join: "sum by (job, le)",
		background: "Registrars wait this long. The metric cadastre_raft_append_seconds shows a slow disk, and " +
			"cadastre_raft_apply_seconds an overloaded processor."},
	{alert: "CadastreClockWrong", urgency: Soon, series: []string{"cadastre_clock_step_seconds"}, op: "!=", limit: 0,
		text: "leads and ignores its own clock, which is {value} s ahead of the cluster's time", command: `see docs/operators/emergencies.md, "The time is wrong"`,
		background: "The node ignores its clock so that nothing expires by mistake. Correct the clock."},
	{alert: "CadastreCallsFail", urgency: Soon, series: []string{`cadastre_grpc_requests_total{code=~"Internal|Unknown|DataLoss"}`}, by: []string{"method"},
		measure: perSecond, window: 5 * time.Minute, op: ">", limit: 0.1, hold: 5 * time.Minute, text: "calls of {method} fail", command: "read its log",
		join: "sum by (job, method)", background: "The node that received the calls knows the cause."},
	{alert: "CadastreCallsRefused", urgency: Note, series: []string{`cadastre_grpc_requests_total{code=~"Unauthenticated|PermissionDenied"}`},
		measure: perSecond, window: 10 * time.Minute, op: ">", limit: 0.2, hold: 10 * time.Minute,
		text: "a client keeps making calls that its certificate does not allow", command: "if the client is a node that was removed, stop it",
		join: "sum by (job)", background: "The label method of cadastre_grpc_requests_total shows which calls."},

	// Tests of delegations.
	{alert: "CadastreDelegationsUntested", urgency: Soon,
		series: []string{`cadastre_delegation_tests_total{result="untested"}`}, measure: increase, window: 15 * time.Minute, op: ">", limit: 0,
		text:       "accepted {value} commands in 15 minutes without the test of their name servers that the policy asks for",
		command:    `see docs/staff/delegations.md, "Run a prober"`,
		background: "No prober completed the test in time."},
	{alert: "CadastreProberBehind", urgency: Soon, series: []string{"cadastre_prober_lag_seconds"}, op: ">", limit: 86400, hold: 30 * time.Minute,
		text: "its prober is more than a day behind its schedule", command: `see docs/staff/delegations.md, "Run a prober"`,
		background: "Delegations are tested less often than they should be."},

	// Mail.
	{alert: "CadastreMailBroken", urgency: Soon, series: []string{"cadastre_mail_broken"}, op: "==", limit: 1, hold: 5 * time.Minute,
		text: "cannot send mail", command: "cadastre mail test ADDRESS, with --addr of that node",
		background: "A test mail shows the reason.", manual: `docs/operators/mail.md, "Set it up"`},
	{alert: "CadastreMailLate", urgency: Soon, series: []string{"cadastre_mail_late_seconds"}, op: ">", limit: 3600,
		about: "cluster", text: "mail is more than an hour late", command: `see docs/operators/mail.md, "Set it up"`,
		background: "No node has [mail] in its configuration, or the one that sends cannot reach the relay."},
	{alert: "CadastreMailRefused", urgency: Soon, series: []string{"cadastre_mail_refused_notices"}, op: ">", limit: 0,
		about: "cluster", text: "notices that the relay does not take: {value}",
		command: "see its codes with cadastre mail list; for a wrong address: cadastre mail drop RECIPIENT; " +
			"after trouble of the relay that lasted five days: cadastre mail retry --all",
		background: "The relay's quota may be used up.", manual: `docs/operators/mail.md, "See what was sent"`},
	{alert: "CadastreMailFailed", urgency: Note, series: []string{`cadastre_mail_messages_total{result="failed"}`},
		measure: increase, window: 6 * time.Hour, op: ">", limit: 0,
		text: "mails that failed for good in six hours: {value}", command: "cadastre mail list --state failed",
		manual: `docs/operators/mail.md, "See what was sent"`},

	// The Trademark Clearinghouse and ICANN.
	{alert: "CadastreTrademarkListStale", urgency: Soon, series: []string{"cadastre_tmch_list_stale"}, by: []string{"list"}, op: "==", limit: 1,
		about: "cluster", text: "the trademark list {list} is missing or stale, and a running or near phase needs it", command: "cadastre tmch status",
		background: "A phase is near if it starts within a week. The status shows why the last download failed.",
		manual:     `docs/operators/icann.md, "Keep the lists current"`},
	{alert: "CadastreTrademarkReportsLate", urgency: Soon, series: []string{"cadastre_tmch_report_waited_seconds"}, op: ">", limit: 21600,
		about: "cluster", text: "the Trademark Clearinghouse has not taken the report of a registration after six hours, of 26 allowed",
		command: "cadastre tmch status",
		manual:  `docs/operators/icann.md, "A report is rejected"`},
	{alert: "CadastreTrademarkReportsRejected", urgency: Soon, series: []string{"cadastre_tmch_rejected_reports"}, op: ">", limit: 0,
		about: "cluster", text: "registrations whose report to the Trademark Clearinghouse is rejected: {value}",
		command: "see the lines at fault with cadastre tmch status",
		manual:  `docs/operators/icann.md, "A report is rejected"`},
	{alert: "CadastreMonthlyReportsUnsent", urgency: Soon, series: []string{"cadastre_icann_reports_unsent"}, op: ">", limit: 0, hold: 6 * time.Hour,
		about: "cluster", text: "monthly reports that ICANN has not accepted: {value}", command: "to try at once and see why: cadastre report send --tld TLD",
		background: "They are due 20 days after the month."},

	// Registrars.
	{alert: "CadastreTLDFrozen", urgency: Note, series: []string{"cadastre_tld_frozen"}, by: []string{"tld"}, op: ">", limit: 0,
		about: "{tld}", text: "is frozen, so registrars can change nothing in it", command: "cadastre freeze off --tld {tld} --reason TEXT",
		background: "A freeze lasts until staff end it.", manual: `docs/staff/cases.md, "Freeze a TLD"`},
	{alert: "CadastreRegistryFrozen", urgency: Note, series: []string{"cadastre_registry_frozen"}, op: ">", limit: 0,
		about: "cluster", text: "all TLDs are frozen, so registrars can change nothing", command: "cadastre freeze off --all --reason TEXT",
		background: "A freeze lasts until staff end it.", manual: `docs/staff/cases.md, "Freeze a TLD"`},
	{alert: "CadastreNamesAwaitRegistrar", urgency: Soon, series: []string{"cadastre_names_awaiting_registrar"}, by: []string{"registrar"}, op: ">", limit: 0,
		about: "{registrar}", text: "names that have been kept for 30 days because it cannot renew them: {value}",
		command:    "let it renew them again, or run cadastre registrar move {registrar} --to REGISTRAR",
		background: "They are kept, unpaid, until the registrar is active and accredited again, or they move to another one.",
		manual:     `docs/staff/registrars.md, "Suspend a registrar"`},

	// Billing.
	{alert: "CadastreNamesWaitForBooks", urgency: Soon, series: []string{"cadastre_billing_names_waiting"},
		by: []string{"needs"}, op: ">", limit: 0, about: "cluster",
		text: "names of direct customers that wait for {needs}: {value}", command: "cadastre billing requests --show held",
		background: "Their holders may have paid. The held requests show what the bookkeeper has to do.",
		manual:     `docs/staff/customers-money.md, "When names wait for you"`},
	{alert: "CadastreNamesWithoutHolder", urgency: Soon, series: []string{"cadastre_billing_names_without_holder"}, op: ">", limit: 0,
		about: "cluster", text: "names that are due and have no holder to ask for payment: {value}", command: "cadastre billing status",
		background: "They are kept, unpaid, until staff act.", manual: `docs/staff/direct-customers.md, "When names wait for you"`},
	{alert: "CadastreClosingWaits", urgency: Soon, series: []string{"cadastre_billing_closing_waits"}, op: "==", limit: 1,
		about: "cluster", text: "the closing of a month waits for a registrar's billing details or for a decision about earlier sales",
		command:    "cadastre billing status",
		background: "Registrars get no further invoices until then.", manual: `docs/staff/invoices.md, "Close the month"`},
	{alert: "CadastreInvoicesHeld", urgency: Soon, series: []string{"cadastre_billing_invoices_held"}, op: "==", limit: 1,
		about: "cluster", text: holds.Named(holds.Billing).Effect + " since a restore", command: holds.Named(holds.Billing).Step(),
		background: "Staff must confirm the last invoice number.", manual: `docs/operators/restore.md, "Confirm the invoices"`},

	// The program and its secrets.
	{alert: "CadastreLogLinesLost", urgency: Soon, series: []string{"cadastre_log_lines_dropped_total"}, measure: increase, window: time.Hour, op: ">", limit: 0,
		text:       "lines of its log that were lost in the last hour, because their reader was gone or too slow: {value}",
		command:    "repair what collects its log, such as journald; if that was stopped, restart the node too",
		background: "The node keeps running."},
	{alert: "CadastreProgramFaults", urgency: Soon, series: []string{"cadastre_panics_total"},
		by: []string{"service"}, measure: increase, window: 10 * time.Minute, op: ">", limit: 0,
		text: "hit a bug in {service} within the last ten minutes", command: "please report the stack trace from its log",
		background: "A query or call failed because of a bug in Cadastre. The node keeps running."},
	{alert: "CadastreScrubOverdue", urgency: Soon, series: []string{"cadastre_scrub_overdue"}, op: "==", limit: 1, hold: time.Hour,
		text: "may still have personal data in its files that was erased more than a week ago", command: "check its free disk space, and read its log",
		background: "The node has not rewritten its files since the erasure.", manual: "docs/operators/backup.md"},
	{alert: "CadastreErasureSlow", urgency: Soon, series: []string{"cadastre_erasure_oldest_seconds"}, op: ">", limit: 24 * 3600,
		about: "cluster", text: "an erasure has not ended after a day, so its data can still be read, and later erasures wait",
		command:    "cadastre contact erasures",
		background: "The list of erasures shows which have ended, and `cadastre status` whether the work has stopped.", manual: "docs/staff/data-requests.md"},
	{alert: "CadastreMetricsIncomplete", urgency: Soon, series: []string{"cadastre_metrics_failed"}, by: []string{"part"}, op: "==", limit: 1,
		text: "cannot collect its {part} metrics, so some problems would go unnoticed", command: "read its log",
		expression: `{rule} or increase(promhttp_metric_handler_errors_total{job=~"cadastre.*"}[15m]) > 0`,
		background: "Alerts that need the missing metrics cannot fire."},
	{alert: "CadastreCertificateNotRenewed", urgency: Soon, series: []string{"cadastre_certificate_renewal_failed"},
		by: []string{"service"}, op: "==", limit: 1, hold: 10 * time.Minute,
		text: "cannot use the new certificate files of {service}, and would not start with them", command: "read its log, and fix the files before the next restart",
		background: "The node still uses the old certificate."},
	{alert: "CadastreACMEOrderFailed", urgency: Soon, series: []string{"cadastre_acme_order_failed"}, by: []string{"host"}, op: "==", limit: 1,
		about: "cluster", text: "the certificate of {host} could not be obtained or renewed", command: `see docs/operators/web.md, "An order fails"`,
		background: "The nodes keep the certificate that they have, and try again. Their logs have the CA's answer."},
	{alert: "CadastreACMECertificateEnds", urgency: Now, series: []string{"cadastre_acme_lifetime_used_ratio"}, by: []string{"host"}, op: ">", limit: 0.9,
		text: "its certificate of {host} is in the last tenth of its lifetime, or has expired", command: `see docs/operators/web.md, "An order fails"`,
		background: "Its renewal is long overdue. Remove the cause that the log gives, or set tls_cert for the service."},
	{alert: "CadastreAuthorityRotationUnfinished", urgency: Soon, series: []string{"cadastre_trusted_authorities"}, op: ">", limit: 1, hold: 7 * day,
		about: "cluster", text: "the replacement of the CA has been unfinished for a week", command: finishRotationCommand,
		background: "Certificates from the old CA are still accepted."},
	{alert: "CadastreGossipRotationUnfinished", urgency: Note, series: []string{"cadastre_gossip_keys"}, op: ">", limit: 1, hold: day,
		text: "still has an old gossip key", command: "cadastre gossip rotate",
		join: "max by (job)", background: "The replacement of the key was interrupted, or a node came back with an old key file."},
	{alert: "CadastreTokenLoginStopped", urgency: Soon, series: []string{"cadastre_pkcs11_login_stopped"}, op: "==", limit: 1,
		text: "has stopped logging in to its HSM", command: `see docs/operators/dnssec.md, "The HSM refuses the login"`,
		background: "The HSM refused the PIN, is locked, or would lock after one more wrong PIN. The node's log says which. " +
			"By default, signatures stay valid for at least a week."},
	{alert: "CadastreTokenOutOfReach", urgency: Soon, series: []string{"cadastre_pkcs11_up"}, op: "==", limit: 0, hold: 10 * time.Minute,
		text:       "has not reached its HSM for ten minutes, and cannot update zones while it leads",
		command:    "read its log; meanwhile: cadastre cluster transfer-leader",
		background: "The node logs the HSM's answer."},

	// Zones and the name server.
	{alert: "CadastreZoneNotPublished", urgency: Now, series: []string{"cadastre_zone_publish_blocked_since_seconds"},
		by: []string{"tld"}, measure: age, op: ">", limit: 60,
		about: "{tld}", text: "the zone has not been published for {value} s", command: "read the leader's log, and run cadastre key list {tld}",
		background: "The last version of the zone stays valid until its signatures expire. Most often the leader lacks a private key. " +
			"Check the leader's /readyz."},
	{alert: "CadastreSignaturesNotRenewed", urgency: Now, series: []string{"cadastre_zone_signature_renewal_seconds"},
		by: []string{"tld"}, measure: registryAge, op: ">", limit: 86400, hold: time.Minute,
		about: "{tld}", text: "signatures should have been renewed more than a day ago", command: "cadastre key list {tld}",
		background: "By default, they expire a week after they were due. Find out why the zone is not updated with `cadastre zone status` and " +
			"the leader's log."},
	{alert: "CadastreZoneStale", urgency: Soon, series: []string{"cadastre_dns_zone_behind"}, by: []string{"tld"}, op: "==", limit: 1, hold: 2 * time.Minute,
		text: "serves an old version of {tld}", command: "read its log",
		expression: "max by (job, tld) (cadastre_dns_zone_serial) - on (job, tld) group_right () cadastre_dns_zone_serial > 0 or {rule}",
		background: "Other nodes serve a newer zone. Run `cadastre status` to see whether the node lags behind."},
	{alert: "CadastreNodeDrained", urgency: Note, series: []string{"cadastre_dns_drained"}, op: "==", limit: 1,
		text: "is drained, so resolvers are led to other nodes", command: "on its machine: cadastre node undrain --config /etc/cadastre/node.toml",
		background: "Its /dnsz fails on purpose. Undrain the node when the work on it is done."},
	{alert: "CadastreZoneRefreshFails", urgency: Soon, series: []string{"cadastre_dns_refresh_failures_total"},
		measure: increase, window: 10 * time.Minute, op: ">", limit: 0,
		text: "failed to load zone updates within the last ten minutes", command: "read its log, and restart it if the failures continue",
		background: "The node's name server may be serving old data."},
	{alert: "CadastreDNSServerFailures", urgency: Soon, series: []string{`cadastre_dns_rcodes_total{rcode="2"}`},
		measure: perSecond, window: 5 * time.Minute, op: ">", limit: 1, hold: 5 * time.Minute,
		text: "answers {value} DNS queries a second with SERVFAIL", command: "read its log, and run cadastre zone status",
		join: "sum by (instance)", background: "The node cannot answer some queries. Check its /dnsz."},
	{alert: "CadastreTransfersFail", urgency: Soon,
		series:  []string{`cadastre_dns_transfers_total{kind="failed"}`, `cadastre_dns_transfers_refused_total{reason="too_many"}`},
		measure: increase, window: 30 * time.Minute, op: ">", limit: 5,
		text: "could not complete {value} zone transfers in 30 minutes", command: "cadastre zone secondaries; if too many run at once, raise dns.max_transfers",
		background: "Transfers break off, or too many run at once. Read the node's log."},
	{alert: "CadastreValidatorHoldsBack", urgency: Now, series: []string{"cadastre_dns_secondary_held_back_seconds"},
		by: []string{"secondary", "zone"}, op: ">", limit: maxHeldBackSeconds,
		about: "{zone}", text: "the validator {secondary} holds back an update, so the servers behind it keep an older zone",
		command: "read the validator's log, and see docs/operators/dns.md",
		expression: "{measure} > {limit} unless on (job, zone) (max by (job, zone, secondary) ({measure} and " +
			`cadastre_dns_secondary_is_validator == 1) <= {limit} or label_replace(cadastre_tld_following == 1, "zone", "$1", "tld", "(.*)"))`,
		background: "The servers keep that zone until its signatures expire. The validator logs the record that it refuses."},
	{alert: "CadastreTransfersRefused", urgency: Note, series: []string{"cadastre_dns_transfers_refused_total"},
		by: []string{"reason"}, measure: increase, window: 15 * time.Minute, op: ">", limit: 20,
		text: "refused {value} zone transfers in 15 minutes ({reason})", command: "its log shows the client",
		join:       "sum by (job, instance, reason)",
		background: "The node refuses a secondary with the wrong key or address, or a stranger who is trying to copy the zone."},
	{alert: "CadastreTSIGFailures", urgency: Note, series: []string{"cadastre_dns_tsig_failures_total"},
		measure: increase, window: 15 * time.Minute, op: ">", limit: 10,
		text: "got {value} DNS messages with invalid TSIG signatures in 15 minutes", command: "compare the key and the clock with those of the secondaries",
		background: "A secondary has the wrong key, or its clock differs. The key's name, algorithm and secret must be the same on both sides."},

	// Registrars, the public and staff.
	{alert: "CadastreConnectionsRefused", urgency: Note,
		series:  []string{"cadastre_dns_tcp_rejected_total", "cadastre_whois_refused_total", "cadastre_rdap_refused_total"},
		measure: perSecond, window: 5 * time.Minute, op: ">", limit: 1, hold: 5 * time.Minute,
		text: "refuses {value} DNS, WHOIS or RDAP connections a second because it has too many", command: "block abusive clients in a firewall, or add nodes",
		expression: "rate(cadastre_dns_tcp_rejected_total[5m]) > {limit} or rate(cadastre_whois_refused_total[5m]) > {limit} or " +
			"rate(cadastre_rdap_refused_total[5m]) > {limit}",
		background: "Find the clients with the most connections."},
	{alert: "CadastreRDAPFaults", urgency: Soon, series: []string{`cadastre_rdap_failures_total{status="500"}`},
		measure: increase, window: 10 * time.Minute, op: ">", limit: 0,
		text: "answered {value} RDAP queries with an internal error in ten minutes", command: `search its log for "query failed"`},
	{alert: "CadastreLoginsRefused", urgency: Note, series: []string{"cadastre_epp_logins_refused_total"},
		measure: increase, window: 10 * time.Minute, op: ">", limit: 100,
		text: "refused {value} EPP logins in ten minutes", command: "its log shows the registrar, the address and the reason",
		join: "sum by (job)", background: "A client is misconfigured, or somebody is guessing passwords. Find the node that refused the logins."},
	{alert: "CadastreSearchSlow", urgency: Note, series: []string{"cadastre_search_outgrown"}, by: []string{"what"}, op: "==", limit: 1,
		text:       "searches {what} slowly, because they do not fit into its memory",
		command:    `raise memory_mb and restart it; see docs/operators/scale.md, "Size the machines"`,
		background: "The answers stay right."},
	{alert: "CadastrePollQueueUnread", urgency: Soon, series: []string{"cadastre_poll_queue_longest"}, op: ">", limit: 100000, hold: 15 * time.Minute,
		about: "cluster", text: "a registrar has {value} unread messages",
		command:    "ask it to poll and acknowledge them; the metric cadastre_poll_queue_overlong names it",
		background: "A registrar keeps its messages until it has read them."},
	{alert: AlertUnconfirmed, urgency: Soon, series: []string{"cadastre_proposals_unconfirmed"}, op: ">", limit: 0,
		about: "cluster", text: "urgent commands that are unconfirmed after a day, or refused and not undone: {value}", command: "cadastre approval list",
		background: "A second person must confirm each, or it must be undone.", manual: `docs/staff/people.md, "When it cannot wait"`},
	{alert: "CadastreOutboxHeld", urgency: Soon, series: []string{"cadastre_outbox_held"}, op: "==", limit: 1,
		about: "cluster", text: "no webhooks and no mail are sent, since a restore or an operator stopped them",
		command:    holds.Named(holds.Outbox).Step(),
		background: "A recovery stops them too.", manual: `docs/operators/restore.md, "After a restore"`},
	{alert: "CadastreTokensHeld", urgency: Soon, series: []string{`cadastre_restore_held{what="tokens"}`}, op: "==", limit: 1,
		about: "cluster", text: holds.Named(holds.Tokens).Effect, command: holds.Named(holds.Tokens).Step(),
		background: "Revoked ones may be back.", manual: `docs/operators/restore.md, "After a restore"`},
	{alert: "CadastrePeriodsHeld", urgency: Note, series: []string{`cadastre_restore_held{what="periods"}`}, op: "==", limit: 1,
		about: "cluster", text: "since a restore, " + holds.Named(holds.Periods).Effect + "; see cadastre periods status",
		command:    holds.Named(holds.Periods).Step(),
		background: "The status of the periods shows how much time registrars have.", manual: `docs/operators/restore.md, "Periods stand still"`},
	{alert: "CadastreRegistrarsHeld", urgency: Soon, series: []string{`cadastre_restore_held{what="registrars"}`}, op: "==", limit: 1,
		about: "cluster", text: holds.Named(holds.Registrars).Effect, command: holds.Named(holds.Registrars).Step(),
		background: "Their restored passwords or certificates may be stolen ones.", manual: `docs/operators/restore.md, "After going back in time"`},
	{alert: "CadastreLostSalesKept", urgency: Note, series: []string{`cadastre_restore_held{what="sales"}`}, op: "==", limit: 1,
		about: "cluster", text: holds.Named(holds.Sales).Effect, command: holds.Named(holds.Sales).Step(),
		background: "Nobody else can register them meanwhile.", manual: `docs/operators/restore.md, "After going back in time"`},
	{alert: "CadastreEntrySkipped", urgency: Now, series: []string{"cadastre_skipped_entry"}, op: ">", limit: 0,
		about: "cluster", text: "since an entry of the log was skipped, periods stand still, and registrars or jobs may be stopped",
		command:    "cadastre periods status; once a program without the bug runs: cadastre periods resume --reason TEXT",
		background: "The status of the periods shows which registrars and jobs are stopped.",
		manual:     `docs/operators/emergencies.md, "An entry that stops the registry"`},
	{alert: "CadastreRecentOutage", urgency: Note, series: []string{"cadastre_outage_seconds"}, by: []string{"from"},
		op: ">", limit: 0, about: "cluster", text: "had an outage of {value} s from {from}, in which periods stood still",
		command: "if you do not know why, read the nodes' logs of that time",
		manual:  "docs/operators/emergencies.md"},
	{alert: "CadastrePlanStopped", urgency: Note, series: []string{"cadastre_restore_stopped_plan"}, by: []string{"plan"}, op: "==", limit: 1,
		about: "cluster", text: "a restore has stopped plan {plan} before its end",
		command:    "look at cadastre plan show {plan}, and repeat its command if it is to go on",
		background: "It is also in `cadastre plan list`.", manual: `docs/operators/restore.md, "After a restore"`},
	{alert: "CadastreTLDFollows", urgency: Note, series: []string{"cadastre_tld_following"}, by: []string{"tld"}, op: "==", limit: 1,
		about: "{tld}", text: "follows another registry, so only imports change it", command: "cadastre import status",
		background: "That lasts until `cadastre import finish`.", manual: `docs/migration/runbook.md, "6. Open for registrars"`},
	{alert: "CadastreWebhooksNotSent", urgency: Soon, series: []string{"cadastre_webhooks_without_sender"}, op: "==", limit: 1, hold: 5 * time.Minute,
		about: "cluster", text: "no node sends webhooks", command: "remove webhooks.off from the configuration of a node",
		background: "Every running node has webhooks.off. The node that is to send must reach the receivers."},
	{alert: "CadastreWebhookFails", urgency: Soon,
		series: []string{`cadastre_webhooks{owner="staff",state=~"failing|abandoned"}`}, op: ">", limit: 0, hold: 15 * time.Minute,
		about: "cluster", text: "webhooks of the staff whose deliveries fail: {value}", command: "cadastre webhook list",
		join: "sum by (instance)", background: "No event is lost meanwhile.", manual: `docs/events.md, "When deliveries fail"`},
	{alert: "CadastreDataRequestOverdue", urgency: Soon, series: []string{"cadastre_data_requests_overdue"}, op: ">", limit: 0,
		about: "cluster", text: "requests for withheld data without an answer after 72 hours: {value}", command: "cadastre disclosure request list",
		background: "Staff must answer them, and record that.", manual: `docs/staff/data-requests.md, "Answer a request for withheld data"`},
	{alert: "CadastreChangeSurge", urgency: Soon, series: []string{"cadastre_registrar_surge_changes"}, by: []string{"registrar", "since"}, op: ">", limit: 0,
		about: "cluster", text: "{registrar} has changed far more delegations than usual since {since}",
		command: "ask it whether it meant to; for the commands to look, disable, undo and dismiss: cadastre surge list",
		manual:  `docs/staff/undo.md, "A password was stolen"`},
	{alert: "CadastreRegistrarChangesHeld", urgency: Soon, series: []string{"cadastre_registrar_changes_held"}, op: ">", limit: 0,
		about: "cluster", text: "changes that wait for review from registrars with an hourly limit: {value}",
		command:    "ask the registrar whether its credentials were stolen, then: cadastre approval list",
		background: "The registrar has exceeded its limit, so staff must decide the changes.", manual: `docs/staff/registrars.md, "Limit a registrar"`},
}

// AlertUnconfirmed is the alert about urgent commands that nobody has confirmed.
const AlertUnconfirmed = "CadastreUnconfirmed"
