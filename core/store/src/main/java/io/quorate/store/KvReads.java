package io.quorate.store;

import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.store.etcd.commit.ReadCheck;
import io.quorate.store.etcd.hash.HashJobs;
import io.quorate.store.etcd.hash.HashOutcome;
import io.quorate.store.etcd.hash.StoreHash;
import io.quorate.store.etcd.keys.Transaction;
import io.quorate.store.etcd.query.PartOutcome;
import io.quorate.store.etcd.query.Query;
import io.quorate.store.etcd.query.RangePart;
import io.quorate.store.etcd.query.RangeQuery;
import io.quorate.store.etcd.query.ResponseBudget;
import io.quorate.store.etcd.query.Responses;
import io.quorate.store.etcd.request.KeySet;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.request.Request;
import io.quorate.store.etcd.request.SeenRange;
import io.quorate.store.etcd.watch.History;
import io.quorate.store.state.apply.Layers;
import io.quorate.store.state.apply.ReadSet;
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

/// Answers reads: at once if all is in memory, otherwise on a worker.
final class KvReads {
  /// Limit of pending reads, because each holds its request in memory. Further reads are rejected.
  private static final int MAX_PENDING_READS = 10_000;

  private static final Outcome REFUSED = new Outcome.Failed(Failure.TOO_MANY_REQUESTS);
  private static final Outcome DENIED = new Outcome.Failed(Failure.PERMISSION_DENIED);

  private final Layers layers;
  private final SnapshotReads reads;
  private final HashJobs hashJobs;
  private final long responseBytes;
  private final Supplier<Revisions> revisions;
  private int pendingReads;

  /// @param responseBytes maximum size of one response
  KvReads(
      Layers layers,
      SnapshotReads reads,
      HashJobs hashJobs,
      long responseBytes,
      Supplier<Revisions> revisions) {
    this.layers = layers;
    this.hashJobs = hashJobs;
    this.reads = reads;
    this.responseBytes = responseBytes;
    this.revisions = revisions;
  }

  /// Starts a read that is answered after this call.
  ///
  /// @param refused the answer if too many reads are pending
  /// @param read receives the callback for the answer
  private <T> void begin(Consumer<T> then, T refused, Consumer<Consumer<T>> read) {
    if (pendingReads >= MAX_PENDING_READS) {
      then.accept(refused);
      return;
    }
    pendingReads++;
    read.accept(answer -> {
      pendingReads--;
      then.accept(answer);
    });
  }

  private void begin(Consumer<Outcome> then, Consumer<Consumer<Outcome>> read) {
    begin(then, REFUSED, read);
  }

  /// Starts a read of a snapshot.
  private void submit(
      Function<StoreView, Outcome> work, BooleanSupplier isAbandoned, Consumer<Outcome> then) {
    begin(then, last -> reads.submit(work, isAbandoned, REFUSED, last));
  }

  void range(Request.Range range, BooleanSupplier isAbandoned, Consumer<Outcome> then) {
    if (range.revision() > revisions.get().newest()) {
      then.accept(new Outcome.Failed(Failure.FUTURE_REVISION));
    } else if (range.keys().isSingle() && isOfNewest(range)) {
      newest(range, isAbandoned, then);
    } else {
      submit(state -> read(range, state), isAbandoned, then);
    }
  }

  private boolean isOfNewest(Request.Range range) {
    return range.revision() <= 0 || range.revision() == revisions.get().newest();
  }

  /// Reads the newest version of one key: at once if it is in memory, otherwise after fetching it.
  private void newest(Request.Range range, BooleanSupplier isAbandoned, Consumer<Outcome> then) {
    if (layers.keys().isInMemory(range.key(), true)) {
      layers.cache().onRead(range.key(), layers.memtables().newest(range.key()));
      then.accept(newest(range));
    } else if (layers.cache().canHold(range.key())) {
      begin(then, last -> fetchNewest(range, isAbandoned, last));
    } else {
      submit(state -> read(range, state), isAbandoned, then);
    }
  }

  private void fetchNewest(
      Request.Range range, BooleanSupplier isAbandoned, Consumer<Outcome> then) {
    layers
        .fetcher()
        .fetch(
            ReadSet.values(layers.keys(), List.of(range.key())),
            () -> {
              // A write may have been applied meanwhile.
              if (isOfNewest(range) && layers.keys().isInMemory(range.key(), true)) {
                then.accept(newest(range));
              } else {
                reads.submit(state -> read(range, state), isAbandoned, REFUSED, then);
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

  /// @param then gets nothing if the query is refused or abandoned
  <T> void query(Query<T> query, BooleanSupplier isAbandoned, Consumer<Optional<T>> then) {
    var keys = query.keys();
    if (keys == null) {
      begin(then, Optional.empty(), last -> reads.submit(query, isAbandoned, last));
    } else if (areInMemory(keys)) {
      then.accept(fromMemory(query, keys));
    } else {
      begin(then, Optional.empty(), last -> fetchFor(query, keys, isAbandoned, last));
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
      Query<T> query, List<Bytes> keys, BooleanSupplier isAbandoned, Consumer<Optional<T>> then) {
    layers
        .fetcher()
        .fetch(
            ReadSet.values(layers.keys(), keys),
            () -> {
              if (areInMemory(keys)) {
                then.accept(fromMemory(query, keys));
              } else {
                reads.submit(query, isAbandoned, then);
              }
            });
  }

  void rangePart(
      Request.Range range,
      RangePart.@Nullable Place place,
      RangePart.Size size,
      BooleanSupplier isAbandoned,
      Consumer<PartOutcome> then) {
    PartOutcome refused = new PartOutcome.Failed(Failure.TOO_MANY_REQUESTS);
    begin(
        then,
        refused,
        last ->
            reads.submit(
                state -> RangePart.read(range, place, size, state), isAbandoned, refused, last));
  }

  void read(Request.Txn txn, BooleanSupplier isAbandoned, Consumer<Outcome> then) {
    submit(
        state ->
            Transaction.read(
                txn, state.keys(), state.revisions(), new ResponseBudget(responseBytes)),
        isAbandoned,
        then);
  }

  void confirm(List<SeenRange> seen, BooleanSupplier isAbandoned, Consumer<Outcome> then) {
    submit(
        state ->
            ReadCheck.wasNeverChanged(seen, state)
                ? new Outcome.Done(state.revisions().newest(), Bytes.EMPTY)
                : new Outcome.Failed(Failure.TRANSACTION_CONFLICT),
        isAbandoned,
        then);
  }

  void leaseKeys(long id, KeySet readable, BooleanSupplier isAbandoned, Consumer<Outcome> then) {
    submit(
        state -> isWithin(state.keys().attached(id), readable) ? leaseKeys(id, state) : DENIED,
        isAbandoned,
        then);
  }

  void checkLeasedKeys(KeySet readable, BooleanSupplier isAbandoned, Consumer<Outcome> then) {
    submit(
        state ->
            isWithin(state.keys().attachedToAny(), readable)
                ? new Outcome.Done(state.revisions().newest(), Bytes.EMPTY)
                : DENIED,
        isAbandoned,
        then);
  }

  /// Closes the walk.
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

  void hash(long revision, BooleanSupplier isAbandoned, Consumer<HashOutcome> then) {
    begin(
        then,
        new HashOutcome.Failed(Failure.TOO_MANY_REQUESTS),
        last -> hashJobs.hash(revision, isAbandoned, last));
  }

  void hashAll(BooleanSupplier isAbandoned, Consumer<Outcome> then) {
    begin(
        then,
        last ->
            reads.submitInBackground(
                state ->
                    new Outcome.Done(
                        state.revisions().newest(), Responses.hash(StoreHash.ofAll(state))),
                isAbandoned,
                REFUSED,
                last));
  }

  <T> void history(long from, Function<History, T> read, Consumer<T> then) {
    reads.submitInBackground(
        state -> {
          try (var history = new History(state, from)) {
            return read.apply(history);
          }
        },
        then);
  }
}
