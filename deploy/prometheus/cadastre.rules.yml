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
          description: "The others go on while a majority of voters is up. Look at the node's log; its last line says why it ended."

      - alert: CadastreNoLeader
        expr: sum by (job) (cadastre_raft_is_leader) == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "no leader: nothing can be registered"
          description: "A majority of voters cannot reach each other. WHOIS and DNS answer from what each node has. See docs/operators/recovery.md, \"Lost quorum\"."

      - alert: CadastreTwoLeaders
        expr: sum by (job) (cadastre_raft_is_leader) > 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "two nodes say that they lead"
          description: "For a moment this is normal: a leader has not yet heard of its successor. If it lasts, nodes of an old cluster run on old data beside a restored or recovered one: stop them."

      - alert: CadastreVoterMissing
        expr: count by (job) (cadastre_applied_index) < on (job) group_left () max by (job) (cadastre_raft_members{suffrage="voter"})
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "fewer nodes answer than there are voters"
          description: "The cluster tolerates fewer failures than it should. Bring the node back, or remove it and let another join."

      - alert: CadastreEvenVoters
        expr: max by (job) (cadastre_raft_members{suffrage="voter"}) % 2 == 0
        for: 30m
        labels: {severity: info}
        annotations:
          summary: "an even number of voters"
          description: "Four voters tolerate no more failures than three. Add a node, or demote one."

      - alert: CadastreNodeLags
        expr: job:cadastre_commit_index:max - on (job) group_right () cadastre_applied_index > 10000
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is {{ $value }} entries behind"
          description: "Its answers over WHOIS, RDAP and DNS are old. Its disk or network is too slow, or it is catching up after it was away."

      - alert: CadastreLeaderSilent
        expr: cadastre_raft_leader_contact_seconds > 10
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has not heard from its leader for {{ $value | humanizeDuration }}"

      - alert: CadastreElections
        expr: changes(cadastre_raft_term[15m]) > 3
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} saw {{ $value }} elections in a quarter of an hour"
          description: "Disks are slow, or the network loses packets. On slow lines raise raft.heartbeat in the configuration."

      - alert: CadastreRepeatedInstalls
        expr: increase(cadastre_raft_installs_total[1h]) > 2
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} gets the state again and again"
          description: "A healthy node gets it once and then follows the log. Start the node again; if that does not help, rebuild it from its peers: docs/operators/nodes.md, \"Rebuild a node\"."

      - alert: CadastreZoneStale
        expr: max by (job, tld) (cadastre_dns_zone_serial) - on (job, tld) group_right () cadastre_dns_zone_serial > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} serves an old serial of .{{ $labels.tld }}"

      - alert: CadastreZoneRefreshFails
        expr: increase(cadastre_dns_refresh_failures_total[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot follow the published zones"

      - alert: CadastreProgramFaults
        expr: increase(cadastre_panics_total[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} meets a fault of the program in {{ $labels.service }}: please report the stack in its log"

      - alert: CadastreTransfersFail
        expr: increase(cadastre_dns_transfers_total{kind="failed"}[30m]) + increase(cadastre_dns_transfers_refused_total{reason="too_many"}[30m]) > 5
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot complete zone transfers"

      - alert: CadastreTSIGFailures
        expr: increase(cadastre_dns_tsig_failures_total[15m]) > 10
        labels: {severity: info}
        annotations:
          summary: "{{ $labels.instance }} gets DNS messages with invalid signatures: a wrong key, or clocks that differ"

      - alert: CadastreDNSServerFailures
        expr: sum by (instance) (rate(cadastre_dns_rcodes_total{rcode="2"}[5m])) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} answers with SERVFAIL"

      - alert: CadastreConnectionsRefused
        expr: rate(cadastre_dns_tcp_rejected_total[5m]) > 1 or rate(cadastre_whois_refused_total[5m]) > 1 or rate(cadastre_rdap_refused_total[5m]) > 1
        for: 5m
        labels: {severity: info}
        annotations:
          summary: "{{ $labels.instance }} has as many connections as it takes"

      - alert: CadastreRDAPFaults
        expr: increase(cadastre_rdap_failures_total{status="500"}[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "RDAP on {{ $labels.instance }} answered {{ $value }} questions with a fault of its own"
          description: "Its log says which, at \"query failed\"."

      - alert: CadastrePollQueueUnread
        expr: max by (job) (cadastre_poll_queue_longest) > 100000
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "a registrar has {{ $value }} unread messages"
          description: "cadastre_poll_queue_overlong names it. Messages are never dropped: have the registrar poll and acknowledge them."

      - alert: CadastreLoginsRefused
        expr: sum by (job) (increase(cadastre_epp_logins_refused_total[10m])) > 100
        labels: {severity: info}
        annotations:
          summary: "{{ $value }} EPP logins failed within ten minutes"
          description: "The log of the nodes says whose and why."

      - alert: CadastreZoneNotPublished
        expr: (time() - max by (job, tld) (cadastre_zone_publish_blocked_since_seconds > 0)) > 60
        labels: {severity: critical}
        annotations:
          summary: "the zone {{ $labels.tld }} has not been published for {{ $value | humanizeDuration }}"
          description: "The last publication stays in force until its signatures end. The log and /readyz of the leader say why: most often a key that is not on it (`cadastre key list`)."

      - alert: CadastreZoneKeys
        expr: (time() - max by (job, tld) (cadastre_zone_key_trouble_since_seconds > 0)) > 60
        labels: {severity: critical}
        annotations:
          summary: "a key of the zone {{ $labels.tld }} is out of reach, or the parent lacks its DS record, for {{ $value | humanizeDuration }}"
          description: "Resolvers may answer SERVFAIL for the whole zone, soon or already. `cadastre zone status {{ $labels.tld }}` says what is wrong and which command helps."

      - alert: CadastreZoneHeld
        expr: max by (job, tld) (cadastre_zone_held_since_seconds) > 0
        labels: {severity: critical}
        annotations:
          summary: "the zone {{ $labels.tld }} is held: too much would leave it"
          description: "More delegations would leave the zone than its policy allows, so its content stays as it is. `cadastre zone status` names one of them. If all is intended: `cadastre zone release`. See docs/operators/paused-zone.md."

      - alert: CadastreSignaturesNotRenewed
        expr: (time() - max by (job, tld) (cadastre_zone_signature_renewal_seconds)) > 86400
        labels: {severity: critical}
        annotations:
          summary: "signatures of the zone {{ $labels.tld }} should have been renewed {{ $value | humanizeDuration }} ago"
          description: "Unless the policy says otherwise, they expire a week after that time. `cadastre zone status`, `cadastre key list` and the log of the leader say why the zone is not published."

      - alert: CadastreSecondaryBehind
        expr: min by (job, instance, secondary, zone) (cadastre_dns_secondary_behind) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "the secondary {{ $labels.secondary }} has not had the present {{ $labels.zone }} for 15 minutes"
          description: "`cadastre zone secondaries` says which serial it serves and what went wrong."

      - alert: CadastreTransfersRefused
        expr: sum by (job, instance, reason) (increase(cadastre_dns_transfers_refused_total[15m])) > 20
        labels: {severity: info}
        annotations:
          summary: "{{ $value }} zone transfers refused within 15 minutes: {{ $labels.reason }}"
          description: "A secondary has a wrong key or address, or a stranger tries. The log of {{ $labels.instance }} says who."

      - alert: CadastreTokenLoginStopped
        expr: cadastre_pkcs11_login_stopped == 1
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} does not log in to its token of zone keys any more"
          description: "The token refused the PIN, is locked, or would lock at the next wrong one. The node's log says which; what to do is in docs/operators/hsm.md. Signatures stay valid for at least a week."

      - alert: CadastreTokenOutOfReach
        expr: cadastre_pkcs11_up == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has not reached its token of zone keys for 10 minutes"
          description: "While it leads, nothing is published. Its log says what the token answers."

      - alert: CadastreMetricsIncomplete
        expr: cadastre_metrics_failed == 1 or increase(promhttp_metric_handler_errors_total{job=~"cadastre.*"}[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not export all of its metrics"
          description: "Alerts that need the missing ones do not fire. The node's log says what is wrong."

      - alert: CadastreCertificateExpires
        expr: cadastre_certificate_expiry_seconds - time() < 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: "the certificate of {{ $labels.instance }} ({{ $labels.service }}) expires in {{ $value | humanizeDuration }}"
          description: "Issue a new one for a node with `cadastre ca node`. Renew those of services (rdap, epp, dns) with whoever issued them. No restart is needed."

      - alert: CadastreCertificateExpiresInAMonth
        expr: cadastre_certificate_expiry_seconds - time() < 30 * 86400 and cadastre_certificate_expiry_seconds - time() >= 14 * 86400
        labels: {severity: info}
        annotations:
          summary: "the certificate of {{ $labels.instance }} ({{ $labels.service }}) expires in {{ $value | humanizeDuration }}"
          description: "Issue a new one for a node with `cadastre ca node`. Renew those of services (rdap, epp, dns) with whoever issued them. No restart is needed."

      - alert: CadastreCertificateExpiresNow
        expr: cadastre_certificate_expiry_seconds - time() < 3 * 86400 and cadastre_certificate_expiry_seconds - time() > 0
        labels: {severity: critical}
        annotations:
          summary: "the certificate of {{ $labels.instance }} ({{ $labels.service }}) expires in {{ $value | humanizeDuration }}"
          description: "After that no other node, no client talks to it. Issue a new one for a node with `cadastre ca node`; no restart is needed."

      - alert: CadastreCertificateExpired
        expr: cadastre_certificate_expiry_seconds - time() <= 0
        labels: {severity: critical}
        annotations:
          summary: "the certificate of {{ $labels.instance }} ({{ $labels.service }}) has expired"
          description: "The other nodes and clients refuse it. Issue a new one for a node with `cadastre ca node`; no restart is needed."

      - alert: CadastreClientCertificateExpiresInAMonth
        expr: max by (job, kind, name) (cadastre_client_certificate_expiry_seconds) - time() < 30 * 86400 and max by (job, kind, name) (cadastre_client_certificate_expiry_seconds) - time() >= 14 * 86400
        labels: {severity: info}
        annotations:
          summary: "the certificate of {{ $labels.kind }} {{ $labels.name }} expires in {{ $value | humanizeDuration }}"
          description: "Issue a new one: `cadastre ca operator` or `cadastre ca registrar`. Pin a registrar's beside the old one before you hand it over: docs/operators/certificates.md."

      - alert: CadastreClientCertificateExpires
        expr: max by (job, kind, name) (cadastre_client_certificate_expiry_seconds) - time() < 14 * 86400 and max by (job, kind, name) (cadastre_client_certificate_expiry_seconds) - time() >= 3 * 86400
        labels: {severity: warning}
        annotations:
          summary: "the certificate of {{ $labels.kind }} {{ $labels.name }} expires in {{ $value | humanizeDuration }}"
          description: "Issue a new one: `cadastre ca operator` or `cadastre ca registrar`. Pin a registrar's beside the old one before you hand it over: docs/operators/certificates.md."

      - alert: CadastreClientCertificateExpiresNow
        expr: max by (job, kind, name) (cadastre_client_certificate_expiry_seconds) - time() < 3 * 86400 and max by (job, kind, name) (cadastre_client_certificate_expiry_seconds) - time() > 0
        labels: {severity: critical}
        annotations:
          summary: "the certificate of {{ $labels.kind }} {{ $labels.name }} expires in {{ $value | humanizeDuration }}"
          description: "Then its holder is refused. Issue a new one: `cadastre ca operator` or `cadastre ca registrar`. Pin a registrar's beside the old one before you hand it over: docs/operators/certificates.md."

      - alert: CadastreClientCertificateExpired
        expr: max by (job, kind, name) (cadastre_client_certificate_expiry_seconds) - time() <= 0
        labels: {severity: warning}
        annotations:
          summary: "the certificate of {{ $labels.kind }} {{ $labels.name }} has expired"
          description: "Its holder came with no other since, and is refused. Issue a new one: `cadastre ca operator` or `cadastre ca registrar`. Pin a registrar's beside the old one before you hand it over: docs/operators/certificates.md."

      - alert: CadastreBackupMissing
        expr: cadastre_backup_failed == 1 or time() - cadastre_backup_last_seconds > 26 * 3600
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has saved no backup for more than a day"
          description: "`cadastre status` says why. See docs/operators/backup.md."

      - alert: CadastreEscrowFailing
        expr: max by (job, tld, to) (cadastre_escrow_failed_attempts) > 0 or min by (job, tld, to) (cadastre_escrow_time_left_seconds) < 18 * 3600
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "a deposit of {{ $labels.tld }} for {{ $labels.to }} fails or is slow"
          description: "`cadastre escrow status` says why. See docs/operators/escrow.md, \"When a deposit fails\"."

      - alert: CadastreEscrowDeadline
        expr: min by (job, tld, to) (cadastre_escrow_time_left_seconds) < 8 * 3600
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "a deposit of {{ $labels.tld }} for {{ $labels.to }} is overdue, or due within 8 hours"
          description: "It has not arrived, or ICANN has not been told. See docs/operators/escrow.md, \"When a deposit fails\"."

      - alert: CadastreEscrowLacksNames
        expr: max by (job, tld, to) (cadastre_escrow_last_deposit_omitted_names > cadastre_escrow_last_deposit_names)
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "deposits of {{ $labels.tld }} for {{ $labels.to }} lack most names"
          description: "Their registrars have no IANA number. Give them one, or set all_registrars. See docs/operators/escrow.md."

      - alert: CadastreEscrowNoSender
        expr: count by (job) (cadastre_escrow_open_deposits) > 0 and on (job) sum by (job) (cadastre_escrow_sender) == 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "policies ask for deposits, and no running node sends any"
          description: "See docs/operators/escrow.md."

      - alert: CadastreCertificateNotRenewed
        expr: cadastre_certificate_renewal_failed == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot use the renewed certificate of {{ $labels.service }}"
          description: "The old one is still used, but the node would not start with the new files. Its log says what is wrong with them."

      - alert: CadastreUpgradeUnfinished
        expr: min by (job) (cadastre_feature_level_supported) > on (job) max by (job) (cadastre_feature_level)
        for: 3d
        labels: {severity: info}
        annotations:
          summary: "every node supports a higher feature level"
          description: "The upgrade is complete but for its last step: `cadastre cluster raise-level`. Until then the new commands are refused."

      - alert: CadastreAuthorityRotationUnfinished
        expr: max by (job) (cadastre_trusted_authorities) > 1
        for: 7d
        labels: {severity: warning}
        annotations:
          summary: "replacing the certificate authority has taken a week"
          description: "Certificates of the old authority are still accepted. Give everyone a new certificate, then: cadastre ca rotate --finish."

      - alert: CadastreAuthoritiesDiffer
        expr: max by (job) (cadastre_trusted_authorities) != on (job) min by (job) (cadastre_trusted_authorities)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "nodes trust different certificate authorities"
          description: "A rotation was interrupted or a node lags. Repeat it: cadastre ca rotate."

      - alert: CadastreGossipRotationUnfinished
        expr: max by (job) (cadastre_gossip_keys) > 1
        for: 1d
        labels: {severity: info}
        annotations:
          summary: "a node knows an older gossip key than the one in use"
          description: "A rotation was interrupted, or a node came back with an old key file. It ends with: cadastre gossip rotate."

      - alert: CadastreCallsFail
        expr: sum by (job, method) (rate(cadastre_grpc_requests_total{code=~"Internal|Unknown|DataLoss"}[5m])) > 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "calls of {{ $labels.method }} between nodes fail"
          description: "The log of the node that was called says why."

      - alert: CadastreCallsRefused
        expr: sum by (job) (rate(cadastre_grpc_requests_total{code=~"Unauthenticated|PermissionDenied"}[10m])) > 0.2
        for: 10m
        labels: {severity: info}
        annotations:
          summary: "somebody calls what its certificate does not allow"
          description: "cadastre_grpc_requests_total by method shows what is tried; a removed node that still runs does this too."

      - alert: CadastreUnconfirmed
        expr: max by (job) (cadastre_proposals_unconfirmed) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} commands were done at once and no second person has confirmed them within a day"
          description: "cadastre approval list shows them: docs/staff/approvals.md."

      - alert: CadastreRegistrarChangesHeld
        expr: max by (job) (cadastre_registrar_changes_held) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} changes wait because a registrar changes more names than its limit allows"
          description: "Ask the registrar whether its credential was stolen. cadastre approval list shows the changes: docs/staff/approvals.md."

      - alert: CadastreStateDiffers
        expr: cadastre_state_hash_match == 0
        labels: {severity: critical}
        annotations:
          summary: "the state of {{ $labels.instance }} differs from the leader's"
          description: "The node has fenced itself and ends. Rebuild it from its peers: docs/operators/nodes.md, \"Rebuild a node\"."

      - alert: CadastreStateNotCompared
        expr: cadastre_applied_index - cadastre_state_hash_compared_index > 100000
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has not compared its state with the leader's for {{ $value }} entries"

      - alert: CadastreCommitSlow
        expr: histogram_quantile(0.99, sum by (job, le) (rate(cadastre_raft_commit_seconds_bucket[5m]))) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "one command in a hundred takes more than {{ $value }} s to commit"
          description: "cadastre_raft_append_seconds shows whose disk is slow, cadastre_raft_apply_seconds whose processor is."

      - alert: CadastreClockWrong
        expr: cadastre_clock_step_seconds != 0
        labels: {severity: critical}
        annotations:
          summary: "the clock of {{ $labels.instance }} is {{ $value }} s ahead of the cluster's time"
          description: "It leads and does not follow its clock, so that nothing expires by mistake. Correct the clock, or move leadership and restart the node."
