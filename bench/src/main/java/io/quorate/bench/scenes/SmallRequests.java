package io.quorate.bench.scenes;

import io.grpc.Channel;
import io.quorate.bench.load.H2load;
import io.quorate.bench.load.H2load.Kind;
import io.quorate.bench.load.ManyKeys;
import io.quorate.bench.load.Result;
import io.quorate.bench.report.Table;
import io.quorate.bench.systems.Contender;
import io.quorate.bench.systems.Usage;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/// The scenes `small`, `load`, `kill` and `security`: puts and gets of small values on one cluster.
public final class SmallRequests {
  /// The duration of the measurements.
  ///
  /// @param seconds duration of a row
  /// @param warmUp seconds of warm-up for each kind of request
  /// @param manyKeysWarmUp seconds of warm-up with puts to random keys
  public record Sizes(int seconds, int warmUp, int manyKeysWarmUp) {}

  private static final List<Integer> IN_FLIGHT = List.of(1, 16, 64, 256);
  private static final String FAIL_OVER = "ms until writes succeed after SIGKILL of the leader";

  private final Contender contender;
  private final H2load load;
  private final Table table;
  private final Pattern rows;
  private final Sizes sizes;

  private interface Run {
    Result run() throws Exception;
  }

  /// Prepares the measurements on a running cluster.
  ///
  /// @param rows selects the rows of the load whose names contain a match
  public SmallRequests(Contender contender, H2load load, Table table, Pattern rows, Sizes sizes) {
    this.contender = contender;
    this.load = load;
    this.table = table;
    this.rows = rows;
    this.sizes = sizes;
  }

  private static void progress(String what) {
    System.err.println(what);
  }

  /// Warms up the leader and a follower.
  public void warmUp() throws Exception {
    int leader = contender.awaitLeader();
    var nodes = List.of(leader, follower(leader));
    for (var node : nodes) {
      for (var kind : Kind.values()) {
        load.run(kind, contender.port(node), 64, sizes.warmUp);
      }
    }
    for (var node : nodes) {
      ManyKeys.putRandom(
          contender.channel(node), 256, sizes.manyKeysWarmUp); // also warms up the generator
    }
  }

  private static int follower(int leader) {
    return (leader + 1) % Contender.NODES;
  }

  /// Measures each kind of request, through the leader and through a follower.
  ///
  /// @return how much the term has increased meanwhile
  public long load() throws Exception {
    int leader = contender.awaitLeader();
    long term = contender.status(leader).getRaftTerm();
    for (var kind : Kind.values()) {
      for (int inFlight : IN_FLIGHT) {
        hotKey(kind, "leader", leader, inFlight);
      }
    }
    for (var kind : Kind.values()) {
      for (int inFlight : List.of(16, 256)) {
        hotKey(kind, "follower", follower(leader), inFlight);
      }
    }
    for (int inFlight : List.of(64, 256)) {
      randomKeys("leader", leader, inFlight);
    }
    for (int inFlight : List.of(64, 256)) {
      randomKeys("follower", follower(leader), inFlight);
    }
    return contender.status(contender.awaitLeader()).getRaftTerm() - term;
  }

  /// Runs three of the measurements of [#load], after a warm-up that uses only their kinds of
  /// requests.
  public void small() throws Exception {
    int leader = contender.awaitLeader();
    ManyKeys.putRandom(contender.channel(leader), 64, sizes.manyKeysWarmUp / 2);
    for (var kind : List.of(Kind.PUT, Kind.GET)) {
      load.run(kind, contender.port(leader), 64, 2 * sizes.warmUp);
      hotKey(kind, "leader", leader, 64);
    }
    randomKeys("leader", leader, 64);
  }

  private void hotKey(Kind kind, String where, int node, int inFlight) throws Exception {
    row(
        "%s, %s, hot key, %s in flight".formatted(kind.label, where, inFlight),
        kind,
        () -> load.run(kind, contender.port(node), inFlight, sizes.seconds));
  }

  private void randomKeys(String where, int node, int inFlight) throws Exception {
    row(
        "puts, %s, random keys, %s in flight".formatted(where, inFlight),
        Kind.PUT,
        () -> ManyKeys.putRandom(contender.channel(node), inFlight, sizes.seconds));
  }

  private void row(String name, Kind kind, Run run) throws Exception {
    if (rows.matcher(name).find()) {
      measured(name, kind, run);
    }
  }

  /// Runs one load, adds its rows to the table, and returns its answers per second.
  private double measured(String name, Kind kind, Run run) throws Exception {
    var before = Usage.of(contender.pids());
    var result = run.run();
    var after = Usage.of(contender.pids());
    var system = contender.system;
    progress(String.format(Locale.ROOT, "  %-60s %,10.0f/s", name, result.perSecond()));
    table.add(name + ": per second", system, result.perSecond());
    table.add(name + ": p50 us", system, (double) result.p50());
    table.add(name + ": p99 us", system, (double) result.p99());
    double count = Math.max(1, result.count());
    table.add(
        name + ": CPU \u00b5s per request",
        system,
        (after.cpuMicros() - before.cpuMicros()) / count);
    if (kind == Kind.PUT) {
      table.add(
          name + ": wake-ups per request", system, (after.wakeUps() - before.wakeUps()) / count);
    }
    return result.perSecond();
  }

  /// Measures puts and gets of random keys at the leader, after a warm-up.
  ///
  /// @param how a description of the setup, which becomes part of the rows' names
  /// @return answers per second, by the name of the load
  public Map<String, Double> putsAndGets(Channel leader, String how) throws Exception {
    ManyKeys.putRandom(leader, 256, sizes.manyKeysWarmUp);
    ManyKeys.getRandom(leader, 256, sizes.manyKeysWarmUp / 4);
    var rates = new LinkedHashMap<String, Double>();
    for (var kind : List.of(Kind.PUT, Kind.GET)) {
      for (int inFlight : List.of(1, 64, 256)) {
        var name = "%s, random keys, %s in flight".formatted(kind.label, inFlight);
        Run run =
            () ->
                kind == Kind.PUT
                    ? ManyKeys.putRandom(leader, inFlight, sizes.seconds)
                    : ManyKeys.getRandom(leader, inFlight, sizes.seconds);
        rates.put(name, measured(name + ", " + how, kind, run));
      }
    }
    return rates;
  }

  /// Kills the leader repeatedly.
  public void failOver(int kills) throws Exception {
    for (int i = 0; i < kills; i++) {
      double millis = FailOver.once(contender);
      progress(
          String.format(
              Locale.ROOT, "  writes succeed again %.0f ms after SIGKILL of the leader", millis));
      table.add(FAIL_OVER, contender.system, millis);
    }
  }
}
