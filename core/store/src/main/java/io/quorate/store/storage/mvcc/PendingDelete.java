package io.quorate.store.storage.mvcc;

import io.quorate.base.Bytes;
import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import java.util.List;

/// Keys that an applied write has deleted, and whose changes are not written yet. The engine still
/// has them as live keys, and [PendingDeletes] hides them.
///
/// @param revision the revision of the write
/// @param sub position of the first key's change within the revision. The changes of the other keys
///   follow in key order
/// @param count the number of keys, at least 1; or [#UNCOUNTED]
/// @param range a range that contains the deleted keys
/// @param lease if not 0, only the keys of this lease are deleted; if 0, all keys of the range are
/// @param isLeaseReused whether a new lease has the same id. The new lease's keys may then
///   overwrite the entries that attach the deleted keys to the old lease, so the deleted keys have
///   to be searched among all keys. This needs [io.quorate.base.FeatureLevel#FULL_DISKS]
public record PendingDelete(
    long revision, int sub, int count, KeyRange range, long lease, boolean isLeaseReused) {
  /// The value of `count` if the keys of a deleted lease were not counted, because counting would
  /// delay all later commands. The number is not needed, because no other change follows these keys
  /// in their revision.
  public static final int UNCOUNTED = 0;

  static final Codec<PendingDelete> CODEC =
      Codec.of(
          (delete, out) -> {
            out.varint(delete.revision);
            out.varint(delete.sub);
            out.varint(delete.count);
            KeyRange.LIST_CODEC.write(List.of(delete.range), out);
            out.u64(delete.lease);
            if (delete.isLeaseReused) {
              out.bool(true);
            }
          },
          in -> {
            long revision = in.count();
            int sub = (int) in.count();
            int count = (int) in.count();
            var ranges = KeyRange.LIST_CODEC.read(in);
            if (ranges.size() != 1) {
              throw new MalformedException("a pending delete has " + ranges.size() + " ranges");
            }
            return new PendingDelete(
                revision, sub, count, ranges.getFirst(), in.u64(), in.remaining() > 0 && in.bool());
          });

  public PendingDelete(long revision, int sub, int count, KeyRange range, long lease) {
    this(revision, sub, count, range, lease, false);
  }

  PendingDelete withReusedLease() {
    return new PendingDelete(revision, sub, count, range, lease, true);
  }

  public boolean isCounted() {
    return count != UNCOUNTED;
  }

  /// Whether the given live version of a key falls under this delete. Earlier deletes, which may
  /// already have removed the version, are not considered.
  boolean covers(Bytes key, Version version) {
    return (version.mod() < revision || (version.mod() == revision && version.sub() < sub))
        && !version.isDelete()
        && (lease == 0 || version.lease() == lease)
        && range.contains(key);
  }

  /// Returns what remains of this delete after the changes of `written` keys are written.
  ///
  /// @param next the first key that is not written
  public PendingDelete after(int written, Bytes next) {
    return new PendingDelete(
        revision,
        sub + written,
        isCounted() ? count - written : UNCOUNTED,
        new KeyRange(next, range.to(), false),
        lease,
        isLeaseReused);
  }
}
