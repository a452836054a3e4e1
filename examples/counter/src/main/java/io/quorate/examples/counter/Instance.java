package io.quorate.examples.counter;

import io.quorate.client.QuorateClient;
import io.quorate.client.Replicated;
import io.quorate.embedded.EmbeddedNode;
import java.time.Duration;

/// What one instance of a program holds: a node of the cluster, a client of that node, and a copy
/// of the counter.
record Instance(EmbeddedNode node, QuorateClient quorate, Replicated<Counter, Long, Long> visits)
    implements AutoCloseable {
  static final String GROUP = "visits";

  private static final Duration PATIENCE = Duration.ofMinutes(1);

  /// Creates the instance for a node, and waits until the node serves requests and the copy of the
  /// counter has caught up.
  static Instance on(EmbeddedNode node) {
    if (!node.awaitReady(PATIENCE)) {
      throw new IllegalStateException(
          "the node has not found the others: set the level info in simplelogger.properties");
    }
    var quorate = node.client().retryFor(PATIENCE).build();
    return new Instance(node, quorate, quorate.replicate(GROUP, "paxos", Counter.TYPE));
  }

  /// Reads the counter. The value includes every command whose answer any instance has already
  /// received.
  long value() {
    return visits.read(counter -> counter.value);
  }

  @Override
  public void close() {
    visits.close();
    quorate.close();
    node.close();
  }
}
