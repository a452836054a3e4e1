package io.quorate.server.restore.zookeeper;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.server.restore.Progress;
import io.quorate.store.etcd.command.GroupKind;
import io.quorate.store.state.snapshot.StoreImport;
import io.quorate.store.storage.mvcc.Version;
import io.quorate.store.zookeeper.BuiltIn;
import io.quorate.store.zookeeper.TreeKeys;
import io.quorate.store.zookeeper.Znode;
import io.quorate.store.zookeeper.ZnodePaths;
import io.quorate.store.zookeeper.wire.Acl;
import io.quorate.store.zookeeper.wire.Identity;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The znodes of a ZooKeeper, in memory. Their children are counted only in [#finish].
final class MemoryTree {
  static final Identity NOBODY = new Identity(Bytes.EMPTY, Bytes.EMPTY);

  /// The placeholder for an ACL that a snapshot lacks. That can happen if the znode changed while
  /// the snapshot was taken, and a later transaction then has the ACL.
  static final Acl UNKNOWN_ACL = new Acl(List.of(new Acl.Entry(0, NOBODY)));

  private static final Bytes QUOTAS = Bytes.utf8("/zookeeper/quota/");

  record Stored(Znode znode, Bytes data) {}

  private final TreeMap<Bytes, Stored> znodes = new TreeMap<>();
  private long ephemerals;
  private long newestZxid;

  /// Stores a znode. Its path and data are copied if they are slices of a larger transaction.
  void put(Bytes path, Znode znode, @Nullable Bytes data) {
    var kept = znode.acl().equals(Acl.OPEN) ? znode.with(Acl.OPEN, znode.aversion()) : znode;
    znodes.put(path.compact(), new Stored(kept, data == null ? Bytes.EMPTY : data.compact()));
    // The configuration znode is skipped, because it has a version number of its own in place of a
    // zxid.
    if (!path.equals(BuiltIn.CONFIG)) {
      reach(Math.max(znode.content().mzxid(), znode.children().pzxid()));
    }
  }

  /// Records that the tree may contain changes up to the given zxid, unless a higher zxid is
  /// already recorded.
  void reach(long zxid) {
    newestZxid = Math.max(newestZxid, zxid);
  }

  long newestZxid() {
    return newestZxid;
  }

  void remove(Bytes path) {
    znodes.remove(path);
  }

  /// Applies a change to the metadata of a znode, and keeps its data.
  ///
  /// @return false if the znode is missing
  boolean change(Bytes path, UnaryOperator<Znode> change) {
    return znodes.computeIfPresent(path, (_, old) -> new Stored(change.apply(old.znode), old.data))
        != null;
  }

  /// Replaces the data of a znode.
  ///
  /// @return false if the znode is missing
  boolean setData(Bytes path, Znode.Content content, @Nullable Bytes data) {
    var old = znodes.get(path);
    if (old != null) {
      put(path, old.znode.with(content), data);
    }
    return old != null;
  }

  /// Drops the ephemerals, checks all other znodes, and counts their children.
  void finish() throws MalformedException {
    ephemerals = znodes.values().stream().filter(MemoryTree::isEphemeral).count();
    znodes.values().removeIf(MemoryTree::isEphemeral);
    // The configuration znode is dropped, because it lists the old servers, to which some clients
    // would return.
    znodes.remove(BuiltIn.CONFIG);
    addBuiltIn();
    for (var each : znodes.entrySet()) {
      var path = each.getKey();
      if (!ZnodePaths.isValid(path)) {
        throw new MalformedException("a znode has the invalid path " + path);
      } else if (!path.equals(ZnodePaths.ROOT)
          && !change(ZnodePaths.parent(path), MemoryTree::withOneMoreChild)) {
        throw new MalformedException("the parent of %s is missing".formatted(path));
      }
    }
  }

  /// Adds those znodes of an empty ZooKeeper that are missing.
  void addBuiltIn() {
    BuiltIn.ZNODES.forEach((path, znode) ->
        znodes.putIfAbsent(path, new Stored(znode.with(new Znode.Children(0, 0, 0)), Bytes.EMPTY)));
  }

  private static boolean isEphemeral(Stored stored) {
    return stored.znode.lifetime().kind() == Znode.Kind.EPHEMERAL;
  }

  private static Znode withOneMoreChild(Znode parent) {
    var before = parent.children();
    return parent.with(new Znode.Children(before.pzxid(), before.made(), before.count() + 1));
  }

  /// Returns all znodes sorted by path, so parents come before their children.
  SortedMap<Bytes, Stored> znodes() {
    return Collections.unmodifiableSortedMap(znodes);
  }

  LargestZnode largest() {
    var largest =
        Collections.max(
            znodes.entrySet(),
            Comparator.comparingInt(
                each -> each.getKey().length() + each.getValue().data.length()));
    return new LargestZnode(largest.getKey().toUtf8(), largest.getValue().data.length());
  }

  int size() {
    return znodes.size();
  }

  /// The number of dropped ephemerals.
  long ephemerals() {
    return ephemerals;
  }

  List<Bytes> paths(Predicate<Znode> test) {
    return znodes.entrySet().stream()
        .filter(each -> test.test(each.getValue().znode))
        .map(Map.Entry::getKey)
        .toList();
  }

  boolean hasQuotas() {
    var first = znodes.ceilingKey(QUOTAS);
    return first != null && first.startsWith(QUOTAS);
  }

  /// Writes the keys of the tree. The marker key of the tree and each znode get one revision each.
  ///
  /// @param after the revision before the first one
  void writeTo(StoreImport.Sink sink, long after, Progress progress) {
    long revision = after + 1;
    sink.change(created(revision, 0), GroupKind.TREE_MARK, GroupKind.TREE_MARK_VALUE);
    for (var each : znodes.entrySet()) {
      revision++;
      var znode = each.getValue().znode;
      sink.change(created(revision, 0), each.getKey(), each.getValue().data);
      sink.change(created(revision, 1), TreeKeys.stat(each.getKey()), Znode.CODEC.encode(znode));
      if (znode.isSwept()) {
        sink.change(created(revision, 2), TreeKeys.sweep(each.getKey()), Bytes.EMPTY);
      }
      progress.onProgress(Progress.Step.RESTORING, revision - after, znodes.size());
    }
  }

  private static Version created(long revision, int sub) {
    return new Version(revision, sub, revision, 1, 0);
  }
}
