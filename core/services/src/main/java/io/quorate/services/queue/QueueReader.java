package io.quorate.services.queue;

import com.google.protobuf.ByteString;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeRequest.SortOrder;
import io.quorate.api.RangeRequest.SortTarget;
import io.quorate.api.RequestOp;
import io.quorate.api.ResponseHeader;
import io.quorate.api.TxnRequest;
import io.quorate.api.TxnResponse;
import io.quorate.base.Bytes;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.watch.EventSink;
import io.quorate.services.watch.WatchHub;
import io.quorate.services.watch.Watcher;
import io.quorate.store.etcd.watch.Event;
import io.quorate.store.storage.mvcc.KeyRange;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reads the place of a key in its queue, and watches the key before it.
///
/// A key waits only for the newest of the older keys, so a deletion wakes one client. Older keys
/// can only disappear, because a new key is always the last.
final class QueueReader {
  /// The place of a key in its queue.
  ///
  /// @param exists whether the key exists with the given create revision
  /// @param before the nearest older key; null if the key is the first
  record Place(ResponseHeader header, boolean exists, @Nullable ByteString before) {}

  private final LocalCalls calls;
  private final WatchHub hub;
  private @Nullable Watcher watcher;

  QueueReader(LocalCalls calls, WatchHub hub) {
    this.calls = calls;
    this.hub = hub;
  }

  /// Reads whether a key still exists, and which key comes right before it in its queue.
  ///
  /// @param created the create revision of the key
  /// @param queue the range that the key waits for
  /// @param isLocal whether reading this node's own state is enough, without a read barrier
  void read(
      ByteString key,
      long created,
      RangeRequest.Builder queue,
      boolean isLocal,
      Consumer<RpcError> failed,
      Consumer<Place> then) {
    var before =
        queue
            .setMaxCreateRevision(created - 1)
            .setSortTarget(SortTarget.CREATE)
            .setSortOrder(SortOrder.DESCEND)
            .setLimit(1)
            .setKeysOnly(true);
    var own = RangeRequest.newBuilder().setKey(key).setKeysOnly(true);
    var txn =
        TxnRequest.newBuilder()
            .addSuccess(operation(own.setSerializable(isLocal)))
            .addSuccess(operation(before.setSerializable(isLocal)));
    calls.txn(txn.build(), failed, queued -> then.accept(place(queued, created)));
  }

  static RequestOp operation(RangeRequest.Builder range) {
    return RequestOp.newBuilder().setRequestRange(range).build();
  }

  private static Place place(TxnResponse queued, long created) {
    var own = queued.getResponses(0).getResponseRange().getKvsList();
    var before = queued.getResponses(1).getResponseRange().getKvsList();
    return new Place(
        queued.getHeader(),
        !own.isEmpty() && own.getFirst().getCreateRevision() == created,
        before.isEmpty() ? null : before.getFirst().getKey());
  }

  /// Watches for the deletion of a key after the given revision, and calls `onDeleted` once.
  ///
  /// @param onDeleted takes false if the deletion may have been compacted
  void watch(ByteString key, long revision, Consumer<Boolean> onDeleted) {
    var keys = KeyRange.of(Bytes.of(key.toByteArray()), Bytes.EMPTY);
    var sink =
        new EventSink() {
          @Override
          public boolean isReady() {
            return true;
          }

          @Override
          public void onEvents(Watcher deleted, List<Event> events, long seen) {
            stopWatching();
            onDeleted.accept(true);
          }

          @Override
          public void onCompacted(Watcher closed, long compacted) {
            stopWatching();
            onDeleted.accept(false);
          }
        };
    watcher = hub.watch(new Watcher.Filter(keys, false, true, false), revision + 1, sink);
  }

  boolean isWatching() {
    return watcher != null;
  }

  void stopWatching() {
    if (watcher != null) {
      hub.close(watcher);
      watcher = null;
    }
  }
}
