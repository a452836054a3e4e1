package io.quorate.services.directory;

import io.quorate.consensus.Era;
import io.quorate.consensus.ReplicaId;
import io.quorate.node.Node;
import io.quorate.services.groups.ServedGroup;

/// Suggests the delay for the local reads of a group, from the round trips between its replicas.

public final class SuggestedDelay {
  /// No delay is suggested below this round-trip time. A barrier costs little then, and the
  /// measured time may consist only of the host's pauses.
  private static final long NOTABLE_NANOS = 5_000_000;

  private static final int STEP_MILLIS = 10;

  private SuggestedDelay() {}

  /// Returns the suggested delay for local reads in milliseconds, computed for the replicas that
  /// are up; 0 for no suggestion.
  static int millisFor(ServedGroup served) {
    var leader = served.group().leadership().leader();
    var distances = served.node().distances();
    if (served.number() == Node.DEFAULT_GROUP || leader == null || !distances.hasFar()) {
      return 0;
    }
    var era = served.group().replica().era();
    long slowest =
        era.members().stream()
            .mapToLong(ReplicaId::node)
            .filter(served.node()::isReachable)
            .map(node ->
                Math.max(distances.between(node, leader.node()), distances.toQuorum(node, era)))
            .max()
            .orElse(0);
    return slowest < NOTABLE_NANOS ? 0 : millisFor(slowest);
  }

  /// Returns the suggested delay in milliseconds: one and a half times the duration of the slowest
  /// read barrier, as a round number.
  public static int millisFor(long barrierNanos) {
    long rounded = Math.round(1.5 * barrierNanos / 1e6 / STEP_MILLIS) * STEP_MILLIS;
    return Math.clamp(rounded, STEP_MILLIS, Era.Options.MAX_LOCAL_READS_MILLIS);
  }
}
