package io.quorate.services.groups;

import io.quorate.api.errors.Failure;
import io.quorate.node.Fitness;
import io.quorate.node.Group;
import io.quorate.node.Scheduler;
import io.quorate.node.requests.CallFailure;
import io.quorate.services.rpc.IgnoredRequests;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.StreamRpc;
import io.quorate.store.etcd.request.Outcome;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The open streams of a group. This class ends them when this replica cannot serve them, so that
/// their clients continue at another node. Streams end when the replica is not [fit][Fitness], but
/// those from [#openLocal] end only if the replica is gone or corrupt, or its disk hangs. The
/// streams of clients that require a leader end earlier (`hasleader`; etcd-19, 20).
public final class LeaderlessStreams {
  /// The number of consecutive checks, an election timeout apart, that must find no leader before
  /// the streams that require a leader are ended.
  private static final int MAX_MISSES = 3;

  private final Scheduler node;
  private final Group<Outcome> group;
  private final Map<StreamRpc.Responses, StreamRpc.Requests> streams = new LinkedHashMap<>();

  /// The request handlers of all open streams, including streams that need no leader. A handler is
  /// null while its stream is being opened.
  private final Map<StreamRpc.Responses, StreamRpc.@Nullable Requests> all = new LinkedHashMap<>();

  /// The open streams that read only this replica's present state, and so work without a quorum.
  private final Set<StreamRpc.Responses> local = new LinkedHashSet<>();

  private final List<Consumer<RpcError>> endListeners = new ArrayList<>();
  private @Nullable RpcError end;
  private int misses;
  private boolean looking;

  public LeaderlessStreams(Scheduler node, Group<Outcome> group) {
    this.node = node;
    this.group = group;
    group.onFitness(() -> node.after(0, this::endIfUnfit));
  }

  private void endIfUnfit() {
    var fitness = group.fitness();
    var refusal = fitness.refusal();
    if (refusal == null || end != null) {
      return;
    }
    var why = RpcError.of(refusal);
    switch (fitness) {
      case GONE -> endAll(why);
      case DISK_HANGS, CORRUPT -> endOpen(why);
      default -> endOpen(why, stream -> !local.contains(stream));
    }
  }

  private boolean isLed() {
    return group.leadership().leader() != null;
  }

  /// Opens a stream that needs this replica to keep up with its group, unless the replica is
  /// unavailable.
  ///
  /// @param opening creates the handler of the stream's requests, which is notified when the stream
  ///   ends
  public StreamRpc.Requests open(
      Rpc.Metadata metadata,
      StreamRpc.Responses stream,
      Supplier<? extends StreamRpc.Requests> opening) {
    var refusal = group.fitness().refusal();
    if (refusal != null) {
      var why = end == null ? RpcError.of(refusal) : end;
      stream.fail(why);
      return IgnoredRequests.INSTANCE;
    }
    return add(metadata, stream, opening);
  }

  /// Opens a stream that reads only the replica's present state, and so works without a quorum.
  public StreamRpc.Requests openLocal(
      Rpc.Metadata metadata,
      StreamRpc.Responses stream,
      Supplier<? extends StreamRpc.Requests> opening) {
    var requests = add(metadata, stream, opening);
    if (all.containsKey(stream)) {
      local.add(stream);
    }
    return requests;
  }

  private StreamRpc.Requests add(
      Rpc.Metadata metadata,
      StreamRpc.Responses stream,
      Supplier<? extends StreamRpc.Requests> opening) {
    if (metadata.requiresLeader() && !isLed()) {
      fail(stream);
      return IgnoredRequests.INSTANCE;
    }
    all.put(stream, null);
    var requests = opening.get();
    all.replace(stream, requests);
    if (metadata.requiresLeader() && all.containsKey(stream)) {
      streams.put(stream, requests);
      check();
    }
    return requests;
  }

  public void remove(StreamRpc.Responses stream) {
    streams.remove(stream);
    all.remove(stream);
    local.remove(stream);
  }

  /// Ends all streams, because the replica has left its group. Their clients continue at another
  /// node.
  public void endAll() {
    endAll(RpcError.of(CallFailure.NO_REPLICA));
  }

  /// Adds a listener that is called whenever all streams are ended. The listener ends other calls
  /// that have no time limit.
  public void whenAllEnd(Consumer<RpcError> listener) {
    endListeners.add(listener);
  }

  /// Ends all streams, because this node no longer serves the group.
  public void endAll(RpcError why) {
    end = why;
    endOpen(why);
  }

  /// The error that was passed to [#endAll]; null until then.
  public @Nullable RpcError end() {
    return end;
  }

  /// Fails the streams that are open now with the given error. Unlike [#endAll], this still lets
  /// the node serve new streams later.
  public void endOpen(RpcError why) {
    endOpen(why, _ -> true);
  }

  private void endOpen(RpcError why, Predicate<StreamRpc.Responses> isMeant) {
    endListeners.forEach(listener -> listener.accept(why));
    var open = new LinkedHashMap<>(all);
    open.keySet().removeIf(isMeant.negate());
    open.keySet().forEach(this::remove);
    open.forEach((stream, requests) -> {
      stream.fail(why);
      if (requests != null) {
        requests.onCancel();
      }
    });
  }

  private void check() {
    if (looking || streams.isEmpty()) {
      return;
    }
    looking = true;
    node.after(
        node.timing().electionNanos(),
        () -> {
          looking = false;
          misses = isLed() ? 0 : misses + 1;
          if (misses >= MAX_MISSES) {
            misses = 0;
            var leaderless = new LinkedHashMap<>(streams);
            leaderless.keySet().forEach(this::remove);
            leaderless.forEach((stream, requests) -> {
              fail(stream);
              requests.onCancel();
            });
          }
          check();
        });
  }

  private static void fail(StreamRpc.Responses stream) {
    stream.fail(Failure.NO_LEADER);
  }
}
