package io.quorate.spring;

import io.quorate.client.CacheMoment;
import io.quorate.client.QuorateClient;
import io.quorate.client.SharedCache;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.core.ResolvableType;
import org.springframework.util.function.SingletonSupplier;

/// Spring's `CacheManager` for [shared caches][SharedCache]. It creates a cache for any name.
///
/// A `put` that follows a miss of the same key, on the same thread, may be the result of a load. It
/// becomes an eviction if the key was evicted or replaced meanwhile.
///
/// With several caches on one method, a loaded value is stored only in those in which the lookup
/// was a miss. For a future or a publisher, Spring asks only the first cache. If a write to one
/// cache fails, the call still tries the others before it throws.
public final class QuorateCacheManager implements CacheManager, SmartInitializingSingleton {
  private final QuorateClient client;
  private final CacheProperties properties;
  private final CachedTypes types;
  private final CacheCodecs codecs;
  private final SingletonSupplier<Json> json = SingletonSupplier.of(Json::find);
  private final Map<String, ManualHandle> caches = new ConcurrentHashMap<>();
  private final List<Consumer<OpenCache>> observers = new ArrayList<>();

  QuorateCacheManager(
      QuorateClient client, CacheProperties properties, CachedTypes types, CacheCodecs codecs) {
    this.client = client;
    this.properties = properties;
    this.types = types;
    this.codecs = codecs;
  }

  /// Opens all known caches at startup, so that a wrong setting makes the application fail to
  /// start.
  @Override
  public void afterSingletonsInstantiated() {
    getCacheNames().forEach(this::open);
  }

  @Override
  public Cache getCache(String name) {
    var known = caches.get(name);
    var manual = known != null ? known : open(name);
    var use = BindingInterceptor.currentUse();
    return use == null
        ? manual
        : new AnnotationHandle(manual.cache, use, types.returnedBy(use, name));
  }

  /// The present moment for all caches, which share one client.
  CacheMoment now() {
    return caches.values().stream()
        .findAny()
        .map(each -> each.cache.shared.now())
        .orElse(CacheMoment.UNKNOWN);
  }

  /// Returns the names of the caches that annotations or properties mention, and of all caches that
  /// have been requested so far.
  @Override
  public Collection<String> getCacheNames() {
    var names = new TreeSet<>(caches.keySet());
    names.addAll(types.caches());
    names.addAll(properties.caches().keySet());
    return List.copyOf(names);
  }

  private synchronized ManualHandle open(String name) {
    var known = caches.get(name);
    if (known != null) {
      return known;
    }
    var codec = codecOf(name);
    var builder = SharedCache.builder(client, name, codec);
    properties.applyTo(builder, name);
    var manual = new ManualHandle(new OpenCache(builder.build(), codec, client.async()));
    caches.put(name, manual);
    observers.forEach(each -> each.accept(manual.cache));
    return manual;
  }

  private NullableValues codecOf(String name) {
    var own = codecs.codecOf(name);
    if (own != null) {
      return NullableValues.of(own);
    }
    properties.of(name).types().forEach(each -> types.add(name, ResolvableType.forClass(each)));
    return new NullableValues(new JsonValues(name, types.of(name), json.obtain()));
  }

  /// Passes each cache to an observer, including the caches that are opened later.
  synchronized void observe(Consumer<OpenCache> observer) {
    observers.add(observer);
    caches.values().forEach(each -> observer.accept(each.cache));
  }

  void closeCaches() {
    caches.values().forEach(each -> each.cache.shared.close());
  }
}
