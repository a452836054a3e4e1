package io.quorate.services.etcd;

import com.google.protobuf.UnsafeByteOperations;
import io.quorate.api.SnapshotResponse;
import io.quorate.services.rpc.StreamRpc;
import io.quorate.store.snapshot.StoreSnapshot;

/// Reads a snapshot in pieces, as fast as the client of a stream takes them.
public final class SnapshotSender {
  public interface Sink {
    void send(SnapshotResponse piece, boolean isLast);
  }

  private final StoreSnapshot snapshot;
  private final StreamRpc.Responses responses;
  private final Sink sink;
  private boolean waitsForClient;
  private boolean isClosed;

  /// Begins to send. The snapshot is closed after its last piece.
  public SnapshotSender(StoreSnapshot snapshot, StreamRpc.Responses responses, Sink sink) {
    this.snapshot = snapshot;
    this.responses = responses;
    this.sink = sink;
    snapshot.measure(this::readNext);
  }

  private void readNext() {
    waitsForClient = !responses.isReady();
    if (!waitsForClient && !isClosed) {
      snapshot.next(this::send);
    }
  }

  private void send(StoreSnapshot.Chunk chunk) {
    var bytes = chunk.bytes();
    var piece =
        SnapshotResponse.newBuilder()
            .setRemainingBytes(chunk.remaining())
            .setVersion(EtcdServices.API_VERSION)
            .setBlob(UnsafeByteOperations.unsafeWrap(bytes.array(), bytes.offset(), bytes.length()))
            .build();
    sink.send(piece, chunk.last());
    if (chunk.last()) {
      close();
    } else {
      readNext();
    }
  }

  /// The client reads again.
  public void onReady() {
    if (waitsForClient) {
      readNext();
    }
  }

  public void close() {
    isClosed = true;
    snapshot.close();
  }
}
