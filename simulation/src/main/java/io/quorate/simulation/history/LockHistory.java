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

    /// The highest token of the lock that any client had received when the key was put.
    private final long tokenBefore;

    /// 0: unknown.
    private long token;

    /// The last revisions at which the key existed, and at which a guarded operation took effect.
    private long existedAt;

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

    /// The key was created at this revision.
    public void onToken(long revision) {
      token = revision;
      existedAt = revision;
      tokens.merge(lock, revision, Math::max);
    }

    /// The key was the first of its queue.
    public void onFirst(long revision) {
      places.add(new Place(this, revision));
      existedAt = Math.max(existedAt, revision);
    }

    /// A guarded operation took effect.
    public void onGuarded(long revision) {
      guardedAt = Math.max(guardedAt, revision);
    }

    /// The key was missing. Before its creation this means nothing.
    public void onMissing(long revision) {
      if (token > 0 && revision > token) {
        missingAt = Math.min(missingAt, revision);
      }
    }

    /// The client learns that its key is missing although it has not deleted it.
    ///
    /// @param isLeaseTrusted whether the key's lease must still live
    public void onLoss(boolean isLeaseTrusted) {
      isLostEarly = isLeaseTrusted;
    }

    /// The client has ended the attempt.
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

  /// The highest token that was received, by lock.
  private final Map<String, Long> tokens = new TreeMap<>();

  private final List<Place> places = new ArrayList<>();

  /// A client requests a lock.
  ///
  /// @param key a name for its key that no other attempt uses
  public Acquisition begin(String lock, String key) {
    var acquisition = new Acquisition(lock, key);
    acquisitions.put(key, acquisition);
    return acquisition;
  }

  /// A guarded write took effect, as its answer or a later read shows.
  ///
  /// @param key the key of the acquisition that guarded it
  public void onWrite(String key, long revision) {
    var writer = acquisitions.get(key);
    check(writer != null, "L3", "a write guarded by %s was never sent", key);
    if (writer != null) {
      writer.onGuarded(revision);
    }
  }

  /// Verifies everything after a run that ended without faults.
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

  /// The token is higher than all that were known before the client requested the lock (L1).
  private static void checkToken(Acquisition each) {
    check(
        each.token == 0 || each.token > each.tokenBefore,
        "L1",
        "%s was put after token %s was known",
        each,
        each.tokenBefore);
  }

  /// A key that was the first of its queue at some revision proves that all older keys of that lock
  /// were missing then.
  private void applyPlaces(Map<String, List<Acquisition>> locks) {
    for (var place : places) {
      for (var other : locks.getOrDefault(place.of.lock, List.of())) {
        if (other.token < place.of.token) {
          other.onMissing(place.revision);
        }
      }
    }
  }

  /// A lock has one holder at each revision (L2), and a guarded operation takes effect only while
  /// its key exists (L3).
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

  /// A key is deleted only by its client or with its lease (L5).
  private static void checkLoss(Acquisition each) {
    check(!each.isLostEarly, "L5", "%s was deleted while its lease lived", each);
  }
}
