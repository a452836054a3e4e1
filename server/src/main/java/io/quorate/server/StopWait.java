package io.quorate.server;

import io.quorate.server.config.Endpoint;
import io.quorate.server.config.ServerConfig;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Delays a stop until the cluster can do without the node, for at most `--stop-wait`. The node
/// keeps serving meanwhile.
final class StopWait {
  private static final Logger LOG = LoggerFactory.getLogger(Server.class);

  private StopWait() {}

  /// Waits until this node may stop, for at most `--stop-wait`.
  ///
  /// @param turn counts down when it is this node's turn to stop
  /// @param hasEnded whether the node has ended for another reason, such as its removal
  static void await(ServerConfig config, CountDownLatch turn, BooleanSupplier hasEnded)
      throws InterruptedException {
    long start = System.nanoTime();
    while (!turn.await(1, TimeUnit.SECONDS) && !hasEnded.getAsBoolean()) {
      if (Duration.ofNanos(System.nanoTime() - start).compareTo(config.stopWait()) >= 0) {
        LOG.warn("--stop-wait is over, so this node stops although a group may lose its quorum");
        return;
      } else if (config.cluster().nodes().size() > 1 && haveAllLostTheirNames(config)) {
        LOG.info("the nodes are no longer in DNS, so this node does not wait any longer");
        return;
      }
    }
  }

  /// Whether the host names of all nodes have disappeared from DNS. That happens when the whole
  /// cluster is deleted, as by `helm uninstall`, and the nodes that have stopped will then not
  /// return.
  ///
  /// The name of this node must be gone too, because the other nodes may only be restarting. This
  /// node's name is looked up with a final dot, so that the entry in a pod's `/etc/hosts` does not
  /// match.
  private static boolean haveAllLostTheirNames(ServerConfig config) {
    return config.cluster().nodes().entrySet().stream()
        .allMatch(node -> {
          var suffix = node.getKey().equals(config.name()) ? "." : "";
          return node.getValue().stream()
              .map(url -> Endpoint.parse("initial-cluster", url))
              .allMatch(
                  url -> new InetSocketAddress(url.host() + suffix, url.port()).isUnresolved());
        });
  }
}
