package io.quorate.services.etcd;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.api.WatchCreateRequest;
import io.quorate.api.WatchCreateRequest.FilterType;
import io.quorate.api.WatchRequest;
import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.rpc.Caller;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.StreamRpc;
import io.quorate.services.watch.EventList;
import io.quorate.services.watch.EventSink;
import io.quorate.services.watch.WatchHub;
import io.quorate.services.watch.Watcher;
import io.quorate.store.etcd.watch.Event;
import io.quorate.store.storage.mvcc.KeyRange;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// One client's stream of watchers.
final class WatchStream implements StreamRpc.Watchers, EventSink {
  /// The watch id of responses that concern no watcher or all of them.
  private static final long NONE = -1;

  private static final class OwnWatcher {
    final Watcher watcher;
    final boolean notifies;
    final boolean fragments;

    /// Whether the watcher was sent anything since the last progress check.
    boolean wasSent;

    OwnWatcher(Watcher watcher, WatchCreateRequest request) {
      this.watcher = watcher;
      this.notifies = request.getProgressNotify();
      this.fragments = request.getFragment();
    }
  }

  private final ServedGroup served;
  private final Caller caller;
  private final WatchHub hub;
  private final StreamRpc.Responses responses;
  private final int fragmentBytes;
  private final int ticks;
  private final BiConsumer<WatchStream, StreamRpc.Responses> closed;

  private final TreeMap<Long, OwnWatcher> watchers = new TreeMap<>();
  private final Map<Watcher, Long> ids = new LinkedHashMap<>();

  /// The watchers that may lag behind the store. All others are synced, so a request for progress
  /// need not look at each watcher.
  private final SequencedSet<Watcher> mayLag = new LinkedHashSet<>();

  private long nextId;

  /// The number of full timer ticks until the next progress notification.
  private int ticksLeft;

  /// Whether the stream has stopped asking for the client's next request, because the client does
  /// not read its responses.
  private boolean isPaused;

  /// Creates a stream without watchers.
  ///
  /// @param ticks the number of timer ticks in one interval of progress notifications
  /// @param closed called when the stream has ended
  WatchStream(
      ServedGroup served,
      Caller caller,
      WatchHub hub,
      StreamRpc.Responses responses,
      int fragmentBytes,
      int ticks,
      BiConsumer<WatchStream, StreamRpc.Responses> closed) {
    this.caller = caller;
    this.served = served;
    this.hub = hub;
    this.responses = responses;
    this.fragmentBytes = fragmentBytes;
    this.ticks = ticks;
    this.ticksLeft = ticks + 1;
    this.closed = closed;
  }

  // The methods below handle the requests of the client.

  @Override
  public void onRequest(Bytes bytes) {
    try {
      var request = WatchRequest.parseFrom(bytes.asByteBuffer());
      switch (request.getRequestUnionCase()) {
        case CREATE_REQUEST -> create(request.getCreateRequest());
        case CANCEL_REQUEST -> cancel(request.getCancelRequest().getWatchId());
        case PROGRESS_REQUEST -> progress();
        case REQUESTUNION_NOT_SET -> {} // an empty request is ignored (etcd-122)
      }
    } catch (InvalidProtocolBufferException e) {
      fail(RpcError.of(Failure.MALFORMED_REQUEST));
      return;
    }
    askForMore();
  }

  @Override
  public void onRefused(Failure why) {
    refuse(statusOf(why == Failure.TOO_MANY_REQUESTS ? Failure.TOO_MANY_WATCHES : why));
    askForMore();
  }

  @Override
  public void cancelRefused(Function<KeyRange, @Nullable Failure> refusal) {
    for (long id : List.copyOf(watchers.keySet())) {
      var own = watchers.get(id);
      var why = own == null ? null : refusal.apply(own.watcher.filter().keys());
      if (why != null) {
        end(id, statusOf(why));
      }
    }
  }

  /// Formats a denial in the way in which Go prints a gRPC status, because clients match on that
  /// text (etcd-A14).
  private static String statusOf(Failure why) {
    var code =
        switch (why.code()) {
          case PERMISSION_DENIED -> "PermissionDenied";
          case UNAUTHENTICATED -> "Unauthenticated";
          case RESOURCE_EXHAUSTED -> "ResourceExhausted";
          default -> "InvalidArgument";
        };
    return "rpc error: code = %s desc = %s".formatted(code, why.text());
  }

  private void askForMore() {
    isPaused = !responses.isReady();
    if (!isPaused) {
      responses.requestNext();
    }
  }

  @Override
  public void onReady() {
    if (isPaused) {
      isPaused = false;
      responses.requestNext();
    }
    mayLag.removeIf(hub::isSynced);
    hub.onReady(List.copyOf(mayLag));
  }

  /// Does nothing, because events are still sent after the client has ended its requests
  /// (etcd-139).
  @Override
  public void onEnd() {}

  @Override
  public void onCancel() {
    close();
  }

  private void close() {
    ids.keySet().forEach(this::release);
    ids.clear();
    mayLag.clear();
    watchers.clear();
    closed.accept(this, responses);
  }

  private void release(Watcher watcher) {
    hub.close(watcher);
    caller.charge().add(-watcher.bytes());
  }

  void fail(RpcError why) {
    close();
    responses.fail(why);
  }

  private void create(WatchCreateRequest request) {
    // Pending events are sent first, because their revisions are not above the revision that the
    // response to this request reports.
    hub.flush();
    var keys = WatchedKeys.of(request);
    long asked = request.getWatchId();
    if (request.getStartRevision() < 0) {
      refuse(Failure.COMPACTED.text());
    } else if (keys.isEmpty()) {
      refuse("mvcc: watcher range is empty");
    } else if (asked < 0) {
      refuse("quorate: negative watch ID: use a positive one, or 0 to let the server choose");
    } else if (watchers.containsKey(asked) && asked != 0) {
      refuse("mvcc: duplicate watch ID provided on the WatchStream");
    } else {
      accept(request, keys, asked == 0 ? freeId() : asked);
    }
  }

  private void refuse(String why) {
    send(new WatchResponses(head(hub.revision()), NONE).created().cancelled(0, why).done());
  }

  private long freeId() {
    while (watchers.containsKey(nextId)) {
      nextId++;
    }
    return nextId++;
  }

  private void accept(WatchCreateRequest request, KeyRange keys, long id) {
    var filters = request.getFiltersList();
    var subject =
        new Watcher.Filter(
            keys,
            !filters.contains(FilterType.NOPUT),
            !filters.contains(FilterType.NODELETE),
            request.getPrevKv());
    send(new WatchResponses(head(hub.revision()), id).created().done());
    var revisions = served.store().revisions();
    if (revisions.gap().contains(request.getStartRevision())) {
      // The start revision belongs to a history that was lost in a restore, so the watcher is
      // cancelled as compacted. Watchers that start earlier skip the gap.
      send(
          new WatchResponses(head(0), id).cancelled(revisions.withoutGap().compacted(), "").done());
      return;
    }
    var watcher = hub.watch(subject, request.getStartRevision(), this);
    caller.charge().add(watcher.bytes());
    ids.put(watcher, id);
    mayLag.add(watcher);
    watchers.put(id, new OwnWatcher(watcher, request));
  }

  private void cancel(long id) {
    hub.flush();
    end(id, "");
  }

  private void end(long id, String reason) {
    var own = watchers.remove(id);
    if (own == null) {
      return;
    }
    ids.remove(own.watcher);
    mayLag.remove(own.watcher);
    release(own.watcher);
    send(new WatchResponses(head(hub.revision()), id).cancelled(0, reason).done());
  }

  /// Answers a request for progress, but only if all watchers are synced. Otherwise the client has
  /// to ask again (etcd-146, 148).
  private void progress() {
    hub.flush();
    while (!mayLag.isEmpty() && hub.isSynced(mayLag.getFirst())) {
      mayLag.removeFirst();
    }
    if (!ids.isEmpty() && mayLag.isEmpty()) {
      send(new WatchResponses(head(hub.revision()), NONE).done());
    }
  }

  // The methods below send events to the client.

  @Override
  public boolean isReady() {
    return responses.isReady();
  }

  @Override
  public boolean isReady(long bytes) {
    return responses.isReady() && caller.charge().hasRoomOrAwaits(bytes, this::onReady);
  }

  @Override
  public boolean takeTurn(long price, Runnable later) {
    return caller.takeTurn(price, later);
  }

  @Override
  public void onUnsynced(Watcher watcher) {
    mayLag.add(watcher);
  }

  @Override
  public void onEvents(Watcher watcher, List<Event> events, long revision) {
    var id = ids.get(watcher);
    var own = id == null ? null : watchers.get(id);
    if (id == null || own == null) {
      throw new IllegalStateException("events for a watcher of another stream");
    }
    own.wasSent = true;
    boolean previous = watcher.filter().withPrevious();
    var unpacked = events instanceof EventList many ? many.unpacked() : events;
    List<Bytes> packed = events instanceof EventList many ? many.chunks() : List.of();
    var encoded = new ArrayList<Bytes>(unpacked.size());
    for (var event : unpacked) {
      encoded.add(event.encoded(previous));
    }
    var header = head(revision);
    if (own.fragments) {
      WatchResponses.fragments(header, id, encoded, packed, fragmentBytes, this::send);
    } else {
      send(WatchResponses.events(header, id, encoded, packed, false));
    }
  }

  @Override
  public void onCompacted(Watcher watcher, long revision) {
    endAsCompacted(watcher, revision, "");
  }

  @Override
  public void onTooManyEvents(Watcher watcher, long revision) {
    endAsCompacted(
        watcher,
        revision + 1,
        "quorate: the events of revision %s exceed the limit of a response: read the keys again, and watch from there"
            .formatted(revision));
  }

  /// Cancels a watcher as compacted. The header of this response has no revision (etcd-118).
  private void endAsCompacted(Watcher watcher, long revision, String reason) {
    var id = ids.remove(watcher);
    mayLag.remove(watcher);
    if (id != null) {
      watchers.remove(id);
      caller.charge().add(-watcher.bytes());
      send(new WatchResponses(head(0), id).cancelled(revision, reason).done());
    }
  }

  /// Handles one tick of the timer for progress notifications, and notifies the idle watchers at
  /// the end of each interval. The caller has called [WatchHub#flush()] before.
  void tick() {
    ticksLeft--;
    if (ticksLeft > 0) {
      return;
    }
    ticksLeft = ticks;
    watchers.forEach((id, own) -> {
      if (own.notifies && !own.wasSent && hub.isSynced(own.watcher) && responses.isReady()) {
        send(new WatchResponses(head(hub.revision()), id).done());
      }
      own.wasSent = false;
    });
  }

  private Bytes head(long revision) {
    return served.response(revision, Bytes.EMPTY);
  }

  private void send(Bytes response) {
    responses.send(response);
  }
}
