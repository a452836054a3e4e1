package io.quorate.store.etcd.query;

import io.quorate.base.Bytes;
import io.quorate.base.proto.ProtoWriter;
import io.quorate.store.etcd.request.Request;
import io.quorate.store.etcd.request.Request.SortTarget;
import io.quorate.store.storage.mvcc.KeyValues;
import io.quorate.store.storage.mvcc.Keys;
import io.quorate.store.storage.mvcc.Keys.Found;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// The `mvccpb.KeyValue` records of a response. They are collected in batches. Most values are read
/// at the end, all together and straight into the response, because the engine reads faster in the
/// order in which it stores them. Until then only their keys are held.
public final class ResponseRecords {
  private static final int PART = 256;
  private static final long PART_BYTES = 1 << 20;

  /// The approximate memory that a key takes while the read of its value is deferred.
  private static final long DEFERRED_BYTES = 200;

  /// Until this many value reads are deferred, small values are deferred too. After that, the
  /// values of a batch are deferred only if they are large, so that the batch's keys take less
  /// memory than its encoded records would.
  private static final int MAX_DEFERRED_SMALL = 50_000;

  private final Keys keys;
  private final int field;
  private final boolean withValues;
  private final boolean withLeases;
  private final ResponseBudget budget;

  /// The finished batches, each as a function that writes it to the response.
  private final List<Consumer<ProtoWriter>> done = new ArrayList<>();

  private final List<Found> part = new ArrayList<>();

  private int count;
  private long size;
  private long partSize;

  // The records of earlier batches that are not read yet, and their places in the response.
  private final List<Found> deferred = new ArrayList<>();
  private final List<Bytes> places = new ArrayList<>();
  private long deferredSize;

  private ResponseRecords(
      Keys keys, int field, boolean withValues, boolean withLeases, ResponseBudget budget) {
    this.keys = keys;
    this.field = field;
    this.withValues = withValues;
    this.withLeases = withLeases;
    this.budget = budget;
  }

  /// Returns a collector of complete records, which include values and leases.
  ///
  /// @param keys the state in which the records were found
  /// @param field the number of the response's protobuf field for the records
  public static ResponseRecords whole(Keys keys, int field, ResponseBudget budget) {
    return new ResponseRecords(keys, field, true, true, budget);
  }

  /// Returns a collector of the records of a range response. Keys-only responses omit the lease as
  /// well as the value, unless they are sorted by value, because etcd answers such requests from
  /// its in-memory index (etcd-37).
  static ResponseRecords of(Request.Range range, Keys keys, ResponseBudget budget) {
    boolean withLeases = !range.keysOnly() || range.target() == SortTarget.VALUE;
    return new ResponseRecords(
        keys, Responses.RANGE_RECORDS, !range.keysOnly(), withLeases, budget);
  }

  /// Adds the record of a key, and charges its size to the budget.
  ///
  /// @return false if the budget is exceeded
  public boolean add(Found each) {
    var found = withLeases ? each : new Found(each.key(), each.version().withoutLease());
    int length =
        withValues
            ? found.version().size()
            : KeyValues.size(found.key(), found.version(), Bytes.EMPTY);
    long taken = ProtoWriter.sizeOfMessage(length);
    if (!budget.take(taken)) {
      return false;
    }
    if (part.size() == PART || partSize >= PART_BYTES) {
      endPart();
    }
    part.add(found);
    count++;
    partSize += taken;
    size += taken;
    return true;
  }

  int count() {
    return count;
  }

  /// The encoded size of all records.
  long size() {
    return size;
  }

  /// Returns a function that writes all records. Call this method before the response's buffer is
  /// allocated, because a read with a limit on its work may be aborted in this method.
  Consumer<ProtoWriter> readAll() {
    if (done.isEmpty() && !isLarge()) {
      return readPart();
    }
    // The size of the last batch of records is left out of the check against the read's work limit,
    // because a read may always have one batch of any size.
    long bytesBeforeLastPart = deferredSize;
    endPart();
    if (!deferred.isEmpty()) {
      keys.expectValues(deferred.size(), bytesBeforeLastPart);
    }
    return out -> {
      done.forEach(batch -> batch.accept(out));
      keys.keyValues(deferred, places::get);
    };
  }

  private boolean isLarge() {
    return withValues && partSize >= DEFERRED_BYTES * part.size();
  }

  private void endPart() {
    if (withValues && part.stream().allMatch(found -> found.keyValue() != null)) {
      done.add(readPart()); // keeping the values costs no memory, because a cache holds them anyway
    } else if (isLarge() || (withValues && deferred.size() < MAX_DEFERRED_SMALL)) {
      done.add(deferPart());
    } else {
      var encoder = new ProtoWriter((int) partSize);
      readPart().accept(encoder);
      var encoded = encoder.done();
      done.add(out -> out.raw(encoded));
    }
    part.clear();
    partSize = 0;
  }

  private Consumer<ProtoWriter> deferPart() {
    int first = deferred.size();
    deferred.addAll(part);
    int end = deferred.size();
    deferredSize += partSize;
    return out ->
        deferred
            .subList(first, end)
            .forEach(found -> places.add(out.reserve(field, found.version().size())));
  }

  private Consumer<ProtoWriter> readPart() {
    var keyValues =
        withValues
            ? keys.keyValues(part)
            : part.stream()
                .map(found -> KeyValues.encode(found.key(), found.version(), Bytes.EMPTY))
                .toList();
    return out -> keyValues.forEach(keyValue -> out.message(field, keyValue));
  }
}
