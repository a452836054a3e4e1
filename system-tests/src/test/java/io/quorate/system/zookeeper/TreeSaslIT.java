package io.quorate.system.zookeeper;

import static io.quorate.test.Patience.PATIENCE_MILLIS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.security.auth.module.Krb5LoginModule;
import io.quorate.base.Bytes;
import io.quorate.server.net.FreePorts;
import io.quorate.server.tls.CertificateDirectory;
import io.quorate.store.zookeeper.wire.Identity;
import io.quorate.store.zookeeper.wire.LoginResult;
import io.quorate.system.Cluster;
import io.quorate.system.Suite;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.UnaryOperator;
import javax.security.auth.Subject;
import javax.security.auth.login.LoginException;
import javax.security.sasl.Sasl;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.GetSASLRequest;
import org.apache.zookeeper.proto.RequestHeader;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// SASL and certificates on the port for ZooKeeper's clients. [TreeDifferentialIT] compares the
/// effect of their identities with ZooKeeper's.
class TreeSaslIT {
  private static final int NO_AUTH = -102;
  private static final int AUTH_FAILED = -115;
  private static final int SASL_REQUIRED = -124;
  private static final String SERVICE = "zookeeper/localhost";

  @TempDir Path directory;

  private String passwordsFlag(String section) throws IOException {
    return "--zookeeper-jaas-file="
        + Files.writeString(
            directory.resolve("jaas.conf"),
            """
            %s {
              org.apache.zookeeper.server.auth.DigestLoginModule required
                user_ann="ann's secret" user_admin="admin's secret";
            };
            """
                .formatted(section));
  }

  private static int createOwn(RawSession session, String path) throws IOException {
    return session
        .call(OpCode.create, new CreateRequest(path, null, Ids.CREATOR_ALL_ACL, 0))
        .header()
        .getErr();
  }

  private static int read(RawSession session, String path) throws IOException {
    return session.call(OpCode.getData, new GetDataRequest(path, false)).header().getErr();
  }

  @Test
  void passwordsBesideAKeytabNeedTheirFlag() throws Exception {
    try (var kdc = Kdc.start(directory.resolve("kdc"))) {
      var jaas =
          Files.writeString(
              directory.resolve("jaas.conf"),
              "Server { a.Krb5LoginModule required keyTab=\"%s\" principal=\"%s\" user_ann=\"secret\"; };"
                  .formatted(kdc.keytab(SERVICE), SERVICE));
      try (var cluster =
          TreeCluster.withGroup(
              1,
              "sasl-both",
              "--zookeeper-jaas-file=" + jaas,
              "--zookeeper-krb5-conf=" + kdc.krb5Conf())) {
        cluster.nodes.awaitLog(1, "the passwords for [ann] are ignored");
        cluster.nodes.terminate(1);
        cluster.nodes.start(1, "--zookeeper-passwords-with-keytab");
        cluster.awaitServing(1);
        try (var ann = new RawSession(cluster.port(1))) {
          assertThat(ann.logIn("ann", "secret")).isZero();
        }
      }
    }
  }

  @Test
  void connectionWithoutARequiredLoginCanDoNothing() throws Exception {
    try (var cluster =
            TreeCluster.withGroup(
                1,
                "sasl-required",
                passwordsFlag("Quorum"),
                Suite.CLIENT_LOOPS,
                "--zookeeper-jaas-section=Quorum",
                "--zookeeper-require-sasl",
                "--zookeeper-sasl-super-users=other,admin");
        var ann = new RawSession(cluster.port(1));
        var admin = new RawSession(cluster.port(1))) {
      int port = cluster.port(1);
      assertThat(ann.logIn("ann", "ann's secret")).isZero();
      assertThat(admin.logIn("admin", "admin's secret")).isZero();
      assertThat(createOwn(ann, "/own")).isZero();
      assertThat(read(admin, "/own")).isZero();
      assertThat(cluster.ask(1, "srvr")).contains("Outstanding: 0");

      var anonymous = new RawSession(port);
      anonymous.call(OpCode.auth, new AuthPacket(0, "digest", "a:b".getBytes(UTF_8)));
      assertThat(createOwn(anonymous, "/other")).isEqualTo(SASL_REQUIRED);
      RawSession.awaitClosed(anonymous.socket());
      assertThat(anonymous.connect(port)).as("its session has ended").isZero();

      var guessing = new RawSession(port);
      assertThat(guessing.logIn("ann", "guess")).isEqualTo(SASL_REQUIRED);
      RawSession.awaitClosed(guessing.socket());

      var forging = new RawSession(port);
      var forged = new LoginResult(List.of(Identity.SUPER), Bytes.EMPTY, LoginResult.End.NOTHING);
      forging.socket().getOutputStream().write(forged.encode().toArray());
      RawSession.awaitClosed(forging.socket());

      // The identity belongs to the connection, but the session outlives a refusal.
      ann.connect(port);
      assertThat(read(ann, "/own")).isEqualTo(SASL_REQUIRED);
      assertThat(ann.connect(port)).isPositive();

      cluster.nodes.awaitLog(1, "the password of the user \"ann\" is wrong");
      cluster.nodes.awaitLog(1, "which --zookeeper-require-sasl demands");
      assertThat(cluster.nodes.log(1)).doesNotContain("secret", "Exception");
    }
  }

  /// Without client loops, the tree asks for the next message while it is still handling one. In a
  /// full run, node 1 has client loops, so both cases are tested.
  @Test
  void requestsThatArriveTogetherAreAllAnswered() throws Exception {
    try (var cluster = TreeCluster.withGroup(2, "sasl-together", passwordsFlag("Server"))) {
      var frames = new ByteArrayOutputStream();
      var out = new DataOutputStream(frames);
      for (var content :
          List.of(
              RawSession.encode(new ConnectRequest(0, 0, 40_000, 0, new byte[16], false)),
              RawSession.encode(
                  new RequestHeader(1, OpCode.exists), new GetDataRequest("/", false)),
              RawSession.encode(new RequestHeader(2, OpCode.sasl), new GetSASLRequest(new byte[0])),
              RawSession.encode(
                  new RequestHeader(3, OpCode.exists), new GetDataRequest("/", false)))) {
        out.writeInt(content.length);
        out.write(content);
      }
      for (int node = 1; node <= 2; node++) {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), cluster.port(node))) {
          socket.setSoTimeout(PATIENCE_MILLIS);
          frames.writeTo(socket.getOutputStream());
          var in = new DataInputStream(socket.getInputStream());
          for (int xid = 0; xid <= 3; xid++) {
            assertThat(ByteBuffer.wrap(in.readNBytes(in.readInt())).getInt()).isEqualTo(xid);
          }
        }
      }
    }
  }

  @Test
  void loginsFromOneAddressAllWaitForTheirTurn() throws Exception {
    var sessions = new ArrayList<RawSession>();
    try (var cluster = TreeCluster.withGroup(1, "sasl-storm", passwordsFlag("Server"))) {
      while (sessions.size() < 600) {
        sessions.add(new RawSession(cluster.port(1)));
      }
      cluster.nodes.signal(1, "STOP");
      for (var session : sessions) {
        session.send(OpCode.sasl, RawSession.encode(new GetSASLRequest(new byte[0])));
      }
      cluster.nodes.signal(1, "CONT");

      for (var session : sessions) {
        assertThat(session.reply().header().getErr()).isZero();
        session.close();
      }
    }
  }

  @Test
  void wrongKerberosFileStopsTheStart() throws Exception {
    try (var kdc = Kdc.start(directory.resolve("kdc"))) {
      var jaasFile = "--zookeeper-jaas-file=" + kdc.jaasFile("Server", SERVICE);
      var valid = Files.readString(kdc.krb5Conf());
      var causes =
          Map.of(
              "includedir /missing/krb5.conf.d\n" + valid,
              "/missing/krb5.conf.d",
              "\ufeff" + valid,
              "byte order mark",
              valid.replace("}", ""),
              "Not closed",
              "include %s\n%s"
                  .formatted(Files.writeString(directory.resolve("part"), "\ufeff[a]"), valid),
              "part as UTF-8",
              valid.replaceFirst("default_realm.*", "$0 # ours"),
              "a line of its own",
              valid.replace("[libdefaults]", "[libdefaults]\npermitted_enctypes = DEFAULT -rc4"),
              "names the type of no key");
      for (var cause : causes.entrySet()) {
        var file = Files.writeString(directory.resolve("krb5.conf"), cause.getKey());
        try (var cluster = Cluster.of(1, "krb5-conf", jaasFile, "--zookeeper-krb5-conf=" + file)) {
          cluster.start(1);

          assertThat(cluster.awaitExit(1)).isNotZero();
          assertThat(cluster.log(1)).contains(file.toString(), cause.getValue());
        }
      }
    }
  }

  @Test
  void silentClientMustLogInSoon() throws Exception {
    try (var cluster =
            TreeCluster.withGroup(
                1, "sasl-silent", passwordsFlag("Server"), "--zookeeper-require-sasl");
        var silent = new RawSession(cluster.port(1))) {
      RawSession.awaitClosed(silent.socket());
      cluster.nodes.awaitLog(1, "has not logged in with SASL within 30 seconds");
    }
  }

  @Test
  void certificateRemainsAfterAFailedLoginIfThatIsAllowed() throws Exception {
    var certificates = CertificateDirectory.open(directory.resolve("tls"));
    var end = Instant.now().plus(Duration.ofDays(365));
    certificates.addNode("n1", List.of("127.0.0.1"), end);
    for (var user : List.of("ann", "bob", "admin")) {
      certificates.addClient(user, end);
    }
    int port = FreePorts.next();
    try (var cluster =
        Cluster.of(
                1,
                "zookeeper-x509",
                "--listen-zookeeper-urls=tls://127.0.0.1:%s/tree".formatted(port),
                "--cert-file=" + certificates.certificate("n1"),
                "--key-file=" + certificates.key("n1"),
                "--trusted-ca-file=" + certificates.certificate(CertificateDirectory.CA),
                passwordsFlag("Server"),
                "--zookeeper-allow-failed-sasl",
                "--zookeeper-x509-super-user=CN=admin")
            .startAll()) {
      cluster.command("group", "create", "tree").success();
      try (var ann = new RawSession(port, TreeGuardsIT.socketsOf(certificates, "ann"));
          var bob = new RawSession(port, TreeGuardsIT.socketsOf(certificates, "bob"));
          var admin = new RawSession(port, TreeGuardsIT.socketsOf(certificates, "admin"))) {
        assertThat(ann.logIn("ann", "guess")).isZero();
        assertThat(ann.identities()).containsExactly("x509:CN=ann");
        assertThat(createOwn(ann, "/own")).isZero();

        assertThat(read(bob, "/own")).isEqualTo(NO_AUTH);
        assertThat(read(admin, "/own")).isZero();
      }
    }
  }

  @Test
  void kerberosGivesTheMappedNameOrLogsWhyNot() throws Exception {
    try (var kdc = Kdc.start(directory.resolve("kdc"))) {
      var jaasFile = kdc.jaasFile("Server", SERVICE);
      // A token that waits for longer looks like the token of a client whose clock is behind.
      var strict =
          Files.writeString(
              directory.resolve("krb5.conf"),
              Files.readString(kdc.krb5Conf())
                  .replace(
                      "[libdefaults]",
                      "[libdefaults]\n"
                          + "clockskew = 10\n"
                          + "permitted_enctypes = aes256-cts, aes128-cts-hmac-sha1-96"));
      var nameNode = subjectOf(kdc, "nn/host1");
      kdc.keytab("zookeeper/other");
      try (var cluster =
          TreeCluster.withGroup(
              1,
              "kerberos",
              "--zookeeper-jaas-file=" + jaasFile,
              "--zookeeper-krb5-conf=" + strict,
              "--zookeeper-auth-to-local=RULE:[2:$1](nn)s/.*/hdfs/ DEFAULT",
              "--zookeeper-remove-host-from-principal",
              "--zookeeper-remove-realm-from-principal")) {
        int port = cluster.port(1);
        assertThat(logIn(port, nameNode, "localhost", token -> token)).isEqualTo("[sasl:hdfs]");
        assertThat(logIn(port, subjectOf(kdc, "ann"), "localhost", token -> token))
            .isEqualTo("[sasl:ann]");

        var refused = "error " + AUTH_FAILED;
        assertThat(logIn(port, nameNode, "other", token -> token)).isEqualTo(refused);
        cluster.nodes.awaitLog(1, "another principal");
        assertThat(logIn(port, nameNode, "localhost", TreeSaslIT::late)).isEqualTo(refused);
        cluster.nodes.awaitLog(1, "Clock skew too great");

        var random = new Random(1);
        for (int round = 0; round < Integer.getInteger("fuzz.rounds", 500); round++) {
          assertThat(logIn(port, nameNode, "localhost", token -> damaged(token, random)))
              .isIn(refused, "[sasl:hdfs]");
        }

        // The operator moves the node to another principal, without a restart.
        Files.copy(
            kdc.jaasFile("Server", "zookeeper/other"),
            jaasFile,
            StandardCopyOption.REPLACE_EXISTING);
        assertThat(logIn(port, nameNode, "other", token -> token)).isEqualTo("[sasl:hdfs]");
        assertThat(cluster.nodes.log(1)).doesNotContain("Exception", "ERROR");
      }
    }
  }

  private static byte[] late(byte[] token) {
    Awaitility.await().pollDelay(Duration.ofSeconds(12)).until(() -> true);
    return token;
  }

  private static byte[] damaged(byte[] token, Random random) {
    if (random.nextInt(3) > 0) {
      token[random.nextInt(token.length)] = (byte) random.nextInt();
    }
    return random.nextInt(8) > 0 ? token : Arrays.copyOf(token, 1 + random.nextInt(token.length));
  }

  private static Subject subjectOf(Kdc kdc, String principal)
      throws IOException, InterruptedException, LoginException {
    System.setProperty("java.security.krb5.conf", kdc.krb5Conf().toString());
    var subject = new Subject();
    var login = new Krb5LoginModule();
    login.initialize(
        subject,
        null,
        new HashMap<>(),
        Map.of(
            "refreshKrb5Config",
            "true",
            "useKeyTab",
            "true",
            "keyTab",
            kdc.keytab(principal).toString(),
            "principal",
            principal));
    login.login();
    login.commit();
    return subject;
  }

  /// @return the identities of a new connection, or its error
  private static String logIn(
      int port, Subject subject, String host, UnaryOperator<byte[]> damage) {
    return Subject.callAs(
        subject,
        () -> {
          try (var session = new RawSession(port)) {
            var client =
                Sasl.createSaslClient(
                    new String[] {"GSSAPI"}, "super", "zookeeper", host, null, null);
            int error = session.logIn(client, damage);
            return error == 0 ? session.identities().toString() : "error " + error;
          }
        });
  }
}
