package io.quorate.spring;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.cache.CacheMeterBinder;
import io.quorate.client.CacheStatistics;
import io.quorate.client.SharedCache;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.ToLongFunction;

/// Shows the [CacheStatistics] of a cache as Micrometer's usual meters for caches, and some more.
final class CacheMeters extends CacheMeterBinder<SharedCache<?>> {
  private final SharedCache<?> cache;
  private final LongAdder refusals;

  /// Creates the meters of a cache, with the tags that Spring Boot gives other caches, because
  /// Prometheus requires the same tags for all meters of one name.
  CacheMeters(OpenCache open) {
    super(
        open.shared,
        open.shared.name(),
        Tags.of("cache.manager", "quorate", "name", open.shared.name()));
    this.cache = open.shared;
    this.refusals = open.refusals;
  }

  @Override
  protected Long size() {
    return cache.statistics().localEntries();
  }

  @Override
  protected long hitCount() {
    return cache.statistics().hits();
  }

  @Override
  protected Long missCount() {
    return cache.statistics().misses();
  }

  @Override
  protected Long evictionCount() {
    return cache.statistics().displacedCopies();
  }

  @Override
  protected long putCount() {
    return cache.statistics().puts();
  }

  @Override
  protected void bindImplementationSpecificMetrics(MeterRegistry registry) {
    count(registry, "local.hits", "Hits that needed no call", CacheStatistics::localHits);
    count(
        registry, "removals", "Evictions and clears by this instance", CacheStatistics::evictions);
    count(
        registry,
        "loads.rejected",
        "Loaded values that were not stored, because they may be outdated or another load came"
            + " first",
        CacheStatistics::rejectedLoads);
    count(
        registry,
        "failures",
        "Failed operations, unreadable values, and refused keys and values",
        each -> each.failures() + refusals.sum());
    Gauge.builder(
            "quorate.cache.local.size", cache, each -> (double) each.statistics().localBytes())
        .description("The size of the local copies")
        .baseUnit("bytes")
        .tags(getTagsWithCacheName())
        .register(registry);
  }

  private void count(
      MeterRegistry registry, String name, String text, ToLongFunction<CacheStatistics> number) {
    FunctionCounter.builder(
            "quorate.cache." + name, cache, each -> (double) number.applyAsLong(each.statistics()))
        .description(text)
        .tags(getTagsWithCacheName())
        .register(registry);
  }
}
