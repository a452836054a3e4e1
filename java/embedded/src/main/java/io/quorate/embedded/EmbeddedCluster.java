package io.quorate.embedded;

import io.quorate.client.Changes;
import io.quorate.client.ClientBuilder;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.embedded.Settings.TlsFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A cluster that a program starts for itself. The nodes use free ports of this machine, so that
/// other programs can connect as well.
///
/// On Java 25 and newer, the nodes run in this JVM. On Java 17 to 24, they run in a child process,
/// which ends with this one. That needs an installed Java 25; the variable `QUORATE_JDK` can name
/// it.
///
/// Without a directory, the data are in memory where the system has a file system for that, as
/// Linux does, and are deleted at the end.
public final class EmbeddedCluster implements AutoCloseable {
  private static final int MAX_NODES = 9;
  private static final int POLL_MILLIS = 20;
  private static final Duration OPERATOR_RETRIES = Duration.ofSeconds(10);

  private static final String ROOT = "root";

  /// The settings with which an embedded cluster is started.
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

    /// Keeps the data in this directory. A later cluster with the same directory continues with
    /// these data, and with the nodes that were added or removed. The later cluster may be
    /// configured with either the original or the current number of nodes.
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
    ///
    /// @throws IllegalStateException if no Java 25 is installed; the message has the command that
    ///   installs it
    public EmbeddedCluster start() {
      var settings = new Settings(nodes, protocol, directory, tls);
      try {
        Nodes started =
            HostCommand.isNeeded()
                ? new ChildNodes(HostCommand.find(), settings)
                : new LocalNodes(settings);
        return new EmbeddedCluster(started, tls, rootPassword);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private final Nodes nodes;
  private final @Nullable TlsFiles tls;
  private final @Nullable String rootPassword;
  private volatile boolean isClosed;

  EmbeddedCluster(Nodes nodes, @Nullable TlsFiles tls, @Nullable String rootPassword) {
    this.nodes = nodes;
    this.tls = tls;
    this.rootPassword = rootPassword;
    if (rootPassword != null) {
      try {
        enableAuth(rootPassword);
      } catch (RuntimeException e) {
        close();
        throw e;
      }
    }
  }

  /// Starts one node in memory.
  public static EmbeddedCluster start() {
    return builder().start();
  }

  public static Builder builder() {
    return new Builder();
  }

  /// Creates the user `root`, and turns authentication on. A cluster with a kept directory may have
  /// done some or all of this before. The first call in a JVM is slow, so the calls get the same
  /// time limit as the start of a node.
  private void enableAuth(String password) {
    try (var client = operator().within(Duration.ofSeconds(Nodes.START_SECONDS))) {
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

  /// The numbers of the nodes, in the order of [#addresses()].
  public List<Integer> nodes() {
    return nodes.numbers();
  }

  /// The addresses for clients, such as `127.0.0.1:17042`. With TLS, they begin with `https://`.
  public List<String> addresses() {
    return new ArrayList<>(nodes.addresses());
  }

  /// Returns a new client for this cluster. The caller closes it.
  public QuorateClient connect() {
    return client().build();
  }

  /// Returns the settings of a client that calls the nodes without gRPC and TLS, as the client of
  /// an [EmbeddedNode] does. On Java 17 to 24, it is the same as [#client()].
  public ClientBuilder inProcessClient() {
    return client().inProcess(nodes::port);
  }

  /// Returns the settings of [#connect()], for a client with another user or other settings.
  public ClientBuilder client() {
    var client = QuorateClient.builder().endpoints(addresses());
    if (tls != null) {
      client.caCertificate(tls.authorities()).clientCertificate(tls.certificate(), tls.key());
    }
    return rootPassword == null ? client : client.user(ROOT, rootPassword);
  }

  /// Stops a node, for example to test how a program copes with a failure.
  ///
  /// @param node the node's number, starting at 1
  public void stop(int node) {
    try {
      nodes.stop(node);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Starts a stopped node again, with its data. If a majority of the nodes runs then, waits until
  /// they serve requests.
  ///
  /// @param node the node's number, starting at 1
  public void restart(int node) {
    requireOpen();
    try {
      nodes.restart(node);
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
  /// @return the new node's number, which no node has had before
  /// @throws QuorateException if the cluster refuses it, for example because a node is stopped
  public int add() {
    requireOpen();
    if (nodes().size() == MAX_NODES) {
      throw new IllegalStateException("a cluster has at most %s nodes".formatted(MAX_NODES));
    }
    try {
      var url = nodes.prepareNext();
      try (var client = operator()) {
        long id = client.membership().add(List.of(url)).nodeId();
        int node = nodes.startNext();
        awaitVotes(client, id);
        return node;
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void awaitVotes(QuorateClient client, long id) throws IOException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(Nodes.START_SECONDS);
    while (!hasVotes(client.membership().changes(), id)) {
      if (System.nanoTime() > end) {
        throw new IOException(
            "the new node did not vote after %s seconds".formatted(Nodes.START_SECONDS));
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
    requireOpen();
    try (var client = operator()) {
      var url = nodes.peerUrl(node);
      client.membership().list().stream()
          .filter(each -> each.peerUrls().contains(url))
          .forEach(each -> client.membership().remove(each.nodeId()));
      nodes.remove(node);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Switches the group `default` to another protocol, and waits until it uses it.
  /// [io.quorate.client.Groups#switchProtocol] also changes other groups and options.
  ///
  /// @param name `raft`, `paxos` or `zab`
  public void switchProtocol(String name) {
    requireOpen();
    try (var client = operator()) {
      client.groups().switchProtocol("default", name);
    }
  }

  private void requireOpen() {
    if (isClosed) {
      throw new IllegalStateException("the cluster is closed: start a new one");
    }
  }

  /// A client for changes of the cluster. It retries its calls, because a cluster refuses changes
  /// until all its nodes have met.
  private QuorateClient operator() {
    return client().retryFor(OPERATOR_RETRIES).build();
  }

  /// Stops the nodes, and deletes their data unless the cluster was given a directory to keep them
  /// in.
  @Override
  public void close() {
    isClosed = true;
    try {
      nodes.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
