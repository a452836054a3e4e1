package io.quorate.services.groups;

import io.quorate.store.etcd.hash.Piece;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// How far the corruption check of a group has got, as this replica has seen it since the start of
/// its node. A new leader continues from here, because a check may take longer than a leadership.
public final class CheckProgress {
  private @Nullable Piece next;
  private OptionalLong endedAt = OptionalLong.empty();

  /// Records that this replica has hashed one more piece (a bounded part of the store) for the
  /// corruption check.
  public void onRead(Piece.Hash hash, long now) {
    next = hash.next();
    endedAt = next == null ? OptionalLong.of(now) : endedAt;
  }

  /// Records that the check has found a difference between the replicas. The next check begins at
  /// the start, so that it finds the same difference again if the alarm was only disarmed.
  public void onDifference() {
    next = null;
  }

  /// Returns the part of the store that the corruption check hashes next; null unless a check is
  /// under way.
  public @Nullable Piece next() {
    return next;
  }

  /// The time at which the last corruption check ended, by the node's clock.
  public OptionalLong endedAt() {
    return endedAt;
  }
}
