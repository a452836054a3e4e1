package io.quorate.cli.admin.move.adapters;

import io.quorate.move.ports.MoveException;
import io.quorate.move.ports.StopCommand;
import java.io.IOException;
import java.util.OptionalInt;

/// Runs the stop command in a shell. Its output goes to stderr, because stdout is for the result.
public record ShellCommand(String text) implements StopCommand {
  @Override
  public Run start() {
    Process process;
    try {
      process = new ProcessBuilder("sh", "-c", "exec >&2\n" + text).inheritIO().start();
    } catch (IOException e) {
      throw new MoveException("cannot run the stop command: " + e.getMessage());
    }
    return time -> {
      try {
        return process.waitFor(time) ? OptionalInt.of(process.exitValue()) : OptionalInt.empty();
      } catch (InterruptedException e) {
        throw SystemClock.interrupted();
      }
    };
  }
}
