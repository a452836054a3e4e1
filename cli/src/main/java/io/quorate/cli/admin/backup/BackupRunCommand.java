package io.quorate.cli.admin.backup;

import io.quorate.archive.format.ArchiveException;
import io.quorate.archive.write.Archiver;
import io.quorate.cli.options.BaseCommand;
import io.quorate.cli.options.ClusterOptions;
import io.quorate.cli.output.FileErrors;
import io.quorate.cli.process.Logging;
import io.quorate.cli.process.ShutdownHook;
import io.quorate.server.config.UsageException;
import io.quorate.server.disk.DirectoryLock;
import io.quorate.server.disk.ExclusiveFile;
import io.quorate.server.disk.OwnerOnly;
import io.quorate.server.restore.ClusterSnapshot;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `quorate backup run DIR`.
@Command(
    name = "run",
    description = {
      "Keeps an archive of all groups up to date, until it is stopped. Each second, it writes a"
          + " moment that can be restored.",
      "It creates DIR if necessary, and continues an archive that is there. It needs the role root."
          + " While the cluster or the disk fails, it logs why and keeps trying."
    },
    exitCodeList = {
      "0:stopped by a signal",
      "1:the login has failed, or DIR cannot be read",
      "2:wrong usage, or DIR is in use or belongs to another cluster"
    })
final class BackupRunCommand extends BaseCommand {
  private static final String METRICS = "listen-metrics-url";
  private static final Duration MIN_BASE_INTERVAL = Duration.ofSeconds(1);

  @Mixin ClusterOptions cluster = new ClusterOptions();

  @Parameters(index = "0", paramLabel = "DIR", description = "The directory of the archive.")
  Path directory = Path.of("");

  @Option(
      names = "--retention",
      paramLabel = "DURATION",
      description =
          "How long each moment stays restorable, such as 36h or 30d (default: ${DEFAULT-VALUE}).")
  String retention = "7d";

  @Option(
      names = "--base-interval",
      paramLabel = "DURATION",
      description =
          "The longest time between two snapshots of all groups. A restore replays the log since"
              + " the last one (default: ${DEFAULT-VALUE}).")
  String baseInterval = "24h";

  @Option(
      names = "--" + METRICS,
      paramLabel = "URL",
      description = "Serve /metrics and /readyz there, such as http://0.0.0.0:2382.")
  String metricsUrl = "";

  @Override
  public Integer call() throws Exception {
    var settings =
        new Archiver.Settings(
            TypedTime.duration("retention", retention, Duration.ZERO).toMillis(),
            TypedTime.duration("base-interval", baseInterval, MIN_BASE_INTERVAL).toMillis(),
            Archiver.Limits.DEFAULT);
    var archive = ArchiveDirectory.archiveIn(directory);
    var starting = ShutdownHook.installForStart();
    try (var client = cluster.connectFollowingMembers();
        var _ = lock()) {
      var metrics = metricsUrl.isBlank() ? null : new BackupMetrics(METRICS, metricsUrl);
      Logging.configure("info", "text");
      var loop = new ArchiveLoop();
      var archiver = new Archiver(archive, new ClientSource(client, loop), loop, settings);
      var stopping = ShutdownHook.install(() -> loop.await(archiver::stop));
      starting.remove();
      loop.after(0, archiver::start);
      if (metrics != null) {
        metrics.serve(archiver::status);
      }
      var why = loop.awaitEnd();
      stopping.remove();
      throw why;
    } catch (ArchiveException e) {
      throw new UsageException(String.valueOf(e.getMessage()));
    } finally {
      starting.remove();
    }
  }

  /// Keeps a second command out. The retention deletes files, so the directory must not be anybody
  /// else's.
  private ExclusiveFile lock() throws IOException {
    try {
      if (Files.notExists(directory)) {
        Files.createDirectories(directory, OwnerOnly.DIRECTORY);
        ClusterSnapshot.forceEntry(directory);
      }
      var names = new TreeSet<>(new ArchiveDirectory(directory).list().keySet());
      names.removeAll(Set.of(DirectoryLock.FILE, "lost+found"));
      if (!names.isEmpty() && names.stream().noneMatch(ArchiveDirectory::isArchiveFile)) {
        throw new UsageException(
            "%s holds no archive, but other files such as %s: choose a new or empty directory"
                .formatted(directory, names.first()));
      }
      return ExclusiveFile.take(directory.resolve(DirectoryLock.FILE), directory);
    } catch (FileSystemException e) {
      throw new IOException(
          "cannot use %s: %s".formatted(directory, FileErrors.reason(directory, e)), e);
    }
  }
}
