package io.quorate.services.etcd;

import com.google.protobuf.UnsafeByteOperations;
import io.quorate.api.SnapshotResponse;
import io.quorate.api.errors.Code;
import io.quorate.api.errors.Failure;
import io.quorate.node.Scheduler;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.StreamRpc;
import io.quorate.store.state.snapshot.StoreSnapshot;
import io.quorate.store.storage.space.HeldStates;

/// Reads a snapshot in pieces, as fast as the client of a stream takes them. A snapshot keeps old
/// data on the disk, so the stream fails if its client stops reading, or if [HeldStates] releases
/// the snapshot.
public final class SnapshotSender {
  private static final long MAX_STALL_NANOS = 60_000_000_000L;

  public interface Sink {
    void send(SnapshotResponse piece, boolean isLast);
  }

  private final StoreSnapshot snapshot;
  private final StreamRpc.Responses responses;
  private final Sink sink;
  private final Scheduler node;
  private final Runnable onFailed;
  private final HeldStates.Hold hold;

  private boolean waitsForClient;
  private long waitsSince;
  private boolean isTimerSet;
  private boolean isClosed;

  /// Begins to send a snapshot to a client. The snapshot is closed after its last piece.
  ///
  /// @param onFailed runs before the stream fails
  public SnapshotSender(
      ServedGroup served,
      StoreSnapshot snapshot,
      HeldStates.Use use,
      StreamRpc.Responses responses,
      Sink sink,
      Runnable onFailed) {
    this.node = served.node();
    this.onFailed = onFailed;
    this.snapshot = snapshot;
    this.responses = responses;
    this.sink = sink;
    this.hold =
        served.store().disk().held().add(use, () -> fail(RpcError.of(Failure.SNAPSHOT_GIVEN_UP)));
    snapshot.onDamage(damage -> {
      served.group().replica().setbacks().onDamage(damage);
      fail(
          new RpcError(
              Code.DATA_LOSS,
              "quorate: the data of this node are damaged: see its status, and save from another"
                  + " node"));
    });
    snapshot.measure(this::readNext);
  }

  private void fail(RpcError why) {
    close();
    onFailed.run();
    responses.fail(why);
  }

  private void readNext() {
    waitsSince = waitsForClient ? waitsSince : node.now();
    waitsForClient = !responses.isReady();
    if (waitsForClient) {
      watchForStall();
    } else if (!isClosed) {
      snapshot.next(this::send);
    }
  }

  private void watchForStall() {
    if (isTimerSet || isClosed || !waitsForClient) {
      return;
    }
    long left = waitsSince + MAX_STALL_NANOS - node.now();
    if (left <= 0) {
      fail(RpcError.of(Failure.SNAPSHOT_STALLED));
      return;
    }
    isTimerSet = true;
    node.after(
        left,
        () -> {
          isTimerSet = false;
          watchForStall();
        });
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

  /// Called when the client is ready for more data.
  public void onReady() {
    if (waitsForClient) {
      readNext();
    }
  }

  public void close() {
    isClosed = true;
    hold.end();
    snapshot.close();
  }
}
