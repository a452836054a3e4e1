package io.quorate.system.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.net.FreePorts;
import io.quorate.server.tls.CertificateDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.proto.GetDataRequest;
import org.awaitility.Awaitility;

/// Checks the tree that `compat/released/ZonedData.java` has written: its ACLs for a SASL user and
/// for a certificate, and its open session.
public final class RecordedLogins {
  private final int plainPort = FreePorts.next();
  private final int tlsPort = FreePorts.next();
  private final CertificateDirectory certificates;
  private final Path jaasFile;

  /// @param folder gets the certificates and the JAAS file
  public RecordedLogins(Path folder) throws Exception {
    certificates = CertificateDirectory.open(folder.resolve("tls"));
    var end = Instant.now().plus(Duration.ofDays(365));
    certificates.addNode("n1", List.of("127.0.0.1"), end);
    certificates.addClient("bob", end);
    jaasFile =
        Files.writeString(
            folder.resolve("jaas.conf"),
            """
            Server {
              org.apache.zookeeper.server.auth.DigestLoginModule required user_ann="ann's secret";
            };
            """);
  }

  /// The flags of the node that the checks call.
  public List<String> flags() {
    return List.of(
        "--listen-zookeeper-urls=tcp://127.0.0.1:%s/tree,tls://127.0.0.1:%s/tree"
            .formatted(plainPort, tlsPort),
        "--cert-file=" + certificates.certificate("n1"),
        "--key-file=" + certificates.key("n1"),
        "--trusted-ca-file=" + certificates.certificate(CertificateDirectory.CA),
        "--zookeeper-jaas-file=" + jaasFile);
  }

  /// Checks that the recorded session can be resumed. Call this right after the start, because the
  /// session ends 40 seconds later without a client.
  ///
  /// @param recorded has a line with the session's id, and a line with its password
  @SuppressWarnings("try") // closing ZooKeeper's client may be interrupted
  public void checkSession(Path recorded) throws Exception {
    var lines = Files.readAllLines(recorded, UTF_8);
    long id = Long.parseLong(lines.getFirst());
    var password = HexFormat.of().parseHex(lines.getLast());
    try (var client = new ZooKeeper("127.0.0.1:" + plainPort, 40_000, _ -> {}, id, password)) {
      TreeCluster.awaitConnected(client);
      assertThat(client.exists("/held", false).getEphemeralOwner()).isEqualTo(id);
    }
  }

  /// Each znode can be read by its owner, and not by the owner of the other one.
  public void checkAcls() throws IOException {
    try (var ann =
            Awaitility.await("the tree serves")
                .ignoreExceptions()
                .until(() -> new RawSession(plainPort), _ -> true);
        var bob = new RawSession(tlsPort, TreeGuardsIT.socketsOf(certificates, "bob"))) {
      assertThat(ann.logIn("ann", "ann's secret")).isZero();
      assertThat(List.of(read(ann, "/sasl"), read(ann, "/x509")))
          .containsExactly(Code.OK, Code.NOAUTH);
      assertThat(List.of(read(bob, "/sasl"), read(bob, "/x509")))
          .containsExactly(Code.NOAUTH, Code.OK);
    }
  }

  private static Code read(RawSession session, String path) throws IOException {
    return Code.get(
        session.call(OpCode.getData, new GetDataRequest(path, false)).header().getErr());
  }
}
