package io.quorate.system.tls;

import static io.quorate.system.tls.Pki.inDays;
import static io.quorate.test.Patience.PATIENCE_MILLIS;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.tls.Certificates;
import io.quorate.client.QuorateClient;
import io.quorate.server.net.FreePorts;
import io.quorate.system.LocalNodes;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The effects of the flags for TLS on a whole node. None of them occurs with the flag's default.
class TlsFlagsIT {
  private static final String TO_CLIENT_PORT = "GET /version HTTP/1.0\r\n\r\n";

  /// A frame that a node answers with its refusal, to anyone whom its TLS admits.
  private static final String TO_PEER_PORT = "\0\0\0\1?";

  private final Pki pki = Pki.create("flags");
  private final Path directory;

  TlsFlagsIT(@TempDir Path directory) throws IOException {
    this.directory = directory;
    for (var name : List.of("node", "ann", "bob")) {
      pki.files().addNode(name, List.of(name + ".test"), inDays(365));
    }
  }

  private LocalNodes nodes(int size) throws IOException {
    var nodes = new LocalNodes(directory, size);
    nodes.useTls();
    return nodes;
  }

  /// Starts nodes with certificates of the CA.
  private void start(LocalNodes nodes, String... more) throws Exception {
    var flags =
        new ArrayList<>(
            List.of(
                "--cert-file=" + pki.files().certificate("node"),
                "--key-file=" + pki.files().key("node"),
                "--peer-cert-file=" + pki.files().certificate("ann"),
                "--peer-key-file=" + pki.files().key("ann")));
    flags.addAll(List.of(more));
    nodes.start(flags.toArray(String[]::new));
  }

  private boolean servesClient(LocalNodes nodes, @Nullable String name) throws IOException {
    return !Pki.exchange(as(name), nodes.member(1).clientPort(), TO_CLIENT_PORT).isEmpty();
  }

  private boolean servesPeer(LocalNodes nodes, @Nullable String name) throws IOException {
    return !Pki.exchange(as(name), nodes.member(1).peerPort(), TO_PEER_PORT).isEmpty();
  }

  private SSLContext as(@Nullable String name) throws IOException {
    return pki.client(name == null ? null : pki.pair(name));
  }

  private static X509Certificate shownAt(SSLContext client, String host, int port)
      throws IOException {
    try (var socket = (SSLSocket) client.getSocketFactory().createSocket(host, port)) {
      socket.setSoTimeout(PATIENCE_MILLIS);
      return (X509Certificate) socket.getSession().getPeerCertificates()[0];
    }
  }

  @Test
  void eachPortShowsItsCertificateAndNeedsAValidOne() throws Exception {
    pki.files().revoke(List.of("bob"));
    try (var nodes = nodes(1)) {
      start(
          nodes,
          "--trusted-ca-file=" + pki.ca(),
          "--client-crl-file=" + pki.files().revocationList(),
          "--peer-trusted-ca-file=" + pki.ca(),
          "--peer-crl-file=" + pki.files().revocationList());
      var member = nodes.member(1);

      assertThat(shownAt(as("ann"), member.host(), member.clientPort()))
          .isEqualTo(pki.pair("node").certificate());
      assertThat(servesClient(nodes, "ann")).isTrue();
      assertThat(servesClient(nodes, "bob")).isFalse();
      assertThat(servesClient(nodes, null)).isFalse();

      assertThat(shownAt(as("ann"), member.host(), member.peerPort()))
          .isEqualTo(pki.pair("ann").certificate());
      assertThat(servesPeer(nodes, "ann")).isTrue();
      assertThat(servesPeer(nodes, "bob")).isFalse();
      assertThat(servesPeer(nodes, null)).isFalse();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "--client-cert-allowed-cn=ann, --peer-cert-allowed-cn=bob",
    "--client-cert-allowed-hostname=ann.test, --peer-cert-allowed-hostname=bob.test"
  })
  void eachPortAdmitsOnlyItsNames(String forClients, String forPeers) throws Exception {
    try (var nodes = nodes(1)) {
      start(
          nodes,
          "--trusted-ca-file=" + pki.ca(),
          "--peer-trusted-ca-file=" + pki.ca(),
          forClients,
          forPeers);
      assertThat(servesClient(nodes, "ann")).isTrue();
      assertThat(servesClient(nodes, "bob")).isFalse();
      assertThat(servesPeer(nodes, "bob")).isTrue();
      assertThat(servesPeer(nodes, "ann")).isFalse();
    }
  }

  /// The certificate of root is valid for no host. [PeersIT] shows its refusal without the flag.
  @Test
  void nodesWithoutTheirHostsInTheCertificateFormACluster() throws Exception {
    try (var nodes = nodes(2)) {
      start(
          nodes,
          "--peer-trusted-ca-file=" + pki.ca(),
          "--peer-client-cert-file=" + pki.files().certificate("root"),
          "--peer-client-key-file=" + pki.files().key("root"),
          "--peer-skip-client-san-verification");
      var client = nodes.client(2, QuorateClient.builder().caCertificate(pki.ca()));
      assertThat(client.membership().list()).hasSize(2);
    }
  }

  @Test
  void olderVersionIsRefused() throws Exception {
    try (var nodes = nodes(1)) {
      start(nodes, "--tls-min-version=TLS1.3");
      assertThat(servesClient(nodes, null)).isTrue();
      try (var socket = Pki.connect(as(null), nodes.member(1).clientPort())) {
        socket.setEnabledProtocols(new String[] {"TLSv1.2"});
        assertThatThrownBy(socket::startHandshake).isInstanceOf(IOException.class);
      }
    }
  }

  @Test
  void bothPortsKeepToTheVersionAndTheSuite() throws Exception {
    var suite = "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256";
    try (var nodes = nodes(1)) {
      start(nodes, "--tls-max-version=TLS1.2", "--cipher-suites=" + suite);
      for (int port : List.of(nodes.member(1).clientPort(), nodes.member(1).peerPort())) {
        try (var socket = Pki.connect(as(null), port)) {
          assertThat(socket.getSession().getProtocol()).isEqualTo("TLSv1.2");
          assertThat(socket.getSession().getCipherSuite()).isEqualTo(suite);
        }
      }
    }
  }

  /// Only the JDK's TLS engine refuses a host name with an underscore, which tells the two engines
  /// apart.
  @ParameterizedTest
  @ValueSource(strings = {"boringssl", "jdk"})
  void chosenEngineShakesHands(String engine) throws Exception {
    try (var nodes = nodes(1)) {
      start(nodes, "--tls-engine=" + engine);
      assertThat(servesClient(nodes, null)).isTrue();
      try (var socket = Pki.connect(as(null), nodes.member(1).clientPort())) {
        var parameters = socket.getSSLParameters();
        parameters.setServerNames(List.of(new SNIServerName(0, "shop_1".getBytes(US_ASCII)) {}));
        socket.setSSLParameters(parameters);
        assertThat(OtherEnd.isAnswered(socket)).isEqualTo(engine.equals("boringssl"));
      }
    }
  }

  @Test
  void selfSignedCertificatesLastForTheirYears() throws Exception {
    var trusting = new OtherEnd(pki.pair("ann")).context();
    try (var nodes = nodes(1)) {
      nodes.start("--auto-tls", "--peer-auto-tls", "--self-signed-cert-validity=7");
      var member = nodes.member(1);
      for (int port : List.of(member.clientPort(), member.peerPort())) {
        assertThat(shownAt(trusting, member.host(), port).getNotAfter().toInstant())
            .isBetween(inDays(7 * 365 - 1), inDays(7 * 366));
      }
    }
  }

  @Test
  void selfSignedCertificateIsValidForZooKeepersPort() throws Exception {
    var trusting = new OtherEnd(pki.pair("ann")).context();
    int port = FreePorts.next();
    try (var nodes = new LocalNodes(directory, 1)) {
      nodes.start("--auto-tls", "--listen-zookeeper-urls=tls://127.0.0.2:%s/tree".formatted(port));
      assertThat(Certificates.isValidFor(shownAt(trusting, "127.0.0.2", port), "127.0.0.2"))
          .isTrue();
    }
  }
}
