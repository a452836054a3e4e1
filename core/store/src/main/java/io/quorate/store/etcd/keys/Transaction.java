package io.quorate.store.etcd.keys;

import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.store.etcd.query.RangeQuery;
import io.quorate.store.etcd.query.ResponseBudget;
import io.quorate.store.etcd.query.Responses;
import io.quorate.store.etcd.query.Responses.OpResponse;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.request.Request;
import io.quorate.store.storage.memtable.Memtable;
import io.quorate.store.storage.mvcc.DeleteRules;
import io.quorate.store.storage.mvcc.Keys;
import io.quorate.store.storage.mvcc.Meta;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Applies a transaction atomically.
public final class Transaction {
  private final Keys keys;
  private final Write write;
  private final boolean responseNeeded;
  private final TxnPlan plan;

  /// A bit for each delete of the transaction, which is set if no later operation uses the delete's
  /// range: see [FinalDeletes]. The field is null before the first delete of a range.
  private @Nullable BitSet finalDeletes;

  private int deletes;

  /// Why the transaction was aborted; null if it was not.
  private @Nullable Failure failure;

  private Transaction(Keys keys, Write write, TxnPlan plan, boolean responseNeeded) {
    this.plan = plan;
    this.keys = keys;
    this.write = write;
    this.responseNeeded = responseNeeded;
  }

  /// Applies a transaction. If it fails, nothing has changed.
  ///
  /// @param keys the newest state, including the changes of `write`
  /// @param responseNeeded whether a local caller waits for the response
  static Outcome apply(
      Request.Txn txn, Keys keys, Write write, Meta.Revisions now, boolean responseNeeded) {
    var path = TxnPlan.choose(txn, keys);
    var refused = path.check(write, now);
    if (refused != null) {
      return new Outcome.Failed(refused);
    }
    var run = new Transaction(keys, write, path, responseNeeded);
    var body = run.body(path);
    if (run.failure != null) {
      write.undo();
      return new Outcome.Failed(run.failure);
    }
    return new Outcome.Done(write.revision(), body);
  }

  /// Whether all compares of a transaction hold.
  public static boolean succeeds(Request.Txn txn, Keys keys) {
    return TxnPlan.succeeds(txn, keys);
  }

  /// Runs a read-only transaction against `keys`, and returns its outcome. It fails if the response
  /// exceeds `budget`.
  public static Outcome read(
      Request.Txn txn, Keys keys, Meta.Revisions now, ResponseBudget budget) {
    var discarded =
        new Write(keys, lease -> false, new Memtable(), now.newest(), budget, DeleteRules.LIMITED);
    var outcome = apply(txn, keys, discarded, now, true);
    return outcome instanceof Outcome.Done && budget.isExceeded()
        ? new Outcome.Failed(Failure.RESPONSE_TOO_LARGE)
        : outcome;
  }

  /// Whether the response is needed and still within its budget.
  private boolean needsResponse() {
    return responseNeeded && !write.budget().isExceeded();
  }

  private Bytes body(TxnPlan path) {
    var parts = new ArrayList<OpResponse>();
    var inner = path.inner().iterator();
    for (var op : path.ops()) {
      switch (op) {
        case Request.Range range -> add(parts, 1, needsResponse() ? read(range) : null);
        case Request.Put put -> add(parts, 2, write.put(put, needsResponse()));
        case Request.DeleteRange delete -> add(parts, 3, delete(delete));
        case Request.Txn _ -> {
          // The header of a nested transaction's response is empty (etcd-5).
          add(parts, 4, new Outcome.Done(0, body(inner.next())));
        }
        case Request.Nothing _ -> failure = Failure.KEY_NOT_FOUND;
      }
      if (failure != null) {
        return Bytes.EMPTY;
      }
    }
    return responseNeeded
        ? Responses.txn(path.succeeded(), needsResponse() ? parts : List.of())
        : Bytes.EMPTY;
  }

  private Outcome delete(Request.DeleteRange delete) {
    if (finalDeletes == null && !delete.keys().isSingle()) {
      finalDeletes = FinalDeletes.of(plan.flattened());
    }
    boolean isFinal = finalDeletes != null && finalDeletes.get(deletes);
    deletes++;
    return write.deleteRange(delete, isFinal, needsResponse());
  }

  private Outcome read(Request.Range range) {
    long revision = range.revision() > 0 ? range.revision() : Keys.NEWEST;
    var body = RangeQuery.body(range, keys, revision, write.budget());
    if (body == null) {
      write.budget().exceed();
    }
    return new Outcome.Done(write.revision(), body == null ? Bytes.EMPTY : body);
  }

  private void add(List<OpResponse> parts, int kind, @Nullable Outcome outcome) {
    switch (outcome) {
      case Outcome.Done(long revision, Bytes body, _) ->
          parts.add(new OpResponse(kind, revision, body));
      case Outcome.Failed(Failure why) -> failure = why;
      case null, default -> {}
    }
  }
}
