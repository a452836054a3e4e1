package io.quorate.archive.replay;

import static java.util.Objects.requireNonNull;

import io.quorate.archive.format.Archive;
import io.quorate.archive.format.ArchiveException;
import io.quorate.archive.format.Catalog;
import io.quorate.archive.format.DamagedFileException;
import io.quorate.archive.format.Generation;
import io.quorate.archive.format.LogPoint;
import io.quorate.archive.format.MomentId;
import io.quorate.base.Bytes;
import io.quorate.store.etcd.watch.Event;
import io.quorate.store.etcd.watch.History;
import io.quorate.store.etcd.watch.WriteEvent;
import io.quorate.store.etcd.watch.WriteObserver;
import io.quorate.store.storage.mvcc.KeyRange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Finds the archived changes of some keys, by a replay of their group. The log alone does not show
/// which keys changed, because a transaction may fail, and a delete names a range or a lease.
public final class Changes implements ArchiveReplay.Observer {
  public enum Kind {
    PUT,
    DELETE,
    /// The group was deleted, or replaced by a restore. The change has no key.
    GROUP_DELETED
  }

  /// One archived change of a key, or the deletion of its group.
  ///
  /// @param time the time of the first restore point (mark) that contains the change
  /// @param before the time of the last mark that lacks it
  /// @param allBefore the id of the moment of that mark, for all groups
  /// @param groupBefore the id of the group's state just before the change
  public record Change(
      long time,
      long before,
      MomentId allBefore,
      MomentId groupBefore,
      long revision,
      Kind kind,
      Bytes key) {}

  /// The keys of a group, and the period, in which changes are searched for.
  ///
  /// @param since the earliest time of a change, in milliseconds since 1970
  /// @param until the latest time of a change
  public record Query(String group, List<KeyRange> keys, long since, long until) {
    boolean has(Bytes key) {
      return keys.stream().anyMatch(each -> each.contains(key));
    }
  }

  private final Query query;
  private final Consumer<Change> receiver;

  /// The changes that the entry being applied has made so far, without their times.
  private final List<Event> events = new ArrayList<>();

  /// The first revision of the entry being applied whose write event did not list all its changes,
  /// so that they must be read from the store's history; 0 if there is none.
  private long unlistedFrom;

  private boolean hasReplayed;
  private boolean hasGroup;
  private @Nullable ArchiveReplay replay;

  private Changes(Query query, Consumer<Change> receiver) {
    this.query = query;
    this.receiver = receiver;
  }

  /// Finds the changes that match a query, and passes them to the receiver in order. Warns about
  /// the periods that the archive does not cover.
  ///
  /// @throws ArchiveException if the archive does not know the group
  public static void find(
      ArchiveReplay.Ports ports, Catalog catalog, Query query, Consumer<Change> receiver)
      throws IOException {
    var changes = new Changes(query, receiver);
    var moments = new Moments(catalog);
    long covered = 0;
    boolean isCovered = false;
    for (var beginning : moments.beginnings()) {
      var files =
          beginning.files().values().stream()
              .filter(file -> file.mayOverlap(query.since, query.until))
              .map(file -> file.head().number())
              .toList();
      if (covered != 0 && covered <= query.until && beginning.from() >= query.since) {
        warnOfGap(ports, covered, beginning);
      }
      covered = beginning.until();
      if (!files.isEmpty()) {
        isCovered = true;
        var ofStretch = moments.all().stream().filter(each -> beginning.reaches(each.number()));
        changes.search(ports, catalog, ofStretch.toList(), files.getFirst(), files.getLast());
      }
    }
    if (!isCovered) {
      throw new ArchiveException(
          "the archive has no moment in that time. It reaches from %s to %s: change --since or --until"
              .formatted(Archive.time(moments.all().getFirst().from()), Archive.time(covered)));
    } else if (changes.hasReplayed && !changes.hasGroup) {
      throw new ArchiveException(
          "the archive has no group %s in that time: check its name".formatted(query.group));
    }
  }

  private static void warnOfGap(ArchiveReplay.Ports ports, long covered, Generation next) {
    ports
        .progress()
        .warn(
            "the changes between %s and %s are not in the archive"
                .formatted(Archive.time(covered), Archive.time(next.from())));
  }

  /// Searches the log files from `first` to `last` for changes, by replaying them. If it meets
  /// damage, it continues with the next generation.
  private void search(
      ArchiveReplay.Ports ports,
      Catalog catalog,
      List<Generation> generations,
      long first,
      long last)
      throws IOException {
    long next =
        generations.stream()
            .filter(each -> each.number() < first && each.from() < query.since)
            .mapToLong(Generation::number)
            .max()
            .orElse(0);
    for (var each : generations) {
      if (each.number() >= next && each.number() <= last) {
        next = replay(ports, catalog, each, new LogPoint(last, Integer.MAX_VALUE)) + 1;
      }
    }
  }

  /// Replays the queried group from the base of a generation up to a point.
  ///
  /// @return the number of the last log file that the replay has reached
  private long replay(ArchiveReplay.Ports ports, Catalog catalog, Generation from, LogPoint until)
      throws IOException {
    try (var opened = new ArchiveReplay(ports, from, new Selection(query.group, 0), this)) {
      replay = opened;
      try {
        opened.installBase();
        hasReplayed = true;
        opened.advance(until, () -> false);
      } catch (DamagedFileException e) {
        if (!ports.warnIfExpired(catalog, from)) {
          ports.progress().onDamage(String.valueOf(e.getMessage()));
        }
      }
      return opened.point().file();
    }
  }

  /// Starts to observe a group's writes once the group has its name. It does not start earlier,
  /// because the keys that a restore loads do not count as changes.
  @Override
  public void onNamed(ReplayedGroup group) {
    hasGroup = true;
    group.store().observe(new Writes());
  }

  @Override
  public void afterEntry(ReplayedGroup group, ArchiveReplay.Arrival arrival) {
    events.forEach(event -> pass(group, event, arrival));
    events.clear();
    if (unlistedFrom != 0) {
      Function<History, Boolean> read = history -> passAll(group, history, arrival);
      group.work().<Boolean>result(then -> group.store().reads().history(unlistedFrom, read, then));
      unlistedFrom = 0;
    }
  }

  private boolean passAll(ReplayedGroup group, History history, ArchiveReplay.Arrival arrival) {
    while (history.next()) {
      if (query.has(history.key())) {
        pass(group, history.event(false), arrival);
      }
    }
    return true;
  }

  private void pass(ReplayedGroup group, Event event, ArchiveReplay.Arrival arrival) {
    long before = group.revisionBefore(event.revision()).orElse(event.revision() - 1);
    var kind = event.isDelete() ? Kind.DELETE : Kind.PUT;
    pass(group, arrival, before, event.revision(), kind, event.key());
  }

  @Override
  public void onDeleted(ReplayedGroup group, ArchiveReplay.Arrival arrival) {
    long revision = group.store().revision();
    pass(group, arrival, revision, revision, Kind.GROUP_DELETED, Bytes.EMPTY);
  }

  private void pass(
      ReplayedGroup group,
      ArchiveReplay.Arrival arrival,
      long before,
      long revision,
      Kind kind,
      Bytes key) {
    if (arrival.time() >= query.since && arrival.time() <= query.until) {
      var present = requireNonNull(replay);
      receiver.accept(
          new Change(
              arrival.time(),
              arrival.before(),
              present.idAt(arrival.pointBefore()),
              present.id().ofGroup(group.number(), before),
              revision,
              kind,
              key));
    }
  }

  private final class Writes implements WriteObserver {
    @Override
    public boolean needsPrevious(Bytes key) {
      return false;
    }

    @Override
    public boolean needsPrevious() {
      return false;
    }

    @Override
    public void onWrite(WriteEvent write) {
      if (unlistedFrom != 0 || query.keys.stream().noneMatch(write::mayChange)) {
        return;
      } else if (!write.isComplete()) {
        unlistedFrom = write.revision();
        return;
      }
      for (int i = 0; i < write.size(); i++) {
        if (query.has(write.key(i))) {
          events.add(write.event(i, false));
        }
      }
    }

    @Override
    public void onReplace() {}
  }
}
