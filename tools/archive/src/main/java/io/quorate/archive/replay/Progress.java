package io.quorate.archive.replay;

/// Receives the progress and the warnings of a replay.
public interface Progress {
  /// The steps whose progress is reported, in their order: loading the base backup, replaying the
  /// log, and writing the snapshot.
  enum Step {
    BASE,
    LOG,
    SNAPSHOT
  }

  /// Reports the progress within a step. It is called often.
  ///
  /// @param done how many bytes of the step are done
  void onProgress(Step step, long done, long total);

  /// Reports something that the operator should know, although the work continues.
  void warn(String line);

  /// Reports a damaged or missing file. The work continues without it, so the command must not
  /// report success.
  void onDamage(String line);
}
