package io.quorate.store.etcd.request;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.proto.ProtoWriter;
import io.quorate.store.storage.mvcc.KeyRange;
import java.util.List;

/// Requests of the etcd API. Keys and values are views of the received bytes.
public sealed interface Request {

  /// An operation in a branch of a transaction.
  sealed interface Op extends Request {}

  /// An empty operation.
  record Nothing() implements Op {}

  /// The order of the keys in a response.
  enum SortOrder {
    NONE,
    ASCEND,
    DESCEND,
    /// A sort order that this version does not know.
    UNKNOWN
  }

  /// The property that keys are ordered by.
  enum SortTarget {
    KEY,
    VERSION,
    CREATE,
    MOD,
    VALUE,
    /// A sort target that this version does not know.
    UNKNOWN
  }

  /// A request to read a key or a range of keys.
  ///
  /// @param limit maximum number of keys; 0 or less: no limit
  /// @param revision to read at; 0 or less: the newest
  /// @param minMod like the next three components, an inclusive bound on revisions; 0: no bound
  record Range(
      Bytes key,
      Bytes rangeEnd,
      long limit,
      long revision,
      SortOrder order,
      SortTarget target,
      boolean serializable,
      boolean keysOnly,
      boolean countOnly,
      long minMod,
      long maxMod,
      long minCreate,
      long maxCreate)
      implements Op {

    /// Decodes a `RangeRequest`.
    ///
    /// @throws MalformedException if the bytes are not such a request
    public static Range read(Bytes encoded) throws MalformedException {
      return RequestReader.range(encoded);
    }

    public KeyRange keys() {
      return KeyRange.of(key, rangeEnd);
    }

    public boolean isFiltered() {
      return minMod != 0 || maxMod != 0 || minCreate != 0 || maxCreate != 0;
    }
  }

  record Put(
      Bytes key, Bytes value, long lease, boolean prevKv, boolean ignoreValue, boolean ignoreLease)
      implements Op {

    /// Decodes a `PutRequest`.
    ///
    /// @throws MalformedException if the bytes are not such a request
    public static Put read(Bytes encoded) throws MalformedException {
      return RequestReader.put(encoded);
    }
  }

  record DeleteRange(Bytes key, Bytes rangeEnd, boolean prevKv) implements Op {
    /// Decodes a `DeleteRangeRequest`.
    ///
    /// @throws MalformedException if the bytes are not such a request
    public static DeleteRange read(Bytes encoded) throws MalformedException {
      return RequestReader.deleteRange(encoded);
    }

    public KeyRange keys() {
      return KeyRange.of(key, rangeEnd);
    }
  }

  /// A transaction, which runs the operations in `success` if all compares hold, and otherwise
  /// those in `failure`.
  record Txn(List<Compare> compares, List<Op> success, List<Op> failure) implements Op {
    /// Decodes a `TxnRequest`.
    ///
    /// @throws MalformedException if the bytes are not such a request
    public static Txn read(Bytes encoded) throws MalformedException {
      return RequestReader.txn(encoded);
    }

    /// Whether neither branch can change anything. A nested transaction counts as a write, even if
    /// it is empty (etcd-85).
    public boolean isReadOnly() {
      return isReadOnly(success) && isReadOnly(failure);
    }

    private static boolean isReadOnly(List<Op> ops) {
      return ops.stream().allMatch(op -> op instanceof Range);
    }

    /// Whether a stale local read is enough: there is at least one read, and all reads allow it. A
    /// transaction that only compares is never serializable, because clients use such transactions
    /// to elect a leader, and a stale answer could give them two leaders (etcd-86).
    public boolean isSerializable() {
      return isReadOnly()
          && (!success.isEmpty() || !failure.isEmpty())
          && isSerializable(success)
          && isSerializable(failure);
    }

    private static boolean isSerializable(List<Op> ops) {
      return ops.stream().allMatch(op -> op instanceof Range range && range.serializable);
    }
  }

  record LeaseGrant(long ttlSeconds, long id) implements Request {
    /// The longest TTL, in seconds (etcd-154).
    public static final long MAX_TTL = 9_000_000_000L;

    /// Decodes a `LeaseGrantRequest`.
    ///
    /// @throws MalformedException if the bytes are not such a request
    public static LeaseGrant read(Bytes encoded) throws MalformedException {
      return RequestReader.leaseGrant(encoded);
    }

    public Bytes encode() {
      var out =
          new ProtoWriter(ProtoWriter.sizeOfNumber(ttlSeconds) + ProtoWriter.sizeOfNumber(id));
      out.number(1, ttlSeconds);
      out.number(2, id);
      return out.done();
    }
  }

  record LeaseRevoke(long id) implements Request {
    /// Decodes a `LeaseRevokeRequest`.
    ///
    /// @throws MalformedException if the bytes are not such a request
    public static LeaseRevoke read(Bytes encoded) throws MalformedException {
      return RequestReader.leaseRevoke(encoded);
    }
  }

  /// Lists, raises or disarms alarms.
  ///
  /// @param node any number, even if there is no such node
  /// @param type 0: all types when listing, none when raising
  record ChangeAlarm(Action action, long node, long type) implements Request {
    /// What an alarm request does: list, raise or disarm alarms.
    public enum Action {
      GET(0),
      ACTIVATE(1),
      DEACTIVATE(2),
      /// An alarm action that this version does not know.
      UNKNOWN(3);

      private final int number;

      Action(int number) {
        this.number = number;
      }
    }

    /// Decodes an `AlarmRequest`.
    ///
    /// @throws MalformedException if the bytes are not such a request
    public static ChangeAlarm read(Bytes encoded) throws MalformedException {
      return RequestReader.changeAlarm(encoded);
    }

    public Bytes encode() {
      var out =
          new ProtoWriter(
              ProtoWriter.sizeOfNumber(action.number)
                  + ProtoWriter.sizeOfNumber(node)
                  + ProtoWriter.sizeOfNumber(type));
      out.number(1, action.number);
      out.number(2, node);
      out.number(3, type);
      return out.done();
    }
  }

  /// A request to compact the history up to a revision.
  ///
  /// @param physical whether to respond only after this node has deleted the compacted versions
  record Compact(long revision, boolean physical) implements Request {
    /// Decodes a `CompactionRequest`.
    ///
    /// @throws MalformedException if the bytes are not such a request
    public static Compact read(Bytes encoded) throws MalformedException {
      return RequestReader.compact(encoded);
    }

    public Bytes encode() {
      var out =
          new ProtoWriter(
              ProtoWriter.sizeOfNumber(revision) + ProtoWriter.sizeOfNumber(physical ? 1 : 0));
      out.number(1, revision);
      out.flag(2, physical);
      return out.done();
    }
  }
}
