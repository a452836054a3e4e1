package io.quorate.cli.admin.backup;

import io.quorate.archive.format.Archive;
import io.quorate.archive.format.ArchiveException;
import io.quorate.archive.format.Catalog;
import io.quorate.archive.format.FileKind;
import io.quorate.archive.replay.Moments;
import io.quorate.cli.options.BaseCommand;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Output;
import io.quorate.cli.output.Text;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The command `quorate backup base DIR`, which asks a running backup for a new base backup and
/// waits until it is complete.
@Command(
    name = "base",
    description = {
      "Asks the running quorate backup run for a new base, and waits until it is complete.",
      "It leaves the request as a file in DIR, so it needs no login."
    },
    exitCodeList = {
      "0:the base is complete",
      "1:no quorate backup run has taken the request, or the base is not complete in time",
      "2:wrong usage"
    })
final class BackupBaseCommand extends BaseCommand {
  /// How long to wait until `quorate backup run` accepts the request for a base. That command looks
  /// for a request every second.
  private static final Duration ACCEPTANCE = Duration.ofSeconds(10);

  private static final Duration POLL = Duration.ofMillis(500);

  @Mixin Output output = new Output();
  @Mixin ArchiveChoice choice = new ArchiveChoice();

  @Parameters(index = "0", paramLabel = "DIR", description = "The directory of quorate backup run.")
  Path directory = Path.of("");

  @Option(
      names = "--wait",
      paramLabel = "DURATION",
      description = "How long to wait for the base (default: ${DEFAULT-VALUE}).")
  String wait = "1h";

  private interface Condition {
    boolean holds() throws IOException;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    var limit = TypedTime.duration("wait", wait, Duration.ofSeconds(1));
    try {
      request(choice.current(ArchiveDirectory.archivesIn(directory)), limit);
      return 0;
    } catch (ArchiveException e) {
      throw ArchiveCommand.explained(e);
    }
  }

  private void request(Archive archive, Duration limit) throws IOException, InterruptedException {
    var files = new ArchiveDirectory(directory);
    // The command waits for a base backup with a number above the archive's current last number,
    // because a base that has already begun lacks the latest writes.
    long before = Catalog.read(archive).lastNumber();
    var request = archive.name(FileKind.WANTED, 0);
    files.touch(request);
    if (!await(ACCEPTANCE, () -> !files.has(request))) {
      files.delete(request);
      throw new IOException(
          "no command is writing the archive %s: start quorate backup run".formatted(archive.id()));
    }
    output.note("Waiting for the new base of the archive %s.".formatted(archive.id()));
    if (!await(limit, () -> archive.among(files.list(), FileKind.BASE).higherKey(before) != null)) {
      throw new IOException(
          "the base is not complete after %s. quorate backup run keeps trying: see its log"
              .formatted(Text.duration(limit)));
    }
    var newest = new Moments(Catalog.read(archive)).all().getLast();
    output.result(
        Json.object("generation", newest.number(), "moment", newest.first().toString()),
        "Generation %s is complete. Its first moment is %s."
            .formatted(newest.number(), newest.first()));
  }

  private static boolean await(Duration limit, Condition condition)
      throws IOException, InterruptedException {
    long begun = System.nanoTime();
    while (!condition.holds()) {
      if (System.nanoTime() - begun > limit.toNanos()) {
        return false;
      }
      Thread.sleep(POLL);
    }
    return true;
  }
}
