package io.quorate.services.rpc;

import io.quorate.api.connection.Headers;
import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// How recent the state must be that a read sees. `docs/reference/consistency.md` explains the
/// levels.
///
/// @param minRevision the read sees this revision or a later one; 0 for any
/// @param maxStalenessNanos for [Level#BOUNDED]: the read sees every write that was completed at
///   least this long before the read began
public record Consistency(Level level, long minRevision, long maxStalenessNanos) {
  /// The consistency levels, strictest first.
  public enum Level {
    /// The read sees every write that was completed before the read began.
    LINEARIZABLE,
    /// The read sees at least the state at the revision [Consistency#minRevision].
    SEQUENTIAL,
    /// The read sees a state of at most a given age.
    BOUNDED,
    /// The read sees whatever state the node has, however old.
    EVENTUAL
  }

  public static final Consistency LINEARIZABLE = new Consistency(Level.LINEARIZABLE, 0, 0);
  public static final Consistency EVENTUAL = new Consistency(Level.EVENTUAL, 0, 0);

  private static final long MAX_STALENESS_MILLIS = Duration.ofDays(365).toMillis();

  /// Whether any state is recent enough for a read.
  ///
  /// @param chosen the level that the request's metadata choose; null if they choose none
  /// @param serializable the field of etcd's requests, which counts if the metadata choose no level
  public static boolean isEventual(@Nullable Consistency chosen, boolean serializable) {
    return chosen == null ? serializable : chosen.level == Level.EVENTUAL;
  }

  /// Parses the consistency level of a read from the values of the request's metadata. Each
  /// parameter is null if its value is absent.
  ///
  /// @param minRevision a revision
  /// @param maxStaleness whole milliseconds
  /// @return null if the request chooses no level
  /// @throws IllegalArgumentException with a message for the client if a value is not valid
  public static @Nullable Consistency parse(
      @Nullable String level, @Nullable String minRevision, @Nullable String maxStaleness) {
    if (level == null && minRevision == null && maxStaleness == null) {
      return null;
    }
    var chosen = level(level, maxStaleness != null);
    if ((chosen == Level.BOUNDED) != (maxStaleness != null)) {
      throw new IllegalArgumentException(
          "%s belongs to the level bounded: set both or none".formatted(Headers.MAX_STALENESS));
    }
    return new Consistency(
        chosen,
        number(Headers.MIN_REVISION, minRevision, Long.MAX_VALUE),
        1_000_000 * number(Headers.MAX_STALENESS, maxStaleness, MAX_STALENESS_MILLIS));
  }

  private static Level level(@Nullable String name, boolean isBounded) {
    if (name == null) {
      return isBounded ? Level.BOUNDED : Level.SEQUENTIAL;
    }
    try {
      return Level.valueOf(name.strip().toUpperCase(Locale.ROOT));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "%s must be linearizable, sequential, bounded or eventual, not \"%s\""
              .formatted(Headers.CONSISTENCY, name),
          e);
    }
  }

  private static long number(String key, @Nullable String text, long most) {
    if (text == null) {
      return 0;
    }
    try {
      long value = Long.parseLong(text.strip());
      if (value >= 0 && value <= most) {
        return value;
      }
    } catch (NumberFormatException e) {
      // This exception is ignored, because the one thrown below reports the malformed number.
    }
    throw new IllegalArgumentException(
        "%s must be a whole number from 0 to %s, not \"%s\"".formatted(key, most, text));
  }
}
