package io.quorate.system.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.Cluster;
import io.quorate.system.Cluster.Ran;
import io.quorate.system.Programs;
import io.quorate.system.Suite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// kazoo and the client in C log in to a tree, with Kerberos and with DIGEST-MD5 on the same port.
@Tag(Suite.ZOOKEEPER)
class LoginsOfOtherClientsIT {
  private static final Path DIRECTORY =
      Path.of("target", "it", "kerberos-clients").toAbsolutePath();

  /// The host in the server's Kerberos principal. kazoo requests a ticket for the host exactly as
  /// it was given.
  private static final String HOST = "127.0.0.1";

  @AutoClose private static Kdc kdc;
  @AutoClose private static TreeCluster cluster;
  private static Path tickets;

  @BeforeAll
  static void start() throws Exception {
    kdc = Kdc.start(DIRECTORY);
    tickets = kdc.ticketCache("ann", Duration.ofHours(2));
    var jaas =
        Files.writeString(
            DIRECTORY.resolve("jaas.conf"),
            """
            Server {
              com.sun.security.auth.module.Krb5LoginModule required
                useKeyTab=true keyTab="%s" storeKey=true principal="zookeeper/%s";
              org.apache.zookeeper.server.auth.DigestLoginModule required user_bob="secret";
            };
            """
                .formatted(kdc.keytab("zookeeper/" + HOST), HOST));
    cluster =
        TreeCluster.withGroup(
            3,
            "logins-of-clients",
            "--zookeeper-jaas-file=" + jaas,
            "--zookeeper-passwords-with-keytab",
            "--zookeeper-krb5-conf=" + kdc.krb5Conf());
  }

  private static Ran run(String... command) throws Exception {
    var builder = new ProcessBuilder(command);
    builder.environment().putAll(kdc.environment());
    builder.environment().put("KRB5CCNAME", "FILE:" + tickets);
    builder.environment().put("ZOOKEEPER", cluster.addresses());
    return Cluster.run(builder);
  }

  @Test
  void kazooLogsIn() throws Exception {
    var programs = Programs.fromPyPi("kazoo==2.11.0", "pure-sasl==0.6.2", "kerberos==1.3.1");
    var tests = OutsideProgram.HOME.resolve("kazoo/test_sasl.py");
    var ran = run(programs.resolve("python").toString(), "-B", tests.toString());
    assertThat(ran.success() + ran.err()).contains("Ran 3 tests", "OK");
  }

  @Test
  void clientInCLogsIn() throws Exception {
    var built = Programs.CACHE.resolve("zookeeper-c-client");
    var build =
        new ProcessBuilder(
            OutsideProgram.HOME.resolve("c/build").toString(),
            built.toString(),
            System.getProperty("java.class.path"));
    build.environment().put("JAVA_HOME", System.getProperty("java.home"));
    Cluster.run(build, Programs.INSTALL_TIME).success();
    var login = built.resolve("login").toString();
    var right = Files.writeString(DIRECTORY.resolve("right"), "secret\n").toString();
    var wrong = Files.writeString(DIRECTORY.resolve("wrong"), "guess\n").toString();

    for (int node = 1; node <= 3; node++) {
      var address = cluster.address(node);
      assertThat(run(login, address, "GSSAPI", HOST, "ann", "/dev/null").success())
          .isEqualTo("sasl:ann@" + Kdc.REALM);
      assertThat(run(login, address, "DIGEST-MD5", "zk-sasl-md5", "bob", right).success())
          .isEqualTo("sasl:bob");
      assertThat(run(login, address, "DIGEST-MD5", "zk-sasl-md5", "bob", wrong).out())
          .isEqualTo("authentication failed");
    }
  }
}
