package io.quorate.archive.replay;

import static java.util.Objects.requireNonNull;

import io.quorate.archive.format.Archive;
import io.quorate.archive.format.ArchiveException;
import io.quorate.archive.format.BaseIndex;
import io.quorate.archive.format.Catalog;
import io.quorate.archive.format.DamagedFileException;
import io.quorate.archive.format.FileKind;
import io.quorate.archive.format.Generation;
import io.quorate.archive.format.LogPoint;
import io.quorate.archive.format.MomentId;
import io.quorate.store.etcd.command.GroupKind;
import io.quorate.store.etcd.commit.SurvivingDecisions;
import io.quorate.store.etcd.commit.Transactions;
import io.quorate.store.state.snapshot.StoreSnapshot;
import io.quorate.store.storage.mvcc.Meta;
import io.quorate.store.storage.mvcc.RevisionFloor;
import java.io.Closeable;
import java.io.IOException;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The state of an archive at one restorable moment, obtained by a replay. It can be written out as
/// an ordinary backup.
public final class Extraction implements Closeable {
  /// Receives the content of a snapshot file, one chunk at a time.
  public interface Sink {
    void take(StoreSnapshot.Chunk chunk) throws IOException;
  }

  /// The largest lag of the archive that causes no warning. An idle group is polled only every few
  /// seconds, so a smaller lag is normal.
  static final long USUAL_LAG_MILLIS = 15_000;

  /// The time within which one restore point usually follows another. A longer gap before the
  /// requested time causes a warning.
  private static final long USUAL_WAIT_MILLIS = 3_000;

  private final ArchiveReplay.Ports ports;
  private final Catalog catalog;
  private final Generation generation;
  private final ArchiveReplay replay;
  private final MomentId id;
  private boolean hasEndedTransactions;

  /// The revision of each group before [#endTransactions].
  private final Map<Integer, Long> archivedRevisions = new TreeMap<>();

  /// The highest revision that is known from other archives. [#continueAbove] sets it.
  private long othersRevision;

  /// The time of the last moment in this archive and in those of [#continueAbove].
  private long lastMillis;

  /// Prepares the replay of one moment from the base of a generation.
  ///
  /// @param id the moment to extract. Unless its revision is 0, the replay of the selected group
  ///   ends at that revision
  private Extraction(
      ArchiveReplay.Ports ports,
      Catalog catalog,
      Generation generation,
      MomentId id,
      Selection selection)
      throws IOException {
    this.ports = ports;
    this.catalog = catalog;
    this.generation = generation;
    this.id = id;
    lastMillis = lastMillisOf(catalog);
    var ending =
        new ArchiveReplay.Observer() {
          @Override
          public void onOpened(ReplayedGroup opened) {
            if (id.revision() != 0) {
              opened.endAt(id.revision());
            }
          }
        };
    this.replay = new ArchiveReplay(ports, generation, selection, ending);
  }

  /// Replays an archive up to a moment. The replay begins with the newest base that leads to the
  /// same state as the base that the id names.
  ///
  /// @param group the name of the group to extract, or null for the groups that the id covers
  /// @throws ArchiveException if the moment cannot be restored
  public static Extraction of(
      ArchiveReplay.Ports ports, Catalog catalog, MomentId id, @Nullable String group)
      throws IOException {
    var moments = new Moments(catalog);
    var why = moments.lacks(id);
    var candidates = moments.leadingTo(id);
    for (var generation : candidates) {
      if (generation.number() > id.base() && hasPassed(generation, group, id.revision())) {
        continue;
      }
      var extraction =
          new Extraction(ports, catalog, generation, id, new Selection(group, id.group()));
      boolean isComplete = false;
      try {
        extraction.replay.installBase();
        isComplete = extraction.reaches(group);
      } catch (DamagedFileException e) {
        why = String.valueOf(e.getMessage());
        ports.progress().onDamage(why);
      } finally {
        if (!isComplete) {
          extraction.close();
        }
      }
      if (isComplete) {
        extraction.reportDoubts();
        return extraction;
      }
    }
    throw moments.before(candidates.getLast().first().point(), why);
  }

  /// Whether the index of a base backup shows that the group was already past the wanted revision.
  /// If so, the base need not be read.
  private static boolean hasPassed(Generation generation, @Nullable String group, long revision) {
    return group != null
        && revision != 0
        && generation.base().partOf(group).filter(part -> part.revision() > revision).isPresent();
  }

  /// Replays the log up to the requested moment.
  ///
  /// @return false if the base backup is too new to restore that moment from it
  private boolean reaches(@Nullable String group) throws IOException {
    boolean isOwnBase = generation.number() <= id.base();
    try {
      // The requested id names a base backup and a position in the archived log. That base may
      // already contain the wanted revision, so a replay from an older base may have to continue
      // past that position to reach the revision.
      replay.advance(
          id.hasAllGroups() || generation.number() >= id.base() ? id.point() : LogPoint.END,
          () -> false);
    } catch (DamagedFileException e) {
      throw Moments.endingAt(String.valueOf(e.getMessage()), replay.id(), replay.time());
    }
    boolean fits = id.hasAllGroups() ? !replay.isBaseAhead() : hasRevision();
    if (!fits && !isOwnBase) {
      return false;
    } else if (id.hasAllGroups() && replay.point().isBefore(id.point())) {
      throw Moments.endingAt(new Moments(catalog).lacks(id), replay.id(), replay.time());
    } else if (replay.named().isEmpty() && id.group() != 0 && group != null) {
      throw new ArchiveException(
          "the id names group number %s, which was not %s: check the id, and leave out --group"
              .formatted(id.group(), group));
    } else if (replay.named().isEmpty()) {
      throw new ArchiveException(
          "there was no %s at %s: check %s"
              .formatted(
                  group == null ? "such group" : "group " + group,
                  Archive.time(replay.time()),
                  id.hasAllGroups()
                      ? "its name, or choose another moment"
                      : "the id of the moment"));
    } else if (!id.hasAllGroups()) {
      requireRevision();
    }
    return true;
  }

  private boolean hasRevision() {
    return replay.named().stream().anyMatch(each -> each.store().revision() == id.revision());
  }

  private void requireRevision() {
    var group = replay.named().getFirst();
    long reached = group.store().revision();
    var before = group.revisionBefore(reached);
    if (reached > id.revision() && before.isPresent() && before.getAsLong() < id.revision()) {
      throw new ArchiveException(
          "group %s went from revision %s to %s in one step: choose one of these"
              .formatted(group.name(), before.getAsLong(), reached));
    } else if (reached != id.revision()) {
      throw new ArchiveException(
          "the archive does not have revision %s of group %s, which has revision %s there: see quorate backup changes"
              .formatted(id.revision(), group.name(), reached));
    }
  }

  /// Replays one group up to a revision.
  ///
  /// @throws ArchiveException unless exactly one group of that name has had the revision
  public static Extraction atRevision(
      ArchiveReplay.Ports ports, Catalog catalog, String group, long revision) throws IOException {
    var revisions = new Revisions(ports, catalog, group, revision);
    var candidates = revisions.candidates();
    if (candidates.size() != 1 || !revisions.keepsItsGroup(candidates.getFirst())) {
      return of(ports, catalog, revisions.find(), group);
    }
    // Only one group with this name can have had the wanted revision, so no replay is needed to
    // find out which group is meant.
    return of(ports, catalog, candidates.getFirst().last().ofGroup(0, revision), group);
  }

  private void reportDoubts() {
    // Reports each newer base that the replay had to do without, because it is missing or damaged.
    catalog.problems().stream()
        .filter(each -> each.file() > generation.number() && each.file() <= replay.point().file())
        .filter(each -> each.kind() == FileKind.BASE)
        .forEach(each -> ports.progress().onDamage(each.text()));
    if (replay.lagMillis() > USUAL_LAG_MILLIS && id.hasAllGroups()) {
      ports
          .progress()
          .warn(
              "at that moment the archive was behind in some group, which may lack its writes after"
                  + " "
                  + Archive.time(replay.time() - replay.lagMillis()));
    }
    for (var group : replay.named()) {
      if (replay.time() - replay.timeOf(group) > USUAL_WAIT_MILLIS && id.hasAllGroups()) {
        ports
            .progress()
            .warn(
                "group %s lacks writes after %s, because they depend on entries of another group that the archive did not have yet"
                    .formatted(group.name(), Archive.time(replay.timeOf(group))));
      }
    }
  }

  /// Replays up to the last restore point at or before a time.
  ///
  /// @param group the name of the group to extract, or null for all groups
  /// @throws ArchiveException unless exactly one moment has that time, and can be restored
  public static Extraction at(
      ArchiveReplay.Ports ports, Catalog catalog, long time, @Nullable String group)
      throws IOException {
    var extraction = of(ports, catalog, new Moments(catalog).at(time), group);
    if (time - extraction.time() > USUAL_WAIT_MILLIS) {
      ports
          .progress()
          .warn(
              "the archive has no moment between %s and the given time. The writes of that pause are part of the next moment"
                  .formatted(Archive.time(extraction.time())));
    }
    if (!catalog.steps().isEmpty()) {
      ports
          .progress()
          .warn(
              "the clock of the backup's host has stepped, so the times on one side of that step"
                  + " are wrong. See quorate backup list");
    }
    return extraction;
  }

  /// Returns the id of the archive's moment whose state was extracted.
  public MomentId id() {
    // If the operator has asked for a revision, the requested id lacks the group's number and the
    // exact restore point, so both are taken from the replay.
    return id.group() == 0 && id.revision() != 0
        ? replay.id().ofGroup(replay.named().getFirst().number(), id.revision())
        : id;
  }

  /// The time at which the extracted state reached the archive.
  public long time() {
    return id.hasAllGroups() && generation.number() > id.base() ? replay.markTime() : replay.time();
  }

  /// Raises [#highestRevision] to cover all revisions of another archive too, because the cluster
  /// of that archive may have been restored from this one.
  public void continueAbove(Catalog other) {
    if (other.open() == null && !other.problems().isEmpty()) {
      ports
          .progress()
          .onDamage(
              "the last revisions of the archive %s are unknown, so fencing tokens may repeat: %s"
                  .formatted(other.archive().id(), other.problemTexts().getLast()));
    }
    for (var stretch : other.stretches()) {
      var positions = stretch.positions();
      othersRevision = Math.max(othersRevision, positions.endedRevision());
      for (int group : positions.groups().keySet()) {
        othersRevision = Math.max(othersRevision, positions.highestRevision(group));
      }
    }
    othersRevision = Math.max(othersRevision, highestInBases(other, _ -> true));
    lastMillis = Math.max(lastMillis, lastMillisOf(other));
  }

  private static long lastMillisOf(Catalog catalog) {
    return catalog.generations().stream().mapToLong(Generation::until).max().orElse(0);
  }

  private static long highestInBases(Catalog catalog, Predicate<String> isCounted) {
    return catalog.generations().stream()
        .flatMap(each -> each.base().parts().stream())
        .filter(part -> isCounted.test(part.group()))
        .mapToLong(BaseIndex.Part::revision)
        .max()
        .orElse(0);
  }

  public ArchiveReplay replay() {
    return replay;
  }

  /// Writes the snapshot of a group.
  ///
  /// @param bump a positive value removes the snapshot's history, and sets its revision this much
  ///   above all archived revisions of the group and its successors. With an empty value, the
  ///   restore will continue at the revision floor, which it derives from the clock
  /// @return the revision of the snapshot
  public long write(ReplayedGroup group, OptionalLong bump, Sink sink) throws IOException {
    endTransactions();
    var store = group.store();
    var revisions = revisionsOf(group, bump);
    var protection = replay.protectionOf(group);
    var work = group.work();
    StoreSnapshot snapshot =
        work.result(
            then -> store.snapshot(generation.base().cluster(), protection, _ -> revisions, then));
    try {
      work.await(snapshot::measure);
      StoreSnapshot.Chunk chunk;
      do {
        chunk = work.result(snapshot::next);
        sink.take(chunk);
        ports
            .progress()
            .onProgress(
                Progress.Step.SNAPSHOT, snapshot.size() - chunk.remaining(), snapshot.size());
      } while (!chunk.last());
    } finally {
      snapshot.close();
    }
    return revisions.newest();
  }

  private Meta.Revisions revisionsOf(ReplayedGroup group, OptionalLong bump) {
    var found = group.store().revisions();
    if (bump.isEmpty()) {
      // The commits that `endTransactions` has appended got revisions that the original cluster
      // gave to other writes. So a revision gap is opened after the last archived revision.
      long archived = archivedRevisions.getOrDefault(group.number(), found.newest());
      long highest = highestRevision(group);
      if (RevisionFloor.above(found.newest(), lastMillis) <= highest) {
        // Later revisions are ahead of the clock. A restore learns of them only from the file.
        return found.openGapAfter(archived).withNewest(highest);
      }
      return archived < found.newest() ? found.openGapAfter(archived) : found;
    }
    long by =
        bump.getAsLong() == 0 ? 0 : highestRevision(group) - found.newest() + bump.getAsLong();
    return found.bumpedBy(by, group.store().kind() == GroupKind.MACHINE_LOG);
  }

  /// The highest revision that clients of a group may have seen, as far as the archives know. It
  /// also covers each group that has ended, or was created after the extracted moment, because such
  /// a group may have had the name of this one.
  private long highestRevision(ReplayedGroup group) {
    long highest = Math.max(group.store().revision(), othersRevision);
    highest = Math.max(highest, highestInBases(catalog, group.name()::equals));
    for (var stretch : catalog.stretches()) {
      var positions = stretch.positions();
      highest = Math.max(highest, positions.highestRevision(group.number()));
      highest = Math.max(highest, positions.endedRevision());
      for (int later : positions.groups().tailMap(replay.lastGroup(), false).keySet()) {
        highest = Math.max(highest, positions.highestRevision(later));
      }
    }
    return highest;
  }

  /// Ends the open transactions across groups: commits each prepared transaction whose decision or
  /// votes are archived, and drops the others. If only one group is extracted, this does nothing,
  /// and the restore drops its prepared transactions.
  public void endTransactions() {
    if (hasEndedTransactions || !replay.hasAllGroups()) {
      return;
    }
    hasEndedTransactions = true;
    var all = new TreeMap<Integer, Transactions>();
    replay.all().forEach((number, group) -> all.put(number, group.store().transactions()));
    var endings = SurvivingDecisions.endings(all);
    for (var group : replay.named()) {
      archivedRevisions.put(group.number(), group.store().revision());
      requireNonNull(endings.get(group.number())).forEach(each -> group.append(each.command()));
    }
  }

  @Override
  public void close() throws IOException {
    replay.close();
  }
}
