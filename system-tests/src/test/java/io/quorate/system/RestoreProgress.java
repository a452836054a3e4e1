package io.quorate.system;

/// The lines, such as `checking: 40 %`, that the commands for snapshots print to standard error
/// every two seconds. On a busy host, they do so even for a small file.
public final class RestoreProgress {
  private RestoreProgress() {}

  /// The standard error of a command without those lines.
  public static String removeFrom(String err) {
    return err.replaceAll("(?m)^(hashing|checking|restoring): [0-9]+ %$\\n?", "");
  }
}
