package io.quorate.embedded;

import io.quorate.client.InProcessPort;
import io.quorate.journal.DiskException;
import io.quorate.server.Server;
import io.quorate.server.local.Servers;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// An embedded cluster member that runs in this JVM, which must be Java 25 or newer.
final class JvmMember implements Member {
  private static final Logger LOG = LoggerFactory.getLogger(EmbeddedNode.class);

  /// The node sizes its memory and threads as if two nodes shared the JVM. That leaves the other
  /// share to the program.
  private static final int SHARES = 2;

  private final String address;
  private final CompletableFuture<String> failure = new CompletableFuture<>();
  private final Server server;

  /// Starts a node in this JVM, and returns as soon as the node listens.
  JvmMember(List<String> flags) throws IOException {
    var config = LocalNodes.configure(flags, SHARES);
    config.warnings().forEach(LOG::warn);
    var advertised = config.urls().advertiseClient().get(0);
    if (advertised.port() <= 0) {
      throw new IllegalArgumentException(
          "an embedded node needs a fixed port in --advertise-client-urls, not "
              + (advertised.port() == 0 ? "0" : "a Unix socket as the first URL"));
    }
    address = advertised.url().replaceFirst("^http://", "");
    try {
      server = LocalNodes.start(config, why -> failure.complete("the node has failed: " + why));
    } catch (DiskException e) {
      throw new IOException(e.getMessage(), e);
    }
    var unusedRemoval =
        server.removed().thenRun(() -> failure.complete("the node was removed from its cluster"));
    // A broken node must not go on as a member. It is stopped on another thread, because its own
    // loop cannot wait for the stop.
    var unusedStop =
        failure.thenAcceptAsync(why -> {
          LOG.error("{}; it stops, and the program continues without it", why);
          close();
        });
  }

  @Override
  public String address() {
    return address;
  }

  @Override
  public boolean isReady() {
    return server.ready().isDone();
  }

  @Override
  public Optional<String> failure() {
    return failure.isDone()
        ? Optional.of(failure.join())
        : Optional.ofNullable(server.outOfService());
  }

  @Override
  public Optional<InProcessPort> port() {
    return ServerPort.of(server);
  }

  @Override
  public void close() {
    Servers.stopAll(List.of(server));
  }
}
