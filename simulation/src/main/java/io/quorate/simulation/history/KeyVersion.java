package io.quorate.simulation.history;

import io.quorate.simulation.history.KvHistory.Call;
import org.jspecify.annotations.Nullable;

/// The value of a key from a revision on, or null if it was deleted.
final class KeyVersion {
  final long revision;
  final @Nullable String value;

  /// The last revision at which the value was read.
  long presentAt;

  /// The first revision at which the key was missing without a known deletion.
  long absentAt = KvHistory.NEVER;

  @Nullable Call absence;

  KeyVersion(long revision, @Nullable String value) {
    this.revision = revision;
    this.value = value;
    this.presentAt = revision;
  }
}
