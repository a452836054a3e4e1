package io.quorate.system.zookeeper;

import static io.quorate.test.Patience.PATIENCE_MILLIS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.net.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.zookeeper.server.ZooKeeperServerMain;
import org.awaitility.Awaitility;

/// One server of ZooKeeper that accepts Kerberos. It has a process of its own, because a JVM has
/// only one JAAS file and one `krb5.conf`.
final class KerberosZooKeeper implements AutoCloseable {
  /// The principal that Java's client expects at 127.0.0.1.
  static final String SERVICE = "zookeeper/localhost";

  private final int port = FreePorts.next();
  private final Process process;

  /// @param data its `dataDir`; the settings and the log are written beside it
  KerberosZooKeeper(Kdc kdc, Path data) throws IOException, InterruptedException {
    var settings =
        Files.writeString(
            Path.of(data + ".cfg"),
            """
            dataDir=%s
            clientPort=%s
            clientPortAddress=127.0.0.1
            tickTime=2000
            admin.enableServer=false
            authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider
            kerberos.removeHostFromPrincipal=true
            kerberos.removeRealmFromPrincipal=true
            DigestAuthenticationProvider.superDigest=%s
            """
                .formatted(data, port, RealZooKeeper.digestOf(RealZooKeeper.SUPER_SECRET)));
    var log = Path.of(data + ".log");
    process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Djava.security.auth.login.config=" + kdc.jaasFile("Server", SERVICE),
                "-Djava.security.krb5.conf=" + kdc.krb5Conf(),
                "-cp",
                System.getProperty("java.class.path"),
                ZooKeeperServerMain.class.getName(),
                settings.toString())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      Awaitility.await("ZooKeeper").ignoreExceptions().until(() -> !process.isAlive() || serves());
      assertThat(process.isAlive()).as("ZooKeeper runs; see %s", log).isTrue();
    } catch (RuntimeException | AssertionError e) {
      close();
      throw e;
    }
  }

  private boolean serves() throws IOException {
    try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout(PATIENCE_MILLIS);
      socket.getOutputStream().write("srvr".getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8).contains("Mode: standalone");
    }
  }

  String address() {
    return "127.0.0.1:" + port;
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
