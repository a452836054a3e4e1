package io.quorate.bench.scenes;

import com.google.protobuf.ByteString;
import io.quorate.bench.load.Generator;
import io.quorate.bench.report.Table;
import io.quorate.bench.systems.Contender;
import io.quorate.bench.systems.Contender.Product;
import io.quorate.bench.systems.Tenant;
import io.quorate.bench.systems.Usage;
import io.quorate.bench.systems.Watchers;
import io.quorate.server.disk.Directories;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/// Measures the cost of serving an application that has a lease, a watch and one write per second.
/// A hundred such applications each own a group in one Quorate cluster. With etcd, each application
/// has a cluster of its own.
public final class ManyOwners {
  private static final int OWNERS = 100;
  private static final int LEASE_SECONDS = 15;
  private static final ByteString VALUE = ByteString.copyFromUtf8("x".repeat(256));

  private final Product system;
  private final List<String> program;
  private final Table table;
  private final List<Contender> clusters = new ArrayList<>();
  private final List<Tenant> tenants = new ArrayList<>();
  private final List<Runnable> renewals = new ArrayList<>();
  private final AtomicInteger lostLeases = new AtomicInteger();

  public ManyOwners(Product system, List<String> program, Table table) {
    this.system = system;
    this.program = program;
    this.table = table;
  }

  /// Starts the clusters and the applications, and measures the resources that the servers use.
  ///
  /// @param etcds the number of etcd clusters
  public void measure(Path directory, int etcds, Duration warmUp, Duration length)
      throws Exception {
    try {
      if (system.isEtcd()) {
        startEtcds(etcds, directory);
      } else {
        startOwners(directory);
      }
      var watches = new ArrayList<Watchers>();
      for (var tenant : tenants) {
        watches.add(tenant.watch("key", 1, 1));
        renewals.add(tenant.lease(LEASE_SECONDS, lostLeases::incrementAndGet));
      }
      var pids = clusters.stream().flatMapToLong(each -> Arrays.stream(each.pids())).toArray();
      work(warmUp);
      long before = Usage.of(pids).cpuMicros();
      work(length);
      double millis = (Usage.of(pids).cpuMicros() - before) / 1e3 / (double) length.toSeconds();
      for (var watch : watches) {
        watch.awaitEvents(warmUp.toSeconds() + length.toSeconds());
      }
      if (lostLeases.get() > 0) {
        throw new IllegalStateException("leases were lost, so the machine is overloaded");
      }
      table.report(
          "for each owner, three replicas: CPU ms in a second", system, millis / tenants.size());
      table.report(
          "for each owner, three replicas: memory (PSS) MB",
          system,
          Usage.proportionalBytes(pids) / 1e6 / tenants.size());
    } finally {
      tenants.forEach(Tenant::close);
      clusters.forEach(Contender::close);
      Directories.delete(directory);
    }
  }

  private void startEtcds(int count, Path directory) throws IOException, InterruptedException {
    for (int number = 0; number < count; number++) {
      clusters.add(new Contender(system, program, directory.resolve("cluster" + number)));
    }
    for (var cluster : clusters) {
      cluster.awaitLeader();
      tenants.add(new Tenant("owner", cluster.addresses().getFirst()));
    }
  }

  private void startOwners(Path directory) throws IOException, InterruptedException {
    var cluster = new Contender(system, program, directory);
    clusters.add(cluster);
    var names = IntStream.range(0, OWNERS).mapToObj(number -> "owner" + number).toList();
    Tenant.admit(cluster, names);
    for (var name : names) {
      tenants.add(
          new Tenant(name, cluster.addresses().get(tenants.size() % Contender.NODES)).logIn());
    }
  }

  /// Lets each application write once per second, with the writes spread over the second. Leases
  /// are renewed after a third of their TTL.
  private void work(Duration length) throws InterruptedException {
    int count = tenants.size();
    new Generator(count, Duration.ofSeconds(1).dividedBy(count))
        .run(
            number -> number < length.toSeconds() * count,
            number -> {
              if (number / count % (LEASE_SECONDS / 3) == 0) {
                renewals.get(number % count).run();
              }
              return () -> tenants.get(number % count).put("key", VALUE);
            });
  }
}
