package io.quorate.services.queue;

import com.google.protobuf.ByteString;
import io.quorate.api.PutRequest;
import io.quorate.api.RangeRequest;
import io.quorate.api.RequestOp;
import io.quorate.api.ResponseHeader;
import io.quorate.api.TxnRequest;
import io.quorate.api.TxnResponse;
import io.quorate.api.errors.Failure;
import io.quorate.api.quorate.AwaitRequest;
import io.quorate.api.quorate.EnterRequest;
import io.quorate.api.quorate.PlaceResponse;
import io.quorate.api.quorate.QueueRange;
import io.quorate.api.quorate.QueuesGrpc;
import io.quorate.base.Bytes;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.Demand;
import io.quorate.services.rpc.Effect;
import io.quorate.services.rpc.KeyUses;
import io.quorate.services.rpc.MethodTable;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.Scope;
import io.quorate.services.watch.WatchHub;
import io.quorate.store.storage.mvcc.KeyRange;
import org.jspecify.annotations.Nullable;

/// Queues whose clients create and delete their own keys, and wait here instead of watching the
/// store.
///
/// The keys that are older than a client's key can only disappear, so the state of any node that
/// has the client's key shows whether that key is the first. Usually the key belongs to the range
/// for which it waits, and a [LiveQueue] knows its place. Otherwise the call reads the queue, and
/// watches the newest of the older keys.
final class QueueService {
  static final MethodTable<QueueService> METHODS =
      MethodTable.of(
          ApiMethod.of(
                  QueuesGrpc.getEnterMethod(),
                  Scope.GROUP,
                  Effect.WRITES_DATA,
                  call -> toEnter(call.keys(), call.request()))
              .untimed()
              .unary(QueueService::enter),
          ApiMethod.of(
                  QueuesGrpc.getAwaitMethod(),
                  Scope.GROUP,
                  Effect.READS_DATA,
                  call -> toAwait(call.keys(), call.request()))
              .untimed()
              .unary(QueueService::await));

  private static final long MILLISECOND = 1_000_000;
  private static final long MAX_WAIT_MILLIS = 60_000;

  private final ServedGroup served;
  private final LocalCalls calls;
  private final WatchHub hub;
  private final LiveQueues queues;

  QueueService(ServedGroup served, LocalCalls calls, WatchHub hub) {
    this.served = served;
    this.calls = calls;
    this.hub = hub;
    this.queues = new LiveQueues(served.node(), calls, hub);
  }

  private static Demand toEnter(KeyUses keys, EnterRequest request) {
    return toWait(keys.readAndWrite(KeyUses.key(request.getKey())), request.getRange());
  }

  private static Demand toAwait(KeyUses keys, AwaitRequest request) {
    return toWait(keys.read(KeyUses.key(request.getKey())), request.getRange());
  }

  private static Demand toWait(KeyUses keys, QueueRange queue) {
    return keys.read(KeyUses.range(queue.getKey(), queue.getRangeEnd())).demand().checked();
  }

  private void enter(Rpc.Metadata metadata, EnterRequest request, Rpc.Reply reply) {
    var put =
        PutRequest.newBuilder()
            .setKey(request.getKey())
            .setValue(request.getValue())
            .setLease(request.getLease());
    var txn =
        TxnRequest.newBuilder()
            .addCompare(OwnerQueue.isCreatedAt(request.getKey(), 0))
            .addSuccess(RequestOp.newBuilder().setRequestPut(put))
            .addFailure(
                QueueReader.operation(
                    RangeRequest.newBuilder().setKey(request.getKey()).setKeysOnly(true)));
    calls
        .of(metadata)
        .txn(
            txn.build(),
            reply::fail,
            entered ->
                new Place(
                        request.getKey(),
                        created(entered),
                        request.getRange(),
                        nanos(request.getWaitMillis()),
                        reply)
                    .follow());
  }

  private static long created(TxnResponse entered) {
    return entered.getSucceeded()
        ? entered.getHeader().getRevision()
        : entered.getResponses(0).getResponseRange().getKvs(0).getCreateRevision();
  }

  private void await(Rpc.Metadata metadata, AwaitRequest request, Rpc.Reply reply) {
    long wait = nanos(request.getWaitMillis());
    var place = new Place(request.getKey(), request.getCreated(), request.getRange(), wait, reply);
    if (wait == 0) {
      // If the request allows no time to wait, the queue is read directly and no `LiveQueue` is
      // used, because this node may not have the call's key yet.
      place.read(true);
    } else {
      place.follow();
    }
  }

  private static long nanos(long waitMillis) {
    return Math.clamp(waitMillis, 0, MAX_WAIT_MILLIS) * MILLISECOND;
  }

  /// One call that waits for its key to become the first in a queue.
  private final class Place implements LiveQueue.Waiter {
    private final ByteString key;
    private final Bytes keyBytes;
    private final long created;
    private final QueueRange range;
    private final Rpc.Reply reply;

    private final QueueReader reader = new QueueReader(calls, hub);
    private @Nullable LiveQueue queue;

    private boolean isLate;
    private boolean isAnswered;

    Place(ByteString key, long created, QueueRange range, long waitNanos, Rpc.Reply reply) {
      this.key = key;
      this.keyBytes = Bytes.of(key.toByteArray());
      this.created = created;
      this.range = range;
      this.reply = reply;
      this.isLate = waitNanos == 0;
      if (!isLate) {
        reply.whenCancelled(() -> fail(RpcError.of(Failure.STOPPED)));
        served.node().after(waitNanos, this::onTimeout);
      }
    }

    /// When the time to wait is over, reads the key's place through the leader, because this node
    /// may be cut off and have missed a deletion. If it is cut off, the call fails, and the client
    /// calls another node.
    private void onTimeout() {
      isLate = true;
      if (queue != null || reader.isWatching()) {
        stopWaiting();
        read(false);
      }
    }

    // The methods below wait with the help of a `LiveQueue`.

    void follow() {
      var keys =
          KeyRange.of(
              Bytes.of(range.getKey().toByteArray()), Bytes.of(range.getRangeEnd().toByteArray()));
      queue = keys.contains(keyBytes) ? queues.of(keys) : null;
      if (queue == null) {
        read(true);
      } else {
        queue.join(created, this);
        onChange();
      }
    }

    @Override
    public void onChange() {
      if (queue == null) {
        return;
      }
      var place = queue.placeOf(keyBytes, created);
      if (place != LiveQueue.Place.UNKNOWN && (place != LiveQueue.Place.WAITING || isLate)) {
        var header = served.header(queue.revision());
        stopWaiting();
        answer(
            header, place == LiveQueue.Place.MISSING ? 0 : created, place == LiveQueue.Place.FIRST);
      }
    }

    @Override
    public void onEnd() {
      queue = null;
      read(true);
    }

    private void stopWaiting() {
      reader.stopWatching();
      if (queue != null) {
        queue.leave(created, this);
        queue = null;
      }
    }

    // The methods below wait without a `LiveQueue`, by reading the queue and watching the key
    // before the call's own.

    /// Reads the key's place in the queue, and then answers the call or watches the key before it.
    ///
    /// @param isLocal whether reading this node's own state is enough, without a read barrier
    void read(boolean isLocal) {
      if (isAnswered) {
        return;
      }
      var older = RangeRequest.newBuilder().setKey(range.getKey()).setRangeEnd(range.getRangeEnd());
      reader.read(key, created, older, isLocal, this::fail, place -> onPlace(place, isLocal));
    }

    private void onPlace(QueueReader.Place place, boolean isLocal) {
      var before = place.before();
      if (!place.exists() && isLocal) {
        read(false); // read again after a read barrier, because this node may not have the key yet
      } else if (!place.exists() || before == null || isLate) {
        answer(place.header(), place.exists() ? created : 0, place.exists() && before == null);
      } else if (!isAnswered) {
        reader.watch(before, place.header().getRevision(), this::read);
      }
    }

    // The methods below answer or fail the call.

    private void answer(ResponseHeader header, long found, boolean isFirst) {
      if (!isAnswered) {
        isAnswered = true;
        var response =
            PlaceResponse.newBuilder().setHeader(header).setCreated(found).setFirst(isFirst);
        reply.complete(response);
      }
    }

    private void fail(RpcError why) {
      stopWaiting();
      if (!isAnswered) {
        isAnswered = true;
        reply.fail(why);
      }
    }
  }
}
