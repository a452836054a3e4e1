# Tests for promtool. Each has series that raise an alert, and similar ones that must not.
rule_files:
  - ../../../../../packaging/chart/monitoring/alerts.yaml
tests:
  - name: all nodes are down
    interval: 1m
    input_series:
      - series: up{job="quorate", instance="n1"}
        values: 1 0x9
      - series: up{job="quorate", instance="n2"}
        values: 1 1 0 0 0 1x4
      - series: up{job="quorate-b", instance="n1"}
        values: 0x9
      - series: up{job="quorate-b", instance="n2"}
        values: 1x9
      - series: up{job="other", instance="n1"}
        values: 0x9
    alert_rule_test:
      - {alertname: QuorateClusterDown, eval_time: 3m}
      - alertname: QuorateClusterDown
        eval_time: 4m
        exp_alerts:
          - exp_labels: {job: quorate, severity: critical}
            exp_annotations:
              summary: No node of quorate answers Prometheus.
              description: Check whether the nodes run, and whether Prometheus finds and reaches them.
      - {alertname: QuorateClusterDown, eval_time: 5m}

  - name: all targets are gone
    interval: 1m
    input_series:
      - series: up{job="quorate", instance="n1"}
        values: 1 stale
      - series: up{job="other", instance="n1"}
        values: 1x9
    alert_rule_test:
      - {alertname: QuorateClusterDown, eval_time: 2m}
      - alertname: QuorateClusterDown
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: No node of Quorate answers Prometheus.
              description: Check whether the nodes run, and whether Prometheus finds and reaches them.

  - name: no working node knows a leader
    interval: 1m
    input_series:
      - series: quorate_groups_without_leader{job="quorate", instance="n1"}
        values: 0 1 1 0
      - series: quorate_groups_without_leader{job="quorate", instance="n2"}
        values: 0x3
      - series: quorate_out_of_service{job="quorate", instance="n2"}
        values: 1x3
      - series: quorate_groups_without_leader{job="quorate-b", instance="n1"}
        values: 1x3
      - series: quorate_groups_without_leader{job="quorate-b", instance="n2"}
        values: 0x3
    alert_rule_test:
      - {alertname: QuorateNoQuorum, eval_time: 1m}
      - alertname: QuorateNoQuorum
        eval_time: 2m
        exp_alerts:
          - exp_labels: {job: quorate, severity: critical}
            exp_annotations:
              summary: A group of quorate has no quorum or no leader, as each node sees it.
              description: Writes to that group fail. Run quorate status, and start the nodes that are down.
      - {alertname: QuorateNoQuorum, eval_time: 3m}

  - name: a placed group has no quorum, and no running node has its replica
    interval: 1m
    input_series:
      - series: quorate_groups_without_leader{job="quorate", instance="n1"}
        values: 0x3
      - series: quorate_groups_without_quorum{job="quorate", instance="n1"}
        values: 0 1 1 0
      - series: quorate_groups_without_quorum{job="quorate", instance="n2"}
        values: 1x3
    alert_rule_test:
      - alertname: QuorateNoQuorum
        eval_time: 2m
        exp_alerts:
          - exp_labels: {job: quorate, severity: critical}
            exp_annotations:
              summary: A group of quorate has no quorum or no leader, as each node sees it.
              description: Writes to that group fail. Run quorate status, and start the nodes that are down.
      - {alertname: QuorateNoQuorum, eval_time: 3m}

  - name: a disk is full, and a group waits for room
    interval: 1m
    input_series:
      - series: quorate_disk_free_bytes{job="quorate", instance="n1"}
        values: 200 90x10
      - series: quorate_disk_reserve_bytes{job="quorate", instance="n1"}
        values: 100x11
      - series: quorate_placement_waiting_groups{job="quorate", instance="n2", reason="no_room"}
        values: 1x11
    alert_rule_test:
      - {alertname: QuorateDiskFull, eval_time: 1m}
      - alertname: QuorateDiskFull
        eval_time: 2m
        exp_alerts:
          - exp_labels: {job: quorate, instance: n1, severity: critical}
            exp_annotations:
              summary: The disk of n1 has only its reserve left.
              description: Its replicas stop following, or their groups refuse puts. Enlarge the disk, drain the node, or delete keys and compact.
      - {alertname: QuorateGroupWaitsForMove, eval_time: 9m}
      - alertname: QuorateGroupWaitsForMove
        eval_time: 10m
        exp_alerts:
          - exp_labels: {job: quorate, reason: no_room, severity: warning}
            exp_annotations:
              summary: A group of quorate needs another replica, and cannot get it (no_room).
              description: The group tolerates one failure less. Run quorate status, which says why.

  - name: a group has an alarm
    interval: 1m
    input_series:
      - series: quorate_groups_with_alarm{job="quorate", instance="n1"}
        values: 0 1 1 0
      - series: quorate_groups_with_alarm{job="quorate", instance="n2"}
        values: 0x3
    alert_rule_test:
      - {alertname: QuorateAlarm, eval_time: 1m}
      - alertname: QuorateAlarm
        eval_time: 2m
        exp_alerts:
          - exp_labels: {job: quorate, severity: critical}
            exp_annotations:
              summary: A group of quorate is full or corrupt.
              description: Writes to that group fail. Run quorate alarm list, and see docs/reliability.md.
      - {alertname: QuorateAlarm, eval_time: 3m}

  - name: one node is down, and another restarts
    interval: 1m
    input_series:
      - series: up{job="quorate", instance="n1"}
        values: 0x9
      - series: up{job="quorate", instance="n2"}
        values: 1 1 1 0 0 0 1
      - series: up{job="other", instance="n1"}
        values: 0x9
    alert_rule_test:
      - {alertname: QuorateNodeDown, eval_time: 4m}
      - alertname: QuorateNodeDown
        eval_time: 5m
        exp_alerts:
          - exp_labels: {job: quorate, instance: n1, severity: warning}
            exp_annotations:
              summary: n1 does not answer Prometheus.
              description: Read the log of the node, and start it.

  - name: a member has no link, and another has one left
    interval: 1m
    input_series:
      - series: etcd_network_active_peers{job="quorate", instance="n1", Remote="c"}
        values: 0x9
      - series: etcd_network_active_peers{job="quorate", instance="n2", Remote="c"}
        values: 0x9
      - series: etcd_network_active_peers{job="quorate", instance="n1", Remote="d"}
        values: 0x9
      - series: etcd_network_active_peers{job="quorate", instance="n2", Remote="d"}
        values: 1x9
    alert_rule_test:
      - {alertname: QuorateMemberUnreachable, eval_time: 4m}
      - alertname: QuorateMemberUnreachable
        eval_time: 5m
        exp_alerts:
          - exp_labels: {job: quorate, Remote: c, severity: warning}
            exp_annotations:
              summary: No node of quorate reaches the member c.
              description: The cluster tolerates one failure less. Run quorate status. Start, replace or remove the member.

  - name: one node is cut off
    interval: 1m
    input_series:
      - series: quorate_groups_without_leader{job="quorate", instance="n1"}
        values: 2x9
      - series: quorate_groups_without_leader{job="quorate", instance="n2"}
        values: 0x9
    alert_rule_test:
      - {alertname: QuorateNodeWithoutLeader, eval_time: 4m}
      - alertname: QuorateNodeWithoutLeader
        eval_time: 5m
        exp_alerts:
          - exp_labels: {job: quorate, instance: n1, severity: warning}
            exp_annotations:
              summary: n1 has a group without a leader.
              description: Read the log of the node, and check the network between the nodes.

  - name: one node is damaged
    interval: 1m
    input_series:
      - series: quorate_out_of_service{job="quorate", instance="n1"}
        values: 1x9
      - series: quorate_out_of_service{job="quorate", instance="n2"}
        values: 0x9
    alert_rule_test:
      - {alertname: QuorateNodeOutOfService, eval_time: 4m}
      - alertname: QuorateNodeOutOfService
        eval_time: 5m
        exp_alerts:
          - exp_labels: {job: quorate, instance: n1, severity: warning}
            exp_annotations:
              summary: n1 stays out of the cluster.
              description: Its log says why. If its data are damaged, replace the member.

  - name: the leader changes each minute, and elsewhere in a rolling restart
    interval: 1m
    input_series:
      - series: etcd_server_leader_changes_seen_total{job="quorate", instance="n1"}
        values: 0+1x20
      - series: etcd_server_leader_changes_seen_total{job="quorate-b", instance="n1"}
        values: 1 2 3 1x17
    alert_rule_test:
      - {alertname: QuorateFrequentLeaderChanges, eval_time: 9m}
      - alertname: QuorateFrequentLeaderChanges
        eval_time: 15m
        exp_alerts:
          - exp_labels: {job: quorate, severity: warning}
            exp_annotations:
              summary: The leader of quorate has changed more than 5 times in 15 minutes.
              description: The logs of the nodes name the reason for each change.

  - name: calls fail, not counting streams and wrong requests
    interval: 1m
    input_series:
      - series: grpc_server_handled_total{job="quorate", instance="n1", grpc_type="unary", grpc_code="OK"}
        values: 0+80x20
      - series: grpc_server_handled_total{job="quorate", instance="n1", grpc_type="unary", grpc_code="NotFound"}
        values: 0+10x20
      - series: grpc_server_handled_total{job="quorate", instance="n1", grpc_type="unary", grpc_code="Unavailable"}
        values: 0+10x20
      - series: grpc_server_handled_total{job="quorate", instance="n1", grpc_type="bidi_stream", grpc_code="Unavailable"}
        values: 0+50x20
      - series: grpc_server_handled_total{job="quorate-b", instance="n1", grpc_type="unary", grpc_code="OK"}
        values: 0+96x20
      - series: grpc_server_handled_total{job="quorate-b", instance="n1", grpc_type="unary", grpc_code="Unavailable"}
        values: 0+4x20
    alert_rule_test:
      - {alertname: QuorateCallsFail, eval_time: 10m}
      - alertname: QuorateCallsFail
        eval_time: 12m
        exp_alerts:
          - exp_labels: {job: quorate, severity: warning}
            exp_annotations:
              summary: 10% of the calls to quorate fail.
              description: Run quorate status, and check the load of the nodes.

  - name: puts reach their deadline, and elsewhere only waits for locks do, and clients cancel
    interval: 1m
    input_series:
      - series: grpc_server_handled_total{job="quorate", grpc_type="unary", grpc_method="Put", grpc_code="OK"}
        values: 0+80x20
      - series: grpc_server_handled_total{job="quorate", grpc_type="unary", grpc_method="Put", grpc_code="DeadlineExceeded"}
        values: 0+20x20
      - series: grpc_server_handled_total{job="quorate-b", grpc_type="unary", grpc_method="Lock", grpc_code="DeadlineExceeded"}
        values: 0+30x20
      - series: grpc_server_handled_total{job="quorate-b", grpc_type="unary", grpc_method="Campaign", grpc_code="DeadlineExceeded"}
        values: 0+30x20
      - series: grpc_server_handled_total{job="quorate-b", grpc_type="unary", grpc_method="Put", grpc_code="Canceled"}
        values: 0+30x20
      - series: grpc_server_handled_total{job="quorate-c", grpc_type="unary", grpc_method="Lock", grpc_code="Unavailable"}
        values: 0+30x20
    alert_rule_test:
      - alertname: QuorateCallsFail
        eval_time: 12m
        exp_alerts:
          - exp_labels: {job: quorate, severity: warning}
            exp_annotations:
              summary: 20% of the calls to quorate fail.
              description: Run quorate status, and check the load of the nodes.
          - exp_labels: {job: quorate-c, severity: warning}
            exp_annotations:
              summary: 100% of the calls to quorate-c fail.
              description: Run quorate status, and check the load of the nodes.

  - name: one replica stays unavailable, and another one catches up
    interval: 1m
    input_series:
      - series: quorate_replicas_unfit{job="quorate", instance="n1"}
        values: 1x20
      - series: quorate_replicas_unfit{job="quorate", instance="n2"}
        values: 40 30 20 10 0x16
    alert_rule_test:
      - {alertname: QuorateReplicaUnavailable, eval_time: 9m}
      - alertname: QuorateReplicaUnavailable
        eval_time: 10m
        exp_alerts:
          - exp_labels: {job: quorate, instance: n1, severity: warning}
            exp_annotations:
              summary: n1 has a replica that refuses calls.
              description: The metric quorate_group_replica_unfit names its group. Run quorate status, and read the log of the node.

  - name: one disk is slow
    interval: 1m
    input_series:
      - series: etcd_disk_wal_fsync_duration_seconds_bucket{job="quorate", instance="n1", le="0.128"}
        values: 0+950x20
      - series: etcd_disk_wal_fsync_duration_seconds_bucket{job="quorate", instance="n1", le="0.512"}
        values: 0+1000x20
      - series: etcd_disk_wal_fsync_duration_seconds_bucket{job="quorate", instance="n1", le="+Inf"}
        values: 0+1000x20
      - series: etcd_disk_wal_fsync_duration_seconds_bucket{job="quorate", instance="n2", le="0.128"}
        values: 0+995x20
      - series: etcd_disk_wal_fsync_duration_seconds_bucket{job="quorate", instance="n2", le="0.512"}
        values: 0+1000x20
      - series: etcd_disk_wal_fsync_duration_seconds_bucket{job="quorate", instance="n2", le="+Inf"}
        values: 0+1000x20
    alert_rule_test:
      - {alertname: QuorateSlowDisk, eval_time: 10m}
      - alertname: QuorateSlowDisk
        eval_time: 12m
        exp_alerts:
          - exp_labels: {job: quorate, instance: n1, severity: warning}
            exp_annotations:
              summary: n1 needs more than 250 ms for 1% of its journal flushes.
              description: Check the disk for errors, and for other programs that load it.

  - name: one node has a CPU limit, and another one was slow for a minute
    interval: 1m
    input_series:
      - series: quorate_node_sick{job="quorate", instance="n1", cause="cpu"}
        values: 1x5
      - series: quorate_node_sick{job="quorate", instance="n1", cause="disk"}
        values: 0x5
      - series: quorate_node_sick{job="quorate", instance="n2", cause="network"}
        values: 0 0 1 0 0 0
    alert_rule_test:
      - {alertname: QuorateNodeSick, eval_time: 1m}
      - alertname: QuorateNodeSick
        eval_time: 2m
        exp_alerts:
          - exp_labels: {job: quorate, instance: n1, cause: cpu, severity: warning}
            exp_annotations:
              summary: n1 is too slow or too badly connected to lead. The cause is cpu.
              description: Calls at this node are slow. Run quorate status, which says what to check.

  - name: one node is nearly full
    interval: 1m
    input_series:
      - series: etcd_mvcc_db_total_size_in_use_in_bytes{job="quorate", instance="n1"}
        values: 95x20
      - series: etcd_server_quota_backend_bytes{job="quorate", instance="n1"}
        values: 100x20
      - series: etcd_mvcc_db_total_size_in_use_in_bytes{job="quorate", instance="n2"}
        values: 88x20
      - series: etcd_server_quota_backend_bytes{job="quorate", instance="n2"}
        values: 100x20
    alert_rule_test:
      - {alertname: QuorateQuotaNearlyUsed, eval_time: 9m}
      - alertname: QuorateQuotaNearlyUsed
        eval_time: 10m
        exp_alerts:
          - exp_labels: {job: quorate, instance: n1, severity: warning}
            exp_annotations:
              summary: The group default uses 95% of its quota on n1.
              description: Delete keys and compact its history, or raise --quota-backend-bytes.

  - name: one group is nearly full
    interval: 1m
    input_series:
      - series: quorate_group_size_in_use_bytes{job="quorate", instance="n1", group="blog"}
        values: 95x20
      - series: quorate_group_quota_bytes{job="quorate", instance="n1", group="blog"}
        values: 100x20
      - series: quorate_group_size_in_use_bytes{job="quorate", instance="n1", group="shop"}
        values: 88x20
      - series: quorate_group_quota_bytes{job="quorate", instance="n1", group="shop"}
        values: 100x20
    alert_rule_test:
      - {alertname: QuorateGroupQuotaNearlyUsed, eval_time: 9m}
      - alertname: QuorateGroupQuotaNearlyUsed
        eval_time: 10m
        exp_alerts:
          - exp_labels: {job: quorate, group: blog, severity: warning}
            exp_annotations:
              summary: The group blog uses 95% of its quota.
              description: Delete keys and compact its history, or raise its quota with quorate group set.

  - name: one node has many open files
    interval: 1m
    input_series:
      - series: process_open_fds{job="quorate", instance="n1"}
        values: 90x20
      - series: process_max_fds{job="quorate", instance="n1"}
        values: 100x20
      - series: process_open_fds{job="quorate", instance="n2"}
        values: 79x20
      - series: process_max_fds{job="quorate", instance="n2"}
        values: 100x20
    alert_rule_test:
      - {alertname: QuorateFileLimitNearlyUsed, eval_time: 9m}
      - alertname: QuorateFileLimitNearlyUsed
        eval_time: 10m
        exp_alerts:
          - exp_labels: {job: quorate, instance: n1, severity: warning}
            exp_annotations:
              summary: n1 uses 90% of its file descriptors.
              description: Look for clients that leave connections open, or raise ulimit -n.

  - name: certificates have 13 and 15 days left
    interval: 1m
    input_series:
      - series: quorate_certificate_expiry_timestamp_seconds{job="quorate", instance="n1", flag="cert-file"}
        values: 1123200x20
      - series: quorate_certificate_expiry_timestamp_seconds{job="quorate", instance="n1", flag="peer-cert-file"}
        values: 1296000x20
    alert_rule_test:
      - {alertname: QuorateCertificateExpires, eval_time: 9m}
      - alertname: QuorateCertificateExpires
        eval_time: 10m
        exp_alerts:
          - exp_labels: {job: quorate, instance: n1, flag: cert-file, severity: warning}
            exp_annotations:
              summary: A certificate in cert-file of n1 has less than 14 days left.
              description: Replace the file. The node reads it without a restart.

  - name: a lock is lost, and a restart resets a counter
    interval: 1m
    input_series:
      - series: quorate_locks_lost_total{job="quorate", instance="n1"}
        values: 3 3 3 4x20
      - series: quorate_locks_lost_total{job="quorate-b", instance="n1"}
        values: 3 0x20
    alert_rule_test:
      - {alertname: QuorateLockLost, eval_time: 2m}
      - alertname: QuorateLockLost
        eval_time: 3m
        exp_alerts:
          - exp_labels: {job: quorate, severity: info}
            exp_annotations:
              summary: The lease of a lock's holder has expired in quorate.
              description: The holder crashed, paused or was cut off. Check whether its work was finished.
      - {alertname: QuorateLockLost, eval_time: 14m}

  - name: somebody guesses passwords at two nodes, and elsewhere a user mistypes one
    interval: 1m
    input_series:
      - series: quorate_failed_logins_total{job="quorate", instance="n1"}
        values: 0 0 0 10x20
      - series: quorate_failed_logins_total{job="quorate", instance="n2"}
        values: 0 0 0 10x20
      - series: quorate_failed_logins_total{job="quorate-b", instance="n1"}
        values: 0 0 0 3x20
    alert_rule_test:
      - {alertname: QuoratePasswordGuessing, eval_time: 2m}
      - alertname: QuoratePasswordGuessing
        eval_time: 3m
        exp_alerts:
          - exp_labels: {job: quorate, severity: warning}
            exp_annotations:
              summary: More than 15 logins have failed within 10 minutes in quorate.
              description: Somebody guesses passwords, or a program has an old one. The audit log has the users and addresses.
      - {alertname: QuoratePasswordGuessing, eval_time: 14m}

  - name: one backup has gone, and another one keeps up
    interval: 1m
    input_series:
      - series: quorate_backup_mark_timestamp_seconds{job="backup", instance="a"}
        values: 0+60x5 stale
      - series: quorate_backup_mark_timestamp_seconds{job="backup-b", instance="b"}
        values: 0+60x60
      - series: quorate_backup_mark_age_seconds{job="backup", instance="a"}
        values: 1x5 stale
      - series: quorate_backup_mark_age_seconds{job="backup-b", instance="b"}
        values: 1x60
    alert_rule_test:
      - {alertname: QuorateBackupStale, eval_time: 7m}
      - alertname: QuorateBackupStale
        eval_time: 60m
        exp_alerts:
          - exp_labels: {job: backup, severity: critical}
            exp_annotations:
              summary: The continuous backup backup has no recent moment.
              description: Check whether quorate backup run is running, and read its log.

  - name: the clocks of two backups are wrong, and only one of them is stale
    interval: 1m
    input_series:
      - series: quorate_backup_mark_timestamp_seconds{job="ahead"}
        values: 2592000x20
      - series: quorate_backup_mark_age_seconds{job="ahead"}
        values: 0+60x20
      - series: quorate_backup_mark_timestamp_seconds{job="behind"}
        values: 0x20
      - series: quorate_backup_mark_age_seconds{job="behind"}
        values: 1x20
    alert_rule_test:
      - alertname: QuorateBackupStale
        eval_time: 10m
        exp_alerts:
          - exp_labels: {job: ahead, severity: critical}
            exp_annotations:
              summary: The continuous backup ahead has no recent moment.
              description: Check whether quorate backup run is running, and read its log.

  - name: one backup finds a gap before its first scrape, one has an old gap, and one has none
    interval: 1m
    input_series:
      - series: quorate_backup_gap_age_seconds{job="backup"}
        values: 10+60x70
      - series: quorate_backup_gap_age_seconds{job="old"}
        values: 86400+60x70
      - series: quorate_backup_gap_age_seconds{job="whole"}
        values: Inf Inf Inf
    alert_rule_test:
      - alertname: QuorateBackupGap
        eval_time: 1m
        exp_alerts:
          - exp_labels: {job: backup, severity: warning}
            exp_annotations:
              summary: The continuous backup backup has got a gap in the last hour.
              description: No moment in the gap can be restored. quorate backup list shows it, and the log of quorate backup run says why.
      - {alertname: QuorateBackupGap, eval_time: 61m}

  - name: the upload of a backup stops
    interval: 1m
    input_series:
      - series: quorate_backup_upload_age_seconds{job="backup"}
        values: 8x10 8+60x20
    alert_rule_test:
      - {alertname: QuorateBackupUploadStale, eval_time: 12m}
      - alertname: QuorateBackupUploadStale
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: backup, severity: critical}
            exp_annotations:
              summary: The bucket of the continuous backup backup has no recent moment.
              description: The loss of the site would lose the writes since then. Read the log of quorate backup run.

  - name: one verification fails, and another one does not run
    interval: 1m
    input_series:
      - series: quorate_backup_verification_failed{job="failing"}
        values: 0x10 1x20
      - series: quorate_backup_unverified_seconds{job="idle"}
        values: 172200+60x30
    alert_rule_test:
      - {alertname: QuorateBackupUnverified, eval_time: 10m}
      - alertname: QuorateBackupUnverified
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: failing, severity: warning}
            exp_annotations:
              summary: The verification of the continuous backup failing has failed, or has not run for two days.
              description: Read the log of the job that runs quorate backup verify.
          - exp_labels: {job: idle, severity: warning}
            exp_annotations:
              summary: The verification of the continuous backup idle has failed, or has not run for two days.
              description: Read the log of the job that runs quorate backup verify.
