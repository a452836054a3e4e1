package io.quorate.move.ports;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Function;

/// The log that tells the operator what a move is doing.
public final class ProgressLog {
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  private final Clock clock;
  private final Consumer<String> lines;
  private final Function<ByteString, String> display;
  private long shown;
  private String last = "";

  /// Creates a log that passes its output to `lines`.
  ///
  /// @param display turns a key or a name into text that is safe for a terminal
  public ProgressLog(Clock clock, Consumer<String> lines, Function<ByteString, String> display) {
    this.clock = clock;
    this.lines = lines;
    this.display = display;
    this.shown = clock.nanos();
  }

  /// Prints a line, unless it is the same as the previous line.
  public void say(String line) {
    if (!line.equals(last)) {
      lines.accept(line);
    }
    last = line;
    shown = clock.nanos();
  }

  /// Reports how far a long task has come. Tasks that finish quickly print nothing.
  public void progress(String work, long done, long total) {
    if (clock.hasPassed(INTERVAL, shown)) {
      say("%s: %s %%".formatted(work, Math.min(100, 100 * done / Math.max(1, total))));
    }
  }

  public String display(ByteString key) {
    return display.apply(key);
  }

  public String display(String name) {
    return display(ByteString.copyFromUtf8(name));
  }

  /// A number with a noun, such as "2 keys".
  public static String counted(long count, String noun) {
    return count + " " + noun + (count == 1 ? "" : "s");
  }
}
