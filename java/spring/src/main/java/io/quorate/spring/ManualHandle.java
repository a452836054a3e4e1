package io.quorate.spring;

import io.quorate.client.CacheLookup;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache.ValueWrapper;
import org.springframework.cache.support.NullValue;

/// The view of a cache that the application calls directly instead of through annotations, and may
/// keep. A cache has only one, so that a put finds its miss. A put that follows a miss on the same
/// thread may be the result of a load, or a replacement. Any other put is a replacement.
final class ManualHandle extends CacheHandle {
  /// The maximum number of cache misses that are remembered. A limit is needed, because an
  /// application need not put anything after a miss.
  private static final int MAX_MISSES = 4096;

  private static final int FORGOTTEN_BITS = 1 << 22;
  private static final long ANY_THREAD = -1;

  private record Load(String key, long thread) {
    int bit() {
      return Math.floorMod(
          31 * key.hashCode() + Long.hashCode(thread) * 0x9E3779B9, FORGOTTEN_BITS);
    }
  }

  /// A remembered cache miss.
  ///
  /// @param lookup the lookup that missed, or null if the lookup threw an exception or has been
  ///   forgotten
  /// @param transaction the transaction of the lookup; null if it had none
  /// @param loads the number of asynchronous callers that have missed since, and may each put
  private record Miss(
      @Nullable CacheLookup<ValueWrapper> lookup,
      @Nullable CacheTransaction transaction,
      int loads) {
    /// Returns null if no load is left.
    @Nullable Miss plus(int more) {
      return loads + more == 0 ? null : new Miss(lookup, transaction, loads + more);
    }
  }

  private final Map<Load, Miss> misses = new LinkedHashMap<>();

  /// The hashes of the cache misses that were forgotten because the limit on remembered misses was
  /// reached.
  private final BitSet forgotten = new BitSet(0);

  ManualHandle(OpenCache cache) {
    super(cache);
  }

  @Override
  String caller() {
    return "a direct call";
  }

  @Override
  CacheTransaction transaction() {
    return CacheTransaction.current();
  }

  @Override
  boolean accepts(ValueWrapper found) {
    return true;
  }

  @Override
  TypedValue wrap(@Nullable Object value) {
    return new TypedValue(value instanceof NullValue ? null : value, null);
  }

  @SuppressWarnings("deprecation") // threadId() needs Java 19
  private static long thisThread() {
    return Thread.currentThread().getId();
  }

  /// Remembers a cache miss. A further miss of the same key does not replace the first, because the
  /// load may have begun right after the first miss.
  @Override
  synchronized void onMiss(
      String key,
      @Nullable CacheLookup<ValueWrapper> lookup,
      CacheTransaction transaction,
      boolean isAsync) {
    misses.merge(
        new Load(key, isAsync ? ANY_THREAD : thisThread()),
        new Miss(lookup, transaction.isAbsent() ? null : transaction, 1),
        (first, next) -> isAsync ? first.plus(1) : first);
    if (misses.size() > MAX_MISSES) {
      var oldest = misses.keySet().iterator().next();
      misses.remove(oldest);
      forgotten.set(oldest.bit());
    }
  }

  private synchronized @Nullable Miss takeMiss(String key) {
    var own = new Load(key, thisThread());
    var async = new Load(key, ANY_THREAD);
    var load = misses.containsKey(own) ? own : async;
    var miss = misses.get(load);
    misses.computeIfPresent(load, (same, first) -> first.plus(-1));
    boolean isForgotten = forgotten.get(own.bit()) || forgotten.get(async.bit());
    return miss == null && isForgotten ? new Miss(null, null, 1) : miss;
  }

  @Override
  boolean mayStore() {
    return true;
  }

  @Override
  List<Runnable> takeEarlyWrites() {
    return List.of();
  }

  @Override
  public void put(Object key, @Nullable Object value) {
    var text = cache.textOf(key, caller());
    if (text == null) {
      return;
    }
    var transaction = transaction();
    var miss = takeMiss(text);
    var lookup = miss == null ? null : miss.lookup;
    var present = transaction.isAbsent() ? null : transaction;
    if (miss != null && (lookup == null || !Objects.equals(miss.transaction, present))) {
      transaction.evict(cache, text); // nothing shows how old a loaded value would be
    } else if (present != null) {
      present.put(cache, text, wrap(value), caller());
    } else {
      Consumer<ValueWrapper> write =
          lookup != null ? lookup::storeOrEvict : encoded -> cache.shared.put(text, encoded);
      cache.replace(text, wrap(value), caller(), write);
    }
  }

  @Override
  public void evict(Object key) {
    var text = cache.textOf(key, caller());
    if (text != null) {
      transaction().evict(cache, text);
    }
  }

  @Override
  public void clear() {
    transaction().evict(cache, null);
  }
}
