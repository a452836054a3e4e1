package io.quorate.simulation.scenarios.leaders;

import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.quorate.api.LeaseGrantRequest;
import io.quorate.api.LeaseGrantResponse;
import io.quorate.api.MoveLeaderRequest;
import io.quorate.api.MoveLeaderResponse;
import io.quorate.api.PutRequest;
import io.quorate.api.PutResponse;
import io.quorate.api.quorate.CreateGroupRequest;
import io.quorate.api.quorate.CreateGroupResponse;
import io.quorate.consensus.Protocol;
import io.quorate.consensus.raft.Raft;
import io.quorate.consensus.zab.Zab;
import io.quorate.node.Group;
import io.quorate.node.Node;
import io.quorate.services.rpc.Rpc;
import io.quorate.simulation.scenarios.fixtures.PendingCall;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.scenarios.fixtures.Variants;
import io.quorate.simulation.world.SimulatedDisk;
import io.quorate.simulation.world.World;
import io.quorate.store.etcd.request.Outcome;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Leaders of groups spread over the nodes by themselves.
@ParameterizedClass
@Variants.OneProtocol
class LeaderSpreadTest {
  private static final int GROUPS = 8;

  private final Protocol protocol;
  private final Scenario scenario;
  private final World world;

  LeaderSpreadTest(Protocol protocol) {
    this.protocol = protocol;
    // The invariant checks follow one group for each protocol.
    this.scenario = Scenario.ofThree(protocol.equals(Raft.PROTOCOL) ? Zab.PROTOCOL : Raft.PROTOCOL);
    this.world = scenario.world;
  }

  private <T> PendingCall<T> call(
      int node, String group, String method, MessageLite request, Parser<T> parser) {
    var metadata = new Rpc.Metadata(false, null, null, group);
    return PendingCall.of(scenario, world.host(node), method, metadata, request, parser);
  }

  private void begin() {
    scenario.beginServing();
  }

  private void createGroups() {
    begin();
    for (int i = 0; i < GROUPS; i++) {
      create(i);
    }
  }

  private void create(int group) {
    var request =
        CreateGroupRequest.newBuilder().setName("g" + group).setProtocol(protocol.name()).build();
    var created =
        call(0, "default", "quorate.v1.Groups/Create", request, CreateGroupResponse.parser());
    scenario.until(created::isAnswered, 20 * SECOND);
    assertThat(created.response()).isNotNull();
  }

  private PendingCall<PutResponse> put(int node, int group) {
    var request = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("key")).build();
    return call(node, "g" + group, "etcdserverpb.KV/Put", request, PutResponse.parser());
  }

  private void restart(int node) {
    world.host(node).crash(SimulatedDisk.Loss.EVERYTHING);
    world.run(2 * SECOND);
    world.host(node).start();
    world.run(2 * SECOND);
    scenario.serve();
  }

  private Node<Outcome> node(int node) {
    return Scenario.nodeOf(world.host(node));
  }

  /// The number of groups that each node leads.
  private List<Long> led() {
    return List.of(led(0), led(1), led(2));
  }

  private long led(int node) {
    return node(node).groups().stream().filter(Group::isLeader).count();
  }

  private long leaderChanges() {
    return node(0).groups().stream().mapToLong(Group::leaderChanges).sum();
  }

  @Test
  void leadersSpreadAfterARollingRestart() {
    createGroups();
    for (int node = 0; node < 3; node++) {
      restart(node);
    }
    assertThat(led(2)).as("led by the node that restarted last").isZero();
    world.run(20 * SECOND);
    assertThat(led()).containsOnly(3L);
    long changes = leaderChanges();
    world.run(60 * SECOND);
    assertThat(leaderChanges()).as("leaders do not move for nothing").isEqualTo(changes);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void newGroupsNeedNoHandOver(int leaderOfDefault) {
    begin();
    var move = MoveLeaderRequest.newBuilder().setTargetID(world.host(leaderOfDefault).id()).build();
    int from = world.hosts().indexOf(scenario.leader());
    call(from, "default", "etcdserverpb.Maintenance/MoveLeader", move, MoveLeaderResponse.parser());
    world.run(SECOND);
    assertThat(led(leaderOfDefault)).isOne();
    for (int group = 0; group < 5; group++) {
      create(group);
      world.run(SECOND);
      assertThat(Collections.max(led()) - Collections.min(led())).as("%s", led()).isLessThan(2);
    }
  }

  @Test
  void handOverWaitsForLeasesThatAreRunningOut() {
    createGroups();
    restart(2);
    var grant = LeaseGrantRequest.newBuilder().setTTL(4).build();
    for (int group = 0; group < GROUPS; group++) {
      call(0, "g" + group, "etcdserverpb.Lease/LeaseGrant", grant, LeaseGrantResponse.parser());
    }
    world.run(SECOND);
    assertThat(leases()).isEqualTo(GROUPS);
    assertThat(led(2)).isZero();
    world.run(3 * SECOND + SECOND / 2);
    assertThat(leases()).as("leases that are overdue").isZero();
    world.run(20 * SECOND);
    assertThat(led()).containsOnly(3L);
  }

  private int leases() {
    return node(0).groups().stream()
        .mapToInt(each -> scenario.store(world.host(0), each.number()).leases().ttls().size())
        .sum();
  }

  /// The writes of a client continue while the leader of its group moves.
  @Test
  void writesContinue() {
    createGroups();
    restart(2);
    var calls = new ArrayList<PendingCall<PutResponse>>();
    for (int i = 0; i < 200; i++) {
      for (int group = 0; group < GROUPS; group++) {
        calls.add(put(i % 3, group));
      }
      world.run(SECOND / 10);
    }
    assertThat(led()).containsOnly(3L);
    assertThat(calls).allMatch(PendingCall::isAnswered).allMatch(each -> each.error() == null);
  }

  @Test
  void leadersStayAfterAnOperatorHasMovedOne() {
    createGroups();
    world.run(10 * SECOND);
    int from = led(0) == 0 ? 1 : 0;
    var before = led();
    assertThat(before).containsOnly(3L);
    var moved =
        node(from).groups().stream().skip(1).filter(Group::isLeader).findFirst().orElseThrow();
    var request = MoveLeaderRequest.newBuilder().setTargetID(world.host(2).id()).build();
    var call =
        call(
            from,
            "g" + (moved.number() - Scenario.FIRST_GROUP),
            "etcdserverpb.Maintenance/MoveLeader",
            request,
            MoveLeaderResponse.parser());
    world.run(500 * SECOND);
    assertThat(call.error()).isNull();
    assertThat(led()).containsExactlyInAnyOrder(2L, 3L, 4L);
    world.run(200 * SECOND);
    assertThat(led()).containsOnly(3L);
  }

  /// A disk that has hung may hang again, and would then stop the same groups again if its node led
  /// them.
  @Test
  void nodeWhoseDiskHungGetsNoLeadersForAWhile() {
    createGroups();
    world.run(10 * SECOND);
    world.host(1).hangDisk(10 * SECOND);
    for (int group = 0; group < GROUPS; group++) {
      put(0, group);
    }
    world.run(40 * SECOND);
    assertThat(led(1)).isZero();
    world.run(60 * SECOND);
    assertThat(led()).containsOnly(3L);
  }
}
