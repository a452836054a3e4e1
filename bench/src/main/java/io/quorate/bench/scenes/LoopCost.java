package io.quorate.bench.scenes;

import static io.quorate.bench.load.Generator.during;

import io.quorate.api.KVGrpc;
import io.quorate.bench.load.Call;
import io.quorate.bench.load.Dataset;
import io.quorate.bench.load.Generator;
import io.quorate.bench.load.H2load;
import io.quorate.bench.load.H2load.Kind;
import io.quorate.bench.load.Result;
import io.quorate.bench.report.Table;
import io.quorate.bench.systems.Contender;
import io.quorate.bench.systems.Usage;
import java.time.Duration;
import java.util.LinkedHashMap;

/// Measures the CPU time that requests to the leader take on the node loops. The node loop is the
/// thread that limits a node on a machine with many cores.
public record LoopCost(Contender contender, H2load h2load, Table table, int clientLoops) {
  private static final int KEYS = 1_000;
  private static final int VALUE_BYTES = 256;
  private static final int IN_FLIGHT = 64;
  private static final int LISTS_IN_FLIGHT = 4;
  private static final int CONNECTIONS = 1_000;

  /// The prefix of the name of a node loop's thread. It ends with `n` because the nodes are named
  /// n1, n2 and so on.
  private static final String NODE_LOOP = "quorate-n";

  private interface Load {
    Result run(int seconds) throws Exception;
  }

  /// Measures the CPU time for each kind of request, and reports it as a row of the benchmark. Each
  /// row has a warm-up of its own, which lasts a third of `warmUp`.
  public void measure(boolean hasTls, Duration warmUp, Duration time) throws Exception {
    int leader = contender.awaitLeader();
    var channel = contender.channel(leader);
    int port = contender.port(leader);
    var data = new Dataset(KEYS, VALUE_BYTES);
    var generator = new Generator(IN_FLIGHT);
    generator.call(channel, sent -> sent < KEYS, _ -> data.put());
    var list = new Call<>(KVGrpc.getRangeMethod(), Dataset.range(0, KEYS).build());
    var loads = new LinkedHashMap<String, Load>();
    loads.put(
        hasTls ? "gets with TLS" : "gets",
        seconds -> generator.call(channel, during(Duration.ofSeconds(seconds)), _ -> data.get()));
    if (!hasTls) {
      loads.put("puts", seconds -> h2load.run(Kind.PUT, port, IN_FLIGHT, seconds));
      loads.put("gets as JSON", seconds -> h2load.getAsJson(port, IN_FLIGHT, seconds));
      loads.put(
          "gets on 1,000 connections",
          seconds -> h2load.run(Kind.GET, port, CONNECTIONS, 1, seconds));
      loads.put(
          "lists of 1,000 keys",
          seconds ->
              new Generator(LISTS_IN_FLIGHT)
                  .call(channel, during(Duration.ofSeconds(seconds)), _ -> list));
    }
    for (var load : loads.entrySet()) {
      load.getValue().run(Math.max(1, (int) warmUp.toSeconds() / 3));
      long before = Usage.threadMicros(NODE_LOOP, contender.pids());
      var result = load.getValue().run((int) time.toSeconds());
      double used = (double) (Usage.threadMicros(NODE_LOOP, contender.pids()) - before);
      var name = "%s, %s client loops: ".formatted(load.getKey(), clientLoops);
      table.report(name + "per second", contender.system, result.perSecond());
      table.report(
          name + "\u00b5s each on the node loops", contender.system, used / result.count());
    }
  }
}
