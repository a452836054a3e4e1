package io.quorate.server;

import static io.quorate.test.Patience.PATIENCE_MILLIS;
import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.quorate.api.AlarmRequest;
import io.quorate.api.AlarmType;
import io.quorate.api.KVGrpc;
import io.quorate.api.MaintenanceGrpc;
import io.quorate.api.PutRequest;
import io.quorate.api.quorate.CreateGroupRequest;
import io.quorate.api.quorate.GroupsGrpc;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.net.FreePorts;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests clusters of one or two nodes within this process.
class ServerTest {
  private final BlockingQueue<Throwable> failures = new LinkedBlockingQueue<>();
  private final List<Integer> clients = new ArrayList<>();
  private final List<Integer> peers = new ArrayList<>();

  @TempDir Path directory = Path.of("");

  private Server start(int node, String... more) throws Exception {
    var cluster = new ArrayList<String>();
    for (int i = 0; i < peers.size(); i++) {
      cluster.add("n%d=%s".formatted(i, url(peers.get(i))));
    }
    var flags =
        new ArrayList<>(
            List.of(
                "--name=n" + node,
                "--data-dir=" + directory.resolve("n" + node),
                "--segment-bytes=1048576",
                "--listen-client-urls=" + url(clients.get(node)),
                "--advertise-client-urls=" + url(clients.get(node)),
                "--listen-peer-urls=" + url(peers.get(node)),
                "--initial-advertise-peer-urls=" + url(peers.get(node)),
                "--initial-cluster=" + String.join(",", cluster)));
    flags.addAll(List.of(more));
    return Server.start(ServerConfig.parse(flags, Map.of()), failures::add);
  }

  private static String url(int port) {
    return "http://127.0.0.1:" + port;
  }

  private void nodes(int count) throws IOException {
    for (int i = 0; i < count; i++) {
      clients.add(FreePorts.next());
      peers.add(FreePorts.next());
    }
  }

  /// A persistent connection for several requests.
  private static final class Scrapes implements AutoCloseable {
    private final Socket socket;
    private final BufferedReader in;

    Scrapes(int port) throws IOException {
      socket = new Socket(InetAddress.getLoopbackAddress(), port);
      socket.setSoTimeout(PATIENCE_MILLIS);
      in = new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII));
    }

    /// Reads the metrics.
    String next() throws IOException {
      return next("/metrics");
    }

    /// Reads a whole response.
    String next(String page) throws IOException {
      socket
          .getOutputStream()
          .write("GET %s HTTP/1.1\r\nHost: me\r\n\r\n".formatted(page).getBytes(US_ASCII));
      var answer = new StringBuilder();
      int length = 0;
      for (var line = line(); !line.isEmpty(); line = line()) {
        answer.append(line).append('\n');
        if (line.startsWith("content-length: ")) {
          length = Integer.parseInt(line.substring(line.indexOf(' ') + 1));
        }
      }
      var body = new char[length];
      for (int read = 0; read < length; ) {
        int more = in.read(body, read, length - read);
        if (more < 0) {
          throw new IOException("closed");
        }
        read += more;
      }
      return answer.append(body).toString();
    }

    private String line() throws IOException {
      var line = in.readLine();
      if (line == null) {
        throw new IOException("closed");
      }
      return line;
    }

    @Override
    public void close() throws IOException {
      socket.close();
    }
  }

  @Test
  void alarmsRaisedByClientsAreDistinguished() throws Exception {
    nodes(1);
    var server = start(0);
    server.ready().get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    ManagedChannel channel =
        NettyChannelBuilder.forAddress("127.0.0.1", clients.getFirst()).usePlaintext().build();
    var maintenance = MaintenanceGrpc.newBlockingStub(channel);
    try (var scrapes = new Scrapes(clients.getFirst())) {
      for (int type : new int[] {1, 7, 8}) {
        maintenance.alarm(
            AlarmRequest.newBuilder()
                .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                .setMemberID(10)
                .setAlarmValue(type)
                .build());
      }
      assertThat(scrapes.next())
          .startsWith("HTTP/1.1 200 ")
          .contains(
              "etcd_debugging_server_alarms{alarm_type=\"NOSPACE\",server_id=\"a\"} 1.0\n",
              "etcd_debugging_server_alarms{alarm_type=\"7\",server_id=\"a\"} 1.0\n",
              "etcd_debugging_server_alarms{alarm_type=\"8\",server_id=\"a\"} 1.0\n");
    } finally {
      channel.shutdownNow();
      server.stop();
    }
    assertThat(failures).isEmpty();
  }

  @Test
  void fullGroupShowsInTheMetricsButNotInTheHealthOfTheNode() throws Exception {
    nodes(1);
    var server = start(0);
    server.ready().get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    ManagedChannel channel =
        NettyChannelBuilder.forAddress("127.0.0.1", clients.getFirst()).usePlaintext().build();
    try (var scrapes = new Scrapes(clients.getFirst())) {
      assertThat(scrapes.next()).contains("\nquorate_groups 1.0\n", "\nquorate_locks_held 0.0\n");
      GroupsGrpc.newBlockingStub(channel)
          .create(CreateGroupRequest.newBuilder().setName("big").build());
      var metadata = new Metadata();
      metadata.put(Metadata.Key.of("quorate-group", Metadata.ASCII_STRING_MARSHALLER), "big");
      var big =
          ClientInterceptors.intercept(
              channel, MetadataUtils.newAttachHeadersInterceptor(metadata));
      KVGrpc.newBlockingStub(big)
          .put(
              PutRequest.newBuilder()
                  .setKey(ByteString.copyFromUtf8("quorate/lock/job/1-1"))
                  .build());
      MaintenanceGrpc.newBlockingStub(big)
          .alarm(
              AlarmRequest.newBuilder()
                  .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                  .setMemberID(10)
                  .setAlarm(AlarmType.NOSPACE)
                  .build());
      assertThat(scrapes.next())
          .contains(
              "\nquorate_groups 2.0\n",
              "\nquorate_groups_with_alarm 1.0\n",
              "\nquorate_groups_without_leader 0.0\n",
              "\nquorate_locks_held 1.0\n")
          .doesNotContain("etcd_debugging_server_alarms{");
      assertThat(scrapes.next("/health")).contains("{\"health\":\"true\"");
    } finally {
      channel.shutdownNow();
      server.stop();
    }
    assertThat(failures).isEmpty();
  }

  /// Scrapes must neither delay a stop nor access a closed store.
  @RepeatedTest(5)
  @Tag("slow")
  void pagesAreUnavailableAfterTheStoreCloses() throws Exception {
    nodes(1);
    int metrics = FreePorts.next();
    var server = start(0, "--listen-metrics-urls=" + url(metrics));
    server.ready().get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    var scraping = new ArrayList<CompletableFuture<String>>();
    var begun = new ArrayList<CountDownLatch>();
    for (int port : new int[] {clients.getFirst(), metrics}) {
      var scrapes = new Scrapes(port);
      var first = new CountDownLatch(1);
      begun.add(first);
      scraping.add(
          CompletableFuture.supplyAsync(
              () -> scrapeToTheEnd(scrapes, first), task -> new Thread(task).start()));
    }
    for (var each : begun) {
      assertThat(each.await(PATIENCE_SECONDS, TimeUnit.SECONDS)).isTrue();
    }
    server.stop();
    for (var each : scraping) {
      assertThat(each.get(PATIENCE_SECONDS, TimeUnit.SECONDS)).startsWith("HTTP/1.1 200 ");
    }
    assertThat(failures).isEmpty();
  }

  @Test
  void metricsShowTheCacheBudgetAndTheMemoryInUse() throws Exception {
    nodes(1);
    var server = start(0, "--cache-size=32MiB");
    try (var scrapes = new Scrapes(clients.getFirst())) {
      server.ready().get(PATIENCE_SECONDS, TimeUnit.SECONDS);
      var samples = scrapes.next().lines().toList();

      assertThat(sum(samples, "quorate_cache_limit_bytes{")).isEqualTo(32 << 20);
      assertThat(sum(samples, "quorate_storage_cache_used_bytes ")).isBetween(1.0, 8e6);
      assertThat(sum(samples, "quorate_netty_direct_bytes ")).isPositive();
    } finally {
      server.stop();
    }
  }

  private static double sum(List<String> samples, String prefix) {
    return samples.stream()
        .filter(line -> line.startsWith(prefix))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
        .sum();
  }

  /// Scrapes the metrics until the connection fails, and returns the last response.
  private static String scrapeToTheEnd(Scrapes scrapes, CountDownLatch begun) {
    var last = "";
    try (scrapes) {
      while (true) {
        last = scrapes.next();
        begun.countDown();
      }
    } catch (IOException e) {
      return last;
    }
  }

  /// The leader has the longest possible election timeout. Its follower has the default timeout, so
  /// that the first election is soon over. If the follower wins that election, it hands the
  /// leadership over when it stops.
  @Test
  void leaderWithoutFollowersStopsBeforeItsElectionTimeout() throws Exception {
    nodes(2);
    var timeout = Duration.ofSeconds(50);
    var leader = start(0, "--election-timeout=" + timeout.toMillis());
    var follower = start(1);
    for (var server : List.of(leader, follower)) {
      server.ready().get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    }
    follower.stop();
    var stopped =
        new FutureTask<>(() -> {
          leader.stop();
          return leader.isSafe();
        });
    new Thread(stopped).start();
    assertThat(stopped).succeedsWithin(timeout.minusSeconds(1)).isEqualTo(true);
    assertThat(failures).isEmpty();
  }
}
