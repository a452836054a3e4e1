package io.quorate.spring;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.client.QuorateClient;
import io.quorate.client.Statistics;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// Shows the [Statistics] of a client as meters.
final class ClientMeters {
  private ClientMeters() {}

  static void register(
      MeterRegistry registry, QuorateClient client, ClusterReachability connection) {
    Gauge.builder("quorate.client.connected", connection, each -> each.state().isUp() ? 1 : 0)
        .description("1 if a node with a quorum answers")
        .register(registry);
    Gauge.builder("quorate.client.locks.held", client, each -> each.statistics().heldLocks())
        .description("Locks and permits that this instance holds")
        .register(registry);
    FunctionCounter.builder(
            "quorate.client.locks.lost", client, each -> (double) each.statistics().lostLocks())
        .description("Locks, permits and leaderships that ended without being released")
        .register(registry);
    registerRequests(registry, client, "read", each -> each.statistics().reads());
    registerRequests(registry, client, "write", each -> each.statistics().writes());
  }

  private static void registerRequests(
      MeterRegistry registry,
      QuorateClient client,
      String kind,
      Function<QuorateClient, Statistics.Requests> requests) {
    FunctionTimer.builder(
            "quorate.client.requests",
            client,
            each -> requests.apply(each).count(),
            each -> (double) requests.apply(each).time().toNanos(),
            TimeUnit.NANOSECONDS)
        .description("Requests that have ended, including their retries")
        .tag("kind", kind)
        .register(registry);
    FunctionCounter.builder(
            "quorate.client.failures", client, each -> (double) requests.apply(each).failures())
        .description("Requests that have failed")
        .tag("kind", kind)
        .register(registry);
  }
}
