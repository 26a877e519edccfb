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

      - alert: CadastreDiskLow
        expr: cadastre_disk_low == 1
        labels: {severity: critical}
        annotations:
          summary: "the disk of {{ $labels.instance }} is nearly full"
          description: "Registrations are refused once a majority of the voters lacks room. Free some space on the file system of the data directory, or enlarge it."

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

      - alert: CadastreSecondaryBehind
        expr: min by (job, instance, secondary, zone) (cadastre_dns_secondary_behind) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "the secondary {{ $labels.secondary }} has served an old version of {{ $labels.zone }} for 15 minutes"
          description: "Run `cadastre zone secondaries` to see its serial and the last error. See docs/operators/dns.md."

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

      - alert: CadastreUpgradeUnfinished
        expr: min by (job) (cadastre_feature_level_supported) > on (job) max by (job) (cadastre_feature_level)
        for: 3d
        labels: {severity: info}
        annotations:
          summary: "every node supports a higher feature level"
          description: "The last step of the upgrade is missing, so the new rules and commands are not in use. When you no longer need a way back, run `cadastre cluster raise-level`. See docs/operators/upgrade.md."

      - alert: CadastreAuthoritiesDiffer
        expr: max by (job) (cadastre_trusted_authorities) != on (job) min by (job) (cadastre_trusted_authorities)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "the nodes trust different CAs"
          description: "The replacement of the CA was interrupted, or a node lags behind. Run `cadastre ca rotate` again."

      # "make reference" writes the following rules from cluster/health/metric_rules.go.
      # <!-- begin metric rules -->
      - alert: CadastreLeaderSilent
        expr: cadastre_raft_leader_contact_seconds > 10
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: has not heard from its leader for {{ $value | printf \"%.0f\" }} s, so its data is ageing"
          description: "The node cannot reach the leader, so check the network and the firewall for the Raft port. Run `cadastre doctor`."

      - alert: CadastreElections
        expr: changes(cadastre_raft_term[15m]) > 3
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: saw {{ $value | printf \"%.0f\" }} elections in 15 minutes"
          description: "A disk is slow or the network loses packets. Check the disks and the network; on slow links, raise raft.heartbeat on each node."

      - alert: CadastreRepeatedInstalls
        expr: increase(cadastre_raft_installs_total[1h]) > 2
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: copied the whole database {{ $value | printf \"%.0f\" }} times in an hour"
          description: "A healthy node copies the database once and then follows the log. This node does not. Restart it; if that does not help, see docs/operators/nodes.md, \"Rebuild a node\"."

      - alert: CadastreNodeFailed
        expr: cadastre_node_failed == 1
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }}: has failed, and answers only DNS until it is restarted"
          description: "Its zones get no changes and no new signatures meanwhile. See docs/operators/emergencies.md, \"A disk hangs or fails\"."

      - alert: CadastreDiskFilling
        expr: cadastre_disk_used_ratio > 0.79
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: its disk is at least 80% full"
          description: "Registrations are refused once the file system of the data directory is full. Free some space, or enlarge the disk."

      - alert: CadastreDiskHangs
        expr: cadastre_disk_stalled == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }}: has waited for its disk for more than a minute"
          description: "The node answers DNS from memory, so do not restart it. See docs/operators/emergencies.md, \"A disk hangs or fails\"."

      - alert: CadastreDiskStalls
        expr: increase(cadastre_disk_stalls_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: times that it left Raft in the last hour because its disk was slow: {{ $value | printf \"%.0f\" }}"
          description: "The node rejoins by itself. See docs/operators/emergencies.md, \"A disk hangs or fails\"."

      - alert: CadastreStateDiffers
        expr: cadastre_state_hash_match == 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }}: its data differs from the leader's"
          description: "The node stops and does not start again until you rebuild it. See docs/operators/nodes.md, \"Rebuild a node\"."

      - alert: CadastreStateNotCompared
        expr: cadastre_applied_index - cadastre_state_hash_compared_index > 100000
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: has not compared its data with the leader's for {{ $value | printf \"%.0f\" }} entries, so damage would go unnoticed"
          description: "A comparison needs a majority of voters with the same data, so check `cadastre status`. Read its log and the leader's."

      - alert: CadastreCommitSlow
        expr: histogram_quantile(0.99, sum by (job, le) (rate(cadastre_raft_commit_seconds_bucket[5m]))) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "cluster: one change in a hundred takes {{ $value | printf \"%.0f\" }} s or more to commit"
          description: "Registrars wait this long. The metric cadastre_raft_append_seconds shows a slow disk, and cadastre_raft_apply_seconds an overloaded processor. Look for a slow disk with `cadastre doctor`, and for an overloaded processor."

      - alert: CadastreClockWrong
        expr: cadastre_clock_step_seconds != 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: leads and ignores its own clock, which is {{ $value | printf \"%.0f\" }} s ahead of the cluster's time"
          description: "The node ignores its clock so that nothing expires by mistake. Correct the clock. See docs/operators/emergencies.md, \"The time is wrong\"."

      - alert: CadastreCallsFail
        expr: sum by (job, method) (rate(cadastre_grpc_requests_total{code=~"Internal|Unknown|DataLoss"}[5m])) > 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "cluster: calls of {{ $labels.method }} fail"
          description: "The node that received the calls knows the cause. Read its log."

      - alert: CadastreCallsRefused
        expr: sum by (job) (rate(cadastre_grpc_requests_total{code=~"Unauthenticated|PermissionDenied"}[10m])) > 0.2
        for: 10m
        labels: {severity: info}
        annotations:
          summary: "cluster: a client keeps making calls that its certificate does not allow"
          description: "The label method of cadastre_grpc_requests_total shows which calls. If the client is a node that was removed, stop it."

      - alert: CadastreDelegationsUntested
        expr: increase(cadastre_delegation_tests_total{result="untested"}[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: accepted {{ $value | printf \"%.0f\" }} commands in 15 minutes without the test of their name servers that the policy asks for"
          description: "No prober completed the test in time. See docs/staff/delegations.md, \"Run a prober\"."

      - alert: CadastreProberBehind
        expr: cadastre_prober_lag_seconds > 86400
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: its prober is more than a day behind its schedule"
          description: "Delegations are tested less often than they should be. See docs/staff/delegations.md, \"Run a prober\"."

      - alert: CadastreMailBroken
        expr: cadastre_mail_broken == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: cannot send mail"
          description: "A test mail shows the reason. Run `cadastre mail test ADDRESS`, with --addr of that node. See docs/operators/mail.md, \"Set it up\"."

      - alert: CadastreMailLate
        expr: max by (job) (cadastre_mail_late_seconds) > 3600
        labels: {severity: warning}
        annotations:
          summary: "cluster: mail is more than an hour late"
          description: "No node has [mail] in its configuration, or the one that sends cannot reach the relay. See docs/operators/mail.md, \"Set it up\"."

      - alert: CadastreMailRefused
        expr: max by (job) (cadastre_mail_refused_notices) > 0
        labels: {severity: warning}
        annotations:
          summary: "cluster: notices that the relay does not take: {{ $value | printf \"%.0f\" }}"
          description: "The relay's quota may be used up. See its codes with `cadastre mail list`; for a wrong address: `cadastre mail drop RECIPIENT`; after trouble of the relay that lasted five days: `cadastre mail retry --all`. See docs/operators/mail.md, \"See what was sent\"."

      - alert: CadastreMailFailed
        expr: increase(cadastre_mail_messages_total{result="failed"}[6h]) > 0
        labels: {severity: info}
        annotations:
          summary: "{{ $labels.instance }}: mails that failed for good in six hours: {{ $value | printf \"%.0f\" }}"
          description: "Run `cadastre mail list --state failed`. See docs/operators/mail.md, \"See what was sent\"."

      - alert: CadastreTrademarkListStale
        expr: max by (job, list) (cadastre_tmch_list_stale) == 1
        labels: {severity: warning}
        annotations:
          summary: "cluster: the trademark list {{ $labels.list }} is missing or stale, and a running or near phase needs it"
          description: "A phase is near if it starts within a week. The status shows why the last download failed. Run `cadastre tmch status`. See docs/operators/icann.md, \"Keep the lists current\"."

      - alert: CadastreTrademarkReportsLate
        expr: max by (job) (cadastre_tmch_report_waited_seconds) > 21600
        labels: {severity: warning}
        annotations:
          summary: "cluster: the Trademark Clearinghouse has not taken the report of a registration after six hours, of 26 allowed"
          description: "Run `cadastre tmch status`. See docs/operators/icann.md, \"A report is rejected\"."

      - alert: CadastreTrademarkReportsRejected
        expr: max by (job) (cadastre_tmch_rejected_reports) > 0
        labels: {severity: warning}
        annotations:
          summary: "cluster: registrations whose report to the Trademark Clearinghouse is rejected: {{ $value | printf \"%.0f\" }}"
          description: "See the lines at fault with `cadastre tmch status`. See docs/operators/icann.md, \"A report is rejected\"."

      - alert: CadastreMonthlyReportsUnsent
        expr: max by (job) (cadastre_icann_reports_unsent) > 0
        for: 6h
        labels: {severity: warning}
        annotations:
          summary: "cluster: monthly reports that ICANN has not accepted: {{ $value | printf \"%.0f\" }}"
          description: "They are due 20 days after the month. To try at once and see why: `cadastre report send --tld TLD`."

      - alert: CadastreTLDFrozen
        expr: max by (job, tld) (cadastre_tld_frozen) > 0
        labels: {severity: info}
        annotations:
          summary: "{{ $labels.tld }}: is frozen, so registrars can change nothing in it"
          description: "A freeze lasts until staff end it. Run `cadastre freeze off --tld {{ $labels.tld }} --reason TEXT`. See docs/staff/cases.md, \"Freeze a TLD\"."

      - alert: CadastreRegistryFrozen
        expr: max by (job) (cadastre_registry_frozen) > 0
        labels: {severity: info}
        annotations:
          summary: "cluster: all TLDs are frozen, so registrars can change nothing"
          description: "A freeze lasts until staff end it. Run `cadastre freeze off --all --reason TEXT`. See docs/staff/cases.md, \"Freeze a TLD\"."

      - alert: CadastreNamesAwaitRegistrar
        expr: max by (job, registrar) (cadastre_names_awaiting_registrar) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.registrar }}: names that have been kept for 30 days because it cannot renew them: {{ $value | printf \"%.0f\" }}"
          description: "They are kept, unpaid, until the registrar is active and accredited again, or they move to another one. Let it renew them again, or run `cadastre registrar move {{ $labels.registrar }} --to REGISTRAR`. See docs/staff/registrars.md, \"Suspend a registrar\"."

      - alert: CadastreNamesWaitForBooks
        expr: max by (job, needs) (cadastre_billing_names_waiting) > 0
        labels: {severity: warning}
        annotations:
          summary: "cluster: names of direct customers that wait for {{ $labels.needs }}: {{ $value | printf \"%.0f\" }}"
          description: "Their holders may have paid. The held requests show what the bookkeeper has to do. Run `cadastre billing requests --show held`. See docs/staff/customers-money.md, \"When names wait for you\"."

      - alert: CadastreNamesWithoutHolder
        expr: max by (job) (cadastre_billing_names_without_holder) > 0
        labels: {severity: warning}
        annotations:
          summary: "cluster: names that are due and have no holder to ask for payment: {{ $value | printf \"%.0f\" }}"
          description: "They are kept, unpaid, until staff act. Run `cadastre billing status`. See docs/staff/direct-customers.md, \"When names wait for you\"."

      - alert: CadastreClosingWaits
        expr: max by (job) (cadastre_billing_closing_waits) == 1
        labels: {severity: warning}
        annotations:
          summary: "cluster: the closing of a month waits for a registrar's billing details or for a decision about earlier sales"
          description: "Registrars get no further invoices until then. Run `cadastre billing status`. See docs/staff/invoices.md, \"Close the month\"."

      - alert: CadastreInvoicesHeld
        expr: max by (job) (cadastre_billing_invoices_held) == 1
        labels: {severity: warning}
        annotations:
          summary: "cluster: no invoices are issued and no month is closed since a restore"
          description: "Staff must confirm the last invoice number. Find out which invoices were issued and which months were exported in the lost time. To resume: `cadastre billing resume --last NUMBER`. See docs/operators/restore.md, \"Confirm the invoices\"."

      - alert: CadastreLogLinesLost
        expr: increase(cadastre_log_lines_dropped_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: lines of its log that were lost in the last hour, because their reader was gone or too slow: {{ $value | printf \"%.0f\" }}"
          description: "The node keeps running. Repair what collects its log, such as journald; if that was stopped, restart the node too."

      - alert: CadastreProgramFaults
        expr: increase(cadastre_panics_total[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: hit a bug in {{ $labels.service }} within the last ten minutes"
          description: "A query or call failed because of a bug in Cadastre. The node keeps running. Please report the stack trace from its log."

      - alert: CadastreScrubOverdue
        expr: cadastre_scrub_overdue == 1
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: may still have personal data in its files that was erased more than a week ago"
          description: "The node has not rewritten its files since the erasure. Check its free disk space, and read its log. See docs/operators/backup.md."

      - alert: CadastreErasureSlow
        expr: max by (job) (cadastre_erasure_oldest_seconds) > 86400
        labels: {severity: warning}
        annotations:
          summary: "cluster: an erasure has not ended after a day, so its data can still be read, and later erasures wait"
          description: "The list of erasures shows which have ended, and `cadastre status` whether the work has stopped. Run `cadastre contact erasures`. See docs/staff/data-requests.md."

      - alert: CadastreMetricsIncomplete
        expr: cadastre_metrics_failed == 1 or increase(promhttp_metric_handler_errors_total{job=~"cadastre.*"}[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: cannot collect its {{ $labels.part }} metrics, so some problems would go unnoticed"
          description: "Alerts that need the missing metrics cannot fire. Read its log."

      - alert: CadastreCertificateNotRenewed
        expr: cadastre_certificate_renewal_failed == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: cannot use the new certificate files of {{ $labels.service }}, and would not start with them"
          description: "The node still uses the old certificate. Read its log, and fix the files before the next restart."

      - alert: CadastreACMEOrderFailed
        expr: max by (job, host) (cadastre_acme_order_failed) == 1
        labels: {severity: warning}
        annotations:
          summary: "cluster: the certificate of {{ $labels.host }} could not be obtained or renewed"
          description: "The nodes keep the certificate that they have, and try again. Their logs have the CA's answer. See docs/operators/web.md, \"An order fails\"."

      - alert: CadastreACMECertificateEnds
        expr: cadastre_acme_lifetime_used_ratio > 0.9
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }}: its certificate of {{ $labels.host }} is in the last tenth of its lifetime, or has expired"
          description: "Its renewal is long overdue. Remove the cause that the log gives, or set tls_cert for the service. See docs/operators/web.md, \"An order fails\"."

      - alert: CadastreAuthorityRotationUnfinished
        expr: max by (job) (cadastre_trusted_authorities) > 1
        for: 7d
        labels: {severity: warning}
        annotations:
          summary: "cluster: the replacement of the CA has been unfinished for a week"
          description: "Certificates from the old CA are still accepted. Give everybody a new certificate, then run `cadastre ca rotate --dir CA --finish`."

      - alert: CadastreGossipRotationUnfinished
        expr: max by (job) (cadastre_gossip_keys) > 1
        for: 1d
        labels: {severity: info}
        annotations:
          summary: "cluster: still has an old gossip key"
          description: "The replacement of the key was interrupted, or a node came back with an old key file. Run `cadastre gossip rotate`."

      - alert: CadastreTokenLoginStopped
        expr: cadastre_pkcs11_login_stopped == 1
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: has stopped logging in to its HSM"
          description: "The HSM refused the PIN, is locked, or would lock after one more wrong PIN. The node's log says which. By default, signatures stay valid for at least a week. See docs/operators/dnssec.md, \"The HSM refuses the login\"."

      - alert: CadastreTokenOutOfReach
        expr: cadastre_pkcs11_up == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: has not reached its HSM for ten minutes, and cannot update zones while it leads"
          description: "The node logs the HSM's answer. Read its log; meanwhile: `cadastre cluster transfer-leader`."

      - alert: CadastreZoneNotPublished
        expr: (time() - max by (job, tld) (cadastre_zone_publish_blocked_since_seconds > 0)) > 60
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.tld }}: the zone has not been published for {{ $value | printf \"%.0f\" }} s"
          description: "The last version of the zone stays valid until its signatures expire. Most often the leader lacks a private key. Check the leader's /readyz. Read the leader's log, and run `cadastre key list {{ $labels.tld }}`."

      - alert: CadastreSignaturesNotRenewed
        expr: (time() - max by (job, tld) (cadastre_zone_signature_renewal_seconds > 0)) > 86400
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.tld }}: signatures should have been renewed more than a day ago"
          description: "By default, they expire a week after they were due. Find out why the zone is not updated with `cadastre zone status` and the leader's log. Run `cadastre key list {{ $labels.tld }}`."

      - alert: CadastreZoneStale
        expr: max by (job, tld) (cadastre_dns_zone_serial) - on (job, tld) group_right () cadastre_dns_zone_serial > 0 or cadastre_dns_zone_behind == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: serves an old version of {{ $labels.tld }}"
          description: "Other nodes serve a newer zone. Run `cadastre status` to see whether the node lags behind. Read its log."

      - alert: CadastreNodeDrained
        expr: cadastre_dns_drained == 1
        labels: {severity: info}
        annotations:
          summary: "{{ $labels.instance }}: is drained, so resolvers are led to other nodes"
          description: "Its /dnsz fails on purpose. Undrain the node when the work on it is done. On its machine: `cadastre node undrain --config /etc/cadastre/node.toml`."

      - alert: CadastreZoneRefreshFails
        expr: increase(cadastre_dns_refresh_failures_total[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: failed to load zone updates within the last ten minutes"
          description: "The node's name server may be serving old data. Read its log, and restart it if the failures continue."

      - alert: CadastreDNSServerFailures
        expr: sum by (instance) (rate(cadastre_dns_rcodes_total{rcode="2"}[5m])) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: answers {{ $value | printf \"%.0f\" }} DNS queries a second with SERVFAIL"
          description: "The node cannot answer some queries. Check its /dnsz. Read its log, and run `cadastre zone status`."

      - alert: CadastreTransfersFail
        expr: increase(cadastre_dns_transfers_total{kind="failed"}[30m]) + ignoring (kind, reason) increase(cadastre_dns_transfers_refused_total{reason="too_many"}[30m]) > 5
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: could not complete {{ $value | printf \"%.0f\" }} zone transfers in 30 minutes"
          description: "Transfers break off, or too many run at once. Read the node's log. Run `cadastre zone secondaries`; if too many run at once, raise dns.max_transfers."

      - alert: CadastreValidatorHoldsBack
        expr: cadastre_dns_secondary_held_back_seconds > 30 unless on (job, zone) (max by (job, zone, secondary) (cadastre_dns_secondary_held_back_seconds and cadastre_dns_secondary_is_validator == 1) <= 30 or label_replace(cadastre_tld_following == 1, "zone", "$1", "tld", "(.*)"))
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.zone }}: the validator {{ $labels.secondary }} holds back an update, so the servers behind it keep an older zone"
          description: "The servers keep that zone until its signatures expire. The validator logs the record that it refuses. Read the validator's log, and see docs/operators/dns.md."

      - alert: CadastreTransfersRefused
        expr: sum by (job, instance, reason) (increase(cadastre_dns_transfers_refused_total[15m])) > 20
        labels: {severity: info}
        annotations:
          summary: "{{ $labels.instance }}: refused {{ $value | printf \"%.0f\" }} zone transfers in 15 minutes ({{ $labels.reason }})"
          description: "The node refuses a secondary with the wrong key or address, or a stranger who is trying to copy the zone. Its log shows the client."

      - alert: CadastreTSIGFailures
        expr: increase(cadastre_dns_tsig_failures_total[15m]) > 10
        labels: {severity: info}
        annotations:
          summary: "{{ $labels.instance }}: got {{ $value | printf \"%.0f\" }} DNS messages with invalid TSIG signatures in 15 minutes"
          description: "A secondary has the wrong key, or its clock differs. The key's name, algorithm and secret must be the same on both sides. Compare the key and the clock with those of the secondaries."

      - alert: CadastreConnectionsRefused
        expr: rate(cadastre_dns_tcp_rejected_total[5m]) > 1 or rate(cadastre_whois_refused_total[5m]) > 1 or rate(cadastre_rdap_refused_total[5m]) > 1
        for: 5m
        labels: {severity: info}
        annotations:
          summary: "{{ $labels.instance }}: refuses {{ $value | printf \"%.0f\" }} DNS, WHOIS or RDAP connections a second because it has too many"
          description: "Find the clients with the most connections. Block abusive clients in a firewall, or add nodes."

      - alert: CadastreRDAPFaults
        expr: increase(cadastre_rdap_failures_total{status="500"}[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: answered {{ $value | printf \"%.0f\" }} RDAP queries with an internal error in ten minutes"
          description: "Search its log for \"query failed\"."

      - alert: CadastreLoginsRefused
        expr: sum by (job) (increase(cadastre_epp_logins_refused_total[10m])) > 100
        labels: {severity: info}
        annotations:
          summary: "cluster: refused {{ $value | printf \"%.0f\" }} EPP logins in ten minutes"
          description: "A client is misconfigured, or somebody is guessing passwords. Find the node that refused the logins. Its log shows the registrar, the address and the reason."

      - alert: CadastreSearchSlow
        expr: cadastre_search_outgrown == 1
        labels: {severity: info}
        annotations:
          summary: "{{ $labels.instance }}: searches {{ $labels.what }} slowly, because they do not fit into its memory"
          description: "The answers stay right. Raise memory_mb and restart it; see docs/operators/scale.md, \"Size the machines\"."

      - alert: CadastrePollQueueUnread
        expr: max by (job) (cadastre_poll_queue_longest) > 100000
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "cluster: a registrar has {{ $value | printf \"%.0f\" }} unread messages"
          description: "A registrar keeps its messages until it has read them. Ask it to poll and acknowledge them; the metric cadastre_poll_queue_overlong names it."

      - alert: CadastreUnconfirmed
        expr: max by (job) (cadastre_proposals_unconfirmed) > 0
        labels: {severity: warning}
        annotations:
          summary: "cluster: urgent commands that are unconfirmed after a day, or refused and not undone: {{ $value | printf \"%.0f\" }}"
          description: "A second person must confirm each, or it must be undone. Run `cadastre approval list`. See docs/staff/people.md, \"When it cannot wait\"."

      - alert: CadastreOutboxHeld
        expr: max by (job) (cadastre_outbox_held) == 1
        labels: {severity: warning}
        annotations:
          summary: "cluster: no webhooks and no mail are sent, since a restore or an operator stopped them"
          description: "A recovery stops them too. Make sure that this registry is not a drill. To resume: `cadastre outbox resume`. See docs/operators/restore.md, \"After a restore\"."

      - alert: CadastreTokensHeld
        expr: max by (job) (cadastre_restore_held{what="tokens"}) == 1
        labels: {severity: warning}
        annotations:
          summary: "cluster: earlier API tokens are refused, and after a restore also earlier logins of staff and disclosure grants"
          description: "Revoked ones may be back. Revoke again those that were revoked in the lost time. To resume: `cadastre api token resume`. See docs/operators/restore.md, \"After a restore\"."

      - alert: CadastrePeriodsHeld
        expr: max by (job) (cadastre_restore_held{what="periods"}) == 1
        labels: {severity: info}
        annotations:
          summary: "cluster: since a restore, periods stand still, so no name is transferred, renewed, deleted or purged automatically; see cadastre periods status"
          description: "The status of the periods shows how much time registrars have. Have registrars repeat their lost changes; by default the hold ends after 72 hours. To resume: `cadastre periods resume --reason TEXT`. See docs/operators/restore.md, \"Periods stand still\"."

      - alert: CadastreRegistrarsHeld
        expr: max by (job) (cadastre_restore_held{what="registrars"}) == 1
        labels: {severity: warning}
        annotations:
          summary: "cluster: registrars whose access changed after the restored copy cannot log in"
          description: "Their restored passwords or certificates may be stolen ones. See what changed with `cadastre lost list`, and give each the right access. To resume: `cadastre lost admit REGISTRAR --reason TEXT`. See docs/operators/restore.md, \"After going back in time\"."

      - alert: CadastreLostSalesKept
        expr: max by (job) (cadastre_restore_held{what="sales"}) == 1
        labels: {severity: info}
        annotations:
          summary: "cluster: names that were sold after the restored copy are kept for their registrars"
          description: "Nobody else can register them meanwhile. Have registrars register the names in `cadastre lost list again`, and release the others. To resume: `cadastre lost release NAME --reason TEXT`. See docs/operators/restore.md, \"After going back in time\"."

      - alert: CadastreEntrySkipped
        expr: max by (job) (cadastre_skipped_entry) > 0
        labels: {severity: critical}
        annotations:
          summary: "cluster: since an entry of the log was skipped, periods stand still, and registrars or jobs may be stopped"
          description: "The status of the periods shows which registrars and jobs are stopped. Run `cadastre periods status`; once a program without the bug runs: `cadastre periods resume --reason TEXT`. See docs/operators/emergencies.md, \"An entry that stops the registry\"."

      - alert: CadastreRecentOutage
        expr: max by (job, from) (cadastre_outage_seconds) > 0
        labels: {severity: info}
        annotations:
          summary: "cluster: had an outage of {{ $value | printf \"%.0f\" }} s from {{ $labels.from }}, in which periods stood still"
          description: "If you do not know why, read the nodes' logs of that time. See docs/operators/emergencies.md."

      - alert: CadastrePlanStopped
        expr: max by (job, plan) (cadastre_restore_stopped_plan) == 1
        labels: {severity: info}
        annotations:
          summary: "cluster: a restore has stopped plan {{ $labels.plan }} before its end"
          description: "It is also in `cadastre plan list`. Look at `cadastre plan show {{ $labels.plan }}`, and repeat its command if it is to go on. See docs/operators/restore.md, \"After a restore\"."

      - alert: CadastreTLDFollows
        expr: max by (job, tld) (cadastre_tld_following) == 1
        labels: {severity: info}
        annotations:
          summary: "{{ $labels.tld }}: follows another registry, so only imports change it"
          description: "That lasts until `cadastre import finish`. Run `cadastre import status`. See docs/migration/runbook.md, \"6. Open for registrars\"."

      - alert: CadastreWebhooksNotSent
        expr: max by (job) (cadastre_webhooks_without_sender) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "cluster: no node sends webhooks"
          description: "Every running node has webhooks.off. The node that is to send must reach the receivers. Remove webhooks.off from the configuration of a node."

      - alert: CadastreWebhookFails
        expr: sum by (instance) (cadastre_webhooks{owner="staff",state=~"failing|abandoned"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "cluster: webhooks of the staff whose deliveries fail: {{ $value | printf \"%.0f\" }}"
          description: "No event is lost meanwhile. Run `cadastre webhook list`. See docs/events.md, \"When deliveries fail\"."

      - alert: CadastreDataRequestOverdue
        expr: max by (job) (cadastre_data_requests_overdue) > 0
        labels: {severity: warning}
        annotations:
          summary: "cluster: requests for withheld data without an answer after 72 hours: {{ $value | printf \"%.0f\" }}"
          description: "Staff must answer them, and record that. Run `cadastre disclosure request list`. See docs/staff/data-requests.md, \"Answer a request for withheld data\"."

      - alert: CadastreChangeSurge
        expr: max by (job, registrar, since) (cadastre_registrar_surge_changes) > 0
        labels: {severity: warning}
        annotations:
          summary: "cluster: {{ $labels.registrar }} has changed far more delegations than usual since {{ $labels.since }}"
          description: "Ask it whether it meant to; for the commands to look, disable, undo and dismiss: `cadastre surge list`. See docs/staff/undo.md, \"A password was stolen\"."

      - alert: CadastreRegistrarChangesHeld
        expr: max by (job) (cadastre_registrar_changes_held) > 0
        labels: {severity: warning}
        annotations:
          summary: "cluster: changes that wait for review from registrars with an hourly limit: {{ $value | printf \"%.0f\" }}"
          description: "The registrar has exceeded its limit, so staff must decide the changes. Ask the registrar whether its credentials were stolen, then: `cadastre approval list`. See docs/staff/registrars.md, \"Limit a registrar\"."

      # <!-- end metric rules -->
