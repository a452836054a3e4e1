package io.quorate.examples.cache;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.client.QuorateClient;
import io.quorate.junit.QuorateExtension;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(QuorateExtension.class)
class ShopTest {
  @Test
  void shopsShareAPriceUntilItChanges(QuorateClient quorate) throws InterruptedException {
    var database = new Database();
    try (var north = new Shop(quorate, database);
        var south = new Shop(quorate, database)) {
      assertEquals(300, north.priceOf("tea"));
      assertEquals(300, south.priceOf("tea"));
      assertEquals(1, database.queries());

      north.setPrice("tea", 320);
      assertEquals(320, north.priceOf("tea"));
      Thread.sleep(1_000); // the maximum age of south's copy
      assertEquals(320, south.priceOf("tea"));
      assertEquals(2, database.queries());
    }
  }
}
