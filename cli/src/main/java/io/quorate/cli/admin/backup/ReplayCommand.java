package io.quorate.cli.admin.backup;

import io.quorate.archive.replay.ArchiveReplay;
import io.quorate.archive.replay.Progress;
import io.quorate.services.peers.Step;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The base class of the commands that replay an archive. It has their option `--work-dir`, and
/// prints their warnings.
abstract class ReplayCommand extends ArchiveCommand {
  @Option(
      names = "--work-dir",
      paramLabel = "DIR",
      description =
          "Where the replay keeps a temporary copy of the data (default: beside OUT if there is"
              + " one, else the system's temporary directory).")
  @Nullable Path givenWorkDirectory;

  private final Set<String> warnings = new HashSet<>();
  private boolean hasSkippedDamage;

  Path usualWorkDirectory() {
    return super.workDirectory();
  }

  @Override
  final Path workDirectory() {
    return givenWorkDirectory == null ? usualWorkDirectory() : givenWorkDirectory;
  }

  ArchiveReplay.Ports ports() {
    return new ArchiveReplay.Ports(() -> new RocksWorkspace(workDirectory()), new ProgressLines());
  }

  boolean hasSkippedDamage() {
    return hasSkippedDamage;
  }

  /// Prints each warning once, because the catalog and a replay may find the same damage.
  @Override
  final void warn(String line) {
    if (warnings.add(line)) {
      super.warn(line);
    }
  }

  private final class ProgressLines implements Progress {
    @Override
    public void onProgress(Step step, long done, long total) {
      var what =
          switch (step) {
            case BASE -> "reading the base";
            case LOG -> "replaying the log";
            case SNAPSHOT -> "writing a snapshot";
          };
      showProgress(what, done, total);
    }

    @Override
    public void warn(String line) {
      ReplayCommand.this.warn(line);
    }

    @Override
    public void onDamage(String line) {
      hasSkippedDamage = true;
      warn(line);
    }
  }
}
