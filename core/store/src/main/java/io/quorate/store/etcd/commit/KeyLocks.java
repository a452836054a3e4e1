package io.quorate.store.etcd.commit;

import io.quorate.base.Bytes;
import io.quorate.store.etcd.commit.TransactionRecord.Holding;
import io.quorate.store.etcd.commit.TransactionRecord.Prepared;
import io.quorate.store.etcd.commit.TransactionRecord.Reserved;
import io.quorate.store.etcd.request.Footprint;
import io.quorate.store.etcd.request.Request;
import io.quorate.store.etcd.request.SeenRange;
import io.quorate.store.etcd.request.TransactionId;
import io.quorate.store.etcd.request.TransactionPart;
import io.quorate.store.storage.mvcc.KeyRange;
import io.quorate.store.storage.mvcc.KeySet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The locks of transactions. They also cover keys that do not exist.
///
/// | lock | stops others from |
/// | --- | --- |
/// | on a key that a prepared transaction will write | reading and writing it |
/// | on keys that a prepared transaction has read | writing them |
/// | on keys that a transaction has reserved | writing and reserving them |
/// | on the sequence number of a transaction, in its coordinator | using or settling that number |
///
/// Each query returns the owner of a lock that is in the way, or null. A transaction is not stopped
/// by its own locks.
final class KeyLocks {

  private final TreeMap<Bytes, TransactionId> written = new TreeMap<>();

  /// The transactions that have read or reserved each single key. No other transaction may write
  /// these keys.
  private final TreeMap<Bytes, TreeSet<TransactionId>> read = new TreeMap<>();

  /// The ranges that each transaction has read or reserved. No other transaction may write to these
  /// ranges.
  private final Map<TransactionId, KeySet> readRanges = new TreeMap<>();

  private final Map<TransactionId, KeySet> reserved = new TreeMap<>();
  private final TreeMap<Long, TreeSet<TransactionId>> leases = new TreeMap<>();

  /// The transactions on which this group has voted yes as their coordinator.
  private final TreeSet<TransactionId> numbers = new TreeSet<>();

  static List<Bytes> writtenKeys(TransactionPart part) {
    var keys = new ArrayList<Bytes>();
    for (var op : part.writes().success()) {
      switch (op) {
        case Request.Put put -> keys.add(put.key());
        case Request.DeleteRange delete -> keys.add(delete.key());
        default -> throw new IllegalArgumentException("not a write of a single key: " + op);
      }
    }
    return keys;
  }

  void add(Holding by) {
    switch (by) {
      case Prepared prepared -> {
        writtenKeys(prepared.part()).forEach(key -> written.put(key, by.id()));
        addReads(SeenRange.keysOf(prepared.part().reads()), by.id());
        prepared
            .leases()
            .forEach(id -> leases.computeIfAbsent(id, key -> new TreeSet<>()).add(by.id()));
        if (prepared.ballot() != null && prepared.ballot().isInCoordinator()) {
          numbers.add(by.id());
        }
      }
      case Reserved reservation -> {
        addReads(reservation.ranges(), by.id());
        reserved.put(by.id(), new KeySet(reservation.ranges()));
      }
    }
  }

  private void addReads(List<KeyRange> all, TransactionId by) {
    var ranges = new ArrayList<KeyRange>();
    for (var keys : all) {
      if (keys.isSingle()) {
        read.computeIfAbsent(keys.from(), key -> new TreeSet<>()).add(by);
      } else {
        ranges.add(keys);
      }
    }
    if (!ranges.isEmpty()) {
      readRanges.put(by, new KeySet(ranges));
    }
  }

  void remove(Holding by) {
    switch (by) {
      case Prepared prepared -> {
        writtenKeys(prepared.part()).forEach(written::remove);
        prepared.part().reads().forEach(seen -> remove(read, seen.key(), by.id()));
        prepared.leases().forEach(id -> remove(leases, id, by.id()));
      }
      case Reserved reservation ->
          reservation.ranges().forEach(keys -> remove(read, keys.from(), by.id()));
    }
    readRanges.remove(by.id());
    reserved.remove(by.id());
    numbers.remove(by.id());
  }

  private static <K> void remove(
      Map<K, ? extends Set<TransactionId>> from, K key, TransactionId by) {
    var owners = from.get(key);
    if (owners != null && owners.remove(by) && owners.isEmpty()) {
      from.remove(key);
    }
  }

  /// Returns the owner of a lock that blocks a read of `keys`; null if there is none.
  ///
  /// @param reader the reading transaction; null if the read is not part of a transaction across
  ///   groups
  @Nullable TransactionId againstRead(KeyRange keys, @Nullable TransactionId reader) {
    for (var each : keys.select(written).entrySet()) {
      if (!each.getValue().equals(reader)) {
        return each.getValue();
      }
    }
    return null;
  }

  private @Nullable TransactionId againstWrite(KeyRange keys, @Nullable TransactionId writer) {
    var by = againstRead(keys, writer);
    if (by != null) {
      return by;
    }
    for (var owners : keys.select(read).values()) {
      for (var each : owners) {
        if (!each.equals(writer)) {
          return each;
        }
      }
    }
    return overlapping(readRanges, keys, writer);
  }

  @Nullable TransactionId againstReservation(KeyRange keys, TransactionId by) {
    return overlapping(reserved, keys, by);
  }

  private static @Nullable TransactionId overlapping(
      Map<TransactionId, KeySet> locks, KeyRange keys, @Nullable TransactionId self) {
    for (var each : locks.entrySet()) {
      if (!each.getKey().equals(self) && each.getValue().overlaps(keys)) {
        return each.getKey();
      }
    }
    return null;
  }

  @Nullable TransactionId against(TransactionPart part, TransactionId self) {
    TransactionId by = null;
    for (int i = 0; by == null && i < part.reads().size(); i++) {
      by = againstRead(part.reads().get(i).keys(), self);
    }
    return by == null ? against(part.writes(), self) : by;
  }

  /// The owner of a lock that blocks an operation. Both branches of an etcd transaction are
  /// checked.
  ///
  /// @param self the operation's transaction; null if it is not part of a transaction across groups
  @Nullable TransactionId against(Request.Op op, @Nullable TransactionId self) {
    return switch (op) {
      case Request.Put put -> againstWrite(KeyRange.of(put.key(), Bytes.EMPTY), self);
      case Request.DeleteRange delete -> againstWrite(delete.keys(), self);
      case Request.Range range -> range.revision() > 0 ? null : againstRead(range.keys(), self);
      case Request.Txn txn -> {
        TransactionId by = null;
        for (int i = 0; by == null && i < txn.compares().size(); i++) {
          by = againstRead(txn.compares().get(i).keys(), self);
        }
        by = by == null ? against(txn.success(), self) : by;
        yield by == null ? against(txn.failure(), self) : by;
      }
      case Request.Nothing _ -> null;
    };
  }

  private @Nullable TransactionId against(List<Request.Op> ops, @Nullable TransactionId self) {
    TransactionId by = null;
    for (int i = 0; by == null && i < ops.size(); i++) {
      by = against(ops.get(i), self);
    }
    return by;
  }

  /// A key whose lock blocks a transaction; null if there is none. For the delete of a range, it is
  /// the start of that range.
  @Nullable Bytes lockedKey(Footprint keys, TransactionId self) {
    for (var range : keys.read().ranges()) {
      for (var each : range.select(written).entrySet()) {
        if (!each.getValue().equals(self)) {
          return each.getKey();
        }
      }
    }
    for (var range : keys.written().ranges()) {
      if (againstWrite(range, self) != null) {
        return range.from();
      }
    }
    return null;
  }

  @Nullable TransactionId onNumber(long session, long number) {
    var id =
        numbers.isEmpty()
            ? null
            : new TransactionId(numbers.first().coordinator(), session, number);
    return id != null && numbers.contains(id) ? id : null;
  }

  /// The owner of a lock that prevents a lease from ending; null if there is none.
  @Nullable TransactionId onLease(long id) {
    var owners = leases.get(id);
    return owners == null ? null : owners.first();
  }
}
