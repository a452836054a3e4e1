package io.quorate.embedded;

import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import io.quorate.client.CacheBuilder;
import io.quorate.client.Codec;
import io.quorate.client.Consistency;
import io.quorate.client.KeyRange;
import io.quorate.client.Query;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.SharedCache;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestInstance;

/// Tests the public API of a shared cache, with real threads and a real node.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SharedCacheTest {

  private final EmbeddedCluster cluster = EmbeddedCluster.start();
  private final QuorateClient first = cluster.connect();
  private final QuorateClient second = cluster.connect();
  private String name = "";

  @BeforeEach
  void nameTheCache(TestInfo test) {
    name = test.getDisplayName();
  }

  @AfterAll
  void close() {
    first.close();
    second.close();
    cluster.close();
  }

  private CacheBuilder<String> cache(QuorateClient client) {
    return SharedCache.builder(client, name, Codec.STRING).lookupTimeout(PATIENCE);
  }

  private static void awaitLocalHit(SharedCache<String> cache, String key) {
    for (long before = cache.statistics().localHits(); cache.statistics().localHits() == before; ) {
      assertThat(cache.get(key)).isPresent();
    }
  }

  @Test
  void changeOfADeadProgramIsReportedWithTheKeyThatEndsIt() {
    try (var dying = cluster.connect()) {
      var forever = ChronoUnit.FOREVER.getDuration();
      cache(dying).changeTimeout(forever).build().change().evict("tea");
    }
    var keys =
        second.get(Query.of(KeyRange.prefix("quorate/cache/" + name + "/changes/"))).keyValues();
    var hold = keys.get(0);
    var owner = keys.get(1);
    assertThat(owner.lease()).isZero();
    var cache = cache(second).build();
    assertThat(cache.lookup("tea").store("old")).isFalse();
    assertThat(cache.statistics().failures()).isZero();

    second.put(hold.key().toString(), "0 some-host 7"); // as if the change had begun long ago
    var warnings = new ArrayList<String>();
    var log = Logger.getLogger("io.quorate.client");
    log.setFilter(record -> !warnings.add(record.getMessage()));
    try {
      assertThat(cache.lookup("tea").store("old")).isFalse();
    } finally {
      log.setFilter(null);
    }
    assertThat(warnings)
        .singleElement(STRING)
        .contains("some-host 7", "quorate del --group default -- '%s'".formatted(owner.key()));
    assertThat(cache.statistics().failures()).isOne();

    second.delete(owner.key().toString());
    assertThat(cache.lookup("tea").store("old")).as("this lookup ends the change").isFalse();
    assertThat(cache.lookup("tea").store("new")).isTrue();
  }

  @Test
  void eachChangeThatTheTimeoutEndsIsLogged() {
    cache(first).build().change().evict("young");
    var keys = List.of("tea", "rum");
    keys.forEach(
        key -> second.put("quorate/cache/%s/changes/%s/1".formatted(name, key), "0 host 7"));
    var cache = cache(second).changeTimeout(Duration.ofHours(1)).build();
    var warnings = new ArrayList<String>();
    var log = Logger.getLogger("io.quorate.client");
    log.setFilter(record -> !warnings.add(record.getMessage()));
    try {
      keys.forEach(key -> assertThat(cache.lookup(key).store("old")).isFalse());
      cache.get("young");
    } finally {
      log.setFilter(null);
    }

    assertThat(warnings)
        .zipSatisfy(keys, (warning, key) -> assertThat(warning).contains("timeout", "host 7", key));
    keys.forEach(key -> assertThat(cache.lookup(key).store("new")).isTrue());
    assertThat(cache.lookup("young").store("old")).isFalse();
  }

  @Test
  void putIfAbsentWaitsForAChangeOrThrows() {
    var impatient = cache(second.within(Duration.ofSeconds(1))).build();
    var patient = cache(second.within(PATIENCE)).build();
    List<CompletableFuture<Optional<String>>> claims;
    try (var change = cache(first).build().change()) {
      change.clear();
      claims =
          Stream.of("a", "b")
              .map(value ->
                  CompletableFuture.supplyAsync(
                      () -> patient.putIfAbsent("tea", value), work -> new Thread(work).start()))
              .toList();
      assertThatThrownBy(() -> impatient.putIfAbsent("tea", "c"))
          .isInstanceOf(QuorateException.class);
      assertThat(claims).noneMatch(CompletableFuture::isDone);
    }
    assertThat(claims).map(CompletableFuture::join).containsOnlyOnce(Optional.empty());
  }

  @Test
  void oneCallerOfAllProgramsLoads() throws Exception {
    var loads = new AtomicInteger();
    var north = cache(first).build();
    var south = cache(second).consistency(Consistency.maxStaleness(PATIENCE)).build();
    var callers = new ArrayList<Callable<String>>();
    for (int i = 0; i < 20; i++) {
      var cache = i % 2 == 0 ? north : south;
      callers.add(() -> cache.getLoadingOnce("tea", key -> "price " + loads.incrementAndGet()));
    }
    var threads = Executors.newFixedThreadPool(callers.size());
    for (var each : threads.invokeAll(callers)) {
      assertThat(each.get()).isEqualTo("price 1");
    }
    threads.shutdown();
    assertThat(north.statistics().misses() + south.statistics().misses()).isOne();
    assertThat(north.statistics().hits() + south.statistics().hits()).isEqualTo(19);
  }

  @Test
  void aLoaderDoesNotWaitForItself() {
    var cache = cache(first).build();

    assertThatThrownBy(
            () -> cache.getLoadingOnce("tea", key -> cache.getLoadingOnce(key, same -> "inner")))
        .hasMessageContaining("would wait for itself");
    assertThat(cache.getLoadingOnce("tea", same -> "later")).isEqualTo("later");
  }

  @Test
  void callerLoadsByItselfIfAnotherTakesTooLong() {
    var north = cache(first).loadWait(Duration.ofMillis(200)).build();
    var south = cache(second).loadWait(Duration.ofMillis(200)).build();
    var slow =
        north.getLoadingOnce(
            "tea",
            key -> {
              var inNorth =
                  CompletableFuture.supplyAsync(() -> north.getLoadingOnce(key, same -> "a"));
              assertThat(inNorth.join()).isEqualTo("a");
              south.evict(key);
              assertThat(south.getLoadingOnce(key, same -> "b")).isEqualTo("b");
              return "slow";
            });
    assertThat(slow).isEqualTo("slow");
    assertThat(north.get("tea")).contains("b");
    assertThat(north.statistics().rejectedLoads()).isOne();
  }

  @Test
  void failedLoaderEndsItsTurn() {
    var north = cache(first).loadWait(Duration.ofDays(1)).build();
    assertThatIllegalStateException()
        .isThrownBy(() ->
            north.getLoadingOnce(
                "tea",
                key -> {
                  throw new IllegalStateException("no database");
                }));
    assertThat(north.getLoadingOnce("tea", key -> "3")).isEqualTo("3");
  }

  @Test
  void copiesFollowChangesInsideANamespace() throws InterruptedException {
    var settings = QuorateClient.builder().endpoints(cluster.addresses()).namespace("shop/");
    try (var shop = settings.build()) {
      var north = cache(shop).consistency(Consistency.eventual()).build();
      var south = cache(shop).build();
      south.put("thé/vert", "3");
      awaitLocalHit(north, "thé/vert");
      assertThat(cache(first).build().get("thé/vert")).isEmpty();
      south.clear();
      while (north.statistics().localEntries() > 0) {
        Thread.sleep(1);
      }
      assertThat(north.get("thé/vert")).isEmpty();
    }
  }

  @Test
  void unreadableValueIsReplacedByALoad() {
    cache(first).build().put("tea", "three");
    var numbers = SharedCache.builder(second, name, Codec.LONG).lookupTimeout(PATIENCE).build();
    assertThat(numbers.get("tea", key -> 3L)).isEqualTo(3);
    assertThat(numbers.get("tea")).contains(3L);
    assertThat(numbers.statistics().failures()).isOne();
  }

  @Test
  void valueThatCannotBeStoredStillRemovesTheOldOne() {
    var cache = cache(first).build();
    var large = "x".repeat(1_600_000);
    cache.put("tea", "3");
    assertThatThrownBy(() -> cache.put("tea", large)).isInstanceOf(QuorateException.Refused.class);
    assertThat(cache.get("tea", key -> large)).isSameAs(large);
    cache.put("tea", "3");
    assertThatIllegalArgumentException().isThrownBy(() -> cache.put("tea", "\ud800"));
    assertThat(cache.get("tea")).isEmpty();
  }

  @Test
  void interruptedThreadStillEvicts() {
    var cache = cache(first).build();
    cache.put("tea", "3");
    Thread.currentThread().interrupt();
    cache.evict("tea");
    assertThat(Thread.interrupted()).isTrue();
    assertThat(cache.get("tea")).isEmpty();
  }

  @Test
  void outageIsAMissOrAFailure() {
    try (var stopped = EmbeddedCluster.start();
        var client = stopped.connect().within(Duration.ofMillis(300))) {
      stopped.stop(1);
      var lenient = cache(client).build();
      var strict = cache(client).failingWhenUnavailable().build();
      var miss = lenient.lookup("tea");
      assertThat(lenient.getLoadingOnce("tea", key -> "3")).isEqualTo("3");
      assertThatThrownBy(() -> strict.get("tea", key -> "3")).isInstanceOf(QuorateException.class);
      assertThatThrownBy(() -> lenient.evict("tea")).isInstanceOf(QuorateException.class);
      assertThat(miss.store("3")).isFalse();
      assertThat(lenient.statistics().failures()).isEqualTo(3);
    }
  }

  @Test
  void wrongUseIsRefused() {
    var builder = cache(first);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> builder.timeToLive(Duration.ofMillis(1500)));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> builder.consistency(Consistency.maxStaleness(Duration.ofMillis(99))));
    var cache = builder.build();
    assertThatIllegalArgumentException().isThrownBy(() -> cache.get("\ud800"));
    cache.close();
    assertThatIllegalStateException().isThrownBy(() -> cache.get("tea"));
  }
}
