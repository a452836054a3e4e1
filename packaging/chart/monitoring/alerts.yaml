# Alert rules for Prometheus. Each cluster must be a job of its own, with "quorate" in its name.
# The Helm chart replaces the selector of the job, so it must be the same in all rules about nodes.
groups:
  - name: quorate
    rules:
      - alert: QuorateClusterDown
        expr: max by (job) (up{job=~".*quorate.*"}) == 0 or absent(up{job=~".*quorate.*"})
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: No node of {{ or $labels.job "Quorate" }} answers Prometheus.
          description: Check whether the nodes run, and whether Prometheus finds and reaches them.

      - alert: QuorateNoQuorum
        expr: >-
          min by (job) (
            quorate_groups_without_leader{job=~".*quorate.*"} unless quorate_out_of_service{job=~".*quorate.*"} == 1
          ) > 0 or min by (job) (
            quorate_groups_without_quorum{job=~".*quorate.*"} unless quorate_out_of_service{job=~".*quorate.*"} == 1
          ) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: A group of {{ $labels.job }} has no quorum or no leader, as each node sees it.
          description: Writes to that group fail. Run quorate status, and start the nodes that are down.

      - alert: QuorateAlarm
        expr: max by (job) (quorate_groups_with_alarm{job=~".*quorate.*"}) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: A group of {{ $labels.job }} is full or corrupt.
          description: Writes to that group fail. Run quorate alarm list, and see docs/reliability.md.

      - alert: QuorateDiskFull
        expr: quorate_disk_free_bytes{job=~".*quorate.*"} < quorate_disk_reserve_bytes{job=~".*quorate.*"}
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The disk of {{ $labels.instance }} has only its reserve left.
          description: Its replicas stop following, or their groups refuse puts. Enlarge the disk, drain the node, or delete keys and compact.

      - alert: QuorateGroupWaitsForMove
        expr: max by (job, reason) (quorate_placement_waiting_groups{job=~".*quorate.*"}) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: A group of {{ $labels.job }} needs another replica, and cannot get it ({{ $labels.reason }}).
          description: The group tolerates one failure less. Run quorate status, which says why.

      - alert: QuorateNodeDown
        expr: up{job=~".*quorate.*"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not answer Prometheus."
          description: Read the log of the node, and start it.

      # A pod that is deleted or cannot be scheduled has no series "up", but the other members miss it.
      - alert: QuorateMemberUnreachable
        expr: max by (job, Remote) (etcd_network_active_peers{job=~".*quorate.*"}) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: No node of {{ $labels.job }} reaches the member {{ $labels.Remote }}.
          description: The cluster tolerates one failure less. Run quorate status. Start, replace or remove the member.

      - alert: QuorateNodeWithoutLeader
        expr: quorate_groups_without_leader{job=~".*quorate.*"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has a group without a leader."
          description: Read the log of the node, and check the network between the nodes.

      - alert: QuorateNodeOutOfService
        expr: quorate_out_of_service{job=~".*quorate.*"} == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} stays out of the cluster."
          description: Its log says why. If its data are damaged, replace the member.

      - alert: QuorateFrequentLeaderChanges
        expr: max by (job) (increase(etcd_server_leader_changes_seen_total{job=~".*quorate.*"}[15m])) > 5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The leader of {{ $labels.job }} has changed more than 5 times in 15 minutes.
          description: The logs of the nodes name the reason for each change.

      - alert: QuorateReplicaUnavailable
        expr: quorate_replicas_unfit{job=~".*quorate.*"} > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has a replica that refuses calls."
          description: The metric quorate_group_replica_unfit names its group. Run quorate status, and read the log of the node.

      # A wait for a lock or a leadership often ends at its deadline in a healthy cluster.
      - alert: QuorateCallsFail
        expr: >-
          sum by (job) (rate(grpc_server_handled_total{job=~".*quorate.*", grpc_type="unary",
            grpc_code=~"Unavailable|DeadlineExceeded|ResourceExhausted|Internal|DataLoss"}[5m])
            unless grpc_server_handled_total{job=~".*quorate.*", grpc_method=~"Lock|Campaign", grpc_code="DeadlineExceeded"})
          / sum by (job) (rate(grpc_server_handled_total{job=~".*quorate.*", grpc_type="unary"}[5m]))
          > 0.05
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the calls to {{ $labels.job }} fail."
          description: Run quorate status, and check the load of the nodes.

      - alert: QuorateSlowDisk
        expr: histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket{job=~".*quorate.*"}[5m])) > 0.25
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} needs more than 250 ms for 1% of its journal flushes."
          description: Check the disk for errors, and for other programs that load it.

      - alert: QuorateNodeSick
        expr: quorate_node_sick{job=~".*quorate.*"} == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is too slow or too badly connected to lead. The cause is {{ $labels.cause }}."
          description: Calls at this node are slow. Run quorate status, which says what to check.

      - alert: QuorateQuotaNearlyUsed
        expr: >-
          etcd_mvcc_db_total_size_in_use_in_bytes{job=~".*quorate.*"}
          / etcd_server_quota_backend_bytes{job=~".*quorate.*"} > 0.9
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The group default uses {{ $value | humanizePercentage }} of its quota on {{ $labels.instance }}.
          description: Delete keys and compact its history, or raise --quota-backend-bytes.

      - alert: QuorateGroupQuotaNearlyUsed
        expr: >-
          max by (job, group) (
          quorate_group_size_in_use_bytes{job=~".*quorate.*", group!="default"}
          / quorate_group_quota_bytes{job=~".*quorate.*"}) > 0.9
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The group {{ $labels.group }} uses {{ $value | humanizePercentage }} of its quota.
          description: Delete keys and compact its history, or raise its quota with quorate group set.

      - alert: QuorateFileLimitNearlyUsed
        expr: process_open_fds{job=~".*quorate.*"} / process_max_fds{job=~".*quorate.*"} > 0.8
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its file descriptors."
          description: Look for clients that leave connections open, or raise ulimit -n.

      - alert: QuorateCertificateExpires
        expr: quorate_certificate_expiry_timestamp_seconds{job=~".*quorate.*"} - time() < 14 * 86400
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: A certificate in {{ $labels.flag }} of {{ $labels.instance }} has less than 14 days left.
          description: Replace the file. The node reads it without a restart.

      - alert: QuorateLockLost
        expr: max by (job) (increase(quorate_locks_lost_total{job=~".*quorate.*"}[10m])) > 0
        labels: {severity: info}
        annotations:
          summary: The lease of a lock's holder has expired in {{ $labels.job }}.
          description: The holder crashed, paused or was cut off. Check whether its work was finished.

      - alert: QuoratePasswordGuessing
        expr: sum by (job) (increase(quorate_failed_logins_total{job=~".*quorate.*"}[10m])) > 15
        labels: {severity: warning}
        annotations:
          summary: More than 15 logins have failed within 10 minutes in {{ $labels.job }}.
          description: Somebody guesses passwords, or a program has an old one. The audit log has the users and addresses.

      # quorate backup run is a job of its own, which the chart also puts in place of this selector. The age does not
      # depend on the clock of its host. A process that has gone has no metrics.
      - alert: QuorateBackupStale
        expr: >-
          min by (job) (quorate_backup_mark_age_seconds{job!=""}) > 60
          or (count by (job) (last_over_time(quorate_backup_mark_timestamp_seconds{job!=""}[7d]))
            unless on (job) quorate_backup_mark_timestamp_seconds{job!=""})
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: The continuous backup {{ $labels.job }} has no recent moment.
          description: Check whether quorate backup run is running, and read its log.

      # The counter of gaps does not do, because most gaps are found at the start, before the first scrape.
      - alert: QuorateBackupGap
        expr: min by (job) (quorate_backup_gap_age_seconds{job!=""}) < 3600
        labels: {severity: warning}
        annotations:
          summary: The continuous backup {{ $labels.job }} has got a gap in the last hour.
          description: No moment in the gap can be restored. quorate backup list shows it, and the log of quorate backup run says why.

      - alert: QuorateBackupUploadStale
        expr: min by (job) (quorate_backup_upload_age_seconds{job!=""}) > 60
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: The bucket of the continuous backup {{ $labels.job }} has no recent moment.
          description: The loss of the site would lose the writes since then. Read the log of quorate backup run.

      - alert: QuorateBackupUnverified
        expr: >-
          max by (job) (quorate_backup_verification_failed{job!=""}) > 0
          or max by (job) (quorate_backup_unverified_seconds{job!=""}) > 2 * 86400
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The verification of the continuous backup {{ $labels.job }} has failed, or has not run for two days.
          description: Read the log of the job that runs quorate backup verify.
