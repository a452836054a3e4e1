package io.quorate.system.tls;

import static io.quorate.system.tls.Chains.Trait.ANY;
import static io.quorate.system.tls.Chains.Trait.DIALS;
import static io.quorate.system.tls.Chains.Trait.HAS_ONLY_BORINGSSL;
import static io.quorate.system.tls.Chains.Trait.HAS_REVOCATION_LIST;
import static io.quorate.system.tls.Chains.Trait.LISTENS;
import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Server;
import io.quorate.api.tls.KeyAndChain;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.server.disk.Directories;
import io.quorate.server.tls.PemFiles;
import io.quorate.system.Cluster;
import io.quorate.system.EtcdTools;
import io.quorate.system.Suite;
import io.quorate.system.tls.Chains.Row;
import io.quorate.system.tls.Chains.Trait;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.net.ssl.SNIServerName;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Presents the certificate [Chains] to each end of each kind of connection, and to etcd.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Isolated("it reads the log of this process")
class CertificatesIT {
  /// One end of a connection, which accepts or refuses a certificate chain.
  private interface End {
    /// @return empty if the chain is accepted
    Optional<String> refusal(Row row) throws Exception;
  }

  private final Path directory = Path.of("target", "it", "chains").toAbsolutePath();
  private final Path authorities = directory.resolve("ca.crt");
  private final Chains chains = new Chains();
  private final Map<Row, Server> servers = new HashMap<>();

  CertificatesIT() throws IOException {
    Directories.delete(directory);
    Files.createDirectories(directory);
    PemFiles.create(
        new KeyAndChain(chains.root.key(), chains.trusted),
        authorities,
        directory.resolve("ca.key"));
    PemFiles.create(
        Draft.leaf("node").by(chains.root),
        directory.resolve("node.crt"),
        directory.resolve("node.key"));
    PemFiles.replace(chains.revoked, directory.resolve("ca.crl"));
    for (var row : chains.rows) {
      servers.put(row, new OtherEnd(row.sent()).serve());
    }
  }

  @AfterAll
  void stop() {
    servers.values().forEach(Server::shutdownNow);
  }

  private List<String> flags(String... more) {
    var flags = new ArrayList<>(List.of(more));
    for (var prefix : List.of("--", "--peer-")) {
      flags.add(prefix + "cert-file=" + directory.resolve("node.crt"));
      flags.add(prefix + "key-file=" + directory.resolve("node.key"));
      flags.add(prefix + "trusted-ca-file=" + authorities);
    }
    return flags;
  }

  private String urlOf(Row row) {
    return "https://127.0.0.1:" + Objects.requireNonNull(servers.get(row)).getPort();
  }

  private void judge(String name, End end, Trait... traits) throws Exception {
    var softly = new SoftAssertions();
    for (var row : chains.rows) {
      var refusal = end.refusal(row);
      var as = "%s: %s".formatted(name, row.name());
      if (row.cause().isEmpty() || !EnumSet.of(ANY, traits).contains(row.refusedBy())) {
        softly.assertThat(refusal).as(as).isEmpty();
      } else {
        softly.assertThat(refusal.orElse("accepted")).as(as).contains(row.cause());
      }
    }
    softly.assertAll();
  }

  private static Optional<String> atPort(NodeEnds node, int port, KeyAndChain sent)
      throws Exception {
    return new OtherEnd(sent).isAdmittedAt(port) ? Optional.empty() : Optional.of(node.nextLine());
  }

  private static Optional<String> atDialer(NodeEnds node, KeyAndChain sent) throws Exception {
    try (var port = new OtherEnd(sent).listen()) {
      node.dial(port.url());
      return port.isTrusted() ? Optional.empty() : Optional.of(node.nextLine());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"boringssl", "jdk"})
  void nodeJudgesAtAllItsEnds(String engine) throws Exception {
    var list = directory.resolve("ca.crl");
    var flags =
        flags("--tls-engine=" + engine, "--client-crl-file=" + list, "--peer-crl-file=" + list);
    var kind = engine.equals("jdk") ? ANY : HAS_ONLY_BORINGSSL;
    try (var node = new NodeEnds(flags)) {
      Trait[] listener = {LISTENS, HAS_REVOCATION_LIST, kind};
      judge("client port", row -> atPort(node, node.clientPort, row.sent()), listener);
      judge("peer port", row -> atPort(node, node.peerPort, row.sent()), listener);
      judge("dialer", row -> atDialer(node, row.sent()), DIALS, HAS_REVOCATION_LIST, kind);
    }
  }

  @Test
  void javaClientJudges() throws Exception {
    judge(
        "client",
        row -> {
          try (var client =
              QuorateClient.builder().endpoints(urlOf(row)).caCertificate(authorities).build()) {
            client.get("a");
            return Optional.empty();
          } catch (QuorateException e) {
            return Optional.of(String.valueOf(e.getMessage()));
          }
        },
        DIALS,
        HAS_REVOCATION_LIST);
  }

  @Test
  void commandsJudge() throws Exception {
    var endpoints = chains.rows.stream().map(this::urlOf).collect(Collectors.joining(","));
    var ran =
        Cluster.run(
            Cluster.quorate(
                "endpoint",
                "health",
                "--timeout=" + PATIENCE_SECONDS,
                "--cacert=" + authorities,
                "--endpoints=" + endpoints));
    End command =
        row -> {
          var url = Pattern.quote(urlOf(row));
          assertThat(ran.out()).containsPattern(url + " +(healthy|failed)");
          return ran.err().lines().filter(Pattern.compile(url + "\\b").asPredicate()).findFirst();
        };
    judge("command", command, DIALS, HAS_REVOCATION_LIST);
  }

  /// etcd has other messages, so only its verdicts are compared. It gets no revocation list.
  @Test
  void etcdAgrees() throws Exception {
    EtcdTools.requireCurrent(); // earlier versions have other rules
    var ports = new HashMap<Row, OtherEnd.Port>();
    try (var alone = Cluster.of(1, "chains-etcd");
        var dialer = Cluster.of(1, "chains-etcd-dialer")) {
      var members = new ArrayList<>(List.of("n=" + https(dialer.peerUrl(1))));
      for (var row : chains.rows) {
        var port = new OtherEnd(row.sent()).listen();
        ports.put(row, port);
        members.add("n%s=%s".formatted(members.size(), port.url()));
      }
      startEtcd(alone, List.of("n=" + https(alone.peerUrl(1))));
      startEtcd(dialer, members);
      alone.awaitReady(1);
      judge(
          "etcd's client port",
          row -> verdict(row, new OtherEnd(row.sent()).isAdmittedAt(alone.clientPort(1))),
          LISTENS);
      judge(
          "etcd's dialer",
          row -> verdict(row, Objects.requireNonNull(ports.get(row)).isTrusted()),
          DIALS);
    } finally {
      for (var port : ports.values()) {
        port.close();
      }
    }
  }

  private static Optional<String> verdict(Row row, boolean isAccepted) {
    return isAccepted ? Optional.empty() : Optional.of("refused: " + row.cause());
  }

  private static String https(String url) {
    return url.replace("http://", "https://");
  }

  private void startEtcd(Cluster cluster, List<String> members) throws IOException {
    var flags =
        flags(
            "--name=n",
            "--data-dir=" + cluster.data(1),
            "--initial-cluster=" + String.join(",", members),
            "--listen-peer-urls=" + https(cluster.peerUrl(1)),
            "--initial-advertise-peer-urls=" + https(cluster.peerUrl(1)),
            "--listen-client-urls=https://" + cluster.endpoint(1),
            "--advertise-client-urls=https://" + cluster.endpoint(1));
    cluster.useProgram(1, List.of(EtcdTools.etcd().toString()));
    cluster.startWith(1, flags.toArray(String[]::new));
  }

  @ParameterizedTest
  @ValueSource(strings = {"--peer-cert-allowed-cn=ann", "--peer-cert-allowed-hostname=ann.test"})
  void allowedNamesHoldAtBothEndsOfALink(String flag) throws Exception {
    var ann = Draft.leaf("ann", Chains.dns("ann.test")).by(chains.root);
    var bob = Draft.leaf("bob", Chains.dns("bob.test")).by(chains.root);
    try (var node = new NodeEnds(flags(flag))) {
      assertThat(atPort(node, node.peerPort, ann)).isEmpty();
      assertThat(atDialer(node, ann)).isEmpty();
      assertThat(atPort(node, node.peerPort, bob)).get().asString().contains("none of the allowed");
      assertThat(atDialer(node, bob)).get().asString().contains("none of the allowed");
    }
  }

  /// A node verifies a resumed session again, so the session must have kept the whole chain.
  @ParameterizedTest
  @CsvSource({"boringssl, TLS1.2", "boringssl, TLS1.3", "jdk, TLS1.2", "jdk, TLS1.3"})
  void sessionWithAnIntermediateCanBeResumed(String engine, String version) throws Exception {
    var ca = Draft.ca("between").by(chains.root);
    var ann = Draft.leaf("ann").by(ca);
    var context =
        new OtherEnd(new KeyAndChain(ann.key(), List.of(ann.certificate(), ca.certificate())))
            .context();
    var loopback = InetAddress.getLoopbackAddress();
    try (var node = new NodeEnds(flags("--tls-engine=" + engine, "--tls-max-version=" + version));
        var peer = context.getServerSocketFactory().createServerSocket(0, 1, loopback)) {
      for (int round = 0; round < 3; round++) {
        try (var socket = Pki.connect(context, node.clientPort)) {
          assertThat(OtherEnd.isAnswered(socket) ? "" : node.nextLine()).isEmpty();
        }
        node.dial("https://127.0.0.1:" + peer.getLocalPort());
        try (var link = peer.accept()) {
          // The second answer shows that the dialer has read the ticket for the next round.
          for (int answer = 0; answer < 2; answer++) {
            assertThat(OtherEnd.isAnswered(link) ? "" : node.nextLine()).isEmpty();
          }
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"boringssl", "jdk"})
  void secondHandshakeIsRefused(String engine) throws Exception {
    var client = new OtherEnd(Draft.leaf("ann").by(chains.root)).context();
    try (var node = new NodeEnds(flags("--tls-engine=" + engine, "--tls-max-version=TLS1.2"));
        var socket = Pki.connect(client, node.clientPort)) {
      assertThat(OtherEnd.isAnswered(socket)).isTrue();
      socket.startHandshake();
      assertThat(OtherEnd.isAnswered(socket)).isFalse();
      assertThat(node.nextLine()).contains("it asked for a second handshake");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"boringssl", "jdk"})
  void hostWithAnUnderscoreWorksOrGetsItsCause(String engine) throws Exception {
    var client = new OtherEnd(Draft.leaf("ann").by(chains.root)).context();
    try (var node = new NodeEnds(flags("--tls-engine=" + engine));
        var socket = Pki.connect(client, node.clientPort)) {
      var parameters = socket.getSSLParameters();
      parameters.setServerNames(List.of(new SNIServerName(0, "shop_1".getBytes(US_ASCII)) {}));
      socket.setSSLParameters(parameters);
      assertThat(OtherEnd.isAnswered(socket) ? "answered" : node.nextLine())
          .contains(engine.equals("jdk") ? "a host that the JDK's engine refuses" : "answered");
    }
  }

  @Test
  @Tag(Suite.TIMING)
  void expiryEndsTheConnectionOfAClientButNotALink() throws Exception {
    try (var node = new NodeEnds(flags())) {
      // The first handshake of a process is slow, and must not use up the time.
      assertThat(atPort(node, node.clientPort, Draft.leaf("bob").by(chains.root))).isEmpty();
      var ann = Draft.leaf("ann").until(Instant.now().plusSeconds(4)).by(chains.root);
      var context = new OtherEnd(ann).context();
      try (var client = Pki.connect(context, node.clientPort);
          var link = Pki.connect(context, node.peerPort)) {
        assertThat(OtherEnd.isAnswered(client)).isTrue();
        assertThat(OtherEnd.isAnswered(link)).isTrue();
        assertThat(client.getInputStream().read()).isEqualTo(-1);
        assertThat(node.nextLine()).contains("\"CN=ann\" expired at");
        assertThat(OtherEnd.isAnswered(link)).isTrue();
      }
    }
  }

  /// gRPC does not look up a name with an underscore, so the client does that itself.
  @Test
  void commandsVerifyTheNameInTheEndpoint() throws Exception {
    var hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.1 shop_1 shop_2 shop\n");
    var server = new OtherEnd(Draft.leaf("shop", Chains.dns("shop_1")).by(chains.root)).serve();
    try {
      var endpoints = "--endpoints=shop_1:P,shop_2:P,shop:P".replace("P", "" + server.getPort());
      var command =
          new ProcessBuilder(
              Cluster.quorate(
                  "endpoint",
                  "health",
                  "--timeout=" + PATIENCE_SECONDS,
                  "--cacert=" + authorities,
                  endpoints));
      command.environment().put("QUORATE_JAVA_OPTS", "-Djdk.net.hosts.file=" + hosts);
      var ran = Cluster.run(command);
      assertThat(ran.out() + ran.err())
          .containsPattern("shop_1:.*\\bhealthy")
          .contains("but not for shop_2:", "but not for shop:");
    } finally {
      server.shutdownNow();
    }
  }
}
