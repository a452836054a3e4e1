package io.quorate.system.etcd;

import static io.quorate.test.Patience.PATIENCE_MILLIS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.quorate.client.ByteSequence;
import io.quorate.client.Put;
import io.quorate.system.Cluster;
import io.quorate.system.EtcdTools;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests details of etcd's behaviour that only a few of its clients rely on.
class EdgesIT {
  private static String line(InputStream in) throws IOException {
    var line = new StringBuilder();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      assertThat(next).isNotNegative();
      line.append((char) next);
    }
    return line.toString().strip();
  }

  private static JsonObject chunk(InputStream in) throws IOException {
    var text = new String(in.readNBytes(Integer.parseInt(line(in), 16)), UTF_8);
    assertThat(line(in)).isEmpty();
    return JsonParser.parseString(text).getAsJsonObject().getAsJsonObject("result");
  }

  /// One of the three nodes has no replica of the group, and forwards the watch.
  @Test
  void eachMessageOfAJsonStreamIsOneChunk() throws Exception {
    try (var cluster = Cluster.of(3, "chunks").startAll()) {
      cluster.command("group", "create", "g", "--replicas=2").success();
      var body = "{\"create_request\":{\"key\":\"aw==\"}}";
      for (int node = 1; node <= 3; node++) {
        try (var client = cluster.connect();
            var socket = new Socket(InetAddress.getLoopbackAddress(), cluster.clientPort(node))) {
          socket.setSoTimeout(PATIENCE_MILLIS);
          socket
              .getOutputStream()
              .write(
                  "POST /v3/watch HTTP/1.1\r\nHost: localhost\r\nquorate-group: g\r\nContent-Length: %s\r\n\r\n%s"
                      .formatted(body.length(), body)
                      .getBytes(UTF_8));
          var in = new BufferedInputStream(socket.getInputStream());
          while (!line(in).isEmpty()) {
            // the headers
          }
          assertThat(chunk(in).has("created")).isTrue();

          for (int bytes : List.of(300_000, 1, 1_200_000, 196_500, 196_608)) {
            var value = new byte[bytes];
            client.inGroup("g").put(Put.of(ByteSequence.of("k"), ByteSequence.of(value)));
            var event = chunk(in).getAsJsonArray("events").get(0).getAsJsonObject();
            assertThat(
                    Base64.getDecoder()
                        .decode(event.getAsJsonObject("kv").get("value").getAsString()))
                .isEqualTo(value);
          }
        }
      }
    }
  }

  private static String get(Path socket, String page) throws IOException {
    try (var channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
      channel.write(UTF_8.encode("GET %s HTTP/1.0\r\n\r\n".formatted(page)));
      return new String(Channels.newInputStream(channel).readAllBytes(), UTF_8);
    }
  }

  @Test
  void nodeServesAtUnixSocketsAlsoAfterAKill(@TempDir Path directory) throws Exception {
    var socket = directory.resolve("client");
    var metrics = directory.resolve("metrics");
    try (var cluster = Cluster.of(1, "unix")) {
      cluster.addFlag(
          1, "--listen-client-urls=unix://%s,http://%s".formatted(socket, cluster.endpoint(1)));
      cluster.addFlag(1, "--listen-metrics-urls=unix://" + metrics);
      for (var value : List.of("first", "second")) {
        cluster.start(1);
        cluster.awaitReady(1);

        Cluster.run(
                List.of(
                    EtcdTools.etcdctl().toString(),
                    "--endpoints=unix://" + socket,
                    "put",
                    "k",
                    value))
            .success();
        assertThat(cluster.command("get", "k").success()).contains(value);
        assertThat(get(socket, "/health")).contains("\"health\":\"true\"");
        assertThat(get(metrics, "/metrics")).contains("etcd_server_has_leader 1");
        assertThat(cluster.log(1)).doesNotContain("channel option");
        cluster.kill(1);
      }

      cluster.start(1, "--listen-metrics-urls=unix://" + directory.resolve("./client"));
      assertThat(cluster.awaitExit(1)).isNotZero();
      assertThat(cluster.log(1)).contains("two listen URLs name the socket");

      Files.delete(socket);
      Files.writeString(socket, "a user's file");
      cluster.start(1);
      assertThat(cluster.awaitExit(1)).isNotZero();
      assertThat(cluster.log(1)).contains("is not a socket");
      assertThat(socket).hasContent("a user's file");
    }
  }

  @Test
  void idleNodesCanBeComparedAfterACompactionAndARestart() throws Exception {
    try (var cluster = Cluster.of(3, "idle-hash").startAll()) {
      cluster.command("put", "a", "1").success();
      cluster.command("put", "a", "2").success();
      cluster.command("compact", "3").success();
      cluster.command("defrag").success();
      cluster.terminate(3);
      Awaitility.await()
          .untilAsserted(() ->
              assertThat(cluster.command("status").err())
                  .contains("connections to node n3 keep failing: Connection refused"));
      cluster.start(3);
      cluster.awaitReady(3);

      assertThat(cluster.command("hashkv").success()).contains("all agree");
    }
  }
}
