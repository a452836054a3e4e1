package io.quorate.bench.scenes;

import io.quorate.bench.load.Generator;
import io.quorate.bench.network.DistantLinks;
import io.quorate.bench.report.Table;
import io.quorate.bench.systems.Contender.Product;
import io.quorate.bench.systems.Locker;
import io.quorate.bench.systems.StoreClient;
import io.quorate.client.GroupOptions;
import io.quorate.client.QuorateClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.LongAdder;
import java.util.regex.Pattern;

/// Measures three nodes in regions that are far apart. Each client is next to its node. The regions
/// are called a, b and c, and the leader is in a.
public final class Regions {
  /// The prefix of the names of the rows of [#newMember].
  public static final String NEW_MEMBER = "new member with 200 MB at 100 ms: ";

  private static final String BANK = "bank in a";
  private static final String NARROW =
      "100 ms and 40 Mbit/s, 64 puts of 100 kB at a follower, MB/s";
  private static final long NARROW_BYTES_PER_SECOND = 5_000_000;
  private static final int LARGE_BYTES = 100_000;
  private static final Duration FAR = Duration.ofMillis(100);

  /// The time in which nodes notice new distances.
  private static final Duration SETTLING = Duration.ofSeconds(18);

  /// The time that the queues of links with limited bandwidth need to fill.
  private static final Duration FILLING = Duration.ofSeconds(6);

  private static final int CALLS = 11;
  private static final String PARENT = "/regions";
  private static final String KEY = PARENT + "/key";
  private static final byte[] VALUE = new byte[256];
  private static final Duration MIXED = Duration.ofSeconds(5);
  private static final Duration GET_INTERVAL = Duration.ofMillis(7);

  /// A configuration of groups in which the rows are measured.
  ///
  /// @param title the prefix of the names of the rows
  /// @param keys the group that takes all calls except transactions
  /// @param pair the two groups of a transaction
  private record Setting(String title, String keys, List<String> pair, GroupOptions options) {
    static final Setting PLAIN = new Setting("", "default", List.of("x", "y"), GroupOptions.NONE);
    static final Setting LOCAL_READS =
        new Setting(
            "with local reads: ",
            "v",
            List.of("v", "w"),
            GroupOptions.NONE.localReads(Duration.ofMillis(120)));

    String row(String call, int region) {
      return "%s%s in %s, ms".formatted(title, call, (char) ('a' + region));
    }
  }

  private interface Step {
    void run() throws Exception;
  }

  private final DistantLinks links;
  private final Product system;
  private final Table table;
  private final Pattern rows;
  private final Duration warmUp;

  /// Prepares the scene for one system. The nodes must be started while the links have no delay.
  public Regions(DistantLinks links, Product system, Table table, Pattern rows, Duration warmUp) {
    this.links = links;
    this.system = system;
    this.table = table;
    this.rows = rows;
    this.warmUp = warmUp;
  }

  /// Puts the nodes into three regions, and measures the rows.
  ///
  /// @param leader the leader's index in `addresses`, which are in the order of the hosts
  public void measure(List<String> addresses, int leader) throws Exception {
    var nodes = List.of(leader, (leader + 1) % 3, (leader + 2) % 3);
    var inRegions = nodes.stream().map(addresses::get).toList();
    warmUp(inRegions);
    links.set(nodes.get(0) + 1, nodes.get(1) + 1, Duration.ofMillis(30), 0);
    links.set(nodes.get(0) + 1, nodes.get(2) + 1, Duration.ofMillis(80), 0);
    links.set(nodes.get(1) + 1, nodes.get(2) + 1, Duration.ofMillis(100), 0);
    awaitNotice();
    if (hasGroups()) {
      // The leadership is moved back to region a. It may have moved away, because the nodes notice
      // their distances at different times.
      try (var client = QuorateClient.connect(inRegions)) {
        leadAtFirstEndpoint(client);
      }
    }
    var settings =
        system == Product.QUORATE
            ? List.of(Setting.PLAIN, Setting.LOCAL_READS)
            : List.of(Setting.PLAIN);
    for (var setting : settings) {
      if (hasGroups()) {
        transactions(inRegions, setting);
      }
      for (int region = 0; region < inRegions.size(); region++) {
        calls(inRegions.get(region), setting, region);
      }
      getsBesidePuts(inRegions, setting, 1);
      getsBesidePuts(inRegions, setting, 50);
    }
    lostFollower(inRegions, settings.getLast(), nodes);
    if (rows.matcher(NARROW).find()) {
      narrowLinks(inRegions.get(1));
    }
    links.setAll(Duration.ZERO, 0);
  }

  /// Waits until the nodes have noticed the new distances. The wait is long only for Quorate,
  /// because only Quorate measures distances.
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

  private void calls(String address, Setting setting, int region) throws Exception {
    try (var client = StoreClient.connect(system, address, setting.keys);
        var locker = locker(address, setting.keys)) {
      time(setting.row("put", region), () -> client.write(KEY, VALUE).get(), () -> {});
      time(setting.row("linearizable get", region), () -> client.readUpToDate(KEY).get(), () -> {});
      var readers = setting.row("linearizable get with 8 readers", region);
      if (rows.matcher(readers).find()) {
        var result =
            new Generator(8, Duration.ofMillis(3))
                .run(sent -> sent < 8 * CALLS, _ -> () -> client.readUpToDate(KEY));
        table.report(readers, system, result.p50() / 1e3);
      }
      time(setting.row("lock", region), locker::lock, locker::unlock);
      var events = new Semaphore(0);
      client.watch(PARENT, _ -> events.release());
      time(
          setting.row("put until its watch event", region),
          () -> {
            var _ = client.write(KEY, VALUE);
            events.acquire();
          },
          () -> {});
    }
  }

  /// Measures the mean time of gets, which shows the few gets that wait for a put. The gets follow
  /// a timetable, so that a waiting get does not hold back the next ones. All regions read at once,
  /// and region a takes the puts.
  private void getsBesidePuts(List<String> inRegions, Setting setting, int putsPerSecond)
      throws Exception {
    var call = "mean linearizable get beside %s puts/s".formatted(putsPerSecond);
    if (!rows.matcher(setting.row(call, 0)).find()) {
      return;
    }
    try (var a = StoreClient.connect(system, inRegions.get(0), setting.keys);
        var b = StoreClient.connect(system, inRegions.get(1), setting.keys);
        var c = StoreClient.connect(system, inRegions.get(2), setting.keys);
        var threads = Executors.newCachedThreadPool()) {
      var readers = List.of(a, b, c);
      readers.forEach(reader -> reader.readUpToDate(KEY).join());
      var means =
          readers.stream().map(reader -> threads.submit(() -> meanGetMillis(reader))).toList();
      new Generator(64, Duration.ofSeconds(1).dividedBy(putsPerSecond))
          .run(sent -> sent < MIXED.toSeconds() * putsPerSecond, _ -> () -> a.write(KEY, VALUE));
      for (int region = 0; region < readers.size(); region++) {
        table.report(setting.row(call, region), system, means.get(region).get());
      }
    }
  }

  private static double meanGetMillis(StoreClient client) throws InterruptedException {
    var nanos = new LongAdder();
    Generator.Request get =
        () -> {
          long start = System.nanoTime();
          return client.readUpToDate(KEY).thenRun(() -> nanos.add(System.nanoTime() - start));
        };
    long count = new Generator(256, GET_INTERVAL).run(Generator.during(MIXED), _ -> get).count();
    return nanos.sum() / 1e6 / count;
  }

  /// Measures the slowest put after the node in region c falls silent, just after it has served a
  /// read. No put needs that node for its quorum.
  private void lostFollower(List<String> inRegions, Setting setting, List<Integer> nodes)
      throws Exception {
    var row = setting.row("slowest put after the loss of c", 0);
    if (!rows.matcher(row).find()) {
      return;
    }
    try (var writer = StoreClient.connect(system, inRegions.getFirst(), setting.keys);
        var reader = StoreClient.connect(system, inRegions.getLast(), setting.keys)) {
      writer.write(KEY, VALUE).get();
      reader.readUpToDate(KEY).get();
      nodes.subList(0, 2).forEach(node -> links.lose(node + 1, nodes.getLast() + 1, 1));
      // There are fewer than a hundred puts, so their p99 is the slowest put.
      var puts =
          new Generator(1)
              .run(Generator.during(Duration.ofSeconds(2)), _ -> () -> writer.write(KEY, VALUE));
      table.report(row, system, puts.p99() / 1e3);
    }
    links.setAll(FAR, 0);
  }

  private Locker locker(String address, String group) {
    return switch (system) {
      case QUORATE, BASELINE -> new Locker.OfQuorate(List.of(address), 0, group, "bench");
      case ETCD, ETCD_MLOCK -> new Locker.OfEtcd(address, "bench");
      case ZOOKEEPER -> new Locker.OfCurator(address, "bench");
    };
  }

  private void transactions(List<String> inRegions, Setting setting) throws Exception {
    try (var client = QuorateClient.connect(inRegions)) {
      setting.pair.forEach(group -> client.groups().create(group, "raft", setting.options));
      setting.pair.forEach(group -> leadAtFirstEndpoint(client.inGroup(group)));
    }
    for (int region = 0; region < inRegions.size(); region++) {
      try (var client = QuorateClient.connect(inRegions.get(region))) {
        commits(setting.row("transaction that writes two groups", region), client, setting);
        commits(
            setting.row("transaction that writes two groups, early answer", region),
            client.committingEarly(),
            setting);
      }
    }
    if (system == Product.QUORATE && setting.equals(Setting.PLAIN)) {
      bank(inRegions, setting);
    }
  }

  private void commits(String row, QuorateClient client, Setting setting) throws Exception {
    time(
        row,
        () ->
            client.atomically(transaction -> {
              setting.pair.forEach(group -> transaction.in(group).put(KEY, "both"));
              return true;
            }),
        this::awaitUnlocked);
  }

  /// Waits until the groups have released the last transaction's locks, and all nodes know it.
  private void awaitUnlocked() throws InterruptedException {
    Thread.sleep(FAR.multipliedBy(4));
  }

  private void bank(List<String> inRegions, Setting setting) throws Exception {
    if (!rows.matcher(BANK).find()) {
      return;
    }
    for (int region = 0; region < inRegions.size(); region++) {
      try (var client = QuorateClient.connect(inRegions.get(region))) {
        var bank = new BankLoad(client, setting.pair);
        if (region == 0) {
          bank.openAccounts();
          bank.payments(MIXED); // warms up
          bank.measure(table, BANK, system, MIXED.multipliedBy(2));
        }
        time(setting.row("bank: payment with seven reads", region), bank::pay, () -> {});
        var early = new BankLoad(client.committingEarly(), setting.pair);
        time(
            setting.row("bank: payment with seven reads, early answer", region),
            early::pay,
            this::awaitUnlocked);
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

  /// Measures the throughput of large puts over links with limited bandwidth. Only successful puts
  /// count, and only after the links' queues have filled.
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
