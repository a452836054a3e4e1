package io.quorate.cli.admin.snapshots;

import io.quorate.server.config.UsageException;
import io.quorate.store.storage.mvcc.RevisionFloor;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that change the revisions of restored data, as the options of etcdutl do.
public final class RevisionOptions {
  @Option(
      names = "--bump-revision",
      paramLabel = "N",
      description =
          "Add this number to the revision, together with --mark-compacted. 0 keeps the revisions,"
              + " as for a migration: fencing tokens repeat unless FILE has the last write. By"
              + " default, a restore continues at a revision from the nodes' clock.")
  @Nullable Long bump;

  @Option(
      names = "--mark-compacted",
      description = "Mark the restored history as compacted. Needs a --bump-revision above 0.")
  boolean markCompacted;

  /// Checks the values of `--bump-revision` and `--mark-compacted`.
  ///
  /// @throws UsageException if the options do not fit together
  public void check() {
    long number = bump == null ? 0 : bump;
    if (number < 0) {
      throw UsageException.mustBe("bump-revision", "0 or more", String.valueOf(bump));
    } else if (number > RevisionFloor.MAX_BUMP) {
      throw new UsageException(
          "--bump-revision %s is too large: use at most %s"
              .formatted(number, RevisionFloor.MAX_BUMP));
    } else if ((number > 0) != markCompacted) {
      throw new UsageException(
          "--mark-compacted and a --bump-revision above 0 need each other: use both or none");
    }
  }

  /// The number to add to the revision; empty to continue at the revision floor, which is derived
  /// from the clock.
  public OptionalLong bump() {
    return bump == null ? OptionalLong.empty() : OptionalLong.of(bump);
  }
}
