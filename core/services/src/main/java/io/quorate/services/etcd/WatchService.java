package io.quorate.services.etcd;

import io.quorate.api.WatchGrpc;
import io.quorate.api.WatchRequest;
import io.quorate.services.groups.LeaderlessStreams;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.Caller;
import io.quorate.services.rpc.Demand;
import io.quorate.services.rpc.Effect;
import io.quorate.services.rpc.KeyUses;
import io.quorate.services.rpc.MethodTable;
import io.quorate.services.rpc.Right;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.Scope;
import io.quorate.services.rpc.StreamRpc;
import io.quorate.services.watch.WatchHub;
import io.quorate.store.cluster.directory.GroupEntry;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// etcd's `Watch` (etcd-102 to 151). It is local to the node, so it continues through an election.
final class WatchService {
  /// The memory that must be free in the caller's account before a new watcher is created, so that
  /// the existing watchers of a nearly full account still get events.
  private static final int HEADROOM_BYTES = 256 << 10;

  static final MethodTable<WatchService> METHODS =
      MethodTable.of(
          ApiMethod.of(
              WatchGrpc.getWatchMethod(),
              Scope.GROUP,
              Effect.READS_DATA,
              call -> toWatch(call.keys(), call.request()))
              .at("watch")
              .needingRoom(request -> request.hasCreateRequest() ? HEADROOM_BYTES : 0)
              .stream(WatchService::toOpen, WatchService::open));

  /// The number of timer ticks in one interval of progress notifications.
  private static final int TICKS = 10;

  private final ServedGroup served;
  private final WatchHub hub;

  private final LeaderlessStreams leaderless;
  private final int fragmentBytes;
  private final long tick;
  private final Set<WatchStream> streams = new LinkedHashSet<>();
  private boolean ticking;

  /// Creates the watch service of one group.
  ///
  /// @param progressInterval interval of progress notifications for idle watchers in nanoseconds
  /// @param fragmentBytes responses of at least this size are fragmented for clients that request
  ///   it
  WatchService(
      ServedGroup served,
      WatchHub hub,
      LeaderlessStreams leaderless,
      long progressInterval,
      int fragmentBytes) {
    this.served = served;
    this.hub = hub;

    this.leaderless = leaderless;
    this.fragmentBytes = fragmentBytes;
    this.tick = progressInterval / TICKS;
    served.group().onProgress(hub::flushInTurns);
  }

  /// The rights that are needed to open a stream. A stream in `default` needs none, because etcd's
  /// clients expect a separate refusal for each watcher (etcd-A14).
  private static Demand toOpen(Rpc.Metadata metadata) {
    boolean isDefault = metadata.groupName().equals(GroupEntry.DEFAULT);
    return isDefault ? Demand.NOTHING : Right.ToOpen.USER.of(metadata);
  }

  private static Demand toWatch(KeyUses keys, WatchRequest request) {
    return request.hasCreateRequest()
        ? keys.read(WatchedKeys.of(request.getCreateRequest())).demand()
        : Demand.NOTHING;
  }

  private StreamRpc.Requests open(Rpc.Metadata metadata, StreamRpc.Responses responses) {
    return leaderless.open(metadata, responses, () -> open(metadata.caller(), responses));
  }

  private WatchStream open(Caller caller, StreamRpc.Responses responses) {
    var stream =
        new WatchStream(served, caller, hub, responses, fragmentBytes, TICKS, this::onClosed);
    streams.add(stream);
    responses.requestNext();
    tick();
    return stream;
  }

  private void onClosed(WatchStream stream, StreamRpc.Responses responses) {
    streams.remove(stream);
    leaderless.remove(responses);
  }

  /// Starts the timer for progress notifications, unless it is running. One timer serves all
  /// streams.
  private void tick() {
    if (ticking || streams.isEmpty()) {
      return;
    }
    ticking = true;
    served
        .node()
        .after(
            tick,
            () -> {
              ticking = false;
              hub.flush();
              List.copyOf(streams).forEach(WatchStream::tick);
              tick();
            });
  }
}
