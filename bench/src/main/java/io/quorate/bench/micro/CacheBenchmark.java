package io.quorate.bench.micro;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.quorate.client.Codec;
import io.quorate.client.Consistency;
import io.quorate.client.QuorateClient;
import io.quorate.client.SharedCache;
import java.time.Duration;
import java.util.stream.IntStream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/// Compares a hit in Quorate's shared cache with a hit in Caffeine. Each benchmark reads 1,024 keys
/// in turn.
public class CacheBenchmark extends Micro {
  private static final String[] KEYS =
      IntStream.range(0, 1024).mapToObj(each -> "product-" + each).toArray(String[]::new);

  private int next;

  private String nextKey() {
    next = (next + 1) & (KEYS.length - 1);
    return KEYS[next];
  }

  /// Shared caches with a local copy of each key.
  @State(Scope.Benchmark)
  public static class Shared {
    private final ConstantNode node = new ConstantNode();
    private final QuorateClient client = QuorateClient.connect(node.address());
    private final SharedCache<String> bounded =
        filled(Consistency.maxStaleness(Duration.ofSeconds(1)));
    private final SharedCache<String> eventual = filled(Consistency.eventual());

    private SharedCache<String> filled(Consistency level) {
      var cache =
          SharedCache.builder(client, "prices", Codec.STRING)
              .consistency(level)
              .lookupTimeout(Duration.ofSeconds(30))
              .failingWhenUnavailable()
              .build();
      while (cache.statistics().localEntries() < KEYS.length) {
        for (var key : KEYS) {
          cache.get(key, same -> same);
        }
      }
      return cache;
    }

    @TearDown
    public void close() {
      client.close();
      node.close();
    }
  }

  /// Two Caffeine caches: one with the same features as a shared cache, and one with only a size
  /// limit.
  @State(Scope.Benchmark)
  public static class Local {
    private final Cache<String, String> expiring =
        filled(Caffeine.newBuilder().expireAfterWrite(Duration.ofMinutes(10)).recordStats());
    private final Cache<String, String> plain = filled(Caffeine.newBuilder());

    private static Cache<String, String> filled(Caffeine<Object, Object> settings) {
      Cache<String, String> cache = settings.maximumSize(10_000).build();
      for (var key : KEYS) {
        cache.put(key, key);
      }
      return cache;
    }
  }

  @Benchmark
  public String bounded(Shared caches) {
    return caches.bounded.get(nextKey(), key -> key);
  }

  @Benchmark
  public String eventual(Shared caches) {
    return caches.eventual.get(nextKey(), key -> key);
  }

  @Benchmark
  public String caffeineExpiring(Local caches) {
    return caches.expiring.get(nextKey(), key -> key);
  }

  @Benchmark
  public String caffeinePlain(Local caches) {
    return caches.plain.get(nextKey(), key -> key);
  }
}
