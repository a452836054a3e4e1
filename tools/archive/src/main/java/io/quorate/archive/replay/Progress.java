package io.quorate.archive.replay;

/// Hears how far a replay is.
public interface Progress {
  /// The parts of the work, in their order.
  enum Step {
    BASE,
    LOG,
    SNAPSHOT
  }

  /// It is called often.
  ///
  /// @param done how many bytes of the step are done
  void onProgress(Step step, long done, long total);

  /// Something that the operator should know, although the work continues.
  void warn(String line);

  /// The work continues without a damaged or missing file, so the command must not report success.
  void onDamage(String line);
}
