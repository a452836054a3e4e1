package io.quorate.simulation.history;

import static io.quorate.simulation.checks.ViolationException.check;

import java.util.Map;
import java.util.TreeMap;

/// What the Java client reports about its writes (K4). Each write puts a key of its own, so the
/// key's version shows how often it took effect.
public final class ClientWrites {
  /// The least and the greatest possible version.
  private record Bounds(int least, int most) {}

  private final Map<String, Bounds> writes = new TreeMap<>();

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
