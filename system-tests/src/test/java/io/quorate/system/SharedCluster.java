package io.quorate.system;

import io.quorate.client.ByteSequence;
import io.quorate.client.Delete;
import io.quorate.client.KeyRange;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import java.io.IOException;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestWatcher;

/// Three nodes that the test classes of a JVM use one after the other, because new nodes take
/// longer to start and to get warm than most tests take to run.
///
/// It suits tests that need no flag of their own, leave the nodes' files alone, and neither change
/// the members nor turn authentication on. They get a cluster without keys, leases and further
/// groups, at an unknown revision. They do not close it.
///
/// JUnit finds this extension by its entry in `META-INF/services`.
public final class SharedCluster implements TestWatcher, AfterAllCallback {
  private static final int NODES = 3;

  private static @Nullable Cluster running;

  /// A test that has failed may have left the cluster in any state.
  private static volatile boolean isSuspect;

  /// The number of clusters so far. Each has a directory of its own, so that its logs stay.
  private static int started;

  public static synchronized Cluster take() throws IOException {
    var cluster = running;
    if (cluster != null && !isSuspect && IntStream.rangeClosed(1, NODES).allMatch(cluster::isUp)) {
      clean(cluster);
      return cluster;
    }
    stop();
    var name = "shared-%s-%s".formatted(ProcessHandle.current().pid(), ++started);
    cluster = Cluster.of(NODES, name, Suite.CLIENT_LOOPS).startAll();
    running = cluster;
    isSuspect = false;
    return cluster;
  }

  private static void clean(Cluster cluster) {
    try (var client = cluster.connect()) {
      for (var group : client.groups().list()) {
        if (!group.name().equals("default")) {
          client.groups().delete(group.name());
        }
      }
      client.leases().list().forEach(lease -> revoke(client, lease));
      client.delete(Delete.of(KeyRange.prefix(ByteSequence.EMPTY)));
    }
  }

  private static void revoke(QuorateClient client, long lease) {
    try {
      client.leases().revoke(lease);
    } catch (QuorateException e) {
      // The lease may have expired since it was listed.
      if (client.leases().list().contains(lease)) {
        throw e;
      }
    }
  }

  private static synchronized void stop() {
    if (running != null) {
      running.close();
      running = null;
    }
  }

  @Override
  public void testFailed(ExtensionContext context, @Nullable Throwable cause) {
    isSuspect = true;
  }

  /// JUnit closes the values of its root context after the last class.
  @Override
  public void afterAll(ExtensionContext context) {
    AutoCloseable end =
        () -> {
          stop();
          Leftovers.delete(!isSuspect);
        };
    var store = context.getRoot().getStore(ExtensionContext.Namespace.GLOBAL);
    store.computeIfAbsent(SharedCluster.class, _ -> end);
  }
}
