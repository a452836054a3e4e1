package io.quorate.store.state;

import io.quorate.base.Bytes;
import io.quorate.store.etcd.command.GroupKind;
import io.quorate.store.storage.engine.Engine.Family;
import io.quorate.store.storage.engine.EngineView.Cursor;
import io.quorate.store.storage.mvcc.Keys;
import io.quorate.store.storage.mvcc.Layout;
import io.quorate.store.storage.mvcc.StoreView;
import io.quorate.store.storage.mvcc.Version;
import io.quorate.store.storage.space.PrefixTally;
import io.quorate.store.zookeeper.TreeKeys;
import io.quorate.store.zookeeper.ZnodePaths;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Measures how much is stored under each key prefix, in steps. It reads only the index, which has
/// the size of each version. The scan keeps no snapshot between its steps, so each step may see a
/// later state.
///
/// A znode has up to three keys, each of which is its path after a different prefix, called a head.
/// The scan merges the ranges of these heads in the order of the paths.
public final class PrefixScan {
  /// The limits of one step of the scan: the number of index entries, and the bytes of their keys.
  static final int STEP_ENTRIES = 4_096;

  static final int STEP_BYTES = 1 << 20;

  private final boolean isTree;
  private final List<Bytes> heads;
  private final Bytes escapedPrefix;
  private final PrefixTally tally;

  /// The index entry at which the next step of the scan begins. In a tree of znodes, it omits the
  /// key prefix that precedes a znode's path.
  private Bytes position;

  /// Creates a scan of the keys that begin with `prefix`.
  ///
  /// @param prefix in a tree, the beginning of a path
  /// @param separator is ignored in a tree
  /// @param limit see [PrefixTally]
  public PrefixScan(GroupKind kind, Bytes prefix, byte separator, int limit) {
    this.isTree = kind == GroupKind.TREE;
    var root = ZnodePaths.ROOT;
    var common = isTree && !prefix.startsWith(root) ? root.concat(prefix) : prefix;
    this.heads = isTree ? TreeKeys.HEADS : List.of(Bytes.EMPTY);
    this.escapedPrefix = Layout.escaped(common);
    this.tally = new PrefixTally(common, isTree ? root.at(0) : separator, limit);
    this.position = escapedPrefix;
  }

  /// Scans the next entries of the index, up to the limits of one step.
  ///
  /// @return whether another step is needed
  boolean step(StoreView state) {
    var cursors = new ArrayList<Cursor>();
    try {
      for (var head : heads) {
        var end = head.concat(escapedPrefix).endOfPrefix();
        cursors.add(state.engine().cursor(Family.IDX, head.concat(position), end));
      }
      int entries = 0;
      long bytes = 0;
      for (var next = first(cursors); next != null; next = first(cursors)) {
        if (entries >= STEP_ENTRIES || bytes >= STEP_BYTES) {
          position = next;
          return true;
        }
        // Index entries that differ only in their heads (the key prefixes before a znode's path)
        // are read from all cursors in the same step, because the next step resumes at a later key.
        for (int i = 0; i < heads.size(); i++) {
          var cursor = cursors.get(i);
          if (cursor.isValid() && cursor.key().from(heads.get(i).length()).equals(next)) {
            add(heads.get(i), cursor, state);
            cursor.next();
            entries++;
            bytes += next.length();
          }
        }
      }
      return false;
    } finally {
      cursors.forEach(Cursor::close);
    }
  }

  PrefixTally.Result finish() {
    return tally.finish();
  }

  /// Returns the smallest of the cursors' current index entries, without the key prefix that
  /// precedes a znode's path, or null if all cursors are at their end.
  private @Nullable Bytes first(List<Cursor> cursors) {
    Bytes first = null;
    for (int i = 0; i < heads.size(); i++) {
      if (cursors.get(i).isValid()) {
        var entry = cursors.get(i).key().from(heads.get(i).length());
        first = first == null || entry.compareTo(first) < 0 ? entry : first;
      }
    }
    return first;
  }

  private void add(Bytes head, Cursor entry, StoreView state) {
    var escaped = Layout.escapedKeyOf(entry.key());
    var key = Layout.unescaped(escaped);
    var version = Version.ofStored(entry.value());
    var name = isTree ? TreeKeys.countedFor(key.from(head.length())) : key;
    if (Layout.isNewest(entry.key(), escaped)
        && !state.keys().pending().hides(key, version, Keys.NEWEST)) {
      tally.addLive(name, head.isEmpty() ? 1 : 0, version.countedBytes());
    } else {
      tally.addHistory(name, version.countedBytes());
    }
  }
}
