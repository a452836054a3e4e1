package io.quorate.client.core.cache;

import com.google.protobuf.ByteString;
import io.quorate.api.KVGrpc;
import io.quorate.api.TxnRequest;
import io.quorate.api.TxnResponse;
import io.quorate.client.core.Call;
import io.quorate.client.core.CallError;
import io.quorate.client.core.Done;
import io.quorate.client.core.KeyValueCalls;
import io.quorate.client.core.Loop;
import io.quorate.client.core.NumberedWrite;
import io.quorate.client.core.Promise;
import io.quorate.client.core.ReadLevel;
import io.quorate.client.core.Task;
import io.quorate.client.core.recipes.Acquirable;
import io.quorate.client.core.recipes.Hold;
import io.quorate.client.core.recipes.Keys;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The operations of one client on a shared cache.
///
/// The levels `bounded` and `eventual` keep local copies, and read linearizably when they have
/// none. The other levels ask a node for each read.
///
/// @param <V> the type of decoded values
public final class CacheProtocol<V> {
  /// The others wait this long for a client that dies while it loads.
  private static final Acquirable.Claim LOADING = new Acquirable.Claim(ByteString.EMPTY, 10);

  private final CacheKeys keys;
  private final EntryLeases leases;
  private final Invalidator<V> invalidator;
  private final boolean keepsCopies;
  private final ReadLevel levelOfReads;

  /// Any thread may create it.
  public CacheProtocol(String name, ReadLevel level, long lifeSeconds, LocalCopies<V> copies) {
    long millis = level.maxStalenessMillis();
    boolean isLimited = millis >= 0 && millis < Loop.FOREVER / Loop.MILLISECOND;
    keys = new CacheKeys(name);
    leases = new EntryLeases(lifeSeconds);
    invalidator =
        new Invalidator<>(keys, copies, isLimited ? millis * Loop.MILLISECOND : Loop.FOREVER);
    keepsCopies = millis >= 0 || level.equals(ReadLevel.EVENTUAL);
    levelOfReads = keepsCopies ? ReadLevel.LINEARIZABLE : level;
  }

  /// Keeps local copies until the task is cancelled, if the level allows them.
  ///
  /// @param onFailure receives the failure that has ended a watch. Another one follows
  public void begin(Task life, Consumer<CallError> onFailure) {
    if (keepsCopies) {
      invalidator.begin(life.with(life.view().inBackground()), onFailure);
    }
  }

  /// Returns a local copy that fulfils the level; null if there is none. Any thread may ask.
  public @Nullable Reading<V> copy(String key) {
    return invalidator.copy(key);
  }

  /// Reads a key from a node.
  public Promise<Reading<V>> read(Task task, String key) {
    var result =
        KeyValueCalls.range(
                task.with(task.view().reading(levelOfReads)), keys.entry(key).range().build())
            .map(found ->
                new Reading<V>(
                    key,
                    task.group().history(),
                    found.getHeader().getRevision(),
                    found.getKvsCount() == 0 ? null : found.getKvs(0).getValue()));
    invalidator.keep(key, result);
    return result;
  }

  /// Stores a value that was loaded after a miss.
  ///
  /// @return false if the value may be outdated, or another client has stored one first
  public Promise<Boolean> store(Task task, Reading<V> miss, ByteString value) {
    return leases.write(
        task,
        lease -> {
          if (!miss.history.equals(task.group().history())) {
            return Promise.of(false);
          }
          return repeatable(task, keys.store(miss.key, value, lease, miss.revision))
              .map(response -> {
                invalidator.invalidate(miss.key, response.getHeader().getRevision());
                return response.getSucceeded();
              });
        });
  }

  /// Replaces a value. The write takes effect once, because a late repetition could undo an
  /// eviction. If the store refuses the value, the old one is evicted.
  public Promise<Done> put(Task task, String key, ByteString value) {
    var written =
        leases.write(
            task,
            lease ->
                NumberedWrite.once(
                    task,
                    KVGrpc.getTxnMethod(),
                    keys.replace(key, value, lease),
                    NumberedWrite.Needs.SUMMARY));
    return discarding(key, ifRefused(written, () -> evict(task, key)));
  }

  public Promise<Done> evict(Task task, String key) {
    return discarding(key, remove(task, keys.evict(key), keys.entry(key)));
  }

  public Promise<Done> clear(Task task) {
    var result = remove(task, keys.clear(), keys.entries());
    result.whenEnded(invalidator::invalidateAll);
    return result;
  }

  /// The copy is gone before the caller continues, so a client sees its own writes.
  private Promise<Done> discarding(String key, Promise<Done> write) {
    write.whenEnded(() -> invalidator.invalidate(key, Long.MAX_VALUE));
    return write;
  }

  /// A full store refuses the marker, but still accepts the deletion alone.
  private static Promise<Done> remove(Task task, TxnRequest request, Keys entries) {
    return ifRefused(
        repeatable(task.persistent(), request),
        () -> task.write(KVGrpc.getDeleteRangeMethod(), CacheKeys.deletion(entries)));
  }

  private static Promise<TxnResponse> repeatable(Task task, TxnRequest request) {
    return task.call(Call.Kind.IDEMPOTENT_WRITE, KVGrpc.getTxnMethod(), request).start();
  }

  /// Takes a further step after a final refusal. The result is still that refusal.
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
  /// @param limit nanoseconds to wait for the others
  /// @return empty if they take longer
  public Promise<Optional<Hold>> awaitTurn(Task task, String key, long limit) {
    return keys.loads(key).acquire(task, LOADING, limit);
  }
}
