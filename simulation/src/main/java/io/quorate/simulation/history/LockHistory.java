package io.quorate.simulation.history;

import static io.quorate.simulation.checks.ViolationException.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Records and verifies what the clients of locks learn (L1 to L3, L5, L8).
///
/// Each acquisition has a key of its own. The key exists from its create revision, which is the
/// fencing token, until its deletion. An answer shows that a key existed at some revision or was
/// missing, and all answers together must give each key one lifetime.
public final class LockHistory {
  private static final long NEVER = Long.MAX_VALUE;

  /// A client's attempt to get a lock.
  public final class Acquisition {
    private final String lock;
    private final String key;

    /// The highest fencing token of this lock that any client had received when this attempt began.
    private final long tokenBefore;

    /// The fencing token of this attempt, or 0 if it is not known.
    private long token;

    /// The last revision at which the key was seen to exist.
    private long existedAt;

    /// The last revision at which an operation guarded by the key took effect.
    private long guardedAt;

    /// The first revision at which the key was missing after its creation.
    private long missingAt = NEVER;

    private boolean isLostEarly;
    private boolean isOver;

    private Acquisition(String lock, String key) {
      this.lock = lock;
      this.key = key;
      this.tokenBefore = tokens.getOrDefault(lock, 0L);
    }

    /// Records that the attempt's key was created at this revision, which is its fencing token.
    public void onToken(long revision) {
      token = revision;
      existedAt = revision;
      tokens.merge(lock, revision, Math::max);
    }

    /// Records that the attempt's key was the first in the lock's queue at this revision.
    public void onFirst(long revision) {
      places.add(new Place(this, revision));
      existedAt = Math.max(existedAt, revision);
    }

    /// Records that an operation guarded by the attempt's key took effect at this revision.
    public void onGuarded(long revision) {
      guardedAt = Math.max(guardedAt, revision);
    }

    /// Records that the attempt's key was missing at this revision. A revision before the key's
    /// creation is ignored.
    public void onMissing(long revision) {
      if (token > 0 && revision > token) {
        missingAt = Math.min(missingAt, revision);
      }
    }

    /// Records that the client was told that it has lost a lock which it has not released.
    ///
    /// @param isLeaseTrusted whether the key's lease must still be alive, so that the loss is too
    ///   early
    public void onLoss(boolean isLeaseTrusted) {
      isLostEarly = isLeaseTrusted;
    }

    /// Records that the client is done with this attempt, whether or not it got the lock.
    public void onEnd() {
      isOver = true;
    }

    @Override
    public String toString() {
      return "key %s with token %s".formatted(key, token == 0 ? "unknown" : token);
    }
  }

  private record Place(Acquisition of, long revision) {}

  private final Map<String, Acquisition> acquisitions = new TreeMap<>();

  /// The highest fencing token that any client has received, by lock.
  private final Map<String, Long> tokens = new TreeMap<>();

  private final List<Place> places = new ArrayList<>();

  /// Records that a client requests a lock.
  ///
  /// @param key a name for the attempt's key that no other attempt uses
  public Acquisition begin(String lock, String key) {
    var acquisition = new Acquisition(lock, key);
    acquisitions.put(key, acquisition);
    return acquisition;
  }

  /// Records that a write guarded by a lock took effect, as its answer or a later read shows.
  ///
  /// @param key the key of the acquisition that guarded it
  public void onWrite(String key, long revision) {
    var writer = acquisitions.get(key);
    check(writer != null, "L3", "a write guarded by %s was never sent", key);
    if (writer != null) {
      writer.onGuarded(revision);
    }
  }

  /// Verifies the whole history of the locks, after a run that ended without faults.
  ///
  /// @param hasSoundClocks whether no clock drifted too much or jumped
  /// @param remaining the keys of all locks at the end
  public void verify(boolean hasSoundClocks, List<String> remaining) {
    var locks = new TreeMap<String, List<Acquisition>>();
    for (var each : acquisitions.values()) {
      locks.computeIfAbsent(each.lock, lock -> new ArrayList<>()).add(each);
    }
    acquisitions.values().forEach(LockHistory::checkToken);
    applyPlaces(locks);
    acquisitions.values().forEach(LockHistory::checkLifetime);
    if (hasSoundClocks) {

      acquisitions.values().forEach(LockHistory::checkLoss);
    }
    for (var each : acquisitions.values()) {
      check(each.isOver, "L8", "the client of %s waits forever", each);
    }
    check(remaining.isEmpty(), "L8", "keys %s block their locks", remaining);
  }

  /// Checks that an acquisition's fencing token is higher than all tokens that were known before
  /// its client requested the lock (L1).
  private static void checkToken(Acquisition each) {
    check(
        each.token == 0 || each.token > each.tokenBefore,
        "L1",
        "%s was put after token %s was known",
        each,
        each.tokenBefore);
  }

  /// Infers when keys were missing. A key that was the first of its queue at some revision proves
  /// that all older keys of that lock were missing then.
  private void applyPlaces(Map<String, List<Acquisition>> locks) {
    for (var place : places) {
      for (var other : locks.getOrDefault(place.of.lock, List.of())) {
        if (other.token < place.of.token) {
          other.onMissing(place.revision);
        }
      }
    }
  }

  /// Checks that a lock has one holder at each revision (L2), and that a guarded operation takes
  /// effect only while its key exists (L3).
  private static void checkLifetime(Acquisition each) {
    check(
        each.guardedAt < each.missingAt,
        "L3",
        "an operation guarded by %s took effect at revision %s, but the key was missing at %s",
        each,
        each.guardedAt,
        each.missingAt);
    check(
        each.existedAt < each.missingAt,
        "L2",
        "%s existed at revision %s, but was missing at %s",
        each,
        each.existedAt,
        each.missingAt);
  }

  /// Checks that a lock's key is deleted only by its client or with its lease (L5).
  private static void checkLoss(Acquisition each) {
    check(!each.isLostEarly, "L5", "%s was deleted while its lease lived", each);
  }
}
