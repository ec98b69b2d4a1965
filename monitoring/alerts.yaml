# Alerts for Prometheus, for members that are scraped by a job with "holdfast" in its name. docs/alerts/ has a runbook
# for each. Those with etcd's counterparts have its thresholds.
groups:
  - name: holdfast
    rules:
      - alert: HoldfastNoQuorum
        # Learners have no vote; one that is down is known by what it said last.
        # A pod that is gone is no target any more: the second part counts the members that the others know of, and the third
        # is for a cluster of which no voter is left.
        expr: >-
          sum by (job) (up{job=~".*holdfast.*"} unless on (job, instance) last_over_time(etcd_server_is_learner[1d]) == 1)
          <= count by (job) (up{job=~".*holdfast.*"} unless on (job, instance) last_over_time(etcd_server_is_learner[1d]) == 1) / 2
          or (sum by (job) (up{job=~".*holdfast.*"} unless on (job, instance) last_over_time(etcd_server_is_learner[1d]) == 1)
          <= max by (job) (count by (job, instance) (etcd_network_known_peers{job=~".*holdfast.*"})) + 1 - sum by (job) (up{job=~".*holdfast.*"})
          unless on (job) etcd_server_has_leader == 1)
          or (sum by (job) (last_over_time(etcd_server_is_learner{job=~".*holdfast.*"}[1d]) == 0)
          unless on (job) (up{job=~".*holdfast.*"} unless on (job, instance) last_over_time(etcd_server_is_learner[1d]) == 1))
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }}: only {{ $value }} members answer, which is no majority: nothing can be written"
          runbook: docs/alerts/HoldfastNoQuorum.md

      - alert: HoldfastMemberDown
        # The second part is for members that are no targets, such as pods that are gone.
        expr: >-
          up{job=~".*holdfast.*"} == 0
          or max by (job) (count by (job, instance) (etcd_network_known_peers{job=~".*holdfast.*"})) + 1 - count by (job) (up{job=~".*holdfast.*"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ or $labels.instance (print \"a member of \" $labels.job) }} has not answered for 5 minutes"
          runbook: docs/alerts/HoldfastMemberDown.md

      - alert: HoldfastNoLeader
        expr: etcd_server_has_leader{job=~".*holdfast.*"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} knows no leader"
          runbook: docs/alerts/HoldfastNoLeader.md

      - alert: HoldfastLeaderChanges
        expr: max by (job) (increase(etcd_server_leader_changes_seen_total{job=~".*holdfast.*"}[15m])) >= 4
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} has changed its leader {{ $value | humanize }} times in 15 minutes"
          runbook: docs/alerts/HoldfastLeaderChanges.md

      - alert: HoldfastCallsFail
        expr: >-
          100 * sum by (job, instance, grpc_method) (rate(grpc_server_handled_total{job=~".*holdfast.*", grpc_type="unary",
          grpc_code=~"Unknown|Internal|Unavailable|DataLoss|DeadlineExceeded"}[5m]))
          / sum by (job, instance, grpc_method) (rate(grpc_server_handled_total{job=~".*holdfast.*", grpc_type="unary"}[5m])) > 5
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value | humanize }} % of the {{ $labels.grpc_method }} calls fail at {{ $labels.instance }}"
          runbook: docs/alerts/HoldfastCallsFail.md

      - alert: HoldfastCallsSlow
        expr: >-
          histogram_quantile(0.99, sum by (job, instance, grpc_method, le) (rate(grpc_server_handling_seconds_bucket{
          job=~".*holdfast.*", grpc_type="unary",
          grpc_method!~"Lock|Campaign|Authenticate|UserAdd|UserChangePassword|MoveLeader|Defragment|Hash|HashKV|Compact"}[5m]))) > 0.15
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "1 in 100 {{ $labels.grpc_method }} calls takes more than {{ $value | humanizeDuration }} at {{ $labels.instance }}"
          runbook: docs/alerts/HoldfastCallsSlow.md

      - alert: HoldfastNetworkSlow
        expr: >-
          histogram_quantile(0.99, sum by (job, instance, To, le)
          (rate(etcd_network_peer_round_trip_time_seconds_bucket{job=~".*holdfast.*"}[5m]))) > 0.15
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} waits {{ $value | humanizeDuration }} for answers of member {{ $labels.To }}"
          runbook: docs/alerts/HoldfastNetworkSlow.md

      - alert: HoldfastProposalsFail
        expr: rate(etcd_server_proposals_failed_total{job=~".*holdfast.*"}[15m]) > 5
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanize }} writes a second fail at {{ $labels.instance }}"
          runbook: docs/alerts/HoldfastProposalsFail.md

      - alert: HoldfastDiskSlow
        expr: >-
          histogram_quantile(0.99, sum by (job, instance, le)
          (rate(etcd_disk_wal_fsync_duration_seconds_bucket{job=~".*holdfast.*"}[5m]))) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "the disk of {{ $labels.instance }} takes {{ $value | humanizeDuration }} to make a write durable"
          runbook: docs/alerts/HoldfastDiskSlow.md

      - alert: HoldfastQuotaUsed
        expr: >-
          etcd_mvcc_db_total_size_in_use_in_bytes{job=~".*holdfast.*"} / (etcd_server_quota_backend_bytes{job=~".*holdfast.*"} > 0) > 0.95
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has used {{ $value | humanizePercentage }} of its quota: soon nothing can be put"
          runbook: docs/alerts/HoldfastQuotaUsed.md

      - alert: HoldfastGrowsFast
        expr: >-
          predict_linear(etcd_mvcc_db_total_size_in_use_in_bytes{job=~".*holdfast.*"}[4h], 4 * 3600) > (etcd_server_quota_backend_bytes{job=~".*holdfast.*"} > 0)
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} reaches its quota within 4 hours if it goes on growing so"
          runbook: docs/alerts/HoldfastGrowsFast.md

      - alert: HoldfastDiskFull
        expr: holdfast_disk_free_bytes < 4 * holdfast_disk_watermark_bytes
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has only {{ $value | humanize1024 }}B of disk left"
          runbook: docs/alerts/HoldfastDiskFull.md

      - alert: HoldfastAlarm
        expr: etcd_debugging_server_alarms{job=~".*holdfast.*"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has the alarm {{ $labels.alarm_type }}: requests are refused"
          runbook: docs/alerts/HoldfastAlarm.md

      - alert: HoldfastDamage
        # A member ends on damage and loses its counters; the files that it sets aside stay.
        expr: >-
          holdfast_damaged_files > 0
          or increase(holdfast_damage_found_total[1h]) > 0 or increase(holdfast_hash_mismatches_total[1h]) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has met data that is not what was written"
          runbook: docs/alerts/HoldfastDamage.md

      - alert: HoldfastCertificateExpires
        expr: holdfast_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: "the certificate of {{ $labels.instance }} for {{ $labels.port }} expires in {{ $value | humanizeDuration }}"
          runbook: docs/alerts/HoldfastCertificateExpires.md

      - alert: HoldfastBackupOld
        # Before the first backup the time is 0: the age then counts from the member's earliest known start.
        expr: >-
          time() - (holdfast_backup_last_success_timestamp_seconds > 0
          or min_over_time(process_start_time_seconds[2d]) and holdfast_backup_last_success_timestamp_seconds) > 26 * 3600
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "the last backup of {{ $labels.instance }} is older than a day"
          runbook: docs/alerts/HoldfastBackupOld.md

      - alert: HoldfastArchiveBehind
        # Before a member's first base the time is 0: it has the five minutes of "for" to write one.
        expr: time() - holdfast_archive_reached_timestamp_seconds > 5 * 60
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has not archived for more than 5 minutes"
          runbook: docs/alerts/HoldfastArchiveBehind.md

      - alert: HoldfastRehearsalFails
        # Longer than the usual six hours from one rehearsal to the next.
        expr: increase(holdfast_archive_rehearsal_failures_total[7h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} could not restore its state from the archive"
          runbook: docs/alerts/HoldfastRehearsalFails.md

      - alert: HoldfastConnectionsRefused
        expr: increase(holdfast_connections_refused_total[5m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} turns clients away: it may open too few files"
          runbook: docs/alerts/HoldfastConnectionsRefused.md

      - alert: HoldfastAuditIncomplete
        expr: increase(holdfast_audit_lost_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} could not write {{ $value | humanize }} records of its audit"
          runbook: docs/alerts/HoldfastAuditIncomplete.md
