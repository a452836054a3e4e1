package io.quorate.replica.ports;

/// The free space on a node's disk, as it was last measured. Any thread may ask for the sizes.
public interface DiskRoom {
  /// For work that is not part of a running node.
  DiskRoom UNLIMITED =
      new DiskRoom() {
        @Override
        public long freeBytes() {
          return Long.MAX_VALUE;
        }

        @Override
        public long reserveBytes() {
          return 0;
        }
      };

  long freeBytes();

  /// The *reserve* is for the journal, and for the work that frees space. A rewrite needs room for
  /// its copy before it deletes the original.
  long reserveBytes();

  /// Whether only the reserve is left.
  default boolean isFull() {
    return freeBytes() < reserveBytes();
  }

  /// The space for work that can wait: further replicas, and the history of large deletes. It ends
  /// well before the reserve, so that such work never makes the disk full.
  default long roomBytes() {
    return Math.max(0, -missingRoomBytes());
  }

  /// How much more free space the disk needs before it has [room][#roomBytes]; negative if it has.
  default long missingRoomBytes() {
    return reserveBytes() + reserveBytes() / 2 - freeBytes();
  }

  /// The space for a copy that frees more when it is complete. It leaves an eighth of the reserve.
  default long rewritableBytes() {
    return freeBytes() - reserveBytes() / 8;
  }

  /// Whether a quarter of the reserve is left. Below that, only work that frees space may begin.
  default boolean hasReserveLeft() {
    return freeBytes() > reserveBytes() / 4;
  }
}
