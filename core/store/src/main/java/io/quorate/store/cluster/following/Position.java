package io.quorate.store.cluster.following;

import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import io.quorate.store.cluster.restore.LoadPart;
import io.quorate.store.storage.mvcc.Version;

/// A position in the history of keys. It lies just after the change that has this revision and this
/// sub-revision (the index of the change within its revision).
public record Position(long revision, int sub) implements Comparable<Position> {
  private static final int END = Integer.MAX_VALUE;

  /// The position of a store that was never written.
  public static final Position START = endOf(1);

  public static final Codec<Position> CODEC =
      Codec.of(
          (position, out) -> {
            out.varint(position.revision);
            out.varint(position.sub);
          },
          in -> {
            long revision = in.count();
            long sub = in.count();
            if (revision < 1 || revision > LoadPart.MAX_REVISION || sub > END) {
              throw new MalformedException("invalid position: %s.%s".formatted(revision, sub));
            }
            return new Position(revision, (int) sub);
          });

  /// The position after all changes of a revision.
  public static Position endOf(long revision) {
    return new Position(revision, END);
  }

  public static Position of(Version change) {
    return new Position(change.mod(), change.sub());
  }

  public boolean isEndOfRevision() {
    return sub == END;
  }

  /// Returns the newest revision whose changes all lie at or before this position.
  public long completeRevision() {
    return isEndOfRevision() ? revision : revision - 1;
  }

  public boolean isAfter(Position other) {
    return compareTo(other) > 0;
  }

  /// Whether the change at this position comes directly after `other`, so that no change can be
  /// missing between them. This relies on etcd having at least one change in each revision, and
  /// numbering the changes of a revision from 0.
  boolean directlyFollows(Position other) {
    return revision == other.revision
        ? sub - 1 == other.sub
        : revision - 1 == other.revision && sub == 0;
  }

  @Override
  public int compareTo(Position other) {
    return revision == other.revision
        ? Integer.compare(sub, other.sub)
        : Long.compare(revision, other.revision);
  }
}
