package io.quorate.store.etcd.request;

import io.quorate.api.errors.Failure;
import io.quorate.api.errors.WriteLimits;
import io.quorate.base.Bytes;
import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a transaction across groups has read in one group, and what it will write there.
///
/// @param writes puts, [additions][Addition] and deletes, as the operations of a transaction
///   without conditions. The deletes of ranges take effect first
/// @param encodedWrites the writes as the client encoded them
public record TransactionPart(List<SeenRange> reads, Request.Txn writes, Bytes encodedWrites) {
  public static final Codec<TransactionPart> CODEC =
      Codec.of(
          (part, out) -> {
            out.list(part.reads, SeenRange.CODEC::write);
            out.bytes(part.encodedWrites);
          },
          in -> {
            var reads = in.list(4, SeenRange.CODEC::read);
            return of(reads, in.bytes());
          });

  /// The part of a transaction that reads and writes nothing in a group.
  public static final TransactionPart EMPTY =
      new TransactionPart(List.of(), new Request.Txn(List.of(), List.of(), List.of()), Bytes.EMPTY);

  public TransactionPart {
    reads = List.copyOf(reads);
  }

  /// Creates a part from its reads and its encoded writes.
  ///
  /// @param encodedWrites an encoded `TxnRequest`
  public static TransactionPart of(List<SeenRange> reads, Bytes encodedWrites)
      throws MalformedException {
    return new TransactionPart(reads, Request.Txn.read(encodedWrites), encodedWrites);
  }

  /// Returns the key that a put or a delete changes, or the first key of its range.
  public static Bytes keyOf(Request.Op write) {
    return switch (write) {
      case Request.Put put -> put.key();
      case Request.DeleteRange delete -> delete.key();
      default -> Bytes.EMPTY;
    };
  }

  /// Whether this part of the transaction writes nothing.
  public boolean isReadOnly() {
    return writes.success().isEmpty();
  }

  /// Whether all writes are puts and deletes of single keys, whose effect depends on no stored
  /// data.
  public boolean isPlain() {
    return writes.success().stream().noneMatch(op -> isRangeDelete(op) || Addition.of(op) != null);
  }

  public static boolean isRangeDelete(Request.Op op) {
    return op instanceof Request.DeleteRange delete && !delete.keys().isSingle();
  }

  /// The failure of an invalid part; null if it is valid.
  ///
  /// @param maxOps maximum number of writes
  public @Nullable Failure check(int maxOps) {
    if (!writes.compares().isEmpty()
        || !writes.failure().isEmpty()
        || !writes.success().stream().allMatch(TransactionPart::isSupported)) {
      return Failure.UNSUPPORTED_IN_TRANSACTION;
    }
    long keys = 0;
    for (var read : reads) {
      if (read.key().isEmpty()) {
        return Failure.EMPTY_KEY;
      }
      keys += Math.min(read.count(), WriteLimits.MAX_READ_KEYS + 1L);
    }
    if (keys > WriteLimits.MAX_READ_KEYS) {
      return Failure.TOO_MANY_READ_KEYS;
    } else if (writes.success().size() > maxOps) {
      return Failure.TOO_MANY_OPS;
    } else if (writes.success().stream().anyMatch(op -> keyOf(op).isEmpty())) {
      return Failure.EMPTY_KEY;
    }
    var ofSingleKeys = writes.success().stream().filter(op -> !isRangeDelete(op)).toList();
    return PutConflicts.check(new Request.Txn(List.of(), ofSingleKeys, List.of()));
  }

  /// Whether a transaction across groups may contain an operation. The supported operations are
  /// those that are certain to succeed once the transaction is prepared.
  private static boolean isSupported(Request.Op op) {
    return switch (op) {
      case Request.Put put ->
          !put.ignoreLease() && (!put.ignoreValue() || Addition.of(put) != null);
      case Request.DeleteRange _ -> true;
      default -> false;
    };
  }
}
