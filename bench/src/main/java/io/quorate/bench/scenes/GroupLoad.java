package io.quorate.bench.scenes;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.quorate.api.connection.Headers;
import io.quorate.bench.load.ManyKeys;
import io.quorate.bench.load.Result;
import io.quorate.bench.report.Table;
import io.quorate.bench.systems.Contender;
import io.quorate.client.QuorateClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// Measures puts to random keys of one or several groups at the same time. The total number of
/// requests in flight is the same for each number of groups.
public final class GroupLoad {
  private static final Metadata.Key<String> GROUP =
      Metadata.Key.of(Headers.GROUP, Metadata.ASCII_STRING_MARSHALLER);

  private static final List<Integer> GROUPS = List.of(1, 4, 16);
  private static final int IN_FLIGHT = 256;

  private final Contender contender;
  private final Table table;
  private final int warmUpSeconds;
  private final int seconds;

  public GroupLoad(Contender contender, Table table, int warmUpSeconds, int seconds) {
    this.contender = contender;
    this.table = table;
    this.warmUpSeconds = warmUpSeconds;
    this.seconds = seconds;
  }

  public void measure() throws Exception {
    contender.awaitLeader();
    try (var client = QuorateClient.connect(contender.addresses())) {
      for (int i = 0; i < GROUPS.getLast(); i++) {
        client.groups().create("g" + i);
      }
    }
    GROUPS.forEach(groups -> putsPerSecond(groups, warmUpSeconds));
    for (int groups : GROUPS) {
      double rate = putsPerSecond(groups, seconds);
      var name =
          "puts, random keys of %s group%s, %s in flight in all: per second"
              .formatted(groups, groups == 1 ? "" : "s", IN_FLIGHT);
      System.err.printf(Locale.ROOT, "  %-60s %,10.0f/s%n", name, rate);
      table.add(name, contender.system, rate);
    }
  }

  private double putsPerSecond(int groups, int length) {
    try (var threads = Executors.newFixedThreadPool(groups)) {
      var running = new ArrayList<Future<Result>>();
      for (int i = 0; i < groups; i++) {
        var channel = channel("g" + i, i % Contender.NODES);
        running.add(threads.submit(() -> ManyKeys.putRandom(channel, IN_FLIGHT / groups, length)));
      }
      double rate = 0;
      for (var each : running) {
        rate += each.get().perSecond();
      }
      return rate;
    } catch (Exception e) {
      throw new IllegalStateException("puts to %s groups failed".formatted(groups), e);
    }
  }

  private Channel channel(String group, int node) {
    return inGroup(contender.channel(node), group);
  }

  /// A channel whose calls name a group.
  static Channel inGroup(Channel channel, String group) {
    var metadata = new Metadata();
    metadata.put(GROUP, group);
    return ClientInterceptors.intercept(
        channel, MetadataUtils.newAttachHeadersInterceptor(metadata));
  }
}
