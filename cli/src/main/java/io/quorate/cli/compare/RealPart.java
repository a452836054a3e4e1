package io.quorate.cli.compare;

import com.google.protobuf.ByteString;
import io.quorate.api.KVGrpc;
import io.quorate.api.PutRequest;
import io.quorate.cli.local.LocalCluster;
import io.quorate.node.settings.Protocols;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// Measures the protocols with real server processes on this machine.
///
/// Each round measures every protocol on a new cluster, so that noise affects all of them equally.
/// A round gives one sample per measure, except that each kill of a leader gives its own.
public final class RealPart {
  /// How much work the measurement of real processes does.
  ///
  /// @param rounds the number of rounds
  /// @param warmUp the duration of the warm-up load in each round
  /// @param each the duration of each measurement
  /// @param kills the number of times that each round kills the leader
  public record Workload(int rounds, Duration warmUp, Duration each, int kills) {
    public static final Workload USUAL =
        new Workload(4, Duration.ofSeconds(2), Duration.ofSeconds(1), 2);
    public static final Workload QUICK =
        new Workload(1, Duration.ofSeconds(1), Duration.ofMillis(500), 1);
  }

  private static final int CLIENTS = 64;
  private static final int PUT_EVERY_MILLIS = 5;
  private static final int PUTS_BEFORE_KILL = 20;
  private static final long BACK_WITHIN = TimeUnit.SECONDS.toNanos(30);
  private static final double NANOS_PER_MILLI = 1e6;

  private final List<String> program;
  private final Path parent;
  private final Workload effort;
  private final Progress progress;
  private final Map<Measure, LinkedHashMap<String, List<Double>>> figures =
      new EnumMap<>(Measure.class);

  /// Prepares the measurements, without starting a cluster yet.
  ///
  /// @param program the command line of `quorate server`, without flags
  /// @param parent the parent of the temporary data directories
  public RealPart(List<String> program, Path parent, Workload effort, Progress progress) {
    this.program = program;
    this.parent = parent;
    this.effort = effort;
    this.progress = progress;
  }

  /// Runs all rounds of measurements, each with a new cluster for every protocol.
  ///
  /// @throws IOException if a cluster fails
  public void run() throws IOException, InterruptedException {
    progress.at("warming up", 0, 1);
    LoadWarmUp.run(CLIENTS, effort.warmUp);
    int all = effort.rounds * Protocols.names().size();
    int done = 0;
    for (int round = 0; round < effort.rounds; round++) {
      for (var protocol : inTurn(round)) {
        progress.at("measuring three processes with " + protocol, done++, all);
        try (var cluster = new LocalCluster(program, protocol, parent)) {
          measure(cluster, protocol);
        }
      }
    }
  }

  /// Rotates the order of the protocols, so that each round begins with another one.
  private static List<String> inTurn(int round) {
    var names = new ArrayList<>(Protocols.names());
    Collections.rotate(names, -round);
    return names;
  }

  private void measure(LocalCluster cluster, String protocol)
      throws IOException, InterruptedException {
    var channel = cluster.channel(cluster.awaitLeader());
    RealLoad.puts(channel, CLIENTS).run(effort.warmUp);
    var alone = RealLoad.puts(channel, 1).run(effort.each);
    add(Measure.PUTS_ALONE, protocol, alone.perSecond());
    add(Measure.PUT_P50_ALONE, protocol, alone.p50());
    add(Measure.PUT_P99_ALONE, protocol, alone.p99());
    var busy = RealLoad.puts(channel, CLIENTS).run(effort.each);
    add(Measure.PUTS_BUSY, protocol, busy.perSecond());
    add(Measure.PUT_P50_BUSY, protocol, busy.p50());
    add(Measure.PUT_P99_BUSY, protocol, busy.p99());
    add(Measure.GETS, protocol, gets(cluster, false));
    add(Measure.SERIALIZABLE_GETS, protocol, gets(cluster, true));
    for (int i = 1; i <= effort.kills; i++) {
      int leader = cluster.awaitLeader();
      add(Measure.GAP_AFTER_KILL, protocol, gapAfterKill(cluster, leader));
      if (i < effort.kills) {
        cluster.start(leader);
        cluster.awaitSync();
      }
    }
  }

  private double gets(LocalCluster cluster, boolean serializable)
      throws IOException, InterruptedException {
    var load = RealLoad.gets(cluster.channel(cluster.awaitLeader()), CLIENTS, serializable);
    load.run(effort.each.dividedBy(2));
    return load.run(effort.each).perSecond();
  }

  private void add(Measure measure, String protocol, double figure) {
    figures
        .computeIfAbsent(measure, each -> new LinkedHashMap<>())
        .computeIfAbsent(protocol, each -> new ArrayList<>())
        .add(figure);
  }

  public List<Metric> metrics() {
    var metrics = new ArrayList<Metric>();
    figures.forEach((measure, byProtocol) -> {
      var of = new LinkedHashMap<String, Samples>();
      byProtocol.forEach((protocol, values) -> of.put(protocol, Samples.of(values)));
      metrics.add(new Metric(measure, LocalCluster.NODES, of));
    });
    return metrics;
  }

  /// Kills the leader and waits until a surviving node answers a new put.
  ///
  /// @return milliseconds from the kill to that answer
  private static double gapAfterKill(LocalCluster cluster, int leader)
      throws IOException, InterruptedException {
    var stub = KVGrpc.newFutureStub(cluster.channel((leader + 1) % LocalCluster.NODES));
    var put =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("after-kill"))
            .setValue(ByteString.copyFrom(new byte[16]))
            .build();
    for (int i = 0; i < PUTS_BEFORE_KILL; i++) {
      try {
        stub.withDeadlineAfter(BACK_WITHIN, TimeUnit.NANOSECONDS).put(put).get();
      } catch (ExecutionException e) {
        throw new IOException("a put failed before the leader was killed", e);
      }
      Thread.sleep(PUT_EVERY_MILLIS);
    }
    long killed = System.nanoTime();
    cluster.kill(leader);
    var answered = new AtomicLong();
    while (answered.get() == 0) {
      if (System.nanoTime() - killed > BACK_WITHIN) {
        throw new IOException("no put was answered within 30 s of the kill of the leader");
      }
      var answer = stub.withDeadlineAfter(BACK_WITHIN, TimeUnit.NANOSECONDS).put(put);
      answer.addListener(
          () -> {
            if (answer.state() == Future.State.SUCCESS) {
              answered.compareAndSet(0, System.nanoTime());
            }
          },
          Runnable::run);
      Thread.sleep(PUT_EVERY_MILLIS);
    }
    return (answered.get() - killed) / NANOS_PER_MILLI;
  }
}
