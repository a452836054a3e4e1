package io.quorate.bench.scenes;

import io.quorate.bench.load.Generator;
import io.quorate.bench.network.DistantLinks;
import io.quorate.bench.report.Table;
import io.quorate.bench.systems.Contender.Product;
import io.quorate.bench.systems.Locker;
import io.quorate.bench.systems.StoreClient;
import io.quorate.client.QuorateClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.LongAdder;
import java.util.regex.Pattern;

/// Measures three nodes that are far apart. Each client is next to its node, and the region of the
/// leader is called a.
public final class Regions {
  /// Starts the names of the rows of [#newMember].
  public static final String NEW_MEMBER = "new member with 200 MB at 100 ms: ";

  private static final String NARROW =
      "100 ms and 40 Mbit/s, 64 puts of 100 kB at a follower, MB/s";
  private static final long NARROW_BYTES_PER_SECOND = 5_000_000;
  private static final int LARGE_BYTES = 100_000;
  private static final Duration FAR = Duration.ofMillis(100);

  /// The time in which nodes notice new distances.
  private static final Duration SETTLING = Duration.ofSeconds(18);

  /// The time in which the queues of narrow links fill.
  private static final Duration FILLING = Duration.ofSeconds(6);

  private static final int CALLS = 11;
  private static final String PARENT = "/regions";
  private static final String KEY = PARENT + "/key";
  private static final byte[] VALUE = new byte[256];
  private static final List<String> GROUPS = List.of("x", "y");

  private interface Step {
    void run() throws Exception;
  }

  private final DistantLinks links;
  private final Product system;
  private final Table table;
  private final Pattern rows;
  private final Duration warmUp;

  /// The nodes must start while the links have no distance.
  public Regions(DistantLinks links, Product system, Table table, Pattern rows, Duration warmUp) {
    this.links = links;
    this.system = system;
    this.table = table;
    this.rows = rows;
    this.warmUp = warmUp;
  }

  /// @param leader its place in the addresses, which are in the order of the hosts
  public void measure(List<String> addresses, int leader) throws Exception {
    var nodes = List.of(leader, (leader + 1) % 3, (leader + 2) % 3);
    var inRegions = nodes.stream().map(addresses::get).toList();
    warmUp(inRegions);
    links.set(nodes.get(0) + 1, nodes.get(1) + 1, Duration.ofMillis(30), 0);
    links.set(nodes.get(0) + 1, nodes.get(2) + 1, Duration.ofMillis(80), 0);
    links.set(nodes.get(1) + 1, nodes.get(2) + 1, Duration.ofMillis(100), 0);
    awaitNotice();
    if (hasGroups()) {
      // The nodes notice their distances at different times, so the leader may have moved.
      try (var client = QuorateClient.connect(inRegions)) {
        leadAtFirstEndpoint(client);
      }
    }
    for (int region = 0; region < inRegions.size(); region++) {
      calls(inRegions.get(region), " in %s, ms".formatted((char) ('a' + region)));
    }
    if (hasGroups()) {
      transactions(inRegions);
    }
    if (rows.matcher(NARROW).find()) {
      narrowLinks(inRegions.get(1));
    }
    links.setAll(Duration.ZERO, 0);
  }

  /// Only Quorate measures distances.
  private void awaitNotice() throws InterruptedException {
    Thread.sleep(hasGroups() ? SETTLING : Duration.ofSeconds(1));
  }

  private boolean hasGroups() {
    return system == Product.QUORATE || system == Product.BASELINE;
  }

  private void warmUp(List<String> addresses) throws Exception {
    for (var address : addresses) {
      try (var client = StoreClient.connect(system, address)) {
        if (address.equals(addresses.getFirst())) {
          client.create(PARENT, VALUE).get();
          client.create(KEY, VALUE).get();
        }
        new Generator(16)
            .run(
                Generator.during(warmUp.dividedBy(addresses.size())),
                number ->
                    () -> number % 2 == 0 ? client.write(KEY, VALUE) : client.readUpToDate(KEY));
      }
    }
  }

  private void calls(String address, String where) throws Exception {
    try (var client = StoreClient.connect(system, address);
        var locker = locker(address)) {
      time("put" + where, () -> client.write(KEY, VALUE).get(), () -> {});
      time("linearizable get" + where, () -> client.readUpToDate(KEY).get(), () -> {});
      var readers = "linearizable get with 8 readers" + where;
      if (rows.matcher(readers).find()) {
        var result =
            new Generator(8, Duration.ofMillis(3))
                .run(sent -> sent < 8 * CALLS, _ -> () -> client.readUpToDate(KEY));
        table.report(readers, system, result.p50() / 1e3);
      }
      time("lock" + where, locker::lock, locker::unlock);
      var events = new Semaphore(0);
      client.watch(PARENT, _ -> events.release());
      time(
          "put until its watch event" + where,
          () -> {
            var _ = client.write(KEY, VALUE);
            events.acquire();
          },
          () -> {});
    }
  }

  private Locker locker(String address) {
    return switch (system) {
      case QUORATE, BASELINE -> new Locker.OfQuorate(List.of(address), 0, "bench");
      case ETCD, ETCD_MLOCK -> new Locker.OfEtcd(address, "bench");
      case ZOOKEEPER -> new Locker.OfCurator(address, "bench");
    };
  }

  private void transactions(List<String> inRegions) throws Exception {
    try (var client = QuorateClient.connect(inRegions)) {
      GROUPS.forEach(group -> client.groups().create(group, "raft"));
      GROUPS.forEach(group -> leadAtFirstEndpoint(client.inGroup(group)));
    }
    for (int region = 0; region < inRegions.size(); region++) {
      try (var client = QuorateClient.connect(inRegions.get(region))) {
        time(
            "transaction that writes two groups in %s, ms".formatted((char) ('a' + region)),
            () ->
                client.atomically(transaction -> {
                  GROUPS.forEach(group -> transaction.in(group).put(KEY, "both"));
                  return true;
                }),
            () -> Thread.sleep(FAR.multipliedBy(2))); // until the groups have released the keys
      }
    }
  }

  private static void leadAtFirstEndpoint(QuorateClient client) {
    client.put(KEY, "");
    long wanted = client.only(0).status().nodeId();
    for (int node = 1; node < client.addresses().size(); node++) {
      var status = client.only(node).status();
      if (status.replicas().getFirst().leaderNodeId() == status.nodeId()) {
        client.only(node).maintenance().moveLeader(wanted);
      }
    }
  }

  /// Reports the median time of a call.
  private void time(String row, Step call, Step afterEach) throws Exception {
    if (rows.matcher(row).find()) {
      var millis = new ArrayList<Double>();
      for (int i = 0; i < CALLS; i++) {
        long start = System.nanoTime();
        call.run();
        millis.add((System.nanoTime() - start) / 1e6);
        afterEach.run();
      }
      table.report(row, system, Table.median(millis));
    }
  }

  /// Counts only successful puts, and only after the queues have filled.
  private void narrowLinks(String address) throws Exception {
    links.setAll(FAR, NARROW_BYTES_PER_SECOND);
    awaitNotice();
    var value = new byte[LARGE_BYTES];
    new Random(1).nextBytes(value);
    var steady = Duration.ofSeconds(12);
    long from = System.nanoTime() + FILLING.toNanos();
    var written = new LongAdder();
    try (var client = StoreClient.connect(system, address)) {
      new Generator(64)
          .run(
              Generator.during(FILLING.plus(steady)),
              _ ->
                  () ->
                      client
                          .write(KEY, value)
                          .handle((_, failure) -> {
                            long at = System.nanoTime() - from;
                            boolean counts = failure == null && at >= 0 && at < steady.toNanos();
                            written.add(counts ? LARGE_BYTES : 0);
                            return counts;
                          }));
    }
    table.report(NARROW, system, written.sum() / 1e6 / steady.toSeconds());
  }

  public void newMember(MemberChanges changes) throws Exception {
    changes.quietReplacement(NEW_MEMBER, 200, () -> links.setAll(FAR, 0));
    links.setAll(Duration.ZERO, 0);
  }
}
