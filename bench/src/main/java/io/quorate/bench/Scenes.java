package io.quorate.bench;

import io.grpc.Channel;
import io.quorate.bench.Load.Kind;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/// Measures one system, and adds the results to the table.
final class Scenes {
  /// The duration of the measurements.
  ///
  /// @param seconds duration of a row
  /// @param warmUp seconds of warm-up for each kind of request
  /// @param manyKeysWarmUp seconds of warm-up with puts to random keys
  /// @param pairs how often the load is measured without and with a [Crowd]
  record Sizes(int seconds, int warmUp, int manyKeysWarmUp, int pairs) {}

  private static final List<Integer> IN_FLIGHT = List.of(1, 16, 64, 256);
  private static final String FAIL_OVER = "ms until writes succeed after SIGKILL of the leader";
  private static final String MEMORY = "memory of all three with a million keys, MB";
  private static final String CROWD =
      String.format(
          Locale.ROOT, "beside %,d watchers and %,d leases", Crowd.WATCHERS, Crowd.LEASES);

  private static final int CROWD_IN_FLIGHT = 256;
  private static final String HOT = "puts, hot key, %s in flight".formatted(CROWD_IN_FLIGHT);
  private static final String RANDOM = "puts, random keys, %s in flight".formatted(CROWD_IN_FLIGHT);

  /// Rows with a [Crowd] take this many times longer, because compactions change the rates for ten
  /// seconds or more.
  private static final int CROWD_LENGTH = 5;

  /// Time for garbage collections and compactions after a load.
  private static final int REST_MILLIS = 10_000;

  private final Contender contender;
  private final Load load;
  private final Table table;
  private final Pattern rows;
  private final Sizes sizes;

  interface Run {
    Load.Result run() throws Exception;
  }

  /// @param rows selects the rows of the load whose names contain a match
  Scenes(Contender contender, Load load, Table table, Pattern rows, Sizes sizes) {
    this.contender = contender;
    this.load = load;
    this.table = table;
    this.rows = rows;
    this.sizes = sizes;
  }

  private static void progress(String what) {
    System.err.println(what);
  }

  /// Warms up the leader and a follower. [FirstMinute] measures a cold cluster.
  void warmUp() throws Exception {
    int leader = contender.awaitLeader();
    var nodes = List.of(leader, follower(leader));
    for (var node : nodes) {
      for (var kind : Kind.COMMON) {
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
  long load() throws Exception {
    int leader = contender.awaitLeader();
    long term = contender.status(leader).getRaftTerm();
    for (var kind : Kind.COMMON) {
      for (int inFlight : IN_FLIGHT) {
        hotKey(kind, "leader", leader, inFlight);
      }
    }
    for (var kind : Kind.COMMON) {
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

  /// Measures three rows of [#load], after a warm-up of only their requests.
  void small() throws Exception {
    int leader = contender.awaitLeader();
    ManyKeys.putRandom(contender.channel(leader), 64, sizes.manyKeysWarmUp / 2);
    for (var kind : List.of(Kind.PUT, Kind.GET)) {
      load.run(kind, contender.port(leader), 64, 2 * sizes.warmUp);
      hotKey(kind, "leader", leader, 64);
    }
    randomKeys("leader", leader, 64);
  }

  /// Measures reads at each consistency level.
  void levels() throws Exception {
    int leader = contender.awaitLeader();
    var levels = List.of(Kind.GET, Kind.SEQUENTIAL_GET, Kind.BOUNDED_GET, Kind.SERIALIZABLE_GET);
    for (int inFlight : List.of(1, 64)) {
      for (var kind : levels) {
        hotKey(kind, "leader", leader, inFlight);
        hotKey(kind, "follower", follower(leader), inFlight);
      }
    }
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

  /// @return answers per second
  double measured(String name, Kind kind, Run run) throws Exception {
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

  /// Measures the same puts without and with a [Crowd], in turn. The first crowd is only a warm-up,
  /// because it makes the JVM compile code again for ten seconds.
  void crowd() throws Exception {
    int leader = contender.awaitLeader();
    try (var first = new Crowd(contender.channel(follower(leader)))) {
      load.run(Kind.PUT, contender.port(leader), CROWD_IN_FLIGHT, sizes.manyKeysWarmUp / 2);
      ManyKeys.putRandom(contender.channel(leader), CROWD_IN_FLIGHT, sizes.manyKeysWarmUp / 2);
      progress(String.format(Locale.ROOT, "  warmed up with %,d events", first.events()));
    }
    for (int pair = 0; pair < sizes.pairs; pair++) {
      double hot = hotPuts("alone", leader);
      double random = randomPuts("alone", leader);
      try (var crowd = new Crowd(contender.channel(follower(leader)))) {
        ofRateAlone(HOT, hotPuts(CROWD, leader) / hot);
        ofRateAlone(RANDOM, randomPuts(CROWD, leader) / random);
        progress(
            String.format(
                Locale.ROOT, "  %,d events, %,d keep-alives", crowd.events(), crowd.kept()));
      }
    }
  }

  private double hotPuts(String how, int node) throws Exception {
    return measured(
        HOT + ", " + how,
        Kind.PUT,
        () ->
            load.run(
                Kind.PUT, contender.port(node), CROWD_IN_FLIGHT, CROWD_LENGTH * sizes.seconds));
  }

  private double randomPuts(String how, int node) throws Exception {
    return measured(
        RANDOM + ", " + how,
        Kind.PUT,
        () ->
            ManyKeys.putRandom(
                contender.channel(node), CROWD_IN_FLIGHT, CROWD_LENGTH * sizes.seconds));
  }

  private void ofRateAlone(String loads, double part) {
    table.add("%s, %s: rate relative to alone".formatted(loads, CROWD), contender.system, part);
  }

  /// Measures puts and gets of random keys at the leader, after a warm-up.
  ///
  /// @param how names the rows
  /// @return answers per second, by the name of the load
  Map<String, Double> putsAndGets(Channel leader, String how) throws Exception {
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
  void failOver(int kills) throws Exception {
    for (int i = 0; i < kills; i++) {
      double millis = FailOver.once(contender);
      progress(
          String.format(
              Locale.ROOT, "  writes succeed again %.0f ms after SIGKILL of the leader", millis));
      table.add(FAIL_OVER, contender.system, millis);
    }
  }

  /// Measures the memory of a new cluster with a million keys.
  void memory() throws Exception {
    var result = ManyKeys.putAll(contender.channel(contender.awaitLeader()), 256);
    progress(
        String.format(Locale.ROOT, "  %,d keys put, %,.0f/s", result.count(), result.perSecond()));
    Thread.sleep(REST_MILLIS);
    double megabytes = Usage.of(contender.pids()).residentBytes() / 1e6;
    progress(String.format(Locale.ROOT, "  %s: %,.0f", MEMORY, megabytes));
    table.add(MEMORY, contender.system, megabytes);
  }
}
