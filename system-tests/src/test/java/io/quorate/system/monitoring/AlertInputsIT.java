package io.quorate.system.monitoring;

import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.HOURS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.quorate.api.KVGrpc;
import io.quorate.api.RangeRequest;
import io.quorate.api.connection.Headers;
import io.quorate.client.Consistency;
import io.quorate.client.GroupOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.server.net.FreePorts;
import io.quorate.system.Cluster;
import io.quorate.system.EtcdTools;
import io.quorate.system.Node;
import java.io.IOException;
import java.net.Proxy;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Test;

/// The metrics of real nodes show the trouble that the alerts look for.
class AlertInputsIT {
  /// A read that needs this revision waits at its node.
  private static final long FUTURE = 1_000_000;

  private static final Duration TIMEOUT = Duration.ofSeconds(1);
  private static final RangeRequest GET =
      RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("key")).build();

  private static String metrics(String address) throws IOException {
    var url = URI.create("http://%s/metrics".formatted(address)).toURL();
    try (var page = url.openConnection(Proxy.NO_PROXY).getInputStream()) {
      return new String(page.readAllBytes(), UTF_8);
    }
  }

  /// The sum of the series whose lines contain all these texts.
  private static double sum(String address, String... texts) throws IOException {
    return metrics(address)
        .lines()
        .filter(line -> !line.startsWith("#") && Stream.of(texts).allMatch(line::contains))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
        .sum();
  }

  private static double handled(String address, String method, String code) throws IOException {
    return sum(address, "grpc_server_handled_total", '"' + method + '"', '"' + code + '"');
  }

  /// Repeats a call until it counts as `DeadlineExceeded`. On a busy host, a call may arrive so
  /// late that its node cannot tell.
  private static void awaitDeadline(String address, String method, ThrowingRunnable call)
      throws IOException {
    double before = handled(address, method, "DeadlineExceeded");
    Awaitility.await()
        .pollInSameThread()
        .untilAsserted(() -> {
          call.run();
          assertThat(handled(address, method, "DeadlineExceeded")).isGreaterThan(before);
        });
  }

  private static KVGrpc.KVFutureStub waitingAt(Node node) {
    var headers = new Metadata();
    headers.put(
        Metadata.Key.of(Headers.MIN_REVISION, Metadata.ASCII_STRING_MARSHALLER), "" + FUTURE);
    return KVGrpc.newFutureStub(node.channel())
        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  private static void waitOverJson(String address) throws Exception {
    var request =
        HttpRequest.newBuilder(URI.create("http://%s/v3/kv/range".formatted(address)))
            .header(Headers.MIN_REVISION, "" + FUTURE)
            .header(Headers.TIMEOUT, TIMEOUT.toSeconds() + "S")
            .POST(HttpRequest.BodyPublishers.ofString("{\"key\": \"a2V5\"}"));
    try (var http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      http.send(request.build(), HttpResponse.BodyHandlers.discarding());
    }
  }

  /// Makes a read wait until its timeout. Many reads before it open the multiplexed stream.
  private static void waitInJava(QuorateClient client, int readsBefore) {
    for (int i = 0; i < readsBefore; i++) {
      client.get("key");
    }
    var future = Consistency.linearizable().atLeast(FUTURE);
    assertThatThrownBy(() -> client.within(TIMEOUT).get("key", future))
        .isInstanceOf(QuorateException.class);
  }

  @Test
  void deadlinesCountAsFailuresAndCancellationsDoNot() throws Exception {
    try (var cluster = Cluster.of(2, "deadlines").startAll();
        var client = cluster.connect();
        var node = Node.at(cluster.endpoint(1))) {
      var address = cluster.endpoint(1);

      var cancelled = waitingAt(node).withDeadlineAfter(1, HOURS).range(GET);
      Awaitility.await().until(() -> sum(address, "grpc_server_started_total", "\"Range\"") > 0);
      cancelled.cancel(true);
      Awaitility.await().until(() -> handled(address, "Range", "Canceled") == 1);
      assertThat(handled(address, "Range", "DeadlineExceeded")).isZero();

      awaitDeadline(address, "Range", () -> waitOverJson(address));
      awaitDeadline(address, "Range", () -> waitInJava(client.only(0), 0));
      awaitDeadline(address, "Range", () -> waitInJava(client.only(0), 50));

      // One of the nodes forwards the call.
      client.groups().create("placed", "", GroupOptions.NONE.replicas(1));
      for (var endpoint : List.of(address, cluster.endpoint(2))) {
        try (var placed = Node.at(endpoint, "placed")) {
          awaitDeadline(
              endpoint,
              "Range",
              () -> {
                var call = waitingAt(placed).withDeadlineAfter(TIMEOUT).range(GET);
                assertThatThrownBy(() -> call.get(PATIENCE_SECONDS, SECONDS));
              });
        }
      }
    }
  }

  @Test
  void lostQuorumShowsInDeadlinesAndUnavailableReplicas() throws Exception {
    var monitoring = "127.0.0.1:" + FreePorts.next();
    try (var cluster = Cluster.of(2, "lost-quorum-metrics")) {
      cluster.addFlag(1, "--listen-metrics-urls=http://" + monitoring);
      cluster.startAll().command("group", "create", "orders").success();
      assertThat(sum(monitoring, "quorate_group_replica_unfit")).isZero();

      awaitDeadline(
          monitoring,
          "Put",
          () -> {
            cluster.awaitSuccess("put", "key", "value");
            cluster.signal(2, "STOP");
            Cluster.run(
                EtcdTools.etcdctl(cluster.endpoint(1), "--command-timeout=1s", "put", "a", "b"));
            cluster.signal(2, "CONT");
          });

      cluster.kill(2);
      Awaitility.await().until(() -> sum(monitoring, "quorate_replicas_unfit") == 2);
      assertThat(sum(monitoring, "quorate_group_replica_unfit", "\"orders\"")).isOne();
    }
  }

  @Test
  void newestOfManyGroupsShowsItsShareOfItsQuota() throws Exception {
    var monitoring = "127.0.0.1:" + FreePorts.next();
    try (var cluster = Cluster.of(1, "many-quotas", "--listen-metrics-urls=http://" + monitoring);
        var client = cluster.startAll().connect()) {
      for (int group = 0; group < 255; group++) {
        client.groups().create("group-" + group);
      }
      client.groups().create("last", "", GroupOptions.NONE.quota(1 << 20));
      client.inGroup("last").put("key", "x".repeat(900_000));

      Awaitility.await()
          .untilAsserted(() ->
              assertThat(
                      sum(monitoring, "quorate_group_size_in_use_bytes", "\"last\"")
                          / sum(monitoring, "quorate_group_quota_bytes", "\"last\""))
                  .isBetween(0.8, 1.0));
      assertThat(metrics(monitoring))
          .contains("quorate_group_calls_total{group=\"(others)\"")
          .doesNotContain("quorate_group_calls_total{group=\"last\"");
    }
  }
}
