package io.quorate.simulation.history;

import static io.quorate.simulation.checks.ViolationException.check;

import java.util.Map;
import java.util.TreeMap;

/// Records and verifies what the Java client reports about its writes (K4, K6). Each write puts a
/// key of its own, so the key's version shows how often the write took effect.
public final class ClientWrites {
  /// The least and the greatest version that the key of a write may have, given what the client has
  /// reported.
  private record Bounds(int least, int most) {}

  private final Map<String, Bounds> writes = new TreeMap<>();

  /// For a write with an unknown outcome, the revision of a call that its client has made
  /// afterwards.
  private final Map<String, Long> followedAt = new TreeMap<>();

  /// Returns the key for a new write.
  public String begin() {
    var key = "write/" + writes.size();
    writes.put(key, new Bounds(0, 1));
    return key;
  }

  public void onApplied(String key) {
    writes.put(key, new Bounds(1, 1));
  }

  public void onRefused(String key) {
    writes.put(key, new Bounds(0, 0));
  }

  public void onFollowed(String key, long revision) {
    followedAt.put(key, revision);
  }

  /// Checks that a write of unknown outcome did not take effect after a later call of its client
  /// (K6), given the revision at which its key was last written.
  public void verifyRevision(String key, long revision) {
    long last = followedAt.getOrDefault(key, revision);
    check(
        revision <= last,
        "K6",
        "%s failed before its client saw revision %s, but took effect at %s",
        key,
        last,
        revision);
  }

  /// Checks that each write took effect as often as its client reported (K4).
  ///
  /// @param versions the versions of all keys after the last write
  public void verify(Map<String, Long> versions) {
    writes.forEach((key, bounds) -> {
      long version = versions.getOrDefault(key, 0L);
      check(
          bounds.least <= version && version <= bounds.most,
          "K4",
          "%s took effect %s times, but its client reported %s to %s",
          key,
          version,
          bounds.least,
          bounds.most);
    });
  }
}
