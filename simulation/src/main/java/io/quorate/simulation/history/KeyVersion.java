package io.quorate.simulation.history;

import io.quorate.simulation.history.KvHistory.Call;
import org.jspecify.annotations.Nullable;

/// One version of a key: the value that the key has from a revision on, which is null if the key
/// was deleted.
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
