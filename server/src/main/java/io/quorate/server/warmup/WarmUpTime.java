package io.quorate.server.warmup;

import io.quorate.node.peers.Members;
import io.quorate.server.config.Endpoint;
import io.quorate.server.config.Membership;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.config.UsageException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Decides how long a node warms up.
///
/// By default, a node warms up only if the cluster does not need it meanwhile, which is the case at
/// a restart while all other nodes run. Nodes that start together would compete for the processors
/// of a shared host, and would delay their quorum.
public final class WarmUpTime {
  private static final Duration AUTOMATIC = Duration.ofMillis(1_500);

  /// The least number of other nodes for an automatic warm-up. With fewer, the other nodes would
  /// have no majority while this one warms up.
  private static final int MIN_OTHERS = 2;

  /// How long the node waits for the other nodes to accept a connection, including their DNS
  /// lookups.
  private static final int PATIENCE_MILLIS = 500;

  private WarmUpTime() {}

  /// Returns how long a node with this configuration warms up, or zero for no warm-up.
  public static Duration of(ServerConfig config) {
    return config.warmUp().orElseGet(() -> areOthersRunning(config) ? AUTOMATIC : Duration.ZERO);
  }

  private static boolean areOthersRunning(ServerConfig config) {
    var others = Membership.storedOthers(config);
    return others.size() >= MIN_OTHERS
        && others.stream().map(WarmUpTime::probe).toList().stream()
            .allMatch(CompletableFuture::join);
  }

  private static CompletableFuture<Boolean> probe(Members.Member other) {
    return CompletableFuture.supplyAsync(
            () -> other.peerUrls().stream().anyMatch(WarmUpTime::accepts),
            task -> Thread.ofPlatform().daemon().name("quorate-probe").start(task))
        .completeOnTimeout(false, PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
  }

  private static boolean accepts(String url) {
    try (var socket = new Socket()) {
      var endpoint = Endpoint.parse("initial-cluster", url);
      socket.connect(new InetSocketAddress(endpoint.host(), endpoint.port()), PATIENCE_MILLIS);
      return true;
    } catch (IOException | UsageException e) {
      return false;
    }
  }
}
