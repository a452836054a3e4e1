package io.quorate.system.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.ClusterGrpc;
import io.quorate.api.Member;
import io.quorate.api.MemberListRequest;
import io.quorate.server.net.FreePorts;
import io.quorate.system.Cluster;
import io.quorate.system.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/// Tests restarts with other flags than at the first start.
class RestartIT {
  private static void restart(Cluster cluster, UnaryOperator<String> change) throws Exception {
    for (int node = 1; node <= cluster.size(); node++) {
      cluster.terminate(node);
    }
    for (int node = 1; node <= cluster.size(); node++) {
      var flags = new ArrayList<String>();
      cluster.flags(node).stream().map(change).filter(flag -> !flag.isEmpty()).forEach(flags::add);
      cluster.startWith(node, flags.toArray(String[]::new));
    }
    for (int node = 1; node <= cluster.size(); node++) {
      cluster.awaitReady(node);
    }
  }

  @Test
  void membersRestartWithoutFlagsAndMayMove() throws Exception {
    try (var cluster = Cluster.of(3, "restart").startAll()) {
      try (var node = Node.at(cluster.endpoint(1))) {
        node.put("before", "x");
      }
      restart(cluster, flag -> flag.startsWith("--initial-") ? "" : flag);
      var old = ":" + cluster.peerPort(2);
      var moved = ":" + FreePorts.next();
      restart(cluster, flag -> flag.replace(old, moved));
      for (int i = 1; i <= 3; i++) {
        try (var node = Node.at(cluster.endpoint(i))) {
          assertThat(node.get("before").getCount()).as("node " + i).isEqualTo(1);
          var members =
              ClusterGrpc.newBlockingStub(node.channel())
                  .memberList(MemberListRequest.getDefaultInstance());
          assertThat(members.getMembersList())
              .flatExtracting(Member::getPeerURLsList)
              .hasSize(3)
              .contains("http://127.0.0.1" + moved);
        }
      }
      assertThat(List.of(1, 2, 3)).allMatch(cluster::isUp);
    }
  }
}
