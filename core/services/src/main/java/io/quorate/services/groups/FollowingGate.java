package io.quorate.services.groups;

import io.quorate.api.quorate.FollowingFigures;
import io.quorate.node.Node;
import io.quorate.store.KvStore;
import io.quorate.store.cluster.following.Following;
import java.util.Optional;

/// Tells operators how far a group has come in following an etcd.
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
