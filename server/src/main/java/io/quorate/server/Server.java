package io.quorate.server;

import io.quorate.journal.DiskException;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.config.UsageException;
import io.quorate.server.metrics.NodeMetrics;
import io.quorate.server.restore.ForcedCluster;
import io.quorate.server.restore.Restore;
import io.quorate.server.rpc.DirectPort;
import io.quorate.services.dev.NodeControl;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A node in this process. It has one [NodeLifecycle] at a time: a node that joins a cluster gets
/// new ids, and starts again with them. All methods may be called on any thread but the node's
/// loop.
public final class Server {
  private static final Logger LOG = LoggerFactory.getLogger(Server.class);

  private final ServerConfig config;
  private final Consumer<Throwable> failed;
  private final Optional<NodeControl> control;
  private final CompletableFuture<Void> ready = new CompletableFuture<>();
  private final CompletableFuture<Void> removed = new CompletableFuture<>();

  /// The lock that is held while a [NodeLifecycle] of the node begins or ends.
  private final Object change = new Object();

  private volatile NodeLifecycle life;
  private volatile boolean isStopping;

  private Server(ServerConfig config, Consumer<Throwable> failed, Optional<NodeControl> control)
      throws IOException, InterruptedException {
    this.config = config;
    this.failed = failed;
    this.control = control;
    StartupChecks.requireWayIntoCluster(config);
    ForcedCluster.prepare(config);
    synchronized (change) {
      life = new NodeLifecycle(config, new Events(), failed, control);
    }
    if (outOfService() == null) {
      // The node has started, so a later change of its TLS flags is the operator's own choice, and
      // the marker file by which a restore demands client certificates can be deleted. It does no
      // harm if the deletion fails.
      var _ = config.dataDir().resolve(Restore.NEEDS_CERTIFICATES).toFile().delete();
    }
  }

  /// Starts a node and returns when it listens. [#ready()] completes when it serves clients.
  ///
  /// @param failed called once if the node must stop; then the process should end
  /// @throws IOException if an address is not available; the message names it
  /// @throws DiskException if the data directory or its content is not usable
  /// @throws UsageException if the node has no data, and can neither begin nor join a cluster with
  ///   these flags, or if `--force-new-cluster` cannot use its data
  public static Server start(ServerConfig config, Consumer<Throwable> failed)
      throws IOException, InterruptedException {
    return new Server(config, failed, Optional.empty());
  }

  /// Like [#start], for `quorate dev`: clients can stop and start nodes through this one.
  public static Server startInDev(
      ServerConfig config, Consumer<Throwable> failed, NodeControl control)
      throws IOException, InterruptedException {
    return new Server(config, failed, Optional.of(control));
  }

  /// Returns the advice for an operator on what to do about a node whose files are damaged.
  public static String afterDamage(String name) {
    return "if the other nodes have a quorum, empty this node's data directory, start it again, and"
        + " run quorate member replace "
        + name;
  }

  /// Completes when the node serves clients. Never completes while the node is out of service.
  public CompletableFuture<Void> ready() {
    return ready;
  }

  /// Completes when the node has learned that it was removed from the cluster, and has stopped.
  public CompletableFuture<Void> removed() {
    return removed;
  }

  /// The reason why the node is permanently out of service, or null.
  public @Nullable String outOfService() {
    return life.outOfService();
  }

  /// A summary of the node's state.
  ///
  /// @param leader the leader's name, or empty if there is none
  /// @param clients number of gRPC connections
  public record Summary(
      String name, String role, String leader, String term, long decided, int clients) {}

  public Summary summary() throws InterruptedException {
    return life.summary();
  }

  /// The metrics of this node and its groups, from which the reference is generated.
  public List<NodeMetrics.Declaration> declaredMetrics() {
    return life.declaredMetrics();
  }

  /// The port for clients in this process; empty until the node listens. Each lifecycle has its own
  /// port.
  public Optional<DirectPort> directPort() {
    return life.listeners().direct();
  }

  /// The ports of the gRPC listeners.
  List<Integer> clientPorts() {
    return life.listeners().ports();
  }

  /// Waits until the cluster can lose this node, for at most `--stop-wait`. [#stop] must follow,
  /// because other nodes now wait for this one to stop.
  public void awaitTurnToStop() throws InterruptedException {
    var present = life;
    if (config.stopWait().isPositive() && !isStopping) {
      StopWait.await(
          config, present.requestTurnToStop(), () -> isStopping || !present.equals(life));
    }
  }

  /// Hands over leadership, waits briefly for running calls, cancels the rest, and closes
  /// everything. Acknowledged writes are durable in any case. A stopped node stays stopped.
  public void stop() throws InterruptedException {
    end(true);
  }

  /// Like [#stop], but the other nodes must elect new leaders, as after a crash.
  public void stopWithoutHandover() throws InterruptedException {
    end(false);
  }

  private void end(boolean handsOver) throws InterruptedException {
    isStopping = true;
    synchronized (change) {
      life.end(handsOver);
    }
  }

  /// Whether all calls have ended and the journal is closed. Then the process may end even if the
  /// storage is still busy.
  public boolean isSafe() {
    return life.isSafe();
  }

  /// Ends the node's current [NodeLifecycle] and begins another, unless the node is stopping.
  void restart() throws IOException, InterruptedException {
    synchronized (change) {
      life.end(true);
      if (!isStopping) {
        life = new NodeLifecycle(config, new Events(), failed, control);
      }
    }
  }

  /// Handles the events of one [NodeLifecycle], such as the node joining a cluster or being removed
  /// from it.
  private final class Events implements NodeLifecycle.Listener {
    private boolean hasEnded;

    @Override
    public void onReady() {
      ready.complete(null);
    }

    @Override
    public void onJoined() {
      endWith(() -> {
        LOG.info("this node has joined the cluster, and starts again with its new id");
        restart();
      });
    }

    @Override
    public void onRemoved() {
      endWith(() -> {
        stop();
        removed.complete(null);
      });
    }

    /// Ends the lifecycle on a new thread. The events arrive on the loop, and ending a lifecycle
    /// waits for the loop.
    private void endWith(Ending ending) {
      if (hasEnded) {
        return;
      }
      hasEnded = true;
      Thread.ofPlatform()
          .name("quorate-life")
          .daemon()
          .start(() -> {
            try {
              ending.run();
            } catch (Throwable e) {
              failed.accept(e);
            }
          });
    }
  }

  private interface Ending {
    void run() throws IOException, InterruptedException;
  }
}
