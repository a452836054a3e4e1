package io.quorate.bench.scenes;

import io.quorate.bench.report.Table;
import io.quorate.bench.systems.Contender;
import io.quorate.bench.systems.Tenant;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/// Measures one [Tenant] while another floods its node. It also reports how much of the flood was
/// served, because a system that refuses more has less to do.
public final class Neighbours {
  private static final String VICTIM = "victim";
  private static final String FLOODER = "flooder";

  private final Contender contender;
  private final Table table;
  private final List<Flood> floods;

  public Neighbours(Contender contender, Table table, Pattern rows) {
    this.contender = contender;
    this.table = table;
    this.floods =
        Arrays.stream(Flood.values())
            .filter(flood -> flood != Flood.STORED_ANSWERS || !contender.system.isEtcd())
            .filter(flood -> rows.matcher(flood.title()).find())
            .toList();
  }

  public void measure(Duration warmUp, Duration length) throws IOException, InterruptedException {
    Tenant.admit(contender, List.of(VICTIM, FLOODER));
    for (var name : List.of(VICTIM, FLOODER)) {
      try (var tenant = connect(name)) {
        tenant.fill(contender.system.isEtcd() ? Duration.ZERO : warmUp.dividedBy(2));
      }
    }
    if (!contender.system.isEtcd()) {
      // Each flood is run once as a warm-up, because it takes code paths that the JVM has not
      // compiled yet. `STORED_ANSWERS` is left out, because the answers that it makes the store
      // keep would remain, and leave no room for those of the measurement.
      for (var flood : floods) {
        if (flood != Flood.STORED_ANSWERS) {
          beside(flood, length.dividedBy(2), new Table());
        }
      }
    }
    try (var victim = connect(VICTIM)) {
      report(Bystander.observe(victim, length), "alone", table);
    }
    for (var flood : floods) {
      beside(flood, length, table);
    }
  }

  private Tenant connect(String name) {
    return new Tenant(name, contender.addresses().getFirst()).logIn();
  }

  private void beside(Flood flood, Duration length, Table results) throws InterruptedException {
    try (var victim = connect(VICTIM);
        var flooder = connect(FLOODER);
        var running = flood.begin(flooder)) {
      long start = System.nanoTime();
      report(Bystander.observe(victim, length), "beside a flood of " + flood.title(), results);
      double seconds = (System.nanoTime() - start) / 1e9;
      if (running.served() == 0) {
        throw new IllegalStateException(
            "no call of the flood of %s has succeeded".formatted(flood.title()));
      }
      var row = "the flood of %s, ".formatted(flood.title());
      results.report(
          row + "served calls: per second", contender.system, running.served() / seconds);
      var watchers = running.watchers();
      if (watchers != null) {
        results.report(row + "events: per second", contender.system, watchers.events() / seconds);
      }
    }
    Thread.sleep(length.dividedBy(2)); // lets the servers finish the flood's remaining work
  }

  private void report(Bystander seen, String how, Table results) {
    var row = "a tenant %s: ".formatted(how);
    results.report(row + "p50 ms", contender.system, seen.p50Millis());
    results.report(row + "p99 ms", contender.system, seen.p99Millis());
    results.report(row + "errors and lost leases", contender.system, seen.errors().size());
  }
}
