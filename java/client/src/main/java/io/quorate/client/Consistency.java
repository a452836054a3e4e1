package io.quorate.client;

import io.quorate.client.core.ReadLevel;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// How recent the state must be that a read sees. A weaker level is faster, and available on nodes
/// that are cut off from the leader.
///
/// Only Quorate's nodes know the levels between [#linearizable()] and [#eventual()]. An etcd server
/// answers those as linearizable reads.
public final class Consistency {
  private static final Consistency LINEARIZABLE = new Consistency(ReadLevel.LINEARIZABLE);
  private static final Consistency SEQUENTIAL = new Consistency(ReadLevel.SEQUENTIAL);
  private static final Consistency EVENTUAL = new Consistency(ReadLevel.EVENTUAL);

  private final ReadLevel level;

  private Consistency(ReadLevel level) {
    this.level = level;
  }

  ReadLevel level() {
    return level;
  }

  /// Returns the level at which a read sees every write that was completed before the read began.
  /// This is the default.
  public static Consistency linearizable() {
    return LINEARIZABLE;
  }

  /// Returns the level at which a read sees everything that this client has already seen: its
  /// writes, reads and events.
  public static Consistency sequential() {
    return SEQUENTIAL;
  }

  /// Returns the level at which a read sees every write that was completed at least `limit` before
  /// the read began.
  ///
  /// @param limit in whole milliseconds; a fraction is dropped
  public static Consistency maxStaleness(Duration limit) {
    if (limit.isNegative()) {
      throw new IllegalArgumentException("the maximum staleness must not be negative: " + limit);
    }
    return new Consistency(new ReadLevel("bounded", 0, TimeUnit.MILLISECONDS.convert(limit)));
  }

  /// Returns the level at which a read sees the state of the node that answers, however old that
  /// state is.
  public static Consistency eventual() {
    return EVENTUAL;
  }

  /// Returns this level with an added guarantee: a read sees at least the given revision, such as
  /// the revision of another client's write.
  public Consistency atLeast(long revision) {
    if (revision < 0) {
      throw new IllegalArgumentException("the revision must not be negative: " + revision);
    }
    return new Consistency(level.atLeast(revision));
  }

  @Override
  public String toString() {
    return level.name()
        + (level.maxStalenessMillis() < 0
            ? ""
            : " " + Duration.ofMillis(level.maxStalenessMillis()))
        + (level.minRevision() == 0 ? "" : " from revision " + level.minRevision());
  }
}
