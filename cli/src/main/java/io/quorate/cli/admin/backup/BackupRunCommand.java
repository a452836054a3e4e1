package io.quorate.cli.admin.backup;

import static java.util.Objects.requireNonNullElse;

import io.quorate.archive.format.ArchiveException;
import io.quorate.archive.format.ArchiveId;
import io.quorate.archive.format.Archives;
import io.quorate.archive.upload.Bucket;
import io.quorate.archive.write.Archiver;
import io.quorate.archive.write.BackupRun;
import io.quorate.cli.options.AcceptOption;
import io.quorate.cli.options.BaseCommand;
import io.quorate.cli.options.ClusterOptions;
import io.quorate.cli.output.FileErrors;
import io.quorate.cli.process.Logging;
import io.quorate.cli.process.ShutdownHook;
import io.quorate.server.config.UsageException;
import io.quorate.server.disk.ExclusiveFile;
import io.quorate.server.disk.OwnerOnly;
import io.quorate.server.restore.ClusterSnapshot;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The command `quorate backup run DIR`, which keeps an archive of all groups up to date until it
/// is stopped.
@Command(
    name = "run",
    description = {
      "Keeps an archive of all groups up to date, until it is stopped. Each second, it writes a"
          + " moment that can be restored.",
      "It creates DIR if necessary, and continues the cluster's archive if one exists. It leaves"
          + " the archives of other clusters alone. It needs the role root. While the cluster, the"
          + " disk or the upload fails, it logs why and keeps trying."
    },
    exitCodeList = {
      "0:stopped by a signal",
      "1:the login has failed, DIR cannot be read, or another cluster has begun to answer",
      "2:wrong usage, or the archive is in use"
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

  @Option(
      names = "--upload",
      paramLabel = "rclone:REMOTE:BUCKET/PATH",
      description = "Keep an encrypted copy of the archive there. It needs the program rclone.")
  String upload = "";

  @Option(
      names = "--upload-retention",
      paramLabel = "DURATION",
      description = "How long each moment stays restorable from that copy (default: --retention).")
  @Nullable String uploadRetention;

  @Mixin PassphraseOption passphrase = new PassphraseOption();
  @Mixin AcceptOption accepted = new AcceptOption();

  /// The locks that the command holds. They stay referenced until the process ends, because a lock
  /// is released when its file is garbage-collected.
  private final Map<String, ExclusiveFile> locks = new TreeMap<>();

  @Override
  public Integer call() throws Exception {
    var settings =
        new Archiver.Settings(
            TypedTime.duration("retention", retention, Duration.ZERO).toMillis(),
            TypedTime.duration("base-interval", baseInterval, MIN_BASE_INTERVAL).toMillis(),
            upload.isBlank() ? Archiver.Limits.DEFAULT : Archiver.Limits.UPLOADED);
    var keptInBucket =
        TypedTime.duration(
            "upload-retention", requireNonNullElse(uploadRetention, retention), Duration.ZERO);
    var bucket = bucket();
    var starting = ShutdownHook.installForStart();
    try (var client = cluster.connectFollowingMembers()) {
      prepareDirectory();
      var loop = new ArchiveLoop();
      var run =
          new BackupRun(
              new ArchiveDirectory(directory),
              new ZstdCompression(),
              this::lock,
              new ClientSource(client, loop),
              loop,
              settings,
              1 + new SecureRandom().nextInt(ArchiveId.MAX_SUFFIX));
      var uploader =
          bucket == null ? null : new Uploader(bucket, keptInBucket.toMillis(), run::status, loop);
      if (!metricsUrl.isBlank()) {
        new BackupMetrics(loop, run::status, uploader).serve(METRICS, metricsUrl);
      }
      Logging.configure("info", "text");
      if (bucket == null) {
        loop.info("the archive is not uploaded, because --upload names no bucket");
      }
      var stopping = ShutdownHook.install(() -> stop(run, uploader, loop));
      starting.remove();
      loop.after(0, run::start);
      if (uploader != null) {
        uploader.start();
      }
      var why = loop.awaitEnd();
      stopping.remove();
      throw why instanceof UncheckedIOException failure ? failure.getCause() : why;
    } catch (ArchiveException e) {
      throw new UsageException(String.valueOf(e.getMessage()));
    } finally {
      starting.remove();
    }
  }

  private static void stop(BackupRun run, @Nullable Uploader uploader, ArchiveLoop loop)
      throws InterruptedException {
    loop.await(run::stop);
    if (uploader != null) {
      uploader.finish();
    }
  }

  private @Nullable Bucket bucket() throws IOException {
    if (directory.toString().startsWith(Rclone.SCHEME)) {
      throw new UsageException("DIR must be a local directory: name the bucket in --upload");
    } else if (upload.isBlank() && (uploadRetention != null || passphrase.file != null)) {
      throw new UsageException(
          "--upload-retention and --passphrase-file need --upload. The files in DIR are not"
              + " encrypted");
    } else if (!upload.isBlank() && !upload.startsWith(Rclone.SCHEME)) {
      throw UsageException.mustBe("upload", "rclone:REMOTE:BUCKET/PATH", upload);
    }
    return upload.isBlank()
        ? null
        : new UploadBucket(new Rclone(upload, passphrase.value()), directory, accepted.risks);
  }

  private void createDirectory() throws IOException {
    try {
      if (Files.notExists(directory)) {
        Files.createDirectories(directory, OwnerOnly.DIRECTORY);
        ClusterSnapshot.forceEntry(directory);
      }
    } catch (FileSystemException e) {
      throw unusable(e);
    }
  }

  /// Creates the archive's directory if necessary. A directory that has other files but no archive
  /// is refused, because it is probably the wrong one.
  private void prepareDirectory() throws IOException {
    createDirectory();
    var names = new TreeSet<>(new ArchiveDirectory(directory).list().keySet());
    names.removeAll(Set.of(BackupRun.UNPREFIXED_LOCK, "lost+found"));
    names.removeIf(name -> name.matches("[0-9a-f]+" + Pattern.quote(BackupRun.LOCK_SUFFIX)));
    if (!names.isEmpty() && names.stream().noneMatch(Archives::isOwnFile)) {
      throw new UsageException(
          "%s holds no archive, but other files such as %s: choose a new or empty directory"
              .formatted(directory, names.first()));
    }
  }

  private void lock(String name) throws IOException {
    createDirectory();
    var earlier = locks.remove(name);
    if (earlier != null) {
      earlier.close();
    }
    try {
      locks.put(name, ExclusiveFile.take(directory.resolve(name), directory));
    } catch (FileSystemException e) {
      throw unusable(e);
    }
  }

  private IOException unusable(FileSystemException why) {
    return new IOException(
        "cannot use %s: %s".formatted(directory, FileErrors.reason(directory, why)), why);
  }
}
