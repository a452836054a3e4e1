package io.quorate.system.faults;

import static io.quorate.test.Patience.PATIENCE;
import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.StatusRuntimeException;
import io.quorate.system.Cluster;
import io.quorate.system.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;

/// Writers, readers and a watch at all nodes of a cluster, also at those that are added later. No
/// acknowledged write may be lost, no linearizable read may be stale, and all nodes must end with
/// equal data. Nobody else may write to the group.
final class CheckedLoad implements AutoCloseable {
  private static final int SHARED_KEYS = 5;

  /// How many further calls of each kind must succeed to show that the cluster works.
  private static final int PROGRESS = 100;

  private final Cluster cluster;
  private final String group;
  private final long pauseMillis;
  private final long seed;
  private final Ledger ledger = new Ledger();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final WatchFromTheStart watch;
  private final Thread watching;
  private volatile boolean over;

  /// Starts the writers, and half as many readers, in the group `default`.
  CheckedLoad(Cluster cluster, int writers, long seed) {
    this(cluster, Node.UNNAMED, writers, Duration.ZERO, seed);
  }

  /// @param pause between two calls of a writer or a reader
  CheckedLoad(Cluster cluster, String group, int writers, Duration pause, long seed) {
    this.pauseMillis = pause.toMillis();
    this.group = group;
    this.cluster = cluster;
    this.seed = seed;
    for (int i = 0; i < writers; i++) {
      int number = i;
      threads.execute(() -> write(number));
    }
    for (int i = 0; i < writers / 2; i++) {
      int number = i;
      threads.execute(() -> read(number));
    }
    watch = new WatchFromTheStart(cluster, group, ledger, new Random(seed - 100));
    watching = Thread.ofPlatform().start(watch::run);
  }

  Ledger ledger() {
    return ledger;
  }

  private void write(int number) {
    var choices = new Random(seed + number);
    try (var nodes = new Nodes()) {
      for (int i = 0; !over; i++) {
        // Some keys of each client, written once, and some that all clients write.
        var key =
            choices.nextInt(4) == 0
                ? "shared/" + choices.nextInt(SHARED_KEYS)
                : "own/%d/%d".formatted(number, i);
        var value = "%d-%d".formatted(number, i);
        ledger.writes(key, value);
        try {
          ledger.wrote(key, value, nodes.any(choices).put(key, value));
          pause(pauseMillis);
        } catch (StatusRuntimeException e) {
          // The outcome is unknown, so the call is not retried.
          pause(20);
        }
      }
    }
  }

  private void read(int number) {
    var choices = new Random(seed - 1 - number);
    try (var nodes = new Nodes()) {
      while (!over) {
        var key = "shared/" + choices.nextInt(SHARED_KEYS);
        var least = ledger.readBegins(key);
        try {
          ledger.read(key, least, nodes.any(choices).get(key));
          pause(pauseMillis);
        } catch (StatusRuntimeException e) {
          pause(20);
        }
      }
    }
  }

  private static void pause(long milliseconds) {
    try {
      Thread.sleep(milliseconds);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private final class Nodes implements AutoCloseable {
    private final List<Node> nodes = new ArrayList<>();

    Node any(Random choices) {
      while (nodes.size() < cluster.size()) {
        nodes.add(Node.at(cluster.endpoint(nodes.size() + 1), group));
      }
      return nodes.get(choices.nextInt(nodes.size()));
    }

    @Override
    public void close() {
      nodes.forEach(Node::close);
    }
  }

  /// Waits until further writes and reads have succeeded.
  void awaitProgress() {
    long writes = ledger.acknowledged() + PROGRESS;
    long reads = ledger.reads() + PROGRESS;
    Awaitility.await("writes and reads succeed")
        .atMost(PATIENCE)
        .until(() -> ledger.acknowledged() >= writes && ledger.reads() >= reads);
  }

  /// Ends the load, and checks its history and the data of these nodes.
  void judge(int... nodes) throws InterruptedException {
    over = true;
    threads.shutdown();
    assertThat(threads.awaitTermination(PATIENCE_SECONDS, TimeUnit.SECONDS)).isTrue();
    assertThat(ledger.violations()).isEmpty();
    var hashes = new ArrayList<Integer>();
    for (int node : nodes) {
      hashes.add(checkedHash(node));
    }
    assertThat(ledger.violations()).isEmpty();
    assertThat(hashes).as("HashKV of all nodes").containsOnly(hashes.getFirst());
    judgeWatch();
  }

  private int checkedHash(int node) {
    try (var client = Node.at(cluster.endpoint(node), group)) {
      Awaitility.await("node " + node + " answers a linearizable read")
          .atMost(PATIENCE)
          .ignoreException(StatusRuntimeException.class)
          .until(() -> client.get("shared/0").getHeader().getRevision() >= ledger.newest());
      var kept =
          client.everything().stream()
              .collect(Collectors.toMap(kv -> kv.getKey().toStringUtf8(), kv -> kv));
      ledger.mustBeIn(kept, "node " + node);
      return client.hash(ledger.newest());
    }
  }

  /// Checks that the watch got every acknowledged write once and in order.
  private void judgeWatch() throws InterruptedException {
    Awaitility.await("the watch sees everything")
        .atMost(PATIENCE)
        .until(() -> watch.ended() != null || watch.seen() >= ledger.newest());
    watching.interrupt();
    watching.join(PATIENCE);
    assertThat(watch.ended()).isNull();
    assertThat(ledger.violations()).isEmpty();
  }

  @Override
  public void close() {
    over = true;
    watching.interrupt();
    threads.close();
  }
}
