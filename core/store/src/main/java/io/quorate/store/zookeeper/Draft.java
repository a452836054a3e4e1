package io.quorate.store.zookeeper;

import io.quorate.base.Bytes;
import io.quorate.store.etcd.keys.KvWrites;
import io.quorate.store.zookeeper.wire.Acl;
import io.quorate.store.zookeeper.wire.EventType;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The uncommitted changes of one revision of a tree. Reads through the draft see them, but the
/// store gets them only at [#commit], which writes the last value of each key.
final class Draft extends TreeView {
  private record Put(Bytes value, long lease) {}

  private final KvWrites writes;

  /// The new value of each changed key; null for a deleted key.
  private final Map<Bytes, @Nullable Put> changed = new LinkedHashMap<>();

  private final List<TreeChange> changes = new ArrayList<>();
  private final Map<Bytes, TreeChange.Children> childrenByParent = new TreeMap<>();

  Draft(KvWrites writes) {
    super(writes.keys());
    this.writes = writes;
  }

  /// The revision that the changes will have.
  long zxid() {
    return writes.revision() + 1;
  }

  @Override
  @Nullable Bytes value(Bytes key) {
    var put = changed.get(key);
    if (put != null) {
      return put.value;
    }
    return changed.containsKey(key) ? null : super.value(key);
  }

  void put(Bytes key, Bytes value, long lease) {
    changed.put(key, new Put(value, lease));
  }

  void remove(Bytes key) {
    changed.put(key, null);
  }

  void putSession(long id, TreeSession session) {
    put(TreeKeys.session(id), TreeSession.CODEC.encode(session), id);
  }

  void putStat(Bytes path, Znode znode) {
    put(TreeKeys.stat(path), Znode.CODEC.encode(znode), znode.owner());
    reportIfRestricted(path, znode);
  }

  /// Reports to the observer if a znode's ACL restricts access. This is also called for the old ACL
  /// of a znode that loses it, because an import or an older version may have written that ACL
  /// without a report.
  void reportIfRestricted(Bytes path, Znode znode) {
    if (!znode.acl().equals(Acl.OPEN)
        && RestrictionScan.restricts(TreeKeys.stat(path), znode.acl())) {
      report(new TreeChange.Restriction());
    }
  }

  void putZnode(Bytes path, Znode znode, @Nullable Bytes data) {
    put(path, data == null ? Bytes.EMPTY : data, znode.owner());
    putStat(path, znode);
  }

  void create(Bytes path, Znode znode, @Nullable Bytes data, Znode parent) {
    putZnode(path, znode, data);
    if (znode.isSwept()) {
      put(TreeKeys.sweep(path), Bytes.EMPTY, 0);
    }
    report(EventType.CREATED, path, znode);
    countChild(path, parent, 1);
  }

  void delete(Bytes path, Znode znode, Znode parent) {
    remove(path);
    remove(TreeKeys.stat(path));
    reportIfRestricted(path, znode);
    if (znode.isSwept()) {
      remove(TreeKeys.sweep(path));
    }
    var owner = znode.owner() == 0 ? null : session(znode.owner());
    if (owner != null) {
      putSession(znode.owner(), owner.counting(path, -1));
    }
    report(EventType.DELETED, path, znode);
    countChild(path, parent, -1);
  }

  /// Deletes a znode on behalf of the tree itself, not of a client, so no ACL applies. A damaged
  /// znode is skipped.
  void discard(Bytes path) {
    try {
      delete(path, get(path), get(ZnodePaths.parent(path)));
    } catch (TreeException e) {
      // The error is ignored, because no client waits for this delete.
    }
  }

  private void countChild(Bytes child, Znode parent, int count) {
    var before = parent.children();
    var after =
        new Znode.Children(zxid(), before.made() + Math.max(count, 0), before.count() + count);
    var path = ZnodePaths.parent(child);
    putStat(path, parent.with(after));
    report(EventType.CHILDREN_CHANGED, path, parent);
    childrenByParent
        .computeIfAbsent(
            path, _ -> new TreeChange.Children(path, before.pzxid(), zxid(), new TreeMap<>()))
        .names()
        .put(child.from(ZnodePaths.lastSlash(child) + 1), count > 0);
  }

  void report(EventType type, Bytes path, Znode znode) {
    report(
        new TreeChange.Event(
            zxid(), type, path, znode.acl(), znode.content().length(), znode.owner() != 0));
  }

  void report(TreeChange change) {
    changes.add(change);
  }

  /// Writes the draft's changes to the store, and then reports them to the observer in order.
  void commit(Consumer<TreeChange> observer) {
    writes.atOnce(write ->
        changed.forEach((key, put) -> {
          if (put == null) {
            write.remove(key);
          } else {
            write.set(key, put.value, put.lease);
          }
        }));
    childrenByParent.values().forEach(observer);
    changes.forEach(observer);
  }
}
