package io.quorate.store.etcd.keys;

import io.quorate.base.Bytes;
import io.quorate.store.etcd.query.ResponseBudget;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.request.Request;
import io.quorate.store.storage.memtable.Memtables;
import io.quorate.store.storage.mvcc.DeleteRules;
import io.quorate.store.storage.mvcc.Keys;
import io.quorate.store.storage.mvcc.Meta.Revisions;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/// Applies the commands that change keys. Runs on the node loop, or on a reader thread for a
/// command that scans many keys (`PreparedCommand`).
public final class KvWrites {
  private final Keys keys;
  private final Memtables memtables;
  private final LongPredicate leases;
  private final Supplier<Revisions> revisions;
  private final Supplier<DeleteRules> rules;
  private final Consumer<Write> onWrite;

  /// Creates a writer of keys over the given state.
  ///
  /// @param keys the newest state, including the changes in `memtables`
  /// @param memtables receive the changes
  /// @param leases tells whether a lease exists
  /// @param revisions gives the current revisions
  /// @param rules gives the current rules for deletes
  /// @param onWrite is called after each write that changed something
  public KvWrites(
      Keys keys,
      Memtables memtables,
      LongPredicate leases,
      Supplier<Revisions> revisions,
      Supplier<DeleteRules> rules,
      Consumer<Write> onWrite) {
    this.keys = keys;
    this.memtables = memtables;
    this.leases = leases;
    this.revisions = revisions;
    this.rules = rules;
    this.onWrite = onWrite;
  }

  /// Applies a put, a delete or a transaction.
  ///
  /// @param request a request that has already been validated
  /// @param budget limits the size of the response
  /// @param responseNeeded whether a local caller waits for the response
  public Outcome apply(Request request, ResponseBudget budget, boolean responseNeeded) {
    var write = begin(budget, rules.get());
    var outcome =
        switch (request) {
          case Request.Put put -> write.put(put, responseNeeded);
          case Request.DeleteRange delete -> write.deleteRange(delete, true, responseNeeded);
          case Request.Txn txn ->
              Transaction.apply(txn, keys, write, revisions.get(), responseNeeded);
          default -> throw new IllegalArgumentException("not a write: " + request);
        };
    end(write);
    return write.checkResponse(outcome);
  }

  /// Deletes the keys of leases. Each lease gets a revision of its own (etcd-157).
  public Outcome revoke(List<Long> ids) {
    // A command that revokes several leases makes no pending deletes, because earlier versions
    // allow no further revision while a delete is pending. Only versions before 0.3.0 name several
    // leases in one command.
    var ofLeases = ids.size() == 1 ? rules.get() : DeleteRules.LIMITED;
    for (long id : ids) {
      var write = begin(new ResponseBudget(0), ofLeases);
      write.revoke(id);
      end(write);
    }
    return new Outcome.Done(revisions.get().newest(), Bytes.EMPTY);
  }

  /// Returns the newest state of the keys.
  public Keys keys() {
    return keys;
  }

  /// The newest revision.
  public long revision() {
    return revisions.get().newest();
  }

  /// Applies changes in one revision. The caller must have checked them, and limited their number.
  public void atOnce(Consumer<Write> changes) {
    var write = begin(new ResponseBudget(0), DeleteRules.LIMITED);
    changes.accept(write);
    end(write);
  }

  private Write begin(ResponseBudget budget, DeleteRules its) {
    return new Write(keys, leases, memtables.active(), revisions.get().newest(), budget, its);
  }

  private void end(Write write) {
    if (write.hasChanged()) {
      onWrite.accept(write);
    }
  }
}
