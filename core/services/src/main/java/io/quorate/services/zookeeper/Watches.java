package io.quorate.services.zookeeper;

import io.quorate.base.Bytes;
import io.quorate.base.accounts.Charge;
import io.quorate.services.rpc.RpcError;
import io.quorate.store.zookeeper.TreeChange;
import io.quorate.store.zookeeper.ZnodePaths;
import io.quorate.store.zookeeper.wire.WatchKind;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The watches of one connection. One change gives the connection at most one event.
///
/// While a worker or a command reads for the connection, its events are *paused*, because only the
/// result shows which changes the read has seen.
final class Watches {
  /// The estimated heap use of the watches on a path, without the path.
  private static final int PATH_OVERHEAD = 320;

  interface Client {
    void onEvent(TreeChange.Event event);

    void close(RpcError why);
  }

  private final WatchTable table;
  private final Client client;
  private final Charge charge;
  private final Map<Bytes, EnumSet<WatchKind>> byPath = new LinkedHashMap<>();
  private int recursive;

  /// The last change in the [WatchTable]'s list of kept changes that this connection has handled;
  /// null unless the connection's events are paused.
  private WatchTable.@Nullable Link handled;

  private boolean isEnded;

  Watches(WatchTable table, Client client, Charge charge) {
    this.charge = charge;
    this.table = table;
    this.client = client;
  }

  /// Adds a watch, or closes the connection if the watch does not fit into memory.
  void add(Bytes path, WatchKind kind) {
    if (isEnded) {
      return;
    }
    var kinds = byPath.get(path);
    if (kinds == null) {
      if (!charge.hasRoom(PATH_OVERHEAD + path.length())) {
        client.close(Closing.TOO_MANY_WATCHES);
        return;
      }
      var kept = path.compact();
      kinds = EnumSet.noneOf(WatchKind.class);
      byPath.put(kept, kinds);
      table.add(kept, this);
      charge.add(PATH_OVERHEAD + path.length());
    }
    if (kinds.add(kind)) {
      count(kind, 1);
    }
  }

  private void count(WatchKind kind, int by) {
    recursive += kind == WatchKind.RECURSIVE ? by : 0;
    table.count(kind, by);
  }

  boolean contains(Bytes path, List<WatchKind> kinds) {
    var present = byPath.get(path);
    return present != null && kinds.stream().anyMatch(present::contains);
  }

  /// Removes the watches of the given kinds from a path.
  ///
  /// @return whether there was such a watch
  boolean remove(Bytes path, List<WatchKind> kinds) {
    var present = byPath.get(path);
    if (present == null) {
      return false;
    }
    int before = present.size();
    for (var kind : kinds) {
      if (present.remove(kind)) {
        count(kind, -1);
      }
    }
    if (present.isEmpty()) {
      byPath.remove(path);
      table.remove(path, this);
      charge.add(-(PATH_OVERHEAD + path.length()));
    }
    return present.size() < before;
  }

  /// Removes all watches, and takes no further ones.
  void clear() {
    isEnded = true;
    List.copyOf(byPath.keySet()).forEach(path -> remove(path, List.of(WatchKind.values())));
    resume();
  }

  /// Fires the watches that a newly applied change triggers, unless the connection's events are
  /// paused.
  void onEvent(TreeChange.Event event) {
    if (handled == null) {
      fire(event);
    }
  }

  private void fire(TreeChange.Event event) {
    var fired = new ArrayList<WatchKind>(2);
    for (var kind : byPath.getOrDefault(event.path(), EnumSet.noneOf(WatchKind.class))) {
      if (kind.firesOn(event.type())) {
        fired.add(kind);
      }
    }
    if (!fired.isEmpty() || isWatchedFromAbove(event)) {
      fired.removeIf(kind -> !kind.firesOnce());
      remove(event.path(), fired);
      client.onEvent(event);
    }
  }

  private boolean isWatchedFromAbove(TreeChange.Event event) {
    return recursive > 0
        && WatchKind.RECURSIVE.firesOn(event.type())
        && ZnodePaths.ancestors(event.path()).stream()
            .anyMatch(above -> contains(above, List.of(WatchKind.RECURSIVE)));
  }

  void pause() {
    handled = table.pause(this);
  }

  /// Fires the watches for the changes, up to a revision, that the [WatchTable] has kept while this
  /// connection's events were paused.
  void fireUpTo(long revision) {
    while (handled != null && handled.isFollowedUpTo(revision)) {
      handled = handled.next();
      if (!byPath.isEmpty()) {
        fire(handled.event());
      }
    }
  }

  /// Ends the pause of the connection's events, after firing the watches for the changes of the
  /// pause that it has not handled yet.
  void resume() {
    fireUpTo(Long.MAX_VALUE);
    handled = null;
    table.resume(this);
  }

  /// Closes the connection, because the [WatchTable] has stopped keeping the changes that occur
  /// while the connection's events are paused.
  void onOverflow() {
    client.close(Closing.SLOW_READ);
  }
}
