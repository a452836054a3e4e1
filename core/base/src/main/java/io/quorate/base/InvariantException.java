package io.quorate.base;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Thrown when an invariant of the protocol is violated. The node must stop immediately and send no
/// further message, because acknowledged data could be lost otherwise.
public final class InvariantException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public InvariantException(String message) {
    super(message);
  }

  /// Throws an [InvariantException] unless `holds` is true. The `message` is a format string, and
  /// `details` are its arguments.
  public static void require(boolean holds, String message, @Nullable Object... details) {
    if (!holds) {
      throw new InvariantException(String.format(Locale.ROOT, message, details));
    }
  }
}
