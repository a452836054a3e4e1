package io.quorate.system.faults;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.quorate.api.LeaseKeepAliveRequest;
import io.quorate.api.RangeRequest;
import io.quorate.api.WatchCreateRequest;
import io.quorate.api.WatchRequest;
import io.quorate.bench.scenes.Bystander;
import io.quorate.bench.scenes.Flood;
import io.quorate.bench.systems.Tenant;
import io.quorate.server.net.FreePorts;
import io.quorate.system.Cluster;
import io.quorate.system.Homes;
import io.quorate.system.Suite;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// All floods run at once against three nodes, each with the chart's 2 GiB and its request of half
/// a core. No node dies or loses a leadership, and a well-behaved tenant has no error.
///
/// `-Dflood.seconds=N` sets the duration.
@Tag(Suite.SOAK)
class FloodSoakIT {
  private static final long SECONDS = Long.getLong("flood.seconds", 600);
  private static final Duration LAP = Duration.ofSeconds(30);

  private static final int NODES = 3;
  private static final long MIB = 1 << 20;
  private static final String QUIET = "quiet";
  private static final String RUDE = "rude";
  private static final String TRANSACTIONS = "transactions";
  private static final String LONG_KEYS = "long-keys";

  /// Matches the log line for a leadership that has ended without a planned hand-over.
  private static final Pattern LOST_LEADERSHIP =
      Pattern.compile("no leader in .*(started an election|no quorum answered|does not respond)");

  private final List<AutoCloseable> opened = new ArrayList<>();
  private final List<Container> limits = new ArrayList<>();

  /// The URLs that the chart's probe asks.
  private final List<String> livenessProbes = new ArrayList<>();

  private final Map<String, Flood.Running> floods = new LinkedHashMap<>();
  private final List<AutoCloseable> flooding = new ArrayList<>();
  private final List<RawCalls> rude = new ArrayList<>();
  private final Cluster cluster =
      Cluster.of(
              NODES,
              "floods",
              Suite.DEFAULT_TIMEOUT,
              "--auto-compaction-retention=20s",
              "--auth-token-ttl=3600")
          .underLoad();

  FloodSoakIT() throws IOException {}

  @AfterEach
  void closeAll() throws Exception {
    endFloods();
    close(opened);
    cluster.close();
    close(limits);
  }

  private static void close(List<? extends AutoCloseable> resources) throws Exception {
    for (var resource : resources) {
      resource.close();
    }
    resources.clear();
  }

  private void endFloods() throws Exception {
    floods.values().forEach(Flood.Running::close);
    close(flooding);
    close(rude);
  }

  @Test
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void noNodeDiesAndANeighbourIsServed() throws Exception {
    start();
    var quiet = connect(QUIET, 1, opened);
    var token = connect(RUDE, 1, opened).authenticate().join().getToken();
    var lostBefore = lostLeaderships();
    beginFloods();

    var errors = new ArrayList<String>();
    try (var thread = Executors.newSingleThreadExecutor()) {
      for (int lap = 0; lap * LAP.toSeconds() <= SECONDS; lap++) {
        int port = cluster.clientPort(1 + lap % NODES);
        close(rude);
        var misbehaving = thread.submit(() -> misbehave(port, token));
        var seen = Bystander.observe(quiet, LAP);
        errors.addAll(seen.errors());
        System.out.printf(
            "lap %s: p50 %.0f ms, p99 %.0f ms, %s errors, %s%n",
            lap, seen.p50Millis(), seen.p99Millis(), seen.errors().size(), checkNodes(errors));
        misbehaving.get();
      }
    }
    floods.forEach((name, flood) -> {
      System.out.printf("%s: %s calls served%n", name, flood.served());
      assertThat(flood.served()).as("served calls of the flood of " + name).isPositive();
    });

    endFloods();
    // Stored answers outlast their client, until the leases of their sessions end.
    connect(ownerOf(Flood.STORED_ANSWERS), 1, opened).revokeLeases();
    for (int node = 1; node <= NODES; node++) {
      var metrics = List.of("curl", "-s", cluster.endpoint(node) + "/metrics");
      await()
          .atMost(PATIENCE)
          .untilAsserted(() ->
              assertThat(
                      HostileClientIT.gauge(
                          Cluster.run(metrics).success(), "quorate_client_memory_bytes"))
                  .isLessThan(16 * MIB));
    }
    assertThat(Bystander.observe(quiet, Duration.ofSeconds(5)).errors()).isEmpty();
    System.out.println("all nodes live, and have recovered from the floods");
    assertThat(errors.stream().distinct()).as("%s errors", errors.size()).isEmpty();
    assertThat(lostLeaderships()).isEqualTo(lostBefore);
  }

  private List<String> lostLeaderships() {
    return IntStream.rangeClosed(1, NODES)
        .boxed()
        .flatMap(node -> cluster.log(node).lines())
        .filter(LOST_LEADERSHIP.asPredicate())
        .toList();
  }

  private void start() throws Exception {
    for (int node = 1; node <= NODES; node++) {
      limits.add(new Container("quorate-floods-n" + node, 2_048 * MIB));
      var metrics = "http://127.0.0.1:" + FreePorts.next();
      cluster.addFlag(node, "--listen-metrics-urls=" + metrics);
      livenessProbes.add(metrics + "/livez?exclude=serializable_read");
      cluster.useProgram(node, limits.getLast().around(Cluster.quorate("server")));
    }
    cluster.startAll();
    var owners =
        Stream.concat(
            Stream.of(Flood.values()).map(FloodSoakIT::ownerOf),
            Stream.of(QUIET, RUDE, TRANSACTIONS, LONG_KEYS));
    Homes.create(cluster, owners.toArray(String[]::new));
  }

  private static String ownerOf(Flood flood) {
    return flood.title().replace(' ', '-');
  }

  private Tenant connect(String owner, int node, List<AutoCloseable> closer)
      throws InterruptedException {
    var tenant = new Tenant(owner, "127.0.0.1:" + cluster.clientPort(node));
    closer.add(tenant);
    tenant.logIn().fill(Duration.ZERO);
    return tenant;
  }

  private void beginFloods() throws InterruptedException {
    var tenants = new LinkedHashMap<Flood, Tenant>();
    for (var flood : Flood.values()) {
      tenants.put(flood, connect(ownerOf(flood), 1 + tenants.size() % NODES, flooding));
    }
    var reader = connect(TRANSACTIONS, 2, flooding);
    var writer = connect(LONG_KEYS, 3, flooding);
    var padding = "k".repeat(1_000_000);

    floods.put(Flood.WATCHES.title(), Flood.WATCHES.begin(tenants.remove(Flood.WATCHES)));
    for (var each : tenants.entrySet()) {
      floods.put(each.getKey().title(), each.getKey().begin(each.getValue()));
    }
    floods.put(TRANSACTIONS, new Flood.Running(3, _ -> reader.putWithSortedReads(), null));
    floods.put(
        LONG_KEYS,
        new Flood.Running(2, number -> writer.put(padding + number, ByteString.EMPTY), null));
  }

  /// Leaves responses unread, leaks streams and connections, and stops requests halfway.
  private List<RawCalls> misbehave(int port, String token) throws IOException {
    var all = RangeRequest.newBuilder().setKey(copyFromUtf8("\0")).setRangeEnd(copyFromUtf8("\0"));
    var history =
        WatchCreateRequest.newBuilder().setKey(all.getKey()).setRangeEnd(all.getRangeEnd());
    List<Consumer<RawCalls>> kinds =
        List.of(
            calls -> repeat(200, calls, "KV/RangeStream", all.build()),
            calls -> repeat(5_000, calls, "KV/Range", all.clone().setLimit(20).build()),
            calls ->
                repeat(
                    300,
                    calls,
                    "Watch/Watch",
                    WatchRequest.newBuilder().setCreateRequest(history).build()),
            calls ->
                repeat(
                    20_000,
                    calls,
                    "Lease/LeaseKeepAlive",
                    LeaseKeepAliveRequest.getDefaultInstance()));
    for (var kind : kinds) {
      rude.add(new RawCalls(port).speakGrpc().withToken(token));
      kind.accept(rude.getLast());
    }
    for (int i = 0; i < 1_000; i++) {
      rude.add(new RawCalls(port).speakGrpc().withToken(token));
      if (i < 200) {
        rude.getLast().open("etcdserverpb.KV/Put").send(new byte[500_000], 1_400_000);
      }
    }
    return rude;
  }

  private static void repeat(int times, RawCalls calls, String method, MessageLite request) {
    var bytes = request.toByteArray();
    for (int i = 0; i < times; i++) {
      calls.open("etcdserverpb." + method).send(bytes, bytes.length);
      if (method.startsWith("KV/")) {
        calls.halfClose();
      }
    }
  }

  /// @param errors gets the probes that failed at a client port
  /// @return the memory of the nodes, as text
  private String checkNodes(List<String> errors) throws Exception {
    var memory = new ArrayList<Long>();
    for (int node = 1; node <= NODES; node++) {
      assertThat(cluster.isUp(node)).as("n%s lives", node).isTrue();
      Cluster.run(List.of("curl", "-sSf", "-m", "5", livenessProbes.get(node - 1))).success();
      var probe =
          Cluster.run(List.of("curl", "-sSf", "-m", "5", cluster.endpoint(node) + "/livez"));
      if (probe.exit() != 0) {
        errors.add("/livez at the client port of n%s: %s".formatted(node, probe.err()));
      }
      memory.add(limits.get(node - 1).anonymousBytes() / MIB);
    }
    return memory + " MiB";
  }
}
