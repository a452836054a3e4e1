package io.quorate.store.etcd.request;

import io.quorate.base.Bytes;
import io.quorate.store.storage.mvcc.KeyRange;
import io.quorate.store.storage.mvcc.KeySet;
import java.util.ArrayList;
import java.util.List;

/// The keys that a request reads at the newest revision, and those that it may write.
public record Footprint(KeySet read, KeySet written) {
  public static Footprint reading(List<KeyRange> keys) {
    return of(keys, List.of());
  }

  public static Footprint writing(List<KeyRange> keys) {
    return of(List.of(), keys);
  }

  public static Footprint of(List<KeyRange> read, List<KeyRange> written) {
    return new Footprint(new KeySet(read), new KeySet(written));
  }

  public static Footprint of(TransactionPart part) {
    return new Footprint(new KeySet(SeenRange.keysOf(part.reads())), of(part.writes()).written);
  }

  public static Footprint of(Request.Op op) {
    var read = new ArrayList<KeyRange>();
    var written = new ArrayList<KeyRange>();
    collect(op, read, written);
    return of(read, written);
  }

  /// Returns the footprint of a command that ends a lease. It counts as a write of all keys,
  /// because only the storage engine knows the keys of the lease.
  public static Footprint ofLeaseEnd() {
    return writing(List.of(KeyRange.ALL));
  }

  private static void collect(Request.Op op, List<KeyRange> read, List<KeyRange> written) {
    switch (op) {
      case Request.Put put -> written.add(KeyRange.of(put.key(), Bytes.EMPTY));
      case Request.DeleteRange delete -> written.add(delete.keys());
      case Request.Range range when range.revision() <= 0 -> read.add(range.keys());
      case Request.Txn txn -> {
        txn.compares().forEach(each -> read.add(each.keys()));
        txn.success().forEach(each -> collect(each, read, written));
        txn.failure().forEach(each -> collect(each, read, written));
      }
      case Request.Range _, Request.Nothing _ -> {}
    }
  }

  /// Whether one of the two footprints writes a key that the other one reads or writes.
  public boolean conflictsWith(Footprint other) {
    return written.overlaps(other.written)
        || written.overlaps(other.read)
        || read.overlaps(other.written);
  }

  public boolean isCoveredBy(KeySet keys) {
    return read.ranges().stream().allMatch(keys::covers)
        && written.ranges().stream().allMatch(keys::covers);
  }
}
