package io.quorate.embedded;

import static java.util.Objects.requireNonNull;

import io.quorate.client.InProcessPort;
import io.quorate.server.Server;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.config.UsageException;
import io.quorate.server.disk.Directories;
import io.quorate.server.local.LocalMember;
import io.quorate.server.local.Servers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The nodes of an embedded cluster, run in this JVM. This class needs Java 25, like all classes
/// that use the server.
final class LocalNodes implements Nodes {
  private static final Path MEMORY = Path.of("/dev/shm");

  private final Settings settings;
  private final Path directory;
  private final Roster roster;

  /// Whether the node runs with short timeouts, as the only node of a cluster does. No other node
  /// could take over the leadership, so the short timeouts only make the start faster.
  private boolean hasShortTimeouts;

  private @Nullable LocalMember next;

  /// The running nodes, keyed by their numbers, which start at 1.
  private final Map<Integer, Server> servers = new TreeMap<>();

  /// The running nodes, keyed by their addresses. The threads of clients look nodes up here.
  private final Map<String, Server> byAddress = new ConcurrentHashMap<>();

  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

  /// Starts the nodes, and waits until they serve requests.
  LocalNodes(Settings settings) throws IOException {
    this.settings = settings;
    directory = settings.directory() == null ? temporary() : settings.directory();
    roster = new Roster(directory, settings.nodes(), settings.tls() != null);
    hasShortTimeouts = roster.numbers().size() == 1;
    try {
      for (int node : roster.numbers()) {
        servers.put(node, launch(node));
      }
      awaitReady();
    } catch (RuntimeException | IOException e) {
      close();
      throw e;
    }
  }

  private static Path temporary() throws IOException {
    return Files.isWritable(MEMORY)
        ? Files.createTempDirectory(MEMORY, "quorate-")
        : Files.createTempDirectory("quorate-");
  }

  private Server launch(int node) throws IOException {
    var flags = roster.flags(node);
    flags.add("--protocol=" + settings.protocol());
    var tls = settings.tls();
    if (tls != null) {
      for (var prefix : List.of("--", "--peer-")) {
        flags.add(prefix + "trusted-ca-file=" + tls.authorities());
        flags.add(prefix + "cert-file=" + tls.certificate());
        flags.add(prefix + "key-file=" + tls.key());
        flags.add(prefix + "client-cert-auth=true");
      }
    }
    if (hasShortTimeouts) {
      flags.addAll(List.of("--heartbeat-interval=10", "--election-timeout=100"));
    }
    var config = configure(flags, roster.numbers().size());
    var server = start(config, why -> failure.compareAndSet(null, why));
    byAddress.put(addressOf(roster.member(node)), server);
    return server;
  }

  static ServerConfig configure(List<String> flags, int nodesInProcess) {
    try {
      return ServerConfig.parse(flags, Map.of(), nodesInProcess);
    } catch (UsageException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  /// Starts a node in this JVM, and returns as soon as the node listens.
  static Server start(ServerConfig config, Consumer<Throwable> failed) throws IOException {
    try {
      return Server.start(config, failed);
    } catch (UsageException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while a node started", e);
    }
  }

  private void awaitReady() throws IOException {
    try {
      for (var server : servers.values()) {
        server.ready().copy().orTimeout(START_SECONDS, TimeUnit.SECONDS).join();
      }
    } catch (CompletionException e) {
      var cause = failure.get() == null ? e.getCause() : failure.get();
      throw new IOException(
          cause instanceof TimeoutException
              ? "the cluster was not ready after %s seconds".formatted(START_SECONDS)
              : "a node failed: " + cause,
          cause);
    }
  }

  @Override
  public List<Integer> numbers() {
    return roster.numbers();
  }

  @Override
  public List<String> addresses() {
    return roster.members().stream().map(LocalNodes::addressOf).toList();
  }

  private static String addressOf(LocalMember member) {
    return member.usesTls() ? member.clientUrl() : member.endpoint();
  }

  @Override
  public Optional<InProcessPort> port(String address) {
    return Optional.ofNullable(byAddress.get(address)).flatMap(ServerPort::of);
  }

  @Override
  public String peerUrl(int node) {
    return roster.member(node).peerUrl();
  }

  @Override
  public void stop(int node) {
    roster.member(node); // throws if there is no such node
    var server = servers.remove(node);
    if (server != null) {
      byAddress.values().remove(server);
      Servers.stopAll(List.of(server));
    }
  }

  @Override
  public void restart(int node) throws IOException {
    stop(node);
    servers.put(node, launch(node));
    if (servers.size() > numbers().size() / 2) {
      awaitReady();
    }
  }

  @Override
  public String prepareNext() throws IOException {
    if (hasShortTimeouts) {
      hasShortTimeouts = false;
      for (int node : List.copyOf(servers.keySet())) {
        restart(node);
      }
    }
    next = roster.next();
    return next.peerUrl();
  }

  @Override
  public int startNext() throws IOException {
    int node = roster.add(requireNonNull(next));
    next = null;
    servers.put(node, launch(node));
    awaitReady();
    return node;
  }

  @Override
  public void remove(int node) throws IOException {
    var data = roster.data(node);
    stop(node);
    roster.remove(node);
    Directories.delete(data);
  }

  @Override
  public void close() throws IOException {
    Servers.stopAll(servers.values());
    servers.clear();
    byAddress.clear();
    if (settings.directory() == null) {
      Directories.delete(directory);
    }
  }
}
