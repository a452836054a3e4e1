package io.quorate.examples.cache;

import io.quorate.embedded.EmbeddedCluster;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.function.Supplier;

/// Two shops get their prices from a slow database and share a cache.
public final class Main {
  private static final int READS = 1_000_000;
  private static final int CUSTOMERS = 100;

  private Main() {}

  public static void main(String[] arguments) {
    if (arguments.length > 0) {
      System.err.println("Usage: examples/run cache");
      System.exit(2);
    }
    System.out.println("Starting three nodes in this process.");
    var database = new Database();
    try (var cluster = EmbeddedCluster.builder().nodes(3).start();
        var first = cluster.connect();
        var second = cluster.connect();
        var north = new Shop(first, database);
        var south = new Shop(second, database)) {
      System.out.println("\nTwo shops need the price of tea. Their database takes 100 ms.");
      measure("north: from the database", () -> north.priceOf("tea"));
      measure("south: from the cluster", () -> south.priceOf("tea"));
      measure("south: a million times from its copy", () -> readOften(south));

      System.out.println("\nNorth changes the price.");
      north.setPrice("tea", 320);
      measure("until south has loaded the new price", () -> awaitPrice(south, 320));

      System.out.println("\nNorth changes it again while south is loading it.");
      south.setPrice("tea", 340);
      int queries = database.queries();
      var slow = CompletableFuture.supplyAsync(() -> south.priceOf("tea"));
      while (database.queries() == queries && !slow.isDone()) {
        Thread.onSpinWait();
      }
      north.setPrice("tea", 360);
      measure("south: its load returns the old price", slow::join);
      measure("north: the cache has not kept that", () -> north.priceOf("tea"));

      System.out.println("\nThen, 100 customers ask both shops for the price of coffee.");
      north.setPrice("coffee", 450);
      measure("queries to the database", () -> queriesOfARush(database, north, south));
    }
  }

  private static long readOften(Shop shop) {
    long price = 0;
    for (int i = 0; i < READS; i++) {
      price = shop.priceOf("tea");
    }
    return price;
  }

  private static long awaitPrice(Shop shop, long price) {
    while (shop.priceOf("tea") != price) {
      Thread.onSpinWait();
    }
    return price;
  }

  private static int queriesOfARush(Database database, Shop north, Shop south) {
    int before = database.queries();
    try (var customers = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int i = 0; i < CUSTOMERS; i++) {
        var shop = i % 2 == 0 ? north : south;
        customers.execute(() -> shop.priceOf("coffee"));
      }
    }
    return database.queries() - before;
  }

  private static void measure(String what, Supplier<Number> step) {
    long start = System.nanoTime();
    var result = step.get();
    double millis = (System.nanoTime() - start) / 1e6;
    System.out.println(String.format(Locale.ROOT, "%-40s %9.3f ms  %s", what, millis, result));
  }
}
