package io.quorate.cli.admin.backup;

import io.quorate.archive.format.Archive;
import io.quorate.archive.format.ArchiveException;
import io.quorate.archive.format.Archives;
import io.quorate.cli.options.BaseCommand;
import io.quorate.cli.output.Output;
import io.quorate.cli.output.Table;
import io.quorate.journal.DiskException;
import io.quorate.server.config.FilePath;
import io.quorate.server.config.UsageException;
import io.quorate.store.storage.engine.EngineException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.ZoneId;
import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// A command that reads an archive, and needs no cluster.
abstract class ArchiveCommand extends BaseCommand {

  @Mixin Output output = new Output();
  @Mixin ArchiveChoice choice = new ArchiveChoice();
  @Mixin PassphraseOption passphrase = new PassphraseOption();

  @Parameters(
      index = "0",
      paramLabel = "DIR",
      description =
          "The directory of quorate backup run, a copy of it, or its upload as"
              + " rclone:REMOTE:BUCKET/PATH.")
  String location = "";

  /// Runs the command on the archives that were found.
  ///
  /// @param archives the archives in the directory or bucket; never empty
  /// @return the exit code
  abstract int run(List<Archive> archives) throws IOException;

  /// The parent of temporary directories.
  Path workDirectory() {
    return Path.of(System.getProperty("java.io.tmpdir"));
  }

  boolean isInBucket() {
    return location.startsWith(Rclone.SCHEME);
  }

  @Override
  public Integer call() throws IOException {
    try {
      if (!isInBucket()) {
        return run(ArchiveDirectory.archivesIn(FilePath.parse(location)));
      }
      try (var files =
          new BucketReader(new Rclone(location, passphrase.value()), workDirectory())) {
        var archives = Archives.in(files, new ZstdCompression());
        if (archives.isEmpty()) {
          throw new UsageException(
              "%s holds no archive that this passphrase decrypts: check the path and the passphrase"
                  .formatted(location));
        }
        return run(archives);
      }
    } catch (ArchiveException e) {
      throw explained(e);
    } catch (EngineException | DiskException e) {
      throw new IOException(
          "the replay has failed: %s. See --work-dir".formatted(e.getMessage()), e);
    }
  }

  /// Converts a failure of an archive to the exception that the command reports.
  ///
  /// @throws UsageException if the operator has to choose among several alternatives
  static IOException explained(ArchiveException failure) {
    if (failure.needsChoice()) {
      throw new UsageException(String.valueOf(failure.getMessage()));
    }
    return new IOException(failure.getMessage(), failure);
  }

  long moment(String flag, String text) {
    return TypedTime.moment(flag, text, Clock.system(ZoneId.systemDefault()), output::note);
  }

  void warn(String line) {
    output.note("Warning: " + line + ".");
  }

  void showProgress(String what, long done, long total) {
    output.progress(() ->
        "%s: %s of %s".formatted(what, Table.bytes(done), Table.bytes(Math.max(done, total))));
  }
}
