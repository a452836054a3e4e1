package io.quorate.bench.scenes;

import io.quorate.bench.load.PacedCalls;
import io.quorate.bench.network.DistantLinks;
import io.quorate.bench.report.Table;
import io.quorate.bench.systems.Contender;
import io.quorate.client.ByteSequence;
import io.quorate.client.Put;
import io.quorate.client.QuorateClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/// Counts the changes of leader in a cluster that is noisy, but has no sick node. CPU hogs compete
/// with all nodes, the links lose 1 % of their packets, and the nodes pause in turn.
public final class CalmCluster {
  /// The geographical layout of the nodes, which sets the round trips between them.
  public enum Layout {
    ROOM("one room", 0, 0, 0),
    REGIONS("three regions", 30, 80, 100);

    /// The prefix of the names of this layout's rows.
    public final String title;

    private final int firstToSecond;
    private final int firstToThird;
    private final int secondToThird;

    Layout(String title, int firstToSecond, int firstToThird, int secondToThird) {
      this.title = title;
      this.firstToSecond = firstToSecond;
      this.firstToThird = firstToThird;
      this.secondToThird = secondToThird;
    }

    /// Sets the round trips, and ends all losses.
    public void spread(DistantLinks links) {
      links.set(1, 2, Duration.ofMillis(firstToSecond), 0);
      links.set(1, 3, Duration.ofMillis(firstToThird), 0);
      links.set(2, 3, Duration.ofMillis(secondToThird), 0);
    }
  }

  private static final int GROUPS = 100;
  private static final int PUTS_PER_SECOND = 40;
  private static final double LOSS = 0.01;
  private static final Duration BETWEEN_PAUSES = Duration.ofSeconds(10);
  private static final Put PUT = Put.of(ByteSequence.of("key"), ByteSequence.of(new byte[256]));

  private final DistantLinks links;
  private final Contender nodes;
  private final Table table;

  public CalmCluster(DistantLinks links, Contender nodes, Table table) {
    this.links = links;
    this.nodes = nodes;
    this.table = table;
  }

  public void measure(Layout layout, Duration warmUp, Duration length) throws Exception {
    nodes.awaitSync();
    try (var client = QuorateClient.connect(nodes.addresses())) {
      var names = IntStream.range(0, GROUPS).mapToObj(i -> "g" + i).toList();
      names.forEach(client.groups()::create);
      var groups = names.stream().map(name -> client.inGroup(name).async()).toList();
      try (var puts = new PacedCalls(PUTS_PER_SECOND, i -> () -> groups.get(i % GROUPS).put(PUT))) {
        Thread.sleep(warmUp);
        puts.lap();
        var before = leaderChanges();
        disturb(length);
        report(layout, puts.lap(), leaderChanges().since(before));
      }
    }
  }

  private LeaderChanges leaderChanges() {
    return LeaderChanges.in(nodes.logs());
  }

  private void disturb(Duration length) throws IOException, InterruptedException {
    List<Process> hogs = new ArrayList<>();
    try {
      for (int host = 1; host <= Contender.NODES; host++) {
        links.lose(host, 1 + host % Contender.NODES, LOSS);
      }
      for (int core = 0; core < Runtime.getRuntime().availableProcessors(); core++) {
        hogs.add(new ProcessBuilder("sh", "-c", "while :; do :; done").start());
      }
      for (int pause = 0; pause < length.dividedBy(BETWEEN_PAUSES); pause++) {
        var pid = Long.toString(nodes.pids()[pause % Contender.NODES]);
        var shell =
            new ProcessBuilder("sh", "-c", "kill -STOP $0 && sleep 0.5 && kill -CONT $0", pid)
                .start();
        Thread.sleep(BETWEEN_PAUSES);
        if (shell.waitFor() != 0) {
          throw new IOException("cannot pause the process " + pid);
        }
      }
    } finally {
      hogs.forEach(Process::destroy);
    }
  }

  private void report(Layout layout, PacedCalls.Lap puts, LeaderChanges changes) {
    var row = layout.title + " with noise: ";
    table.report(row + "elections", nodes.system, changes.elections());
    table.report(row + "hand-overs", nodes.system, changes.handOvers());
    table.report(row + "most hand-overs of a group", nodes.system, changes.mostHandOvers());
    table.report(row + "puts", nodes.system, puts.calls());
    table.report(row + "failed puts", nodes.system, puts.failures());
    table.report(row + "median put, ms", nodes.system, puts.p50Millis());
    table.report(row + "slowest put, ms", nodes.system, puts.slowestMillis());
  }
}
