package io.quorate.store.zookeeper;

import io.quorate.base.Bytes;
import io.quorate.store.zookeeper.wire.Acl;
import io.quorate.store.zookeeper.wire.EventType;
import java.util.SortedMap;
import java.util.function.Consumer;

/// What a command has done in a tree. The changed keys alone would not show that: they hide a znode
/// that one multi both creates and deletes.
public sealed interface TreeChange {
  /// A change of a znode that may trigger watches.
  ///
  /// @param acl the ACL of the znode, which must allow a watcher to read
  /// @param dataBytes the size of the znode's data
  record Event(long zxid, EventType type, Bytes path, Acl acl, int dataBytes, boolean isEphemeral)
      implements TreeChange {}

  /// All changes of one revision to the children of a znode.
  ///
  /// @param pzxidBefore the parent's `pzxid` before the first of these changes
  /// @param names for each child that was created or deleted, whether it exists now
  record Children(Bytes parent, long pzxidBefore, long pzxid, SortedMap<Bytes, Boolean> names)
      implements TreeChange {}

  /// Reports that a session has a new connection, whose number is `connection`.
  record Reconnection(long session, long connection) implements TreeChange {}

  record SessionEnd(long session) implements TreeChange {}

  /// Reports that a znode has or had a restrictive ACL, which is one that does not grant everything
  /// to everyone.
  record Restriction() implements TreeChange {}

  /// Reports that an image has replaced the whole tree. The changes that led to the image's state
  /// were not reported.
  record Replacement() implements TreeChange {}

  /// Receives the changes of each revision of a tree, after that revision is written.
  interface Observer extends Consumer<TreeChange> {}
}
