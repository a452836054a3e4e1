package io.quorate.simulation.zookeeper;

import static io.quorate.simulation.checks.ViolationException.check;

import io.quorate.store.zookeeper.wire.EventType;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Tracks the watches of one ZooKeeper session as its client knows them, and checks that the client
/// gets the events that they must fire (ZK3). A position is an index in the list of all events of
/// the tree.
final class ExpectedEvents {
  /// The kinds of watches, in the order in which a `setWatches` request lists them.
  enum Kind {
    DATA,
    EXIST,
    CHILDREN,
    PERSISTENT,
    RECURSIVE;

    boolean firesOnce() {
      return this != PERSISTENT && this != RECURSIVE;
    }
  }

  private static final class Watch {
    final Kind kind;
    final String path;

    /// The position in the list of all events from which this watch must get its events. It may get
    /// earlier ones too, because the exact position at which some watches begin is unknown.
    int due;

    Watch(Kind kind, String path, int due) {
      this.kind = kind;
      this.path = path;
      this.due = due;
    }

    boolean firesOn(EventType type, String changed) {
      boolean isOfChildren = type == EventType.CHILDREN_CHANGED;
      return switch (kind) {
        case DATA, EXIST -> changed.equals(path) && !isOfChildren;
        case CHILDREN -> changed.equals(path) && (isOfChildren || type == EventType.DELETED);
        case PERSISTENT -> changed.equals(path);
        case RECURSIVE -> !isOfChildren && (changed.equals(path) || changed.startsWith(path + "/"));
      };
    }
  }

  private final List<ModelTree.Event> all;
  private final List<Watch> watches = new ArrayList<>();

  /// The index in the list of all events that follows the last event that has arrived on this
  /// connection.
  private int arrived;

  /// Creates the expectations of a session without watches.
  ///
  /// @param all the list of all events of the tree, which keeps growing
  ExpectedEvents(List<ModelTree.Event> all) {
    this.all = all;
  }

  /// Records a watch that a successful read has set.
  ///
  /// @param zxid the zxid of the read; [Long#MAX_VALUE] if it is not known
  void add(Kind kind, String path, long zxid) {
    if (watches.stream().noneMatch(each -> each.kind == kind && each.path.equals(path))) {
      watches.add(new Watch(kind, path, positionAfter(zxid)));
    }
  }

  private int positionAfter(long zxid) {
    int position = all.size();
    while (position > 0 && all.get(position - 1).zxid() > zxid) {
      position--;
    }
    return position;
  }

  /// Checks that all events up to a zxid have arrived before a reply that shows the client the
  /// state at that zxid.
  void onReply(long zxid) {
    requireArrived(positionAfter(zxid), "the reply with zxid " + zxid);
  }

  private void requireArrived(int before, String later) {
    for (var watch : watches) {
      for (; watch.due < before; watch.due++) {
        var event = all.get(watch.due);
        check(
            !watch.firesOn(event.type(), event.path()),
            "ZK3",
            "%s arrives before %s, for a watch of the kind %s",
            later,
            event,
            watch.kind);
      }
    }
  }

  void onEvent(ModelTree.Event event) {
    int found = all.subList(arrived, all.size()).indexOf(event);
    check(found >= 0, "ZK3", "%s has not happened after the last event", event);
    int position = arrived + found;
    requireArrived(position, event.toString());
    var fired = watches.stream().filter(each -> each.firesOn(event.type(), event.path())).toList();
    check(!fired.isEmpty(), "ZK3", "%s arrives without a watch", event);
    arrived = position + 1;
    fired.forEach(each -> each.due = Math.max(each.due, arrived));
    watches.removeIf(each -> each.kind.firesOnce() && fired.contains(each));
  }

  /// Handles an event that answers `setWatches`. Such an event shows only the net result of the
  /// changes that the client has missed.
  void onMissed(EventType type, String path) {
    var fired =
        watches.stream().filter(each -> each.kind.firesOnce() && each.firesOn(type, path)).toList();
    // A deleted znode sends one event for its data watch and one for its child watch. The first
    // event removes both watches here, so the second may find none.
    check(
        fired.stream().anyMatch(this::hasMissed) || (fired.isEmpty() && type == EventType.DELETED),
        "ZK3",
        "%s of %s arrives, but the client has missed nothing",
        type,
        path);
    watches.removeAll(fired);
  }

  private boolean hasMissed(Watch watch) {
    return all.stream()
        .skip(watch.due)
        .anyMatch(event -> watch.firesOn(event.type(), event.path()));
  }

  /// The request that sets the watches on a new connection.
  TreeRequest.SetWatches onReconnect(long zxid) {
    arrived = 0;
    return new TreeRequest.SetWatches(
        zxid,
        Stream.of(Kind.values())
            .map(kind ->
                watches.stream().filter(each -> each.kind == kind).map(each -> each.path).toList())
            .toList());
  }

  /// Notes that the watches are set again on a new connection. As in ZooKeeper, persistent watches
  /// miss the changes between two connections. So does an exists watch whose znode was created and
  /// deleted meanwhile.
  void onWatchesSet() {
    watches.stream()
        .filter(each -> each.kind != Kind.DATA && each.kind != Kind.CHILDREN)
        .forEach(each -> each.due = all.size());
  }
}
