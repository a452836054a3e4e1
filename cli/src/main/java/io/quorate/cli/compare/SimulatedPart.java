package io.quorate.cli.compare;

import static java.util.Objects.requireNonNull;

import io.quorate.consensus.Protocol;
import io.quorate.node.settings.Protocols;
import io.quorate.services.rpc.Consistency.Level;
import io.quorate.simulation.experiment.CommitCost;
import io.quorate.simulation.experiment.Cost;
import io.quorate.simulation.experiment.Partition;
import io.quorate.simulation.experiment.Partitions;
import io.quorate.simulation.experiment.ReadCost;
import io.quorate.simulation.experiment.ReadOption;
import io.quorate.simulation.experiment.RegionCost;
import io.quorate.simulation.experiment.Takeover;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// Measures clusters in the simulator. The same seeds give the same figures.
public final class SimulatedPart {
  /// The maximum number of seeds for measuring the cost of a write. Few are enough, because that
  /// cost hardly depends on the seed.
  private static final int COST_SEEDS = 5;

  /// The maximum number of seeds for measuring reads. Their latency hardly depends on the seed, so
  /// this is just enough for a comparison.
  private static final int READ_SEEDS = 4;

  /// The maximum number of seeds for experiments with nodes that are far apart. Few are enough,
  /// because the message delay dominates.
  private static final int APART_SEEDS = 10;

  private static final double MILLISECOND = 1e6;

  /// The planned simulation runs in their order, with one round for each seed. Later rounds skip
  /// the runs that would begin after the time limit.
  private final List<List<FutureTask<?>>> rounds = new ArrayList<>();

  private final long endNanos;

  private volatile boolean isShortened;

  private final List<Integer> sizes;
  private final @Nullable Demand demand;
  private final long[] seeds;
  private final Progress progress;
  private final List<Metric> metrics = new ArrayList<>();
  private final List<PartitionFigure> partitions = new ArrayList<>();
  private @Nullable Recommendation recommendation;
  private final AtomicInteger done = new AtomicInteger();
  private final AtomicInteger all = new AtomicInteger();

  /// Prepares the simulated experiments, without running them yet.
  ///
  /// @param sizes the cluster sizes
  /// @param demand the user's regions and calls, or null if the user has given none
  /// @param first the first seed
  /// @param count the number of seeds
  /// @param limit after this time, only runs that are needed for a recommendation begin
  public SimulatedPart(
      List<Integer> sizes,
      @Nullable Demand demand,
      long first,
      long count,
      Duration limit,
      Progress progress) {
    this.sizes = sizes;
    this.demand = demand;
    this.endNanos = System.nanoTime() + limit.toNanos();
    this.seeds = LongStream.range(first, first + count).toArray();
    for (int i = 0; i < seeds.length; i++) {
      rounds.add(new ArrayList<>());
    }
    this.progress = progress;
  }

  /// Whether the time limit kept some seeds from running.
  public boolean isShortened() {
    return isShortened;
  }

  public List<Metric> metrics() {
    return metrics;
  }

  public List<PartitionFigure> partitions() {
    return partitions;
  }

  public @Nullable Recommendation recommendation() {
    return recommendation;
  }

  private record Case(String protocol, int nodes, ReadOption reads) {
    Case(String protocol, int nodes) {
      this(protocol, nodes, ReadOption.NONE);
    }

    Protocol agreeing() {
      return Protocols.named(protocol);
    }
  }

  /// Runs all experiments on the given number of threads.
  public void run(int threads) throws InterruptedException {
    try (var pool = Executors.newFixedThreadPool(threads)) {
      try {
        run(pool);
      } finally {
        pool.shutdownNow();
      }
    }
  }

  private interface Experiment<T> {
    T run(long seed, Case of);
  }

  /// The results of one experiment by case, in the order of the seeds. A result is empty if the
  /// time limit kept its run from starting.
  private static final class Results<T> {
    private final LinkedHashMap<Case, List<Future<Optional<T>>>> results = new LinkedHashMap<>();

    List<T> of(Case one) throws InterruptedException {
      var values = new ArrayList<T>();
      for (var future : results.getOrDefault(one, List.of())) {
        try {
          future.get().ifPresent(values::add);
        } catch (ExecutionException e) {
          throw new IllegalStateException("an experiment failed: " + e.getCause(), e);
        }
      }
      return values;
    }
  }

  /// Plans the runs of one experiment, for each protocol and cluster size.
  ///
  /// @param isNeeded whether all seeds must run even after the time limit, because fewer runs could
  ///   not show a difference
  /// @param most the maximum number of seeds
  private <T> Results<T> plan(boolean isNeeded, int most, Experiment<T> experiment) {
    var cases =
        sizes.stream()
            .flatMap(size -> Protocols.names().stream().map(name -> new Case(name, size)));
    return plan(cases.toList(), isNeeded, most, experiment);
  }

  private <T> Results<T> plan(
      Iterable<Case> cases, boolean isNeeded, int most, Experiment<T> experiment) {
    var results = new Results<T>();
    for (var one : cases) {
      var futures = new ArrayList<Future<Optional<T>>>();
      for (int i = 0; i < Math.min(seeds.length, most); i++) {
        int place = i;
        int round = isNeeded ? 0 : i;
        all.incrementAndGet();
        var run = new FutureTask<>(() -> run(experiment, seeds[place], round, one));
        rounds.get(round).add(run);
        futures.add(run);
      }
      results.results.put(one, futures);
    }
    return results;
  }

  private <T> Optional<T> run(Experiment<T> experiment, long seed, int round, Case one) {
    if (round > 0 && System.nanoTime() - endNanos > 0) {
      isShortened = true;
      return Optional.empty();
    }
    var result = experiment.run(seed, one);
    progress.at("simulating", done.incrementAndGet(), all.get());
    return Optional.of(result);
  }

  private void run(ExecutorService pool) throws InterruptedException {
    var costs = new LinkedHashMap<Cost.Load, Results<Cost.Result>>();
    for (var load : Cost.Load.values()) {
      costs.put(
          load,
          plan(
              false,
              COST_SEEDS,
              (seed, one) -> Cost.measure(seed, one.nodes, one.agreeing(), load)));
    }
    var reads = new LinkedHashMap<Measure, Results<Double>>();
    reads.put(Measure.READ_AT_LEADER, plan(false, READ_SEEDS, read(Level.LINEARIZABLE, true)));
    reads.put(Measure.READ_AT_FOLLOWER, plan(false, READ_SEEDS, read(Level.LINEARIZABLE, false)));
    reads.put(Measure.BOUNDED_READ, plan(false, READ_SEEDS, read(Level.BOUNDED, false)));
    reads.put(Measure.SEQUENTIAL_READ, plan(false, READ_SEEDS, read(Level.SEQUENTIAL, false)));
    reads.put(Measure.EVENTUAL_READ, plan(false, READ_SEEDS, read(Level.EVENTUAL, false)));
    var process = plan(true, seeds.length, takeover(Takeover.Cause.PROCESS_ENDS));
    var host = plan(true, seeds.length, takeover(Takeover.Cause.HOST_IS_CUT_OFF));
    var apart100 = plan(true, APART_SEEDS, takeoverApart(100));
    var apart500 = plan(true, APART_SEEDS, takeoverApart(500));
    var elections =
        plan(
            true,
            seeds.length,
            (seed, one) -> Takeover.electionDelays(seed, one.nodes, one.agreeing()));
    var apart = new LinkedHashMap<Partition, Results<Partitions.Result>>();
    for (var partition : Partition.values()) {
      apart.put(
          partition,
          plan(
              false,
              seeds.length,
              (seed, one) -> Partitions.measure(seed, one.nodes, one.agreeing(), partition)));
    }

    var inRegions = demand == null ? null : new RegionRuns(demand);

    rounds.forEach(round -> round.forEach(pool::execute));

    for (var entry : costs.entrySet()) {
      costs(entry.getKey(), entry.getValue());
    }
    for (var entry : reads.entrySet()) {
      metric(entry.getKey(), entry.getValue(), delays -> delays);
    }
    metric(Measure.TAKEOVER_PROCESS, process, nanos -> nanos / MILLISECOND);
    metric(Measure.TAKEOVER_HOST, host, nanos -> nanos / MILLISECOND);
    metric(Measure.TAKEOVER_APART, apart100, nanos -> nanos / MILLISECOND);
    metric(Measure.TAKEOVER_FAR, apart500, nanos -> nanos / MILLISECOND);
    metric(Measure.ELECTION_DELAYS, elections, delays -> delays);
    if (inRegions != null) {
      recommendation = inRegions.collect();
    }
    for (int nodes : sizes) {
      for (var entry : apart.entrySet()) {
        for (var protocol : Protocols.names()) {
          var runs = entry.getValue().of(new Case(protocol, nodes));
          partitions.add(partition(entry.getKey(), nodes, protocol, runs));
        }
      }
    }
  }

  /// The simulation runs in the user's regions. Each combination of protocol, cluster size and read
  /// option runs in its best [Layout].
  private final class RegionRuns {
    private final Demand wanted;
    private final LinkedHashMap<Case, Layout> layouts = new LinkedHashMap<>();
    private final Results<List<Choice.Times>> calls;
    private final Results<Long> processEnds;
    private final Results<Long> hostIsCutOff;

    RegionRuns(Demand wanted) {
      this.wanted = wanted;
      for (int nodes : sizes) {
        for (var reads : ReadOption.values()) {
          var layout = Layout.best(wanted, nodes, reads);
          Protocols.names().stream()
              .filter(name -> reads.isSupportedBy(Protocols.named(name)))
              .forEach(name -> layouts.put(new Case(name, nodes, reads), layout));
        }
      }
      // One seed is enough, because the round trips decide the time of a call.
      calls = plan(layouts.keySet(), true, 1, this::times);
      processEnds = takeovers(Takeover.Cause.PROCESS_ENDS);
      hostIsCutOff = takeovers(Takeover.Cause.HOST_IS_CUT_OFF);
    }

    private Layout layout(Case one) {
      return requireNonNull(layouts.get(one));
    }

    private RegionCost group(long seed, Case one) {
      return RegionCost.ofGroup(seed, one.agreeing(), layout(one).distances(), one.reads);
    }

    private List<Choice.Times> times(long seed, Case one) {
      var group = group(seed, one);
      long[] puts =
          IntStream.range(0, one.nodes)
              .mapToLong(node -> group.measure(RegionCost.Call.PUT, node, 1))
              .toArray();
      var gets = group.meanGetsBeside(wanted.writesPerSecond());
      return layout(one).times(gets::get, node -> puts[node]);
    }

    private Results<Long> takeovers(Takeover.Cause cause) {
      Experiment<Long> takeover = (seed, one) -> found(group(seed, one).takeover(cause), seed, one);
      return plan(layouts.keySet(), true, APART_SEEDS, takeover);
    }

    Recommendation collect() throws InterruptedException {
      metric(Measure.REGION_TAKEOVER_PROCESS, processEnds, nanos -> nanos / MILLISECOND);
      metric(Measure.REGION_TAKEOVER_HOST, hostIsCutOff, nanos -> nanos / MILLISECOND);
      var choices = new ArrayList<Choice>();
      for (var one : layouts.keySet()) {
        choices.add(
            new Choice(
                one.protocol,
                layout(one).voters().stream().map(wanted.names()::get).toList(),
                one.reads,
                one.reads.delayMillis(layout(one).distances()),
                calls.of(one).getFirst(),
                samples(processEnds.of(one), nanos -> nanos / MILLISECOND),
                samples(hostIsCutOff.of(one), nanos -> nanos / MILLISECOND)));
      }
      var ranked = Recommendation.of(wanted, choices);
      var best = List.copyOf(layouts.keySet()).get(choices.indexOf(ranked.best()));
      return ranked.withCommits(commits(best));
    }

    private List<Recommendation.Commits> commits(Case one) {
      var cost = new CommitCost(seeds[0], one.agreeing(), layout(one).distances(), one.reads);
      return layout(one)
          .times(node -> cost.measure(node, true), node -> cost.measure(node, false))
          .stream()
          .map(each -> new Recommendation.Commits(each.region(), each.write(), each.read()))
          .toList();
    }
  }

  private static Experiment<Double> read(Level level, boolean atLeader) {
    return (seed, one) -> ReadCost.measure(seed, one.nodes, one.agreeing(), level, atLeader);
  }

  /// Returns the experiment that measures the fail-over after the loss of the leader. It fails if a
  /// cluster finds no new leader. That would be a bug, and would leave nothing to compare.
  private static Experiment<Long> takeover(Takeover.Cause cause) {
    return (seed, one) ->
        found(Takeover.measure(seed, one.nodes, one.agreeing(), cause), seed, one);
  }

  /// Returns the experiment that measures the fail-over after the leader's process ends, at a given
  /// round-trip time in milliseconds.
  private static Experiment<Long> takeoverApart(int roundTrip) {
    var cause = Takeover.Cause.PROCESS_ENDS;
    var surroundings = new Takeover.Environment((long) (roundTrip * MILLISECOND), 0);
    return (seed, one) ->
        found(Takeover.measure(seed, one.nodes, one.agreeing(), cause, surroundings), seed, one);
  }

  private static long found(long nanos, long seed, Case one) {
    if (nanos < 0) {
      throw new IllegalStateException(
          "%s of %s nodes, seed %s: no write succeeded within a minute after the loss of the leader"
              .formatted(one.protocol, one.nodes, seed));
    }
    return nanos;
  }

  private void costs(Cost.Load load, Results<Cost.Result> results) throws InterruptedException {
    switch (load) {
      case LEADER_ALONE -> {
        metric(Measure.DELAYS_AT_LEADER, results, Cost.Result::delays);
        metric(Measure.MESSAGES_ALONE, results, Cost.Result::messages);
        metric(Measure.BYTES_ALONE, results, Cost.Result::bytes);
        metric(Measure.WRITES_PER_FLUSH_ALONE, results, Cost.Result::writesPerFlush);
      }
      case FOLLOWER_ALONE -> metric(Measure.DELAYS_AT_FOLLOWER, results, Cost.Result::delays);
      case LEADER_BUSY -> {
        metric(Measure.MESSAGES_BUSY, results, Cost.Result::messages);
        metric(Measure.BYTES_BUSY, results, Cost.Result::bytes);
        metric(Measure.WRITES_PER_FLUSH_BUSY, results, Cost.Result::writesPerFlush);
      }
    }
  }

  private <T> void metric(Measure measure, Results<T> results, ToDoubleFunction<T> figure)
      throws InterruptedException {
    for (int nodes : sizes) {
      var of = new LinkedHashMap<String, Samples>();
      for (var protocol : Protocols.names()) {
        of.put(protocol, samples(results.of(new Case(protocol, nodes)), figure));
      }
      metrics.add(new Metric(measure, nodes, of));
    }
  }

  private static <T> Samples samples(List<T> runs, ToDoubleFunction<T> figure) {
    return Samples.of(runs.stream().map(figure::applyAsDouble).toList());
  }

  private static PartitionFigure partition(
      Partition partition, int nodes, String protocol, List<Partitions.Result> runs) {
    return new PartitionFigure(
        partition,
        nodes,
        protocol,
        runs.size(),
        (int) runs.stream().filter(Partitions.Result::isBackInTime).count(),
        samples(runs, run -> run.longestGap() / MILLISECOND),
        samples(runs, Partitions.Result::answering),
        samples(runs, Partitions.Result::leaderships),
        samples(runs, Partitions.Result::terms));
  }
}
