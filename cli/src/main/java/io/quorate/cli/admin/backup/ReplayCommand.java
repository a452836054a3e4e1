package io.quorate.cli.admin.backup;

import io.quorate.archive.format.Archive;
import io.quorate.archive.replay.Progress;
import io.quorate.archive.replay.Replay;
import io.quorate.cli.output.Table;
import io.quorate.services.peers.Step;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// A command that replays an archive.
abstract class ReplayCommand extends ArchiveCommand {
  private static final long PROGRESS_NANOS = Duration.ofSeconds(2).toNanos();

  @Option(
      names = "--work-dir",
      paramLabel = "DIR",
      description =
          "Where the replay keeps a temporary copy of the data (default: beside OUT if there is"
              + " one, else the system's temporary directory).")
  @Nullable Path workDirectory;

  Path usualWorkDirectory() {
    return Path.of(System.getProperty("java.io.tmpdir"));
  }

  Replay.Ports ports(Archive archive) {
    var parent = workDirectory == null ? usualWorkDirectory() : workDirectory;
    return new Replay.Ports(archive, () -> new RocksWorkspace(parent), new ProgressLines());
  }

  /// Prints nothing for a small archive.
  private final class ProgressLines implements Progress {
    private long shown = System.nanoTime();

    @Override
    public void onProgress(Step step, long done, long total) {
      if (System.nanoTime() - shown >= PROGRESS_NANOS) {
        shown = System.nanoTime();
        var what =
            switch (step) {
              case BASE -> "reading the base";
              case LOG -> "replaying the log";
              case SNAPSHOT -> "writing a snapshot";
            };
        output.note(
            "%s: %s of %s".formatted(what, Table.bytes(done), Table.bytes(Math.max(done, total))));
      }
    }

    @Override
    public void warn(String line) {
      ReplayCommand.this.warn(line);
    }
  }
}
