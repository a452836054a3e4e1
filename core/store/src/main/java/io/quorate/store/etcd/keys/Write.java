package io.quorate.store.etcd.keys;

import io.quorate.api.errors.Failure;
import io.quorate.api.errors.WriteLimits;
import io.quorate.base.Bytes;
import io.quorate.base.proto.ProtoWriter;
import io.quorate.store.etcd.query.ResponseBudget;
import io.quorate.store.etcd.query.ResponseRecords;
import io.quorate.store.etcd.query.Responses;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.request.Request;
import io.quorate.store.storage.memtable.Memtable;
import io.quorate.store.storage.mvcc.Change;
import io.quorate.store.storage.mvcc.DeleteRules;
import io.quorate.store.storage.mvcc.KeyRange;
import io.quorate.store.storage.mvcc.KeyValues;
import io.quorate.store.storage.mvcc.Keys;
import io.quorate.store.storage.mvcc.Keys.Found;
import io.quorate.store.storage.mvcc.PendingDelete;
import io.quorate.store.storage.mvcc.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// An atomic write: all its changes have the same revision.
public final class Write {
  /// Estimated heap use of a change in addition to its key.
  private static final long CHANGE_OVERHEAD = 150;

  private final Keys keys;
  private final LongPredicate leases;
  private final Memtable memtable;
  private final int firstChange;
  private final long previousRevision;
  private final ResponseBudget budget;
  private final DeleteRules rules;
  private final List<PendingDelete> pendingDeletes = new ArrayList<>();

  /// The number of changes, including the changes of pending deletes.
  private int size;

  /// The total length of the keys that the deletes of this write have found.
  private long foundBytes;

  /// The number of changes, and the stored bytes that they copy. Both are checked against the
  /// limits of a command.
  private int changes;

  private long takenOverBytes;

  /// Begins a write whose changes get the revision after `previousRevision`.
  ///
  /// @param keys the newest state, including the changes in `memtable`
  /// @param leases tells whether a lease exists
  /// @param memtable receives the changes
  /// @param previousRevision the newest revision before this write
  /// @param budget limits the response. It has no influence on the changes: if it is exceeded, only
  ///   the response is incomplete
  Write(
      Keys keys,
      LongPredicate leases,
      Memtable memtable,
      long previousRevision,
      ResponseBudget budget,
      DeleteRules rules) {
    this.keys = keys;
    this.leases = leases;
    this.memtable = memtable;
    this.firstChange = memtable.size();
    this.previousRevision = previousRevision;
    this.budget = budget;
    this.rules = rules;
  }

  ResponseBudget budget() {
    return budget;
  }

  boolean hasChanged() {
    return size > 0;
  }

  /// The changes of this write, in order, without the changes of its pending deletes.
  public List<Change> changes() {
    return memtable.changes().subList(firstChange, memtable.size());
  }

  /// Returns the deletes that are left to the background, because their changes did not fit into
  /// memory.
  public List<PendingDelete> pendingDeletes() {
    return pendingDeletes;
  }

  /// The store's newest revision, including this write if it changed something.
  public long revision() {
    return hasChanged() ? previousRevision + 1 : previousRevision;
  }

  /// Returns the given outcome, unless the response has exceeded its budget. In that case, returns
  /// an answer that is marked as cut short if the budget allows that, and otherwise a failure.
  Outcome checkResponse(Outcome outcome) {
    if (outcome instanceof Outcome.Done && budget.isExceeded()) {
      if (budget.isCut()) {
        return new Outcome.Settled(outcome, true);
      }
      return new Outcome.Failed(
          hasChanged() ? Failure.WRITTEN_BUT_RESPONSE_TOO_LARGE : Failure.RESPONSE_TOO_LARGE);
    }
    return outcome;
  }

  /// Removes this write's changes from the memtable, and drops its pending deletes.
  void undo() {
    memtable.undoTo(firstChange);
    pendingDeletes.clear();
    size = 0;
  }

  /// Counts one change toward the limits of a command.
  ///
  /// @param bytes the stored bytes that the change copies
  /// @return false if the command exceeds its limits
  private boolean countChange(int bytes) {
    changes++;
    takenOverBytes += bytes;
    return changes <= WriteLimits.MAX_CHANGES && takenOverBytes <= WriteLimits.MAX_TAKEN_OVER_BYTES;
  }

  /// The failure of a put in the current state; null if it is possible.
  @Nullable Failure check(Request.Put put) {
    return check(put, keys.live(put.key(), Keys.NEWEST));
  }

  /// Returns the failure of a put; null if the put is possible.
  ///
  /// @param previous the live version of the key; null if there is none
  private @Nullable Failure check(Request.Put put, @Nullable Version previous) {
    if (put.lease() != 0 && !leases.test(put.lease())) {
      return Failure.LEASE_NOT_FOUND;
    }
    return previous == null && (put.ignoreValue() || put.ignoreLease())
        ? Failure.KEY_NOT_FOUND
        : null;
  }

  /// Applies a put, or returns its failure.
  ///
  /// @param responseNeeded whether a local caller waits for the response
  Outcome put(Request.Put put, boolean responseNeeded) {
    var key = put.key();
    var previous = keys.live(key, Keys.NEWEST);
    var failure = check(put, previous);
    if (failure != null) {
      return new Outcome.Failed(failure);
    }
    var value = put.value();
    long lease = previous != null && put.ignoreLease() ? previous.lease() : put.lease();
    Version asked = responseNeeded && put.prevKv() ? previous : null;
    boolean answers = asked != null && budget.take(ProtoWriter.sizeOfMessage(asked.size()));
    Bytes answered = null;
    if (previous != null && (put.ignoreValue() || answers)) {
      var keyValue = keys.keyValue(key, previous);
      value = put.ignoreValue() ? KeyValues.value(keyValue) : value;
      answered = answers ? keyValue : null;
    }
    if (!countChange(put.ignoreValue() ? value.length() : 0)) {
      return new Outcome.Failed(Failure.TOO_MANY_CHANGES);
    }
    add(key, versionAfter(previous, lease), value, previous);
    return new Outcome.Done(revision(), responseNeeded ? Responses.put(answered) : Bytes.EMPTY);
  }

  /// Puts a key without any check. The lease must exist.
  public void set(Bytes key, Bytes value, long lease) {
    var previous = keys.live(key, Keys.NEWEST);
    add(key, versionAfter(previous, lease), value, previous);
  }

  /// Deletes a key if it exists.
  public void remove(Bytes key) {
    var previous = keys.live(key, Keys.NEWEST);
    if (previous != null) {
      delete(new Found(key, previous));
    }
  }

  private Version versionAfter(@Nullable Version previous, long lease) {
    long revision = previousRevision + 1;
    return previous == null
        ? new Version(revision, size, revision, 1, lease)
        : new Version(revision, size, previous.create(), previous.version() + 1, lease);
  }

  /// Deletes the keys of a range.
  ///
  /// @param isFinal whether the rest of this write uses no key of the range
  /// @param responseNeeded whether a local caller waits for the response
  Outcome deleteRange(Request.DeleteRange delete, boolean isFinal, boolean responseNeeded) {
    boolean isUnlimited = rules.isUnlimited() && isFinal && !delete.keys().isSingle();
    var found = new ArrayList<Found>();
    try (var walk = keys.walk(delete.keys(), Keys.NEWEST)) {
      while (walk.next()) {
        if (!isUnlimited && !countChange(walk.key().length())) {
          return new Outcome.Failed(Failure.TOO_MANY_CHANGES);
        } else if (!collect(walk, found) && isUnlimited) {
          return deleteLater(delete, found.getFirst().key(), responseNeeded);
        }
      }
    }
    var body = responseNeeded ? deleteResponse(found, delete.prevKv()) : Bytes.EMPTY;
    found.forEach(this::delete);
    return new Outcome.Done(revision(), body);
  }

  /// Adds the key at which the iterator `walk` stands to the keys that a delete has found.
  ///
  /// @return whether the changes of this write still fit into a slice, the limit on the changes
  ///   that a delete keeps in memory
  private boolean collect(Keys.Walk walk, List<Found> found) {
    found.add(walk.found());
    foundBytes += walk.key().length();
    budget.noteHeld(foundBytes + CHANGE_OVERHEAD * (changes + found.size()));
    return rules.slice().holds(size + found.size(), foundBytes);
  }

  /// Deletes a range by means of a pending delete. The keys are counted now, and their changes are
  /// written later.
  ///
  /// @param first the first of these keys
  private Outcome deleteLater(Request.DeleteRange delete, Bytes first, boolean responseNeeded) {
    var range = new KeyRange(first, delete.keys().to(), false);
    var previous = ResponseRecords.whole(keys, Responses.DELETE_RECORDS, budget);
    if (responseNeeded && delete.prevKv()) {
      try (var walk = keys.walk(range, Keys.NEWEST)) {
        while (walk.next() && previous.add(walk.found())) {
          // The loop has no body. Its condition adds the previous key-values to the response, until
          // all are added or the response budget is exceeded.
        }
      }
    }
    int count = Math.toIntExact(keys.count(range, Keys.NEWEST));
    addPending(count, range, 0);
    boolean answers = responseNeeded && !budget.isExceeded();
    return new Outcome.Done(
        revision(), answers ? Responses.deleteRange(count, previous) : Bytes.EMPTY);
  }

  private void addPending(int count, KeyRange range, long lease) {
    pendingDeletes.add(new PendingDelete(previousRevision + 1, size, count, range, lease));
    size = Math.addExact(size, count);
  }

  /// Deletes all keys of a lease. The limits on how much one command may change do not apply
  /// (etcd-157).
  void revoke(long lease) {
    var found = new ArrayList<Found>();
    try (var walk = keys.attached(lease)) {
      while (walk.next()) {
        if (!collect(walk, found)) {
          if (rules.countsLeases()) {
            revokeLater(lease, found, walk);
          } else {
            revokeUncounted(lease, found.getFirst().key());
          }
          return;
        }
      }
    }
    found.forEach(this::delete);
  }

  /// Counts the keys of a lease, and leaves their removal to a pending delete, which runs in the
  /// background.
  ///
  /// @param found the first keys of the lease
  /// @param rest the walk over the remaining keys
  private void revokeLater(long lease, List<Found> found, Keys.Walk rest) {
    int count = found.size();
    var last = found.getLast().key();
    for (; rest.next(); count++) {
      last = rest.key();
    }
    var end = KeyRange.of(last, Bytes.EMPTY).to();
    addPending(count, new KeyRange(found.getFirst().key(), end, false), lease);
  }

  /// Makes the delete of a lease's keys pending, in a time that does not depend on their number.
  /// The range of the delete reaches from the first key to the end of the keys' longest common
  /// prefix. It is kept that narrow so that the delete affects few other reads.
  private void revokeUncounted(long lease, Bytes first) {
    int shared = 0;
    for (int most = first.length(); shared < most; ) {
      int length = (shared + most + 1) / 2;
      var end = first.slice(0, length).endOfPrefix();
      if (end == null || !keys.hasAttached(lease, new KeyRange(end, null, false))) {
        shared = length;
      } else {
        most = length - 1;
      }
    }
    var range = new KeyRange(first, first.slice(0, shared).endOfPrefix(), false);
    addPending(PendingDelete.UNCOUNTED, range, lease);
    size++;
  }

  private void delete(Found each) {
    memtable.addDelete(each.key(), previousRevision + 1, size++, each.version());
  }

  private Bytes deleteResponse(List<Found> found, boolean withPrevious) {
    var previous = ResponseRecords.whole(keys, Responses.DELETE_RECORDS, budget);
    for (int i = 0; withPrevious && i < found.size() && previous.add(found.get(i)); i++) {
      // The loop has no body. Its condition adds the previous key-values to the response, until all
      // are added or the response budget is exceeded.
    }
    return budget.isExceeded() ? Bytes.EMPTY : Responses.deleteRange(found.size(), previous);
  }

  private void add(Bytes key, Version version, Bytes value, @Nullable Version previous) {
    var keyValue = KeyValues.encode(key, version, value);
    memtable.add(version.ofSize(keyValue.length()), keyValue, previous);
    size++;
  }
}
