package io.quorate.simulation.experiment;

import io.quorate.consensus.Protocol;

/// Measures the availability of a cluster with partial connectivity during ten election timeouts.
public final class Partitions {
  /// Duration of the partition in nanoseconds.
  public static final long LENGTH = 10 * Testbed.ELECTION_TIMEOUT;

  /// The time after the start of a partition within which there should be a new leader.
  public static final long FOUR_TIMEOUTS = 4 * Testbed.ELECTION_TIMEOUT;

  private static final long MILLISECOND = 1_000_000;
  private static final long SECOND = 1_000 * MILLISECOND;

  /// Interval of the puts at each node.
  private static final long EVERY = 50 * MILLISECOND;

  private static final int VALUE = 16;

  /// The results of one run, as seen by one client per node.
  ///
  /// @param back time in nanoseconds until the first successful put that began after the partition,
  ///   or -1
  /// @param longestGap longest time without a successful put at any node, in nanoseconds
  /// @param answering number of nodes that answered during the last two election timeouts
  /// @param leaderships number of new leaderships
  /// @param terms number of new terms
  public record Result(long back, long longestGap, int answering, int leaderships, int terms) {
    /// Whether writes succeeded again within four election timeouts.
    public boolean isBackInTime() {
      return back >= 0 && back <= FOUR_TIMEOUTS;
    }
  }

  private Partitions() {}

  public static Result measure(long seed, int nodes, Protocol protocol, Partition partition) {
    var testbed = Start.led(seed, nodes, protocol);
    int leader = testbed.leader();
    var probes = new Probes(testbed, VALUE);
    cut(testbed, leader, partition::isOpenBefore);
    testbed.put(leader, "before", VALUE, (done, at) -> {});
    testbed.run(SECOND / 2);
    cut(testbed, leader, partition::isOpen);
    int leaderships = testbed.leaderships();
    int terms = testbed.terms();
    probes.since(testbed.now());
    long begun = testbed.now();
    probes.begin(EVERY, node -> true);
    testbed.run(LENGTH);
    return new Result(
        probes.firstAnswer() < 0 ? -1 : probes.firstAnswer() - begun,
        probes.longestGap(),
        probes.answering(testbed.now() - 2 * Testbed.ELECTION_TIMEOUT),
        testbed.leaderships() - leaderships,
        testbed.terms() - terms);
  }

  private interface Ways {
    boolean isOpen(int from, int to, int nodes);
  }

  private static void cut(Testbed testbed, int leader, Ways ways) {
    int nodes = testbed.nodes();
    for (int from = 0; from < nodes; from++) {
      for (int to = 0; to < nodes; to++) {
        if (from != to) {
          testbed.way((leader + from) % nodes, (leader + to) % nodes, ways.isOpen(from, to, nodes));
        }
      }
    }
  }
}
