package io.quorate.server;

import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.quorate.api.ClusterGrpc;
import io.quorate.api.MemberListRequest;
import io.quorate.api.connection.ClientMark;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.disk.Directories;
import io.quorate.server.net.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What the client port of a node does while the node is out of service.
@Tag("slow")
class OutOfServiceTest {
  private final List<Throwable> failures = new CopyOnWriteArrayList<>();
  private final List<Server> servers = new ArrayList<>();
  private final List<ManagedChannel> channels = new ArrayList<>();
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final List<Integer> clientPorts = List.of(FreePorts.next(), FreePorts.next());
  private final List<Integer> peerPorts = List.of(FreePorts.next(), FreePorts.next());

  @TempDir Path directory = Path.of("");

  OutOfServiceTest() throws IOException {}

  @AfterEach
  void stop() throws InterruptedException {
    channels.forEach(ManagedChannel::shutdownNow);
    http.shutdownNow();
    for (var server : servers) {
      server.stop();
    }
    assertThat(failures).isEmpty();
  }

  private static String url(int port) {
    return "http://127.0.0.1:" + port;
  }

  /// @param isAlone whether the node founds a cluster of its own
  private Server start(int node, boolean isAlone) throws Exception {
    var both = "n0=%s,n1=%s".formatted(url(peerPorts.get(0)), url(peerPorts.get(1)));
    var flags =
        List.of(
            "--name=n" + node,
            "--data-dir=" + directory.resolve("n" + node),
            "--segment-bytes=1048576",
            "--listen-client-urls=" + url(clientPorts.get(node)),
            "--advertise-client-urls=" + url(clientPorts.get(node)),
            "--listen-peer-urls=" + url(peerPorts.get(node)),
            "--initial-advertise-peer-urls=" + url(peerPorts.get(node)),
            "--initial-cluster=" + (isAlone ? "" : both));
    servers.add(Server.start(ServerConfig.parse(flags, Map.of()), failures::add));
    return servers.getLast();
  }

  private void foundAndStop() throws Exception {
    start(0, false);
    start(1, false);
    for (var server : servers) {
      server.ready().get(PATIENCE_SECONDS, SECONDS);
    }
    for (var server : servers) {
      server.stop();
    }
  }

  private ManagedChannel channel(boolean isMarked) {
    var builder = NettyChannelBuilder.forAddress("127.0.0.1", clientPorts.get(0)).usePlaintext();
    if (isMarked) {
      builder.maxInboundMetadataSize(ClientMark.HEADER_LIST_BYTES);
    }
    channels.add(builder.build());
    return channels.getLast();
  }

  private static ConnectivityState stateAfter(ManagedChannel channel, ConnectivityState left)
      throws InterruptedException {
    var changed = new CountDownLatch(1);
    channel.notifyWhenStateChanged(left, changed::countDown);
    assertThat(changed.await(PATIENCE_SECONDS, SECONDS)).isTrue();
    return channel.getState(false);
  }

  private static ConnectivityState connect(ManagedChannel channel) throws InterruptedException {
    var _ = stateAfter(channel, channel.getState(true));
    return stateAfter(channel, ConnectivityState.CONNECTING);
  }

  private HttpRequest.Builder get(String path) {
    return HttpRequest.newBuilder(URI.create(url(clientPorts.get(0)) + path));
  }

  private HttpRequest.Builder post(String path) {
    return get(path).POST(HttpRequest.BodyPublishers.ofString("{}"));
  }

  private String send(HttpRequest.Builder request) throws Exception {
    var response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    return response.statusCode() + " " + response.body();
  }

  private void assertOutOfService(String reason) throws Exception {
    assertThat(connect(channel(false))).isEqualTo(ConnectivityState.TRANSIENT_FAILURE);
    assertThatThrownBy(() -> send(post("/v3/cluster/member/list"))).isInstanceOf(IOException.class);

    var own = ClusterGrpc.newBlockingStub(channel(true));
    assertThatThrownBy(() -> own.memberList(MemberListRequest.getDefaultInstance()))
        .hasMessageContainingAll("out of service", reason);
    var ofPage = post("/v3/cluster/member/list").header("Origin", url(clientPorts.get(0)));
    for (var request :
        List.of(get("/health"), get("/readyz"), post("/quorate/v1/Groups/List"), ofPage)) {
      assertThat(send(request)).startsWith("503").contains(reason);
    }
  }

  @Test
  void founderLetsClientsInWhenItsClusterBegins() throws Exception {
    var first = start(0, false);
    assertOutOfService("its cluster has not begun");
    assertThat(send(get("/livez"))).startsWith("200");
    assertThat(send(get("/health?serializable=true"))).startsWith("200");
    assertThat(send(post("/v3/maintenance/status"))).startsWith("200");

    start(1, false);
    first.ready().get(PATIENCE_SECONDS, SECONDS);
    assertThat(connect(channel(false))).isEqualTo(ConnectivityState.READY);
  }

  /// The first request of any client must already be refused.
  @Test
  void olderCopyServesNothingFromItsStart() throws Exception {
    foundAndStop();
    var data = directory.resolve("n0");
    var copy = directory.resolve("copy");
    try (var files = Files.walk(data)) {
      for (var file : files.toList()) {
        Files.copy(file, copy.resolve(data.relativize(file)));
      }
    }
    start(1, false);
    var latest = start(0, false);
    latest.ready().get(PATIENCE_SECONDS, SECONDS);
    latest.stop();
    Directories.delete(data);
    Files.move(copy, data);

    start(0, false);
    assertOutOfService("an older copy");
  }

  @Test
  void openConnectionEndsWithTheService() throws Exception {
    foundAndStop();
    Directories.delete(directory.resolve("n0"));
    start(0, true).ready().get(PATIENCE_SECONDS, SECONDS);
    var open = channel(false);
    assertThat(connect(open)).isEqualTo(ConnectivityState.READY);

    start(1, false);
    assertThat(stateAfter(open, ConnectivityState.READY)).isEqualTo(ConnectivityState.IDLE);
    assertOutOfService("quorate member replace n0");
  }
}
