package io.quorate.services.queue;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.quorate.api.Compare;
import io.quorate.api.DeleteRangeRequest;
import io.quorate.api.LeaseGrantRequest;
import io.quorate.api.LeaseGrantResponse;
import io.quorate.api.LeaseRevokeRequest;
import io.quorate.api.PutRequest;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeRequest.SortOrder;
import io.quorate.api.RangeRequest.SortTarget;
import io.quorate.api.RequestOp;
import io.quorate.api.ResponseHeader;
import io.quorate.api.TxnRequest;
import io.quorate.api.TxnResponse;
import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.services.groups.LeaderlessStreams;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.rpc.Demand;
import io.quorate.services.rpc.KeyUses;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.watch.WatchHub;
import io.quorate.store.storage.mvcc.KeyRange;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Queues of clients that want to own a name: a lock, or the leadership of an election. Each client
/// has a key `NAME/LEASE`, and the oldest key owns the name (etcd-L1).
///
/// A client that is not the first waits until the key before its own is deleted, and then reads the
/// queue again.
final class OwnerQueue {
  /// The TTL of the lease that a client without one gets (etcd-L2).
  private static final long TTL_SECONDS = 60;

  /// A client's request to own a name, that is, a lock or the leadership of an election.
  ///
  /// @param lease the client's lease; 0 to let the node grant one
  /// @param value the value of the key; null for an empty one, which does not replace another value
  /// @param whenLost the error if the key is deleted while the client waits
  record Request(ByteString name, long lease, @Nullable ByteString value, Failure whenLost) {}

  /// A name that a client owns now.
  ///
  /// @param entered the header of the transaction that put the client into the queue
  /// @param latest the header of the last read of the queue; `entered` if the client did not wait
  /// @param revision the create revision of the key
  record Owned(
      ResponseHeader entered, ResponseHeader latest, ByteString key, long revision, long lease) {}

  private final ServedGroup served;
  private final LocalCalls calls;
  private final WatchHub hub;
  private final LeaderlessStreams streams;
  private final Cleanup cleanup;

  /// The waiting calls, each of which watches the key before its own in the queue.
  private final Set<Place> waiting = new LinkedHashSet<>();

  OwnerQueue(
      ServedGroup served,
      LocalCalls calls,
      WatchHub hub,
      LeaderlessStreams streams,
      OtherReplicas others) {
    this.cleanup = new Cleanup(served, others);
    this.served = served;
    this.calls = calls;
    this.hub = hub;
    this.streams = streams;
    streams.whenAllEnd(this::failWaiting);
  }

  /// Puts a client into the queue of a name, and answers when the client owns the name. If the
  /// client stops waiting, its key is deleted.
  void enter(
      Rpc.Metadata metadata,
      Request request,
      Rpc.Reply reply,
      Function<Owned, MessageLite> response) {
    new Place(calls.of(metadata), request, reply, response).begin();
  }

  /// The reason why no call may wait here, because this node may miss a deletion in the group; null
  /// if calls may wait.
  private @Nullable RpcError obstacle() {
    var why = served.node().outOfService();
    var unfit = served.group().fitness().refusal();
    if (why != null) {
      return RpcError.outOfService(why);
    }
    return streams.end() == null && unfit != null ? RpcError.of(unfit) : streams.end();
  }

  private void failWaiting(RpcError why) {
    for (var place : List.copyOf(waiting)) {
      place.stopWaiting();
      place.leaveAndFail(why);
    }
  }

  /// Returns a range request for all keys in the queue of a name.
  static RangeRequest.Builder keysOf(ByteString name) {
    return RangeRequest.newBuilder()
        .setKey(name.concat(ByteString.copyFromUtf8("/")))
        .setRangeEnd(name.concat(ByteString.copyFromUtf8("0"))); // "0" is the byte after the slash
  }

  /// Returns the range of all keys in the queue of a name, for the check of rights.
  static KeyRange rangeOf(ByteString name) {
    var keys = keysOf(name);
    return KeyUses.range(keys.getKey(), keys.getRangeEnd());
  }

  /// The rights that are needed to enter the queue of a name.
  static Demand toEnter(KeyUses keys, ByteString name) {
    return keys.readAndWrite(rangeOf(name)).demand().checked();
  }

  /// A request for the oldest key of a name, which is the owner's key.
  static RangeRequest.Builder first(ByteString name) {
    return keysOf(name).setSortTarget(SortTarget.CREATE).setSortOrder(SortOrder.ASCEND).setLimit(1);
  }

  static Compare isCreatedAt(ByteString key, long revision) {
    return Compare.newBuilder()
        .setKey(key)
        .setTarget(Compare.CompareTarget.CREATE)
        .setCreateRevision(revision)
        .build();
  }

  static RequestOp delete(ByteString key) {
    return RequestOp.newBuilder()
        .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key))
        .build();
  }

  /// One call's place in a queue.
  ///
  /// Several calls may share a key, for example because a client repeats a call at another node. A
  /// cancelled call deletes the key only if it was the last call to write the key. So the end of an
  /// abandoned call never takes a lock away from its successor.
  private final class Place {
    private final LocalCalls ofClient;
    private final Request request;
    private final Rpc.Reply reply;
    private final Function<Owned, MessageLite> response;

    private long lease;
    private boolean isLeaseOurs;
    private ByteString key = ByteString.EMPTY;
    private ResponseHeader entered = ResponseHeader.getDefaultInstance();

    /// The create revision of this call's key in the queue.
    private long created;

    /// The revision at which this call wrote the key; 0 if it did not.
    private long written;

    private final QueueReader reader = new QueueReader(calls, hub);

    private boolean hasWaited;
    private boolean isCancelled;
    private boolean isAnswered;

    Place(
        LocalCalls ofClient,
        Request request,
        Rpc.Reply reply,
        Function<Owned, MessageLite> response) {
      this.ofClient = ofClient;
      this.request = request;
      this.reply = reply;
      this.response = response;
      this.lease = request.lease;
    }

    void begin() {
      reply.whenCancelled(this::cancel);
      if (lease == 0) {
        var grant = LeaseGrantRequest.newBuilder().setTTL(TTL_SECONDS).build();
        ofClient.grant(grant, this::fail, this::onGranted);
      } else {
        enter();
      }
    }

    private void onGranted(LeaseGrantResponse granted) {
      isLeaseOurs = true;
      lease = granted.getID();
      unlessCancelled(this::enter);
    }

    /// Creates the key, or finds the one that the lease already has in this queue.
    private void enter() {
      key = request.name.concat(ByteString.copyFromUtf8("/" + Long.toString(lease, 16)));
      var txn =
          TxnRequest.newBuilder()
              .addCompare(isCreatedAt(key, 0))
              .addSuccess(put(false))
              .addFailure(QueueReader.operation(RangeRequest.newBuilder().setKey(key)));
      ofClient.txn(txn.build(), this::fail, this::onEntered);
    }

    private RequestOp put(boolean exists) {
      var put = PutRequest.newBuilder().setKey(key).setLease(lease);
      if (request.value != null) {
        put.setValue(request.value);
      } else {
        put.setIgnoreValue(exists);
      }
      return RequestOp.newBuilder().setRequestPut(put).build();
    }

    private void onEntered(TxnResponse txn) {
      entered = txn.getHeader();
      if (txn.getSucceeded()) {
        created = entered.getRevision();
        written = created;
      } else {
        created = txn.getResponses(0).getResponseRange().getKvs(0).getCreateRevision();
      }
      // The queue is read locally, because this node has applied the transaction that entered the
      // key, so its own state is recent enough.
      unlessCancelled(() -> readQueue(true));
    }

    private void readQueue(boolean isLocal) {
      reader.read(
          key,
          created,
          keysOf(request.name),
          isLocal,
          this::fail,
          place -> unlessCancelled(() -> onPlace(place)));
    }

    private void onPlace(QueueReader.Place place) {
      var before = place.before();
      var obstacle = obstacle();
      if (!place.exists()) {
        lose();
      } else if (written == 0) {
        takeOver(before == null);
      } else if (before == null) {
        own(hasWaited ? place.header() : entered);
      } else if (obstacle != null) {
        leaveAndFail(obstacle);
      } else {
        hasWaited = true;
        waiting.add(this);
        reader.watch(
            before,
            place.header().getRevision(),
            _ -> {
              waiting.remove(this);
              readQueue(false);
            });
      }
    }

    /// Writes the key again if an earlier call has created it. That makes this call the key's last
    /// writer, so the key is not deleted when the earlier call ends.
    ///
    /// @param isFirst whether the key is the first in the queue, and so already owns the name. Then
    ///   the key stays even if this call is cancelled, because the client may know that it owns the
    ///   name
    private void takeOver(boolean isFirst) {
      var txn = TxnRequest.newBuilder().addCompare(isCreatedAt(key, created)).addSuccess(put(true));
      ofClient.txn(
          txn.build(),
          this::fail,
          done -> {
            boolean exists = done.getSucceeded();
            written = exists && !isFirst ? done.getHeader().getRevision() : 0;
            unlessCancelled(() -> {
              if (!exists) {
                lose();
              } else if (isFirst) {
                own(entered);
              } else {
                readQueue(true);
              }
            });
          });
    }

    private void own(ResponseHeader latest) {
      isAnswered = true;
      var owned = new Owned(entered, latest, key, created, lease);
      reply.complete(Bytes.of(response.apply(owned).toByteArray()));
    }

    // The methods below end a call that fails or is cancelled.

    private void unlessCancelled(Runnable next) {
      if (isCancelled) {
        leave();
      } else {
        next.run();
      }
    }

    /// Cancels the call. If a read or write that it has made through [LocalCalls] is in flight, the
    /// call ends only when that result arrives.
    private void cancel() {
      isCancelled = true;
      if (reader.isWatching()) {
        stopWaiting();
        leave();
      }
    }

    private void stopWaiting() {
      waiting.remove(this);
      reader.stopWatching();
    }

    private void lose() {
      written = 0;
      fail(RpcError.of(request.whenLost));
    }

    private void fail(RpcError why) {
      if (cleanup.needsOthers()) {
        leaveAndFail(why);
      } else {
        answer(why);
        leave();
      }
    }

    private void answer(RpcError why) {
      if (!isAnswered) {
        isAnswered = true;
        reply.fail(LocalCalls.forClient(why));
      }
    }

    private void leave() {
      leaveAndFail(RpcError.of(Failure.STOPPED));
    }

    /// Deletes the key or lease that this call has created, and fails the call after the first
    /// attempt to delete, so that a client that repeats the call does not meet its old key. If it
    /// is unknown whether the key was created, the key stays until the client repeats its call or
    /// its lease ends.
    private void leaveAndFail(RpcError why) {
      if (isLeaseOurs) {
        cleanup.revoke(LeaseRevokeRequest.newBuilder().setID(lease).build(), () -> answer(why));
      } else if (written != 0) {
        var isUnchanged =
            Compare.newBuilder()
                .setKey(key)
                .setTarget(Compare.CompareTarget.MOD)
                .setModRevision(written);
        var txn = TxnRequest.newBuilder().addCompare(isUnchanged).addSuccess(delete(key)).build();
        cleanup.txn(txn, () -> answer(why));
      } else {
        answer(why);
      }
    }
  }
}
