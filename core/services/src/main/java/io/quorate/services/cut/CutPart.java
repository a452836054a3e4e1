package io.quorate.services.cut;

import io.quorate.services.peers.Cut.Report;
import io.quorate.services.peers.Cut.Step;
import io.quorate.services.rpc.StreamRpc;
import java.util.function.Consumer;

/// One group in a [ConsistentCut]: a replica, and the snapshot that it holds for a backup. It takes
/// one step at a time.
public interface CutPart {
  /// Runs one step of the cut on this group's replica.
  ///
  /// @param then receives the report, possibly before this method returns
  void run(Step step, Consumer<Report> then);

  /// Sends the snapshot as `SaveBackupResponse`s, and completes or fails `to`. No further step may
  /// be run afterwards.
  void send(StreamRpc.Responses to);

  /// Called when the receiver of the snapshot is ready for more data.
  void onReady();

  /// Releases the group's snapshot. This method may be called repeatedly.
  void close();
}
