package io.quorate.system.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.quorate.system.Cluster;
import io.quorate.system.Node;
import io.quorate.system.Suite;
import io.quorate.system.WatchCall;
import java.nio.file.Files;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/// Tests what clients see when a node stops.
class StopIT {
  @Test
  void stopEndsStreamsWithAReasonAndExitsWithZero() throws Exception {
    try (var cluster = Cluster.of(1, "stop", Suite.CLIENT_LOOPS).startAll();
        var node = Node.at(cluster.endpoint(1));
        var watch = WatchCall.open(node)) {
      assertThat(watch.create(WatchCall.of("a")).getCreated()).isTrue();
      assertThat(cluster.terminate(1)).isZero();
      var end = watch.end();
      assertThat(end.getCode()).isEqualTo(Status.Code.UNAVAILABLE);
      assertThat(end.getDescription()).isEqualTo("etcdserver: server stopped");
    }
  }

  @Test
  void signalDuringTheWarmUpExitsWithZero() throws Exception {
    try (var cluster = Cluster.of(1, "stop-early")) {
      cluster.start(1, "--warm-up=60s");
      Awaitility.await().until(() -> Files.exists(cluster.data(1)));
      assertThat(cluster.terminate(1)).isZero();
    }
  }

  @Test
  void leaderWithoutFollowersStopsToo() throws Exception {
    try (var cluster = Cluster.of(2, "stop-alone", "--election-timeout=8000").startAll()) {
      int leader = cluster.awaitLeader();
      try (var node = Node.at(cluster.endpoint(leader));
          var watch = WatchCall.open(node)) {
        assertThat(watch.create(WatchCall.of("a")).getCreated()).isTrue();
        cluster.kill(3 - leader);
        assertThat(cluster.terminate(leader)).isZero();
        assertThat(watch.end().getDescription()).isEqualTo("etcdserver: server stopped");
      }
    }
  }
}
