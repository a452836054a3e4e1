package io.quorate.store.cluster.following;

import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import io.quorate.store.cluster.restore.LoadPart;
import io.quorate.store.storage.mvcc.Version;

/// A place in the history of keys: after the change with this revision and this position within it.
public record Position(long revision, int sub) implements Comparable<Position> {
  private static final int END = Integer.MAX_VALUE;

  /// The place of a store that was never written.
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

  /// After all changes of a revision.
  public static Position endOf(long revision) {
    return new Position(revision, END);
  }

  public static Position of(Version change) {
    return new Position(change.mod(), change.sub());
  }

  public boolean isEndOfRevision() {
    return sub == END;
  }

  /// The newest revision of which no change is missing.
  public long completeRevision() {
    return isEndOfRevision() ? revision : revision - 1;
  }

  public boolean isAfter(Position other) {
    return compareTo(other) > 0;
  }

  /// Whether no change can lie between another position and this change. Each revision of etcd has
  /// changes, whose positions count from 0.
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
