package io.quorate.cli.admin.backup;

import io.quorate.archive.format.Archive;
import io.quorate.archive.format.ArchiveException;
import io.quorate.archive.format.Catalog;
import io.quorate.cli.options.BaseCommand;
import io.quorate.cli.output.Output;
import io.quorate.journal.DiskException;
import io.quorate.server.config.UsageException;
import io.quorate.store.storage.engine.EngineException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.ZoneId;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// A command that reads an archive, and needs no cluster.
abstract class ArchiveCommand extends BaseCommand {
  @Mixin Output output = new Output();

  @Parameters(
      index = "0",
      paramLabel = "DIR",
      description = "The directory of quorate backup run, or a copy of it.")
  Path directory = Path.of("");

  /// @return the exit code
  abstract int run(Archive archive, Catalog catalog) throws IOException;

  @Override
  public final Integer call() throws IOException {
    var archive = ArchiveDirectory.archiveIn(directory);
    if (!Files.isDirectory(directory)
        || archive.files().list().keySet().stream().noneMatch(ArchiveDirectory::isArchiveFile)) {
      throw new UsageException(
          "%s holds no archive: name the directory of quorate backup run".formatted(directory));
    }
    try {
      return run(archive, Catalog.read(archive));
    } catch (ArchiveException e) {
      throw new IOException(e.getMessage(), e);
    } catch (EngineException | DiskException e) {
      throw new IOException(
          "the replay has failed: %s. See --work-dir".formatted(e.getMessage()), e);
    }
  }

  long moment(String flag, String text) {
    return TypedTime.moment(flag, text, Clock.system(ZoneId.systemDefault()), output::note);
  }

  void warn(String line) {
    output.note("Warning: " + line + ".");
  }
}
