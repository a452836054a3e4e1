package io.quorate.server;

import io.quorate.journal.DiskException;
import io.quorate.server.config.Endpoint;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.config.UrlConfig;
import io.quorate.server.config.UsageException;
import io.quorate.server.disk.DirectoryLock;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;

/// What a node must have exclusively before it starts: its data directory and its addresses.
public final class Claim implements AutoCloseable {
  // The bits of a Unix file mode that hold the type of the file.
  private static final int TYPE_BITS = 0xf000;
  private static final int SOCKET_TYPE = 0xc000;

  private final DirectoryLock directory;

  private Claim(DirectoryLock directory) {
    this.directory = directory;
  }

  /// Locks the node's data directory, and checks that its client, HTTP, metrics and peer addresses
  /// are free.
  ///
  /// @throws IOException if an address is not available; the message names it
  /// @throws DiskException if another process uses the data directory, or it is not usable
  /// @throws UsageException if the node has no data, and can neither begin nor join a cluster with
  ///   these flags
  public static Claim take(ServerConfig config) throws IOException {
    StartupChecks.requireWayIntoCluster(config);
    var directory = DirectoryLock.take(config.dataDir());
    try {
      requireDistinctSockets(config.urls());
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

  /// Fails if two listeners name the same Unix socket. Unlike a port, a socket's file can be bound
  /// again, which would cut off the first listener.
  private static void requireDistinctSockets(UrlConfig urls) throws IOException {
    var taken = new HashSet<Path>();
    for (var endpoints : List.of(urls.listenClient(), urls.listenHttp(), urls.listenMetrics())) {
      for (var file :
          endpoints.stream().flatMap(each -> each.socketFile().stream()).distinct().toList()) {
        if (!taken.add(file.toFile().getCanonicalFile().toPath())) {
          throw new IOException(
              "two listen URLs name the socket %s: give each its own".formatted(file));
        }
      }
    }
  }

  private static void requireFree(String listener, List<Endpoint> endpoints) throws IOException {
    for (var endpoint : endpoints) {
      try {
        var file = endpoint.socketFile();
        if (file.isPresent()) {
          requireFree(file.get());
        } else {
          requireFree(endpoint.bindAddress());
        }
      } catch (IOException e) {
        throw Addresses.cannotBind(listener, endpoints, e);
      }
    }
  }

  /// Checks that an address is free by binding it. The socket does not listen, so that no client
  /// connects.
  static void requireFree(SocketAddress address) throws IOException {
    try (var socket = new Socket()) {
      socket.setReuseAddress(true);
      socket.bind(address);
    }
  }

  /// Deletes a Unix socket that a killed process has left behind, but never another file.
  private static void requireFree(Path file) throws IOException {
    var address = UnixDomainSocketAddress.of(file);
    if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
      int mode = (int) Files.getAttribute(file, "unix:mode", LinkOption.NOFOLLOW_LINKS);
      if ((mode & TYPE_BITS) != SOCKET_TYPE) {
        throw new IOException(file + " exists, and is not a socket itself: choose another path");
      }
      try (var _ = SocketChannel.open(address)) {
        throw new IOException("another process listens at " + file);
      } catch (ConnectException e) {
        Files.delete(file);
      }
    }
    try (var socket = SocketChannel.open(StandardProtocolFamily.UNIX)) {
      socket.bind(address);
    }
    Files.delete(file);
  }

  @Override
  public void close() {
    directory.close();
  }
}
