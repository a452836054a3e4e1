package io.quorate.cli.output;

import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;

/// Prints messages for people. A message can contain text that a user typed, whose control
/// characters must not reach the terminal.
public final class Messages extends PrintWriter {
  public Messages(OutputStream out) {
    super(out, true, StandardCharsets.UTF_8);
  }

  @Override
  public void println(String message) {
    super.println(Text.lines(message));
  }
}
