package io.quorate.simulation.experiment;

import io.quorate.consensus.Protocol;
import java.util.Arrays;

/// Measures the cost of a write in a healthy cluster: messages, bytes, forced writes, and latency
/// in one-way delays.
///
/// The one-way delay is exactly a millisecond. For single writes, disks take no time, so that the
/// latency shows how often the protocol waits for a message.
public final class Cost {
  /// The workload under which the cost of a write is measured.
  public enum Load {
    /// One client at the leader that waits for each response.
    LEADER_ALONE(1, 0, true),
    /// One client at a follower that waits for each response.
    FOLLOWER_ALONE(1, 0, false),
    /// 64 clients at the leader that wait for their responses; a flush takes about a millisecond.
    LEADER_BUSY(64, ONE_WAY, true);

    final int clients;
    final long flush;
    final boolean atLeader;

    Load(int clients, long flush, boolean atLeader) {
      this.clients = clients;
      this.flush = flush;
      this.atLeader = atLeader;
    }
  }

  /// The result of one run.
  ///
  /// @param delays median latency of a write in one-way delays
  /// @param messages messages between nodes per write
  /// @param bytes size of their frames per write
  /// @param writesPerFlush average number of writes per forced disk write
  public record Result(double delays, double messages, double bytes, double writesPerFlush) {}

  /// The one-way delay between two nodes, in nanoseconds.
  public static final long ONE_WAY = 1_000_000;

  /// Size of a value in bytes.
  public static final int VALUE = 256;

  private static final int WRITES = 400;
  private static final int WARM_UP = 64;
  private static final long SECOND = 1_000_000_000;

  /// The time to wait after the last response, so that all nodes have the last entry.
  private static final long AFTERWARDS = 10 * ONE_WAY;

  private final Testbed testbed;
  private final Load load;
  private final int node;
  private final long[] took = new long[WRITES];
  private int begun;
  private int answered;

  private Cost(Testbed testbed, Load load, int node) {
    this.testbed = testbed;
    this.load = load;
    this.node = node;
  }

  public static Result measure(long seed, int nodes, Protocol protocol, Load load) {
    var testbed = Start.led(seed, nodes, protocol);
    testbed.steady(ONE_WAY, load.flush);
    int leader = testbed.leader();
    return new Cost(testbed, load, load.atLeader ? leader : (leader + 1) % nodes).measure();
  }

  private Result measure() {
    for (int i = 0; i < WARM_UP; i++) {
      testbed.put(node, "key", VALUE, (done, at) -> {});
    }
    testbed.run(SECOND);
    var before = testbed.traffic();
    for (int i = 0; i < load.clients; i++) {
      next();
    }
    if (!testbed.runUntil(() -> answered == WRITES, 60 * SECOND)) {
      throw new IllegalStateException(
          "%s of %s writes succeeded in a healthy cluster".formatted(answered, WRITES));
    }
    testbed.run(AFTERWARDS);
    var traffic = testbed.traffic().since(before);
    return new Result(
        medianTime() / (double) ONE_WAY,
        perWrite(traffic.messages()),
        perWrite(traffic.bytes()),
        (double) WRITES * testbed.nodes() / traffic.flushes());
  }

  private long medianTime() {
    Arrays.sort(took);
    return took[WRITES / 2];
  }

  private static double perWrite(long count) {
    return count / (double) WRITES;
  }

  private void next() {
    if (begun == WRITES) {
      return;
    }
    int number = begun++;
    long asked = testbed.now();
    testbed.put(
        node,
        "key",
        VALUE,
        (done, at) -> {
          if (!done) {
            throw new IllegalStateException("a write failed in a healthy cluster");
          }
          took[number] = at - asked;
          answered++;
          // The next request is scheduled as a separate event, so that the node does not handle it
          // in the same iteration of its loop that answers the previous one.
          testbed.at(at, this::next);
        });
  }
}
