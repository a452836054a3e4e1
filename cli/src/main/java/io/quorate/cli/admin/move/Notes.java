package io.quorate.cli.admin.move;

import java.time.Duration;
import java.util.function.Consumer;

/// Tells the operator what happens, on stderr.
final class Notes {
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  private final Consumer<String> lines;
  private long shown = System.nanoTime();
  private String last = "";

  Notes(Consumer<String> lines) {
    this.lines = lines;
  }

  /// Leaves out a repetition of the last line.
  void say(String line) {
    if (!line.equals(last)) {
      lines.accept(line);
    }
    last = line;
    shown = System.nanoTime();
  }

  /// Prints nothing for quick work.
  void progress(String work, long done, long total) {
    if (System.nanoTime() - shown >= INTERVAL.toNanos()) {
      say("%s: %s %%".formatted(work, Math.min(100, 100 * done / Math.max(1, total))));
    }
  }
}
