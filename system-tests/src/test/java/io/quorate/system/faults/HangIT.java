package io.quorate.system.faults;

import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.quorate.api.MaintenanceGrpc;
import io.quorate.api.MoveLeaderRequest;
import io.quorate.system.Cluster;
import io.quorate.system.Follow;
import io.quorate.system.Node;
import io.quorate.system.Suite;
import java.util.concurrent.Executors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A node whose disk hangs sends its clients elsewhere, and serves again when the disk works.
@Tag(Suite.TIMING)
class HangIT {
  /// @param bytes size of a value. The journal's thread writes large values. If flushes take less
  ///   than a millisecond, the node's loop writes small ones itself and then blocks
  @ParameterizedTest
  @ValueSource(ints = {10, 100_000})
  void leaderWithAHangingDiskIsReplaced(int bytes) throws Exception {
    var value = ByteString.copyFrom(new byte[bytes]);
    try (var cluster = Cluster.of(3, "hang", Suite.DEFAULT_TIMEOUT);
        var disk = HangingDisk.mount(cluster.data(1).resolveSibling("hanging"));
        var threads = Executors.newCachedThreadPool()) {
      cluster.data(1, disk.directory().resolve("n1"));
      cluster.startAll();
      lead(cluster, 1);
      try (var hanging = Node.at(cluster.endpoint(1));
          var other = Node.at(cluster.endpoint(2))) {
        for (int i = 0; i < 200; i++) {
          hanging.put("before", value);
        }
        lead(cluster, 1); // a slow flush may have cost it the leadership
        long leader = hanging.status().getHeader().getMemberId();
        disk.hang();
        try {
          threads.execute(() -> {
            try {
              hanging.put("hangs", value);
            } catch (StatusRuntimeException e) {
              // No node answers in time.
            }
          });
          Awaitility.await("another leader")
              .atMost(PATIENCE)
              .ignoreException(StatusRuntimeException.class)
              .until(() -> {
                long now = other.probe().getLeader();
                return now != 0 && now != leader;
              });
          other.put("meanwhile", value);
        } finally {
          disk.goOn();
        }
        Awaitility.await("the node follows")
            .atMost(PATIENCE)
            .ignoreException(StatusRuntimeException.class)
            .until(() -> hanging.get("meanwhile").getCount() == 1);
        assertThat(cluster.isUp(1)).isTrue();
      }
    }
  }

  @Test
  void followerWithAHangingDiskSendsItsClientsElsewhere() throws Exception {
    try (var cluster = Cluster.of(3, "hang-follower", Suite.DEFAULT_TIMEOUT);
        var disk = HangingDisk.mount(cluster.data(1).resolveSibling("hanging"))) {
      cluster.data(1, disk.directory().resolve("n1"));
      cluster.startAll();
      lead(cluster, 2);
      var hangingFirst = "--endpoints=" + cluster.endpoints();
      try (var watch = new Follow(Cluster.quorate("watch", "color", "--rev=1", hangingFirst));
          var hanging = Node.at(cluster.endpoint(1));
          var leader = Node.at(cluster.endpoint(2))) {
        leader.put("color", "red");
        watch.await("red");
        disk.hang();
        try {
          // The node's loop would write a small value itself, and then be silent.
          leader.put("large", ByteString.copyFrom(new byte[500_000]));
          cluster.awaitLog(1, "has not answered for");
          leader.put("color", "green");

          watch.await("green");
          Cluster.run(Cluster.quorate("put", "color", "blue", hangingFirst)).success();
          var status = cluster.command("status");
          assertThat(status.exit()).isNotZero();
          assertThat(status.out() + status.err()).contains(cluster.endpoint(1) + ": the disk");
        } finally {
          disk.goOn();
        }
        Awaitility.await("the node serves again")
            .atMost(PATIENCE)
            .ignoreException(StatusRuntimeException.class)
            .until(() -> hanging.get("color").getKvs(0).getValue().toStringUtf8().equals("blue"));
      }
    }
  }

  private static void lead(Cluster cluster, int node) throws Exception {
    cluster.awaitLeader();
    try (var hanging = Node.at(cluster.endpoint(node))) {
      long id = hanging.status().getHeader().getMemberId();
      Awaitility.await("node " + node + " leads")
          .atMost(PATIENCE)
          .ignoreException(StatusRuntimeException.class)
          .until(() -> {
            int leader = cluster.leader();
            if (leader != 0 && leader != node) {
              try (var leading = Node.at(cluster.endpoint(leader))) {
                MaintenanceGrpc.newBlockingStub(leading.channel())
                    .moveLeader(MoveLeaderRequest.newBuilder().setTargetID(id).build());
              }
            }
            return leader == node;
          });
    }
  }
}
