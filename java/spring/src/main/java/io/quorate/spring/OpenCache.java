package io.quorate.spring;

import io.quorate.client.AsyncClient;
import io.quorate.client.Codec;
import io.quorate.client.QuorateException;
import io.quorate.client.SharedCache;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache.ValueWrapper;
import org.springframework.util.ClassUtils;

/// A [SharedCache] as Spring uses it. It turns Spring's keys and values into those of the store,
/// and refuses the ones for which that is not possible. A refusal is counted and logged, and never
/// thrown, because the application's method works without the cache.
final class OpenCache {
  private static final Log LOG = LogFactory.getLog(QuorateCacheManager.class);

  /// The status codes with which a node refuses a value for its size.
  private static final Set<String> TOO_LARGE = Set.of("INVALID_ARGUMENT", "RESOURCE_EXHAUSTED");

  final SharedCache<ValueWrapper> shared;
  final AsyncClient threads;
  final LongAdder refusals = new LongAdder();
  private final Codec<ValueWrapper> codec;
  private final Set<String> reported = ConcurrentHashMap.newKeySet();

  OpenCache(SharedCache<ValueWrapper> shared, Codec<ValueWrapper> codec, AsyncClient threads) {
    this.shared = shared;
    this.codec = codec;
    this.threads = threads;
  }

  /// Returns the text of a key, or null if the key is refused.
  ///
  /// @param caller the name of the method, for the log
  @Nullable String textOf(Object key, String caller) {
    try {
      return KeyTexts.of(key);
    } catch (IllegalArgumentException e) {
      refuse(caller, key, e.getMessage());
      return null;
    }
  }

  /// Encodes the present state of a value. Returns null if the value is refused.
  @Nullable ValueWrapper encoded(TypedValue value, String caller) {
    try {
      return new TypedValue(value.get(), value.type(), codec.encode(value));
    } catch (RuntimeException | StackOverflowError e) {
      refuse(caller, value.get(), Objects.requireNonNullElse(e.getMessage(), e.toString()));
      return null;
    }
  }

  /// Passes the new value of a key to a write. If the value is refused, it evicts the key instead.
  void replace(String key, TypedValue value, String caller, Consumer<ValueWrapper> write) {
    var encoded = encoded(value, caller);
    try {
      if (encoded != null) {
        write.accept(encoded);
        return;
      }
    } catch (QuorateException.Refused e) {
      if (!TOO_LARGE.contains(e.code())) {
        throw e;
      }
      refuse(caller, value.get(), e.getMessage());
    }
    shared.evict(key);
  }

  /// Counts a refusal, and logs the first one for each caller and class.
  void refuse(String caller, @Nullable Object refused, @Nullable String reason) {
    refusals.increment();
    if (reported.add(caller + " " + ClassUtils.getDescriptiveType(refused))) {
      LOG.warn("cache \"%s\" stores nothing for %s: %s".formatted(shared.name(), caller, reason));
    }
  }
}
