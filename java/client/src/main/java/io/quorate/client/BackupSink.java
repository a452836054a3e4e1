package io.quorate.client;

import java.io.IOException;

/// Receives the snapshots of all groups in sequence.
public interface BackupSink {
  /// Returns the receiver of a group's snapshot.
  SnapshotSink begin(String group) throws IOException;

  /// Called when the snapshot of a group is complete and its checksum has been verified.
  void end(String group, Snapshot snapshot) throws IOException;
}
