package io.quorate.services.etcd;

import io.quorate.node.CallFailure;
import io.quorate.node.Group;
import io.quorate.node.Scheduler;
import io.quorate.services.rpc.IgnoredRequests;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.StreamRpc;
import io.quorate.store.request.Outcome;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Ends the streams of clients that require a leader (`hasleader`) when none has been known for
/// some time. The clients then look for a node that knows a leader (etcd-19, 20).
public final class LeaderlessStreams {
  /// Consecutive checks without a leader, an election timeout apart, after which the streams end.
  private static final int MAX_MISSES = 3;

  private final Scheduler node;
  private final Group<Outcome> group;
  private final Map<StreamRpc.Responses, StreamRpc.Requests> streams = new LinkedHashMap<>();

  /// All open streams, also those that need no leader; null while one is being opened.
  private final Map<StreamRpc.Responses, StreamRpc.@Nullable Requests> all = new LinkedHashMap<>();

  private final List<Consumer<RpcError>> endListeners = new ArrayList<>();
  private @Nullable RpcError end;
  private int misses;
  private boolean looking;

  LeaderlessStreams(Scheduler node, Group<Outcome> group) {
    this.node = node;
    this.group = group;
  }

  private boolean isLed() {
    return group.leadership().leader() != null;
  }

  /// Opens a stream. If its client requires a leader, the stream is watched, or refused if no
  /// leader is known.
  ///
  /// @param opening creates the handler of the stream's requests, which is notified when the stream
  ///   ends
  public StreamRpc.Requests open(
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
  }

  /// Ends all streams, because the replica has left its group. Their clients continue at another
  /// node.
  public void endAll() {
    endAll(RpcError.of(CallFailure.NO_REPLICA));
  }

  /// Adds a listener that ends other calls without a time limit, together with all streams.
  public void whenAllEnd(Consumer<RpcError> listener) {
    endListeners.add(listener);
  }

  /// Ends all streams, because this node no longer serves the group.
  public void endAll(RpcError why) {
    end = why;
    endOpen(why);
  }

  /// The error of [#endAll]; null before.
  public @Nullable RpcError end() {
    return end;
  }

  /// Ends the streams that are open now. The node may serve new ones later.
  public void endOpen(RpcError why) {
    endListeners.forEach(listener -> listener.accept(why));
    var open = new LinkedHashMap<>(all);
    all.clear();
    streams.clear();
    open.forEach((stream, requests) -> {
      stream.fail(why.code(), why.text());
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
            streams.clear();
            all.keySet().removeAll(leaderless.keySet());
            leaderless.forEach((stream, requests) -> {
              fail(stream);
              requests.onCancel();
            });
          }
          check();
        });
  }

  private static void fail(StreamRpc.Responses stream) {
    stream.fail(RpcError.NO_LEADER.code(), RpcError.NO_LEADER.text());
  }
}
