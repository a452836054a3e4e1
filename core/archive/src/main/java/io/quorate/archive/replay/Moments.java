package io.quorate.archive.replay;

import io.quorate.archive.format.Archive;
import io.quorate.archive.format.ArchiveException;
import io.quorate.archive.format.Catalog;
import io.quorate.archive.format.Generation;
import java.util.List;

/// Chooses the generations from which a moment can be restored, or says why there is none.
public final class Moments {
  private final Catalog catalog;

  public Moments(Catalog catalog) {
    this.catalog = catalog;
  }

  /// All generations, oldest first.
  ///
  /// @throws ArchiveException if there is none
  public List<Generation> all() {
    if (catalog.generations().isEmpty()) {
      throw new ArchiveException(
          catalog.problems().isEmpty()
              ? "the archive has no complete base yet: see the log of quorate backup run"
              : "no moment can be restored, because the archive has no intact base: " + problems());
    }
    return catalog.generations();
  }

  private String problems() {
    return String.join("; ", catalog.problems());
  }

  /// Those with the last mark, newest first. The operator has to name an earlier moment than that
  /// if files are damaged, because it loses writes that another copy of the files may have.
  List<Generation> latest() {
    var newest = all().getLast();
    if (!catalog.isCurrent(newest) && !catalog.problems().isEmpty()) {
      throw endingAt(problems(), newest.until());
    }
    return covering(newest.until());
  }

  /// Those with a moment, newest first.
  List<Generation> covering(long time) {
    var covering =
        all().reversed().stream()
            .filter(each -> each.from() <= time && time <= each.until())
            .toList();
    if (!covering.isEmpty()) {
      return covering;
    }
    var before = all().reversed().stream().filter(each -> each.from() <= time).findFirst();
    var after = all().stream().filter(each -> each.from() > time).findFirst();
    var what =
        "the archive does not have "
            + Archive.time(time)
            + (catalog.problems().isEmpty() ? "" : " (%s)".formatted(problems()));
    if (before.isEmpty()) {
      throw new ArchiveException(
          "%s. It begins at %s".formatted(what, Archive.time(after.orElseThrow().from())));
    }
    throw endingAt(
        after
            .map(next ->
                "%s, which is in a gap that ends at %s".formatted(what, Archive.time(next.from())))
            .orElse(what),
        before.get().until());
  }

  /// The error if the bases of these generations are damaged.
  ArchiveException without(List<Generation> damaged, String why) {
    return all().stream()
        .filter(each -> each.number() < damaged.getLast().number())
        .map(Generation::until)
        .max(Long::compare)
        .map(until -> endingAt(why, until))
        .orElseGet(() ->
            new ArchiveException(why + ". No earlier base is left: use another copy of that file"));
  }

  static ArchiveException endingAt(String why, long last) {
    return new ArchiveException(
        "%s. The last moment before that which can be restored is --at %s"
            .formatted(why, Archive.time(last)));
  }
}
