package io.quorate.bench.scenes;

import io.quorate.bench.load.Dataset;
import io.quorate.bench.load.Generator;
import io.quorate.bench.report.Table;
import io.quorate.bench.systems.Contender.Product;
import io.quorate.bench.systems.Ensemble;
import io.quorate.bench.systems.StoreClient;
import io.quorate.bench.systems.Usage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

/// Fills one server with znodes of 100 bytes, through ZooKeeper's client, and restarts it.
public final class LargeTree {
  /// The number of znodes that one `multi` creates: a parent and its children.
  private static final int FAMILY = 100;

  private static final int PARENTS_PER_DIRECTORY = 1_000;
  private static final int IN_FLIGHT = 8;
  private static final int SESSION_MILLIS = 40_000;
  private static final int READS = 20_000;
  private static final byte[] VALUE = new byte[100];

  private final Ensemble server;
  private final Product system;
  private final Table table;
  private final int families;
  private final String name;

  public LargeTree(Ensemble server, Product system, Table table, int znodes) {
    this.server = server;
    this.system = system;
    this.table = table;
    this.families = znodes / FAMILY;
    this.name = String.format(Locale.ROOT, "%,d znodes, ", znodes);
  }

  public void measure() throws Exception {
    fill();
    long pid = server.pids()[0];
    report("memory: own MB", Usage.ownBytes(pid) / 1e6);
    report("disk: MB", Usage.diskBytes(server.directory()) / 1e6);
    try (var client = StoreClient.connect(Product.ZOOKEEPER, server.addresses().getFirst())) {
      var random = new SplittableRandom(42);
      var reads =
          new Generator(IN_FLIGHT)
              .run(
                  sent -> sent < READS,
                  _ ->
                      () ->
                          client.readLocal(
                              parent(random.nextInt(families)) + "/" + random.nextInt(1, FAMILY)));
      report("reads of random znodes: per second", reads.perSecond());
    }
    server.kill(0);
    long start = System.nanoTime();
    server.restart(0);
    server.awaitLeader(Duration.ofMinutes(5));
    try (var client = StoreClient.connect(Product.ZOOKEEPER, server.addresses().getFirst())) {
      Dataset.expect("children", FAMILY - 1, client.children(parent(families - 1)).get());
    }
    report("restart: seconds until a list", (System.nanoTime() - start) / 1e9);
  }

  private void fill() throws Exception {
    var client = new ZooKeeper(server.addresses().getFirst(), SESSION_MILLIS, _ -> {});
    try {
      for (int tenth = 0; tenth < 10; tenth++) {
        int first = families * tenth / 10;
        int count = families * (tenth + 1) / 10 - first;
        var result =
            new Generator(IN_FLIGHT)
                .run(sent -> sent < count, number -> () -> create(client, first + number));
        report("creates in tenth %s: per second".formatted(tenth + 1), result.perSecond() * FAMILY);
      }
    } finally {
      client.close();
    }
  }

  private static String directory(int family) {
    return "/" + family / PARENTS_PER_DIRECTORY;
  }

  private static String parent(int family) {
    return directory(family) + "/" + family % PARENTS_PER_DIRECTORY;
  }

  private static CompletableFuture<?> create(ZooKeeper client, int family) {
    var paths = new ArrayList<String>();
    if (family % PARENTS_PER_DIRECTORY == 0) {
      paths.add(directory(family));
    }
    paths.add(parent(family));
    IntStream.range(1, FAMILY).forEach(child -> paths.add(parent(family) + "/" + child));
    var answer = new CompletableFuture<Boolean>();
    client.multi(
        paths.stream()
            .map(path -> Op.create(path, VALUE, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT))
            .toList(),
        (code, _, _, _) -> {
          if (code == KeeperException.Code.OK.intValue()) {
            answer.complete(true);
          } else {
            answer.completeExceptionally(KeeperException.create(KeeperException.Code.get(code)));
          }
        },
        family);
    return answer;
  }

  private void report(String row, double value) {
    table.report(name + row, system, value);
  }
}
