package io.quorate.spring;

import io.quorate.client.AsyncClient;
import io.quorate.client.CacheLookup;
import io.quorate.client.SharedCache;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.interceptor.CacheErrorHandler;

/// The view of a cache that the application calls directly instead of through annotations, and may
/// keep. A put that follows a miss on the same thread may be the result of a load, or a
/// replacement. Any other put is a replacement.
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
  private record Miss(@Nullable CacheLookup<ValueWrapper> lookup) {}

  private final Map<Load, Miss> misses = new LinkedHashMap<>();

  /// The hashes of the cache misses that were forgotten because the limit on remembered misses was
  /// reached.
  private final BitSet forgotten = new BitSet(0);

  ManualHandle(SharedCache<ValueWrapper> cache, AsyncClient threads) {
    super(cache, threads);
  }

  @Override
  @Nullable CacheTransaction transaction() {
    return CacheTransaction.current();
  }

  @Override
  boolean accepts(ValueWrapper found) {
    return true;
  }

  @Override
  ValueWrapper wrap(@Nullable Object value) {
    return new TypedValue(value, null);
  }

  @SuppressWarnings("deprecation") // threadId() needs Java 19
  private static long thisThread() {
    return Thread.currentThread().getId();
  }

  /// Remembers a cache miss. A further miss of the same key does not replace the first, because the
  /// load may have begun right after the first miss.
  @Override
  synchronized void onMiss(
      String key, @Nullable CacheLookup<ValueWrapper> lookup, boolean isAsync) {
    misses.putIfAbsent(new Load(key, isAsync ? ANY_THREAD : thisThread()), new Miss(lookup));
    if (misses.size() > MAX_MISSES) {
      var oldest = misses.keySet().iterator().next();
      misses.remove(oldest);
      forgotten.set(oldest.bit());
    }
  }

  private synchronized @Nullable Miss takeMiss(String key) {
    var own = new Load(key, thisThread());
    var async = new Load(key, ANY_THREAD);
    var miss = misses.containsKey(own) ? misses.remove(own) : misses.remove(async);
    boolean isForgotten = forgotten.get(own.bit()) || forgotten.get(async.bit());
    return miss == null && isForgotten ? new Miss(null) : miss;
  }

  @Override
  boolean isLoad() {
    return false;
  }

  @Override
  boolean mayStore() {
    return transaction() == null;
  }

  @Override
  Runnable storing(String key, ValueWrapper value) {
    var miss = takeMiss(key);
    if (miss == null) {
      return () -> cache.put(key, value);
    }
    var lookup = miss.lookup;
    return lookup == null ? () -> cache.evict(key) : () -> lookup.storeOrEvict(value);
  }

  @Override
  void write(Runnable write, BiConsumer<CacheErrorHandler, RuntimeException> onFailure) {
    write.run();
  }
}
