package io.quorate.store.zookeeper;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.store.storage.mvcc.KeyValues;
import io.quorate.store.storage.mvcc.Keys;
import io.quorate.store.zookeeper.wire.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads the znodes and sessions in one state of a tree.
class TreeView {
  final Keys keys;

  TreeView(Keys keys) {
    this.keys = keys;
  }

  /// Returns the value of a key; null if the key does not exist.
  @Nullable Bytes value(Bytes key) {
    var version = keys.live(key, Keys.NEWEST);
    return version == null ? null : KeyValues.value(keys.keyValue(key, version));
  }

  /// Returns the znode at a path; null if it does not exist, or if the path is not valid.
  final @Nullable Znode find(Bytes path) throws TreeException {
    var stored = ZnodePaths.isValid(path) ? value(TreeKeys.stat(path)) : null;
    try {
      return stored == null ? null : Znode.CODEC.decode(stored);
    } catch (MalformedException e) {
      throw new TreeException(ErrorCode.DATA_INCONSISTENCY);
    }
  }

  final Znode get(Bytes path) throws TreeException {
    var znode = find(path);
    if (znode == null) {
      throw new TreeException(ErrorCode.NO_NODE);
    }
    return znode;
  }

  /// Returns the session with this id; null if it has ended. A session whose record cannot be
  /// decoded counts as ended.
  final @Nullable TreeSession session(long id) {
    var stored = value(TreeKeys.session(id));
    try {
      return stored == null ? null : TreeSession.CODEC.decode(stored);
    } catch (MalformedException e) {
      return null;
    }
  }

  /// The stored keys that are attached to a session, in order.
  final List<Bytes> keysOf(long session) {
    var found = new ArrayList<Bytes>();
    try (var walk = keys.attached(session)) {
      while (walk.next()) {
        found.add(walk.key());
      }
    }
    return found;
  }
}
