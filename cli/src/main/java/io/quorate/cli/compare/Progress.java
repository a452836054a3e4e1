package io.quorate.cli.compare;

/// Receives the progress of the work. Thread-safe.
public interface Progress {
  /// Reports how far the current task has come.
  ///
  /// @param what the current task
  /// @param done the number of completed parts
  /// @param all the total number of parts
  void at(String what, int done, int all);
}
