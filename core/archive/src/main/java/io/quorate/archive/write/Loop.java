package io.quorate.archive.write;

/// Port to the time, and to the log of the command.
public interface Loop {
  /// Milliseconds since 1970. Any thread may ask.
  long now();

  void after(long millis, Runnable action);

  void info(String line);

  void warn(String line);

  /// The command cannot continue.
  void fail(String why);
}
