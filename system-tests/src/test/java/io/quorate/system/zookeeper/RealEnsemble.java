package io.quorate.system.zookeeper;

import io.quorate.server.net.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.apache.zookeeper.server.quorum.QuorumPeer.QuorumServer;
import org.apache.zookeeper.server.quorum.flexible.QuorumMaj;

/// An ensemble of ZooKeeper in this process.
final class RealEnsemble implements AutoCloseable {
  private static final int FAST_ELECTION = 3;

  private final List<QuorumPeer> peers = new ArrayList<>();

  /// Starts a server on each `dataDir`.
  RealEnsemble(List<Path> directories) throws IOException {
    RealZooKeeper.setProperties();
    var servers = new HashMap<Long, QuorumServer>();
    for (long id = 1; id <= directories.size(); id++) {
      servers.put(id, new QuorumServer(id, freeAddress(), freeAddress()));
    }
    for (var directory : directories) {
      var data = directory.toFile();
      var clients = ServerCnxnFactory.createFactory(freeAddress(), 100);
      var peer =
          new QuorumPeer(
              servers,
              data,
              data,
              FAST_ELECTION,
              peers.size() + 1L,
              2_000,
              30,
              30,
              30,
              false,
              clients,
              new QuorumMaj(servers));
      peer.initialize();
      peer.start();
      peers.add(peer);
    }
  }

  private static InetSocketAddress freeAddress() throws IOException {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.next());
  }

  List<Integer> ports() {
    return peers.stream().map(QuorumPeer::getClientPort).toList();
  }

  @Override
  public void close() {
    peers.forEach(QuorumPeer::shutdown);
  }
}
