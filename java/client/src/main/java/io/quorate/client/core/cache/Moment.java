package io.quorate.client.core.cache;

import io.quorate.client.core.History;
import org.jspecify.annotations.Nullable;

/// A revision that a client has seen. All evictions up to it were complete at that time.
///
/// @param history null if the moment is not known
public record Moment(@Nullable History history, long revision) {
  public static final Moment UNKNOWN = new Moment(null, 0);

  boolean isIn(History other) {
    return other.equals(history);
  }
}
