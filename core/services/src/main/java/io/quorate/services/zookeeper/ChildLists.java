package io.quorate.services.zookeeper;

import io.quorate.base.Bytes;
import io.quorate.store.zookeeper.ChildList;
import io.quorate.store.zookeeper.TreeChange;
import io.quorate.store.zookeeper.TreeRead;
import io.quorate.store.zookeeper.wire.Operation;
import io.quorate.store.zookeeper.wire.Packet;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A cache of the lists of children that were read most recently in a tree. With it, the loop
/// answers a request for such a list without the storage engine.
///
/// The recipes for locks and elections read a list right after they have changed it. So the changes
/// to a list are collected, and merged into the list when it is requested. A cached list may still
/// be outdated, so each read compares the list's `pzxid` with that of the parent.
final class ChildLists {
  /// The maximum size of all lists together. One list may take all of it, because ZooKeeper's
  /// clients accept lists of up to 1 MiB.
  private static final int MAX_BYTES = 1 << 20;

  private static final int MAX_CHANGE_BYTES = MAX_BYTES / 8;

  /// The limit on the changes that are collected for a cached list. A list is dropped if it gets
  /// this many changes without being read.
  private static final int MAX_CHANGES = 256;

  /// The estimated heap use of a list, or of a changed name, without its bytes.
  private static final int OVERHEAD = 200;

  /// The cache entry of one parent: its list of children, and the changes that are not merged into
  /// the list yet.
  private static final class Known {
    /// The cached list of children; null until a scan of the children has ended. Changes are
    /// collected meanwhile, because the scan may miss them.
    @Nullable ChildList list;

    final ArrayDeque<TreeChange.Children> changes = new ArrayDeque<>(1);
    long changeBytes;

    /// The bytes with which this parent's list and its collected changes count toward the size of
    /// the cache.
    long bytes;

    /// Merges the collected changes into the cached list of children, or drops the list if a change
    /// is missing among them.
    void mergeChanges() {
      var old = list;
      if (old == null || changes.isEmpty()) {
        return;
      }
      var names = new TreeMap<Bytes, Boolean>();
      long pzxid = old.pzxid();
      for (var change : changes) {
        if (change.pzxid() <= old.pzxid()) {
          continue; // the scan that produced the list has already seen this change
        } else if (change.pzxidBefore() != pzxid) {
          list = null;
          return;
        }
        names.putAll(change.names());
        pzxid = change.pzxid();
      }
      list = old.with(names, pzxid);
      changes.clear();
      changeBytes = 0;
    }
  }

  /// The cached lists of children, by the path of their parent, the least recently used first.
  private final LinkedHashMap<Bytes, Known> lists = new LinkedHashMap<>(16, 0.75f, true);

  private long bytes;

  /// Returns the cached lists of children that the given requests ask for, by the path of the
  /// parent. A worker thread may read the result.
  Map<Bytes, ChildList> askedFor(List<Packet> packets) {
    var found = new TreeMap<Bytes, ChildList>();
    for (var packet : packets) {
      if (packet.operation() instanceof Operation.GetChildren get) {
        var known = knownOf(get.path());
        known.mergeChanges();
        if (known.list != null) {
          found.put(get.path(), known.list);
        }
        resize(get.path(), known);
      }
    }
    return found;
  }

  private Known knownOf(Bytes parent) {
    var known = lists.get(parent);
    if (known == null) {
      known = new Known();
      lists.put(parent.compact(), known);
    }
    return known;
  }

  void learnFrom(TreeRead.Result result) {
    var outdated = result.outdated();
    if (outdated != null) {
      var known = knownOf(outdated.parent());
      known.mergeChanges();
      if (known.list != null && known.list.pzxid() == outdated.pzxid()) {
        known.list = null;
      }
      resize(outdated.parent(), known);
    }
    result.scanned().forEach(this::add);
  }

  private void add(ChildList list) {
    var known = knownOf(list.parent());
    if (known.list == null || known.list.pzxid() <= list.pzxid()) {
      known.list = new ChildList(list.parent().compact(), list.pzxid(), list.names());
    }
    resize(list.parent(), known);
  }

  /// Records created and deleted children if their parent's list is in the cache. The names are
  /// copied, because they are slices of a larger command.
  void onChange(TreeChange.Children change) {
    var known = lists.get(change.parent());
    if (known != null) {
      var names = new TreeMap<Bytes, Boolean>();
      change
          .names()
          .forEach((name, exists) -> {
            names.put(name.compact(), exists);
            known.changeBytes += OVERHEAD + name.length();
          });
      known.changes.add(
          new TreeChange.Children(Bytes.EMPTY, change.pzxidBefore(), change.pzxid(), names));
      resize(change.parent(), known);
    }
  }

  /// Updates the size of the cache after a parent's list or its collected changes have changed. It
  /// drops that list if it is too large or has too many changes, and evicts the least recently used
  /// lists while the cache is too large.
  private void resize(Bytes parent, Known known) {
    long listBytes =
        OVERHEAD + parent.length() + (known.list == null ? 0L : known.list.names().length());
    bytes += listBytes + known.changeBytes - known.bytes;
    known.bytes = listBytes + known.changeBytes;
    if (known.bytes > MAX_BYTES
        || known.changeBytes > MAX_CHANGE_BYTES
        || known.changes.size() > MAX_CHANGES) {
      lists.remove(parent);
      bytes -= known.bytes;
    }
    while (bytes > MAX_BYTES) {
      bytes -= lists.pollFirstEntry().getValue().bytes;
    }
  }

  void clear() {
    lists.clear();
    bytes = 0;
  }
}
