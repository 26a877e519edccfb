# Alerting rules for a Cadastre cluster. Each node is scraped at its [metrics] address; give
# all nodes of one cluster the same "job".
groups:
  - name: cadastre
    rules:
      - record: job:cadastre_commit_index:max
        expr: max by (job) (cadastre_raft_commit_index)

      - alert: CadastreNodeDown
        expr: up{job=~"cadastre.*"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          description: "The cluster keeps working while a majority of its voters is up. Read the node's log: its last line says why it stopped. See docs/operators/emergencies.md."

      - alert: CadastreNoLeader
        expr: sum by (job) (cadastre_raft_is_leader) == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "the cluster has no leader, so nothing can be registered"
          description: "A majority of the voters cannot reach each other. DNS, WHOIS and RDAP still answer from each node's copy. Start the missing voters or fix the network. If they are lost, see docs/operators/emergencies.md, \"Lost quorum\"."

      - alert: CadastreTwoLeaders
        expr: sum by (job) (cadastre_raft_is_leader) > 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "two nodes claim to be the leader"
          description: "This is normal for a moment after an election. If it lasts, nodes of an old cluster are running beside a restored or recovered one. Stop the old nodes."

      - alert: CadastreVoterMissing
        expr: count by (job) (cadastre_applied_index) < on (job) group_left () max by (job) (cadastre_raft_members{suffrage="voter"})
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "fewer nodes answer than there are voters"
          description: "The cluster survives fewer failures than it should. Find the node with `cadastre status` and start it, or remove it and add another."

      - alert: CadastreEvenVoters
        expr: max by (job) (cadastre_raft_members{suffrage="voter"}) % 2 == 0
        for: 30m
        labels: {severity: info}
        annotations:
          summary: "the cluster has an even number of voters"
          description: "Four voters survive no more failures than three. Add a voter, or run `cadastre cluster demote` for one."

      - alert: CadastreNodeLags
        expr: job:cadastre_commit_index:max - on (job) group_right () cadastre_applied_index > 10000
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is {{ $value }} entries behind"
          description: "The node's DNS, WHOIS and RDAP answers are out of date. If it was down recently, wait until it has caught up. Otherwise check its disk and network."

      - alert: CadastreLeaderSilent
        expr: cadastre_raft_leader_contact_seconds > 10
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has not heard from its leader for {{ $value | humanizeDuration }}"
          description: "The node cannot reach the leader, and its data is ageing. Check the network and the firewall for the Raft port with `cadastre doctor`."

      - alert: CadastreElections
        expr: changes(cadastre_raft_term[15m]) > 3
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} saw {{ $value }} elections in 15 minutes"
          description: "A disk is slow or the network loses packets. Check both. On slow links, raise raft.heartbeat in the configuration of each node."

      - alert: CadastreRepeatedInstalls
        expr: increase(cadastre_raft_installs_total[1h]) > 2
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} copies the whole database repeatedly"
          description: "A healthy node copies the database once and then follows the log. Restart the node. If that does not help, see docs/operators/nodes.md, \"Rebuild a node\"."

      - alert: CadastreDiskFilling
        expr: cadastre_disk_used_ratio > 0.79
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "the disk of {{ $labels.instance }} is at least 80% full"
          description: "Free some space on the file system of the data directory, or enlarge it, before registrations are refused."

      - alert: CadastreDiskLow
        expr: cadastre_disk_low == 1
        labels: {severity: critical}
        annotations:
          summary: "the disk of {{ $labels.instance }} is nearly full"
          description: "Registrations are refused once a majority of the voters lacks room. Free some space on the file system of the data directory, or enlarge it."

      - alert: CadastreZoneStale
        expr: max by (job, tld) (cadastre_dns_zone_serial) - on (job, tld) group_right () cadastre_dns_zone_serial > 0 or cadastre_dns_zone_behind == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} serves an old serial of .{{ $labels.tld }}"
          description: "Other nodes serve a newer zone. Run `cadastre status` to see whether the node lags behind, and read its log."

      - alert: CadastreNodeDrained
        expr: cadastre_dns_drained == 1
        labels: {severity: info}
        annotations:
          summary: "{{ $labels.instance }} is drained"
          description: "Its /dnsz fails on purpose, so resolvers are led to other nodes. When the work on it is done, run `cadastre node undrain` on its machine."

      - alert: CadastreZoneRefreshFails
        expr: increase(cadastre_dns_refresh_failures_total[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot load zone updates"
          description: "The node's name server may be serving old data. Read its log for the cause, and restart the node if the failures continue."

      - alert: CadastreLogLinesLost
        expr: increase(cadastre_log_lines_dropped_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} loses lines of its log"
          description: "The reader of the log is gone or too slow. The node keeps running. Repair what collects the log, and restart the node if that was stopped."

      - alert: CadastreProgramFaults
        expr: increase(cadastre_panics_total[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} hit a bug in {{ $labels.service }}"
          description: "A query or call failed because of a bug in Cadastre. The node keeps running. Please report the stack trace from its log."

      - alert: CadastreTransfersFail
        expr: increase(cadastre_dns_transfers_total{kind="failed"}[30m]) + increase(cadastre_dns_transfers_refused_total{reason="too_many"}[30m]) > 5
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot complete zone transfers"
          description: "Transfers break off, or too many run at once. Check `cadastre zone secondaries` and the node's log. If there are too many, raise dns.max_transfers."

      - alert: CadastreTSIGFailures
        expr: increase(cadastre_dns_tsig_failures_total[15m]) > 10
        labels: {severity: info}
        annotations:
          summary: "{{ $labels.instance }} receives DNS messages with invalid TSIG signatures"
          description: "A secondary has the wrong key, or its clock differs. Compare the key's name, algorithm and secret on both sides, and check both clocks."

      - alert: CadastreDNSServerFailures
        expr: sum by (instance) (rate(cadastre_dns_rcodes_total{rcode="2"}[5m])) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} answers with SERVFAIL"
          description: "The node cannot answer some DNS queries. Check its /dnsz health check, its log and `cadastre zone status`."

      - alert: CadastreConnectionsRefused
        expr: rate(cadastre_dns_tcp_rejected_total[5m]) > 1 or rate(cadastre_whois_refused_total[5m]) > 1 or rate(cadastre_rdap_refused_total[5m]) > 1
        for: 5m
        labels: {severity: info}
        annotations:
          summary: "{{ $labels.instance }} refuses connections because it has too many"
          description: "DNS, WHOIS or RDAP has reached a connection limit. Find the clients with the most connections, and block abusive ones in a firewall or add nodes."

      - alert: CadastreRDAPFaults
        expr: increase(cadastre_rdap_failures_total{status="500"}[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "RDAP on {{ $labels.instance }} answered {{ $value }} queries with an internal error"
          description: "Search the node's log for \"query failed\" to find the cause."

      - alert: CadastrePollQueueUnread
        expr: max by (job) (cadastre_poll_queue_longest) > 100000
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "a registrar has {{ $value }} unread messages"
          description: "The metric cadastre_poll_queue_overlong shows which registrar it is. Messages are never dropped, so ask the registrar to poll and acknowledge them."

      - alert: CadastreLoginsRefused
        expr: sum by (job) (increase(cadastre_epp_logins_refused_total[10m])) > 100
        labels: {severity: info}
        annotations:
          summary: "{{ $value }} EPP logins failed within ten minutes"
          description: "A client is misconfigured, or somebody is guessing passwords. The nodes' logs show the registrar, the address and the reason."

      - alert: CadastreZoneNotPublished
        expr: (time() - max by (job, tld) (cadastre_zone_publish_blocked_since_seconds > 0)) > 60
        labels: {severity: critical}
        annotations:
          summary: "the zone {{ $labels.tld }} has not been published for {{ $value | humanizeDuration }}"
          description: "The last version of the zone stays valid until its signatures expire. Read the leader's log and /readyz. Most often the leader lacks a private key, which `cadastre key list` shows."

      - alert: CadastreZoneKeys
        expr: (time() - max by (job, tld) (cadastre_zone_key_trouble_since_seconds > 0)) > 60
        labels: {severity: critical}
        annotations:
          summary: "a key of the zone {{ $labels.tld }} is unavailable, or the parent lacks its DS record, for {{ $value | humanizeDuration }}"
          description: "Validating resolvers may fail for the whole zone, now or soon. Run `cadastre zone status`, which shows the problem and the command that fixes it."

      - alert: CadastreZoneInvalid
        expr: cadastre_observed_findings{kind="ZoneInvalid"} > 0 unless on (job, instance) (abs(cadastre_clock_machine_seconds - timestamp(cadastre_clock_machine_seconds)) > 1800 and on (job) cadastre_observed_findings{kind="ZoneInvalid"} == 0)
        labels: {severity: critical}
        annotations:
          summary: "validating resolvers reject a zone as {{ $labels.instance }} serves it"
          description: "Run `cadastre status`, which names the zone and the record. See docs/operators/emergencies.md."

      - alert: CadastreZoneUnreachable
        expr: cadastre_observed_findings{kind="ZoneUnreachable"} > 0
        labels: {severity: critical}
        annotations:
          summary: "resolvers get a zone from none of its name servers"
          description: "Run `cadastre status`, which names the zone and what each server answers. See docs/operators/emergencies.md."

      - alert: CadastreNameServersWrong
        expr: cadastre_observed_findings{kind="NameServersWrong"} > 0
        labels: {severity: warning}
        annotations:
          summary: "some name servers of a zone fail, lag, or have another registry's zone"
          description: "Run `cadastre status`, which names them."

      - alert: CadastreParentDSWrong
        expr: cadastre_observed_findings{kind="ParentDSWrong"} > 0
        labels: {severity: critical}
        annotations:
          summary: "a parent's DS records point to no key in use"
          description: "Validating resolvers fail for the whole zone. Run `cadastre status`, and give the parent the record of `cadastre key ds`."

      - alert: CadastreParentServersWrong
        expr: cadastre_observed_findings{kind="ParentServersWrong"} > 0
        labels: {severity: warning}
        annotations:
          summary: "a parent lists other name servers or addresses than the TLD's policy"
          description: "Run `cadastre status`, which lists the differences. Have the parent change its records, or correct apex_servers."

      - alert: CadastreParentSilent
        expr: cadastre_observed_findings{kind="ParentSilent"} > 0
        labels: {severity: warning}
        annotations:
          summary: "a parent's server has given no usable answer for a day"
          description: "Nobody would notice a wrong DS record. Check signing.parent_server, and that the voters can reach it over TCP."

      - alert: CadastreHostNotInCertificate
        expr: cadastre_observed_findings{kind="HostNotInCertificate"} > 0
        labels: {severity: warning}
        annotations:
          summary: "a certificate of {{ $labels.instance }} lacks the host name of its service"
          description: "Clients refuse the certificate. Run `cadastre status`, which says how to get another."

      - alert: CadastreHostNotInZone
        expr: cadastre_observed_findings{kind="HostNotInZone"} > 0
        labels: {severity: warning}
        annotations:
          summary: "one of the registry's host names has no address in its own zone"
          description: "Run `cadastre status`, which names it. See docs/operators/dns.md."

      - alert: CadastreZoneHeld
        expr: max by (job, tld) (cadastre_zone_held_since_seconds) > 0
        labels: {severity: critical}
        annotations:
          summary: "publication of the zone {{ $labels.tld }} is paused"
          description: "More delegations would leave the zone than its policy allows. `cadastre zone status` shows one of them. If the removals are intended, run `cadastre zone release`. See docs/operators/emergencies.md, \"A zone is paused\"."

      - alert: CadastreZoneShrinks
        expr: max by (job, tld) (cadastre_zone_lost_delegations) > 0
        labels: {severity: warning}
        annotations:
          summary: "the zone {{ $labels.tld }} has lost a tenth or more of its delegations within seven days"
          description: "Run `cadastre status` for the causes and one of the names. See docs/operators/emergencies.md, \"A zone is paused\"."

      - alert: CadastreSignaturesNotRenewed
        expr: (time() - max by (job, tld) (cadastre_zone_signature_renewal_seconds)) > 86400
        labels: {severity: critical}
        annotations:
          summary: "signatures of the zone {{ $labels.tld }} should have been renewed {{ $value | humanizeDuration }} ago"
          description: "By default, the signatures expire a week after they were due for renewal. Find out why the zone is not updated with `cadastre zone status`, `cadastre key list` and the leader's log."

      - alert: CadastreValidatorHoldsBack
        expr: cadastre_dns_secondary_held_back_seconds > 30 unless on (job, zone) (max by (job, zone, secondary) (cadastre_dns_secondary_held_back_seconds and cadastre_dns_secondary_is_validator == 1) <= 30 or label_replace(cadastre_tld_following == 1, "zone", "$1", "tld", "(.*)"))
        labels: {severity: critical}
        annotations:
          summary: "the validator {{ $labels.secondary }} holds back an update of {{ $labels.zone }}"
          description: "The servers behind it keep an older zone until its signatures expire. The validator's log names the record that it refuses. See docs/operators/dns.md."

      - alert: CadastreSecondaryBehind
        expr: min by (job, instance, secondary, zone) (cadastre_dns_secondary_behind) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "the secondary {{ $labels.secondary }} has served an old version of {{ $labels.zone }} for 15 minutes"
          description: "Run `cadastre zone secondaries` to see its serial and the last error. See docs/operators/dns.md."

      - alert: CadastreTransfersRefused
        expr: sum by (job, instance, reason) (increase(cadastre_dns_transfers_refused_total[15m])) > 20
        labels: {severity: info}
        annotations:
          summary: "{{ $value }} zone transfers were refused within 15 minutes: {{ $labels.reason }}"
          description: "A secondary has the wrong key or address, or a stranger is trying to copy the zone. The node's log shows the client."

      - alert: CadastreTokenLoginStopped
        expr: cadastre_pkcs11_login_stopped == 1
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has stopped logging in to its HSM"
          description: "The HSM refused the PIN, is locked, or would lock after one more wrong PIN. The node's log says which. By default, signatures stay valid for at least a week. See docs/operators/dnssec.md, \"The HSM refuses the login\"."

      - alert: CadastreTokenOutOfReach
        expr: cadastre_pkcs11_up == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has not reached its HSM for 10 minutes"
          description: "While this node is the leader, zones are not updated. Its log has the HSM's answer. Until the HSM works, move leadership with `cadastre cluster transfer-leader`."

      - alert: CadastreMetricsIncomplete
        expr: cadastre_metrics_failed == 1 or increase(promhttp_metric_handler_errors_total{job=~"cadastre.*"}[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not export all of its metrics"
          description: "Alerts that need the missing metrics cannot fire. Read the node's log for the cause."

      - alert: CadastreCertificateExpires
        expr: cadastre_certificate_expiry_seconds - time() < 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: "the certificate of {{ $labels.instance }} ({{ $labels.service }}) expires in {{ $value | humanizeDuration }}"
          description: "Renew the nodes' certificates with `cadastre ca renew`, or replace the CA if they end with it. Renew a public certificate of EPP, RDAP, DNS or the console with its issuer. No restart is needed. See docs/operators/certificates.md."

      - alert: CadastreCertificateExpiresInAMonth
        expr: cadastre_certificate_expiry_seconds - time() < 30 * 86400 and cadastre_certificate_expiry_seconds - time() >= 14 * 86400
        labels: {severity: info}
        annotations:
          summary: "the certificate of {{ $labels.instance }} ({{ $labels.service }}) expires in {{ $value | humanizeDuration }}"
          description: "Renew the nodes' certificates with `cadastre ca renew`, or replace the CA if they end with it. Renew a public certificate of EPP, RDAP, DNS or the console with its issuer. No restart is needed. See docs/operators/certificates.md."

      - alert: CadastreCertificateExpiresNow
        expr: cadastre_certificate_expiry_seconds - time() < 3 * 86400 and cadastre_certificate_expiry_seconds - time() > 0
        labels: {severity: critical}
        annotations:
          summary: "the certificate of {{ $labels.instance }} ({{ $labels.service }}) expires in {{ $value | humanizeDuration }}"
          description: "Once it has expired, other nodes and clients refuse it. Renew the nodes' certificates with `cadastre ca renew`, or replace the CA if they end with it. Renew a public certificate of EPP, RDAP, DNS or the console with its issuer. No restart is needed. See docs/operators/certificates.md."

      - alert: CadastreCertificateExpired
        expr: cadastre_certificate_expiry_seconds - time() <= 0
        labels: {severity: critical}
        annotations:
          summary: "the certificate of {{ $labels.instance }} ({{ $labels.service }}) has expired"
          description: "Other nodes and clients refuse this certificate. Renew a node's certificate with `cadastre ca node`. Renew a public certificate of EPP, RDAP, DNS or the console with its issuer. No restart is needed. See docs/operators/certificates.md."

      - alert: CadastreClientCertificateExpiresInAMonth
        expr: max by (job, kind, name) (cadastre_client_certificate_expiry_seconds) - time() < 30 * 86400 and max by (job, kind, name) (cadastre_client_certificate_expiry_seconds) - time() >= 14 * 86400
        labels: {severity: info}
        annotations:
          summary: "the certificate of {{ $labels.kind }} {{ $labels.name }} expires in {{ $value | humanizeDuration }}"
          description: "Issue a new certificate with `cadastre ca operator`, `cadastre ca registrar` or `cadastre ca requester`. Pin a registrar's new certificate beside the old one before you hand it over. See docs/operators/certificates.md."

      - alert: CadastreClientCertificateExpires
        expr: max by (job, kind, name) (cadastre_client_certificate_expiry_seconds) - time() < 14 * 86400 and max by (job, kind, name) (cadastre_client_certificate_expiry_seconds) - time() >= 3 * 86400
        labels: {severity: warning}
        annotations:
          summary: "the certificate of {{ $labels.kind }} {{ $labels.name }} expires in {{ $value | humanizeDuration }}"
          description: "Issue a new certificate with `cadastre ca operator`, `cadastre ca registrar` or `cadastre ca requester`. Pin a registrar's new certificate beside the old one before you hand it over. See docs/operators/certificates.md."

      - alert: CadastreClientCertificateExpiresNow
        expr: max by (job, kind, name) (cadastre_client_certificate_expiry_seconds) - time() < 3 * 86400 and max by (job, kind, name) (cadastre_client_certificate_expiry_seconds) - time() > 0
        labels: {severity: warning}
        annotations:
          summary: "the certificate of {{ $labels.kind }} {{ $labels.name }} expires in {{ $value | humanizeDuration }}"
          description: "Once it has expired, its owner cannot log in. Issue a new certificate with `cadastre ca operator`, `cadastre ca registrar` or `cadastre ca requester`. Pin a registrar's new certificate beside the old one before you hand it over. See docs/operators/certificates.md."

      - alert: CadastreClientCertificateExpired
        expr: max by (job, kind, name) (cadastre_client_certificate_expiry_seconds) - time() <= 0
        labels: {severity: warning}
        annotations:
          summary: "the certificate of {{ $labels.kind }} {{ $labels.name }} has expired"
          description: "Its owner has not used a newer certificate and cannot log in. Issue a new certificate with `cadastre ca operator`, `cadastre ca registrar` or `cadastre ca requester`. Pin a registrar's new certificate beside the old one before you hand it over. See docs/operators/certificates.md."

      - alert: CadastreBackupMissing
        expr: cadastre_backup_failed == 1 or abs(time() - cadastre_backup_last_seconds) > 26 * 3600
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has saved no backup for more than a day"
          description: "Run `cadastre status` to see why. Check that the backup directory exists, is writable and has space. See docs/operators/backup.md."

      - alert: CadastreOffsiteStale
        expr: time() - max without (instance) (cadastre_backup_offsite_state_seconds) > 30 * 60
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "No voter has sent a complete backup for half an hour"
          description: "Run `cadastre status` to see why. Check the storage, and the speed of the link to it. See docs/operators/backup.md."

      - alert: CadastreOffsiteFails
        expr: cadastre_backup_offsite_failed == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot send its backups, or cannot remove old ones"
          description: "Run `cadastre status` to see why. Check that the storage answers, accepts the login and has space. See docs/operators/backup.md."

      - alert: CadastreBackupStale
        expr: abs(cadastre_backup_last_seconds - (cadastre_backup_state_seconds > 0)) > 3600
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} was more than an hour behind when it saved its last backup, or its clock was wrong"
          description: "Check that the node reaches the leader and that its clock is right. Meanwhile run `cadastre backup` against the leader. See docs/reference/backups.md, \"Findings\"."

      - alert: CadastreBackupDamaged
        expr: cadastre_backup_unusable_files{reason="damaged"} > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has damaged files among its backups"
          description: "The node's log names them. Check the disk, and delete them or replace them with verified copies. See docs/reference/backups.md, \"Findings\"."

      - alert: CadastreBackupFromFuture
        expr: cadastre_backup_unusable_files{reason="future"} > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has backups that are dated in the future"
          description: "Check the node's clock. If it is right, delete these backups or move them away. See docs/reference/backups.md, \"Findings\"."

      - alert: CadastreBackupOfOtherCluster
        expr: cadastre_backup_unusable_files{reason="foreign"} > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has backups of another cluster in its backup directory"
          description: "Move them away, and give each cluster its own directory. See docs/reference/backups.md, \"Findings\"."

      - alert: CadastreTroubleAhead
        expr: cadastre_rehearsal_findings > 0
        labels: {severity: warning}
        annotations:
          summary: "the weekly rehearsal of {{ $labels.instance }} has failed or finds trouble in the next 30 days"
          description: "Run `cadastre status` to see the day and what to do. The alert ends within a day after you have dealt with it. See docs/operators/rehearse.md, \"Rehearse every week\"."

      - alert: CadastreScrubOverdue
        expr: cadastre_scrub_overdue == 1
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} may still have erased personal data in its files"
          description: "The node has not rewritten its files within a week of an erasure. Check its free disk space, and read its log. See docs/operators/backup.md."

      - alert: CadastreErasureSlow
        expr: max by (job) (cadastre_erasure_oldest_seconds) > 86400
        labels: {severity: warning}
        annotations:
          summary: "an erasure has not ended after a day"
          description: "Its data can still be read, and later erasures wait. `cadastre contact erasures` shows which have ended, and `cadastre status` whether the work has stopped. See docs/staff/data-requests.md."

      - alert: CadastreEscrowFailing
        expr: max by (job, tld, to) (cadastre_escrow_failed_attempts) > 0 or min by (job, tld, to) (cadastre_escrow_time_left_seconds) < 18 * 3600
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "a deposit of {{ $labels.tld }} for {{ $labels.to }} fails or is slow"
          description: "Run `cadastre escrow status` to see why. See docs/operators/icann.md, \"When a deposit fails\"."

      - alert: CadastreEscrowDeadline
        expr: min by (job, tld, to) (cadastre_escrow_time_left_seconds) < 8 * 3600
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "a deposit of {{ $labels.tld }} for {{ $labels.to }} is overdue, or due within 8 hours"
          description: "The deposit has not arrived, or has not been reported to ICANN. Run `cadastre escrow status` now. See docs/operators/icann.md, \"When a deposit fails\"."

      - alert: CadastreEscrowLacksNames
        expr: max by (job, tld, to) (cadastre_escrow_last_deposit_omitted_names) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "deposits of {{ $labels.tld }} for {{ $labels.to }} lack names"
          description: "Their registrars have no IANA ID. Give them one, or set all_registrars for this recipient in the TLD's policy. See docs/operators/icann.md, \"Set up daily deposits\"."

      - alert: CadastreEscrowNoSender
        expr: count by (job) (cadastre_escrow_open_deposits) > 0 and on (job) sum by (job) (cadastre_escrow_sender) == 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "deposits are due, but no running node is set up to send them"
          description: "Start the node that sends deposits, or add [escrow] to a node's configuration. See docs/operators/icann.md, \"Set up daily deposits\"."

      - alert: CadastreCertificateNotRenewed
        expr: cadastre_certificate_renewal_failed == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot use the renewed certificate of {{ $labels.service }}"
          description: "The node still uses the old certificate, but would not start with the new files. Its log says what is wrong with them. Fix the files before the next restart."

      - alert: CadastreACMEOrderFailed
        expr: max by (job, host) (cadastre_acme_order_failed) == 1
        labels: {severity: warning}
        annotations:
          summary: "the certificate of {{ $labels.host }} could not be obtained or renewed"
          description: "The nodes keep the certificate that they have, and try again. Their logs have the CA's answer. See docs/operators/web.md."

      - alert: CadastreACMECertificateEnds
        expr: cadastre_acme_lifetime_used_ratio > 0.9
        labels: {severity: critical}
        annotations:
          summary: "the certificate of {{ $labels.host }} on {{ $labels.instance }} is in the last tenth of its lifetime, or has expired"
          description: "Its renewal is long overdue. Remove the cause that the log gives, or set tls_cert for the service. See docs/operators/web.md."

      - alert: CadastreUpgradeUnfinished
        expr: min by (job) (cadastre_feature_level_supported) > on (job) max by (job) (cadastre_feature_level)
        for: 3d
        labels: {severity: info}
        annotations:
          summary: "every node supports a higher feature level"
          description: "The last step of the upgrade is missing, so the new rules and commands are not in use. When you no longer need a way back, run `cadastre cluster raise-level`. See docs/operators/upgrade.md."

      - alert: CadastreAuthorityRotationUnfinished
        expr: max by (job) (cadastre_trusted_authorities) > 1
        for: 7d
        labels: {severity: warning}
        annotations:
          summary: "the replacement of the CA has been unfinished for a week"
          description: "Certificates from the old CA are still accepted. Give everybody a new certificate, then run `cadastre ca rotate --finish`."

      - alert: CadastreAuthoritiesDiffer
        expr: max by (job) (cadastre_trusted_authorities) != on (job) min by (job) (cadastre_trusted_authorities)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "the nodes trust different CAs"
          description: "The replacement of the CA was interrupted, or a node lags behind. Run `cadastre ca rotate` again."

      - alert: CadastreGossipRotationUnfinished
        expr: max by (job) (cadastre_gossip_keys) > 1
        for: 1d
        labels: {severity: info}
        annotations:
          summary: "a node still has an old gossip key"
          description: "The replacement of the key was interrupted, or a node came back with an old key file. Run `cadastre gossip rotate` again."

      - alert: CadastreCallsFail
        expr: sum by (job, method) (rate(cadastre_grpc_requests_total{code=~"Internal|Unknown|DataLoss"}[5m])) > 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "calls of {{ $labels.method }} between nodes fail"
          description: "Read the log of the node that received the calls for the cause."

      - alert: CadastreCallsRefused
        expr: sum by (job) (rate(cadastre_grpc_requests_total{code=~"Unauthenticated|PermissionDenied"}[10m])) > 0.2
        for: 10m
        labels: {severity: info}
        annotations:
          summary: "a client makes calls that its certificate does not allow"
          description: "The label method of cadastre_grpc_requests_total shows which calls. A removed node that still runs causes this too: stop it."

      - alert: CadastreUnconfirmed
        expr: max by (job) (cadastre_proposals_unconfirmed) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} urgent commands are unconfirmed after a day, or were refused and not undone"
          description: "Find them with `cadastre approval list`. A second person must confirm each, or it must be undone. See docs/staff/people.md, \"When it cannot wait\"."

      - alert: CadastreChangeSurge
        expr: max by (job, registrar, since) (cadastre_registrar_surge_changes) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.registrar }} has changed far more delegations than usual"
          description: "Ask the registrar whether it meant to. `cadastre surge list` has the commands to look, disable, undo and dismiss. See docs/staff/undo.md, \"A password was stolen\"."

      - alert: CadastreRegistrarChangesHeld
        expr: max by (job) (cadastre_registrar_changes_held) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} changes wait for review because a registrar exceeded its hourly limit"
          description: "Ask the registrar whether its credentials were stolen. Then decide the changes in `cadastre approval list`. See docs/staff/registrars.md, \"Limit a registrar\"."

      - alert: CadastreOutboxHeld
        expr: max by (job) (cadastre_outbox_held) == 1
        labels: {severity: warning}
        annotations:
          summary: "no webhooks and no mail are sent"
          description: "A restore, a recovery or an operator has stopped them. Unless this registry is a drill, run `cadastre outbox resume`. See docs/operators/restore.md, \"After a restore\"."

      - alert: CadastreTokensHeld
        expr: max by (job) (cadastre_restore_held{what="tokens"}) == 1
        labels: {severity: warning}
        annotations:
          summary: "API tokens, logins of staff or disclosure grants from before a restore are refused"
          description: "Revoked ones may be back. Revoke those again, and run `cadastre api token resume`. See docs/operators/restore.md, \"After a restore\"."

      - alert: CadastrePeriodsHeld
        expr: max by (job) (cadastre_restore_held{what="periods"}) == 1
        labels: {severity: info}
        annotations:
          summary: "periods stand still since a restore"
          description: "Registrars must repeat their lost changes before the time that `cadastre periods status` shows. See docs/operators/restore.md, \"Periods stand still\"."

      - alert: CadastreEntrySkipped
        expr: max by (job) (cadastre_skipped_entry) > 0
        labels: {severity: critical}
        annotations:
          summary: "periods stand still since an entry of the log was skipped"
          description: "Run `cadastre periods status` to see which registrars and jobs are stopped too. See docs/operators/emergencies.md, \"An entry that stops the registry\"."

      - alert: CadastreRecentOutage
        expr: max by (job, from) (cadastre_outage_seconds) > 0
        labels: {severity: info}
        annotations:
          summary: "the registry had an outage from {{ $labels.from }}"
          description: "Periods stood still meanwhile. If you do not know why, read the nodes' logs of that time. See docs/operators/emergencies.md."

      - alert: CadastrePlanStopped
        expr: max by (job, plan) (cadastre_restore_stopped_plan) == 1
        labels: {severity: info}
        annotations:
          summary: "a restore has stopped plan {{ $labels.plan }}"
          description: "Find it with `cadastre plan list`, and repeat its command if it is to go on. See docs/operators/restore.md, \"After a restore\"."

      - alert: CadastreTLDFollows
        expr: max by (job, tld) (cadastre_tld_following) == 1
        labels: {severity: info}
        annotations:
          summary: "{{ $labels.tld }} follows another registry"
          description: "Only imports change the TLD until `cadastre import finish`. See docs/migration/runbook.md, \"6. Open for registrars\"."

      - alert: CadastreWebhooksNotSent
        expr: max by (job) (cadastre_webhooks_without_sender) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "no node sends webhooks"
          description: "Every running node has `webhooks.off` in its configuration. Remove it from a node that can reach the receivers."

      - alert: CadastreWebhookFails
        expr: sum by (instance) (cadastre_webhooks{owner="staff",state=~"failing|abandoned"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "the deliveries of {{ $value }} webhooks of the staff fail"
          description: "Run `cadastre webhook list` to see which and why. No event is lost meanwhile. See docs/events.md, \"When deliveries fail\"."

      - alert: CadastreNamesAwaitRegistrar
        expr: max by (job, registrar) (cadastre_names_awaiting_registrar) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} names have been kept for 30 days because {{ $labels.registrar }} cannot renew them"
          description: "They are kept, unpaid, until the registrar is active and accredited again, or `cadastre registrar move` gives them to another one. See docs/staff/registrars.md, \"Suspend a registrar\"."

      - alert: CadastreNamesWaitForBooks
        expr: max by (job, needs) (cadastre_billing_names_waiting) > 0
        labels: {severity: warning}
        annotations:
          summary: "names of direct customers wait for {{ $labels.needs }}"
          description: "Their holders may have paid. Run `cadastre billing requests --show held` to see what the bookkeeper has to do. See docs/staff/direct-customers.md, \"When names wait for you\"."

      - alert: CadastreNamesWithoutHolder
        expr: max by (job) (cadastre_billing_names_without_holder) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} names are due and have no holder to ask for payment"
          description: "They are kept, unpaid, until staff act. Run `cadastre billing status` to see which. See docs/staff/direct-customers.md, \"When names wait for you\"."

      - alert: CadastreClosingWaits
        expr: max by (job) (cadastre_billing_closing_waits) == 1
        labels: {severity: warning}
        annotations:
          summary: "the closing of a month waits for a registrar's billing details or for a decision about earlier sales"
          description: "Registrars get no further invoices until then. Run `cadastre billing status` to see what is missing. See docs/staff/invoices.md, \"Close the month\"."

      - alert: CadastreTrademarkListStale
        expr: max by (job, list) (cadastre_tmch_list_stale) == 1
        labels: {severity: warning}
        annotations:
          summary: "the trademark list {{ $labels.list }} is missing or stale"
          description: "A launch phase that runs, or starts within a week, needs it. `cadastre tmch status` shows why the last download failed. See docs/operators/icann.md, \"Keep the lists current\"."

      - alert: CadastreTrademarkReportsLate
        expr: max by (job) (cadastre_tmch_report_waited_seconds) > 21600
        labels: {severity: warning}
        annotations:
          summary: "the Trademark Clearinghouse has not taken the report of a registration after six hours"
          description: "The deadline is 26 hours. Run `cadastre tmch status`. See docs/operators/icann.md, \"A report is rejected\"."

      - alert: CadastreTrademarkReportsRejected
        expr: max by (job) (cadastre_tmch_rejected_reports) > 0
        labels: {severity: warning}
        annotations:
          summary: "the reports of {{ $value }} registrations to the Trademark Clearinghouse are rejected"
          description: "Run `cadastre tmch status` to see the lines at fault. See docs/operators/icann.md, \"A report is rejected\"."

      - alert: CadastreMonthlyReportsUnsent
        expr: max by (job) (cadastre_icann_reports_unsent) > 0
        for: 6h
        labels: {severity: warning}
        annotations:
          summary: "ICANN has not accepted {{ $value }} monthly reports"
          description: "They are due 20 days after the month. `cadastre report send --tld TLD` tries at once and shows the error."

      - alert: CadastreInvoicesHeld
        expr: max by (job) (cadastre_billing_invoices_held) == 1
        labels: {severity: warning}
        annotations:
          summary: "no invoices are issued since a restore"
          description: "No month closes until staff confirm the last invoice number with `cadastre billing resume`. See docs/operators/restore.md, \"Confirm the invoices\"."

      - alert: CadastreDataRequestOverdue
        expr: max by (job) (cadastre_data_requests_overdue) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} requests for withheld data have had no answer for more than 72 hours"
          description: "Find them with `cadastre disclosure request list`, answer them, and record that. See docs/staff/data-requests.md, \"Answer a request for withheld data\"."

      - alert: CadastreMailBroken
        expr: cadastre_mail_broken == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot send mail"
          description: "Run `cadastre mail test` against that node to see the reason. See docs/operators/mail.md, \"Set it up\"."

      - alert: CadastreMailLate
        expr: max by (job) (cadastre_mail_late_seconds) > 3600
        labels: {severity: warning}
        annotations:
          summary: "Mail is more than an hour late"
          description: "No node has [mail] in its configuration, or the one that sends cannot reach the relay. See docs/operators/mail.md, \"Set it up\"."

      - alert: CadastreMailRefused
        expr: max by (job) (cadastre_mail_refused_notices) > 0
        labels: {severity: warning}
        annotations:
          summary: "The relay does not take {{ $value }} notices"
          description: "Its quota may be used up. `cadastre mail list` shows its codes. See docs/operators/mail.md, \"See what was sent\"."

      - alert: CadastreMailFailed
        expr: increase(cadastre_mail_messages_total{result="failed"}[6h]) > 0
        labels: {severity: info}
        annotations:
          summary: "Mail from {{ $labels.instance }} has failed for good"
          description: "Find it with `cadastre mail list --state failed`. See docs/operators/mail.md, \"See what was sent\"."

      - alert: CadastreDelegationsUntested
        expr: increase(cadastre_delegation_tests_total{result="untested"}[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} accepted commands without the test of their name servers"
          description: "The policy asks for that test, but no prober completed it in time. See docs/staff/delegations.md, \"Run a prober\"."

      - alert: CadastreProberBehind
        expr: cadastre_prober_lag_seconds > 86400
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "the prober of {{ $labels.instance }} is more than a day behind its schedule"
          description: "Delegations are tested less often than they should be. See docs/staff/delegations.md, \"Run a prober\"."

      - alert: CadastreNodeFailed
        expr: cadastre_node_failed == 1
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has failed, and answers only DNS"
          description: "Its zones get no changes and no new signatures until it is restarted. See docs/operators/emergencies.md, \"A disk hangs or fails\"."

      - alert: CadastreDiskHangs
        expr: cadastre_disk_stalled == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "the disk of {{ $labels.instance }} hangs"
          description: "The node answers DNS from memory, so do not restart it. See docs/operators/emergencies.md, \"A disk hangs or fails\"."

      - alert: CadastreDiskStalls
        expr: increase(cadastre_disk_stalls_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} left Raft in the last hour because its disk was slow"
          description: "It rejoins by itself. See docs/operators/emergencies.md, \"A disk hangs or fails\"."

      - alert: CadastreStateDiffers
        expr: cadastre_state_hash_match == 0
        labels: {severity: critical}
        annotations:
          summary: "the data of {{ $labels.instance }} differs from the leader's"
          description: "The node stops and does not start again until you rebuild it. See docs/operators/nodes.md, \"Rebuild a node\"."

      - alert: CadastreStateNotCompared
        expr: cadastre_applied_index - cadastre_state_hash_compared_index > 100000
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has not compared its data with the leader's for {{ $value }} entries"
          description: "Damage to this node's data would go unnoticed. A comparison needs a majority of voters with the same data, so check `cadastre status` and the logs of this node and the leader."

      - alert: CadastreCommitSlow
        expr: histogram_quantile(0.99, sum by (job, le) (rate(cadastre_raft_commit_seconds_bucket[5m]))) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "the p99 commit latency is {{ $value }} s"
          description: "Registrars wait this long for changes. Use cadastre_raft_append_seconds to find a slow disk, and cadastre_raft_apply_seconds to find an overloaded processor."

      - alert: CadastreClockWrong
        expr: cadastre_clock_step_seconds != 0
        labels: {severity: warning}
        annotations:
          summary: "the clock of {{ $labels.instance }} is {{ $value }} s ahead of the cluster's time"
          description: "This node is the leader and ignores its own clock, so that nothing expires by mistake. Correct the clock. See docs/operators/emergencies.md, \"The time is wrong\"."
