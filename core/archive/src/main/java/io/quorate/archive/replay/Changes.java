package io.quorate.archive.replay;

import io.quorate.archive.format.Archive;
import io.quorate.archive.format.ArchiveException;
import io.quorate.archive.format.Catalog;
import io.quorate.archive.format.DamagedFileException;
import io.quorate.archive.format.Generation;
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

/// Finds the archived changes of some keys, by a replay of their group. The log alone does not tell
/// them, because a transaction may fail, and a delete names a range or a lease.
public final class Changes implements Replay.Observer {
  public enum Kind {
    PUT,
    DELETE,
    /// The group was deleted, or replaced by a restore. The change has no key.
    GROUP_DELETED
  }

  /// @param time the time of the first mark that has the change
  /// @param before the last moment that lacks it
  public record Change(long time, long before, long revision, Kind kind, Bytes key) {}

  /// @param since the earliest time of a change, in milliseconds since 1970
  /// @param until the latest such time
  public record Query(String group, KeyRange keys, long since, long until) {}

  private final Query query;
  private final Consumer<Change> receiver;

  /// The changes of the present entry, without their times.
  private final List<Event> events = new ArrayList<>();

  /// The first revision of that entry whose changes only the history has; 0 if there is none.
  private long unlistedFrom;

  private boolean hasGroup;

  private Changes(Query query, Consumer<Change> receiver) {
    this.query = query;
    this.receiver = receiver;
  }

  /// Passes on the changes in their order. It warns of the times that it has to leave out.
  ///
  /// @throws ArchiveException if the archive does not know the group
  public static void find(
      Replay.Ports ports, Catalog catalog, Query query, Consumer<Change> receiver)
      throws IOException {
    var changes = new Changes(query, receiver);
    var generations = new Moments(catalog).all();
    long start =
        generations.stream()
            .mapToLong(Generation::from)
            .filter(from -> from < query.since)
            .max()
            .orElse(0);
    long covered = 0;
    for (var generation : generations) {
      if (generation.from() >= Math.max(start, covered) && generation.from() <= query.until) {
        if (covered != 0) {
          ports
              .progress()
              .warn(
                  "the changes between %s and %s are not in the archive"
                      .formatted(Archive.time(covered), Archive.time(generation.from())));
        }
        covered = changes.replay(ports, generation);
      }
    }
    if (covered != 0 && !changes.hasGroup) {
      throw new ArchiveException(
          "the archive has no group %s in that time: check its name".formatted(query.group));
    }
  }

  /// @return the time up to which it has got
  private long replay(Replay.Ports ports, Generation generation) throws IOException {
    try (var replay = new Replay(ports, generation, query.group, this)) {
      try {
        replay.installBase();
        replay.advance(query.until);
      } catch (DamagedFileException e) {
        ports.progress().warn(String.valueOf(e.getMessage()));
      }
      return replay.time();
    }
  }

  @Override
  public void onOpened(ReplayedGroup group) {
    hasGroup = true;
    group.store().observe(new Writes());
  }

  @Override
  public void afterEntry(ReplayedGroup group, Replay.Arrival arrival) {
    events.forEach(event -> pass(event, arrival));
    events.clear();
    if (unlistedFrom != 0) {
      Function<History, Boolean> read = history -> passAll(history, arrival);
      group.work().<Boolean>result(then -> group.store().reads().history(unlistedFrom, read, then));
      unlistedFrom = 0;
    }
  }

  private boolean passAll(History history, Replay.Arrival arrival) {
    while (history.next()) {
      if (query.keys.contains(history.key())) {
        pass(history.event(false), arrival);
      }
    }
    return true;
  }

  private void pass(Event event, Replay.Arrival arrival) {
    pass(arrival, event.revision(), event.isDelete() ? Kind.DELETE : Kind.PUT, event.key());
  }

  @Override
  public void onDeleted(ReplayedGroup group, Replay.Arrival arrival) {
    pass(arrival, group.store().revision(), Kind.GROUP_DELETED, Bytes.EMPTY);
  }

  private void pass(Replay.Arrival arrival, long revision, Kind kind, Bytes key) {
    if (arrival.time() >= query.since) {
      receiver.accept(new Change(arrival.time(), arrival.before(), revision, kind, key));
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
      if (unlistedFrom != 0 || !write.mayChange(query.keys)) {
        return;
      } else if (!write.isComplete()) {
        unlistedFrom = write.revision();
        return;
      }
      for (int i = 0; i < write.size(); i++) {
        if (query.keys.contains(write.key(i))) {
          events.add(write.event(i, false));
        }
      }
    }

    @Override
    public void onReplace() {}
  }
}
