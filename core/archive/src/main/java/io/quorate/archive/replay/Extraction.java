package io.quorate.archive.replay;

import static java.util.Objects.requireNonNull;

import io.quorate.archive.format.Archive;
import io.quorate.archive.format.ArchiveException;
import io.quorate.archive.format.BaseIndex;
import io.quorate.archive.format.Catalog;
import io.quorate.archive.format.DamagedFileException;
import io.quorate.archive.format.Generation;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.command.GroupKind;
import io.quorate.store.etcd.commit.SurvivingDecisions;
import io.quorate.store.etcd.commit.TransactionCommands;
import io.quorate.store.etcd.commit.Transactions;
import io.quorate.store.state.snapshot.StoreSnapshot;
import io.quorate.store.storage.mvcc.Meta;
import java.io.Closeable;
import java.io.IOException;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The state of one moment, which becomes an ordinary backup.
public final class Extraction implements Closeable {
  /// Takes the bytes of a snapshot file.
  public interface Sink {
    void take(StoreSnapshot.Chunk chunk) throws IOException;
  }

  /// Stands for the last moment of the archive.
  public static final long LATEST = Long.MAX_VALUE;

  /// An idle group is asked only every few seconds, so a smaller lag is usual.
  private static final long USUAL_LAG_MILLIS = 15_000;

  /// The next mark usually follows within this time.
  private static final long USUAL_WAIT_MILLIS = 3_000;

  private final Replay.Ports ports;
  private final Catalog catalog;
  private final Generation generation;
  private final Replay replay;
  private boolean hasEndedTransactions;

  private Extraction(Replay.Ports ports, Catalog catalog, Generation generation, Replay replay) {
    this.ports = ports;
    this.catalog = catalog;
    this.generation = generation;
    this.replay = replay;
  }

  /// Replays up to the last mark at or before a time.
  ///
  /// @param group null for all groups
  /// @throws ArchiveException if the moment cannot be restored
  public static Extraction at(
      Replay.Ports ports, Catalog catalog, long time, @Nullable String group) throws IOException {
    var moments = new Moments(catalog);
    DamagedFileException damage = null;
    var candidates = time == LATEST ? moments.latest() : moments.covering(time);
    for (var generation : candidates) {
      var replay = new Replay(ports, generation, group, Replay.Observer.NONE);
      try {
        replay.installBase();
      } catch (DamagedFileException e) {
        replay.close();
        damage = e;
        ports.progress().warn(String.valueOf(e.getMessage()));
        continue;
      }
      var extraction = advance(new Extraction(ports, catalog, generation, replay), time);
      if (replay.named().isEmpty()) {
        replay.close();
        throw new ArchiveException(
            "there was no group %s at %s: check its name, or choose another moment"
                .formatted(group, Archive.time(replay.time())));
      }
      extraction.warnOfLag(time);
      return extraction;
    }
    throw moments.without(candidates, String.valueOf(requireNonNull(damage).getMessage()));
  }

  /// Closes the extraction if it fails.
  private static Extraction advance(Extraction extraction, long until) throws IOException {
    try {
      extraction.replay.advance(until);
      return extraction;
    } catch (DamagedFileException e) {
      extraction.close();
      throw Moments.endingAt(String.valueOf(e.getMessage()), extraction.replay.time());
    }
  }

  /// Replays one group up to a revision. If groups with the same name have followed each other, it
  /// takes the newest generation in which one has that revision.
  ///
  /// @throws ArchiveException if the revision cannot be restored
  public static Extraction atRevision(
      Replay.Ports ports, Catalog catalog, String group, long revision) throws IOException {
    var ending =
        new Replay.Observer() {
          @Override
          public void onOpened(ReplayedGroup opened) {
            if (opened.store().revision() <= revision) {
              opened.endAt(revision);
            }
          }
        };
    long until = LATEST;
    for (var generation : new Moments(catalog).all().reversed()) {
      long first = generation.base().partOf(group).map(BaseIndex.Part::revision).orElse(0L);
      if (first > revision) {
        continue;
      }
      var replay = new Replay(ports, generation, group, ending);
      var extraction = new Extraction(ports, catalog, generation, replay);
      try {
        replay.installBase();
      } catch (DamagedFileException e) {
        replay.close();
        ports.progress().warn(String.valueOf(e.getMessage()));
        continue;
      }
      if (advance(extraction, until).replay.hasEnded()) {
        return extraction.requireRevision(revision);
      }
      replay.close();
      until = generation.from();
    }
    throw new ArchiveException(
        "the archive does not have revision %s of group %s: see quorate backup list and quorate backup changes"
            .formatted(revision, group));
  }

  private Extraction requireRevision(long revision) throws IOException {
    var group =
        replay.all().values().stream().filter(ReplayedGroup::hasEnded).findFirst().orElseThrow();
    long reached = group.store().revision();
    if (!replay.named().contains(group)) {
      close();
      throw new ArchiveException(
          "group %s had revision %s only while it was being restored: choose a later one"
              .formatted(group.name(), revision));
    } else if (reached != revision) {
      close();
      throw new ArchiveException(
          "group %s went from revision %s to %s in one step: choose one of these"
              .formatted(group.name(), group.revisionBefore(), reached));
    }
    return this;
  }

  private void warnOfLag(long asked) {
    if (asked != LATEST && asked - replay.time() > USUAL_WAIT_MILLIS) {
      ports
          .progress()
          .warn(
              "the archive has no moment between %s and the given time. The writes of that pause are part of the next moment"
                  .formatted(Archive.time(replay.time())));
    }
    if (replay.lagMillis() > USUAL_LAG_MILLIS) {
      ports
          .progress()
          .warn(
              "at that moment the archive was behind in some group, which may lack its writes after"
                  + " "
                  + Archive.time(replay.time() - replay.lagMillis()));
    }
    for (var group : replay.named()) {
      if (replay.time() - replay.timeOf(group) > USUAL_WAIT_MILLIS) {
        ports
            .progress()
            .warn(
                "group %s lacks writes after %s, because they depend on entries of another group that the archive did not have yet"
                    .formatted(group.name(), Archive.time(replay.timeOf(group))));
      }
    }
  }

  public Replay replay() {
    return replay;
  }

  /// Writes the snapshot of a group.
  ///
  /// @param bump if it is above 0, the snapshot has a revision that is this much above all that the
  ///   archive knows of the group and its successors, and no history
  /// @return the revision of the snapshot
  public long write(ReplayedGroup group, long bump, Sink sink) throws IOException {
    endTransactions();
    var store = group.store();
    long newest = bump == 0 ? store.revision() : highestRevision(group) + bump;
    // The history of a machine is its state.
    boolean compacts = bump > 0 && store.kind() != GroupKind.MACHINE_LOG;
    var revisions = new Meta.Revisions(newest, compacts ? newest : store.compacted());
    var work = group.work();
    StoreSnapshot snapshot =
        work.result(then -> store.snapshot(generation.base().cluster(), _ -> revisions, then));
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
    return newest;
  }

  /// Any group that was created after the moment may have replaced this one.
  private long highestRevision(ReplayedGroup group) {
    long highest = group.store().revision();
    for (var stretch : catalog.stretches()) {
      var positions = stretch.positions();
      highest = Math.max(highest, positions.highestRevision(group.number()));
      for (int later : positions.groups().tailMap(replay.lastGroup(), false).keySet()) {
        highest = Math.max(highest, positions.highestRevision(later));
      }
    }
    return highest;
  }

  /// Commits the prepares that a decision names, and drops the others. A single group keeps its
  /// state, and a restore drops its prepares.
  public void endTransactions() {
    if (hasEndedTransactions || !replay.hasAllGroups()) {
      return;
    }
    hasEndedTransactions = true;
    var all = new TreeMap<Integer, Transactions>();
    replay.all().forEach((number, group) -> all.put(number, group.store().transactions()));
    for (var group : replay.named()) {
      for (var finish : SurvivingDecisions.finishes(group.number(), all)) {
        group.append(
            Command.of(
                TransactionCommands.FINISH, TransactionCommands.Finish.CODEC.encode(finish)));
      }
    }
  }

  @Override
  public void close() throws IOException {
    replay.close();
  }
}
