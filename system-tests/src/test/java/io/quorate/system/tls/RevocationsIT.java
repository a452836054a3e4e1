package io.quorate.system.tls;

import static io.quorate.system.tls.Pki.inDays;
import static io.quorate.test.Patience.PATIENCE;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.system.Cluster;
import io.quorate.system.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Revocations outlast the lists that brought them.
class RevocationsIT {
  /// Starts a node that reads its own revocation list in place of the CA's.
  private static void start(Pki pki, Cluster cluster, int node, Path list) throws IOException {
    var flags = new ArrayList<>(Pki.withHttps(cluster, node));
    pki.flags("n" + node)
        .forEach(flag ->
            flags.add(flag.replace(pki.files().revocationList().toString(), list.toString())));
    cluster.startWith(node, flags.toArray(String[]::new));
  }

  @Test
  @Tag(Suite.SAFETY)
  void nodeThatNeverHadTheListRefusesTheCertificateEvenWithoutAQuorum(@TempDir Path folder)
      throws Exception {
    var pki = Pki.create("shared-revocations");
    pki.files().addNode("n1", List.of(), inDays(1));
    pki.files().addNode("n2", List.of(), inDays(1));
    pki.files().addClient("thief", inDays(1));
    var empty = Files.copy(pki.files().revocationList(), folder.resolve("empty.crl"));
    var thief = pki.client(pki.pair("thief"));
    try (var cluster = Cluster.of(2, "shared-revocations")) {
      start(pki, cluster, 1, pki.files().revocationList());
      start(pki, cluster, 2, empty);
      cluster.awaitReady(2);
      assertThat(Pki.get(thief, cluster.clientPort(2), "/version")).contains("200 OK");

      pki.files().revoke(List.of("thief"));
      Awaitility.await()
          .atMost(PATIENCE)
          .until(() -> Files.exists(cluster.data(2).resolve("revoked")));
      assertThat(Pki.get(thief, cluster.clientPort(2), "/version")).isEmpty();

      cluster.kill(1);
      cluster.kill(2);
      start(pki, cluster, 2, empty);
      var root = pki.client(pki.pair("root"));
      Awaitility.await()
          .atMost(PATIENCE)
          .ignoreExceptions()
          .until(() -> Pki.get(root, cluster.clientPort(2), "/version").contains("200 OK"));
      assertThat(Pki.get(thief, cluster.clientPort(2), "/version")).isEmpty();
    }
  }

  @Test
  void clientLeavesARevokedNodeForGood(@TempDir Path folder) throws Exception {
    var pki = Pki.create("revoked-node");
    pki.files().addNode("n1", List.of(), inDays(1));
    var empty = Files.copy(pki.files().revocationList(), folder.resolve("empty.crl"));
    try (var cluster = Cluster.of(1, "revoked-node");
        var client =
            QuorateClient.builder()
                .endpoints(cluster.endpoint(1))
                .caCertificate(pki.ca())
                .clientCertificate(pki.files().certificate("root"), pki.files().key("root"))
                .timeout(PATIENCE)
                .build()) {
      start(pki, cluster, 1, empty);
      cluster.awaitReady(1);
      assertThat(outcome(client)).isEqualTo("answered");

      pki.files().revoke(List.of("n1"));
      Awaitility.await().atMost(PATIENCE).until(() -> outcome(client).contains("is revoked"));
      Files.copy(empty, pki.files().revocationList(), REPLACE_EXISTING);
      // The refusal must last through several new connections, which read the empty list.
      Awaitility.await()
          .atMost(PATIENCE)
          .during(Duration.ofSeconds(3))
          .until(() -> outcome(client).contains("is revoked"));
    }
  }

  private static String outcome(QuorateClient client) {
    try {
      var _ = client.get("a");
      return "answered";
    } catch (QuorateException e) {
      return String.valueOf(e.getMessage());
    }
  }
}
