package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.cache.Cache;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.Caching;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.Bean;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/// Instances at all levels load and change the rows of a database, in each way in which Spring
/// calls a cache, and also during outages. A row is a version that only rises, and the model knows
/// the oldest version that each instance may still get.
@Tag("slow")
@Tag("variants")
class CacheModelTest extends Applications {
  private static final List<String> LEVELS =
      List.of("linearizable", "linearizable", "sequential", "bounded", "eventual");
  private static final List<String> KEYS = List.of("tea", "rum");
  private static final Map<String, Integer> DATABASE = new ConcurrentHashMap<>();

  /// Runs once, after the next query has read its row.
  private static final AtomicReference<Runnable> DURING_LOAD = new AtomicReference<>(() -> {});

  private static int query(String key) {
    int version = DATABASE.getOrDefault(key, 0);
    DURING_LOAD.getAndSet(() -> {}).run();
    return version;
  }

  private static int update(String key) {
    return DATABASE.merge(key, 1, Integer::sum);
  }

  public static class Rows {
    @Cacheable("rows")
    public int plain(String key) {
      return query(key);
    }

    @Cacheable(cacheNames = "rows", sync = true)
    public int once(String key) {
      return query(key);
    }

    @Cacheable("rows")
    public CompletableFuture<Integer> future(String key) {
      return CompletableFuture.supplyAsync(() -> query(key));
    }

    @Cacheable("rows")
    public Mono<Integer> mono(String key) {
      return Mono.fromSupplier(() -> query(key)).subscribeOn(Schedulers.boundedElastic());
    }

    @Cacheable(cacheNames = "rows", sync = true)
    public Mono<Integer> monoOnce(String key) {
      return mono(key);
    }

    @Cacheable("lists")
    public Flux<Integer> flux(String key) {
      return mono(key).flux();
    }

    /// With two cache names, Spring looks only in the first cache, but puts the result into both.
    @Cacheable({"copies", "rows"})
    public CompletableFuture<Integer> twoCaches(String key) {
      return future(key);
    }

    @Caching(cacheable = {@Cacheable("copies"), @Cacheable("rows")})
    public Mono<Integer> twoAnnotations(String key) {
      return mono(key);
    }

    @CacheEvict({"rows", "copies", "lists"})
    public void evict(String key) {
      update(key);
    }

    @CacheEvict({"rows", "copies", "lists"})
    public Mono<Integer> evictLater(String key) {
      return Mono.fromSupplier(() -> update(key));
    }

    @CacheEvict(
        cacheNames = {"rows", "copies", "lists"},
        allEntries = true)
    public CompletableFuture<Integer> clear(String key) {
      return CompletableFuture.supplyAsync(() -> update(key));
    }

    @Caching(put = @CachePut({"rows", "copies"}), evict = @CacheEvict("lists"))
    public int put(String key) {
      return update(key);
    }
  }

  @EnableCaching
  static class Service {
    @Bean
    Rows rows() {
      return new Rows();
    }
  }

  /// @param oldest by key, the oldest version that this instance may get
  private record Instance(
      String level,
      Rows rows,
      Cache kept,
      QuorateCacheManager manager,
      Map<String, Integer> oldest) {
    int loadByHand(String key) {
      var found = kept.get(key, Integer.class);
      if (found != null) {
        return found;
      }
      int loaded = query(key);
      fails(() -> kept.put(key, loaded));
      return loaded;
    }

    void putByHand(String key) {
      int version = update(key);
      boolean hasFailed = fails(() -> kept.put(key, version));
      hasFailed |= fails(() -> manager.getCache("copies").evict(key));
      hasFailed |= fails(() -> manager.getCache("lists").evict(key));
      if (hasFailed) {
        throw new CompletionException(new IllegalStateException("not confirmed"));
      }
    }
  }

  private static final List<BiFunction<Instance, String, Integer>> LOADS =
      List.of(
          (at, key) -> at.rows.plain(key),
          (at, key) -> at.rows.once(key),
          (at, key) -> at.rows.future(key).join(),
          (at, key) -> at.rows.mono(key).block(),
          (at, key) -> at.rows.monoOnce(key).block(),
          (at, key) -> at.rows.flux(key).blockLast(),
          (at, key) -> at.rows.twoCaches(key).join(),
          (at, key) -> at.rows.twoAnnotations(key).block(),
          Instance::loadByHand);

  private static final List<BiConsumer<Instance, String>> CHANGES =
      List.of(
          (at, key) -> at.rows.evict(key),
          (at, key) -> at.rows.evictLater(key).block(),
          (at, key) -> at.rows.clear(key).join(),
          (at, key) -> at.rows.put(key),
          Instance::putByHand);

  private final List<Instance> instances = new ArrayList<>();
  private final List<String> steps = new ArrayList<>();
  private Random random = new Random(0);

  static LongStream seeds() {
    return LongStream.rangeClosed(1, Boolean.getBoolean("full") ? 8 : 1);
  }

  private static boolean fails(Runnable write) {
    try {
      write.run();
      return false;
    } catch (QuorateException | CompletionException e) {
      return true;
    }
  }

  private <T> T any(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void noInstanceGetsAVersionThatItMustKnowToBeReplaced(long seed) {
    random = new Random(seed);
    instances.clear();
    steps.clear();
    DATABASE.clear();
    LEVELS.forEach(level -> instances.add(instance(level, seed)));
    for (int round = 0; round < 2; round++) {
      for (int step = 0; step < 250; step++) {
        step();
      }
      outage();
    }
  }

  private Instance instance(String level, long seed) {
    var context =
        start(
            Service.class,
            "spring.cache.quorate.enabled=true",
            "spring.cache.quorate.consistency=" + level,
            "spring.cache.quorate.lookup-timeout=300ms",
            "quorate.timeout=500ms",
            "quorate.namespace=" + seed + "/");
    var manager = context.getBean(QuorateCacheManager.class);
    return new Instance(
        level, context.getBean(Rows.class), manager.getCache("rows"), manager, new HashMap<>());
  }

  private void step() {
    var key = any(KEYS);
    var instance = any(instances);
    switch (random.nextInt(8)) {
      case 0, 1 -> change(instance, key);
      case 2 -> {
        steps.add("look at %d for %s".formatted(instances.indexOf(instance), key));
        instance.kept.get(key); // the next put of this thread is no load
        load(any(instances), key, random.nextInt(LOADS.size()));
        change(instance, key, CHANGES.size() - 1);
        load(instance, key, 0);
      }
      case 3, 4 -> {
        DURING_LOAD.set(() -> change(any(instances), key));
        load(instance, key, random.nextInt(LOADS.size()));
        DURING_LOAD.set(() -> {});
      }
      default -> load(instance, key, random.nextInt(LOADS.size()));
    }
  }

  private void load(Instance instance, String key, int way) {
    int oldest = instance.oldest.getOrDefault(key, 0);
    steps.add("load %d at %d for %s".formatted(way, instances.indexOf(instance), key));
    assertThat(LOADS.get(way).apply(instance, key))
        .as(() -> steps.subList(Math.max(0, steps.size() - 15), steps.size()).toString())
        .isGreaterThanOrEqualTo(oldest);
  }

  private void change(Instance changer, String key) {
    change(changer, key, random.nextInt(CHANGES.size()));
  }

  private void change(Instance changer, String key, int way) {
    boolean hasFailed = fails(() -> CHANGES.get(way).accept(changer, key));
    steps.add(
        "change %d at %d for %s: %s".formatted(way, instances.indexOf(changer), key, !hasFailed));
    for (var instance : instances) {
      if (instance.equals(changer) || (!hasFailed && instance.level.equals("linearizable"))) {
        instance.oldest.put(key, DATABASE.get(key));
      }
    }
  }

  /// Changes and loads rows while the node is stopped. Afterwards the failed evictions are
  /// repeated, so all instances get the newest versions.
  private void outage() {
    var changers = KEYS.stream().map(key -> any(instances)).toList();
    for (var key : KEYS) {
      for (int way = 0; way < LOADS.size(); way++) {
        load(instances.get(0), key, way);
      }
    }
    steps.add("outage");
    cluster.stop(1);
    for (int i = 0; i < KEYS.size(); i++) {
      change(changers.get(i), KEYS.get(i));
      load(changers.get(i), KEYS.get(i), random.nextInt(LOADS.size()));
    }
    cluster.restart(1);
    for (int i = 0; i < KEYS.size(); i++) {
      for (int way = 0; way < LOADS.size(); way++) {
        load(changers.get(i), KEYS.get(i), way);
      }
    }
    for (var instance : instances) {
      for (var key : KEYS) {
        for (var load : LOADS) {
          soon()
              .alias(steps.subList(steps.lastIndexOf("outage"), steps.size()).toString())
              .pollInSameThread()
              .pollDelay(Duration.ZERO)
              .until(() -> load.apply(instance, key).equals(DATABASE.get(key)));
        }
      }
    }
  }
}
