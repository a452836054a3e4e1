package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.client.QuorateException;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.reactivestreams.FlowAdapters;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.CachingConfigurer;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.interceptor.CacheErrorHandler;
import org.springframework.cache.interceptor.SimpleCacheErrorHandler;
import org.springframework.cache.support.NullValue;
import org.springframework.cache.transaction.TransactionAwareCacheManagerProxy;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.integration.transaction.PseudoTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;

/// What each method of Spring's `Cache` promises. [CacheModelTest] mixes the ways to call them.
@Tag("slow")
class CacheContractTest extends Applications {
  private static final AtomicInteger PRICE = new AtomicInteger();
  private static final AtomicInteger QUERIES = new AtomicInteger();
  private static final List<Object> FAILED_EVICTIONS = new CopyOnWriteArrayList<>();
  private static final String IMPATIENT = "quorate.timeout=1s";

  private int tests;

  public record Product(String name) {}

  public static class Account {
    public String name = "kim";
    @JsonIgnore public boolean isBlocked;
  }

  public static class Catalog {
    private static <T> T query(T result) {
      QUERIES.incrementAndGet();
      return result;
    }

    private static Account blocked() {
      var account = new Account();
      account.isBlocked = true;
      return query(account);
    }

    @Cacheable("prices")
    public int price(String product) {
      return query(PRICE.get());
    }

    @CacheEvict("prices")
    public void raise(String product) {
      PRICE.incrementAndGet();
    }

    @Cacheable(cacheNames = "prices", key = "#p0")
    public Mono<Integer> loadLater(String product, Mono<Integer> database) {
      return database;
    }

    @CachePut(cacheNames = "prices", key = "#p0")
    public Mono<Integer> putLater(String product, Mono<Integer> database) {
      return database;
    }

    @CacheEvict(cacheNames = "prices", key = "#p0")
    public Mono<Integer> evictLater(String product, Mono<Integer> database) {
      return database;
    }

    @CacheEvict(cacheNames = "prices", allEntries = true, beforeInvocation = true)
    public Mono<Integer> clearFirst(Mono<Integer> database) {
      return database;
    }

    @Cacheable("catalog")
    public List<Product> products(String key) {
      return query(List.of(new Product("tea")));
    }

    @Cacheable("catalog")
    public List<String> brands(String key) {
      return query(List.of("Leaf"));
    }

    @Cacheable(cacheNames = "catalog", sync = true)
    public Product product(String key) {
      return query(new Product("rum"));
    }

    @Cacheable(cacheNames = "published", sync = true)
    public Flow.Publisher<Product> published() {
      return FlowAdapters.toFlowPublisher(Flux.just(query(new Product("tea"))));
    }

    @Cacheable("published")
    public Flow.Publisher<Product> passedThrough() {
      return published();
    }

    @Cacheable(cacheNames = "any", key = "#p0")
    public Object load(Object key, Object value) {
      return query(value);
    }

    @Cacheable(cacheNames = "any", key = "#p0", sync = true)
    public Object loadOnce(Object key, Object value) {
      return query(value);
    }

    @CachePut(cacheNames = "any", key = "#p0")
    public Object put(Object key, Object value) {
      return value;
    }

    @CacheEvict("any")
    public void evict(Object key) {}

    @Cacheable("accounts")
    public Account account(String name) {
      return blocked();
    }

    @Cacheable(cacheNames = "accounts", sync = true)
    public Account accountOnce(String name) {
      return blocked();
    }
  }

  @EnableCaching
  static class Shop {
    @Bean
    Catalog catalog() {
      return new Catalog();
    }
  }

  public static class Saver {
    @CachePut(cacheNames = "catalog", key = "#result.name")
    public Product save(Product product) {
      return product;
    }
  }

  static class Saving extends Shop {
    @Bean
    Saver saver() {
      return new Saver();
    }
  }

  static class Forgiving extends Shop implements CachingConfigurer {
    @Override
    public CacheErrorHandler errorHandler() {
      return new SimpleCacheErrorHandler() {
        @Override
        public void handleCacheEvictError(RuntimeException e, Cache cache, Object key) {
          FAILED_EVICTIONS.add(key);
        }
      };
    }
  }

  static class Transactional extends Shop {
    @Bean
    @Primary
    CacheManager afterCommit(QuorateCacheManager manager) {
      return new TransactionAwareCacheManagerProxy(manager);
    }
  }

  @BeforeEach
  void reset() {
    PRICE.set(100);
    QUERIES.set(0);
    tests++;
  }

  private ApplicationContext instance(Class<?> beans, String... properties) {
    var all = new ArrayList<>(List.of(properties));
    all.add("spring.cache.quorate.enabled=true");
    all.add("quorate.namespace=" + tests + "/");
    return start(beans, all.toArray(String[]::new));
  }

  private Catalog catalog(String... properties) {
    return instance(Shop.class, properties).getBean(Catalog.class);
  }

  private Cache kept(String... properties) {
    return instance(Shop.class, properties).getBean(QuorateCacheManager.class).getCache("prices");
  }

  private void duringOutage(Runnable test) {
    cluster.stop(1);
    try {
      test.run();
    } finally {
      cluster.restart(1);
    }
  }

  @Test
  void putAfterAnOldMissNeverLeavesTheOlderValue() {
    var north = kept();
    var south = kept();
    assertThat(north.get("tea")).isNull();
    south.put("tea", 100);

    north.put("tea", 200);

    assertThat(south.get("tea")).isNull();
    south.put("tea", 200);
    assertThat(north.get("tea", Integer.class)).isEqualTo(200);
  }

  @Test
  void putFindsTheMissOfAnotherCallOfGetCache() {
    var manager = instance(Shop.class).getBean(QuorateCacheManager.class);
    manager.getCache("prices").get("tea");
    kept().evict("tea");

    manager.getCache("prices").put("tea", 100);

    assertThat(manager.getCache("prices").get("tea")).isNull();
  }

  @Test
  void eachOfTwoAsynchronousLoadsNoticesAnEviction() {
    var cache = kept();
    IntStream.range(0, 2).forEach(load -> Objects.requireNonNull(cache.retrieve("tea")).join());
    cache.evict("tea");

    IntStream.range(0, 2).forEach(load -> cache.put("tea", 100));

    assertThat(cache.get("tea")).isNull();
    cache.put("tea", 200);
    assertThat(cache.get("tea", Integer.class)).isEqualTo(200);
  }

  @Test
  void nullValueOfSpringIsStoredAsNull() {
    var cache = kept();
    cache.put("tea", NullValue.INSTANCE);
    assertThat(cache.get("tea")).isNotNull().extracting(Cache.ValueWrapper::get).isNull();
  }

  @Test
  void refusedKeyBreaksNoMethodAndIsCounted() {
    var context = instance(Shop.class);
    var catalog = context.getBean(Catalog.class);
    catalog.put("kept", 1);
    for (var key : List.of(new Object(), "\ud83c", "x".repeat(2_000_000))) {
      catalog.evict(key);
      assertThat(catalog.put(key, 1)).isEqualTo(1);
      assertThat(catalog.load(key, 2)).isEqualTo(2);
      assertThat(catalog.loadOnce(key, 3)).isEqualTo(3);
    }
    assertThat(catalog.load("kept", 2)).isEqualTo(1);
    var failures = context.getBean(MeterRegistry.class).get("quorate.cache.failures");
    assertThat(failures.tag("cache", "any").functionCounter().count()).isEqualTo(12);
  }

  @Test
  void refusedValueBreaksNoMethodAndEvictsTheOldOne() {
    var context = instance(Shop.class);
    var catalog = context.getBean(Catalog.class);
    var cache = context.getBean(QuorateCacheManager.class).getCache("any");
    var cycle = new ArrayList<Object>();
    cycle.add(cycle);
    for (var value :
        List.of(Thread.currentThread(), cycle, "x".repeat(1_600_000), "x".repeat(9_000_000))) {
      for (var put : List.<BiConsumer<Object, Object>>of(catalog::put, cache::put)) {
        catalog.put("tea", "old");
        put.accept("tea", value);
        assertThat(catalog.load("tea", value)).isSameAs(value);
        assertThat(catalog.loadOnce("tea", value)).isSameAs(value);
      }
    }
  }

  @Test
  void publisherOfAnotherLibraryIsPassedThrough() {
    var publisher = FlowAdapters.toPublisher(catalog().passedThrough());
    assertThat(Flux.from(publisher).blockLast()).isEqualTo(new Product("tea"));
  }

  @Test
  void logNamesEachMethodOnce() {
    var original = System.out;
    var log = new ByteArrayOutputStream();
    System.setOut(new PrintStream(log, true, StandardCharsets.UTF_8));
    try {
      var catalog = instance(Saving.class).getBean(Catalog.class);
      catalog.account("kim");
      catalog.account("lee");
    } finally {
      System.setOut(original);
    }
    assertThat(log.toString(StandardCharsets.UTF_8))
        .containsOnlyOnce("Saver.save clears the caches [catalog]")
        .containsOnlyOnce("Catalog.account: ")
        .containsOnlyOnce("isBlocked");
  }

  @Test
  void twoLoadsOfTheSameValueKeepIt() {
    var caches = List.of(kept(), kept());
    caches.forEach(each -> each.get("tea"));
    caches.forEach(each -> each.put("tea", 100));
    assertThat(caches.get(0).get("tea", Integer.class)).isEqualTo(100);
  }

  @Test
  void manyMissesHarmNeitherOtherKeysNorEvictions() {
    var cache = kept();
    IntStream.range(0, 4_200).forEach(i -> cache.get("unknown" + i));
    cache.evict("unknown0");

    cache.put("unknown0", "loaded before the eviction");
    cache.put("new", "value");

    assertThat(cache.get("unknown0")).isNull();
    assertThat(cache.get("new", String.class)).isEqualTo("value");
  }

  @Test
  void putIfAbsentHasOneWinnerBesideEvictions() {
    var caches = List.of(kept(), kept("spring.cache.quorate.consistency=eventual"));
    var threads = Executors.newCachedThreadPool();
    for (int round = 0; round < 30; round++) {
      var key = "order" + round;
      var eviction = CompletableFuture.runAsync(() -> caches.get(0).evict(key), threads);
      var answer = caches.get(1).putIfAbsent(key, "first");
      eviction.join();
      assertThat(answer).isNull();
      caches.get(0).evict(key);

      var claims =
          IntStream.range(0, 4)
              .mapToObj(i ->
                  CompletableFuture.supplyAsync(
                      () -> caches.get(i % 2).putIfAbsent(key, i), threads))
              .toList();

      assertThat(claims.stream().map(CompletableFuture::join).filter(Objects::isNull)).hasSize(1);
    }
    threads.shutdown();
  }

  @Test
  void withoutAQuorumReadsMissAndWritesThrow() {
    var cache = kept(IMPATIENT, "spring.cache.quorate.lookup-timeout=200ms");
    cache.put("tea", 100);
    duringOutage(() -> {
      assertThat(cache.get("tea")).isNull();
      assertThat(Objects.requireNonNull(cache.retrieve("tea")).join()).isNull();
      assertThat(cache.get("tea", () -> 200)).isEqualTo(200);
      assertThatThrownBy(() -> cache.putIfAbsent("order", 1)).isInstanceOf(QuorateException.class);
      assertThatThrownBy(() -> cache.put("rum", 1)).isInstanceOf(QuorateException.class);
      assertThatThrownBy(cache::invalidate).isInstanceOf(QuorateException.class);
    });

    assertThat(cache.get("tea")).isNull();
    soon().until(() -> other.get(tests + "/quorate/cache/prices/entries/tea").isEmpty());
  }

  @Test
  void reactiveMethodsLeaveTheirThreadFreeAndWaitForTheirWrites() {
    var catalog = catalog("quorate.timeout=3s", "spring.cache.quorate.lookup-timeout=3s");
    var database = Sinks.<Integer>one();
    var row = database.asMono().publishOn(Schedulers.single());
    var load = catalog.loadLater("tea", row).toFuture();
    var writes =
        new ArrayList<>(
            List.of(
                catalog.putLater("rum", row).toFuture(),
                catalog.evictLater("gin", row).toFuture()));
    soon().until(() -> database.currentSubscriberCount() == 3);

    duringOutage(() -> {
      database.tryEmitValue(320);
      Mono.fromRunnable(() -> writes.add(catalog.clearFirst(row).toFuture()))
          .subscribeOn(Schedulers.single())
          .block(Duration.ofSeconds(2));

      assertThat(writes).hasSize(3).noneMatch(CompletableFuture::isDone);
      writes.forEach(
          each -> assertThatThrownBy(each::join).hasCauseInstanceOf(QuorateException.class));
      assertThat(load.join()).isEqualTo(320);
    });
  }

  @Test
  void cachedMonoCanBeRetried() {
    var catalog = catalog();
    var flaky = Mono.fromSupplier(() -> 320 / QUERIES.getAndIncrement());
    assertThat(Mono.defer(() -> catalog.loadLater("tea", flaky)).retry(1).block()).isEqualTo(320);
    QUERIES.set(0);
    assertThat(catalog.loadLater("rum", flaky).retry(1).block()).isEqualTo(320);
  }

  @Test
  void methodDoesNotChangeItsSourceIfItsKeyCannotBeEvicted() {
    var catalog = catalog(IMPATIENT);
    duringOutage(
        () -> assertThatThrownBy(() -> catalog.raise("tea")).isInstanceOf(QuorateException.class));
    assertThat(PRICE).hasValue(100);
  }

  @Test
  void errorHandlerGetsAFailedEvictionWhichIsRepeated() {
    var catalog = instance(Forgiving.class, IMPATIENT).getBean(Catalog.class);
    var another = catalog();
    another.price("tea");

    duringOutage(() -> {
      catalog.raise("tea");
      assertThat(catalog.evictLater("rum", Mono.just(1)).block()).isOne();
    });

    assertThat(FAILED_EVICTIONS).as("before and after").containsExactly("tea", "tea", "rum", "rum");
    assertThat(catalog.price("tea")).isEqualTo(101);
    soon().until(() -> another.price("tea") == 101);
  }

  @Test
  void transactionStoresNoLoadFromBeforeAnEviction() {
    var north = instance(Transactional.class).getBean(Catalog.class);
    var south = catalog();
    var transactions = new TransactionTemplate(new PseudoTransactionManager());

    transactions.executeWithoutResult(status -> {
      north.price("tea");
      south.raise("tea");
    });
    assertThat(south.price("tea")).isEqualTo(101);

    transactions.executeWithoutResult(status -> {
      north.raise("tea");
      assertThat(south.price("tea")).as("this source has no isolation").isEqualTo(102);
    });
    assertThat(south.price("tea")).isEqualTo(102);
  }

  @Test
  void methodGetsOnlyValuesOfItsOwnType() {
    var context = instance(Shop.class);
    var catalog = context.getBean(Catalog.class);
    for (int call = 0; call < 2; call++) {
      assertThat(catalog.products("products")).containsExactly(new Product("tea"));
      assertThat(catalog.brands("brands")).containsExactly("Leaf");
      assertThat(Flux.from(FlowAdapters.toPublisher(catalog.published())).blockLast())
          .isEqualTo(new Product("tea"));
    }
    assertThat(QUERIES).hasValue(3);

    assertThat(catalog.brands("products")).containsExactly("Leaf");
    context.getBean(QuorateCacheManager.class).getCache("catalog").put("old", 320L);
    assertThat(catalog.product("old")).isEqualTo(catalog.product("old"));
    assertThat(QUERIES).hasValue(5);
  }

  @Test
  void refusedValueReachesItsCallerAndIsLoadedEachTime() {
    var catalog = catalog();
    for (int call = 0; call < 2; call++) {
      assertThat(catalog.account("kim").isBlocked).isTrue();
      assertThat(catalog.accountOnce("kim").isBlocked).isTrue();
    }
    assertThat(QUERIES).hasValue(4);
  }

  /// Version 0.4.0 stores a value without the shape of its class, and uses the same keys for
  /// entries and markers.
  @Test
  void entryWithoutAShapeIsAMissThatAnEvictionRemoves() {
    var context = instance(Shop.class);
    var entry = tests + "/quorate/cache/catalog/entries/";
    var old = "=" + Product.class.getName() + "\n{\"name\":\"old\"}";
    other.put(entry + "one", old);
    other.put(entry + "two", old);

    assertThat(context.getBean(Catalog.class).product("one")).isEqualTo(new Product("rum"));
    context.getBean(QuorateCacheManager.class).getCache("catalog").evict("two");

    assertThat(other.get(entry + "two")).isEmpty();
  }
}
