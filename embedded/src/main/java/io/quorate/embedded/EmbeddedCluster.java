package io.quorate.embedded;

import io.quorate.client.Changes;
import io.quorate.client.ClientBuilder;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.server.Server;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.disk.Trees;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// A cluster whose nodes run in this JVM. They use free ports of this machine, so that other
/// programs can connect as well.
///
/// Without a directory, the data are in memory where the system has a file system for that, as
/// Linux does, and are deleted at the end.
public final class EmbeddedCluster implements AutoCloseable {
  private static final int MAX_NODES = 9;
  private static final int START_SECONDS = 30;
  private static final int POLL_MILLIS = 20;
  private static final Duration OPERATOR_RETRIES = Duration.ofSeconds(10);

  private static final Path MEMORY = Path.of("/dev/shm");

  private static final String ROOT = "root";

  private record TlsFiles(Path authorities, Path certificate, Path key) {}

  /// How to start a cluster.
  public static final class Builder {
    private int nodes = 1;
    private String protocol = "raft";
    private @Nullable Path directory;
    private @Nullable TlsFiles tls;
    private @Nullable String rootPassword;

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

    /// Keeps the data in this directory. The next cluster with it continues with them, also with
    /// the nodes that were added or removed. It may name the first or the present number of nodes.
    public Builder directory(Path kept) {
      directory = kept;
      return this;
    }

    /// Uses TLS for clients and between the nodes, and requires client certificates. All nodes and
    /// [EmbeddedCluster#connect()] show the same certificate. It must be valid for `127.0.0.1`, for
    /// servers and for clients.
    public Builder tls(Path caCertificate, Path certificate, Path key) {
      tls = new TlsFiles(caCertificate, certificate, key);
      return this;
    }

    /// Turns authentication on, with this password for the user `root`. [EmbeddedCluster#connect()]
    /// logs in as that user, and can add others.
    public Builder rootPassword(String password) {
      rootPassword = password;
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
  private final Roster roster;

  /// No other node can lead while a node is alone, so short timeouts only make its start faster.
  private boolean hasShortTimeouts;

  /// The running nodes by their numbers from 1 on.
  private final Map<Integer, Server> servers = new TreeMap<>();

  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

  private EmbeddedCluster(Builder settings) throws IOException {
    this.settings = settings;
    directory = settings.directory == null ? temporary() : settings.directory;
    roster = new Roster(directory, settings.nodes, settings.tls != null);
    hasShortTimeouts = roster.numbers().size() == 1;
    try {
      for (int node : roster.numbers()) {
        servers.put(node, launch(node));
      }
      awaitReady();
      if (settings.rootPassword != null) {
        enableAuth(settings.rootPassword);
      }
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

  private Server launch(int node) throws IOException {
    var flags = roster.flags(node);
    flags.add("--protocol=" + settings.protocol);
    var tls = settings.tls;
    if (tls != null) {
      for (var prefix : List.of("--", "--peer-")) {
        flags.add(prefix + "trusted-ca-file=" + tls.authorities);
        flags.add(prefix + "cert-file=" + tls.certificate);
        flags.add(prefix + "key-file=" + tls.key);
        flags.add(prefix + "client-cert-auth=true");
      }
    }
    if (hasShortTimeouts) {
      flags.addAll(List.of("--heartbeat-interval=10", "--election-timeout=100"));
    }
    try {
      return Server.start(
          ServerConfig.parse(flags, Map.of(), roster.numbers().size()),
          why -> failure.compareAndSet(null, why));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while a node started", e);
    }
  }

  /// A kept cluster may have done some or all of this before.
  private void enableAuth(String password) {
    try (var client = operator()) {
      var auth = client.auth();
      if (auth.status().enabled()) {
        return;
      } else if (auth.users().contains(ROOT)) {
        auth.changePassword(ROOT, password);
      } else {
        auth.addUser(ROOT, password);
      }
      auth.grantRole(ROOT, ROOT);
      auth.enable();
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

  /// The numbers of the nodes, in the order of [#addresses()].
  public List<Integer> nodes() {
    return roster.numbers();
  }

  /// The addresses for clients, such as `127.0.0.1:17042`. With TLS, they begin with `https://`.
  public List<String> addresses() {
    var addresses = new ArrayList<String>();
    roster
        .members()
        .forEach(
            member -> addresses.add(member.usesTls() ? member.clientUrl() : member.endpoint()));
    return addresses;
  }

  /// Returns a new client for this cluster. The caller closes it.
  public QuorateClient connect() {
    return client().build();
  }

  /// Returns the settings of [#connect()], for a client with another user or other settings.
  public ClientBuilder client() {
    var client = QuorateClient.builder().endpoints(addresses());
    var tls = settings.tls;
    if (tls != null) {
      client.caCertificate(tls.authorities).clientCertificate(tls.certificate, tls.key);
    }
    return settings.rootPassword == null ? client : client.user(ROOT, settings.rootPassword);
  }

  /// Stops a node, as a test of failures needs it.
  ///
  /// @param node from 1 on
  public void stop(int node) {
    roster.member(node); // fails if there is none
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
      if (servers.size() > nodes().size() / 2) {
        awaitReady();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Adds a node, and waits until it votes in all groups. A cluster that began with one node
  /// restarts that node first, with the timeouts that several nodes need.
  ///
  /// Clients reach the new node only if they [follow the
  /// members][io.quorate.client.ClientBuilder#followingMembers()], or are created afterwards.
  ///
  /// @return its number, which no node has had before
  /// @throws QuorateException if the cluster refuses it, for example because a node is stopped
  public int add() {
    if (nodes().size() == MAX_NODES) {
      throw new IllegalStateException("a cluster has at most %s nodes".formatted(MAX_NODES));
    }
    if (hasShortTimeouts) {
      hasShortTimeouts = false;
      List.copyOf(servers.keySet()).forEach(this::restart);
    }
    try (var client = operator()) {
      var member = roster.next();
      long id = client.membership().add(List.of(member.peerUrl())).nodeId();
      int node = roster.add(member);
      servers.put(node, launch(node));
      awaitReady();
      awaitVotes(client, id);
      return node;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void awaitVotes(QuorateClient client, long id) throws IOException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(START_SECONDS);
    while (!hasVotes(client.membership().changes(), id)) {
      if (System.nanoTime() > end) {
        throw new IOException(
            "the new node did not vote after %s seconds".formatted(START_SECONDS));
      }
      try {
        Thread.sleep(POLL_MILLIS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IOException("interrupted while a node caught up", e);
      }
    }
  }

  private static boolean hasVotes(Changes changes, long id) {
    return changes.node(id).filter(each -> each.stage() == Changes.Stage.MEMBER).isPresent();
  }

  /// Removes a node for good, and deletes its data. It may be running or stopped. The other nodes
  /// keep their numbers.
  ///
  /// @throws QuorateException if the cluster refuses it, because it would lose its quorum
  public void remove(int node) {
    var url = roster.member(node).peerUrl();
    var data = roster.data(node);
    try (var client = operator()) {
      client.membership().list().stream()
          .filter(each -> each.peerUrls().contains(url))
          .forEach(each -> client.membership().remove(each.nodeId()));
      stop(node);
      roster.remove(node);
      Trees.delete(data);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Switches the group `default` to another protocol, and waits until it uses it.
  /// [io.quorate.client.Groups#switchProtocol] also changes other groups and options.
  ///
  /// @param name `raft`, `paxos` or `zab`
  public void switchProtocol(String name) {
    try (var client = operator()) {
      client.groups().switchProtocol("default", name);
    }
  }

  /// Repeats calls, because a cluster refuses changes until all its nodes have met.
  private QuorateClient operator() {
    return client().retryFor(OPERATOR_RETRIES).build();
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
