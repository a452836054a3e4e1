package io.quorate.server;

import io.quorate.journal.DiskException;
import io.quorate.server.config.Endpoint;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.config.UsageException;
import io.quorate.server.disk.DirectoryLock;
import java.io.IOException;
import java.net.Socket;
import java.util.List;

/// What a node must have exclusively before it starts: its data directory and its addresses.
public final class Claim implements AutoCloseable {
  private final DirectoryLock directory;

  private Claim(DirectoryLock directory) {
    this.directory = directory;
  }

  /// @throws IOException if an address is not available; the message names it
  /// @throws DiskException if another process uses the data directory, or it is not usable
  /// @throws UsageException if the node has no data, and can neither begin nor join a cluster with
  ///   these flags
  public static Claim take(ServerConfig config) throws IOException {
    StartupChecks.requireWayIntoCluster(config);
    var directory = DirectoryLock.take(config.dataDir());
    try {
      requireFree("client", config.urls().listenClient());
      requireFree("HTTP", config.urls().listenHttp());
      requireFree("metrics", config.urls().listenMetrics());
      requireFree("peer", config.urls().listenPeer());
    } catch (IOException e) {
      directory.close();
      throw e;
    }
    return new Claim(directory);
  }

  private static void requireFree(String listener, List<Endpoint> endpoints) throws IOException {
    for (var address : Addresses.toBind(endpoints)) {
      // Binds without listening, so that no client connects.
      try (var socket = new Socket()) {
        socket.setReuseAddress(true);
        socket.bind(address);
      } catch (IOException e) {
        throw Addresses.cannotBind(listener, endpoints, e);
      }
    }
  }

  @Override
  public void close() {
    directory.close();
  }
}
