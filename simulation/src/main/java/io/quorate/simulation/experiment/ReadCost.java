package io.quorate.simulation.experiment;

import io.quorate.consensus.Protocol;
import io.quorate.services.rpc.Consistency;
import java.util.Arrays;

/// Measures the latency of reads in one-way delays, while another client writes. Each node has a
/// client of its own, and the one-way delay between nodes is exactly a millisecond.
public final class ReadCost {
  /// The maximum staleness that the bounded reads allow, in nanoseconds.
  public static final long MAX_STALENESS = 100_000_000;

  private static final long SECOND = 1_000_000_000;
  private static final int READS = 200;
  private static final long WRITE_INTERVAL = 5 * Cost.ONE_WAY;
  private static final long READ_INTERVAL = 7 * Cost.ONE_WAY;

  private final Testbed testbed;
  private final int writer;
  private final int reader;
  private final Consistency.Level level;
  private final long[] took = new long[READS];
  private long seen;
  private int answered;

  private ReadCost(Testbed testbed, int writer, int reader, Consistency.Level level) {
    this.testbed = testbed;
    this.writer = writer;
    this.reader = reader;
    this.level = level;
  }

  /// Measures reads of one consistency level, at the leader or at a follower.
  ///
  /// @return the mean latency of a read in one-way delays
  public static double measure(
      long seed, int nodes, Protocol protocol, Consistency.Level level, boolean atLeader) {
    var testbed = Start.led(seed, nodes, protocol);
    testbed.steady(Cost.ONE_WAY, 0);
    int leader = testbed.leader();
    int follower = (leader + 1) % nodes;
    return new ReadCost(testbed, leader, atLeader ? leader : follower, level).mean();
  }

  /// Cuts off a follower, and reads there a second later.
  ///
  /// @return whether the read is answered within 10 s
  public static boolean isAnsweredWhenCutOff(
      long seed, int nodes, Protocol protocol, Consistency.Level level) {
    var testbed = Start.led(seed, nodes, protocol);
    int follower = (testbed.leader() + 1) % nodes;
    for (int other = 0; other < nodes; other++) {
      if (other != follower) {
        testbed.way(follower, other, false);
        testbed.way(other, follower, false);
      }
    }
    testbed.run(SECOND);
    var read = new ReadCost(testbed, follower, follower, level);
    read.next();
    return testbed.runUntil(() -> read.answered > 0, 10 * SECOND);
  }

  private double mean() {
    write();
    testbed.run(SECOND);
    for (int i = 0; i < READS; i++) {
      testbed.at(testbed.now() + i * READ_INTERVAL, this::next);
    }
    if (!testbed.runUntil(() -> answered == READS, 60 * SECOND)) {
      throw new IllegalStateException(
          "%s of %s reads succeeded in a healthy cluster".formatted(answered, READS));
    }
    return Arrays.stream(took).average().orElseThrow() / Cost.ONE_WAY;
  }

  private void write() {
    testbed.put(writer, "key", Cost.VALUE, (done, at) -> {});
    testbed.at(testbed.now() + WRITE_INTERVAL, this::write);
  }

  private void next() {
    long asked = testbed.now();
    var consistency =
        new Consistency(
            level,
            level == Consistency.Level.SEQUENTIAL ? seen : 0,
            level == Consistency.Level.BOUNDED ? MAX_STALENESS : 0);
    testbed.get(
        reader,
        "key",
        consistency,
        (revision, at) -> {
          seen = Math.max(seen, revision);
          took[answered++] = at - asked;
        });
  }
}
