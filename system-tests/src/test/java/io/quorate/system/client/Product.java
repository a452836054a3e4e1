package io.quorate.system.client;

import io.quorate.system.Etcd;
import io.quorate.system.Cluster;
import java.util.Arrays;
import java.util.List;

/// What a test of the Java client runs against.
enum Product {
  QUORATE,
  ETCD;

  /// A running cluster. Closing it ends its processes.
  record Running(Runnable end, List<String> addresses) implements AutoCloseable {
    @Override
    public void close() {
      end.run();
    }
  }

  /// @param name the name of its directory below `target/`
  Running start(String name) throws Exception {
    if (this == ETCD) {
      var etcd = new Etcd(name + "-etcd");
      return new Running(etcd::close, List.of(etcd.endpoint()));
    }
    var cluster = Cluster.of(3, name).startAll();
    return new Running(cluster::close, Arrays.asList(cluster.endpoints().split(",")));
  }
}
