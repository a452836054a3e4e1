package io.quorate.cli.output;

import java.io.PrintWriter;
import java.util.List;

/// A block of lines on a terminal, which each update overwrites in place.
public final class Screen {
  private static final String CLEAR_LINE = "\u001b[2K";
  private static final String CLEAR_BELOW = "\u001b[J";

  /// The escape sequence that turns line wrapping off, because a wrapped line would move the
  /// following ones. A narrow terminal then shows only the beginning of a line.
  private static final String WRAP_OFF = "\u001b[?7l";

  private static final String WRAP_ON = "\u001b[?7h";

  private final PrintWriter out;
  private int shown;

  public Screen(PrintWriter out) {
    this.out = out;
  }

  public void show(List<String> lines) {
    if (shown > 0) {
      out.printf("\u001b[%sA", shown);
    }
    out.print(WRAP_OFF);
    lines.forEach(line -> out.println(CLEAR_LINE + line));
    out.print(CLEAR_BELOW + WRAP_ON);
    out.flush();
    shown = lines.size();
  }
}
