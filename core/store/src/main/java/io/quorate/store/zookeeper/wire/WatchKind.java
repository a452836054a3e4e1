package io.quorate.store.zookeeper.wire;

import io.quorate.base.MalformedException;
import java.util.List;

/// The kinds of watches. A connection has at most one of each kind on a path.
public enum WatchKind {
  DATA,
  CHILDREN,
  PERSISTENT,
  /// A persistent watch that also covers all znodes below its path.
  RECURSIVE;

  /// Whether the first event ends the watch.
  public boolean firesOnce() {
    return this == DATA || this == CHILDREN;
  }

  public boolean firesOn(EventType type) {
    return switch (this) {
      case DATA, RECURSIVE -> type != EventType.CHILDREN_CHANGED;
      case CHILDREN -> type == EventType.CHILDREN_CHANGED || type == EventType.DELETED;
      case PERSISTENT -> true;
    };
  }

  /// Returns the kinds of watches that the type number in a request to check or remove watches
  /// stands for.
  static List<WatchKind> named(int type) throws MalformedException {
    return switch (type) {
      case 1 -> List.of(CHILDREN);
      case 2 -> List.of(DATA);
      case 3 -> List.of(values());
      case 4 -> List.of(PERSISTENT);
      case 5 -> List.of(RECURSIVE);
      default -> throw new MalformedException("unknown type of watch: " + type);
    };
  }

  /// The kind that the mode in an `addWatch` request names.
  static WatchKind ofMode(int mode) throws MalformedException {
    return switch (mode) {
      case 0 -> PERSISTENT;
      case 1 -> RECURSIVE;
      default -> throw new MalformedException("unknown mode of a watch: " + mode);
    };
  }
}
