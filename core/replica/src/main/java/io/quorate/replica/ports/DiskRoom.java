package io.quorate.replica.ports;

/// The free space on a node's disk, as it was last measured, and what one group may take of it. Any
/// thread may ask for the sizes.
public interface DiskRoom {
  /// A purpose for which the disk's reserve of free space is used. Each purpose has a *grant*: the
  /// most space that all groups of the node together may take for it. Only [#DELETES] and
  /// [#MARKERS] are [charged][DiskRoom#charge], because only these grants are used by many groups
  /// at once.
  enum Purpose {
    /// The reserve space for the history that small deletes write between two compactions, while
    /// puts are refused.
    DELETES(8),

    /// The reserve space for the growth of the group `default`, on a node that has stopped
    /// following its other groups.
    DIRECTORY(8),

    /// The reserve space for the copy of one value file. No value file is larger than this grant,
    /// and a disk without room makes only one copy at a time.
    VALUE_COPY(4),

    /// The reserve space for the tombstones that the storage engine keeps for removed entries until
    /// it has rewritten their files. This grant shrinks with the free space, because removals have
    /// to go on until the last byte.
    MARKERS(4),

    /// The reserve space that rewrites must leave free while they copy data, for the journal and
    /// for the flushes of the storage engine.
    FLUSHES(8);

    private final int divisor;

    Purpose(int divisor) {
      this.divisor = divisor;
    }
  }

  /// A disk with unlimited free space, for work that is not part of a running node.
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

  /// The size of the *reserve*: free space that is kept for the journal, and for the work that
  /// frees space. Such work needs free space because a rewrite makes its copy before it deletes the
  /// original.
  long reserveBytes();

  default long grantOf(Purpose purpose) {
    return (purpose == Purpose.MARKERS ? freeBytes() : reserveBytes()) / purpose.divisor;
  }

  /// Returns the part of the reserve space for a purpose that is guaranteed to this group, whatever
  /// the other groups take. Half of the space for each purpose is divided equally among the groups,
  /// so that no group can block the others.
  default long shareOf(Purpose purpose) {
    return grantOf(purpose) / 2;
  }

  /// Records how much of the disk's reserve this group has taken for a purpose. Only the node's
  /// loop may call it.
  ///
  /// @return whether the group may take more
  default boolean charge(Purpose purpose, long bytes) {
    return bytes < grantOf(purpose);
  }

  /// The space that a copy needs: a quarter more than its size, because the engine rewrites its
  /// files.
  static long withMargin(long bytes) {
    return bytes + bytes / 4;
  }

  /// The largest copy that fits into some space [with its margin][#withMargin].
  static long withoutMargin(long bytes) {
    return bytes - bytes / 5;
  }

  default boolean hasRoom() {
    return roomBytes() > 0;
  }

  /// Returns the free space that is available to work that can wait: further replicas, and the
  /// history of large deletes. That space ends well before the reserve, so that such work never
  /// makes the disk full.
  default long roomBytes() {
    return Math.max(0, -missingRoomBytes());
  }

  /// How much more free space the disk needs before it has [room][#roomBytes]; negative if it has
  /// room.
  default long missingRoomBytes() {
    return reserveBytes() + reserveBytes() / 2 - freeBytes();
  }

  /// Returns the disk space that a rewrite may take for its temporary copy of the data, provided
  /// that the finished rewrite frees more space than it took.
  default long rewritableBytes() {
    return freeBytes() - grantOf(Purpose.FLUSHES);
  }

  /// Whether more than a quarter of the disk's reserve is still free. Below that, only work that
  /// frees space may begin.
  default boolean hasReserveLeft() {
    return freeBytes() > reserveBytes() / 4;
  }
}
