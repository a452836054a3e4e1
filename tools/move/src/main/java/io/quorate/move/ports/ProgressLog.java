package io.quorate.move.ports;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Function;

/// Tells the operator what happens.
public final class ProgressLog {
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  private final Clock clock;
  private final Consumer<String> lines;
  private final Function<ByteString, String> display;
  private long shown;
  private String last = "";

  /// @param display turns a key or a name into text that is safe for a terminal
  public ProgressLog(Clock clock, Consumer<String> lines, Function<ByteString, String> display) {
    this.clock = clock;
    this.lines = lines;
    this.display = display;
    this.shown = clock.nanos();
  }

  /// Leaves out a repetition of the last line.
  public void say(String line) {
    if (!line.equals(last)) {
      lines.accept(line);
    }
    last = line;
    shown = clock.nanos();
  }

  /// Prints nothing for quick work.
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
