package io.quorate.archive.format;

import static java.util.Objects.requireNonNullElse;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Finds the archives that share a directory or a bucket.
public final class Archives {
  /// The suffix of an empty file that is named after an archive id. Such a file assigns its id to
  /// the archive whose file names have no prefix, as version 0.7.0 wrote them.
  private static final String ID_OF_UNPREFIXED = ".id";

  private static final Pattern ID_FILE = Pattern.compile("(" + ArchiveId.FORM + ")\\.id");
  private static final Pattern DATA_FILE =
      Pattern.compile("(?:(" + ArchiveId.FORM + ")-)?\\d{10}\\.(?:log|base|base\\.part)");

  private static final Pattern CURRENT_FILE =
      Pattern.compile("(" + ArchiveId.FORM + "-)?0{10}\\.current");

  private Archives() {}

  /// Lists the archives in the order of their ids. An archive that version 0.7.0 began comes first.
  public static List<Archive> in(ReadableFiles files, Compression compression) throws IOException {
    var names = files.list().keySet();
    Set<String> ids = new TreeSet<>();
    for (var name : names) {
      var parts = DATA_FILE.matcher(name);
      if (parts.matches()) {
        ids.add(requireNonNullElse(parts.group(1), ""));
      }
    }
    var archives = new ArrayList<Archive>();
    for (var id : ids) {
      archives.add(
          id.isEmpty()
              ? unprefixed(files, compression, names)
              : new Archive(ArchiveId.parse(id), files, compression));
    }
    return archives;
  }

  private static Archive unprefixed(ReadableFiles files, Compression compression, Set<String> names)
      throws IOException {
    var origin = Catalog.read(new Archive(new ArchiveId(0, 0), "", files, compression)).origin();
    long cluster = origin == null ? 0 : origin.cluster();
    var id =
        names.stream()
            .map(ID_FILE::matcher)
            .filter(Matcher::matches)
            .map(parts -> ArchiveId.parse(parts.group(1)))
            .filter(each -> each.cluster() == cluster)
            .findFirst()
            .orElse(new ArchiveId(cluster, 0));
    return new Archive(id, "", files, compression);
  }

  /// The name of the file that gives an id to an archive of 0.7.0.
  public static String idFile(ArchiveId id) {
    return id + ID_OF_UNPREFIXED;
  }

  /// Records an archive as the [#current] one in its directory, with a marker file that replaces
  /// those of other archives.
  public static void makeCurrent(Archive archive, ArchiveFiles files) throws IOException {
    var own = archive.name(FileKind.CURRENT, 0);
    files.touch(own);
    for (var name : files.list().keySet()) {
      if (CURRENT_FILE.matcher(name).matches() && !name.equals(own)) {
        files.delete(name);
      }
    }
  }

  /// Whether a file belongs to an archive.
  public static boolean isOwnFile(String name) {
    return DATA_FILE.matcher(name).matches() || CURRENT_FILE.matcher(name).matches();
  }

  /// Returns the archive that `quorate backup run` has most recently begun or continued, if any.
  public static Optional<Archive> current(List<Archive> archives) throws IOException {
    if (archives.isEmpty()) {
      return Optional.empty();
    }
    var listing = archives.getFirst().files().list();
    return archives.stream()
        .filter(each -> !each.among(listing, FileKind.CURRENT).isEmpty())
        .findFirst();
  }
}
