package io.quorate.store.etcd.command;

import io.quorate.base.Bytes;
import io.quorate.base.FeatureLevel;
import io.quorate.store.storage.mvcc.KeyValues;
import io.quorate.store.storage.mvcc.Keys;

/// The kind of a group, which determines the meaning of its keys. The kind follows from marker
/// keys, so images and snapshots carry it.
public enum GroupKind {
  /// The group holds ordinary keys, as in etcd.
  PLAIN,

  /// The group's keys are the znodes of ZooKeeper's clients. A group that is a tree never changes
  /// its kind.
  TREE,

  /// The group is the log of a user's state machine: see [MachineHead].
  MACHINE_LOG;

  public static final Bytes TREE_MARK = Bytes.utf8("quorate/zookeeper");
  public static final Bytes TREE_MARK_VALUE = Bytes.utf8("a tree of znodes, format 1");

  /// The kind that the marker keys give a group. Below the feature level of a kind, its marker is a
  /// key like any other.
  public static GroupKind of(Keys keys, long featureLevel) {
    var mark =
        FeatureLevel.TREES.isReachedAt(featureLevel) ? keys.live(TREE_MARK, Keys.NEWEST) : null;
    if (mark != null && KeyValues.value(keys.keyValue(TREE_MARK, mark)).equals(TREE_MARK_VALUE)) {
      return TREE;
    }
    return ofOtherThanTree(keys, featureLevel);
  }

  static GroupKind ofOtherThanTree(Keys keys, long featureLevel) {
    return FeatureLevel.MACHINES.isReachedAt(featureLevel)
            && keys.live(MachineHead.KEY, Keys.NEWEST) != null
        ? MACHINE_LOG
        : PLAIN;
  }
}
