package io.quorate.server.tls;

import static java.util.Objects.requireNonNull;

import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.ssl.SslProvider;
import io.quorate.api.tls.Revocations;
import io.quorate.server.config.Endpoint;
import io.quorate.server.config.TlsConfig;
import io.quorate.server.config.UsageException;
import java.net.SocketAddress;
import java.nio.file.Files;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The TLS of a node towards its clients, or towards its peers: the current certificates, and the
/// connections that use them.
public final class TlsSide {
  static final int HANDSHAKE_SECONDS = 10;

  private static final Logger LOG = LoggerFactory.getLogger(Tls.class);
  private static final int WAITING_HANDSHAKES = 4_096;

  /// Changed files are used once they have stayed the same for this time, because a program that
  /// replaces several files, or writes one in place, needs a moment.
  private static final long SETTLE_MILLIS = 100;

  private final TlsConfig config;
  private final TlsConfig.Side side;
  private final Revocations revocations;
  private final QuietLog log = new QuietLog(LOG);
  private final Set<Secured> open = ConcurrentHashMap.newKeySet();

  /// The executor that verifies certificates outside the event loop. Clients and peers have
  /// separate executors, so clients cannot delay peers.
  private final ThreadPoolExecutor handshakes;

  /// The TLS contexts for new connections; null until they are first needed.
  private volatile @Nullable Contexts current;

  /// The reason why the present content of the TLS files is not in use; null if it is in use.
  private volatile @Nullable String ignored;

  /// The content of the TLS files when they were last read; null if that reading failed.
  private Contexts.@Nullable Contents seen;

  /// The content of the TLS files from which the contexts in [#current] were built.
  private Contexts.Contents inUse = new Contexts.Contents(Map.of());

  /// Creates the TLS state for clients or for peers, and loads its files if it has any.
  ///
  /// @throws UsageException if a file is not usable
  TlsSide(TlsConfig config, TlsConfig.Side side, Revocations revocations) {
    this.revocations = revocations;
    this.config = config;
    this.side = side;
    handshakes =
        new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(WAITING_HANDSHAKES),
            Thread.ofPlatform()
                .daemon()
                .name("quorate-%shandshakes".formatted(side.prefix()))
                .factory());
    if (hasFiles()) {
      seen = Contexts.Contents.read(side);
      var first = Contexts.of(config, side, seen, revocations);
      current = first;
      inUse = seen;
      LOG.info(
          "TLS for {} uses {}; they {} a certificate",
          others(),
          first.provider() == SslProvider.JDK ? "the JDK" : "BoringSSL",
          verifiesOthers() ? "need" : "do not need");
      side.revocationList()
          .map(TlsConfig.File::path)
          .ifPresent(list ->
              LOG.info(
                  Files.exists(list)
                      ? "TLS for {} rejects the certificates in the revocation list {}"
                      : "TLS for {} has no revocation list, because {} does not exist",
                  others(),
                  list));
    }
  }

  boolean hasFiles() {
    return !side.files().isEmpty();
  }

  private String others() {
    return side.isForPeers() ? "peers" : "clients";
  }

  /// Whether the other end of an accepted connection with TLS needs a certificate.
  boolean verifiesOthers() {
    return side.trusted().isPresent();
  }

  /// Returns the TLS contexts in use. A node without TLS files creates its contexts only in this
  /// method, when it connects to a node that has an https URL.
  Contexts current() {
    var contexts = current;
    if (contexts == null) {
      contexts = Contexts.of(config, side, Contexts.Contents.read(side), revocations);
      current = contexts;
    }
    return contexts;
  }

  /// Makes a listener accept only the schemes (plain or TLS) that the given URLs name for its
  /// address. Must be called before the listener is bound.
  public <T extends Channel> T guard(T listener, List<Endpoint> urls) {
    listener.pipeline().addFirst(new Guard(urls));
    return listener;
  }

  private final class Guard extends ChannelDuplexHandler {
    private List<Endpoint> urls;

    Guard(List<Endpoint> urls) {
      this.urls = urls;
    }

    @Override
    public void bind(ChannelHandlerContext context, SocketAddress address, ChannelPromise bound) {
      urls = urls.stream().filter(url -> url.bindAddress().equals(address)).toList();
      context.bind(address, bound);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
      ((Channel) accepted).pipeline().addFirst(new SchemeCheck(TlsSide.this, urls));
      context.fireChannelRead(accepted);
    }
  }

  /// Adds TLS to an accepted connection, behind the given handler.
  ///
  /// @param subject the start of a log line about the connection
  void accept(ChannelHandlerContext first, String subject) {
    var tls = requireNonNull(current().serving()).newHandler(first.alloc(), handshakes);
    tls.setHandshakeTimeout(HANDSHAKE_SECONDS, TimeUnit.SECONDS);
    first
        .pipeline()
        .addAfter(first.name(), null, new Secured(this, first.channel(), tls, subject))
        .addAfter(first.name(), null, tls);
  }

  /// Adds TLS to a new connection to another node.
  void dial(Channel channel, Endpoint to) {
    var tls =
        requireNonNull(current().dialing())
            .newHandler(channel.alloc(), to.host(), to.port(), handshakes);
    tls.setHandshakeTimeout(HANDSHAKE_SECONDS, TimeUnit.SECONDS);
    channel.pipeline().addFirst(tls, new Secured(this, channel, tls, "no link to " + to));
  }

  void register(Secured connection) {
    open.add(connection);
  }

  void forget(Secured connection) {
    open.remove(connection);
  }

  void warn(String line) {
    log.warn(line);
  }

  /// Reads the TLS files, and uses them for new connections if they have changed and are valid.
  /// Only one thread calls this method.
  void reload() throws InterruptedException {
    try {
      var before = seen;
      seen = null;
      var contents = Contexts.Contents.read(side);
      if (contents.equals(before)) {
        seen = before;
        return;
      }
      Thread.sleep(SETTLE_MILLIS);
      if (contents.equals(Contexts.Contents.read(side))) {
        seen = contents;
        requireAllInUse(contents);
        use(contents);
        ignored = null;
      }
    } catch (UsageException e) {
      var line = "the earlier TLS files for %s stay in use: %s".formatted(others(), e.getMessage());
      var credentials = System.getenv("CREDENTIALS_DIRECTORY");
      if (credentials != null && line.contains(credentials)) {
        line += ". systemd copies a LoadCredential only when the unit starts, so restart the unit";
      }
      if (!line.equals(ignored)) {
        LOG.warn("{}", line);
      }
      ignored = line;
      reloadRevocations();
    }
  }

  /// Fails if a file in use has disappeared. The revocation list beside a CA is optional, but its
  /// loss is a mistake that the operator should see.
  private void requireAllInUse(Contexts.Contents contents) {
    for (var file : inUse.files().keySet()) {
      if (!contents.files().containsKey(file)) {
        throw new UsageException("%s is missing: put it back".formatted(file.path()));
      }
    }
  }

  /// Reloads only the revocation list, because a revocation must not wait until the other files are
  /// repaired.
  private void reloadRevocations() {
    try {
      var mixed = inUse.withRevocationsOf(side);
      if (!mixed.equals(inUse)) {
        use(mixed);
      }
    } catch (UsageException e) {
      // The new revocation list is not usable either, so the earlier TLS files stay in use and the
      // existing warning remains.
    }
  }

  private void use(Contexts.Contents contents) {
    var next = Contexts.of(config, side, contents, revocations);
    for (var expiry : next.expiries()) {
      if (expiry.isOver() && !current().expiries().contains(expiry)) {
        throw new UsageException(expiry.warning().orElseThrow());
      }
    }
    current = next;
    inUse = contents;
    LOG.info("reloaded the TLS files for {}", others());
    closeRevoked();
  }

  /// Closes the connections whose certificates are revoked.
  void closeRevoked() {
    var contexts = current;
    var check = contexts == null ? null : contexts.check();
    if (check != null) {
      open.forEach(connection -> connection.closeIfRevoked(check));
    }
  }

  /// Closes the connections whose certificates have expired.
  void closeExpired() {
    var now = Instant.now();
    open.forEach(connection -> connection.closeIfExpired(now));
  }

  List<Expiry> expiries() {
    return hasFiles() ? current().expiries() : List.of();
  }

  List<String> warnings() {
    var warnings = new ArrayList<String>();
    expiries().forEach(expiry -> expiry.warning().ifPresent(warnings::add));
    var line = ignored;
    if (line != null) {
      warnings.add(line);
    }
    return warnings;
  }

  void close() {
    handshakes.shutdown();
  }
}
