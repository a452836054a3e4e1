package io.quorate.simulation.experiment;

import io.quorate.base.Bytes;
import io.quorate.consensus.Protocol;
import io.quorate.simulation.world.Regions;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;

/// Offers more large puts than the links of a healthy cluster can carry, and then ends the load.
/// Node 0 leads at first.
public final class Overload {
  /// The load of large puts that overloads the links.
  ///
  /// @param bytesPerSecond the bandwidth of each link
  /// @param origin the node that the clients call; each client waits for its response
  /// @param nanos how long the clients keep writing
  public record Load(long bytesPerSecond, int origin, int clients, int valueBytes, long nanos) {}

  /// How the cluster has coped with the overload.
  ///
  /// @param useful the bytes of written values, as a share of what one link can carry
  /// @param copies how often a value has crossed the same link, at most
  /// @param leaderships the number of leaderships that began
  /// @param recovery nanoseconds from the end of the load until a new small put had succeeded; -1
  ///   if none did within a minute
  public record Result(double useful, int copies, int failed, int leaderships, long recovery) {}

  private static final long SECOND = 1_000_000_000;

  /// The prefix of all keys. Each key is this prefix and five digits, so that its put can be found
  /// in a network frame.
  private static final String PREFIX = "overload-";

  private static final int KEY_LENGTH = PREFIX.length() + 5;

  private final Testbed testbed;
  private final Load load;
  private final Map<String, Integer> crossings = new TreeMap<>();

  /// The time from which the write rate is measured. By then the queues are full.
  private final long steadyFrom;

  private final long end;
  private int begun;
  private int failed;
  private long writtenBytes;

  private Overload(Testbed testbed, Load load) {
    this.testbed = testbed;
    this.load = load;
    this.steadyFrom = testbed.now() + load.nanos / 4;
    this.end = testbed.now() + load.nanos;
  }

  public static Result measure(
      long seed, int nodes, Protocol protocol, Regions regions, Load load) {
    var testbed = Start.led(seed, nodes, protocol);
    testbed.spread(regions);
    testbed.narrow(load.bytesPerSecond);
    return new Overload(testbed, load).measure();
  }

  private Result measure() {
    testbed.onFrame(this::countCrossings);
    int leaderships = testbed.leaderships();
    for (int i = 0; i < load.clients; i++) {
      next();
    }
    testbed.run(load.nanos);
    var probes = new Probes(testbed, 8);
    probes.since(end);
    probes.begin(SECOND / 4, node -> node == load.origin);
    boolean hasRecovered = testbed.runUntil(() -> probes.firstAnswer() >= 0, 60 * SECOND);
    return new Result(
        writtenBytes / (load.bytesPerSecond * ((end - steadyFrom) / (double) SECOND)),
        crossings.values().stream().max(Integer::compare).orElse(0),
        failed,
        testbed.leaderships() - leaderships,
        hasRecovered ? probes.firstAnswer() - end : -1);
  }

  private void next() {
    if (testbed.now() < end) {
      var key = PREFIX + (10_000 + begun++);
      testbed.put(load.origin, key, load.valueBytes, this::onAnswer);
    }
  }

  private void onAnswer(boolean done, long at) {
    failed += done ? 0 : 1;
    writtenBytes += done && at >= steadyFrom && at < end ? load.valueBytes : 0;
    testbed.at(at + (done ? 0 : SECOND / 10), this::next);
  }

  private void countCrossings(String link, Bytes frame) {
    var text = new String(frame.toArray(), StandardCharsets.ISO_8859_1);
    for (int at = text.indexOf(PREFIX); at >= 0; at = text.indexOf(PREFIX, at + KEY_LENGTH)) {
      crossings.merge(link + text.substring(at, at + KEY_LENGTH), 1, Integer::sum);
    }
  }
}
