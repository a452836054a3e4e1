package io.quorate.store.etcd.query;

import io.quorate.base.Bytes;
import io.quorate.base.proto.ProtoWriter;
import io.quorate.store.etcd.request.Request;
import io.quorate.store.storage.mvcc.Keys;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Encodes responses without their header, which is field 1. Computes the size first, so that
/// stored records are copied only once.
public final class Responses {
  /// The protobuf field numbers of the key-value records in the responses to a range and to a
  /// delete.
  static final int RANGE_RECORDS = 2;

  public static final int DELETE_RECORDS = 3;

  /// The response to an operation of a transaction.
  ///
  /// @param kind its field in `ResponseOp`: 1 range, 2 put, 3 delete, 4 transaction
  /// @param revision the revision in its header; 0 for an empty header
  public record OpResponse(int kind, long revision, Bytes body) {
    private long headerSize() {
      return ProtoWriter.sizeOfMessage(ProtoWriter.sizeOfNumber(revision));
    }

    private long responseSize() {
      return headerSize() + body.length();
    }

    private long size() {
      return ProtoWriter.sizeOfMessage(responseSize());
    }

    private void write(ProtoWriter out) {
      out.begin(kind, (int) responseSize());
      out.begin(1, ProtoWriter.sizeOfNumber(revision));
      out.number(3, revision);
      out.raw(body);
    }
  }

  private Responses() {}

  static Bytes range(ResponseRecords records, boolean more, long count) {
    long size =
        records.size() + ProtoWriter.sizeOfNumber(more ? 1 : 0) + ProtoWriter.sizeOfNumber(count);
    var read = records.readAll();
    var out = new ProtoWriter((int) size);
    read.accept(out);
    out.flag(3, more);
    out.number(4, count);
    return out.done();
  }

  public static Bytes put(@Nullable Bytes previous) {
    if (previous == null) {
      return Bytes.EMPTY;
    }
    var out = new ProtoWriter((int) ProtoWriter.sizeOfMessage(previous.length()));
    out.message(2, previous);
    return out.done();
  }

  public static Bytes deleteRange(long deleted, ResponseRecords previous) {
    var out = new ProtoWriter((int) (ProtoWriter.sizeOfNumber(deleted) + previous.size()));
    out.number(2, deleted);
    previous.readAll().accept(out);
    return out.done();
  }

  public static Bytes txn(boolean succeeded, List<OpResponse> parts) {
    long size = ProtoWriter.sizeOfNumber(succeeded ? 1 : 0);
    for (var part : parts) {
      size += ProtoWriter.sizeOfMessage(part.size());
    }
    var out = new ProtoWriter((int) size);
    out.flag(2, succeeded);
    for (var part : parts) {
      out.begin(3, (int) part.size());
      part.write(out);
    }
    return out.done();
  }

  public static Bytes leaseGrant(Request.LeaseGrant granted) {
    var out =
        new ProtoWriter(
            ProtoWriter.sizeOfNumber(granted.id())
                + ProtoWriter.sizeOfNumber(granted.ttlSeconds()));
    out.number(2, granted.id());
    out.number(3, granted.ttlSeconds());
    return out.done();
  }

  /// Encodes the attached keys of a lease as fields of a `LeaseTimeToLiveResponse`.
  ///
  /// @return null if they exceed the budget
  public static @Nullable Bytes leaseKeys(Keys.Walk attached, ResponseBudget budget) {
    var keys = new ArrayList<Bytes>();
    long size = 0;
    while (attached.next()) {
      var key = attached.key();
      long taken = ProtoWriter.sizeOfMessage(key.length());
      if (!budget.take(taken)) {
        return null;
      }
      keys.add(key);
      size += taken;
    }
    var out = new ProtoWriter((int) size);
    keys.forEach(key -> out.bytes(5, key));
    return out.done();
  }

  /// The body of a `HashResponse`.
  public static Bytes hash(long hash) {
    var out = new ProtoWriter(ProtoWriter.sizeOfNumber(hash));
    out.number(2, hash);
    return out.done();
  }

  public static Bytes hash(long hash, long compacted, long revision) {
    var out =
        new ProtoWriter(
            ProtoWriter.sizeOfNumber(hash)
                + ProtoWriter.sizeOfNumber(compacted)
                + ProtoWriter.sizeOfNumber(revision));
    out.number(2, hash);
    out.number(3, compacted);
    out.number(4, revision);
    return out.done();
  }
}
