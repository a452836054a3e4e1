package io.quorate.embedded;

import io.quorate.client.ClientBuilder;
import io.quorate.client.QuorateClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/// Makes this program a node of a real cluster. Three instances of a program need no other server.
///
/// The node takes the flags of `quorate server`, and ignores environment variables. On Java 25 and
/// newer it runs in this JVM, and its clients call it without gRPC. On Java 17 to 24 it runs in a
/// child process, as the nodes of an [EmbeddedCluster] do.
public final class EmbeddedNode implements AutoCloseable {
  private static final int POLL_MILLIS = 20;

  private final Member member;
  private volatile boolean isClosed;

  EmbeddedNode(Member member) {
    this.member = member;
  }

  /// Starts the node, and waits until it serves requests. That needs a quorum, or all nodes if the
  /// cluster starts for the first time. The wait has no limit; the node logs whom it waits for.
  ///
  /// @param flags such as `--name=n1`
  /// @throws IllegalArgumentException if a flag is not valid
  /// @throws UncheckedIOException if an address or the data directory is not usable, if the node
  ///   fails, or if the thread is interrupted
  public static EmbeddedNode start(String... flags) {
    return start(List.of(flags));
  }

  /// Starts the node with a list of flags, and waits until it serves requests.
  public static EmbeddedNode start(List<String> flags) {
    var node = launch(flags);
    try {
      node.awaitReady(ChronoUnit.FOREVER.getDuration());
      return node;
    } catch (RuntimeException e) {
      node.close();
      throw e;
    }
  }

  /// Starts the node, and returns as soon as it listens. [#awaitReady] then waits until it serves
  /// requests, which needs the other nodes.
  public static EmbeddedNode launch(List<String> flags) {
    try {
      return new EmbeddedNode(
          HostCommand.isNeeded()
              ? new ChildMember(HostCommand.find(), flags)
              : new JvmMember(flags));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Waits until the node has begun to serve requests.
  ///
  /// @return false if it has not within this time
  /// @throws UncheckedIOException if the node fails, or if the thread is interrupted
  public boolean awaitReady(Duration limit) {
    long start = System.nanoTime();
    try {
      while (!isReady()) {
        if (Duration.ofNanos(System.nanoTime() - start).compareTo(limit) >= 0) {
          return false;
        }
        Thread.sleep(POLL_MILLIS);
      }
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new UncheckedIOException(new IOException("interrupted while the node started", e));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private boolean isReady() throws IOException {
    var failure = failure();
    if (failure.isPresent()) {
      throw new IOException(failure.get());
    } else if (isClosed) {
      throw new IllegalStateException("the node is closed: start a new one");
    }
    return member.isReady();
  }

  /// Returns the reason why the node has stopped by itself, such as a failed disk or its removal
  /// from the cluster, or nothing if it has not. The program keeps running without its node, so
  /// call this method from a health check.
  public Optional<String> failure() {
    return member.failure();
  }

  /// The address that the node advertises to clients, such as `10.0.0.1:2379`.
  public String address() {
    return member.address();
  }

  /// Returns a new client that calls this node. The caller closes it.
  public QuorateClient connect() {
    return client().build();
  }

  /// Returns the settings of [#connect()], for a client with a user or other settings. Calls within
  /// the process do not use TLS, so a client certificate cannot identify the user.
  public ClientBuilder client() {
    return QuorateClient.builder()
        .endpoints(address())
        .inProcess(called -> called.equals(address()) ? member.port() : Optional.empty());
  }

  /// Hands over the node's leaderships, and stops it. Its data stay, and so does its membership.
  @Override
  public void close() {
    isClosed = true;
    member.close();
  }
}
