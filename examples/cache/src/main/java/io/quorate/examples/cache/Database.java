package io.quorate.examples.cache;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/// A slow source of prices, in cents.
final class Database {
  private final Map<String, Long> prices = new ConcurrentHashMap<>(Map.of("tea", 300L));
  private final AtomicInteger queries = new AtomicInteger();

  /// Reads a price, and returns it 100 ms later.
  long priceOf(String product) {
    long price = prices.getOrDefault(product, 0L);
    queries.incrementAndGet();
    try {
      Thread.sleep(100);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return price;
  }

  void setPrice(String product, long cents) {
    prices.put(product, cents);
  }

  int queries() {
    return queries.get();
  }
}
