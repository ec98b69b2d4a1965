# promtool test rules monitoring/alerts-test.yaml: what each alert is for makes it fire, and a member that is well makes none.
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
              summary: 'holdfast: only 1 members answer, which is no majority: nothing can be written'
              runbook: docs/alerts/HoldfastNoQuorum.md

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
              summary: 'n3 has not answered for 5 minutes'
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
              summary: 'n1 knows no leader'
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
              summary: 'holdfast has changed its leader 15 times in 15 minutes'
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
              summary: '10 % of the Put calls fail at n1'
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
              summary: '1 in 100 Put calls takes more than 398ms at n1'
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
              summary: 'n1 waits 398ms for answers of member a2'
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
              summary: '10 writes a second fail at n1'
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
              summary: 'the disk of n1 takes 995ms to make a write durable'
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
              summary: 'n1 has used 96% of its quota: soon nothing can be put'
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
              summary: 'n1 reaches its quota within 4 hours if it goes on growing so'
              runbook: docs/alerts/HoldfastGrowsFast.md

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
              summary: 'n1 has only 100MiB of disk left'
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
              summary: 'n1 has the alarm NOSPACE: requests are refused'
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
              summary: 'n1 has met data that is not what was written'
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
              summary: 'the certificate of n1 for peers expires in 10d 0h 0m 0s'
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
              summary: 'the last backup of n1 is older than a day'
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
              summary: 'n1 turns clients away: it may open too few files'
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
              summary: 'n1 could not write 15 records of its audit'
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
              summary: 'a member of holdfast has not answered for 5 minutes'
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
              summary: 'holdfast: only 1 members answer, which is no majority: nothing can be written'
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
              summary: 'holdfast: only 0 members answer, which is no majority: nothing can be written'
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
              summary: 'n1 has not archived for more than 5 minutes'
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
              summary: 'n1 could not restore its state from the archive'
              runbook: docs/alerts/HoldfastRehearsalFails.md
      - {eval_time: 8h, alertname: HoldfastRehearsalFails}
