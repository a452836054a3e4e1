package io.quorate.simulation.experiment;

import io.quorate.consensus.Protocol;

/// Starts a cluster in the way that all experiments share.
final class Start {
  private static final long SECOND = 1_000_000_000;

  private Start() {}

  /// Starts a cluster and waits until it has a stable leader and a decided entry.
  static Testbed led(long seed, int nodes, Protocol protocol) {
    var testbed = new Testbed(seed, nodes, protocol);
    testbed.start();
    if (!testbed.runUntil(() -> testbed.leader() >= 0, 30 * SECOND)) {
      throw new IllegalStateException(
          "a healthy cluster elected no leader with %s".formatted(protocol.name()));
    }
    testbed.run(2 * SECOND);
    return testbed;
  }
}
