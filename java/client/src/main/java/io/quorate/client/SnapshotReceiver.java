package io.quorate.client;

import io.grpc.Status;
import io.quorate.api.SnapshotResponse;
import java.io.IOException;

/// Passes the pieces of a snapshot to a sink, and verifies their checksum.
final class SnapshotReceiver {
  private final SnapshotSink sink;
  private final TrailingDigest sum = new TrailingDigest();
  private String version = "";

  SnapshotReceiver(SnapshotSink sink) {
    this.sink = sink;
  }

  void take(SnapshotResponse piece) throws IOException {
    version = piece.getVersion();
    var bytes = piece.getBlob().toByteArray();
    sum.add(bytes);
    sink.take(bytes, piece.getRemainingBytes());
  }

  Snapshot finish() {
    if (!sum.matches()) {
      throw new QuorateException.Refused(
          Status.DATA_LOSS.withDescription(
              "the snapshot is incomplete or damaged: its checksum is wrong. Take it again"));
    }
    return new Snapshot(sum.length(), sum.hex(), version);
  }
}
