package io.quorate.simulation.experiment;

import java.util.Arrays;
import java.util.function.IntPredicate;

/// Probes the availability of a cluster with one client per node, which puts at fixed intervals. It
/// keeps statistics about the puts from a given time on.
final class Probes {
  private final Testbed testbed;
  private final int value;
  private final long[] lastAskedAndAnswered;
  private long since = Long.MAX_VALUE;
  private long firstAnswer = -1;
  private long lastAnswer;
  private long longestGap;

  /// Creates the probing clients, without starting them.
  ///
  /// @param value size of a value in bytes
  Probes(Testbed testbed, int value) {
    this.testbed = testbed;
    this.value = value;
    this.lastAskedAndAnswered = new long[testbed.nodes()];
    Arrays.fill(lastAskedAndAnswered, -1);
  }

  /// Starts to put at these nodes.
  ///
  /// @param every interval between two puts at a node in nanoseconds
  void begin(long every, IntPredicate nodes) {
    for (int node = 0; node < testbed.nodes(); node++) {
      if (nodes.test(node)) {
        put(node);
      }
    }
    testbed.at(testbed.now() + every, () -> begin(every, nodes));
  }

  private void put(int node) {
    long asked = testbed.now();
    testbed.put(
        node,
        "probe",
        value,
        (done, at) -> {
          if (done && asked >= since) {
            onAnswer(node, asked, at);
          }
        });
  }

  private void onAnswer(int node, long asked, long at) {
    if (firstAnswer < 0) {
      firstAnswer = at;
    }
    longestGap = Math.max(longestGap, at - lastAnswer);
    lastAnswer = Math.max(lastAnswer, at);
    lastAskedAndAnswered[node] = Math.max(lastAskedAndAnswered[node], asked);
  }

  /// Restricts the statistics to the puts that begin at or after the given time.
  void since(long time) {
    since = time;
    lastAnswer = time;
  }

  /// Returns the time of the first successful put among those that [#since] counts, or -1.
  long firstAnswer() {
    return firstAnswer;
  }

  /// The longest time without a response at any node so far.
  long longestGap() {
    return Math.max(longestGap, testbed.now() - lastAnswer);
  }

  /// The number of nodes that have answered a put that began after this time.
  int answering(long after) {
    return (int) Arrays.stream(lastAskedAndAnswered).filter(asked -> asked >= after).count();
  }
}
