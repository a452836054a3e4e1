package io.quorate.embedded;

import io.quorate.client.QuorateClient;
import io.quorate.server.Server;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.disk.Trees;
import io.quorate.server.local.LocalMember;
import io.quorate.server.net.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A cluster whose nodes run in this JVM. They use free ports of this machine, so that other
/// programs can connect as well.
///
/// Without a directory, the data are in memory where the system has a file system for that, as
/// Linux does, and are deleted at the end.
public final class EmbeddedCluster implements AutoCloseable {
  private static final int MAX_NODES = 9;
  private static final int START_SECONDS = 30;

  private static final Path MEMORY = Path.of("/dev/shm");

  /// How to start a cluster.
  public static final class Builder {
    private int nodes = 1;
    private String protocol = "raft";
    private @Nullable Path directory;

    private Builder() {}

    /// Sets the number of nodes, 1 to 9. The default is 1.
    public Builder nodes(int number) {
      if (number < 1 || number > MAX_NODES) {
        throw new IllegalArgumentException(
            "a cluster has 1 to %s nodes, not %s".formatted(MAX_NODES, number));
      }
      nodes = number;
      return this;
    }

    /// Sets the consensus protocol: `raft` (the default), `paxos` or `zab`.
    public Builder protocol(String name) {
      protocol = name;
      return this;
    }

    /// Keeps the data in this directory. The next cluster with it continues with them.
    public Builder directory(Path kept) {
      directory = kept;
      return this;
    }

    /// Starts the nodes and waits until they serve requests.
    public EmbeddedCluster start() {
      try {
        return new EmbeddedCluster(this);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private final Builder settings;
  private final Path directory;
  private final List<Integer> ports = new ArrayList<>();

  /// The running nodes by their numbers from 1 on.
  private final Map<Integer, Server> servers = new TreeMap<>();

  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

  private EmbeddedCluster(Builder settings) throws IOException {
    this.settings = settings;
    directory = settings.directory == null ? temporary() : settings.directory;
    readOrChoosePorts();
    try {
      for (int node = 1; node <= settings.nodes; node++) {
        servers.put(node, launch(node));
      }
      awaitReady();
    } catch (RuntimeException | IOException e) {
      close();
      throw e;
    }
  }

  /// Starts one node in memory.
  public static EmbeddedCluster start() {
    return builder().start();
  }

  public static Builder builder() {
    return new Builder();
  }

  private static Path temporary() throws IOException {
    return Files.isWritable(MEMORY)
        ? Files.createTempDirectory(MEMORY, "quorate-")
        : Files.createTempDirectory("quorate-");
  }

  /// The identity of a node depends on the addresses of all, so a kept cluster keeps its ports.
  private void readOrChoosePorts() throws IOException {
    Files.createDirectories(directory);
    var file = directory.resolve("ports");
    if (Files.exists(file)) {
      for (var line : Files.readAllLines(file)) {
        ports.add(Integer.parseInt(line));
      }
      if (ports.size() != 2 * settings.nodes) {
        throw new IllegalArgumentException(
            "%s holds a cluster of %s nodes, not %s"
                .formatted(directory, ports.size() / 2, settings.nodes));
      }
      return;
    }
    while (ports.size() < 2 * settings.nodes) {
      ports.add(FreePorts.next());
    }
    Files.write(file, ports.stream().map(String::valueOf).toList());
  }

  private List<LocalMember> members() {
    return IntStream.range(0, settings.nodes)
        .mapToObj(i -> LocalMember.onLoopback(i + 1, ports.get(2 * i), ports.get(2 * i + 1)))
        .toList();
  }

  private Server launch(int node) throws IOException {
    var member = members().get(node - 1);
    var flags = member.flags(members(), "quorate-embedded", directory.resolve(member.name()));
    flags.add("--protocol=" + settings.protocol);
    if (settings.nodes == 1) {
      // Nobody else can lead, so a short timeout only makes the start faster.
      flags.addAll(List.of("--heartbeat-interval=10", "--election-timeout=100"));
    }
    try {
      return Server.start(
          ServerConfig.parse(flags, Map.of()), why -> failure.compareAndSet(null, why));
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

  /// The addresses for clients, such as `127.0.0.1:17042`.
  public List<String> addresses() {
    var addresses = new ArrayList<String>();
    members().forEach(member -> addresses.add(member.endpoint()));
    return addresses;
  }

  /// Returns a new client for this cluster. The caller closes it.
  public QuorateClient connect() {
    return QuorateClient.connect(addresses());
  }

  /// Stops a node, as a test of failures needs it.
  ///
  /// @param node from 1 on
  public void stop(int node) {
    requireExisting(node);
    var server = servers.remove(node);
    if (server != null) {
      stop(List.of(server));
    }
  }

  /// Starts a stopped node again, with its data. If a majority of the nodes runs then, waits until
  /// they serve requests.
  ///
  /// @param node from 1 on
  public void restart(int node) {
    stop(node);
    try {
      servers.put(node, launch(node));
      if (servers.size() > settings.nodes / 2) {
        awaitReady();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void requireExisting(int node) {
    if (node < 1 || node > settings.nodes) {
      throw new IllegalArgumentException(
          "there is no node %s, only 1 to %s".formatted(node, settings.nodes));
    }
  }

  /// All at once: a leader that stops first would wait for a successor among stopping nodes.
  private static void stop(List<Server> running) {
    var threads = new ArrayList<Thread>();
    for (var server : running) {
      threads.add(
          Thread.ofPlatform()
              .start(() -> {
                try {
                  server.stop();
                } catch (InterruptedException e) {
                  Thread.currentThread().interrupt();
                }
              }));
    }
    boolean isInterrupted = false;
    for (var thread : threads) {
      while (thread.isAlive()) {
        try {
          thread.join();
        } catch (InterruptedException e) {
          isInterrupted = true;
        }
      }
    }
    if (isInterrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /// Stops the nodes. Deletes the data unless they have a directory of their own.
  @Override
  public void close() {
    stop(List.copyOf(servers.values()));
    servers.clear();
    if (settings.directory == null) {
      try {
        Trees.delete(directory);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
