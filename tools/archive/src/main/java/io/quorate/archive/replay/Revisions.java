package io.quorate.archive.replay;

import static java.util.Objects.requireNonNull;

import io.quorate.archive.format.Archive;
import io.quorate.archive.format.ArchiveException;
import io.quorate.archive.format.Catalog;
import io.quorate.archive.format.DamagedFileException;
import io.quorate.archive.format.Generation;
import io.quorate.archive.format.LogPoint;
import io.quorate.archive.format.MomentId;
import io.quorate.store.cluster.directory.GroupEntry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Finds out which groups of a given name have had a given revision. There may be several, because
/// a name passes to another group when its group is deleted or restored.
final class Revisions {
  private final ArchiveReplay.Ports ports;
  private final Catalog catalog;
  private final String name;
  private final long revision;

  /// For each group that has had the wanted revision, the line that describes it in a list of
  /// choices for the operator. The key is the group's number.
  private final Map<Integer, String> choices = new TreeMap<>();

  private @Nullable MomentId found;

  Revisions(ArchiveReplay.Ports ports, Catalog catalog, String name, long revision) {
    this.ports = ports;
    this.catalog = catalog;
    this.name = name;
    this.revision = revision;
  }

  /// Returns the generations in which a group with the requested name may have had the requested
  /// revision, oldest first.
  List<Generation> candidates() {
    var all = new Moments(catalog).all();
    var candidates = new ArrayList<Generation>();
    for (int i = 0; i < all.size(); i++) {
      var own = all.get(i);
      var next = i + 1 < all.size() && own.reaches(all.get(i + 1).number()) ? all.get(i + 1) : null;
      if (!keepsItsGroup(own) || (hasAtMost(own) && (next == null || !hasAtMost(next)))) {
        candidates.add(own);
      }
    }
    return candidates;
  }

  private boolean hasAtMost(Generation generation) {
    return generation.base().partOf(name).filter(part -> part.revision() <= revision).isPresent();
  }

  /// Whether the group name certainly refers to the same group from this generation's base backup
  /// to the end of the following generation. The following generation counts too, because the next
  /// base may already contain a new group that the log records only later.
  boolean keepsItsGroup(Generation generation) {
    var log = generation.log();
    if (log == null || name.equals(GroupEntry.DEFAULT)) {
      return true;
    }
    var afterNext = log.files().get(endOf(generation, 1).file());
    int lastGroup = afterNext == null ? log.positions().lastGroup() : afterNext.head().lastGroup();
    return lastGroup == generation.files().firstEntry().getValue().head().lastGroup();
  }

  /// Returns the log point at which a later generation begins: the next generation if `skipped` is
  /// 0, the one after it if `skipped` is 1, and so on.
  private LogPoint endOf(Generation generation, int skipped) {
    return catalog.generations().stream()
        .filter(each -> each.number() > generation.number())
        .skip(skipped)
        .findFirst()
        .map(each -> each.first().point())
        .orElse(LogPoint.END);
  }

  /// Replays the candidate generations, and returns the moment at which the group had the revision.
  ///
  /// @throws ArchiveException unless exactly one group has had the revision
  MomentId find() throws IOException {
    for (var generation : candidates()) {
      search(generation);
    }
    if (choices.size() > 1) {
      throw ArchiveException.ofChoice(
          "%s groups with the name %s have had revision %s"
              .formatted(choices.size(), name, revision),
          List.copyOf(choices.values()));
    } else if (found == null) {
      throw lacking();
    }
    return found;
  }

  ArchiveException lacking() {
    return new ArchiveException(
        "the archive does not have revision %s of group %s: see quorate backup list and quorate backup changes"
            .formatted(revision, name));
  }

  private void search(Generation generation) throws IOException {
    var search = new Search();
    try (var replay = new ArchiveReplay(ports, generation, new Selection(name, 0), search)) {
      search.replay = replay;
      replay.installBase();
      var nextBase = endOf(generation, 0);
      replay.advance(
          endOf(generation, 1),
          () ->
              nextBase.isBefore(replay.point())
                  && replay.lagMillis() < Extraction.USUAL_LAG_MILLIS);
    } catch (DamagedFileException e) {
      ports.progress().onDamage(String.valueOf(e.getMessage()));
    }
  }

  private final class Search implements ArchiveReplay.Observer {
    private @Nullable ArchiveReplay replay;

    /// The numbers of the groups that have the requested name, and have not reached the wanted
    /// revision yet.
    private final Set<Integer> before = new TreeSet<>();

    @Override
    public void onNamed(ReplayedGroup group) {
      if (group.store().revision() <= revision) {
        before.add(group.number());
        note(group);
      }
    }

    @Override
    public void afterEntry(ReplayedGroup group, ArchiveReplay.Arrival arrival) {
      note(group);
    }

    private void note(ReplayedGroup group) {
      if (group.store().revision() >= revision && before.remove(group.number())) {
        var present = requireNonNull(replay);
        found = present.id().ofGroup(group.number(), revision);
        var description =
            "group number %s, at %s".formatted(group.number(), Archive.time(present.time()));
        choices.put(group.number(), Moments.choice(found, description));
      }
    }
  }
}
