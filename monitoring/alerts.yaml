# Alerts for Prometheus, for members that are scraped by a job with "holdfast" in its name. docs/alerts.md says what each
# means and what to do. Those with etcd's counterparts have its thresholds.
groups:
  - name: holdfast
    rules:
      - alert: HoldfastNoQuorum
        expr: sum by (job) (up{job=~".*holdfast.*"}) < floor(count by (job) (up{job=~".*holdfast.*"}) / 2) + 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }}: only {{ $value }} members answer, which is no majority: nothing can be written"
          runbook: docs/alerts.md#holdfastnoquorum

      - alert: HoldfastMemberDown
        expr: up{job=~".*holdfast.*"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has not answered for 5 minutes"
          runbook: docs/alerts.md#holdfastmemberdown

      - alert: HoldfastNoLeader
        expr: etcd_server_has_leader == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} knows no leader"
          runbook: docs/alerts.md#holdfastnoleader

      - alert: HoldfastLeaderChanges
        expr: max by (job) (increase(etcd_server_leader_changes_seen_total[15m])) >= 4
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} has changed its leader {{ $value | humanize }} times in 15 minutes"
          runbook: docs/alerts.md#holdfastleaderchanges

      - alert: HoldfastCallsFail
        expr: >-
          100 * sum by (job, instance, grpc_method) (rate(grpc_server_handled_total{grpc_type="unary",
          grpc_code=~"Unknown|Internal|Unavailable|DataLoss|DeadlineExceeded"}[5m]))
          / sum by (job, instance, grpc_method) (rate(grpc_server_handled_total{grpc_type="unary"}[5m])) > 5
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value | humanize }} % of the {{ $labels.grpc_method }} calls fail at {{ $labels.instance }}"
          runbook: docs/alerts.md#holdfastcallsfail

      - alert: HoldfastCallsSlow
        expr: >-
          histogram_quantile(0.99, sum by (job, instance, grpc_method, le) (rate(grpc_server_handling_seconds_bucket{
          grpc_type="unary", grpc_method!~"Authenticate|Defragment|Hash|HashKV|Compact"}[5m]))) > 0.15
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "1 in 100 {{ $labels.grpc_method }} calls takes more than {{ $value | humanize }} s at {{ $labels.instance }}"
          runbook: docs/alerts.md#holdfastcallsslow

      - alert: HoldfastNetworkSlow
        expr: >-
          histogram_quantile(0.99, sum by (job, instance, To, le)
          (rate(etcd_network_peer_round_trip_time_seconds_bucket[5m]))) > 0.15
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} waits {{ $value | humanize }} s for answers of member {{ $labels.To }}"
          runbook: docs/alerts.md#holdfastnetworkslow

      - alert: HoldfastProposalsFail
        expr: rate(etcd_server_proposals_failed_total[15m]) > 5
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanize }} writes a second fail at {{ $labels.instance }}"
          runbook: docs/alerts.md#holdfastproposalsfail

      - alert: HoldfastDiskSlow
        expr: >-
          histogram_quantile(0.99, sum by (job, instance, le)
          (rate(etcd_disk_wal_fsync_duration_seconds_bucket[5m]))) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "the disk of {{ $labels.instance }} takes {{ $value | humanize }} s to make a write durable"
          runbook: docs/alerts.md#holdfastdiskslow

      - alert: HoldfastQuotaUsed
        expr: >-
          etcd_mvcc_db_total_size_in_use_in_bytes / (etcd_server_quota_backend_bytes > 0) > 0.95
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has used {{ $value | humanizePercentage }} of its quota: soon nothing can be put"
          runbook: docs/alerts.md#holdfastquotaused

      - alert: HoldfastGrowsFast
        expr: >-
          predict_linear(etcd_mvcc_db_total_size_in_use_in_bytes[4h], 4 * 3600) > (etcd_server_quota_backend_bytes > 0)
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} reaches its quota within 4 hours if it goes on growing so"
          runbook: docs/alerts.md#holdfastgrowsfast

      - alert: HoldfastDiskFull
        expr: holdfast_disk_free_bytes < 4 * holdfast_disk_watermark_bytes
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has only {{ $value | humanize1024 }}B of disk left"
          runbook: docs/alerts.md#holdfastdiskfull

      - alert: HoldfastAlarm
        expr: etcd_debugging_server_alarms > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has the alarm {{ $labels.alarm_type }}: requests are refused"
          runbook: docs/alerts.md#holdfastalarm

      - alert: HoldfastDamage
        expr: increase(holdfast_damage_found_total[1h]) > 0 or increase(holdfast_hash_mismatches_total[1h]) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has met data that is not what was written"
          runbook: docs/alerts.md#holdfastdamage

      - alert: HoldfastCertificateExpires
        expr: holdfast_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: "the certificate of {{ $labels.instance }} for {{ $labels.port }} expires in {{ $value | humanizeDuration }}"
          runbook: docs/alerts.md#holdfastcertificateexpires

      - alert: HoldfastBackupOld
        expr: time() - holdfast_backup_last_success_timestamp_seconds > 26 * 3600
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "the last backup of {{ $labels.instance }} is older than a day"
          runbook: docs/alerts.md#holdfastbackupold

      - alert: HoldfastConnectionsRefused
        expr: increase(holdfast_connections_refused_total[5m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} turns clients away: it may open too few files"
          runbook: docs/alerts.md#holdfastconnectionsrefused

      - alert: HoldfastAuditIncomplete
        expr: increase(holdfast_audit_lost_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} could not write {{ $value | humanize }} records of its audit"
          runbook: docs/alerts.md#holdfastauditincomplete
