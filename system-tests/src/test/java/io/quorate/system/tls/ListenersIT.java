package io.quorate.system.tls;

import static io.quorate.system.tls.Pki.inDays;
import static io.quorate.test.Patience.PATIENCE;
import static io.quorate.test.Patience.PATIENCE_MILLIS;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.net.FreePorts;
import io.quorate.system.Cluster;
import io.quorate.system.Suite;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The four listeners of a node with mutual TLS.
@Tag(Suite.SAFETY)
class ListenersIT {
  private static final String HTTP = "GET /livez HTTP/1.0\r\n\r\n";

  /// A request that a port answers to anyone whom its TLS admits, before it closes.
  private record Listener(int port, String request) {
    String ask(SSLContext client) throws IOException {
      return Pki.exchange(client, port, request);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"boringssl", "jdk"})
  void listenersAdmitOnlyValidCertificates(String engine) throws Exception {
    var pki = Pki.create("listeners-" + engine);
    pki.files().addNode("n1", List.of(), inDays(10));
    int http = FreePorts.next();
    int open = FreePorts.next();
    int metrics = FreePorts.next();
    try (var cluster = Cluster.of(1, "listeners-" + engine, Suite.CLIENT_LOOPS)) {
      pki.start(
          cluster,
          1,
          "n1",
          "--tls-engine=" + engine,
          "--listen-client-urls=https://%s,http://127.0.0.1:%s"
              .formatted(cluster.endpoint(1), open),
          "--listen-client-http-urls=https://127.0.0.1:" + http,
          "--listen-metrics-urls=https://127.0.0.1:" + metrics,
          "--client-cert-allowed-cn=root,leaver,old");
      cluster.awaitReady(1);
      try (var silent = plain(metrics, "");
          var stalled = plain(http, "\26\3\1")) {
        assertThat(pki.etcdctl(cluster, 1, "put", "a", "b")).isEqualTo("OK");
        var status = Cluster.run(Cluster.quorate("status", "--endpoints=127.0.0.1:" + open));
        assertThat(status.exit()).isZero();
        assertThat(status.err())
            .contains("warning: ", "--cert-file: the certificate \"CN=n1\" expires at");
        var listeners =
            List.of(
                // HTTP/2's preface, and a first frame other than the settings.
                new Listener(
                    cluster.clientPort(1), "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + "\0".repeat(9)),
                new Listener(http, HTTP),
                new Listener(metrics, HTTP),
                new Listener(cluster.peerPort(1), "\0\0\0\1?"));
        refusesStrangers(pki, cluster, listeners);
        followsRevocation(pki, cluster, listeners);
        followsRenewal(pki, cluster, metrics);

        assertThat(silent.getInputStream().read()).isEqualTo(-1);
        stalled.getInputStream().readAllBytes();
        cluster.awaitLog(1, "it did not finish the handshake within 10 s");
      }
    }
  }

  private static Socket plain(int port, String first) throws IOException {
    var socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setSoTimeout(PATIENCE_MILLIS);
    socket.getOutputStream().write(first.getBytes(US_ASCII));
    return socket;
  }

  private static void awaitCause(Cluster cluster, Listener listener, String cause) {
    cluster.awaitLog(1, "to https://127.0.0.1:%s: %s".formatted(listener.port, cause));
  }

  private static void refusesStrangers(Pki pki, Cluster cluster, List<Listener> listeners)
      throws IOException {
    pki.files().addClient("old", inDays(-1));
    pki.files().addClient("guest", inDays(1));
    var strangers =
        Map.of(
            "it sent no certificate", pki.client(null),
            "the certificate \"CN=root\" is from an unknown CA",
                pki.client(Pki.create("foreign").pair("root")),
            "the certificate \"CN=old\" expired at", pki.client(pki.pair("old")));
    var root = pki.client(pki.pair("root"));
    for (var listener : listeners) {
      assertThat(listener.ask(root)).as("%s", listener).isNotEmpty();
      for (var stranger : strangers.entrySet()) {
        assertThat(listener.ask(stranger.getValue())).as(stranger.getKey()).isEmpty();
        awaitCause(cluster, listener, stranger.getKey());
      }
      try (var _ = plain(listener.port, listener.request)) {
        awaitCause(cluster, listener, "it sends plaintext to a TLS port");
      }
    }
    assertThat(listeners.getFirst().ask(pki.client(pki.pair("guest")))).isEmpty();
    cluster.awaitLog(1, "\"CN=guest\" has none of the allowed common names");
  }

  /// Revokes the certificate of a client that has an open connection, and TLS sessions that it
  /// could resume.
  private static void followsRevocation(Pki pki, Cluster cluster, List<Listener> listeners)
      throws IOException {
    pki.files().addClient("leaver", inDays(1));
    var leaver = pki.client(pki.pair("leaver"));
    for (var listener : listeners) {
      assertThat(listener.ask(leaver)).isNotEmpty();
    }
    try (var open = Pki.connect(leaver, listeners.get(1).port)) {
      open.startHandshake();
      pki.files().revoke(List.of("leaver"));
      assertThat(open.getInputStream().read()).isEqualTo(-1);
    }
    cluster.awaitLog(1, "reloaded the TLS files for peers");
    for (var listener : listeners) {
      assertThat(listener.ask(leaver)).isEmpty();
      awaitCause(cluster, listener, "the certificate \"CN=leaver\" with the serial number");
    }
  }

  private static void followsRenewal(Pki pki, Cluster cluster, int metrics) throws Exception {
    var files = pki.files();
    files.addNode("renewed", List.of(), inDays(100));
    var renewed = pki.pair("renewed").certificate();
    try (var open = Pki.connect(pki.client(pki.pair("root")), metrics)) {
      open.startHandshake();
      Files.copy(files.certificate("renewed"), files.certificate("n1"), REPLACE_EXISTING);
      cluster.awaitLog(1, "does not belong to the certificate");
      assertThat(Pki.get(pki.client(pki.pair("root")), metrics, "/livez")).contains("200 OK");
      Files.copy(files.key("renewed"), files.key("n1"), REPLACE_EXISTING);
      Awaitility.await()
          .atMost(PATIENCE)
          .untilAsserted(() ->
              assertThat(expiry(pki, metrics))
                  .isEqualTo(renewed.getNotAfter().toInstant().getEpochSecond()));
      open.getOutputStream().write(HTTP.getBytes(US_ASCII));
      assertThat(open.getInputStream().readAllBytes()).asString(US_ASCII).contains("200 OK");
    }
    try (var fresh = Pki.connect(pki.client(pki.pair("root")), metrics)) {
      assertThat(fresh.getSession().getPeerCertificates()[0]).isEqualTo(renewed);
    }
  }

  private static long expiry(Pki pki, int metrics) throws IOException {
    var name = "quorate_certificate_expiry_timestamp_seconds{flag=\"cert-file\"} ";
    var page = Pki.get(pki.client(pki.pair("root")), metrics, "/metrics");
    assertThat(page).as("HTTP/1 is not counted").contains("\nquorate_client_connections 0.0\n");
    var line = page.lines().filter(each -> each.startsWith(name)).findFirst().orElseThrow();
    return (long) Double.parseDouble(line.substring(name.length()));
  }
}
