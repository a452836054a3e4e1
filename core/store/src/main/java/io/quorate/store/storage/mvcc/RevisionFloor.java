package io.quorate.store.storage.mvcc;

/// Chooses the revision at which restored data continue, so that no revision is given out twice.
///
/// The *floor* is the time since the start of 2026, in units of 10 µs. It is above all earlier
/// revisions, provided that the clocks are right and that the group has averaged fewer than 100,000
/// revisions per second. See `docs/decisions/0024-a-restore-continues-at-the-clock.md`.
public final class RevisionFloor {
  /// The amount that is added to the highest known revision if the clock gives no usable floor.
  public static final long FALLBACK_BUMP = 1_000_000_000;

  /// The start of 2026 in UTC.
  private static final long EPOCH_MILLIS = 1_767_225_600_000L;

  private static final long TICKS_PER_MILLI = 100;

  /// The floor must stay below this limit, because Lua's JSON library, as used in APISIX, prints
  /// only 14 digits.
  private static final long LIMIT = 100_000_000_000_000L;

  private RevisionFloor() {}

  /// Returns the revision at which a restored group continues: the floor that the clock gives, or
  /// else `highest` plus [#FALLBACK_BUMP].
  ///
  /// @param highest the highest revision that the group is known to have had
  public static long above(long highest, long wallMillis) {
    return isUsable(highest, wallMillis) ? ticksAt(wallMillis) : highest + FALLBACK_BUMP;
  }

  /// Whether the clock gives a usable revision floor, so that [#above] takes its result from the
  /// clock.
  public static boolean isUsable(long highest, long wallMillis) {
    return ticksAt(wallMillis) > highest && ticksAt(wallMillis) < LIMIT;
  }

  /// Returns the warning that explains which revision [#above] chooses when the clock is not
  /// [usable][#isUsable].
  public static String fallbackWarning(long highest) {
    return ("the clock gives no usable revision above %s, so the group continues a billion above"
            + " that. Check the clock. If you restore these data again, give a larger"
            + " --bump-revision, or their fencing tokens repeat")
        .formatted(highest);
  }

  private static long ticksAt(long wallMillis) {
    return (wallMillis - EPOCH_MILLIS) * TICKS_PER_MILLI;
  }
}
