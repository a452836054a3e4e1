package io.quorate.client.core.cache;

import com.google.protobuf.ByteString;
import io.quorate.api.KVGrpc;
import io.quorate.api.RangeResponse;
import io.quorate.api.TxnRequest;
import io.quorate.api.TxnResponse;
import io.quorate.client.core.Call;
import io.quorate.client.core.CallError;
import io.quorate.client.core.Done;
import io.quorate.client.core.GroupState;
import io.quorate.client.core.History;
import io.quorate.client.core.KeyValueCalls;
import io.quorate.client.core.Loop;
import io.quorate.client.core.NumberedWrite;
import io.quorate.client.core.Promise;
import io.quorate.client.core.ReadLevel;
import io.quorate.client.core.Task;
import io.quorate.client.core.recipes.Acquirable;
import io.quorate.client.core.recipes.Hold;
import io.quorate.client.core.recipes.Keys;
import java.util.ArrayList;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The operations of one client on a shared cache.
///
/// The levels `bounded` and `eventual` keep local copies, and read linearizably when they have
/// none. The other levels ask a node for each read.
///
/// @param <V> the type of decoded values
public final class CacheProtocol<V> {
  /// The value and the lease duration of the key with which a client queues for the right to load a
  /// cache entry. If that client dies, other clients wait until this lease has expired.
  private static final Acquirable.Claim LOAD = new Acquirable.Claim(ByteString.EMPTY, 10);

  /// The timeout with which the change of a dead client never ends by itself.
  public static final long NO_TIMEOUT = -1;

  private final CacheKeys keys;
  private final DataStamp stamp;
  private final EntryLeases leases;
  private final ChangeLease changeLease;
  private final Invalidator<V> invalidator;
  private final OwedEvictions owed = new OwedEvictions(this::evictOnce, this::clearOnce);
  private final boolean keepsCopies;
  private final ReadLevel levelOfReads;
  private volatile @Nullable GroupState group;

  /// Creates the client's side of the cache with the given name. Any thread may call this
  /// constructor.
  ///
  /// @param changeSeconds how long a change of this client outlasts its lease, or [#NO_TIMEOUT]
  public CacheProtocol(
      String name, ReadLevel level, long lifeSeconds, long changeSeconds, LocalCopies<V> copies) {
    long millis = level.maxStalenessMillis();
    boolean isLimited = millis >= 0 && millis < Loop.FOREVER / Loop.MILLISECOND;
    keys = new CacheKeys(name);
    stamp = new DataStamp(keys);
    leases = new EntryLeases(lifeSeconds);
    changeLease = new ChangeLease(changeSeconds);
    invalidator =
        new Invalidator<>(keys, copies, isLimited ? millis * Loop.MILLISECOND : Loop.FOREVER);
    keepsCopies = millis >= 0 || level.equals(ReadLevel.EVENTUAL);
    levelOfReads = keepsCopies ? ReadLevel.LINEARIZABLE : level;
  }

  /// Starts the cache's background work, which lasts until the task is cancelled. It repeats failed
  /// evictions, and keeps local copies if the consistency level allows them.
  ///
  /// @param onFailure receives the failure that has ended a watch. A new watch follows
  public void begin(Task life, Consumer<CallError> onFailure) {
    group = life.group();
    changeLease.begin(life.with(life.view().inBackground()));
    // The stamp is checked early, so that the first transaction begins at a known revision.
    stamp.check(life.with(life.view().inBackground()).restarted());
    owed.begin(life.with(life.view().inBackground()));
    if (keepsCopies) {
      invalidator.begin(life.with(life.view().inBackground()), onFailure);
    }
  }

  /// Returns the newest revision that the client has seen. Any thread may call this method.
  public Moment now() {
    var known = group;
    var history = known == null ? null : known.history();
    return history == null ? Moment.UNKNOWN : new Moment(history, history.seenRevision());
  }

  /// Returns the local copy of a key if it satisfies the cache's consistency level, and otherwise
  /// null. Any thread may call this method.
  public @Nullable Reading<V> copy(String key) {
    return invalidator.copy(key);
  }

  /// Reads a key from a node. The result is a miss while this client has an unconfirmed eviction of
  /// the key.
  public Promise<Reading<V>> read(Task task, String key) {
    return read(task, key, levelOfReads);
  }

  /// Reads a key linearizably, whatever the cache's level is.
  public Promise<Reading<V>> readLatest(Task task, String key) {
    return read(task, key, ReadLevel.LINEARIZABLE);
  }

  private Promise<Reading<V>> read(Task task, String key, ReadLevel level) {
    var result = readStamped(task.with(task.view().reading(level)), key, owed.covers(key));
    invalidator.keep(key, result);
    return result;
  }

  private Promise<Reading<V>> readStamped(Task task, String key, boolean isOutdated) {
    return stamp
        .check(task)
        .then(history ->
            KeyValueCalls.range(task, keys.entry(key).range().build())
                .then(found ->
                    history.equals(task.group().history())
                        ? reading(task, key, found, isOutdated)
                        : readStamped(task, key, isOutdated)));
  }

  /// Turns the response to a lookup into a [Reading]. After a miss, it checks whether a change of
  /// the source is open. A change that begins later writes an eviction marker, which prevents
  /// storing the loaded value. So does a change that has ended since the load first read its
  /// source.
  private Promise<Reading<V>> reading(
      Task task, String key, RangeResponse found, boolean isOutdated) {
    var history = task.group().history();
    long revision = found.getHeader().getRevision();
    if (!isOutdated && found.getKvsCount() > 0) {
      return Promise.of(new Reading<>(key, history, revision, found.getKvs(0).getValue(), false));
    }
    return KeyValueCalls.txn(task, keys.readChanges(key))
        .map(holds -> {
          var miss = new Reading<V>(key, history, revision, null, !holds.getSucceeded());
          if (!holds.getSucceeded()) {
            long overdue = changeLease.overdueMillis(task.core().loop());
            var ofKey = holds.getResponses(0).getResponseRange().getKvsList();
            var ofAll = holds.getResponses(1).getResponseRange().getKvsList();
            miss.changes = new ArrayList<>(OpenChange.in(key, ofKey, overdue));
            miss.changes.addAll(OpenChange.in(null, ofAll, overdue));
          }
          return miss;
        });
  }

  /// Stores a value that was loaded after a miss.
  ///
  /// @return false if the value may be outdated, or another client has stored one first
  public Promise<Boolean> store(Task task, Reading<V> miss, ByteString value) {
    return store(task, miss, value, request -> repeatable(task, request));
  }

  /// Stores a loaded value with a write that takes effect at most once. A result of false therefore
  /// means that the write has had no effect.
  public Promise<Boolean> storeOnce(Task task, Reading<V> miss, ByteString value) {
    return store(task, miss, value, request -> once(task, request));
  }

  private Promise<Boolean> store(
      Task task,
      Reading<V> miss,
      ByteString value,
      Function<TxnRequest, Promise<TxnResponse>> send) {
    if (miss.isChanging()) {
      return Promise.of(false);
    }
    return leases.write(
        task,
        lease -> {
          if (!miss.history.equals(task.group().history())) {
            return Promise.of(false);
          }
          return send.apply(keys.store(miss.key, value, lease, miss.revision))
              .then(response -> {
                invalidator.invalidate(miss.key, response.getHeader().getRevision());
                // If the group was restored meanwhile, the entry is evicted again. Restored data
                // may have lower revisions, so the transaction's comparisons may have let an
                // outdated value pass.
                return miss.history.equals(task.group().history())
                    ? Promise.of(response.getSucceeded())
                    : evict(task, miss.key).map(done -> false);
              });
        });
  }

  /// Replaces a value. The write takes effect once, because a late repetition could undo an
  /// eviction. If the store refuses the value, the old one is evicted.
  public Promise<Done> put(Task task, String key, ByteString value) {
    return replace(task, key, lease -> once(task, keys.replace(key, value, lease)));
  }

  /// Writes a value that is either the result of a load after a miss, or a replacement. If the key
  /// has changed since the miss, it evicts the entry, which is the only correct outcome in both
  /// cases.
  public Promise<Done> storeOrEvict(Task task, Reading<V> miss, ByteString value) {
    if (miss.isChanging() || !miss.history.equals(task.group().history())) {
      return evict(task, miss.key);
    }
    return replace(
        task,
        miss.key,
        lease -> repeatable(task, keys.storeOrEvict(miss.key, value, lease, miss.revision)));
  }

  private Promise<Done> replace(Task task, String key, LongFunction<Promise<TxnResponse>> write) {
    var written = stamp.check(task).then(history -> leases.write(task, write));
    written.handle(
        response -> {},
        why -> {
          if (why.isTransient()) {
            owed.add(key);
          }
        });
    return discarding(key, ifRefused(written, () -> evict(task, key)));
  }

  private static Promise<TxnResponse> once(Task task, TxnRequest request) {
    return NumberedWrite.once(task, KVGrpc.getTxnMethod(), request, NumberedWrite.Needs.SUMMARY);
  }

  /// Evicts a key. If that fails, it is repeated in the background.
  public Promise<Done> evict(Task task, String key) {
    var result = evictOnce(task, key);
    result.handle(done -> {}, why -> owed.add(key));
    return result;
  }

  /// Clears the cache. If that fails, it is repeated in the background.
  public Promise<Done> clear(Task task) {
    var result = clearOnce(task);
    result.handle(done -> {}, why -> owed.addClear());
    return result;
  }

  /// Evicts a key, and keeps all clients from storing it until the change ends. Even if the change
  /// cannot begin, the key is evicted, if necessary in the background.
  ///
  /// @param key null for all keys
  /// @param owner the host and process of this client, which others report if it dies
  /// @param since when the owner began to read the source; null if it has not yet
  public Promise<ChangeHold> beginChange(
      Task task, @Nullable String key, String owner, @Nullable Moment since) {
    var loop = task.core().loop();
    var name = keys.hold(key, loop.random(Long.MAX_VALUE));
    var value = OpenChange.encode(loop.wallMillis(), owner);
    BiFunction<History, Long, Promise<ChangeHold>> write =
        (history, lease) -> {
          var begin = keys.beginChange(key, name, value, lease);
          var request =
              since == null ? begin : keys.askingIfUnchanged(begin, key, since.revision());
          return once(task.persistent(), request)
              .map(response -> {
                boolean wasUnchanged =
                    since == null || (since.isIn(history) && response.getSucceeded());
                long revision = response.getHeader().getRevision();
                return new ChangeHold(key, name, history, revision, lease, wasUnchanged);
              });
        };
    var begun =
        stamp
            .check(task)
            .then(history ->
                changeLease.write(task.persistent(), lease -> write.apply(history, lease)));
    return discarding(key, begun)
        .recover(why -> {
          if (why.effect() != CallError.Effect.NONE) {
            owed.addEnd(later -> endOnce(later, key, name));
          }
          return evictOrClear(task, key).ended().then(done -> Promise.failed(why));
        });
  }

  /// Succeeds if no other client will end a change within the timeout of changes.
  public Promise<Done> confirmChange(Task task, ChangeHold hold) {
    return hold.lease() == 0 ? Promise.done() : changeLease.confirm(task, hold.lease());
  }

  /// Ends a change, and evicts its keys in the same write. If that fails, it is repeated in the
  /// background.
  ///
  /// @param expectsPut whether to check for other changes, which costs the nodes a scan
  /// @return a miss with which the owner can store the new value. It refuses that value if another
  ///   change has overlapped, because either value may then be the newer one
  public Promise<Reading<V>> endChange(Task task, ChangeHold hold, boolean expectsPut) {
    var key = hold.key();
    var ended =
        expectsPut
            ? discarding(key, repeatable(task.persistent(), keys.endAskingIfAlone(hold)))
            : endOnce(task, key, hold.name());
    ended.handle(
        response -> {},
        why -> {
          if (key == null) {
            owed.addClear();
          } else {
            owed.add(key);
          }
          owed.addEnd(later -> endOnce(later, key, hold.name()));
        });
    return ended.map(response -> {
      boolean wasAlone = expectsPut && hold.wasUnchanged() && response.getSucceeded();
      return new Reading<>("", hold.history(), response.getHeader().getRevision(), null, !wasAlone);
    });
  }

  /// Ends the change of another client, which is presumed dead. If that client is in fact alive, it
  /// evicts its keys again when it ends the change.
  public Promise<Done> endAbandoned(Task task, OpenChange change) {
    return endOnce(task, change.key(), change.name()).map(response -> Done.DONE);
  }

  private Promise<TxnResponse> endOnce(Task task, @Nullable String key, ByteString hold) {
    return discarding(key, repeatable(task.persistent(), keys.endChange(key, hold)));
  }

  /// Evicts a key, or clears the whole cache.
  ///
  /// @param key the key to evict; null to clear the cache
  public Promise<Done> evictOrClear(Task task, @Nullable String key) {
    return key == null ? clear(task) : evict(task, key);
  }

  private Promise<Done> evictOnce(Task task, String key) {
    return discarding(key, remove(task, keys.evict(key), keys.entry(key)));
  }

  private Promise<Done> clearOnce(Task task) {
    return discarding(null, remove(task, keys.clear(), keys.entries()));
  }

  /// Discards the local copy when a write ends, before the caller continues. So a client sees its
  /// own writes.
  ///
  /// @param key null for all keys
  private <T> Promise<T> discarding(@Nullable String key, Promise<T> write) {
    write.whenEnded(
        key == null
            ? invalidator::invalidateAll
            : () -> invalidator.invalidate(key, Long.MAX_VALUE));
    return write;
  }

  /// Removes entries and writes their eviction marker. A store that is full refuses the marker, so
  /// the deletion is then sent alone.
  private static Promise<Done> remove(Task task, TxnRequest request, Keys entries) {
    return ifRefused(
        repeatable(task.persistent(), request),
        () -> task.write(KVGrpc.getDeleteRangeMethod(), CacheKeys.deletion(entries)));
  }

  static Promise<TxnResponse> repeatable(Task task, TxnRequest request) {
    return task.call(Call.Kind.IDEMPOTENT_WRITE, KVGrpc.getTxnMethod(), request).start();
  }

  /// Runs a further step if a write is refused for good. The result is still that refusal.
  private static Promise<Done> ifRefused(Promise<?> write, Supplier<Promise<?>> step) {
    return write.then(
        response -> Promise.done(),
        why ->
            why.isTransient()
                ? Promise.failed(why)
                : step.get().ended().then(done -> Promise.failed(why)));
  }

  /// Waits until no other client loads a key. The caller then reads the key again, loads it if it
  /// is still missing, and releases the hold.
  ///
  /// @param limit nanoseconds to wait for the other clients
  /// @return the hold on the right to load the key; empty if the other clients take longer
  public Promise<Optional<Hold>> awaitTurn(Task task, String key, long limit) {
    return keys.loads(key).acquire(task, LOAD, limit);
  }
}
