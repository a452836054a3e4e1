package io.quorate.server.http;

import java.util.Map;
import java.util.TreeMap;

/// Counts the answers to probes. Used only on the loop.
public final class HealthCounts {
  /// Receives the counts of each health check.
  public interface Visitor {
    /// Receives how often one check has succeeded and failed.
    ///
    /// @param page `livez` or `readyz`
    /// @param good whether the last check succeeded
    void visit(String page, String name, long successes, long errors, boolean good);
  }

  private static final class Count {
    long successes;
    long errors;
    boolean good;
  }

  private final Map<String, Map<String, Count>> checks = new TreeMap<>();
  private long healthy;
  private long unhealthy;

  void health(boolean good) {
    if (good) {
      healthy++;
    } else {
      unhealthy++;
    }
  }

  /// Registers a health check, so that it is listed even before its first result.
  void known(String page, String name) {
    checks.computeIfAbsent(page, first -> new TreeMap<>()).put(name, new Count());
  }

  void check(String page, String name, boolean good) {
    var count =
        checks.computeIfAbsent(page, _ -> new TreeMap<>()).computeIfAbsent(name, _ -> new Count());
    count.good = good;
    if (good) {
      count.successes++;
    } else {
      count.errors++;
    }
  }

  /// The number of successful answers of `/health`.
  public long healthy() {
    return healthy;
  }

  public long unhealthy() {
    return unhealthy;
  }

  public void forEachCheck(Visitor visitor) {
    checks.forEach((page, counts) ->
        counts.forEach(
            (name, count) -> visitor.visit(page, name, count.successes, count.errors, count.good)));
  }
}
