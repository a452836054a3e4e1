package io.quorate.simulation.scenarios.calls;

import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.WatchCreateRequest;
import io.quorate.api.WatchResponse;
import io.quorate.api.lock.LockRequest;
import io.quorate.api.lock.LockResponse;
import io.quorate.api.quorate.SaveBackupRequest;
import io.quorate.consensus.raft.Raft;
import io.quorate.node.Node;
import io.quorate.node.peers.Members;
import io.quorate.simulation.checks.Checker;
import io.quorate.simulation.scenarios.fixtures.ChangeScenario;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.workloads.BackupCall;
import io.quorate.simulation.workloads.WatchCall;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.SimulatedDisk.Loss;
import io.quorate.simulation.world.Site;
import io.quorate.simulation.world.Trace;
import io.quorate.simulation.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Nodes go out of service while clients use them.
class ServiceEndTest {
  private static final ByteString KEY = ByteString.copyFromUtf8("key0");

  private final ChangeScenario scenario = ChangeScenario.of(3, Raft.PROTOCOL);
  private final Site third = scenario.site(3);

  private WatchCall watch() {
    var node = Scenario.nodeOf(third.host);
    var call =
        new WatchCall(scenario.cluster.caller, Trace.NONE, third.host, node) {
          @Override
          protected void take(WatchResponse response) {}
        };
    call.open(WatchCreateRequest.newBuilder().setKey(KEY));
    scenario.world.run(SECOND / 10);
    assertThat(call.over).isFalse();
    return call;
  }

  private void assertRefusesReads(String reason) {
    var request = RangeRequest.newBuilder().setKey(KEY).setSerializable(true);
    for (var group : SimulatedCluster.GROUPS) {
      var read =
          scenario.calls.call(
              third, group, "etcdserverpb.KV/Range", request, RangeResponse.parser());
      scenario.until("the read ends", read::isOver);
      assertThat(read.error()).contains("out of service", reason);
    }
    var errors = new ArrayList<String>();
    scenario.cluster.caller.open(
        third.host,
        BackupCall.METHOD,
        SaveBackupRequest.getDefaultInstance(),
        () -> new BackupCall(_ -> {}, errors::add),
        _ -> {});
    scenario.until("the backup ends", () -> !errors.isEmpty());
    assertThat(errors.getFirst()).contains("out of service", reason);
  }

  /// Each node is out of service until its cluster has begun.
  @Test
  void clientsWaitForALockOnceTheNodeServes() {
    var request = LockRequest.newBuilder().setName(KEY);
    var method = "v3lockpb.Lock/Lock";
    scenario.calls.await(
        scenario.calls.call(third, "default", method, request, LockResponse.parser()));
    var second = scenario.calls.call(third, "default", method, request, LockResponse.parser());
    scenario.world.run(SECOND);
    assertThat(second.isOver()).as(second::error).isFalse();
    scenario.remove(scenario.site(1), third);
    assertThat(second.error()).contains("out of service");
  }

  /// A node starts from an older copy of its data directory. The nodes that know of its later
  /// start, and so can detect the copy, are down at first.
  @Test
  void olderCopyEndsItsStreamsAndRefusesReads() {
    third.host.crash(Loss.EVERYTHING);
    var copy = third.host.disk().image();
    third.host.start();
    scenario.world.run(SECOND);
    scenario.world.hosts().forEach(host -> host.crash(Loss.NOTHING));
    scenario.world.replaceChecker(Checker.NONE); // the copy takes part while it is alone
    scenario.world.onDataLost(third.host);
    third.host.disk().restore(copy);
    third.host.start();
    assertThat(Scenario.nodeOf(third.host).service()).isEqualTo(Node.Service.UNCONFIRMED);
    scenario.world.run(2 * SECOND);
    var watch = watch();

    scenario.site(1).host.start();
    scenario.until("the watch ends", () -> watch.over);
    assertRefusesReads("an older copy");
  }

  @Test
  void memberOfAReplacedClusterRefusesReads() {
    scenario.world.hosts().forEach(host -> host.crash(Loss.NOTHING));
    scenario.world.replaceChecker(Checker.NONE); // the checks know only one cluster
    var first = scenario.site(1);
    var alone = Members.of("another token", Map.of(first.name, List.of(first.url())));
    scenario.cluster.startEmpty(first, new World.Flags(alone.named(first.name).id(), alone, false));
    scenario.world.run(SECOND);
    scenario.restart(first);
    third.host.start();
    scenario.world.run(2 * SECOND);
    assertRefusesReads("cluster ID mismatch");
    scenario.calls.await(scenario.put(first, "default"));
  }

  @Test
  void leavingNodeSendsItsClientsAwayBeforeItFailsTheirCalls() {
    var services = new ArrayList<Node.Service>();
    Scenario.nodeOf(third.host).onService(services::add);
    var watch = watch();
    scenario.remove(scenario.site(1), third);
    assertThat(services).containsExactly(Node.Service.LEAVING, Node.Service.OUT);
    assertThat(watch.over).isTrue();
  }
}
