package io.quorate.server;

import io.netty.channel.EventLoop;
import io.quorate.server.config.ServerConfig;
import io.quorate.services.ServiceWiring;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Warns if authentication is enabled while other nodes are not verified, because anyone who
/// connects as a peer gets access without a login. Used on the loop.
final class PeerWarning {
  private static final Logger LOG = LoggerFactory.getLogger(Server.class);
  private static final int CHECK_SECONDS = 5;
  private static final String TEXT =
      "auth is enabled, but other nodes are not verified, so anyone who reaches the peer port can"
          + " read and write everything: use only https in --listen-peer-urls, and set"
          + " --peer-trusted-ca-file";

  private final boolean arePeersVerified;
  private final Optional<ServiceWiring> groups;
  private boolean isLogged;

  /// Creates the warning about unverified peers.
  ///
  /// @param groups the services of the node's groups; empty if the node is out of service
  PeerWarning(ServerConfig config, Optional<ServiceWiring> groups) {
    this.arePeersVerified = config.verifiesPeers();
    this.groups = groups;
  }

  Optional<String> text() {
    return groups
        .filter(served -> !arePeersVerified && served.ofDefault().store().policy().isEnabled())
        .map(_ -> TEXT);
  }

  /// Logs the warning about unverified peers each time that it begins to apply, until the loop
  /// ends.
  void logOn(EventLoop loop) {
    if (!arePeersVerified) {
      var _ = loop.scheduleWithFixedDelay(this::log, 0, CHECK_SECONDS, TimeUnit.SECONDS);
    }
  }

  private void log() {
    boolean applies = text().isPresent();
    if (applies && !isLogged) {
      LOG.warn(TEXT);
    }
    isLogged = applies;
  }
}
