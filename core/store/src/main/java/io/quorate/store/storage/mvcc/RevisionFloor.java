package io.quorate.store.storage.mvcc;

import java.util.Optional;

/// Chooses the revision at which restored data continue, so that no revision is given out twice.
///
/// The *floor* is the time since the start of 2026, in ticks of 10 µs. It is above all earlier
/// revisions, provided that the clocks are right and that the group has averaged fewer than 100,000
/// revisions per second. A group whose revisions are ahead of the clock gets the time plus a
/// *lead*. There are only few possible leads, so that all backups of a group get the same one. See
/// `docs/decisions/0024-a-restore-continues-at-the-clock.md`.
public final class RevisionFloor {
  /// The largest value of `--bump-revision`.
  public static final long MAX_BUMP = 1_000_000_000_000_000L;

  /// The start of 2026 in UTC.
  private static final long EPOCH_MILLIS = 1_767_225_600_000L;

  private static final long TICKS_PER_MILLI = 100;

  /// A clock that shows this many ticks counts as wrong, because Lua's JSON library, as used in
  /// APISIX, prints only 14 digits.
  private static final long LIMIT = 100_000_000_000_000L;

  /// The lead for a group that is only a little ahead, as when clocks differ: 2.8 hours.
  private static final long SHORT_LEAD = 1_000_000_000;

  /// The unit of the lead for a group that is further ahead: 16 years.
  private static final long LONG_LEAD = LIMIT / 2;

  private RevisionFloor() {}

  /// Returns the revision at which a restored group continues.
  ///
  /// @param highest the highest revision that the group is known to have had
  /// @param wallMillis the time at a node
  public static long above(long highest, long wallMillis) {
    if (!isPlausible(wallMillis)) {
      return highest + SHORT_LEAD;
    }
    long ticks = ticksAt(wallMillis);
    if (highest < ticks) {
      return ticks;
    }
    long beyondUnits = (highest - ticks) % LONG_LEAD;
    return highest - beyondUnits + (beyondUnits < SHORT_LEAD ? SHORT_LEAD : LONG_LEAD);
  }

  /// Returns a warning for the operator, unless [#above] returns the plain time.
  public static Optional<String> warning(long highest, long wallMillis) {
    if (!isPlausible(wallMillis)) {
      return Optional.of(
          ("the node's clock is wrong, so the group continues a billion above revision %s. Set the"
                  + " clock before you restore these data again, or their fencing tokens repeat")
              .formatted(highest));
    }
    return highest < ticksAt(wallMillis)
        ? Optional.empty()
        : Optional.of(
            ("revision %s is ahead of the node's clock, so the group stays ahead of it. Unless an"
                    + " import or --bump-revision explains that, check the clock")
                .formatted(highest));
  }

  /// The highest revision that a tenant may give its group. It leaves room for the short lead, and
  /// for the bump of a billion that etcd's manual recommends.
  public static long limitOfTenants(long wallMillis) {
    return SHORT_LEAD + (isPlausible(wallMillis) ? ticksAt(wallMillis) : 0);
  }

  private static boolean isPlausible(long wallMillis) {
    return ticksAt(wallMillis) > 0 && ticksAt(wallMillis) < LIMIT;
  }

  private static long ticksAt(long wallMillis) {
    return (wallMillis - EPOCH_MILLIS) * TICKS_PER_MILLI;
  }
}
