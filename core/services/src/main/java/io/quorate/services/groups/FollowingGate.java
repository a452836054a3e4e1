package io.quorate.services.groups;

import io.quorate.api.errors.Failure;
import io.quorate.api.quorate.FollowingFigures;
import io.quorate.node.Node;
import io.quorate.services.rpc.RpcError;
import io.quorate.store.KvStore;
import io.quorate.store.cluster.following.Following;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Keeps clients away from a group while it follows an etcd, and tells operators how far the
/// copying has come.
public final class FollowingGate {
  private static final long NANOS_PER_MILLI = 1_000_000;

  private final Node<?> node;
  private final KvStore store;
  private long reports;
  private long reportedAt;

  FollowingGate(Node<?> node, KvStore store) {
    this.node = node;
    this.store = store;
    this.reportedAt = node.now();
  }

  /// The error for clients while the group is closed to them; otherwise null. It must not be "no
  /// leader", because that ends the watches of etcd's clients for good.
  @Nullable RpcError refusal() {
    return store.following().phase().isClosed() ? RpcError.of(Failure.FOLLOWING) : null;
  }

  void onProgress() {
    long applied = store.following().reports();
    if (applied != reports) {
      reports = applied;
      reportedAt = node.now();
    }
  }

  /// The progress of following; empty if the group has never followed an etcd.
  public Optional<FollowingFigures> figures() {
    var state = store.following();
    if (state.phase() == Following.Phase.NONE) {
      return Optional.empty();
    }
    return Optional.of(
        FollowingFigures.newBuilder()
            .setPhase(state.phase().label())
            .addAllEndpoints(state.source().endpoints())
            .setRevisionsBehind(
                Math.max(0, state.sourceRevision() - state.position().completeRevision()))
            .setMillisSinceReport((node.now() - reportedAt) / NANOS_PER_MILLI)
            .build());
  }
}
