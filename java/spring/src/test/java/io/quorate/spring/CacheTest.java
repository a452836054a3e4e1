package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.client.Codec;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.cache.Cache;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/// Real instances of an application that share caches and a database.
@Tag("slow")
class CacheTest extends Applications {
  private static final AtomicInteger PRICE = new AtomicInteger();
  private static final AtomicInteger QUERIES = new AtomicInteger();

  /// Runs once, after the next query has read the price.
  private static final AtomicReference<Runnable> DURING_LOAD = new AtomicReference<>(() -> {});

  private int tests;

  public record Price(String product, int cents) {}

  public static class Prices {
    private static Price query(String product) {
      QUERIES.incrementAndGet();
      var price = new Price(product, PRICE.get());
      DURING_LOAD.getAndSet(() -> {}).run();
      return price;
    }

    @Cacheable("prices")
    public Price of(String product) {
      return query(product);
    }

    @Cacheable(cacheNames = "prices", sync = true)
    public Price once(String product) {
      return query(product);
    }

    @Cacheable("prices")
    public CompletableFuture<Price> later(String product) {
      return CompletableFuture.supplyAsync(() -> query(product));
    }

    @Cacheable(cacheNames = "prices", sync = true)
    public CompletableFuture<Price> laterOnce(String product) {
      return CompletableFuture.supplyAsync(() -> query(product));
    }

    @Cacheable("prices")
    public List<Price> both(String one, String other) {
      return List.of(query(one), query(other));
    }

    @Cacheable("prices")
    public Mono<Price> reactive(String product) {
      return Mono.fromSupplier(() -> query(product)).subscribeOn(Schedulers.boundedElastic());
    }

    @Cacheable("offers")
    public Flux<Price> offers() {
      return Flux.just("tea", "rum").map(Prices::query);
    }

    @Cacheable("offers")
    public Optional<Price> offer(String product) {
      return Optional.of(query(product)).filter(price -> price.product().equals("tea"));
    }

    @CacheEvict("prices")
    public void raise(String product) {
      PRICE.incrementAndGet();
    }

    @CachePut("prices")
    public Price raiseAndPut(String product) {
      return new Price(product, PRICE.incrementAndGet());
    }

    @CacheEvict(cacheNames = "prices", allEntries = true)
    public void raiseAll() {
      PRICE.incrementAndGet();
    }
  }

  @EnableCaching
  static class Shop {
    @Bean
    Prices prices() {
      return new Prices();
    }
  }

  @BeforeEach
  void reset() {
    PRICE.set(3);
    QUERIES.set(0);
    tests++;
  }

  private ApplicationContext instance(Class<?> beans, String... properties) {
    var all = new ArrayList<>(List.of(properties));
    all.add("spring.cache.quorate.enabled=true");
    all.add("spring.cache.quorate.lookup-timeout=30");
    all.add("quorate.namespace=" + tests + "/");
    return start(beans, all.toArray(String[]::new));
  }

  private Prices shop(String... properties) {
    return instance(Shop.class, properties).getBean(Prices.class);
  }

  private static Cache cache(ApplicationContext context, String name) {
    return context.getBean(QuorateCacheManager.class).getCache(name);
  }

  private String entry(String cache, String key) {
    return tests + "/quorate/cache/" + cache + "/entries/" + key;
  }

  @Test
  void twoInstancesNeverSeeTheOldPrice() throws Exception {
    var north = shop();
    var south = shop();
    assertThat(north.of("tea")).isEqualTo(south.of("tea"));
    assertThat(QUERIES).hasValue(1);

    var announced = new AtomicInteger(3);
    var work = new ArrayList<Callable<Boolean>>();
    for (var reader : List.of(north, south, south)) {
      work.add(() -> {
        for (int least = 0; least < 50; ) {
          least = announced.get();
          assertThat(reader.of("tea").cents()).isGreaterThanOrEqualTo(least);
        }
        return true;
      });
    }
    work.add(() -> {
      while (announced.get() < 50) {
        switch (announced.get() % 3) {
          case 0 -> north.raise("tea");
          case 1 -> south.raiseAndPut("tea");
          default -> north.raiseAll();
        }
        announced.incrementAndGet();
      }
      return true;
    });
    var threads = Executors.newFixedThreadPool(work.size());
    for (var each : threads.invokeAll(work)) {
      each.get();
    }
    threads.shutdown();
  }

  @Test
  void slowLoaderDoesNotBringTheOldPriceBack() {
    var north = shop("spring.cache.quorate.consistency=bounded");
    var south = shop();
    List<Runnable> changes =
        List.of(() -> south.raise("tea"), () -> south.raiseAndPut("tea"), south::raiseAll);
    List<Supplier<Price>> loads =
        List.of(
            () -> north.of("tea"),
            () -> north.once("tea"),
            () -> north.reactive("tea").blockOptional().orElseThrow(),
            () -> north.later("tea").join(),
            () -> north.laterOnce("tea").join());
    for (var change : changes) {
      for (var load : loads) {
        north.raise("tea");
        int old = PRICE.get();
        DURING_LOAD.set(change);
        assertThat(load.get().cents()).isEqualTo(old);
        assertThat(south.of("tea").cents()).isEqualTo(old + 1);
        assertThat(load.get().cents()).isEqualTo(old + 1);
      }
    }
  }

  @Test
  void putAfterAFailedLoadOfTheSameThreadReplacesTheValue() {
    var shop = shop();
    DURING_LOAD.set(() -> {
      throw new IllegalStateException("no database");
    });
    assertThatThrownBy(() -> shop.of("tea")).hasMessage("no database");
    assertThat(shop.later("tea").join().cents()).isEqualTo(3);
    shop.raiseAndPut("tea");
    assertThat(shop.of("tea").cents()).isEqualTo(4);
    assertThat(QUERIES).hasValue(2);
  }

  @Test
  void oneCallerLoadsWithSync() throws Exception {
    var callers = new ArrayList<Callable<Price>>();
    for (var shop : List.of(shop(), shop())) {
      for (int i = 0; i < 5; i++) {
        callers.add(() -> shop.once("tea"));
        callers.add(() -> shop.laterOnce("tea").get());
      }
    }
    var threads = Executors.newFixedThreadPool(callers.size());
    for (var each : threads.invokeAll(callers)) {
      assertThat(each.get()).isEqualTo(new Price("tea", 3));
    }
    threads.shutdown();
    assertThat(QUERIES).hasValue(1);
  }

  @Test
  void valuesKeepTheirTypesAndKeysTheirParts() {
    var north = shop();
    var south = shop();
    assertThat(north.both("a,b", "c")).isEqualTo(south.both("a,b", "c"));
    assertThat(north.offer("tea")).isEqualTo(south.offer("tea")).isPresent();
    assertThat(north.offer("rum")).isEqualTo(south.offer("rum")).isEmpty();
    assertThat(north.offers().collectList().block())
        .isEqualTo(south.offers().collectList().block());
    assertThat(QUERIES).hasValue(6);
    assertThat(south.both("a", "b,c").get(0).product()).isEqualTo("a");
    assertThat(other.get(entry("offers", "tea")).orElseThrow().value().toString())
        .startsWith("=" + Price.class.getName() + " #")
        .endsWith("\n{\"product\":\"tea\",\"cents\":3}");
  }

  @Test
  void classThatTheStoreNamesIsNotUsed() {
    var shop = shop();
    other.put(entry("prices", "tea"), "=java.util.Date\n0");
    assertThat(shop.of("tea").cents()).isEqualTo(3);
    assertThat(shop.of("tea").cents()).isEqualTo(3);
    assertThat(QUERIES).hasValue(1);
  }

  public interface Repository {
    @Cacheable("found")
    List<Price> find(String product);
  }

  @EnableCaching
  static class Custom {
    /// A bean whose cache annotations are only on the interface of a proxy, as with Spring Data.
    @Bean
    Repository repository() {
      Repository target = product -> List.of(Prices.query(product));
      return (Repository)
          Proxy.newProxyInstance(
              Repository.class.getClassLoader(),
              new Class<?>[] {Repository.class},
              (proxy, method, arguments) -> method.invoke(target, arguments));
    }

    @Bean
    CacheCodecs codecs() {
      return cache -> cache.equals("texts") ? Codec.STRING : null;
    }
  }

  @Test
  void typesAlsoComeFromProxiesPropertiesAndCodecs() {
    var context =
        instance(Custom.class, "spring.cache.quorate.caches.manual.types=" + Price.class.getName());
    var repository = context.getBean(Repository.class);
    assertThat(repository.find("tea")).isEqualTo(repository.find("tea"));
    assertThat(QUERIES).hasValue(1);

    var price = new Price("tea", 3);
    assertThat(cache(context, "manual").putIfAbsent(7, price)).isNull();
    assertThat(cache(context, "manual").putIfAbsent(7, "other"))
        .extracting(Cache.ValueWrapper::get)
        .isEqualTo(price);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> cache(context, "unknown").putIfAbsent(7, price))
        .withMessageContaining("spring.cache.quorate.caches.unknown.types");

    cache(context, "texts").put("tea", "green");
    assertThat(other.get(entry("texts", "tea")).orElseThrow().value()).hasToString("=green");
    assertThat(cache(context, "texts").get("tea", String.class)).isEqualTo("green");
  }

  @Test
  void eachCacheHasItsSettingsAndMeters() {
    var context =
        instance(
            Shop.class,
            "management.endpoints.web.exposure.include=caches",
            "spring.cache.quorate.time-to-live=100",
            "spring.cache.quorate.caches.prices.time-to-live=1h",
            "spring.cache.quorate.caches.prices.consistency=bounded");
    var shop = context.getBean(Prices.class);
    var meters = context.getBean(MeterRegistry.class);
    var localHits = meters.get("quorate.cache.local.hits").tag("cache", "prices").functionCounter();
    soon().until(() -> shop.of("tea").cents() == 3 && localHits.count() > 0);
    shop.offer("tea");
    shop.offer("tea");

    var gets = meters.get("cache.gets").tag("cache", "offers");
    assertThat(gets.functionCounters()).extracting(each -> each.count()).containsExactly(1.0, 1.0);
    assertThat(meters.get("cache.size").tag("cache", "offers").gauge().value()).isZero();
    assertThat(meters.get("cache.size").tag("cache", "prices").gauge().value()).isOne();
    assertThat(grantedSeconds(entry("prices", "tea"))).isEqualTo(3960);
    assertThat(grantedSeconds(entry("offers", "tea"))).isEqualTo(110);

    cache(context, "late").put("a", "1");
    assertThat(meters.get("cache.puts").tag("cache", "late").functionCounter().count()).isOne();
    var listed =
        new SpelExpressionParser()
            .parseExpression("caches().cacheManagers['quorateCacheManager'].caches.keySet()")
            .getValue(context.getBean("cachesEndpoint"));
    assertThat(listed).hasToString("[late, offers, prices]");
  }

  private long grantedSeconds(String key) {
    return other.leases().status(other.get(key).orElseThrow().lease(), false).granted();
  }

  @Test
  void applicationKeepsItsCacheManagerUnlessItAsks() {
    assertThat(start(Plain.class).getBeanNamesForType(QuorateCacheManager.class)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "spring.cache.quorate.time-to-live=0, spring.cache.quorate.time-to-live",
    "spring.cache.quorate.caches.a.time-to-live=1500ms, spring.cache.quorate.caches.a.time-to-live",
    "spring.cache.quorate.caches.a.ttl=1, spring.cache.quorate.caches.a.ttl"
  })
  void wrongPropertyStopsTheStart(String property, String named) {
    assertThatThrownBy(() -> shop(property)).hasStackTraceContaining(named);
  }
}
