package io.quorate.services.queue;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.api.RangeResponse;
import io.quorate.api.election.LeaderRequest;
import io.quorate.api.election.LeaderResponse;
import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.services.groups.LeaderlessStreams;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.StreamRpc;
import io.quorate.services.watch.EventSink;
import io.quorate.services.watch.WatchHub;
import io.quorate.services.watch.Watcher;
import io.quorate.store.etcd.watch.Event;
import io.quorate.store.storage.mvcc.KeyRange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One client's view of an election: the current leader, each new value that it proclaims, and then
/// the next leader (etcd-L8).
final class LeaderStream implements StreamRpc.Requests, EventSink {
  private final ServedGroup served;
  private final LocalCalls calls;
  private final WatchHub hub;
  private final LeaderlessStreams leaderless;
  private final StreamRpc.Responses responses;

  private @Nullable ByteString name;

  /// Watches the leader's key, or all keys of the election while there is no leader.
  private @Nullable Watcher watcher;

  /// The create revision of the last leader that was sent, and the revision of its last value.
  private long leader;

  private long sent;

  private boolean isOver;

  LeaderStream(
      ServedGroup served,
      LocalCalls calls,
      WatchHub hub,
      LeaderlessStreams leaderless,
      StreamRpc.Responses responses) {
    this.served = served;
    this.calls = calls;
    this.hub = hub;
    this.leaderless = leaderless;
    this.responses = responses;
  }

  @Override
  public void onRequest(Bytes bytes) {
    if (name != null) {
      return;
    }
    try {
      var asked = LeaderRequest.parseFrom(bytes.asByteBuffer()).getName();
      name = asked;
      findLeader(asked, false);
    } catch (InvalidProtocolBufferException e) {
      fail(RpcError.of(Failure.MALFORMED_REQUEST));
    }
  }

  private void findLeader(ByteString election, boolean serializable) {
    var first = OwnerQueue.first(election).setSerializable(serializable);
    calls.range(first.build(), this::fail, found -> onFound(election, found));
  }

  private void onFound(ByteString election, RangeResponse found) {
    if (isOver) {
      return;
    }
    long next = found.getHeader().getRevision() + 1;
    if (found.getKvsCount() == 0) {
      var all = OwnerQueue.keysOf(election);
      watch(KeyRange.of(bytes(all.getKey()), bytes(all.getRangeEnd())), false, next);
      return;
    }
    var first = found.getKvs(0);
    if (first.getCreateRevision() != leader || first.getModRevision() != sent) {
      leader = first.getCreateRevision();
      sent = first.getModRevision();
      var response = LeaderResponse.newBuilder().setHeader(found.getHeader()).setKv(first).build();
      responses.send(Bytes.of(response.toByteArray()));
    }
    watch(KeyRange.of(bytes(first.getKey()), Bytes.EMPTY), true, next);
  }

  private static Bytes bytes(ByteString from) {
    return Bytes.of(from.toByteArray());
  }

  private void watch(KeyRange keys, boolean deletes, long from) {
    watcher = hub.watch(new Watcher.Filter(keys, true, deletes, false), from, this);
  }

  private void stopWatching() {
    if (watcher != null) {
      hub.close(watcher);
      watcher = null;
    }
  }

  // The methods below handle the watch events for the keys of the election.

  @Override
  public boolean isReady() {
    return responses.isReady();
  }

  @Override
  public void onEvents(Watcher from, List<Event> events, long revision) {
    boolean isOfLeader = from.filter().deletes();
    for (var event : events) {
      if (!isOfLeader || event.isDelete()) {
        findNext();
        return;
      }
      sent = event.revision();
      // The encoded event can serve as the body of the response, because both have the key-value in
      // field 2.
      responses.send(served.response(sent, event.encoded(false)));
    }
  }

  @Override
  public void onCompacted(Watcher closed, long revision) {
    findNext();
  }

  /// Reads the next leader of the election from this node's state, which already includes the event
  /// that triggered the read. The read waits for the next turn of the node loop, because the hub
  /// may send events while a command is applied.
  private void findNext() {
    stopWatching();
    served
        .node()
        .after(
            0,
            () -> {
              if (name != null && !isOver) {
                findLeader(name, true);
              }
            });
  }

  @Override
  public void onReady() {
    if (watcher != null) {
      hub.onReady(List.of(watcher));
    }
  }

  // The methods below end the stream.

  /// Does nothing when the client ends its side of the stream, because the client does so after its
  /// only request.
  @Override
  public void onEnd() {}

  @Override
  public void onCancel() {
    close();
  }

  private void fail(RpcError why) {
    if (!isOver) {
      close();
      var error = LocalCalls.forClient(why);
      responses.fail(error);
    }
  }

  private void close() {
    isOver = true;
    stopWatching();
    leaderless.remove(responses);
  }
}
