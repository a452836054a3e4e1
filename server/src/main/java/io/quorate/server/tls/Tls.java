package io.quorate.server.tls;

import io.quorate.server.config.Endpoint;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.config.UsageException;
import io.quorate.server.disk.FileDisk;
import io.quorate.services.auth.AuthPorts;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The TLS state of one node. A thread reads the TLS files every second. It detects changes by
/// comparing their content, because Kubernetes replaces the files by swapping symbolic links.
public final class Tls {
  private static final Logger LOG = LoggerFactory.getLogger(Tls.class);
  private static final Duration RELOAD_INTERVAL = Duration.ofSeconds(1);

  private final KnownRevocations revocations;
  private final TlsSide clients;
  private final TlsSide peers;
  private final Thread watcher =
      Thread.ofPlatform().daemon().name("quorate-certificates").unstarted(this::watch);

  /// The warnings about expiring certificates that have already been logged.
  private final Set<String> logged = new HashSet<>();

  private final QuietLog log = new QuietLog(LOG);

  /// The number of revocations against which the open connections were last checked.
  private int enforced;

  /// Reads the TLS files, and makes the self-signed certificates that the configuration asks for.
  ///
  /// @throws UsageException if a file or a setting is not usable; the message names the flag
  public Tls(ServerConfig config) {
    var tls = config.tls();
    var ownPeerUrls =
        config.cluster().nodes().getOrDefault(config.name(), List.of()).stream()
            .map(url -> Endpoint.parse("initial-advertise-peer-urls", url))
            .toList();
    var clientUrls =
        List.of(
            config.urls().advertiseClient(),
            config.urls().listenClient(),
            config.urls().listenHttp(),
            config.urls().listenMetrics(),
            config.zooKeeper().endpoints().stream().filter(Endpoint::isTls).toList());
    revocations = new KnownRevocations(config.dataDir());
    clients =
        new TlsSide(
            tls, SelfSigned.complete(tls.client(), config, clientUrls), revocations.ofClients);
    peers =
        new TlsSide(
            tls,
            SelfSigned.complete(
                tls.peer(), config, List.of(ownPeerUrls, config.urls().listenPeer())),
            revocations.ofPeers);
  }

  /// Starts the thread that watches the TLS files for changes, if the node has any TLS files.
  public void start() {
    if (clients.hasFiles() || peers.hasFiles()) {
      logExpiries();
      enforceRevocations();
      watcher.start();
    }
  }

  private void watch() {
    try {
      while (true) {
        Thread.sleep(RELOAD_INTERVAL);
        for (var side : List.of(clients, peers)) {
          reload(side);
        }
        enforceRevocations();
        // A client with an expired certificate is disconnected, because the certificate is its
        // login. Links between nodes stay open, to keep the quorum.
        clients.closeExpired();
        logExpiries();
      }
    } catch (InterruptedException e) {
      // The watching thread is interrupted when the node stops, and simply ends.
    }
  }

  /// Reloads the TLS files for clients or for peers. No failure may end the watching thread,
  /// because later revocations would then go unnoticed.
  private static void reload(TlsSide side) throws InterruptedException {
    try {
      if (side.hasFiles()) {
        side.reload();
      }
    } catch (RuntimeException e) {
      LOG.warn("cannot reload the TLS files", e);
    }
  }

  /// Closes the connections that new revocations concern, which may have come from another node,
  /// and saves these revocations.
  private void enforceRevocations() {
    if (revocations.size() > enforced) {
      enforced = revocations.size();
      clients.closeRevoked();
      peers.closeRevoked();
    }
    try {
      revocations.save();
    } catch (IOException e) {
      log.warn("cannot save the revoked certificates in the data directory: " + FileDisk.reason(e));
    }
  }

  /// The revocations that this node shares with the cluster; null if it has no TLS files.
  public AuthPorts.@Nullable Revocations revocations() {
    return clients.hasFiles() || peers.hasFiles() ? revocations : null;
  }

  private void logExpiries() {
    var now = new ArrayList<String>();
    expiries().forEach(expiry -> expiry.warning().ifPresent(now::add));
    logged.retainAll(now);
    now.stream().filter(logged::add).forEach(line -> LOG.warn("{}", line));
  }

  public TlsSide clients() {
    return clients;
  }

  public TlsSide peers() {
    return peers;
  }

  /// Returns, for each TLS file in use, when its certificates expire.
  public List<Expiry> expiries() {
    return Stream.concat(clients.expiries().stream(), peers.expiries().stream()).toList();
  }

  /// Returns warnings about certificates that expire soon, and about changed TLS files that are not
  /// usable.
  public List<String> warnings() {
    return Stream.concat(clients.warnings().stream(), peers.warnings().stream()).toList();
  }

  public void close() {
    watcher.interrupt();
    clients.close();
    peers.close();
  }
}
