package io.quorate.system.etcd;

import static io.quorate.test.Patience.PATIENCE;
import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import io.etcd.jetcd.options.LeaseOption;
import io.etcd.jetcd.options.PutOption;
import io.grpc.stub.StreamObserver;
import io.quorate.system.Cluster;
import io.quorate.system.EtcdTools;
import io.quorate.system.Node;
import io.quorate.system.SharedCluster;
import io.quorate.system.Suite;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests leases, locks and elections in a three-node cluster with Debian's `etcdctl` and jetcd.
class LeaseIT {
  /// The shortest TTL, in seconds, that the nodes grant.
  private static final int SHORT_TTL = 3;

  private static @Nullable Cluster cluster;

  @BeforeAll
  static void start() throws Exception {
    cluster = SharedCluster.take();
  }

  private Cluster cluster() {
    return requireNonNull(cluster);
  }

  private ProcessBuilder command(String... arguments) {
    return EtcdTools.etcdctl(cluster().endpoints(), arguments);
  }

  private String out(String... arguments) throws IOException, InterruptedException {
    var ran = Cluster.run(command(arguments));
    assertThat(ran.exit()).as(ran.err()).isZero();
    return ran.out();
  }

  /// A command that runs until it is stopped.
  private final class Lasting implements AutoCloseable {
    private final File output;
    private final Process process;

    Lasting(String... arguments) throws IOException {
      output = File.createTempFile("out", null, Path.of("target").toFile());
      process = command(arguments).redirectErrorStream(true).redirectOutput(output).start();
    }

    String said() {
      try {
        return Files.readString(output.toPath());
      } catch (IOException e) {
        throw new java.io.UncheckedIOException(e);
      }
    }

    void awaitSaid(String text) {
      Awaitility.await("\"" + text + "\" of etcdctl")
          .atMost(PATIENCE)
          .until(() -> said().contains(text));
    }

    void end() {
      process.destroy();
    }

    @Override
    public void close() {
      end();
    }
  }

  /// Grants a lease and returns its id.
  private String grant(int ttl) throws Exception {
    var answer = out("lease", "grant", String.valueOf(ttl));
    assertThat(answer).matches("lease [0-9a-f]+ granted with TTL\\(%ds\\)".formatted(ttl));
    return answer.replaceAll("lease ([0-9a-f]+) .*", "$1");
  }

  @Test
  void etcdctlGrantsShowsAndRevokes() throws Exception {
    var lease = grant(900);
    out("put", "--lease=" + lease, "g/1", "x");
    out("put", "--lease=" + lease, "g/2", "x");
    assertThat(out("lease", "timetolive", lease, "--keys"))
        .matches(
            "lease %s granted with TTL\\(900s\\), remaining\\(8[0-9]{2}s\\), attached keys\\(\\[g/1 g/2\\]\\)"
                .formatted(lease));
    assertThat(out("lease", "list")).contains(lease);
    assertThat(out("lease", "keep-alive", "--once", lease))
        .isEqualTo("lease %s keepalived with TTL(900)".formatted(lease));
    assertThat(out("lease", "revoke", lease)).isEqualTo("lease %s revoked".formatted(lease));
    assertThat(out("get", "--prefix", "g/")).isEmpty();
    assertThat(out("lease", "timetolive", lease))
        .isEqualTo("lease %s already expired".formatted(lease));
    assertThat(Cluster.run(command("lease", "revoke", lease)).err())
        .contains("etcdserver: requested lease not found");
    assertThat(Cluster.run(command("put", "--lease=" + lease, "g/3", "x")).err())
        .contains("etcdserver: requested lease not found");
  }

  @Test
  @Tag(Suite.TIMING)
  void expiredLeaseDeletesItsKeys() throws Exception {
    long next;
    try (var node = Node.at(cluster().endpoint(1))) {
      next = node.get("expires").getHeader().getRevision() + 1;
    }
    try (var watch = new Lasting("watch", "expires", "--rev=" + next)) {
      var lease = grant(SHORT_TTL);
      out("put", "--lease=" + lease, "expires", "x");
      watch.awaitSaid("PUT\nexpires\nx");
      watch.awaitSaid("DELETE\nexpires");
      assertThat(out("lease", "list")).doesNotContain(lease);
    }
  }

  @Test
  @Tag(Suite.TIMING)
  void keepAliveSurvivesTheLossOfTheLeader() throws Exception {
    int leader = cluster().awaitLeader();
    var lease = grant(4);
    try (var keepAlive = new Lasting("lease", "keep-alive", lease)) {
      keepAlive.awaitSaid("keepalived with TTL(4)");
      out("put", "--lease=" + lease, "kept", "x");
      cluster().kill(leader);
      try {
        TimeUnit.SECONDS.sleep(10);
        assertThat(out("get", "kept", "--print-value-only")).isEqualTo("x");
        assertThat(keepAlive.process.isAlive()).as(keepAlive.said()).isTrue();
      } finally {
        cluster().start(leader);
        cluster().awaitReady(leader);
      }
    }
    Awaitility.await("the end of a lease that is not renewed any more")
        .atMost(PATIENCE)
        .until(() -> out("get", "kept").isEmpty());
  }

  @Test
  void etcdctlLocks() throws Exception {
    var log = File.createTempFile("lock", null, Path.of("target").toFile());
    var script = "echo in >> %s; sleep 1; echo out >> %s".formatted(log, log);
    try (var one = new Lasting("lock", "l", "--", "sh", "-c", script);
        var other = new Lasting("lock", "l", "--", "sh", "-c", script)) {
      assertThat(one.process.waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS)).as(one.said()).isTrue();
      assertThat(other.process.waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS))
          .as(other.said())
          .isTrue();
    }
    assertThat(Files.readAllLines(log.toPath())).containsExactly("in", "out", "in", "out");
  }

  @Test
  void etcdctlElects() throws Exception {
    try (var first = new Lasting("elect", "e", "one")) {
      first.awaitSaid("one");
      try (var second = new Lasting("elect", "e", "two");
          var observer = new Lasting("elect", "-l", "e")) {
        observer.awaitSaid("one");
        assertThat(second.said()).doesNotContain("two");
        first.end();
        second.awaitSaid("two");
        observer.awaitSaid("two");
      }
    }
  }

  @Test
  @Tag(Suite.TIMING)
  void jetcdKeepsALeaseAlive() throws Exception {
    var urls = new ArrayList<String>();
    for (int node = 1; node <= cluster().size(); node++) {
      urls.add("http://" + cluster().endpoint(node));
    }
    try (var client = Client.builder().endpoints(urls.toArray(String[]::new)).build()) {
      var leases = client.getLeaseClient();
      long id = await(leases.grant(SHORT_TTL)).getID();
      var key = ByteSequence.from("jetcd", UTF_8);
      await(client.getKVClient().put(key, key, PutOption.builder().withLeaseId(id).build()));
      var renewals = new ConcurrentLinkedQueue<Long>();
      try (var _ = leases.keepAlive(id, new Collecting(renewals))) {
        // jetcd renews after a third of the TTL, so five renewals take longer than the TTL.
        Awaitility.await().until(() -> renewals.size() > 4);
        assertThat(renewals).containsOnly((long) SHORT_TTL);
        var answer = await(leases.timeToLive(id, LeaseOption.builder().withAttachedKeys().build()));
        assertThat(answer.getGrantedTTL()).isEqualTo(SHORT_TTL);
        assertThat(answer.getKeys()).containsExactly(key);
      }
      assertThat(await(leases.keepAliveOnce(id)).getTTL()).isEqualTo(SHORT_TTL);
      await(leases.revoke(id));
      assertThat(await(client.getKVClient().get(key)).getKvs()).isEmpty();
      assertThat(await(leases.timeToLive(id, LeaseOption.DEFAULT)).getTTL()).isEqualTo(-1);
    }
  }

  private record Collecting(ConcurrentLinkedQueue<Long> renewals)
      implements StreamObserver<LeaseKeepAliveResponse> {
    @Override
    public void onNext(LeaseKeepAliveResponse response) {
      renewals.add(response.getTTL());
    }

    @Override
    public void onError(Throwable failure) {
      renewals.add(-1L);
    }

    @Override
    public void onCompleted() {}
  }

  private static <T> T await(CompletableFuture<T> answer) throws Exception {
    return answer.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
  }
}
