package io.quorate.store.etcd.commit;

import io.quorate.api.errors.Failure;
import io.quorate.api.errors.WriteLimits;
import io.quorate.base.Bytes;
import io.quorate.base.Codec;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.base.proto.ProtoWriter;
import io.quorate.store.etcd.request.Addition;
import io.quorate.store.etcd.request.Request;
import io.quorate.store.etcd.request.SeenRange;
import io.quorate.store.etcd.request.TransactionPart;
import io.quorate.store.storage.mvcc.KeySet;
import io.quorate.store.storage.mvcc.KeyValues;
import io.quorate.store.storage.mvcc.Keys;
import io.quorate.store.storage.mvcc.Meta;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Checks a group's part of a transaction against the keys, and turns it into a
/// [plain][TransactionPart#isPlain] part, which is certain to succeed while its keys stay locked.
///
/// An addition becomes a put of the sum. The delete of a range becomes a delete of each key in it,
/// and a read of the range, whose lock keeps new keys out.
public final class PartCheck {
  /// The codec of the results of additions, in the answer to a decision.
  public static final Codec<List<Long>> SUMS =
      Codec.<Long>of((sum, out) -> out.u64(sum), WireReader::u64).list(Long.BYTES);

  private static final int PUT_FIELD = 2;
  private static final int DELETE_FIELD = 3;
  private static final int SUCCESS_FIELD = 2;

  private final Keys keys;
  private final TreeSet<Long> leases = new TreeSet<>();
  private final List<Long> sums = new ArrayList<>();
  private final List<Request.Op> plainWrites = new ArrayList<>();
  private final @Nullable Failure failure;
  private TransactionPart part;
  private boolean changesKeys;

  /// Runs the check, on the node loop or on a worker.
  ///
  /// @param part a part that is valid by [TransactionPart#check]
  public PartCheck(TransactionPart part, Keys keys, Meta.Revisions revisions) {
    this.keys = keys;
    this.part = part;
    this.failure = run(revisions);
  }

  /// Why the part cannot be committed; null if it can.
  @Nullable Failure failure() {
    return failure;
  }

  TransactionPart plainPart() {
    return part;
  }

  /// The leases that the read and the written keys have now; 0 stands for keys without a lease.
  Set<Long> leases() {
    return leases;
  }

  /// Whether the writes will take a revision. A delete of a missing key changes nothing.
  boolean changesKeys() {
    return changesKeys;
  }

  List<Long> sums() {
    return sums;
  }

  private @Nullable Failure run(Meta.Revisions revisions) {
    var reads = ReadCheck.of(part.reads(), keys, revisions);
    if (!reads.isUnchanged()) {
      return Failure.TRANSACTION_CONFLICT;
    }
    leases.addAll(reads.leases());
    var ranges = new ArrayList<SeenRange>();
    var singles = new ArrayList<Request.Op>();
    for (var op : part.writes().success()) {
      if (op instanceof Request.DeleteRange delete && TransactionPart.isRangeDelete(op)) {
        ranges.add(new SeenRange(delete.key(), delete.rangeEnd(), 0, revisions.newest()));
      } else {
        singles.add(op);
      }
    }
    var deleted = new KeySet(SeenRange.keysOf(ranges));
    var refused = ranges.isEmpty() ? null : deleteRanges(deleted, singles);
    for (int i = 0; refused == null && i < singles.size(); i++) {
      refused = write(singles.get(i), deleted);
    }
    if (refused == null && !part.isPlain()) {
      ranges.addAll(part.reads());
      var writes = new Request.Txn(List.of(), List.copyOf(plainWrites), List.of());
      part = new TransactionPart(ranges, writes, encode(plainWrites));
    }
    return refused;
  }

  /// Adds a delete for each key of the ranges, except for the keys that have a write of their own.
  private @Nullable Failure deleteRanges(KeySet deleted, List<Request.Op> singles) {
    var written = new TreeSet<>(singles.stream().map(TransactionPart::keyOf).toList());
    long count = part.reads().stream().mapToLong(SeenRange::count).sum();
    long bytes = 0;
    for (var range : deleted.ranges()) {
      try (var walk = keys.walk(range, Keys.NEWEST)) {
        while (walk.next()) {
          bytes += walk.key().length();
          if (++count > WriteLimits.MAX_READ_KEYS || bytes > WriteLimits.MAX_DELETED_KEY_BYTES) {
            return Failure.TOO_MANY_READ_KEYS;
          } else if (!written.contains(walk.key())) {
            leases.add(walk.version().lease());
            changesKeys = true;
            plainWrites.add(new Request.DeleteRange(walk.key().detach(), Bytes.EMPTY, false));
          }
        }
      }
    }
    return null;
  }

  private @Nullable Failure write(Request.Op op, KeySet deleted) {
    var key = TransactionPart.keyOf(op);
    var version = keys.live(key, Keys.NEWEST);
    leases.add(version == null ? 0 : version.lease());
    changesKeys |= version != null || op instanceof Request.Put;
    var addition = Addition.of(op);
    if (addition == null) {
      plainWrites.add(op);
      return null;
    }
    var before =
        version == null || deleted.contains(key)
            ? OptionalLong.of(0)
            : Addition.parse(KeyValues.value(keys.keyValue(key, version)));
    if (before.isEmpty()) {
      return Failure.NOT_A_NUMBER;
    }
    try {
      sums.add(Math.addExact(before.getAsLong(), addition.amount()));
    } catch (ArithmeticException e) {
      return Failure.SUM_OVERFLOWS;
    }
    var sum = Bytes.utf8(sums.getLast().toString());
    plainWrites.add(new Request.Put(key, sum, ((Request.Put) op).lease(), false, false, false));
    return null;
  }

  /// Encodes puts and deletes of single keys as a `TxnRequest`.
  private static Bytes encode(List<Request.Op> writes) {
    var out = new WireWriter(64);
    for (var op : writes) {
      var key = message(1, TransactionPart.keyOf(op));
      var encoded =
          op instanceof Request.Put put
              ? message(PUT_FIELD, key.concat(valueAndLease(put)))
              : message(DELETE_FIELD, key);
      out.raw(message(SUCCESS_FIELD, encoded));
    }
    return out.toBytes();
  }

  private static Bytes valueAndLease(Request.Put put) {
    var out =
        new ProtoWriter(
            ProtoWriter.sizeOfBytes(put.value()) + ProtoWriter.sizeOfNumber(put.lease()));
    out.bytes(2, put.value());
    out.number(3, put.lease());
    return out.done();
  }

  private static Bytes message(int field, Bytes content) {
    var out = new ProtoWriter((int) ProtoWriter.sizeOfMessage(content.length()));
    out.message(field, content);
    return out.done();
  }
}
