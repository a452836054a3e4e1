package io.quorate.cli.compare;

import io.quorate.consensus.Protocol;
import io.quorate.node.settings.Protocols;
import io.quorate.services.rpc.Consistency.Level;
import io.quorate.simulation.experiment.Cost;
import io.quorate.simulation.experiment.Partition;
import io.quorate.simulation.experiment.Partitions;
import io.quorate.simulation.experiment.ReadCost;
import io.quorate.simulation.experiment.RegionCost;
import io.quorate.simulation.experiment.Takeover;
import io.quorate.simulation.world.Regions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ToDoubleFunction;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// Measures clusters in the simulator. The same seeds give the same figures.
public final class SimulatedPart {
  /// Few seeds are enough, because the cost of a write hardly depends on the seed.
  private static final int COST_SEEDS = 5;

  /// The latency of reads hardly depends on the seed either, and there are many levels.
  private static final int READ_SEEDS = 2;

  /// Few seeds are enough, because the message delay dominates.
  private static final int APART_SEEDS = 10;

  /// The times of calls between regions hardly depend on the seed.
  private static final int REGION_SEEDS = 4;

  private static final double MILLISECOND = 1e6;

  /// The runs in their order. Later rounds skip the runs that would begin after the time limit.
  private final List<List<FutureTask<?>>> rounds = new ArrayList<>();

  private final long endNanos;

  private volatile boolean isShortened;

  private final List<Integer> sizes;
  private final @Nullable Regions regions;
  private final long[] seeds;
  private final Progress progress;
  private final List<Metric> metrics = new ArrayList<>();
  private final List<PartitionFigure> partitions = new ArrayList<>();
  private final AtomicInteger done = new AtomicInteger();
  private final AtomicInteger all = new AtomicInteger();

  /// @param sizes the cluster sizes
  /// @param regions null for none
  /// @param first the first seed
  /// @param count the number of seeds
  /// @param limit after this time, only runs that are needed for a recommendation begin
  public SimulatedPart(
      List<Integer> sizes,
      @Nullable Regions regions,
      long first,
      long count,
      Duration limit,
      Progress progress) {
    this.sizes = sizes;
    this.regions = regions;
    this.endNanos = System.nanoTime() + limit.toNanos();
    this.seeds = LongStream.range(first, first + count).toArray();
    for (int i = 0; i < seeds.length; i++) {
      rounds.add(new ArrayList<>());
    }
    this.progress = progress;
  }

  /// Whether there was no time for all seeds.
  public boolean isShortened() {
    return isShortened;
  }

  public List<Metric> metrics() {
    return metrics;
  }

  public List<PartitionFigure> partitions() {
    return partitions;
  }

  private record Case(String protocol, int nodes) {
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

  /// The results of one experiment by case, in the order of the seeds. Empty where there was no
  /// time.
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

  /// Plans runs of all clusters.
  ///
  /// @param isNeeded whether fewer runs could not show a difference
  /// @param most the maximum number of seeds
  private <T> Results<T> plan(boolean isNeeded, int most, Experiment<T> experiment) {
    var results = new Results<T>();
    for (int nodes : sizes) {
      for (var protocol : Protocols.names()) {
        var one = new Case(protocol, nodes);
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

    var inRegions = regions == null ? null : new RegionRuns(regions);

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
      inRegions.addMetrics();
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

  private record RegionTimes(
      LongSummaryStatistics puts, LongSummaryStatistics gets, double delayedPut, double localGet) {}

  /// The runs with the user's round trips.
  private final class RegionRuns {
    private static final int CLIENTS = 8;

    private final Results<RegionTimes> calls;
    private final Results<Long> processEnds;
    private final Results<Long> hostIsCutOff;

    RegionRuns(Regions layout) {
      calls =
          plan(
              true,
              REGION_SEEDS,
              (seed, one) -> times(new RegionCost(seed, one.nodes, one.agreeing(), layout)));
      processEnds = plan(true, APART_SEEDS, takeover(Takeover.Cause.PROCESS_ENDS, layout));
      hostIsCutOff = plan(true, APART_SEEDS, takeover(Takeover.Cause.HOST_IS_CUT_OFF, layout));
    }

    private static RegionTimes times(RegionCost cost) {
      var puts = cost.measure(RegionCost.Call.PUT, CLIENTS);
      var gets = cost.measure(RegionCost.Call.GET, CLIENTS);
      cost.readLocally(gets.getMax());
      double delayedPut = cost.measure(RegionCost.Call.PUT, CLIENTS).getAverage();
      return new RegionTimes(puts, gets, delayedPut, cost.meanGetBesidePuts());
    }

    private static Experiment<Long> takeover(Takeover.Cause cause, Regions layout) {
      return (seed, one) ->
          found(Takeover.measure(seed, one.nodes, one.agreeing(), cause, layout), seed, one);
    }

    void addMetrics() throws InterruptedException {
      metric(Measure.REGION_PUT, calls, times -> times.puts.getAverage() / MILLISECOND);
      metric(Measure.REGION_PUT_SLOWEST, calls, times -> times.puts.getMax() / MILLISECOND);
      metric(Measure.REGION_GET, calls, times -> times.gets.getAverage() / MILLISECOND);
      metric(Measure.REGION_GET_SLOWEST, calls, times -> times.gets.getMax() / MILLISECOND);
      metric(Measure.REGION_DELAYED_PUT, calls, times -> times.delayedPut / MILLISECOND);
      metric(Measure.REGION_LOCAL_GET, calls, times -> times.localGet / MILLISECOND);
      metric(Measure.REGION_TAKEOVER_PROCESS, processEnds, nanos -> nanos / MILLISECOND);
      metric(Measure.REGION_TAKEOVER_HOST, hostIsCutOff, nanos -> nanos / MILLISECOND);
    }
  }

  private static Experiment<Double> read(Level level, boolean atLeader) {
    return (seed, one) -> ReadCost.measure(seed, one.nodes, one.agreeing(), level, atLeader);
  }

  /// Requires that all clusters found a new leader. Otherwise there is a bug, and nothing to
  /// compare.
  private static Experiment<Long> takeover(Takeover.Cause cause) {
    return (seed, one) ->
        found(Takeover.measure(seed, one.nodes, one.agreeing(), cause), seed, one);
  }

  /// The loss of the leader's process, at a given round-trip time in milliseconds.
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
