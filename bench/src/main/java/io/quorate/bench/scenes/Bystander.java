package io.quorate.bench.scenes;

import io.quorate.bench.load.Generator;
import io.quorate.bench.systems.Tenant;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

/// The latencies and errors that a well-behaved [Tenant] has experienced. The tenant alternates
/// between puts and lists, and renews a lease of five seconds every second. It logs in once, and
/// that latency does not count.
///
/// @param errors the failed calls, and the loss of the lease
public record Bystander(double p50Millis, double p99Millis, List<String> errors) {
  private static final int PER_SECOND = 100;

  /// Observes a tenant that makes [#PER_SECOND] calls per second.
  ///
  /// @param tenant a tenant whose keys have been [filled][Tenant#fill]
  public static Bystander observe(Tenant tenant, Duration length) throws InterruptedException {
    var errors = new ConcurrentLinkedQueue<String>();
    var renew = tenant.lease(5, () -> errors.add("the lease was lost"));
    var logins = new ArrayList<CompletableFuture<?>>();
    long requests = length.toSeconds() * PER_SECOND;
    var result =
        new Generator(PER_SECOND * 30, Duration.ofSeconds(1).dividedBy(PER_SECOND))
            .run(
                number -> number < requests,
                number -> {
                  if (number % PER_SECOND == 0) {
                    renew.run();
                  }
                  if (number == requests / 2) {
                    logins.add(noted(tenant.authenticate(), errors));
                  }
                  return () ->
                      noted(
                          number % 2 == 0 ? tenant.put("own", Tenant.OBJECT) : tenant.list(30),
                          errors);
                });

    logins.forEach(CompletableFuture::join);

    return new Bystander(result.p50() / 1e3, result.p99() / 1e3, List.copyOf(errors));
  }

  private static CompletableFuture<Boolean> noted(CompletableFuture<?> call, Queue<String> errors) {
    return call.handle((_, error) -> error != null && errors.add(error.toString()));
  }
}
