package io.quorate.system.zookeeper;

import io.quorate.server.net.FreePorts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;

/// One server of ZooKeeper in this process.
final class RealZooKeeper implements AutoCloseable {
  static {
    System.setProperty("zookeeper.extendedTypesEnabled", "true");
    System.setProperty("zookeeper.forceSync", "no");
    System.setProperty("zookeeper.preAllocSize", "256");
  }

  final ZooKeeperServer server;
  private final ServerCnxnFactory listener;

  RealZooKeeper(Path data, Path logs) throws IOException, InterruptedException {
    server =
        new ZooKeeperServer(
            Files.createDirectories(data).toFile(), Files.createDirectories(logs).toFile(), 2_000);
    listener =
        ServerCnxnFactory.createFactory(new InetSocketAddress("127.0.0.1", FreePorts.next()), 100);
    listener.startup(server);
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
