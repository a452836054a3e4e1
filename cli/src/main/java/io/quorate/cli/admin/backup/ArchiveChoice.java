package io.quorate.cli.admin.backup;

import io.quorate.archive.format.Archive;
import io.quorate.archive.format.ArchiveException;
import io.quorate.archive.format.Archives;
import io.quorate.archive.format.Catalog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Option;

/// Chooses one of the archives that share a directory or a bucket.

final class ArchiveChoice {
  @Option(
      names = "--cluster",
      paramLabel = "ID",
      description =
          "The archive to use if there are several: its id, or the beginning of that, which is the"
              + " id of its cluster. quorate backup list shows the ids.")
  String id = "";

  /// Returns the archives whose ids match the option `--cluster`.
  ///
  /// @throws ArchiveException if there is none
  List<Archive> matching(List<Archive> all) throws IOException {
    var typed = id.strip().toLowerCase(Locale.ROOT);
    var matching = all.stream().filter(each -> each.id().toString().startsWith(typed)).toList();
    if (matching.isEmpty()) {
      throw choice("there is no archive of cluster " + id, all);
    }
    return matching;
  }

  /// Returns the only archive that matches `--cluster`. If several match, it fails instead of
  /// taking the one with the latest time, because a clock may have been wrong.
  Archive one(List<Archive> all) throws IOException {
    var matching = matching(all);
    if (matching.size() > 1) {
      throw choice("there are %s archives".formatted(matching.size()), matching);
    }
    return matching.getFirst();
  }

  /// Returns the archive that `--cluster` selects. Without that option, it returns the archive that
  /// `quorate backup run` has written last.
  Archive current(List<Archive> all) throws IOException {
    var current = id.isBlank() ? Archives.current(all).orElse(null) : null;
    return current == null ? one(all) : current;
  }

  private static ArchiveException choice(String why, List<Archive> archives) throws IOException {
    var lines = new ArrayList<String>();
    for (var archive : archives) {
      var generations = Catalog.read(archive).generations();
      lines.add(
          "--cluster %s  %s"
              .formatted(
                  archive.id(),
                  generations.isEmpty()
                      ? "has no base"
                      : "from %s until %s"
                          .formatted(
                              Archive.time(generations.getFirst().from()),
                              Archive.time(generations.getLast().until()))));
    }
    return ArchiveException.ofChoice(why, lines);
  }
}
