# Prometheus alerting rules for scrape jobs whose name contains "holdfast". Each alert has a runbook in docs/alerts/.
# A cluster is a job and, on Kubernetes, a namespace. Alerts that have an etcd counterpart use etcd's thresholds.
groups:
  - name: holdfast
    rules:
      - alert: HoldfastNoQuorum
        # Learners do not vote. A learner that is down is identified by its last sample.
        # A deleted pod is no longer a target, so the second clause counts members by their peers' metrics. The third
        # covers a cluster with no voting member left, and the fourth one in which half of the pods wait without data.
        expr: >-
          sum by (job, namespace) (up{job=~".*holdfast.*"} unless on (job, namespace, instance) last_over_time(etcd_server_is_learner[1d]) == 1)
          <= count by (job, namespace) (up{job=~".*holdfast.*"} unless on (job, namespace, instance) last_over_time(etcd_server_is_learner[1d]) == 1) / 2
          or (sum by (job, namespace) (up{job=~".*holdfast.*"} unless on (job, namespace, instance) last_over_time(etcd_server_is_learner[1d]) == 1)
          <= max by (job, namespace) (count by (job, namespace, instance) (etcd_network_known_peers{job=~".*holdfast.*"})) + 1 - sum by (job, namespace) (up{job=~".*holdfast.*"})
          unless on (job, namespace) etcd_server_has_leader == 1)
          or (sum by (job, namespace) (last_over_time(etcd_server_is_learner{job=~".*holdfast.*"}[1d]) == 0)
          unless on (job, namespace) (up{job=~".*holdfast.*"} unless on (job, namespace, instance) last_over_time(etcd_server_is_learner[1d]) == 1))
          or (count by (job, namespace) (etcd_server_is_learner{job=~".*holdfast.*"} == 0)
          <= count by (job, namespace) (holdfast_version unless on (job, namespace, instance) etcd_server_has_leader)
          unless on (job, namespace) etcd_server_has_leader == 1)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }} has lost its quorum and cannot accept writes (reachable voting members: {{ $value }})"
          runbook: docs/alerts/HoldfastNoQuorum.md

      - alert: HoldfastMemberDown
        # The second clause covers members that are not targets, such as deleted pods, and the third a process
        # whose member does not start, such as a pod without data that waits for its cluster.
        expr: >-
          up{job=~".*holdfast.*"} == 0
          or max by (job, namespace) (count by (job, namespace, instance) (etcd_network_known_peers{job=~".*holdfast.*"})) + 1 - count by (job, namespace) (up{job=~".*holdfast.*"}) > 0
          or (up{job=~".*holdfast.*"} and on (job, namespace, instance) holdfast_version unless on (job, namespace, instance) etcd_server_has_leader)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ or $labels.instance (print \"A member of \" $labels.job) }} has been unreachable for 5 minutes"
          runbook: docs/alerts/HoldfastMemberDown.md

      - alert: HoldfastNoLeader
        expr: etcd_server_has_leader{job=~".*holdfast.*"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has no leader"
          runbook: docs/alerts/HoldfastNoLeader.md

      - alert: HoldfastLeaderChanges
        expr: max by (job, namespace) (increase(etcd_server_leader_changes_seen_total{job=~".*holdfast.*"}[15m])) >= 4
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} had {{ $value | humanize }} leader changes in 15 minutes"
          runbook: docs/alerts/HoldfastLeaderChanges.md

      - alert: HoldfastCallsFail
        expr: >-
          100 * sum by (job, instance, grpc_method) (rate(grpc_server_handled_total{job=~".*holdfast.*", grpc_type="unary",
          grpc_code=~"Unknown|Internal|Unavailable|DataLoss|DeadlineExceeded"}[5m]))
          / sum by (job, instance, grpc_method) (rate(grpc_server_handled_total{job=~".*holdfast.*", grpc_type="unary"}[5m])) > 5
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value | humanize }}% of {{ $labels.grpc_method }} requests are failing on {{ $labels.instance }}"
          runbook: docs/alerts/HoldfastCallsFail.md

      - alert: HoldfastCallsSlow
        expr: >-
          histogram_quantile(0.99, sum by (job, instance, grpc_method, le) (rate(grpc_server_handling_seconds_bucket{
          job=~".*holdfast.*", grpc_type="unary",
          grpc_method!~"Lock|Campaign|Authenticate|UserAdd|UserChangePassword|MoveLeader|Defragment|Hash|HashKV|Compact"}[5m]))) > 0.15
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "p99 latency of {{ $labels.grpc_method }} requests is {{ $value | humanizeDuration }} on {{ $labels.instance }}"
          runbook: docs/alerts/HoldfastCallsSlow.md

      - alert: HoldfastNetworkSlow
        expr: >-
          histogram_quantile(0.99, sum by (job, instance, To, le)
          (rate(etcd_network_peer_round_trip_time_seconds_bucket{job=~".*holdfast.*"}[5m]))) > 0.15
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "p99 round-trip time from {{ $labels.instance }} to member {{ $labels.To }} is {{ $value | humanizeDuration }}"
          runbook: docs/alerts/HoldfastNetworkSlow.md

      - alert: HoldfastProposalsFail
        expr: rate(etcd_server_proposals_failed_total{job=~".*holdfast.*"}[15m]) > 5
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanize }} Raft proposals per second are failing on {{ $labels.instance }}"
          runbook: docs/alerts/HoldfastProposalsFail.md

      - alert: HoldfastDiskSlow
        expr: >-
          histogram_quantile(0.99, sum by (job, instance, le)
          (rate(etcd_disk_wal_fsync_duration_seconds_bucket{job=~".*holdfast.*"}[5m]))) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "p99 WAL fsync latency is {{ $value | humanizeDuration }} on {{ $labels.instance }}"
          runbook: docs/alerts/HoldfastDiskSlow.md

      - alert: HoldfastQuotaUsed
        expr: >-
          etcd_mvcc_db_total_size_in_use_in_bytes{job=~".*holdfast.*"} / (etcd_server_quota_backend_bytes{job=~".*holdfast.*"} > 0) > 0.95
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has used {{ $value | humanizePercentage }} of its storage quota; puts are rejected at 100%"
          runbook: docs/alerts/HoldfastQuotaUsed.md

      - alert: HoldfastFillsUp
        # A store that grows too slowly for HoldfastGrowsFast has a quarter of its time left.
        expr: >-
          etcd_mvcc_db_total_size_in_use_in_bytes{job=~".*holdfast.*"} / (etcd_server_quota_backend_bytes{job=~".*holdfast.*"} > 0) > 0.75
          or holdfast_memory_index_bytes / holdfast_memory_index_limit_bytes > 0.75
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has used {{ $value | humanizePercentage }} of its storage quota or key index"
          runbook: docs/alerts/HoldfastFillsUp.md

      - alert: HoldfastGrowsFast
        expr: >-
          predict_linear(etcd_mvcc_db_total_size_in_use_in_bytes{job=~".*holdfast.*"}[4h], 4 * 3600) > (etcd_server_quota_backend_bytes{job=~".*holdfast.*"} > 0)
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is projected to exceed its storage quota within 4 hours"
          runbook: docs/alerts/HoldfastGrowsFast.md

      - alert: HoldfastDiskFull
        expr: holdfast_disk_free_bytes < 4 * holdfast_disk_watermark_bytes
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has only {{ $value | humanize1024 }}B of free disk space"
          runbook: docs/alerts/HoldfastDiskFull.md

      - alert: HoldfastAlarm
        # A full key index rejects the same requests as NOSPACE, but raises no alarm that must be disarmed.
        expr: >-
          etcd_debugging_server_alarms{job=~".*holdfast.*"} > 0
          or holdfast_memory_index_bytes >= holdfast_memory_index_limit_bytes
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has {{ with $labels.alarm_type }}an active {{ . }} alarm{{ else }}a full key index{{ end }}; requests are being rejected"
          runbook: docs/alerts/HoldfastAlarm.md

      - alert: HoldfastDamage
        # A member exits on corruption, which resets its counters. The quarantined files remain.
        expr: >-
          holdfast_damaged_files > 0
          or increase(holdfast_damage_found_total[1h]) > 0 or increase(holdfast_hash_mismatches_total[1h]) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has detected data corruption"
          runbook: docs/alerts/HoldfastDamage.md

      - alert: HoldfastCertificateExpires
        expr: holdfast_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: "The TLS certificate of {{ $labels.instance }} for {{ $labels.port }} expires in {{ $value | humanizeDuration }}"
          runbook: docs/alerts/HoldfastCertificateExpires.md

      - alert: HoldfastBackupOld
        # The timestamp is 0 before the first backup, so the age then counts from the earliest known process start.
        expr: >-
          time() - (holdfast_backup_last_success_timestamp_seconds > 0
          or min_over_time(process_start_time_seconds[2d]) and holdfast_backup_last_success_timestamp_seconds) > 26 * 3600
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has had no successful backup for more than 26 hours"
          runbook: docs/alerts/HoldfastBackupOld.md

      - alert: HoldfastArchiveBehind
        # The timestamp is 0 before the first base snapshot; "for" allows five minutes to write it.
        expr: time() - holdfast_archive_reached_timestamp_seconds > 5 * 60
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "WAL archiving on {{ $labels.instance }} is more than 5 minutes behind"
          runbook: docs/alerts/HoldfastArchiveBehind.md

      - alert: HoldfastRehearsalFails
        # The window exceeds the default verification interval of six hours.
        expr: increase(holdfast_archive_rehearsal_failures_total[7h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "Restore verification of the WAL archive failed on {{ $labels.instance }}"
          runbook: docs/alerts/HoldfastRehearsalFails.md

      - alert: HoldfastConnectionsRefused
        expr: increase(holdfast_connections_refused_total[5m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is refusing connections; check its file descriptor limit"
          runbook: docs/alerts/HoldfastConnectionsRefused.md

      - alert: HoldfastAuditIncomplete
        expr: increase(holdfast_audit_lost_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} dropped {{ $value | humanize }} audit log records"
          runbook: docs/alerts/HoldfastAuditIncomplete.md

      - alert: HoldfastRolloutRolledBack
        expr: time() - max by (job, namespace) (holdfast_rollout_last_rollback_timestamp_seconds) < 15 * 60
        labels: {severity: warning}
        annotations:
          summary: "A configuration change in {{ $labels.job }} was rolled back"
          runbook: docs/alerts/HoldfastRolloutRolledBack.md
      # Every member reports the same drafts. Route by the label role or prefix to reach the approvers.
      - alert: HoldfastStartFallback
        expr: max by (job, namespace, prefix, application, profiles, properties, instances) (holdfast_start_fallback) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.application }}{{ with $labels.instances }} ({{ . }}){{ end }} has started with its last good values; changed since then: {{ $labels.properties }}"
          runbook: docs/alerts/HoldfastStartFallback.md
      - alert: HoldfastApprovalPending
        expr: max by (job, namespace, prefix, role) (holdfast_drafts_awaiting_approval) > 0
        for: 2m
        labels: {severity: info}
        annotations:
          summary: "Drafts that wait for approval under {{ $labels.prefix }}: {{ $value }}"
          runbook: docs/alerts/HoldfastApprovalPending.md
