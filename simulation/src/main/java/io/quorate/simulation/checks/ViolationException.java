package io.quorate.simulation.checks;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Thrown when an invariant is violated. It names the invariant by its id in
/// `docs/internals/testing.md`.
public final class ViolationException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final String invariant;

  public ViolationException(String invariant, String what) {
    super(invariant + ": " + what);
    this.invariant = invariant;
  }

  public String invariant() {
    return invariant;
  }

  /// Returns a copy of this violation whose message also says where it happened.
  public ViolationException within(String place) {
    var what = String.valueOf(getMessage()).substring(invariant.length() + 2);
    var located = new ViolationException(invariant, "in %s, %s".formatted(place, what));
    located.setStackTrace(getStackTrace());
    return located;
  }

  public static void check(
      boolean holds, String invariant, String what, @Nullable Object... details) {
    if (!holds) {
      throw new ViolationException(invariant, String.format(Locale.ROOT, what, details));
    }
  }
}
