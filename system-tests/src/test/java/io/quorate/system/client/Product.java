package io.quorate.system.client;

import io.quorate.embedded.EmbeddedCluster;
import io.quorate.system.Etcd;
import java.util.List;

/// What a test of the Java client runs against.
enum Product {
  QUORATE,
  ETCD;

  /// A running cluster. Closing it stops its nodes.
  record Running(Runnable end, List<String> addresses) implements AutoCloseable {
    @Override
    public void close() {
      end.run();
    }
  }

  /// @param name the name of etcd's directory below `target/`
  Running start(String name) throws Exception {
    if (this == ETCD) {
      var etcd = new Etcd(name + "-etcd");
      return new Running(etcd::close, List.of(etcd.endpoint()));
    }
    var cluster = EmbeddedCluster.builder().nodes(3).start();
    return new Running(cluster::close, cluster.addresses());
  }
}
