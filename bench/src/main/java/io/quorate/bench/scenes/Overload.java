package io.quorate.bench.scenes;

import io.grpc.Status;
import io.quorate.bench.load.Generator;
import io.quorate.bench.report.Table;
import io.quorate.bench.systems.Contender;
import io.quorate.bench.systems.Tenant;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/// Measures an overloaded node: lists of 3 MB arrive several times as fast as the node can answer
/// them. Each system gets a multiple of its own capacity.
public final class Overload {
  private static final Duration DEADLINE = Duration.ofSeconds(2);

  /// The time at the start of the overload in which answers are not counted, because the queue has
  /// not formed yet.
  private static final Duration SETTLING = DEADLINE.multipliedBy(2);

  private final Contender contender;
  private final Table table;

  public Overload(Contender contender, Table table) {
    this.contender = contender;
    this.table = table;
  }

  public void measure(Duration warmUp, Duration length) throws IOException, InterruptedException {
    try (var client = new Tenant("lists", contender.addresses().get(contender.awaitLeader()))) {
      client.fill(Duration.ZERO);
      capacity(client, contender.system.isEtcd() ? SETTLING : warmUp);
      double peak = capacity(client, length);
      table.report("lists of 3 MB, 4 in flight: per second", contender.system, peak);
      for (int times : List.of(5, 10)) {
        overload(client, times, peak, length);
      }
    }
  }

  private static double capacity(Tenant client, Duration length) throws InterruptedException {
    return new Generator(4)
        .run(Generator.during(length), _ -> () -> client.list(Tenant.OBJECTS))
        .perSecond();
  }

  private void overload(Tenant client, int times, double peak, Duration length)
      throws IOException, InterruptedException {
    long term = contender.status(contender.awaitLeader()).getRaftTerm();
    var answered = new LongAdder();
    var timedOut = new LongAdder();
    double perSecond = times * peak;
    long first = (long) (SETTLING.toSeconds() * perSecond);
    long counted = (long) (length.toSeconds() * perSecond);
    // The load goes on for one more call deadline after the measured lists, so that it lasts until
    // the last of them has ended.
    long all = first + counted + (long) (DEADLINE.toSeconds() * perSecond);
    var sent =
        new Generator(Integer.MAX_VALUE, Duration.ofNanos((long) (1e9 / perSecond)))
            .run(
                number -> number < all,
                number ->
                    () ->
                        client
                            .list(Tenant.OBJECTS, DEADLINE)
                            .handle((_, error) -> {
                              int weight = number >= first && number < first + counted ? 1 : 0;
                              var code =
                                  error == null
                                      ? Status.Code.OK
                                      : Status.fromThrowable(error).getCode();
                              switch (code) {
                                case OK -> answered.add(weight);
                                case DEADLINE_EXCEEDED, CANCELLED -> timedOut.add(weight);
                                case RESOURCE_EXHAUSTED, UNAVAILABLE -> {}
                                default ->
                                    throw new IllegalStateException("a list has failed", error);
                              }
                              return code;
                            }));
    if (sent.perSecond() < 0.75 * perSecond) {
      throw new IllegalStateException(
          "the generator could not send %s lists per second".formatted((long) perSecond));
    }
    long ended = System.nanoTime();
    client.list(Tenant.OBJECTS).join();
    double recovery = (System.nanoTime() - ended) / 1e6;

    var row = "lists at %s times the capacity".formatted(times);
    var system = contender.system;
    double inTime = answered.sum() / (double) length.toSeconds();
    table.report(row + ", answered in time: per second", system, inTime);
    table.report(row + ": share of the peak, %", system, 100 * inTime / peak);
    table.report(row + ": calls that time out, %", system, 100.0 * timedOut.sum() / counted);
    table.report(row + ": ms for the first list afterwards", system, recovery);
    table.report(
        row + ": changes of leader",
        system,
        (double) (contender.status(contender.awaitLeader()).getRaftTerm() - term));
    Thread.sleep(SETTLING);
  }
}
