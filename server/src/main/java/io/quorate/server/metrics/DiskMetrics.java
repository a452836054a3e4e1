package io.quorate.server.metrics;

import io.quorate.server.disk.FlushTimes;
import io.quorate.server.rocksdb.StorageTimes;

/// Metrics of journal and storage (etcd-P2, P4). etcd's "wal" is the journal, its "backend" is the
/// storage that receives batches of applied changes, and its "snapshot" is the flush that makes
/// them durable.
final class DiskMetrics {
  private DiskMetrics() {}

  static void addTo(NodeMetrics metrics, FlushTimes journal, StorageTimes storage) {
    metrics
        .histogram(
            "etcd_disk_wal_fsync_duration_seconds",
            "Time to force a journal frame to disk, in seconds.",
            journal::flushes)
        .histogram(
            "etcd_disk_wal_write_duration_seconds",
            "Time to write a journal frame, in seconds.",
            journal::writes)
        .gauge(
            "etcd_disk_wal_write_bytes_total",
            "Number of bytes written to the journal.",
            journal::bytes)
        .histogram(
            "etcd_disk_backend_commit_duration_seconds",
            "Time to write a batch of applied changes to the storage, in seconds.",
            storage::writes)
        .histogram(
            "etcd_snap_fsync_duration_seconds",
            "Time to flush the storage, in seconds.",
            storage::flushes)
        .gauge(
            "etcd_disk_defrag_inflight",
            "Whether a defragmentation is running (1 or 0).",
            storage::defragmenting)
        .histogram(
            "etcd_disk_backend_defrag_duration_seconds",
            "Duration of defragmentations, in seconds. Reads and writes continue meanwhile.",
            storage::defragmentations)
        .gauge(
            "etcd_mvcc_db_open_read_transactions",
            "Number of open read snapshots of the storage.",
            storage::snapshots);
  }
}
