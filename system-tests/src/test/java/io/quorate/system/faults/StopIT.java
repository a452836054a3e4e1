package io.quorate.system.faults;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.quorate.api.KVGrpc;
import io.quorate.api.PutRequest;
import io.quorate.system.Cluster;
import io.quorate.system.Node;
import io.quorate.system.Relay;
import io.quorate.system.Suite;
import io.quorate.system.WatchCall;
import java.nio.file.Files;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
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

  /// The client has sent the put before it has learned of the stop.
  @Test
  @Tag("timing")
  void putThatIsOnItsWayAtTheStopIsAnswered() throws Exception {
    try (var cluster = Cluster.of(1, "stop-on-its-way").startAll();
        var relay = new Relay(cluster.endpoint(1));
        var node = Node.at(relay.endpoint())) {
      var put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build();
      var keys = KVGrpc.newFutureStub(node.channel());
      keys.put(put).get();

      relay.delayRequests(Duration.ofMillis(150));
      var answer = keys.put(put);
      assertThat(cluster.terminate(1)).isZero();

      assertThat(answer.get().getHeader().getRevision()).isEqualTo(3);
    }
  }

  @Test
  void nodeWarmsUpOnlyIfTheOthersCanDoWithoutIt() throws Exception {
    try (var cluster = Cluster.of(3, "warm-restart", "--warm-up=auto").startAll()) {
      assertThat(cluster.terminate(1)).isZero();
      assertThat(cluster.terminate(2)).isZero();
      cluster.start(1);
      Awaitility.await().until(() -> cluster.log(1).matches("(?s).*stopping.*ready to serve.*"));
      assertThat(cluster.log(1))
          .as("a first start, and one for a quorum")
          .doesNotContain("warmed up");

      cluster.start(2);
      Awaitility.await().until(() -> cluster.log(2).matches("(?s).*warmed up.*ready to serve.*"));
      assertThat(cluster.log(1) + cluster.log(3)).doesNotContain("closed the peer link");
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
