package io.quorate.services.backup;

import io.quorate.services.peers.Cut.Report;
import io.quorate.services.peers.Cut.Step;
import io.quorate.services.rpc.StreamRpc;
import java.util.function.Consumer;

/// One group in a [ConsistentCut]: a replica, and the snapshot that it holds. It takes one step at
/// a time.
interface CutPart {
  /// @param then may be called within this call
  void run(Step step, Consumer<Report> then);

  /// Sends the snapshot as `SaveBackupResponse`s, and completes or fails `to`. No step follows.
  void send(StreamRpc.Responses to);

  /// Called when the receiver of the snapshot is ready for more data.
  void onReady();

  /// Releases the snapshot. May be repeated.
  void close();
}
