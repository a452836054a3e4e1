package io.quorate.system.zookeeper;

import io.quorate.base.Bytes;
import io.quorate.server.net.FreePorts;
import io.quorate.store.zookeeper.wire.Identity;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;

/// One server of ZooKeeper in this process.
final class RealZooKeeper implements AutoCloseable {
  static final String SUPER_SECRET = "super:secret";

  static {
    setProperties();
  }

  /// ZooKeeper's classes read these when they are loaded.
  static void setProperties() {
    System.setProperty(
        "zookeeper.DigestAuthenticationProvider.superDigest",
        Identity.ofSecret(Bytes.utf8(SUPER_SECRET)).id().toUtf8());
    System.setProperty("zookeeper.extendedTypesEnabled", "true");
    System.setProperty("zookeeper.forceSync", "no");
    System.setProperty("zookeeper.preAllocSize", "256");
    System.setProperty("zookeeper.admin.enableServer", "false");
  }

  final ZooKeeperServer server;
  private final ServerCnxnFactory listener;

  RealZooKeeper(Path data, Path logs) throws IOException, InterruptedException {
    var files =
        new FileTxnSnapLog(
            Files.createDirectories(logs).toFile(), Files.createDirectories(data).toFile());
    server = new ZooKeeperServer(files, 2_000, "");
    listener =
        ServerCnxnFactory.createFactory(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.next()), 100);
    listener.startup(server);
  }

  /// Returns ZooKeeper's digest of a secret. ZooKeeper's provider class reads its system property
  /// when it is loaded, so tests must reach it only through this class.
  static String digestOf(String secret) {
    try {
      return DigestAuthenticationProvider.generateDigest(secret);
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError(e);
    }
  }

  int port() {
    return listener.getLocalPort();
  }

  String address() {
    return "127.0.0.1:" + port();
  }

  @Override
  public void close() throws IOException {
    listener.shutdown();
    server.getTxnLogFactory().close();
  }
}
