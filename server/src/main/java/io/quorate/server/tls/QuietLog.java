package io.quorate.server.tls;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.slf4j.Logger;

/// Logs a warning at most once a minute, because refused clients and nodes keep trying. It also
/// limits the number of different warnings, so that strangers cannot fill the disk.
public final class QuietLog {

  private static final long PERIOD_NANOS = Duration.ofMinutes(1).toNanos();
  private static final int MOST_LINES = 100;

  private final Logger log;
  private final Set<String> lines = new HashSet<>();
  private long start = System.nanoTime();

  public QuietLog(Logger log) {
    this.log = log;
  }

  public synchronized void warn(String line) {
    if (System.nanoTime() - start > PERIOD_NANOS) {
      start = System.nanoTime();
      lines.clear();
    }
    if (lines.size() < MOST_LINES && lines.add(line)) {
      log.warn(
          "{}{}",
          line,
          lines.size() == MOST_LINES ? "; further refusals in this minute are not logged" : "");
    }
  }
}
