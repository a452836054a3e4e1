package io.quorate.archive.write;

/// Port to the clocks, the timers and the log output of the backup command.
public interface Loop {
  /// The wall clock, in milliseconds since 1970. It may step.
  long now();

  /// A monotonic clock in milliseconds. Any thread may read it.
  long elapsed();

  void after(long millis, Runnable action);

  void info(String line);

  void warn(String line);

  /// Ends the command with an error, because it cannot continue.
  void fail(String why);
}
