package io.quorate.system.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.Cluster;
import io.quorate.system.Cluster.Ran;
import io.quorate.system.EtcdTools;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Tests `etcdctl check`, which generates load and then deletes all keys with one request.
class EtcdctlCheckIT {
  private static Ran etcdctl(Cluster cluster, String... arguments) throws Exception {
    var ran = Cluster.run(EtcdTools.etcdctl(cluster.endpoints(), arguments), Duration.ofMinutes(2));
    assertThat(ran.exit()).as(ran.out() + ran.err()).isZero();
    return ran;
  }

  /// Fifty concurrent clients write ten thousand keys.
  @Test
  void checkDatascale() throws Exception {
    EtcdTools.etcdctl();
    try (var cluster = Cluster.of(3, "check").startAll()) {
      assertThat(etcdctl(cluster, "check", "datascale").out())
          .contains("PASS: Approximate system memory used");
      assertThat(etcdctl(cluster, "get", "--prefix", "/etcdctl-check-datascale/").out()).isEmpty();
    }
  }

  /// Takes a minute per protocol, so it runs only with `-Dcheck.perf=s` or `m`, the size of the
  /// load.
  @ParameterizedTest
  @MethodSource("io.quorate.node.settings.Protocols#names")
  @EnabledIfSystemProperty(named = "check.perf", matches = "s|m")
  void checkPerf(String protocol) throws Exception {
    EtcdTools.etcdctl();
    try (var cluster = Cluster.of(3, "check", "--protocol=" + protocol).underLoad().startAll()) {
      var load = "--load=" + System.getProperty("check.perf");
      assertThat(etcdctl(cluster, "check", "perf", load).out().lines())
          .filteredOn(line -> line.startsWith("PASS"))
          .as("throughput, slowest request, deviation, and all in all")
          .hasSize(4);
      assertThat(etcdctl(cluster, "get", "--prefix", "/etcdctl-check-perf/").out()).isEmpty();
    }
  }
}
