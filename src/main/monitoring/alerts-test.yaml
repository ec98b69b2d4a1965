# promtool test rules src/main/monitoring/alerts-test.yaml: what each alert is for makes it fire, and a member that is well makes none.
rule_files: [alerts.yaml]
evaluation_interval: 1m

tests:
  - name: a cluster that is well
    interval: 1m
    input_series: &well
      - {series: 'up{job="holdfast", instance="n1"}', values: '1x300'}
      - {series: 'up{job="holdfast", instance="n2"}', values: '1x300'}
      - {series: 'up{job="holdfast", instance="n3"}', values: '1x300'}
      - {series: 'etcd_server_has_leader{job="holdfast", instance="n1"}', values: '1x300'}
      - {series: 'etcd_server_leader_changes_seen_total{job="holdfast", instance="n1"}', values: '1x300'}
      - {series: 'etcd_server_proposals_failed_total{job="holdfast", instance="n1"}', values: '0x300'}
      - {series: 'etcd_mvcc_db_total_size_in_use_in_bytes{job="holdfast", instance="n1"}', values: '1000+1x300'}
      - {series: 'etcd_server_quota_backend_bytes{job="holdfast", instance="n1"}', values: '2147483648x300'}
      - {series: 'holdfast_disk_free_bytes{job="holdfast", instance="n1"}', values: '1e9x300'}
      - {series: 'holdfast_disk_watermark_bytes{job="holdfast", instance="n1"}', values: '67108864x300'}
      - {series: 'etcd_debugging_server_alarms{job="holdfast", instance="n1", alarm_type="NOSPACE"}', values: '0x300'}
      - {series: 'holdfast_damage_found_total{job="holdfast", instance="n1"}', values: '0x300'}
      - {series: 'holdfast_hash_mismatches_total{job="holdfast", instance="n1"}', values: '0x300'}
      - {series: 'holdfast_certificate_expiry_timestamp_seconds{job="holdfast", instance="n1"}', values: '9e9x300'}
      - {series: 'holdfast_connections_refused_total{job="holdfast", instance="n1"}', values: '0x300'}
      - {series: 'holdfast_audit_lost_total{job="holdfast", instance="n1"}', values: '0x300'}
      - {series: 'grpc_server_handled_total{job="holdfast", instance="n1", grpc_type="unary", grpc_method="Put", grpc_code="OK"}', values: '0+600x300'}
      - {series: 'grpc_server_handled_total{job="holdfast", instance="n1", grpc_type="unary", grpc_method="Put", grpc_code="Unavailable"}', values: '0+6x300'}
      - {series: 'grpc_server_handling_seconds_bucket{job="holdfast", instance="n1", grpc_type="unary", grpc_method="Put", le="0.1"}', values: '0+600x300'}
      - {series: 'grpc_server_handling_seconds_bucket{job="holdfast", instance="n1", grpc_type="unary", grpc_method="Put", le="+Inf"}', values: '0+600x300'}
    # No quota is a negative one, and never used up.
    alert_rule_test:
      - {eval_time: 4h, alertname: HoldfastNoQuorum}
      - {eval_time: 4h, alertname: HoldfastMemberDown}
      - {eval_time: 4h, alertname: HoldfastNoLeader}
      - {eval_time: 4h, alertname: HoldfastLeaderChanges}
      - {eval_time: 4h, alertname: HoldfastCallsFail}
      - {eval_time: 4h, alertname: HoldfastCallsSlow}
      - {eval_time: 4h, alertname: HoldfastProposalsFail}
      - {eval_time: 4h, alertname: HoldfastQuotaUsed}
      - {eval_time: 4h, alertname: HoldfastFillsUp}
      - {eval_time: 4h, alertname: HoldfastGrowsFast}
      - {eval_time: 4h, alertname: HoldfastDiskFull}
      - {eval_time: 4h, alertname: HoldfastAlarm}
      - {eval_time: 4h, alertname: HoldfastDamage}
      - {eval_time: 4h, alertname: HoldfastCertificateExpires}
      - {eval_time: 4h, alertname: HoldfastConnectionsRefused}
      - {eval_time: 4h, alertname: HoldfastAuditIncomplete}

  - name: only one of three answers
    interval: 1m
    input_series:
      - {series: 'up{job="holdfast", instance="n1"}', values: '1x30'}
      - {series: 'up{job="holdfast", instance="n2"}', values: '0x30'}
      - {series: 'up{job="holdfast", instance="n3"}', values: '0x30'}
    alert_rule_test:
      - eval_time: 10m
        alertname: HoldfastNoQuorum
        exp_alerts:
          - exp_labels: {job: holdfast, severity: critical}
            exp_annotations:
              summary: 'holdfast has lost its quorum and cannot accept writes (reachable voting members: 1)'
              runbook: docs/alerts/HoldfastNoQuorum.md

  - name: clusters in two namespaces share a job, and one has lost its quorum
    interval: 1m
    input_series:
      - {series: 'up{job="holdfast", namespace="a", instance="a1"}', values: '1x30'}
      - {series: 'up{job="holdfast", namespace="a", instance="a2"}', values: '0x30'}
      - {series: 'up{job="holdfast", namespace="a", instance="a3"}', values: '0x30'}
      - {series: 'up{job="holdfast", namespace="b", instance="b1"}', values: '1x30'}
      - {series: 'up{job="holdfast", namespace="b", instance="b2"}', values: '1x30'}
      - {series: 'up{job="holdfast", namespace="b", instance="b3"}', values: '1x30'}
      - {series: 'etcd_server_has_leader{job="holdfast", namespace="b", instance="b1"}', values: '1x30'}
    alert_rule_test:
      - eval_time: 10m
        alertname: HoldfastNoQuorum
        exp_alerts:
          - exp_labels: {job: holdfast, namespace: a, severity: critical}
            exp_annotations:
              summary: 'holdfast has lost its quorum and cannot accept writes (reachable voting members: 1)'
              runbook: docs/alerts/HoldfastNoQuorum.md

  - name: a pod without data waits for the only other member
    interval: 1m
    input_series:
      - {series: 'up{job="holdfast", instance="n1"}', values: '1x30'}
      - {series: 'up{job="holdfast", instance="n2"}', values: '1x30'}
      - {series: 'holdfast_version{job="holdfast", instance="n1", version="1"}', values: '1x30'}
      - {series: 'holdfast_version{job="holdfast", instance="n2", version="1"}', values: '1x30'}
      - {series: 'etcd_server_has_leader{job="holdfast", instance="n1"}', values: '0x30'}
      - {series: 'etcd_server_is_learner{job="holdfast", instance="n1"}', values: '0x30'}
    alert_rule_test:
      - eval_time: 10m
        alertname: HoldfastNoQuorum
        exp_alerts:
          - exp_labels: {job: holdfast, severity: critical}
            exp_annotations:
              summary: 'holdfast has lost its quorum and cannot accept writes (reachable voting members: 1)'
              runbook: docs/alerts/HoldfastNoQuorum.md
      - eval_time: 10m
        alertname: HoldfastMemberDown
        exp_alerts:
          - exp_labels: {job: holdfast, instance: n2, severity: warning}
            exp_annotations:
              summary: 'n2 has been unreachable for 5 minutes'
              runbook: docs/alerts/HoldfastMemberDown.md

  - name: one of three does not answer
    interval: 1m
    input_series:
      - {series: 'up{job="holdfast", instance="n1"}', values: '1x30'}
      - {series: 'up{job="holdfast", instance="n2"}', values: '1x30'}
      - {series: 'up{job="holdfast", instance="n3"}', values: '0x30'}
    alert_rule_test:
      - eval_time: 10m
        alertname: HoldfastMemberDown
        exp_alerts:
          - exp_labels: {job: holdfast, instance: n3, severity: warning}
            exp_annotations:
              summary: 'n3 has been unreachable for 5 minutes'
              runbook: docs/alerts/HoldfastMemberDown.md

  - name: no leader is known
    interval: 1m
    input_series:
      - {series: 'etcd_server_has_leader{job="holdfast", instance="n1"}', values: '1x5 0x20'}
    alert_rule_test:
      - eval_time: 10m
        alertname: HoldfastNoLeader
        exp_alerts:
          - exp_labels: {job: holdfast, instance: n1, severity: critical}
            exp_annotations:
              summary: 'n1 has no leader'
              runbook: docs/alerts/HoldfastNoLeader.md

  - name: leaders come and go
    interval: 1m
    input_series:
      - {series: 'etcd_server_leader_changes_seen_total{job="holdfast", instance="n1"}', values: '0+1x60'}
    alert_rule_test:
      - eval_time: 30m
        alertname: HoldfastLeaderChanges
        exp_alerts:
          - exp_labels: {job: holdfast, severity: warning}
            exp_annotations:
              summary: 'holdfast had 15 leader changes in 15 minutes'
              runbook: docs/alerts/HoldfastLeaderChanges.md

  - name: a tenth of the puts fails
    interval: 1m
    input_series:
      - {series: 'grpc_server_handled_total{job="holdfast", instance="n1", grpc_type="unary", grpc_method="Put", grpc_code="OK"}', values: '0+540x60'}
      - {series: 'grpc_server_handled_total{job="holdfast", instance="n1", grpc_type="unary", grpc_method="Put", grpc_code="Unavailable"}', values: '0+60x60'}
    alert_rule_test:
      - eval_time: 30m
        alertname: HoldfastCallsFail
        exp_alerts:
          - exp_labels: {job: holdfast, instance: n1, grpc_method: Put, severity: critical}
            exp_annotations:
              summary: '10% of Put requests are failing on n1'
              runbook: docs/alerts/HoldfastCallsFail.md

  - name: all puts take between 0.2 and 0.4 seconds
    interval: 1m
    input_series:
      - {series: 'grpc_server_handling_seconds_bucket{job="holdfast", instance="n1", grpc_type="unary", grpc_method="Put", le="0.2"}', values: '0x60'}
      - {series: 'grpc_server_handling_seconds_bucket{job="holdfast", instance="n1", grpc_type="unary", grpc_method="Put", le="0.4"}', values: '0+60x60'}
      - {series: 'grpc_server_handling_seconds_bucket{job="holdfast", instance="n1", grpc_type="unary", grpc_method="Put", le="+Inf"}', values: '0+60x60'}
    alert_rule_test:
      - eval_time: 30m
        alertname: HoldfastCallsSlow
        exp_alerts:
          - exp_labels: {job: holdfast, instance: n1, grpc_method: Put, severity: warning}
            exp_annotations:
              summary: 'p99 latency of Put requests is 398ms on n1'
              runbook: docs/alerts/HoldfastCallsSlow.md

  - name: another member answers late
    interval: 1m
    input_series:
      - {series: 'etcd_network_peer_round_trip_time_seconds_bucket{job="holdfast", instance="n1", To="a2", le="0.2"}', values: '0x60'}
      - {series: 'etcd_network_peer_round_trip_time_seconds_bucket{job="holdfast", instance="n1", To="a2", le="0.4"}', values: '0+60x60'}
      - {series: 'etcd_network_peer_round_trip_time_seconds_bucket{job="holdfast", instance="n1", To="a2", le="+Inf"}', values: '0+60x60'}
    alert_rule_test:
      - eval_time: 30m
        alertname: HoldfastNetworkSlow
        exp_alerts:
          - exp_labels: {job: holdfast, instance: n1, To: a2, severity: warning}
            exp_annotations:
              summary: 'p99 round-trip time from n1 to member a2 is 398ms'
              runbook: docs/alerts/HoldfastNetworkSlow.md

  - name: writes find no majority
    interval: 1m
    input_series:
      - {series: 'etcd_server_proposals_failed_total{job="holdfast", instance="n1"}', values: '0+600x60'}
    alert_rule_test:
      - eval_time: 40m
        alertname: HoldfastProposalsFail
        exp_alerts:
          - exp_labels: {job: holdfast, instance: n1, severity: warning}
            exp_annotations:
              summary: '10 Raft proposals per second are failing on n1'
              runbook: docs/alerts/HoldfastProposalsFail.md

  - name: every sync takes a second
    interval: 1m
    input_series:
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="holdfast", instance="n1", le="0.5"}', values: '0x60'}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="holdfast", instance="n1", le="1"}', values: '0+60x60'}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="holdfast", instance="n1", le="+Inf"}', values: '0+60x60'}
    alert_rule_test:
      - eval_time: 30m
        alertname: HoldfastDiskSlow
        exp_alerts:
          - exp_labels: {job: holdfast, instance: n1, severity: warning}
            exp_annotations:
              summary: 'p99 WAL fsync latency is 995ms on n1'
              runbook: docs/alerts/HoldfastDiskSlow.md

  - name: 96 of 100 bytes are used
    interval: 1m
    input_series:
      - {series: 'etcd_mvcc_db_total_size_in_use_in_bytes{job="holdfast", instance="n1"}', values: '96x60'}
      - {series: 'etcd_server_quota_backend_bytes{job="holdfast", instance="n1"}', values: '100x60'}
    alert_rule_test:
      - eval_time: 30m
        alertname: HoldfastQuotaUsed
        exp_alerts:
          - exp_labels: {job: holdfast, instance: n1, severity: critical}
            exp_annotations:
              summary: 'n1 has used 96% of its storage quota; puts are rejected at 100%'
              runbook: docs/alerts/HoldfastQuotaUsed.md

  - name: it grows by a third of the quota in an hour
    interval: 1m
    input_series:
      - {series: 'etcd_mvcc_db_total_size_in_use_in_bytes{job="holdfast", instance="n1"}', values: '0+5x400'}
      - {series: 'etcd_server_quota_backend_bytes{job="holdfast", instance="n1"}', values: '1000x400'}
    alert_rule_test:
      - eval_time: 1h
        alertname: HoldfastGrowsFast
        exp_alerts:
          - exp_labels: {job: holdfast, instance: n1, severity: warning}
            exp_annotations:
              summary: 'n1 is projected to exceed its storage quota within 4 hours'
              runbook: docs/alerts/HoldfastGrowsFast.md

  - name: history fills the quota of one member and the key index of another
    interval: 1m
    input_series:
      - {series: 'etcd_mvcc_db_total_size_in_use_in_bytes{job="holdfast", instance="n1"}', values: '760x60'}
      - {series: 'etcd_server_quota_backend_bytes{job="holdfast", instance="n1"}', values: '1000x60'}
      - {series: 'holdfast_memory_index_bytes{job="holdfast", instance="n2"}', values: '1000x60'}
      - {series: 'holdfast_memory_index_limit_bytes{job="holdfast", instance="n2"}', values: '1000x60'}
    alert_rule_test:
      - eval_time: 40m
        alertname: HoldfastFillsUp
        exp_alerts:
          - exp_labels: {job: holdfast, instance: n1, severity: warning}
            exp_annotations:
              summary: 'n1 has used 76% of its storage quota or key index'
              runbook: docs/alerts/HoldfastFillsUp.md
          - exp_labels: {job: holdfast, instance: n2, severity: warning}
            exp_annotations:
              summary: 'n2 has used 100% of its storage quota or key index'
              runbook: docs/alerts/HoldfastFillsUp.md
      - eval_time: 5m
        alertname: HoldfastAlarm
        exp_alerts:
          - exp_labels: {job: holdfast, instance: n2, severity: critical}
            exp_annotations:
              summary: 'n2 has a full key index; requests are being rejected'
              runbook: docs/alerts/HoldfastAlarm.md

  - name: the disk fills up
    interval: 1m
    input_series:
      - {series: 'holdfast_disk_free_bytes{job="holdfast", instance="n1"}', values: '104857600x30'}
      - {series: 'holdfast_disk_watermark_bytes{job="holdfast", instance="n1"}', values: '67108864x30'}
    alert_rule_test:
      - eval_time: 10m
        alertname: HoldfastDiskFull
        exp_alerts:
          - exp_labels: {job: holdfast, instance: n1, severity: critical}
            exp_annotations:
              summary: 'n1 has only 100MiB of free disk space'
              runbook: docs/alerts/HoldfastDiskFull.md

  - name: there is no space left
    interval: 1m
    input_series:
      - {series: 'etcd_debugging_server_alarms{job="holdfast", instance="n1", alarm_type="NOSPACE"}', values: '1x30'}
    alert_rule_test:
      - eval_time: 10m
        alertname: HoldfastAlarm
        exp_alerts:
          - exp_labels: {job: holdfast, instance: n1, alarm_type: NOSPACE, severity: critical}
            exp_annotations:
              summary: 'n1 has an active NOSPACE alarm; requests are being rejected'
              runbook: docs/alerts/HoldfastAlarm.md

  - name: something read was not what was written
    interval: 1m
    input_series:
      - {series: 'holdfast_damage_found_total{job="holdfast", instance="n1"}', values: '0x10 1x60'}
    alert_rule_test:
      - eval_time: 30m
        alertname: HoldfastDamage
        exp_alerts:
          - exp_labels: {job: holdfast, instance: n1, severity: critical}
            exp_annotations:
              summary: 'n1 has detected data corruption'
              runbook: docs/alerts/HoldfastDamage.md

  - name: ten days are left
    interval: 1m
    input_series:
      - {series: 'holdfast_certificate_expiry_timestamp_seconds{job="holdfast", instance="n1", port="peers"}', values: '864600x30'}
    alert_rule_test:
      - eval_time: 10m
        alertname: HoldfastCertificateExpires
        exp_alerts:
          - exp_labels: {job: holdfast, instance: n1, port: peers, severity: warning}
            exp_annotations:
              summary: 'The TLS certificate of n1 for peers expires in 10d 0h 0m 0s'
              runbook: docs/alerts/HoldfastCertificateExpires.md

  - name: no backup has succeeded for two days
    interval: 1m
    input_series:
      - {series: 'holdfast_backup_last_success_timestamp_seconds{job="holdfast", instance="n1"}', values: '0x3000'}
      - {series: 'process_start_time_seconds{job="holdfast", instance="n1"}', values: '0x1000 60000x1000 120000x1000'}
    alert_rule_test:
      - eval_time: 48h
        alertname: HoldfastBackupOld
        exp_alerts:
          - exp_labels: {job: holdfast, instance: n1, severity: warning}
            exp_annotations:
              summary: 'n1 has had no successful backup for more than 26 hours'
              runbook: docs/alerts/HoldfastBackupOld.md

  - name: clients are turned away
    interval: 1m
    input_series:
      - {series: 'holdfast_connections_refused_total{job="holdfast", instance="n1"}', values: '0x10 7x60'}
    alert_rule_test:
      - eval_time: 12m
        alertname: HoldfastConnectionsRefused
        exp_alerts:
          - exp_labels: {job: holdfast, instance: n1, severity: warning}
            exp_annotations:
              summary: 'n1 is refusing connections; check its file descriptor limit'
              runbook: docs/alerts/HoldfastConnectionsRefused.md

  - name: records found no room
    interval: 1m
    input_series:
      - {series: 'holdfast_audit_lost_total{job="holdfast", instance="n1"}', values: '0+1x60'}
    alert_rule_test:
      - eval_time: 30m
        alertname: HoldfastAuditIncomplete
        exp_alerts:
          - exp_labels: {job: holdfast, instance: n1, severity: warning}
            exp_annotations:
              summary: 'n1 dropped 15 audit log records'
              runbook: docs/alerts/HoldfastAuditIncomplete.md

  - name: a learner and one of three voters are down
    interval: 1m
    input_series:
      - {series: 'up{job="holdfast", instance="n1"}', values: '1x30'}
      - {series: 'up{job="holdfast", instance="n2"}', values: '1x30'}
      - {series: 'up{job="holdfast", instance="n3"}', values: '0x30'}
      - {series: 'up{job="holdfast", instance="n4"}', values: '1 0x30'}
      - {series: 'etcd_server_is_learner{job="holdfast", instance="n4"}', values: '1 stale'}
    alert_rule_test:
      - {eval_time: 20m, alertname: HoldfastNoQuorum}

  - name: clients wait for a lock
    interval: 1m
    input_series:
      - {series: 'grpc_server_handling_seconds_bucket{job="holdfast", instance="n1", grpc_type="unary", grpc_method="Lock", le="10"}', values: '0x60'}
      - {series: 'grpc_server_handling_seconds_bucket{job="holdfast", instance="n1", grpc_type="unary", grpc_method="Lock", le="+Inf"}', values: '0+60x60'}
    alert_rule_test:
      - {eval_time: 30m, alertname: HoldfastCallsSlow}

  - name: an etcd in the same Prometheus has no leader
    interval: 1m
    input_series:
      - {series: 'etcd_server_has_leader{job="etcd", instance="n1"}', values: '0x30'}
    alert_rule_test:
      - {eval_time: 20m, alertname: HoldfastNoLeader}

  - name: a new member has not made its first backup yet
    interval: 1m
    input_series:
      - {series: 'holdfast_backup_last_success_timestamp_seconds{job="holdfast", instance="n1"}', values: '_x1600 0x100'}
      - {series: 'process_start_time_seconds{job="holdfast", instance="n1"}', values: '_x1600 96000x100'}
    alert_rule_test:
      - {eval_time: 28h, alertname: HoldfastBackupOld}

  - name: one pod of three is gone
    interval: 1m
    input_series:
      - {series: 'up{job="holdfast", instance="n1"}', values: '1x30'}
      - {series: 'up{job="holdfast", instance="n2"}', values: '1x30'}
      - {series: 'up{job="holdfast", instance="n3"}', values: '1x4 stale'}
      - {series: 'etcd_network_known_peers{job="holdfast", instance="n1", Remote="2"}', values: '1x30'}
      - {series: 'etcd_network_known_peers{job="holdfast", instance="n1", Remote="3"}', values: '1x30'}
      - {series: 'etcd_server_has_leader{job="holdfast", instance="n1"}', values: '1x30'}
    alert_rule_test:
      - {eval_time: 4m, alertname: HoldfastMemberDown}
      - eval_time: 15m
        alertname: HoldfastMemberDown
        exp_alerts:
          - exp_labels: {job: holdfast, severity: warning}
            exp_annotations:
              summary: 'A member of holdfast has been unreachable for 5 minutes'
              runbook: docs/alerts/HoldfastMemberDown.md
      - {eval_time: 15m, alertname: HoldfastNoQuorum}

  - name: two pods of three are gone
    interval: 1m
    input_series:
      - {series: 'up{job="holdfast", instance="n1"}', values: '1x30'}
      - {series: 'up{job="holdfast", instance="n2"}', values: '1x4 stale'}
      - {series: 'up{job="holdfast", instance="n3"}', values: '1x4 stale'}
      - {series: 'etcd_network_known_peers{job="holdfast", instance="n1", Remote="2"}', values: '1x30'}
      - {series: 'etcd_network_known_peers{job="holdfast", instance="n1", Remote="3"}', values: '1x30'}
      - {series: 'etcd_server_has_leader{job="holdfast", instance="n1"}', values: '1x4 0x25'}
    alert_rule_test:
      - eval_time: 15m
        alertname: HoldfastNoQuorum
        exp_alerts:
          - exp_labels: {job: holdfast, severity: critical}
            exp_annotations:
              summary: 'holdfast has lost its quorum and cannot accept writes (reachable voting members: 1)'
              runbook: docs/alerts/HoldfastNoQuorum.md

  - name: all pods are gone
    interval: 1m
    input_series:
      - {series: 'up{job="holdfast", instance="n1"}', values: '1x4 stale'}
      - {series: 'up{job="holdfast", instance="n2"}', values: '1x4 stale'}
      - {series: 'up{job="holdfast", instance="n3"}', values: '1x4 stale'}
      - {series: 'etcd_network_known_peers{job="holdfast", instance="n1", Remote="2"}', values: '1x4 stale'}
      - {series: 'etcd_network_known_peers{job="holdfast", instance="n1", Remote="3"}', values: '1x4 stale'}
      - {series: 'etcd_server_is_learner{job="holdfast", instance="n1"}', values: '0x4 stale'}
    alert_rule_test:
      - {eval_time: 4m, alertname: HoldfastNoQuorum}
      - eval_time: 15m
        alertname: HoldfastNoQuorum
        exp_alerts:
          - exp_labels: {job: holdfast, severity: critical}
            exp_annotations:
              summary: 'holdfast has lost its quorum and cannot accept writes (reachable voting members: 0)'
              runbook: docs/alerts/HoldfastNoQuorum.md

  - name: pods come back at other addresses
    interval: 1m
    input_series:
      - {series: 'up{job="holdfast", instance="n1"}', values: '1x30'}
      - {series: 'up{job="holdfast", instance="n2"}', values: '1x4 stale'}
      - {series: 'up{job="holdfast", instance="n3"}', values: '1x4 stale'}
      - {series: 'up{job="holdfast", instance="n4"}', values: '_x6 1x24'}
      - {series: 'up{job="holdfast", instance="n5"}', values: '_x6 1x24'}
      - {series: 'etcd_network_known_peers{job="holdfast", instance="n1", Remote="2"}', values: '1x30'}
      - {series: 'etcd_network_known_peers{job="holdfast", instance="n1", Remote="3"}', values: '1x30'}
      - {series: 'etcd_server_is_learner{job="holdfast", instance="n2"}', values: '0x4 stale'}
    alert_rule_test:
      - {eval_time: 15m, alertname: HoldfastNoQuorum}
      - {eval_time: 15m, alertname: HoldfastMemberDown}

  - name: a member is removed from the cluster, and its pod goes
    interval: 1m
    input_series:
      - {series: 'up{job="holdfast", instance="n1"}', values: '1x30'}
      - {series: 'up{job="holdfast", instance="n2"}', values: '1x30'}
      - {series: 'up{job="holdfast", instance="n3"}', values: '1x4 stale'}
      - {series: 'etcd_network_known_peers{job="holdfast", instance="n1", Remote="2"}', values: '1x30'}
      - {series: 'etcd_network_known_peers{job="holdfast", instance="n1", Remote="3"}', values: '1x4 stale'}
    alert_rule_test:
      - {eval_time: 15m, alertname: HoldfastNoQuorum}
      - {eval_time: 15m, alertname: HoldfastMemberDown}

  - name: the archive is away for 20 minutes
    interval: 1m
    input_series:
      - {series: 'holdfast_archive_reached_timestamp_seconds{job="holdfast", instance="n1"}', values: '0+60x10 600x19 1860+60x10'}
    alert_rule_test:
      - {eval_time: 12m, alertname: HoldfastArchiveBehind}
      - eval_time: 25m
        alertname: HoldfastArchiveBehind
        exp_alerts:
          - exp_labels: {job: holdfast, instance: n1, severity: warning}
            exp_annotations:
              summary: 'WAL archiving on n1 is more than 5 minutes behind'
              runbook: docs/alerts/HoldfastArchiveBehind.md
      - {eval_time: 35m, alertname: HoldfastArchiveBehind}

  - name: one rehearsal fails
    interval: 1m
    input_series:
      - {series: 'holdfast_archive_rehearsal_failures_total{job="holdfast", instance="n1"}', values: '0x10 1x500'}
    alert_rule_test:
      - {eval_time: 10m, alertname: HoldfastRehearsalFails}
      - eval_time: 6h20m
        alertname: HoldfastRehearsalFails
        exp_alerts:
          - exp_labels: {job: holdfast, instance: n1, severity: warning}
            exp_annotations:
              summary: 'Restore verification of the WAL archive failed on n1'
              runbook: docs/alerts/HoldfastRehearsalFails.md
      - {eval_time: 8h, alertname: HoldfastRehearsalFails}

  - name: a rollout is rolled back
    interval: 1m
    input_series:
      - {series: 'holdfast_rollout_last_rollback_timestamp_seconds{job="holdfast", instance="n1"}', values: '0x29 1800x40'}
      - {series: 'holdfast_rollout_last_rollback_timestamp_seconds{job="holdfast", instance="n2"}', values: '0x29 1800x40'}
    alert_rule_test:
      - {eval_time: 25m, alertname: HoldfastRolloutRolledBack}
      - eval_time: 35m
        alertname: HoldfastRolloutRolledBack
        exp_alerts:
          - exp_labels: {job: holdfast, severity: warning}
            exp_annotations:
              summary: 'A configuration change in holdfast was rolled back'
              runbook: docs/alerts/HoldfastRolloutRolledBack.md
      - {eval_time: 50m, alertname: HoldfastRolloutRolledBack}
  - name: an instance falls back, and ten minutes later one starts with the current values
    interval: 1m
    input_series:
      - {series: 'holdfast_start_fallback{job="holdfast", instance="n1", prefix="config/", application="shop", profiles="prod", properties="workers", instances="shop-1"}', values: '1x10 stale'}
    alert_rule_test:
      - eval_time: 1m
        alertname: HoldfastStartFallback
        exp_alerts:
          - exp_labels: {job: holdfast, prefix: config/, application: shop, profiles: prod, properties: workers, instances: shop-1, severity: warning}
            exp_annotations:
              summary: 'shop (shop-1) has started with its last good values; changed since then: workers'
              runbook: docs/alerts/HoldfastStartFallback.md
      - {eval_time: 12m, alertname: HoldfastStartFallback}
  - name: two members report the same two drafts, which are approved after ten minutes
    interval: 1m
    input_series:
      - {series: 'holdfast_drafts_awaiting_approval{job="holdfast", instance="n1", prefix="config/shop,prod/", role="shop-approvers"}', values: '2x10 stale'}
      - {series: 'holdfast_drafts_awaiting_approval{job="holdfast", instance="n2", prefix="config/shop,prod/", role="shop-approvers"}', values: '2x10 stale'}
    alert_rule_test:
      - {eval_time: 1m, alertname: HoldfastApprovalPending}
      - eval_time: 5m
        alertname: HoldfastApprovalPending
        exp_alerts:
          - exp_labels: {job: holdfast, prefix: 'config/shop,prod/', role: shop-approvers, severity: info}
            exp_annotations:
              summary: 'Drafts that wait for approval under config/shop,prod/: 2'
              runbook: docs/alerts/HoldfastApprovalPending.md
      - {eval_time: 12m, alertname: HoldfastApprovalPending}
