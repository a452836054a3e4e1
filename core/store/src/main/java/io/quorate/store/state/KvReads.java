package io.quorate.store.state;

import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.base.accounts.Requester;
import io.quorate.store.etcd.command.ApplyContext;
import io.quorate.store.etcd.commit.ReadCheck;
import io.quorate.store.etcd.hash.HashJobs;
import io.quorate.store.etcd.hash.HashOutcome;
import io.quorate.store.etcd.hash.Piece;
import io.quorate.store.etcd.keys.Transaction;
import io.quorate.store.etcd.query.PartOutcome;
import io.quorate.store.etcd.query.Query;
import io.quorate.store.etcd.query.RangePart;
import io.quorate.store.etcd.query.RangeQuery;
import io.quorate.store.etcd.query.ResponseBudget;
import io.quorate.store.etcd.query.Responses;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.request.Request;
import io.quorate.store.etcd.request.SeenRange;
import io.quorate.store.etcd.watch.HeldHistories;
import io.quorate.store.etcd.watch.HeldHistory;
import io.quorate.store.etcd.watch.History;
import io.quorate.store.state.apply.Fetcher;
import io.quorate.store.state.apply.ReadSet;
import io.quorate.store.storage.Layers;
import io.quorate.store.storage.mvcc.KeySet;
import io.quorate.store.storage.mvcc.Keys;
import io.quorate.store.storage.mvcc.Meta.Revisions;
import io.quorate.store.storage.mvcc.StoreView;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Answers reads: at once if all is in memory, otherwise on a worker. A read sees what is applied
/// on this node, so the caller ensures that this is recent enough.
///
/// Each callback named `then` runs on the node loop. A read stops and fails once its requester has
/// cancelled it, or once it has waited too long for a worker.
public final class KvReads {

  private static final Outcome REFUSED = new Outcome.Failed(Failure.TOO_MANY_REQUESTS);
  private static final Outcome DENIED = new Outcome.Failed(Failure.PERMISSION_DENIED);

  private final Layers layers;
  private final SnapshotReads reads;
  private final HashJobs hashJobs;
  private final long responseBytes;
  private final Supplier<Revisions> revisions;
  private final Fetcher fetcher;
  private final HeldHistories heldHistories;
  private final PrefixScans prefixScans;
  private final Supplier<@Nullable Failure> deletion;

  /// Creates the reader of one state.
  ///
  /// @param deletion gives the failure of all reads once the store is deleted, and null before
  KvReads(ApplyContext context, Fetcher fetcher, Supplier<@Nullable Failure> deletion) {
    var storage = context.storage();
    this.layers = storage.layers();
    this.hashJobs = context.get(HashJobs.class);
    this.reads =
        new SnapshotReads(layers, storage.limits().shortReadSteps(), storage::scanSpansIfNeeded);
    this.responseBytes = storage.limits().responseBytes();
    this.revisions = storage::revisions;
    this.fetcher = fetcher;
    this.heldHistories =
        new HeldHistories(layers.engine(), layers.readers().background(), layers.flusher());
    this.deletion = deletion;
    this.prefixScans = new PrefixScans(reads, deletion);
  }

  /// Ends the background work of this state: held histories and prefix scans.
  void stop() {

    heldHistories.stop();
    prefixScans.stop();
  }

  /// Starts a read whose answer may come after this call has returned. If the store is deleted, the
  /// read fails at once instead.
  ///
  /// @param failed makes the answer if the store is deleted
  /// @param read receives the callback for the answer
  private <T> void begin(
      Consumer<T> then, Function<Failure, T> failed, Consumer<Consumer<T>> read) {
    var deleted = deletion.get();
    if (deleted == null) {
      read.accept(then);
    } else {
      then.accept(failed.apply(deleted));
    }
  }

  private void begin(Consumer<Outcome> then, Consumer<Consumer<Outcome>> read) {
    begin(then, Outcome.Failed::new, read);
  }

  /// Starts a read that runs on a worker, against a snapshot of the engine.
  private void submit(
      Function<StoreView, Outcome> work, Requester requester, Consumer<Outcome> then) {
    begin(then, last -> reads.submit(work, requester, REFUSED, last));
  }

  /// Answers a range request. A read of the newest version of a single key is answered within this
  /// call if the key is in memory.
  public void range(Request.Range range, Requester requester, Consumer<Outcome> then) {
    var deleted = deletion.get();
    if (deleted != null) {
      then.accept(new Outcome.Failed(deleted));
    } else if (range.revision() > revisions.get().newest()) {
      then.accept(new Outcome.Failed(Failure.FUTURE_REVISION));
    } else if (range.keys().isSingle() && isOfNewest(range)) {
      newest(range, requester, then);
    } else {
      submit(state -> read(range, state), requester, then);
    }
  }

  /// Answers a range request for a caller that never cancels.
  public void range(Request.Range range, Consumer<Outcome> then) {
    range(range, () -> false, then);
  }

  private boolean isOfNewest(Request.Range range) {
    return range.revision() <= 0 || range.revision() == revisions.get().newest();
  }

  /// Reads the newest version of one key: at once if it is in memory, otherwise after fetching it.
  private void newest(Request.Range range, Requester requester, Consumer<Outcome> then) {
    if (layers.keys().isInMemory(range.key(), true)) {
      layers.cache().onRead(range.key(), layers.memtables().newest(range.key()));
      then.accept(newest(range));
    } else if (layers.cache().canHold(range.key())) {
      begin(then, last -> fetchNewest(range, requester, last));
    } else {
      submit(state -> read(range, state), requester, then);
    }
  }

  private void fetchNewest(Request.Range range, Requester requester, Consumer<Outcome> then) {
    fetcher.fetch(
        ReadSet.values(layers.keys(), List.of(range.key())),
        () -> {
          // The conditions for reading from memory are checked again, because a write may have been
          // applied while the key was fetched.
          if (isOfNewest(range) && layers.keys().isInMemory(range.key(), true)) {
            then.accept(newest(range));
          } else {
            reads.submit(state -> read(range, state), requester, REFUSED, then);
          }
        });
  }

  private Outcome newest(Request.Range range) {
    return answer(range, layers.keys(), Keys.NEWEST, revisions.get().newest());
  }

  private Outcome answer(Request.Range range, Keys from, long revision, long newest) {
    var body = RangeQuery.body(range, from, revision, new ResponseBudget(responseBytes));
    return body == null
        ? new Outcome.Failed(Failure.RESPONSE_TOO_LARGE)
        : new Outcome.Done(newest, body);
  }

  private Outcome read(Request.Range range, StoreView state) {
    long revision = Keys.NEWEST;
    if (range.revision() > 0) {
      revision = range.revision();
      var failure = RangeQuery.check(revision, state.revisions());
      if (failure != null) {
        return new Outcome.Failed(failure);
      }
    }
    return answer(range, state.keys(), revision, state.revisions().newest());
  }

  /// Answers a query, within this call if its keys are in memory.
  ///
  /// @param answer gets null if the store is deleted, or if the query is cancelled
  public <T> void query(Query<T> query, Requester requester, Consumer<@Nullable T> answer) {
    Consumer<Optional<T>> then = result -> answer.accept(result.orElse(null));
    var keys = query.keys();
    if (keys == null || deletion.get() != null) {
      begin(then, _ -> Optional.empty(), last -> reads.submit(query, requester, last));
    } else if (areInMemory(keys)) {
      then.accept(fromMemory(query, keys));
    } else {
      begin(then, _ -> Optional.empty(), last -> fetchFor(query, keys, requester, last));
    }
  }

  private boolean areInMemory(List<Bytes> keys) {
    return keys.stream().allMatch(key -> layers.keys().isInMemory(key, true));
  }

  private <T> Optional<T> fromMemory(Query<T> query, List<Bytes> keys) {
    keys.forEach(key -> layers.cache().onRead(key, layers.memtables().newest(key)));
    return Optional.of(query.answer(layers.keys(), revisions.get().newest()));
  }

  private <T> void fetchFor(
      Query<T> query, List<Bytes> keys, Requester requester, Consumer<Optional<T>> then) {
    fetcher.fetch(
        ReadSet.values(layers.keys(), keys),
        () -> {
          if (areInMemory(keys)) {
            then.accept(fromMemory(query, keys));
          } else {
            reads.submit(query, requester, then);
          }
        });
  }

  /// Reads one part of a range that is in key order and has no filters.
  ///
  /// @param place the end of the previous part; null for the first part
  public void rangePart(
      Request.Range range,
      RangePart.@Nullable Place place,
      RangePart.Size size,
      Requester requester,
      Consumer<PartOutcome> then) {
    PartOutcome refused = new PartOutcome.Failed(Failure.TOO_MANY_REQUESTS);
    begin(
        then,
        PartOutcome.Failed::new,
        last ->
            reads.submit(
                state -> RangePart.read(range, place, size, state), requester, refused, last));
  }

  /// Answers a read-only transaction at a single revision.
  public void read(Request.Txn txn, Requester requester, Consumer<Outcome> then) {
    if (!txn.isReadOnly()) {
      throw new IllegalArgumentException("a transaction that writes must be applied as a command");
    }
    submit(
        state ->
            Transaction.read(
                txn, state.keys(), state.revisions(), new ResponseBudget(responseBytes)),
        requester,
        then);
  }

  /// Checks that the ranges that a transaction has read have not changed at any revision since it
  /// read them. If they have, the outcome is a transaction conflict.
  public void confirm(List<SeenRange> seen, Requester requester, Consumer<Outcome> then) {
    submit(
        state ->
            ReadCheck.wasNeverChanged(seen, state)
                ? new Outcome.Done(state.revisions().newest(), Bytes.EMPTY)
                : new Outcome.Failed(Failure.TRANSACTION_CONFLICT),
        requester,
        then);
  }

  /// Answers with a key that has changed since a transaction read it: see [ReadCheck#changedKey].
  public void findChanged(List<SeenRange> seen, Requester requester, Consumer<Outcome> then) {
    submit(
        state -> new Outcome.Done(state.revisions().newest(), ReadCheck.changedKey(seen, state)),
        requester,
        then);
  }

  /// Reads the keys attached to a lease, encoded as the end of a `LeaseTimeToLiveResponse`.
  ///
  /// @param readable the call is denied if the lease has a key outside this set
  public void leaseKeys(long id, KeySet readable, Requester requester, Consumer<Outcome> then) {
    submit(
        state -> isWithin(state.keys().attached(id), readable) ? leaseKeys(id, state) : DENIED,
        requester,
        then);
  }

  /// Checks that the keys of all leases are readable.
  ///
  /// @param then gets a denial if they are not
  public void checkLeasedKeys(KeySet readable, Requester requester, Consumer<Outcome> then) {
    submit(
        state ->
            isWithin(state.keys().attachedToAny(), readable)
                ? new Outcome.Done(state.revisions().newest(), Bytes.EMPTY)
                : DENIED,
        requester,
        then);
  }

  /// Whether all keys of a walk are readable. Closes the walk.
  private static boolean isWithin(Keys.Walk keys, KeySet readable) {
    try (keys) {
      boolean isAll = readable.gaps().isEmpty();
      while (!isAll && keys.next()) {
        if (!readable.contains(keys.key())) {
          return false;
        }
      }
      return true;
    }
  }

  private Outcome leaseKeys(long id, StoreView state) {
    try (var walk = state.keys().attached(id)) {
      var body = Responses.leaseKeys(walk, new ResponseBudget(responseBytes));
      return body == null
          ? new Outcome.Failed(Failure.RESPONSE_TOO_LARGE)
          : new Outcome.Done(state.revisions().newest(), body);
    }
  }

  /// Computes the hash of all changes up to a revision. For the revision of a recent compaction,
  /// repeats an answer from before that compaction.
  ///
  /// @param revision 0 or less: the newest
  public void hash(long revision, BooleanSupplier isAbandoned, Consumer<HashOutcome> then) {
    begin(then, HashOutcome.Failed::new, last -> hashJobs.hash(revision, isAbandoned, last));
  }

  /// Computes the body of a `HashResponse`: a hash of the store's whole content. It runs as an
  /// ordinary read, not on the background reader, because commands may be waiting for that reader.
  public void hashAll(BooleanSupplier isAbandoned, Consumer<Outcome> then) {
    submit(
        state ->
            new Outcome.Done(state.revisions().newest(), Responses.hash(StateHashes.ofAll(state))),
        isAbandoned::getAsBoolean,
        then);
  }

  /// Reads the changes since a revision, from a state that includes everything applied before this
  /// call.
  ///
  /// @param read is called once by the reader, off the loop
  /// @param then takes its result, on the loop, unless the store is deleted
  public <T> void history(long from, Function<History, T> read, Consumer<T> then) {
    if (deletion.get() != null) {
      return;
    }
    reads.submitInBackground(
        state -> {
          try (var history = new History(state, from)) {
            return read.apply(history);
          }
        },
        then);
  }

  /// Computes the hash of all changes up to a revision, for a caller that never cancels.
  public void hash(long revision, Consumer<HashOutcome> then) {
    hash(revision, () -> false, then);
  }

  /// Computes the hash of one `Piece` of the history, for the corruption check.
  ///
  /// @param then gets null if the store is deleted
  public void hash(Piece piece, Consumer<Piece.@Nullable Hash> then) {
    Consumer<Optional<Piece.Hash>> last = hash -> then.accept(hash.orElse(null));
    begin(
        last,
        _ -> Optional.empty(),
        answer -> hashJobs.hash(piece, hash -> answer.accept(Optional.of(hash))));
  }

  /// Returns a view of the current history that later compactions do not change. The caller has to
  /// release it.
  ///
  /// @return null if the store is deleted or closed
  public @Nullable HeldHistory holdHistory() {
    return heldHistories.isStopped() ? null : heldHistories.hold(revisions.get());
  }

  /// The number of held histories that are not released. For simulations and tests.
  public int heldHistories() {
    return heldHistories.size();
  }

  public PrefixScans prefixScans() {
    return prefixScans;
  }

  /// The maximum size of a response.
  public long responseBytes() {
    return responseBytes;
  }
}
