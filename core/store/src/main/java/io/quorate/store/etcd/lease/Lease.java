package io.quorate.store.etcd.lease;

import io.quorate.base.Codec;
import io.quorate.store.storage.memtable.Memtable;
import io.quorate.store.storage.memtable.RecordType;
import io.quorate.store.storage.mvcc.MetaKey;
import org.jspecify.annotations.Nullable;

/// The stored record of a lease.
///
/// @param start for a lease with a long TTL, the count of ticks at its grant or last renewal: see
///   [LeaseTime]. It is 0 for any other lease, and is stored only if it is not 0
public record Lease(long ttlSeconds, long start) {
  private static final Codec<Lease> CODEC =
      Codec.of(
          (lease, out) -> {
            out.varint(lease.ttlSeconds);
            if (lease.start > 0) {
              out.varint(lease.start);
            }
          },
          in -> new Lease(in.count(), in.remaining() == 0 ? 0 : in.count()));

  public static final RecordType<Lease> RECORDS = RecordType.of(MetaKey.LEASE, CODEC);

  /// Writes the record of a lease to the memtable.
  ///
  /// @param lease null to delete the record
  public static void put(Memtable memtable, long id, @Nullable Lease lease) {
    RECORDS.put(memtable, MetaKey.LEASE.with(id), lease, 0);
  }
}
