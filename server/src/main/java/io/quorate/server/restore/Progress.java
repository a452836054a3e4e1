package io.quorate.server.restore;

/// Receives the progress of the work on a snapshot file. It is called often.
public interface Progress {
  Progress NONE = (_, _, _) -> {};

  /// The passes over a snapshot file, in the order in which they run.
  enum Step {
    HASHING,
    CHECKING,
    RESTORING
  }

  /// Reports how far a pass over the file has come.
  ///
  /// @param done how much of the step is done, from 0 to `total`
  void onProgress(Step step, long done, long total);
}
