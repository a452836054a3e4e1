package io.quorate.simulation.scenarios.members;

import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Empty;
import com.google.protobuf.MessageLite;
import io.quorate.api.LeaseGrantRequest;
import io.quorate.api.MemberAddRequest;
import io.quorate.api.MemberRemoveRequest;
import io.quorate.api.errors.Failure;
import io.quorate.api.quorate.DeleteGroupRequest;
import io.quorate.api.quorate.ReplaceMemberRequest;
import io.quorate.api.quorate.SwitchGroupRequest;
import io.quorate.consensus.raft.Raft;
import io.quorate.node.Node;
import io.quorate.simulation.checks.Checker;
import io.quorate.simulation.scenarios.fixtures.GroupFixture;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.world.SimulatedDisk;
import io.quorate.simulation.world.World;
import io.quorate.store.cluster.directory.ClusterPlan;
import io.quorate.store.cluster.directory.GroupEntry;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The answers to requests that change members and protocols.
class MemberRequestsTest extends GroupFixture {
  private static final String UNHEALTHY = Failure.UNHEALTHY.text();

  MemberRequestsTest() {
    super(new Scenario(1, World.Settings.of(3, Raft.PROTOCOL), Checker.NONE));
  }

  /// @return the error; empty if the call succeeds
  private String errorOf(String method, MessageLite.Builder request) {
    var call = call(0, GroupEntry.DEFAULT, method, request.build(), Empty.parser());
    scenario.until(call::isAnswered, 40 * SECOND);
    return call.isDone() ? "" : String.valueOf(call.error());
  }

  private String add(String url, boolean isLearner) {
    return errorOf(
        "etcdserverpb.Cluster/MemberAdd",
        MemberAddRequest.newBuilder().addPeerURLs(url).setIsLearner(isLearner));
  }

  private String remove(long id) {
    return errorOf("etcdserverpb.Cluster/MemberRemove", MemberRemoveRequest.newBuilder().setID(id));
  }

  private String replace(String member) {
    return errorOf(
        "quorate.v1.Members/Replace", ReplaceMemberRequest.newBuilder().setMember(member));
  }

  private String change(SwitchGroupRequest.Builder request) {
    return errorOf("quorate.v1.Groups/Switch", request);
  }

  private static SwitchGroupRequest.Builder to(String protocol) {
    return SwitchGroupRequest.newBuilder().setProtocol(protocol);
  }

  private ClusterPlan plan() {
    return scenario.store(world.host(0)).plan();
  }

  /// The links of a node that hangs stay open.
  @Test
  void nodeThatHangsCountsAsDown() {
    world.host(2).pause(600 * SECOND);
    world.run(5 * SECOND);

    assertThat(remove(world.host(1).id())).contains(UNHEALTHY);
    assertThat(add("http://new:2380", false)).contains(UNHEALTHY);
    assertThat(change(to("paxos").setElectingQuorum(3).setDecidingQuorum(1)))
        .contains("would have no quorum without");
    assertThat(plan().hasBegun()).as("a refused change leaves no trace").isFalse();
    assertThat(remove(world.host(2).id())).isEmpty();
  }

  @Test
  void changeWithoutAQuorumNamesTheWayOut() {
    world.host(1).crash(SimulatedDisk.Loss.NOTHING);
    world.host(2).crash(SimulatedDisk.Loss.NOTHING);
    world.run(SECOND);
    assertThat(replace(Long.toHexString(world.host(1).id()))).contains("--force-new-cluster");
  }

  @Test
  void groupWithoutAQuorumBlocksARemovalUntilItIsDeletedByForce() {
    create(0, "strict", "paxos");
    assertThat(change(to("paxos").setName("strict").setElectingQuorum(1).setDecidingQuorum(3)))
        .isEmpty();
    world.host(2).crash(SimulatedDisk.Loss.NOTHING);
    world.run(5 * SECOND);

    assertThat(replace(Long.toHexString(world.host(2).id())))
        .contains("quorate group delete --force strict");
    assertThat(
            errorOf(
                "quorate.v1.Groups/Delete",
                DeleteGroupRequest.newBuilder().setName("strict").setForce(true)))
        .isEmpty();
    assertThat(remove(world.host(2).id())).isEmpty();
  }

  @Test
  void nodeThatRunsIsNotReplacedAndAReplacementIsNotRepeated() {
    var name = Scenario.nodeOf(world.host(0)).members().label(world.host(2).id());
    assertThat(replace(name)).contains("is running with its data");
    assertThat(replace("")).contains("no member has this name");

    world.host(2).crash(SimulatedDisk.Loss.NOTHING);
    world.run(5 * SECOND);
    assertThat(replace(name)).isEmpty();
    world.run(5 * SECOND);
    var seats = plan().seats();
    assertThat(replace(name)).isEmpty();
    assertThat(plan().seats()).isEqualTo(seats).hasSize(3);
  }

  @Test
  void membersThatHaveNotStartedLimitFurtherOnes() {
    assertThat(add("http://four:2380", false)).isEmpty();
    assertThat(add("http://five:2380", false)).isEmpty();
    assertThat(add("http://six:2380", false)).contains(Failure.NOT_ENOUGH_STARTED.text());
    put(0, GroupEntry.DEFAULT, "writes never wait for them");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "new:2380",
        "http://new",
        "http://new:2380/",
        "http://new:0",
        "http://new:02380",
        "http://new:65536",
        "http://new:2380 ",
        "unixs://new:2380"
      })
  void invalidUrlIsRefused(String url) {
    assertThat(add(url, true)).contains(Failure.INVALID_PEER_URLS.text());
  }

  @Test
  void optionsStayUnlessTheRequestChangesThem() {
    assertThat(change(to("raft").setLeaderLeaseMillis(500))).isEmpty();
    assertThat(change(to("zab"))).contains("does not support leader leases", "leases of 500 ms");
    assertThat(change(to("zab").setLeaderLeaseMillis(0).setLeaderlessReads(true)))
        .contains("only Multi-Paxos");
    assertThat(change(to("paxos").setLeaderLeaseMillis(0).setElectingQuorum(1)))
        .contains("must overlap");
    assertThat(change(to("raft").setLeaderLeaseMillis(0).setClockDriftPpm(5)))
        .contains("only to leader leases");
    assertThat(change(to("vr"))).contains("unknown protocol");
    assertThat(change(to("raft"))).isEmpty();
    assertThat(plan().of(Node.DEFAULT_GROUP).confirmed().number())
        .as("only the first request began an era")
        .isEqualTo(2);
  }

  @Test
  void leaderKeepsTheTimeOfLeasesThroughASwitch() {
    assertThat(
            errorOf(
                "etcdserverpb.Lease/LeaseGrant",
                LeaseGrantRequest.newBuilder().setID(7).setTTL(10)))
        .isEmpty();
    var lessorship = scenario.store(world.host(0)).leases().lessorship();
    for (var protocol : List.of("zab", "paxos", "raft")) {
      world.run(3 * SECOND);
      assertThat(change(to(protocol))).isEmpty();
    }
    assertThat(scenario.store(world.host(0)).leases().lessorship()).isEqualTo(lessorship);
    world.run(3 * SECOND);
    assertThat(scenario.store(world.host(0)).leases().ttls())
        .as("no switch has renewed the lease")
        .isEmpty();
  }
}
