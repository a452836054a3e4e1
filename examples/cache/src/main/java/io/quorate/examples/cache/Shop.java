package io.quorate.examples.cache;

import io.quorate.client.Codec;
import io.quorate.client.Consistency;
import io.quorate.client.QuorateClient;
import io.quorate.client.SharedCache;
import java.time.Duration;

/// One instance of a shop. All instances share a database, and a cache of its prices.
final class Shop implements AutoCloseable {
  private final Database database;
  private final SharedCache<Long> prices;

  Shop(QuorateClient quorate, Database database) {
    this.database = database;
    this.prices =
        SharedCache.builder(quorate, "prices", Codec.LONG)
            .consistency(Consistency.maxStaleness(Duration.ofSeconds(1)))
            .timeToLive(Duration.ofMinutes(10))
            .lookupTimeout(Duration.ofSeconds(10))
            .build();
  }

  long priceOf(String product) {
    return prices.getLoadingOnce(product, database::priceOf);
  }

  void setPrice(String product, long cents) {
    database.setPrice(product, cents);
    prices.evict(product);
  }

  @Override
  public void close() {
    prices.close();
  }
}
