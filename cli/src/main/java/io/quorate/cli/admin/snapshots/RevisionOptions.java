package io.quorate.cli.admin.snapshots;

import io.quorate.server.config.UsageException;
import picocli.CommandLine.Option;

/// The options that change the revisions of restored data, as the options of etcdutl do.
public final class RevisionOptions {
  @Option(
      names = "--bump-revision",
      paramLabel = "N",
      description =
          "Add this number to the revision, so that earlier clients never see a"
              + " revision twice. Needs --mark-compacted.")
  public long bump;

  @Option(
      names = "--mark-compacted",
      description =
          "Mark the restored history as compacted, which ends old clients' watches. Needs"
              + " --bump-revision.")
  public boolean markCompacted;

  /// @throws UsageException if the options do not fit together
  public void check() {
    if (bump < 0) {
      throw UsageException.mustBe("bump-revision", "a number above 0", String.valueOf(bump));
    } else if ((bump > 0) != markCompacted) {
      throw new UsageException(
          "--mark-compacted and a --bump-revision above 0 need each other: use both or none");
    }
  }
}
